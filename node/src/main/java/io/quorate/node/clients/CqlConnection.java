package io.quorate.node.clients;

import static io.quorate.node.clients.WaitingMessages.isHeartbeat;
import static io.quorate.node.config.RequestLimits.SMALL_BYTES;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import io.quorate.coordinator.request.RequestFailure;
import io.quorate.coordinator.tracing.Trace;
import io.quorate.environment.Clock;
import io.quorate.environment.MemoryBudget;
import io.quorate.environment.Network.Connection;
import io.quorate.environment.Network.Handler;
import io.quorate.environment.Shard;
import io.quorate.environment.ShardTurns;
import io.quorate.environment.WorkloadId;
import io.quorate.node.config.RequestLimits;
import io.quorate.protocol.CustomPayload;
import io.quorate.protocol.Envelope;
import io.quorate.protocol.ErrorCode;
import io.quorate.protocol.ErrorDetails;
import io.quorate.protocol.ForeignIdException;
import io.quorate.protocol.FrameDecoder;
import io.quorate.protocol.FrameEncoder;
import io.quorate.protocol.FrameException;
import io.quorate.protocol.ProtocolException;
import io.quorate.protocol.ProtocolVersion;
import io.quorate.protocol.Request;
import io.quorate.protocol.RequestCodec;
import io.quorate.protocol.Response;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The connection of one client. After the {@link Handshake}, it passes requests to the processor,
 * each with its {@link UnderWay}, and writes the responses of a batch of requests together. Owned
 * by its shard.
 *
 * <p>The memory of a connection is limited by its {@link MemoryBudget.Account}. It includes the
 * bytes of requests in progress, and of responses that the client has not read. At the limit the
 * connection starts no request and reads nothing until responses have been sent. Requests that
 * cannot wait are refused as overloaded: messages that exceed the free memory, and rows for which
 * there is no memory left.
 *
 * <p>The connections of a shard take <i>turns</i>, so that a client with many requests does not
 * delay the others. A turn ends after 256 messages or 1 ms, or with the turn of the role ({@link
 * ShardTurns}). The remaining messages wait for the next turn, which begins after the other
 * connections have had theirs.
 *
 * <p>While the node is overloaded, messages also wait at the entrance of the {@link LoadShedder}.
 * Both kinds of waiting end in refusals if the excess lasts ({@link WaitingMessages}).
 *
 * <p>When the client closes the connection, its waiting messages still run, under the same limits.
 * Only reads are abandoned. When this node closes the connection, the waiting messages are dropped.
 *
 * <p>The socket is not read while one of these conditions holds:
 *
 * <pre>
 * condition                 ends when
 * messages wait for memory  a new turn has started them
 * it has read far ahead     the same
 * responses are unsent      the client has read enough of them
 * a request was refused     the pause that the LoadShedder sets is over
 * </pre>
 */
final class CqlConnection implements Handler {
  private static final Logger log = LoggerFactory.getLogger(CqlConnection.class);

  /** Limit of requests in progress, from which the connection is not read. */
  private static final int MAX_IN_FLIGHT = 4_096;

  /** Limit of unread response bytes, from which no further request is started. */
  private static final int MAX_UNSENT_BYTES = 4 << 20;

  private static final int MAX_UNSENT_EVENTS = 20_000;

  /** Estimated size of a response before there was any. */
  private static final int FIRST_ANSWER_BYTES = 64 << 10;

  /**
   * Limit of the memory of a connection before its login, which needs far less. Also the limit of
   * every connection while the node's budget is overdrawn.
   */
  static final int HARMLESS_BYTES = 2 * SMALL_BYTES;

  private static final int TURN_MESSAGES = 256;

  private static final long TURN_NANOS = 1_000_000;

  /** The time is checked after this number of messages, and after each large one. */
  private static final int MESSAGES_BETWEEN_LOOKS = 16;

  private static final int QUICK_MESSAGE_BYTES = 256;

  // The services of the shard that UnderWay and WaitingMessages use, too.
  final Clock clock;
  final LoadShedder.OfShard shedder;
  final ShardStats stats;
  final RequestTracer tracer;
  final SlowQueryLog slowQueries;

  /** See {@link RequestLimits#queueMillis}. */
  final long queueNanos;

  private final Connection connection;
  private final ShardTurns turns;
  private final Handshake handshake;
  private final Admission admission;
  private final MemoryBudget.Account memory;
  private final ConnectionListener listener;
  private final FrameDecoder decoder;
  private final FrameDecoder.Handler messages = new Messages();
  private final FrameEncoder encoder = new FrameEncoder();
  private final Set<Response.Event.Type> registered = EnumSet.noneOf(Response.Event.Type.class);
  private final Runnable flush = this::flush;
  private final Runnable nextTurn = this::nextTurn;
  private final WaitingMessages waiting;

