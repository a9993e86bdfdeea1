package io.quorate.simulation;

import static io.quorate.protocol.ConsistencyLevel.LOCAL_ONE;
import static io.quorate.protocol.ConsistencyLevel.ONE;
import static io.quorate.protocol.ConsistencyLevel.QUORUM;
import static java.util.concurrent.TimeUnit.HOURS;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.quorate.admin.api.ClusterAnswers.Combined;
import io.quorate.admin.api.ConsistencyAnswers.ConsistencyReport;
import io.quorate.admin.api.ConsistencyAnswers.Guarantee;
import io.quorate.admin.api.ConsistencyAnswers.StaleShare;
import io.quorate.admin.api.ConsistencyAnswers.TableConsistency;
import io.quorate.admin.api.Json;
import io.quorate.coordinator.internode.Verb;
import io.quorate.environment.Endpoint;
import io.quorate.environment.simulated.SimulatedClient;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.Envelope;
import io.quorate.protocol.Opcode;
import io.quorate.protocol.ProtocolVersion;
import io.quorate.protocol.QueryParameters;
import io.quorate.protocol.Request;
import io.quorate.protocol.RequestCodec;
import io.quorate.protocol.Response;
import io.quorate.protocol.ResponseCodec;
import io.quorate.protocol.types.ByteSink;
import io.quorate.simulation.cluster.SimulatedCluster;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * If this breaks, the reported share of stale reads is wrong. The clients here know the truth: a
 * read is stale if its value is older than one that was acknowledged before the read began.
 */
class StaleReadsTest {
  private static final int KEYS = 1_000;
  private static final int HEADER_BYTES = 9;

  private final Random random = new Random(1);
  private final int[] acknowledged = new int[KEYS];
  private final boolean[] isWritten = new boolean[KEYS];
  private final LostMessages messages = new LostMessages();
  private StoryCluster story;
  private int lastValue;
  private int reads;
  private int staleReads;

  private void start(double sampleProbability) {
    Consumer<SimulatedCluster> settings =
        nodes -> {
          nodes.settings().hintWindowMillis = HOURS.toMillis(1);
          nodes.filterMessaging(messages::filter);
          nodes.settings().hintBytesPerSecond = 8 << 10;
          nodes.settings().staleReadProbability = sampleProbability;
        };
    story = new StoryCluster(3, settings).withTable(3, "");
  }

  private String admin(String request, SimulatedHost host) {
    return AdminRequests.send(story.world, host, request, 30);
  }

  private TableConsistency report() throws IOException {
    story.runFor(3);
    Combined answer =
        Json.read(admin("GET /v1/cluster/consistency?table=k.t", story.first), Combined.class);
    assertThat(answer.missing()).isEmpty();
    return Json.convert(answer.result(), ConsistencyReport.class).tables().getFirst();
  }

  private void assertMeasureIsTrue(double leastTruth, double mostTruth) throws IOException {
    StaleShare measured = report().stale();
    double truth = (double) staleReads / reads;
    assertThat(truth).as("the true share").isBetween(leastTruth, mostTruth);
    assertThat(measured.samples()).isGreaterThan(400);
    assertThat(truth).as("%s", measured).isBetween(measured.low(), measured.high());
  }

  /** The last node misses a write of each row, and neither hints nor anti-entropy reach it. */
  private void missWrites() {
    admin("POST /v1/hints/delivery?paused=true", story.first);
    messages.lose((from, to, message) -> LostMessages.asks(message, Verb.SUM_RANGE));
    story.last.crash();
    story.runFor(20);
    Client writer = new Client(story.first);
    for (int key = 0; key < KEYS; key++) {
      int written = key;
      writer.write(key, QUORUM, () -> {});
      story.await(() -> !isWritten[written]);
    }
    story.start(story.last);
    story.runFor(5);
  }

