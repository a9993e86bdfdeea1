package io.quorate.system.drivers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.abort;

import io.quorate.client.Change;
import io.quorate.client.ChangeFeed;
import io.quorate.client.ConnectionException;
import io.quorate.client.FeedPage;
import io.quorate.client.InvalidCursorException;
import io.quorate.client.PrimaryKey;
import io.quorate.client.Row;
import io.quorate.client.ServerException;
import io.quorate.client.Session;
import io.quorate.node.TestTimeout;
import io.quorate.system.Clients;
import io.quorate.system.SharedNode;
import io.quorate.system.TestCluster;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** If this breaks, a copy that an application keeps with the driver differs from its table. */
@ExtendWith(SharedNode.Extension.class)
@Tag("ci")
class ChangeFeedTest {
  private static final Path GUIDE = Path.of("../../docs/guide/change-feed.md");

  private static Session session;

  @BeforeAll
  static void connect() {
    session = Clients.connect(SharedNode.ADDRESS);
    run(
        "CREATE KEYSPACE store WITH replication = {'class': 'NetworkTopologyStrategy', 'datacenter1': 1}",
        "USE store",
        "CREATE TABLE carts (customer text, item text, amount int, PRIMARY KEY (customer, item)) WITH cdc = true",
        "INSERT INTO carts (customer, item, amount) VALUES ('anna', 'lamp', 1)",
        "INSERT INTO carts (customer, item, amount) VALUES ('ben', 'desk', 1)");
  }

  @AfterAll
  static void close() {
    session.close();
  }

  private static void run(String... statements) {
    Arrays.stream(statements).forEach(session::execute);
  }

  /** Returns the cursor after the next complete page. */
  private static byte[] catchUp(ChangeFeed feed, Consumer<Change> copy)
      throws InterruptedException {
    while (true) {
      FeedPage page = feed.next();
      page.changes().forEach(copy);
      if (page.isComplete()) {
        return page.cursor();
      }
    }
  }

  private static List<Change> catchUp(ChangeFeed feed) throws InterruptedException {
    List<Change> changes = new ArrayList<>();
    catchUp(feed, changes::add);
    return changes;
  }

  @Test
  void aCopyEqualsItsTableAfterDeletionsOfEachKind() throws InterruptedException {
    run(
        "CREATE TABLE mixed (k int, j text, a int, b text, s int STATIC, v int,"
            + " PRIMARY KEY ((k, j), a, b)) WITH cdc = true AND CLUSTERING ORDER BY (a DESC, b ASC)");
    ChangeFeed feed = session.changes("SELECT v, b, a, j, k, s FROM mixed; ").pageSize(7);
    NavigableMap<PrimaryKey, Integer> copy = new TreeMap<>();
    Map<Change.Kind, Integer> kinds = new TreeMap<>();
    Random random = new Random(71);
    for (int round = 0; round < 12; round++) {
      IntStream.range(0, 40).forEach(_ -> run(randomChange(random)));
      catchUp(
          feed,
          change -> {
            kinds.merge(change.kind(), 1, Integer::sum);
            copy.keySet().removeIf(change::covers);
            if (change.kind() == Change.Kind.ROW) {
              copy.put(change.key(), change.row().getInt(change.key().hasClustering() ? "v" : "s"));
            }
          });
      Map<PrimaryKey, Integer> table = new TreeMap<>();
      for (Row row : session.execute("SELECT k, j, a, b, s, v FROM mixed")) {
        if (!row.isNull("s")) {
          table.put(feed.key(row.value(0), row.value(1)), row.getInt("s"));
        }
        if (!row.isNull("a")) {
          table.put(
              feed.key(row.value(0), row.value(1), row.value(2), row.value(3)), row.getInt("v"));
        }
      }
      assertThat(copy).isNotEmpty().isEqualTo(table);
    }
    assertThat(kinds.values()).hasSize(3).allMatch(count -> count > 15);
  }

  private static String randomChange(Random random) {
    String partition = " WHERE k = " + random.nextInt(2) + " AND j = 'x'";
    int a = random.nextInt(-2, 3);
    String b = "'" + "b".repeat(random.nextInt(4)) + "'";
    String row = partition + " AND a = " + a + " AND b = " + b;
    String relation = List.of(" < ", " <= ", " > ", " >= ").get(random.nextInt(4));
    // An old deletion clears a slice whose rows remain.
    String delete = "DELETE FROM mixed" + (random.nextInt(3) == 0 ? " USING TIMESTAMP 1" : "");
    return switch (random.nextInt(40)) {
      case 0 -> delete + partition;
      case 1 -> delete + partition + " AND a" + relation + a;
      case 2, 3 -> delete + partition + " AND a = " + a;
      case 4, 5, 6 -> delete + partition + " AND a = " + a + " AND b" + relation + b;
      case 7 -> delete + partition + " AND (a, b)" + relation + "(" + a + ", " + b + ")";
      case 8, 9, 10, 11 -> delete + row;
      case 12, 13 -> "UPDATE mixed SET s = " + random.nextInt(1_000) + partition;
      default -> "UPDATE mixed SET v = " + random.nextInt(1_000) + row;
    };
  }

