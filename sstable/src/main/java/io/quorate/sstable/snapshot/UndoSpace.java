package io.quorate.sstable.snapshot;

import java.util.List;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The space on a disk, and the rule by which rows that are kept for an undo give way.
 *
 * @param freeBytes without the bytes that background work has asked for. It may be negative
 */
public record UndoSpace(long freeBytes, long totalBytes) {
  /** They give way below this share of free space, which is above that of the alert. */
  private static final double LEAST_FREE_SHARE = 0.15;

  /** They stay even then, while they are this many times smaller than the free space. */
  private static final int NEGLIGIBLE = 8;

  /**
   * Returns the one that is deleted next; null if all may stay. The oldest one goes first, but
   * small ones are not given up for a large one that has to go anyway.
   *
   * @param kept oldest first
   * @param costBytes also counts the tables that cannot purge because of it
   */
  public <T> @Nullable T givingWay(
      List<T> kept, ToLongFunction<T> fileBytes, ToLongFunction<T> costBytes) {
    long bytes = kept.stream().mapToLong(fileBytes).sum();
    boolean isInVain = freeBytes + bytes < 0;
    if (isInVain
        || freeBytes >= LEAST_FREE_SHARE * totalBytes
        || kept.stream().mapToLong(costBytes).sum() <= Math.max(0, freeBytes) / NEGLIGIBLE) {
      return null;
    }
    long smallBytes = Math.max(freeBytes / NEGLIGIBLE, bytes / kept.size() / NEGLIGIBLE);
    return kept.stream()
        .filter(one -> costBytes.applyAsLong(one) > smallBytes)
        .findFirst()
        .orElse(kept.getFirst());
  }
}
