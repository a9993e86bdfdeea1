package io.quorate.node.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.cql.request.Guardrails;
import io.quorate.cql.request.LargeData;
import io.quorate.environment.Bucket;
import io.quorate.environment.Endpoint;
import io.quorate.environment.TlsMode;
import io.quorate.environment.encrypted.KeySource;
import io.quorate.node.config.ConfigFile.ConfigException;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.sstable.commitlog.SyncMode;
import io.quorate.sstable.compaction.CompactionOptions;
import io.quorate.sstable.row.RowSizes;
import io.quorate.sstable.transfer.TransferSizes;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.assertj.core.api.RecursiveComparisonAssert;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** If this breaks, a misspelled setting is silently replaced by its default. */
class ConfigFileTest {
  private static final String EVERY_KEY =
      """
      cluster_name: orders
      data_directory: store
      listen_address: 0.0.0.0
      broadcast_address: 10.0.0.7
      broadcast_port: 17001
      broadcast_rpc_address: node7.example.org
      internode_port: 7001
      native_transport_port: 9043
      external_transport_port: 9143
      broadcast_rpc_port: 19043
      admin_port: 7081
      datacenter: vienna
      rack: r2
      seeds: [10.0.0.7, 10.0.0.8:7005]
      metadata_voters: 10.0.0.8:7005, 10.0.0.9
      founding_delay: 10s
      metadata_voter_count: 5
      metadata_voter_patience_ms: 1500
      metadata_snapshot_entries: 77
      role: data
      num_tokens: 8
      shards: 3
      commitlog_sync: batch
      commitlog_sync_period_ms: 50
      commitlog_segment_bytes: 8388608
      commitlog_archive_interval: 5s
      commitlog_total_bytes: 67108864
      max_hints_bytes: 3145728
      memtable_bytes: 2097152
      memtable_max_age_ms: 60000
      block_cache_bytes: 4194304
      request_memory_bytes: 8388608
      native_transport_max_frame_bytes: 65536
      max_statement_length: 2000
      native_transport_max_concurrent_connections: 300
      native_transport_startup_timeout_ms: 400
      native_transport_timeout: 3s
      read_request_timeout_ms: 11
      range_request_timeout_ms: 12
      write_request_timeout_ms: 13
      metadata_request_timeout_ms: 14
      slow_query_log_timeout: 2s
      batch_size_warn_bytes: 21
      batch_size_fail_bytes: 22
      unlogged_batch_warn_partitions: 23
      unlogged_batch_fail_partitions: 24
      tombstone_warn_threshold: 0
      tombstone_failure_threshold: 26
      page_size_warn_threshold: 27
      page_size_fail_threshold: 28
      unindexed_scans: warn
      wide_aggregations: fail
      maximum_timestamp_warn_threshold: 1s
      maximum_timestamp_fail_threshold: 2s
      minimum_timestamp_warn_threshold: 3s
      minimum_timestamp_fail_threshold: 1d
      read_consistency_levels_warned: [ONE, local_one]
      read_consistency_levels_disallowed: ALL
      write_consistency_levels_warned: ONE, TWO
      write_consistency_levels_disallowed: [ANY]
      collection_size_warn_threshold: 2KiB
      items_per_collection_warn_threshold: 29
      row_size_warn_threshold: 0B
      partition_size_warn_threshold: 3GiB
      partition_tombstones_warn_threshold: 30
      canary_interval: 250ms
      max_hint_window_ms: 0
      purge_waits_for_hints: false
      change_feed_retention: 10m
      auto_snapshot_ttl: 7s
      repair_interval: 5m
      concurrent_compactors: 3
      compaction_throughput: 7
      compaction_max_space_share: 0.25
      stream_throughput: 9
      backup_directory: /backup
      backup_s3_url: s3://company-backups/quorate/orders/
      backup_s3_endpoint: https://s3.example.com:8333
      backup_s3_region: eu-west-1
      backup_s3_credentials_file: s3-keys
      backup_s3_ca_file: s3-ca.pem
      backup_s3_addressing: virtual
      backup_throughput: 5
      admin_host_names: [node7, DB.example.org]
      replace_node: 10.0.0.5
      replace_accepts_data_loss: true
      node_name: db-7
      leave_out_nodes_after: 5s
      remove_dead_nodes_after: 1h
      tls_certificate_file: node.crt
      tls_key_file: node.key
      tls_ca_file: ca.crt
      tls_client_ca_file: clients.crt
      client_tls: required
      admin_tls: off
      internode_tls: optional
      cluster_secret_file: /run/secret
      allow_anonymous: false
      query_editor: off
      min_password_length: 12
      superuser_password_file: /run/password
      encryption_key_file: /run/keys
      encryption_key_command: none
      auto_compaction: false
      hint_throughput: 5
      trace_probability: 0.5
      stale_read_sample_probability: 0.25
      log_levels: io.quorate.raft=debug, ROOT=WARN
      audit_log: true
      audit_directory: /var/audit
      audit_max_bytes: 8388608
      audit_keyspaces: shop, bank
      audit_roles: ['*']
      """;

