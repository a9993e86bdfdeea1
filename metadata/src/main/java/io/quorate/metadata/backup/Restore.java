package io.quorate.metadata.backup;

import io.quorate.metadata.retired.Removal;
import io.quorate.metadata.ring.Topology;
import io.quorate.metadata.schema.TableMetadata;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * The running restore, or the last one. It waits for some nodes to take its step. Their reports
 * have the {@linkplain Finding findings} that later steps need. Immutable.
 *
 * @param number the epoch at which it began
 * @param fencingEpoch the epoch at which its step began, or got another coordinator. A change of a
 *     node names it, and has no effect with another one
 * @param coordinator the node that takes the steps of one node
 * @param nodes the nodes that take part
 * @param awaited the nodes that have not completed the step; empty when the restore has ended
 * @param leftOut the nodes that a partial restore does without, because they were down
 * @param emptied the tables that it has created or truncated
 * @param notes sentences for the operator
 * @param failures the reasons why the step has failed. The restore then ends with this step
 */
public record Restore(
    long number,
    RestoreRequest request,
    Step step,
    long fencingEpoch,
    UUID coordinator,
    SortedSet<UUID> nodes,
    SortedSet<UUID> awaited,
    SortedSet<UUID> leftOut,
    Source source,
    Found found,
    Plan plan,
    Losses losses,
    SortedSet<UUID> emptied,
    List<String> notes,
    List<String> failures) {

  public static final String OWNERS_HAVE_CHANGED = "the owners of rows have changed meanwhile";

  private static final int MAX_NOTES = 200;
  private static final int MAX_SENTENCE_LENGTH = 2_000;
  private static final String MORE_NOTES = "further notes are left out";

  /** The steps, in their order. Each of them can be repeated. */
  public enum Step {
    /** Only for a time: each node archives its last writes. */
    ARCHIVING,
    /** Only for a time: the coordinator finds the {@link Source}. */
    RESOLVING,
    /** Each node looks for the backup in its directory ({@link Found}). */
    SEARCHING,
    /**
     * The coordinator makes the {@link Plan}, and creates the missing keyspaces, types and tables.
     */
    CREATING,
    /** Each node verifies the files that it needs. No rows have changed so far. */
    VERIFYING,
    /**
     * The coordinator brings back columns and indexes, and truncates the tables that are replaced.
     */
    ALTERING,
    /** Each node imports the rows that it owns ({@link Losses}). */
    IMPORTING,
    /** Only for an auto snapshot: the replicas compare their rows, since each had its own files. */
    REPAIRING,
    /** The coordinator brings back roles and settings. */
    FINISHING;

    public boolean isOfCoordinator() {
      return this == RESOLVING || this == CREATING || this == ALTERING || this == FINISHING;
    }
  }

  /** The result of a step at one node. */
  public sealed interface Finding {}

  /**
   * The state that is restored.
   *
   * @param time an instant in UTC; empty for the state of the backup
   */
  public record Source(String backup, String time) implements Finding {}

  /**
   * The parts of the backup that nodes have found. Their directories may differ.
   *
   * @param readers the nodes that find an export, and so can read the schema
   * @param exports the nodes whose exports were found
   * @param created the time in the manifest of the backup; empty if no manifest was found
   * @param expected the addresses of the nodes that have an export according to the manifest
   * @param isPartial true if the backup was made with gaps
   */
  public record Found(
      SortedSet<UUID> readers,
      SortedSet<UUID> exports,
      String created,
      SortedMap<UUID, String> expected,
      boolean isPartial)
      implements Finding {
    public static final Found NOTHING =
        new Found(
            Collections.emptySortedSet(),
            Collections.emptySortedSet(),
            "",
            Collections.emptySortedMap(),
            false);

    public boolean hasManifest() {
      return !created.isEmpty();
    }
  }

  /**
   * The parts that are restored. They are decided once, since a cluster is no longer new when it
   * has got some of the roles.
   *
   * @param tables their names in the backup
   */
  public record Plan(SortedSet<String> tables, boolean restoresRoles, boolean restoresSettings)
      implements Finding {}

  /**
   * The files that imports have done without.
   *
   * @param missingFiles the files that were damaged before the backup
   */
  public record Losses(long damagedFiles, long missingFiles) implements Finding {}

  public boolean isRunning() {
    return !awaited.isEmpty();
  }

  /** Returns whether the restore is running, and undoes a removal. */
  public boolean needs(Removal removal) {
    return isRunning() && request.isOfAutoSnapshot() && request.backup().equals(removal.name());
  }

  /** Returns whether the restore is running, and may have changed the rows of a table. */
  public boolean changesRowsOf(TableMetadata table) {
    return isRunning()
        && step.compareTo(Step.ALTERING) >= 0
        && plan.tables().contains(request.scope().savedName(table));
  }

  /** Returns whether the restore waits for a node, and has a fencing epoch. */
  public boolean awaits(UUID hostId, long epoch) {
    return fencingEpoch == epoch && awaited.contains(hostId);
  }

  /** Returns the nodes that can be the coordinator in the present step. */
  public List<UUID> possibleCoordinators() {
    return nodes.stream()
        .filter(host -> step == Step.RESOLVING || found.readers().contains(host))
        .toList();
  }

  /**
   * Returns whether a change of ownership spoils the restore. A new owner may fetch its rows from
   * the old ones before these have imported theirs.
   */
  public boolean hasLostItsOwners(Topology topology) {
    return step.compareTo(Step.IMPORTING) <= 0
        && (!topology.transitions().isEmpty() || topology.ownershipEpoch() > number);
  }

  /** Returns notes without repetitions, and within the limits of their number and length. */
  public static List<String> bounded(List<String> notes) {
    List<String> all = notes.stream().map(Restore::shortened).distinct().toList();
    return all.size() <= MAX_NOTES
        ? all
        : Stream.concat(all.stream().limit(MAX_NOTES), Stream.of(MORE_NOTES)).toList();
  }

  public static String shortened(String sentence) {
    return sentence.length() <= MAX_SENTENCE_LENGTH
        ? sentence
        : sentence.substring(0, MAX_SENTENCE_LENGTH - 3) + "...";
  }
}
