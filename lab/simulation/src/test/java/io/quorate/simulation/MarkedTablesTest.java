package io.quorate.simulation;

import static io.quorate.protocol.ConsistencyLevel.ALL;
import static io.quorate.protocol.ConsistencyLevel.ANY;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.admin.api.ClusterAnswers.PurgeHold;
import io.quorate.admin.monitor.RepairStatus;
import io.quorate.coordinator.internode.Verb;
import io.quorate.environment.Callback;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.metadata.repair.RepairRound;
import io.quorate.metadata.repair.RepairRound.Step;
import io.quorate.metadata.schema.InternalTable;
import io.quorate.protocol.QueryParameters;
import io.quorate.protocol.Response;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * If this breaks, one absent node stops the purge of all tables, or a write is lost because the
 * purge has not waited for it.
 */
class MarkedTablesTest extends OnlyCopiesFixture {
  /** The table {@code k.t} gets plain writes, and {@code k.hinted} and {@code k.batched} do not. */
  @Test
  @Tag("soak")
  void aClusterOf30NodesPurgesAlthoughOneIsAlwaysDown() {
    begin(30, "", cluster -> cluster.settings().tokensPerNode = 1);
    story.run("CREATE TABLE k.hinted (k int PRIMARY KEY, v int)");
    story.run("CREATE TABLE k.batched (k int PRIMARY KEY, v int)");
    story.await(story.cluster::hasOneEpoch);
    int near = keysOf(story.first).getFirst();
    story.last.kill();
    story.runFor(10);
    story.run(holder, ANY, insertion("hinted", keys.getFirst()));
    story.run(
        holder, ANY, batch(insertion("batched", keys.getFirst()), insertion("batched", near)));

    for (SimulatedHost down : List.of(story.last, holder)) {
      List<SimulatedHost> up = story.cluster.hosts().stream().filter(it -> it != down).toList();
      down.kill();
      up.stream().filter(host -> !host.isUp()).forEach(story::start);
      for (SimulatedHost host : up) {
        keysOf(host, 1).forEach(key -> story.run(host, ALL, "DELETE FROM k.t WHERE k = " + key));
      }
      runRounds(6);
      up.forEach(story::compact);
      story.runFor(2);
      assertThat(up).noneMatch(this::hasFiles);
    }

    story.start(holder);
    rowsAfterDelivery();
    assertThat(rowsOf("hinted")).isOne();
    assertThat(rowsOf("batched")).isEqualTo(2);
    assertThat(givenUp()).isEmpty();
  }

  /** The holder is cut off from the metadata ring and from the replica. */
  @Test
  @Tag("ci")
  void aHintCountsOnlyInAMarkedTable() {
    begin(3, "", _ -> {});
    cutOff(holder);
    story.runFor(10);
    Response first = story.ask(holder, QueryParameters.of(ANY), insertion(keys.getFirst()));
    assertThat(first).asString().contains("a hint does not count yet");

    story.world.links().heal();
    story.runFor(10);
    story.run(holder, ANY, insertion(keys.getFirst()));
    story.await(() -> isMarkedAt(holder));
    cutOff(holder);
    story.runFor(10);
    keys.forEach(key -> story.run(holder, ANY, insertion(key)));
    runRounds(5);
    assertThat(RepairStatus.holds(metadata()))
        .extracting(PurgeHold::scope)
        .containsExactly("k.t", "the ranges of " + nodeOf(holder).internode().brief());

    story.world.links().heal();
    assertThat(rowsAfterDelivery()).isEqualTo(ROWS);
    assertThat(givenUp()).isEmpty();
    assertThat(RepairStatus.holds(metadata())).isEmpty();
  }

  /** The batch needs no mark. Its two logs are cut off before one of them can ask for it. */
  private SimulatedHost interruptTheFirstBatch() {
    begin(7, "", _ -> {});
    SimulatedHost partner = story.cluster.hosts().get(5);
    cutOff(holder, partner);
    story.runFor(10); // until the partner is the only candidate for the second log
    messages.lose((_, _, message) -> LostMessages.asks(message, Verb.MUTATION));
    String batch = batchOf(keysOf(holder), keysOf(partner), "USING TIMESTAMP 1 ");
    story.ask(holder, QueryParameters.of(ALL), batch);
    assertThat(rowsAt(holder)).isOne();
    story.cluster.node(partner).engine().flushAll(Callback.ended(() -> {}));
    story.runFor(1);
    holder.kill();
    partner.kill();
    messages.heal();
    story.world.links().heal();
    return partner;
  }