  private static NodeConfig parse(String yaml) {
    return ConfigFile.parse(
        "q.yaml", yaml, Path.of("/etc/quorate"), new Machine(512L << 20, 4L << 30, 2));
  }

  static RecursiveComparisonAssert<?> assertThatValues(NodeConfig config) {
    return assertThat(config).usingRecursiveComparison().ignoringFields("source");
  }

  @Test
  void anEmptyFileConfiguresASingleNode() {
    Endpoint self = new Endpoint("127.0.0.1", 7000);
    NodeConfig expected =
        new NodeConfig(
            "quorate",
            Path.of("/etc/quorate/data"),
            "datacenter1",
            "rack1",
            /* isWitness= */ false,
            /* shards= */ 2,
            List.of(self),
            new NodeConfig.Addresses(
                "127.0.0.1",
                /* internodePort= */ 7000,
                /* nativeTransportPort= */ 9042,
                /* externalTransportPort= */ 0,
                /* adminPort= */ 7080,
                "127.0.0.1",
                /* broadcastPort= */ 7000,
                "127.0.0.1",
                /* broadcastRpcPort= */ 9042,
                Set.of("localhost", "127.0.0.1")),
            new NodeConfig.MetadataRing(
                List.of(self),
                /* foundingDelayMillis= */ 2_000,
                /* permitFile= */ null,
                VoterPolicy.DEFAULT,
                /* snapshotEntries= */ 10_000),
            new NodeConfig.Joining(
                /* numTokens= */ 16,
                /* nodeName= */ "",
                /* replaceNode= */ null,
                /* replaceAcceptsDataLoss= */ false),
            OwnershipPolicy.DEFAULT,
            new NodeConfig.CommitLog(
                SyncMode.GROUP,
                /* syncPeriodMillis= */ 1_000,
                /* segmentBytes= */ 32 << 20,
                /* totalBytes= */ 512L << 20,
                /* archiveMillis= */ 0),
            new NodeConfig.Storage(
                /* memtableBytes= */ 128L << 20,
                /* memtableMaxAgeMillis= */ 3_600_000,
                /* blockCacheBytes= */ 512L << 20,
                RowSizes.DEFAULT,
                /* feedRetentionMillis= */ 86_400_000,
                /* autoSnapshotMillis= */ 86_400_000),
            new CompactionOptions(2, 0, 0.8, CompactionOptions.DEFAULT.stepEntries()),
            new RequestLimits(
                (512L << 20) / 6, 16 << 20, 16 << 20, 4_096, 60_000, 15_000, Guardrails.DEFAULT),
            new NodeConfig.RequestTimeouts(
                /* readMillis= */ 5_000,
                /* rangeMillis= */ 10_000,
                /* writeMillis= */ 2_000,
                /* metadataMillis= */ 10_000),
            new NodeConfig.Hints(
                /* windowMillis= */ 10_800_000,
                /* holdsPurge= */ true,
                /* bytesPerSecond= */ 0,
                /* maxBytes= */ 8L << 30),
            new NodeConfig.Repair(
                /* intervalMillis= */ 3_600_000,
                /* streamBytesPerSecond= */ 0,
                TransferSizes.DEFAULT,
                /* hasDefaultGrace= */ true),
            new BackupConfig(Path.of("/etc/quorate/backups"), null, 0),
            SecurityConfig.OPEN,
            new NodeConfig.Monitoring(
                /* slowQueryMillis= */ 500, /* canaryIntervalMillis= */ 10_000),
            Diagnostics.DEFAULT,
            ConfigSource.NONE);
    assertThatValues(parse("")).isEqualTo(expected);
    assertThatValues(parse("# nothing but a comment\n")).isEqualTo(expected);
    assertThatValues(parse("shards:\n")).as("a key without a value").isEqualTo(expected);
  }

