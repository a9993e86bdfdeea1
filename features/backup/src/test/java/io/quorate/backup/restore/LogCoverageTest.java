package io.quorate.backup.restore;

import static io.quorate.backup.BackupFixture.A;
import static io.quorate.backup.BackupFixture.B;
import static io.quorate.backup.BackupFixture.C;
import static io.quorate.backup.BackupFixture.METADATA;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.backup.ArchivedLogs.Part;
import io.quorate.backup.BackupFixture;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.schema.Replication;
import io.quorate.sstable.commitlog.ArchivePart;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** If this breaks, a restore overlooks a gap in the archived logs, or refuses a harmless gap. */
class LogCoverageTest {
  private final LogCoverage coverage = new LogCoverage();

  private static Part part(long fromMicros, long untilMicros) {
    return new Part(A, fromMicros, untilMicros, ArchivePart.Content.WRITES, 1);
  }

  private List<UUID> lacking(long micros) {
    return coverage.lacking(METADATA, micros).stream().map(NodeInfo::hostId).toList();
  }

  private static boolean areQuorum(ClusterMetadata metadata, int... numbers) {
    List<NodeInfo> nodes =
        IntStream.of(numbers).mapToObj(number -> metadata.member(new UUID(0, number))).toList();
    return LogCoverage.areQuorum(nodes, metadata, metadata.keyspace("shop"));
  }

  @Test
  void partsThatTouchOrOverlapContinueTheSnapshot() {
    coverage.add(A, 10, List.of(part(10, 20), part(20, 40), part(25, 30)));
    assertThat(coverage.edges()).containsExactly(0L, 41L);
    assertThat(lacking(40)).containsExactly(B, C);
    assertThat(lacking(41)).containsExactly(A, B, C);
  }

  @Test
  void aGapOfOneMicrosecondIsFound() {
    coverage.add(A, 10, List.of(part(5, 20), part(21, 30)));
    assertThat(coverage.edges()).containsExactly(0L, 21L, 22L, 31L);
    assertThat(LongStream.rangeClosed(1, 30).filter(micros -> lacking(micros).contains(A)))
        .containsExactly(21L);
  }

  @Test
  void aQuorumIsAMajorityOfTheReplicasOfAnyRange() {
    ClusterMetadata six =
        BackupFixture.cluster(new Replication.Simple(3), "a", "a", "a", "a", "a", "a");
    assertThat(areQuorum(six, 1, 4)).isFalse();
    assertThat(areQuorum(six, 4, 6)).isTrue();
    assertThat(areQuorum(six, 6, 2)).isTrue();
    assertThat(areQuorum(BackupFixture.cluster(new Replication.Simple(2), "a", "a"), 1)).isFalse();
  }

  @Test
  void aMajorityOfOneDataCentreIsAQuorum() {
    Replication threeEach = new Replication.NetworkTopology(new TreeMap<>(Map.of("a", 3, "b", 3)));
    ClusterMetadata metadata = BackupFixture.cluster(threeEach, "a", "a", "a", "b", "b", "b");
    assertThat(areQuorum(metadata, 4, 5)).isTrue();
    assertThat(areQuorum(metadata, 3, 4)).isFalse();
  }
}
