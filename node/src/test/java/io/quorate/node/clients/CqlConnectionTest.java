package io.quorate.node.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.quorate.coordinator.tracing.Tracing;
import io.quorate.cql.request.Guardrails;
import io.quorate.cql.request.RequestKind;
import io.quorate.cql.request.ResponseReceiver;
import io.quorate.cql.system.ClientAddresses;
import io.quorate.environment.Clock;
import io.quorate.environment.Endpoint;
import io.quorate.environment.MemoryBudget;
import io.quorate.environment.Network;
import io.quorate.environment.Shard;
import io.quorate.environment.Shards;
import io.quorate.environment.Timer;
import io.quorate.environment.TlsMode;
import io.quorate.environment.WorkloadId;
import io.quorate.environment.simulated.SimulatedClient;
import io.quorate.environment.simulated.SimulatedWorld;
import io.quorate.node.RawClient;
import io.quorate.node.config.Machine;
import io.quorate.node.config.RequestLimits;
import io.quorate.protocol.Compression;
import io.quorate.protocol.ConditionalMark;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.FrameEncoder;
import io.quorate.protocol.Md5;
import io.quorate.protocol.ProtocolVersion;
import io.quorate.protocol.QueryParameters;
import io.quorate.protocol.Request;
import io.quorate.protocol.Response;
import io.quorate.protocol.ResultMetadata;
import io.quorate.protocol.SchemaChange;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** If this breaks, a client with many requests delays the other clients of its shard. */
class CqlConnectionTest {
  private static final int TURN_MESSAGES = 256;
  private static final Endpoint ENDPOINT = new Endpoint("10.0.0.1", 9042);

  private final ByteBuf written = Unpooled.buffer();
  private boolean isClosed;
  private final Queue<Runnable> afterBatch = new ArrayDeque<>();
  private final Queue<Runnable> afterInput = new ArrayDeque<>();
  private final Queue<ResponseReceiver> unanswered = new ArrayDeque<>();
  private final ShardStats stats = new ShardStats();
  private long nowNanos;
  private final Clock clock =
      new Clock() {
        @Override
        public long nanos() {
          return nowNanos;
        }

        @Override
        public long wallMicros() {
          return 0;
        }
      };
  private final RequestTracer tracer =
      new RequestTracer(new Tracing(new UUID(1, 1), 1, clock, () -> 0));
  private MemoryBudget budget = new MemoryBudget(1L << 30);
  private final List<RuntimeException> reported = new ArrayList<>();
  private final List<Runnable> scheduled = new ArrayList<>();
  private final Shard shard = new OnlyShard();
  private final Shards shards = new Shards(List.of(shard), clock);
  private boolean reading = true;

  private CqlConnection open(CqlServer.Session session) {
    return openWith(new Admission.Anonymous(session));
  }

  private CqlConnection openWith(Admission admission) {
    return new CqlConnection(
        new OpenConnection(shard),
        clock,
        shards.turns(shard),
        new LoadShedder(clock, List.of(shard), List.of(stats)).of(shard),
        stats,
        tracer,
        new SlowQueryLog(shards, 0),
        admission,
        budget.open(),
        new RequestLimits(1 << 30, 1 << 20, 1_000, 2, 60_000, 15_000, Guardrails.DEFAULT),
        () -> new Response.Supported(Map.of()),
        closed -> {});
  }

  private void runAfterBatch() {
    afterBatch.addAll(afterInput);
    afterInput.clear();
    for (int count = afterBatch.size(); count > 0; count--) {
      afterBatch.remove().run();
    }
  }

  @Test
  void answersDoNotStartAnotherTurnOfTheConnection() throws IOException {
    CqlConnection connection = open((request, answer) -> unanswered.add(answer));
    connection.received(queries(3 * TURN_MESSAGES - 1, "SELECT 1"));
    int started = unanswered.size();
    assertThat(started).isLessThanOrEqualTo(TURN_MESSAGES);

    for (int i = 0; i < 10; i++) {
      unanswered.remove().accept(Response.VoidResult.INSTANCE);
    }
    assertThat(unanswered).as("others come first").hasSize(started - 10);

    int turns = 0;
    while (unanswered.size() < 3 * TURN_MESSAGES - 1 - 10) {
      int before = unanswered.size();
      runAfterBatch();
      assertThat(unanswered.size() - before).isBetween(1, TURN_MESSAGES);
      turns++;
    }
    assertThat(turns).isEqualTo(2);
  }

