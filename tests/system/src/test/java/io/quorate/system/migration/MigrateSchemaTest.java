package io.quorate.system.migration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.client.Session;
import io.quorate.migrate.schema.Catalog;
import io.quorate.migrate.schema.ChosenTables;
import io.quorate.migrate.schema.ClusterFacts;
import io.quorate.migrate.schema.ClusterSchema;
import io.quorate.migrate.schema.MigratedCluster;
import io.quorate.migrate.schema.MigrationPlan;
import io.quorate.migrate.schema.OwnPermissions;
import io.quorate.migrate.schema.Remark;
import io.quorate.migrate.schema.SizeEstimates;
import io.quorate.migrate.schema.TargetChanges;
import io.quorate.system.Clients;
import io.quorate.system.InProcessNode;
import io.quorate.system.Subnet;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * If this breaks, {@code quorate migrate} loses a part of the schema or a permission, copies masked
 * values, or brings a deleted row back. Other servers are files of their system tables here.
 */
@Tag("soak")
class MigrateSchemaTest {
  private static final String FROM = Subnet.reserve().address(1);
  private static final String TO = Subnet.reserve().address(1);
  private static final String PASSWORD = "the secret";
  private static final String ONE_REPLICA =
      " WITH replication = {'class': 'NetworkTopologyStrategy', 'east': 1}";

  @TempDir static Path data;
  private static Path passwordFile;
  private static List<InProcessNode> nodes;
  private static Session source;
  private static Session target;

  @TempDir Path state;

  @BeforeAll
  static void start() throws Exception {
    passwordFile = Files.writeString(data.resolve("password"), PASSWORD);
    String settings = "allow_anonymous: false\nsuperuser_password_file: " + passwordFile + "\n";
    nodes =
        List.of(
            new InProcessNode(data, FROM, settings + "datacenter: east\n").awaitReady(),
            new InProcessNode(data, TO, settings + "datacenter: north\n").awaitReady());
    source = connect(FROM, "admin", PASSWORD);
    target = connect(TO, "admin", PASSWORD);
  }

  @AfterAll
  static void stop() {
    source.close();
    target.close();
    nodes.forEach(InProcessNode::close);
  }

  private static Session connect(String address, String role, String password) {
    return Clients.builder().contactPoint(address).credentials(role, password).build();
  }

  private static void run(Session session, String statements) {
    statements.lines().forEach(session::execute);
  }

  private static String describe(Session session, String object) {
    return session.execute("DESCRIBE " + object).stream()
        .map(row -> row.getString("create_statement"))
        .collect(Collectors.joining("\n"));
  }

  /** Runs the command, and returns its output as one line. */
  private String migrateAs(String role, int code, String words) {
    String line =
        "migrate %1$s --from %2$s --from-username %3$s --from-password-file %4$s --to %5$s -u admin -pwf %4$s --state %6$s"
            .formatted(words, FROM, role, passwordFile, TO, state);
    String output = Clients.run(code, line.split(" "));
    assertThat(output).doesNotContain("$2a$");
    return output.replaceAll("\\s+", " ");
  }

  private String migrate(int code, String words) {
    return migrateAs("admin", code, words);
  }

  private static MigratedCluster read(Catalog catalog, OwnPermissions own) {
    return MigratedCluster.read(catalog, "a cluster", own, true);
  }

  private static MigrationPlan plan(Catalog from, Map<String, String> datacenters) {
    Catalog to = Catalog.of(target);
    return new MigrationPlan(
        read(from, OwnPermissions.ALL),
        read(to, OwnPermissions.read(to, "admin", false)),
        new ChosenTables(List.of()),
        datacenters);
  }

  private static List<String> texts(List<Remark> remarks) {
    return remarks.stream()
        .map(each -> each.kind() + " " + each.subject() + ": " + each.text())
        .toList();
  }