  /** Null until the client has sent a valid STARTUP. */
  private @Nullable ProtocolVersion version;

  /** Null until the client has been admitted. */
  private CqlServer.@Nullable Session session;

  private boolean flushScheduled;

  /** True once nothing is received or sent. Messages may still wait. */
  private boolean closed;

  /** True once the connection is closed, and no message waits. */
  private boolean hasEnded;

  /** True while the socket is not read. Changed only by {@link #readOrPause}. */
  private boolean isPaused;

  /** True during {@link #nextTurn}, which an immediate answer would otherwise enter again. */
  private boolean isStartingWaiting;

  /**
   * True until a heartbeat of the latest input has passed the waiting messages. A driver closes a
   * connection whose heartbeat gets no answer.
   */
  private boolean mayOvertake;

  private int inFlight;

  /** The head of the list of requests in progress. */
  private @Nullable UnderWay newest;

  /** Number of requests so far. */
  private long requests;

  /** {@link #requests} at the last call of {@link #wasQuiet}. */
  private long requestsBefore;

  /** Memory of requests in progress. */
  private long requestBytes;

  private long unsentBytes;

  /** Number of events since the client has last read all that was sent to it. */
  private int unsentEvents;

  /**
   * Estimated size of the responses to requests in progress. Follows larger responses at once, and
   * smaller ones slowly.
   */
  private long answerBytes = FIRST_ANSWER_BYTES;

  /** The part of the memory in use that {@link #memory} accounts for. */
  private long notedBytes;

  /** Memory limit of this connection at the beginning of its turn. */
  private long limitBytes;

  /** The time at which the last bytes were received. */
  private long receivedNanos;

  private long turnBeganNanos;
  private int turnMessages;

  /** True between two turns. Then {@link #nextTurn} is scheduled. */
  private boolean isTurnOver;

  /**
   * @param supported the answer to a request for the options of this node
   */
  CqlConnection(
      Connection connection,
      Clock clock,
      ShardTurns turns,
      LoadShedder.OfShard shedder,
      ShardStats stats,
      RequestTracer tracer,
      SlowQueryLog slowQueries,
      Admission admission,
      MemoryBudget.Account memory,
      RequestLimits limits,
      Supplier<Response.Supported> supported,
      ConnectionListener listener) {
    this.connection = connection;
    this.clock = clock;
    this.turns = turns;
    this.shedder = shedder;
    this.stats = stats;
    this.tracer = tracer;
    this.slowQueries = slowQueries;
    this.admission = admission;
    this.memory = memory;
    this.decoder = new FrameDecoder(FrameDecoder.Receives.REQUESTS, limits.maxFrameBytes());
    this.listener = listener;
    this.queueNanos = TimeUnit.MILLISECONDS.toNanos(limits.queueMillis());
    this.waiting = new WaitingMessages(this, memory);
    this.handshake =
        new Handshake(this, connection, encoder, decoder, admission, limits, supported, listener);
  }

  /** Returns whether the client has sent STARTUP, and has logged in if it must. */
  boolean isAdmitted() {
    return session != null;
  }

  void rolesChanged() {
    admission.rolesChanged();
  }

  @Override
  public void received(ByteBuf bytes) {
    if (closed) {
      bytes.skipBytes(bytes.readableBytes());
      return;
    }
    receivedNanos = clock.nanos();
    mayOvertake = true;
    if (!isTurnOver) {
      beginTurn(receivedNanos);
      if (!turns.mayRun(workload())) {
        endTurn();
      }
    }
    WorkloadId outer = turns.switchTo(workload());
    try {
      decoder.decode(bytes, messages);
    } catch (FrameException e) {
      log.debug("closing {}: {}", connection.remote(), e.getMessage());
      encoder.add(e);
      flush();
      close();
    } finally {
      turns.switchTo(outer);
    }
    checkMemory();
  }

  /** A login is work of the node. */
  private WorkloadId workload() {
    return session == null ? WorkloadId.NODE : session.workload();
  }

  /**
   * Records the memory after input. Small messages are never refused, and a few compressed bytes
   * can become thousands of them. So closing the connection is the last resort.
   */
  private void checkMemory() {
    if (!closed && heldBytes() > HARMLESS_BYTES && (!isAdmitted() || memory.isBudgetOverdrawn())) {
      log.debug("closing {}: it holds {} bytes", connection.remote(), heldBytes());
      close();
    }
    noteMemory();
  }