  @Test
  void keysAreEqualIfTheirRowsAre() throws InterruptedException {
    run("CREATE TABLE forms (k frozen<set<int>>, d decimal, PRIMARY KEY (k, d)) WITH cdc = true");
    ChangeFeed feed = session.changes("SELECT * FROM forms").fromNow();
    feed.next();
    run("INSERT INTO forms (k, d) VALUES ({3, 1, 2}, 2.500)");
    PrimaryKey key = feed.key(Set.of(2, 3, 1), new BigDecimal("2.50"));
    assertThat(catchUp(feed).getFirst().key())
        .isEqualTo(key)
        .hasSameHashCodeAs(key)
        .hasToString("({1, 2, 3}, 2.5)");
    assertThatThrownBy(feed::key).hasMessage("0 values for the primary key [k, d]");
  }

  @Test
  void partsDivideATableAndTakeOverACursor() throws InterruptedException {
    run("CREATE TABLE parts (\"K\" int PRIMARY KEY) WITH cdc = true");
    run("INSERT INTO parts (\"K\") VALUES (-1)");
    String select = "SELECT * FROM parts -- all columns";
    List<byte[]> thirds = new ArrayList<>();
    for (int part = 0; part < 3; part++) {
      thirds.add(session.changes(select).part(part, 3).fromNow().next().cursor());
    }
    IntStream.range(0, 60).forEach(k -> run("INSERT INTO parts (\"K\") VALUES (" + k + ")"));
    List<Integer> keys = new ArrayList<>();
    for (int part = 0; part < 6; part++) {
      List<Change> changes =
          catchUp(session.changes(select).part(part, 6).after(thirds.get(part / 2)));
      assertThat(changes).isNotEmpty();
      changes.forEach(change -> keys.add(change.row().getInt("K")));
    }
    assertThat(keys).containsExactlyInAnyOrderElementsOf(IntStream.range(0, 60).boxed().toList());
  }

  @Test
  void changesFollowTheSchemaUntilTheCursorIsInvalid() throws InterruptedException {
    run("CREATE TABLE altered (k int PRIMARY KEY, v int) WITH cdc = true");
    ChangeFeed feed = session.changes("SELECT * FROM altered");
    catchUp(feed);
    run(
        "ALTER TABLE altered ADD a text",
        "ALTER TABLE altered RENAME k TO id",
        "INSERT INTO altered (id, a) VALUES (1, 'new')");
    assertThat(catchUp(feed).getFirst().row()).hasToString("{id=1, a=new, v=null}");
    run("TRUNCATE altered");
    assertThatThrownBy(feed::next)
        .isInstanceOf(InvalidCursorException.class)
        .hasMessageContaining("store.altered was truncated");
  }

  @Test
  void aNewCopyHasTheKeysOfATableThatWasCreatedAgain() throws InterruptedException {
    String create = "CREATE TABLE again (k int, c int, PRIMARY KEY (k, c)) WITH cdc = true";
    run(create);
    ChangeFeed feed = session.changes("SELECT * FROM again");
    catchUp(feed);
    run(
        "DROP TABLE again",
        create + " AND CLUSTERING ORDER BY (c DESC)",
        "INSERT INTO again (k, c) VALUES (0, 1)",
        "INSERT INTO again (k, c) VALUES (0, 9)");
    assertThatThrownBy(feed::next).isInstanceOf(InvalidCursorException.class);
    catchUp(feed.after(null));

    run("DELETE FROM again WHERE k = 0 AND c > 5");
    assertThat(catchUp(feed))
        .anyMatch(change -> change.covers(feed.key(0, 9)))
        .noneMatch(change -> change.kind() == Change.Kind.CLEAR && change.covers(feed.key(0, 1)));
  }

