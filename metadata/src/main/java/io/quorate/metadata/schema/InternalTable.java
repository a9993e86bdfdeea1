package io.quorate.metadata.schema;

import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The tables that belong to the nodes themselves. They are not in the schema, so clients cannot
 * read or change them. For all of them:
 *
 * <ul>
 *   <li>Each node creates them at its start.
 *   <li>A replica that misses a write gets no hint.
 *   <li>Repair rounds do not compare them, so their tombstones are purged by age.
 * </ul>
 */
public enum InternalTable {
  /** The logged batches that are in progress. Each of them is also in the log of another node. */
  BATCH_LOG(1, Placement.NODE, OnDamage.DISCARD),

  /** The state of the Paxos acceptors. */
  REGISTERS(2, Placement.WITH_ROWS, OnDamage.REFETCH),

  /** The rows of {@code CanaryTable}. Each of them is written again within seconds. */
  CANARIES(3, Placement.REPLICATED, OnDamage.DISCARD),

  /** The entries of the change feed: the keys that this node has written recently. */
  FEED(4, Placement.NODE, OnDamage.TELL_READERS);

  /** The nodes that store a row. */
  public enum Placement {
    /** The node that has written it. Other nodes can neither read nor write it. */
    NODE,
    /**
     * The replicas of the partition that it describes. Each of them writes its own copy, and new
     * owners stream it.
     */
    WITH_ROWS,
    /** The replicas of its token, as for a row of a client. New owners do not stream it. */
    REPLICATED
  }

  /** The treatment of rows that were lost with a damaged SSTable. */
  public enum OnDamage {
    DISCARD,
    REFETCH,
    /** They are given up, and those who would have read them learn of the gap. */
    TELL_READERS
  }

  /** The first half of all ids: "QUORAT" in ASCII, and the version bits of a UUID. */
  private static final long ID_PREFIX = 0x51_55_4F_52_41_54_40_00L;

  private final UUID id;
  private final Placement placement;
  private final OnDamage onDamage;

  InternalTable(int number, Placement placement, OnDamage onDamage) {
    this.id = new UUID(ID_PREFIX, number);
    this.placement = placement;
    this.onDamage = onDamage;
  }

  /** Returns the internal table with an id; null if there is none. Called for each request. */
  public static @Nullable InternalTable of(UUID id) {
    if (id.getMostSignificantBits() == ID_PREFIX) {
      for (InternalTable table : values()) {
        if (table.id.equals(id)) {
          return table;
        }
      }
    }
    return null;
  }

  public UUID id() {
    return id;
  }

  public Placement placement() {
    return placement;
  }

  public OnDamage onDamage() {
    return onDamage;
  }
}
