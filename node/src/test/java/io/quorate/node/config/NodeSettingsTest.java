package io.quorate.node.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.quorate.cql.system.SettingsTable.Setting;
import io.quorate.environment.Clock;
import io.quorate.metadata.ChangeOutcome;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.codec.MetadataCodec;
import io.quorate.metadata.rules.MetadataRules;
import io.quorate.metadata.settings.ClusterSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** If this breaks, a node uses another value than the operator has set, or accepts a wrong one. */
class NodeSettingsTest {
  private long nowNanos;

  private final Clock clock =
      new Clock() {
        @Override
        public long nanos() {
          return nowNanos;
        }

        @Override
        public long wallMicros() {
          return 0;
        }
      };

  private final NodeSettings settings =
      new NodeSettings(
          clock,
          ConfigFile.parse(
              "q.yaml", "stream_throughput: 10", Path.of("/"), new Machine(1L << 30, 4L << 30, 2)));

  private ClusterMetadata metadata = ClusterMetadata.EMPTY;

  private void setForCluster(String key, @Nullable String text) {
    MetadataChange change = new MetadataChange.ChangeSetting(key, text);
    ChangeOutcome outcome =
        MetadataRules.apply(metadata, MetadataCodec.decodeChange(MetadataCodec.encode(change)));
    metadata =
        MetadataCodec.decode(MetadataCodec.encode(((ChangeOutcome.Applied) outcome).metadata()));
    settings.metadataChanged(metadata);
  }

  private String shown(String key) {
    Setting setting =
        settings.all().stream().filter(each -> each.name().equals(key)).findAny().orElseThrow();
    return setting.value() + " " + setting.origin();
  }

  @Test
  void theNewestCommandCounts() {
    List<Long> followed = new ArrayList<>();
    settings.follow(config -> config.repair().streamBytesPerSecond() >> 20, followed::add);
    assertThat(shown("compaction_throughput")).isEqualTo("0 default");
    assertThat(shown("stream_throughput")).isEqualTo("10 file");
    setForCluster("stream_throughput", "20");
    assertThat(shown("stream_throughput")).isEqualTo("20 cluster");
    settings.setLocally("stream_throughput", "30");
    setForCluster("compaction_throughput", "1");
    assertThat(shown("stream_throughput")).isEqualTo("30 local");
    setForCluster("stream_throughput", "20");
    assertThat(shown("stream_throughput")).isEqualTo("20 cluster");
    setForCluster("stream_throughput", null);
    assertThat(followed).containsExactly(10L, 20L, 30L, 30L, 20L, 10L);
  }

  @Test
  void eachListedValueCanBeSetAndChangesNothing() {
    NodeConfig before = settings.current();
    assertThat(settings.all()).extracting(Setting::name).isEqualTo(NodeSettings.CHANGEABLE);
    settings.all().forEach(each -> settings.setLocally(each.name(), each.value()));
    ConfigFileTest.assertThatValues(settings.current()).isEqualTo(before);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          shards            | 4                | shards cannot change at run time: edit quorate.yaml
          stream_troughput  | 4                | did you mean 'stream_throughput'?
          stream_throughput | -1               | stream_throughput is -1; allowed are 0 to
          stream_throughput | fast             | a whole number is expected
          stream_throughput | ""               | needs a single value
          stream_throughput | '1               | not YAML
          repair_interval   | 5s               | must be at least 1m
          repair_interval   | 999999h          | at most 720h
          auto_compaction   | no               | allowed are true, false
          log_levels        | DEBUG            | is not LOGGER=LEVEL
          log_levels        | Nothing=INFO     | there is no logger 'Nothing'
          """)
  void aWrongValueIsRefusedWithTheReason(String key, String text, String message) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> settings.checked(key, text))
        .withMessageContaining(message);
  }

  @Test
  void allKeysAreShownWithoutSecrets() {
    String yaml = "encryption_key_command: vault read -token hunter2\nseeds: [10.0.0.1, 10.0.0.2]";
    NodeSettings secured =
        new NodeSettings(
            clock,
            ConfigFile.parse("q.yaml", yaml, Path.of("/"), new Machine(1L << 30, 4L << 30, 2)));
    assertThat(secured.allKeys())
        .extracting(Setting::name)
        .containsExactlyElementsOf(ConfigFile.KEYS);
    assertThat(secured.allKeys().toString()).doesNotContain("hunter2");
    assertThat(secured.allKeys())
        .extracting(each -> each.name() + ": " + each.value())
        .contains(
            "encryption_key_command: <REDACTED>",
            "client_tls: off",
            "shards: 2",
            "metadata_voters: [10.0.0.1:7000, 10.0.0.2:7000]");
  }

  @Test
  void aValueCannotBeHugeOrSetAnotherKey() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> settings.checked("stream_throughput", "1\nshards: 1"))
        .withMessageContaining("one line");
    String huge = "[".repeat(2_000_000);
    for (String text : List.of(huge, huge.substring(0, ClusterSettings.MAX_LENGTH))) {
      assertThatIllegalArgumentException()
          .isThrownBy(() -> settings.checked("stream_throughput", text));
    }
    assertThat(
            MetadataRules.apply(
                metadata, new MetadataChange.ChangeSetting("stream_throughput", huge)))
        .isInstanceOf(ChangeOutcome.Invalid.class);
  }

  @Test
  void valuesThatDependOnEachOtherAreValidatedTogether() {
    NodeConfig file =
        ConfigFile.parse(
            "q.yaml",
            "remove_dead_nodes_after: 1m",
            Path.of("/"),
            new Machine(1L << 30, 4L << 30, 2));
    NodeSettings changed = new NodeSettings(clock, file);

    changed.setLocally("remove_dead_nodes_after", "10m");
    changed.setLocally("leave_out_nodes_after", "5m");

    assertThat(changed.current().ownershipPolicy())
        .isEqualTo(new OwnershipPolicy(300_000, 600_000));
  }

  @Test
  void settingsOfAnotherReleaseAreIgnored() {
    setForCluster("later_key", "1");
    setForCluster("shards", "7");
    setForCluster("stream_throughput", "1GiB/s");
    setForCluster("hint_throughput", "5");
    assertThat(settings.current().shards()).isEqualTo(2);
    assertThat(shown("stream_throughput")).isEqualTo("10 file");
    assertThat(settings.current().hints().bytesPerSecond()).isEqualTo(5 << 20);
  }

  /** Otherwise a node could close a repair round while an earlier write is still in progress. */
  @Test
  void aLongerWriteTimeoutCountsUntilItsWritesHaveEnded() {
    setForCluster("write_request_timeout_ms", "30000");
    setForCluster("write_request_timeout_ms", null);
    nowNanos += TimeUnit.SECONDS.toNanos(10);
    assertThat(settings.writeEndNanos()).isEqualTo(TimeUnit.SECONDS.toNanos(50));
    nowNanos += TimeUnit.SECONDS.toNanos(50);
    assertThat(settings.writeEndNanos()).isEqualTo(TimeUnit.SECONDS.toNanos(4));
  }

  @Test
  void theGuideListsTheKeysThatCanChange() throws IOException {
    String guide = Files.readString(Path.of("../docs/guide/configure.md"));
    String table =
        guide.substring(
            guide.indexOf("### Keys that can change"), guide.indexOf("### Change one node"));
    assertThat(ConfigFile.KEYS.stream().filter(key -> table.contains("`" + key + "`")))
        .containsExactlyInAnyOrderElementsOf(NodeSettings.CHANGEABLE);
  }
}
