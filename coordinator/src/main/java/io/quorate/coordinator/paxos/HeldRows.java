package io.quorate.coordinator.paxos;

import io.quorate.coordinator.replica.LocalReplica;
import io.quorate.environment.MemoryBudget;

/**
 * Accounts for the large rows that a proposer or an acceptor keeps while it waits. Many partitions
 * may wait at once. Owned by one shard.
 */
final class HeldRows {
  private final MemoryBudget.Account memory;
  private long heldBytes;

  HeldRows(MemoryBudget.Account memory) {
    this.memory = memory;
  }

  /**
   * Returns false if the rows of a reply must be dropped. A holder that has rows already may always
   * keep more. Otherwise it might never collect the replies of a majority.
   */
  boolean hold(PaxosReply reply) {
    long bytes = reply instanceof PaxosReply.Rows rows ? rows.result().sizeBytes() : 0;
    if (bytes < LocalReplica.LARGE_BYTES) {
      return true;
    }
    if (heldBytes == 0 && memory.isFull()) {
      return false;
    }
    memory.change(bytes);
    heldBytes += bytes;
    return true;
  }

  void release() {
    if (heldBytes > 0) {
      memory.change(-heldBytes);
      heldBytes = 0;
    }
  }
}
