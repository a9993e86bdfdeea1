package io.quorate.migrate.rows;

import java.io.IOException;
import java.io.Reader;
import java.io.Writer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Collection;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The state from which a migration continues after it was killed. It is a file of properties:
 *
 * <pre>
 *   pass=2                         the pass in progress
 *   table.shop.orders=1            each table that the migration has written to
 *   at.3.shop.orders=-812...       the token up to which this pass has finished range 3
 * </pre>
 *
 * <p>Runs for different tables may share the file, one after the other. A pass concerns only the
 * tables of the last {@link #begin}, or all tables before that call.
 *
 * <p>Safe for concurrent use.
 */
public final class Checkpoint {
  private final @Nullable Path file;
  private final Properties state = new Properties();
  private final AtomicBoolean hasAdvanced = new AtomicBoolean();
  private volatile Predicate<String> isInPass = _ -> true;

  private Checkpoint(@Nullable Path file) {
    this.file = file;
  }

  /** Returns a checkpoint that is not stored. */
  public static Checkpoint inMemory() {
    return new Checkpoint(null);
  }

  /**
   * Reads a file, if it exists.
   *
   * @throws IOException also if the file is damaged
   */
  public static Checkpoint read(Path file) throws IOException {
    Checkpoint checkpoint = new Checkpoint(file);
    if (Files.exists(file)) {
      try (Reader reader = Files.newBufferedReader(file)) {
        checkpoint.state.load(reader);
        checkpoint.state.stringPropertyNames().forEach(key -> checkpoint.number(key, 0));
      } catch (IllegalArgumentException e) {
        throw new IOException(file + " is damaged: delete it to start over", e);
      }
    }
    return checkpoint;
  }

  private long number(String key, long absent) {
    String text = state.getProperty(key);
    return text == null ? absent : Long.parseLong(text);
  }

  private void set(String key, long number) {
    state.setProperty(key, Long.toString(number));
  }

  /** Returns the number of the pass in progress, from 1. */
  public int pass() {
    return (int) number("pass", 1);
  }

  /** Returns whether a part of the pass is done. */
  public boolean isWithinPass() {
    return state.keySet().stream().anyMatch(this::isPosition);
  }

  public boolean hasBegun(String table) {
    return state.containsKey("table." + table);
  }

  /** Records the tables that get rows. This must be on disk before the first row is written. */
  public void begin(Collection<String> tables) throws IOException {
    isInPass = Set.copyOf(tables)::contains;
    tables.forEach(table -> set("table." + table, 1));
    write();
  }

  long position(String table, int range, long start) {
    return number("at." + range + "." + table, start);
  }

  void advance(String table, int range, long token) {
    set("at." + range + "." + table, token);
    hasAdvanced.set(true);
  }

  private boolean isPosition(Object key) {
    String[] parts = ((String) key).split("\\.", 3);
    return parts.length == 3 && parts[0].equals("at") && isInPass.test(parts[2]);
  }

  void save() throws IOException {
    if (hasAdvanced.getAndSet(false)) {
      write();
    }
  }

  /** Lets the next pass begin at the first token. */
  public void endPass() throws IOException {
    state.keySet().removeIf(this::isPosition);
    set("pass", pass() + 1);
    write();
  }

  /**
   * Forgets some tables. Deletes the file if no table is left.
   *
   * @param ids a table is forgotten if one of the parts of its dotted name is among these
   */
  public void forget(Set<String> ids) throws IOException {
    state.keySet().removeIf(key -> Stream.of(((String) key).split("\\.")).anyMatch(ids::contains));
    if (state.stringPropertyNames().stream().anyMatch(key -> key.startsWith("table."))) {
      write();
    } else if (file != null) {
      Files.deleteIfExists(file);
    }
  }

  private synchronized void write() throws IOException {
    if (file != null) {
      Path next = file.resolveSibling(file.getFileName() + ".new");
      try (Writer writer = Files.newBufferedWriter(next)) {
        state.store(writer, null);
      }
      try (FileChannel channel = FileChannel.open(next, StandardOpenOption.WRITE)) {
        channel.force(true);
      }
      Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
    }
  }
}
