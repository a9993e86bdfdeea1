package io.quorate.applications;

import static com.datastax.spark.connector.japi.CassandraJavaUtil.javaFunctions;
import static com.datastax.spark.connector.japi.CassandraJavaUtil.mapColumnTo;
import static com.datastax.spark.connector.japi.CassandraJavaUtil.mapTupleToRow;
import static com.datastax.spark.connector.japi.CassandraJavaUtil.someColumns;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.spark.connector.cql.CassandraConnector;
import java.time.Duration;
import java.util.List;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import scala.Tuple1;

/** If this breaks, Spark reads wrong rows, filters them itself, or splits a table badly. */
class SparkTest {
  private static final String KEYSPACE = "test_spark";

  private static SparkSession spark;

  /** Creates 2,000 orders of 100 customers. */
  @BeforeAll
  static void start() {
    spark =
        SparkSession.builder()
            .master("local[2]")
            .config("spark.ui.enabled", false)
            .config("spark.log.level", "WARN")
            .config("spark.driver.host", "127.0.0.1")
            .config("spark.sql.shuffle.partitions", 2)
            .config("spark.sql.extensions", "com.datastax.spark.connector.CassandraSparkExtensions")
            .config(
                "spark.sql.catalog.db", "com.datastax.spark.connector.datasource.CassandraCatalog")
            .config(
                "spark.cassandra.connection.host",
                System.getenv().getOrDefault("CONTACT_POINT", "127.0.0.1"))
            .config("spark.cassandra.input.split.sizeInMB", 1)
            .getOrCreate();
    cql("DROP KEYSPACE IF EXISTS " + KEYSPACE);
    spark.sql(
        "CREATE DATABASE db."
            + KEYSPACE
            + " WITH DBPROPERTIES (class = 'SimpleStrategy', replication_factor = '1')");
    spark.sql("USE db." + KEYSPACE);
    spark.sql(
        """
        CREATE TABLE orders (customer int, number int, item string, tags array<string>)
        USING cassandra PARTITIONED BY (customer) TBLPROPERTIES (clustering_key = 'number.asc')
        """);
    spark.sql(
        """
        INSERT INTO orders (customer, number, item, tags)
        SELECT int(id % 100), int(id / 100), concat('item ', id % 50), array('new', string(id))
        FROM range(2000)
        """);
  }

  @AfterAll
  static void stop() {
    spark.stop();
  }

  private static void cql(String statement) {
    try (CqlSession session = CassandraConnector.apply(spark.sparkContext()).openSession()) {
      session.execute(statement);
    }
  }

  private static List<String> rows(Dataset<Row> query) {
    return query.collectAsList().stream().map(row -> row.mkString(" ")).toList();
  }

  private static String plan(Dataset<Row> query) {
    return query.queryExecution().executedPlan().toString();
  }

  @Test
  void aScanReturnsEachRowOnce() {
    assertThat(rows(spark.sql("SELECT count(*), sum(customer * 100 + number) FROM orders")))
        .containsExactly("2000 9919000");
    assertThat(
            javaFunctions(spark.sparkContext()).cassandraTable(KEYSPACE, "orders").cassandraCount())
        .isEqualTo(2000);
  }

  @Test
  void restrictionsOfKeysArePushedDown() {
    Dataset<Row> ofCustomer =
        spark.sql("SELECT number, tags[1] FROM orders WHERE customer = 7 AND number >= 18");
    assertThat(plan(ofCustomer)).contains("[\"customer\" = ?, 7]", "[\"number\" >= ?, 18]");
    assertThat(rows(ofCustomer)).containsExactly("18 1807", "19 1907");

    Dataset<Row> ofAll = spark.sql("SELECT customer FROM orders WHERE number = 3");
    assertThat(plan(ofAll)).contains("[\"number\" = ?, 3]");
    assertThat(rows(ofAll)).hasSize(100).doesNotHaveDuplicates();
  }

  @Test
  void aRestrictionOfAnIndexedColumnIsPushedDown() {
    cql("CREATE INDEX ON " + KEYSPACE + ".orders (item)");
    // A new index refuses queries until it is built.
    await()
        .atMost(Duration.ofMinutes(1))
        .pollInSameThread()
        .ignoreExceptions()
        .untilAsserted(() -> {
          Dataset<Row> query =
              spark.sql("SELECT customer, number FROM orders WHERE item = 'item 7'");
          assertThat(plan(query)).contains("[\"item\" = ?, item 7]");
          assertThat(rows(query)).hasSize(40).doesNotHaveDuplicates().contains("7 0", "57 19");
        });
  }

  @Test
  void joinsReadSinglePartitions() {
    Dataset<Row> direct =
        spark.sql(
            "SELECT item FROM (SELECT int(id) AS id FROM range(3)) JOIN orders ON customer = id");
    spark.conf().set("directJoinSetting", "on");
    assertThat(plan(direct)).contains("Cassandra Direct Join");
    assertThat(rows(direct)).hasSize(60).containsOnly("item 0", "item 1", "item 2");

    var customers =
        new JavaSparkContext(spark.sparkContext())
            .parallelize(List.of(Tuple1.apply(1), Tuple1.apply(52), Tuple1.apply(1000)));
    List<String> items =
        javaFunctions(customers)
            .joinWithCassandraTable(
                KEYSPACE,
                "orders",
                someColumns("item"),
                someColumns("customer"),
                mapColumnTo(String.class),
                mapTupleToRow(Integer.class))
            .values()
            .collect();
    assertThat(items).hasSize(40).containsOnly("item 1", "item 2");
  }

  /** The cluster must flush its memtables soon, because the estimates count only SSTables. */
  @Test
  void aTableOfThirtyMegabytesIsReadInAboutThirtySplits() {
    spark.sql("CREATE TABLE files (id bigint, content string) USING cassandra PARTITIONED BY (id)");
    assertThat(splits("files")).isLessThan(12);
    spark.sql("INSERT INTO files (id, content) SELECT id, repeat('x', 10000) FROM range(3000)");
    await()
        .atMost(Duration.ofMinutes(1))
        .pollInSameThread()
        .untilAsserted(() -> assertThat(splits("files")).isBetween(24, 60));
    assertThat(rows(spark.sql("SELECT count(*), sum(length(content)) FROM files")))
        .containsExactly("3000 30000000");
  }

  private static int splits(String table) {
    return javaFunctions(spark.sparkContext()).cassandraTable(KEYSPACE, table).getNumPartitions();
  }
}
