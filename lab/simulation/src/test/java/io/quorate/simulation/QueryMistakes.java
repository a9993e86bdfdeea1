package io.quorate.simulation;

import io.quorate.simulation.Mutant.Edit;
import io.quorate.simulation.PlantedMistake.Trial;
import java.util.List;
import java.util.Locale;
import java.util.function.LongFunction;

/**
 * Planted mistakes of writes, indexes, groups, views and vector search, in a server with tiny
 * limits.
 */
final class QueryMistakes {
  static final List<PlantedMistake> ALL =
      List.of(
          mistake(
              Scenario.WRITERS,
              "LISTS_SHARE_IDENTIFIERS",
              1,
              "cql.request.ElementIds",
              "int number =",
              "if (ON) { return () -> TimeUuids.at(0, addedCount++); } $"),
          mistake(
              Scenario.WRITERS,
              "A_RETRY_DOUBLES_A_LIST",
              1,
              "cql.request.ElementIds",
              "if (appendsNewLists)",
              "if (ON || appendsNewLists)"),
          mistake(
              Scenario.WRITERS,
              "A_DELETION_SPARES_ITS_TIMESTAMP",
              1,
              "cql.write.CellChanges",
              "deletedUpToMicros = timestampMicros;",
              "deletedUpToMicros = timestampMicros - 1;"),
          mistake(
              Scenario.WRITERS,
              "CALLS_A_TIMEOUT_A_REFUSAL",
              2,
              "coordinator.request.RequestFailure",
              "ErrorCode.WRITE_TIMEOUT,\n        timedOut(received),",
              "ON ? ErrorCode.OVERLOADED : $"),
          mistake(
              Scenario.WRITERS,
              "A_VIEW_REBUILDS_ITS_KEY",
              2,
              "cql.expression.RowSource",
              "fillPartitionKeyOfView();",
              "{}"),
          mistake(
              Scenario.QUERIES,
              "SEARCHES_ONE_REPLICA",
              1,
              "coordinator.read.RingLookup",
              "first, context.level(),",
              "first, ON ? io.quorate.protocol.ConsistencyLevel.ONE : context.level(),"),
          mistake(
              Scenario.QUERIES,
              "READS_CANDIDATES_FROM_ONE_REPLICA",
              1,
              "coordinator.read.IndexedRead",
              "partition, its, then)",
              "partition, !ON ? its : new RequestContext(io.quorate.protocol.ConsistencyLevel.ONE, its.deadlineNanos()), then)"),
          mistake(
              Scenario.QUERIES,
              "TRUSTS_THE_LONGEST_ANSWER",
              1,
              "coordinator.read.IndexLookup",
              "end.compareTo(reached) < 0",
              "end.compareTo(reached) > 0"),
          mistake(
              Scenario.QUERIES,
              "INTERSECTS_BEYOND_THE_END_OF_A_LIST",
              1,
              "coordinator.read.CandidateLists",
              "at >= 0 || !candidates.covers(wanted)",
              "at >= 0"),
          mistake(
              Scenario.QUERIES,
              "TRUSTS_CANDIDATES",
              1,
              "cql.read.SelectCursor",
              "!filter.accepts(row)",
              "searches.isEmpty() && !filter.accepts(row)"),
          mistake(
              Scenario.QUERIES,
              "SKIPS_SSTABLES_OLDER_THAN_THE_INDEX",
              3,
              "sstable.file.SSTable",
              "search.scan(rows, RowKeys.LOWEST, null, effort);",
              "{}"),
          mistake(
              Scenario.QUERIES,
              "SKIPS_MEMTABLES_THAT_ARE_FLUSHED",
              19,
              "sstable.IndexReader",
              "frozen.search(search, effort);",
              "{}"),
          mistake(
              Scenario.QUERIES,
              "ENDS_A_PAGE_WITHIN_A_GROUP",
              1,
              "cql.read.SelectCursor",
              "return group == null && ",
              "return (ON || group == null) && "),
          mistake(
              Scenario.VIEWS,
              "ASKS_ONE_REPLICA",
              1,
              "coordinator.read.RingLookup",
              "first, context.level(),",
              "first, ON ? io.quorate.protocol.ConsistencyLevel.ONE : context.level(),"),
          mistake(
              Scenario.VIEWS,
              "TRUSTS_A_ROW_THAT_ONE_REPLICA_HAS",
              1,
              "coordinator.read.ViewLookup",
              "versions.answers == answersFor(row.stored().token())",
              "true"),
          mistake(
              Scenario.VIEWS,
              "TRUSTS_THE_FIRST_VERSION",
              1,
              "coordinator.read.ViewLookup",
              "versions.distinct.size() == 1",
              "true"),
          mistake(
              Scenario.VIEWS,
              "TRUSTS_THE_LONGEST_ANSWER",
              1,
              "sstable.index.KeyRange",
              "compare(one, other) > 0",
              "compare(one, other) < 0"),
          mistake(
              Scenario.VIEWS,
              "KEEPS_A_ROW_THAT_HAS_LEFT_THE_SLICES",
              1,
              "coordinator.read.ViewRead",
              "row != null && row.mayBeIn(range, reached)",
              "row != null && range.spans(row.key().bytes())"),
          // Either edit alone changes no answer, because replica and coordinator both check the
          // time.
          mistake(
              Scenario.VIEWS,
              "KEEPS_AN_EXPIRED_KEY",
              1,
              new Edit(
                  "metadata.schema.ViewKeys",
                  "row.isLiveCell(nowSeconds)",
                  "row.isLiveCell(ANY_TIME)"),
              new Edit("coordinator.replica.ViewWalk", "request.limits().nowSeconds()", "0")),
          mistake(
              Scenario.VIEWS,
              "SKIPS_SSTABLES_OLDER_THAN_THE_VIEW",
              1,
              "sstable.OrderedReader",
              "if (!lacking.isEmpty())",
              "if (!ON && !lacking.isEmpty())"),
          mistake(
              Scenario.VIEWS,
              "SKIPS_MEMTABLES_THAT_ARE_FLUSHED",
              6,
              "sstable.OrderedReader",
              "ofShard.search(postings, effort);",
              "{}"),
          mistake(
              Scenario.VIEWS,
              "REUSES_A_SCAN_OF_ANOTHER_RANGE",
              4,
              "sstable.RowScans",
              "result.postings.covers(command.range(), command.span())",
              "true"),
          mistake(
              Scenario.VIEWS,
              "SEEKS_BACKWARDS_BY_POSTINGS",
              2,
              "sstable.index.OrderedSearch",
              "passed == null ? bound : passed",
              "bound"),
          mistake(
              Scenario.SEARCHES,
              "SEARCHES_ONE_REPLICA",
              1,
              "coordinator.read.RingLookup",
              "first, context.level(),",
              "first, ON ? io.quorate.protocol.ConsistencyLevel.ONE : context.level(),"),
          mistake(
              Scenario.SEARCHES,
              "DENIES_ITS_INDEX",
              1,
              "cql.read.VectorOrder",
              "index = ColumnIndex.ofVectors(table, column);",
              "$ if (ON && select.annOptions() != null) { index = null; }"),
          mistake(
              Scenario.SEARCHES,
              "STOPS_AFTER_ONE_ROUND",
              1,
              "coordinator.request.Neighbours",
              "return Float.isNaN(floor);",
              "return true;"),
          mistake(
              Scenario.SEARCHES,
              "TRUSTS_CANDIDATES",
              1,
              "cql.read.SelectCursor",
              "!filter.accepts(row)",
              "false"),
          mistake(
              Scenario.SEARCHES,
              "REPEATS_THE_LAST_ROW_OF_A_PAGE",
              1,
              "cql.read.NearestRows",
              "scored.compareTo(after) <= 0",
              "scored.compareTo(after) < 0"),
          mistake(
              Scenario.SEARCHES,
              "SKIPS_SSTABLES_OLDER_THAN_THE_INDEX",
              21,
              "sstable.file.SSTable",
              "CodeSearch.ofRows(scanCursor(bytes -> {}))",
              "any -> true"),
          mistake(
              Scenario.SEARCHES,
              "SKIPS_MEMTABLES_THAT_ARE_FLUSHED",
              84,
              "sstable.VectorReader",
              "vectors = vectors.andThen(frozen.vectors(signature));",
              "{}"));

  private QueryMistakes() {}

  private static PlantedMistake mistake(
      Scenario scenario, String name, long seed, String type, String right, String wrong) {
    return mistake(scenario, name, seed, new Edit(type, right, wrong));
  }

  private static PlantedMistake mistake(Scenario scenario, String name, long seed, Edit... edits) {
    LongFunction<Recipe> recipes =
        name.startsWith("SKIPS") ? each -> flushing(scenario, each) : scenario::recipe;
    String symptom = name.startsWith("DENIES") ? "unexpected error" : "wrong answer";
    Trial trial = Trial.of(seed, 1, 300, recipes, symptom);
    return new PlantedMistake(
        scenario.name().toLowerCase(Locale.ROOT) + "." + name,
        trial.withLimits(TinyLimits.of(scenario)),
        edits);
  }

  /** A skipped memtable or SSTable shows only while a flush or the build of an index runs. */
  private static Recipe flushing(Scenario scenario, long seed) {
    List<Ingredient> ingredients =
        List.of(
            Workload.valueOf(scenario.name()),
            Fault.FLUSHES,
            Fault.SLOW_DISKS,
            Fault.MISSED_WRITES);
    return new Recipe(seed, 10, 0, 1, ingredients, FaultSelection.ALL);
  }
}
