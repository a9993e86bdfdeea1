package io.quorate.node.config;

import io.quorate.cql.request.Guardrails;
import io.quorate.cql.request.LargeData;
import io.quorate.cql.system.ClientAddresses;
import io.quorate.environment.Endpoint;
import io.quorate.environment.FileSystem;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.sstable.commitlog.SyncMode;
import io.quorate.sstable.compaction.CompactionOptions;
import io.quorate.sstable.compaction.StrongCompression;
import io.quorate.sstable.row.RowSizes;
import io.quorate.sstable.transfer.TransferSizes;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;

/**
 * Parses {@code quorate.yaml}. Every key has a default. Unknown keys and invalid values are errors,
 * whose messages name the file, the key and the allowed values.
 */
public final class ConfigFile {
  /**
   * All keys: those that the parser asks for. {@code docs/guide/configure.md} documents their
   * types, defaults and use.
   */
  public static final Set<String> KEYS = keys();

  /** The keys of earlier releases that a file may still have. They have no effect. */
  static final Set<String> REMOVED_KEYS = Set.of("founding_permit_file");

  /** An empty value of these keys would silently give a default that is hard to change later. */
  private static final Set<String> LASTING_KEYS =
      Set.of(
          "cluster_name",
          "datacenter",
          "rack",
          "role",
          "seeds",
          "data_directory",
          "backup_directory",
          "backup_s3_url");

  /** Takes the place of the file name in the messages about a change at run time. */
  private static final String INVALID = "invalid setting";

  private static final long MAX_CANARY_INTERVAL_MILLIS = 60_000;

  private final ConfigValues values;

  private ConfigFile(ConfigValues values) {
    this.values = values;
  }

  private static Set<String> keys() {
    NodeConfig usual = parse("", Map.of(), Path.of(""), new Machine(1L << 30, 4L << 30, 1));
    return Collections.unmodifiableSet(new TreeSet<>(usual.source().keys()));
  }

  /**
   * @param source name of the file, for messages
   * @param directory base of relative paths in the file
   * @param machine decides some defaults
   * @throws ConfigException with a message of one line
   */
  public static NodeConfig parse(String source, String yaml, Path directory, Machine machine) {
    return parse(source, load(source, yaml), directory, machine);
  }

  private static NodeConfig parse(
      String source, Map<String, Object> given, Path directory, Machine machine) {
    ConfigValues values = new ConfigValues(source, given, directory, machine.variables());
    ConfigSource again =
        new ConfigSource(
            given,
            values.defaults(),
            machine,
            changed -> parse(INVALID, changed, directory, machine));
    return new ConfigFile(values).read(machine, again);
  }

  /**
   * Parses the value of one key. Lists are refused: deeply nested ones would overflow the stack.
   */
  static Object value(String key, String text) {
    boolean isPlain =
        text.chars().noneMatch(c -> Character.isISOControl(c) || c == '[' || c == '{');
    Object value = isPlain ? load(INVALID, key + ": " + text).get(key) : null;
    if (value == null) {
      throw new ConfigException(INVALID + ": " + key + " needs a single value, in one line");
    }
    return value;
  }

  private static Map<String, Object> load(String source, String yaml) {
    Object root;
    try {
      root = YamlText.load(yaml);
    } catch (YamlEngineException e) {
      throw new ConfigException(source + ": not YAML: " + describe(e));
    }
    Map<String, Object> values = new LinkedHashMap<>();
    if (root == null) {
      return values;
    }
    if (!(root instanceof Map<?, ?> map)) {
      throw new ConfigException(source + ": expected lines of 'key: value'");
    }
    map.forEach((key, value) -> {
      String name = String.valueOf(key);
      if (REMOVED_KEYS.contains(name)) {
        return;
      } else if (!KEYS.contains(name)) {
        throw new ConfigException(source + ": unknown key '" + name + "'" + suggestion(name, KEYS));
      }
      if (value != null) {
        values.put(name, value);
      } else if (SecurityConfig.KEYS.contains(name) || LASTING_KEYS.contains(name)) {
        throw new ConfigException(source + ": " + name + " has no value: set one, or remove it");
      }
    });
    return values;
  }

