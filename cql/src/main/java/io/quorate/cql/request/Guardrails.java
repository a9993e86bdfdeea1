package io.quorate.cql.request;

import io.quorate.coordinator.replica.PurgeHorizon;
import io.quorate.coordinator.request.Coordinator.TableMutation;
import io.quorate.metadata.roles.Access;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.ErrorCode;
import io.quorate.protocol.ErrorDetails;
import io.quorate.protocol.QueryParameters;
import io.quorate.sstable.row.Mutation;
import io.quorate.sstable.strategy.CompactionSettings;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * The limits for statements that are valid but expensive or suspect. Beyond the first limit the
 * client gets a warning, and beyond the second one an error. The words are those of Cassandra where
 * it has the same limit. Immutable.
 *
 * @param batchBytes the size of the changes of a batch with several partitions
 * @param unloggedBatchPartitions the partition keys of an unlogged or counter batch
 * @param tombstones the deleted or expired cells and rows that one page passes
 * @param pageSize the rows of a page that a client asks for
 * @param unindexedScans the reaction to a filter over a whole table
 * @param wideAggregations the reaction to an aggregation without a partition key, or with several
 * @param timestamps the timestamps that clients give to writes
 * @param readLevels the consistency levels of reads
 * @param writeLevels the consistency levels of writes, and their serial levels
 * @param storedData the sizes of stored partitions, rows and collections
 */
