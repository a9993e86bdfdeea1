package io.quorate.metadata;

import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The names of features that the previous release does not have. Code uses such a feature only when
 * {@link ClusterMetadata#features} contains its name, which is after the operator has finalized the
 * upgrade. A name is never reused or removed.
 *
 * <p>Each running node supports the features of 0.3.0, but data from earlier releases lack them
 * until the next finalization. So they are still checked where they change the result of an entry
 * in the metadata log, or the files of a table.
 */
public final class Feature {
  /** Replicas filter, project and aggregate the rows of a scan, and confirm them by digests. */
  public static final String REPLICA_SCANS = "replica-scans";

  /** Indexes on vectors, their codes in SSTables, and the messages of a search in them. */
  public static final String VECTOR_SEARCH = "vector-search";

  /** Tables have materialized views, whose postings are searched in the order of their terms. */
  public static final String VIEWS = "materialized-views";

  /** Transactions: their statements, their messages, and the intents in Paxos proposals. */
  public static final String TRANSACTIONS = "transactions";

  /**
   * The messages for distant nodes: relayed and compressed requests, proposers in the data centre
   * of the coordinator, and SERIAL reads without a ballot.
   */
  public static final String REGIONS = "regions";

  /** The metadata have a {@link Restore}, so that the nodes drive it. */
  public static final String RESTORES = "restores";

  /** SSTables with strong compression, and the manifests that allow it. */
  public static final String STRONG_COMPRESSION = "strong-compression";

  /** The change feeds in the metadata, their entries, and the messages that read these. */
  public static final String CHANGE_FEED = "change-feed";

  /** A cursor of a change feed names the start of each node that has given its position. */
  public static final String FEED_SERIES = "feed-series";

  /** The metadata have the {@link PastRings} of the change feeds. */
  public static final String PAST_RINGS = "past-rings";

  /** Nodes keep the files of truncated and dropped tables, and a restore can read them. */
  public static final String AUTO_SNAPSHOTS = "auto-snapshots";

  /** The ring refuses changes that make the schema or the roles too large. */
  public static final String METADATA_LIMITS = "metadata-limits";

  /** Columns have constraints. */
  public static final String CONSTRAINTS = "constraints";

  /** Keyspaces have the texts of COMMENT ON and SECURITY LABEL. */
  public static final String ANNOTATIONS = "annotations";

  /**
   * The ring refuses changes that leave rows without a replica, and an ALTER KEYSPACE that was
   * planned with outdated options. The first replicas of a keyspace fetch from all nodes.
   */
  public static final String REPLICATION_CHECKS = "replication-checks";

  /** The options of a table tell whether it has named the default {@code gc_grace_seconds}. */
  public static final String GRACE_PERIODS = "grace-periods";

  /**
   * A node of 0.3.0 continues its parts of counters after a restart, and adds a mark to their
   * values.
   */
  public static final String COUNTER_TERMS = "counter-terms";

  /** The leader of an increment refuses it if it lacks the metadata, and may be asked again. */
  public static final String COUNTER_LEADERS = "counter-leaders";

  /** Archived logs are marked as superseded, and not deleted, when a clock goes back. */
  public static final String SUPERSEDED_LOGS = "superseded-logs";

  /** A request for files names its stream, so that the source flushes a table once for it. */
  public static final String NAMED_STREAMS = "named-streams";

  /** Roles can be batch work, and a request to a replica names its workload. */
  public static final String WORKLOADS = "workloads";

  /** Each backup has a pause, takes the layout of its cut, and completes logged batches. */
  public static final String BACKUP_CUTS = "backup-cuts";

  /** A schedule keeps weekly and monthly backups, and old backups keep no archived logs. */
  public static final String BACKUP_RETENTION = "backup-retention";

  /** The purge horizon and the retention of backups follow clocks that return from the future. */
  public static final String CLOCK_REWINDS = "clock-rewinds";

  /** The elements of a new list have identifiers that those of no other list have. */
  public static final String DISTINCT_LISTS = "distinct-lists";

  /** A node fetches committed changes of the metadata from any node, also without a leader. */
  public static final String PEER_CATCH_UP = "peer-catch-up";

  /** A backup schedule keeps its other options, also if it is switched off, or changed twice. */
  public static final String PAUSED_SCHEDULES = "paused-schedules";

  /**
   * The rounds keep the tombstones of imported tables, an undo ends with a repair, and a dropped
   * column has an auto snapshot.
   */
  public static final String SAFE_UNDO = "safe-undo";

  /** No node relies on lifetime limits, so no write or import has to raise one. */
  public static final String UNLIMITED_LIFETIMES = "unlimited-lifetimes";

  /** A proposer names the reason for which it refuses a statement, beside the text. */
  public static final String SERIAL_REASONS = "serial-reasons";

  /** The settings have the progress of the init scripts, which only one command can change. */
  public static final String INIT_SCRIPTS = "init-scripts";

  /** The cluster has an ID. Relays and the metadata ring know nodes by their host IDs. */
  public static final String HOST_IDS = "host-ids";

  /** A join of several nodes can leave out one of them, which is then behind. */
  public static final String ABSENT_NEWCOMERS = "absent-newcomers";

  /** A report for a repair round names the tables that have received old timestamps. */
  public static final String BACKDATED_TABLES = "backdated-tables";

  /** A schedule makes a partial backup if too many nodes are down, and retains few of these. */
  public static final String PARTIAL_SCHEDULES = "partial-schedules";

  /** The pattern of a constraint can have escapes of Java that RE2 lacks. */
  public static final String JAVA_PATTERNS = "java-patterns";

  /** A change of the replication fetches from all former replicas, not only from a majority. */
  public static final String FORMER_REPLICAS = "former-replicas";

  /** An undo sends the rows that a node no longer owns to their present replicas. */
  public static final String MOVED_UNDO = "moved-undo";

  /** The repair rounds have a {@link HintGrace}, so that the purge waits for hints and batches. */
  public static final String HINT_GRACE = "hint-grace";

  /** A repair round can leave out its last node, and then ends without a result. */
  public static final String ABANDONED_ROUNDS = "abandoned-rounds";

  /** The identifiers of a new list do not depend on the other lists of its request. */
  public static final String INDEPENDENT_LISTS = "independent-lists";

  /**
   * No other change cancels a change of the replication, except a later one of the same keyspace. A
   * data centre that leaves a keyspace can be given up.
   */
  public static final String LASTING_REPLICATION = "lasting-replication";

  /** Nodes ask each other for the auto snapshots of dropped columns, and then erase the values. */
  public static final String ERASED_COLUMNS = "erased-columns";

  /** The features that this build supports. */
  public static final SortedSet<String> KNOWN =
      Collections.unmodifiableSortedSet(
          new TreeSet<>(
              List.of(
                  ANNOTATIONS,
                  SAFE_UNDO,
                  BACKUP_CUTS,
                  BACKUP_RETENTION,
                  COUNTER_LEADERS,
                  COUNTER_TERMS,
                  DISTINCT_LISTS,
                  ERASED_COLUMNS,
                  PAUSED_SCHEDULES,
                  PEER_CATCH_UP,
                  FORMER_REPLICAS,
                  GRACE_PERIODS,
                  HINT_GRACE,
                  HOST_IDS,
                  JAVA_PATTERNS,
                  INDEPENDENT_LISTS,
                  LASTING_REPLICATION,
                  INIT_SCRIPTS,
                  REPLICATION_CHECKS,
                  CONSTRAINTS,
                  METADATA_LIMITS,
                  MOVED_UNDO,
                  REPLICA_SCANS,
                  VECTOR_SEARCH,
                  VIEWS,
                  WORKLOADS,
                  AUTO_SNAPSHOTS,
                  TRANSACTIONS,
                  REGIONS,
                  RESTORES,
                  CLOCK_REWINDS,
                  SERIAL_REASONS,
                  SUPERSEDED_LOGS,
                  CHANGE_FEED,
                  FEED_SERIES,
                  PAST_RINGS,
                  PARTIAL_SCHEDULES,
                  BACKDATED_TABLES,
                  ABANDONED_ROUNDS,
                  ABSENT_NEWCOMERS,
                  NAMED_STREAMS,
                  UNLIMITED_LIFETIMES,
                  STRONG_COMPRESSION)));

  private Feature() {}
}
