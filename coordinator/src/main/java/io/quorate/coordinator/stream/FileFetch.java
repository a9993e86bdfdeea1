package io.quorate.coordinator.stream;

import io.netty.buffer.ByteBuf;
import io.quorate.coordinator.internode.Internode;
import io.quorate.coordinator.internode.ReplicaRefusal;
import io.quorate.coordinator.internode.Verb;
import io.quorate.coordinator.stream.FileCodec.Arrived;
import io.quorate.coordinator.stream.FileCodec.Read;
import io.quorate.coordinator.stream.FileCodec.Wanted;
import io.quorate.environment.Callback;
import io.quorate.environment.Done;
import io.quorate.environment.connections.CongestionWindow;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.sstable.row.TokenRange;
import io.quorate.sstable.transfer.Chunk;
import io.quorate.sstable.transfer.FileTransfers;
import io.quorate.sstable.transfer.IncomingFiles;
import io.quorate.sstable.transfer.Offer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Copies the next <em>part</em> of some token ranges from another node to this one, as SSTables
 * ({@code FileTransfers}). The source chooses where the part ends. Its chunks are requested one
 * after the other, each while the one before is written, and at the pace of both nodes. From a
 * distant source, a {@link CongestionWindow} of chunks is in flight. They are written in order. A
 * fetch that fails or is stopped leaves nothing behind.
 *
 * <p>Owned by the shard on which it was started.
 */
public final class FileFetch {
  private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(10);

  /** A chunk is requested this many times before the part is given up. */
  private static final int READ_ATTEMPTS = 3;

  /** Receives the progress. Called on the shard. */
  public interface Listener {
    /** The source sends files up to a token. Another fetch can ask for the later tokens. */
    void offered(long lastToken);

    /** Bytes have arrived. They are not in the table yet. */
    void received(long bytes);

    /** Returns the most chunks in flight. Other fetches may use the same connection. */
    int maxWindow();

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
  private final BooleanSupplier refusesFiles;
  private final Listener listener;
  private @Nullable IncomingFiles incoming;
  private @Nullable Offer offer;
  private final CongestionWindow window = new CongestionWindow(1);

  /** The numbers of the chunks that are in flight. */
  private final Set<Long> requested = new TreeSet<>();

  /** The chunks that wait for an earlier one, by number. Their messages are retained. */
  private final Map<Long, Arrived> early = new TreeMap<>();

  /** The first chunk that was not passed to the disk. */
  private long nextChunk;

  /** The last chunk of the part, once it is known. */
  private long lastChunk = Long.MAX_VALUE;

  /** The timeouts of {@link #nextChunk}. */
  private int timeouts;

  private long receivedBytes;
  private int unwritten;

  /** The chunks whose pause for the rate limits has not ended. */
  private int pausing;

  private boolean isStopped;

  /**
   * @param ranges in order
   * @param stream see {@link FileTransfers#offer}
   * @param refusesFiles returns true if the part has to be fetched as rows after all
   */
  public FileFetch(
      RangeFetch.Services node,
      NodeInfo source,
      UUID table,
      List<TokenRange> ranges,
      long stream,
      BooleanSupplier refusesFiles,
      Listener listener) {
    this.node = node;
    this.source = source;
    this.wanted =
        new Wanted(table, ranges.subList(0, Math.min(ranges.size(), FileCodec.MAX_RANGES)), stream);
    this.refusesFiles = refusesFiles;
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
        .askInBackground(
            source,
            Verb.OFFER_FILES,
            wanted::write,
            epoch,
            TIMEOUT_NANOS * Math.clamp(failures, 1, 3),
            wanted::readOffer,
            Callback.of(this::offered, this::refused));
  }

  private void offered(Offer part) {
    offer = part;
    if (isStopped) {
      release();
    } else if (part.hasFiles()) {
      listener.offered(part.lastToken());
      fillWindow();
    } else {
      turnToRows();
    }
  }

  private void turnToRows() {
    stop();
    listener.needsRows(Objects.requireNonNull(offer).lastToken());
  }

