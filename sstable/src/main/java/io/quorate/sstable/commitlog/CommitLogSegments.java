package io.quorate.sstable.commitlog;

import io.quorate.environment.Callback;
import io.quorate.environment.DiskFullException;
import io.quorate.environment.Done;
import io.quorate.environment.Environment;
import io.quorate.environment.FileSystem;
import io.quorate.environment.FileSystem.StoredFile;
import io.quorate.environment.steps.IrreversibleStep;
import io.quorate.sstable.commitlog.CommitLogFormat.Segment;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The files of the commit log. They are created before they are needed, and deleted when no
 * memtable needs them any more. Both take milliseconds, so they run on a thread of their own. The
 * log's thread waits only when it writes faster than segments can be created.
 *
 * <p>{@link #create} and {@link #takePrepared} are called on the log's thread, all other methods on
 * any thread. The list of closed segments belongs to the thread of this class.
 */
final class CommitLogSegments {

  private final Path directory;
  private final FileSystem files;
  private final CommitLogOptions options;
  private final CommitLogEvents events;
  private final Executor thread;
  private final CommitLogArchive archive;

  /** Files that can be reused once the removal of their old names is durable. */
  private final List<Path> retired = new ArrayList<>();

  private volatile long oldestId;
  private long lastClosedId;

  /** True while a power loss could bring a deleted segment back. */
  private boolean hasUnsyncedDeletion;

  /** Files of old segments that will be reused. Their blocks are allocated already. */
  private final Queue<Path> spares = new ConcurrentLinkedQueue<>();

  private final AtomicReference<@Nullable OpenSegment> prepared = new AtomicReference<>();
  private final ArrayDeque<ClosedSegment> closed = new ArrayDeque<>();
  private List<LogAppender> appenders = List.of();
  private LongConsumer tooLong = id -> {};

  /**
   * The file of a segment that is being written. Owned by the log's thread after it has taken it.
   */
  static final class OpenSegment {
    final long id;
    final Path path;
    final StoredFile file;

    /** True if the log has begun to write to it. */
    boolean begun;

    private OpenSegment(long id, Path path, StoredFile file) {
      this.id = id;
      this.path = path;
      this.file = file;
    }
  }

  /**
   * @param begun whether the log has begun to write to it
   * @param earlier whether an earlier run wrote it. Such a file may be linked in the archive
   */
  private record ClosedSegment(long id, Path path, boolean begun, boolean earlier) {}

  CommitLogSegments(
      Environment environment,
      CommitLog.Beginning beginning,
      CommitLogOptions options,
      CommitLogEvents events) {
    this.archive = beginning.archive();

    this.directory = beginning.directory();
    this.options = options;
    this.events = events;
    this.files = environment.files();
    this.thread = environment.background().essential("commitlog-segments");
    this.lastClosedId = beginning.firstSegmentId() - 1;

    for (Segment segment : beginning.earlier().segments()) {
      closed.add(new ClosedSegment(segment.id(), segment.path(), true, true));
    }
    noteOldest();
  }

  /**
   * Called before the first write.
   *
   * @param shardAppenders tell which segments are needed
   * @param whenTooLong told that memtables which need segments before the given one should be
   *     flushed
   */
  void begin(List<LogAppender> shardAppenders, LongConsumer whenTooLong) {
    appenders = shardAppenders;
    tooLong = whenTooLong;
  }

  /** Creates the file of a segment and reserves its space, so that writes need no allocation. */
  OpenSegment create(long id) throws IOException {
    Path path = directory.resolve(CommitLogFormat.fileName(id));
    Path spare = spares.poll();
    Path staged = spare == null ? newFile(path) : spare;
    StoredFile file = files.overwriteLog(staged, options.segmentBytes());
    try {
      ByteBuffer first = files.blocks(FileSystem.BLOCK_BYTES);
      // Zeros after the header mean that no record was written yet.
      first.put(CommitLogFormat.header(id)).rewind();
      file.writeLogBlocks(first, 0, CommitLogFormat.HEADER_BYTES);
      file.sync();
      // Only a complete file gets the name of a segment. An incomplete one was damaged later.
      files.rename(staged, path);
      files.syncDirectory(directory);
    } catch (IOException e) {
      discard(file, List.of(staged, path), e);
      throw e;
    }
    return new OpenSegment(id, path, file);
  }

  private Path newFile(Path path) throws IOException {
    Path staged = path.resolveSibling(path.getFileName() + CommitLogFormat.STAGED);
    long usable = files.usableBytes(directory);
    if (usable < options.segmentBytes() + options.reservedDiskBytes()) {
      throw new DiskFullException(
          directory + ": the disk is full, " + usable + " bytes are left", null);
    }
    files.deleteIfExists(staged);
    StoredFile file = files.createLog(staged);
    try {
      file.preallocate(options.segmentBytes());
      file.sync();
      file.close();
    } catch (IOException e) {
      discard(file, List.of(staged), e);
      throw e;
    }
    return staged;
  }

  private void discard(StoredFile file, List<Path> names, IOException cause) {
    try {
      file.close();
      for (Path name : names) {
        files.deleteIfExists(name);
      }
    } catch (IOException e) {
      cause.addSuppressed(e);
    }
  }

  /**
   * Creates a segment in the background that will be needed soon. Calls back even if that fails.
   */
  void prepare(long id, Runnable then) {
    thread.execute(() -> {
      prepareNow(id);
      then.run();
    });
  }

  /** Runs a task when the segments that were asked for have been created. */
  void afterPreparation(Runnable then) {
    thread.execute(then);
  }

  /** Like {@link #prepare}, but on the calling thread. Other threads call it only at the start. */
  void prepareNow(long id) {
    try {
      OpenSegment unused = prepared.getAndSet(create(id));
      if (unused != null) {
        closeFile(unused);
        closed.add(closed(unused));
      }
    } catch (IOException e) {
      // The log tries again when it needs the segment, and refuses writes if that fails.
      events.backgroundWorkFailed("preparing a commit-log segment", e);
    }
  }

  /** Takes the prepared segment; null when it is not ready. */
  @Nullable OpenSegment takePrepared() {
    return prepared.getAndSet(null);
  }

  /** Closes a segment that takes no further records. Its file stays until no memtable needs it. */
  void close(OpenSegment segment) {
    thread.execute(() -> {
      closeFile(segment);
      closed.add(closed(segment));
      lastClosedId = segment.id;
      noteOldest();
      long keptBytes = (closed.size() + 1L) * options.segmentBytes();
      if (keptBytes > options.totalBytes()) {
        deleteUnneeded();
        flushForTheOldest();
      }
    });
  }

  private static ClosedSegment closed(OpenSegment segment) {
    return new ClosedSegment(segment.id, segment.path, segment.begun, false);
  }

  /** Asks for flushes of all memtables with logged writes. */
  void flushAll() {
    tooLong.accept(Long.MAX_VALUE);
  }

  /** Asks for flushes when the log is too long, so that about its oldest quarter can be deleted. */
  private void flushForTheOldest() {
    int tooMany = closed.size() + 1 - (int) (options.totalBytes() / options.segmentBytes());
    if (tooMany > 0 && !closed.isEmpty()) {
      int count = Math.min(closed.size(), tooMany + closed.size() / 4);
      tooLong.accept(List.copyOf(closed).get(count - 1).id() + 1);
    }
  }

  /** Segments before this one were deleted. Safe for concurrent use. */
  long oldestId() {
    return oldestId;
  }

  private void noteOldest() {
    if (hasUnsyncedDeletion) {
      return;
    }
    ClosedSegment oldest = closed.peek();
    // Without closed segments: the current one may be on its way here.
    oldestId = oldest == null ? lastClosedId + 1 : oldest.id();
  }

  /** Deletes segments that no shard needs. */
  void release() {
    thread.execute(this::deleteUnneeded);
  }

  /** See {@link CommitLog#deleteBefore}. */
  void deleteBefore(long id, Callback<Done, IOException> answer) {
    thread.execute(() -> {
      deleteUnneeded();
      if (hasUnsyncedDeletion || closed.stream().anyMatch(each -> each.begun() && each.id() < id)) {
        answer.failed(new IOException("old segments in " + directory + " cannot be deleted"));
      } else {
        answer.succeeded(Done.DONE);
      }
    });
  }

  private void deleteUnneeded() {
    long needed = Long.MAX_VALUE;
    for (LogAppender appender : appenders) {
      needed = Math.min(needed, appender.neededSegmentId());
    }
    retired.clear();
    for (Iterator<ClosedSegment> each = closed.iterator(); each.hasNext(); ) {
      ClosedSegment segment = each.next();
      if (segment.id() >= needed || !deleteOrReuse(segment)) {
        break;
      }
      each.remove();
      hasUnsyncedDeletion = true;
    }

    if (hasUnsyncedDeletion) {
      try {
        files.syncDirectory(directory);
        hasUnsyncedDeletion = false;
        spares.addAll(retired);
        noteOldest();
      } catch (IOException e) {
        events.backgroundWorkFailed("syncing " + directory, e);
      }
    }
  }

  /**
   * Deletes a segment, or keeps its file for reuse. If that fails, younger segments are kept, too.
   * Otherwise the old segment could be replayed without the younger tombstones that cover its
   * writes, and the gap would look like a lost segment.
   */
  private boolean deleteOrReuse(ClosedSegment segment) {
    Path path = segment.path();
    IrreversibleStep.COMMIT_LOG_SEGMENT.reached();
    boolean isShared = segment.begun() && archive.keep(new Segment(segment.id(), path));
    try {
      if (!isShared && isReusable(segment)) {
        Path spare = path.resolveSibling(path.getFileName() + CommitLogFormat.STAGED);
        files.rename(path, spare);
        retired.add(spare);
      } else files.deleteIfExists(path);
      return true;
    } catch (IOException e) {
      events.backgroundWorkFailed("deleting " + path, e);
      return false;
    }
  }

  /** Returns whether the file can be reused, and the log stays below its size. */
  private boolean isReusable(ClosedSegment segment) throws IOException {
    Path path = segment.path();
    long kept = (closed.size() + spares.size() + retired.size() + 1L) * options.segmentBytes();
    return !segment.earlier()
        && kept <= options.totalBytes()
        && files.exists(path)
        && files.size(path) == options.segmentBytes();
  }

  private void closeFile(OpenSegment segment) {
    try {
      segment.file.close();
    } catch (IOException e) {
      events.backgroundWorkFailed("closing " + segment.path, e);
    }
  }

  /** Closes all open files. The segments are replayed at the next start. */
  void end(@Nullable OpenSegment current, Runnable done) {
    thread.execute(() -> {
      if (current != null) {
        closeFile(current);
      }
      OpenSegment unused = prepared.getAndSet(null);
      if (unused != null) {
        closeFile(unused);
      }
      done.run();
    });
  }
}