  /** Each node gets up to 200 reads a second, and the writes of a third of the keys. */
  private void run(
      int seconds,
      ConsistencyLevel ofWrites,
      int writePauseMillis,
      int keys,
      ConsistencyLevel ofReads) {
    long endNanos = story.world.nowNanos() + SECONDS.toNanos(seconds);
    List<SimulatedHost> hosts = story.cluster.hosts();
    for (SimulatedHost host : hosts) {
      Client reader = new Client(host);
      repeat(5, endNanos, next -> reader.read(random.nextInt(keys), ofReads, next));
      Client writer = new Client(host);
      IntSupplier ownKey =
          () -> random.nextInt(keys / hosts.size()) * hosts.size() + hosts.indexOf(host);
      repeat(writePauseMillis, endNanos, next -> writer.write(ownKey.getAsInt(), ofWrites, next));
    }
    story.runFor(seconds + 1);
  }

  private void repeat(int pauseMillis, long endNanos, Consumer<Runnable> request) {
    if (story.world.nowNanos() < endNanos) {
      long pauseNanos = random.nextLong(MILLISECONDS.toNanos(2L * pauseMillis));
      request.accept(
          () -> story.world.after(pauseNanos, () -> repeat(pauseMillis, endNanos, request)));
    }
  }

  @Test
  @Tag("ci")
  void aCalmClusterHasHardlyAny() throws IOException {
    start(0.2);
    run(15, ONE, 10, 50, LOCAL_ONE);
    assertMeasureIsTrue(0, 0.005);
  }

  /** A missed write cannot be seen if it is overwritten before the sample arrives. */
  @Test
  @Tag("ci")
  void aReplicaThatGetsTheWritesOfHotRowsLateGivesALowerBound() throws IOException {
    start(0.2);
    story.world.links().delay(story.last.name(), MILLISECONDS.toNanos(100));
    run(10, ONE, 10, 50, LOCAL_ONE);
    double truth = (double) staleReads / reads;
    assertThat(truth).isGreaterThan(0.1);
    assertThat(report().stale().share()).isBetween(truth / 4, truth);
  }

  @Test
  @Tag("ci")
  void aReplicaThatHasMissedWritesIsNoticedButNotRepaired() throws IOException {
    start(0.2);
    missWrites();
    run(15, QUORUM, 1_000, KEYS, LOCAL_ONE);
    assertMeasureIsTrue(0.3, 0.36);
    assertThat(report().summary()).isEqualTo("not always: 2 + 1 = 3");
  }

  @Test
  @Tag("ci")
  void hintsEndTheStaleReads() throws IOException {
    start(0.2);
    missWrites();
    run(5, QUORUM, 1_000, KEYS, LOCAL_ONE);
    admin("POST /v1/hints/delivery?paused=false", story.first);
    run(15, QUORUM, 1_000, KEYS, LOCAL_ONE);
    assertMeasureIsTrue(0.05, 0.28);
    run(30, QUORUM, 1_000, KEYS, LOCAL_ONE);
    StaleShare now = report().staleNow();
    assertThat(now.samples()).isPositive();
    assertThat(now.stale()).isZero();
  }

  @Test
  @Tag("ci")
  void aTableAtQuorumHasNone() throws IOException {
    start(0.2);
    missWrites();
    run(5, QUORUM, 10, KEYS, QUORUM);
    TableConsistency table = report();
    assertThat(staleReads).isZero();
    assertThat(table.verdict()).isEqualTo(Guarantee.ALWAYS);
    assertThat(table.stale().samples()).isZero();
    assertThat(table.reads().getFirst().requests()).isEqualTo(reads);
  }

  @Test
  void aTransactionDoesNotWriteTheTablesThatItOnlyReads() throws IOException {
    start(0);
    story.run("CREATE TABLE k.other (k int PRIMARY KEY, v int)");
    story.runFor(1);
    new Client(story.first)
        .await(
            """
            BEGIN TRANSACTION
              LET found = (SELECT v FROM k.t WHERE k = 1);
              UPDATE k.other SET v = 1 WHERE k = 1;
            COMMIT TRANSACTION
            """,
            QUORUM);
    assertThat(report().verdict()).isEqualTo(Guarantee.NO_WRITES);
  }