  /** A file is stored data too. The list has the keys of the releases 0.1.0 to 0.5.0. */
  @Test
  void eachKeyOfAnEarlierReleaseIsKnown() throws IOException {
    assertThat(Files.readAllLines(Path.of("src/test/resources/released-keys.txt")))
        .filteredOn(key -> !ConfigFile.KEYS.contains(key))
        .containsExactlyInAnyOrderElementsOf(ConfigFile.REMOVED_KEYS)
        .allSatisfy(key -> assertThatValues(parse(key + ": old")).isEqualTo(parse("")));
  }

  @Test
  void aKeyOfTheBucketThatWouldBeIgnoredIsRefused() {
    String bucket = "backup_s3_url: s3://backups\nbackup_s3_endpoint: http://10.0.0.1:8333\n";
    assertThatThrownBy(() -> parse(bucket + "backup_s3_addressing: virtual"))
        .hasMessageContaining("backup_s3_addressing has no effect without a host name");
    assertThatThrownBy(() -> parse(bucket + "backup_s3_ca_file: ca.pem"))
        .hasMessageContaining("backup_s3_ca_file has no effect without TLS");
  }

  @Test
  void everyKeyIsParsed() {
    for (String key : ConfigFile.KEYS) {
      assertThat(EVERY_KEY).contains(key + ": ");
    }
    assertThatValues(parse(EVERY_KEY))
        .isEqualTo(
            new NodeConfig(
                "orders",
                Path.of("/etc/quorate/store"),
                "vienna",
                "r2",
                /* isWitness= */ false,
                /* shards= */ 3,
                List.of(new Endpoint("10.0.0.7", 7001), new Endpoint("10.0.0.8", 7005)),
                new NodeConfig.Addresses(
                    "0.0.0.0",
                    /* internodePort= */ 7001,
                    /* nativeTransportPort= */ 9043,
                    /* externalTransportPort= */ 9143,
                    /* adminPort= */ 7081,
                    "10.0.0.7",
                    /* broadcastPort= */ 17001,
                    "node7.example.org",
                    /* broadcastRpcPort= */ 19043,
                    Set.of("localhost", "0.0.0.0", "10.0.0.7", "node7", "db.example.org")),
                new NodeConfig.MetadataRing(
                    List.of(new Endpoint("10.0.0.8", 7005), new Endpoint("10.0.0.9", 7001)),
                    /* foundingDelayMillis= */ 10_000,
                    /* permitFile= */ null,
                    new VoterPolicy(5, 1_500),
                    /* snapshotEntries= */ 77),
                new NodeConfig.Joining(
                    /* numTokens= */ 8, "db-7", "10.0.0.5", /* replaceAcceptsDataLoss= */ true),
                new OwnershipPolicy(5_000, 3_600_000),
                new NodeConfig.CommitLog(
                    SyncMode.BATCH,
                    /* syncPeriodMillis= */ 50,
                    /* segmentBytes= */ 8 << 20,
                    /* totalBytes= */ 64L << 20,
                    /* archiveMillis= */ 5_000),
                new NodeConfig.Storage(
                    /* memtableBytes= */ 2L << 20,
                    /* memtableMaxAgeMillis= */ 60_000,
                    /* blockCacheBytes= */ 4L << 20,
                    RowSizes.DEFAULT,
                    /* feedRetentionMillis= */ 600_000,
                    /* autoSnapshotMillis= */ 7_000),
                new CompactionOptions(3, 7L << 20, 0.25, CompactionOptions.DEFAULT.stepEntries())
                    .withAutomatic(false),
                new RequestLimits(
                    8 << 20,
                    65_536,
                    2_000,
                    300,
                    400,
                    3_000,
                    new Guardrails(
                        new Guardrails.Threshold(21, 22),
                        new Guardrails.Threshold(23, 24),
                        new Guardrails.Threshold(0, 26),
                        new Guardrails.Threshold(27, 28),
                        Guardrails.Reaction.WARN,
                        Guardrails.Reaction.FAIL,
                        new Guardrails.Timestamps(
                            new Guardrails.Threshold(1_000, 2_000),
                            new Guardrails.Threshold(3_000, 86_400_000)),
                        new Guardrails.Levels(
                            Set.of(ConsistencyLevel.ONE, ConsistencyLevel.LOCAL_ONE),
                            Set.of(ConsistencyLevel.ALL)),
                        new Guardrails.Levels(
                            Set.of(ConsistencyLevel.ONE, ConsistencyLevel.TWO),
                            Set.of(ConsistencyLevel.ANY)),
                        new LargeData.Thresholds(2 << 10, 29, 0, 3L << 30, 30))),
                new NodeConfig.RequestTimeouts(
                    /* readMillis= */ 11,
                    /* rangeMillis= */ 12,
                    /* writeMillis= */ 13,
                    /* metadataMillis= */ 14),
                new NodeConfig.Hints(
                    /* windowMillis= */ 0,
                    /* holdsPurge= */ false,
                    /* bytesPerSecond= */ 5L << 20,
                    /* maxBytes= */ 3L << 20),
                new NodeConfig.Repair(
                    /* intervalMillis= */ 300_000,
                    /* streamBytesPerSecond= */ 9L << 20,
                    TransferSizes.DEFAULT,
                    /* hasDefaultGrace= */ true),
                new BackupConfig(
                    Path.of("/backup"),
                    new Bucket(
                        "company-backups",
                        "quorate/orders",
                        URI.create("https://s3.example.com:8333"),
                        "eu-west-1",
                        Path.of("/etc/quorate/s3-keys"),
                        Path.of("/etc/quorate/s3-ca.pem"),
                        /* isVirtualHosted= */ true),
                    5L << 20),
                new SecurityConfig(
                    new AccessConfig(
                        false,
                        new SecretSource.InFile(Path.of("/run/password")),
                        new AuditSettings(
                            true,
                            Path.of("/var/audit"),
                            8 << 20,
                            Set.of("shop", "bank"),
                            Set.of("*")),
                        AccessConfig.QueryEditor.OFF,
                        12),
                    new TlsConfig(
                        Path.of("/etc/quorate/node.crt"),
                        Path.of("/etc/quorate/node.key"),
                        Path.of("/etc/quorate/ca.crt"),
                        Path.of("/etc/quorate/clients.crt"),
                        new SecretSource.InFile(Path.of("/run/secret")),
                        TlsMode.REQUIRED,
                        TlsMode.OFF,
                        TlsMode.OPTIONAL),
                    new KeySource.InFile(Path.of("/run/keys"))),
                new NodeConfig.Monitoring(
                    /* slowQueryMillis= */ 2_000, /* canaryIntervalMillis= */ 250),
                new Diagnostics(
                    0.5, 0.25, new TreeMap<>(Map.of("io.quorate.raft", "DEBUG", "ROOT", "WARN"))),
                ConfigSource.NONE));
  }

