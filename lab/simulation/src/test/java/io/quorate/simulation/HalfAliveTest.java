package io.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.coordinator.internode.Verb;
import io.quorate.environment.FileSystem.Operation;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.metadata.backup.RestoreRequest;
import io.quorate.metadata.backup.RestoreScope;
import io.quorate.metadata.transactions.TransactionPause;
import io.quorate.node.config.OwnershipPolicy;
import io.quorate.node.config.VoterPolicy;
import io.quorate.node.core.RaftMetadataRing;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.ErrorCode;
import io.quorate.protocol.QueryParameters;
import io.quorate.protocol.Response;
import io.quorate.simulation.Mutant.Edit;
import io.quorate.simulation.PlantedMistake.Trial;
import io.quorate.simulation.cluster.SimulatedBackups;
import io.quorate.simulation.cluster.SimulatedCluster;
import io.quorate.simulation.cluster.SimulatedRestore;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** If this breaks, one full or hanging disk stops work that goes on beside a dead node. */
class HalfAliveTest {
  private static final int HANG_SECONDS = 100;
  private static final int ROWS = 30;

  private final StoryCluster story =
      new StoryCluster(
              4,
              nodes -> {
                nodes.settings().repairIntervalMillis = 4_000;
                nodes.settings().ownershipPolicy = new OwnershipPolicy(3_000, 20_000);
                nodes.settings().voterPolicy = new VoterPolicy(0, 10_000);
                nodes.settings().backups = SimulatedBackups.config(0);
              })
          .withTable(3, "");
  private final SimulatedCluster cluster = story.cluster;
  private final SimulatedBackups backups = new SimulatedBackups(cluster);

  /** The node that begins the rounds, unless a test chooses the leader. */
  private SimulatedHost victim =
      cluster.hosts().stream().min(Comparator.comparing(this::id)).orElseThrow();

  enum Harm {
    HANGS,
    NO_FREE_BYTE,
    READ_ONLY,
    NO_FLUSH,
    NO_COMMIT_LOG
  }

  static PlantedMistake mistake() {
    List<Long> seeds =
        LongStream.iterate(3471, seed -> seed + 1)
            .filter(seed -> isSmallAndHalfAlive(Scenario.SWARM.recipe(seed)))
            .limit(1)
            .boxed()
            .toList();
    return new PlantedMistake(
        "swarm.WAITS_FOR_A_HALF_ALIVE_NODE",
        new Trial(
            seeds,
            seed -> RunWithMistake.violations(Scenario.SWARM.recipe(seed)),
            "does not end beside a half-alive node",
            List.of()),
        new Edit(
            "node.core.DiskReport",
            "found = examine()",
            "found = ON ? Storage.WORKING : examine()"));
  }

  @Test
  @Tag("ci")
  void theClusterGoesOnBesideALeaderWithAFullDisk() {
    victim =
        cluster.hosts().stream()
            .filter(host -> cluster.node(host).core().ring().isLeader())
            .findAny()
            .orElseThrow();
    theClusterGoesOnAndTheNodeComesBack(Harm.NO_FREE_BYTE);
  }

  @ParameterizedTest
  @EnumSource
  @Tag("soak")
  void theClusterGoesOnAndTheNodeComesBack(Harm harm) {
    write("INSERT INTO k.t (k, v) VALUES (%d, 1)", ROWS);
    run("CREATE TABLE k.pairs (k int PRIMARY KEY)");
    run(
        "BEGIN TRANSACTION INSERT INTO k.pairs (k) VALUES (1); INSERT INTO k.pairs (k) VALUES (2); COMMIT TRANSACTION");
    long healsNanos = story.world.nowNanos() + TimeUnit.SECONDS.toNanos(HANG_SECONDS);
    harm(harm);
    write("DELETE FROM k.t WHERE k = %d", ROWS / 2);
    long deletedSeconds = cluster.wallSeconds(via());

    assertThat(backups.backUp(via(), "b")).isEmpty();
    story.await(() -> cluster.metadata().repairRounds().horizonSeconds() > deletedSeconds);
    story.await(() -> backups.state().sweepEpoch() == 0);
    run("CREATE ROLE reader");
    run("DROP TABLE k.pairs");
    RestoreRequest.Wish no = RestoreRequest.Wish.NO;
    SimulatedRestore.begin(
        cluster,
        via(),
        new RestoreRequest(
            "b",
            "",
            "",
            new RestoreScope("k", null, "copy", null),
            RestoreRequest.PresentRows.KEEP,
            false,
            true,
            no,
            no,
            ""));
    story.await(() -> !SimulatedRestore.last(cluster).isRunning());
    assertThat(SimulatedRestore.last(cluster).failures()).isEmpty();
    run("DROP KEYSPACE copy");
    SimulatedHost added = cluster.addHost();
    story.start(added);
    story.await(() -> !cluster.metadata().isChanging());
    SimulatedHost leaver =
        cluster.hosts().stream()
            .filter(host -> host != victim && host != story.first)
            .findFirst()
            .orElseThrow();
    UUID leaverId = id(leaver);
    assertThat(admin(leaver, "decommission")).doesNotContain("error");
    story.await(() -> cluster.metadata().isRemoved(leaverId));
    cluster.retire(leaver);
    assertThat(story.world.nowNanos()).isLessThan(healsNanos);
    cluster.hosts().stream().filter(host -> host != victim).forEach(story::compact);

    victim.disk().heal();
    victim.disk().capacity(Long.MAX_VALUE);
    victim.disk().readOnly(false);
    if (harm == Harm.READ_ONLY || harm == Harm.NO_COMMIT_LOG) {
      victim.kill();
      story.start(victim);
    }
    story.await(() ->
        cluster.metadata().missed().isEmpty()
            && cluster.metadata().repairRounds().absences().isEmpty());
    for (int key = 0; key < ROWS; key++) {
      Response rows = story.run(victim, ConsistencyLevel.ONE, "SELECT v FROM k.t WHERE k = " + key);
      assertThat(((Response.Rows) rows).rowCount()).isEqualTo(key < ROWS / 2 ? 0 : 1);
    }
    assertThat(story.values()).isEqualTo(ROWS / 2);
  }

