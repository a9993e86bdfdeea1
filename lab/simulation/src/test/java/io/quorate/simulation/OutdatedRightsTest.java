package io.quorate.simulation;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import at.favre.lib.crypto.bcrypt.BCrypt;
import io.quorate.admin.AdminFeature;
import io.quorate.backup.feature.BackupFeature;
import io.quorate.backup.restore.ImportAdmission;
import io.quorate.coordinator.internode.Verb;
import io.quorate.cql.parser.CqlText;
import io.quorate.cql.parser.ParsedStatement;
import io.quorate.cql.request.ClientState;
import io.quorate.cql.request.ResponseReceiver;
import io.quorate.environment.FileSystem.Operation;
import io.quorate.environment.MemoryBudget;
import io.quorate.environment.Procedure;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.codec.MetadataCodec;
import io.quorate.metadata.roles.Login;
import io.quorate.metadata.roles.Requester;
import io.quorate.metadata.roles.RoleUsage;
import io.quorate.metadata.settings.ClusterVersion;
import io.quorate.node.core.NodeCore;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.QueryParameters;
import io.quorate.protocol.Request;
import io.quorate.protocol.Response;
import io.quorate.simulation.Mutant.Edit;
import io.quorate.simulation.PlantedMistake.Trial;
import io.quorate.simulation.cluster.CqlClient;
import io.quorate.simulation.cluster.Registers;
import io.quorate.simulation.cluster.SimulatedBackups;
import io.quorate.simulation.cluster.SimulatedCluster;
import io.quorate.simulation.model.History;
import io.quorate.sstable.EngineStatus;
import io.quorate.sstable.snapshot.Exports;
import io.quorate.sstable.snapshot.SnapshotImport;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** If this breaks, a role keeps its rights through a node that has missed a change of them. */
class OutdatedRightsTest {
  /** Each kind of statement. Each one would succeed for a superuser. */
  private static final List<String> STATEMENTS =
      List.of(
          "SELECT * FROM k.t WHERE k = 1",
          "SELECT * FROM k.by_v",
          "EXPLAIN SELECT * FROM k.t WHERE k = 1",
          "SELECT * FROM system_auth.roles",
          "SELECT * FROM system_views.clients",
          "SELECT * FROM system_traces.sessions",
          "INSERT INTO k.t (k) VALUES (2)",
          "INSERT INTO k.t JSON '{\"k\": 2}'",
          "INSERT INTO k.t (k) VALUES (2) IF NOT EXISTS",
          "UPDATE k.t SET v = 2 WHERE k = 2",
          "DELETE FROM k.t WHERE k = 2",
          "BEGIN BATCH DELETE FROM k.t WHERE k = 2 APPLY BATCH",
          "BEGIN TRANSACTION DELETE FROM k.t WHERE k = 2; COMMIT TRANSACTION",
          "TRUNCATE k.t",
          "COMMENT ON TABLE k.t IS 'x'",
          "CREATE KEYSPACE other" + StoryCluster.replication(1),
          "ALTER KEYSPACE k WITH durable_writes = false",
          "CREATE TABLE k.u (k int PRIMARY KEY)",
          "CREATE TABLE k.w LIKE k.t",
          "ALTER TABLE k.t ADD w int",
          "CREATE TYPE k.second (x int)",
          "ALTER TYPE k.first ADD y int",
          "DROP TYPE k.first",
          "CREATE MATERIALIZED VIEW k.copy AS SELECT * FROM k.t WHERE k IS NOT NULL PRIMARY KEY"
              + " (k)",
          "ALTER MATERIALIZED VIEW k.by_v WITH comment = 'mine'",
          "DROP MATERIALIZED VIEW k.by_v",
          "CREATE INDEX ON k.pairs (v) USING 'sai'",
          "DROP INDEX k.of_v",
          "DROP FUNCTION IF EXISTS k.f",
          "DROP TABLE k.pairs",
          "DROP KEYSPACE k",
          "CREATE ROLE boss WITH SUPERUSER = true",
          "ALTER ROLE reader WITH GENERATED TOKEN",
          "DROP ROLE reader",
          "GRANT admin TO reader",
          "GRANT MODIFY ON k.t TO reader",
          "REVOKE SELECT ON KEYSPACE k FROM reader",
          "ADD IDENTITY 'mine' TO ROLE admin",
          "DROP IDENTITY IF EXISTS 'other'",
          "LIST ROLES",
          "LIST USERS",
          "LIST SUPERUSERS",
          "LIST ALL PERMISSIONS");

