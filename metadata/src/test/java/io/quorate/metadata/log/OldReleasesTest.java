package io.quorate.metadata.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.codec.MetadataCodec;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Gives random commands to the code of the releases 0.1.0 to 0.5.0, and to the reader of their
 * commands. The property {@code quorate.releases} names a directory in which each of their commits
 * is built. This test has also written each {@link OldLog} that was missing.
 */
@Tag("manual")
class OldReleasesTest {
  private static final List<String> COMMITS =
      List.of("ef33f523", "606f6e71", "7405fa09", "297f05f4c", "94cbcd4b1");
  private static final List<Integer> VERSIONS = List.of(100, 200, 300, 400, 511);
  private static final int COMMANDS_OF_A_RELEASE = 1_500;

  /** The code of one release, and the metadata that it has computed. */
  private static final class Build {
    private final Class<?> codec;
    private final Class<?> changes;
    private Object metadata = new Object();

    Build(int number) throws IOException, ReflectiveOperationException {
      Path tree = Path.of(System.getProperty("quorate.releases"), COMMITS.get(number - 1));
      URL jar =
          tree.resolve(number < 5 ? "tools" : "lab/commands")
              .resolve("target/quorate.jar")
              .toUri()
              .toURL();
      ClassLoader loader =
          new URLClassLoader(new URL[] {jar}, ClassLoader.getPlatformClassLoader());
      this.codec =
          loader.loadClass("io.quorate.metadata." + (number > 1 ? "codec." : "") + "MetadataCodec");
      this.changes = loader.loadClass("io.quorate.metadata.MetadataChange");
    }

    void start(byte[] snapshot) throws ReflectiveOperationException {
      metadata = codec.getMethod("decode", byte[].class).invoke(null, snapshot);
    }

    byte[] snapshot() throws ReflectiveOperationException {
      return (byte[]) codec.getMethod("encode", metadata.getClass()).invoke(null, metadata);
    }

    /** Returns false for a command that this release cannot read or apply, and so never logs. */
    boolean apply(byte[] command) throws ReflectiveOperationException {
      Object outcome;
      try {
        Object change = codec.getMethod("decodeChange", byte[].class).invoke(null, command);
        outcome = metadata.getClass().getMethod("apply", changes).invoke(metadata, change);
      } catch (InvocationTargetException _) {
        return false;
      }
      if (outcome.getClass().getSimpleName().equals("Applied")) {
        metadata = outcome.getClass().getMethod("metadata").invoke(outcome);
      }
      return true;
    }
  }

  @Test
  void eachReleaseComputesWhatTheReaderComputes() throws Exception {
    List<Build> builds = new ArrayList<>();
    for (int number = 1; number <= VERSIONS.size(); number++) {
      builds.add(new Build(number));
    }
    int first = Integer.getInteger("seeds.first", 0);
    for (int seed = first; seed < first + Integer.getInteger("quorate.lives", 20); seed++) {
      OldLog log = live(builds, seed);
      Path file = OldLog.FOLDER.resolve("life-" + seed + ".gz");
      if (seed < builds.size() && !Files.exists(file)) {
        log.write(file);
      }
    }
  }

  /** Founds a cluster with one of the releases, and upgrades it as far as they allowed. */
  private static OldLog live(List<Build> builds, int seed) throws ReflectiveOperationException {
    RandomProposals changes = new RandomProposals(seed);
    List<OldLog.Entry> entries = new ArrayList<>();
    ClusterMetadata read = ClusterMetadata.EMPTY;
    for (int release = seed % builds.size(); release < builds.size(); release++) {
      int version = VERSIONS.get(release);
      if (version > 400
          && read.epoch() > 0
          && (read.version() < 400 || !read.lifetimeLimits().isEmpty())) {
        break; // 0.5.0 has refused this cluster
      }
      Build build = builds.get(release);
      build.start(MetadataCodec.encode(read));
      for (int i = 0; i < COMMANDS_OF_A_RELEASE; i++) {
        MetadataChange change = changes.next(read, version);
        byte[] command =
            i % 50 == 49 && version <= 400
                ? changes.raiseOfLifetime(read)
                : MetadataCodec.encode(change);
        if (build.apply(command)) {
          read = MetadataLog.apply(read, command).metadata();
          byte[] snapshot = MetadataCodec.encode(read);
          if (!Arrays.equals(snapshot, build.snapshot())) {
            ClusterMetadata expected = MetadataCodec.decode(build.snapshot());
            assertThat(version <= 400 && areEqualButForReasons(read, expected))
                .as("seed %d, release %d at version %d: %s", seed, version, read.version(), change)
                .isTrue();
            build.start(snapshot);
          }
          entries.add(new OldLog.Entry(command, OldLog.checksum(snapshot)));
        }
      }
    }
    return new OldLog(entries);
  }

  /** The releases before 0.5.0 had other words for the failure of a backup or a restore. */
  private static boolean areEqualButForReasons(ClusterMetadata one, ClusterMetadata other) {
    Function<ClusterMetadata, String> withoutReasons =
        it ->
            (it.backups() + " " + it.restore())
                .replaceAll("why=.*?, inARow=|failures=\\[[^]]+", "a reason");
    ClusterMetadata mixed =
        one.at(
            one.epoch(),
            draft -> {
              draft.backups = other.backups();
              draft.restore = other.restore();
            });
    return withoutReasons.apply(one).equals(withoutReasons.apply(other))
        && Arrays.equals(MetadataCodec.encode(mixed), MetadataCodec.encode(other));
  }
}
