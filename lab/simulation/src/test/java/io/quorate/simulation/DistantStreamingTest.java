package io.quorate.simulation;

import static io.quorate.protocol.ConsistencyLevel.LOCAL_ONE;
import static io.quorate.protocol.ConsistencyLevel.LOCAL_QUORUM;
import static io.quorate.protocol.ConsistencyLevel.LOCAL_SERIAL;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.hintedhandoff.HintStats;
import io.quorate.metadata.ring.Transition;
import io.quorate.protocol.Response;
import io.quorate.simulation.Mutant.Edit;
import io.quorate.simulation.PlantedMistake.Trial;
import io.quorate.sstable.row.RowSizes;
import io.quorate.sstable.transfer.TransferSizes;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * If this breaks, hints and streaming between regions are slow, send a row several times, or never
 * finish on a slow link.
 */
@Tag("soak")
class DistantStreamingTest {
  private final RegionsCluster regions =
      new RegionsCluster(
          4,
          2,
          cluster -> {
            cluster.settings().rowSizes = RowSizes.DEFAULT;
            cluster.settings().transferSizes = new TransferSizes(0, 1 << 30, 100, 8 << 10);
            cluster.settings().memtableBytes = 64 << 20;
          });
  private final SimulatedHost writer = regions.host(0, 0);

  /** Runs until a condition holds. Returns the time that this has taken, in milliseconds. */
  private long await(BooleanSupplier condition) {
    long beganNanos = regions.world.nowNanos();
    while (!condition.getAsBoolean()) {
      assertThat(regions.world.nowNanos() - beganNanos).isLessThan(TimeUnit.MINUTES.toNanos(5));
      regions.world.runFor(TimeUnit.MILLISECONDS.toNanos(10));
    }
    return TimeUnit.NANOSECONDS.toMillis(regions.world.nowNanos() - beganNanos);
  }

  /** Writes rows that cannot be compressed. Returns their size. */
  private long write(int rows, int valueBytes) {
    List<RegionsCluster.Result> results = new ArrayList<>();
    for (int key = 0; key < rows; key++) {
      byte[] value = regions.world.random().secretBytes(valueBytes / 4 * 3);
      String cql =
          "INSERT INTO ks.t (k, b) VALUES (%d, '%s')"
              .formatted(key, Base64.getEncoder().encodeToString(value));
      regions.send(writer, cql, LOCAL_QUORUM, LOCAL_SERIAL, results::add);
      int sent = key + 1;
      await(() -> sent - results.size() < 50);
    }
    await(() -> results.size() == rows);
    assertThat(results).noneMatch(RegionsCluster.Result::isFailure);
    return (long) rows * valueBytes;
  }

  private List<String> names(int datacenter) {
    return IntStream.range(0, 3).mapToObj(node -> regions.host(datacenter, node).name()).toList();
  }

  private void cut() {
    regions.world.links().partition(names(0), names(1));
    regions.runSeconds(20);
  }

  private HintStats hints() {
    return regions.cluster.node(writer).parts().data().hints().stats();
  }

  private boolean hasNoHints() {
    return hints().targets().stream().allMatch(target -> target.hints() == 0);
  }

  /** Returns the nodes of the second data centre that lack rows when they are alone. */
  private List<String> incomplete(int rows, int... nodes) {
    regions.cluster.hosts().stream()
        .filter(SimulatedHost::isUp)
        .forEach(host ->
            regions.cluster.hosts().stream()
                .filter(other -> other != host)
                .forEach(other -> regions.world.links().cut(host.name(), other.name())));
    List<String> found = new ArrayList<>();
    for (int node : nodes) {
      SimulatedHost host = regions.host(1, node);
      Response response = regions.execute(host, "SELECT k FROM ks.t", LOCAL_ONE).response();
      if (!(response instanceof Response.Rows all && all.rowCount() == rows)) {
        found.add(host.name() + " lacks rows");
      }
    }
    return found;
  }

  @Test
  void hintsFillTheLinkAndCrossItOnce() {
    int rows = 1_500;
    regions.apart();
    cut();
    long bytes = write(rows, 1_000);
    regions.world.links().heal();
    long before = regions.crossedBytes();
    await(() -> hints().delivered() > 0);
    long millis = await(this::hasNoHints);

    assertThat(millis).isLessThan(3_000);
    assertThat(regions.crossedBytes() - before).isLessThan(bytes * 14 / 10);
    assertThat(incomplete(rows, 0, 1, 2)).isEmpty();
  }