  /** Applies a plan, checks that nothing is left to do, and returns all remarks. */
  private static String move(Catalog from, Map<String, String> datacenters) throws Exception {
    MigrationPlan plan = plan(from, datacenters);
    List<Remark> remarks = new ArrayList<>(plan.remarks());
    remarks.addAll(plan.limitsOfCql());
    ClusterFacts facts = ClusterFacts.read(Catalog.of(target));
    remarks.addAll(new TargetChanges(target, facts).run(plan.statements()));
    assertThat(plan(from, datacenters).statements()).isEmpty();
    assertThat(plan.statements().toString()).doesNotContain("$2a$");
    return String.join("\n", texts(remarks));
  }

  @Test
  void cassandra5GetsNoConstraintsAndNoComments() throws Exception {
    target.execute(
        "CREATE KEYSPACE six WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1}");
    try {
      target.execute("CREATE TABLE six.t (k int PRIMARY KEY, v int NOT NULL)");
      target.execute("COMMENT ON COLUMN six.t.v IS 'a'");
      MigrationPlan back =
          new MigrationPlan(
              read(Catalog.of(target), OwnPermissions.ALL),
              read(RecordedCatalog.of("cassandra-5.0.9"), OwnPermissions.ALL),
              new ChosenTables(List.of("six")),
              Map.of());

      assertThat(back.statements().toString()).contains("six.t").doesNotContain("NULL", "COMMENT");
      assertThat(texts(back.remarks()))
          .contains(
              "CANNOT_MOVE six.t.v: the target has no constraints",
              "CONVERTED six.t: comments and security labels are left out");
    } finally {
      target.execute("DROP KEYSPACE six");
    }
  }

  @Test
  void theSchemaAndRolesOfCassandra5Move() throws Exception {
    // The target accepts all options of this source, so one gets a name that it does not know.
    RecordedCatalog recorded = RecordedCatalog.of("cassandra-5.0.9").with("bucket_low", "unknown");
    String remarks = move(recorded, Map.of());

    assertThat(
            remarks
                .lines()
                .filter(line -> line.startsWith("CANNOT_MOVE"))
                .map(line -> line.split("[ :]")[1]))
        .containsExactlyInAnyOrder("old.custom", "old.plus", "old.total");
    assertThat(remarks)
        .doesNotContain("CONFLICT", "does not show the write times")
        .contains(
            "shop: the data centre datacenter1 becomes north",
            "old.options: the option compaction is left out, because the target answers",
            "HIDDEN shop.only_keys: CQL does not show how long",
            "cassandra: the role is left out",
            "anna: permissions on mbean are left out");
    assertThat(describe(target, "KEYSPACE old").replaceAll("\\s+", " "))
        .contains(
            "old.static_compact ( k int PRIMARY KEY, a text, b int )",
            "old.dense_keys ( k int, c int, PRIMARY KEY (k, c) )",
            "v text, PRIMARY KEY (k, c, d) ) WITH CLUSTERING ORDER BY (c DESC, d ASC)",
            "INDEX nearest ON old.options (v) USING 'sai'",
            "mask_replace(0xcafe)",
            "mask_replace('2020-01-02')",
            "mask_outer(1, 2, '#')",
            "l frozen<list<int>> MASKED WITH system.mask_default()",
            "gc_grace_seconds = 60 ");
    assertThat(describe(target, "MATERIALIZED VIEW shop.by_owner").replaceAll("\\s+", " "))
        .contains(
            "SELECT * FROM shop.locks WHERE owner IS NOT NULL AND k IS NOT NULL PRIMARY KEY (owner, k)");
    assertThat(describe(target, "TABLE shop.indexed"))
        .contains("'mode': 'CONTAINS'", "entries(prices)");

    try (Session anna = connect(TO, "anna", "anna-secret")) {
      anna.execute("INSERT INTO shop.locks (k) VALUES (1)");
      anna.execute("SELECT * FROM \"Other\".tiers");
      assertThatThrownBy(() -> anna.execute("DELETE FROM shop.people WHERE k = 1"))
          .hasMessageContaining("no MODIFY permission");
    }
    assertThat(target.execute("SELECT * FROM system_auth.roles WHERE role = 'cassandra'").rows())
        .isEmpty();
    assertThat(target.execute("SELECT * FROM system_auth.identity_to_role").rows()).hasSize(1);
  }

