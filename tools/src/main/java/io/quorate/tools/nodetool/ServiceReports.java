package io.quorate.tools.nodetool;

import static io.quorate.tools.nodetool.Reports.cut;

import io.quorate.admin.api.NodeAnswers.ClientList;
import io.quorate.admin.api.NodeAnswers.PendingHints;
import io.quorate.admin.api.NodeAnswers.ShardLoad;
import io.quorate.admin.api.NodeAnswers.ShardRequests;
import io.quorate.admin.api.NodeAnswers.Threads;
import io.quorate.admin.api.TaskAnswers.EndedCompaction;
import io.quorate.environment.Background;
import io.quorate.node.clients.ConnectedClient;
import io.quorate.tools.cli.Amounts;
import io.quorate.tools.cli.TextTable;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Formats the answers of a node about its clients, its threads and its compactions. */
final class ServiceReports {
  private static final int DRIVER_WIDTH = 35;
  private static final int VERSION_WIDTH = 15;
  private static final int TABLE_WIDTH = 26;

  private ServiceReports() {}

  /** The connections of one client program, which usually has several. */
  private record Client(String host, String driver, long protocol) {
    private static final Comparator<Client> ORDER =
        Comparator.comparing((Client client) -> Reports.padded(client.host))
            .thenComparing(Client::driver)
            .thenComparingLong(Client::protocol);

    static Client of(ConnectedClient connection) {
      String version = cut(connection.driverVersion(), VERSION_WIDTH);
      String name = cut(connection.driverName(), DRIVER_WIDTH - 1 - version.length());
      String driver = name + " " + version;
      return new Client(
          connection.address().host(),
          driver.isBlank() ? "unknown" : driver.strip(),
          connection.protocolVersion());
    }
  }

  static String clients(ClientList answer) {
    List<ConnectedClient> connections = answer.connections();
    Map<Client, List<ConnectedClient>> clients =
        connections.stream()
            .collect(
                Collectors.groupingBy(
                    Client::of, () -> new TreeMap<>(Client.ORDER), Collectors.toList()));
    TextTable table = new TextTable("Address", "Open", "Requests", "Protocol", "Driver");
    clients.forEach((client, own) ->
        table.row(
            client.host(),
            own.size(),
            Amounts.count(own.stream().mapToLong(ConnectedClient::requests).sum()),
            client.protocol() == 0 ? "" : "v" + client.protocol(),
            client.driver()));
    String total = SnapshotReports.count(connections.size(), "open connection") + "\n";
    return (table.isEmpty() ? "" : table + "\n") + ApplicationReport.of(answer) + total;
  }

  static String threads(Threads answer) {
    TextTable shards = new TextTable("Shard", "Connections", "Running", "Waiting", "Delay");
    for (ShardLoad shard : answer.shards()) {
      ShardRequests requests = shard.requests();
      shards.row(
          shard.shard(),
          requests == null ? "" : requests.connections(),
          requests == null ? "" : requests.runningRequests(),
          requests == null ? "" : requests.waitingRequests(),
          shard.delayMicros() == null
              ? "over 1 s"
              : String.format(Locale.ROOT, "%.1f ms", shard.delayMicros() / 1_000.0));
    }
    TextTable threads = new TextTable("Background", "Threads", "Running", "Waiting");
    for (Background.Load work : answer.threads()) {
      threads.row(work.name(), work.threads(), work.running(), work.waiting());
    }
    return shards
        + "\n"
        + threads
        + "\nmessages to other nodes that were dropped: "
        + Amounts.count(answer.droppedMessages())
        + "\n";
  }

  static String compactions(EndedCompaction[] answer) {
    if (answer.length == 0) {
      return "no compaction has finished since the node started\n";
    }
    TextTable table = new TextTable("Ended", "Table", "Files", "Read", "Written", "Took");
    for (EndedCompaction compaction : answer) {
      table.row(
          SnapshotReports.time(compaction.endedMillis()),
          cut(compaction.table(), TABLE_WIDTH),
          compaction.inputSstables(),
          Amounts.bytes(compaction.inputBytes()),
          Amounts.bytes(compaction.writtenBytes()),
          String.format(Locale.ROOT, "%.1fs", compaction.tookMillis() / 1_000.0));
    }
    return table.toString();
  }

  static String loggingLevels(Map<?, ?> levels) {
    TextTable table = new TextTable("Logger", "Level");
    levels.forEach(table::row);
    return table.toString();
  }

  static String hints(PendingHints[] targets) {
    TextTable table = new TextTable("Target", "Hints", "Size", "Oldest");
    for (PendingHints each : targets) {
      table.row(
          each.address() == null ? each.hostId() : each.address().brief(),
          Amounts.count(each.hints()),
          Amounts.bytes(each.bytes()),
          SnapshotReports.time(each.oldestMillis()));
    }
    return table.isEmpty() ? "no pending hints\n" : table.toString();
  }

  /** The work of one garbage collector since the node started. */
  record GcTotals(String collector, long collections, double seconds) {}

  /** Extracts the garbage collectors from metrics in the Prometheus text format. */
  static List<GcTotals> collectors(String metrics) {
    Map<String, Double> seconds = byCollector(metrics, "sum");
    return byCollector(metrics, "count").entrySet().stream()
        .map(count ->
            new GcTotals(
                count.getKey(),
                count.getValue().longValue(),
                seconds.getOrDefault(count.getKey(), 0.0)))
        .toList();
  }

  private static Map<String, Double> byCollector(String metrics, String suffix) {
    Map<String, Double> values = new TreeMap<>();
    Pattern.compile("(?m)^jvm_gc_collection_seconds_" + suffix + "\\{gc=\"([^\"]+)\".*} (\\S+)$")
        .matcher(metrics)
        .results()
        .forEach(line -> values.put(line.group(1), Double.valueOf(line.group(2))));
    return values;
  }

  static String gc(List<GcTotals> collectors) {
    TextTable table = new TextTable("Collector", "Collections", "Time");
    for (GcTotals each : collectors) {
      table.row(
          each.collector(),
          Amounts.count(each.collections()),
          String.format(Locale.ROOT, "%.3fs", each.seconds()));
    }
    return table.toString();
  }
}