  @Test
  void aFeedWaitsUntilItsNodeIsBack(@TempDir Path directory) throws Exception {
    try (TestCluster cluster = new TestCluster(directory).startNodes(1);
        Session own = cluster.connect(1)) {
      own.execute("CREATE KEYSPACE k WITH replication = {'class': 'NetworkTopologyStrategy'}");
      own.execute("CREATE TABLE k.t (k int PRIMARY KEY) WITH cdc = true");
      CountDownLatch retries = new CountDownLatch(2);
      ChangeFeed feed = own.changes("SELECT * FROM k.t").onRetry(_ -> retries.countDown());
      catchUp(feed);
      own.execute("INSERT INTO k.t (k) VALUES (1)");
      cluster.stop(1);
      FutureTask<List<Change>> changes = new FutureTask<>(() -> catchUp(feed));
      Thread.startVirtualThread(changes);
      TestTimeout.await().until(() -> retries.getCount() == 0 || changes.isDone());
      cluster.start(1);
      TestTimeout.await().until(changes::isDone);
      assertThat(changes.get()).extracting(change -> "" + change.key()).containsOnly("(1)");
    }
  }

  @Test
  void otherErrorsAreNotRetried() {
    assertThatThrownBy(session.changes("SELECT * FROM absent")::next)
        .isInstanceOf(ServerException.class);
    assertThatThrownBy(session.changes("SELECT customer, item AS it FROM carts")::next)
        .hasMessageEndingWith("without aliases or JSON: select item");
    Thread.currentThread().interrupt();
    assertThatThrownBy(session.changes("SELECT * FROM carts")::next)
        .isInstanceOf(InterruptedException.class);
    Session closed = Clients.connect(SharedNode.ADDRESS);
    closed.close();
    assertThatThrownBy(closed.changes("SELECT * FROM store.carts")::next)
        .isInstanceOf(ConnectionException.class);
  }

  @Test
  void aConsumerThatHasCaughtUpPauses() throws InterruptedException {
    ChangeFeed feed = session.changes("SELECT * FROM carts");
    catchUp(feed);
    long beginNanos = System.nanoTime();
    for (int page = 0; page < 3; page++) {
      feed.next();
    }
    assertThat(System.nanoTime() - beginNanos).isGreaterThan(190_000_000);
  }

  private static String block(String language) throws IOException {
    return Pattern.compile("(?ms)^```" + language + "\\n(.*?)^```$")
        .matcher(Files.readString(GUIDE))
        .results()
        .map(block -> block.group(1))
        .collect(Collectors.joining());
  }

  @Test
  void theCacheOfTheGuideFollowsItsTable() throws Exception {
    String source =
        Files.readString(Path.of("src/test/java/io/quorate/system/drivers/ChangeFeedTest.java"));
    assertThat(source.replaceAll("\\s+", " ")).contains(block("java").replaceAll("\\s+", " "));

    record Cart(String customer, String item, int amount) {}
    NavigableMap<PrimaryKey, Cart> cache = new ConcurrentSkipListMap<>();
    ChangeFeed feed = session.changes("SELECT customer, item, amount FROM store.carts");
    FeedPage page;
    do {
      page = feed.next();
      for (Change change : page.changes()) {
        switch (change.kind()) {
          case ROW -> cache.put(change.key(), change.row().as(Cart.class));
          case DELETE, CLEAR, TOO_LARGE -> cache.subMap(change.key(), change.end()).clear();
        }
      }
    } while (!page.isComplete());
    Cart lamps = cache.get(feed.key("anna", "lamp"));

    assertThat(lamps).isEqualTo(new Cart("anna", "lamp", 1));
  }

  @Test
  void thePythonOfTheGuideFollowsItsTable() throws Exception {
    String more =
        """
        for change in ["INSERT INTO store.carts (customer, item, amount) VALUES ('x', '%s', 2)" % item
                       for item in "abcde"]:
            session.execute(change)
        cursor = catch_up(cursor)
        session.execute("DELETE FROM store.carts WHERE customer = 'x' AND item > 'a' AND item <= 'c'")
        session.execute("DELETE FROM store.carts WHERE customer = 'x' AND item = 'e'")
        cursor = catch_up(cursor)
        print(cache["x"])
        session.execute("DELETE FROM store.carts WHERE customer = 'x'")
        catch_up(cursor)
        print(cache["x"], cache["anna"])
        """;
    String script = block("python").replace("127.0.0.1", SharedNode.ADDRESS) + more;
    Process python;
    try {
      python =
          new ProcessBuilder("/usr/bin/python3", "-c", script).redirectErrorStream(true).start();
    } catch (IOException e) {
      python = abort("needs python3-cassandra");
    }
    String output = python.inputReader().readAllAsString();
    if (output.contains("No module named 'cassandra'")) {
      abort("needs python3-cassandra");
    }
    assertThat(output).isEqualTo("{'a': 2, 'd': 2}\n{} {'lamp': 1}\n");
  }
}
