package io.quorate.coordinator.replica;

import io.netty.buffer.ByteBuf;
import io.quorate.coordinator.counter.CounterLeader;
import io.quorate.coordinator.counter.ForwardedIncrement;
import io.quorate.coordinator.internode.Internode;
import io.quorate.coordinator.internode.Internode.Reply;
import io.quorate.coordinator.internode.Internode.Status;
import io.quorate.coordinator.internode.ReplicaRefusal;
import io.quorate.coordinator.internode.TimeoutWheel;
import io.quorate.coordinator.internode.Verb;
import io.quorate.coordinator.paxos.PaxosRequest;
import io.quorate.coordinator.paxos.RegisterRows;
import io.quorate.coordinator.replica.ReadCodec.Received;
import io.quorate.coordinator.request.MetadataRing;
import io.quorate.coordinator.write.BatchLog;
import io.quorate.environment.Answer;
import io.quorate.environment.Done;
import io.quorate.environment.Endpoint;
import io.quorate.metadata.CanaryTable;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.TableMetadata;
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
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Serves the requests of other coordinators to this node as a replica. A request with a newer epoch
 * waits until this node has applied that epoch. A request with an older epoch is refused if this
 * node no longer owns the row. Handlers run on the shard that received the message.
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

  public ReplicaService(UUID hostId, MetadataRing ring, Internode internode, LocalReplica local) {
    this.internode = internode;
    this.hostId = hostId;
    this.ring = ring;
    this.local = local;
  }

  /** Registers the message handlers. To be called before the messaging starts. */
  public void handleRequests() {
    internode.onRequest(
        Verb.MUTATION,
        ReadCodec::readMutation,
        (from, epoch, deadline, mutation, reply) ->
            runWhenOwned(
                new Asked(
                    mutation.tableId(), mutation.token(), mutation.token(), epoch, deadline, 0),
                reply,
                () -> local.apply(mutation, epoch, new Written(reply, deadline))));
    internode.onRequest(
        Verb.READ,
        ReadCodec::readCommand,
        (from, epoch, deadline, read, reply) -> read(epoch, deadline, read, reply, false));
    internode.onRequest(
        Verb.READ_DIGEST,
        ReadCodec::readCommand,
        (from, epoch, deadline, read, reply) -> read(epoch, deadline, read, reply, true));
    internode.onRequest(
        Verb.READ_RANGE,
        ReplicaService::readRange,
        (from, epoch, deadline, received, reply) -> {
          RangeCommand command = received.command();
          UUID table = ownedTable(command);
          Runnable read =
              () ->
                  local.readRange(
                      command, received.updates(), new Encoded<>(reply, ReadCodec::writeRows));
          if (table.equals(RegisterRows.FLOOR_TABLE)) {
            whenApplied(epoch, deadline, 0, reply, read); // each node has its own
          } else {
            runWhenOwned(
                new Asked(
                    table,
                    command.from().token(),
                    command.endToken(),
                    epoch,
                    deadline,
                    command.limits().slices().size()),
                reply,
                read);
          }
        });
    internode.onRequest(
        Verb.SEARCH_INDEX,
        IndexRequest::read,
        (from, epoch, deadline, request, reply) -> search(epoch, deadline, request, reply));
    // Applying an epoch includes its effects, such as truncating tables.
    internode.onRequest(
        Verb.ADOPTED,
        Internode.EMPTY,
        (from, epoch, deadline, nothing, reply) ->
            whenApplied(epoch, deadline, 0, reply, () -> ring.whenDurable(reply::ok)));
  }

  private static Received<RangeCommand> readRange(ByteBuf payload) {
    Received<RangeCommand> read = ReadCodec.readRange(payload);
    ownedTable(read.command()); // refuses a message that wants other slices of the registers
    return read;
  }

  /**
   * Returns the table whose ownership counts. Registers belong to the owners of the rows, and a
   * request wants only registers of one keyspace.
   */
  private static UUID ownedTable(RangeCommand command) {
    return command.tableId().equals(RegisterRows.TABLE)
        ? RegisterRows.tableOf(command.limits().slices())
        : command.tableId();
  }

  /** Handles a request to one partition that this node owns. */
  public interface PartitionHandler<T> {
    void handle(Endpoint from, T request, long deadlineNanos, Reply reply);
  }

  /**
   * Registers the handler of a request to one partition. To be called before the messaging starts.
   *
   * @param slices returns the number of slices that a request reads
   * @param isFenced whether a request is refused if the table was truncated since it was planned
   */
  public <T> void onPartitionRequest(
      Verb verb,
      Internode.Decoder<T> decoder,
      Function<T, PaxosRequest.Partition> partition,
      ToIntFunction<T> slices,
      Predicate<T> isFenced,
      PartitionHandler<T> handler) {
    internode.onRequest(
        verb,
        decoder,
        (from, epoch, deadline, request, reply) -> {
          PaxosRequest.Partition asked = partition.apply(request);
          runWhenOwned(
              new Asked(
                  asked.table(),
                  asked.token(),
                  asked.token(),
                  epoch,
                  deadline,
                  slices.applyAsInt(request)),
              reply,
              () -> {
                if (isFenced.test(request) && isTruncatedSince(epoch, asked.table())) {
                  reply.refused(Status.STALE_EPOCH, "the table was truncated");
                } else {
                  handler.handle(from, request, deadline, reply);
                }
              });
        });
  }

  /** Handles a request to the rows of a token range that this node owns. */
  public interface RangeHandler<T> {
    void handle(T request, long deadlineNanos, Reply reply);
  }

  /**
   * Registers the handler of a request to the rows of a token range. To be called before the
   * messaging starts.
   */
  public <T> void onRangeRequest(
      Verb verb,
      Internode.Decoder<T> decoder,
      Function<T, UUID> table,
      Function<T, TokenRange> range,
      RangeHandler<T> handler) {
    internode.onRequest(
        verb,
        decoder,
        (from, epoch, deadline, request, reply) -> {
          TokenRange asked = range.apply(request);
          runWhenOwned(
              new Asked(table.apply(request), asked.first(), asked.last(), epoch, deadline, 0),
              reply,
              () -> handler.handle(request, deadline, reply));
        });
  }

  private boolean isTruncatedSince(long epoch, UUID table) {
    ClusterMetadata metadata = ring.metadata();
    TableMetadata known = metadata.table(table);
    return known != null && epoch < metadata.truncatedAt(known);
  }

  /** Registers the handler for increments of counters. To be called before the messaging starts. */
  public void handleIncrements(CounterLeader leader) {
    internode.onRequest(
        Verb.INCREMENT,
        ForwardedIncrement::read,
        (from, epoch, deadline, request, reply) -> {
          Mutation mutation = request.update().mutation();
          runWhenOwned(
              new Asked(mutation.tableId(), mutation.token(), mutation.token(), epoch, deadline, 0),
              reply,
              () ->
                  leader.add(
                      from,
                      request,
                      new CounterLeader.Increment(
                          request.update(),
                          request.level(),
                          epoch,
                          deadline,
                          new ForwardedIncrement.Answerer(reply, epoch, ring))));
        });
  }

  private void read(
      long epoch, long deadline, Received<ReadCommand> read, Reply reply, boolean digest) {
    ReadCommand command = read.command();
    runWhenOwned(
        new Asked(
            command.tableId(),
            command.token(),
            command.token(),
            epoch,
            deadline,
            command.limits().slices().size()),
        reply,
        () -> local.read(command, read.updates(), new Rows(reply, digest)));
  }

  private void search(long epoch, long deadline, IndexRequest request, Reply reply) {
    UUID table = request.command().tableId();
    Runnable search =
        () -> {
          boolean isCurrent = epoch == ring.metadata().epoch();
          for (TokenRange range : isCurrent ? List.<TokenRange>of() : request.owned()) {
            Asked asked = new Asked(table, range.first(), range.last(), epoch, deadline, 0);
            if (!isOwnedElseRefuse(asked, reply)) {
              return;
            }
          }
          local.search(request, new Encoded<>(reply, IndexRequest::writeCandidates));
        };
    whenApplied(epoch, deadline, request.owned().size(), reply, search);
  }

  /**
   * The tokens of a request, and the epoch of the metadata with which it was planned.
   *
   * @param first first token
   * @param last last token
   * @param slices the number of slices that the request reads
   */
  private record Asked(
      UUID table, long first, long last, long epoch, long deadlineNanos, int slices) {}

  /** Runs a request if this node owns all its tokens. */
  private void runWhenOwned(Asked asked, Reply reply, Runnable request) {
    if (asked.table().equals(BatchLog.TABLE) || asked.table().equals(RegisterRows.TABLE)) {
      reply.failed("this table can only be accessed by its own node");
      return;
    }
    if (asked.epoch() == ring.metadata().epoch()) {
      request.run();
      return;
    }
    whenApplied(
        asked.epoch(),
        asked.deadlineNanos(),
        asked.slices(),
        reply,
        () -> {
          if (isOwnedElseRefuse(asked, reply)) {
            request.run();
          }
        });
  }

  private boolean isOwnedElseRefuse(Asked asked, Reply reply) {
    ClusterMetadata metadata = ring.metadata();
    TableMetadata table =
        asked.table().equals(CanaryTable.ID) ? CanaryTable.TABLE : metadata.table(asked.table());
    if (table == null) {
      reply.refused(Status.STALE_EPOCH, "table " + asked.table() + " no longer exists");
    } else if (asked.epoch() < metadata.fence()) {
      reply.refused(
          Status.STALE_EPOCH,
          "requests from before epoch "
              + metadata.fence()
              + " are refused; asked at "
              + asked.epoch());
    } else if (!metadata.ownsAll(hostId, table.keyspace(), asked.first(), asked.last())) {
      reply.refused(
          Status.NOT_OWNER,
          "this node does not own the requested range at epoch "
              + metadata.epoch()
              + "; asked at "
              + asked.epoch());
    } else {
      return true;
    }
    return false;
  }

  /**
   * Runs a request once this node has applied the epoch with which it was planned. An invalid epoch
   * never arrives, so the memory of waiting requests is bounded.
   */
  private void whenApplied(
      long epoch, long deadlineNanos, int slices, Reply reply, Runnable request) {
    if (epoch <= ring.metadata().epoch()) {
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
    ring.whenApplied(epoch, deadlineNanos, waiting);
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

  private final class Written implements Answer<Done, ReplicaRefusal> {
    private final Reply reply;
    private final long deadlineNanos;

    Written(Reply reply, long deadlineNanos) {
      this.reply = reply;
      this.deadlineNanos = deadlineNanos;
    }

    @Override
    public void succeeded(Done done) {
      reply.ok();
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
        reply.failed(refusal.why());
      }
    }
  }

  private record Rows(Reply reply, boolean digest) implements Answer<ReadResult, ReplicaRefusal> {
    @Override
    public void succeeded(ReadResult result) {
      if (digest) {
        Digest value = Digest.of(result);
        reply.send(
            reply
                .begin(Status.OK, Digest.SIZE_BYTES)
                .writeLong(value.high())
                .writeLong(value.low()));
      } else {
        ByteBuf response = reply.begin(Status.OK, result.fragment().length + 8);
        ReadCodec.writeResult(response, result);
        reply.send(response);
      }
    }

    @Override
    public void failed(ReplicaRefusal refusal) {
      reply.failed(refusal.why());
    }
  }

  private record Encoded<T>(Reply reply, BiConsumer<ByteBuf, T> encoder)
      implements Answer<T, ReplicaRefusal> {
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
