package io.quorate.metadata.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.backup.RunningBackup;
import io.quorate.metadata.codec.MetadataCodec;
import io.quorate.metadata.settings.ClusterVersion;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * If this breaks, the log of an old release gives other metadata than it gave that release. Change
 * the code, never an {@link OldLog}.
 */
class OldCommandsTest {
  static List<Path> logs() throws IOException {
    try (Stream<Path> files = Files.list(OldLog.FOLDER)) {
      return files.sorted().toList();
    }
  }

  @ParameterizedTest
  @MethodSource("logs")
  void eachCommandGivesTheMetadataThatItsReleaseHad(Path file) throws IOException {
    ClusterMetadata metadata = ClusterMetadata.EMPTY;
    int count = 0;
    for (OldLog.Entry entry : OldLog.read(file).entries()) {
      metadata = MetadataLog.apply(metadata, entry.command()).metadata();
      if (++count % 20 == 0) { // a wrong result stays for many entries, as a wrong epoch does
        byte[] snapshot = MetadataCodec.encode(metadata);
        assertThat(OldLog.checksum(snapshot)).as("command %d", count).isEqualTo(entry.checksum());
        metadata = count % 200 == 0 ? MetadataCodec.decode(snapshot) : metadata;
      }
    }
    assertThat(metadata.epoch()).isGreaterThan(count / 3);
  }

  /**
   * The nodes of the old release may be down. A backup of 0.2.0 may be uploading without a pause.
   */
  @Test
  void eachStateOfAnEarlyReleaseCanBeRaisedToThisBuild() throws IOException {
    byte[] raise = MetadataCodec.encode(new MetadataChange.RaiseVersion(ClusterVersion.LATEST));
    ClusterMetadata old = ClusterMetadata.EMPTY;
    int restarts = 0;
    for (OldLog.Entry entry : OldLog.read(logs().getFirst()).entries()) {
      old = MetadataLog.apply(old, entry.command()).metadata();
      if (old.members().stream().anyMatch(node -> node.clusterVersion() > 400)) {
        break;
      }
      ClusterMetadata raised = MetadataLog.apply(old, raise).metadata();
      assertThat(raised.epoch()).isEqualTo(old.epoch() + 1);
      assertThat(raised.version()).isEqualTo(ClusterVersion.LATEST);
      assertThat(raised.clusterId()).isNotNull();
      assertThat(raised.lifetimeLimits()).isEmpty();
      RunningBackup backup = raised.backups().running();
      if (backup != null && backup.step() == RunningBackup.Step.UPLOADING) {
        assertThat(raised.transactions().pauseOf(backup)).isNotNull();
        restarts++;
      }
    }
    assertThat(restarts).isPositive();
  }
}
