package io.quorate.simulation.model;

import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.retired.Removal;
import io.quorate.metadata.schema.TableMetadata;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A table with a change feed: its cells, their writes, and the events that end its cursors. All
 * such tables have the columns {@code k, c, s STATIC, a, b}.
 */
public final class FeedTable {
  public static final String KEYSPACE = "feed";

  /** The clustering value that stands for the static row. */
  public static final int STATIC = -1;

  public final String name;
  public final int partitions;
  public final int rows;
  public final boolean isDescending;

  /** True if the table has the masked column {@code secret}, which is written with {@code a}. */
  public final boolean hasSecret;

  private final Map<Cell, CellVersions> cells = new LinkedHashMap<>();

  /** The parts of the metadata whose change ends all cursors. */
  private List<Object> conditions = List.of();

  private long interruptedAt;
  private long emptiedAt;
  private boolean isOn;

  public record Cell(int k, int c, String column) {}

  public FeedTable(String name, int partitions, int rows, boolean isDescending, boolean hasSecret) {
    this.name = name;
    this.partitions = partitions;
    this.rows = rows;
    this.isDescending = isDescending;
    this.hasSecret = hasSecret;
    for (int k = 0; k < partitions; k++) {
      for (int c = STATIC; c < rows; c++) {
        cellsOf(k, c).forEach(cell -> cells.put(cell, new CellVersions()));
      }
    }
  }

  public static List<Cell> cellsOf(int k, int c) {
    return c == STATIC
        ? List.of(new Cell(k, c, "s"))
        : List.of(new Cell(k, c, "a"), new Cell(k, c, "b"));
  }

  public List<Cell> cells(Predicate<Cell> which) {
    return cells.keySet().stream().filter(which).toList();
  }

  public CellVersions versions(Cell cell) {
    return Objects.requireNonNull(cells.get(cell), () -> this + " has no " + cell);
  }

  public String creation(String type, String options) {
    return ("CREATE TABLE IF NOT EXISTS %s (k int, c int, s %s STATIC, a %2$s, b %2$s%s,"
            + " PRIMARY KEY (k, c)) WITH CLUSTERING ORDER BY (c %s) AND %s")
        .formatted(
            this,
            type,
            hasSecret ? ", secret text MASKED WITH mask_default()" : "",
            isDescending ? "DESC" : "ASC",
            options);
  }

  public String select() {
    return "SELECT k, c, s, a, b" + (hasSecret ? ", secret" : "") + " FROM " + this;
  }

  /** Returns the secret that is written with a value of {@code a}. Some make their rows large. */
  public static String secretOf(long value) {
    return value + "x".repeat(value % 31 == 0 ? 9_000 : (int) (value % 100));
  }

  /**
   * Returns the cells of a row of {@link #select}. A row of the feed has either the static cell or
   * the others.
   */
  public static Map<Cell, @Nullable Long> cellsIn(List<@Nullable Object> row, boolean wantsStatic) {
    int k = (Integer) Objects.requireNonNull(row.get(0));
    int c = wantsStatic ? STATIC : (Integer) Objects.requireNonNull(row.get(1));
    Map<Cell, @Nullable Long> values = new LinkedHashMap<>();
    List<@Nullable Object> rest = new ArrayList<>(row.subList(wantsStatic ? 2 : 3, 5));
    cellsOf(k, c).forEach(cell -> values.put(cell, (Long) rest.removeFirst()));
    return values;
  }

  /** Notes the metadata of a new epoch. It does not rely on the server's list of feeds. */
  public void follow(ClusterMetadata metadata) {
    TableMetadata table = metadata.table(KEYSPACE, name);
    if (table != null) {
      isOn = table.options().cdc();
      emptiedAt = Math.max(emptiedAt, metadata.truncatedAt(table));
      for (Removal removal : metadata.retired().all()) {
        if (removal.kind() == Removal.Kind.TRUNCATION && removal.subject().equals(toString())) {
          emptiedAt = Math.max(emptiedAt, removal.epoch());
        }
      }
      List<Object> now =
          List.of(
              isOn,
              emptiedAt,
              Objects.requireNonNull(metadata.keyspace(KEYSPACE)).replication(),
              metadata.restore() != null && metadata.restore().isRunning());
      interruptedAt = now.equals(conditions) ? interruptedAt : metadata.epoch();
      conditions = now;
    }
  }

  /** Returns an epoch at or after the last event that may have ended cursors. */
  public long interruptedAt() {
    return interruptedAt;
  }

  /** Returns the epoch of the last truncation. Writes that were planned earlier may be gone. */
  public long emptiedAt() {
    return emptiedAt;
  }

  public boolean isOn() {
    return isOn;
  }

  @Override
  public String toString() {
    return KEYSPACE + "." + name;
  }
}
