package io.quorate.system.features;

import io.quorate.client.Session;
import io.quorate.client.Statement;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.tools.shell.StatementSplitter;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;

/** The scripts in the resource directory {@code every-feature}. */
public final class EveryFeature {
  public static final List<String> SCHEMA = statements("schema.cql");
  public static final List<String> ROWS = statements("rows.cql");
  public static final List<String> SEARCHES = statements("searches.cql");
  public static final List<String> CHANGES = statements("changes.cql");

  private EveryFeature() {}

  private static List<String> statements(String file) {
    try (InputStream in = EveryFeature.class.getResourceAsStream("/every-feature/" + file)) {
      byte[] text = Objects.requireNonNull(in, file).readAllBytes();
      return split(new String(text, StandardCharsets.UTF_8));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public static List<String> split(String script) {
    return StatementSplitter.split(script).statements();
  }

  public static void run(Session session, List<String> statements, ConsistencyLevel level) {
    for (String statement : statements) {
      try {
        session.execute(Statement.of(statement).withConsistency(level));
      } catch (RuntimeException e) {
        throw new AssertionError(statement, e);
      }
    }
  }

  /** Returns the statements that write the rows with a key. */
  public static List<String> rows(int key) {
    return ROWS.stream().map(row -> row.replace("$k", Integer.toString(key))).toList();
  }

  /** Writes the rows with the keys from {@code first} to {@code end}, without the end. */
  public static void write(Session session, int first, int end, ConsistencyLevel level) {
    for (int k = first; k < end; k++) {
      run(session, rows(k), level);
    }
  }
}
