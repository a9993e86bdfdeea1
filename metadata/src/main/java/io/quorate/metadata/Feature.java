package io.quorate.metadata;

import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The names of features that older nodes do not know. During an upgrade, a feature is used only
 * when all nodes know its name ({@link ClusterMetadata#features}). Names are never reused or
 * removed.
 */
public final class Feature {
  /**
   * Messages of the metadata ring contain the number of the ring. When an administrator starts a
   * new ring after the loss of most voters, nodes ignore messages of the old one.
   */
  public static final String METADATA_RINGS = "metadata-rings";

  /** Nodes without tokens, which only vote in the metadata ring. */
  public static final String WITNESSES = "witnesses";

  /**
   * One change can remove several dead nodes. Removals that may lose acknowledged rows are refused
   * unless the loss is accepted.
   */
  public static final String REMOVALS_TOGETHER = "removals-together";

  /** A node that leaves the cluster gives the hints that it still keeps to another replica. */
  public static final String HINT_HANDOVER = "hint-handover";

  /**
   * The metadata contain the epoch at which each table was truncated. Hints and batches from before
   * that epoch are ignored.
   */
  public static final String TRUNCATIONS = "truncations";

  /** Changes of ownership run concurrently if they do not overlap; see {@code Overlaps}. */
  public static final String CHANGES_TOGETHER = "changes-together";

  /**
   * Stored rows stay readable after schema changes. A user type can get new fields while keys have
   * this type. A column that was dropped and added again shows the values written after the drop.
   */
  public static final String SCHEMA_KEEPS_ROWS = "schema-keeps-rows";

  /** Conditional updates and SERIAL reads, and the messages that decide them. */
  public static final String CONDITIONAL_UPDATES = "conditional-updates";

  /** Tables with counters, and the messages that add to them. */
  public static final String COUNTERS = "counters";

  /** A second node stores each logged batch, and replays it if the coordinator does not. */
  public static final String BATCH_LOG_COPIES = "batch-log-copies";

  /** A keyspace with tables gets another replication in steps, like any change of ownership. */
  public static final String REPLICATION_IN_STEPS = "replication-in-steps";

  /** Canaries: rows in an internal table, with which nodes test the cluster. */
  public static final String CANARIES = "canaries";

  /** Replicas compare checksums of their rows, and a node that has missed writes repairs itself. */
  public static final String REPAIRS = "repairs";

  /** Tombstones are purged only when all replicas have them; see {@link RepairRounds}. */
  public static final String REPAIR_ROUNDS = "repair-rounds";

  /** The proposal of a repair round names the previous round, so a late proposal is refused. */
  public static final String ROUNDS_IN_ORDER = "rounds-in-order";

  /** The metadata contain roles with their permissions, and the masks of columns. */
  public static final String ROLES = "roles";

  /** Tables have secondary indexes, and nodes search them for each other. */
  public static final String INDEXES = "indexes";

  /** Tables can name Snappy, Deflate and some further options of Cassandra that have no effect. */
  public static final String ALL_STORAGE_OPTIONS = "all-storage-options";

  /** Vectors have elements of any type, and more than 8,192 dimensions. */
  public static final String ALL_VECTORS = "all-vectors";

  /** Tables store the options {@code allow_auto_snapshot} and {@code incremental_backups}. */
  public static final String BACKUP_OPTIONS = "backup-options";

  /** The reply to a forwarded conditional update can name a function that has failed. */
  public static final String FUNCTION_FAILURES = "function-failures";

  /** Time windows have other units than microseconds, and options for tombstones wider ranges. */
  public static final String WIDER_COMPACTION_OPTIONS = "wider-compaction-options";

  /** The features that this build supports. */
  public static final SortedSet<String> KNOWN =
      Collections.unmodifiableSortedSet(
          new TreeSet<>(
              List.of(
                  METADATA_RINGS,
                  WITNESSES,
                  REMOVALS_TOGETHER,
                  HINT_HANDOVER,
                  TRUNCATIONS,
                  CHANGES_TOGETHER,
                  SCHEMA_KEEPS_ROWS,
                  CONDITIONAL_UPDATES,
                  COUNTERS,
                  BATCH_LOG_COPIES,
                  REPLICATION_IN_STEPS,
                  ALL_VECTORS,
                  BACKUP_OPTIONS,
                  WIDER_COMPACTION_OPTIONS,
                  FUNCTION_FAILURES,
                  CANARIES,
                  REPAIRS,
                  REPAIR_ROUNDS,
                  ALL_STORAGE_OPTIONS,
                  ROUNDS_IN_ORDER,
                  ROLES,
                  INDEXES)));

  private Feature() {}
}
