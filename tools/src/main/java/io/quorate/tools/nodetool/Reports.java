package io.quorate.tools.nodetool;

import io.quorate.admin.api.ClusterAnswers.Description;
import io.quorate.admin.api.ClusterAnswers.GossipState;
import io.quorate.admin.api.ClusterAnswers.RingToken;
import io.quorate.admin.api.NodeAnswers.HintCounts;
import io.quorate.admin.api.NodeAnswers.InfoAnswer;
import io.quorate.admin.api.TableAnswers.Endpoints;
import io.quorate.admin.api.TableAnswers.Largest;
import io.quorate.admin.api.TableAnswers.TableActivity;
import io.quorate.admin.api.TableAnswers.TableInfo;
import io.quorate.admin.api.TableAnswers.TableSize;
import io.quorate.admin.api.TaskAnswers.Compactions;
import io.quorate.admin.api.TaskAnswers.Task;
import io.quorate.environment.Endpoint;
import io.quorate.node.keys.TlsStatus;
import io.quorate.sstable.compaction.CompactionStats;
import io.quorate.tools.cli.Amounts;
import io.quorate.tools.cli.TextTable;
import io.quorate.tools.cli.TextWidth;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Formats the answers of a node's admin interface. */
final class Reports {
  /** The greatest length of a line, in columns. */
  private static final int WIDTH = 80;

  /** The width that the other columns of {@link #largest} leave for the key. */
  private static final int KEY_WIDTH = 44;

  private Reports() {}

  /** Returns an address that sorts by its numbers: 127.0.0.2 before 127.0.0.10. */
  static String padded(String address) {
    return Pattern.compile("\\d+")
        .matcher(address)
        .replaceAll(
            digits -> "0".repeat(Math.max(0, 5 - digits.group().length())) + digits.group());
  }

  /** Names a node by its {@code host:port}, as {@link Endpoint#brief} does. */
  static String host(String endpoint) {
    return Endpoint.parse(endpoint, Endpoint.INTERNODE_PORT).brief();
  }

  static List<String> hosts(List<Endpoint> nodes) {
    return nodes.stream().map(Endpoint::brief).toList();
  }

  static String ring(RingToken[] ring, UnaryOperator<Endpoint> shown) {
    boolean hasReplicas = Arrays.stream(ring).anyMatch(t -> t.replicas() != null);
    TextTable table =
        hasReplicas
            ? new TextTable("Token", "Address", "Status", "State", "Replicas")
            : new TextTable("Token", "Address", "Status", "State", "Datacenter", "Rack");
    for (RingToken token : ring) {
      String host = shown.apply(token.address()).brief();
      String state = ringState(token);
      if (token.replicas() != null) {
        String replicas = String.join(" ", hosts(token.replicas().stream().map(shown).toList()));
        table.row(token.token(), host, token.status(), state, replicas);
      } else {
        table.row(token.token(), host, token.status(), state, token.datacenter(), token.rack());
      }
    }
    return table.toString();
  }

  /** Each range starts after the previous token, so the first range wraps around. */
  static String ranges(RingToken[] ring) {
    TextTable table = new TextTable("Start (exclusive)", "End", "Replicas");
    for (int i = 0; i < ring.length; i++) {
      table.row(
          ring[Math.floorMod(i - 1, ring.length)].token(),
          ring[i].token(),
          String.join(" ", hosts(Objects.requireNonNullElse(ring[i].replicas(), List.of()))));
    }
    return table.toString();
  }

  private static String ringState(RingToken token) {
    return switch (token.state()) {
      case "JOINING" -> "Joining";
      case "LEAVING" -> "Leaving";
      case "MOVING" -> "Moving";
      default -> "Normal";
    };
  }

  private static String clock(double offsetSeconds) {
    return Math.abs(offsetSeconds) < 0.5
        ? "agrees with the other nodes' clocks"
        : String.format(
            Locale.ROOT,
            "%.1f s %s the other nodes' clocks",
            Math.abs(offsetSeconds),
            offsetSeconds > 0 ? "ahead of" : "behind");
  }

