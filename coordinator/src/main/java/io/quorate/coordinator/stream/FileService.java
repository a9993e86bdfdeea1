package io.quorate.coordinator.stream;

import io.netty.buffer.ByteBuf;
import io.quorate.coordinator.internode.Internode;
import io.quorate.coordinator.internode.Internode.Reply;
import io.quorate.coordinator.internode.Verb;
import io.quorate.coordinator.replica.ReplicaService;
import io.quorate.coordinator.stream.FileCodec.Read;
import io.quorate.coordinator.stream.FileCodec.Wanted;
import io.quorate.environment.Callback;
import io.quorate.environment.Clock;
import io.quorate.environment.Pacer;
import io.quorate.environment.Shards;
import io.quorate.metadata.schema.InternalTable;
import io.quorate.sstable.transfer.Chunk;
import io.quorate.sstable.transfer.FileTransfers;
import java.io.IOException;
import java.util.function.Function;

/** Answers the requests of a {@link FileFetch} on another node. Safe for use from every shard. */
public final class FileService {
  private final Clock clock;
  private final Shards shards;
  private final FileTransfers transfers;
  private final Pacer pacer;

  private FileService(Clock clock, Shards shards, FileTransfers transfers, Pacer pacer) {
    this.clock = clock;
    this.shards = shards;
    this.transfers = transfers;
    this.pacer = pacer;
  }

  /** Registers the message handlers. To be called before the messaging starts. */
  public static void serve(Shards shards, RangeFetch.Services node, ReplicaService requests) {
    FileTransfers transfers = node.local().engine().transfers();
    FileService service = new FileService(node.clock(), shards, transfers, node.pacer());
    Internode internode = node.internode();
    internode.onRequest(
        Verb.OFFER_FILES,
        Wanted::read,
        (from, epoch, deadline, wanted, reply) ->
            requests.runWhenOwned(
                wanted.table(),
                ReplicaService.Target.of(wanted.table(), wanted.ranges()),
                epoch,
                deadline,
                reply,
                () -> service.offer(wanted, deadline, reply)));
    internode.onRequest(
        Verb.READ_FILES,
        Read::read,
        (from, epoch, deadline, read, reply) -> service.read(read, deadline, reply));
    internode.onOneWay(Verb.RELEASE_FILES, ByteBuf::readLong, (from, id) -> transfers.release(id));
  }

  private void offer(Wanted wanted, long deadlineNanos, Reply reply) {
    if (InternalTable.of(wanted.table()) != null) {
      reply.failed("the files of an internal table are not sent");
      return;
    }
    transfers.offer(
        wanted.table(),
        wanted.ranges(),
        wanted.stream(),
        answer(
            reply,
            offer -> {
              keepForNextRequest(offer.id(), deadlineNanos);
              return FileCodec.writeOffer(reply.begin(3 * Long.BYTES), offer);
            }));
  }

  private void read(Read read, long deadlineNanos, Reply reply) {
    keepForNextRequest(read.id(), deadlineNanos);
    long beganNanos = clock.nanos();
    transfers.read(
        read.id(),
        read.number(),
        read.firstNeeded(),
        answer(reply, chunk -> encode(chunk, beganNanos, reply)));
  }

  /** On a slow link the answer may take until the deadline, and the next request as long again. */
  private void keepForNextRequest(long id, long deadlineNanos) {
    transfers.extendLease(id, 2 * (deadlineNanos - clock.nanos()));
  }

  private ByteBuf encode(Chunk chunk, long beganNanos, Reply reply) {
    int bytes = chunk.sizeBytes();
    ByteBuf response = reply.begin(FileCodec.CHUNK_HEADER_BYTES + bytes);
    return FileCodec.writeChunk(response, pacer.afterElastic(clock.nanos() - beganNanos), chunk);
  }

  /** Returns an answer that encodes its result at once, and sends it from the calling shard. */
  private <T> Callback<T, IOException> answer(Reply reply, Function<T, ByteBuf> response) {
    Callback<ByteBuf, String> send =
        Callback.<ByteBuf, String>of(reply::send, reply::failed).on(shards.currentOrFirst());
    return Callback.of(
        value -> send.succeeded(response.apply(value)),
        failure -> send.failed(String.valueOf(failure.getMessage())));
  }
}
