package io.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.simulation.Mutant.Edit;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/**
 * If this breaks, {@link InterleavingsTest} does not notice a missing lock, {@code volatile} or
 * wait. A modifier cannot have a switch, so these are no {@link PlantedMistake}s.
 */
class ThreadMistakesTest {
  private static final int SEEDS = 100;

  /**
   * @param symptom a regular expression that is found in a violation
   */
  private record Mistake(String name, String symptom, Edit... edits) {
    @Override
    public String toString() {
      return name;
    }
  }

  /**
   * The checkers of the clients, or an invariant, must notice these. A data race does not count.
   */
  private static final List<Mistake> WRONG_ORDERS =
      List.of(
          new Mistake(
              "a flush releases its memtables before it publishes the SSTables",
              "^(?!data race).*stale",
              new Edit("sstable.MemtableFlush", "batch.forEach(TableFlush.Frozen::release);", ""),
              new Edit(
                  "sstable.MemtableFlush",
                  "events.flushed(",
                  "batch.forEach(TableFlush.Frozen::release); events.flushed(")),
          new Mistake(
              "Table takes no lock",
              "^(?!data race).*(a table in use is open|stale|lost)",
              new Edit(
                  "sstable.table.Table",
                  "private final ReentrantLock editing = new ReentrantLock();",
                  "record NoLock() { void lock() {} void unlock() {} }"
                      + " private final NoLock editing = new NoLock();")),
          new Mistake(
              "TableFiles.retire does not wait for the shards",
              "a table in use is open",
              new Edit(
                  "sstable.table.TableFiles",
                  "environment\n        .shards()\n        .afterAll(",
                  "adminThread.execute(")));

  private static final List<Mistake> DATA_RACES =
      List.of(
          new Mistake(
              "Table.version is not volatile",
              "data race: .* writes Table.version in",
              new Edit("sstable.table.Table", "volatile Version version", "Version version")),
          new Mistake(
              "OpenProposals.mayHoldReads is not volatile",
              "data race: .* writes OpenProposals.mayHoldReads in",
              new Edit(
                  "paxos.OpenProposals", "volatile boolean mayHoldReads", "boolean mayHoldReads")),
          new Mistake(
              "UnrepairedTimestamps is not synchronized",
              "data race: .* writes \\S+ in UnrepairedTimestamps",
              new Edit(
                  "sstable.table.UnrepairedTimestamps", "synchronized void add(", "void add(")),
          new Mistake(
              "TableEpochs has a HashMap",
              "data race: .* writes \\S+ in TableEpochs",
              new Edit(
                  "coordinator.internode.TableEpochs",
                  "new ConcurrentHashMap<>()",
                  "new java.util.HashMap<>()")),
          new Mistake(
              "all threads have one BlockReader",
              "data race: .* writes ByteWriter.*BlockReader",
              new Edit(
                  "sstable.block.BlockReader",
                  "ThreadLocal.withInitial(BlockReader::new);",
                  "ThreadLocal.withInitial(java.util.Optional.of(new BlockReader())::get);")));

  @TempDir Path directory;

  @Test
  void eachMistakeFitsTheSource() throws Exception {
    assertThat(Mutant.sources(edits(WRONG_ORDERS))).hasSize(3);
    assertThat(Mutant.sources(edits(DATA_RACES))).hasSize(5);
  }

  @ParameterizedTest
  @FieldSource("WRONG_ORDERS")
  @Tag("soak")
  @Tag("mistakes")
  void pausesShowAWrongOrder(Mistake mistake) throws Exception {
    detect(List.of(mistake), DenseRecipe.FLUSHES);
  }

  /** Each report names its variable, so one server can have all these mistakes. */
  @Test
  @Tag("ci")
  void vectorClocksShowEachDataRace() throws Exception {
    detect(DATA_RACES, DenseRecipe.INDEXES, DenseRecipe.SCHEMA);
  }

  private void detect(List<Mistake> mistakes, DenseRecipe... recipes) throws Exception {
    List<Mistake> missed = new ArrayList<>(mistakes);
    try (Mutant server = Mutant.woven(directory, edits(mistakes))) {
      for (int seed = 1; seed <= SEEDS && !missed.isEmpty(); seed++) {
        String recipe = recipes[seed % recipes.length].name();
        for (String violation : InterleavedRun.of(server, recipe, seed).violations()) {
          for (Mistake mistake : List.copyOf(missed)) {
            if (Pattern.compile(mistake.symptom).matcher(violation).find()) {
              System.out.printf("%s: %s %d detects %.200s%n", mistake, recipe, seed, violation);
              missed.remove(mistake);
            }
          }
        }
      }
    }
    assertThat(missed).as("the mistakes that %d seeds have missed", SEEDS).isEmpty();
  }

  private static List<Edit> edits(List<Mistake> mistakes) {
    return mistakes.stream().flatMap(mistake -> Stream.of(mistake.edits)).toList();
  }
}