  @Test
  void aMisspeltLevelOfAGuardrailIsRefused() {
    assertRefused(
        "read_consistency_levels_warned: [ONE, LOCAL-ONE]",
        "q.yaml: read_consistency_levels_warned has 'LOCAL-ONE'; allowed are "
            + List.of(ConsistencyLevel.values()));
  }

  @Test
  void encryptionKeysHaveOneSource() {
    assertRefused(
        "encryption_key_file: keys\nencryption_key_command: cat keys",
        "q.yaml: set either encryption_key_file or encryption_key_command, not both");
    assertThat(parse("encryption_key_command: fetch token").toString()).doesNotContain("fetch");
  }

  @Test
  void votersDefaultToTheSeeds() {
    NodeConfig config =
        parse(
            "seeds: [10.0.0.1, 10.0.0.2, 10.0.0.3]\nlisten_address: 10.0.0.2\nallow_anonymous: true");
    assertThat(config.metadataRing().voters()).isEqualTo(config.seeds()).hasSize(3);
    assertThat(config.internode()).isEqualTo(config.seeds().get(1));
  }

  @Test
  void keysSwitchTlsOn() {
    String certificate = "tls_certificate_file: a\ntls_key_file: b\n";
    assertThat(tlsModes(certificate)).isEqualTo("optional optional off");
    assertThat(tlsModes(certificate + "tls_ca_file: c")).isEqualTo("optional optional required");
    assertThat(tlsModes("cluster_secret_file: s")).isEqualTo("off off required");
    assertRefused(
        "tls_key_file: b", "q.yaml: set both tls_certificate_file and tls_key_file, or neither");
    assertRefused(
        "client_tls: required",
        "q.yaml: client_tls is required: set tls_certificate_file and tls_key_file");
    assertThatThrownBy(() -> parse(certificate + "internode_tls: optional"))
        .hasMessageStartingWith("q.yaml: internode_tls is optional: set cluster_secret_file");
  }

