package io.quorate.cql.request;

/** The kinds of requests that read or write rows. Requests of one kind are executed alike. */
public enum RequestKind {
  /** A SELECT with a partition key. */
  READ,

  /** A SELECT without a partition key. */
  RANGE,

  /** A write to one partition. */
  WRITE,

  /** A write to several partitions. */
  BATCH,

  /** An increment of counters. */
  COUNTER,

  /** A conditional update: a statement with IF. */
  CONDITIONAL,

  /** A statement from BEGIN TRANSACTION to COMMIT TRANSACTION. */
  TRANSACTION
}