  /**
   * Returns the parser's error in one line with the line number. The original message quotes the
   * file over several lines.
   */
  private static String describe(YamlEngineException failure) {
    String what = String.valueOf(failure.getMessage());
    String where = "";
    if (failure instanceof MarkedYamlEngineException marked) {
      what = String.valueOf(marked.getProblem());
      where = marked.getProblemMark().map(mark -> " at line " + (mark.getLine() + 1)).orElse("");
    }
    return what.lines().findFirst().orElse("") + where;
  }

  /** Suggests the most similar key if the difference may be a typo. */
  private static String suggestion(String name, Set<String> known) {
    String nearest = Spelling.nearest(name, known);
    return nearest == null
        ? "; known keys are " + String.join(", ", known)
        : "; did you mean '" + nearest + "'?";
  }

  private NodeConfig read(Machine machine, ConfigSource again) {
    int shards = (int) values.number("shards", machine.shards(), 1, Machine.MAX_THREADS);
    long memtableBytes =
        values.number("memtable_bytes", machine.memtableBytes(), 1 << 20, Long.MAX_VALUE);
    String listen = values.name("listen_address", "127.0.0.1");
    String broadcast = values.name("broadcast_address", listen);
    if (isAnyAddress(broadcast)) {
      throw values.error("broadcast_address must be set when listen_address is " + listen);
    }
    String broadcastRpc = values.name("broadcast_rpc_address", broadcast);
    if (isAnyAddress(broadcastRpc)) {
      throw values.error(
          "broadcast_rpc_address is "
              + broadcastRpc
              + ", to which no client can connect; set it to the address of this node");
    }
    int clientPort = (int) values.number("native_transport_port", 9042, 1, 65_535);
    int externalPort = externalPort(clientPort, broadcast);
    int internodePort = (int) values.number("internode_port", Endpoint.INTERNODE_PORT, 1, 65_535);
    int broadcastPort = (int) values.number("broadcast_port", internodePort, 1, 65_535);
    List<Endpoint> self = List.of(new Endpoint(broadcast, broadcastPort));
    boolean isAlone = "none".equals(values.get("seeds"));
    List<Endpoint> seeds = isAlone ? List.of() : endpoints("seeds", internodePort, self);
    boolean isWitness = values.oneOf("role", "data", "witness").equals("witness");
    String replaced = replaced();
    if (isWitness && replaced != null) {
      throw values.error("a witness cannot replace a node: remove replace_node");
    }
    if (isAlone && (isWitness || replaced != null || values.has("metadata_voters"))) {
      throw values.error(
          "'seeds: none' is for a cluster with a single node: set seeds, or remove role,"
              + " replace_node and metadata_voters");
    }
    Path data = values.path("data_directory", "data");
    return new NodeConfig(
        values.name("cluster_name", NodeConfig.DEFAULT_CLUSTER_NAME),
        data,
        values.name("datacenter", "datacenter1"),
        values.name("rack", "rack1"),
        isWitness,
        shards,
        seeds,
        new NodeConfig.Addresses(
            listen,
            internodePort,
            clientPort,
            externalPort,
            (int) values.number("admin_port", 7080, 1, 65_535),
            broadcast,
            broadcastPort,
            broadcastRpc,
            (int)
                values.number(
                    "broadcast_rpc_port", externalPort == 0 ? clientPort : externalPort, 1, 65_535),
            adminHostNames(listen, broadcast)),
        new NodeConfig.MetadataRing(
            endpoints("metadata_voters", internodePort, isAlone ? self : seeds),
            values.duration("founding_delay", "2s"),
            machine.isServer() ? data.resolve("new-cluster") : null,
            voterPolicy(),
            (int) values.number("metadata_snapshot_entries", 10_000, 10, 1_000_000)),
        new NodeConfig.Joining(
            (int) values.number("num_tokens", 16, 1, 1024),
            nodeName(),
            replaced,
            values.flag("replace_accepts_data_loss", false)),
        ownershipPolicy(),
        new NodeConfig.CommitLog(
            sync(),
            values.number("commitlog_sync_period_ms", 1_000, 1, 600_000),
            segmentBytes(),
            commitLogBytes(machine.commitLogBytes(memtableBytes)),
            archiveMillis()),
        new NodeConfig.Storage(
            memtableBytes,
            values.number("memtable_max_age_ms", 3_600_000, 1_000, 604_800_000),
            values.number("block_cache_bytes", machine.blockCacheBytes(), 1 << 20, Long.MAX_VALUE),
            RowSizes.DEFAULT,
            feedRetention(),
            values.duration("auto_snapshot_ttl", "24h")),
        compaction(machine),
        requestLimits(machine.requestLimits(shards)),
        requestTimeouts(),
        new NodeConfig.Hints(
            values.number("max_hint_window_ms", 3 * 3_600_000L, 0, Long.MAX_VALUE),
            values.flag("purge_waits_for_hints", true),
            values.number("hint_throughput", 0, 0, 1 << 30) << 20,
            values.number("max_hints_bytes", machine.hintBytes(), 1 << 20, Long.MAX_VALUE)),
        new NodeConfig.Repair(
            repairInterval(),
            values.number("stream_throughput", 0, 0, 1 << 30) << 20,
            TransferSizes.DEFAULT,
            /* hasDefaultGrace= */ true),
        BackupConfig.read(values),
        SecurityConfig.read(values, listen),
        new NodeConfig.Monitoring(
            values.duration("slow_query_log_timeout", "500ms"), canaryInterval()),
        Diagnostics.read(values),
        again);
  }