  @Test
  void receivedRequestsAreExecutedAfterTheClientHasClosed() throws IOException {
    int count = 6_000;
    CqlConnection connection = open((request, answer) -> unanswered.add(answer));
    connection.received(queries(count, "INSERT"));
    connection.unsent(5 << 20);
    connection.closed();
    int executed = 0;
    for (runAfterBatch(); !unanswered.isEmpty(); runAfterBatch()) {
      unanswered.remove().accept(Response.VoidResult.INSTANCE);
      executed++;
    }
    assertThat(executed).isEqualTo(count);
    assertThat(budget.usedBytes()).isZero();
  }

  @Test
  void onlyARequestThatCanFitIsToldToTryAgain() throws IOException {
    budget = new MemoryBudget(1 << 20);
    CqlConnection connection = open((request, answer) -> unanswered.add(answer));
    receiveInParts(connection, 600_000);
    assertThat(written.toString(StandardCharsets.UTF_8))
        .contains("even while it is idle")
        .doesNotContain("Try again");

    MemoryBudget.Account others = budget.open();
    others.change(500_000);
    receiveInParts(connection, 500_000);
    assertThat(written.toString(StandardCharsets.UTF_8)).contains("Try again");

    others.change(-500_000);
    receiveInParts(connection, 500_000);
    assertThat(unanswered).hasSize(1);
  }

  private void receiveInParts(CqlConnection connection, int bytes) throws IOException {
    ByteBuf query = queries(1, "q".repeat(bytes));
    while (query.isReadable()) {
      connection.received(query.readSlice(Math.min(16 << 10, query.readableBytes())));
      runAfterBatch();
    }
  }

  @Test
  void aStatementInLatin1IsRefused() throws IOException {
    CqlConnection connection = open((request, answer) -> unanswered.add(answer));
    connection.received(queries(1, "INSERT 'Müller \uFFFD'"));
    byte[] query = RawClient.queryBody("INSERT 'Müller'".getBytes(StandardCharsets.ISO_8859_1));
    connection.received(Unpooled.wrappedBuffer(RawClient.frame(4, 2, RawClient.QUERY, query)));
    runAfterBatch();
    assertThat(unanswered).hasSize(1);
    assertThat(written.toString(StandardCharsets.UTF_8))
        .contains("Cannot decode string as UTF8: byte 0xFC at offset 9");
    assertThat(isClosed).isFalse();
  }

  @Test
  void aConnectionIsNotReadWhenManyOfItsMessagesWait() throws IOException {
    CqlConnection connection = open((request, answer) -> unanswered.add(answer));
    connection.received(queries(1_000, "q"));
    assertThat(reading).isTrue();
    connection.received(queries(20_000, "q"));
    assertThat(reading).isFalse();
  }

  @Test
  void runningRequestsAreListedAndOnlyReadsAreCancelled() throws IOException {
    CqlConnection connection = open((request, answer) -> unanswered.add(answer));
    connection.received(queries(4, "SELECT 1"));
    List<ResponseReceiver> requests = List.copyOf(unanswered);
    assertThat(connection.running()).extracting(UnderWay::id).hasSize(4).doesNotHaveDuplicates();
    requests.get(0).begins(RequestKind.READ, ConsistencyLevel.ONE);
    requests.get(1).begins(RequestKind.WRITE, ConsistencyLevel.ONE);
    requests.get(2).begins(RequestKind.CONDITIONAL, ConsistencyLevel.SERIAL);
    connection.running().forEach(UnderWay::cancel);
    assertThat(requests)
        .extracting(ResponseReceiver::isCancelled)
        .containsExactly(true, false, false, false);

    for (int next : List.of(1, 3, 0, 2)) {
      requests.get(next).accept(Response.VoidResult.INSTANCE);
      unanswered.remove(requests.get(next));
      assertThat(List.copyOf(unanswered)).isEqualTo(connection.running().reversed());
    }
    assertThat(
            stats
                .requests(RequestKind.READ, ConsistencyLevel.ONE)
                .errors(RequestStats.ERRORS.indexOf("invalid")))
        .as("the read fails although it has completed")
        .isOne();
  }

