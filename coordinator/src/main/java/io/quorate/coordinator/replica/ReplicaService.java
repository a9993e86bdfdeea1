package io.quorate.coordinator.replica;

import io.netty.buffer.ByteBuf;
import io.quorate.coordinator.internode.Internode;
import io.quorate.coordinator.internode.Internode.Reply;
import io.quorate.coordinator.internode.ReplicaRefusal;
import io.quorate.coordinator.internode.TimeoutWheel;
import io.quorate.coordinator.internode.Verb;
import io.quorate.coordinator.request.MetadataRing;
import io.quorate.environment.Callback;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.ring.CanaryTable;
import io.quorate.metadata.schema.InternalTable;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.sstable.RangeCommand;
import io.quorate.sstable.row.Mutation;
import io.quorate.sstable.row.TokenRange;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Serves the requests of other coordinators to this node as a replica. A request with a newer epoch
 * waits until this node has the changes that concern it. A request with an older epoch is refused
 * if this node no longer owns the row. Handlers run on the shard that received the message.
 */
public final class ReplicaService {
  /** The memory of a decoded request, besides the bytes of its payload and its slices. */
  private static final int REQUEST_BYTES = 1 << 10;

  /** The memory of a decoded slice, besides the bytes of its bounds. */
  private static final int SLICE_BYTES = 64;

  private static final long MAX_WAITING_BYTES = 32 << 20;

  private final UUID hostId;
  private final MetadataRing ring;
  private final Internode internode;
  private final LocalReplica local;
  private final AtomicLong waitingBytes = new AtomicLong();

  /** Registers message handlers, so it must be created before the messaging starts. */
  public ReplicaService(UUID hostId, MetadataRing ring, Internode internode, LocalReplica local) {
    this.internode = internode;
    this.hostId = hostId;
    this.ring = ring;
    this.local = local;
    handleRequests();
  }

  /**
   * The tokens that a request concerns.
   *
   * @param last the last token, inclusive
   * @param slices the number of slices that the request reads, which take memory while it waits
   * @param isFenced whether the request is refused if the table was truncated since it was planned
   */
  public record Target(UUID table, long first, long last, int slices, boolean isFenced) {
    public static Target of(UUID table, long token, int slices, boolean isFenced) {
      return new Target(table, token, token, slices, isFenced);
    }

    public static Target of(Mutation mutation) {
      return of(mutation.tableId(), mutation.token(), 0, false);
    }

    /**
     * @param table the table whose owners may answer
     */
    public static Target of(UUID table, RangeCommand read) {
      return new Target(
          table, read.from().token(), read.endToken(), read.limits().slices().size(), false);
    }

    public static List<Target> of(UUID table, List<TokenRange> ranges) {
      return ranges.stream()
          .map(each -> new Target(table, each.first(), each.last(), 1, false))
          .toList();
    }
  }

  /**
   * Registers the handler of a request that is served only if this node owns its tokens. To be
   * called before the messaging starts.
   */
  public <T> void onOwned(
      Verb verb,
      Internode.Decoder<T> decoder,
      Function<T, Target> target,
      Internode.RequestHandler<T> handler) {
    internode.onRequest(verb, decoder, ifOwned(target, handler));
  }

  /** Returns a handler that refuses a request unless this node owns its tokens. */
  public <T> Internode.RequestHandler<T> ifOwned(
      Function<T, Target> target, Internode.RequestHandler<T> handler) {
    return (from, epoch, deadline, request, reply) ->
        runWhenOwned(
            target.apply(request),
            epoch,
            deadline,
            reply,
            () -> handler.handle(from, epoch, deadline, request, reply));
  }

  private WriteClass writerOf(Reply reply) {
    if (reply.isBackground()) {
      return WriteClass.BACKGROUND;
    }
    return reply.isUrgent()
        ? WriteClass.URGENT
        : WriteClass.ofClient(local.shards().workload().isBatch());
  }