  static String info(InfoAnswer info) {
    Lines lines = new Lines();
    lines.add("Host ID", info.hostId());
    lines.add("State", info.state());
    lines.add("Version", "Quorate " + info.version() + ", as Cassandra " + info.releaseVersion());
    lines.add("Data centre", info.datacenter() + ", rack " + info.rack());
    lines.add("Uptime", Amounts.duration(info.uptimeSeconds()));
    lines.add("Generation", info.generation());
    lines.add(
        "Heap", Amounts.bytes(info.heapUsedBytes()) + " of " + Amounts.bytes(info.heapMaxBytes()));
    lines.add("Block cache", Amounts.bytes(info.blockCacheBytes()));
    lines.add("Index and filter", Amounts.bytes(info.indexBytes()));
    lines.add("Shards", info.shards());
    lines.add("Clients", info.connections());
    addTls(lines, info.tls());
    lines.add("Metadata epoch", info.epoch());
    lines.add("Clock", clock(info.clockOffsetSeconds()));
    lines.add("Replayed mutations", Amounts.count(info.replayedMutations()));
    lines.add("Digest mismatches", Amounts.count(info.digestMismatches()));
    lines.add("Read repairs", Amounts.count(info.readRepairs()));
    HintCounts hints = info.hints();
    lines.add(
        "Hints",
        String.format(
            Locale.ROOT,
            "%d pending, %d stored, %d delivered, %d refused, %d expired",
            hints.pending(),
            hints.stored(),
            hints.delivered(),
            hints.refused(),
            hints.expired()));
    Long fullInSeconds = info.diskFullInSeconds();
    lines.add(
        "Data disk",
        Amounts.bytes(info.diskUsableBytes())
            + " free of "
            + Amounts.bytes(info.diskTotalBytes())
            + (fullInSeconds == null ? "" : "; full in about " + Amounts.duration(fullInSeconds)));
    List<String> problems = info.problems();
    lines.add("Health", problems.isEmpty() ? "no problems" : "problems:");
    return lines + lines("  ", problems);
  }

  /** Adds nothing for a node without TLS. */
  private static void addTls(Lines lines, TlsStatus tls) {
    if (tls.expiresSeconds() > 0) {
      lines.add("TLS for clients", tls.clients() + "; admin port: " + tls.admin());
      lines.add("Certificate", "valid until " + Instant.ofEpochSecond(tls.expiresSeconds()));
    }
    long plaintext = tls.plaintextNodeConnections();
    if (!tls.internode().equals("off")) {
      lines.add(
          "TLS between nodes",
          tls.internode()
              + (plaintext == 0
                  ? "; all connections use it"
                  : "; connections without it: " + plaintext));
    }
  }

  /** Returns one line for each value, each with a prefix. */
  static String lines(String prefix, List<?> values) {
    return values.stream().map(value -> prefix + value + "\n").collect(Collectors.joining());
  }

  /** Returns a text whose end is replaced by an ellipsis if it is too long for a table. */
  static String cut(String text, int width) {
    return text.length() <= width ? text : text.substring(0, width - 1) + "…";
  }

  static String describeCluster(Description cluster) {
    Lines lines = new Lines();
    lines.add("Name", cluster.name());
    lines.add("Partitioner", cluster.partitioner());
    lines.add("Metadata epoch", cluster.epoch());
    cluster.transitions().forEach(each -> lines.add("Ownership", each));
    List<String> features = cluster.features();
    lines.add("Features", features.isEmpty() ? "none" : String.join(", ", features));
    StringBuilder out = new StringBuilder(lines.toString());
    out.append("Schema versions\n");
    cluster
        .schemaVersions()
        .forEach((version, nodes) -> {
          List<String> hosts = nodes.stream().map(Endpoint::brief).sorted().toList();
          out.append("  ").append(version).append(": ");
          out.append(wrapped(4 + version.length(), String.join(", ", hosts))).append('\n');
        });
    out.append("Keyspaces\n");
    cluster
        .keyspaces()
        .forEach((name, replication) -> {
          List<String> options = new ArrayList<>();
          replication.forEach((key, value) -> options.add(key + " " + value));
          out.append("  ")
              .append(name)
              .append(": ")
              .append(String.join(", ", options))
              .append('\n');
        });
    return out.toString();
  }

