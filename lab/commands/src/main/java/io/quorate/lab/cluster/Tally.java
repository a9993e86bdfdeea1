package io.quorate.lab.cluster;

import io.quorate.admin.api.Json.Named;
import io.quorate.admin.api.Json.Omitted;
import io.quorate.tools.cli.ErrorText;
import java.util.Map;
import java.util.TreeMap;
import org.HdrHistogram.Histogram;

/** The latencies and the failures of the requests of a load. Safe for concurrent use. */
public final class Tally {
  private final Histogram latencyMicros = new Histogram(3);
  private final Map<String, Integer> errors = new TreeMap<>();
  private long requests;
  private long failed;
  private long unknown;

  /**
   * The results of a load.
   *
   * @param failed requests that were refused, and reads without a response
   * @param unknown writes that may or may not have been applied
   * @param staleReads reads that did not return an acknowledged write
   * @param errors number of failures by message
   */
  public record Totals(
      @Named("load") String name,
      long requests,
      long failed,
      long unknown,
      @Omitted long staleReads,
      @Named("acknowledged_writes") long acknowledged,
      @Named("p50_ms") double p50Millis,
      @Named("p99_ms") double p99Millis,
      @Named("max_ms") double maxMillis,
      Map<String, Integer> errors) {
    /** Returns the requests that have failed, or whose outcome is unknown. */
    public long unsuccessful() {
      return failed + unknown;
    }
  }

  /** Adds the latency of a request that ends now. */
  public synchronized void time(long beginNanos) {
    latencyMicros.recordValue((System.nanoTime() - beginNanos) / 1_000);
  }

  /** Forgets the latencies so far. */
  synchronized void resetLatencies() {
    latencyMicros.reset();
  }

  public synchronized void succeeded() {
    requests++;
  }

  /**
   * @param isUnknown true for a write that may have been applied
   */
  public synchronized void failed(Throwable failure, boolean isUnknown) {
    requests++;
    if (isUnknown) {
      unknown++;
    } else {
      failed++;
    }
    errors.merge(ErrorText.describe(failure), 1, Integer::sum);
  }

  public synchronized Totals totals(String name, long staleReads, long acknowledged) {
    return new Totals(
        name,
        requests,
        failed,
        unknown,
        staleReads,
        acknowledged,
        latencyMicros.getValueAtPercentile(50) / 1e3,
        latencyMicros.getValueAtPercentile(99) / 1e3,
        latencyMicros.getMaxValue() / 1e3,
        Map.copyOf(errors));
  }
}
