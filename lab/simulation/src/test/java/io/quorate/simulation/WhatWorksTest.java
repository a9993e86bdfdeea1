package io.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.admin.api.Json;
import io.quorate.admin.api.OverviewAnswers.ClusterOverview;
import io.quorate.admin.api.OverviewAnswers.KeyspaceAvailability;
import io.quorate.admin.api.OverviewAnswers.LevelShares;
import io.quorate.admin.api.OverviewAnswers.WhatWorks;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.environment.simulated.SimulatedWorld;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.ring.Transition;
import io.quorate.node.config.OwnershipPolicy;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.ErrorCode;
import io.quorate.protocol.Murmur3;
import io.quorate.protocol.QueryParameters;
import io.quorate.protocol.Response;
import io.quorate.raft.RaftRole;
import io.quorate.simulation.OwnershipRun.Moment;
import io.quorate.simulation.cluster.CqlClient;
import io.quorate.simulation.cluster.Registers;
import io.quorate.simulation.cluster.SimulatedCluster;
import io.quorate.simulation.cluster.StalledFetches;
import io.quorate.simulation.model.History;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * If this breaks, the console says that requests work which fail, or the reverse. The shares in
 * "What works now" are compared with a real request to each token range.
 */
@Tag("soak")
class WhatWorksTest {
  private static final long SECOND = TimeUnit.SECONDS.toNanos(1);

  /** A range may be too small to have one of these keys. The tolerance covers it. */
  private static final int KEYS = 200_000;

  private static final double TOLERANCE = 1e-3;

  private final SimulatedWorld world = new SimulatedWorld(2);
  private final SimulatedCluster cluster = new SimulatedCluster(world, 6);
  private final StalledFetches fetches = new StalledFetches(world);
  private final CqlClient client = new CqlClient(cluster);
  private final SimulatedHost east = cluster.hosts().get(0);
  private final SimulatedHost west = cluster.hosts().get(1);

  /** Hosts 0, 2 and 4 are in the east, and 1, 3 and 5 in the west. Host 5 does not vote. */
  private void startTwoDatacenters() {
    for (int i = 0; i < 6; i++) {
      cluster.setDatacenter(cluster.hosts().get(i), i % 2 == 0 ? "east" : "west");
    }
    start(3_600);
    create("both", "'NetworkTopologyStrategy', 'east': 2, 'west': 1");
    create("one", "'NetworkTopologyStrategy', 'east': 2");
  }

  private void start(long leaveOutSeconds) {
    cluster.settings().tokensPerNode = 3;
    cluster.settings().ownershipPolicy = new OwnershipPolicy(leaveOutSeconds * 1_000, 0);
    cluster.filterMessaging((host, messaging) -> fetches.filter(messaging));
    cluster.startAll();
    create("simple", "'SimpleStrategy', 'replication_factor': 3");
  }

  private void create(String keyspace, String replication) {
    run("CREATE KEYSPACE " + keyspace + " WITH replication = {'class': " + replication + "}");
    run("CREATE TABLE " + keyspace + ".t (k int PRIMARY KEY, v int)");
    world.runFor(5 * SECOND);
  }

  @Test
  void eachDataCentreHasItsOwnLocalQuorum() {
    startTwoDatacenters();
    WhatWorks healthy = assertTruth(east);
    kill(4);
    assertThat(localQuorum(assertTruth(east))).isStrictlyBetween(0.0, 1.0);
    assertThat(localQuorum(assertTruth(west))).isOne();
    assertThat(differences(healthy, east))
        .as("negative control: an outdated panel")
        .anyMatch(each -> each.startsWith("both: writes at LOCAL_QUORUM"));
    kill(5);
    assertThat(localQuorum(assertTruth(west))).isStrictlyBetween(0.0, 1.0);
    assertTruth(east);
  }

  /** A node that is down holds the change in its step, because it has not been left out yet. */
  @ParameterizedTest
  @EnumSource(Moment.class)
  void theSharesHoldInEachStepOfAChangeOfOwnership(Moment moment) {
    startTwoDatacenters();
    leave(2);
    SimulatedHost victim = cluster.hosts().get(4);
    await(() ->
        cluster.node(victim).coordinator().metadata().transitions().stream().anyMatch(moment::is));
    fetches.stall(3_600 * SECOND);
    kill(4);
    assertTruth(east);
    assertTruth(west);
    assertThat(metadata().transitions()).anyMatch(moment::is);
  }

  @Test
  void theSharesHoldWhenAChangeGoesOnWithoutANodeThatIsDown() {
    start(5);
    kill(5);
    fetches.stall(3_600 * SECOND);
    run(
        "ALTER KEYSPACE simple WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 4}");
    await(() -> metadata().transitions().stream().anyMatch(Transition::mayStream));
    assertTruth(east);
    fetches.stall(0);
    await(() -> !metadata().isChanging());
    assertTruth(east);
    fetches.stall(3_600 * SECOND);
    cluster.start(cluster.hosts().get(5));
    world.runFor(30 * SECOND);
    assertThat(metadata().missed())
        .as("it is back, and lacks the rows that it has gained")
        .isNotEqualTo(ClusterMetadata.EMPTY.missed());
    assertTruth(east);
  }

