package io.quorate.environment;

import java.util.UUID;

/**
 * Names a <em>workload</em>: the requests of one role, or its batch work. Each workload gets a
 * share of a node.
 *
 * @param code equal on all nodes. The lowest bit marks batch work
 */
public record WorkloadId(int code) {
  /** The work of the node itself. It never waits for a turn. */
  public static final WorkloadId NODE = new WorkloadId(0);

  /** The clients of a node that needs no login. */
  public static final WorkloadId ANONYMOUS = new WorkloadId(2);

  /** Ordinary work gets this many times the share of batch work. */
  public static final int BATCH_DIVISOR = 8;

  /** Returns the workload of a role. One of 500 million pairs of roles has the same workload. */
  public static WorkloadId ofRole(UUID id) {
    return new WorkloadId(id.hashCode() << 3 | 4);
  }

  public WorkloadId asBatch() {
    return new WorkloadId(code | 1);
  }

  public boolean isBatch() {
    return (code & 1) != 0;
  }

  public boolean isNode() {
    return code == 0;
  }

  /** Returns how many places this workload gets where ordinary work gets some; at least one. */
  public int shareOf(int places) {
    return Math.max(1, isBatch() ? places / BATCH_DIVISOR : places);
  }
}
