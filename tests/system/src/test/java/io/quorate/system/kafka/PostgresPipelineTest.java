package io.quorate.system.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.jr.ob.JSON;
import io.quorate.client.Row;
import io.quorate.client.Session;
import io.quorate.protocol.types.CqlType.Scalar;
import io.quorate.system.Clients;
import io.quorate.system.JsonValue;
import io.quorate.system.TestCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The pipeline of the guide, with and without Debezium's envelope. If this breaks, a table in
 * PostgreSQL differs from its original. {@code tests/postgresql/run} starts this test.
 */
@Tag("manual")
class PostgresPipelineTest {
  private static final String SERVER = System.getProperty("quorate.postgresql");
  private static final List<String> ENVELOPES = List.of("none", "debezium");
  private static final List<Typed> COLUMNS = columns();

  @TempDir Path directory;

  private final Random random = new Random(87);
  private KafkaRig kafka;
  private Session session;

  /**
   * @param sql shows the column {@code @} as {@code SELECT JSON} does
   */
  private record Typed(String name, String type, String literal, String sql) {}

  private static List<Typed> columns() {
    List<Typed> all = new ArrayList<>();
    for (Scalar type : Scalar.values()) {
      if (type != Scalar.COUNTER) {
        all.add(new Typed("a_" + type, type.toString(), literal(type), sql(type)));
      }
    }
    all.add(new Typed("a_list", "list<frozen<place>>", "[{city: 'Oslo'}]", "@"));
    all.add(new Typed("a_set", "set<int>", "{1, 2}", "@"));
    all.add(new Typed("a_map", "map<text, frozen<list<int>>>", "{'a': [1]}", "@"));
    all.add(new Typed("by_number", "map<int, blob>", "{1: 0x01}", "@"));
    all.add(new Typed("a_tuple", "tuple<int, text>", "(1, null)", "@"));
    all.add(new Typed("a_place", "place", "{at: (1, 2)}", "@"));
    all.add(new Typed("a_vector", "vector<float, 2>", "[0.5, 1.5]", "@"));
    return all;
  }

  private static String literal(Scalar type) {
    return switch (type) {
      case ASCII -> "''";
      case TEXT -> "'Zoë \"東京\" \\'";
      case TINYINT, SMALLINT, INT -> "-7";
      case BIGINT, COUNTER -> "9007199254740993";
      case VARINT -> "18446744073709551617";
      case DECIMAL, FLOAT, DOUBLE -> "19.90";
      case BOOLEAN -> "true";
      case BLOB -> "0x00ff";
      case UUID, TIMEUUID -> "now()";
      case INET -> "'10.0.0.1'";
      case TIMESTAMP -> "'1969-07-20 20:17:40.123+0000'";
      case DATE -> "'1969-07-20'";
      case TIME -> "'20:17:40.000000001'";
      case DURATION -> "1mo2d3ns";
    };
  }

  private static String sql(Scalar type) {
    return switch (type) {
      case DECIMAL -> "@::numeric";
      case BLOB -> "'0x' || encode(@, 'hex')";
      case TIMESTAMP -> "to_char(@, 'YYYY-MM-DD HH24:MI:SS.MSZ')";
      case TIME -> "@ / 1000000000 * interval '1s' || to_char(@ % 1000000000, 'FM\".\"000000000')";
      default -> "@";
    };
  }

  private static String each(Function<Typed, String> text) {
    return COLUMNS.stream().map(text).collect(Collectors.joining(", "));
  }

  @Test
  void theTablesEndEqual() throws Exception {
    assertThat(SERVER).as("start this test with tests/postgresql/run").isNotNull();
    try (KafkaRig started =
            new KafkaRig(directory.resolve("kafka"), "exactly.once.source.support=enabled");
        TestCluster cluster = new TestCluster(directory).startNodes(1);
        Session opened = Clients.builder().contactPoint(cluster.address(1)).build()) {
      kafka = started;
      session = opened;
      createTables();
      change();
      insert(-1, 1, 0);
      for (String envelope : ENVELOPES) {
        startPipeline(envelope, cluster.address(1));
      }
      awaitEqual("existing rows");

      change();
      session.execute("DELETE FROM store.visits WHERE at = (1, 'a')");
      insert(-2, 1, 30);
      session.execute(
          "UPDATE store.carts USING TTL 30 SET s = 7, a_varint = 7, a_set = a_set + {3},"
              + " a_place.city = 'Rome' WHERE k = -1 AND c = 1");
      awaitEqual("changes");
      String brief = "SELECT k FROM store.carts WHERE k IN (-1, -2) AND s = 7 ALLOW FILTERING";
      assertThat(session.execute(brief).rows()).as("copied before their expiry").hasSize(2);
      kafka.await().until(() -> session.execute(brief).rows().isEmpty());
      awaitEqual("expiry");

      // Negative control.
      psql("UPDATE none_store_carts SET a_varint = a_varint + 1");
      assertThatThrownBy(() -> assertEqual("none")).hasMessageContaining("18446744073709551618");
    }
  }