  private static String tlsModes(String yaml) {
    TlsConfig tls = parse(yaml).security().tls();
    return tls.clients() + " " + tls.admin() + " " + tls.internode();
  }

  @Test
  void thePortForOtherNodesIsNoWayAroundTheLogin() {
    String exposed = "listen_address: 10.0.0.2\nclient_tls: off\n";
    assertThatThrownBy(() -> parse(exposed))
        .hasMessageContainingAll("get around the login", "cluster_secret_file");
    assertThat(tlsModes(exposed + "cluster_secret_file: s")).endsWith("required");
    for (String way : List.of("internode_tls: off", "allow_anonymous: true", "seeds: none")) {
      assertThat(tlsModes(exposed + way)).endsWith("off");
    }
  }

  @Test
  void aNodeWithoutSeedsIsAlone() {
    NodeConfig config = parse("seeds: none");
    assertThat(config.isAlone()).isTrue();
    assertThat(config.metadataRing().voters()).containsExactly(config.internode());
    assertThat(parse("").isAlone()).as("others may join it").isFalse();
    assertRefused(
        "seeds: none\nreplace_node: 10.0.0.5",
        "q.yaml: 'seeds: none' is for a cluster with a single node: set seeds, or remove role,"
            + " replace_node and metadata_voters");
  }

  @Test
  void aWitnessCannotReplaceANode() {
    assertThat(parse("role: witness").isWitness()).isTrue();
    assertThatThrownBy(() -> parse("role: witness\nreplace_node: 10.0.0.5"))
        .hasMessage("q.yaml: a witness cannot replace a node: remove replace_node");
    assertThatThrownBy(() -> parse("role: arbiter"))
        .hasMessage("q.yaml: role is 'arbiter'; allowed are data, witness");
    assertThatThrownBy(() -> parse("metadata_voter_count: 4"))
        .hasMessage("q.yaml: metadata_voter_count is '4'; allowed are auto, 1, 3, 5, 7");
  }

  @Test
  void anAbsoluteDirectoryIsKept() {
    assertThat(parse("data_directory: /var/lib/quorate").dataDirectory())
        .isEqualTo(Path.of("/var/lib/quorate"));
  }

  @ParameterizedTest
  @CsvSource({
    "cluster_nam, cluster_name",
    "shads, shards",
    "raks, rack",
    "seed, seeds",
    "num_token, num_tokens",
    "admin-port, admin_port",
    "read_request_timeout, read_request_timeout_ms",
    "native_transprot_port, native_transport_port",
    "Data_Directory, data_directory",
  })
  void theNearestKeyIsSuggested(String mistyped, String meant) {
    assertRefused(
        mistyped + ": 1", "q.yaml: unknown key '" + mistyped + "'; did you mean '" + meant + "'?");
  }