  /** A shard reads no socket while it has tasks, so the next turn must not be a task. */
  @Test
  void theNextTurnWaitsUntilTheShardHasReadItsSockets() throws IOException {
    open((request, answer) -> unanswered.add(answer))
        .received(queries(3 * TURN_MESSAGES - 1, "SELECT 1"));
    int started = unanswered.size();
    while (!afterBatch.isEmpty()) {
      afterBatch.remove().run();
    }
    assertThat(unanswered).hasSize(started);
  }

  @Test
  void furtherInputDoesNotStartAnotherTurn() throws IOException {
    CqlConnection connection = open((request, answer) -> unanswered.add(answer));
    connection.received(queries(TURN_MESSAGES - 1, "SELECT 1"));
    assertThat(unanswered).hasSize(TURN_MESSAGES - 1);
    assertThat(reading).as("all that came has begun").isTrue();
    byte[] query = RawClient.queryBody("SELECT 1".getBytes(StandardCharsets.UTF_8));
    connection.received(
        Unpooled.wrappedBuffer(RawClient.frame(4, TURN_MESSAGES, RawClient.QUERY, query)));
    assertThat(unanswered).hasSize(TURN_MESSAGES - 1);
    runAfterBatch();
    assertThat(unanswered).hasSize(TURN_MESSAGES);
    assertThat(reading).isTrue();
  }

  /** Otherwise the node would look fast in the metrics while its clients wait. */
  @Test
  void theDurationOfARequestBeginsWhenItIsReceived() throws IOException {
    CqlConnection connection =
        open((request, answer) -> answer.accept(Response.VoidResult.INSTANCE));
    connection.received(queries(2 * TURN_MESSAGES - 1, "SELECT 1"));
    assertThat(stats.otherRequests().sumNanos()).as("those of the first turn").isZero();
    long waitNanos = 3_000_000;
    nowNanos += waitNanos;
    while (!afterBatch.isEmpty()) {
      runAfterBatch();
    }
    assertThat(stats.otherRequests().sumNanos()).isEqualTo(TURN_MESSAGES * waitNanos);
  }

  /** A compressed segment of some hundred bytes can contain thousands of requests. */
  @Test
  void aConnectionWithMoreRequestsThanStreamsIsClosed() throws IOException {
    CqlConnection connection = open((request, answer) -> unanswered.add(answer));
    connection.received(queries(30_000, "q"));
    assertThat(isClosed).isFalse();
    connection.received(queries(10_000, "q"));
    assertThat(isClosed).isTrue();
  }

  /** Otherwise connections of strangers that send nothing would take the place of clients. */
  @Test
  void aConnectionIsClosedUnlessItSendsStartupInTime() throws IOException {
    CqlConnection started = open((request, answer) -> unanswered.add(answer));
    started.received(queries(0, ""));
    List.copyOf(scheduled).forEach(Runnable::run);
    assertThat(isClosed).isFalse();
    CqlConnection asking = open((request, answer) -> unanswered.add(answer));
    asking.received(Unpooled.wrappedBuffer(RawClient.frame(4, 0, RawClient.OPTIONS, new byte[0])));
    List.copyOf(scheduled).forEach(Runnable::run);
    assertThat(isClosed).isTrue();
  }

