package io.quorate.sstable.commitlog;

import io.quorate.environment.CorruptFileException;
import io.quorate.environment.Crc32c;
import io.quorate.environment.FileSystem.StoredFile;
import io.quorate.sstable.commitlog.CommitLogArchive.Doubt;
import io.quorate.sstable.commitlog.CommitLogArchive.Position;
import io.quorate.sstable.commitlog.CommitLogArchive.Read;
import io.quorate.sstable.row.Mutation;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Reads the records of the commit log behind a position into one {@link ArchivePart}, while the log
 * is written. Used once, by one thread.
 */
final class ArchiveReader {
  private static final int PART_BYTES = 8 << 20;
  private static final int WINDOW_BYTES = 256 << 10;

  /** After a smaller step back of the clock, records get the latest time so far, and a doubt. */
  private static final long CLOCK_STEP_MICROS = 60_000_000;

  private static final int UNKNOWN_END = Integer.MAX_VALUE;

  private final CommitLogArchive archive;
  private final Position end;
  private final BiPredicate<UUID, ByteBuffer> isWanted;
  private final ArchivePart part;
  private final List<Doubt> doubts = new ArrayList<>();
  private long segmentId;
  private int offset;

  /** Bytes of the segment from {@link #windowStart} on. */
  private ByteBuffer window = ByteBuffer.allocate(0);

  private int windowStart;

  /** The first record of a segment. The previous id is 0 if the segment begins a new log. */
  private record Begin(long segmentId, long previousId, int previousEnd) {}

  ArchiveReader(
      CommitLogArchive archive,
      Position from,
      Position end,
      BiPredicate<UUID, ByteBuffer> isWanted) {
    this.archive = archive;
    this.end = end;
    this.isWanted = isWanted;
    this.part = new ArchivePart(from.wallMicros(), from.epoch());
    this.segmentId = from.segmentId();
    this.offset = from.offset();
  }

  Read read() throws IOException {
    try {
      return readSegments();
    } catch (NoSuchFileException deleted) {
      return skipToEnd("its segments were deleted, because too many waited or one was damaged");
    } catch (CorruptFileException damage) {
      return skipToEnd(String.valueOf(damage.getMessage()));
    }
  }

  private Read readSegments() throws IOException {
    while (segmentId < end.segmentId()) {
      Begin next = nextSegment();
      if (next == null || (next.previousId() != 0 && next.previousId() != segmentId)) {
        return skipToEnd("the segment after " + segmentId + " is missing or damaged");
      }
      Read early = readRecords(next.previousId() == 0 ? UNKNOWN_END : next.previousEnd());
      if (early != null) {
        return early;
      }
      segmentId = next.segmentId();
      offset = CommitLogFormat.FIRST_RECORD;
    }
    Read early = readRecords(end.offset());
    return early == null ? here() : early;
  }

  private Read here() {
    Position next = new Position(segmentId, offset, part.untilMicros(), part.epoch());
    return new Read(part, next, null, doubts);
  }

  private Read skipToEnd(String why) {
    // A clock that is a little behind must not make the span of the next part overlap the gap.
    boolean wentBack = end.wallMicros() < part.untilMicros() - CLOCK_STEP_MICROS;
    long micros = wentBack ? end.wallMicros() : afterGap(end.wallMicros());
    Position next = new Position(end.segmentId(), end.offset(), micros, end.epoch());
    return new Read(part, next, why, doubts);
  }

  private long afterGap(long wallMicros) {
    return Math.max(wallMicros, part.untilMicros() + 1);
  }

  /** Finds the next segment that the log has begun. It may have prepared others in vain. */
  private @Nullable Begin nextSegment() throws IOException {
    for (long id : archive.segmentIds().subSet(segmentId, false, end.segmentId(), true)) {
      try (StoredFile file = openSegment(id)) {
        int at = CommitLogFormat.HEADER_BYTES;
        ByteBuffer payload = payload(file, id, at, CommitLogFormat.FIRST_RECORD);
        if (payload != null) {
          return new Begin(id, payload.getLong(), payload.getInt());
        }
      } catch (NoSuchFileException _) {
        // If the log had begun it, the next segment names it.
      }
    }
    return null;
  }

  private StoredFile openSegment(long id) throws IOException {
    window.limit(0);
    windowStart = 0;
    return archive.open(id);
  }

