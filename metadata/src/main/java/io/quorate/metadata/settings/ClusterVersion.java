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
 * build does not know. The hundreds name the release. A value is struck out one release after its
 * own, with the code that only lets nodes run beside the release before it. Pebble and CockroachDB
 * do the same.
 */
public enum ClusterVersion {
  /** The leader of a counter sends its totals as guarded writes, and needs no read before. */
  GUARDED_TOTALS(601),

  /** Indexes on text have the word boundaries and the folding of Lucene, and are built again. */
  LUCENE_ANALYSIS(602),

  /** A compaction option may have each value that Cassandra accepts. */
  COMPACTION_RANGES(603),

  /** The metadata log has the results of changes. Until then, the rules of 0.5.0 hold. */
  STORED_RESULTS(605),
  /** The metadata have a key, which encrypts and authenticates paging states and cursors. */
  SEALED_CURSORS(606),

  /** An absent node holds only the purge of the tables with writes at ANY or logged batches. */
  MARKED_TABLES(607),

  /** {@code TRUNCATE} and {@code DROP} retire tables, and no node takes a snapshot of its own. */
  RETIRED_TABLES(608);

  /**
   * The number of the last release, 0.5.0. Its nodes can run beside those of this build. The stored
   * data of all earlier releases open too, but their clusters are raised before they serve.
   */
  public static final int LAST_RELEASE = 511;

  /** The number of this build. */
  public static final int LATEST = values()[values().length - 1].number;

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
