package io.quorate.sstable.commitlog;

import io.quorate.environment.Crc32c;
import io.quorate.environment.FileSystem;
import io.quorate.sstable.row.ByteWriter;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The format of commit-log segments. {@code docs/commit-log-format.md} draws all of it.
 *
 * <pre>
 * Segment := header | begin | (record | note)* | what the file held before
 * Header  := magic u32 | version u16 | zero u16 | segmentId i64 | crc32c u32 over these
 * Begin   := FF FF FF FF | headCrc u32 | payloadCrc u32 | previousSegmentId i64 | previousEnd u32
 * Record  := length u32 | headCrc u32 | payloadCrc u32 | payload of so many bytes
 * Payload := (generation u32 | mutationLength u32 | mutation)+
 * Note    := -length i32 | headCrc u32 | payloadCrc u32 | {@link LogNote} of so many bytes
 * </pre>
 *
 * <p>{@code previousEnd} is the end of the valid part of the previous segment. That part was synced
 * before this segment was begun, or written again after a crash. The id is 0 when there was no
 * previous segment.
 *
 * <p>A record is atomic: a replay applies all of its mutations or none.
 *
 * <p>The generation is that of the table at the time of the write. A truncation begins a new one,
 * so that replay can skip truncated writes ({@code TableManifest}).
 *
 * <p>{@code headCrc} covers segmentId i64, position u32 and length u32. So old bytes of a reused
 * file are not taken for a record, and a damaged length is noticed before it is used. {@code
 * payloadCrc} covers the payload. Both are CRC-32C.
 */
final class CommitLogFormat {
  static final int MAGIC = 0x5143_4C47;
  static final int VERSION = 5;
  static final int HEADER_BYTES = 20;
  static final int RECORD_HEAD_BYTES = 12;

  /** The generation and the length in front of each mutation. */
  static final int MUTATION_HEAD_BYTES = 8;

  /** The length of the first record of each segment, which has no mutation. */
  static final int BEGIN = -1;

  static final int BEGIN_PAYLOAD_BYTES = 12;

  /** Position of the first record with a mutation. */
  static final int FIRST_RECORD = HEADER_BYTES + RECORD_HEAD_BYTES + BEGIN_PAYLOAD_BYTES;

  /** Suffix of a segment's file until it is complete. */
  static final String STAGED = ".new";

  private static final String PREFIX = "commitlog-";
  private static final String SUFFIX = ".log";

  private CommitLogFormat() {}

  static String fileName(long segmentId) {
    return PREFIX + HexFormat.of().toHexDigits(segmentId) + SUFFIX;
  }

  /** A segment and its file. */
  record Segment(long id, Path path) implements Comparable<Segment> {

    /** Returns the segments in a directory, oldest first. */
    static List<Segment> list(FileSystem files, Path directory) throws IOException {
      List<Segment> segments = new ArrayList<>();
      for (String name : files.list(directory)) {
        Segment segment = parse(directory, name);
        if (segment != null) {
          segments.add(segment);
        }
      }
      segments.sort(null);
      return segments;
    }

    /**
     * The segment with a file name; null when the name is not that of a segment.
     *
     * @throws IOException when the name is that of another version. Such a segment must not be
     *     ignored
     */
    static @Nullable Segment parse(Path directory, String name) throws IOException {
      if (!name.startsWith(PREFIX) || !name.endsWith(SUFFIX)) {
        return null;
      }
      String id = name.substring(PREFIX.length(), name.length() - SUFFIX.length());
      try {
        return new Segment(HexFormat.fromHexDigitsToLong(id), directory.resolve(name));
      } catch (IllegalArgumentException e) {
        throw new IOException(
            directory.resolve(name)
                + " has no valid name for a commit-log segment: move the file away",
            e);
      }
    }

    @Override
    public int compareTo(Segment other) {
      return Long.compare(id, other.id);
    }
  }

  static byte[] header(long segmentId) {
    ByteWriter out = new ByteWriter(HEADER_BYTES);
    out.putInt(MAGIC);
    out.putShort(VERSION);
    out.putShort(0);
    out.putLong(segmentId);
    out.putInt(Crc32c.of(out.bytes(), 0, out.length()));
    return out.toBytes();
  }

  static byte[] begin(long previousId, int previousEnd) {
    ByteWriter out = new ByteWriter(BEGIN_PAYLOAD_BYTES);
    out.putLong(previousId);
    out.putInt(previousEnd);
    return out.toBytes();
  }

  /** The length of a record's payload, from the length in its head. */
  static int payloadBytes(int length) {
    return length == BEGIN ? BEGIN_PAYLOAD_BYTES : Math.abs(length);
  }

  static int headCrc(long segmentId, int position, int length) {
    byte[] covered = new byte[16];
    ByteWriter.setLong(covered, 0, segmentId);
    ByteWriter.setInt(covered, 8, position);
    ByteWriter.setInt(covered, 12, length);
    return Crc32c.of(covered);
  }
}
