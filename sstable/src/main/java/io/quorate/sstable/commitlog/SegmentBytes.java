package io.quorate.sstable.commitlog;

import io.quorate.environment.Crc32c;
import io.quorate.environment.FileSystem;
import io.quorate.environment.FileSystem.StoredFile;
import io.quorate.sstable.commitlog.CommitLogFormat.Segment;
import io.quorate.sstable.row.ByteReader;
import io.quorate.sstable.row.MalformedException;
import io.quorate.sstable.row.Mutation;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * A segment of the commit log in memory. Its bytes may be damaged, so only checksums tell where a
 * record is. Safe for concurrent use until its array is reused.
 */
final class SegmentBytes {
  private static final byte[] ZEROS = new byte[64 << 10];

  /** A larger read would need as much memory outside the heap, for each thread that reads. */
  private static final int READ_BYTES = 256 << 10;

  private static final int MUTATION =
      CommitLogFormat.RECORD_HEAD_BYTES + CommitLogFormat.MUTATION_HEAD_BYTES;

  private final Segment segment;
  private final byte[] bytes;

  SegmentBytes(Segment segment, byte[] bytes) {
    this.segment = segment;
    this.bytes = bytes;
  }

  /**
   * Reads the file of a segment.
   *
   * @param room an array that is reused when it has the right length
   */
  static SegmentBytes read(FileSystem files, Segment segment, byte[] room) throws IOException {
    try (StoredFile file = files.open(segment.path(), FileSystem.Mode.READ)) {
      int size = Math.toIntExact(file.size());
      byte[] bytes = room.length == size ? room : new byte[size];
      for (int at = 0; at < size; at += READ_BYTES) {
        file.readFully(ByteBuffer.wrap(bytes, at, Math.min(READ_BYTES, size - at)), at);
      }
      return new SegmentBytes(segment, bytes);
    }
  }

  Segment segment() {
    return segment;
  }

  /** The array, for reuse when this segment is no longer needed. */
  byte[] room() {
    return bytes;
  }

  int length() {
    return bytes.length;
  }

  byte[] copy(int from, int to) {
    return Arrays.copyOfRange(bytes, from, to);
  }

  // ---- header ----

  /**
   * Checks the version.
   *
   * @throws IOException when there is a valid header of another version
   */
  void refuseOtherVersions() throws IOException {
    if (bytes.length < CommitLogFormat.HEADER_BYTES) {
      return;
    }
    ByteReader in = new ByteReader();
    in.over(bytes, 0, CommitLogFormat.HEADER_BYTES);
    boolean valid =
        in.readInt() == CommitLogFormat.MAGIC
            && ByteReader.intAt(bytes, CommitLogFormat.HEADER_BYTES - 4)
                == Crc32c.of(bytes, 0, CommitLogFormat.HEADER_BYTES - 4);
    int version = in.readUnsignedShort();
    if (valid && version != CommitLogFormat.VERSION) {
      throw new IOException(
          segment.path() + " has version " + version + ", not " + CommitLogFormat.VERSION);
    }
  }

  boolean headerIsValid() {
    int length = CommitLogFormat.HEADER_BYTES;
    byte[] header = CommitLogFormat.header(segment.id());
    return bytes.length >= length && Arrays.equals(bytes, 0, length, header, 0, length);
  }

  // ---- records ----

  /**
   * Returns whether the file is truncated here. A whole file has room for the head of another
   * record after the last one, because its size was reserved before the first write.
   */
  boolean isCutOff(int position) {
    int left = bytes.length - position - CommitLogFormat.RECORD_HEAD_BYTES;
    if (left < 0) {
      return true;
    }
    return payloadBytes(position) > left && headCrcIsRight(position);
  }

  private boolean headCrcIsRight(int position) {
    return ByteReader.intAt(bytes, position + 4)
        == CommitLogFormat.headCrc(segment.id(), position, ByteReader.intAt(bytes, position));
  }

  /** Returns whether a record with a valid head is here. Then its length is right. */
  boolean headIsValid(int position) {
    int payload = payloadBytes(position);
    return payload > 0
        && payload <= bytes.length - position - CommitLogFormat.RECORD_HEAD_BYTES
        && headCrcIsRight(position);
  }