  /** Requests chunks, as far as the window, the rate limits and the disk allow. */
  private void fillWindow() {
    int size = Math.min(window.size(), listener.maxWindow());
    for (long number = nextChunk; number < nextChunk + size && number <= lastChunk; number++) {
      if (isStopped || requested.size() + Math.max(pausing, unwritten - 1) >= size) {
        return;
      } else if (!early.containsKey(number) && requested.add(number)) {
        read(number);
      }
    }
  }

  private void read(long number) {
    long sentNanos = node.clock().nanos();
    boolean isAhead = number > nextChunk;
    long chunkBytes = node.isDistant(source) ? node.local().engine().transfers().chunkBytes() : 0;
    node.internode()
        .askInBackground(
            source,
            Verb.READ_FILES,
            new Read(Objects.requireNonNull(offer).id(), number, nextChunk)::write,
            node.internode().epoch(),
            (timeouts + 1) * TIMEOUT_NANOS / 4 + Internode.slowLinkNanos(chunkBytes),
            FileCodec::readChunk,
            Callback.of(
                arrived -> arrived(number, sentNanos, arrived),
                refusal -> notRead(number, isAhead, refusal)));
  }

  /**
   * @param wasAhead true if earlier chunks were in flight. Then the source may have had no memory
   *     for this one, or the part has ended before it
   */
  private void notRead(long number, boolean wasAhead, ReplicaRefusal refusal) {
    requested.remove(number);
    if (wasAhead || (refusal.isTimeout() && ++timeouts < READ_ATTEMPTS)) {
      window.restart();
      fillWindow();
    } else {
      refused(refusal);
    }
  }

  private void arrived(long number, long sentNanos, Arrived arrived) {
    requested.remove(number);
    if (isStopped) {
      return;
    } else if (refusesFiles.getAsBoolean()) {
      turnToRows();
      return;
    }
    window.answered(
        1,
        node.clock().nanos() - sentNanos,
        node.internode().peers().roundTripNanos(source),
        node.isDistant(source) ? FileTransfers.MAX_WINDOW : 1);
    lastChunk = arrived.chunk().endsPart() ? Math.min(lastChunk, number) : lastChunk;
    arrived.message().retain();
    early.put(number, arrived);
    while (nextChunk <= lastChunk && early.containsKey(nextChunk)) {
      write(Objects.requireNonNull(early.remove(nextChunk)));
    }
    fillWindow();
  }

  private void write(Arrived arrived) {
    Offer part = Objects.requireNonNull(offer);
    Chunk chunk = arrived.chunk();
    int bytes = chunk.sizeBytes();
    long pauseNanos =
        Math.max(node.throttle().pauseNanos(bytes), Math.min(arrived.pauseNanos(), TIMEOUT_NANOS));
    long behindNanos = node.local().engine().writePacer().pay(wanted.table(), bytes, true);
    long beganNanos = node.clock().nanos();
    // The last chunk is paid for, too. Otherwise many small parts would have no limit.
    Runnable written =
        chunk.endsPart() ? () -> node.after(pauseNanos, () -> end(part)) : this::written;
    ByteBuf message = arrived.message();
    Callback<Done, IOException> answer =
        Callback.of(
            done -> {
              message.release();
              long workedNanos = node.clock().nanos() - beganNanos;
              node.after(Math.max(behindNanos, node.pacer().afterElastic(workedNanos)), written);
            },
            failure -> {
              message.release();
              fail("cannot store the files of " + source.internode() + ": " + failure.getMessage());
            });
    Objects.requireNonNull(incoming)
        .write(chunk, part.bytes() - receivedBytes, answer.on(node.shard()));
    nextChunk++;
    timeouts = 0;
    unwritten++;
    receivedBytes += bytes;
    listener.received(bytes);
    if (pauseNanos > 0) {
      pausing++;
      node.shard().schedule(pauseNanos, this::paused);
    }
  }

  private void paused() {
    pausing--;
    fillWindow();
  }

  private void written() {
    unwritten--;
    fillWindow();
  }

  private void end(Offer part) {
    if (!isStopped && refusesFiles.getAsBoolean()) {
      turnToRows();
    } else if (!isStopped) {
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
      early.values().forEach(arrived -> arrived.message().release());
      early.clear();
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
      node.internode().sendOneWay(source.address(), Verb.RELEASE_FILES, id);
    }
  }
}
