package io.quorate.coordinator.repair;

import io.netty.buffer.ByteBuf;
import io.quorate.coordinator.internode.ReplicaRefusal;
import io.quorate.coordinator.internode.Verb;
import io.quorate.coordinator.repair.FileCodec.Arrived;
import io.quorate.coordinator.repair.FileCodec.Read;
import io.quorate.coordinator.repair.FileCodec.Wanted;
import io.quorate.environment.Answer;
import io.quorate.environment.Done;
import io.quorate.metadata.NodeInfo;
import io.quorate.sstable.row.TokenRange;
import io.quorate.sstable.transfer.Chunk;
import io.quorate.sstable.transfer.IncomingFiles;
import io.quorate.sstable.transfer.Offer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Copies the next <em>part</em> of some token ranges from another node to this one, as SSTables
 * ({@code FileTransfers}). The source chooses where the part ends. Its chunks are requested one
 * after the other, each while the one before is written, and within the rate limits of both nodes.
 * A fetch that fails or is stopped leaves nothing behind.
 *
 * <p>Owned by the shard on which it was started.
 */
public final class FileFetch {
  private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(10);

  /** A chunk is requested this many times before the part is given up. */
  private static final int READ_ATTEMPTS = 3;

  /** The most chunks that wait for the disk. */
  private static final int MAX_UNWRITTEN = 2;

  /** Receives the progress. Called on the shard. */
  public interface Listener {
    /** Bytes have arrived. They are not in the table yet. */
    void received(long bytes);

    /** The table has the ranges up to a token, durably. */
    void installed(long lastToken);

    /** The ranges up to a token have to be fetched as rows ({@link RangeFetch}). */
    void needsRows(long lastToken);

    /**
     * The fetch has failed and does not retry.
     *
     * @param why one line
     */
    void failed(String why);
  }

  private final RangeFetch.Services node;
  private final NodeInfo source;
  private final Wanted wanted;
  private final Listener listener;
  private @Nullable IncomingFiles incoming;
  private @Nullable Offer offer;
  private long nextChunk;
  private long receivedBytes;
  private int unwritten;

  /** True if the next chunk is requested as soon as the disk has taken one. */
  private boolean awaitsDisk;

  private boolean isStopped;

  /**
   * @param ranges in order
   */
  public FileFetch(
      RangeFetch.Services node,
      NodeInfo source,
      UUID table,
      List<TokenRange> ranges,
      Listener listener) {
    this.node = node;
    this.source = source;
    this.wanted =
        new Wanted(table, ranges.subList(0, Math.min(ranges.size(), FileCodec.MAX_RANGES)));
    this.listener = listener;
  }

  /**
   * Asks the source for the part.
   *
   * @param failures the number of attempts that have failed just before. The source then gets more
   *     time for its flush
   */
  public void start(int failures) {
    long epoch = node.internode().epoch();
    TokenRange span =
        new TokenRange(wanted.ranges().getFirst().first(), wanted.ranges().getLast().last());
    incoming = node.local().engine().transfers().receive(wanted.table(), span, epoch);
    if (incoming == null) {
      node.shard().execute(() -> fail("table " + wanted.table() + " is unknown"));
      return;
    }
    node.internode()
        .ask(
            source.internode(),
            Verb.OFFER_FILES,
            wanted::write,
            epoch,
            node.clock().nanos() + TIMEOUT_NANOS * Math.clamp(failures, 1, 3),
            wanted::readOffer,
            Answer.of(this::offered, this::refused));
  }

  private void offered(Offer part) {
    offer = part;
    if (isStopped) {
      release();
    } else if (part.hasFiles()) {
      read(1);
    } else {
      stop();
      listener.needsRows(part.lastToken());
    }
  }

  private void read(int attempt) {
    if (isStopped) {
      return;
    }
    node.internode()
        .ask(
            source.internode(),
            Verb.READ_FILES,
            new Read(Objects.requireNonNull(offer).id(), nextChunk)::write,
            node.internode().epoch(),
            node.clock().nanos() + attempt * TIMEOUT_NANOS / 4,
            FileCodec::readChunk,
            Answer.of(
                this::received,
                refusal -> {
                  if (refusal.kind() == ReplicaRefusal.Kind.TIMEOUT && attempt < READ_ATTEMPTS) {
                    read(attempt + 1);
                  } else {
                    refused(refusal);
                  }
                }));
  }

  private void received(Arrived arrived) {
    if (isStopped) {
      return;
    }
    Offer part = Objects.requireNonNull(offer);
    Chunk chunk = arrived.chunk();
    int bytes = chunk.sizeBytes();
    long pauseNanos =
        Math.max(node.pauseNanos(bytes), Math.min(arrived.pauseNanos(), TIMEOUT_NANOS));
    // The last chunk is paid for, too. Otherwise many small parts would have no limit.
    Runnable written = chunk.endsPart() ? () -> after(pauseNanos, () -> end(part)) : this::written;
    ByteBuf message = arrived.message().retain();
    Answer<Done, IOException> answer =
        Answer.of(
            done -> {
              message.release();
              written.run();
            },
            failure -> {
              message.release();
              fail("cannot store the files of " + source.internode() + ": " + failure.getMessage());
            });
    Objects.requireNonNull(incoming)
        .write(chunk, part.bytes() - receivedBytes, answer.on(node.shard()));
    nextChunk++;
    unwritten++;
    receivedBytes += bytes;
    listener.received(bytes);
    if (!chunk.endsPart()) {
      after(pauseNanos, this::readIfDiskKeepsUp);
    }
  }

  private void after(long pauseNanos, Runnable then) {
    if (pauseNanos > 0) {
      node.shard().schedule(pauseNanos, then);
    } else {
      then.run();
    }
  }

  private void readIfDiskKeepsUp() {
    awaitsDisk = unwritten >= MAX_UNWRITTEN;
    if (!awaitsDisk) {
      read(1);
    }
  }

  private void written() {
    unwritten--;
    if (awaitsDisk) {
      readIfDiskKeepsUp();
    }
  }

  private void end(Offer part) {
    if (!isStopped) {
      stop();
      listener.installed(part.lastToken());
    }
  }

  private void refused(ReplicaRefusal refusal) {
    fail(source.internode() + ": " + refusal.why());
  }

  private void fail(String why) {
    if (!isStopped) {
      stop();
      listener.failed(why);
    }
  }

  /** Gives up the files on both nodes, and stops calling the listener. */
  public void stop() {
    if (!isStopped) {
      isStopped = true;
      if (incoming != null) {
        incoming.abandon();
      }
      release();
    }
  }

  /** If this message is lost, the source gives the files up after some time. */
  private void release() {
    if (offer != null && offer.hasFiles()) {
      byte[] id = ByteBuffer.allocate(Long.BYTES).putLong(offer.id()).array();
      node.internode().sendOneWay(source.internode(), Verb.RELEASE_FILES, id);
    }
  }
}