  /** One target can pass no hints on to its neighbours, and gets none from them. */
  private List<String> loseRelayedHints() {
    regions.apart();
    cut();
    write(200, 100);
    regions.world.links().heal();
    regions.world.links().cut(regions.host(1, 0).name(), regions.host(1, 1).name());
    regions.world.links().cut(regions.host(1, 0).name(), regions.host(1, 2).name());
    await(this::hasNoHints);
    return incomplete(200, 0, 1, 2);
  }

  @Test
  void aHintIsKeptUntilItsOwnTargetHasIt() {
    assertThat(loseRelayedHints()).isEmpty();
  }

  @Test
  void aLargeHintArrivesOverASlowLink() {
    regions.apart();
    cut();
    write(1, 100_000);
    regions.pipes().forEach(pipe -> pipe.setRate(35_000));
    regions.world.links().heal();

    assertThat(await(this::hasNoHints)).isLessThan(60_000);
  }

  private void replicate(int replicasOfSecond) {
    regions.change(
        "ALTER KEYSPACE ks WITH replication = {'class': 'NetworkTopologyStrategy', 'dc1': 3"
            + (replicasOfSecond == 0 ? "}" : ", 'dc2': " + replicasOfSecond + "}"));
  }

  private List<Transition> transitions() {
    return regions.cluster.node(writer).coordinator().metadata().transitions();
  }

  private long writeToFirstDatacenter(int rows, int valueBytes) {
    replicate(0);
    await(() -> transitions().isEmpty());
    long bytes = write(rows, valueBytes);
    regions.apart();
    return bytes;
  }

  @Test
  void aNewDatacenterFetchesTwoCopies() {
    int rows = 400;
    long bytes = writeToFirstDatacenter(rows, 10_000);
    long before = regions.crossedBytes();
    replicate(3);
    long millis = await(() -> transitions().isEmpty());

    assertThat(regions.crossedBytes() - before).isLessThan(bytes * 22 / 10);
    assertThat(millis).isLessThan(10_000);
    assertThat(incomplete(rows, 0, 1, 2)).isEmpty();
  }

  /** One new replica has syncs of 2 s. */
  private List<String> fetchBesideSlowNeighbour() {
    writeToFirstDatacenter(100, 100);
    regions.host(1, 0).slowSyncs(TimeUnit.SECONDS.toNanos(2));
    replicate(3);
    await(() -> transitions().isEmpty());
    return incomplete(100, 0, 1, 2);
  }

  @Test
  void aShareIsCopiedOnlyWhenItIsComplete() {
    assertThat(fetchBesideSlowNeighbour()).isEmpty();
  }

  /** The metadata do not leave out a node that has finished. */
  @Test
  void theSourcesStandInForANeighbourThatHasFinishedAndDied() {
    writeToFirstDatacenter(100, 100);
    replicate(3);
    SimulatedHost late = regions.host(1, 0);
    SimulatedHost dying = regions.host(1, 1);
    regions.world.links().cut(late.name(), regions.host(1, 2).name());
    await(() -> transitions().getFirst().receivers().size() == 2);
    dying.crash();
    regions.world.links().heal();
    await(() -> transitions().isEmpty());

    assertThat(incomplete(100, 0, 2)).isEmpty();
  }

  private long rebuildMillis() {
    SimulatedHost host = regions.host(1, 0);
    List<String> ended = new ArrayList<>();
    regions
        .cluster
        .shard(host, 0)
        .execute(() ->
            regions
                .cluster
                .node(host)
                .parts()
                .ownership()
                .rebuild()
                .start("dc1", "ks", begun -> {}, ended::add, () -> ended.add("done")));
    long millis = await(() -> !ended.isEmpty());
    assertThat(ended).containsExactly("done");
    return millis;
  }

  @Test
  void severalChunksAreInFlight() {
    write(300, 10_000);
    regions.apart();

    assertThat(rebuildMillis()).isLessThan(20_000);
  }

  @Test
  void chunksMayBeLostAndReordered() {
    write(60, 10_000);
    regions.apart().world.links().unreliable(0.02, 0.03, 0.1);

    rebuildMillis();
  }

  static List<PlantedMistake> mistakes() {
    return List.of(
        new PlantedMistake(
            "regions.A_RELAYED_HINT_COUNTS_AS_DELIVERED",
            Trial.of(() -> new DistantStreamingTest().loseRelayedHints()),
            new Edit(
                "coordinator.write.SharedHints",
                "copy.takeOver(answer);",
                "if (ON) { answer.succeeded(Done.DONE); } else { $ }")),
        new PlantedMistake(
            "regions.AN_INCOMPLETE_SHARE_IS_COPIED",
            Trial.of(() -> new DistantStreamingTest().fetchBesideSlowNeighbour()),
            new Edit(
                "node.ownership.Transitions", "!transition.receivers().contains(hostId)", "true")));
  }
}
