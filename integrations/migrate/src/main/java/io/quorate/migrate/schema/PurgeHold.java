package io.quorate.migrate.schema;

import io.quorate.migrate.schema.Catalog.Entry;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Keeps the tombstones of the target while a migration runs. Otherwise a deleted row can come back:
 *
 * <ol>
 *   <li>The copy reads a row, or a snapshot has it.
 *   <li>A client deletes the row in both clusters.
 *   <li>The target purges the tombstone.
 *   <li>The copy writes the older row, and nothing hides it.
 * </ol>
 *
 * <p>A held table has a {@code gc_grace_seconds} of 20 years. Quorate 0.2.0 heeds it only with
 * {@code only_purge_repaired_tombstones = false}, so it gets that too. The same statement adds the
 * old values to the comment of the table. So the hold needs no other state, and {@code DESCRIBE}
 * shows it.
 *
 * <p>A new table also gets its change feed only when the hold ends. Otherwise each copied row would
 * leave an entry on each replica.
 */
public final class PurgeHold {
  static final String ONLY_REPAIRED = "only_purge_repaired_tombstones";

  private static final String GRACE = "gc_grace_seconds";
  private static final long HELD_SECONDS = Duration.ofDays(20 * 365).toSeconds();
  private static final String UNSET = "unset";
  private static final String WITH_FEED = ", cdc=true";
  private static final String MARK =
      " [tombstones are kept until quorate migrate ends; then %s=%%s, %s=%%s%%s]"
          .formatted(GRACE, ONLY_REPAIRED);
  private static final Pattern MARKED =
      Pattern.compile(
          "\\Q"
              + MARK.formatted("\\E(\\d{1,10})\\Q", "\\E(\\w+)\\Q", "\\E(" + WITH_FEED + ")?\\Q")
              + "\\E");

  private PurgeHold() {}

  private static boolean isMarked(TableDefinition table) {
    return MARKED.matcher(table.row().text("comment")).find();
  }

  /** An operator may have changed an option since the table was marked. */
  private static boolean isHeld(TableDefinition table, ClusterFacts target) {
    return isMarked(table)
        && table.row().number(GRACE) == HELD_SECONDS
        && (!target.isQuorate()
            || "false".equals(table.row().map("compaction").get(ONLY_REPAIRED)));
  }

  /** Returns the statements that hold tables of the target, unless they are held already. */
  public static List<TargetStatement> hold(List<TableDefinition> tables, ClusterFacts target) {
    return tables.stream()
        .filter(table -> !isHeld(table, target))
        .map(table -> alter(table, held(released(table.row()), target)))
        .toList();
  }

  /** Returns the statements that give held tables their own options again. */
  public static List<TargetStatement> release(List<TableDefinition> tables) {
    return tables.stream()
        .filter(PurgeHold::isMarked)
        .map(table -> alter(table, released(table.row())))
        .toList();
  }

  private static TargetStatement alter(TableDefinition table, Map<String, Object> options) {
    return TargetStatement.required(
        table.toString(), "ALTER TABLE " + table.quoted() + " WITH " + CqlWords.options(options));
  }

  /** Returns options with a hold. They must have those that {@link #released} returns. */
  static Map<String, Object> held(Map<String, Object> options, ClusterFacts target) {
    Map<String, Object> held = new TreeMap<>(options);
    Map<String, String> compaction = new Entry(new HashMap<>(options)).map("compaction");
    String mark =
        MARK.formatted(
            options.get(GRACE),
            compaction.getOrDefault(ONLY_REPAIRED, UNSET),
            held.remove("cdc") == null ? "" : WITH_FEED);
    held.put("comment", options.get("comment") + mark);
    held.put(GRACE, HELD_SECONDS);
    if (target.isQuorate()) {
      compaction.put(ONLY_REPAIRED, "false");
      held.put("compaction", compaction);
    }
    return held;
  }

  /** Returns the options that a hold changes, as they are without it. */
  static Map<String, Object> released(Entry table) {
    long graceSeconds = table.number(GRACE);
    Map<String, String> compaction = table.map("compaction");
    Matcher mark = MARKED.matcher(table.text("comment"));
    Map<String, Object> options = new TreeMap<>();
    if (mark.find()) {
      if (mark.group(3) != null) {
        options.put("cdc", true);
      }
      // An operator may have set another time meanwhile.
      graceSeconds = graceSeconds == HELD_SECONDS ? Long.parseLong(mark.group(1)) : graceSeconds;
      compaction.put(ONLY_REPAIRED, mark.group(2));
      compaction.remove(ONLY_REPAIRED, UNSET);
    }
    options.putAll(
        Map.of("comment", mark.replaceFirst(""), GRACE, graceSeconds, "compaction", compaction));
    return options;
  }
}
