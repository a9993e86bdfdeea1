package io.quorate.system.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.jr.ob.JSON;
import io.quorate.client.Session;
import io.quorate.node.TestTimeout;
import io.quorate.protocol.Response;
import io.quorate.system.JsonValue;
import io.quorate.system.Subnet;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;
import javax.management.MBeanServerConnection;
import javax.management.ObjectName;
import javax.management.remote.JMXConnector;
import javax.management.remote.JMXConnectorFactory;
import javax.management.remote.JMXServiceURL;
import org.awaitility.core.ConditionFactory;

/**
 * A broker of Kafka, a distributed worker of Connect with the connector as its plugin, and Kafka's
 * console consumer. Each is a process, whose output stays in {@code target/server-logs}. Owned by
 * the thread of its test.
 *
 * <p>{@code -Dquorate.kafka.plugins=DIRECTORY} takes the connector from an unpacked release. {@code
 * -Dquorate.kafka.sinks=DIRECTORY} adds further plugins.
 */
final class KafkaRig implements AutoCloseable {
  private static final Path CONNECTOR = Path.of("../../integrations/kafka-connector");
  private static final Path GUIDE = Path.of("../../docs/guide/kafka.md");

  private final String address = Subnet.reserve().address(1);
  private final Path directory;
  private final Path logs;
  private final Map<String, Process> processes = new ConcurrentHashMap<>();
  private final HttpClient http = HttpClient.newHttpClient();

  /** A record of a topic. Its key and value are JSON, with their schemas. */
  record Published(long timeMillis, long offset, JsonValue key, JsonValue value) {
    /** Returns whether the key has the schema of a table, or of a notice. */
    boolean isOf(String schema) {
      return key.at("schema").text("name").startsWith(schema);
    }
  }

  /** Begins to start the broker and the worker. */
  KafkaRig(Path directory, String... workerSettings) throws IOException {
    this.directory = Files.createDirectories(directory);
    this.logs = Files.createDirectories(Path.of("target", "server-logs", "kafka-" + address));
    Runtime.getRuntime().addShutdownHook(new Thread(this::close));
    write(
        "logback.xml",
        """
        <configuration>
          <appender name="err" class="ch.qos.logback.core.ConsoleAppender">
            <target>System.err</target>
            <encoder><pattern>%d{HH:mm:ss.SSS} %level %logger{0} %msg%n</pattern></encoder>
          </appender>
          <logger name="io.quorate" level="INFO"/>
          <root level="WARN"><appender-ref ref="err"/></root>
        </configuration>
        """);
    write(
        "broker.properties",
        """
        process.roles=broker,controller
        node.id=1
        controller.quorum.voters=1@HOST:9093
        listeners=PLAINTEXT://HOST:9092,CONTROLLER://HOST:9093
        controller.listener.names=CONTROLLER
        log.dirs=DIRECTORY/topics
        offsets.topic.replication.factor=1
        offsets.topic.num.partitions=1
        transaction.state.log.replication.factor=1
        transaction.state.log.min.isr=1
        transaction.state.log.num.partitions=1
        group.initial.rebalance.delay.ms=0
        log.cleaner.backoff.ms=500
        log.cleaner.dedupe.buffer.size=8388608
        log.index.size.max.bytes=65536
        """);
    write(
        "worker.properties",
        """
        bootstrap.servers=HOST:9092
        listeners=http://HOST:8083
        group.id=connect
        key.converter=org.apache.kafka.connect.json.JsonConverter
        value.converter=org.apache.kafka.connect.json.JsonConverter
        config.storage.topic=connect-configs
        config.storage.replication.factor=1
        offset.storage.topic=connect-offsets
        offset.storage.replication.factor=1
        offset.storage.partitions=1
        status.storage.topic=connect-status
        status.storage.replication.factor=1
        status.storage.partitions=1
        offset.flush.interval.ms=1000
        scheduled.rebalance.max.delay.ms=0
        plugin.discovery=service_load
        plugin.path=%s
        %s
        """
            .formatted(pluginPath(), String.join("\n", workerSettings)));
    String config = "--config=" + directory.resolve("broker.properties");
    Process format =
        start("format", "kafka.tools.StorageTool", "format", config, "-t", "q".repeat(21) + "A");
    assertThat(format.onExit().join().exitValue()).as("see %s", logs).isZero();
    processes.clear();
    startBroker();
    startWorker();
  }