  /** Drivers need these to connect, and to find the other nodes. */
  private static final List<String> OPEN_STATEMENTS =
      List.of(
          "USE k",
          "DESCRIBE KEYSPACES",
          "SELECT * FROM system.local",
          "SELECT * FROM system.peers_v2",
          "SELECT * FROM system_schema.columns");

  /** The parameters with which the commands of the admin port take effect. */
  private static final String PARAMETERS =
      "?name=auto_snapshot_ttl&value=0s&yes=true&force=true&rack=other&role=admin&block_seconds=60"
          + "&every_seconds=86400&keep=1&id=1&state=DONE&run=0-0-0-0-1&reader=0-0-0-0-1";

  private static final String READ = "SELECT v FROM k.t WHERE k = 1";

  private final LostMessages messages = new LostMessages();
  private StoryCluster story;
  private SimulatedCluster cluster;
  private SimulatedHost victim;
  private SimulatedHost healthy;

  enum Stall {
    NO_FREE_BYTE,
    HANGING_DISK,
    STOPPED_RAFT,
    /** The log of the metadata works, but a {@code TRUNCATE} holds up all later changes. */
    NO_FLUSH
  }

  private void start(int version) {
    story =
        new StoryCluster(
                3,
                nodes -> {
                  nodes.settings().requiresLogins = true;
                  nodes.filterMessaging(messages::filter);
                  nodes.settings().backups = SimulatedBackups.config(0);
                  nodes.hosts().forEach(host -> nodes.settings(host).clusterVersion = version);
                })
            .withTable(3, "");
    cluster = story.cluster;
    List<SimulatedHost> leaderFirst =
        cluster.hosts().stream()
            .sorted(Comparator.comparing(host -> !cluster.node(host).core().ring().isLeader()))
            .toList();
    healthy = leaderFirst.getFirst();
    victim = leaderFirst.getLast();
    Stream.of(
            createSuperuser("op"),
            createSuperuser("keeper"),
            "CREATE ROLE reader WITH LOGIN = true",
            "GRANT SELECT ON KEYSPACE k TO reader",
            "CREATE TYPE k.first (x int)",
            "CREATE TABLE k.pairs (k int PRIMARY KEY, v int) WITH allow_auto_snapshot = false",
            "CREATE INDEX of_v ON k.t (v) USING 'sai'",
            "CREATE MATERIALIZED VIEW k.by_v AS SELECT * FROM k.t WHERE k IS NOT NULL"
                + " AND v IS NOT NULL PRIMARY KEY (v, k)",
            "BEGIN TRANSACTION INSERT INTO k.pairs (k) VALUES (1);"
                + " INSERT INTO k.pairs (k) VALUES (2); COMMIT TRANSACTION",
            "INSERT INTO k.t (k, v) VALUES (1, 4711)")
        .forEach(cql -> story.run(healthy, ConsistencyLevel.ALL, cql));
    new Registers(cluster, new History())
        .change(new MetadataChange.ChangeSetting("auto_snapshot_ttl", "48h"));
    story.runFor(1);
    assertThat(admin("op", "GET /v1/info")).startsWith("200");
  }

  /** The password is the name. With the usual cost, bcrypt would take most of each test's time. */
  private static String createSuperuser(String name) {
    return "CREATE ROLE %s WITH LOGIN = true AND SUPERUSER = true AND HASHED PASSWORD = '%s'"
        .formatted(name, BCrypt.withDefaults().hashToString(BCrypt.MIN_COST, name.toCharArray()));
  }

