package io.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import io.quorate.coordinator.request.RequestContext;
import io.quorate.environment.Callback;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.Response;
import io.quorate.simulation.cluster.KeyedTables;
import io.quorate.sstable.row.FragmentReader;
import io.quorate.sstable.row.ReadResult;
import io.quorate.sstable.row.RowReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** If this breaks, counters grow without need, or lose increments. */
@Tag("soak")
class CounterSizeTest {
  private static final int COUNTERS = 12;

  private final StoryCluster story = new StoryCluster(3, _ -> {});
  private int rounds;

  CounterSizeTest() {
    story.run("CREATE KEYSPACE k" + StoryCluster.replication(3));
    story.run("CREATE TABLE k.t (k int PRIMARY KEY, n counter)");
    story.runFor(1);
  }

  private void incrementAtAllNodes() {
    for (SimulatedHost host : story.cluster.hosts()) {
      for (int key = 0; key < COUNTERS; key++) {
        story.run(host, ConsistencyLevel.QUORUM, "UPDATE k.t SET n = n + 1 WHERE k = " + key);
      }
    }
    rounds++;
  }

  /** Changes a replication factor, with increments during the change and after it. */
  private void replicate(String keyspace, int factor) {
    story.run("ALTER KEYSPACE " + keyspace + StoryCluster.replication(factor));
    incrementAtAllNodes();
    story.await(() -> !story.cluster.metadata(story.first).isChanging());
    story.runFor(10);
    incrementAtAllNodes();
  }

  /** Checks the values, and returns the number of parts. */
  private int parts() {
    String select = "SELECT k FROM k.t WHERE n = " + 3 * rounds + " ALLOW FILTERING";
    assertThat(((Response.Rows) story.run(select)).rowCount()).isEqualTo(COUNTERS);
    TableMetadata table = story.cluster.metadata(story.first).table("k", "t");
    List<ReadResult> results = new ArrayList<>();
    RequestContext all =
        new RequestContext(ConsistencyLevel.ALL, story.cluster.deadline(2_000_000_000L));
    story.cluster.request(
        story.first,
        coordinator -> {
          for (int key = 0; key < COUNTERS; key++) {
            coordinator.read(
                KeyedTables.read(table, key),
                all,
                Callback.of(results::add, e -> fail(e.message())));
          }
        });
    story.await(() -> results.size() == COUNTERS);
    int parts = 0;
    for (ReadResult result : results) {
      FragmentReader fragment = new FragmentReader().reset(result.fragment());
      assertThat(fragment.next()).isEqualTo(FragmentReader.Entry.ROW);
      for (RowReader row = fragment.row(new RowReader()); row.nextCell(); ) {
        parts++;
      }
    }
    return parts;
  }

  @Test
  void changesOfAnotherKeyspaceBeginNoTerm() {
    story.run("CREATE KEYSPACE other" + StoryCluster.replication(3));
    story.run("CREATE TABLE other.t (k int PRIMARY KEY)");
    List<SimulatedHost> unsure = watchSkippedEpochs();
    List.of(2, 3, 1, 3).forEach(factor -> replicate("other", factor));
    assertThat(Set.copyOf(unsure)).hasSizeLessThan(3);
    assertThat(parts()).isBetween(3 * COUNTERS, (3 + unsure.size()) * COUNTERS);
  }

  /** A node that applies several changes at once may have missed one, and must begin a term. */
  private List<SimulatedHost> watchSkippedEpochs() {
    List<SimulatedHost> unsure = new ArrayList<>();
    for (SimulatedHost host : story.cluster.hosts()) {
      AtomicLong epoch = new AtomicLong(story.cluster.metadata(host).epoch());
      story
          .cluster
          .node(host)
          .core()
          .ring()
          .onMetadata(newer -> {
            if (newer.ownershipEpoch() > epoch.getAndSet(newer.epoch()) + 1) {
              unsure.add(host);
            }
          });
    }
    return unsure;
  }

  @Test
  void rangesThatAreLostAndRegainedLoseNoIncrement() {
    List.of(2, 3, 1, 3).forEach(factor -> replicate("k", factor));
    assertThat(parts()).isGreaterThan(3 * COUNTERS);
  }

  @Test
  void eachStartAddsOnePart() {
    incrementAtAllNodes();
    for (SimulatedHost host : story.cluster.hosts()) {
      host.crash();
      story.start(host);
      story.runFor(5);
      incrementAtAllNodes();
    }
    assertThat(parts()).isEqualTo(2 * 3 * COUNTERS);
  }
}
