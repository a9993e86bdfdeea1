package io.quorate.simulation.model;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The writes of one cell, for the checks of a change feed. Each write has a <em>version</em>, and
 * the greatest one wins: a timestamp, or a number that only grows. A write stores its version as
 * its value, or deletes the cell.
 *
 * <p>Example: the writes 3, "delete" 5 and 8 were sent, and 3 is acknowledged. A consumer may have
 * 3, null or 8. Once it has had null, it may no longer have 3.
 */
public final class CellVersions {
  /** The result of {@link #explain} if there is no explanation. */
  public static final long NONE = -1;

  /** True for a deletion. */
  private final TreeMap<Long, Boolean> sent = new TreeMap<>();

  private final List<Proof> proofs = new ArrayList<>();

  /**
   * A request whose answer has shown that a quorum has a version, or a newer one.
   *
   * @param isWrite false if the request was a page of a feed
   * @param began the time of the request, in any unit
   * @param ended the time of its answer
   * @param epoch at most that of the metadata with which the request was planned
   */
  public record Proof(
      long version, String datacenter, boolean isWrite, long began, long ended, long epoch) {}

  /** Notes a write that may take effect from now on. */
  public void send(long version, boolean isDeletion) {
    sent.put(version, isDeletion);
  }

  public void prove(Proof proof) {
    proofs.add(proof);
  }

  /** Returns the greatest version that was sent; 0 if there is none. */
  public long newest() {
    return sent.isEmpty() ? 0 : sent.lastKey();
  }

  /** Returns the greatest version of a deletion that was sent; 0 if there is none. */
  public long newestDeletion() {
    return sent.reversed().entrySet().stream()
        .filter(Map.Entry::getValue)
        .mapToLong(Map.Entry::getKey)
        .findFirst()
        .orElse(0);
  }

  /** Returns the greatest version of some proofs; 0 if there is none. */
  public long proven(Predicate<Proof> counts) {
    long greatest = 0;
    for (Proof proof : proofs) {
      greatest = proof.version > greatest && counts.test(proof) ? proof.version : greatest;
    }
    return greatest;
  }

  /**
   * Returns the least version, from a given one on, that gives the cell a value. Returns 0 for a
   * cell that need not have been written, and {@link #NONE} if the value is too old or was never
   * written.
   */
  public long explain(@Nullable Long value, long least) {
    if (value != null) {
      return value >= least && Boolean.FALSE.equals(sent.get(value)) ? value : NONE;
    }
    return least == 0
        ? 0
        : sent.tailMap(least).entrySet().stream()
            .filter(Map.Entry::getValue)
            .mapToLong(Map.Entry::getKey)
            .findFirst()
            .orElse(NONE);
  }
}