  private final class Messages implements FrameDecoder.Handler {
    @Override
    public void envelope(Envelope envelope) {
      if (closed) {
        return; // the rest of the bytes that were received before
      }
      if (waiting.size() == WaitingMessages.MAX) {
        log.debug("closing {}: too many requests at once", connection.remote());
        close();
      } else if (waiting.isEmpty() && mayHandle(envelope)) {
        handle(envelope, receivedNanos);
        handled(envelope);
      } else if (mayOvertake && isHeartbeat(envelope) && session != null && mayStart()) {
        mayOvertake = false;
        handle(envelope, receivedNanos);
      } else {
        waiting.add(envelope, receivedNanos);
        if (waiting.size() == 1) {
          waiting.waitOrRefuse(workload(), isTurnOver, unsentBytes == 0);
        }
        readOrPause();
        checkMemory();
      }
    }

    @Override
    public boolean mayHold(int bytes) {
      return bytes <= SMALL_BYTES || (isAdmitted() && heldBytes() + bytes <= limitBytes);
    }

    @Override
    public void skipped(ProtocolVersion spoken, int stream, long neededBytes) {
      String what = "a request of this size";
      Response.Failure why;
      if (!isAdmitted()) {
        why =
            new Response.Failure(
                ErrorCode.PROTOCOL_ERROR,
                "Before the login, a request can have at most " + SMALL_BYTES + " bytes");
      } else if (neededBytes > memory.mostBytes()) {
        String advice = "Send smaller values and batches";
        why = RequestFailure.neverFits(what, neededBytes, memory, advice).response();
      } else {
        why = UnderWay.overloaded(what);
      }
      refuse(spoken, stream, why);
    }
  }

  private void beginTurn(long nowNanos) {
    limitBytes = memory.limitBytes();
    turnBeganNanos = nowNanos;
    turnMessages = 0;
    isTurnOver = false;
  }

  /**
   * Ends this connection's turn when it has reached a limit. The next turn follows those of the
   * other connections.
   */
  private void handled(Envelope envelope) {
    turnMessages++;
    boolean looks =
        turnMessages % MESSAGES_BETWEEN_LOOKS == 0 || envelope.body().length > QUICK_MESSAGE_BYTES;
    if (turns.isOver()
        || (looks
            && (turnMessages >= TURN_MESSAGES || clock.nanos() - turnBeganNanos > TURN_NANOS))) {
      endTurn();
    }
  }

  private void endTurn() {
    if (!isTurnOver) {
      isTurnOver = true;
      turns.later(workload(), nextTurn);
    }
  }

  /**
   * Continues after a wait for memory, unless the connection or its role has to wait for a turn.
   */
  private void resume() {
    if (isTurnOver || isStartingWaiting || waiting.awaitsEntrance()) {
      return;
    }
    if (turns.mayRun(workload())) {
      turns.run(workload(), nextTurn);
    } else {
      endTurn();
    }
  }

  private void handle(Envelope envelope, long sinceNanos) {
    if (version != null && version != envelope.version()) {
      handshake.rejectVersion(envelope, version);
      return;
    }
    Request request;
    try {
      request = RequestCodec.decode(envelope);
    } catch (ForeignIdException e) {
      respond(envelope, e.response());
      return;
    } catch (ProtocolException e) {
      reject(envelope, String.valueOf(e.getMessage()));
      return;
    }
    if (session == null || Handshake.isStep(request)) {
      if (!closed) {
        handshake.handle(envelope, request);
      }
    } else if (request instanceof Request.Register register) {
      registered.addAll(register.types());
      respond(envelope, new Response.Ready());
    } else {
      process(envelope, request, session, sinceNanos);
    }
  }

  /** Answers a request that violates the protocol. The connection stays open. */
  void reject(Envelope request, String why) {
    respond(request, new Response.Failure(ErrorCode.PROTOCOL_ERROR, why));
  }

  /** Fixes the version of all further messages. */
  void speak(ProtocolVersion spoken) {
    version = spoken;
  }

  /** Takes the result of a step of the login: a session, or null if the client has none. */
  void admit(CqlServer.@Nullable Session admitted) {
    session = admitted;
  }

  /** Returns whether a message may begin, if no other one waits before it. */
  private boolean mayHandle(Envelope next) {
    return !isTurnOver
        && !waiting.awaitsEntrance()
        && mayStart()
        && (session == null || isHeartbeat(next) || !shedder.entrance(workload()).isClosed());
  }