  @Test
  void anUnrecognizableKeyGetsTheListOfAllKeys() {
    assertRefused(
        "endpoint_snitch: 1",
        "q.yaml: unknown key 'endpoint_snitch'; known keys are "
            + String.join(", ", ConfigFile.KEYS));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "shards: many | q.yaml: shards is 'many'; a whole number is expected",
        "row_size_warn_threshold: 5 | q.yaml: row_size_warn_threshold is '5'; a size with its unit is expected, such as 512KiB or 100MiB; 0B is none",
        "shards: 1.5 | q.yaml: shards is '1.5'; a whole number is expected",
        "shards: [1] | q.yaml: shards is '[1]'; a whole number is expected",
        "shards: 0 | q.yaml: shards is 0; allowed are 1 to 256",
        "native_transport_port: 70000"
            + "| q.yaml: native_transport_port is 70000; allowed are 1 to 65535",
        "admin_port: -1 | q.yaml: admin_port is -1; allowed are 1 to 65535",
        "shards: 99999999999999999999"
            + "| q.yaml: shards is 99999999999999999999; allowed are 1 to 256",
        "memtable_bytes: 1 | q.yaml: memtable_bytes is 1; allowed are 1048576 or more",
        "rack: [a, b] | q.yaml: rack must be a text",
        "cluster_name: {a: b} | q.yaml: cluster_name must be a text",
        "cluster_name: '' | q.yaml: cluster_name must be a text",
        "cluster_name: \"a\\nb\" | q.yaml: cluster_name must be one line of printable text",
        "data_directory: \"a\\0b\" | q.yaml: data_directory must be one line of printable text",
        "commitlog_sync: never"
            + "| q.yaml: commitlog_sync is 'never'; allowed are group, batch, periodic",
        "seeds: [] | q.yaml: seeds is empty",
        "seeds: ['10.0.0.1:port'] | q.yaml: seeds: '10.0.0.1:port' is not an address of the form"
            + " host:port",
        "seeds: ['10.0.0.1:99999'] | q.yaml: seeds: port 99999 is outside 0..65535",
        "listen_address: 0.0.0.0"
            + "| q.yaml: broadcast_address must be set when listen_address is 0.0.0.0",
        "broadcast_rpc_address: '::'"
            + "| q.yaml: broadcast_rpc_address is ::, to which no client can connect; set it to the"
            + " address of this node",
        "external_transport_port: 9042"
            + "| q.yaml: external_transport_port must differ from native_transport_port",
        "{external_transport_port: 9142, broadcast_address: db}"
            + "| q.yaml: with external_transport_port, drivers learn the broadcast_address, so set it"
            + " to an IP address instead of db",
        "just a text | q.yaml: expected lines of 'key: value'",
        "- a | q.yaml: expected lines of 'key: value'",
      })
  void anInvalidValueIsNamed(String yaml, String message) {
    assertRefused(yaml, message);
  }

  @Test
  void aNameThatIsTooLongIsRefused() {
    assertRefused(
        "cluster_name: " + "x".repeat(256),
        "q.yaml: cluster_name is 256 bytes long; at most 255 are allowed");
    assertThat(parse("cluster_name: " + "x".repeat(255)).clusterName()).hasSize(255);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "rack: [a | line 1",
        "'rack: a\n  b: c: d' | line 2",
        "'rack: a\n\tshards: 1' | line 2",
        "'rack: a\nrack: b' | line 2",
        "'%' | line 1",
        "'rack: *a' | line 1",
        "'rack: a\n---\nrack: b' | line 2",
      })
  void invalidYamlIsReportedWithItsLine(String yaml, String where) {
    assertThatThrownBy(() -> parse(yaml))
        .isInstanceOf(ConfigException.class)
        .hasMessageStartingWith("q.yaml: not YAML: ")
        .hasMessageContaining(where)
        .satisfies(e -> assertThat(e.getMessage()).hasLineCount(1));
  }

  private static void assertRefused(String yaml, String message) {
    assertThatThrownBy(() -> parse(yaml)).isInstanceOf(ConfigException.class).hasMessage(message);
  }

  @Test
  void aValueThatItsAuthorCannotHaveMeantIsRefused() {
    Map.of(
            "cluster_name:",
            "cluster_name has no value",
            "datacenter: # fill in",
            "datacenter has no value",
            "data_directory: ~/rows",
            "data_directory begins with ~",
            "backup_directory: $HOME/backups",
            "backup_directory begins with $",
            "seeds: " + "[".repeat(50_000),
            "nested too deeply at line 1")
        .forEach((yaml, message) ->
            assertThatThrownBy(() ->
                    ConfigFile.parse(
                        "test", yaml, Path.of("/"), new Machine(1L << 30, 4L << 30, 2)))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining(message));
  }
}