  /** Starts a cluster in which the victim no longer uses new metadata, and says so. */
  private void start(Stall stall) {
    start(ClusterVersion.LATEST);
    switch (stall) {
      case NO_FREE_BYTE -> victim.disk().capacity(0);
      case HANGING_DISK -> victim.hangDisk(MILLISECONDS.toNanos(120_000));
      case STOPPED_RAFT -> victim.disk().fail(Operation.SYNC, "raft");
      case NO_FLUSH -> victim.disk().fail(Operation.WRITE, "/tables/");
    }
    story.ask(healthy, QueryParameters.of(ConsistencyLevel.ALL), "TRUNCATE k.pairs");
    story.await(
        () -> !cluster.node(healthy).core().storesMetadata(cluster.node(victim).core().hostId()));
  }

  @Test
  @Tag("ci")
  void aNodeWithAFullDiskRefusesADroppedRole() {
    aStalledNodeRefusesEachRouteAndStatementOfADroppedRole(Stall.NO_FREE_BYTE);
  }

  @ParameterizedTest
  @EnumSource
  @Tag("soak")
  void aStalledNodeRefusesEachRouteAndStatementOfADroppedRole(Stall stall) {
    start(stall);
    tighten("DROP ROLE op");
    assertThat(cluster.metadata(victim).roles().named("op")).isNotNull();

    for (String route : routes()) {
      boolean isProbe = route.startsWith("GET /health/");
      if (route.matches("GET /(|console/.*|webjars/.*)")) {
        continue; // the files of the console need no login
      }
      boolean isForAnyRole = route.matches(".* /v1/(query|session|login|logout)");
      String refusal = isForAnyRole ? "login of role op has changed.*" : "role op was dropped\n";
      assertThat(admin("op", isForAnyRole ? route : route + PARAMETERS))
          .as(route)
          .matches(isProbe ? "(?s)(200|503).*" : "(?s)403.*" + refusal);
    }
    for (String text : STATEMENTS) {
      assertThat(send(victim, "op", text).get().toString()).as(text).contains("outdated metadata");
    }
    OPEN_STATEMENTS.forEach(
        text -> assertThat(send(victim, "op", text).get()).isNotInstanceOf(Response.Failure.class));
    // The other operators need this port to free the disk.
    assertThat(admin("keeper", "GET /metrics")).startsWith("200");
    assertThat(admin("keeper", "POST /v1/hints/delivery?paused=true")).doesNotMatch("(?s)40[13].*");
  }

  @Test
  void eachKindOfStatementIsTried() {
    Stream<Class<?>> tried =
        Stream.concat(STATEMENTS.stream(), OPEN_STATEMENTS.stream())
            .map(text -> CqlText.parse(text).statement().getClass());
    assertThat(Stream.concat(tried, Stream.of(ParsedStatement.Unsupported.class)).toList())
        .containsAll(kinds(ParsedStatement.class).toList());
  }

  private static Stream<Class<?>> kinds(Class<?> type) {
    return type.isSealed()
        ? Stream.of(type.getPermittedSubclasses()).flatMap(OutdatedRightsTest::kinds)
        : Stream.of(type);
  }

  @Test
  @Tag("ci")
  void theRingAndThePeersRefuseADroppedRoleThroughANodeThatSuspectsNothing() {
    start(ClusterVersion.LATEST);
    long epoch = dropTheRoleUnheard();
    long entries = cluster.node(healthy).raft().status().commitIndex();

    tryEverything();

    assertThat(cluster.metadata(healthy).epoch()).isEqualTo(epoch);
    assertThat(cluster.node(healthy).raft().status().commitIndex() - entries)
        .as("the changes that the ring has refused")
        .isGreaterThan(20);
    assertThat(cluster.node(healthy).parts().clients().cql().blocks().all()).isEmpty();
  }

