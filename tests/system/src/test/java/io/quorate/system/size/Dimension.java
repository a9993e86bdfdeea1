package io.quorate.system.size;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The ways in which a cluster can be large. Each leaves everything else small. */
enum Dimension {
  TABLES(24, 1_000),
  KEYSPACES(16, 200),
  COLUMNS(200, 1_000),
  ROLES(2_000, 10_000),
  PREPARED_STATEMENTS(1_000, 50_000),
  SSTABLES(400, 5_000),

  /** The size is the number of rows of 1 KB that arrive faster than the disks can store them. */
  SLOW_DISK(2_000, 40_000);

  /** A table that exists in every dimension. */
  static final String FIRST_TABLE = "k0.t0";

  static final boolean IS_FULL = Boolean.getBoolean("quorate.size.full");

  private final int shortSize;
  private final int fullSize;

  /** A simulated or a real cluster. */
  interface Database {
    void execute(String cql);

    /** Prepares a statement without markers on one node, and executes it. */
    void prepare(String cql);

    /** Flushes the memtables of all nodes. */
    void flush();

    /** Makes the disks slow for good, and sends writes without waiting for their answers. */
    void outpaceDisks(List<String> writes);
  }

  Dimension(int shortSize, int fullSize) {
    this.shortSize = shortSize;
    this.fullSize = fullSize;
  }

  int size() {
    return IS_FULL ? fullSize : shortSize;
  }

  /** Returns the names of the tables. Each has the columns k and v. */
  List<String> tables(int size) {
    return switch (this) {
      case TABLES -> IntStream.range(0, size).mapToObj(i -> "k0.t" + i).toList();
      case KEYSPACES -> IntStream.range(0, size).mapToObj(i -> "k" + i + ".t0").toList();
      case COLUMNS, ROLES, PREPARED_STATEMENTS, SSTABLES, SLOW_DISK -> List.of(FIRST_TABLE);
    };
  }

  /** Fills an empty cluster. Each table gets the rows 0 to 2 with {@code v = 'first'}. */
  void fill(Database database, int size, int replicas) {
    for (String table : tables(size)) {
      if (table.endsWith(".t0")) {
        database.execute("CREATE KEYSPACE " + table.replace(".t0", "") + replication(replicas));
      }
      database.execute("CREATE TABLE " + table + definition(size));
      database.execute(insert(table, 0, "first"));
      database.execute(insert(table, 1, "first"));
      database.execute(insert(table, 2, "first") + " IF NOT EXISTS");
    }
    List<String> fastWrites = new ArrayList<>();
    for (int i = 0; i < size; i++) {
      int key = 100 + i;
      switch (this) {
        case TABLES, KEYSPACES -> {}
        case COLUMNS -> {
          if (i < 20) {
            database.execute(wideRow(key, size));
          }
        }
        case ROLES -> database.execute("CREATE ROLE r" + i);
        case PREPARED_STATEMENTS -> database.prepare("SELECT v FROM k0.t0 WHERE k = " + key);
        case SSTABLES -> {
          long windowMicros = 60_000_000L;
          database.execute(insert(FIRST_TABLE, key, "x") + " USING TIMESTAMP " + i * windowMicros);
          database.flush();
        }
        case SLOW_DISK -> fastWrites.add(insert(FIRST_TABLE, key, "x".repeat(1_000)));
      }
    }
    if (!fastWrites.isEmpty()) {
      database.outpaceDisks(fastWrites);
    }
  }

  static String replication(int replicas) {
    return " WITH replication = {'class': 'SimpleStrategy', 'replication_factor': %d}"
        .formatted(replicas);
  }

  static String insert(String table, int key, String value) {
    return "INSERT INTO %s (k, v) VALUES (%d, '%s')".formatted(table, key, value);
  }

  private String definition(int size) {
    String columns = this == COLUMNS ? repeat(size, ", c%d int") : "";
    // Compaction is on, but never merges SSTables of different minutes.
    String options =
        this == SSTABLES
            ? " WITH compaction = {'class': 'TimeWindowCompactionStrategy',"
                + " 'compaction_window_unit': 'MINUTES'}"
            : "";
    return " (k int PRIMARY KEY, v text" + columns + ")" + options;
  }

  private static String wideRow(int key, int columns) {
    return "INSERT INTO k0.t0 (k%s) VALUES (%d%s)"
        .formatted(repeat(columns, ", c%d"), key, repeat(columns, ", %d"));
  }

  private static String repeat(int times, String format) {
    return IntStream.range(0, times).mapToObj(format::formatted).collect(Collectors.joining());
  }
}