  static String suspicion(GossipState[] members) {
    TextTable table = new TextTable("Endpoint", "Status", "Phi");
    for (GossipState member : members) {
      table.row(
          member.address().isEmpty() ? member.hostId() : host(member.address()),
          member.alive() ? "UP" : "DOWN",
          String.format(Locale.ROOT, "%.2f", member.phi()));
    }
    return table.toString();
  }

  static String gossip(GossipState[] members, UnaryOperator<Endpoint> shown) {
    StringBuilder out = new StringBuilder();
    for (GossipState member : members) {
      out.append(
          member.address().isEmpty()
              ? "(unknown address)"
              : shown.apply(Endpoint.parse(member.address(), Endpoint.INTERNODE_PORT)));
      out.append(member.alive() ? "  UP\n" : "  DOWN\n");
      Lines lines = new Lines();
      lines.add("  host_id", member.hostId());
      lines.add("  generation", member.generation());
      lines.add("  heartbeat", member.heartbeat());
      lines.add("  phi", String.format(Locale.ROOT, "%.2f", member.phi()));
      out.append(lines).append(lines("  ", member.attributes()));
    }
    return out.toString();
  }

  static String tableStats(TableInfo[] tables) {
    if (tables.length == 0) {
      return "there are no tables\n";
    }
    TextTable text =
        new TextTable(
            "Table",
            "Memtable",
            "SSTables",
            "Disk",
            "Ratio",
            "Partitions",
            "Tombstones",
            "Pending");
    List<String> remarks = new ArrayList<>();
    for (TableInfo table : tables) {
      String name = table.keyspace() + "." + table.table();
      TableSize size = size(table);
      text.row(
          name,
          Amounts.bytes(size.memtableBytes()),
          size.sstables(),
          Amounts.bytes(size.diskBytes()),
          compressionRatio(size),
          "~" + size.estimatedPartitions(),
          size.tombstones(),
          size.pendingCompactions());
      if (size.quarantined() > 0) {
        remarks.add(name + ": " + size.quarantined() + " damaged files in quarantine\n");
      }
    }
    return text + String.join("", remarks) + tableRequests(tables);
  }

  private static String tableRequests(TableInfo[] tables) {
    TextTable text = new TextTable("Table", "Reads", "Mean", "p99", "Writes", "Mean", "p99");
    for (TableInfo table : tables) {
      TableActivity activity = table.activity();
      if (activity != null) {
        text.row(
            table.keyspace() + "." + table.table(),
            activity.reads(),
            millis(activity.reads(), activity.readMeanMicros()),
            millis(activity.reads(), activity.readP99Micros()),
            activity.writes(),
            millis(activity.writes(), activity.writeMeanMicros()),
            millis(activity.writes(), activity.writeP99Micros()));
      }
    }
    return Stream.of(tables).allMatch(table -> table.activity() == null)
        ? ""
        : "\nLatency in ms on this replica since its start, without the commit log's sync\n" + text;
  }

  /** A replica needs microseconds, so the value has three decimals, as in Cassandra. */
  private static String millis(long requests, double micros) {
    return requests == 0 ? "-" : String.format(Locale.ROOT, "%.3f", micros / 1_000);
  }

  static TableSize size(TableInfo table) {
    return Objects.requireNonNullElse(table.size(), new TableSize(0, 0, 0, 0, 0, 0, 0, 0, 0));
  }

  /** As in Cassandra, a smaller ratio is better. */
  private static String compressionRatio(TableSize size) {
    long uncompressed = size.uncompressedBytes();
    return uncompressed == 0
        ? "-"
        : String.format(Locale.ROOT, "%.2f", (double) size.diskBytes() / uncompressed);
  }

