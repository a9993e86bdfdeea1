package io.quorate.feed;

import io.quorate.environment.CheckedFile;
import io.quorate.environment.CorruptFileException;
import io.quorate.environment.Environment;
import io.quorate.environment.FileSystem;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The last starts of this node, in {@code data/SERIES}. Each start begins a <em>series</em> of
 * stamps with a random name. A node on an old copy of its disk gives the same stamps again, but
 * does not know the series that began after the copy. Immutable.
 *
 * <pre>
 * body := (name i64 | first stamp i64) to the end, the oldest first
 * </pre>
 */
public record FeedSeries(List<Start> starts) {
  static final FeedSeries NONE = new FeedSeries(List.of());

  private static final int MOST_STARTS = 1_000;
  private static final int START_BYTES = 2 * Long.BYTES;
  private static final CheckedFile FORMAT =
      new CheckedFile("the series of the change feed", 0x5146_5352, 1);
  private static final Logger log = LoggerFactory.getLogger(FeedSeries.class);

  /** The start of a series. */
  public record Start(long name, long stamp) {}

  /**
   * Begins a series, and stores it. Blocks.
   *
   * @param continues false if the stamps begin anew
   */
  static FeedSeries begin(Environment environment, Path directory, long stamp, boolean continues)
      throws IOException {
    FileSystem files = environment.files();
    Path path = directory.resolve("SERIES");
    List<Start> all = new ArrayList<>();
    try {
      ByteBuffer in =
          continues && files.exists(path) ? FORMAT.read(files, path) : ByteBuffer.allocate(0);
      while (in.remaining() >= START_BYTES) {
        all.add(new Start(in.getLong(), in.getLong()));
      }
    } catch (CorruptFileException e) {
      log.error(
          "{}; consumers of change feeds will rely on other replicas. Check the disk of this"
              + " node",
          e.getMessage());
    }
    all.add(new Start(environment.random().nextLong() | 1, stamp)); // 0 stands for no series
    List<Start> kept = List.copyOf(all.subList(Math.max(0, all.size() - MOST_STARTS), all.size()));
    ByteBuffer out = ByteBuffer.allocate(kept.size() * START_BYTES);
    kept.forEach(start -> out.putLong(start.name).putLong(start.stamp));
    FORMAT.write(files, path, out.flip());
    return new FeedSeries(kept);
  }

  long current() {
    return starts.getLast().name;
  }

  /** Returns whether this disk has had a series, and has not ended it before a stamp. */
  boolean reaches(long name, long stamp) {
    long end = Long.MAX_VALUE;
    for (Start start : starts.reversed()) {
      if (start.name == name) {
        return stamp <= end;
      }
      end = start.stamp;
    }
    return false;
  }
}
