package io.quorate.node.ownership;

import io.quorate.coordinator.stream.FileFetch;
import io.quorate.coordinator.stream.RangeFetch;
import io.quorate.environment.Shard;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.sstable.row.TokenRange;
import java.util.List;
import java.util.UUID;
import java.util.function.BooleanSupplier;

/**
 * Runs a {@link FileFetch} from a near source on another shard, whose connection then carries the
 * chunks. The listener is still called on the shard that decides.
 */
final class DelegatedFetch implements FileFetch.Listener {
  /** The deciding shard is not woken for each chunk. */
  private static final long REPORTED_BYTES = 8 << 20;

  private final Shard home;
  private final Shard shard;
  private final FileFetch.Listener listener;
  private final FileFetch fetch;
  private volatile boolean isStopped;

  /** Owned by the shard of the fetch. */
  private long unreportedBytes;

  /** The further parameters are those of {@link FileFetch}. */
  DelegatedFetch(
      RangeFetch.Services node,
      Shard shard,
      NodeInfo source,
      UUID table,
      List<TokenRange> ranges,
      long stream,
      BooleanSupplier refusesFiles,
      FileFetch.Listener listener) {
    this.home = node.shard();
    this.shard = shard;
    this.listener = listener;
    // No chunk is written after the stop, however late the other shard hears of it.
    this.fetch =
        new FileFetch(
            node.on(shard),
            source,
            table,
            ranges,
            stream,
            () -> isStopped || refusesFiles.getAsBoolean(),
            this);
  }

  void start(int failures) {
    shard.execute(() -> fetch.start(failures));
  }

  void stop() {
    isStopped = true;
    shard.execute(fetch::stop);
  }

  private void report(Runnable event) {
    long bytes = unreportedBytes;
    unreportedBytes = 0;
    home.execute(() -> {
      if (!isStopped) {
        listener.received(bytes);
        event.run();
      }
    });
  }

  @Override
  public void offered(long lastToken) {
    report(() -> listener.offered(lastToken));
  }

  @Override
  public void received(long bytes) {
    unreportedBytes += bytes;
    if (unreportedBytes >= REPORTED_BYTES) {
      report(() -> {});
    }
  }

  @Override
  public int maxWindow() {
    return 1;
  }

  @Override
  public void installed(long lastToken) {
    report(() -> listener.installed(lastToken));
  }

  @Override
  public void needsRows(long lastToken) {
    report(() -> listener.needsRows(lastToken));
  }

  @Override
  public void failed(String why) {
    report(() -> listener.failed(why));
  }
}
