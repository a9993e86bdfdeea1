package io.quorate.sstable.transfer;

import io.quorate.environment.Callback;
import io.quorate.environment.Done;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.UUID;

/**
 * Flushes a table once for each stream that fetches it. Otherwise each part would wait for a flush,
 * and each request that times out would start another one. A flush that has failed or is forgotten,
 * as after a restart, is repeated.
 *
 * <p>Safe for concurrent use.
 */
final class StreamFlushes {
  private static final int MAX_REMEMBERED = 1_024;

  private final FileTransfers.Flushes flushes;

  /** The requests that wait for each flush; none if it has succeeded. The newest comes last. */
  private final SequencedMap<Key, List<Callback<Done, IOException>>> begun = new LinkedHashMap<>();

  private record Key(UUID tableId, long stream) {}

  StreamFlushes(FileTransfers.Flushes flushes) {
    this.flushes = flushes;
  }

  /**
   * @param answer must not block
   */
  synchronized void flush(UUID tableId, long stream, Callback<Done, IOException> answer) {
    Key key = new Key(tableId, stream);
    List<Callback<Done, IOException>> known = begun.get(key);
    if (stream == FileTransfers.NO_STREAM) {
      flushes.flushTable(tableId, answer); // after a timeout, the next request would begin anew
    } else if (known == null) {
      List<Callback<Done, IOException>> waiting = new ArrayList<>(List.of(answer));
      begun.put(key, waiting);
      if (begun.size() > MAX_REMEMBERED) {
        begun.pollFirstEntry();
      }
      flushes.flushInBackground(
          tableId::equals, Callback.of(_ -> succeeded(waiting), e -> failed(key, waiting, e)));
    } else if (known.isEmpty()) {
      answer.succeeded(Done.DONE);
    } else {
      known.add(answer);
    }
  }

  private synchronized void succeeded(List<Callback<Done, IOException>> waiting) {
    waiting.forEach(answer -> answer.succeeded(Done.DONE));
    waiting.clear();
  }

  private synchronized void failed(
      Key key, List<Callback<Done, IOException>> waiting, IOException cause) {
    begun.remove(key);
    waiting.forEach(answer -> answer.failed(cause));
  }
}