  /** Some commands first wait for the newest metadata. The role may be dropped just afterwards. */
  @Test
  @Tag("ci")
  void eachCommandNamesItsRoleToTheRing() {
    start(ClusterVersion.LAST_RELEASE); // its log has the changes themselves
    List<MetadataChange> changes = new ArrayList<>();
    cluster
        .node(healthy)
        .core()
        .ring()
        .onChange((epoch, command) -> changes.add(MetadataCodec.decodeChange(command)));
    List<String> changing = new ArrayList<>();
    for (String route : routes()) {
      if (route.matches("POST /v1/(?!drain|stop|decommission).*")) {
        Supplier<String> _ = beginAdmin("op", route + PARAMETERS);
        story.runFor(5);
      }
      changes.removeIf(MetadataChange.RoundChange.class::isInstance); // they begin by a timer
      if (!changes.isEmpty()) {
        // The later changes are the steps that the nodes take for the command.
        assertThat(changes.getFirst()).as(route).isInstanceOf(MetadataChange.Requested.class);
        changing.add(route);
        changes.clear();
      }
    }
    assertThat(changing)
        .contains(
            "POST /v1/backup", "POST /v1/restore", "POST /v1/move", "POST /v1/settings/reset");
  }

  /** The imports of a restore are repeated until the ring records them. A refused one must end. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("ci")
  void theRingRefusesTheImportOfADroppedRole(boolean duringRestore) {
    start(ClusterVersion.LATEST);
    for (String route :
        List.of("snapshot?name=s", "snapshots/export?name=s&directory=d", "backup?name=b")) {
      assertThat(admin("op", "POST /v1/" + route)).startsWith("200");
      story.runFor(5);
    }
    NodeCore node = cluster.node(victim).core();
    Requester op =
        new Requester("op", node.metadata().roles().named("op").loginDigest(), List.of());
    story.run(healthy, ConsistencyLevel.ALL, "DROP ROLE op");
    if (duringRestore) {
      Supplier<String> _ = beginAdmin("keeper", "POST /v1/restore?name=b&yes=true&replace=true");
      story.await(() -> node.metadata().restore() != null);
      cluster.hosts().stream()
          .filter(it -> it != victim && it != healthy)
          .forEach(SimulatedHost::kill);
    }
    SnapshotImport.Target target =
        new SnapshotImport.Target(
            node.metadata().table("k", "t").id(),
            node.metadata().placement().ownedTokens(node.hostId(), "k"),
            SnapshotImport.PurgedTombstones.IGNORED);
    Exports folder = BackupFeature.of(cluster.node(victim).parts()).restore().imports().folder("d");
    SnapshotImport.Request request =
        new SnapshotImport.Request(folder, "s", _ -> true, (_, _) -> target);

    List<String> failures = new ArrayList<>();
    Procedure steps = ImportAdmission.admit(node, request, op).ifFailed(failures::add);
    node.shard().execute(() -> steps.start(node.shard()));
    story.runFor(5);

    assertThat(failures).singleElement().asString().contains("login of role op has changed");
  }

  /** Lets the victim hear nothing, while the others still hear it. Returns their epoch. */
  private long dropTheRoleUnheard() {
    messages.lose((from, to, message) -> to.equals(victim.name()));
    Supplier<Response> _ = send(healthy, "admin", "DROP ROLE op");
    story.await(() -> cluster.metadata(healthy).roles().named("op") == null);
    return cluster.metadata(healthy).epoch();
  }

  /** Sends each statement and each request at once, since the victim soon forgets its leader. */
  private void tryEverything() {
    cluster.mayFail(victim);
    STATEMENTS.forEach(text -> send(victim, "op", text));
    for (String route : routes()) {
      // "disconnect" comes after "unblock". A node that stops sends nothing more.
      long delayMillis =
          route.matches("POST /v1/(drain|stop)")
              ? 2_000
              : route.equals("POST /v1/cluster/disconnect") ? 100 : 0;
      story.world.after(MILLISECONDS.toNanos(delayMillis), () -> sendUnlessStopped(route));
      story.world.runFor(MILLISECONDS.toNanos(2));
    }
    story.runFor(3);
  }

