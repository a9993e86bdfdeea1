package io.quorate.node.api;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** The answers about restores. Times are in UTC, as in {@code 2026-12-18T16:36:23Z}. */
public interface RestoreAnswers {

  /**
   * {@code GET /v1/restore}: the state that a restore would bring back.
   *
   * @param time null for the state of the backup
   * @param problems the reasons why it would be incomplete
   * @param restoresRoles true for a new cluster, which gets the roles without being told
   * @param restoresSettings the same for the settings
   * @param hasTransactions true if the tables are known to have been in transactions
   */
  record RestorePlan(
      String backup,
      @Nullable String time,
      int keyspaces,
      int tables,
      List<String> problems,
      List<String> notes,
      boolean restoresRoles,
      boolean restoresSettings,
      @Nullable Boolean hasTransactions) {}

  /** {@code GET /v1/restore/times}: the times that can be restored. */
  record RestorableTimes(List<RestorableSpan> spans) {}

  /**
   * The writes of a table through one node since a time, whose timestamps were older than their
   * arrival.
   *
   * @param leastMicros none of them had a lower timestamp
   */
  record Backdated(long leastMicros) {}

  /**
   * @param last null if no time after this backup can be restored
   * @param end the reason why later times cannot be restored; empty if the next backup has them
   */
  record RestorableSpan(String backup, String first, @Nullable String last, String end) {}
}
