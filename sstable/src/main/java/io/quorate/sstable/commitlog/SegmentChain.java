package io.quorate.sstable.commitlog;

import io.quorate.environment.FileSystem;
import io.quorate.sstable.commitlog.CommitLogFormat.Segment;
import io.quorate.sstable.row.ByteReader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * The links between the segments of a commit log. Each segment states where the valid part of the
 * previous one ends. So a missing segment is noticed, and a torn write is told from damage. Only
 * the end of the last segment is unknown; a torn write there is normal. Immutable.
 */
final class SegmentChain {
  static final int UNKNOWN = -1;

  private final Set<Long> recorded = new HashSet<>();
  private final Map<Long, Integer> ends = new HashMap<>();
  private final Map<Long, Segment> lost = new HashMap<>();

  /**
   * @param segments sorted by number
   */
  SegmentChain(FileSystem files, List<Segment> segments) throws IOException {
    Set<Long> found = new HashSet<>();
    for (Segment segment : segments) {
      byte[] head = read(files, segment);
      if (head.length == CommitLogFormat.FIRST_RECORD && !isZero(head)) {
        recorded.add(segment.id());
        note(segment, head, found);
      }
      found.add(segment.id());
    }
  }

  private static byte[] read(FileSystem files, Segment segment) throws IOException {
    try (FileSystem.StoredFile file = files.open(segment.path(), FileSystem.Mode.READ)) {
      byte[] head = new byte[CommitLogFormat.FIRST_RECORD];
      return file.read(ByteBuffer.wrap(head), 0) == head.length ? head : new byte[0];
    }
  }

  /** Returns whether only the header was written. Segments are created before they are needed. */
  private static boolean isZero(byte[] head) {
    return IntStream.range(CommitLogFormat.HEADER_BYTES, head.length).allMatch(i -> head[i] == 0);
  }

  private void note(Segment segment, byte[] head, Set<Long> before) {
    int at = CommitLogFormat.HEADER_BYTES;
    int payload = at + CommitLogFormat.RECORD_HEAD_BYTES;
    SegmentBytes first = new SegmentBytes(segment, head);
    boolean valid =
        ByteReader.intAt(head, at) == CommitLogFormat.BEGIN
            && first.headIsValid(at)
            && first.payloadIsValid(at);
    long previous = ByteReader.longAt(head, payload);
    if (valid && previous != 0) {
      ends.put(previous, ByteReader.intAt(head, payload + 8));
      // The oldest segments are deleted in order when they are not needed any more. An unused one
      // may stay.
      boolean isOldest = recorded.size() == 1;
      if (!isOldest && !before.contains(previous)) {
        lost.put(previous, segment);
      }
    }
  }

  /** Returns whether a segment has records. */
  boolean hasRecords(Segment segment) {
    return recorded.contains(segment.id());
  }

  /** The end of the valid part of a segment; {@link #UNKNOWN} when there is no next one. */
  int endOf(Segment segment) {
    return ends.getOrDefault(segment.id(), UNKNOWN);
  }

  /** The numbers of missing segments, each with the segment that follows it. */
  Map<Long, Segment> lost() {
    return lost;
  }
}