  private void write(String file, String text) throws IOException {
    String located = text.replace("HOST", address).replace("DIRECTORY", directory.toString());
    Files.writeString(directory.resolve(file), located);
  }

  private String pluginPath() throws IOException {
    String sinks = System.getProperty("quorate.kafka.sinks");
    return System.getProperty("quorate.kafka.plugins", plugins().toString())
        + (sinks == null ? "" : "," + sinks);
  }

  /** Copies the connector, the driver and their libraries from this class path. */
  private Path plugins() throws IOException {
    Path plugin = Files.createDirectories(directory.resolve("plugins/quorate"));
    List<Path> entries = new ArrayList<>(List.of(CONNECTOR.resolve("src/main/resources")));
    for (Class<?> type : List.of(Session.class, Response.class)) {
      entries.add(
          Path.of(URI.create(type.getProtectionDomain().getCodeSource().getLocation().toString())));
    }
    Pattern wanted = Pattern.compile(".*/(io/netty|at/yawk/lz4|kafka-connector)/.*");
    for (String entry : System.getProperty("java.class.path").split(File.pathSeparator)) {
      if (wanted.matcher(entry).matches() && !entry.endsWith("resources")) {
        entries.add(Path.of(entry));
      }
    }
    ToolProvider jar = ToolProvider.findFirst("jar").orElseThrow();
    for (Path entry : entries) {
      Path copy = plugin.resolve(entries.indexOf(entry) + ".jar");
      if (Files.isDirectory(entry)) {
        assertThat(jar.run(System.out, System.err, "-c0f", "" + copy, "-C", "" + entry, "."))
            .isZero();
      } else {
        Files.copy(entry, copy);
      }
    }
    return plugin.getParent();
  }

  private Process start(String name, String... words) throws IOException {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(List.of("-Xmx512m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"));
    command.addAll(List.of("-Xms128m", "-XX:MetaspaceSize=256m"));
    command.add("-Dlogback.configurationFile=" + directory.resolve("logback.xml"));
    command.addAll(List.of("-cp", Files.readString(CONNECTOR.resolve("target/kafka.txt"))));
    command.addAll(List.of(words));
    Process process =
        new ProcessBuilder(command)
            .redirectOutput(directory.resolve(name + ".out").toFile())
            .redirectError(ProcessBuilder.Redirect.appendTo(logs.resolve(name + ".log").toFile()))
            .start();
    processes.put(name, process);
    return process;
  }

  void startBroker() throws IOException {
    start("broker", "kafka.Kafka", directory.resolve("broker.properties").toString());
  }

  void startWorker() throws IOException {
    String config = directory.resolve("worker.properties").toString();
    start(
        "worker",
        "-Djava.rmi.server.hostname=" + address,
        "-Dcom.sun.management.jmxremote.host=" + address,
        "-Dcom.sun.management.jmxremote.port=9999",
        "-Dcom.sun.management.jmxremote.authenticate=false",
        "-Dcom.sun.management.jmxremote.ssl=false",
        "org.apache.kafka.connect.cli.ConnectDistributed",
        config);
  }

  /** Begins to read some topics from their beginning, for {@link #records}. */
  void startConsumer(String topics) throws IOException {
    start(
        "consumer",
        "org.apache.kafka.tools.consumer.ConsoleConsumer",
        "--bootstrap-server=" + address + ":9092",
        "--include=" + topics,
        "--from-beginning",
        "--command-property=metadata.max.age.ms=300",
        "--command-property=group.protocol=classic",
        "--formatter-property=print.timestamp=true",
        "--formatter-property=print.offset=true",
        "--formatter-property=print.key=true");
  }

  /** Ends the broker, the worker or the consumer, as {@code kill -9} does. */
  void kill(String name) {
    processes.remove(name).destroyForcibly().onExit().join();
  }

  /** Waits for a condition, as long as no process has ended by itself. */
  ConditionFactory await() {
    return TestTimeout.await()
        .failFast(() ->
            processes.forEach((name, process) ->
                assertThat(process.isAlive()).as("%s runs; see %s", name, logs).isTrue()));
  }

  /** Returns the records that the consumer has read so far. */
  List<Published> records() throws IOException {
    String output = Files.readString(directory.resolve("consumer.out"));
    List<Published> records = new ArrayList<>();
    for (String line : output.substring(0, output.lastIndexOf('\n') + 1).lines().toList()) {
      String[] fields = line.split("\t");
      if (line.startsWith("CreateTime:")) {
        records.add(
            new Published(
                Long.parseLong(fields[0].split(":")[1]),
                Long.parseLong(fields[1].split(":")[1]),
                JsonValue.parse(fields[2]),
                JsonValue.parse(fields[3])));
      }
    }
    return records;
  }

