package io.quorate.sstable.table;

import io.quorate.environment.CheckedFile;
import io.quorate.environment.FileSystem;
import io.quorate.sstable.row.ByteReader;
import io.quorate.sstable.row.ByteWriter;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The least timestamp of the data that each table has received since the last repair round, in a
 * {@link CheckedFile}. When a replica may lack recent writes, only data from this timestamp on is
 * compared. Example:
 *
 * <pre>
 * event                                                least timestamp
 * flush of timestamps 100 to 180                       100
 * flush of 170 to 250, and of a late write with 40      40
 * {@link #report}                                       returns 40
 * flush of 251 to 300                                  251, and 40 until the report is acknowledged
 * {@link #acknowledge}                                 251
 * </pre>
 *
 * <p>The file is written before the data is added to the table, and only if the least timestamp has
 * decreased. Timestamps mostly increase, so this happens about once for each table and report. One
 * write also covers the tables whose flushes wait ({@link #expect}).
 *
 * <pre>
 * body := count u32 | (tableId 16 bytes | least timestamp i64 | reported timestamp i64)*
 * </pre>
 *
 * <p>Safe for concurrent use.
 */
public final class UnrepairedTimestamps {
  private static final String FILE_NAME = "ARRIVALS";
  private static final CheckedFile FORMAT =
      new CheckedFile("a list of the least timestamps", 0x5141_5252, 1);

  /**
   * @param leastMicros least timestamp since the last report; {@link Long#MAX_VALUE} without data
   * @param reportedMicros least timestamp in the earlier reports that were not acknowledged; {@link
   *     Long#MAX_VALUE} without data
   */
  private record Since(long leastMicros, long reportedMicros) {
    static final Since NOTHING = new Since(Long.MAX_VALUE, Long.MAX_VALUE);
  }

  private final FileSystem files;
  private final Path path;
  private final Map<UUID, Since> tables = new TreeMap<>();

  /** The least timestamps of data that is about to be added. */
  private final Map<UUID, Long> expected = new ConcurrentHashMap<>();

  public UnrepairedTimestamps(FileSystem files, Path directory) throws IOException {
    this.files = files;
    this.path = directory.resolve(FILE_NAME);
    if (files.exists(path)) {
      ByteReader in = ByteReader.of(FORMAT.read(files, path));
      for (int left = in.readInt(); left > 0; left--) {
        tables.put(in.readUuid(), new Since(in.readLong(), in.readLong()));
      }
    }
  }

  /**
   * Announces a call of {@link #add}, so that an earlier write of the file can include its data.
   * Otherwise the flushes of 1,000 tables would write the whole file 1,000 times. Does not block.
   */
  public void expect(UUID table, long leastMicros) {
    expected.merge(table, leastMicros, Math::min);
  }

  /**
   * Returns whether a call of {@link #add} is announced that covers a timestamp. Does not block.
   */
  public boolean expects(UUID table, long micros) {
    return expected.getOrDefault(table, Long.MAX_VALUE) <= micros;
  }

  /**
   * Records that a table receives data. The record is durable when this method returns.
   *
   * @param leastMicros the least timestamp of the data
   */
  public synchronized void add(UUID table, long leastMicros) throws IOException {
    expected.remove(table, leastMicros);
    if (leastMicros < tables.getOrDefault(table, Since.NOTHING).leastMicros) {
      Map<UUID, Since> next = new TreeMap<>(tables);
      lower(next, table, leastMicros);
      for (Map.Entry<UUID, Long> other : List.copyOf(expected.entrySet())) {
        lower(next, other.getKey(), other.getValue());
        expected.remove(other.getKey(), other.getValue());
      }
      store(next);
    }
  }

  private static void lower(Map<UUID, Since> tables, UUID table, long leastMicros) {
    Since known = tables.getOrDefault(table, Since.NOTHING);
    tables.put(table, new Since(Math.min(leastMicros, known.leastMicros), known.reportedMicros));
  }

  /** Returns the least timestamp of each table since the last acknowledged report. */
  public synchronized Map<UUID, Long> report() throws IOException {
    for (Map.Entry<UUID, Long> announced : new TreeMap<>(expected).entrySet()) {
      add(announced.getKey(), announced.getValue());
    }
    Map<UUID, Since> next = new TreeMap<>();
    Map<UUID, Long> report = new TreeMap<>();
    tables.forEach((table, since) -> {
      long least = Math.min(since.leastMicros, since.reportedMicros);
      next.put(table, new Since(Long.MAX_VALUE, least));
      report.put(table, least);
    });
    store(next);
    return report;
  }

  /** Forgets the data of earlier reports. */
  public synchronized void acknowledge() throws IOException {
    Map<UUID, Since> next = new TreeMap<>();
    tables.forEach((table, since) -> {
      if (since.leastMicros != Long.MAX_VALUE) {
        next.put(table, new Since(since.leastMicros, Long.MAX_VALUE));
      }
    });
    store(next);
  }

  private void store(Map<UUID, Since> next) throws IOException {
    if (next.equals(tables)) {
      return;
    }
    ByteWriter out = new ByteWriter(64);
    out.putInt(next.size());
    next.forEach((table, since) -> {
      out.putUuid(table);
      out.putLong(since.leastMicros);
      out.putLong(since.reportedMicros);
    });
    FORMAT.write(files, path, out.buffer());
    tables.clear();
    tables.putAll(next);
  }
}
