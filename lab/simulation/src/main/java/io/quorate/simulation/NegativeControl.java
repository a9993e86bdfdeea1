package io.quorate.simulation;

/** An error that is made on purpose. A checker must detect it. No scenario has one. */
enum NegativeControl implements Ingredient {
  /** Registers and large rows are written and read at ONE, and queries ask one replica. */
  LEVEL_ONE,
  /** Disks only pretend to sync the commit log. All nodes lose power when the faults end. */
  LYING_DISKS,
  /** Clients send no causal context. */
  NO_CONTEXTS,
  /** Clients repeat increments of counters after a timeout. */
  REPEATED_INCREMENTS,
  /** Metadata are read without requesting the read index from the ring. */
  NO_READ_INDEX,
  /** Streams make no progress while clients work. */
  STARVED_STREAMS,
  /** Tombstones are purged after {@code gc_grace_seconds}. */
  PURGE_BY_AGE,

  /** A consumer stores its cursor before the rows of the page. */
  CURSOR_STORED_FIRST,

  /** A consumer stores no cursor before its first complete page. */
  FIRST_CURSOR_UNSTORED
}