public record Guardrails(
    Threshold batchBytes,
    Threshold unloggedBatchPartitions,
    Threshold tombstones,
    Threshold pageSize,
    Reaction unindexedScans,
    Reaction wideAggregations,
    Timestamps timestamps,
    Levels readLevels,
    Levels writeLevels,
    LargeData.Thresholds storedData) {

  /**
   * Cassandra's defaults, except that no read fails because of tombstones. A page ends early here
   * when it has passed many of them. Timestamps get a warning an hour ahead, and 30 years behind,
   * where seconds and milliseconds land if they are taken for microseconds.
   */
  public static final Guardrails DEFAULT =
      new Guardrails(
          new Threshold(5 << 10, 50 << 10),
          new Threshold(10, 0),
          new Threshold(1_000, 0),
          new Threshold(0, 0),
          Reaction.ALLOW,
          Reaction.WARN,
          new Timestamps(new Threshold(3_600_000, 0), new Threshold(10_950 * 86_400_000L, 0)),
          Levels.NONE,
          Levels.NONE,
          LargeData.Thresholds.DEFAULT);

  /** The treatment of a statement. */
  public enum Reaction {
    ALLOW,
    WARN,
    FAIL
  }

  /** The largest values without a warning and without an error; 0 means no limit. */
  public record Threshold(long warn, long fail) {
    Reaction reaction(long value) {
      if (fail > 0 && value > fail) {
        return Reaction.FAIL;
      }
      return warn > 0 && value > warn ? Reaction.WARN : Reaction.ALLOW;
    }
  }

  /** The consistency levels that get a warning, and those that get an error. */
  public record Levels(Set<ConsistencyLevel> warned, Set<ConsistencyLevel> disallowed) {
    public static final Levels NONE = new Levels(Set.of(), Set.of());

    private void check(
        String kind, ConsistencyLevel level, ConsistencyLevel serial, ExecutionContext context) {
      if ((warned.isEmpty() && disallowed.isEmpty()) || isExempt(context.access())) {
        return;
      }
      Set<ConsistencyLevel> given = EnumSet.of(level, serial);
      if (!Collections.disjoint(given, disallowed)) {
        throw RequestException.invalid(violation(kind, given, "allowed", "disallowed", disallowed));
      }
      if (!Collections.disjoint(given, warned)) {
        context.warn(violation(kind, given, "recommended", "warned", warned));
      }
    }

    /** As in Cassandra, a superuser may use each level, such as ONE to save a damaged table. */
    private static boolean isExempt(Access access) {
      return access.isSuperuser() && !access.equals(Access.ANONYMOUS);
    }

    private static String violation(
        String kind,
        Set<ConsistencyLevel> given,
        String is,
        String are,
        Set<ConsistencyLevel> all) {
      return "Guardrail %s_consistency_levels violated: Provided values %s are not %s for %1$s consistency levels (%s values are: %s)"
          .formatted(kind, given.stream().filter(all::contains).toList(), is, are, all);
    }
  }

  /** Checks the level at which a SELECT reads stored rows. */
  public void checkReadLevel(ConsistencyLevel level, ExecutionContext context) {
    readLevels.check("read", level, level, context);
  }

  /** Checks both levels of a statement that writes, also if it has no condition. */
  public void checkWriteLevels(ExecutionContext context) {
    QueryParameters given = context.parameters();
    writeLevels.check("write", given.consistency(), given.serialConsistency(), context);
  }

  /** A younger timestamp is an ordinary one of a driver, even if the table has no grace period. */
  private static final int LATE_WRITE_SECONDS = 60;

  /** The distances of a timestamp from the clock of the node, in milliseconds. */
  public record Timestamps(Threshold ahead, Threshold behind) {
    private Reaction reaction(long leadMillis) {
      return leadMillis > 0 ? ahead.reaction(leadMillis) : behind.reaction(-leadMillis);
    }
  }

  /** Checks a timestamp of a client: that of {@code USING TIMESTAMP}, or that of the driver. */
  void checkTimestamp(
      long micros, long clockSeconds, TableMetadata table, ExecutionContext context) {
    long leadMillis = micros / 1_000 - clockSeconds * 1_000;
    Reaction reaction = timestamps.reaction(leadMillis);
    if (reaction == Reaction.ALLOW) {
      if (leadMillis < 0 && timestamps.behind.warn > 0) {
        warnBelowHorizon(micros, clockSeconds, table, context);
      }
      return;
    }
    // Drivers send microseconds also to a table that has declared another unit. Both are right.
    TimeUnit unit = CompactionSettings.timestampUnit(table.options().compaction());
    long declaredMillis = Math.max(0, unit.toMillis(micros));
    if (unit != TimeUnit.MICROSECONDS
        && timestamps.reaction(declaredMillis - clockSeconds * 1_000) == Reaction.ALLOW) {
      return;
    }
    String problem =
        leadMillis > 0
            ? "maximum_timestamp violated: The modification to table %s has the timestamp %d, which"
                + " is in the future. Later writes of these values have no effect until then."
            : "minimum_timestamp violated: The modification to table %s has the timestamp %d, which"
                + " is far in the past. It loses against all values that were written since.";
    String message =
        "Guardrail "
            + problem.formatted(table, micros)
            + " A timestamp counts microseconds since 1970.";
    if (reaction == Reaction.FAIL) {
      throw RequestException.invalid(message);
    }
    context.warn(message);
  }

  /** Warns of a write that is older than tombstones which may have been purged. */
  private static void warnBelowHorizon(
      long micros, long clockSeconds, TableMetadata table, ExecutionContext context) {
    long purgedSeconds =
        Math.min(
            PurgeHorizon.purgedBeforeSeconds(context.coordinator().metadata(), table, clockSeconds),
            clockSeconds - Math.max(table.options().gcGraceSeconds(), LATE_WRITE_SECONDS));
    if (micros < TimeUnit.SECONDS.toMicros(purgedSeconds)) {
      context.warn(
          ("The modification to table %s has a timestamp below its purge horizon, so it can bring"
                  + " deleted rows back. Set gc_grace_seconds to the greatest delay of your writes.")
              .formatted(table));
    }
  }

  /** Checks the page size of a SELECT. */
  public void checkPageSize(TableMetadata table, ExecutionContext context) {
    int rows = context.parameters().pageSize();
    switch (pageSize.reaction(rows)) {
      case ALLOW -> {}
      case WARN ->
          context.warn(
              "Guardrail page_size violated: Query for table %s with page size %d exceeds warning threshold of %d."
                  .formatted(table.name(), rows, pageSize.warn));
      case FAIL ->
          throw RequestException.invalid(
              "Guardrail page_size violated: Aborting query for table %s, page size %d exceeds fail threshold of %d."
                  .formatted(table.name(), rows, pageSize.fail));
    }
  }

  /** Reacts to a SELECT that filters all rows of a table. */
  public void onUnindexedScan(TableMetadata table, ExecutionContext context) {
    react(
        unindexedScans, "The query filters all rows of table " + table, "unindexed_scans", context);
  }

  /** Reacts to an aggregation over several partitions. */
  public void onWideAggregation(String problem, ExecutionContext context) {
    react(wideAggregations, problem, "wide_aggregations", context);
  }

  private static void react(
      Reaction reaction, String problem, String key, ExecutionContext context) {
    switch (reaction) {
      case ALLOW -> {}
      case WARN -> context.warn(problem);
      case FAIL -> throw RequestException.invalid("Guardrail " + key + " violated: " + problem);
    }
  }

  /** Ends a read that has passed too many tombstones. */
  public void limitTombstones(
      TombstoneCount count, TableMetadata table, Access viewer, ExecutionContext context) {
    if (tombstones.reaction(count.total()) == Reaction.FAIL) {
      throw new RequestException(
          ErrorCode.READ_FAILURE,
          "Scanned over %d tombstones of %s; query aborted (see tombstone_failure_threshold)"
              .formatted(tombstones.fail, count.place(table, viewer)),
          new ErrorDetails.ReadFailure(
              context.parameters().consistency(), 0, 1, 1, Map.of(), false));
    }
  }

  /** Warns of the tombstones that a finished page has passed. */
  public void reportTombstones(
      TombstoneCount count, TableMetadata table, Access viewer, ExecutionContext context) {
    if (tombstones.reaction(count.total()) == Reaction.WARN) {
      context.warn(
          "Read %d tombstones of %s (see tombstone_warn_threshold)"
              .formatted(count.total(), count.place(table, viewer)));
    }
  }

  /** Checks the changes of a batch. Those of a single partition key are never too large. */
  public void checkBatch(
      List<TableMutation> mutations, boolean isLogged, ExecutionContext context) {
    long bytes = 0;
    for (TableMutation each : mutations) {
      bytes += Mutation.of(each.mutation()).fragmentLength();
    }
    Reaction toSize = batchBytes.reaction(bytes);
    if (toSize == Reaction.ALLOW
        && (isLogged || unloggedBatchPartitions.reaction(mutations.size()) == Reaction.ALLOW)) {
      return;
    }
    if (haveOneKey(mutations)) {
      return;
    }
    int keys = distinctKeys(mutations);
    List<String> tables =
        mutations.stream().map(each -> each.table().toString()).distinct().limit(10).toList();
    switch (toSize) {
      case ALLOW -> {}
      case WARN ->
          context.warn(
              "Batch for %s is of size %d, exceeding specified threshold of %d by %d."
                  .formatted(tables, bytes, batchBytes.warn, bytes - batchBytes.warn));
      case FAIL -> throw RequestException.invalid("Batch too large");
    }
    if (!isLogged) {
      react(
          unloggedBatchPartitions.reaction(keys),
          "Unlogged batch covering %d partitions detected against table%s %s. You should use a logged batch for atomicity, or asynchronous writes for performance."
              .formatted(keys, tables.size() == 1 ? "" : "s", tables),
          "unlogged_batch_fail_partitions",
          context);
    }
  }

  private static boolean haveOneKey(List<TableMutation> mutations) {
    Mutation first = Mutation.of(mutations.getFirst().mutation());
    for (TableMutation each : mutations) {
      if (!first.hasKeyOf(Mutation.of(each.mutation()))) {
        return false;
      }
    }
    return true;
  }

  private static int distinctKeys(List<TableMutation> mutations) {
    Set<ByteBuffer> keys = new HashSet<>();
    for (TableMutation each : mutations) {
      Mutation mutation = Mutation.of(each.mutation());
      keys.add(ByteBuffer.wrap(mutation.bytes(), mutation.keyOffset(), mutation.keyLength()));
    }
    return keys.size();
  }
}
