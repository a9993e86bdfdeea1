package io.quorate.simulation;

import static io.quorate.protocol.ConsistencyLevel.EACH_QUORUM;
import static io.quorate.protocol.ConsistencyLevel.LOCAL_QUORUM;
import static io.quorate.protocol.ConsistencyLevel.QUORUM;
import static io.quorate.protocol.ConsistencyLevel.SERIAL;
import static io.quorate.simulation.RegionsCluster.audit;
import static io.quorate.simulation.RegionsCluster.transfer;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.ErrorCode;
import io.quorate.protocol.Response;
import io.quorate.simulation.RegionsCluster.Client;
import io.quorate.simulation.RegionsCluster.Result;
import io.quorate.simulation.cluster.MessageTap;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The round trips and the bytes that requests cost between two regions, from either side. */
@Tag("soak")
class RoundTripsTest {
  private RegionsCluster regions = new RegionsCluster(3, 2);

  /** Rows 0 to 23 exist, and the table has had its first transaction. */
  private void prepare() {
    regions.fill(26);
    regions.execute(regions.host(0, 0), transfer(24, 25), QUORUM);
    regions.apart();
  }

  private static String increment(int key) {
    return "UPDATE ks.t SET v = 1 WHERE k = " + key + " IF v != -1";
  }

  private static String read(int key) {
    return "SELECT v FROM ks.t WHERE k = " + key;
  }

  private long roundTrips(SimulatedHost host, String cql, ConsistencyLevel level) {
    return regions.execute(host, cql, level).roundTrips();
  }

  @Test
  void aConditionalUpdateTakesTwoAndThenOneAndASerialReadTakesOne() {
    prepare();
    for (int key = 0; key < 6; key++) {
      for (int side = 0; side < 2; side++) {
        assertThat(roundTrips(regions.host(side, key), read(key), SERIAL)).isOne();
        assertThat(roundTrips(regions.host(side, key), increment(key), LOCAL_QUORUM)).isEqualTo(2);
        assertThat(roundTrips(regions.host(side, key + 1), increment(key), LOCAL_QUORUM)).isOne();
        assertThat(roundTrips(regions.host(side, key), read(key), SERIAL)).isOne();
        regions.runSeconds(1);
      }
    }
  }

  @Test
  void aTransactionOnTwoPartitionsTakesThreeAndTwoIfItOnlyReads() {
    prepare();
    for (int key = 0; key < 24; key += 4) {
      for (int side = 0; side < 2; side++) {
        SimulatedHost host = regions.host(side, key);
        assertThat(roundTrips(host, transfer(key, key + 1), LOCAL_QUORUM)).isEqualTo(3);
        assertThat(roundTrips(host, transfer(key, key + 1), LOCAL_QUORUM)).isBetween(2L, 3L);
        assertThat(roundTrips(host, audit(key + 2, key + 3), LOCAL_QUORUM)).isEqualTo(2);
        regions.runSeconds(2);
      }
    }
  }

