package io.quorate.coordinator.internode;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.util.collection.LongObjectHashMap;
import io.quorate.coordinator.health.Peers;
import io.quorate.coordinator.health.ResponseTimes;
import io.quorate.coordinator.health.SlowReplicas;
import io.quorate.environment.Backoff;
import io.quorate.environment.Callback;
import io.quorate.environment.Clock;
import io.quorate.environment.Done;
import io.quorate.environment.Endpoint;
import io.quorate.environment.Environment;
import io.quorate.environment.LogLimit;
import io.quorate.environment.Messaging;
import io.quorate.environment.Messaging.Traffic;
import io.quorate.environment.NodeAddress;
import io.quorate.environment.Randomness;
import io.quorate.environment.Shard;
import io.quorate.environment.ShardTurns;
import io.quorate.environment.Shards;
import io.quorate.environment.WorkloadId;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.ring.NodeInfo;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Requests and responses between nodes, on top of unreliable messaging.
 *
 * <pre>
 *   request  := 1 u8 | verb u8   | request id i64 | epoch i64 | milliseconds left u32
 *             | [workload i32] | payload
 *   response := 2 u8 | status u8 | request id i64 | epoch i64 | payload
 *   one way  := 3 u8 | verb u8   | payload
 *   to relay := 4 u8 | as a request up to its payload | count u8 | address* | payload
 *   relayed  := 5 u8 | as a request up to its payload | address of the first sender | payload
 *   address  := 0 u8 | host id uuid, or for any node at an address: length u8 | host | port u16
 * </pre>
 *
 * <p>A response with a status other than 0 is a {@link ReplicaRefusal}.
 *
 * <p>The highest bit of the milliseconds says that a {@link WorkloadId} follows. It is that of the
 * task which sends the request. The receiver serves the request in a turn of this workload. The
 * next bit marks a write as {@linkplain #urgent urgent}.
 *
 * <p>The next eight bits are the <em>allowed lag</em>: the number of epochs that the receiver may
 * lack, because they do not concern the table of the request ({@link TableEpochs}).
 *
 * <p>A request to several nodes of another data centre crosses the link once ({@link #relay}). One
 * of them passes it on, and all answer the first sender. Large messages to other data centres are
 * {@link PackedMessages}.
 *
 * <p>Payloads are untrusted, so messages are processed in two steps. First a {@link Decoder} turns
 * the payload into a value; any exception that it throws, even a violated invariant, means that the
 * payload is malformed, and the message is refused. Then the handler gets the value; its exceptions
 * are bugs of this node. Therefore a decoder has to create the final value, whose constructor
 * validates it.
 *
 * <p>From unknown senders only gossip is accepted. Otherwise anybody could make this node send rows
 * to any address. Requests are relayed only between nodes in the metadata.
 *
 * <p>Every request has a deadline, after which its {@link Pending} expires and a late response is
 * dropped. An answer counts only if it comes from the node that was asked: see {@link
 * #isFromAnother}. The lowest byte of a request ID is the shard that waits for the response, and
 * the highest bit marks background work. Epochs are the sender's metadata epoch. Safe for use from
 * every shard; pending requests are owned by their shard.
 */
public final class Internode {
  private static final Logger log = LoggerFactory.getLogger(Internode.class);
  private static final int REQUEST = 1;
  private static final int RESPONSE = 2;
  private static final int ONE_WAY = 3;
  private static final int TO_RELAY = 4;
  private static final int RELAYED = 5;
  private static final int OK = 0;
  private static final int ONE_WAY_HEADER_BYTES = 2;
  private static final int REQUEST_HEADER_BYTES = 22;
  private static final int RESPONSE_HEADER_BYTES = 18;
  private static final int USUAL_PAYLOAD_BYTES = 448;
  private static final int SHARD_BITS = 8;
  private static final long BACKGROUND_BIT = Long.MIN_VALUE;
  private static final int WORKLOAD_BIT = Integer.MIN_VALUE;
  private static final int URGENT_BIT = 1 << 30;
  private static final int LAG_SHIFT = 22;
  private static final int MAX_LAG = 0xFF;
  private static final int MILLIS_MASK = (1 << LAG_SHIFT) - 1;

  /** Beyond this memory of a shard, requests do not wait for a turn. That slows their senders. */
  private static final int MAX_DEFERRED_BYTES = 8 << 20;

  /** The memory of a decoded request, besides its payload. */
  private static final int DEFERRED_BYTES = 1 << 10;

  /** The most nodes that get one relayed request. */
  public static final int MAX_RELAYED = 16;

  /**
   * The most bytes that are unpacked for an address that is not in the metadata. This is enough for
   * a node to register its new address. Larger messages are lost until the metadata have the
   * address. The metadata arrive through Raft, whose messages are never packed.
   */
  private static final int MAX_UNPACKED_STRANGER_BYTES = 64 << 10;

  private static final long SPECULATION_TICK_NANOS = 2_000_000;

  /** Upper limit of the deadline in a request, whatever its sender states. */
  private static final long MAX_MILLIS_LEFT = 600_000;

  private static final long SLOW_BYTES_PER_SECOND = 32 << 10;

  private static final Endpoint NOWHERE = new Endpoint("0.0.0.0", 0);

  /** The decoder of a message without a payload. */
  public static final Decoder<Done> EMPTY = payload -> Done.DONE;

  /** A request that waits for its response. */
  public abstract static class Pending extends TimeoutWheel.Entry {
    private @Nullable Lane lane;
    private @Nullable NodeAddress to;
    private @Nullable RequestTimes times;
    private WorkloadId workload = WorkloadId.NODE;
    private long id;
    private long sentNanos;
    private boolean isOfJob;
    private @Nullable UUID table;

    /** Lets the request wait only for the epochs that concern a table. Returns this request. */
    public final Pending about(UUID tableId) {
      table = tableId;
      return this;
    }

    /** Returns whether the request has neither an answer nor has expired. */
    public final boolean isOpen() {
      return lane != null && lane.waiting.containsKey(id);
    }

    /**
     * Handles an answer. If it is malformed, {@link #failed} is called, so this method must decode
     * the payload before any other effect.
     *
     * @param payload valid during the call only
     */
    public abstract void answered(ByteBuf payload) throws MalformedPayload;

    /**
     * Handles a refusal, or {@link ReplicaRefusal#NO_ANSWER} at the deadline or {@link #nodeUp}.
     */
    public abstract void failed(ReplicaRefusal refusal);

    @Override
    public final void timedOut() {
      if (lane != null && lane.waiting.remove(id) != null) {
        if (lane.peers.isReachable(Objects.requireNonNull(to))) { // otherwise it was lost, not slow
          Objects.requireNonNull(times).expired(sentNanos, lane.clock.nanos());
        }
        failed(ReplicaRefusal.NO_ANSWER);
      }
    }
  }

  /** Decodes a payload, which is valid during the call only. Has no side effects. */
  public interface Decoder<T> {
    T decode(ByteBuf payload);
  }

  /** A payload that could not be decoded. The message has the reason. */
  public static final class MalformedPayload extends Exception {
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
    void handle(NodeAddress from, long epoch, long deadlineNanos, T request, Reply reply);
  }

  /** Handles messages without a response. */
  public interface OneWayHandler<T> {
    void handle(NodeAddress from, T message);
  }

  private record RequestRoute<T>(Decoder<T> decoder, RequestHandler<T> handler) {
    /** Decodes a request, and returns the task that serves it. */
    Runnable receive(NodeAddress from, long epoch, long deadlineNanos, ByteBuf payload, Reply reply)
        throws MalformedPayload {
      T request = Internode.decode(payload, decoder);
      return () -> handler.handle(from, epoch, deadlineNanos, request, reply);
    }
  }

  private record OneWayRoute<T>(Decoder<T> decoder, OneWayHandler<T> handler) {
    void receive(NodeAddress from, ByteBuf payload) throws MalformedPayload {
      T message = Internode.decode(payload, decoder);
      handler.handle(from, message);
    }
  }

  private static final class Lane {
    private static final int VERBS = Verb.values().length;
    private static final int MAX_TIMED_NODES = 4_096;

    final TimeoutWheel timeouts;
    final TimeoutWheel speculations;
    final ResponseTimes readTimes = new ResponseTimes();
    final SlowReplicas slowReplicas = new SlowReplicas(false);
    final SlowReplicas slowScanners = new SlowReplicas(true);
    final LongObjectHashMap<Pending> waiting = new LongObjectHashMap<>();
    final int shard;
    final Clock clock;
    final Peers peers;
    final ShardTurns turns;

    /** The memory that is left for requests which wait for a turn. */
    private long roomBytes;

    /** For each node, by verb. */
    private final Map<NodeAddress, @Nullable RequestTimes[]> clientTimes = new HashMap<>();

    /** The same for background work. Any shard may remove a node. */
    final Map<NodeAddress, @Nullable RequestTimes[]> backgroundTimes = new ConcurrentHashMap<>();

    /** Begins at random, so that no late response to an earlier life of this node fits. */
    long nextId;

    Lane(Environment environment, Shard shard, Peers peers) {
      this.peers = peers;
      this.timeouts = new TimeoutWheel(environment.clock(), shard);
      this.speculations = new TimeoutWheel(environment.clock(), shard, SPECULATION_TICK_NANOS);
      this.shard = shard.index();
      this.clock = environment.clock();
      this.nextId = environment.random().nextLong();
      this.turns = environment.shards().turns(shard);
      this.roomBytes = shard.scaled(MAX_DEFERRED_BYTES);
    }

    void serve(WorkloadId workload, int payloadBytes, long deadlineNanos, Runnable request) {
      long bytes = (long) DEFERRED_BYTES + payloadBytes;
      if (turns.mayRun(workload) || bytes > roomBytes) {
        turns.run(workload, request);
        return;
      }
      roomBytes -= bytes;
      turns.later(
          workload,
          () -> {
            roomBytes += bytes;
            if (clock.nanos() - deadlineNanos < 0) { // otherwise its sender takes it for lost
              request.run();
            }
          });
    }

    void endRequestsOfJobs(UUID hostId, long sentBeforeNanos) {
      for (Pending pending : List.copyOf(waiting.values())) {
        if (pending.isOfJob
            && hostId.equals(Objects.requireNonNull(pending.to).hostId())
            && pending.sentNanos - sentBeforeNanos < 0
            && waiting.remove(pending.id) != null) {
          pending.leaveWheel();
          pending.failed(ReplicaRefusal.NO_ANSWER);
        }
      }
    }

    @SuppressWarnings("EnumOrdinal")
    RequestTimes times(NodeAddress node, Verb verb, boolean isBackground) {
      Map<NodeAddress, @Nullable RequestTimes[]> times =
          isBackground ? backgroundTimes : clientTimes;
      @Nullable RequestTimes[] ofNode = times.get(node);
      if (ofNode == null) {
        if (times.size() >= MAX_TIMED_NODES) {
          times.clear(); // most of them have left the cluster
        }
        ofNode = new RequestTimes[VERBS];
        times.put(node, ofNode);
      }
      int index = verb.ordinal();
      RequestTimes found = ofNode[index];
      if (found == null) {
        found = new RequestTimes();
        ofNode[index] = found;
      }
      return found;
    }
  }

  private final Clock clock;
  private final Randomness random;
  private final Shards shards;
  private final Messaging messaging;
  private final Supplier<ClusterMetadata> metadata;
  private final Peers peers;
  private final List<Lane> lanes = new ArrayList<>();
  private final AtomicLong newestRefusalEpoch = new AtomicLong();
  private final TableEpochs tableEpochs = new TableEpochs();
  private final RequestSenders senders = new RequestSenders();
  private final LongAdder awaitedRequests = new LongAdder();
  private final LogLimit logLimit;
  private final Map<Verb, RequestRoute<?>> requestRoutes = new EnumMap<>(Verb.class);
  private final Map<Verb, OneWayRoute<?>> oneWayRoutes = new EnumMap<>(Verb.class);
  private final Predicate<NodeAddress> known;
  private final Predicate<NodeAddress> nodes;

  /**
   * @param hostId the ID of this node
   * @param metadata returns this node's metadata, whose epoch is part of every message
   * @param known returns whether an address is known; from other addresses only gossip is accepted
   * @param nodes returns whether an address belongs to a node in the metadata
   */
  public Internode(
      Environment environment,
      UUID hostId,
      Supplier<ClusterMetadata> metadata,
      Predicate<NodeAddress> known,
      Predicate<NodeAddress> nodes) {
    this.known = known;
    this.nodes = nodes;
    this.clock = environment.clock();
    this.random = environment.random();
    this.shards = environment.shards();
    this.messaging = environment.messaging();
    this.metadata = metadata;
    this.peers = new Peers(hostId, metadata);
    this.logLimit = new LogLimit(clock);
    for (Shard shard : shards.all()) {
      lanes.add(new Lane(environment, shard, peers));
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

  /** The same for scans and lookups, whose times cannot be compared with those of reads by key. */
  public SlowReplicas slowScanners() {
    return lane().slowScanners;
  }

  public TableEpochs tableEpochs() {
    return tableEpochs;
  }

  /** Returns the distance and the health of the other nodes. */
  public Peers peers() {
    return peers;
  }

  /**
   * Returns the time after which a request to a node counts as lost. It follows the times that the
   * current shard has measured for such requests, and those of the link and the node's disk.
   */
  public long timeoutNanos(NodeInfo node, Verb verb, long leastNanos) {
    return timeoutNanos(node, verb, false, leastNanos);
  }

  /** As {@link #timeoutNanos(NodeInfo, Verb, long)}, for {@link #askInBackground}. */
  public long backgroundTimeoutNanos(NodeInfo node, Verb verb, long leastNanos) {
    return timeoutNanos(node, verb, true, leastNanos);
  }

  /**
   * Returns the time that some bytes need on the slowest link that background work allows for. It
   * is added to the time limit of large messages, so that they are rarely sent twice.
   */
  public static long slowLinkNanos(long bytes) {
    return TimeUnit.SECONDS.toNanos(bytes) / SLOW_BYTES_PER_SECOND;
  }

  private long timeoutNanos(NodeInfo node, Verb verb, boolean isBackground, long leastNanos) {
    return lane()
        .times(node.address(), verb, isBackground)
        .timeout()
        .nanos(Math.max(leastNanos, 2 * peers.writeNanos(node)));
  }

  /**
   * Forgets the times of the background work at a node that is down or has restarted. A disk that
   * hung has raised the timeouts to minutes, and each lost request would hold its job up that long.
   */
  public void nodeDown(UUID hostId) {
    lanes.forEach(
        lane -> lane.backgroundTimes.keySet().removeIf(node -> hostId.equals(node.hostId())));
  }

  /**
   * Ends the open requests of {@link #askInBackground}, and those for checksums, to a node that is
   * up again. They are probably lost, and their time limits are up to minutes. Reads and writes
   * keep waiting, because their coordinations do not send them again.
   */
  public void nodeUp(UUID hostId) {
    long nowNanos = clock.nanos();
    for (Lane lane : lanes) {
      shards.get(lane.shard).execute(() -> lane.endRequestsOfJobs(hostId, nowNanos));
    }
  }

  /** Returns the usual response time of a node for the current shard; 0 while it is unknown. */
  public long usualNanos(NodeInfo node, Verb verb) {
    return lane().times(node.address(), verb, false).timeout().meanNanos();
  }

  /**
   * Returns whether the requests of the current shard to a node pile up, as on a congested link.
   *
   * @param limitNanos the wait that counts as too long, beyond the time of a write at that node
   */
  public boolean isBacklogged(NodeInfo node, Verb verb, long limitNanos) {
    return lane()
        .times(node.address(), verb, false)
        .isBacklogged(clock.nanos(), limitNanos + peers.writeNanos(node));
  }

  /** Returns the timeouts of the current shard. */
  public TimeoutWheel timeouts() {
    return lane().timeouts;
  }

  /** Returns new pauses for a request that is repeated after refusals. */
  public Backoff backoff() {
    return Backoff.afterRefusal(random);
  }

  /** Returns this node's metadata epoch. */
  public long epoch() {
    return metadata.get().epoch();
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

  /** Returns whether this node needs newer metadata, which it cannot store. */
  public boolean isLeftBehind() {
    return newestRefusalEpoch.get() > epoch() && peers.isSelfStalled();
  }

  /** Returns the number of received requests for which clients of other nodes have waited. */
  public long awaitedRequests() {
    return awaitedRequests.sum();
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
   * @param isBackground true for work on which no client waits, which is {@link Traffic#BULK}
   * @param plannedEpoch epoch of the metadata with which the request was planned
   */
  public ByteBuf request(
      NodeAddress to,
      Verb verb,
      int payloadBytes,
      Pending pending,
      long deadlineNanos,
      long plannedEpoch,
      boolean isBackground) {
    long id = register(to, verb, pending, deadlineNanos, isBackground);
    return header(
        REQUEST,
        verb.code(),
        id,
        pending.workload,
        plannedEpoch,
        allowedLag(pending, plannedEpoch),
        deadlineNanos,
        pending.sentNanos,
        payloadBytes);
  }

  /** Makes a request wait for its answer, and returns its ID. */
  private long register(
      NodeAddress to, Verb verb, Pending pending, long deadlineNanos, boolean isBackground) {
    Lane lane = lane();
    long id = (lane.nextId++ << SHARD_BITS | lane.shard) & ~BACKGROUND_BIT;
    id |= isBackground ? BACKGROUND_BIT : 0;
    lane.waiting.put(id, pending);
    pending.lane = lane;
    pending.to = to;
    pending.id = id;
    pending.workload = verb.takesTurns() && !isBackground ? lane.turns.current() : WorkloadId.NODE;
    lane.timeouts.enter(pending, deadlineNanos);
    pending.sentNanos = clock.nanos();
    RequestTimes times = lane.times(to, verb, isBackground);
    times.sent(pending.sentNanos);
    pending.times = times;
    return id;
  }

  private ByteBuf header(
      int kind,
      int verb,
      long id,
      WorkloadId workload,
      long epoch,
      int allowedLag,
      long deadlineNanos,
      long nowNanos,
      int payloadBytes) {
    int limit =
        Math.clamp((deadlineNanos - nowNanos) / 1_000_000, 1, MILLIS_MASK)
            | (allowedLag << LAG_SHIFT);
    ByteBuf head =
        PooledByteBufAllocator.DEFAULT
            .ioBuffer(REQUEST_HEADER_BYTES + Integer.BYTES + payloadBytes)
            .writeByte(kind)
            .writeByte(verb)
            .writeLong(id)
            .writeLong(epoch);
    return workload.isNode()
        ? head.writeInt(limit)
        : head.writeInt(limit | WORKLOAD_BIT).writeInt(workload.code());
  }

  private int allowedLag(Pending request, long plannedEpoch) {
    return request.table == null
        ? 0
        : (int) Math.min(tableEpochs.allowedLag(request.table, plannedEpoch), MAX_LAG);
  }

  /** Marks a {@link #request} as a write that must not wait for compaction, and returns it. */
  public ByteBuf urgent(ByteBuf request) {
    int at = REQUEST_HEADER_BYTES - Integer.BYTES;
    return request.setInt(at, request.getInt(at) | URGENT_BIT);
  }

  /** Sends a request that was begun with {@link #request}. */
  public void send(NodeAddress to, Traffic traffic, ByteBuf message) {
    boolean packs =
        message.readableBytes() >= PackedMessages.LEAST_BYTES
            && traffic != Traffic.CONTROL
            && peers.isInOtherRegion(to);
    messaging.send(to, traffic, packs ? PackedMessages.pack(message) : message);
  }

  private static boolean isBackground(long id) {
    return (id & BACKGROUND_BIT) != 0;
  }

  private static Traffic traffic(@Nullable Verb verb, boolean isBackground) {
    Traffic usual = verb == null ? Traffic.REQUESTS : verb.traffic();
    return usual == Traffic.REQUESTS && isBackground ? Traffic.BULK : usual;
  }

  /**
   * A request that several nodes get.
   *
   * @param plannedEpoch epoch of the metadata with which the request was planned
   * @param isBackground true if no client waits for it; see {@link #askInBackground}
   */
  public record SharedRequest(
      Verb verb, byte[] payload, long plannedEpoch, long deadlineNanos, boolean isBackground) {}

  /**
   * Sends a request to the first of some nodes, which passes it on to the others. If that message
   * is lost, none of them gets it: see {@link #repeat}. The verb must be {@link Verb#isRelayed}.
   *
   * @param nodes at most {@link #MAX_RELAYED}. Several only if {@link Peers#isInOtherRegion} holds
   *     for them
   * @param answers one for each node
   */
  public void relay(
      List<NodeAddress> nodes, SharedRequest request, List<? extends Pending> answers) {
    for (int i = 0; i < nodes.size(); i++) {
      register(
          nodes.get(i),
          request.verb(),
          answers.get(i),
          request.deadlineNanos(),
          request.isBackground());
    }
    Pending first = answers.getFirst();
    if (nodes.size() == 1) {
      repeat(request, first);
      return;
    }
    ByteBuf message = header(TO_RELAY, request, first).writeByte(nodes.size() - 1);
    nodes.subList(1, nodes.size()).forEach(node -> writeAddress(message, node));
    send(
        nodes.getFirst(),
        traffic(request.verb(), request.isBackground()),
        message.writeBytes(request.payload()));
  }

  /** Sends a request of {@link #relay} straight to one of its nodes. The first answer counts. */
  public void repeat(SharedRequest request, Pending answer) {
    send(
        Objects.requireNonNull(answer.to),
        traffic(request.verb(), request.isBackground()),
        header(REQUEST, request, answer).writeBytes(request.payload()));
  }

  private ByteBuf header(int kind, SharedRequest request, Pending answer) {
    return header(
        kind,
        request.verb().code(),
        answer.id,
        answer.workload,
        request.plannedEpoch(),
        allowedLag(answer, request.plannedEpoch()),
        request.deadlineNanos(),
        clock.nanos(),
        request.payload().length + (kind == TO_RELAY ? 64 : 0));
  }

  /** Returns the ID of the request that was registered some places after another one. */
  private static long laterId(long id, int places) {
    return (id & BACKGROUND_BIT) | ((id + ((long) places << SHARD_BITS)) & ~BACKGROUND_BIT);
  }

  private void writeAddress(ByteBuf out, NodeAddress address) {
    UUID id = address.hostId();
    if (id != null) {
      out.writeByte(0)
          .writeLong(id.getMostSignificantBits())
          .writeLong(id.getLeastSignificantBits());
    } else {
      byte[] host = address.host().getBytes(StandardCharsets.UTF_8);
      out.writeByte(host.length).writeBytes(host).writeShort(address.endpoint().port());
    }
  }

  private NodeAddress readAddress(ByteBuf in) {
    int length = in.readUnsignedByte();
    if (length == 0) {
      // The messaging finds a node that these metadata lack if that node has connected.
      UUID id = new UUID(in.readLong(), in.readLong());
      NodeInfo node = metadata.get().member(id);
      return node == null ? new NodeAddress(id, NOWHERE) : node.address();
    }
    String host = in.readSlice(length).toString(StandardCharsets.UTF_8);
    return NodeAddress.anyAt(new Endpoint(host, in.readUnsignedShort()));
  }

  private List<NodeAddress> readAddresses(ByteBuf in) {
    int count = in.readUnsignedByte();
    if (count >= MAX_RELAYED) {
      throw new IllegalArgumentException("a request is to be relayed to " + count + " nodes");
    }
    return Stream.generate(() -> readAddress(in)).limit(count).toList();
  }

  /**
   * Sends a request. Called on a shard, which also gets the answer. Reads and writes of clients use
   * {@code Replicas.ask} instead.
   *
   * @param payload writes the payload, before this method returns
   * @param plannedEpoch epoch of the metadata with which the request was planned
   * @param answer gets the response, or the reason why there is none
   */
  public <T> void ask(
      NodeAddress to,
      Verb verb,
      Consumer<ByteBuf> payload,
      long plannedEpoch,
      long deadlineNanos,
      Decoder<T> decoder,
      Callback<T, ReplicaRefusal> answer) {
    ask(to, verb, payload, plannedEpoch, deadlineNanos, false, pending(decoder, answer));
  }

  /** Like the method above, with a {@link #pending} request. */
  public void ask(
      NodeAddress to,
      Verb verb,
      Consumer<ByteBuf> payload,
      long plannedEpoch,
      long deadlineNanos,
      Pending pending) {
    ask(to, verb, payload, plannedEpoch, deadlineNanos, false, pending);
  }

  /**
   * Like {@link #ask}, for work on which no client waits. The request and its answer do not delay
   * those of clients on a congested link. Its time limit follows the times of earlier requests of
   * this kind, and doubles when one of them expires.
   *
   * @param leastNanos the least time limit
   */
  public <T> void askInBackground(
      NodeInfo to,
      Verb verb,
      Consumer<ByteBuf> payload,
      long plannedEpoch,
      long leastNanos,
      Decoder<T> decoder,
      Callback<T, ReplicaRefusal> answer) {
    long deadlineNanos = clock.nanos() + backgroundTimeoutNanos(to, verb, leastNanos);
    ask(to.address(), verb, payload, plannedEpoch, deadlineNanos, true, pending(decoder, answer));
  }

  private void ask(
      NodeAddress to,
      Verb verb,
      Consumer<ByteBuf> payload,
      long plannedEpoch,
      long deadlineNanos,
      boolean isBackground,
      Pending pending) {
    pending.isOfJob = isBackground || verb == Verb.SUM_RANGE;
    ByteBuf request =
        request(to, verb, USUAL_PAYLOAD_BYTES, pending, deadlineNanos, plannedEpoch, isBackground);
    payload.accept(request);
    send(to, traffic(verb, isBackground), request);
  }

  /** Returns a request that gives its decoded response, or the reason why there is none. */
  public static <T> Pending pending(Decoder<T> decoder, Callback<T, ReplicaRefusal> answer) {
    return new Pending() {
      @Override
      public void answered(ByteBuf payload) throws MalformedPayload {
        answer.succeeded(decode(payload, decoder));
      }

      @Override
      public void failed(ReplicaRefusal refusal) {
        answer.failed(refusal);
      }
    };
  }

  /** Sends a request without a payload, with the present epoch. */
  public <T> void ask(
      NodeAddress to,
      Verb verb,
      long deadlineNanos,
      Decoder<T> decoder,
      Callback<T, ReplicaRefusal> answer) {
    ask(to, verb, payload -> {}, epoch(), deadlineNanos, decoder, answer);
  }

  /** Sends a message without waiting for a response. */
  public void sendOneWay(NodeAddress to, Verb verb, byte[] payload) {
    messaging.send(
        to,
        verb.traffic(),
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

  private void received(NodeAddress from, ByteBuf message) {
    if (!known.test(from) && !(kind(message) == ONE_WAY && isGossip(message))) {
      warnOfDropped(from, "it is no node of this cluster");
      return;
    }
    try {
      dispatch(from, kind(message) == PackedMessages.KIND ? unpack(from, message) : message);
    } catch (MalformedPayload e) {
      warnOfDropped(from, e.getMessage());
    }
  }

  private void warnOfDropped(NodeAddress from, @Nullable String why) {
    if (logLimit.permits()) {
      log.warn("dropping a message from {}: {}. If this repeats, check the sender", from, why);
    }
  }

  private ByteBuf unpack(NodeAddress from, ByteBuf message) throws MalformedPayload {
    int maxBytes = nodes.test(from) ? Messaging.MAX_MESSAGE_BYTES : MAX_UNPACKED_STRANGER_BYTES;
    return decode(message, packed -> PackedMessages.unpack(packed, maxBytes));
  }

  private static int kind(ByteBuf message) {
    return message.readableBytes() < ONE_WAY_HEADER_BYTES
        ? 0
        : message.getByte(message.readerIndex());
  }

  private void dispatch(NodeAddress from, ByteBuf message) throws MalformedPayload {
    int size = message.readableBytes();
    int kind = kind(message);
    if ((kind == REQUEST || kind == TO_RELAY || kind == RELAYED) && size >= REQUEST_HEADER_BYTES) {
      receivedRequest(from, kind, message.skipBytes(1));
    } else if (kind == RESPONSE && size >= RESPONSE_HEADER_BYTES) {
      receivedResponse(from, message.skipBytes(1));
    } else if (kind == ONE_WAY) {
      receivedOneWay(from, message.skipBytes(1));
    } else {
      warnOfDropped(from, "its kind " + kind + " or its size of " + size + " bytes is invalid");
    }
  }

  private static boolean isGossip(ByteBuf message) {
    return message.getByte(message.readerIndex() + 1) == Verb.GOSSIP.code();
  }

  private void receivedOneWay(NodeAddress from, ByteBuf message) throws MalformedPayload {
    int code = message.readByte();
    Verb verb = Verb.of(code);
    OneWayRoute<?> route = verb == null ? null : oneWayRoutes.get(verb);
    if (route == null) {
      log.debug("dropping a message from {} with the unknown verb {}", from, code);
    } else {
      route.receive(from, message);
    }
  }

  private void receivedRequest(NodeAddress sender, int kind, ByteBuf message)
      throws MalformedPayload {
    int code = message.readByte();
    long id = message.readLong();
    long senderEpoch = message.readLong();
    int limit = message.readInt();
    long millisLeft = Math.min(limit & MILLIS_MASK, MAX_MILLIS_LEFT);
    int allowedLag = (limit >> LAG_SHIFT) & MAX_LAG;
    WorkloadId workload =
        (limit & WORKLOAD_BIT) == 0
            ? WorkloadId.NODE
            : decode(message, in -> new WorkloadId(in.readInt()));
    long nowNanos = clock.nanos();
    long deadlineNanos = nowNanos + millisLeft * 1_000_000;
    Verb verb = Verb.of(code);
    NodeAddress from = kind == RELAYED ? decode(message, this::readAddress) : sender;
    boolean mayRelay = kind != REQUEST && verb != null && verb.isRelayed() && nodes.test(sender);
    Traffic traffic = traffic(verb, isBackground(id));
    if (kind == RELAYED && !(mayRelay && known.test(from))) {
      return;
    } else if (kind == TO_RELAY) {
      List<NodeAddress> others = decode(message, this::readAddresses);
      if (mayRelay) {
        passOn(
            others,
            traffic,
            message,
            place -> {
              long laterId = laterId(id, place);
              ByteBuf head =
                  header(
                      RELAYED,
                      code,
                      laterId,
                      workload,
                      senderEpoch,
                      allowedLag,
                      deadlineNanos,
                      nowNanos,
                      32);
              writeAddress(head, from);
              return head;
            });
      }
    }
    Reply reply =
        new Reply(
            from, id, traffic, (limit & URGENT_BIT) != 0, allowedLag, message.readableBytes());
    RequestRoute<?> route = verb == null ? null : requestRoutes.get(verb);
    if (route == null) {
      reply.failed("verb " + code + " is unknown to this version");
      return;
    }
    senders.add(from);
    if (traffic == Traffic.REQUESTS && verb != null && verb.servesClients()) {
      awaitedRequests.increment();
    }
    try {
      Runnable request = route.receive(from, senderEpoch, deadlineNanos, message, reply);
      lane().serve(workload, reply.requestBytes(), deadlineNanos, request);
    } catch (MalformedPayload e) {
      warnOfDropped(from, e.getMessage());
      reply.failed(String.valueOf(e.getMessage()));
    }
  }

  /**
   * Passes a request on to members of the cluster, once to each. The messages share one copy of the
   * payload.
   *
   * @param headers returns the header for a node by its place in the list, counted from 1
   */
  private void passOn(
      List<NodeAddress> others, Traffic traffic, ByteBuf payload, IntFunction<ByteBuf> headers) {
    int bytes = payload.readableBytes();
    ByteBuf shared =
        PooledByteBufAllocator.DEFAULT
            .ioBuffer(bytes)
            .writeBytes(payload, payload.readerIndex(), bytes);
    for (int i = 0; i < others.size(); i++) {
      NodeAddress to = others.get(i);
      if (nodes.test(to) && others.indexOf(to) == i) {
        messaging.send(
            to, traffic, Unpooled.wrappedBuffer(headers.apply(i + 1), shared.retainedDuplicate()));
      }
    }
    shared.release();
  }

  private void receivedResponse(NodeAddress from, ByteBuf message) {
    int code = message.readByte();
    long id = message.readLong();
    long responderEpoch = message.readLong();
    ReplicaRefusal refusal = code == OK ? null : ReplicaRefusal.read(code, responderEpoch, message);
    if (refusal != null && refusal.isStale()) {
      refusedAsStale(responderEpoch);
    }
    int index = (int) (id & ((1 << SHARD_BITS) - 1));
    if (index >= lanes.size()) {
      return;
    }
    Shard waitingShard = shards.get(index);
    if (waitingShard.isCurrent()) {
      respond(lanes.get(index), from, id, refusal, message);
    } else {
      ByteBuf kept = message.retain();
      waitingShard.execute(() -> {
        try {
          respond(lanes.get(index), from, id, refusal, kept);
        } finally {
          kept.release();
        }
      });
    }
  }

  private void respond(
      Lane lane, NodeAddress from, long id, @Nullable ReplicaRefusal refusal, ByteBuf payload) {
    Pending pending = lane.waiting.remove(id);
    if (pending != null && isFromAnother(from, pending)) {
      // It may have done what was asked. So this is not a refusal: the request has no answer yet.
      lane.waiting.put(id, pending);
      warnOfDropped(from, "it answers a request that was sent to another node");
    } else if (pending != null) {
      pending.leaveWheel();
      WorkloadId outer = lane.turns.switchTo(pending.workload);
      try {
        if (refusal == null) {
          Objects.requireNonNull(pending.times).answered(pending.sentNanos, clock.nanos());
          pending.answered(payload);
        } else {
          pending.failed(refusal); // not timed: a refusal is quick, however slow the work is
        }
      } catch (MalformedPayload e) {
        pending.failed(new ReplicaRefusal(String.valueOf(e.getMessage())));
      } finally {
        lane.turns.switchTo(outer);
      }
    }
  }

  /**
   * Returns whether an answer comes from another node than the one that was asked. That happens
   * only if a relay or the messaging is at fault, and must not count as a second replica.
   */
  private static boolean isFromAnother(NodeAddress from, Pending pending) {
    UUID asked = Objects.requireNonNull(pending.to).hostId();
    return !Objects.equals(from.hostId(), asked);
  }

  /** Sends the response to a request. Can be used once, from any shard. */
  public final class Reply {
    private final NodeAddress to;
    private final long id;
    private final Traffic traffic;
    private final boolean isUrgent;
    private final int allowedLag;
    private final int requestBytes;

    Reply(
        NodeAddress to,
        long id,
        Traffic traffic,
        boolean isUrgent,
        int allowedLag,
        int requestBytes) {
      this.allowedLag = allowedLag;
      this.isUrgent = isUrgent;
      this.traffic = traffic;
      this.to = to;
      this.id = id;
      this.requestBytes = requestBytes;
    }

    /** Returns the ID of the request, which all copies of its message share. */
    public long requestId() {
      return id;
    }

    /** Returns the number of epochs, up to that of the request, that this node may lack. */
    public int allowedLag() {
      return allowedLag;
    }

    public boolean isUrgent() {
      return isUrgent;
    }

    /** Returns whether the request is background work, on which no client waits. */
    public boolean isBackground() {
      return traffic == Traffic.BULK;
    }

    /** Returns the size of the request's payload. */
    public int requestBytes() {
      return requestBytes;
    }

    /**
     * Returns a buffer with the header of a response. Append the payload, then call {@link #send}.
     */
    public ByteBuf begin(int payloadBytes) {
      return begin(OK, payloadBytes);
    }

    private ByteBuf begin(int status, int payloadBytes) {
      return PooledByteBufAllocator.DEFAULT
          .ioBuffer(RESPONSE_HEADER_BYTES + payloadBytes)
          .writeByte(RESPONSE)
          .writeByte(status)
          .writeLong(id)
          .writeLong(epoch());
    }

    public void send(ByteBuf response) {
      Internode.this.send(to, traffic, response);
    }

    public void send(int payloadBytes, Consumer<ByteBuf> payload) {
      ByteBuf response = begin(payloadBytes);
      payload.accept(response);
      send(response);
    }

    /** Sends a response on which nobody waits. */
    public void sendLater(ByteBuf response) {
      messaging.sendLater(to, response);
    }

    public void ok() {
      send(begin(0));
    }

    public void refuse(ReplicaRefusal refusal) {
      byte[] text = refusal.why().getBytes(StandardCharsets.UTF_8);
      send(begin(refusal.status(), text.length).writeBytes(text));
    }

    public void failed(String why) {
      refuse(new ReplicaRefusal(why));
    }
  }

  /** Decodes a payload that is a text. */
  public static String text(ByteBuf payload) {
    return payload.toString(StandardCharsets.UTF_8);
  }
}
