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
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.Range;
import org.apache.kafka.common.config.ConfigDef.ValidString;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.connect.errors.ConnectException;
import org.jspecify.annotations.Nullable;

/** The configuration of a task. Immutable. */
final class ConnectorSettings {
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

  /** The name of a table follows it. */
  private static final String COLUMNS = "quorate.columns.";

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
    String columns = properties.getOrDefault(COLUMNS + part.table(), "*");
    ChangeFeed feed =
        session
            .changes("SELECT " + columns + " FROM " + quoted(part.table()))
            .part(part.index(), part.count())
            .pageSize(config.getInt(PAGE_SIZE));
    return config.getString(START).equals("now") ? feed.fromNow() : feed;
  }

  /** Returns the table of {@link PublishedKeys} as CQL, or null. */
  @Nullable String keysTable() {
    String name = config.getString(KEYS_TABLE);
    return name.equals(NONE) ? null : quoted(name);
  }

  private static String quoted(String table) {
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
