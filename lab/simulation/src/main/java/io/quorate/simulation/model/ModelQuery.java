package io.quorate.simulation.model;

import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A SELECT whose answer can be computed from a full scan of the {@link TableModel}. */
public interface ModelQuery {
  String cql();

  /** Returns the name of the index or view whose absence would explain an error, or null. */
  @Nullable String reportedMissing(String error);

  /**
   * Compares an answer with a full scan. Returns null if it is right, and otherwise the difference.
   *
   * @param changing the keys of the rows that were written during the query
   */
  @Nullable String mistake(
      List<String> answer, List<TableModel.Row> scan, Set<List<Integer>> changing);

  /**
   * Checks the rules that no write excuses: the rows of a page match, and have distinct keys.
   * Returns null if the page is right. A line may show too few columns for these checks.
   */
  @Nullable String mistakeInPage(List<String> page);

  /** Returns the names under which a checked answer is counted. */
  List<String> kinds();

  /** An index or a view. */
  interface Searched {
    String creation();

    String removal();
  }
}