  @Test
  void theSchemaOfCassandra3Moves() throws Exception {
    RecordedCatalog old = RecordedCatalog.of("cassandra-3.11");
    assertThat(texts(plan(old, Map.of()).remarks()))
        .anyMatch(text -> text.matches("CONFLICT legacy: .* --datacenter east=north.*"));
    assertThatThrownBy(() -> plan(old, Map.of("east", "nort"))).hasMessageContaining("only north");
    assertThat(texts(plan(old.with("Murmur3", "Random"), Map.of()).remarks()))
        .anyMatch(text -> text.startsWith("CONFLICT the source: it has RandomPartitioner"));

    assertThat(move(old, Map.of("east", "north", "west", "")))
        .contains(
            "legacy: the replication factor 3 becomes 1",
            "legacy: the data centre west is left out",
            "DateTieredCompactionStrategy becomes TimeWindowCompactionStrategy",
            "the option dclocal_read_repair_chance is left out",
            "CANNOT_MOVE legacy.wide",
            "CANNOT_MOVE legacy.lucene",
            "CANNOT_MOVE legacy.audit",
            "HIDDEN legacy.events: the server does not show the write times",
            "HIDDEN legacy.names: CQL does not show the columns that Thrift")
        .doesNotContain("the target answers");
    assertThat(describe(target, "TABLE legacy.names"))
        .doesNotContain("column1", "static")
        .contains("by_name");
    // The node has a quarter of the tokens.
    assertThat(new SizeEstimates(old).bytes(ClusterSchema.read(old).tables().iterator().next()))
        .isEqualTo(4_000);
  }

  @Test
  void theSchemaOfScyllaMovesButNotItsPasswords() throws Exception {
    assertThat(move(RecordedCatalog.of("scylladb"), Map.of()))
        .contains(
            "IncrementalCompactionStrategy becomes",
            "the option tombstone_gc is left out",
            "log_scylla_cdc_log: internal tables",
            "by_v: a local index becomes a plain index",
            "CANNOT_MOVE sam: the role moves without its password, whose hash is sha512-crypt")
        .doesNotContain("madeUpHash", "by_v_index", "the target answers");
    assertThat(target.execute("LIST ALL PERMISSIONS OF sam").rows()).hasSize(1);
  }

  @Test
  void aCopyAddsWhatIsMissingAndLeavesTheOptionsOfTheSource() {
    run(
        source,
        """
        CREATE KEYSPACE grows%s AND commitlog_sync = 'periodic'
        CREATE TYPE grows.z (a int)
        CREATE TYPE grows.a (z frozen<z>)
        CREATE TABLE grows.t (k int PRIMARY KEY, a frozen<a>) WITH comment = 'it''s $1' AND gc_grace_seconds = 7 AND cdc = true
        INSERT INTO grows.t (k, a) VALUES (1, {z: {a: 1}})
        """
            .formatted(ONE_REPLICA));
    assertThat(migrate(0, "check --only grows --no-roles"))
        .contains("moves: 1 keyspace, 2 types, 1 table", "grows.t", "time:");
    assertThat(migrate(0, "check --only grows --no-roles --json"))
        .contains("\"objects\":{\"keyspace\":1");
    assertThat(target.schema("grows")).isEmpty();
    assertThat(migrate(1, "--only grows.u"))
        .contains("the source has no keyspace or table grows.u");

    migrate(0, "--only grows --no-roles");
    run(
        source,
        """
        ALTER TYPE grows.z ADD b text
        ALTER TABLE grows.t ADD v text MASKED WITH mask_inner(1, 1)
        CREATE INDEX ON grows.t (v)
        UPDATE grows.t SET v = 'secret' WHERE k = 1
        """);
    assertThat(migrate(1, "verify --only grows"))
        .contains("the target lacks the table or one of its columns");
    assertThat(migrate(0, "--only grows --no-roles --overwrite")).contains("3 changes");
    assertThat(migrate(0, "--only grows --no-roles")).contains("no change");
    assertThat(describe(target, "KEYSPACE grows"))
        .isEqualTo(describe(source, "KEYSPACE grows").replace("'east'", "'north'"));
    assertThat(target.execute("SELECT v FROM grows.t").first().getString("v")).isEqualTo("secret");

    run(
        source,
        "CREATE TABLE grows.u (k int PRIMARY KEY, v int)\nCREATE TABLE grows.w (k int PRIMARY KEY)");
    run(target, "CREATE TABLE grows.u (k int PRIMARY KEY, v text)");
    assertThat(migrate(1, "--only grows"))
        .contains("grows.u: a column is v int in the source, but v text in the target");
    assertThat(describe(target, "KEYSPACE grows")).doesNotContain("grows.w");
  }