  /** Answers a waiting message during a lasting excess. */
  void shed(WaitingMessages.Received message, Response refusal) {
    Envelope envelope = message.envelope();
    if (isHeartbeat(envelope)) {
      handle(envelope, message.nanos());
    } else {
      requests++;
      refuse(envelope.version(), envelope.stream(), refusal);
    }
  }

  /** Continues with the waiting messages. Returns false if its role has to wait for a turn. */
  boolean entranceOpened() {
    boolean hasTurn = hasEnded || turns.mayRun(workload());
    resume();
    return hasTurn;
  }

  /**
   * Returns whether there is memory for another response. One message is always accepted when no
   * other request is in progress, so that each connection makes progress.
   */
  private boolean mayStart() {
    if (inFlight == 0 && unsentBytes == 0 && (closed || encoder.isEmpty())) {
      return true;
    }
    return inFlight < MAX_IN_FLIGHT
        && unsentBytes < MAX_UNSENT_BYTES
        && heldBytes() + (inFlight + 1) * answerBytes <= limitBytes;
  }

  private void process(
      Envelope envelope, Request request, CqlServer.Session admitted, long sinceNanos) {
    requests++;
    LoadShedder.OfShard.Entrance entrance = shedder.entrance(admitted.workload());
    entrance.started(1);
    inFlight++;
    Trace trace = tracer.begin(envelope, request, connection.remote(), sinceNanos);
    if (trace != null) {
      admission.own(trace);
    }
    UnderWay underWay =
        new UnderWay(this, envelope, request, trace, entrance, sinceNanos, turnBeganNanos);
    requestBytes += underWay.bytes();
    underWay.link(newest);
    newest = underWay;
    underWay.start(admitted);
  }

  /** Answers a request that was not started. */
  private void refuse(ProtocolVersion spoken, int stream, Response refusal) {
    stats.otherRequests().answered(0, refusal);
    respond(spoken, stream, refusal);
  }

  /** Adds the plan of a request to the memory of this connection, unless that is full. */
  boolean holdPlan(long planBytes) {
    if (memory.isFull()) {
      return false;
    }
    requestBytes += planBytes;
    noteMemory();
    return true;
  }

  /** Ends a request in progress. */
  void answered(UnderWay request, Response response) {
    inFlight--;
    requestBytes -= request.bytes();
    newest = request.unlink(newest);
    if (response instanceof Response.Prepared prepared && !handshake.wantsMarks()) {
      response = prepared.unmarked();
    }
    int rowsBytes = response instanceof Response.Rows rows ? rows.rowsLength() : 0;
    answerBytes = Math.max(rowsBytes, answerBytes + (rowsBytes - answerBytes) / 8);
    boolean lacksMemory =
        response instanceof Response.Failure failure
            && failure.details() == ErrorDetails.Reason.NO_MEMORY;
    if (rowsBytes > SMALL_BYTES && heldBytes() + rowsBytes > memory.limitBytes()) {
      response = request.withoutRows(rowsBytes, memory);
      lacksMemory = true;
    }
    if (lacksMemory) {
      // More requests were started than there is memory for.
      answerBytes = Math.min(2 * answerBytes, limitBytes);
    }
    request.finish(response, lacksMemory);
    if (rowsBytes > SMALL_BYTES) {
      noteMemory();
    }
    if (isPaused || !waiting.isEmpty()) {
      resume();
    }
  }

  /** Handles waiting messages while there is memory. Resumes reading when none is left. */
  private void nextTurn() {
    isStartingWaiting = true;
    beginTurn(clock.nanos());
    while (!waiting.isEmpty() && mayHandle(waiting.first())) {
      WaitingMessages.Received next = waiting.take();
      handle(next.envelope(), next.nanos());
      handled(next.envelope());
    }
    waiting.waitOrRefuse(workload(), isTurnOver, unsentBytes == 0);
    isStartingWaiting = false;
    readOrPause();
    endIfDone();
  }

  void readOrPause() {
    boolean pause = waiting.wantsNoMore() || unsentBytes > Math.min(MAX_UNSENT_BYTES, limitBytes);
    if (pause != isPaused && !closed) {
      isPaused = pause;
      connection.setReading(!pause);
    }
  }

  private long heldBytes() {
    return requestBytes
        + waiting.bytes()
        + encoder.pendingBytes()
        + unsentBytes
        + decoder.heldBytes();
  }

  private void noteMemory() {
    long held = closed ? requestBytes + waiting.bytes() + unsentBytes : heldBytes();
    if (held != notedBytes && (held == 0 || Math.abs(held - notedBytes) > SMALL_BYTES)) {
      memory.change(held - notedBytes);
      notedBytes = held;
    }
  }