  /** Otherwise anyone who reaches the port could exhaust the memory of the node. */
  @Test
  void connectionsBeyondTheLimitAreClosed() throws IOException {
    SimulatedWorld world = new SimulatedWorld(1);
    CqlServer server = listen(world, 2);
    List<Integer> closed = new ArrayList<>();
    List<SimulatedClient.Stream> clients = new ArrayList<>();
    for (int i = 0; i < 5; i++) {
      int client = i;
      clients.add(
          SimulatedClient.connect(world, ENDPOINT, ByteBuf::release, () -> closed.add(client)));
      if (client < 2) {
        byte[] startup = RawClient.frame(4, 0, RawClient.STARTUP, RawClient.startupBody());
        clients.getLast().write(Unpooled.wrappedBuffer(startup));
      }
      world.runFor(TimeUnit.SECONDS.toNanos(1));
      if (client == 2) {
        assertThat(closed).containsExactly(2);
        clients.getFirst().close();
      }
    }
    assertThat(closed)
        .as("the last one took the place of the one without STARTUP")
        .containsExactly(2, 3);
    assertThat(server.connectionCount()).isEqualTo(2);
  }

  /** A client that has just started on a busy machine needs much more than ten seconds. */
  @Test
  void halfOfTheConnectionsMayWaitAMinuteForTheirStartup() throws IOException {
    SimulatedWorld world = new SimulatedWorld(1);
    listen(world, 40);
    List<Integer> closed = new ArrayList<>();
    for (int i = 0; i < 21; i++) {
      int client = i;
      SimulatedClient.connect(world, ENDPOINT, ByteBuf::release, () -> closed.add(client));
      world.runFor(TimeUnit.MILLISECONDS.toNanos(100));
    }
    world.runFor(TimeUnit.SECONDS.toNanos(57));
    assertThat(closed).containsExactly(0);
    world.runFor(TimeUnit.SECONDS.toNanos(5));
    assertThat(closed).hasSize(21);
  }

  private CqlServer listen(SimulatedWorld world, int maxConnections) throws IOException {
    long startupMillis = new Machine(1 << 30, 4L << 30, 2).requestLimits(2).startupMillis();
    CqlServer server =
        new CqlServer(
            world.addHost(ENDPOINT.host(), 1).boot(),
            "test",
            () -> null,
            new UUID(0, 1),
            (connection, memory, addresses) ->
                new Admission.Anonymous((request, answer) -> unanswered.add(answer)),
            () -> 0,
            () -> false,
            budget,
            new RequestLimits(
                1 << 20, 1 << 20, 1_000, maxConnections, startupMillis, 15_000, Guardrails.DEFAULT),
            tracer,
            new SlowQueryLog(shards, 0));
    server.listen(List.of(new CqlServer.Port(ENDPOINT, ClientAddresses.BROADCAST)), TlsMode.OFF);
    return server;
  }

  /** Otherwise the request would keep its memory, and its client would wait forever. */
  @Test
  void aRequestThatFailsUnexpectedlyIsAnsweredAndTheConnectionStaysUsable() throws IOException {
    RuntimeException bug = new IllegalStateException("on purpose");
    CqlConnection connection =
        open((request, answer) -> {
          throw bug;
        });
    connection.received(queries(2 * TURN_MESSAGES, "SELECT '" + "x".repeat(20_000) + "'"));
    while (!afterBatch.isEmpty()) {
      runAfterBatch();
    }
    assertThat(reported).hasSize(2 * TURN_MESSAGES).containsOnly(bug);
    assertThat(connection.isIdle()).isTrue();
    assertThat(reading).isTrue();
    assertThat(budget.usedBytes()).isZero();
  }

  /** A driver that does not know the mark could reject the message. */
  @Test
  void conditionalStatementsAreMarkedForDriversThatAskForIt() throws IOException {
    assertThat(flagsOfConditionalStatement()).isZero();
    assertThat(flagsOfConditionalStatement(ConditionalMark.OPTION)).isEqualTo(Integer.MIN_VALUE);
  }

  private int flagsOfConditionalStatement(String... options) throws IOException {
    Response prepared =
        new Response.Prepared(
            new Md5(1, 2), ResultMetadata.EMPTY, List.of(), ResultMetadata.EMPTY, true);
    CqlConnection connection = open((request, answer) -> answer.accept(prepared));
    byte[] query = RawClient.queryBody("SELECT 1".getBytes(StandardCharsets.UTF_8));
    connection.received(
        Unpooled.wrappedBuffer(
            RawClient.frame(4, 0, RawClient.STARTUP, RawClient.startupBody(options)),
            RawClient.frame(4, 1, RawClient.QUERY, query)));
    written.clear();
    runAfterBatch();
    int headerBytes = 9;
    written.skipBytes(headerBytes); // READY
    written.skipBytes(headerBytes + Integer.BYTES + Short.BYTES + 2 * Long.BYTES);
    return written.readInt();
  }

