package io.quorate.node.config;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.slf4j.LoggerFactory;

/**
 * The setting {@code log_levels}, such as {@code io.quorate.raft=DEBUG, ROOT=WARN}. The levels
 * belong to the whole process. Safe for concurrent use.
 */
public final class LogLevels {
  private static final List<String> LEVELS =
      List.of("ALL", "TRACE", "DEBUG", "INFO", "WARN", "ERROR", "OFF");

  private static final Pattern FULL_NAME =
      Pattern.compile("ROOT|(\\w{1,100}\\.){1,20}[\\w$]{1,100}");

  /** Loggers are never removed, so changes of the setting must not create them without end. */
  private static final int MAX_LOGGERS = 10_000;

  /** The earlier levels of the loggers that were changed. Empty: the level of the package. */
  private final Map<Logger, Optional<Level>> replaced = new HashMap<>();

  /**
   * Returns the levels by logger.
   *
   * @throws IllegalArgumentException with a message for the operator
   */
  public static SortedMap<String, String> parse(String text) {
    return parse(text, name -> name);
  }

  private static SortedMap<String, String> parse(String text, UnaryOperator<String> fullName) {
    SortedMap<String, String> levels = new TreeMap<>();
    for (String entry : text.equals("none") ? new String[0] : text.split(",", -1)) {
      String[] parts = entry.split("=", -1);
      if (parts.length != 2) {
        throw new IllegalArgumentException(
            "'" + entry.strip() + "' is not LOGGER=LEVEL, such as io.quorate.raft=DEBUG");
      }
      String name = fullName.apply(parts[0].strip());
      String level = parts[1].strip().toUpperCase(Locale.ROOT);
      if (!FULL_NAME.matcher(name).matches()) {
        throw new IllegalArgumentException(
            "there is no logger '" + name + "'; use the full name of a class or package, or ROOT");
      }
      if (!LEVELS.contains(level)) {
        throw new IllegalArgumentException(
            "'" + parts[1].strip() + "' is no level; the levels are " + String.join(", ", LEVELS));
      }
      levels.put(name, level);
    }
    return Collections.unmodifiableSortedMap(levels);
  }

  /** The inverse of {@link #parse(String)}. */
  public static String format(SortedMap<String, String> levels) {
    return levels.isEmpty()
        ? "none"
        : levels.entrySet().stream()
            .map(entry -> entry.getKey() + "=" + entry.getValue())
            .collect(Collectors.joining(", "));
  }

  /**
   * Replaces the short names of classes, which the lines of the log show. Another node may not have
   * loaded these classes yet, so it needs their full names.
   */
  static String withFullNames(String text) {
    return format(parse(text, LogLevels::fullName));
  }

  private static String fullName(String name) {
    List<String> similar =
        loggers().stream().map(Logger::getName).filter(full -> full.endsWith("." + name)).toList();
    return similar.size() == 1 ? similar.getFirst() : name;
  }

  /** Returns no loggers if an application that embeds the node has chosen another library. */
  private static List<Logger> loggers() {
    return LoggerFactory.getILoggerFactory() instanceof LoggerContext context
        ? context.getLoggerList()
        : List.of();
  }

  /** Returns the present levels of the loggers that have one of their own. */
  public static SortedMap<String, String> present() {
    SortedMap<String, String> levels = new TreeMap<>();
    for (Logger logger : loggers()) {
      Level level = logger.getLevel();
      if (level != null) {
        levels.put(logger.getName(), level.toString());
      }
    }
    return levels;
  }

  /** Sets some levels. The loggers of earlier calls get their own levels back. */
  public synchronized void apply(SortedMap<String, String> levels) {
    replaced.forEach((logger, level) -> logger.setLevel(level.orElse(null)));
    replaced.clear();
    levels.forEach((name, level) -> {
      if (LoggerFactory.getILoggerFactory() instanceof LoggerContext context
          && (context.exists(name) != null || loggers().size() < MAX_LOGGERS)) {
        Logger logger = context.getLogger(name);
        replaced.put(logger, Optional.ofNullable(logger.getLevel()));
        logger.setLevel(Level.toLevel(level));
      } else {
        LoggerFactory.getLogger(LogLevels.class).warn("the level of {} cannot be changed", name);
      }
    });
  }
}
