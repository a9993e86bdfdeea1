package io.quorate.kafka;

import static org.apache.kafka.common.config.ConfigDef.Importance.HIGH;
import static org.apache.kafka.common.config.ConfigDef.Importance.LOW;
import static org.apache.kafka.common.config.ConfigDef.Importance.MEDIUM;
import static org.apache.kafka.common.config.ConfigDef.NO_DEFAULT_VALUE;
import static org.apache.kafka.common.config.ConfigDef.Type.BOOLEAN;
import static org.apache.kafka.common.config.ConfigDef.Type.INT;
import static org.apache.kafka.common.config.ConfigDef.Type.LIST;
import static org.apache.kafka.common.config.ConfigDef.Type.LONG;
import static org.apache.kafka.common.config.ConfigDef.Type.STRING;

import io.quorate.client.ChangeFeed;
import io.quorate.client.Session;
import io.quorate.client.SessionBuilder;
import io.quorate.protocol.types.Identifiers;
import java.nio.file.Path;
import java.security.NoSuchAlgorithmException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.Range;
import org.apache.kafka.common.config.ConfigDef.ValidString;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.connect.errors.ConnectException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The configuration of a task. Immutable. */
final class ConnectorSettings {
  private static final Logger LOG = LoggerFactory.getLogger(ConnectorSettings.class);

  static final String TASK_INDEX = "quorate.task.index";
  static final String TASK_COUNT = "quorate.task.count";

  private static final String CONTACT_POINTS = "quorate.contact.points";
  private static final String TABLES = "quorate.tables";
  private static final String KEYS_TABLE = "quorate.keys.table";
  private static final String DATACENTER = "quorate.datacenter";
  private static final String USERNAME = "quorate.username";
  private static final String PASSWORD = "quorate.password";
  private static final String TLS = "quorate.tls";
  private static final String CA_FILE = "quorate.tls.ca.file";
  private static final String TOPIC_PREFIX = "quorate.topic.prefix";
  private static final String START = "quorate.start";
  private static final String PAGE_SIZE = "quorate.page.size";
  private static final String HEARTBEAT = "quorate.heartbeat.ms";
  private static final String MAX_PAUSE = "quorate.poll.max.ms";
  private static final String FORMAT = "quorate.format";
  private static final String ENVELOPE = "quorate.envelope";
  private static final String EXPIRY = "quorate.expiry";
  private static final String EXPIRY_CHECK = "quorate.expiry.check.ms";

  /** The name of a table follows each of these two. */
  private static final String COLUMNS = "quorate.columns.";

  static final String GENERATION = "quorate.generation.";

  static final String NESTED = "nested";
  private static final String NONE = "none";

  private final Map<String, String> properties;
  private final AbstractConfig config;

  ConnectorSettings(Map<String, String> properties) {
    this.properties = properties;
    this.config = new AbstractConfig(definition(), properties, false);
  }