  @Test
  void aStrangerCannotPileUpMessages() throws IOException {
    ByteBuf input = Unpooled.buffer();
    for (int i = 0; i < 4 * TURN_MESSAGES; i++) {
      input.writeBytes(RawClient.frame(4, i, RawClient.OPTIONS, new byte[0]));
    }
    openWith(new Stranger()).received(input);
    assertThat(isClosed).isTrue();
  }

  @Test
  void aStrangerCannotMakeTheNodeHoldALargeSegment() throws IOException {
    CqlConnection connection = openWith(new Stranger());
    connection.received(
        Unpooled.wrappedBuffer(RawClient.frame(5, 0, RawClient.STARTUP, RawClient.startupBody())));
    assertThat(isClosed).isFalse();

    FrameEncoder encoder = new FrameEncoder();
    encoder.useSegments();
    encoder.add(ProtocolVersion.V5, 1, new Request.AuthResponse(new byte[100_000]), false);
    ByteBuf segment = Unpooled.buffer();
    encoder.flush(segment);
    connection.received(segment.slice(0, segment.readableBytes() - 1));
    assertThat(isClosed).isTrue();
  }

  @Test
  void compressedMessagesOfManyConnectionsCannotFillTheHeap() {
    budget = new MemoryBudget(8 << 20);
    FrameEncoder encoder = new FrameEncoder();
    Map<String, String> options =
        Map.of(Request.Startup.CQL_VERSION, "3.0.0", Request.Startup.COMPRESSION, "lz4");
    encoder.add(ProtocolVersion.V4, 0, new Request.Startup(options), false);
    ByteBuf input = Unpooled.buffer();
    encoder.flush(input);
    encoder.useCompression(Compression.lz4());
    Request query = new Request.Query(" ".repeat(8_000), QueryParameters.of(ConsistencyLevel.ONE));
    for (int stream = 1; stream < 1_000; stream++) {
      encoder.add(ProtocolVersion.V4, stream, query, false);
    }
    encoder.flush(input);
    assertThat(input.readableBytes()).isLessThan(100_000);

    open((request, answer) -> unanswered.add(answer)).received(input.duplicate());
    assertThat(isClosed).as("one such connection is tolerated").isFalse();
    for (int i = 0; i < 20; i++) {
      open((request, answer) -> unanswered.add(answer)).received(input.duplicate());
    }
    assertThat(budget.usedBytes()).isLessThan(17 << 20);
  }

  /** The admission of a client that never logs in. */
  private static final class Stranger implements Admission {
    @Override
    public Response start(Runnable end) {
      return new Response.Authenticate("password");
    }

    @Override
    public void logIn(byte @Nullable [] token, Consumer<Response> answer) {}

    @Override
    public CqlServer.@Nullable Session session() {
      return null;
    }

    @Override
    public String role() {
      return "";
    }

    @Override
    public void rolesChanged() {}

    @Override
    public void closed() {}
  }

  private static ByteBuf queries(int count, String text) throws IOException {
    ByteBuf input = Unpooled.buffer();
    input.writeBytes(RawClient.frame(4, 0, RawClient.STARTUP, RawClient.startupBody()));
    byte[] query = RawClient.queryBody(text.getBytes(StandardCharsets.UTF_8));
    for (int i = 1; i <= count; i++) {
      input.writeBytes(RawClient.frame(4, i, RawClient.QUERY, query));
    }
    return input;
  }

  private final class OpenConnection implements Network.Connection {
    private final Shard shard;

    OpenConnection(Shard shard) {
      this.shard = shard;
    }

    @Override
    public Shard shard() {
      return shard;
    }

