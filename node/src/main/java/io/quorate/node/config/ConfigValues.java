package io.quorate.node.config;

import io.quorate.node.config.ConfigFile.ConfigException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The values in {@code quorate.yaml}, by key and type. An invalid value causes a {@link
 * ConfigException} that names the file, the key and the allowed values.
 */
final class ConfigValues {
  private static final int MAX_NAME_BYTES = 255;
  private static final List<String> SIZE_UNITS = List.of("B", "KiB", "MiB", "GiB");
  private static final Pattern SIZE = Pattern.compile("([0-9]{1,9})(B|KiB|MiB|GiB)");
  private static final Pattern DURATION = Pattern.compile("([0-9]{1,9})(ms|s|m|h|d)");

  /** The default of each key that was read, written as in the file. */
  private final Map<String, String> defaults = new HashMap<>();

  private final String source;
  private final Map<String, Object> values;
  private final Path directory;
  private final Map<String, String> variables;

  /**
   * @param source name of the file, for messages
   * @param directory base of relative paths
   * @param variables the environment variables of the process
   */
  ConfigValues(
      String source, Map<String, Object> values, Path directory, Map<String, String> variables) {
    this.source = source;
    this.values = values;
    this.directory = directory;
    this.variables = variables;
  }

  /** The base of relative paths. */
  Path directory() {
    return directory;
  }

  Map<String, String> defaults() {
    return Collections.unmodifiableMap(defaults);
  }

  /** Records the default of a key whose value is read by {@link #get}, or not read at all. */
  void noteDefault(String key, Object otherwise) {
    defaults.put(key, otherwise.toString());
  }

  boolean has(String key) {
    return values.containsKey(key);
  }

  /** Returns a value as YAML has parsed it; null if the key is missing. */
  @Nullable Object get(String key) {
    return values.get(key);
  }

  /** Returns the error for a problem in this file. */
  ConfigException error(String problem) {
    return new ConfigException(source + ": " + problem);
  }

  boolean flag(String key, boolean otherwise) {
    return Boolean.parseBoolean(choice(key, String.valueOf(otherwise), "true", "false"));
  }

  /** Returns a path; null if the key is missing or has the value {@code none}. */
  @Nullable Path path(String key) {
    String path = text(key, "none");
    return path.equals("none") ? null : resolve(key, path);
  }

  Path path(String key, String otherwise) {
    return resolve(key, text(key, otherwise));
  }

  private Path resolve(String key, String path) {
    if (path.startsWith("~") || path.startsWith("$")) {
      throw error(
          "%s begins with %s, which only a shell replaces: write the full path, or ./%s for a folder of that name"
              .formatted(key, path.charAt(0), path));
    }
    return directory.resolve(path);
  }

  /** Returns the names in a list, or in a text with commas. */
  Set<String> names(String key) {
    List<?> given = get(key) instanceof List<?> list ? list : List.of(text(key, "").split(","));
    Set<String> names = new TreeSet<>();
    given.forEach(name -> names.add(String.valueOf(name).strip()));
    names.remove("");
    return Collections.unmodifiableSet(names);
  }

  /** Returns the constants that {@link #names} names, in upper or lower case, or "none". */
  <E extends Enum<E>> Set<E> constants(String key, Class<E> type) {
    Set<E> named = EnumSet.noneOf(type);
    Set<String> names = "none".equals(get(key)) ? Set.of() : names(key);
    noteDefault(key, "none");
    for (String name : names) {
      named.add(
          EnumSet.allOf(type).stream()
              .filter(each -> each.name().equalsIgnoreCase(name))
              .findFirst()
              .orElseThrow(
                  () -> error(key + " has '" + name + "'; allowed are " + EnumSet.allOf(type))));
    }
    return Collections.unmodifiableSet(named);
  }

  /**
   * Returns a secret that is in the file that a key names, or in an environment variable; null if
   * neither is set.
   */
  @Nullable SecretSource secret(String fileKey, String variable) {
    Path file = path(fileKey);
    String value = variables.get(variable);
    if (value == null) {
      return file == null ? null : new SecretSource.InFile(file);
    }
    if (value.isEmpty()) {
      throw error(variable + " is empty: give it a value, or remove it");
    }
    if (file != null) {
      throw error("set either " + fileKey + " or " + variable + ", not both");
    }
    return new SecretSource.InVariable(variable, value);
  }

  /** Refuses a setting that would protect the node if it had an effect. */
  void refuseIgnored(boolean isIgnored, String setting, String reasonAndAdvice) {
    if (isIgnored) {
      throw error(setting + " has no effect " + reasonAndAdvice);
    }
  }

  /** Returns one of the allowed values; the first one is the default. */
  String oneOf(String key, String... allowed) {
    return choice(key, allowed[0], allowed);
  }

