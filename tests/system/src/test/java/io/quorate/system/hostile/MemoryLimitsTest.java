package io.quorate.system.hostile;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.node.RawClient;
import io.quorate.node.RawClient.Answer;
import io.quorate.system.ForkedNode;
import io.quorate.system.Subnet;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * If this breaks, a client that sends many requests, or reads no answers, exhausts the memory of a
 * node. The node has a heap of 256 MiB. In each test some clients use as much memory as they can,
 * and another client must still be served.
 */
@Tag("soak")
class MemoryLimitsTest {
  private static final String HOST = Subnet.reserve().address(1);
  private static final int CQL = 9042;
  private static final int OVERLOADED = 0x1001;

  private static final int ROW_BYTES = 1 << 20;

  @TempDir static Path directory;
  private static ForkedNode server;
  private static byte[] select = {};
  private final List<RawClient> greedy = new ArrayList<>();

  @BeforeAll
  static void start() throws Exception {
    server = new ForkedNode(directory, HOST, "write_request_timeout_ms: 20000").awaitReady();
    try (RawClient client = new RawClient(HOST, CQL).startUp()) {
      expectResult(
          client.query(
              "CREATE KEYSPACE ks WITH replication = {'class': 'SimpleStrategy',"
                  + " 'replication_factor': 1}"));
      expectResult(client.query("CREATE TABLE ks.t (k int PRIMARY KEY, v blob)"));
      byte[] insert = client.prepare("INSERT INTO ks.t (k, v) VALUES (?, ?)");
      select = client.prepare("SELECT v FROM ks.t WHERE k = ?");
      for (int size : new int[] {4, ROW_BYTES, 64 << 10}) {
        byte[] key = {0, 0, 0, (byte) (size >> 16)};
        expectResult(
            client.ask(RawClient.EXECUTE, RawClient.executeBody(insert, key, new byte[size])));
      }
    }
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  private static void expectResult(Answer answer) {
    assertThat(answer.opcode()).as(() -> answer.errorMessage()).isEqualTo(RawClient.RESULT);
  }

  /** Returns true for a result, and false for a refusal. Fails at any other error. */
  private static boolean isExecuted(Answer answer) {
    if (answer.errorCode() == OVERLOADED) {
      return false;
    }
    expectResult(answer);
    return true;
  }

  private static void assertAtLeast(int least, int executed, String requests) {
    System.out.println(executed + " " + requests + " were executed");
    assertThat(executed).as(requests).isGreaterThanOrEqualTo(least);
  }

  private static String select(int size) {
    return "SELECT v FROM ks.t WHERE k = " + (size >> 16);
  }

  private RawClient greedyClient() throws IOException {
    RawClient client = new RawClient(HOST, CQL);
    greedy.add(client);
    return client;
  }

  /**
   * Checks another client while the greedy clients are connected, and after they have disconnected.
   */
  @AfterEach
  void othersAreServed() throws IOException {
    for (int round = 0; round < 2; round++) {
      for (int i = 0; i < 20; i++) {
        try (RawClient client = new RawClient(HOST, CQL).startUp()) {
          expectResult(client.query(select(4)));
        }
      }
      for (RawClient client : greedy) {
        client.close();
      }
    }
    assertThat(server.errors()).isEmpty();
    assertThat(server.process().isAlive()).isTrue();
  }

  @Test
  void aCompressedFrameCannotClaimAnotherSize() throws IOException {
    byte[] startup =
        RawClient.bytes(out -> {
          out.writeShort(2);
          for (String word : List.of("CQL_VERSION", "3.0.0", "COMPRESSION", "lz4")) {
            out.writeUTF(word);
          }
        });
    for (int i = 0; i < 10; i++) {
      RawClient client = greedyClient();
      assertThat(client.ask(RawClient.STARTUP, startup).opcode()).isEqualTo(RawClient.READY);
      byte[] frame =
          RawClient.frame(
              4,
              1,
              RawClient.QUERY,
              RawClient.bytes(out -> {
                out.writeInt(15 << 20);
                out.write(new byte[3]);
              }));
      frame[1] = 1; // compressed
      client.send(frame);
      assertThat(client.read().errorMessage()).contains("cannot contain 15728640");
    }
  }

  @Test
  void unfinishedRequestsLeaveMemoryForOthers() throws IOException {
    int refused = 0;
    byte[] part = new byte[1 << 20];
    for (int i = 0; i < 20; i++) {
      RawClient client = greedyClient().startUp();
      client.send(RawClient.header(4, 7, RawClient.QUERY, 15 << 20, new byte[0]));
      for (int sent = 0; sent < 14; sent++) {
        client.send(part);
      }
    }
    othersAreServedWhileTheyStay();
    for (RawClient client : greedy) {
      client.send(part);
      Answer answer = client.read();
      refused += answer.errorCode() == OVERLOADED ? 1 : 0;
      assertThat(answer.stream()).isEqualTo(7);
      // The connection is still usable.
      expectResult(client.query(select(4)));
    }
    assertThat(refused).isGreaterThan(10);
  }

  private static void othersAreServedWhileTheyStay() throws IOException {
    try (RawClient client = new RawClient(HOST, CQL).startUp()) {
      expectResult(client.query(select(4)));
    }
  }

  private static String repeated(int count, String separator, IntFunction<String> part) {
    return IntStream.range(0, count).mapToObj(part).collect(Collectors.joining(separator));
  }

  private static String batch(int count) {
    String insert = "INSERT INTO ks.wide (k, c, t) VALUES (1, %d, '" + "x".repeat(250) + "')";
    return "BEGIN BATCH " + repeated(count, ";", insert::formatted) + " APPLY BATCH";
  }

  private RawClient clientWithWideTable() throws IOException {
    RawClient client = greedyClient().startUp();
    expectResult(
        client.query(
            "CREATE TABLE IF NOT EXISTS ks.wide (k int, c int, t text, m map<int, text>,"
                + " PRIMARY KEY (k, c))"));
    return client;
  }

  @Test
  void statementsOfSeveralMegabytesWork() throws IOException {
    RawClient client = clientWithWideTable();
    String update = "UPDATE ks.wide SET %s WHERE k = 2 AND c = 1";
    expectResult(
        client.query(
            "INSERT INTO ks.t (k, v) VALUES (99, 0x%s)".formatted("ab".repeat(4_000_000))));
    assertThat(client.query("SELECT v FROM ks.t WHERE k = 99").body().length)
        .isGreaterThan(4_000_000);
    expectResult(client.query(update.formatted("t = '" + "日本''語".repeat(500_000) + "'")));
    String entries = repeated(50_000, ", ", i -> i + ": '" + "x".repeat(60) + "'");
    expectResult(client.query(update.formatted("m = {" + entries + "}")));
    expectResult(client.query(batch(15_000)));
    String rows =
        repeated(
            2_500, " ", "INSERT INTO ks.wide (k, c, t) VALUES (%d, 1, 'foobarfoobar')"::formatted);
    assertThat(client.query("BEGIN BATCH " + rows + " APPLY BATCH").errorMessage())
        .isEqualTo("Batch too large");
  }

  @Test
  void statementsWithTooManyTokensAreRefused() throws IOException {
    RawClient client = clientWithWideTable();
    for (String statement :
        List.of(
            "SELECT " + "k,".repeat(4_000_000) + "k FROM ks.t",
            "SELECT " + "[k],".repeat(2_000_000) + "k FROM ks.t",
            "SELECT k FROM ks.t WHERE k IN (" + "1,".repeat(4_000_000) + "1)",
            "SELECT k FROM ks.t WHERE k = {[" + "?,".repeat(4_000_000) + "1]}")) {
      assertThat(client.query(statement).errorMessage()).contains("max_statement_length");
    }
    assertThat(client.query("CREATE TRIGGER " + "/* ".repeat(2_000_000)).errorMessage())
        .contains("not supported");
  }

  @Test
  void aConnectionDoesNotKeepTheMemoryOfALargeWrite() throws IOException {
    byte[] insert = greedyClient().startUp().prepare("INSERT INTO ks.t (k, v) VALUES (98, ?)");
    byte[] body = RawClient.executeBody(insert, new byte[3 << 20]);
    int written = 0;
    for (int i = 0; i < 90; i++) {
      written += isExecuted(greedyClient().startUp().ask(RawClient.EXECUTE, body)) ? 1 : 0;
    }
    assertAtLeast(10, written, "large writes");
  }

  /** Each is executed, or refused because the others hold the memory. */
  @Test
  void manyLongStatementsAtOnceLeaveMemoryForOthers() throws IOException {
    clientWithWideTable();
    byte[] body = RawClient.queryBody(batch(5_000).getBytes(StandardCharsets.UTF_8));
    for (int i = 0; i < 12; i++) {
      greedyClient().startUp().send(RawClient.frame(4, 1, RawClient.QUERY, body));
    }
    othersAreServedWhileTheyStay();
    int executed = 0;
    for (RawClient client : greedy.subList(1, greedy.size())) {
      executed += isExecuted(client.read()) ? 1 : 0;
    }
    assertAtLeast(1, executed, "long statements");
  }

  /** Sends {@code count} concurrent reads of the row with the given size. */
  private static byte[] pipelined(int size, int count) throws IOException {
    byte[] key = {0, 0, 0, (byte) (size >> 16)};
    return RawClient.bytes(out -> {
      for (int i = 0; i < count; i++) {
        byte[] body = RawClient.executeBody(select, key);
        out.write(RawClient.frame(4, i, RawClient.EXECUTE, body));
      }
    });
  }

  /** Each request gets its rows, or an error if there is no memory for them. */
  @Test
  void largeRowsForSlowReadersAreSentInPortions() throws Exception {
    RawClient client = greedyClient().startUp();
    client.send(pipelined(ROW_BYTES, 900));
    Thread.sleep(1_000);
    othersAreServedWhileTheyStay();
    int rows = 0;
    for (int i = 0; i < 900; i++) {
      Answer answer = client.read();
      if (answer.opcode() == RawClient.RESULT) {
        rows++;
      } else {
        assertThat(answer.errorCode()).as(answer::errorMessage).isEqualTo(OVERLOADED);
      }
    }
    assertThat(rows).isGreaterThan(450);
  }

  /** A result without memory is no refusal, because the transaction may have changed rows. */
  @Test
  void transactionsOnALargeRowAreDecidedInPortions() throws Exception {
    RawClient client = greedyClient().startUp();
    byte[] id = client.prepare("BEGIN TRANSACTION " + select(ROW_BYTES) + "; COMMIT TRANSACTION");
    client.send(
        RawClient.bytes(out -> {
          for (int i = 0; i < 300; i++) {
            out.write(RawClient.frame(4, i, RawClient.EXECUTE, RawClient.executeBody(id)));
          }
        }));
    Thread.sleep(1_000);
    int results = 0;
    for (int i = 0; i < 300; i++) {
      Answer answer = client.read();
      if (answer.opcode() == RawClient.RESULT) {
        results++;
      } else {
        assertThat(answer.errorMessage()).doesNotContain("these rows");
      }
    }
    assertAtLeast(1, results, "transactions");
  }

  /** Each partition has its own proposer, which holds the rows until a majority has answered. */
  @Test
  void conditionsOnManyLargeRowsDoNotFillTheHeap() throws Exception {
    int rows = 300;
    RawClient client = greedyClient().startUp();
    byte[] insert = client.prepare("INSERT INTO ks.t (k, v) VALUES (?, ?)");
    byte[] update = client.prepare("UPDATE ks.t SET v = 0x00 WHERE k = ? IF v = 0x01");
    IntFunction<byte[]> key = i -> ByteBuffer.allocate(4).putInt(1_000 + i).array();
    for (int i = 0; i < rows; i++) {
      byte[] body = RawClient.executeBody(insert, key.apply(i), new byte[ROW_BYTES]);
      expectResult(client.ask(RawClient.EXECUTE, body));
    }
    client.send(
        RawClient.bytes(out -> {
          for (int i = 0; i < rows; i++) {
            byte[] body = RawClient.executeBody(update, key.apply(i));
            out.write(RawClient.frame(4, i, RawClient.EXECUTE, body));
          }
        }));
    Thread.sleep(1_000);
    int results = 0;
    for (int i = 0; i < rows; i++) {
      results += client.read().opcode() == RawClient.RESULT ? 1 : 0;
    }
    assertThat(results).isPositive();
  }

  @Test
  void clientsThatReadNothingLeaveMemoryForOthers() throws Exception {
    byte[] large = pipelined(64 << 10, 500);
    byte[] small = pipelined(4, 500);
    byte[] options = new byte[9 * 5_000];
    for (int i = 0; i < 5_000; i++) {
      options[9 * i] = 4;
      options[9 * i + 4] = RawClient.OPTIONS;
    }
    for (int i = 0; i < 150; i++) {
      RawClient client = greedyClient().startUp();
      client.send(i % 3 == 0 ? large : i % 3 == 1 ? small : options);
    }
    Thread.sleep(1_000);
    othersAreServedWhileTheyStay();
  }
}