  /** Returns whether the payload of a record with a valid head is valid. */
  boolean payloadIsValid(int position) {
    int payload = CommitLogFormat.payloadBytes(ByteReader.intAt(bytes, position));
    return ByteReader.intAt(bytes, position + 8)
        == Crc32c.of(bytes, position + CommitLogFormat.RECORD_HEAD_BYTES, payload);
  }

  private int payloadBytes(int position) {
    return CommitLogFormat.payloadBytes(ByteReader.intAt(bytes, position));
  }

  /** The end of a record with a valid head. */
  int endOf(int position) {
    return position + CommitLogFormat.RECORD_HEAD_BYTES + payloadBytes(position);
  }

  /** Returns whether the record has no mutation: it begins the segment, or is a note. */
  boolean hasNoMutation(int position) {
    return ByteReader.intAt(bytes, position) < 0;
  }

  /**
   * The token of a record; 0 when its payload is too short. Only right when the payload is valid.
   */
  long token(int position) {
    int needed = CommitLogFormat.MUTATION_HEAD_BYTES + Mutation.TOKEN_OFFSET + Long.BYTES;
    return payloadBytes(position) < needed
        ? 0
        : ByteReader.longAt(bytes, position + MUTATION + Mutation.TOKEN_OFFSET);
  }

  /** Returns whether a record has more than one mutation. Its payload need not be valid. */
  boolean hasSeveralMutations(int position) {
    int restBytes = endOf(position) - position - MUTATION;
    return restBytes > 0
        && ByteReader.intAt(bytes, position + MUTATION - Integer.BYTES) < restBytes;
  }

  /**
   * Returns the mutations of a valid record.
   *
   * @throws MalformedException when any part of the payload is not a mutation
   */
  List<LoggedMutation> mutations(int position) {
    ByteReader in = new ByteReader();
    in.over(bytes, position + CommitLogFormat.RECORD_HEAD_BYTES, payloadBytes(position));
    List<LoggedMutation> mutations = new ArrayList<>(1);
    do {
      int generation = in.readInt();
      int length = in.readInt();
      if (length < 0 || length > endOf(position) - in.position()) {
        throw new MalformedException("the record is too short");
      }
      mutations.add(new LoggedMutation(generation, Mutation.parse(in.readBytes(length))));
    } while (in.hasRemaining());
    return mutations;
  }

  /** The position of the next valid record before {@code end}; -1 when there is none. */
  int nextRecord(int from, int end) {
    int last = Math.min(end, bytes.length) - CommitLogFormat.RECORD_HEAD_BYTES;
    for (int at = from; at <= last; at++) {
      if (bytes[at] == 0) {
        // Skips zeros: a length is not zero, and an unused part of a segment has megabytes of them.
        at = Math.max(at, nextNonZero(at) - 3);
      }
      if (at <= last && headIsValid(at) && payloadIsValid(at)) {
        return at;
      }
    }
    return -1;
  }

  /** Returns whether a note behind a position says that the records before it were synced. */
  boolean hasSyncAfter(int position) {
    for (int at = nextRecord(position, length()); at >= 0; at = nextRecord(endOf(at), length())) {
      if (ByteReader.intAt(bytes, at) < -LogNote.HEAD_BYTES) {
        int payload = at + CommitLogFormat.RECORD_HEAD_BYTES;
        if (LogNote.decode(ByteBuffer.wrap(bytes, payload, payloadBytes(at))).followsSync()) {
          return true;
        }
      }
    }
    return false;
  }

  private int nextNonZero(int from) {
    for (int at = from; at < bytes.length; at += ZEROS.length) {
      int length = Math.min(ZEROS.length, bytes.length - at);
      int mismatch = Arrays.mismatch(bytes, at, at + length, ZEROS, 0, length);
      if (mismatch >= 0) {
        return at + mismatch;
      }
    }
    return bytes.length;
  }

  /** Returns whether the head of a record here would have zeros only: nothing was written. */
  boolean isBlank(int position) {
    int length = CommitLogFormat.RECORD_HEAD_BYTES;
    return Arrays.equals(bytes, position, position + length, ZEROS, 0, length);
  }
}