  private List<Client> contend(int count, ConsistencyLevel level, int pauseMillis, String cql) {
    List<Client> clients = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      clients.add(
          regions
          .new Client(
              regions.host(i % 2, i / 2), level, SERIAL, pauseMillis * (1 + i), sent -> cql));
    }
    regions.runSeconds(20);
    clients.forEach(Client::stop);
    regions.runSeconds(6);
    return clients;
  }

  /**
   * The time limit is that of the guide: fifteen round trips. If the two proposers are on different
   * sides, the other client's turn takes four round trips, and the own one up to six. That alone is
   * the default of 2 s.
   */
  @ParameterizedTest
  @EnumSource(names = {"QUORUM", "LOCAL_QUORUM"})
  void twoClientsOnTheSameRowsNeverTimeOut(ConsistencyLevel level) {
    regions = new RegionsCluster(3, 2, cluster -> cluster.settings().timeFactor = 3);
    prepare();
    int key = 0;
    for (int pauseMillis : List.of(0, 130, 710)) {
      for (String cql : List.of(transfer(key++, key++), increment(key++))) {
        assertThat(contend(2, level, pauseMillis, cql))
            .allSatisfy(client -> assertThat(client.failures()).isEmpty());
      }
    }
  }

  /**
   * The throughput also depends on whether the two proposers are on one side. So both runs get the
   * same sides, which the race of their first requests would choose otherwise.
   */
  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void withManyClientsTheThroughputStaysLevelAndTheOthersAreToldThatNothingWasApplied(int side) {
    prepare();
    List<Long> applied = new ArrayList<>();
    for (int count : List.of(2, 16)) {
      placeProposer(count, 0);
      placeProposer(count + 1, side);
      List<Result> results =
          contend(count, QUORUM, 0, transfer(count, count + 1)).stream()
              .flatMap(client -> client.results.stream())
              .toList();
      long succeeded = results.stream().filter(each -> !each.isFailure()).count();
      long unknown =
          results.stream()
              .filter(each ->
                  each.response() instanceof Response.Failure failure
                      && failure.code() != ErrorCode.OVERLOADED)
              .count();
      applied.add(succeeded);
      assertThat(unknown).isLessThanOrEqualTo(succeeded / 10);
      Response sum = regions.execute(regions.host(0, 0), read(count), SERIAL).response();
      assertThat(Long.parseLong(TransactionClients.rows(sum).getFirst().getFirst()))
          .isBetween(succeeded, succeeded + unknown);
    }
    assertThat(applied.getLast()).isGreaterThan(applied.getFirst() * 8 / 10);
  }

  private void placeProposer(int key, int side) {
    String update = "UPDATE ks.t SET v = 0 WHERE k = " + key + " IF v = 0";
    assertThat(regions.execute(regions.host(side, 0), update, QUORUM).isFailure()).isFalse();
  }

  /** The acceptors of the last proposers do not answer, although their nodes count as healthy. */
  @Test
  void transactionsGoOnWithoutThePromiseOfTheLastProposer() {
    Set<String> proposers = new HashSet<>();
    Set<String> silent = new HashSet<>();
    regions =
        new RegionsCluster(
            3,
            2,
            cluster ->
                cluster.filterMessaging((host, real) ->
                    new MessageTap(
                        real,
                        (to, message) -> {
                          if (MessageTap.isToProposer(message)) {
                            proposers.add(to.host());
                          }
                          return MessageTap.isToAcceptor(message) && silent.contains(to.host());
                        })));
    regions.fill(2);
    for (int node = 0; node < 2; node++) {
      regions.execute(regions.host(1, node), transfer(0, 1), QUORUM);
    }
    regions.runSeconds(10);
    assertThat(proposers).hasSizeBetween(1, 2);
    silent.addAll(proposers);
    Result result = regions.execute(regions.host(0, 0), transfer(0, 1), QUORUM);
    assertThat(result.isFailure()).as("%s", result).isFalse();
  }

  @Test
  void aProposerHandsOverWhenOnlyTheOtherSideUsesTheRow() {
    prepare();
    Client first =
        regions.new Client(regions.host(0, 0), LOCAL_QUORUM, SERIAL, 0, sent -> increment(0));
    regions.runSeconds(2);
    List<Client> later = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      later.add(
          regions
          .new Client(regions.host(1, i), LOCAL_QUORUM, SERIAL, 70 * i, sent -> increment(0)));
    }
    regions.runSeconds(2);
    first.stop();
    regions.runSeconds(6);
    later.getLast().stop();
    later.get(1).stop();
    regions.runSeconds(1);

    assertThat(later).allSatisfy(client -> assertThat(client.failures()).isEmpty());
    assertThat(later.getFirst().results.getLast().roundTrips()).isOne();
  }

  /** Returns the bytes that cross for each statement, without those of an idle cluster. */
  private double crossedBytes(ConsistencyLevel level, IntFunction<String> statement) {
    int count = 100;
    long idle = -regions.crossedBytes();
    regions.runSeconds(2);
    idle += regions.crossedBytes();
    long bytes = -regions.crossedBytes();
    for (int key = 0; key < count; key++) {
      regions.send(
          regions.host(key % 2, key),
          statement.apply(key),
          level,
          SERIAL,
          result -> assertThat(result.isFailure()).isFalse());
    }
    regions.runSeconds(2);
    return (bytes + regions.crossedBytes() - idle) / (double) count;
  }

  private String randomText() {
    return Base64.getEncoder().encodeToString(regions.world.random().secretBytes(3_000));
  }

  @Test
  void aRowCrossesOnceAndIsCompressed() {
    regions.apart();
    String insert = "INSERT INTO ks.t (k, b) VALUES (%d, '%s')";

    assertThat(crossedBytes(LOCAL_QUORUM, key -> insert.formatted(key, randomText())) / 4_000)
        .isBetween(1.0, 1.1);
    assertThat(crossedBytes(QUORUM, key -> "SELECT * FROM ks.t WHERE k = " + key) / 4_000)
        .isLessThan(0.2);
    assertThat(
            crossedBytes(EACH_QUORUM, key -> insert.formatted(key, "text".repeat(1_000))) / 4_000)
        .isLessThan(0.2);
    assertThat(
            crossedBytes(
                    QUORUM, key -> insert.formatted(1_000 + key, randomText()) + " IF NOT EXISTS")
                / 4_000)
        .isBetween(1.0, 1.4);
  }

  @Test
  void writesGoOnWhenTheirRelayDies() {
    regions.apart();
    Client client =
        regions
        .new Client(
            regions.host(0, 0),
            EACH_QUORUM,
            SERIAL,
            0,
            key -> "UPDATE ks.t SET v = 1 WHERE k = " + key);
    regions.host(1, 0).crash();
    regions.runSeconds(5);

    assertThat(client.failures()).isEmpty();
    assertThat(client.results).anyMatch(result -> result.roundTrips() > 2);
  }
}