  private void handleRequests() {
    internode.onRequest(
        Verb.MUTATION,
        ReadCodec::readMutation,
        (from, epoch, deadline, mutation, reply) ->
            receive(new WriteRequest(mutation, epoch, writerOf(reply)), epoch, deadline, reply));
    internode.onRequest(
        Verb.GUARDED_MUTATION,
        GuardedWrite.Payload::read,
        (_, epoch, deadline, payload, reply) ->
            receive(payload.of(epoch, writerOf(reply)), epoch, deadline, reply));
    onRead(Verb.READ, RowsRequest::read);
    onRead(Verb.READ_DIGEST, in -> new DigestRequest(RowsRequest.read(in)));
    onRead(Verb.READ_RANGE, RangeRequest::read);
    onRead(Verb.SCAN, ScanRequest::read);
    onRead(Verb.SEARCH_INDEX, IndexRequest::read);
    onRead(Verb.SEARCH_VECTORS, VectorRequest::read);
    onRead(Verb.READ_VIEW, ViewRequest::read);
    // Applying an epoch includes its effects, such as truncating tables.
    internode.onRequest(
        Verb.ADOPTED,
        Internode.EMPTY,
        (from, epoch, deadline, nothing, reply) ->
            whenApplied(epoch, deadline, 0, reply, () -> ring.whenDurable(reply::ok)));
  }

  private <A> void onRead(Verb verb, Internode.Decoder<ReplicaRequest<A>> decoder) {
    internode.onRequest(
        verb,
        decoder,
        (from, epoch, deadline, read, reply) -> receive(read, epoch, deadline, reply));
  }

  private <A> void receive(ReplicaRequest<A> request, long epoch, long deadlineNanos, Reply reply) {
    Served<A> served = new Served<>(request, epoch, deadlineNanos, reply);
    // With the same metadata, the coordinator has found the right owners.
    List<Target> targets = epoch == ring.metadata().epoch() ? List.of() : request.targets();
    runWhenOwned(request.table(), targets, epoch, deadlineNanos, reply, served);
  }

  /** Answers a read of registers, whose ownership was checked. No fence applies to it. */
  public void readRegisters(RangeRequest read, long deadlineNanos, Reply reply) {
    new Served<>(read, Long.MAX_VALUE, deadlineNanos, reply).run();
  }

  /** Runs a request if this node owns all its tokens. */
  public void runWhenOwned(
      Target asked, long epoch, long deadlineNanos, Reply reply, Runnable request) {
    runWhenOwned(asked.table(), List.of(asked), epoch, deadlineNanos, reply, request);
  }

  /** The same for several ranges of a table. */
  public void runWhenOwned(
      UUID table,
      List<Target> asked,
      long epoch,
      long deadlineNanos,
      Reply reply,
      Runnable request) {
    InternalTable internal = InternalTable.of(table);
    if (internal != null && internal.placement() != InternalTable.Placement.REPLICATED) {
      reply.failed("this table can only be accessed by its own node");
    } else if (epoch == ring.metadata().epoch()) {
      request.run();
    } else {
      Runnable checked =
          () -> {
            if (asked.stream().allMatch(each -> isOwnedElseRefuse(each, epoch, reply))) {
              request.run();
            }
          };
      whenApplied(
          epoch, deadlineNanos, asked.stream().mapToInt(Target::slices).sum(), reply, checked);
    }
  }

  /**
   * Checks a read again when it has its rows. If it has waited, they may be from after the cut of a
   * backup, and a read repair would carry them to a node that has not cut yet.
   */
  public boolean isBeforeCutElseRefuse(long epoch, Reply reply) {
    if (epoch < ring.metadata().transactions().fence()) {
      reply.refuse(ReplicaRefusal.stale("the metadata changed during the read; retry"));
      return false;
    }
    return true;
  }

