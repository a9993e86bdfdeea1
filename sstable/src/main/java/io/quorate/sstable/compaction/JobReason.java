package io.quorate.sstable.compaction;

/** The reason for a compaction job. It decides how the job is paced, and whether it may wait. */
enum JobReason {
  /** A {@link MaintenanceRequest} has made the job. Its task tells the kind of work. */
  REQUEST("request"),

  /** The strategy of the table asks for the merge. */
  STRATEGY("due"),

  /** The {@link GarbageRule} has found too many overwritten rows. */
  GARBAGE("garbage"),

  /** The inputs have only expired data, and tombstones that can be purged. */
  EXPIRED("everything has expired"),

  /** One SSTable has enough tombstones that can be purged. */
  TOMBSTONES("tombstones"),

  /** The {@link WindowRule} measures the garbage in a time window. */
  DRY_RUN("dry run"),

  /** A dry run has found enough garbage in a time window. */
  WINDOW_GARBAGE("garbage in a time window"),

  /** One SSTable is due for {@link StrongCompression}. */
  STRONG_COMPRESSION("strong compression");

  /** The words for the log. */
  final String text;

  JobReason(String text) {
    this.text = text;
  }
}
