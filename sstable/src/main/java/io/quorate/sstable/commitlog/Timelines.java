package io.quorate.sstable.commitlog;

import io.quorate.environment.CorruptFileException;
import io.quorate.environment.FileSystem;
import io.quorate.sstable.row.Mutation;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The writes in an archive that earlier restores have given up. A restore to a point in time begins
 * a new timeline. It consists of all later segments, and of the older writes up to that time. A
 * later restore follows the last timeline, as in PostgreSQL with its history files.
 *
 * <pre>
 * TIMELINES := line*, oldest first
 * line      := first segment id, 16 hex digits | ' ' | toMicros, decimal | ' ' | crc32c, 8 hex digits
 *              | '\n'
 * </pre>
 *
 * <p>The CRC covers the line before its last space.
 */
public record Timelines(List<Beginning> beginnings) {
  static final String FILE_NAME = "TIMELINES";
  private static final Pattern LINE =
      Pattern.compile("(([0-9a-f]{16}) (-?[0-9]{1,19})) ([0-9a-f]{8})");

  /**
   * The beginning of a timeline by a restore.
   *
   * @param firstSegmentId writes after the restore are in this segment or a later one
   * @param toMicros mutations of earlier segments with a greater timestamp were given up
   */
  record Beginning(long firstSegmentId, long toMicros) {
    private String line() {
      String what = HexFormat.of().toHexDigits(firstSegmentId) + " " + toMicros;
      return what + " " + crc(what) + "\n";
    }
  }

  public Timelines {
    beginnings = List.copyOf(beginnings);
  }

  private static String crc(String text) {
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    return HexFormat.of().toHexDigits(CommitLogFormat.crc(bytes, 0, bytes.length));
  }

  /**
   * Reads the timelines of an archive; there are none before the first restore.
   *
   * @throws CorruptFileException when a line is damaged
   */
  public static Timelines load(FileSystem files, Path archive) throws IOException {
    Path path = archive.resolve(FILE_NAME);
    List<Beginning> beginnings = new ArrayList<>();
    if (files.exists(path)) {
      for (String line : new String(files.readAll(path), StandardCharsets.UTF_8).lines().toList()) {
        Matcher matcher = LINE.matcher(line);
        if (!matcher.matches() || !crc(matcher.group(1)).equals(matcher.group(4))) {
          throw new CorruptFileException(path, "a line is damaged: " + line);
        }
        beginnings.add(
            new Beginning(
                HexFormat.fromHexDigitsToLong(matcher.group(2)), Long.parseLong(matcher.group(3))));
      }
    }
    return new Timelines(beginnings);
  }

  public void store(FileSystem files, Path archive) throws IOException {
    StringBuilder lines = new StringBuilder();
    beginnings.forEach(one -> lines.append(one.line()));
    files
        .unencrypted()
        .replace(archive.resolve(FILE_NAME), lines.toString().getBytes(StandardCharsets.UTF_8));
  }

  /**
   * Adds a timeline. It replaces the last one if nothing was written in that.
   *
   * @param lastSegmentId the last segment with records
   */
  public Timelines beginningAfter(long lastSegmentId, long toMicros) {
    long first = Math.max(lastSegmentId + 1, firstSegmentId());
    List<Beginning> next = new ArrayList<>(beginnings);
    next.removeIf(one -> one.firstSegmentId() == first);
    next.add(new Beginning(first, toMicros));
    return new Timelines(next);
  }

  /** The first segment of the last timeline. */
  public long firstSegmentId() {
    return beginnings.isEmpty() ? 1 : beginnings.getLast().firstSegmentId();
  }

  /** Mutations of a segment with a greater timestamp are not part of the last timeline. */
  long lastMicros(long segmentId) {
    return beginnings.stream()
        .filter(one -> segmentId < one.firstSegmentId())
        .mapToLong(Beginning::toMicros)
        .min()
        .orElse(Long.MAX_VALUE);
  }

  /** Returns whether a mutation is part of the last timeline. */
  public boolean contains(long segmentId, Mutation mutation) {
    return mutation.newestMicros() <= lastMicros(segmentId);
  }
}