  void respond(Envelope request, Response response) {
    respond(request.version(), request.stream(), response);
  }

  void respond(ProtocolVersion spoken, int stream, Response response) {
    respond(spoken, stream, response, null, response.warnings(), null);
  }

  /**
   * @param traceId id of the trace that the client has asked for; otherwise null
   * @param payload custom payload; null if there is none
   */
  void respond(
      ProtocolVersion spoken,
      int stream,
      Response response,
      @Nullable UUID traceId,
      List<String> warnings,
      @Nullable CustomPayload payload) {
    if (closed) {
      noteMemory();
      return;
    }
    if (response instanceof Response.Failure failure
        && failure.details() instanceof ErrorDetails.Reason
        && !handshake.wantsReasons()) {
      response = new Response.Failure(failure.code(), failure.message());
    }
    try {
      encoder.add(spoken, stream, response, traceId, warnings, payload);
    } catch (ProtocolException e) {
      encoder.add(
          spoken,
          stream,
          new Response.Failure(ErrorCode.SERVER_ERROR, String.valueOf(e.getMessage())));
    }
    if (!flushScheduled) {
      flushScheduled = true;
      connection.shard().afterCurrentBatch(flush);
    }
  }

  private void flush() {
    flushScheduled = false;
    if (!closed && !encoder.isEmpty()) {
      int bytes = encoder.pendingBytes();
      // With room for the headers and checksums of the segments.
      ByteBuf out = PooledByteBufAllocator.DEFAULT.ioBuffer(bytes + bytes / 512 + 64);
      encoder.flush(out);
      connection.write(out);
      if ((isPaused || !waiting.isEmpty()) && !isTurnOver) {
        connection.shard().afterCurrentBatch(this::resume);
      }
    }
    noteMemory();
  }

  @Override
  public void unsent(long bytes) {
    if (bytes != unsentBytes) {
      unsentBytes = bytes;
      unsentEvents = bytes == 0 ? 0 : unsentEvents;
      noteMemory();
      resume();
    }
  }

  /** Sends an event if the client has registered for its type. */
  void tell(Response.Event event) {
    if (version != null && registered.contains(event.type())) {
      if (unsentBytes > 0 && ++unsentEvents > MAX_UNSENT_EVENTS) {
        log.debug("closing {}: it does not read its events", connection.remote());
        close();
      } else {
        respond(version, -1, event);
      }
    }
  }

  /** Describes this connection for administrators. */
  ConnectedClient describe() {
    return handshake.describe(version, requests, inFlight, waiting.size());
  }

  ClientIdentity identity() {
    return handshake.identity();
  }

  CqlServer.@Nullable Session session() {
    return session;
  }

  long turnBeganNanos() {
    return turnBeganNanos;
  }

  /** Returns whether the connection starts no further request until one has ended. */
  boolean isFull() {
    return !mayStart();
  }

  /** Runs a task in a later turn of the client's role. */
  void submit(Runnable task) {
    turns.submit(workload(), task);
  }

  boolean isClosed() {
    return closed;
  }

  Shard shard() {
    return connection.shard();
  }

  InetSocketAddress remote() {
    return connection.remote();
  }

  /** Returns the requests in progress. */
  List<UnderWay> running() {
    List<UnderWay> running = new ArrayList<>(inFlight);
    for (UnderWay each = newest; each != null; each = each.older()) {
      running.add(each);
    }
    return running;
  }

  boolean isIdle() {
    return inFlight == 0 && waiting.isEmpty();
  }

  /** Returns whether no request is in progress, and none has arrived since the last call. */
  boolean wasQuiet() {
    boolean quiet = isIdle() && requests == requestsBefore;
    requestsBefore = requests;
    return quiet;
  }

  /** Sends the queued responses, then closes the connection. */
  void end() {
    flush();
    close();
  }

  private void close() {
    if (!closed) {
      connection.close();
    }
    waiting.clear();
    takeNoMore();
  }

  private void takeNoMore() {
    if (!closed) {
      closed = true;
      handshake.cancelTimeout();
      if (session == null) {
        waiting.clear();
      } else if (!isIdle()) {
        session.abandonReads();
      }
    }
    endIfDone();
  }

  /** While messages wait, the connection counts towards the limits of the node and of its role. */
  private void endIfDone() {
    if (closed && !hasEnded && waiting.isEmpty()) {
      hasEnded = true;
      admission.closed();
      listener.closed(this);
      noteMemory();
    }
  }

  @Override
  public void closed() {
    takeNoMore();
    unsentBytes = 0;
    noteMemory();
    if (!waiting.isEmpty()) {
      resume();
    }
  }
}