  @Test
  @Tag("ci")
  void aStalledNodeLosesItsVoteAndItsClientsButOnlyAnOperatorRemovesIt() {
    victim = story.first;
    UUID hostId = id(victim);
    harm(Harm.NO_FREE_BYTE);
    story.runFor(30);
    assertThat(cluster.node(via()).raft().status().voters())
        .doesNotContain(RaftMetadataRing.peer(cluster.metadata().node(hostId)));
    long beginNanos = story.world.nowNanos();
    assertThat(code(via(), "TRUNCATE k.t")).isEqualTo(ErrorCode.UNAVAILABLE);
    assertThat(code(victim, "SELECT * FROM k.t WHERE k = 1")).isEqualTo(ErrorCode.OVERLOADED);
    // The node now knows that it is behind. All drivers send such a statement to another node.
    assertThat(code(victim, "INSERT INTO k.t (k) VALUES (1)"))
        .isEqualTo(ErrorCode.IS_BOOTSTRAPPING);
    assertThat(story.world.nowNanos() - beginNanos).isLessThan(TimeUnit.MILLISECONDS.toNanos(100));
    cluster.mayFail(victim);
    assertThat(admin(via(), "removenode?node=" + hostId))
        .doesNotContain("error")
        .contains("writes that only a dead node has are given up");
    story.await(() -> cluster.metadata().isRemoved(hostId));
    story.await(() -> !cluster.serves(victim));
  }

  @Test
  void anOperatorSkipsANodeThatHasNotNoticedItsHangYet() {
    victim = story.last;
    harm(Harm.HANGS);
    SimulatedHost added = cluster.addHost();
    cluster.start(added);
    story.await(() -> cluster.metadata(via()).isChanging());
    assertThat(admin(via(), "transition/skip?node=" + id(victim))).doesNotContain("error");
    assertThat(story.world.runUntil(() -> cluster.serves(added), TimeUnit.SECONDS.toNanos(5)))
        .isTrue();
  }

  /** A new node is the remedy for a cluster that has no space left for rows. */
  @Test
  void nodesThatCannotFlushStaySources() {
    write("INSERT INTO k.t (k, v) VALUES (%d, 1)", ROWS);
    cluster.hosts().forEach(host -> host.disk().fail(Operation.WRITE, "/tables/"));
    story.runFor(15);
    assertThat(cluster.hosts()).noneMatch(host -> cluster.node(via()).core().storesRows(id(host)));
    story.start(cluster.addHost());
    assertThat(cluster.metadata().missed().isEmpty()).isTrue();
    assertThat(story.values()).isEqualTo(ROWS);
  }

  @Test
  void aBackupEndsBesideADiskThatIsVerySlowButDoesNotHang() {
    victim = story.last;
    run(
        "BEGIN TRANSACTION INSERT INTO k.t (k) VALUES (1); INSERT INTO k.t (k) VALUES (2); COMMIT TRANSACTION");
    victim.slowSyncs(TimeUnit.SECONDS.toNanos(4));
    write("INSERT INTO k.t (k, v) VALUES (%d, 1)", ROWS);
    story.runFor(10);
    backups.begin(via(), "b");
    int pausedSeconds = 0;
    for (int second = 0; second < 600 && backups.state().running() != null; second++) {
      story.runFor(1);
      pausedSeconds +=
          cluster.metadata().transactions().pauses().stream().anyMatch(TransactionPause::isInForce)
              ? 1
              : 0;
    }
    assertThat(backups.state().kept()).hasSize(1);
    assertThat(pausedSeconds).isLessThan(25);
  }

