package io.quorate.system.size;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.system.TestLauncher;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * If this breaks, an operation that works in small tests takes hours on a large cluster, or runs
 * out of memory. Each operation runs at two sizes of each {@link Dimension}, and its {@link Costs}
 * may grow only as the size does.
 *
 * <p>{@code -Dquorate.size.full=true} selects the full sizes, and {@code
 * -Dquorate.size.only=TABLES} one dimension.
 */
@Tag("soak")
class OperationsAtSizeTest {
  static Stream<Dimension> dimensions() {
    String only = System.getProperty("quorate.size.only");
    return only == null ? Stream.of(Dimension.values()) : Stream.of(Dimension.valueOf(only));
  }

  @ParameterizedTest
  @MethodSource("dimensions")
  void theOperationsOfNodesGrowLinearly(Dimension dimension) {
    int size = dimension.size();
    Costs smaller = new SimulatedOperations(dimension, size / Costs.STEP).runAll();
    Costs larger = new SimulatedOperations(dimension, size).runAll();
    assertThat(larger.excessOver(smaller, size + " " + dimension)).isEmpty();
  }

  /** The short form has only two dimensions, because these nodes wait for a real disk. */
  static Stream<Dimension> dimensionsOfTools() {
    Set<Dimension> some = Set.of(Dimension.TABLES, Dimension.COLUMNS);
    return dimensions().filter(dimension -> Dimension.IS_FULL || some.contains(dimension));
  }

  @ParameterizedTest(allowZeroInvocations = true)
  @MethodSource("dimensionsOfTools")
  void theOperationsOfToolsGrowLinearly(Dimension dimension, @TempDir Path directory)
      throws Exception {
    int size = dimension.size();
    boolean drills = Dimension.IS_FULL || dimension == Dimension.TABLES;
    TestLauncher.install(directory);
    try {
      Costs smaller =
          ToolOperations.runAll(directory.resolve("small"), dimension, size / Costs.STEP, drills);
      Costs larger = ToolOperations.runAll(directory.resolve("large"), dimension, size, drills);
      assertThat(larger.excessOver(smaller, size + " " + dimension)).isEmpty();
    } finally {
      TestLauncher.uninstall();
    }
  }

  @Test
  void theQueuesBeforeASlowDiskDoNotGrowWithTheWrites() {
    int size = Dimension.SLOW_DISK.size();
    int shorter = new SimulatedOperations(Dimension.SLOW_DISK, size / Costs.STEP).longestQueue();
    int longer = new SimulatedOperations(Dimension.SLOW_DISK, size).longestQueue();
    System.out.println("longest queue: " + shorter + " -> " + longer);
    assertThat(longer).isLessThan(2 * shorter + 10);
  }

  /** The negative control: one operation writes to each table, another to each pair of tables. */
  @Test
  void quadraticWorkIsNoticed() {
    assertThat(writes(40).excessOver(writes(40 / Costs.STEP), "negative control"))
        .allMatch(excess -> excess.startsWith("quadratic"))
        .anyMatch(excess -> excess.endsWith("MB allocated"))
        .anyMatch(excess -> excess.endsWith("MB written"))
        .anyMatch(excess -> excess.endsWith("MB sent"));
  }

  private static Costs writes(int size) {
    SimulatedOperations cluster = new SimulatedOperations(Dimension.TABLES, size);
    List<String> tables = Dimension.TABLES.tables(size);
    Runnable toEach =
        () -> tables.forEach(table -> cluster.execute(Dimension.insert(table, 0, "x".repeat(500))));
    cluster.costs.measure("linear", toEach);
    cluster.costs.measure("quadratic", () -> tables.forEach(table -> toEach.run()));
    return cluster.costs;
  }
}