  private void sendUnlessStopped(String route) {
    if (cluster.serves(victim)) {
      Supplier<String> _ = beginAdmin("op", route + PARAMETERS);
    }
  }

  @Test
  void theOldPasswordOpensNoAdminPortOfAStalledNode() {
    start(Stall.NO_FREE_BYTE);
    // The answer has a secret, and still names the node.
    tighten("ALTER ROLE op WITH GENERATED PASSWORD");
    assertThat(admin("op", "GET /v1/info")).startsWith("403").contains("login of role op");
  }

  @Test
  void aStalledNodeServesNoRoleThatNobodyConfirms() {
    start(Stall.NO_FREE_BYTE);
    tighten("DROP ROLE op");
    messages.lose((from, to, message) -> LostMessages.asks(message, Verb.ADMIN_QUESTION));
    assertThat(admin("op", "GET /v1/info")).startsWith("503").contains("outdated roles");
  }

  @ParameterizedTest
  @EnumSource(names = {"NO_FREE_BYTE", "NO_FLUSH"})
  @Tag("ci")
  void aStalledNodeShowsNoValueThatHasGotAMask(Stall stall) {
    start(stall);
    tighten("ALTER TABLE k.t ALTER v MASKED WITH mask_null()");
    // A statement that is repeated has no effect, and the node still lacks the mask.
    tighten("ALTER TABLE k.t ALTER v MASKED WITH mask_null()");

    assertThat(read(healthy)).isEqualTo("[null]");
    assertThat(read(victim)).contains("outdated metadata");
    assertThat(admin("keeper", "GET /health/ready?for=clients")).startsWith("503");
  }

  /** The mask comes before the node has reported that it is stalled. */
  @Test
  void aNodeWhoseFlushesFailIsFencedAsSoonAsOneWhoseDiskHangs() {
    start(ClusterVersion.LATEST);
    victim.disk().fail(Operation.WRITE, "/tables/");
    send(healthy, "keeper", "TRUNCATE k.pairs");
    story.runFor(1);
    send(healthy, "keeper", "ALTER TABLE k.t ALTER v MASKED WITH mask_null()");
    story.runFor(EngineStatus.HANG_SECONDS + 2);

    assertThat(read(healthy)).isEqualTo("[null]");
    assertThat(read(victim)).contains("outdated metadata");
  }

  @Test
  void aStalledNodeShowsNoKeysOnItsAdminPort() {
    start(Stall.NO_FREE_BYTE);
    for (int i = 0; i < 200; i++) {
      story.ask(victim, QueryParameters.of(ConsistencyLevel.ONE), READ.replace("1", "31415"));
      story.ask(healthy, QueryParameters.of(ConsistencyLevel.ALL), READ.replace("1", "31415"));
    }
    tighten("ALTER TABLE k.t ALTER k MASKED WITH mask_null()");
    assertThat(admin("keeper", "GET /v1/toppartitions")).contains("***").doesNotContain("31415");
  }

  @Test
  void theFenceStaysUntilAHealedNodeHasCaughtUp() {
    start(Stall.NO_FREE_BYTE);
    // Heartbeats arrive, but the entries take long, as a large snapshot does on a slow link.
    messages.lose((from, to, message) ->
        to.equals(victim.name())
            && LostMessages.asks(message, Verb.RAFT)
            && message.readableBytes() > 200);
    tighten("ALTER TABLE k.t ALTER v MASKED WITH mask_null()");
    victim.disk().capacity(Long.MAX_VALUE);

    for (int second = 0; second < 10; second++) {
      story.runFor(1);
      assertThat(read(victim)).doesNotContain("4711");
    }
    messages.heal();
    story.await(() -> !cluster.node(victim).coordinator().isLeftBehind());
    assertThat(read(victim)).isEqualTo("[null]");
  }

