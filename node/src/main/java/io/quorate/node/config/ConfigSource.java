package io.quorate.node.config;

import io.quorate.node.config.ConfigFile.ConfigException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The content of a node's {@code quorate.yaml} at its start. A change at run time parses it again,
 * with some values replaced. So both are validated by the same code. Immutable.
 */
public final class ConfigSource {
  /** The source of a configuration that a program has built. No setting of it can change. */
  public static final ConfigSource NONE =
      new ConfigSource(
          Map.of(),
          Map.of(),
          null,
          changes -> {
            throw new ConfigException("this node was not configured by a file");
          });

  private final Map<String, Object> given;
  private final Map<String, String> defaults;
  private final @Nullable Machine machine;
  private final Function<Map<String, Object>, NodeConfig> parser;

  /**
   * @param given the values in the file
   * @param defaults the defaults of the keys. Complete when the file has been parsed
   * @param parser parses other values
   */
  ConfigSource(
      Map<String, Object> given,
      Map<String, String> defaults,
      @Nullable Machine machine,
      Function<Map<String, Object>, NodeConfig> parser) {
    this.given = given;
    this.defaults = defaults;
    this.machine = machine;
    this.parser = parser;
  }

  /** Returns the machine from which the defaults follow; null for {@link #NONE}. */
  public @Nullable Machine machine() {
    return machine;
  }

  /** Returns the keys that the parser has asked for. */
  Set<String> keys() {
    return defaults.keySet();
  }

  boolean isInFile(String key) {
    return given.containsKey(key);
  }

  /**
   * Returns the value of a key in the file, or else its default; null if neither is known. A
   * command is hidden, because it may contain a token. All other secrets are in files of their own.
   */
  @Nullable String shown(String key) {
    String value = isInFile(key) ? String.valueOf(given.get(key)) : defaults.get(key);
    return key.endsWith("_command") && !"none".equals(value) ? "<REDACTED>" : value;
  }

  /**
   * Returns the configuration with other values for some keys.
   *
   * @param changes the values, as YAML
   * @throws ConfigException if a value is invalid
   */
  NodeConfig with(Map<String, String> changes) {
    Map<String, Object> values = new LinkedHashMap<>(given);
    changes.forEach((key, text) -> values.put(key, ConfigFile.value(key, text)));
    return parser.apply(values);
  }
}
