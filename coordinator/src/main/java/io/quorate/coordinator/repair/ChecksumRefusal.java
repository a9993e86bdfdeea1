package io.quorate.coordinator.repair;

/**
 * The reason why a replica has not returned the checksums of its rows.
 *
 * @param why the reason as one line of text
 */
record ChecksumRefusal(Kind kind, String why) {
  /** The kind of refusal. A later one in this list is worse. */
  enum Kind {
    /** The replica has not answered in time. It may be down, or have too many rows in the range. */
    LATE,
    /** The replica is busy with the repairs of other nodes, and can be asked again later. */
    BUSY,
    /** The replica cannot answer. A request for a smaller range would fail, too. */
    REFUSED
  }
}