  /** Reads a segment up to a position. Returns null unless the part ends before it. */
  private @Nullable Read readRecords(int limit) throws IOException {
    try (StoredFile file = openSegment(segmentId)) {
      while (offset < limit) {
        ByteBuffer payload = payload(file, segmentId, offset, limit);
        if (payload == null) {
          // A log without a successor may end in a torn write. The start has checked the rest.
          return limit == UNKNOWN_END
              ? null
              : skipToEnd("segment " + segmentId + " is damaged at " + offset);
        }
        boolean isNote = window.getInt(offset - windowStart) < 0;
        offset += CommitLogFormat.RECORD_HEAD_BYTES + payload.remaining();
        if (isNote) {
          Read beforeGap = add(LogNote.decode(payload));
          if (beforeGap != null) {
            return beforeGap;
          }
        } else {
          addWrites(payload);
        }
        if (part.sizeBytes() >= PART_BYTES) {
          return here();
        }
      }
      return null;
    }
  }

  private void addWrites(ByteBuffer payload) {

    for (int at = payload.position(); at < payload.limit(); ) {
      int length = payload.getInt(at + Integer.BYTES);
      at += CommitLogFormat.MUTATION_HEAD_BYTES;
      int table = at + Mutation.TABLE_OFFSET;
      UUID tableId = new UUID(payload.getLong(table), payload.getLong(table + Long.BYTES));
      if (isWanted.test(tableId, payload.slice(at, length))) {
        part.addWrite(payload.array(), payload.arrayOffset() + at, length);
      }
      at += length;
    }
  }

  /** Adds a note to the part, and returns null. If it shows a gap, returns the part instead. */
  private @Nullable Read add(LogNote note) {
    boolean wentBack = note.wallMicros() < part.untilMicros() - CLOCK_STEP_MICROS;
    if (wentBack || note.kind() == LogNote.Kind.GAP) {
      // After a step of the clock the note is read again, because it may have content.
      int next =
          wentBack ? offset - note.encode().length - CommitLogFormat.RECORD_HEAD_BYTES : offset;
      return new Read(
          part,
          new Position(
              segmentId,
              next,
              wentBack ? note.wallMicros() : afterGap(note.wallMicros()),
              note.epoch()),
          wentBack ? "the clock has gone back" : "the commit log has refused records",
          doubts);
    }
    if (note.wallMicros() < part.untilMicros() - Doubt.TOLERANCE_MICROS) {
      add(new Doubt(note.wallMicros() - Doubt.TOLERANCE_MICROS, part.untilMicros()));
    }
    part.advanceTo(note.wallMicros(), note.epoch());
    switch (note.kind()) {
      case CHANGE -> part.addChange(note.content());
      case IMPORT -> part.addImport(note.content());
      case DOUBT -> {
        ByteBuffer span = ByteBuffer.wrap(note.content());
        add(new Doubt(span.getLong(), span.getLong()));
      }
      default -> {} // has only its time
    }
    return null;
  }

  /** Joins doubts that overlap, because each record raises one until the clock has caught up. */
  private void add(Doubt doubt) {
    Doubt last = doubts.isEmpty() ? null : doubts.getLast();
    if (last != null && last.contains(doubt.fromMicros())) {
      doubts.set(
          doubts.size() - 1,
          new Doubt(last.fromMicros(), Math.max(last.untilMicros(), doubt.untilMicros())));
    } else {
      doubts.add(doubt);
    }
  }

  /** Returns the payload of a record, in the window; null if there is no valid record. */
  private @Nullable ByteBuffer payload(StoredFile file, long id, int at, int limit)
      throws IOException {
    int head = CommitLogFormat.RECORD_HEAD_BYTES;
    if (!load(file, at, head, limit)) {
      return null;
    }
    int length = window.getInt(at - windowStart);
    int payloadBytes = CommitLogFormat.payloadBytes(length);
    if (window.getInt(at - windowStart + 4) != CommitLogFormat.headCrc(id, at, length)
        || payloadBytes <= 0
        || !load(file, at, head + payloadBytes, limit)) {
      return null;
    }
    int start = at - windowStart + head;
    return window.getInt(start - 4) == Crc32c.of(window.array(), start, payloadBytes)
        ? ByteBuffer.wrap(window.array(), start, payloadBytes)
        : null;
  }

  /** Makes sure that the window has some bytes; false if they go beyond the limit or the file. */
  private boolean load(StoredFile file, int at, int bytes, int limit) throws IOException {
    if (at >= windowStart && (long) at + bytes <= windowStart + window.limit()) {
      return true;
    }
    long left = Math.min(limit, file.size()) - at;
    if (left < bytes) {
      return false;
    }
    int size = (int) Math.min(left, Math.max(bytes, WINDOW_BYTES));
    window = size > window.capacity() ? ByteBuffer.allocate(size) : window.clear().limit(size);
    windowStart = at;
    // A larger read would need as much memory outside the heap.
    for (int done = 0; done < size; done += WINDOW_BYTES) {
      int count = Math.min(WINDOW_BYTES, size - done);
      file.readFully(ByteBuffer.wrap(window.array(), done, count), (long) at + done);
    }
    return true;
  }
}