  private void createTables() throws IOException {
    CartsTable.create(session, 1);
    session.execute("CREATE TYPE store.place (city text, at tuple<int, int>)");
    session.execute("ALTER TABLE store.carts ADD (" + each(it -> it.name + " " + it.type) + ")");
    session.execute(
        "CREATE TABLE store.visits (at tuple<int, text>, day varint, n counter,"
            + " PRIMARY KEY (at, day)) WITH cdc = true");
    // With the envelope, no new topic begins with a tombstone. So that sink creates its tables.
    psql(
        """
        CREATE TABLE none_store_carts (k int, c int, PRIMARY KEY (k, c));
        CREATE TABLE none_store_carts_statics (k int PRIMARY KEY);
        CREATE TABLE none_store_visits (at text, day numeric, PRIMARY KEY (at, day));
        """);
  }

  private void insert(int k, int c, int ttlSeconds) {
    session.execute(
        "INSERT INTO store.carts (k, c, s, %s) VALUES (%d, %d, 7, %s) USING TTL %d"
            .formatted(each(Typed::name), k, c, each(Typed::literal), ttlSeconds));
  }

  private void change() {
    IntStream.range(0, 20).forEach(k -> insert(k, random.nextInt(20), 0));
    IntStream.range(0, 200).forEach(_ -> session.execute(CartsTable.randomChange(random, 20)));
    session.execute(
        "UPDATE store.visits SET n = n + 1 WHERE at IN ((1, 'a'), (2, 'b')) AND day = 7");
  }

  private void startPipeline(String envelope, String node) throws IOException {
    Map<String, String> source = new HashMap<>();
    source.put("quorate.contact.points", node);
    source.put("quorate.tables", "store.carts, store.visits");
    source.put("quorate.topic.prefix", envelope + ".");
    source.put("quorate.envelope", envelope);
    JSON.std
        .mapFrom("{" + KafkaRig.fromGuide("quorate.format") + "}")
        .forEach((key, value) -> source.put(key, (String) value));
    kafka.configure(envelope, source);
    String sink =
        KafkaRig.fromGuide("JdbcSinkConnector")
            .replace("localhost:5432", SERVER)
            .replace("quorate[.]", envelope + "[.]");
    kafka.call("PUT", envelope + "-sink/config", sink);
  }

  private void awaitEqual(String step) {
    for (String envelope : ENVELOPES) {
      kafka
          .await()
          .pollInterval(Duration.ofMillis(500))
          .failFast(() -> {
            kafka.assertNoTaskFailed(envelope);
            kafka.assertNoTaskFailed(envelope + "-sink");
          })
          .untilAsserted(() -> assertEqual(envelope));
    }
    System.out.println("PostgreSQL is equal after: " + step);
  }

  private void assertEqual(String prefix) throws IOException {
    String from = " FROM " + prefix + "_store_";
    assertRows(
        "k, c, v, " + each(Typed::name) + " FROM store.carts",
        "c",
        "k, c, v, " + each(it -> it.sql.replace("@", it.name) + " AS " + it.name) + from + "carts");
    assertRows("DISTINCT k, s FROM store.carts", "s", "*" + from + "carts_statics");
    assertRows("* FROM store.visits", "n", "at::json, day, n" + from + "visits");
  }

  /**
   * @param required a column without which a row of the CQL is none of the copy
   */
  private void assertRows(String cql, String required, String sql) throws IOException {
    List<Object> expected = new ArrayList<>();
    for (Row row : session.execute("SELECT JSON " + cql)) {
      JsonValue json = JsonValue.parse(row.getString("[json]"));
      if (json.at(required).value() != null) {
        expected.add(json.value());
      }
    }
    List<Object> copy =
        JSON.std.listFrom(psql("SELECT coalesce(json_agg(r), '[]') FROM (SELECT " + sql + ") r"));
    assertThat(copy).isNotEmpty().containsExactlyInAnyOrderElementsOf(expected);
  }

  private static String psql(String sql) throws IOException {
    String url = "postgresql://kafka@" + SERVER + "/store?client_encoding=UTF8";
    Process psql = new ProcessBuilder("psql", "-XAtc", sql, url).redirectErrorStream(true).start();
    String output = new String(psql.getInputStream().readAllBytes(), UTF_8);
    assertThat(psql.onExit().join().exitValue()).as(output).isZero();
    return output;
  }
}
