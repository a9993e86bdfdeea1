package io.quorate.cql;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.quorate.coordinator.request.RequestFailure;
import io.quorate.cql.system.ClientAddresses;
import io.quorate.environment.Callback;
import io.quorate.environment.Endpoint;
import io.quorate.metadata.ChangeOutcome;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.protocol.Response;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** If this breaks, drivers and cqlsh cannot connect, or see a wrong schema. */
class SystemTablesTest {
  private final Cql cql = new Cql();

  @BeforeEach
  void nodes() {
    register(FakeCoordinator.HOST, "127.0.0.1", 100L);
    register(new UUID(8, 8), "127.0.0.2", 200L);
    cql.run("CREATE TYPE address (street text)");
    cql.run(
        "CREATE TABLE t (k int, c text, v map<text, int>, PRIMARY KEY (k, c)) WITH CLUSTERING"
            + " ORDER BY (c DESC) AND comment = 'it''s'");
  }

  private void register(UUID id, String host, long token) {
    register(id, host, host, token);
  }

  private void register(UUID id, String internodeHost, String host, long token) {
    change(
        new MetadataChange.RegisterNode(
            new NodeInfo(
                id,
                new Endpoint(internodeHost, 7000),
                new Endpoint(host, 9042),
                "datacenter1",
                "rack1",
                "5.0.9",
                List.of(token))));
  }

  private void change(MetadataChange change) {
    cql.coordinator.change(
        change,
        0,
        new Callback<>() {
          @Override
          public void succeeded(ChangeOutcome outcome) {}

          @Override
          public void failed(RequestFailure failure) {
            throw new AssertionError(failure);
          }
        });
  }

  /** The exact queries of drivers and cqlsh when they connect and after each schema change. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "SELECT cluster_name FROM system.local",
        "SELECT * FROM system.local",
        "SELECT * FROM system.local WHERE key='local'",
        "SELECT * FROM system.peers",
        "SELECT * FROM system.peers_v2",
        "SELECT host_id, peer, peer_port, native_address, native_port, schema_version FROM"
            + " system.peers_v2",
        "SELECT schema_version FROM system.local WHERE key='local'",
        "SELECT * FROM system_schema.keyspaces",
        "SELECT * FROM system_schema.tables WHERE keyspace_name = 'ks' AND table_name = 't'",
        "SELECT * FROM system_schema.columns WHERE keyspace_name = 'ks'",
        "SELECT * FROM system_schema.types",
        "SELECT * FROM system_virtual_schema.keyspaces",
        "SELECT * FROM system_virtual_schema.tables",
        "SELECT * FROM system_virtual_schema.columns",
      })
  void driverQueriesOfTheSystemTablesWork(String query) {
    assertThat(cql.rows(query)).isNotEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "system_schema.views",
        "system_schema.indexes",
        "system_schema.functions",
        "system_schema.aggregates",
        "system_schema.triggers",
        "system_schema.dropped_columns",
        "system_schema.column_masks",
        "system_traces.sessions",
        "system_traces.events",
        "system.\"IndexInfo\"",
        "system.built_views",
        "system.prepared_statements",
      })
  void emptySystemTablesExist(String table) {
    assertThat(cql.rows("SELECT * FROM " + table)).isEmpty();
  }

  @Test
  void theSchemaTablesDescribeTheSchema() {
    assertThat(
            cql.rows(
                "SELECT column_name, kind, position, clustering_order, type FROM"
                    + " system_schema.columns WHERE keyspace_name = 'ks' AND table_name = 't'"))
        .containsExactly(
            "'c' 'clustering' 0 'desc' 'text'",
            "'k' 'partition_key' 0 'none' 'int'",
            "'v' 'regular' -1 'none' 'map<text, int>'");
    assertThat(cql.rows("SELECT comment FROM system_schema.tables WHERE keyspace_name = 'ks'"))
        .containsExactly("'it''s'");
    assertThat(cql.rows("SELECT rpc_address, data_center FROM system.peers"))
        .containsExactly("'127.0.0.2' 'datacenter1'");
    assertThat(cql.rows("SELECT rpc_address, rack, tokens FROM system.local"))
        .containsExactly("'127.0.0.1' 'rack1' {'100'}");
    assertThat(cql.rows("SELECT count(*) FROM system.peers_v2")).containsExactly("1");
  }

  /** Nodes may know each other by name, but a driver without addresses uses one node only. */
  @Test
  void driversGetTheAddressesOfNodesWithNames() {
    register(new UUID(8, 8), "node2.example", "127.0.0.12", 200L);
    assertThat(cql.rows("SELECT peer, peer_port, native_address FROM system.peers_v2"))
        .containsExactly("'127.0.0.12' 7000 '127.0.0.12'");
    assertThat(cql.rows("SELECT peer, rpc_address FROM system.peers"))
        .containsExactly("'127.0.0.12' '127.0.0.12'");
  }

