package io.quorate.raft;

import static io.quorate.raft.DurableLog.CONFIGURATION;
import static io.quorate.raft.DurableLog.ENTRY;
import static io.quorate.raft.DurableLog.FRAME_HEADER_BYTES;
import static io.quorate.raft.DurableLog.HARD_STATE;
import static io.quorate.raft.DurableLog.HEADER_BYTES;
import static io.quorate.raft.DurableLog.RESTART;
import static io.quorate.raft.DurableLog.SEGMENT_MAGIC;
import static io.quorate.raft.DurableLog.VERSION;
import static io.quorate.raft.DurableLog.VOTERS;

import io.quorate.environment.Crc32c;
import io.quorate.environment.FileSystem;
import io.quorate.environment.OtherVersionException;
import io.quorate.environment.steps.IrreversibleStep;
import io.quorate.raft.DurableLog.Segment;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads the files of a {@link DurableLog} after a restart or a crash: the snapshot, the hard state,
 * and the entries after the snapshot. {@code DurableLog} describes the formats. Used once, on the
 * thread of the log.
 */
final class LogRecovery {
  /**
   * A good frame with a sequence number in this range proves that a bad one before it is corrupt.
   */
  private static final long SEARCH_SEQUENCES = 1L << 32;

  /**
   * A longer segment was complete once. If it is encrypted and has lost its header, only its size
   * shows that.
   */
  private static final int MAX_NEW_SEGMENT_BYTES = 2 * FileSystem.BLOCK_BYTES;

  private final FileSystem files;
  private final Path directory;
  private final List<Segment> segments = new ArrayList<>();
  private final List<Entry> entries = new ArrayList<>();

  /** The voters before the first entry: as written, or as configured if nothing is written yet. */
  private List<PeerId> initialVoters;

  private Snapshot snapshot;
  private HardState hardState = HardState.INITIAL;
  private long lastNumber;
  private long lastSequence;

  /** The index of the last entry written, even if the snapshot covers it; 0 when there is none. */
  private long lastIndex;

  private LogRecovery(FileSystem files, Path directory, List<PeerId> configured) {
    this.files = files;
    this.directory = directory;
    this.initialVoters = List.copyOf(configured);
    this.snapshot = Snapshot.initial(Configuration.of(configured));
  }

  /**
   * Reads the log in a directory.
   *
   * @param configured the initial voters, used if the directory is empty
   * @throws LogCorruption when synced data is missing or altered
   */
  static LogRecovery read(FileSystem files, Path directory, List<PeerId> configured)
      throws IOException {
    files.createDirectories(directory);
    LogRecovery recovery = new LogRecovery(files, directory, configured);
    recovery.readSnapshot();
    recovery.readSegments();
    recovery.completeSnapshot();
    recovery.attachToSnapshot();
    return recovery;
  }

  Snapshot snapshot() {
    return snapshot;
  }

  HardState hardState() {
    return hardState;
  }

  /** The entries after the snapshot. */
  List<Entry> entries() {
    return List.copyOf(entries);
  }

  List<PeerId> initialVoters() {
    return initialVoters;
  }

  List<Segment> segments() {
    return List.copyOf(segments);
  }

  long lastNumber() {
    return lastNumber;
  }

  long lastSequence() {
    return lastSequence;
  }

  long lastIndex() {
    return Math.max(lastIndex, snapshot.index());
  }

  private void readSnapshot() throws IOException {
    Path path = DurableLog.snapshotPath(directory);
    if (!files.exists(path)) {
      return;
    }
    ByteBuffer bytes = DurableLog.SNAPSHOT.read(files, path);
    try {
      bytes.getShort();
      long index = bytes.getLong();
      long term = bytes.getLong();
      Configuration configuration = configuration(path, readBytes(bytes));
      snapshot = new Snapshot(index, term, configuration, readBytes(bytes));
    } catch (BufferUnderflowException | IllegalArgumentException e) {
      throw new LogCorruption(path + " is corrupt: " + e);
    }
  }

