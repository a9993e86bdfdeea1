package io.quorate.environment.real;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Set;
import java.util.TreeSet;

/**
 * The artificial delays of a node in a cluster on one machine. {@link ImpairedEnvironment} applies
 * them. Each line of the file is optional:
 *
 * <pre>
 *   round_trip_ms 100
 *   far_nodes 127.0.0.4 127.0.0.5
 *   sync_ms 600
 * </pre>
 *
 * @param roundTripMillis messages to the far nodes wait for half of this time
 * @param farNodes as {@link io.quorate.environment.Endpoint#brief} names them
 * @param syncMillis is added to each sync of a file or a directory
 */
public record Impairment(int roundTripMillis, Set<String> farNodes, int syncMillis) {
  /** The system property with the path of the file. A node without it has no delays. */
  public static final String PROPERTY = "quorate.impairment";

  public static final Impairment NONE = new Impairment(0, Set.of(), 0);

  public Impairment {
    farNodes = Set.copyOf(farNodes);
  }

  /**
   * Reads a file; {@link #NONE} if it does not exist.
   *
   * @throws IOException also for a malformed line, with a message for the user
   */
  public static Impairment read(Path file) throws IOException {
    String text;
    try {
      text = Files.readString(file);
    } catch (NoSuchFileException e) {
      return NONE;
    } catch (IOException e) {
      throw new IOException("cannot read " + file.toAbsolutePath() + ": " + e, e);
    }
    int roundTripMillis = 0;
    int syncMillis = 0;
    Set<String> farNodes = new TreeSet<>();
    for (String line : text.lines().map(String::strip).toList()) {
      String value = line.replaceFirst("\\S+\\s*", "");
      if (line.matches("round_trip_ms\\s+\\d{1,6}")) {
        roundTripMillis = Integer.parseInt(value);
      } else if (line.matches("sync_ms\\s+\\d{1,6}")) {
        syncMillis = Integer.parseInt(value);
      } else if (line.matches("far_nodes(\\s.*)?")) {
        value.replaceAll("\\s+", "\n").lines().forEach(farNodes::add);
      } else if (!line.isEmpty()) {
        throw new IOException(
            "%s: expected 'round_trip_ms N', 'far_nodes NODE...' or 'sync_ms N', found '%s'"
                .formatted(file.toAbsolutePath(), line));
      }
    }
    return new Impairment(roundTripMillis, farNodes, syncMillis);
  }

  /** Replaces a file atomically, because a running node may read it at any time. */
  public void write(Path file) throws IOException {
    Path staged = file.resolveSibling(file.getFileName() + ".new");
    Files.writeString(staged, text("\n") + "\n");
    Files.move(staged, file, StandardCopyOption.ATOMIC_MOVE);
  }

  private String text(String separator) {
    return String.join(
        separator,
        "round_trip_ms " + roundTripMillis,
        ("far_nodes " + String.join(" ", new TreeSet<>(farNodes))).strip(),
        "sync_ms " + syncMillis);
  }

  @Override
  public String toString() {
    return text(", ");
  }
}