  static ConfigDef definition() {
    return new ConfigDef()
        .define(CONTACT_POINTS, LIST, HIGH, "Some nodes, as host or host:port.")
        .define(
            TABLES,
            LIST,
            NO_DEFAULT_VALUE,
            ConnectorSettings::checkTables,
            HIGH,
            "The tables, as keyspace.table. Each needs the option cdc = true.")
        .define(
            KEYS_TABLE,
            STRING,
            NO_DEFAULT_VALUE,
            (key, name) -> checkTables(key, NONE.equals(name) ? null : name),
            HIGH,
            "The table in which the connector notes the published keys. With 'none', the rows of a"
                + " deleted partition or range stay in their topic.")
        .define(DATACENTER, STRING, null, MEDIUM, "The data centre of the cursors.")
        .define(USERNAME, STRING, null, MEDIUM, "The role that logs in.")
        .define(PASSWORD, ConfigDef.Type.PASSWORD, "", MEDIUM, "The password of the role.")
        .define(TLS, BOOLEAN, false, MEDIUM, "Use TLS, with the stores of the worker's JVM.")
        .define(CA_FILE, STRING, null, MEDIUM, "Use TLS, and trust the CAs in this PEM file.")
        .define(TOPIC_PREFIX, STRING, "quorate.", MEDIUM, "The beginning of topic names.")
        .define(
            START,
            STRING,
            "all",
            ValidString.in("all", "now"),
            MEDIUM,
            "With 'now', a table without an offset begins without its existing rows.")
        .define(
            FORMAT,
            STRING,
            NESTED,
            ValidString.in(NESTED, "flat"),
            MEDIUM,
            "With 'flat', nested values are JSON, and static columns have a topic of their own.")
        .define(
            ENVELOPE,
            STRING,
            NONE,
            ValidString.in(NONE, "debezium"),
            MEDIUM,
            "With 'debezium', values have the fields before, after, source, op and ts_ms.")
        .define(EXPIRY, BOOLEAN, null, MEDIUM, "Publish a row again when a value of it expires.")
        .define(
            EXPIRY_CHECK,
            LONG,
            86_400_000,
            Range.atLeast(1_000),
            LOW,
            "The time between two checks whether a row without values has expired.")
        .define(
            MAX_PAUSE,
            INT,
            2_000,
            Range.atLeast(100),
            LOW,
            "The longest pause between two requests for a table without changes.")
        .define(PAGE_SIZE, INT, 1_000, Range.atLeast(1), LOW, "The changes of one request.")
        .define(
            HEARTBEAT,
            LONG,
            60_000,
            Range.atLeast(1),
            LOW,
            "The time after which a table without changes gets a new offset.");
  }

  /** Checks a name, or a list of names. */
  private static void checkTables(String key, @Nullable Object value) {
    if (value == null) {
      return; // Connect reports a missing key itself
    }
    List<?> names = value instanceof List<?> list ? list : List.of(value);
    if (names.isEmpty() || !names.stream().allMatch(it -> it.toString().matches("\\w+\\.\\w+"))) {
      throw new ConfigException(key, value, "write keyspace.table, without quotes");
    }
  }

  /** Returns the error of each setting that is unknown, or does not suit the others. */
  Map<String, String> errors() {
    Map<String, String> errors = new TreeMap<>();
    List<String> tables = config.getList(TABLES);
    Set<String> known = new HashSet<>(definition().names());
    known.addAll(List.of(TASK_INDEX, TASK_COUNT));
    for (String table : tables) {
      known.addAll(List.of(COLUMNS + table, GENERATION + table));
      if (!topic(table + (format().equals(NESTED) ? "" : ".statics")).matches("[\\w.-]{1,249}")) {
        errors.put(TOPIC_PREFIX, "a topic has up to 249 letters, digits, '.', '_' and '-'");
      }
    }
    for (String name : properties.keySet()) {
      // The second form is quorate.columns.KEYSPACE.TABLE with a mistake in its first word.
      if (!known.contains(name)
          && name.matches("(?i)\\s*quorate.*|(?!transforms|predicates)(\\w*\\.)?columns\\..*")) {
        errors.put(name, "there is no such setting. That of a table ends with one of " + tables);
      }
    }
    if (config.getList(CONTACT_POINTS).isEmpty()) {
      errors.put(CONTACT_POINTS, "name at least one node");
    }
    if (tables.contains(config.getString(KEYS_TABLE))) {
      errors.put(KEYS_TABLE, "it must not be among " + TABLES);
    }
    if (config.getString(USERNAME) == null && !config.getPassword(PASSWORD).value().isEmpty()) {
      errors.put(USERNAME, "a password needs the name of its role");
    }
    if (keysTable() == null && Boolean.TRUE.equals(config.getBoolean(EXPIRY))) {
      errors.put(EXPIRY, "it needs a table in " + KEYS_TABLE);
    }
    return errors;
  }

  /** Returns the error of each setting that the cluster refuses. */
  Map<String, String> refusals() {
    Map<String, String> errors = new TreeMap<>();
    attempt(
        CONTACT_POINTS,
        errors,
        () -> {
          try (Session session = connect()) {
            for (String table : config.getList(TABLES)) {
              String name = properties.containsKey(COLUMNS + table) ? COLUMNS + table : TABLES;
              ChangeFeed feed = feed(session, new TablePart(table, 0, 1));
              attempt(
                  name,
                  errors,
                  feed.fromNow()
                          .onRetry(error -> {
                            throw error;
                          })
                      ::poll);
            }
            if (keysTable() != null) {
              attempt(
                  KEYS_TABLE, errors, new PublishedKeys(session, keysTable(), "a check")::check);
            }
          }
        });
    return errors;
  }