  /** Sets the initial voters in an empty snapshot. */
  private void completeSnapshot() {
    if (snapshot.isEmpty()) {
      snapshot = Snapshot.initial(Configuration.of(initialVoters));
    }
  }

  private static Configuration configuration(Path path, byte[] bytes) throws LogCorruption {
    try {
      return Configuration.decode(bytes);
    } catch (IllegalArgumentException e) {
      throw new LogCorruption(path + " is corrupt: invalid configuration: " + e.getMessage());
    }
  }

  private static byte[] readBytes(ByteBuffer in) {
    int length = in.getInt();
    if (length < 0 || length > in.remaining()) {
      throw new BufferUnderflowException();
    }
    byte[] bytes = new byte[length];
    in.get(bytes);
    return bytes;
  }

  /** Checks the magic number and the version of a segment. */
  private static void checkFormat(Path path, ByteBuffer bytes) throws IOException {
    if (bytes.getInt() != SEGMENT_MAGIC) {
      throw new LogCorruption(path + " is not a raft file of the expected type");
    }
    int version = bytes.getShort();
    if (version != VERSION) {
      throw new OtherVersionException(path, version, VERSION);
    }
    bytes.getShort();
  }

  private void readSegments() throws IOException {
    List<String> names = new ArrayList<>();
    for (String name : files.list(directory)) {
      if (name.startsWith("log-") && name.endsWith(".raft")) {
        names.add(name);
      }
    }
    for (int i = 0; i < names.size(); i++) {
      readSegment(directory.resolve(names.get(i)), i == 0, i == names.size() - 1);
    }
  }

  private void readSegment(Path path, boolean isFirst, boolean isLast) throws IOException {
    ByteBuffer bytes = ByteBuffer.wrap(files.readAll(path));
    if (bytes.limit() < HEADER_BYTES
        || bytes.getInt(HEADER_BYTES - 4) != Crc32c.of(bytes.slice(0, HEADER_BYTES - 4))) {
      if (isLast && bytes.limit() <= MAX_NEW_SEGMENT_BYTES && !hasLaterFrame(bytes, 0)) {
        // A crash interrupted the creation of the segment. Nothing in it was acknowledged.
        files.delete(path);
        files.syncDirectory(directory);
        return;
      }
      throw new LogCorruption(path + " is corrupt: damaged header");
    }
    checkFormat(path, bytes);
    long number = bytes.getLong();
    if (!isFirst && number != lastNumber + 1) {
      throw new LogCorruption(
          "raft log segment " + (lastNumber + 1) + " is missing before " + path);
    }
    lastNumber = number;
    int at = HEADER_BYTES;
    while (at < bytes.limit()) {
      ByteBuffer payload = frameAt(bytes, at, lastSequence == 0);
      if (payload == null) {
        if (!isLast || hasLaterFrame(bytes, at)) {
          throw new LogCorruption(path + " is corrupt at byte " + at);
        }
        IrreversibleStep.END_OF_RAFT_LOG.reached();
        files.shorten(path, at);
        break;
      }
      lastSequence = bytes.getLong(at + 8);
      at += FRAME_HEADER_BYTES + payload.remaining();
      readItems(path, payload);
    }
    if (isLast) {
      // After a crash of the process, the last frames may be only in the page cache.
      try (FileSystem.StoredFile file = files.open(path, FileSystem.Mode.READ)) {
        file.sync();
      }
    }
    segments.add(new Segment(path, lastIndex));
  }

  /** Returns the payload of the frame at an offset, or null when there is no valid frame. */
  private @Nullable ByteBuffer frameAt(ByteBuffer bytes, int at, boolean anySequence) {
    if (bytes.limit() - at < FRAME_HEADER_BYTES) {
      return null;
    }
    int length = bytes.getInt(at + 4);
    long sequence = bytes.getLong(at + 8);
    boolean follows = anySequence || sequence == lastSequence + 1;
    if (!follows || length < 0 || length > bytes.limit() - at - FRAME_HEADER_BYTES) {
      return null;
    }
    if (bytes.getInt(at) != Crc32c.of(bytes.slice(at + 4, length + FRAME_HEADER_BYTES - 4))) {
      return null;
    }
    return bytes.slice(at + FRAME_HEADER_BYTES, length);
  }