  @Test
  void theNextRunSetsTheOptionsThatAKilledOneHasNotReached() {
    run(
        source,
        """
        CREATE KEYSPACE killed%s
        CREATE TABLE killed.t (k int PRIMARY KEY, v int) WITH comment = 'a' AND gc_grace_seconds = 7 AND read_repair = 'NONE'
        CREATE MATERIALIZED VIEW killed.v AS SELECT * FROM killed.t WHERE k IS NOT NULL AND v IS NOT NULL PRIMARY KEY (v, k) WITH comment = 'b'
        """
            .formatted(ONE_REPLICA));
    plan(Catalog.of(source), Map.of()).statements().stream()
        .filter(each -> each.subject().startsWith("killed"))
        .flatMap(
            each -> each.inParts().isEmpty() ? Stream.of(each) : each.inParts().stream().limit(2))
        .forEach(each -> target.execute(each.cql()));

    migrate(0, "--only killed --no-roles");
    assertThat(describe(target, "KEYSPACE killed"))
        .isEqualTo(describe(source, "KEYSPACE killed").replace("'east'", "'north'"));
  }

  @Test
  void aRoleThatWouldReadMaskedValuesIsRefused() {
    run(
        source,
        """
        CREATE KEYSPACE hidden%s
        CREATE TABLE hidden.t (k int PRIMARY KEY, v text MASKED WITH DEFAULT)
        INSERT INTO hidden.t (k, v) VALUES (1, 'true value')
        CREATE ROLE mover WITH LOGIN = true AND PASSWORD = '%s'
        """
            .formatted(ONE_REPLICA, PASSWORD));
    assertThat(migrateAs("mover", 1, "--only hidden"))
        .contains("cannot read the roles", "--no-roles");
    assertThat(migrateAs("mover", 1, "--only hidden --no-roles"))
        .contains("permission SELECT", "permission UNMASK");
    assertThat(target.schema("hidden")).isEmpty();

    run(source, "GRANT SELECT, UNMASK ON KEYSPACE hidden TO mover");
    migrateAs("mover", 0, "--only hidden --no-roles");
    assertThat(target.execute("SELECT v FROM hidden.t").first().getString("v"))
        .isEqualTo("true value");
  }

  @Test
  void nobodyGetsTheRightsOfAnotherRoleWithTheSameName() {
    run(
        source,
        "CREATE KEYSPACE teams"
            + ONE_REPLICA
            + "\nCREATE ROLE ops\nCREATE ROLE eve\nGRANT ops TO eve");
    run(target, "CREATE ROLE ops WITH SUPERUSER = true");

    assertThat(migrate(4, "--only teams --accept ops"))
        .contains(
            "admin: the role runs this command",
            "ops: the target has a role of this name",
            "not accepted: eve.");
    assertThat(target.execute("LIST ROLES OF eve").rows()).hasSize(1);
    migrate(0, "--only teams --accept ops,eve");
  }

