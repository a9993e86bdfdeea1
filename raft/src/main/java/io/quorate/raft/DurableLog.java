package io.quorate.raft;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.quorate.environment.CheckedFile;
import io.quorate.environment.Crc32c;
import io.quorate.environment.DiskFullException;
import io.quorate.environment.FileSystem;
import io.quorate.environment.FileSystem.StoredFile;
import io.quorate.environment.steps.IrreversibleStep;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A member's log, hard state and snapshot on disk. Everything is durable when {@link #append}
 * returns.
 *
 * <pre>
 * directory   snapshot              the latest snapshot, replaced as a whole
 *             log-0000000001.raft   segments; the greatest number is written to
 *
 * segment     header | frame*
 * header      u32 magic "QRFL" | u16 version = 2 | u16 0 | u64 number | u32 crc32c of all before it
 * frame       u32 crc32c of the rest | u32 length of the payload | u64 sequence | payload
 * payload     item*, written with one sync
 * item        u8 1 | u64 term | u64 commit | u8 length, vote in UTF-8 (0: none)     hard state
 *             u8 2 | u64 term | u64 index | u32 length | command                    entry
 *             u8 3 | u64 index                                 the log restarts after a snapshot
 *             u8 4 | u8 count | each: u8 length, name in UTF-8   voters before the first entry
 *             u8 5 | u64 term | u64 index | u32 length | configuration              entry
 *
 * snapshot    a CheckedFile, whose body is: u16 0 | u64 index | u64 term
 *             | u32 length | configuration | u32 length | data
 * </pre>
 *
 * <p>Sequence numbers rise by one from frame to frame, across segments. Each segment starts with
 * the initial voters and the hard state. The current voters are in the last item 5 after the
 * snapshot, otherwise in the snapshot, otherwise in item 4. An entry replaces all earlier items at
 * its index and after it.
 *
 * <p>A frame is written only after the previous one is synced. After a crash only the last frame
 * can be torn. It was not acknowledged and is truncated. A bad frame that is followed by a good one
 * is corruption, and the log refuses to open.
 *
 * <p>After a failed write or sync nothing more is written, because the contents of the disk are
 * unknown. The exception is a full disk: the partial write is truncated, and may be repeated.
 *
 * <p>Owned by the thread of the member's log; not thread-safe.
 */
final class DurableLog {
  static final int SEGMENT_MAGIC = 0x5152464C;
  static final int VERSION = 2;
  static final int HEADER_BYTES = 20;
  static final int FRAME_HEADER_BYTES = 16;
  static final CheckedFile SNAPSHOT =
      new CheckedFile("the snapshot of a raft log", 0x5152_4653, VERSION);
  static final byte HARD_STATE = 1;
  static final byte ENTRY = 2;
  static final byte RESTART = 3;
  static final byte VOTERS = 4;
  static final byte CONFIGURATION = 5;

  /** A closed segment. It can be deleted once the snapshot covers its last entry. */
  record Segment(Path path, long lastIndex) {}

  private final FileSystem files;
  private final Path directory;
  private final int segmentBytes;
  private final List<PeerId> initialVoters;
  private final ArrayDeque<Segment> closed;

  /** True if only a snapshot was recovered. Then older segments are not continuous with it. */
  private final boolean hasOnlySnapshot;

  private boolean isBegun;
  private long number;
  private long sequence;
  private HardState hardState;
  private long snapshotIndex;
  private long lastIndex;
  private @Nullable StoredFile active;
  private Path activePath;
  private long activeBytes;
  private boolean isPoisoned;

  /** Opens the log for writing after {@link LogRecovery} has read it. */
  DurableLog(FileSystem files, Path directory, int segmentBytes, LogRecovery recovered)
      throws IOException {
    this.initialVoters = recovered.initialVoters();
    this.files = files;
    this.directory = directory;
    this.segmentBytes = segmentBytes;
    this.closed = new ArrayDeque<>(recovered.segments());
    this.number = recovered.lastNumber();
    this.sequence = recovered.lastSequence();
    this.hardState = recovered.hardState();
    this.snapshotIndex = recovered.snapshot().index();
    this.lastIndex = recovered.lastIndex();
    this.activePath = directory;
    this.hasOnlySnapshot = recovered.entries().isEmpty() && snapshotIndex > 0;
    try {
      begin();
    } catch (DiskFullException e) {
      // The member can apply its log, and the first write tries again.
    }
  }

  /** Begins the first segment of this start, unless it exists. Recovered ones are never written. */
  private void begin() throws IOException {
    if (!isBegun) {
      startSegment(hasOnlySnapshot);
      isBegun = true;
    }
  }

  static Path segmentPath(Path directory, long number) {
    return directory.resolve(String.format(Locale.ROOT, "log-%010d.raft", number));
  }

  static Path snapshotPath(Path directory) {
    return directory.resolve("snapshot");
  }

  /**
   * Persists the state in a {@link Ready}, with one sync unless it has a snapshot.
   *
   * @throws DiskFullException when there is no space; the log is unchanged and the call may be
   *     repeated
   */
  void append(@Nullable Snapshot snapshot, @Nullable HardState state, List<Entry> entries)
      throws IOException {
    checkSound();
    try {
      begin();
      ByteBuf payload = Unpooled.buffer(64);
      if (snapshot != null) {
        // The term is written first, because a snapshot may not be later than its member's term.
        // The new commit index must wait: without the snapshot, other entries may be at these
        // indexes.
        HardState next = state == null ? hardState : state;
        writeHardState(payload, new HardState(next.term(), next.vote(), hardState.commit()));
        writeFrame(payload);
        payload.clear();
        writeSnapshot(snapshot);
        payload.writeByte(RESTART).writeLong(snapshot.index());
      }
      if (state != null) {
        writeHardState(payload, state);
      }
      for (Entry entry : entries) {
        byte item = entry.kind() == Entry.Kind.CONFIGURATION ? CONFIGURATION : ENTRY;
        payload.writeByte(item).writeLong(entry.term()).writeLong(entry.index());
        payload.writeInt(entry.command().length).writeBytes(entry.command());
      }
      writeFrame(payload);
      hardState = state == null ? hardState : state;
      lastIndex =
          !entries.isEmpty()
              ? entries.getLast().index()
              : snapshot == null ? lastIndex : snapshot.index();
      if (activeBytes >= segmentBytes) {
        beginNextSegment();
      }
    } catch (DiskFullException e) {
      throw e; // the partial write has been truncated
    } catch (IOException | RuntimeException e) {
      isPoisoned = true;
      throw e;
    }
  }

