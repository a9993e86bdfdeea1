package io.quorate.node.ownership;

import io.quorate.environment.Callback;
import io.quorate.environment.Crc32c;
import io.quorate.environment.Done;
import io.quorate.environment.FileSystem;
import io.quorate.environment.FileSystem.StoredFile;
import io.quorate.environment.IoTask;
import io.quorate.sstable.row.TokenRange;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The subranges that have been fetched for a transition, in {@code data/streaming-NUMBER}.
 * Subranges are appended. A line that is damaged, or belongs to another transition, is ignored,
 * since fetching a subrange twice has no effect. So are all later lines, because rows must be
 * fetched after registers.
 *
 * <p>The file is created before the first fetch. So a node without the file has fetched nothing,
 * while a node with the file may have more than the lines say.
 *
 * <pre>
 * File := Line*
 * Line := crc32c of the rest of the line, hex | ' ' | number of transition | ' ' | Subrange | '\n'
 * Subrange := host id of the source | ' ' | first token | ' ' | last token | ' ' | content
 * </pre>
 *
 * <p>Safe for concurrent use. At most one write waits for a slow disk. It stores all subranges that
 * were added until it begins.
 */
final class StreamingLog {
  private static final Logger log = LoggerFactory.getLogger(StreamingLog.class);
  private static final String NAME = "streaming-";
  private static final String VOTING = ".voting";

  private final FileSystem files;
  private final Executor background;
  private final Path file;
  private final long transition;

  /** The entries that the file had when it was opened, by their content. */
  private final Map<String, List<Entry>> done = new LinkedHashMap<>();

  /** The subranges that the next write stores. Guarded by this object. */
  private List<Entry> unwritten = new ArrayList<>();

  /**
   * True after a failed write. Later subranges would follow a gap. Owned by the background thread.
   */
  private boolean hasFailed;

  /** The size of the file; -1 until this object has written it. Owned by the background thread. */
  private long sizeBytes = -1;

  /**
   * Tokens that were fetched from a source.
   *
   * @param content names a table, or the registers of a keyspace
   */
  record Entry(UUID source, TokenRange tokens, String content) {
    private String text() {
      return source + " " + tokens.first() + " " + tokens.last() + " " + content;
    }

    private static Entry parse(String text) {
      String[] fields = text.split(" ", 4);
      TokenRange tokens = new TokenRange(Long.parseLong(fields[1]), Long.parseLong(fields[2]));
      return new Entry(UUID.fromString(fields[0]), tokens, fields[3]);
    }
  }

  private StreamingLog(FileSystem files, Executor background, Path file, long transition) {
    this.files = files;
    this.background = background;
    this.file = file;
    this.transition = transition;
  }

  /** Returns the name of the file of a transition. */
  static String name(long transition) {
    return NAME + transition;
  }

  /**
   * Deletes the files of transitions that are complete or cancelled.
   *
   * @param epoch epoch of the metadata that {@code underWay} is from; files of later transitions
   *     are kept
   */
  static void deleteObsolete(
      FileSystem files,
      Executor background,
      Path directory,
      long epoch,
      Collection<Long> underWay) {
    background.execute(() -> {
      try {
        for (String file : files.list(directory)) {
          Long number = number(file);
          if (number != null && number <= epoch && !underWay.contains(number)) {
            files.delete(directory.resolve(file));
          }
        }
      } catch (IOException e) {
        log.warn(
            "cannot delete the obsolete log of fetched ranges: {}. It only takes space. Check the disk",
            e.getMessage());
      }
    });
  }

  /**
   * Deletes the file of a fetch that has finished.
   *
   * @param then runs on the background thread, also if the file cannot be deleted
   */
  static void delete(FileSystem files, Executor background, Path file, Runnable then) {
    background.execute(() -> {
      try {
        if (files.exists(file)) {
          files.delete(file);
          // If a power loss brought the file back, the next fetch would skip all its subranges.
          files.syncDirectory(Objects.requireNonNull(file.getParent()));
        }
      } catch (IOException e) {
        log.warn("cannot delete {}; delete it before the next fetch: {}", file, e.getMessage());
      }
      then.run();
    });
  }

