package io.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.coordinator.index.ColumnIndex;
import io.quorate.environment.Callback;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.metadata.settings.ClusterVersion;
import io.quorate.node.core.RaftMetadataRing;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.Response;
import io.quorate.simulation.cluster.CqlClient;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** If this breaks, an index on text misses stored rows during or after an upgrade from 0.5.0. */
class TextIndexUpgradeTest {
  private static final int OLD = ClusterVersion.LAST_RELEASE;
  private static final String SASI =
      " USING 'org.apache.cassandra.index.sasi.SASIIndex' WITH OPTIONS = {'analyzer_class':"
          + " 'org.apache.cassandra.index.sasi.analyzer.";

  private final StoryCluster story =
      new StoryCluster(
          2, all -> all.hosts().forEach(host -> all.settings(host).clusterVersion = OLD));

  @Test
  void storedIndexesFindTheirRowsBeforeAndAfterTheUpgradeIsFinalized() {
    story.run("CREATE KEYSPACE k" + StoryCluster.replication(2));
    story.run("CREATE TABLE k.t (k int PRIMARY KEY, name text, ascii text, words text)");
    story.run("CREATE CUSTOM INDEX ON k.t (words)" + SASI + "StandardAnalyzer'}");
    story.run("CREATE INDEX ON k.t (ascii) USING 'sai' WITH OPTIONS = {'ascii': true}");
    story.run(
        "CREATE CUSTOM INDEX ON k.t (name)"
            + SASI
            + "NonTokenizingAnalyzer', 'case_sensitive': 'false'}");
    insert(1);
    story.cluster.hosts().forEach(story::compact);
    for (SimulatedHost host : story.cluster.hosts()) {
      restart(host, ClusterVersion.LATEST);
    }
    insert(2);
    assertThat(builtIndexes()).isEqualTo(3);
    String building = "SELECT is_building FROM system_views.sai_column_indexes";
    assertThat(CqlClient.lines((Response.Rows) story.run(building))).containsExactly("false");
    assertFound("ascii = 'O’Neill'", 2);
    assertFound("words LIKE '我喜欢绿茶'", 2);
    assertFound("name LIKE 'akı%'", 2);
    assertFound("name = 'akin'", 0);

    finalizeUpgrade();
    assertLucenesWordsAreFound(2);
    insert(3);
    story.await(() -> story.cluster.hosts().stream().allMatch(this::hasNewPostings));
    assertThat(builtIndexes()).isEqualTo(3);
    assertLucenesWordsAreFound(3);
    restart(story.last, ClusterVersion.LATEST);
    assertLucenesWordsAreFound(3);
  }

  private void assertLucenesWordsAreFound(int rows) {
    assertFound("ascii = 'O''Neill'", rows);
    assertFound("words LIKE '茶'", rows);
    assertFound("name = 'akın'", rows);
  }

  private void insert(int key) {
    story.run(
        "INSERT INTO k.t (k, name, ascii, words) VALUES (%d, 'Akın', 'O’Néill', '我喜欢绿茶')"
            .formatted(key));
  }

  private void assertFound(String relation, int rows) {
    for (SimulatedHost via : story.cluster.hosts()) {
      for (ConsistencyLevel level : List.of(ConsistencyLevel.ONE, ConsistencyLevel.QUORUM)) {
        Response found = story.run(via, level, "SELECT k FROM k.t WHERE " + relation);
        assertThat(((Response.Rows) found).rowCount()).as(relation).isEqualTo(rows);
      }
    }
  }

  private int builtIndexes() {
    return ((Response.Rows) story.run("SELECT * FROM system.\"IndexInfo\"")).rowCount();
  }

  private boolean hasNewPostings(SimulatedHost host) {
    TableMetadata table = story.cluster.metadata(host).table("k", "t");
    return ColumnIndex.of(table).stream()
        .allMatch(index -> story.cluster.node(host).coordinator().isBuilt(table, index));
  }

  private void restart(SimulatedHost host, int build) {
    host.crash();
    story.cluster.settings(host).clusterVersion = build;
    story.start(host);
    story.runFor(10);
  }

  private void finalizeUpgrade() {
    MetadataChange raise = new MetadataChange.RaiseVersion(ClusterVersion.LATEST);
    long deadlineNanos = story.cluster.clock(story.first).nanos() + TimeUnit.SECONDS.toNanos(10);
    RaftMetadataRing ring = story.cluster.node(story.first).core().ring();
    story
        .cluster
        .shard(story.first, 0)
        .execute(() -> ring.change(raise, deadlineNanos, Callback.ended(() -> {})));
    story.await(() ->
        story.cluster.hosts().stream()
            .allMatch(host -> story.cluster.metadata(host).version() == ClusterVersion.LATEST));
  }
}