  /** Nothing is broken in the node, so the error is no server error. */
  @Test
  void aSchemaChangeTimesOutWhenTheMajorityDiesAndIsUnavailableAfterThat() {
    start(3_600);
    SimulatedHost leader =
        cluster.hosts().stream()
            .filter(host -> cluster.node(host).raft().status().role() == RaftRole.LEADER)
            .findFirst()
            .orElseThrow();
    cluster.hosts().stream().filter(host -> host != leader).forEach(SimulatedHost::crash);
    String create = "CREATE TABLE simple.more (k int PRIMARY KEY)";
    assertThat(((Response.Failure) send(leader, create, ConsistencyLevel.ONE)))
        .returns(ErrorCode.WRITE_TIMEOUT, Response.Failure::code)
        .extracting(Response.Failure::message)
        .asString()
        .startsWith("the outcome of the change is unknown");
    world.runFor(30 * SECOND);
    assertThat(panel(leader).schemaChanges()).isFalse();
    assertThat(((Response.Failure) send(leader, create, ConsistencyLevel.ONE)).code())
        .isEqualTo(ErrorCode.UNAVAILABLE);
  }

  private static double localQuorum(WhatWorks panel) {
    return panel.keyspaces().stream()
        .filter(each -> each.keyspace().equals("both"))
        .flatMap(each -> each.levels().stream())
        .filter(each -> each.level().equals("LOCAL_QUORUM"))
        .findFirst()
        .orElseThrow()
        .writes();
  }

  private void leave(int index) {
    NodeInfo node =
        Objects.requireNonNull(
            metadata().node(cluster.node(cluster.hosts().get(index)).coordinator().localHostId()));
    new Registers(cluster, new History())
        .attempt(
            east,
            MetadataChange.BeginTransition.of(Transition.Kind.LEAVE, node, false),
            outcome -> {});
  }

  /** Kills a node, and waits until the others have noticed it. */
  private void kill(int index) {
    cluster.hosts().get(index).crash();
    world.runFor(30 * SECOND);
  }

  private WhatWorks assertTruth(SimulatedHost host) {
    WhatWorks panel = panel(host);
    assertThat(panel.keyspaces()).hasSameSizeAs(metadata().keyspaces());
    assertThat(differences(panel, host)).isEmpty();
    return panel;
  }

  /** Returns the shares of a panel that requests through a node contradict. */
  private List<String> differences(WhatWorks panel, SimulatedHost host) {
    Map<Integer, Double> shareByKey = oneKeyOfEachRange();
    List<String> wrong = new ArrayList<>();
    for (KeyspaceAvailability keyspace : panel.keyspaces()) {
      for (LevelShares shown : keyspace.levels()) {
        ConsistencyLevel level = ConsistencyLevel.valueOf(shown.level());
        String table = keyspace.keyspace() + ".t";
        String write =
            "UPDATE " + table + " SET v = 1 WHERE k = %d" + (level.isSerial() ? " IF v != 2" : "");
        double writes =
            answered(shareByKey, host, write, level.isSerial() ? ConsistencyLevel.QUORUM : level);
        double reads =
            answered(shareByKey, host, "SELECT v FROM " + table + " WHERE k = %d", level);
        if (Math.abs(writes - shown.writes()) > TOLERANCE
            || Math.abs(reads - shown.reads()) > TOLERANCE) {
          wrong.add(
              "%s: writes at %s reach %f, and reads %f, unlike %s"
                  .formatted(keyspace.keyspace(), level, writes, reads, shown));
        }
      }
    }
    return wrong;
  }

  /** Returns the share of the ring in which a statement succeeds. */
  private double answered(
      Map<Integer, Double> shareByKey, SimulatedHost host, String cql, ConsistencyLevel level) {
    return shareByKey.entrySet().stream()
        .filter(
            each -> !(send(host, cql.formatted(each.getKey()), level) instanceof Response.Failure))
        .mapToDouble(Map.Entry::getValue)
        .sum();
  }

  /**
   * Returns keys with the share of their range. It uses the tokens of all nodes, and no rule of the
   * server.
   */
  private Map<Integer, Double> oneKeyOfEachRange() {
    TreeSet<Long> ends = new TreeSet<>(List.of(Long.MAX_VALUE));
    metadata().members().forEach(node -> ends.addAll(node.tokens()));
    Map<Long, Integer> keyByEnd = new TreeMap<>();
    for (int key = 0; key < KEYS && keyByEnd.size() < ends.size(); key++) {
      keyByEnd.putIfAbsent(
          ends.ceiling(Murmur3.token(ByteBuffer.allocate(4).putInt(key).array())), key);
    }
    Map<Integer, Double> shares = new TreeMap<>();
    keyByEnd.forEach((end, key) ->
        shares.put(
            key,
            ((double) end - Objects.requireNonNullElse(ends.lower(end), Long.MIN_VALUE)) / 0x1p64));
    return shares;
  }

  private WhatWorks panel(SimulatedHost host) {
    String overview = AdminRequests.send(world, host, "GET /v1/overview", 2);
    try {
      return Objects.requireNonNull(Json.read(overview, ClusterOverview.class).works());
    } catch (IOException e) {
      throw new AssertionError(overview, e);
    }
  }

  private void run(String cql) {
    assertThat(send(east, cql, ConsistencyLevel.ONE)).isNotInstanceOf(Response.Failure.class);
  }

  private Response send(SimulatedHost host, String cql, ConsistencyLevel level) {
    List<Response> answers = new ArrayList<>();
    client.send(host, cql, QueryParameters.of(level), answers::add);
    await(() -> !answers.isEmpty());
    return answers.getFirst();
  }

  private ClusterMetadata metadata() {
    return cluster.node(east).coordinator().metadata();
  }

  private void await(BooleanSupplier condition) {
    assertThat(world.runUntil(condition, 120 * SECOND)).isTrue();
  }
}