  /**
   * Persists a snapshot that this member has taken, and deletes the segments that it covers. A
   * snapshot that is older than the one on disk is ignored.
   */
  void saveSnapshot(Snapshot snapshot) throws IOException {
    checkSound();
    try {
      begin();
      if (snapshot.index() > snapshotIndex) {
        writeSnapshot(snapshot);
        beginNextSegment(); // the closed one is deleted now, or at the next snapshot
      }
      // Oldest first, so that a crash leaves no gap in the log.
      while (!closed.isEmpty() && closed.peekFirst().lastIndex() <= snapshotIndex) {
        IrreversibleStep.RAFT_LOG_SEGMENT.reached();
        files.delete(closed.removeFirst().path());
        files.syncDirectory(directory);
      }
    } catch (DiskFullException e) {
      throw e;
    } catch (IOException | RuntimeException e) {
      isPoisoned = true;
      throw e;
    }
  }

  void close() throws IOException {
    if (active != null) {
      active.close();
      active = null;
    }
  }

  private void checkSound() throws IOException {
    if (isPoisoned) {
      throw new IOException(
          "the raft log in " + directory + " is closed after an earlier write error");
    }
  }

  /** Starts the next segment. Without space for it, the current one continues to grow. */
  private void beginNextSegment() throws IOException {
    StoredFile full = Objects.requireNonNull(active, "the log was closed");
    Segment segment = new Segment(activePath, lastIndex);
    try {
      startSegment(snapshotIndex > 0 && snapshotIndex >= lastIndex);
    } catch (DiskFullException e) {
      return;
    }
    full.close();
    closed.add(segment);
  }

  private void startSegment(boolean restartsBehindSnapshot) throws IOException {
    Path path = segmentPath(directory, number + 1);
    StoredFile file = files.createLog(path);
    ByteBuf header = Unpooled.buffer(HEADER_BYTES);
    header.writeInt(SEGMENT_MAGIC).writeShort(VERSION).writeShort(0).writeLong(number + 1);
    header.writeInt(crc(header, 0, header.writerIndex()));
    ByteBuf payload = Unpooled.buffer(256);
    Configuration.write(payload.writeByte(VOTERS), initialVoters);
    writeHardState(payload, hardState);
    if (restartsBehindSnapshot) {
      payload.writeByte(RESTART).writeLong(snapshotIndex);
    }
    ByteBuf frame = frame(payload);
    try {
      file.write(header.nioBuffer(), 0);
      file.write(frame.nioBuffer(), HEADER_BYTES);
      file.sync();
      files.syncDirectory(directory);
    } catch (DiskFullException e) {
      file.close();
      files.delete(path);
      throw e;
    }
    number++;
    sequence++;
    active = file;
    activePath = path;
    activeBytes = (long) HEADER_BYTES + frame.readableBytes();
  }

  private static void writeHardState(ByteBuf out, HardState state) {
    out.writeByte(HARD_STATE).writeLong(state.term()).writeLong(state.commit());
    if (state.vote() == null) {
      out.writeByte(0);
    } else {
      writeName(out, state.vote());
    }
  }

  private static void writeName(ByteBuf out, PeerId peer) {
    byte[] name = peer.name().getBytes(StandardCharsets.UTF_8);
    out.writeByte(name.length).writeBytes(name);
  }

  private void writeFrame(ByteBuf payload) throws IOException {
    StoredFile file = Objects.requireNonNull(active, "the log was closed");
    ByteBuf frame = frame(payload);
    try {
      file.write(frame.nioBuffer(), activeBytes);
    } catch (DiskFullException e) {
      file.truncate(activeBytes);
      file.sync();
      throw e;
    }
    file.sync();
    sequence++;
    activeBytes += frame.readableBytes();
  }

  /** Encodes the next frame. */
  private ByteBuf frame(ByteBuf payload) {
    int length = payload.readableBytes();
    ByteBuf frame = Unpooled.buffer(FRAME_HEADER_BYTES + length);
    frame.writeInt(0).writeInt(length).writeLong(sequence + 1).writeBytes(payload);
    frame.setInt(0, crc(frame, 4, frame.writerIndex() - 4));
    return frame;
  }

  private void writeSnapshot(Snapshot snapshot) throws IOException {
    byte[] configuration = snapshot.configuration().encode();
    ByteBuf out = Unpooled.buffer(snapshot.data().length + configuration.length + 64);
    out.writeShort(0).writeLong(snapshot.index()).writeLong(snapshot.term());
    out.writeInt(configuration.length).writeBytes(configuration);
    out.writeInt(snapshot.data().length).writeBytes(snapshot.data());
    SNAPSHOT.write(files, snapshotPath(directory), out.nioBuffer());
    snapshotIndex = snapshot.index();
  }

  static int crc(ByteBuf bytes, int from, int length) {
    return Crc32c.of(bytes.nioBuffer(from, length));
  }
}
