package io.quorate.coordinator.internode;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.util.collection.LongObjectHashMap;
import io.quorate.environment.Answer;
import io.quorate.environment.Backoff;
import io.quorate.environment.Clock;
import io.quorate.environment.Done;
import io.quorate.environment.Endpoint;
import io.quorate.environment.Environment;
import io.quorate.environment.LogLimit;
import io.quorate.environment.Messaging;
import io.quorate.environment.Randomness;
import io.quorate.environment.Shard;
import io.quorate.environment.Shards;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Requests and responses between nodes, on top of unreliable messaging.
 *
 * <pre>
 *   request  := 1 u8 | verb u8   | request id i64 | epoch i64 | milliseconds left u32 | payload
 *   response := 2 u8 | status u8 | request id i64 | epoch i64 | payload
 *   one way  := 3 u8 | verb u8   | payload
 * </pre>
 *
 * <p>Payloads are untrusted, so messages are processed in two steps. First a {@link Decoder} turns
 * the payload into a value; any exception that it throws, even a violated invariant, means that the
 * payload is malformed, and the message is refused. Then the handler gets the value; its exceptions
 * are bugs of this node. Therefore a decoder has to create the final value, whose constructor
 * validates it.
 *
 * <p>From unknown addresses only gossip is accepted. Otherwise anybody could make this node send
 * rows to any address.
 *
 * <p>Every request has a deadline, after which its {@link Pending} expires and a late response is
 * dropped. An answer counts only if it comes from the node that was asked: see {@link
 * #isFromAnother}. The lowest byte of a request ID is the shard that waits for the response. Epochs
 * are the sender's metadata epoch. Safe for use from every shard; pending requests are owned by
 * their shard.
 */
public final class Internode {
  private static final Logger log = LoggerFactory.getLogger(Internode.class);
  private static final int REQUEST = 1;
  private static final int RESPONSE = 2;
  private static final int ONE_WAY = 3;
  private static final int ONE_WAY_HEADER_BYTES = 2;
  private static final int REQUEST_HEADER_BYTES = 22;
  private static final int RESPONSE_HEADER_BYTES = 18;
  private static final int USUAL_PAYLOAD_BYTES = 448;
  private static final int SHARD_BITS = 8;
  private static final long SPECULATION_TICK_NANOS = 2_000_000;

  /** Upper limit of the deadline in a request, whatever its sender states. */
  private static final long MAX_MILLIS_LEFT = 600_000;

  /** The decoder of a message without a payload. */
  public static final Decoder<Done> EMPTY = payload -> Done.DONE;

  /** The result of a request. */
  public enum Status {
    OK(0),
    /** The request failed; the payload has the reason. */
    FAILED(1),
    /** The node is overloaded; nothing was done. */
    OVERLOADED(2),
    /** The sender's metadata are outdated for this request; nothing was done. */
    STALE_EPOCH(3),
    /** The node does not own the requested range; nothing was done. */
    NOT_OWNER(4);

    private static final Status[] BY_CODE = values();

    private final int code;

    Status(int code) {
      this.code = code;
    }
  }

  /** A request that waits for its response. */
  public abstract static class Pending extends TimeoutWheel.Entry {
    private @Nullable Lane lane;
    private @Nullable Endpoint to;
    private long id;
    private long sentNanos;

    /** Returns when the request was sent, by the clock of this node. */
    public final long sentNanos() {
      return sentNanos;
    }

    /**
     * Handles the response. If it is malformed, the method is called again with a failure, so it
     * must decode the payload before any other effect.
     *
     * @param payload valid during the call only
     */
    public abstract void responded(Status status, ByteBuf payload) throws MalformedPayload;

    /** Called when there was no response before the deadline. */
    public abstract void expired();

    @Override
    public final void timedOut() {
      if (lane != null && lane.waiting.remove(id) != null) {
        expired();
      }
    }
  }

  /** Decodes a payload, which is valid during the call only. Has no side effects. */
  public interface Decoder<T> {
    T decode(ByteBuf payload);
  }

  /** A payload that could not be decoded. The message has the reason. */
  public static final class MalformedPayload extends Exception {
    private static final long serialVersionUID = 1;

    MalformedPayload(RuntimeException cause) {
      super("malformed message: " + cause.getMessage(), cause, false, false);
    }
  }

  public static <T> T decode(ByteBuf payload, Decoder<T> decoder) throws MalformedPayload {
    try {
      return decoder.decode(payload);
    } catch (RuntimeException e) {
      throw new MalformedPayload(e);
    }
  }

  /** Handles the requests of one verb. Called on any shard. */
  public interface RequestHandler<T> {
    void handle(Endpoint from, long epoch, long deadlineNanos, T request, Reply reply);
  }

  /** Handles messages without a response. */
  public interface OneWayHandler<T> {
    void handle(Endpoint from, T message);
  }

  private record RequestRoute<T>(Decoder<T> decoder, RequestHandler<T> handler) {
    void receive(Endpoint from, long epoch, long deadlineNanos, ByteBuf payload, Reply reply)
        throws MalformedPayload {
      T request = Internode.decode(payload, decoder);
      handler.handle(from, epoch, deadlineNanos, request, reply);
    }
  }

  private record OneWayRoute<T>(Decoder<T> decoder, OneWayHandler<T> handler) {
    void receive(Endpoint from, ByteBuf payload) throws MalformedPayload {
      T message = Internode.decode(payload, decoder);
      handler.handle(from, message);
    }
  }

  private static final class Lane {
    final TimeoutWheel timeouts;
    final TimeoutWheel speculations;
    final ResponseTimes readTimes = new ResponseTimes();
    final SlowReplicas slowReplicas = new SlowReplicas();
    final LongObjectHashMap<Pending> waiting = new LongObjectHashMap<>();
    final int shard;

    /** Begins at random, so that no late response to an earlier life of this node fits. */
    long nextId;

    Lane(Environment environment, Shard shard) {
      this.timeouts = new TimeoutWheel(environment.clock(), shard);
      this.speculations = new TimeoutWheel(environment.clock(), shard, SPECULATION_TICK_NANOS);
      this.shard = shard.index();
      this.nextId = environment.random().nextLong();
    }
  }

  private final Clock clock;
  private final Randomness random;
  private final Shards shards;
  private final Messaging messaging;
  private final LongSupplier epoch;
  private final List<Lane> lanes = new ArrayList<>();
  private final AtomicLong newestRefusalEpoch = new AtomicLong();
  private final RequestSenders senders = new RequestSenders();
  private final LogLimit logLimit;
  private final Map<Verb, RequestRoute<?>> requestRoutes = new EnumMap<>(Verb.class);
  private final Map<Verb, OneWayRoute<?>> oneWayRoutes = new EnumMap<>(Verb.class);
  private final Predicate<Endpoint> known;
  private final Predicate<Endpoint> nodes;

  /**
   * @param epoch returns this node's metadata epoch, which is part of every message
   * @param known returns whether an address is known; from other addresses only gossip is accepted
   * @param nodes returns whether an address belongs to a node in the metadata
   */
  public Internode(
      Environment environment,
      LongSupplier epoch,
      Predicate<Endpoint> known,
      Predicate<Endpoint> nodes) {
    this.known = known;
    this.nodes = nodes;
    this.clock = environment.clock();
    this.random = environment.random();
    this.shards = environment.shards();
    this.messaging = environment.messaging();
    this.epoch = epoch;
    this.logLimit = new LogLimit(clock);
    for (Shard shard : shards.all()) {
      lanes.add(new Lane(environment, shard));
    }
  }

  /** Registers the handler of a request. To be called before the messaging starts. */
  public <T> void onRequest(Verb verb, Decoder<T> decoder, RequestHandler<T> handler) {
    requestRoutes.put(verb, new RequestRoute<>(decoder, handler));
  }

  /** Registers the handler of a one-way message. To be called before the messaging starts. */
  public <T> void onOneWay(Verb verb, Decoder<T> decoder, OneWayHandler<T> handler) {
    oneWayRoutes.put(verb, new OneWayRoute<>(decoder, handler));
  }

  /** Returns the timer of the current shard for waits of a few milliseconds. */
  public TimeoutWheel speculations() {
    return lane().speculations;
  }

  /** Returns the response times of other nodes for reads of the current shard. */
  public ResponseTimes readTimes() {
    return lane().readTimes;
  }

  /** Returns the replicas that are slow, as the current shard has measured them. */
  public SlowReplicas slowReplicas() {
    return lane().slowReplicas;
  }

  /** Returns the timeouts of the current shard. */
  public TimeoutWheel timeouts() {
    return lane().timeouts;
  }

  /** Returns new pauses for a request that is repeated after refusals. */
  public Backoff backoff() {
    return Backoff.afterRefusal(random);
  }

  /** Returns whether an address belongs to a node in the metadata. */
  boolean isNode(Endpoint address) {
    return nodes.test(address);
  }

  /** Returns this node's metadata epoch. */
  public long epoch() {
    return epoch.getAsLong();
  }

  /**
   * Records that a replica, perhaps this node itself, has refused a request of this node as
   * outdated.
   */
  public void refusedAsStale(long replicaEpoch) {
    newestRefusalEpoch.accumulateAndGet(replicaEpoch, Math::max);
  }

  /**
   * Returns the newest epoch with which a request of this node was refused as outdated; 0 if there
   * was none.
   */
  public long newestRefusalEpoch() {
    return newestRefusalEpoch.get();
  }

  /** Returns the addresses from which requests have arrived. */
  public RequestSenders senders() {
    return senders;
  }

  private Lane lane() {
    return lanes.get(shards.currentOrFirst().index());
  }

  /**
   * Returns a buffer with the header of a request. Append the payload, then call {@link #send}.
   *
   * @param to the node that will answer
   * @param plannedEpoch epoch of the metadata with which the request was planned
   */
  public ByteBuf request(
      Endpoint to,
      Verb verb,
      int payloadBytes,
      Pending pending,
      long deadlineNanos,
      long plannedEpoch) {
    Lane lane = lane();
    long id = lane.nextId++ << SHARD_BITS | lane.shard;
    lane.waiting.put(id, pending);
    pending.lane = lane;
    pending.to = to;
    pending.id = id;
    lane.timeouts.enter(pending, deadlineNanos);
    pending.sentNanos = clock.nanos();
    long millisLeft =
        Math.clamp((deadlineNanos - pending.sentNanos) / 1_000_000, 1, Integer.MAX_VALUE);
    return PooledByteBufAllocator.DEFAULT
        .ioBuffer(REQUEST_HEADER_BYTES + payloadBytes)
        .writeByte(REQUEST)
        .writeByte(verb.code())
        .writeLong(id)
        .writeLong(plannedEpoch)
        .writeInt((int) millisLeft);
  }

  public void send(Endpoint to, ByteBuf message) {
    messaging.send(to, message);
  }

  /**
   * Sends a request. Called on a shard, which also gets the answer. Reads and writes of clients use
   * {@link #request} instead, which needs fewer objects.
   *
   * @param payload writes the payload, before this method returns
   * @param plannedEpoch epoch of the metadata with which the request was planned
   * @param answer gets the response, or the reason why there is none
   */
  public <T> void ask(
      Endpoint to,
      Verb verb,
      Consumer<ByteBuf> payload,
      long plannedEpoch,
      long deadlineNanos,
      Decoder<T> decoder,
      Answer<T, ReplicaRefusal> answer) {
    ByteBuf request =
        request(
            to,
            verb,
            USUAL_PAYLOAD_BYTES,
            new Question<>(decoder, answer),
            deadlineNanos,
            plannedEpoch);
    payload.accept(request);
    send(to, request);
  }

  /** Sends a request without a payload, with the present epoch. */
  public <T> void ask(
      Endpoint to,
      Verb verb,
      long deadlineNanos,
      Decoder<T> decoder,
      Answer<T, ReplicaRefusal> answer) {
    ask(to, verb, payload -> {}, epoch(), deadlineNanos, decoder, answer);
  }

  private static final class Question<T> extends Pending {
    private final Decoder<T> decoder;
    private final Answer<T, ReplicaRefusal> answer;

    Question(Decoder<T> decoder, Answer<T, ReplicaRefusal> answer) {
      this.decoder = decoder;
      this.answer = answer;
    }

    @Override
    public void responded(Status status, ByteBuf payload) throws MalformedPayload {
      switch (status) {
        case OK -> answer.succeeded(Internode.decode(payload, decoder));
        case FAILED -> refused(ReplicaRefusal.Kind.FAILED, payload);
        case OVERLOADED -> refused(ReplicaRefusal.Kind.OVERLOADED, payload);
        case STALE_EPOCH, NOT_OWNER -> refused(ReplicaRefusal.Kind.STALE, payload);
      }
    }

    private void refused(ReplicaRefusal.Kind kind, ByteBuf payload) {
      answer.failed(new ReplicaRefusal(kind, text(payload)));
    }

    @Override
    public void expired() {
      answer.failed(ReplicaRefusal.NO_ANSWER);
    }
  }

  /** Sends a message without waiting for a response. */
  public void sendOneWay(Endpoint to, Verb verb, byte[] payload) {
    messaging.send(
        to,
        PooledByteBufAllocator.DEFAULT
            .ioBuffer(2 + payload.length)
            .writeByte(ONE_WAY)
            .writeByte(verb.code())
            .writeBytes(payload));
  }

  /** Returns the receiver for the messaging service. */
  public Messaging.Receiver receiver() {
    return this::received;
  }

  private void received(Endpoint from, ByteBuf message) {
    int size = message.readableBytes();
    int kind = size < ONE_WAY_HEADER_BYTES ? 0 : message.getByte(message.readerIndex());
    if (!known.test(from) && !(kind == ONE_WAY && isGossip(message))) {
      if (logLimit.permits()) {
        log.warn("dropping a message from {}: no node of this cluster has this address", from);
      }
      return;
    }
    try {
      if (kind == REQUEST && size >= REQUEST_HEADER_BYTES) {
        receivedRequest(from, message.skipBytes(1));
      } else if (kind == RESPONSE && size >= RESPONSE_HEADER_BYTES) {
        receivedResponse(from, message.skipBytes(1));
      } else if (kind == ONE_WAY) {
        receivedOneWay(from, message.skipBytes(1));
      } else if (logLimit.permits()) {
        log.warn("dropping an invalid message of {} bytes and kind {} from {}", size, kind, from);
      }
    } catch (MalformedPayload e) {
      if (logLimit.permits()) {
        log.warn("dropping a message from {}: {}", from, e.getMessage());
      }
    }
  }

  private static boolean isGossip(ByteBuf message) {
    return message.getByte(message.readerIndex() + 1) == Verb.GOSSIP.code();
  }

  private void receivedOneWay(Endpoint from, ByteBuf message) throws MalformedPayload {
    int code = message.readByte();
    Verb verb = Verb.of(code);
    OneWayRoute<?> route = verb == null ? null : oneWayRoutes.get(verb);
    if (route == null) {
      log.debug("dropping a message from {} with the unknown verb {}", from, code);
    } else {
      route.receive(from, message);
    }
  }

  private void receivedRequest(Endpoint from, ByteBuf message) {
    int code = message.readByte();
    long id = message.readLong();
    long senderEpoch = message.readLong();
    long millisLeft = Math.min(message.readUnsignedInt(), MAX_MILLIS_LEFT);
    long deadlineNanos = clock.nanos() + millisLeft * 1_000_000;
    Reply reply = new Reply(from, id, message.readableBytes());
    Verb verb = Verb.of(code);
    RequestRoute<?> route = verb == null ? null : requestRoutes.get(verb);
    if (route == null) {
      reply.failed("verb " + code + " is unknown to this version");
      return;
    }
    senders.add(from);
    try {
      route.receive(from, senderEpoch, deadlineNanos, message, reply);
    } catch (MalformedPayload e) {
      if (logLimit.permits()) {
        log.warn("refusing a request from {}: {}", from, e.getMessage());
      }
      reply.failed(String.valueOf(e.getMessage()));
    }
  }

  private void receivedResponse(Endpoint from, ByteBuf message) {
    int code = message.readByte();
    long id = message.readLong();
    long responderEpoch = message.readLong();
    Status status =
        code >= 0 && code < Status.BY_CODE.length ? Status.BY_CODE[code] : Status.FAILED;
    if (status == Status.STALE_EPOCH || status == Status.NOT_OWNER) {
      refusedAsStale(responderEpoch);
    }
    int index = (int) (id & ((1 << SHARD_BITS) - 1));
    if (index >= lanes.size()) {
      return;
    }
    Shard waitingShard = shards.get(index);
    if (waitingShard.isCurrent()) {
      respond(lanes.get(index), from, id, status, message);
    } else {
      ByteBuf kept = message.retain();
      waitingShard.execute(() -> {
        try {
          respond(lanes.get(index), from, id, status, kept);
        } finally {
          kept.release();
        }
      });
    }
  }

  private void respond(Lane lane, Endpoint from, long id, Status status, ByteBuf payload) {
    Pending pending = lane.waiting.remove(id);
    if (pending != null && isFromAnother(from, pending)) {
      // It may have done what was asked. So this is not a refusal: the request has no answer yet.
      lane.waiting.put(id, pending);
      if (logLimit.permits()) {
        log.warn("dropping an answer of {}, which has the old address of {}", from, pending.to);
      }
    } else if (pending != null) {
      pending.leaveWheel();
      try {
        pending.responded(status, payload);
      } catch (MalformedPayload e) {
        refuse(pending, String.valueOf(e.getMessage()));
      }
    }
  }

  /**
   * Returns whether an answer comes from another node than the one that was asked. After a restart,
   * the host name of a node can lead to its old address for a while. Another node may have this
   * address now.
   *
   * <p>Example: a write at QUORUM asks A and B, and B has the old address of A. Then B stores the
   * row twice and answers twice, which must not count as two replicas.
   *
   * <p>An answer from an address that is not in the metadata counts, because the node may have
   * changed its own address.
   */
  private boolean isFromAnother(Endpoint from, Pending pending) {
    return !from.equals(pending.to) && nodes.test(from);
  }

  /** Reports a malformed response as a failure. */
  private static void refuse(Pending pending, String why) {
    try {
      pending.responded(
          Status.FAILED, Unpooled.wrappedBuffer(why.getBytes(StandardCharsets.UTF_8)));
    } catch (MalformedPayload e) {
      throw new IllegalStateException("the text of a refusal is not decoded", e);
    }
  }

  /** Sends the response to a request. Can be used once, from any shard. */
  public final class Reply {
    private final Endpoint to;
    private final long id;
    private final int requestBytes;

    Reply(Endpoint to, long id, int requestBytes) {
      this.to = to;
      this.id = id;
      this.requestBytes = requestBytes;
    }

    /** Returns the size of the request's payload. */
    public int requestBytes() {
      return requestBytes;
    }

    /**
     * Returns a buffer with the header of a response. Append the payload, then call {@link #send}.
     */
    public ByteBuf begin(Status status, int payloadBytes) {
      return PooledByteBufAllocator.DEFAULT
          .ioBuffer(RESPONSE_HEADER_BYTES + payloadBytes)
          .writeByte(RESPONSE)
          .writeByte(status.code)
          .writeLong(id)
          .writeLong(epoch.getAsLong());
    }

    public void send(ByteBuf response) {
      messaging.send(to, response);
    }

    /** Sends a response on which nobody waits. */
    public void sendLater(ByteBuf response) {
      messaging.sendLater(to, response);
    }

    public void ok() {
      send(begin(Status.OK, 0));
    }

    public void refused(Status status, String why) {
      byte[] text = why.getBytes(StandardCharsets.UTF_8);
      send(begin(status, text.length).writeBytes(text));
    }

    public void failed(String why) {
      refused(Status.FAILED, why);
    }
  }

  /** Returns the reason of a refusal. */
  public static String text(ByteBuf payload) {
    return payload.toString(StandardCharsets.UTF_8);
  }
}