  /** Returns whether an address stands for all addresses of a machine. */
  private static boolean isAnyAddress(String address) {
    return address.equals("0.0.0.0") || address.equals("::");
  }

  private NodeConfig.RequestTimeouts requestTimeouts() {
    return new NodeConfig.RequestTimeouts(
        values.number("read_request_timeout_ms", 5_000, 10, 3_600_000),
        values.number("range_request_timeout_ms", 10_000, 10, 3_600_000),
        values.number("write_request_timeout_ms", 2_000, 10, 3_600_000),
        values.number("metadata_request_timeout_ms", 10_000, 10, 3_600_000));
  }

  private RequestLimits requestLimits(RequestLimits usual) {
    return new RequestLimits(
        values.number("request_memory_bytes", usual.memoryBytes(), 1 << 20, Long.MAX_VALUE),
        (int)
            values.number(
                "native_transport_max_frame_bytes", usual.maxFrameBytes(), 1 << 10, 256 << 20),
        (int) values.number("max_statement_length", usual.maxStatementLength(), 1 << 10, 256 << 20),
        (int)
            values.number(
                "native_transport_max_concurrent_connections",
                usual.maxConnections(),
                1,
                1_000_000),
        values.number("native_transport_startup_timeout_ms", usual.startupMillis(), 10, 3_600_000),
        values.duration("native_transport_timeout", usual.queueMillis() + "ms"),
        guardrails(usual.guardrails()));
  }

  private Guardrails guardrails(Guardrails usual) {
    return new Guardrails(
        threshold("batch_size_warn_bytes", "batch_size_fail_bytes", usual.batchBytes()),
        threshold(
            "unlogged_batch_warn_partitions",
            "unlogged_batch_fail_partitions",
            usual.unloggedBatchPartitions()),
        threshold("tombstone_warn_threshold", "tombstone_failure_threshold", usual.tombstones()),
        threshold("page_size_warn_threshold", "page_size_fail_threshold", usual.pageSize()),
        values.choice("unindexed_scans", usual.unindexedScans()),
        values.choice("wide_aggregations", usual.wideAggregations()),
        new Guardrails.Timestamps(
            distance("maximum_timestamp", usual.timestamps().ahead()),
            distance("minimum_timestamp", usual.timestamps().behind())),
        levels("read_consistency_levels"),
        levels("write_consistency_levels"),
        storedData(usual.storedData()));
  }

