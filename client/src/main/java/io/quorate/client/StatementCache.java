package io.quorate.client;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The prepared statements of texts that the application executes with values. The types of the
 * values are known only after preparing. A text is prepared once, until it was not used for long.
 * Safe for concurrent use.
 */
final class StatementCache {
  static final int MAX_STATEMENTS = 1_000;

  /** A text, and the keyspace of the tables that it names without one. */
  record Text(String cql, @Nullable String keyspace) {}

  private final Function<Text, CompletableFuture<PreparedStatement>> prepare;

  /** In the order of their last use. Guarded by this. */
  private final Map<Text, CompletableFuture<PreparedStatement>> byText =
      new LinkedHashMap<>(16, 0.75f, true) {
        @Override
        protected boolean removeEldestEntry(
            Map.Entry<Text, CompletableFuture<PreparedStatement>> eldest) {
          return size() > MAX_STATEMENTS;
        }
      };

  StatementCache(Function<Text, CompletableFuture<PreparedStatement>> prepare) {
    this.prepare = prepare;
  }

  /** Returns the prepared statement of a text. Prepares it if it is not known. */
  synchronized CompletableFuture<PreparedStatement> get(Text text) {
    CompletableFuture<PreparedStatement> known = byText.get(text);
    if (known != null && !known.isCompletedExceptionally()) {
      return known;
    }
    CompletableFuture<PreparedStatement> prepared = prepare.apply(text);
    byText.put(text, prepared);
    return prepared;
  }

  /**
   * Removes a text whose columns have other types now.
   *
   * @param outdated stays removed; a newer preparation of the text is kept
   */
  synchronized void remove(Text text, CompletableFuture<PreparedStatement> outdated) {
    byText.remove(text, outdated);
  }

  /** Removes all texts, because any column may have another type now. */
  synchronized void clear() {
    byText.clear();
  }
}