  /** The ports of both containers are published at one address of their host. */
  @Test
  void aClientLearnsTheAddressesOfItsOwnNetwork() {
    register(new UUID(8, 8), "172.30.0.12", "127.0.0.1", 200L);
    String peers = "SELECT native_address, native_port FROM system.peers_v2";
    assertThat(cql.rows(peers)).containsExactly("'127.0.0.1' 9042");
    assertThat(cql.rows("SELECT rpc_address FROM system.peers")).isEmpty();

    cql.client.tellAddresses(ClientAddresses.internal(9000));
    cql.coordinator.dead.add(new UUID(8, 8));
    assertThat(cql.rows(peers)).containsExactly("'172.30.0.12' 9000");
    assertThat(cql.rows("SELECT rpc_address FROM system.peers")).containsExactly("'172.30.0.12'");
    assertThat(cql.rows("SELECT rpc_port FROM system.local")).containsExactly("9000");
  }

  /** A driver would take two nodes with one address for one node. */
  @Test
  void aNodeThatHasLostItsAddressIsNotListed() {
    register(new UUID(8, 8), "node2.example", "127.0.0.1", 200L);
    assertThat(cql.rows("SELECT peer FROM system.peers_v2")).containsExactly("'127.0.0.1'");
    cql.coordinator.dead.add(new UUID(8, 8));
    assertThat(cql.rows("SELECT peer FROM system.peers_v2")).isEmpty();
    assertThat(cql.rows("SELECT peer FROM system.peers")).isEmpty();
  }

  @Test
  void describeReturnsTheOutputOfCqlsh() {
    assertThat(cql.rows("DESCRIBE CLUSTER"))
        .containsExactly(
            "'test cluster' 'Murmur3Partitioner' 'DynamicEndpointSnitch' {'100': ['/127.0.0.1:7000'], '200': ['/127.0.0.2:7000']}");
    assertThat(cql.rows("DESCRIBE KEYSPACES")).contains("'ks' 'keyspace' 'ks'");
    assertThat(cql.rows("DESCRIBE TABLES")).contains("'ks' 'table' 't'");
    assertThat(cql.rows("DESCRIBE TYPES")).containsExactly("'ks' 'type' 'address'");
    assertThat(cql.error("DESCRIBE TABLE nope"))
        .isEqualTo("Table 'nope' not found in keyspace 'ks'");
    Response described = cql.run("DESCRIBE TABLE t");
    assertThat(((Response.Rows) described).metadata().columns())
        .extracting(column -> column.name())
        .containsExactly("keyspace_name", "type", "name", "create_statement");
  }

  @Test
  void aKeyspaceShowsItsCommitLogMode() {
    cql.run(
        "CREATE KEYSPACE quick WITH replication = {'class': 'SimpleStrategy',"
            + " 'replication_factor': 1} AND commitlog_sync = 'periodic'");
    assertThat(cql.rows("DESCRIBE KEYSPACE quick").get(0))
        .contains("AND commitlog_sync = ''periodic''");
    assertThat(
            cql.rows(
                "SELECT commitlog_sync FROM system_schema.keyspaces"
                    + " WHERE keyspace_name IN ('quick', 'ks', 'system')"))
        .containsExactlyInAnyOrder("'periodic'", "'default'", "'default'");
    cql.run("ALTER KEYSPACE quick WITH durable_writes = true");
    assertThat(cql.rows("DESCRIBE KEYSPACE quick").get(0))
        .as("what is not said stays")
        .contains("AND commitlog_sync = ''periodic''");
    assertThat(cql.error("ALTER KEYSPACE quick WITH commitlog_sync = 'sometimes'"))
        .isEqualTo("commitlog_sync is 'sometimes'; allowed are group, batch, periodic, default");
    String row = cql.rows("DESCRIBE KEYSPACE quick").get(0);
    String statement =
        row.substring(row.indexOf("CREATE KEYSPACE"), row.length() - 1).replace("''", "'");
    cql.run("DROP KEYSPACE quick");
    cql.run(statement);
    assertThat(cql.rows("DESCRIBE KEYSPACE quick").get(0)).as("made again").isEqualTo(row);
    cql.run("ALTER KEYSPACE quick WITH commitlog_sync = 'default'");
    assertThat(cql.rows("DESCRIBE KEYSPACE quick").get(0)).doesNotContain("commitlog_sync");
  }

  /** If this breaks, such a change waits for a dead node, and clients wait too. */
  @Test
  void replicasCannotChangeWhileTheOnlyReplicaIsDown() {
    String two =
        "ALTER KEYSPACE moving WITH replication = {'class': 'SimpleStrategy',"
            + " 'replication_factor': 2}";
    cql.run(two.replace("ALTER", "CREATE").replace(": 2", ": 1"));
    cql.run("CREATE TABLE moving.t (k int PRIMARY KEY)");
    cql.coordinator.dead.add(new UUID(8, 8));
    assertThat(cql.error(two))
        .contains("cannot change now", "127.0.0.2:7000, which is down", "have no quorum");
    cql.run("ALTER KEYSPACE moving WITH durable_writes = true");
    cql.coordinator.dead.clear();
    assertThat(cql.run(two))
        .isInstanceOfSatisfying(
            Response.SchemaChanged.class, changed -> assertThat(changed.warnings()).hasSize(1));
    cql.coordinator.dead.add(new UUID(8, 8));
    cql.run(two.replace(": 2", ": 1")); // undoes it
  }

