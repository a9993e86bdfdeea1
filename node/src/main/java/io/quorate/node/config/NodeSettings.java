package io.quorate.node.config;

import io.quorate.cql.system.SettingsTable.Setting;
import io.quorate.environment.Clock;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.settings.ClusterSettings;
import io.quorate.node.config.ConfigFile.ConfigException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The configuration of a running node. Some keys of {@code quorate.yaml} can change at run time.
 * The value of such a key comes from the first of these origins that has one:
 *
 * <pre>
 * local     set for this node only, until it restarts. Needs no metadata ring
 * cluster   set for all nodes, in the metadata ({@link ClusterSettings})
 * file      quorate.yaml, as it was at the start of the node
 * default
 * </pre>
 *
 * <p>A change for the cluster ends the local value of its key. So the newest command counts, and a
 * local value from an incident does not hide later changes.
 *
 * <p>To make a key changeable, add it to {@link #CHANGEABLE}. Its users have to read it from {@link
 * #current}, or {@link #follow} it.
 *
 * <p>Safe for concurrent use. Reading takes no lock.
 */
public final class NodeSettings {
  private static final Logger log = LoggerFactory.getLogger(NodeSettings.class);

  /** The keys that can change at run time, in the order in which they are listed. */
  static final List<String> CHANGEABLE =
      List.of(
          "auto_compaction",
          "compaction_throughput",
          "concurrent_compactors",
          "compaction_max_space_share",
          "stream_throughput",
          "hint_throughput",
          "backup_throughput",
          "max_hint_window_ms",
          "purge_waits_for_hints",
          "repair_interval",
          "change_feed_retention",
          "auto_snapshot_ttl",
          "commitlog_archive_interval",
          "leave_out_nodes_after",
          "remove_dead_nodes_after",
          "native_transport_max_concurrent_connections",
          "native_transport_startup_timeout_ms",
          "native_transport_timeout",
          "read_request_timeout_ms",
          "range_request_timeout_ms",
          "write_request_timeout_ms",
          "metadata_request_timeout_ms",
          "batch_size_warn_bytes",
          "batch_size_fail_bytes",
          "unlogged_batch_warn_partitions",
          "unlogged_batch_fail_partitions",
          "tombstone_warn_threshold",
          "tombstone_failure_threshold",
          "page_size_warn_threshold",
          "page_size_fail_threshold",
          "unindexed_scans",
          "wide_aggregations",
          "maximum_timestamp_warn_threshold",
          "maximum_timestamp_fail_threshold",
          "minimum_timestamp_warn_threshold",
          "minimum_timestamp_fail_threshold",
          "read_consistency_levels_warned",
          "read_consistency_levels_disallowed",
          "write_consistency_levels_warned",
          "write_consistency_levels_disallowed",
          "partition_size_warn_threshold",
          "partition_tombstones_warn_threshold",
          "row_size_warn_threshold",
          "collection_size_warn_threshold",
          "items_per_collection_warn_threshold",
          "min_password_length",
          "slow_query_log_timeout",
          "trace_probability",
          "stale_read_sample_probability",
          "log_levels");

  private final Clock clock;
  private final NodeConfig configured;
  private final List<Consumer<NodeConfig>> followers = new ArrayList<>();
  private final Map<String, String> local = new TreeMap<>();
  private ClusterSettings cluster = ClusterSettings.NONE;

  /** The local values, and the values of the cluster that this node can use. */
  private Map<String, String> changes = Map.of();

  /** The time by which the writes have ended that began with earlier timeouts. */
  private long earlierWritesEndNanos;

  private volatile NodeConfig current;

  /**
   * @param configured the configuration with which the node has started
   */
  public NodeSettings(Clock clock, NodeConfig configured) {
    this.clock = clock;
    this.configured = configured;
    this.current = configured;
    this.earlierWritesEndNanos = clock.nanos();
  }

  /** Returns the configuration with all changes. */
  public NodeConfig current() {
    return current;
  }

  /**
   * Passes on a part of the configuration: now, and after each change of any setting.
   *
   * @param follower called on any thread; must not block
   */
  public synchronized <T> void follow(Function<NodeConfig, T> part, Consumer<T> follower) {
    followers.add(config -> follower.accept(part.apply(config)));
    followers.getLast().accept(current);
  }

  /** Returns a part of the configuration that is computed once for each change. */
  public <T> Supplier<T> derived(Function<NodeConfig, T> part) {
    AtomicReference<T> value = new AtomicReference<>(part.apply(current));
    follow(part, value::set);
    return () -> Objects.requireNonNull(value.get());
  }

  /**
   * Returns the time within which all writes in progress end, also those that began with a longer
   * timeout. A refused write is planned again, and each of the two attempts can take the timeout.
   */
  public synchronized long writeEndNanos() {
    long ofNewWrites = 2 * TimeUnit.MILLISECONDS.toNanos(current.timeouts().writeMillis());
    return Math.max(ofNewWrites, earlierWritesEndNanos - clock.nanos());
  }

  /** Returns all settings that can change. */
  public List<Setting> all() {
    return describe(CHANGEABLE);
  }

  /** Returns all keys of {@code quorate.yaml}, including those that need a restart. */
  public List<Setting> allKeys() {
    return describe(ConfigFile.KEYS);
  }

  private synchronized List<Setting> describe(Collection<String> keys) {
    List<Setting> all = new ArrayList<>();
    for (String key : keys) {
      String inFile = configured.source().shown(key);
      ClusterSettings.Value shared = cluster.values().get(key);
      if (inFile != null) {
        all.add(
            new Setting(
                key,
                changes.getOrDefault(key, inFile),
                origin(key),
                inFile,
                shared == null ? null : shared.text()));
      }
    }
    return all;
  }

  private String origin(String key) {
    if (changes.containsKey(key)) {
      return local.containsKey(key) ? "local" : "cluster";
    }
    return configured.source().isInFile(key) ? "file" : "default";
  }

  /**
   * Refuses a key that cannot change at run time.
   *
   * @throws IllegalArgumentException with a message for the operator
   */
  public static void checkKey(String key) {
    if (CHANGEABLE.contains(key)) {
      return;
    }
    if (ConfigFile.KEYS.contains(key)) {
      throw new IllegalArgumentException(
          key + " cannot change at run time: edit quorate.yaml and restart the node");
    }
    String nearest = Spelling.nearest(key, ConfigFile.KEYS);
    throw new IllegalArgumentException(
        "there is no setting '"
            + key
            + (nearest == null
                ? "'; see 'nodetool settings list'"
                : "'; did you mean '" + nearest + "'?"));
  }

  /**
   * Validates a new value.
   *
   * @return the text to store
   * @throws IllegalArgumentException with a message for the operator
   */
  public synchronized String checked(String key, String text) {
    checkKey(key);
    String stored = key.equals("log_levels") ? LogLevels.withFullNames(text) : text.strip();
    if (stored.length() > ClusterSettings.MAX_LENGTH) {
      throw new IllegalArgumentException(
          "a setting can have at most " + ClusterSettings.MAX_LENGTH + " characters");
    }
    String problem = problem(changes, key, stored);
    if (problem != null) {
      throw new IllegalArgumentException(problem);
    }
    return stored;
  }

  /**
   * Returns the configuration that this node would have after a change.
   *
   * @param text null to reset the setting
   */
  public synchronized NodeConfig after(String key, @Nullable String text, boolean isLocal) {
    Map<String, String> next = new TreeMap<>(changes);
    ClusterSettings.Value shared = cluster.values().get(key);
    if (text != null) {
      next.put(key, checked(key, text));
    } else if (isLocal && shared != null) {
      next.put(key, shared.text());
    } else {
      next.remove(key);
    }
    return configured.source().with(usable(next));
  }

  /** Returns the reason why a value is invalid together with others; null if it is valid. */
  private @Nullable String problem(Map<String, String> others, String key, String text) {
    if (!CHANGEABLE.contains(key)) {
      return "it cannot change at run time here";
    }
    Map<String, String> all = new TreeMap<>(others);
    all.put(key, text);
    try {
      configured.source().with(all);
      return null;
    } catch (ConfigException e) {
      return String.valueOf(e.getMessage());
    }
  }

  /**
   * Sets a value for this node only, until it restarts.
   *
   * @param text null to end the local value
   * @throws IllegalArgumentException with a message for the operator
   */
  public synchronized void setLocally(String key, @Nullable String text) {
    if (text == null) {
      checkKey(key);
      local.remove(key);
    } else {
      local.put(key, checked(key, text));
    }
    update();
  }

  /** Follows the settings of the cluster. */
  public synchronized void metadataChanged(ClusterMetadata metadata) {
    ClusterSettings newer = metadata.settings();
    if (!newer.equals(cluster)) {
      local
          .keySet()
          .removeIf(key -> !Objects.equals(newer.values().get(key), cluster.values().get(key)));
      cluster = newer;
      update();
    }
  }

  private void update() {
    Map<String, String> wanted = new TreeMap<>();
    cluster.configured().forEach((key, value) -> wanted.put(key, value.text()));
    wanted.putAll(local);
    Map<String, String> usable = usable(wanted);
    Map<String, String> before = changes;
    changes = usable;
    for (Setting setting : all()) {
      if (!Objects.equals(before.get(setting.name()), usable.get(setting.name()))) {
        log.info("{} is now {} ({})", setting.name(), setting.value(), setting.origin());
      }
    }
    earlierWritesEndNanos = clock.nanos() + writeEndNanos();
    current = usable.isEmpty() ? configured : configured.source().with(usable);
    followers.forEach(follower -> follower.accept(current));
  }

  /**
   * Returns the values that this node can use. A node of another release may have accepted a key or
   * a value that this one does not know.
   */
  private Map<String, String> usable(Map<String, String> wanted) {
    Map<String, String> usable = new TreeMap<>();
    Map<String, String> rest = new TreeMap<>();
    wanted.forEach(
        (key, text) -> (problem(usable, key, text) == null ? usable : rest).put(key, text));
    // A value may be valid only together with that of a later key.
    rest.forEach((key, text) -> {
      String problem = problem(usable, key, text);
      if (problem == null) {
        usable.put(key, text);
      } else {
        log.warn("ignoring the setting {}: {}. Give it a valid value", key, problem);
      }
    });
    return usable;
  }
}