  @Test
  @Tag("soak")
  void aBatchIsCompletedAlthoughItsSecondLogIsDamaged() throws IOException {
    SimulatedHost partner = interruptTheFirstBatch();
    for (Path file : partner.disk().files()) {
      if (file.toString().matches(".*/" + InternalTable.BATCH_LOG.id() + "/.*[.]sst")) {
        partner.disk().flipBit(file, 80);
      }
    }
    story.start(partner);
    runRounds(10);
    assertThat(isMarkedAt(story.first)).isFalse();

    story.start(holder);
    assertThat(rowsAfterDelivery()).isEqualTo(2);
  }

  @Test
  @Tag("soak")
  void twoAbsentNodesMayHideTheFirstBatchOfATable() {
    SimulatedHost partner = interruptTheFirstBatch();
    runRounds(6);
    assertThat(isMarkedAt(story.first)).isFalse();
    assertThat(RepairStatus.holds(metadata()).getFirst().scope()).isEqualTo("all tables");

    List.of(holder, partner).forEach(story::start);
    assertThat(rowsAfterDelivery()).isEqualTo(2);
  }

  /** The purge passes one part, and not the other, whose only replica is the absent node. */
  @Test
  @Tag("soak")
  void aBatchThatOnlyAnAbsentNodeHasLoggedIsDroppedWhole() {
    begin(3, "", _ -> {});
    cutOff(holder);
    story.ask(holder, QueryParameters.of(ALL), batchOf(keysOf(holder), keys, ""));
    holder.kill();
    story.world.links().heal();
    runRounds(6);

    story.start(holder);
    assertThat(rowsAfterDelivery()).isZero();
    assertThat(givenUp()).isEmpty();
  }

  /** The holder misses a round. Its second log has closed that round, which awaits a third node. */
  @Test
  @Tag("soak")
  void aBatchWithAnOldTimestampIsNotLoggedBehindTheReportOfItsSecondLog() {
    begin(7, "", cluster -> cluster.settings().repairIntervalMillis = 30_000);
    SimulatedHost partner = story.cluster.hosts().get(5);
    UUID partnerId = nodeOf(partner).hostId();
    UUID holderId = nodeOf(holder).hostId();
    story.await(() -> round().step() == Step.CLOSING && !round().awaits(holderId));
    cutOff(holder);
    runRounds(1);
    story.await(() -> round().step() == Step.CLOSING);
    story.last.kill();
    story.await(() -> !round().awaits(partnerId));
    story.runFor(1);
    messages.lose((_, to, message) ->
        LostMessages.asks(message, Verb.MUTATION)
            || (to.equals(holder.name()) && LostMessages.asks(message, Verb.RAFT)));
    story.world.links().heal();
    cutOff(holder, partner);
    story.runFor(5);
    assertThat(story.cluster.metadata(holder).epoch())
        .isBetween(metadata().fence(), round().number() - 1);
    String batch = batchOf(keysOf(holder), keysOf(partner), "USING TIMESTAMP 1 ");
    story.ask(holder, QueryParameters.of(ALL), batch);
    List.of(holder, partner).forEach(SimulatedHost::kill);
    messages.heal();
    story.world.links().heal();
    story.start(story.last);
    story.await(() -> round().step() != Step.CLOSING);
    assertThat(round().absent()).hasSize(1);

    story.start(partner);
    story.runFor(10); // until it knows the new fence
    story.start(holder);
    assertThat(rowsAfterDelivery()).isEven();
  }

  private RepairRound round() {
    return metadata().repairRounds().newest();
  }

  private boolean isMarkedAt(SimulatedHost host) {
    return !story.cluster.metadata(host).repairRounds().marked().marks().isEmpty();
  }

  private int rowsAt(SimulatedHost host) {
    String select = "SELECT k FROM k.t WHERE k = " + keysOf(host).getFirst();
    return ((Response.Rows) story.run(host, ALL, select)).rowCount();
  }

  private static String batchOf(List<Integer> some, List<Integer> others, String using) {
    return batch(using + insertion(some.getFirst()), insertion(others.getFirst()));
  }

  private static String insertion(String table, int key) {
    return insertion(key).replace("k.t", "k." + table);
  }

  private static String batch(String... statements) {
    return "BEGIN BATCH " + String.join("; ", statements) + "; APPLY BATCH";
  }

  private int rowsOf(String table) {
    return ((Response.Rows) story.run(story.first, ALL, "SELECT k FROM k." + table)).rowCount();
  }

  private boolean hasFiles(SimulatedHost host) {
    String table = metadata().table("k", "t").id().toString();
    return host.disk().files().stream()
        .map(String::valueOf)
        .anyMatch(path -> path.contains(table) && path.endsWith(".sst"));
  }
}