    @Override
    public InetSocketAddress remote() {
      return new InetSocketAddress(0);
    }

    @Override
    public void write(ByteBuf bytes) {
      written.writeBytes(bytes);
      bytes.release();
    }

    @Override
    public void setReading(boolean now) {
      reading = now;
    }

    @Override
    public void close() {
      isClosed = true;
    }
  }

  private final class OnlyShard implements Shard {
    @Override
    public int index() {
      return 0;
    }

    @Override
    public boolean isCurrent() {
      return true;
    }

    @Override
    public void execute(Runnable task) {
      try {
        task.run();
      } catch (RuntimeException e) {
        reported.add(e);
      }
    }

    @Override
    public Timer schedule(long delayNanos, Runnable task) {
      Collection<Runnable> timers = delayNanos == 0 ? afterInput : scheduled;
      timers.add(task);
      return () -> timers.remove(task);
    }

    @Override
    public void afterCurrentBatch(Runnable task) {
      afterBatch.add(task);
    }
  }

  @Test
  void aClientThatReadsNoEventsIsDisconnected() throws IOException {
    CqlConnection connection = open((request, answer) -> unanswered.add(answer));
    connection.received(queries(0, ""));
    byte[] types = "\0\1\0\rSCHEMA_CHANGE".getBytes(StandardCharsets.UTF_8);
    connection.received(Unpooled.wrappedBuffer(RawClient.frame(4, 1, 0x0B, types)));
    Response.Event event =
        new Response.SchemaEvent(
            new SchemaChange(SchemaChange.Change.CREATED, SchemaChange.Target.KEYSPACE, "k", ""));
    for (boolean reads : List.of(true, false)) {
      for (int i = 0; i < 30_000; i++) {
        connection.unsent(reads ? 0 : i + 1);
        connection.tell(event);
      }
      assertThat(isClosed).isEqualTo(!reads);
    }
  }

  private final class RoleSession implements CqlServer.Session {
    private WorkloadId workload;
    int requests;
    boolean isAbandoned;

    RoleSession(int role) {
      workload = WorkloadId.ofRole(new UUID(0, role));
    }

    @Override
    public void process(Request request, ResponseReceiver answer) {
      requests++;
      nowNanos += 10_000;
    }

    @Override
    public WorkloadId workload() {
      return workload;
    }

    @Override
    public void declareBatch() {
      workload = workload.asBatch();
    }

    @Override
    public void abandonReads() {
      isAbandoned = true;
    }
  }

  @Test
  void moreConnectionsGiveARoleNoLargerShare() throws IOException {
    RoleSession web = new RoleSession(1);
    RoleSession greedy = new RoleSession(2);
    for (int i = 0; i < 10; i++) {
      CqlConnection connection = open(i == 0 ? web : greedy);
      connection.received(queries(0, ""));
      connection.received(queries(1_000, "SELECT 1"));
    }
    web.requests = 0;
    greedy.requests = 0;
    for (int round = 0; round < 30; round++) {
      runAfterBatch();
    }
    assertThat(web.requests)
        .isGreaterThan(100)
        .isBetween(greedy.requests - 20, greedy.requests + 20);

    int before = greedy.requests;
    nowNanos += 600_000_000;
    runAfterBatch();
    assertThat(greedy.requests).as("its backlog waits, and is not refused").isGreaterThan(before);
  }

  @Test
  void theSessionLearnsOfBatchWorkAndOfTheEnd() throws IOException {
    RoleSession session = new RoleSession(1);
    CqlConnection connection = open(session);
    FrameEncoder encoder = new FrameEncoder();
    encoder.add(
        ProtocolVersion.V4,
        0,
        new Request.Startup(Map.of("CQL_VERSION", "3.0.0", "QUORATE_WORKLOAD", "batch")),
        false);
    ByteBuf startup = Unpooled.buffer();
    encoder.flush(startup);
    connection.received(startup);
    assertThat(session.workload().isBatch()).isTrue();
    connection.received(queries(1, "SELECT 1"));
    connection.closed();
    assertThat(session.isAbandoned).isTrue();
  }
}
