package io.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.environment.simulated.Seeds;
import io.quorate.simulation.Mutant.Edit;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * Changes of the server that are no mistakes. With them, small tables take the paths of large ones.
 */
final class TinyLimits {
  /** Reads take hardly any simulated time. With this edit, pages still end for lack of it. */
  private static final Edit LATE_PAGES =
      new Edit("cql.read.SelectCursor", "nowNanos - lateNanos >= 0", "nowNanos % 4 == 0");

  /**
   * The small table of the simulation is read as a large one is: searches and reads end early, a
   * SELECT often pauses, and SSTables have many segments of postings.
   */
  private static final List<Edit> QUERIES =
      List.of(
          new Edit("sstable.ReadEffort", "(4 << 20, 100_000)", "(4 << 20, 5)"),
          LATE_PAGES,
          new Edit(
              "cql.request.Work",
              "return slice == TimeSlice.OVER;",
              "return slice == TimeSlice.OVER || ++uncheckedBytes % 5 == 0;"),
          new Edit(
              "sstable.file.PostingsWriter",
              "postings.memoryBytes() >= segmentBytes",
              "length % 4 == 0"),
          new Edit(
              "coordinator.read.CandidateLookup",
              "Math.clamp(range.rowLimit(), LEAST_LIMIT, IndexCommand.MAX_LIMIT)",
              "1 + range.rowLimit() % 7"));

  /**
   * The small table is read as a large one in a large ring is: searches, scans and answers end
   * early, and SSTables have many segments of postings.
   */
  private static final List<Edit> VIEWS =
      List.of(
          new Edit("sstable.ReadEffort", "(4 << 20, 100_000)", "(4 << 20, 9)"),
          LATE_PAGES,
          new Edit(
              "sstable.index.ScannedPostings", "POSTING_BYTES = 96", "POSTING_BYTES = 1 << 19"),
          new Edit(
              "sstable.file.PostingsWriter",
              "postings.memoryBytes() >= segmentBytes",
              "length % 4 == 0"),
          new Edit("coordinator.replica.ViewWalk", "MAX_POSTINGS = 8_192", "MAX_POSTINGS = 6"),
          new Edit(
              "coordinator.replica.ViewRequest",
              "expected + 3 * Math.sqrt(expected) + 2",
              "1 + (int) expected % 5"),
          new Edit("coordinator.read.ViewLookup", "MAX_SUBRANGES = 4_096", "MAX_SUBRANGES = 16"));

  /** The small table is searched as a large one is. */
  private static final List<Edit> SEARCHES =
      List.of(
          new Edit(
              "cql.read.NearestCursor",
              "FEW_ROWS = 128;\n\n"
                  + "  /** Up to this number of candidates, a Bloom filter is made before the first"
                  + " round. */\n"
                  + "  private static final int SOME_CANDIDATES = 2_048;",
              "FEW_ROWS = 3, SOME_CANDIDATES = 16;"),
          new Edit(
              "coordinator.read.CandidateLookup",
              "Math.clamp(range.rowLimit(), LEAST_LIMIT, IndexCommand.MAX_LIMIT)",
              "1 + range.rowLimit() % 7"),
          new Edit(
              "coordinator.replica.ReplicaSearch",
              "EXTRA_ROWS + ROWS_PER_WANTED * command.count()",
              "1 + command.count()"),
          new Edit("sstable.index.SegmentBuilder", "MAX_SAMPLE = 16_384", "MAX_SAMPLE = 8"),
          new Edit("sstable.index.CodeSearch", "STEP_CODES = 1 << 18", "STEP_CODES = 200"));

  /** Each answer ends after two rows or range tombstones, and each row is stored in pieces. */
  private static final List<Edit> WRITERS =
      List.of(
          new Edit("sstable.ReadEffort", "(4 << 20, 100_000)", "(200, 2)"),
          new Edit("sstable.row.RowSizes", "(16 << 10, 64 << 10, 1 << 20,", "(32, 8, 32,"),
          new Edit("cql.read.PageBudget", "PAGE_BYTES = 4 << 20", "PAGE_BYTES = 200"),
          LATE_PAGES);

  private TinyLimits() {}

  static List<Edit> of(Scenario scenario) {
    return Map.of(
            Scenario.QUERIES,
            QUERIES,
            Scenario.VIEWS,
            VIEWS,
            Scenario.SEARCHES,
            SEARCHES,
            Scenario.WRITERS,
            WRITERS)
        .get(scenario);
  }

  /** Demands that the first seeds of a scenario pass with its tiny limits. */
  static void pass(Scenario scenario, Path directory) throws Exception {
    try (Mutant mutant = new Mutant(directory, of(scenario))) {
      for (long seed : Seeds.of(1)) {
        assertThat(mutant.run(scenario.name(), seed, "")).as("seed %d", seed).isEmpty();
      }
    }
  }
}
