package io.quorate.coordinator.replica;

import io.quorate.environment.MemoryBudget;

/**
 * The memory of the rows that one request keeps while it waits. It is released all at once.
 *
 * <p>Owned by one shard.
 */
public final class MemoryHold {
  private final MemoryBudget.Account memory;
  private long heldBytes;
  private boolean hasLargeAnswer;

  public MemoryHold(MemoryBudget.Account memory) {
    this.memory = memory;
  }

  public long bytes() {
    return heldBytes;
  }

  /** Holds more memory, without checking the limit. */
  public void add(long bytes) {
    memory.change(bytes);
    heldBytes += bytes;
  }

  /** Holds more memory. Returns false if that would exceed the limit. */
  public boolean take(long bytes) {
    if (!memory.take(bytes)) {
      return false;
    }
    heldBytes += bytes;
    return true;
  }

  /**
   * Holds the answer of a replica. Returns false if the read must fail. A small answer is always
   * taken. A read that already holds a large one may exceed the limit, so that it can complete and
   * free its memory.
   */
  public boolean takeAnswer(long bytes) {
    if (hasLargeAnswer || bytes < LocalReplica.LARGE_BYTES) {
      add(bytes);
      return true;
    }
    hasLargeAnswer = take(bytes);
    return hasLargeAnswer;
  }

  /**
   * Holds the rows of a Paxos reply. Returns false if they must be dropped. A small reply is not
   * counted. A holder that has rows already may always keep more. Otherwise it might never collect
   * the replies of a majority.
   */
  public boolean takeUnlessFull(long bytes) {
    if (bytes < LocalReplica.LARGE_BYTES) {
      return true;
    }
    if (heldBytes == 0 && memory.isFull()) {
      return false;
    }
    add(bytes);
    return true;
  }

  public void release() {
    hasLargeAnswer = false;
    if (heldBytes > 0) {
      add(-heldBytes);
    }
  }
}