  static String largest(List<Largest> answer) {
    if (answer.isEmpty()) {
      return "the SSTables of this node have no large partition, row or collection\n";
    }
    Map<String, TextTable> sections = new LinkedHashMap<>();
    for (Largest each : answer) {
      String title = each.kind() + "s of " + each.keyspace() + "." + each.table();
      sections
          .computeIfAbsent(title, _ -> new TextTable("Size", items(each), "Tombstones", "Key"))
          .row(
              Amounts.bytes(each.bytes()),
              Amounts.count(each.items()),
              Amounts.count(each.tombstones()),
              cut(
                  (each.column() == null ? "" : each.column() + " where ") + each.key(),
                  KEY_WIDTH));
    }
    StringJoiner text = new StringJoiner("\n");
    sections.forEach((title, table) -> text.add(title + "\n" + table));
    return text.toString();
  }

  private static String items(Largest largest) {
    return switch (largest.kind()) {
      case "partition" -> "Rows";
      case "row" -> "Cells";
      default -> "Elements";
    };
  }

  static String tasks(List<Task> tasks) {
    if (tasks.isEmpty()) {
      return "there are no tasks\n";
    }
    TextTable text = new TextTable("ID", "Kind", "Table", "State", "Done", "Size");
    List<String> outcomes = new ArrayList<>();
    for (Task task : tasks) {
      // The size of data from other nodes is not known before all of it has arrived.
      long done = task.work().doneBytes();
      boolean isSizeKnown = task.work().totalBytes() > 0 || done == 0 || task.isDone();
      long total = Math.max(task.work().totalBytes(), done);
      text.row(
          task.id(),
          task.work().kind(),
          task.work().what(),
          task.work().state(),
          isSizeKnown ? progress(task, total) : Amounts.bytes(done),
          isSizeKnown ? Amounts.bytes(total) : "");
      if (task.outcome() != null) {
        outcomes.add(task.id() + ": " + task.outcome() + "\n");
      }
    }
    return text + String.join("", outcomes);
  }

  /**
   * Returns the progress in percent. The total is the size on disk, which may be more than is read,
   * so a task that is done counts as 100 %.
   */
  private static String progress(Task task, long total) {
    if (task.isDone()) {
      return Amounts.percent(1);
    }
    return total == 0 ? "" : Amounts.percent((double) task.work().doneBytes() / total);
  }

  static String compactionStats(Compactions answer) {
    CompactionStats stats = answer.stats();
    Lines lines = new Lines();
    lines.add("Pending", stats.pending());
    lines.add("Running", stats.running());
    lines.add("Completed", Amounts.count(stats.completed()));
    lines.add("Failed", Amounts.count(stats.failed()));
    lines.add("Read", Amounts.bytes(stats.readBytes()));
    lines.add("Written", Amounts.bytes(stats.writtenBytes()));
    long limit = answer.throughputBytesPerSecond();
    lines.add("Throughput", limit == 0 ? "no limit" : Amounts.bytes(limit) + "/s");
    if (!answer.automatic()) {
      lines.add("Paused", "auto_compaction is false; see 'nodetool settings list'");
    }
    List<Task> tasks = answer.tasks();
    return lines + (tasks.isEmpty() ? "" : "\n" + tasks(tasks));
  }

  /** These are the endpoints for clients. Their default port is left out. */
  static String endpoints(Endpoints answer) {
    return lines(
        "",
        answer.replicas().stream()
            .map(node -> node.port() == 9042 ? node.host() : node.toString())
            .toList());
  }

  /** Breaks a text at spaces, so that it fills the columns from {@code indent} to 80. */
  static String wrapped(int indent, String text) {
    return String.join("\n" + " ".repeat(indent), TextWidth.lines(text.strip(), WIDTH - indent));
  }

  /** Lines of names and values, with the values aligned. */
  static final class Lines {
    private static final int NAME_WIDTH = 20;

    private final StringBuilder text = new StringBuilder();

    void add(String name, Object value) {
      String padding = " ".repeat(Math.max(1, NAME_WIDTH - name.length()));
      text.append(name).append(padding).append(wrapped(NAME_WIDTH, value.toString())).append('\n');
    }

    @Override
    public String toString() {
      return text.toString();
    }
  }
}