  @Test
  void rolesThatOnlyLookAlikeDoNotShareTheirRights() {
    run(
        source,
        """
        CREATE KEYSPACE alike%s
        CREATE ROLE staff
        CREATE ROLE juniors
        CREATE ROLE auditors
        CREATE ROLE robot WITH LOGIN = true
        CREATE ROLE intern
        GRANT staff TO juniors
        GRANT juniors TO intern
        GRANT SELECT ON KEYSPACE alike TO auditors
        GRANT SELECT ON KEYSPACE alike TO robot
        """
            .formatted(ONE_REPLICA));
    run(
        target,
        """
        CREATE KEYSPACE salaries%s
        CREATE ROLE staff
        CREATE ROLE juniors
        CREATE ROLE auditors
        CREATE ROLE robot WITH LOGIN = true AND PASSWORD = 'of somebody else'
        CREATE ROLE stranger
        GRANT SELECT ON KEYSPACE salaries TO staff
        GRANT staff TO juniors
        GRANT auditors TO stranger
        """
            .formatted(ONE_REPLICA.replace("east", "north")));

    String output = migrate(0, "--only alike --accept all");
    for (String role : List.of("intern", "stranger", "robot")) {
      assertThat(target.execute("LIST ALL PERMISSIONS OF " + role).rows()).as(role).isEmpty();
    }
    assertThat(output)
        .contains(
            "intern: the role does not become a member of juniors, which has more rights",
            "auditors, robot: the role gets no new rights");

    run(
        target,
        "REVOKE SELECT ON KEYSPACE salaries FROM staff\nDROP ROLE stranger\nDROP ROLE robot");
    migrate(0, "--only alike --accept all");
    assertThat(target.execute("LIST ROLES OF intern").rows()).hasSize(3);
    assertThat(target.execute("LIST ALL PERMISSIONS OF auditors").rows()).hasSize(1);
  }

  @Test
  void aLateWriteOfTheCopyDoesNotUndoADeletion() throws Exception {
    String table =
        "CREATE TABLE late.%s (k int PRIMARY KEY) WITH gc_grace_seconds = 0 AND compaction = {'class': 'UnifiedCompactionStrategy', 'only_purge_repaired_tombstones': 'false'}";
    // A tombstone is not purged while the commit log has it.
    String keyspace = "CREATE KEYSPACE late" + ONE_REPLICA + " AND durable_writes = false";
    run(source, keyspace);
    run(target, keyspace.replace("east", "north"));
    run(source, table.formatted("created") + "\n" + table.formatted("existing"));
    run(source, "CREATE TABLE late.usual (k int PRIMARY KEY)");
    run(target, table.formatted("existing"));

    migrate(0, "--only late --no-roles --no-rows");
    assertThat(tablesWhoseRowComesBack(1)).isEmpty();
    assertThat(describe(target, "TABLE late.usual"))
        .contains("tombstones are kept", "gc_grace_seconds = 630720000");

    // The next pass renews a hold that an operator has ended by mistake.
    run(target, "ALTER TABLE late.usual WITH gc_grace_seconds = 864000");
    migrate(0, "--only late --no-roles --no-rows");
    assertThat(describe(target, "TABLE late.usual"))
        .containsOnlyOnce("tombstones are kept")
        .contains("gc_grace_seconds = 630720000");

    // Version 0.5.0 has left this hold.
    target.execute(
        "ALTER TABLE late.usual WITH compaction = {'class': 'UnifiedCompactionStrategy',"
            + " 'only_purge_repaired_tombstones': 'false'} AND comment = ' [tombstones are kept until"
            + " quorate migrate ends; then gc_grace_seconds=864000,"
            + " only_purge_repaired_tombstones=unset]'");

    // The negative control: without the hold, the same steps bring the row back.
    assertThat(migrate(0, "release --only late")).contains("released 3 tables");
    assertThat(tablesWhoseRowComesBack(2)).containsExactly("created", "existing");
    assertThat(describe(target, "KEYSPACE late"))
        .isEqualTo(describe(source, "KEYSPACE late").replace("'east'", "'north'"));
  }

  /** Deletes a row, compacts, and then writes the older row as a slow copy would. */
  private static List<String> tablesWhoseRowComesBack(int key) throws InterruptedException {
    List<String> tables = List.of("created", "existing");
    tables.forEach(table -> target.execute("DELETE FROM late." + table + " WHERE k = " + key));
    Thread.sleep(1_100); // the age of a tombstone is counted in whole seconds
    for (String command : List.of("flush", "compact")) {
      nodes.getLast().tool(0, "-u", "admin", "-pw", PASSWORD, command, "late");
    }
    String insert = "INSERT INTO late.%s (k) VALUES (%d) USING TIMESTAMP 1";
    tables.forEach(table -> target.execute(insert.formatted(table, key)));
    return tables.stream()
        .filter(table ->
            target.execute("SELECT * FROM late." + table + " WHERE k = " + key).first() != null)
        .toList();
  }
}