  @Test
  void aPageOfADescriptionIsNotContinuedInAnotherSchema() {
    cql.pageSize = 1;
    cql.pagingState = ((Response.Rows) cql.run("DESCRIBE ks")).pagingState();
    assertThat(cql.rows("DESCRIBE ks")).singleElement().asString().contains("CREATE TYPE");
    cql.run("CREATE TYPE a (b int)");
    assertThat(cql.error("DESCRIBE ks")).startsWith("The schema has changed");
    cql.pagingState = new byte[3];
    assertThat(cql.error("DESCRIBE ks")).isEqualTo("Invalid paging state.");
  }

  /** Drivers read the schema in pages while other clients change it. */
  @Test
  void aSystemTableIsContinuedAfterItsLastRowWhenEarlierRowsAppear() {
    String query = "SELECT column_name FROM system_schema.columns WHERE keyspace_name = 'ks'";
    cql.pageSize = 2;
    cql.pagingState = ((Response.Rows) cql.run(query)).pagingState();
    cql.run("ALTER TABLE t ADD a int");
    assertThat(cql.rows(query)).containsExactly("'v'");
  }

  @Test
  void theInternalsOfATableAreItsIdAndItsDroppedColumns() {
    cql.run("ALTER TABLE t ADD (a frozen<address>, b text)");
    cql.run("ALTER TABLE t DROP (a, b) USING TIMESTAMP 5000");
    cql.run("ALTER TABLE t ADD b blob");
    cql.run("DROP TYPE address");
    String id = cql.rows("SELECT id FROM system_schema.tables WHERE keyspace_name = 'ks'").get(0);
    String script = statements("DESCRIBE t WITH INTERNALS");
    assertThat(script)
        .contains("a frozen<tuple<text>>,", ") WITH ID = " + id + "\n    AND CLUSTERING ORDER")
        .endsWith(
            """
            ALTER TABLE ks.t DROP a USING TIMESTAMP 5000;
            ALTER TABLE ks.t DROP b USING TIMESTAMP 5000;
            ALTER TABLE ks.t ADD b blob;\
            """);
    String plain = statements("DESCRIBE t");
    cql.run("DROP TABLE t");
    List.of(script.split("(?<=;)\n", -1)).forEach(cql::run);
    assertThat(statements("DESCRIBE t")).isEqualTo(plain);
  }

  @Test
  void virtualTablesAreDescribedInComments() {
    assertThat(cql.rows("DESCRIBE FULL SCHEMA"))
        .anyMatch(row -> row.contains("CREATE KEYSPACE system_schema "))
        .filteredOn(row -> row.startsWith("'system_views'"))
        .hasSize(12)
        .allMatch(row -> row.contains("'/*\nWarning: ") && row.endsWith(";\n*/'"));
  }

  /** Scripts that set up a cluster of Cassandra have such statements. */
  @Test
  void moreReplicasForRolesAndTracesAreIgnored() {
    String replication = " WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3}";
    assertThat(cql.run("ALTER KEYSPACE system_auth" + replication))
        .isEqualTo(Response.VoidResult.INSTANCE);
    assertThat(cql.error("ALTER KEYSPACE system" + replication)).contains("not user-modifiable");
  }

  private String statements(String describe) {
    String row = cql.rows(describe).get(0);
    return row.substring(row.indexOf("CREATE "), row.length() - 1).replace("''", "'");
  }

  @Test
  void aDescribedTableCanBeCreatedAgain() {
    String row = cql.rows("DESCRIBE TABLE t").get(0);
    String statement =
        row.substring(row.indexOf("CREATE TABLE"), row.length() - 1).replace("''", "'");
    cql.run("DROP TABLE t");
    cql.run(statement);
    assertThat(cql.rows("DESCRIBE TABLE t").get(0)).isEqualTo(row);
  }

  /** A driver sends this query for each table that is created, so a schema cost quadratic time. */
  @Test
  void aQueryForOneTableDoesNotComputeTheRowsOfAll() {
    for (int table = 0; table < 200; table++) {
      cql.run("CREATE TABLE u" + table + " (k int PRIMARY KEY, a int, b int, c int, d int, e int)");
    }
    String all = "SELECT column_name FROM system_schema.columns WHERE keyspace_name = 'ks'";
    assertThat(cql.rows(all + " AND table_name = 'u1'")).hasSize(6);
    assertThat(cql.rows(all + " AND table_name = 'u1' AND column_name > 'c'")).hasSize(3);
    assertThat(cql.rows(all + " AND table_name > 'u97'")).hasSize(12);
    assertThat(cql.rows(all + " AND table_name <= 'u1'")).hasSize(15);
    assertThat(cql.rows(all + " AND table_name IN ('u1', 'u2')")).hasSize(12);
    assertThat(allocatedBy(all + " AND table_name = 'u1'")).isLessThan(allocatedBy(all) / 10);
  }

  private long allocatedBy(String query) {
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long before = threads.getCurrentThreadAllocatedBytes();
    cql.run(query);
    return threads.getCurrentThreadAllocatedBytes() - before;
  }
}
