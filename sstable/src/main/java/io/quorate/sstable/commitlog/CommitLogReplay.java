package io.quorate.sstable.commitlog;

import io.quorate.environment.Clock;
import io.quorate.environment.DiskFullException;
import io.quorate.environment.Environment;
import io.quorate.environment.FileSystem;
import io.quorate.environment.Invariant;
import io.quorate.sstable.commitlog.CommitLogFormat.Segment;
import io.quorate.sstable.row.MalformedException;
import io.quorate.sstable.row.Mutation;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Replays the commit log of the last run. It goes through the segments in stretches of some
 * megabytes. Several threads take part, and each delivers the records of its tokens:
 *
 * <pre>
 * next()          begins the next stretch of a segment
 * deliver(sink)   checks and delivers the records that belong to the sink         in parallel
 * readAhead()     reads the next segment                                          in parallel
 * settle()        copies damaged parts of the stretch to the quarantine
 * </pre>
 *
 * <p>The last segment with records may end in a write that a power loss has torn; replay stops
 * there. Other damage is copied to the quarantine, reported and skipped. So one bad sector does not
 * keep a node from starting.
 *
 * <p>Damage in a part that was synced has {@linkplain #hasLostWrites lost acknowledged writes}. The
 * next segment, a later {@link LogNote} or the {@link SyncedEnd} proves such a sync. A power loss
 * can leave a hole in writes that were not synced, and that loses nothing.
 *
 * <p>Replaying a write again does no harm. Runs at start, not on a shard.
 */
public final class CommitLogReplay {
  private static final byte[] NOTHING = {};

  /** Length of a stretch. */
  private static final int STRETCH_BYTES = 8 << 20;

  /** Longer segments are not read ahead, so that memory holds only one of them. */
  private static final int LONGEST_READ_AHEAD = 64 << 20;

  private static final int UNDECIDED = -1;

  /** A position that means: the segment has no further records. */
  private static final int DONE = Integer.MAX_VALUE;

  /** Receives the mutations of some tokens. */
  public interface Sink {

    /**
     * Returns whether this sink takes the mutations of a token. Exactly one sink of a replay must
     * take them.
     */
    default boolean isFor(long token) {
      return true;
    }

    void replayed(long segmentId, int generation, Mutation mutation);
  }

  /** A search for the next valid record of a segment, and its result. */
  private record Search(SegmentBytes segment, int from, int found) {}

  private final FileSystem files;
  private final Path directory;
  private final Path quarantine;
  private final CommitLogEvents events;
  private final List<Segment> segments = new ArrayList<>();
  private final SegmentChain chain;
  private final Clock clock;
  private int firstThatMayBeTorn;

  /**
   * Null if release 0.5.0 has written the log. It leaves no proof of a sync in its last segment.
   */
  private final SyncedEnd.@Nullable Stored syncedEnd;

  private boolean hasLostWrites;

  /** Index of the segment that is being replayed. */
  private int current = -1;

  private @Nullable SegmentBytes content;

  /** The next segment, when it was read ahead. */
  private @Nullable SegmentBytes ahead;

  /** The array of a replayed segment, for reuse. */
  private byte[] spare = NOTHING;

  /**
   * End of the valid part of the segment, as the next segment states it; otherwise the file's
   * length.
   */
  private int end;

  private boolean isEndKnown;

  private int stretchStart;

  /** End of the last record of the segment, once all of it was replayed. */
  private volatile int recordsEnd;

  /** End of the last record in the last segment that has records. */
  private int lastRecordsEnd;

  /** Start of the next stretch; {@link #UNDECIDED} until a sink has reached the end of this one. */
  private final AtomicInteger stretchEnd = new AtomicInteger();

  private final AtomicBoolean isDamaged = new AtomicBoolean();

  /** Damage before this position was copied to the quarantine. */
  private int settledTo;

  /** The last search. A search can go through megabytes of old data in a reused file. */
  private volatile @Nullable Search lastSearch;

  private final AtomicLong recordCount = new AtomicLong();
  private long setAsideCount;
  private long reportedAtNanos;
  private long deletedBytes;

  public CommitLogReplay(
      Environment environment, Path directory, Path quarantine, CommitLogEvents events)
      throws IOException {
    this.files = environment.files();
    this.clock = environment.clock();
    this.directory = directory;
    this.quarantine = quarantine;
    this.events = events;
    segments.addAll(Segment.list(files, directory));
    chain = new SegmentChain(files, segments);
    syncedEnd = SyncedEnd.read(files, directory);
  }

  /** A number greater than that of every segment found. */
  public long nextSegmentId() {
    return 1 + segments.stream().mapToLong(Segment::id).reduce(0, Math::max);
  }

  /** Number of delivered mutations. */
  public long recordCount() {
    return recordCount.get();
  }

  /** Number of damaged parts and unreadable records in the quarantine. */
  public long setAsideCount() {
    return setAsideCount;
  }

  /** Returns whether a part of the log is unreadable that may have had acknowledged writes. */
  public boolean hasLostWrites() {
    return hasLostWrites;
  }

  // ---- stretches ----

  /** Begins to replay the log of the last run. */
  public void begin() {
    int lastWithRecords = segments.size() - 1;
    while (lastWithRecords > 0 && !chain.hasRecords(segments.get(lastWithRecords))) {
      lastWithRecords--;
    }
    reportedAtNanos = clock.nanos();
    firstThatMayBeTorn = lastWithRecords;
    chain
        .lost()
        .forEach((id, successor) -> {
          setAsideCount++;
          hasLostWrites = true;
          Path missing = directory.resolve(CommitLogFormat.fileName(id));
          events.commitLogSegmentMissing(missing, successor.path());
        });
  }

  /** Begins the next stretch; false when everything was replayed. */
  public boolean next() throws IOException {
    SegmentBytes segment = content;
    if (segment != null && stretchEnd.get() != DONE) {
      stretchStart = stretchEnd.get();
    } else {
      segment = nextSegment();
      if (segment == null) {
        return false;
      }
      stretchStart = begin(segment);
    }
    stretchEnd.set(UNDECIDED);
    return true;
  }

  private @Nullable SegmentBytes nextSegment() throws IOException {
    if (current >= 0) {
      report(current + 1);
    }
    SegmentBytes before = content;
    if (before != null) {
      if (chain.hasRecords(before.segment())) {
        lastRecordsEnd = recordsEnd;
      }
      spare = before.room();
      content = null;
      lastSearch = null;
    }
    if (current + 1 >= segments.size()) {
      return null;
    }
    SegmentBytes next = ahead == null ? read(current + 1) : ahead;
    ahead = null;
    current++;
    content = next;
    int known = chain.endOf(next.segment());
    isEndKnown = known != SegmentChain.UNKNOWN;
    end = isEndKnown ? known : next.length();
    settledTo = 0;
    return next;
  }

  private SegmentBytes read(int number) throws IOException {
    byte[] room = spare;
    spare = NOTHING;
    return SegmentBytes.read(files, segments.get(number), room);
  }

  /** Reads the next segment while the current one is replayed, unless it is too long. */
  public void readAhead() throws IOException {
    int next = current + 1;
    if (ahead == null
        && next < segments.size()
        && files.size(segments.get(next).path()) <= LONGEST_READ_AHEAD) {
      ahead = read(next);
    }
  }

  /** Checks the header of a segment and returns the position of its first record. */
  private int begin(SegmentBytes segment) throws IOException {
    segment.refuseOtherVersions();
    if (!segment.headerIsValid()) {
      if (segment.nextRecord(CommitLogFormat.HEADER_BYTES, segment.length()) < 0) {
        setAsideDamaged(segment, 0, segment.length());
        hasLostWrites = true;
        return DONE;
      }
      setAsideDamaged(segment, 0, CommitLogFormat.HEADER_BYTES);
    }
    return CommitLogFormat.HEADER_BYTES;
  }

  /**
   * Delivers the records of this stretch that belong to a sink. Called once for each sink, possibly
   * by several threads at a time.
   */
  public void deliver(Sink sink) {
    SegmentBytes segment = Objects.requireNonNull(content, "next() was true");
    long pause = (long) stretchStart + STRETCH_BYTES;
    long delivered = 0;
    int at = stretchStart;
    int good = at;
    while (at < end && at < pause) {
      if (segment.isCutOff(at)) {
        isDamaged.set(true);
        at = DONE;
      } else if (segment.headIsValid(at)) {
        if (segment.hasNoMutation(at)) {
          isDamaged.compareAndSet(false, !segment.payloadIsValid(at));
        } else if (sink.isFor(segment.token(at)) || segment.hasSeveralMutations(at)) {
          delivered += deliver(segment, at, sink);
        }
        at = segment.endOf(at);
        good = at;
      } else {
        int found = nextRecord(segment, at);
        if (found >= 0 || isBeforeSyncedEnd(segment, at) || !segment.isBlank(at)) {
          isDamaged.set(true);
        }
        at = found < 0 ? DONE : found;
      }
    }
    recordCount.addAndGet(delivered);
    int reached = at < end ? at : DONE;
    if (reached == DONE) {
      recordsEnd = good;
    }
    int others = stretchEnd.getAndSet(reached);
    Invariant.check(others == UNDECIDED || others == reached, "all go from head to head");
  }

  /** Position of the next valid record after a damaged one; -1 when there is none. */
  private int nextRecord(SegmentBytes segment, int at) {
    Search search = lastSearch;
    if (search == null || search.segment() != segment || search.from() != at) {
      search = new Search(segment, at, segment.nextRecord(at + 1, end));
      lastSearch = search;
    }
    return search.found();
  }

  /** Delivers the sink's mutations of a record, if all are readable. Returns their number. */
  private int deliver(SegmentBytes segment, int at, Sink sink) {
    List<LoggedMutation> record = segment.payloadIsValid(at) ? readable(segment, at) : null;
    if (record == null) {
      isDamaged.set(true);
      return 0;
    }
    int delivered = 0;

    for (LoggedMutation logged : record) {
      if (sink.isFor(logged.mutation().token())) {
        sink.replayed(segment.segment().id(), logged.generation(), logged.mutation());
        delivered++;
      }
    }
    return delivered;
  }

  /** The mutations of a record; null when it cannot be read. {@link #settle} reports it. */
  private static @Nullable List<LoggedMutation> readable(SegmentBytes segment, int at) {
    try {
      return segment.mutations(at);
    } catch (MalformedException e) {
      return null;
    }
  }

  private void report(int replayed) throws IOException {
    boolean isLast = replayed == segments.size() && recordCount() > 0;
    if (isLast || clock.nanos() - reportedAtNanos > 1_000_000_000L) {
      reportedAtNanos = clock.nanos();
      long[] bytes = {deletedBytes, deletedBytes};
      for (int i = 0; i < segments.size(); i++) {
        long size = files.size(segments.get(i).path());
        bytes[0] += i < replayed ? size : 0;
        bytes[1] += size;
      }
      events.commitLogReplayed(bytes[0], bytes[1], recordCount());
    }
  }

  // ---- damage ----

  /**
   * Copies the damaged parts of the stretch to the quarantine, after all sinks have gone through
   * it.
   */
  public void settle() throws IOException {
    if (!isDamaged.getAndSet(false)) {
      return;
    }
    SegmentBytes segment = Objects.requireNonNull(content, "next() was true");
    int at = Math.max(stretchStart, settledTo);
    int good = at;
    while (at < end && at < stretchEnd.get()) {
      if (segment.isCutOff(at)) {
        setAsideDamaged(segment, at, segment.length());
        hasLostWrites = true;
        at = DONE;
      } else if (segment.headIsValid(at) && segment.payloadIsValid(at)) {
        if (!segment.hasNoMutation(at)) {
          setAsideUnreadable(segment, at);
        }
        at = segment.endOf(at);
        good = at;
      } else {
        at = settleDamage(segment, at);
      }
    }
    if (at == DONE) {
      // The end is after the last complete record. A record of which only the head was written is
      // torn.
      recordsEnd = good;
    }
    settledTo = at;
  }

  /** Copies a damaged part to the quarantine and returns the position of the next valid record. */
  private int settleDamage(SegmentBytes segment, int at) throws IOException {
    int found = nextRecord(segment, at);
    boolean wasSynced =
        isBeforeSyncedEnd(segment, at) || (found >= 0 && segment.hasSyncAfter(found));
    if (wasSynced || found >= 0 || (current < firstThatMayBeTorn && !segment.isBlank(at))) {
      setAsideDamaged(segment, at, found >= 0 ? found : Math.min(end, segment.length()));
      hasLostWrites |= wasSynced || syncedEnd == null;
    }
    return found >= 0 ? found : DONE;
  }

  /** Returns whether the current segment is known to be synced beyond a position before its end. */
  private boolean isBeforeSyncedEnd(SegmentBytes segment, int at) {
    return isEndKnown
        || (syncedEnd != null
            && syncedEnd.segmentId() == segment.segment().id()
            && at < syncedEnd.end());
  }

  /** Copies a record to the quarantine that cannot be read although its checksum is right. */
  private void setAsideUnreadable(SegmentBytes segment, int at) throws IOException {
    try {
      segment.mutations(at);
    } catch (MalformedException e) {
      Path target = setAside(segment, at, segment.endOf(at), ".unreadable");
      hasLostWrites = true;
      events.commitLogRecordUnreadable(
          segment.segment().path(), at, String.valueOf(e.getMessage()), target);
    }
  }

  private void setAsideDamaged(SegmentBytes segment, int from, int to) throws IOException {
    Path target = setAside(segment, from, to, ".damaged");
    events.commitLogDamaged(segment.segment().path(), from, to - from, target);
  }

  private Path setAside(SegmentBytes segment, int from, int to, String suffix) throws IOException {
    Path target = quarantine.resolve(segment.segment().path().getFileName() + "." + from + suffix);
    files.replace(target, segment.copy(from, to));
    setAsideCount++;
    return target;
  }

  // ---- flushed segments ----

  /** Returns whether segments precede the current one, and no damage was found so far. */
  public boolean mayDeleteEarlierSegments() {
    return current > 0 && setAsideCount == 0;
  }

  /**
   * Deletes the segments before the current one, after their writes were flushed. It goes from the
   * oldest on, because a gap would look like a lost segment. A segment that cannot be deleted stays
   * in the log with all later ones.
   */
  public void deleteEarlierSegments(CommitLogArchive archive) {
    try {
      while (current > 0) {
        Segment oldest = segments.getFirst();
        long size = files.size(oldest.path());
        if (chain.hasRecords(oldest)) {
          archive.keep(oldest);
        }
        files.delete(oldest.path());
        segments.removeFirst();
        current--;
        firstThatMayBeTorn--;
        deletedBytes += size;
        files.syncDirectory(directory);
      }
    } catch (IOException e) {
      events.backgroundWorkFailed("deleting the flushed segments in " + directory, e);
    }
  }

  // ---- end of the replay ----

  /** Deletes the replayed segments, after their writes were flushed. */
  public void delete(CommitLogArchive archive) throws IOException {
    if (setAsideCount > 0) {
      archive.discardWaiting(); // it could take the damage for the end of the log
    }
    for (Segment segment : segments) {
      if (setAsideCount == 0 && chain.hasRecords(segment)) {
        archive.keep(segment);
      }
      files.delete(segment.path());
    }
    deleteStaged();
    if (!segments.isEmpty()) {
      files.syncDirectory(directory);
    }
  }

  private void deleteStaged() throws IOException {
    for (String name : files.list(directory)) {
      if (name.endsWith(CommitLogFormat.STAGED)) {
        files.delete(directory.resolve(name));
      }
    }
  }

  /** Returns whether the replayed segments can be kept: none is damaged or missing. */
  public boolean mayBeKept() {
    return setAsideCount == 0 && lastRecordsEnd >= CommitLogFormat.FIRST_RECORD;
  }

  /**
   * Keeps the replayed segments as the first part of the new log. The end of the last one may never
   * have been synced, but readers will see its writes. So the segment is written again, without the
   * torn write that may follow.
   *
   * @throws DiskFullException when there is not enough space for that
   */
  public EarlierSegments keep() throws IOException {
    Invariant.check(mayBeKept(), "what is damaged is not kept");
    for (Segment segment : List.copyOf(segments)) {
      if (!chain.hasRecords(segment)) {
        files.delete(segment.path());
        segments.remove(segment);
      }
    }
    deleteStaged();
    Segment last = segments.getLast();
    byte[] bytes = SegmentBytes.read(files, last, spare).copy(0, lastRecordsEnd);
    spare = NOTHING;
    int blocks = lastRecordsEnd + CommitLogFormat.RECORD_HEAD_BYTES + FileSystem.BLOCK_BYTES - 1;
    try {
      files.replace(last.path(), Arrays.copyOf(bytes, blocks & -FileSystem.BLOCK_BYTES));
    } catch (DiskFullException e) {
      deleteStaged();
      throw e;
    }
    return new EarlierSegments(segments, lastRecordsEnd);
  }

  /**
   * Keeps the replayed segments after {@link #keep} has found no space. The last one is only
   * synced. The next segment will say where its records end.
   */
  public EarlierSegments keepInPlace() throws IOException {
    try (FileSystem.StoredFile last = files.open(segments.getLast().path(), FileSystem.Mode.READ)) {
      last.sync();
    }
    return new EarlierSegments(segments, lastRecordsEnd);
  }
}
