package io.quorate.migrate.schema;

import io.quorate.migrate.schema.Catalog.Entry;
import java.time.Duration;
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
 * <p>A held table has a {@code gc_grace_seconds} of 20 years. The same statement adds the old value
 * to the comment of the table. So the hold needs no other state, and {@code DESCRIBE} shows it.
 *
 * <p>A new table also gets its change feed only when the hold ends. Otherwise each copied row would
 * leave an entry on each replica.
 */
public final class PurgeHold {
  static final String ONLY_REPAIRED = "only_purge_repaired_tombstones";

  private static final String GRACE = "gc_grace_seconds";
  private static final long HELD_SECONDS = Duration.ofDays(20 * 365).toSeconds();
  private static final String WITH_FEED = ", cdc=true";
  private static final String MARK =
      " [tombstones are kept until quorate migrate ends; then " + GRACE + "=";

  /**
   * A hold of 0.5.0 or earlier has also changed {@link #ONLY_REPAIRED}, and names its old value.
   */
  private static final Pattern MARKED =
      Pattern.compile(
          "%s(\\d{1,10})(?:, %s=(\\w+))?(%s)?]"
              .formatted(Pattern.quote(MARK), ONLY_REPAIRED, WITH_FEED));

  private PurgeHold() {}

  /** Refuses a target that ignores a hold: Quorate before 0.3.0, which also lacks this table. */
  public static void requireSupport(ClusterFacts target, Catalog catalog) {
    if (target.isQuorate()
        && catalog.table("system_virtual_schema.tables").stream()
            .noneMatch(table -> table.text("table_name").equals("queries"))) {
      throw new MigrationRefused(
          "the target runs Quorate 0.2.0 or older, which could bring deleted rows back during the"
              + " copy: upgrade it first");
    }
  }

  private static boolean isMarked(TableDefinition table) {
    return MARKED.matcher(table.row().text("comment")).find();
  }

  /** An operator may have changed an option since the table was marked. */
  private static boolean isHeld(TableDefinition table) {
    return isMarked(table) && table.row().number(GRACE) == HELD_SECONDS;
  }

  /** Returns the statements that hold tables of the target, unless they are held already. */
  public static List<TargetStatement> hold(List<TableDefinition> tables) {
    return tables.stream()
        .filter(table -> !isHeld(table))
        .map(table -> alter(table, held(released(table.row()))))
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
  static Map<String, Object> held(Map<String, Object> options) {
    Map<String, Object> held = new TreeMap<>(options);
    String feed = held.remove("cdc") == null ? "" : WITH_FEED;
    held.put("comment", options.get("comment") + MARK + options.get(GRACE) + feed + "]");
    held.put(GRACE, HELD_SECONDS);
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
      if (mark.group(2) != null) {
        compaction.put(ONLY_REPAIRED, mark.group(2));
        compaction.remove(ONLY_REPAIRED, "unset");
      }
    }
    options.putAll(
        Map.of("comment", mark.replaceFirst(""), GRACE, graceSeconds, "compaction", compaction));
    return options;
  }
}