  private Guardrails.Levels levels(String guardrail) {
    return new Guardrails.Levels(
        values.constants(guardrail + "_warned", ConsistencyLevel.class),
        values.constants(guardrail + "_disallowed", ConsistencyLevel.class));
  }

  private Guardrails.Threshold distance(String guardrail, Guardrails.Threshold usual) {
    return new Guardrails.Threshold(
        values.duration(guardrail + "_warn_threshold", hoursOrDays(usual.warn())),
        values.duration(guardrail + "_fail_threshold", hoursOrDays(usual.fail())));
  }

  private static String hoursOrDays(long millis) {
    long hours = TimeUnit.MILLISECONDS.toHours(millis);
    return hours < 24 ? hours + "h" : hours / 24 + "d";
  }

  private LargeData.Thresholds storedData(LargeData.Thresholds usual) {
    return new LargeData.Thresholds(
        values.size("collection_size_warn_threshold", usual.collectionBytes()),
        values.number(
            "items_per_collection_warn_threshold", usual.collectionItems(), 0, Long.MAX_VALUE),
        values.size("row_size_warn_threshold", usual.rowBytes()),
        values.size("partition_size_warn_threshold", usual.partitionBytes()),
        values.number(
            "partition_tombstones_warn_threshold", usual.partitionTombstones(), 0, Long.MAX_VALUE));
  }

  private Guardrails.Threshold threshold(
      String warnKey, String failKey, Guardrails.Threshold usual) {
    return new Guardrails.Threshold(
        values.number(warnKey, usual.warn(), 0, Long.MAX_VALUE),
        values.number(failKey, usual.fail(), 0, Long.MAX_VALUE));
  }

  /** Returns the accepted host names in lower case. */
  private Set<String> adminHostNames(String listen, String broadcast) {
    Set<String> names = new TreeSet<>(List.of("localhost"));
    names.add(listen.toLowerCase(Locale.ROOT));
    names.add(broadcast.toLowerCase(Locale.ROOT));
    values.noteDefault("admin_host_names", List.of());
    Object value = values.get("admin_host_names");
    List<?> given = value instanceof List<?> list ? list : List.of();
    if (value != null && !(value instanceof List)) {
      given = List.of(String.valueOf(value).split(","));
    }
    for (Object name : given) {
      String text = String.valueOf(name).strip().toLowerCase(Locale.ROOT);
      if (!text.matches("[a-z0-9_]([a-z0-9_.-]{0,252}[a-z0-9_])?")) {
        throw values.error("admin_host_names: '" + name + "' is not the name of a host");
      }
      names.add(text);
    }
    return Collections.unmodifiableSet(names);
  }

  private VoterPolicy voterPolicy() {
    String count = values.oneOf("metadata_voter_count", "auto", "1", "3", "5", "7");
    long graceMillis =
        values.number(
            "metadata_voter_patience_ms", VoterPolicy.DEFAULT.graceMillis(), 1_000, 604_800_000);
    return new VoterPolicy(count.equals("auto") ? 0 : Integer.parseInt(count), graceMillis);
  }

  private @Nullable String replaced() {
    String replaced = values.text("replace_node", "none");
    return replaced.equals("none") ? null : replaced;
  }

  private int externalPort(int clientPort, String broadcast) {
    int port = (int) values.number("external_transport_port", 0, 0, 65_535);
    if (port == clientPort) {
      throw values.error("external_transport_port must differ from native_transport_port");
    }
    if (port != 0 && !ClientAddresses.isIpAddress(broadcast)) {
      throw values.error(
          "with external_transport_port, drivers learn the broadcast_address, so set it to an IP"
              + " address instead of "
              + broadcast);
    }
    return port;
  }

  private String nodeName() {
    String name = values.name("node_name", "none");
    return name.equals("none") ? "" : name;
  }