  /** The client's answer is small, because its replica lacks the row. */
  @Test
  @Tag("ci")
  void aSampleFetchesNoLargeRow() {
    start(1);
    story.run("CREATE TABLE k.sets (k int PRIMARY KEY, s set<blob>)");
    story.runFor(1);
    messages.lose((from, to, message) ->
        LostMessages.asks(message, Verb.SUM_RANGE, Verb.HINT)
            || (to.equals(story.last.name()) && LostMessages.asks(message, Verb.MUTATION)));
    Client writer = new Client(story.first);
    byte[] element = new byte[10_000];
    for (int i = 0; i < 50; i++) {
      random.nextBytes(element);
      writer.await(
          "UPDATE k.sets SET s = s + {0x" + ByteBufUtil.hexDump(element) + "} WHERE k = 1", QUORUM);
    }
    int[] largestBytes = {0};
    messages.lose((from, to, message) -> {
      largestBytes[0] = Math.max(largestBytes[0], message.readableBytes());
      return LostMessages.asks(message, Verb.SUM_RANGE, Verb.HINT);
    });
    new Client(story.last).await("SELECT * FROM k.sets WHERE k = 1", ONE);
    story.runFor(1);
    assertThat(largestBytes[0]).isBetween(element.length, 100_000);
  }

  @Test
  @Tag("ci")
  void theSamplesCanBeSwitchedOff() throws IOException {
    start(0);
    run(2, ONE, 10, KEYS, ONE);
    assertThat(report().stale().samples()).isZero();
  }

  /** A connection to the CQL port, with one request at a time. */
  private final class Client {
    private final ByteBuf received = Unpooled.buffer();
    private final SimulatedClient.Stream stream;
    private Consumer<Response> waiting = _ -> {};

    Client(SimulatedHost host) {
      stream =
          Objects.requireNonNull(
              SimulatedClient.connect(
                  story.world, new Endpoint(host.name(), 9042), this::receive, () -> {}));
      List<Response> ready = new ArrayList<>();
      send(new Request.Startup(Map.of(Request.Startup.CQL_VERSION, "3.0.0")), ready::add);
      story.await(() -> !ready.isEmpty());
    }

    void write(int key, ConsistencyLevel level, Runnable then) {
      int value = ++lastValue;
      isWritten[key] = true;
      query(
          "UPDATE k.t SET v = " + value + " WHERE k = " + key,
          level,
          _ -> {
            acknowledged[key] = value;
            isWritten[key] = false;
            then.run();
          });
    }

    void read(int key, ConsistencyLevel level, Runnable then) {
      int least = acknowledged[key];
      query(
          "SELECT v FROM k.t WHERE k = " + key,
          level,
          response -> {
            Response.Rows rows = (Response.Rows) response;
            int value =
                rows.rowCount() == 0 ? 0 : ByteBuffer.wrap(rows.rows()).getInt(Integer.BYTES);
            reads++;
            staleReads += value < least ? 1 : 0;
            then.run();
          });
    }

    void await(String cql, ConsistencyLevel level) {
      List<Response> answers = new ArrayList<>();
      query(cql, level, answers::add);
      story.await(() -> !answers.isEmpty());
    }

    private void query(String cql, ConsistencyLevel level, Consumer<Response> answer) {
      send(new Request.Query(cql, QueryParameters.of(level)), answer);
    }

    private void send(Request request, Consumer<Response> answer) {
      ByteSink sink = new ByteSink();
      RequestCodec.encode(request, ProtocolVersion.V4, sink);
      byte[] body = sink.toByteArray();
      waiting = answer;
      ByteBuf frame = Unpooled.buffer().writeByte(4).writeByte(0).writeShort(1);
      stream.write(frame.writeByte(request.opcode().code()).writeInt(body.length).writeBytes(body));
    }

    private void receive(ByteBuf bytes) {
      received.writeBytes(bytes);
      bytes.release();
      int length = received.readableBytes() - HEADER_BYTES;
      if (length >= 0 && length == received.getInt(HEADER_BYTES - Integer.BYTES)) {
        byte[] body = ByteBufUtil.getBytes(received, HEADER_BYTES, length);
        Opcode opcode =
            List.of(Opcode.values()).stream()
                .filter(each -> each.code() == received.getByte(4))
                .findFirst()
                .orElseThrow();
        Response response =
            ResponseCodec.decode(
                new Envelope(ProtocolVersion.V4, received.getByte(1), 1, opcode, body), null);
        received.clear();
        assertThat(response).isNotInstanceOf(Response.Failure.class);
        waiting.accept(response);
      }
    }
  }
}