  /** Returns whether a valid frame with a later sequence number follows a bad one. */
  private boolean hasLaterFrame(ByteBuffer bytes, int bad) {
    for (int at = bad + 1; at <= bytes.limit() - FRAME_HEADER_BYTES; at++) {
      int length = bytes.getInt(at + 4);
      long ahead = bytes.getLong(at + 8) - lastSequence;
      if (ahead > 1
          && ahead < SEARCH_SEQUENCES
          && length >= 0
          && length <= bytes.limit() - at - FRAME_HEADER_BYTES
          && bytes.getInt(at) == Crc32c.of(bytes.slice(at + 4, length + FRAME_HEADER_BYTES - 4))) {
        return true;
      }
    }
    return false;
  }

  private void readItems(Path path, ByteBuffer payload) throws IOException {
    try {
      while (payload.hasRemaining()) {
        byte kind = payload.get();
        switch (kind) {
          case HARD_STATE -> {
            long term = payload.getLong();
            long commit = payload.getLong();
            String vote = readName(payload);
            hardState = new HardState(term, vote.isEmpty() ? null : new PeerId(vote), commit);
          }
          case ENTRY -> {
            long term = payload.getLong();
            long index = payload.getLong();
            add(path, new Entry(term, index, readBytes(payload)));
          }
          case CONFIGURATION -> {
            long term = payload.getLong();
            long index = payload.getLong();
            add(path, Entry.of(term, index, configuration(path, readBytes(payload))));
          }
          case RESTART -> {
            entries.clear();
            lastIndex = payload.getLong();
            if (lastIndex > snapshot.index()) {
              // The snapshot is written before this item.
              throw new LogCorruption(
                  DurableLog.snapshotPath(directory)
                      + " is missing or older than "
                      + path
                      + ", which continues after entry "
                      + lastIndex);
            }
          }
          case VOTERS -> initialVoters = Configuration.of(Configuration.read(payload)).voters();
          default -> throw new LogCorruption(path + " has an item of unknown type " + kind);
        }
      }
    } catch (IllegalArgumentException e) {
      throw new LogCorruption(path + " is corrupt: " + e.getMessage());
    } catch (BufferUnderflowException e) {
      throw new LogCorruption(path + " is corrupt: a frame ends within an item");
    }
  }

  private static String readName(ByteBuffer payload) {
    byte[] name = new byte[Byte.toUnsignedInt(payload.get())];
    payload.get(name);
    return new String(name, StandardCharsets.UTF_8);
  }

  private void add(Path path, Entry entry) throws LogCorruption {
    while (!entries.isEmpty() && entries.getLast().index() >= entry.index()) {
      entries.removeLast();
    }
    boolean follows =
        entries.isEmpty()
            ? entry.index() <= Math.max(snapshot.index(), lastIndex) + 1
            : entry.index() == entries.getLast().index() + 1;
    if (!follows) {
      throw new LogCorruption(path + " has entry " + entry.index() + " after entry " + lastIndex);
    }
    entries.add(entry);
    lastIndex = entry.index();
  }

  /** Drops the entries that the snapshot covers, and all entries if they do not match it. */
  private void attachToSnapshot() throws LogCorruption {
    boolean continues = true;
    for (Entry entry : entries) {
      if (entry.index() == snapshot.index()) {
        // A crash after the snapshot was written and before its restart item: these entries differ.
        continues = entry.term() == snapshot.term();
      }
    }
    if (!continues) {
      entries.clear();
    }
    entries.removeIf(entry -> entry.index() <= snapshot.index());
    if (!entries.isEmpty() && entries.getFirst().index() != snapshot.index() + 1) {
      throw new LogCorruption(
          directory + " is missing the entries between its snapshot and " + entries.getFirst());
    }
  }
}