  private OwnershipPolicy ownershipPolicy() {
    long leaveOutMillis = values.duration("leave_out_nodes_after", "30s");
    long removeMillis = values.duration("remove_dead_nodes_after", "0s");
    if (leaveOutMillis < 1_000) {
      throw values.error("leave_out_nodes_after must be at least 1s");
    }
    if (removeMillis != 0 && removeMillis < leaveOutMillis) {
      throw values.error("remove_dead_nodes_after must be 0s, or at least leave_out_nodes_after");
    }
    return new OwnershipPolicy(leaveOutMillis, removeMillis);
  }

  private int segmentBytes() {
    int bytes = (int) values.number("commitlog_segment_bytes", 32 << 20, 1 << 20, 1 << 30);
    if (bytes % FileSystem.BLOCK_BYTES != 0) {
      throw values.error("commitlog_segment_bytes must be a multiple of " + FileSystem.BLOCK_BYTES);
    }
    return bytes;
  }

  private long commitLogBytes(long usual) {
    long least = 2L * segmentBytes();
    return values.number("commitlog_total_bytes", Math.max(usual, least), least, 1L << 40);
  }

  private CompactionOptions compaction(Machine machine) {
    return new CompactionOptions(
        (int) values.number("concurrent_compactors", machine.compactors(), 1, Machine.MAX_THREADS),
        values.number("compaction_throughput", 0, 0, 1 << 30) << 20,
        values.share("compaction_max_space_share", CompactionOptions.DEFAULT.maxSpaceShare()),
        CompactionOptions.DEFAULT.stepEntries(),
        values.flag("auto_compaction", true),
        StrongCompression.DEFAULT);
  }

  private SyncMode sync() {
    String value = values.text("commitlog_sync", "group");
    SyncMode mode = SyncMode.named(value);
    if (mode == null || mode == SyncMode.DEFAULT) {
      throw values.error("commitlog_sync is '" + value + "'; allowed are group, batch, periodic");
    }
    return mode;
  }

  /** Returns the interval. With a longer one, canaries would find faults too late. */
  private long canaryInterval() {
    long millis = values.duration("canary_interval", "10s");
    if (millis > MAX_CANARY_INTERVAL_MILLIS) {
      throw values.error("canary_interval must be at most 1m; 0s switches canaries off");
    }
    return millis;
  }

  private long feedRetention() {
    long millis = values.duration("change_feed_retention", "24h");
    if (millis < TimeUnit.MINUTES.toMillis(5) || millis > TimeUnit.DAYS.toMillis(365)) {
      throw values.error("change_feed_retention must be at least 5m, and at most 365d");
    }
    return millis;
  }

  private long repairInterval() {
    long millis = values.duration("repair_interval", "60m");
    if (millis < 60_000 || millis > TimeUnit.HOURS.toMillis(720)) {
      throw values.error("repair_interval must be at least 1m, and at most 720h");
    }
    return millis;
  }

  private List<Endpoint> endpoints(String key, int port, List<Endpoint> otherwise) {
    values.noteDefault(key, otherwise);
    Object value = values.get(key);
    if (value == null) {
      return otherwise;
    }
    List<?> texts =
        value instanceof List<?> list ? list : List.of(String.valueOf(value).split(","));
    List<Endpoint> endpoints = new ArrayList<>();
    for (Object text : texts) {
      try {
        endpoints.add(Endpoint.parse(String.valueOf(text), port));
      } catch (IllegalArgumentException e) {
        throw values.error(key + ": " + e.getMessage());
      }
    }
    if (endpoints.isEmpty()) {
      throw values.error(key + " is empty");
    }
    return List.copyOf(endpoints);
  }

  /** An invalid configuration. The message is one line for the operator. */
  public static final class ConfigException extends RuntimeException {
    private static final long serialVersionUID = 1;

    public ConfigException(String message) {
      super(message);
    }
  }

  private long archiveMillis() {
    long millis = values.duration("commitlog_archive_interval", "0s");
    if (millis != 0 && (millis < 100 || millis > 60_000)) {
      throw values.error(
          "commitlog_archive_interval must be from 100ms to 1m; 0s switches the archive off");
    }
    return millis;
  }
}