  private boolean isOwnedElseRefuse(Target asked, long epoch, Reply reply) {
    ClusterMetadata metadata = ring.metadata();
    TableMetadata table =
        asked.table().equals(CanaryTable.TABLE.id())
            ? CanaryTable.TABLE
            : metadata.table(asked.table());
    String why;
    if (table == null) {
      why = "table " + asked.table() + " no longer exists";
    } else if (epoch < metadata.fence(table.id())) {
      why = "requests from before epoch " + metadata.fence(table.id()) + " are refused";
    } else if (!metadata
        .placement()
        .ownsAll(hostId, table.keyspace(), asked.first(), asked.last())) {
      why = "this node does not own the requested range at epoch " + metadata.epoch();
    } else if (asked.isFenced() && epoch < metadata.truncatedAt(table)) {
      why = "the table was truncated";
    } else {
      return true;
    }
    reply.refuse(ReplicaRefusal.stale(why + "; asked at " + epoch));
    return false;
  }

  /**
   * Runs a request once this node has applied the epoch with which it was planned, less its allowed
   * lag. An invalid epoch never arrives, so the memory of waiting requests is bounded.
   */
  public void whenApplied(
      long epoch, long deadlineNanos, int slices, Reply reply, Runnable request) {
    if (epoch <= ring.metadata().epoch() || epoch - reply.allowedLag() <= ring.metadata().epoch()) {
      request.run();
      return;
    }
    if (internode.peers().isSelfStalled()) {
      reply.refuse(new ReplicaRefusal("its disk cannot store metadata epoch " + epoch));
      return;
    }
    int sizeBytes = memoryBytes(reply, slices);
    if (waitingBytes.addAndGet(sizeBytes) > MAX_WAITING_BYTES) {
      waitingBytes.addAndGet(-sizeBytes);
      reply.refuse(
          ReplicaRefusal.overloaded("too many requests are waiting for metadata epoch " + epoch));
      return;
    }
    Waiting waiting = new Waiting(sizeBytes, request);
    internode.timeouts().enter(waiting, deadlineNanos);
    ring.whenApplied(epoch - reply.allowedLag(), deadlineNanos, waiting);
  }

  /** Returns the memory that a decoded request takes while it waits. */
  public static int memoryBytes(Reply reply, int slices) {
    return REQUEST_BYTES + reply.requestBytes() + slices * SLICE_BYTES;
  }

  /** A request that waits for metadata. Owned by the shard that received it. */
  private final class Waiting extends TimeoutWheel.Entry implements Runnable {
    private final int sizeBytes;
    private @Nullable Runnable request;

    Waiting(int sizeBytes, Runnable request) {
      this.sizeBytes = sizeBytes;
      this.request = request;
    }

    @Override
    public void run() {
      Runnable due = request;
      if (due != null) {
        leaveWheel();
        timedOut();
        due.run();
      }
    }

    @Override
    public void timedOut() {
      request = null;
      waitingBytes.addAndGet(-sizeBytes);
    }
  }

  /** Executes a request, and sends its answer. */
  private final class Served<A> implements Runnable, Callback<A, ReplicaRefusal> {
    private final ReplicaRequest<A> request;
    private final long epoch;
    private final long deadlineNanos;
    private final Reply reply;

    Served(ReplicaRequest<A> request, long epoch, long deadlineNanos, Reply reply) {
      this.request = request;
      this.epoch = epoch;
      this.deadlineNanos = deadlineNanos;
      this.reply = reply;
    }

    @Override
    public void run() {
      request.serve(local, deadlineNanos, this);
    }

    @Override
    public void succeeded(A answer) {
      if (request instanceof WriteRequest
          || request instanceof GuardedWrite
          || isBeforeCutElseRefuse(epoch, reply)) {
        ByteBuf response = reply.begin(request.answerBytes(answer));
        request.writeAnswer(response, answer);
        reply.send(response);
      }
    }

    /**
     * Delays a refusal because of outdated metadata until this node has the needed epoch: the
     * answer carries its epoch, and the coordinator catches up with that.
     */
    @Override
    public void failed(ReplicaRefusal refusal) {
      if (refusal.isStale()) {
        ring.whenApplied(refusal.neededEpoch(), deadlineNanos, () -> reply.refuse(refusal));
      } else {
        reply.refuse(refusal);
      }
    }
  }
}