  private static @Nullable Long number(String file) {
    try {
      return file.startsWith(NAME)
          ? Long.valueOf(file.substring(NAME.length()).replace(VOTING, ""))
          : null;
    } catch (NumberFormatException e) {
      return null; // another file
    }
  }

  /** Reads the subranges that were fetched for a transition before a restart. */
  static StreamingLog open(FileSystem files, Executor background, Path file, long transition) {
    StreamingLog opened = new StreamingLog(files, background, file, transition);
    try {
      if (files.exists(file)) {
        opened.read(new String(files.readAll(file), StandardCharsets.UTF_8));
      }
    } catch (IOException e) {
      log.warn("cannot read {}; fetching all rows again: {}", file, e.getMessage());
    }
    return opened;
  }

  private void read(String text) {
    for (String line : text.split("\n", -1)) {
      String[] fields = line.split(" ", 3);
      if (fields.length < 3 || !line.equals(line(fields[2]))) {
        return;
      }
      Entry entry = Entry.parse(fields[2]);
      done.computeIfAbsent(entry.content(), content -> new ArrayList<>()).add(entry);
    }
  }

  private String line(String subrange) {
    String body = transition + " " + subrange;
    return Integer.toHexString(Crc32c.of(body.getBytes(StandardCharsets.UTF_8))) + " " + body;
  }

  /** Returns an empty file beside this one. It exists before this node votes in the new ranges. */
  StreamingLog votingMarker() {
    return new StreamingLog(files, background, Path.of(file + VOTING), transition);
  }

  boolean exists() {
    return files.exists(file);
  }

  /**
   * Creates the file durably, unless it exists.
   *
   * @param answer called on the background thread
   */
  void create(Callback<Done, IOException> answer) {
    background.execute(() -> IoTask.answer(answer, this::createFile));
  }

  private void createFile() throws IOException {
    if (!exists()) {
      files.replace(file, new byte[0]);
    }
    // An earlier attempt may have failed after the rename.
    files.syncDirectory(Objects.requireNonNull(file.getParent()));
  }

  /** Returns the tokens that had been fetched from a source when the file was opened. */
  List<TokenRange> tokens(String content, UUID source) {
    return done.getOrDefault(content, List.of()).stream()
        .filter(entry -> entry.source().equals(source))
        .map(Entry::tokens)
        .toList();
  }

  /** Records subranges. If that fails, they are merely fetched again after a restart. */
  synchronized void add(Collection<Entry> subranges) {
    boolean isWritePlanned = !unwritten.isEmpty();
    if (unwritten.addAll(subranges) && !isWritePlanned) {
      background.execute(this::write);
    }
  }

  private synchronized List<Entry> takeUnwritten() {
    List<Entry> taken = unwritten;
    unwritten = new ArrayList<>();
    return taken;
  }

  private void write() {
    byte[] added = lines(takeUnwritten());
    if (hasFailed) {
      return;
    }
    try {
      if (sizeBytes < 0) { // removes the lines that were ignored, and a torn end
        byte[] earlier = lines(done.values().stream().flatMap(List::stream).toList());
        files.replace(file, earlier);
        sizeBytes = earlier.length;
      }
      try (StoredFile out = files.open(file, FileSystem.Mode.READ_WRITE)) {
        out.write(ByteBuffer.wrap(added), sizeBytes);
        out.sync();
      }
      sizeBytes += added.length;
    } catch (IOException e) {
      hasFailed = true;
      log.warn(
          "cannot record the fetched ranges; they are fetched again after a restart: {}",
          e.getMessage());
    }
  }

  private byte[] lines(List<Entry> subranges) {
    StringBuilder text = new StringBuilder();
    subranges.forEach(subrange -> text.append(line(subrange.text())).append('\n'));
    return text.toString().getBytes(StandardCharsets.UTF_8);
  }
}