  private static void attempt(String name, Map<String, String> errors, Runnable use) {
    try {
      use.run();
    } catch (RuntimeException e) {
      if (!ChangeFeed.isTransient(e)) {
        errors.put(name, String.valueOf(e.getMessage()));
      } else if (name.equals(CONTACT_POINTS)) {
        // A standalone worker checks its connectors at each start, also while the cluster is down.
        LOG.warn("the cluster has not checked the settings: {}", e.getMessage());
      } else {
        throw e;
      }
    }
  }

  Session connect() {
    SessionBuilder builder = Session.builder();
    config.getList(CONTACT_POINTS).forEach(builder::contactPoint);
    if (config.getString(DATACENTER) != null) {
      builder.localDatacenter(config.getString(DATACENTER));
    }
    if (config.getString(USERNAME) != null) {
      builder.credentials(config.getString(USERNAME), config.getPassword(PASSWORD).value());
    }
    if (config.getString(CA_FILE) != null) {
      builder.tls(Path.of(config.getString(CA_FILE)));
    } else if (config.getBoolean(TLS)) {
      try {
        builder.tls(SSLContext.getDefault());
      } catch (NoSuchAlgorithmException e) {
        throw new ConnectException("cannot read the key store or trust store of the JVM", e);
      }
    }
    return builder.build();
  }

  /** Returns the parts of the tables that this task follows. */
  List<TablePart> parts() {
    return TablePart.ofTask(
        config.getList(TABLES).stream().distinct().toList(),
        Integer.parseInt(properties.getOrDefault(TASK_INDEX, "0")),
        Integer.parseInt(properties.getOrDefault(TASK_COUNT, "1")));
  }

  ChangeFeed feed(Session session, TablePart part) {
    return session
        .changes("SELECT " + columns(part.table()) + " FROM " + quoted(part.table()))
        .part(part.index(), part.count())
        .pageSize(config.getInt(PAGE_SIZE));
  }

  String columns(String table) {
    return properties.getOrDefault(COLUMNS + table, "*").strip();
  }

  /**
   * Names the copy of a table. Each copy begins with the existing rows, and has its own offsets.
   */
  String copy(String table) {
    return (topic(table) + " " + properties.getOrDefault(GENERATION + table, "")).strip();
  }

  /** A table that begins again has an empty sink, which needs the existing rows. */
  boolean startsNow(String table) {
    return config.getString(START).equals("now") && !properties.containsKey(GENERATION + table);
  }

  String format() {
    return config.getString(FORMAT);
  }

  boolean hasEnvelope() {
    return !config.getString(ENVELOPE).equals(NONE);
  }

  /**
   * @param isOriginal true for a topic of 0.2.0, whose sink may be an archive of expired rows
   */
  boolean publishesExpiry(boolean isOriginal) {
    return keysTable() != null
        && Objects.requireNonNullElse(config.getBoolean(EXPIRY), !isOriginal);
  }

  long expiryCheckSeconds() {
    return TimeUnit.MILLISECONDS.toSeconds(config.getLong(EXPIRY_CHECK));
  }

  long maxPauseNanos() {
    return TimeUnit.MILLISECONDS.toNanos(config.getInt(MAX_PAUSE));
  }

  /** Returns the table of {@link PublishedKeys} as CQL, or null. */
  @Nullable String keysTable() {
    String name = config.getString(KEYS_TABLE);
    return name.equals(NONE) ? null : quoted(name);
  }

  static String quoted(String table) {
    String[] names = table.split("\\.");
    return Identifiers.quoteIfNeeded(names[0]) + "." + Identifiers.quoteIfNeeded(names[1]);
  }

  String topic(String name) {
    return config.getString(TOPIC_PREFIX) + name;
  }

  long heartbeatNanos() {
    return TimeUnit.MILLISECONDS.toNanos(config.getLong(HEARTBEAT));
  }
}
