package io.quorate.system.drivers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.client.NamedValues;
import io.quorate.client.PreparedStatement;
import io.quorate.client.ResultPage;
import io.quorate.client.Row;
import io.quorate.client.Session;
import io.quorate.client.Statement;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.types.CqlDuration;
import io.quorate.system.Clients;
import io.quorate.system.SharedNode;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;

/** If this breaks, an application reads another value than the one that it has written. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@ExtendWith(SharedNode.Extension.class)
@Tag("ci")
class DriverValuesTest {
  private static final String ADDRESS = SharedNode.ADDRESS;
  private static final UUID RANDOM = UUID.fromString("a2b1f3f4-5d7c-4c0e-9b3e-0d7c7a1e5f10");
  private static final UUID TIME = UUID.fromString("50554d6e-29bb-11e5-b345-feff819cdc9f");
  private static final int ROWS = 100;

  private Session session;

  @BeforeAll
  void start() throws Exception {
    try (Session first = Clients.builder().contactPoint(ADDRESS).build()) {
      first.execute(
          "CREATE KEYSPACE app WITH replication ="
              + " {'class': 'SimpleStrategy', 'replication_factor': 1}");
    }
    session = Clients.builder().contactPoint(ADDRESS).keyspace("app").build();
    session.execute("CREATE TYPE address (street text, number int, tags set<text>)");
    session.execute(
        "CREATE TABLE types (id int PRIMARY KEY, ascii ascii, bigint bigint, blob blob, boolean"
            + " boolean, date date, decimal decimal, double double, duration duration, float float,"
            + " inet inet, smallint smallint, text text, time time, timestamp timestamp, timeuuid"
            + " timeuuid, tinyint tinyint, uuid uuid, varint varint, a_list list<int>, a_set"
            + " set<text>, a_map map<text, bigint>, a_tuple tuple<int, text, boolean>, a_udt"
            + " frozen<address>, a_vector vector<float, 3>)");
    session.execute("CREATE TABLE counts (id text PRIMARY KEY, n counter)");
    session.execute("CREATE TABLE numbers (k int, n int, PRIMARY KEY (k, n))");
    PreparedStatement insert = session.prepare("INSERT INTO numbers (k, n) VALUES (0, ?)");
    for (int n = 0; n < ROWS; n++) {
      session.execute(insert.bind(n));
    }
  }

  @AfterAll
  void stop() {
    session.close();
  }

  private Row one(String cql, Object... values) {
    return Objects.requireNonNull(session.execute(cql, values).first());
  }

  @Test
  void eachTypeSurvivesARoundTrip() throws Exception {
    InetAddress inet = InetAddress.getByName("10.0.0.1");
    ByteBuffer blob = ByteBuffer.wrap(new byte[] {1, 2, 3});
    CqlDuration duration = new CqlDuration(1, 2, 3);
    session.execute(
        "INSERT INTO types (id, ascii, bigint, blob, boolean, date, decimal, double, duration,"
            + " float, inet, smallint, text, time, timestamp, timeuuid, tinyint, uuid, varint,"
            + " a_list, a_set, a_map, a_tuple, a_udt, a_vector) VALUES (:id, :ascii, :bigint,"
            + " :blob, :boolean, :date, :decimal, :double, :duration, :float, :inet, :smallint,"
            + " :text, :time, :timestamp, :timeuuid, :tinyint, :uuid, :varint, :a_list, :a_set,"
            + " :a_map, :a_tuple, :a_udt, :a_vector)",
        new NamedValues()
            .setInt("id", 1)
            .setString("ascii", "plain")
            .setLong("bigint", 1L << 40)
            .setByteBuffer("blob", blob)
            .setBoolean("boolean", true)
            .setLocalDate("date", LocalDate.of(2026, 12, 1))
            .setBigDecimal("decimal", new BigDecimal("1.50"))
            .setDouble("double", 0.1)
            .setDuration("duration", duration)
            .setFloat("float", 0.5f)
            .setInetAddress("inet", inet)
            .setShort("smallint", (short) -7)
            .setString("text", "größer")
            .setLocalTime("time", LocalTime.of(12, 30, 1, 5))
            .setInstant("timestamp", Instant.parse("2026-12-01T10:00:00.123Z"))
            .setUuid("timeuuid", TIME)
            .setByte("tinyint", (byte) -1)
            .setUuid("uuid", RANDOM)
            .setBigInteger("varint", BigInteger.TWO.pow(100))
            .setList("a_list", List.of(3, 1, 2))
            .setSet("a_set", Set.of("b", "a"))
            .setMap("a_map", Map.of("x", 1L))
            .setTuple("a_tuple", List.of(1, "one", true))
            .setUdt("a_udt", Map.of("street", "Main Street", "tags", Set.of("home")))
            .setList("a_vector", List.of(1f, 2f, 3f)));
    Row row = one("SELECT * FROM types WHERE id = ?", 1);
    assertThat(row.getInt("id")).isEqualTo(1);
    assertThat(row.getString("ascii")).isEqualTo("plain");
    assertThat(row.getLong("bigint")).isEqualTo(1L << 40);
    assertThat(row.getByteBuffer("blob")).isEqualTo(blob);
    assertThat(row.getBoolean("boolean")).isTrue();
    assertThat(row.getLocalDate("date")).isEqualTo("2026-12-01");
    assertThat(row.getBigDecimal("decimal")).isEqualTo("1.50");
    assertThat(row.getDouble("double")).isEqualTo(0.1);
    assertThat(row.getDuration("duration")).isEqualTo(duration);
    assertThat(row.getFloat("float")).isEqualTo(0.5f);
    assertThat(row.getInetAddress("inet")).isEqualTo(inet);
    assertThat(row.getShort("smallint")).isEqualTo((short) -7);
    assertThat(row.getString("text")).isEqualTo("größer");
    assertThat(row.getLocalTime("time")).isEqualTo("12:30:01.000000005");
    assertThat(row.getInstant("timestamp")).isEqualTo("2026-12-01T10:00:00.123Z");
    assertThat(row.getUuid("timeuuid")).isEqualTo(TIME);
    assertThat(row.getByte("tinyint")).isEqualTo((byte) -1);
    assertThat(row.getUuid("uuid")).isEqualTo(RANDOM);
    assertThat(row.getBigInteger("varint")).isEqualTo(BigInteger.TWO.pow(100));
    assertThat(row.getList("a_list", Integer.class)).containsExactly(3, 1, 2);
    assertThat(row.getSet("a_set", String.class)).containsExactly("a", "b");
    assertThat(row.getMap("a_map", String.class, Long.class)).containsExactly(Map.entry("x", 1L));
    assertThat(row.getTuple("a_tuple")).hasToString("{0=1, 1=one, 2=true}");
    Row address = Objects.requireNonNull(row.getUdt("a_udt"));
    assertThat(address.getString("street")).isEqualTo("Main Street");
    assertThat(address.isNull("number")).isTrue();
    assertThat(address.getSet("tags", String.class)).containsExactly("home");
    assertThat(row.getList("a_vector", Float.class)).containsExactly(1f, 2f, 3f);

    // Everything that was read can be written again.
    Object[] values = IntStream.range(0, row.columns().size()).mapToObj(row::value).toArray();
    List<String> names = row.columns().stream().map(column -> column.name()).toList();
    values[names.indexOf("id")] = 2;
    session.execute(
        "INSERT INTO types ("
            + String.join(", ", names)
            + ") VALUES (?"
            + ", ?".repeat(names.size() - 1)
            + ")",
        values);
    assertThat(one("SELECT * FROM types WHERE id = ?", 2).toString().replace("id=2", "id=1"))
        .isEqualTo(row.toString());
  }

  @Test
  void countersAreAddedTo() {
    session.execute("UPDATE counts SET n = n + ? WHERE id = ?", 5L, "a");
    session.execute("UPDATE counts SET n = n + ? WHERE id = ?", -2L, "a");
    assertThat(one("SELECT n FROM counts WHERE id = ?", "a").getLong("n")).isEqualTo(3);
  }

  @Test
  void nullIsNotMistakenForAValue() {
    session.execute("INSERT INTO types (id, text) VALUES (?, ?)", 3, null);
    Row row = one("SELECT * FROM types WHERE id = ?", 3);
    List<Function<String, Object>> primitives =
        List.of(row::getLong, row::getBoolean, row::getDouble);
    List<String> names = List.of("bigint", "boolean", "double");
    for (int i = 0; i < names.size(); i++) {
      Function<String, Object> getter = primitives.get(i);
      String name = names.get(i);
      assertThatThrownBy(() -> getter.apply(name))
          .isInstanceOf(IllegalStateException.class)
          .hasMessage("column " + name + " is null: check isNull first, or use getOptional");
    }
    assertThat(row.isNull("text")).isTrue();
    assertThat(row.getString("text")).isNull();
    assertThat(row.getOptional("bigint", Long.class)).isEmpty();
    assertThat(row.getList("a_list", Integer.class)).isEmpty();
    assertThat(row.getMap("a_map", String.class, Long.class)).isEmpty();
    assertThat(row.getUdt("a_udt")).isNull();
  }

  @Test
  void aWrongGetterNamesTheColumnAndItsType() {
    Row row = one("SELECT n, k FROM numbers LIMIT 1");
    assertThatThrownBy(() -> row.getLong("n"))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage("column n: cannot read int as Long; use Integer");
    assertThatThrownBy(() -> row.getInt("m"))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage("the result has no column m; its columns are [n, k]");
  }

  @Test
  void allPagesAreReadInEachWay() {
    Statement numbers = Statement.of("SELECT n FROM numbers WHERE k = ?", 0).withPageSize(7);
    List<Integer> expected = IntStream.range(0, ROWS).boxed().toList();

    List<Integer> iterated = new ArrayList<>();
    ResultPage page = session.execute(numbers);
    assertThat(page.rows()).hasSize(7);
    page.forEach(row -> iterated.add(row.getInt("n")));
    assertThat(iterated).isEqualTo(expected);

    List<Integer> passed = new ArrayList<>();
    long count =
        session
            .executeAsync(numbers)
            .thenCompose(first -> first.forEachAsync(row -> passed.add(row.getInt("n"))))
            .join();
    assertThat(count).isEqualTo(ROWS);
    assertThat(passed).isEqualTo(expected);

    ResultPage later = session.execute(numbers.withPagingState(page.pagingState()));
    assertThat(later.stream().map(row -> row.getInt("n"))).isEqualTo(expected.subList(7, ROWS));
  }

  @Test
  void aStatementIsExecutedWithItsOptions() {
    Statement write =
        Statement.of("INSERT INTO types (id, text) VALUES (?, ?)", 4, "old")
            .withTimestampMicros(1_000)
            .withConsistency(ConsistencyLevel.ALL);
    session.execute(write);
    assertThat(one("SELECT writetime(text) AS t FROM types WHERE id = ?", 4).getLong("t"))
        .isEqualTo(1_000);
    Statement conditional =
        Statement.of("INSERT INTO types (id, text) VALUES (?, ?) IF NOT EXISTS", 4, "new")
            .withSerialConsistency(ConsistencyLevel.LOCAL_SERIAL);
    Row answer = Objects.requireNonNull(session.execute(conditional).first());
    assertThat(answer.getBoolean("[applied]")).isFalse();
    assertThat(answer.getString("text")).isEqualTo("old");
    assertThatThrownBy(() -> write.withSerialConsistency(ConsistencyLevel.QUORUM))
        .hasMessage("the serial consistency level must be SERIAL or LOCAL_SERIAL, not QUORUM");
  }
}
