package io.quorate.sstable.transfer;

import io.quorate.environment.Callback;
import io.quorate.environment.Done;
import io.quorate.sstable.file.NewFile;
import io.quorate.sstable.file.SSTable;
import io.quorate.sstable.row.TokenRange;
import io.quorate.sstable.table.Table;
import io.quorate.sstable.table.TableFiles;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * A part on the node that fetches it. Its chunks are written to new SSTables, which enter the table
 * together with the last chunk. Until then no manifest lists them, so a start deletes them.
 *
 * <p>The methods may be called on any thread. The state is owned by its worker.
 */
public final class IncomingFiles {
  final Table table;
  final Executor worker;

  /** The estimated size of the chunks that are not written yet; 0 before the first one. */
  volatile long expectedBytes;

  private final FileTransfers transfers;
  private final TableFiles files;
  private final TokenRange tokens;
  private final long epoch;
  private final int maxFiles;
  private final CRC32C crc = new CRC32C();
  private final List<SSTable> complete = new ArrayList<>();
  private @Nullable NewFile file;
  private long number;
  private boolean isOver;

  IncomingFiles(
      FileTransfers transfers,
      TableFiles files,
      Table table,
      TokenRange tokens,
      long epoch,
      int maxFiles,
      Executor worker) {
    this.worker = worker;
    this.transfers = transfers;
    this.files = files;
    this.table = table;
    this.tokens = tokens;
    this.epoch = epoch;
    this.maxFiles = maxFiles;
    table.keepTombstones(tokens);
  }

  /**
   * Writes the next chunk. After the last chunk, the answer means that the table has the part,
   * durably. After a failure, the part is abandoned.
   *
   * @param chunk must stay valid until the answer
   * @param partBytes the estimated size of this chunk and all later ones
   * @param answer called on a background thread
   */
  public void write(Chunk chunk, long partBytes, Callback<Done, IOException> answer) {
    worker.execute(() -> {
      try {
        write(chunk, partBytes);
      } catch (IOException e) {
        close();
        answer.failed(e);
        return;
      }
      if (chunk.endsPart()) {
        isOver = true;
        transfers.install(this, answer);
      } else {
        answer.succeeded(Done.DONE);
      }
    });
  }

  private void write(Chunk chunk, long partBytes) throws IOException {
    if (isOver) {
      throw new IOException("the fetch was given up, or the table was dropped");
    }
    crc.update(chunk.bytes().duplicate());
    if ((int) crc.getValue() != chunk.crc()) {
      throw new IOException("the checksum of a fetched file is wrong");
    }
    if (chunk.sizeBytes() > 0) {
      append(chunk, partBytes);
    }
    if (chunk.endsPart() && file != null) {
      throw new IOException("the part ends within a file");
    }
  }

  private void append(Chunk chunk, long partBytes) throws IOException {
    expectedBytes = Math.max(0, partBytes - chunk.sizeBytes());
    if (file == null) {
      if (complete.size() == maxFiles) {
        throw new IOException("the part has more than " + maxFiles + " files");
      }
      // Fails early, so that a part that does not fit does not fill the disk again and again.
      files.requireSpace(table, transfers.expectedBytes() + chunk.sizeBytes());
      number = files.numbers().next();
      file = files.newFile(table, number);
    }
    file.append(chunk.bytes().duplicate());
    if (chunk.endsFile()) {
      SSTable fetched = files.finish(file, table, number, chunk.level());
      complete.add(fetched);
      file = null;
      crc.reset();
      if (!tokens.contains(fetched.tokens().first()) || !tokens.contains(fetched.tokens().last())) {
        throw new IOException("a fetched file has other tokens than the wanted ones");
      }
    }
  }

  /** Adds the SSTables to the table. No truncation of the table ends meanwhile. */
  void install() throws IOException {
    try {
      if (files.truncations().epochOf(table.id()) > epoch) {
        throw new IOException("the table was truncated meanwhile");
      }
      // These rows count as repaired: other replicas have reported them when they were written.
      // Their old timestamps would make the next repair rounds compare all rows.
      for (SSTable sstable : complete) {
        if (overlapsItsLevel(sstable)) {
          sstable.moveTo(0);
        }
      }
      List<SSTable> added = List.copyOf(complete);
      complete.clear();
      if (!added.isEmpty()) {
        files.replace(table, table.generation(), List.of(), added);
      }
    } finally {
      files.discard(complete);
      table.releaseTombstones(tokens);
    }
  }

  /** Leveled compaction keeps the SSTables of each level apart, except for level 0. */
  private boolean overlapsItsLevel(SSTable added) {
    return added.level() > 0
        && table.version().tables().stream()
            .anyMatch(
                other -> other.level() == added.level() && other.spans(List.of(added.tokens())));
  }

  /** Deletes the files, unless the last chunk was written. */
  public void abandon() {
    worker.execute(this::close);
  }

  /** As {@link #abandon}, on its worker. */
  void close() {
    if (isOver) {
      return;
    }
    isOver = true;
    transfers.forget(this);
    table.releaseTombstones(tokens);
    files.discard(complete);
    if (file != null) {
      files.discard(file);
    }
  }
}