  @Test
  @Tag("ci")
  void aNodeThatCannotTruncateHoldsUpNoChangeOfRolesAndRefusesItsClients() {
    run("CREATE ROLE reader");
    run("ALTER TABLE k.t WITH allow_auto_snapshot = false");
    write("INSERT INTO k.t (k, v) VALUES (%d, 1)", ROWS);
    harm(Harm.NO_FLUSH);
    assertThat(story.ask(via(), QueryParameters.of(ConsistencyLevel.ALL), "TRUNCATE k.t"))
        .isInstanceOf(Response.Failure.class);
    story.runFor(60);

    assertThat(cluster.node(victim).coordinator().isLeftBehind())
        .as("no role has changed")
        .isFalse();
    run("DROP ROLE reader");
    story.runFor(1);

    for (int key = 0; key < ROWS; key++) {
      assertThat(
              story
                  .ask(
                      victim,
                      QueryParameters.of(ConsistencyLevel.ONE),
                      "SELECT v FROM k.t WHERE k = " + key)
                  .toString())
          .contains("outdated metadata");
    }
    victim.disk().heal();
    story.await(() -> cluster.node(victim).core().storesRows(id(victim)));
    story.run(victim, ConsistencyLevel.QUORUM, "SELECT * FROM k.t");
  }

  @Test
  @Tag("soak")
  void roundsGoOnBesideAFirstNodeThatHearsNothingOfThem() {
    RoundsCluster nodes = new RoundsCluster(3, 1, 4);
    String deaf = nodes.cluster.hostOf(nodes.metadata().nodes().iterator().next());
    nodes.messages.lose((from, to, message) ->
        LostMessages.asks(message, Verb.RAFT) && (deaf.equals(from) || deaf.equals(to)));
    long compared = nodes.metadata().repairRounds().compared();

    nodes.world.runFor(TimeUnit.MINUTES.toNanos(21));

    assertThat(nodes.cluster.metadata().repairRounds().compared()).isGreaterThan(compared);
  }

  @Test
  void aBrokenLinkToAnotherDataCentreHoldsUpARolloutOnlyForAWhile() {
    StoryCluster nodes =
        new StoryCluster(4, all -> all.setDatacenter(all.hosts().getLast(), "far"));
    nodes.await(() -> nodes.cluster.metadata(nodes.first).nodes().size() == 4);
    nodes.world.links().cut(nodes.first.name(), nodes.last.name());
    Supplier<String> probe =
        () -> AdminRequests.send(nodes.world, nodes.first, "GET /health/ready", 1);

    assertThat(probe.get()).contains("waiting for 1 of the other nodes");
    nodes.runFor(45);
    assertThat(
            nodes
                .cluster
                .node(nodes.first)
                .core()
                .isAlive(nodes.cluster.node(nodes.last).core().hostId()))
        .isTrue();
    assertThat(probe.get()).contains("ready").doesNotContain("not ready");
  }

  /** A run that waits in vain lasts for minutes of simulated time. */
  private static boolean isSmallAndHalfAlive(Recipe recipe) {
    return recipe.has(Fault.HALF_ALIVE)
        && recipe.nodes() == 3
        && recipe.all(Workload.class).size() <= 2
        && !recipe.has(
            Setting.MANY_SHARDS, Setting.TWO_DATACENTERS, Setting.LONG_TIME_LIMITS, Fault.OPERATOR);
  }

  private void harm(Harm harm) {
    switch (harm) {
      case HANGS -> victim.hangDisk(TimeUnit.SECONDS.toNanos(HANG_SECONDS));
      case NO_FREE_BYTE -> victim.disk().capacity(0);
      case READ_ONLY -> victim.disk().readOnly(true);
      case NO_FLUSH -> victim.disk().fail(Operation.WRITE, "/tables/");
      case NO_COMMIT_LOG -> victim.disk().fail(Operation.SYNC, "commitlog");
    }
  }

  private UUID id(SimulatedHost host) {
    return cluster.node(host).core().hostId();
  }

  private SimulatedHost via() {
    return cluster.serving().stream().filter(host -> host != victim).findFirst().orElseThrow();
  }

  private void run(String cql) {
    story.run(via(), ConsistencyLevel.QUORUM, cql);
  }

  private void write(String cql, int rows) {
    for (int key = 0; key < rows; key++) {
      run(cql.formatted(key));
    }
  }

  private ErrorCode code(SimulatedHost host, String cql) {
    return ((Response.Failure) story.ask(host, QueryParameters.of(ConsistencyLevel.QUORUM), cql))
        .code();
  }

  private String admin(SimulatedHost host, String path) {
    return AdminRequests.send(story.world, host, "POST /v1/" + path, 10);
  }
}
