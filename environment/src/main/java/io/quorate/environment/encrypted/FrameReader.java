package io.quorate.environment.encrypted;

import static io.quorate.environment.encrypted.FrameWriter.HEAD_BYTES;
import static io.quorate.environment.encrypted.FrameWriter.MAX_LENGTH;
import static io.quorate.environment.encrypted.FrameWriter.OVERHEAD_BYTES;

import io.quorate.environment.FileSystem.StoredFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Reads a log of {@link FrameWriter}. After a damaged frame it searches for the marker of the next
 * one. Each frame states its position, so all valid bytes are read where they were written.
 *
 * <p>Example: a log had the frames "ab", "cd", "ef" and "gh". The second one is damaged, and a
 * power loss has torn the last one. The log reads as "ab??ef???…", with the filler in place of "?".
 *
 * <p>There is no index of the frames. A read continues at the beginning or the end of the previous
 * one if it can, and otherwise at the first frame. Safe for concurrent use.
 */
final class FrameReader extends ReadOnlyFile {
  private static final int WINDOW_BYTES = 64 << 10;
  private static final Place FIRST = new Place(FileHeader.BYTES, 0);

  /** The beginning or the end of a frame, in the stored file and in the log. */
  private record Place(long stored, long position) {}

  private record Frame(long position, Place end) {}

  private final FileHeader header;
  private final long storedBytes;

  /** The stored bytes from {@link #windowStart} on. */
  private final ByteBuffer window = ByteBuffer.allocate(WINDOW_BYTES).limit(0);

  private long windowStart;

  /** The bytes of the last frame that was found. */
  private final byte[] content = new byte[MAX_LENGTH];

  private Place readBegan = FIRST;
  private Place readEnded = FIRST;

  /** The end of the last valid frame; null until a search has reached it. */
  private @Nullable Place end;

  FrameReader(StoredFile stored, FileHeader header) throws IOException {
    super(stored);
    this.header = header;
    this.storedBytes = stored.size();
  }

  @Override
  public synchronized long size() throws IOException {
    long fixedBytes = header.fixedBytes();
    if (fixedBytes > 0 && storedBytes >= FrameWriter.reservedBytes(fixedBytes)) {
      return fixedBytes;
    }
    Place last = end == null ? readEnded : end;
    for (Frame frame = frameAfter(last); frame != null; frame = frameAfter(last)) {
      last = frame.end();
    }
    // A torn write does not shorten a file of fixed size. So its reader must see the truncation.
    return last.position() + (fixedBytes > 0 ? 0 : Math.max(0, storedBytes - last.stored()));
  }

  @Override
  public synchronized int read(ByteBuffer target, long position) throws IOException {
    Place place =
        readEnded.position() <= position
            ? readEnded
            : readBegan.position() <= position ? readBegan : FIRST;
    long at = position;
    while (target.hasRemaining()) {
      if (at == position) {
        readBegan = place;
      }
      readEnded = place;
      Frame frame = frameAfter(place);
      if (frame == null) {
        at += fill(target, Math.max(0, size() - at), isUnused(place) ? 0 : FILLER);
        return at == position ? -1 : (int) (at - position);
      }
      at += fill(target, Math.max(0, frame.position() - at), FILLER);
      place = frame.end();
      int count = Math.clamp(place.position() - at, 0, target.remaining());
      if (count > 0) {
        target.put(content, (int) (at - frame.position()), count);
        at += count;
      }
    }
    return (int) (at - position);
  }

  /** Returns whether nothing was written after the last frame of a log of fixed size. */
  private boolean isUnused(Place last) throws IOException {
    return header.fixedBytes() > 0
        && load(last.stored(), Integer.BYTES)
        && window.getInt((int) (last.stored() - windowStart)) == 0;
  }

  /** Finds and decrypts the next valid frame; null if there is none. */
  private @Nullable Frame frameAfter(Place place) throws IOException {
    if (place.equals(end)) {
      return null;
    }
    for (long at = place.stored(); load(at, OVERHEAD_BYTES); at++) {
      if (window.getInt((int) (at - windowStart)) == header.marker()) {
        Frame frame = frameAt(at);
        if (frame != null && frame.position() >= place.position()) {
          return frame;
        }
      }
    }
    end = place;
    return null;
  }

  private @Nullable Frame frameAt(long at) throws IOException {
    long positionAndLength = window.getLong((int) (at - windowStart) + HEAD_BYTES - Long.BYTES);
    long position = positionAndLength >>> Character.SIZE;
    int length = (char) positionAndLength;
    if (length > MAX_LENGTH || !load(at, OVERHEAD_BYTES + length)) {
      return null;
    }
    int body = (int) (at - windowStart) + HEAD_BYTES;
    byte[] nonce = Arrays.copyOfRange(window.array(), body - AesKey.NONCE_BYTES, body);
    return header.key().decrypt(nonce, window.array(), body, length + AesKey.TAG_BYTES, content)
        ? new Frame(position, new Place(at + OVERHEAD_BYTES + length, position + length))
        : null;
  }

  /** Makes sure that the window has some stored bytes; false if the file ends before. */
  private boolean load(long at, int length) throws IOException {
    if (at < windowStart || at + length > windowStart + window.limit()) {
      window.limit(0);
      windowStart = at;
      window.limit(readStored(window.array(), WINDOW_BYTES, at));
    }
    return at + length <= windowStart + window.limit();
  }
}