  /** Returns the last value of each key of a table, without the keys of tombstones. */
  Map<Object, Object> compacted(String table) throws IOException {
    Map<Object, Object> rows = new HashMap<>();
    for (Published record : records()) {
      if (record.isOf(table + ".")) {
        rows.compute(
            record.key.at("payload").value(), (_, _) -> record.value.at("payload").value());
      }
    }
    return rows;
  }

  /** Returns the first block of the guide that contains a text. */
  static String fromGuide(String text) throws IOException {
    return Pattern.compile("(?ms)^```\\w*\\n(.*?)^```$")
        .matcher(Files.readString(GUIDE))
        .results()
        .map(block -> block.group(1))
        .filter(block -> block.contains(text))
        .findFirst()
        .orElseThrow();
  }

  /** Creates or changes a connector. It has the settings of the guide, and then further ones. */
  void configure(String name, Map<String, String> more) throws IOException {
    Map<String, Object> config = JSON.std.mapFrom(fromGuide("connector.class"));
    config.put("topic.creation.default.replication.factor", "1");
    config.putAll(more);
    call("PUT", name + "/config", JSON.std.asString(config));
  }

  /** Calls the worker below {@code /connectors}. It refuses while it starts or rebalances. */
  JsonValue call(String method, String path, String body) throws IOException {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://" + address + ":8083/connectors/" + path))
            .header("Content-Type", "application/json")
            .method(method, HttpRequest.BodyPublishers.ofString(body))
            .build();
    HttpResponse<String> response =
        await()
            .ignoreExceptionsInstanceOf(IOException.class)
            .until(
                () -> http.send(request, HttpResponse.BodyHandlers.ofString()),
                answer -> answer.statusCode() <= 400);
    assertThat(response.statusCode()).as(response.body()).isLessThan(400);
    return JsonValue.parse(response.body().isEmpty() ? "null" : response.body());
  }

  void stop(String name) throws IOException {
    call("PUT", name + "/stop", "");
    await()
        .until(
            () -> call("GET", name + "/status", "").at("connector").text("state"),
            "STOPPED"::equals);
    await().until(() -> tasks(name).isEmpty());
  }

  void resume(String name) throws IOException {
    call("PUT", name + "/resume", "");
  }

  /** Returns the change and the key, or else the error, of each notice. */
  List<String> notices() throws IOException {
    return records().stream()
        .filter(record -> record.isOf("quorate.Notice"))
        .map(record -> record.value().at("payload"))
        .map(
            it -> it.text("change") + " " + it.text(it.at("key").value() == null ? "error" : "key"))
        .toList();
  }

  /** Reads a metric of a table with one part from the worker, by JMX. */
  double metric(String table, String name) throws Exception {
    JMXServiceURL url =
        new JMXServiceURL("service:jmx:rmi:///jndi/rmi://" + address + ":9999/jmxrmi");
    try (JMXConnector jmx = JMXConnectorFactory.connect(url)) {
      MBeanServerConnection beans = jmx.getMBeanServerConnection();
      Set<ObjectName> found =
          beans.queryNames(new ObjectName("kafka.connect:type=plugins,*,table=" + table), null);
      assertThat(found).hasSize(1);
      return (Double) beans.getAttribute(found.iterator().next(), name);
    }
  }

  List<JsonValue> tasks(String name) throws IOException {
    return call("GET", name + "/status", "").at("tasks").elements();
  }

  void assertNoTaskFailed(String name) throws IOException {
    for (JsonValue task : tasks(name)) {
      assertThat(task.text("state")).as(task.text("trace")).isNotEqualTo("FAILED");
    }
  }

  /** Returns the stored cursor of each part. */
  Map<String, String> cursors(String name) throws IOException {
    Map<String, String> cursors = new HashMap<>();
    for (JsonValue each : call("GET", name + "/offsets", "").at("offsets").elements()) {
      cursors.put(each.at("partition").text("part"), each.at("offset").text("cursor"));
    }
    return cursors;
  }

  @Override
  public void close() {
    List.copyOf(processes.keySet()).forEach(this::kill);
    http.shutdownNow();
  }
}