  /** Returns one of the allowed values. */
  String choice(String key, String otherwise, String... allowed) {
    String value = text(key, otherwise);
    if (!List.of(allowed).contains(value)) {
      throw error(key + " is '" + value + "'; allowed are " + String.join(", ", allowed));
    }
    return value;
  }

  /** Returns a constant of an enum, which the file names in lower case. */
  <E extends Enum<E>> E choice(String key, E otherwise) {
    Class<E> type = otherwise.getDeclaringClass();
    String[] allowed =
        Stream.of(type.getEnumConstants()).map(ConfigValues::lowerCase).toArray(String[]::new);
    return Enum.valueOf(type, choice(key, lowerCase(otherwise), allowed).toUpperCase(Locale.ROOT));
  }

  private static String lowerCase(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT);
  }

  /** Returns a number above 0 and up to 1. */
  double share(String key, double otherwise) {
    defaults.put(key, String.valueOf(otherwise));
    @Nullable Object value = get(key);
    if (value == null) {
      return otherwise;
    }
    double share = value instanceof Number number ? number.doubleValue() : Double.NaN;
    if (share > 0 && share <= 1) {
      return share;
    }
    throw error(key + " is '" + value + "'; a number above 0 and up to 1 is expected");
  }

  /** Returns a number from 0 to 1. */
  double probability(String key, double otherwise) {
    defaults.put(key, BigDecimal.valueOf(otherwise).stripTrailingZeros().toPlainString());
    Object value = values.getOrDefault(key, otherwise);
    if (value instanceof Number number && number.doubleValue() >= 0 && number.doubleValue() <= 1) {
      return number.doubleValue();
    }
    throw error(key + " is '" + value + "'; a number from 0 to 1 is expected, such as 0.001");
  }

  String text(String key, String otherwise) {
    defaults.put(key, otherwise);
    Object value = get(key);
    if (value == null) {
      return otherwise;
    }
    if (value instanceof Map || value instanceof List || String.valueOf(value).isBlank()) {
      throw error(key + " must be a text");
    }
    String text = String.valueOf(value);
    if (text.chars().anyMatch(Character::isISOControl)) {
      throw error(key + " must be one line of printable text");
    }
    return text;
  }

  /** Returns a text that fits into messages, which encode its length in one byte. */
  String name(String key, String otherwise) {
    String name = text(key, otherwise);
    int length = name.getBytes(StandardCharsets.UTF_8).length;
    if (length > MAX_NAME_BYTES) {
      throw error(
          key + " is " + length + " bytes long; at most " + MAX_NAME_BYTES + " are allowed");
    }
    return name;
  }

  long number(String key, long otherwise, long least, long most) {
    defaults.put(key, String.valueOf(otherwise));
    @Nullable Object value = get(key);
    if (value == null) {
      return otherwise;
    }
    if (!(value instanceof Integer || value instanceof Long || value instanceof BigInteger)) {
      throw error(key + " is '" + value + "'; a whole number is expected");
    }
    long number = ((Number) value).longValue();
    // The parser returns a BigInteger for numbers that do not fit into a long.
    if (value instanceof BigInteger || number < least || number > most) {
      String range = most == Long.MAX_VALUE ? least + " or more" : least + " to " + most;
      throw error(key + " is " + value + "; allowed are " + range);
    }
    return number;
  }

  /** Returns a duration in milliseconds, written as in cassandra.yaml: {@code 500ms}. */
  long duration(String key, String otherwise) {
    String text = text(key, otherwise);
    Matcher parts = DURATION.matcher(text);
    if (!parts.matches()) {
      throw error(
          key
              + " is '"
              + text
              + "'; a time with its unit is expected, such as 500ms, 2s or 1m; 0ms is none");
    }
    long amount = Long.parseLong(parts.group(1));
    return switch (parts.group(2)) {
      case "ms" -> amount;
      case "s" -> TimeUnit.SECONDS.toMillis(amount);
      case "m" -> TimeUnit.MINUTES.toMillis(amount);
      case "h" -> TimeUnit.HOURS.toMillis(amount);
      default -> TimeUnit.DAYS.toMillis(amount);
    };
  }

  /** Returns a size in bytes, written as in cassandra.yaml: {@code 100MiB}. */
  long size(String key, long otherwise) {
    int unit = otherwise == 0 ? 0 : Math.min(3, Long.numberOfTrailingZeros(otherwise) / 10);
    defaults.put(key, (otherwise >> (10 * unit)) + SIZE_UNITS.get(unit));
    @Nullable Object value = get(key);
    if (value == null) {
      return otherwise;
    }
    Matcher parts = SIZE.matcher(value.toString());
    if (!parts.matches()) {
      throw error(
          key
              + " is '"
              + value
              + "'; a size with its unit is expected, such as 512KiB or 100MiB; 0B is none");
    }
    return Long.parseLong(parts.group(1)) << (10 * SIZE_UNITS.indexOf(parts.group(2)));
  }
}
