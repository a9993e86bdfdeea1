package io.quorate.node.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** If this breaks, the guide lacks a key of the configuration, or has a wrong default. */
class ConfigurationPageTest {
  private static final long HEAP_BYTES = 4L << 30;
  private static final int CORES = 4;
  private static final long DISK_BYTES = 1L << 40;

  /** The defaults that the page describes in words, as values for {@link #HEAP_BYTES} and so on. */
  private static final Map<String, String> IN_WORDS =
      Map.ofEntries(
          Map.entry("this node", "127.0.0.1"),
          Map.entry("as `listen_address`", "127.0.0.1"),
          Map.entry("as `broadcast_address`", "127.0.0.1"),
          Map.entry("as `internode_port`", "7000"),
          Map.entry("as `native_transport_port`", "9042"),
          Map.entry("as `seeds`", "127.0.0.1"),
          Map.entry("the number of cores", "4"),
          Map.entry("twice `memtable_bytes`", Long.toString(HEAP_BYTES / 2)),
          Map.entry("a twentieth of the disk", Long.toString(DISK_BYTES / 20)),
          Map.entry("1000 for each shard", "10000"),
          Map.entry("half of the cores but at least 2", "2"),
          Map.entry("a quarter of the heap", Long.toString(HEAP_BYTES / 4)),
          Map.entry("the size of the heap", Long.toString(HEAP_BYTES)),
          Map.entry("a sixth of the heap", Long.toString(HEAP_BYTES / 6)));

  private static final Pattern KEY =
      Pattern.compile(
          "^- \\*\\*`([a-z0-9_]+)`\\*\\* \\(.+, default ([^,]+)\\)\\\\$", Pattern.MULTILINE);

  @Test
  void everyConfigurationKeyIsDocumentedWithItsDefault() throws IOException {
    Map<String, String> defaults = new LinkedHashMap<>();
    String page = Files.readString(Path.of("../docs/guide/configure.md"));
    for (MatchResult key : KEY.matcher(page).results().toList()) {
      assertThat(defaults.put(key.group(1), key.group(2))).as("%s twice", key.group(1)).isNull();
    }
    assertThat(defaults.keySet()).containsExactlyInAnyOrderElementsOf(ConfigFile.KEYS);

    NodeConfig unchanged = parse("");
    defaults.forEach((key, text) -> {
      String value = text.startsWith("`") ? text.replace("`", "") : IN_WORDS.get(text);
      assertThat(value).as("the default of %s: %s", key, text).isNotNull();
      ConfigFileTest.assertThatValues(parse(key + ": " + value))
          .as("%s: %s", key, value)
          .isEqualTo(unchanged);
    });
  }

  private static NodeConfig parse(String yaml) {
    return ConfigFile.parse(
        "configure.md",
        yaml,
        Path.of("/etc"),
        new Machine(HEAP_BYTES, 5 * HEAP_BYTES, CORES).withDisk(DISK_BYTES));
  }
}
