package io.quorate.metadata.settings;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/**
 * The steps by which the messages, files and metadata of this build differ from those of the last
 * release, in their order. A cluster is at one version, which rises when the operator finalizes an
 * upgrade. Code takes a step only if the cluster has it.
 *
 * <p>The metadata store the {@link #number}, because a node of the next release has one that this
 * build does not know. The hundreds name the release. A value is struck out, with all its checks,
 * one release after its own. Pebble and CockroachDB do the same.
 */
public enum ClusterVersion {
  /** An undo sends the rows that a node no longer owns to their present replicas. */
  MOVED_UNDO(501),

  /** The repair rounds have a {@code HintWait}, so that the purge waits for hints and batches. */
  HINT_WAIT(502),

  /** A repair round can leave out its last node, and then ends without a result. */
  ABANDONED_ROUNDS(503),

  /** The identifiers of a new list do not depend on the other lists of its request. */
  INDEPENDENT_LISTS(504),

  /**
   * No other change cancels a change of the replication, except a later one of the same keyspace. A
   * data centre that leaves a keyspace can be given up.
   */
  LASTING_REPLICATION(505),

  /** Nodes ask each other for the auto snapshots of dropped columns, and then erase the values. */
  ERASED_COLUMNS(506),

  /** The repair rounds remember the tables for which an absent node may have an auto snapshot. */
  ABSENT_UNDO(507),

  /** All nodes remember the marks of their peers' disks, so the rounds look for no old copies. */
  DISK_MARKS(508),

  /** A change of the metadata names the role that has asked for it, and the ring checks that. */
  CHECKED_ROLES(509),

  /**
   * A restore that shows a role more than before needs a confirmation. A snapshot of some tables
   * records the roles that can read them.
   */
  CHECKED_RESTORES(510),

  /** A SASI index can have stemming and stop words. Older nodes would ignore these options. */
  WORD_FILTERS(511),

  /** The leader of a counter sends its totals as guarded writes, and needs no read before. */
  GUARDED_TOTALS(601),

  /** Indexes on text have the word boundaries and the folding of Lucene, and are built again. */
  LUCENE_ANALYSIS(602),

  /** A compaction option may have each value that Cassandra accepts. */
  COMPACTION_RANGES(603),

  /** A backup is not complete without the nodes that may have all copies of a logged batch. */
  WHOLE_BATCHES(604);

  /** The number of metadata from before the last release. Only a restore reads them. */
  public static final int UNSUPPORTED = 0;

  /** The number of the last release, 0.4.0. */
  public static final int OLDEST = 400;

  /** The number of this build. */
  public static final int LATEST = values()[values().length - 1].number;

  /** Ends a sentence about a cluster or a data directory that is {@link #UNSUPPORTED}. */
  public static final String WAY_OVER =
      "was created by a release before 0.4.0: back the cluster up with 0.4.0, and restore that"
          + " backup into a new cluster";

  private final int number;

  ClusterVersion(int number) {
    this.number = number;
  }

  public int number() {
    return number;
  }

  /** Returns the names for operators of the known steps above one number, and up to another. */
  public static List<String> namesBetween(int after, int last) {
    return Arrays.stream(values())
        .filter(step -> after < step.number && step.number <= last)
        .map(step -> step.name().toLowerCase(Locale.ROOT).replace('_', '-'))
        .sorted()
        .toList();
  }
}