  /** The new ring would have the old roles, and would stop the members of the real one. */
  @Test
  @Tag("ci")
  void aLoginAloneStartsNoNewRingOnANodeThatIsCutOff() {
    start(ClusterVersion.LATEST);
    List<SimulatedHost> others = cluster.hosts().stream().filter(it -> it != victim).toList();
    others.forEach(host -> story.world.links().cut(host.name(), victim.name()));
    story.runFor(30);
    tighten("DROP ROLE op");

    String recover = "POST /v1/metadata/recover";
    assertThat(admin("op", recover)).startsWith("409").contains("/data/majority-is-lost");
    story.world.links().heal();
    story.runFor(10);
    assertThat(cluster.serving()).hasSize(3);
    assertThat(cluster.metadata(victim).roles().named("op")).isNull();

    others.forEach(SimulatedHost::kill);
    story.runFor(30);
    StoryCluster.touch(victim, "majority-is-lost");
    assertThat(admin("keeper", recover)).startsWith("200");
    assertThat(admin("keeper", recover)).contains("/data/majority-is-lost");
  }

  /** Runs a statement that must warn of the victim, and waits for gossip. */
  private void tighten(String cql) {
    List<String> warnings = new ArrayList<>();
    assertThat(send(healthy, "admin", cql, warnings).get()).isNotInstanceOf(Response.Failure.class);
    assertThat(warnings).singleElement().asString().contains("stalled", victim.name());
    story.runFor(3);
  }

  private String read(SimulatedHost via) {
    Response response = send(via, "reader", READ).get();
    return (response instanceof Response.Rows rows ? CqlClient.lines(rows) : response).toString();
  }

  private Supplier<Response> send(SimulatedHost via, String role, String cql) {
    return send(via, role, cql, new ArrayList<>());
  }

  /** Sends a statement at ONE. The result waits for the answer. */
  private Supplier<Response> send(
      SimulatedHost via, String role, String cql, List<String> warnings) {
    Login login =
        new Login(
            cluster.metadata(via).roles().named(role),
            "",
            InetAddress.getLoopbackAddress(),
            cluster.datacenter(via),
            new RoleUsage(story.world.nowNanos()));
    List<Response> answers = new ArrayList<>();
    ResponseReceiver receiver =
        new ResponseReceiver() {
          @Override
          public void warns(String warning) {
            warnings.add(warning);
          }

          @Override
          public void accept(Response response) {
            answers.add(response);
          }
        };
    Request query = new Request.Query(cql, QueryParameters.of(ConsistencyLevel.ONE));
    ClientState client = new ClientState(new MemoryBudget(1 << 20).open(), login);
    cluster
        .shard(via, 0)
        .execute(() -> cluster.node(via).queries().processor().process(query, client, receiver));
    return () -> {
      story.await(() -> !answers.isEmpty());
      return answers.getFirst();
    };
  }

  /** Returns all routes of the node, so that no new one is left out. */
  private List<String> routes() {
    List<String> routes = List.copyOf(AdminFeature.of(cluster.node(victim).parts()).routes());
    assertThat(routes).hasSizeGreaterThan(100).contains("POST /v1/restore", "POST /v1/query");
    return routes;
  }

  /** Returns the response of the victim's admin port, from its status on. */
  private String admin(String role, String request) {
    return beginAdmin(role, request).get().substring("HTTP/1.1 ".length());
  }

  private Supplier<String> beginAdmin(String role, String request) {
    String proof = Base64.getEncoder().encodeToString((role + ":" + role).getBytes(UTF_8));
    return AdminRequests.begin(
        story.world, victim, request, "Authorization: Basic " + proof + "\r\n", 10);
  }

  static List<PlantedMistake> mistakes() {
    return List.of(
        new PlantedMistake(
            "roles.THE_RING_DOES_NOT_LEARN_THE_ROLE",
            Trial.ofTest(() ->
                new OutdatedRightsTest()
                    .theRingAndThePeersRefuseADroppedRoleThroughANodeThatSuspectsNothing()),
            new Edit("metadata.MetadataChange", "requester.equals(Requester.NODE)", "true")));
  }
}
