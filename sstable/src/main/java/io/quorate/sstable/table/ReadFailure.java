package io.quorate.sstable.table;

/** A failed read. The engine never returns a part of the rows or damaged data instead. */
public record ReadFailure(Reason reason, String message) {

  public enum Reason {
    /** The table does not exist. */
    UNKNOWN_TABLE,
    /** The table has no such secondary index. */
    UNKNOWN_INDEX,
    /** Data that the answer needs is damaged and quarantined. Other replicas have it. */
    DAMAGED,
    /** Too many reads wait for the disk. */
    OVERLOADED,
    /** The disk has failed. */
    DISK
  }
}
