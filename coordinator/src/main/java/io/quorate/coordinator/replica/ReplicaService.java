package io.quorate.coordinator.replica;

import io.netty.buffer.ByteBuf;
import io.quorate.coordinator.internode.Internode;
import io.quorate.coordinator.internode.Internode.Reply;
import io.quorate.coordinator.internode.Internode.Status;
import io.quorate.coordinator.internode.ReplicaRefusal;
import io.quorate.coordinator.internode.TimeoutWheel;
import io.quorate.coordinator.internode.Verb;
import io.quorate.coordinator.replica.ReadCodec.Received;
import io.quorate.coordinator.request.Coordinator.RangeRows;
import io.quorate.coordinator.request.MetadataRing;
import io.quorate.environment.Callback;
import io.quorate.environment.Done;
import io.quorate.metadata.CanaryTable;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.schema.InternalTable;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.sstable.RangeCommand;
import io.quorate.sstable.ReadCommand;
import io.quorate.sstable.row.Digest;
import io.quorate.sstable.row.Mutation;
import io.quorate.sstable.row.ReadResult;
import io.quorate.sstable.row.TokenRange;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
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
    public static Target of(Mutation mutation) {
      return new Target(mutation.tableId(), mutation.token(), mutation.token(), 0, false);
    }

    /**
     * @param table the table whose owners may answer
     */
    public static Target of(UUID table, RangeCommand read) {
      return new Target(
          table, read.from().token(), read.endToken(), read.limits().slices().size(), false);
    }

    static Target of(ReadCommand read) {
      return new Target(
          read.tableId(), read.token(), read.token(), read.limits().slices().size(), false);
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
    onOwned(
        Verb.MUTATION,
        ReadCodec::readMutation,
        Target::of,
        (from, epoch, deadline, mutation, reply) -> {
          WriteClass writer = writerOf(reply);
          local.write(
              mutation, epoch, writer, new Written(mutation.tableId(), writer, reply, deadline));
        });
    for (Verb verb : List.of(Verb.READ, Verb.READ_DIGEST)) {
      onOwned(
          verb,
          ReadCodec::readCommand,
          read -> Target.of(read.command()),
          (from, epoch, deadline, read, reply) ->
              local.read(
                  read.command(),
                  read.updates(),
                  new Rows(this, epoch, reply, verb == Verb.READ_DIGEST)));
    }
    onOwned(
        Verb.READ_RANGE,
        ReadCodec::readRange,
        read -> Target.of(read.command().tableId(), read.command()),
        (from, epoch, deadline, read, reply) -> {
          Encoded<RangeRows> encoded = new Encoded<>(reply, ReadCodec::writeRows);
          local.readRange(
              read.command(),
              read.updates(),
              Callback.of(
                  rows -> {
                    if (isBeforeCutElseRefuse(epoch, reply)) {
                      encoded.succeeded(rows);
                    }
                  },
                  encoded::failed));
        });
    onOwned(
        Verb.SCAN,
        ScanRequest::read,
        scan -> Target.of(scan.command().tableId(), scan.command()),
        (from, epoch, deadline, scan, reply) -> scan(scan, reply));
    internode.onRequest(
        Verb.SEARCH_INDEX,
        IndexRequest::read,
        (from, epoch, deadline, request, reply) -> search(epoch, deadline, request, reply));
    internode.onRequest(
        Verb.SEARCH_VECTORS,
        VectorRequest::read,
        (from, epoch, deadline, request, reply) -> search(epoch, deadline, request, reply));
    internode.onRequest(
        Verb.READ_VIEW,
        ViewRequest::read,
        (from, epoch, deadline, request, reply) ->
            runWhenOwned(
                request.table(),
                request.owned(),
                epoch,
                deadline,
                reply,
                () -> readView(request, deadline, reply)));
    // Applying an epoch includes its effects, such as truncating tables.
    internode.onRequest(
        Verb.ADOPTED,
        Internode.EMPTY,
        (from, epoch, deadline, nothing, reply) ->
            whenApplied(epoch, deadline, 0, reply, () -> ring.whenDurable(reply::ok)));
  }

  /** Answers a read of a range whose ownership was checked. */
  public void readRange(Received<RangeCommand> read, Reply reply) {
    local.readRange(read.command(), read.updates(), new Encoded<>(reply, ReadCodec::writeRows));
  }

  private void scan(ScanRequest request, Reply reply) {
    TableMetadata table = ring.metadata().table(request.command().tableId());
    if (table == null) {
      reply.failed("table " + request.command().tableId() + " is unknown");
    } else {
      local.scan(table, request, new Encoded<>(reply, ScanAnswer::write));
    }
  }

  private void search(long epoch, long deadline, IndexRequest request, Reply reply) {
    Runnable search =
        () ->
            local.search(
                ring.metadata(), request, new Encoded<>(reply, IndexRequest::writeCandidates));
    runWhenOwned(request.command().tableId(), request.owned(), epoch, deadline, reply, search);
  }

  private void search(long epoch, long deadline, VectorRequest request, Reply reply) {
    Runnable search =
        () -> local.search(request, deadline, new Encoded<>(reply, VectorRequest::writeNeighbours));
    List<TokenRange> owned = request.command().wanted().ranges();
    runWhenOwned(request.command().tableId(), owned, epoch, deadline, reply, search);
  }

  private void readView(ViewRequest request, long deadline, Reply reply) {
    TableMetadata table = ring.metadata().table(request.table());
    for (TableMetadata view : table == null ? List.<TableMetadata>of() : table.views()) {
      if (view.id().equals(request.view())) {
        local.readView(view.keys(), request, deadline, new Encoded<>(reply, ViewAnswer::write));
        return;
      }
    }
    reply.failed("view " + request.view() + " is unknown");
  }

  /** Runs a request if this node owns some ranges of a table that is in the schema. */
  public void runWhenOwned(
      UUID table,
      List<TokenRange> ranges,
      long epoch,
      long deadlineNanos,
      Reply reply,
      Runnable request) {
    Runnable checked =
        () -> {
          boolean isCurrent = epoch == ring.metadata().epoch();
          for (TokenRange range : isCurrent ? List.<TokenRange>of() : ranges) {
            if (!isOwnedElseRefuse(
                new Target(table, range.first(), range.last(), 0, false), epoch, reply)) {
              return;
            }
          }
          request.run();
        };
    whenApplied(epoch, deadlineNanos, ranges.size(), reply, checked);
  }

  /** Runs a request if this node owns all its tokens. */
  public void runWhenOwned(
      Target asked, long epoch, long deadlineNanos, Reply reply, Runnable request) {
    InternalTable internal = InternalTable.of(asked.table());
    if (internal != null && internal.placement() != InternalTable.Placement.REPLICATED) {
      reply.failed("this table can only be accessed by its own node");
    } else if (epoch == ring.metadata().epoch()) {
      request.run();
    } else {
      Runnable checked =
          () -> {
            if (isOwnedElseRefuse(asked, epoch, reply)) {
              request.run();
            }
          };
      whenApplied(epoch, deadlineNanos, asked.slices(), reply, checked);
    }
  }

  /**
   * Checks a read again when it has its rows. If it has waited, they may be from after the cut of a
   * backup, and a read repair would carry them to a node that has not cut yet.
   */
  public boolean isBeforeCutElseRefuse(long epoch, Reply reply) {
    if (epoch < ring.metadata().transactions().fence()) {
      reply.refused(Status.STALE_EPOCH, "the fence has risen during the read");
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
    if (table == null) {
      reply.refused(Status.STALE_EPOCH, "table " + asked.table() + " no longer exists");
    } else if (epoch < metadata.fence()) {
      reply.refused(
          Status.STALE_EPOCH,
          "requests from before epoch " + metadata.fence() + " are refused; asked at " + epoch);
    } else if (!metadata.ownsAll(hostId, table.keyspace(), asked.first(), asked.last())) {
      reply.refused(
          Status.NOT_OWNER,
          "this node does not own the requested range at epoch "
              + metadata.epoch()
              + "; asked at "
              + epoch);
    } else if (asked.isFenced() && epoch < metadata.truncatedAt(table)) {
      reply.refused(Status.STALE_EPOCH, "the table was truncated");
    } else {
      return true;
    }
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
    int sizeBytes = memoryBytes(reply, slices);
    if (waitingBytes.addAndGet(sizeBytes) > MAX_WAITING_BYTES) {
      waitingBytes.addAndGet(-sizeBytes);
      reply.refused(Status.OVERLOADED, "too many requests are waiting for metadata epoch " + epoch);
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

  /** An acknowledgement is empty, or has the wait of the next write: microseconds u32. */
  private final class Written implements Callback<Done, ReplicaRefusal> {
    private final UUID table;
    private final WriteClass writer;
    private final Reply reply;
    private final long deadlineNanos;

    Written(UUID table, WriteClass writer, Reply reply, long deadlineNanos) {
      this.table = table;
      this.writer = writer;
      this.reply = reply;
      this.deadlineNanos = deadlineNanos;
    }

    @Override
    public void succeeded(Done done) {
      int waitMicros = (int) (local.waitNanos(table, writer) / 1_000);
      if (waitMicros == 0) {
        reply.ok();
      } else {
        reply.send(reply.begin(Status.OK, Integer.BYTES).writeInt(waitMicros));
      }
    }

    /**
     * Delays a refusal because of outdated metadata until this node has the needed epoch: the
     * answer carries its epoch, and the coordinator catches up with that.
     */
    @Override
    public void failed(ReplicaRefusal refusal) {
      if (refusal.isStale()) {
        ring.whenApplied(
            refusal.neededEpoch(),
            deadlineNanos,
            () -> reply.refused(Status.STALE_EPOCH, refusal.why()));
      } else {
        reply.refused(refusal.isOverload() ? Status.OVERLOADED : Status.FAILED, refusal.why());
      }
    }
  }

  private record Rows(ReplicaService service, long epoch, Reply reply, boolean digest)
      implements Callback<ReadResult, ReplicaRefusal> {
    @Override
    public void succeeded(ReadResult result) {
      if (digest) {
        Digest value = Digest.of(result);
        reply.send(
            reply
                .begin(Status.OK, Digest.SIZE_BYTES)
                .writeLong(value.high())
                .writeLong(value.low()));
      } else if (service.isBeforeCutElseRefuse(epoch, reply)) {
        ByteBuf response = reply.begin(Status.OK, result.fragment().length + 8);
        ReadCodec.writeResult(response, result);
        reply.send(response);
      }
    }

    @Override
    public void failed(ReplicaRefusal refusal) {
      reply.refused(refusal.isOverload() ? Status.OVERLOADED : Status.FAILED, refusal.why());
    }
  }

  private record Encoded<T>(Reply reply, BiConsumer<ByteBuf, T> encoder)
      implements Callback<T, ReplicaRefusal> {
    @Override
    public void succeeded(T value) {
      ByteBuf response = reply.begin(Status.OK, 1024);
      encoder.accept(response, value);
      reply.send(response);
    }

    @Override
    public void failed(ReplicaRefusal refusal) {
      reply.failed(refusal.why());
    }
  }
}
