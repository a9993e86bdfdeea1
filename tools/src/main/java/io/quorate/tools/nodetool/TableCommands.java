package io.quorate.tools.nodetool;

import io.quorate.admin.api.AdminRoute;
import io.quorate.admin.api.ClusterAnswers;
import io.quorate.admin.api.NodeAnswers;
import io.quorate.admin.api.TableAnswers;
import io.quorate.admin.api.TableAnswers.Flushed;
import io.quorate.admin.api.TableAnswers.TableInfo;
import io.quorate.admin.api.TableAnswers.TopPartition;
import io.quorate.admin.api.TableAnswers.TopPartitions;
import io.quorate.admin.api.TaskAnswers;
import io.quorate.admin.api.TaskAnswers.Task;
import io.quorate.tools.cli.Pause;
import io.quorate.tools.nodetool.NodeTool.FormatOption;
import io.quorate.tools.nodetool.NodeTool.Invocation;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands that inspect and maintain the tables of one node. */
final class TableCommands {
  /** The task kinds that {@code stop} cancels, by Cassandra's operation type. */
  private static final Map<String, Set<String>> STOPPABLE =
      Map.of(
          "COMPACTION", Set.of("compaction", "major_compaction"),
          "MAJOR_COMPACTION", Set.of("major_compaction"),
          "CLEANUP", Set.of("cleanup"),
          "INDEX_BUILD", Set.of("index_build"),
          "SCRUB", Set.of("scrub"),
          "UPGRADE_SSTABLES", Set.of("upgrade"),
          "VALIDATION", Set.of("repair"),
          "VERIFY", Set.of("verify"));

  private TableCommands() {}

  private static String name(TableInfo table) {
    return table.keyspace() + "." + table.table();
  }

  @Command(description = "Writes memtables to disk.")
  static int flush(@Mixin TableArguments chosen) {
    int tables =
        chosen.requests(TableAnswers.FLUSH).stream()
            .mapToInt(request -> chosen.node().send(request).tables())
            .sum();
    return chosen.print(
        new Flushed(tables),
        all -> "flushed " + SnapshotReports.count(all.tables(), "table") + "\n");
  }

  @Command(description = "Removes deleted data, by a major compaction.")
  static int garbagecollect(@Mixin TableArguments chosen) {
    return compact(chosen);
  }

  @Command(description = "Runs a major compaction.")
  static int compact(@Mixin TableArguments chosen) {
    return chosen.work(chosen.requests(TaskAnswers.COMPACT), "compacted");
  }

  @Command(
      description = {
        "Removes rows that the node no longer owns.",
        "Nodes also do this automatically."
      })
  static int cleanup(@Mixin TableArguments chosen) {
    return chosen.work(chosen.requests(TaskAnswers.CLEANUP), "cleaned");
  }

  @Command(description = "Checks every block and quarantines damaged files.")
  static int verify(@Mixin TableArguments chosen) {
    return chosen.work(chosen.requests(TaskAnswers.VERIFY), "verified");
  }

  @Command(
      description = {
        "Recovers the readable rows of damaged files.",
        "Unlike Cassandra, takes no snapshot first."
      })
  static int scrub(@Mixin TableArguments chosen) {
    return chosen.work(chosen.requests(TaskAnswers.SCRUB), "scrubbed");
  }

  @Command(
      description = {
        "Gives up damaged rows that no replica can restore.",
        "The node serves their tokens again, without these rows or with older values."
      })
  static int acceptloss(@Mixin TableArguments chosen) {
    return chosen.work(chosen.requests(TaskAnswers.ACCEPT_LOSS), "accepted the losses of");
  }

  @Command(
      aliases = "recompress_sstables",
      description = "Rewrites SSTables that have outdated settings.")
  static int upgradesstables(
      @Option(
              names = {"-a", "--include-all-sstables"},
              description = "rewrite every SSTable")
          boolean all,
      @Mixin TableArguments chosen) {
    return chosen.work(
        chosen.requests(all ? TaskAnswers.UPGRADE_ALL_SSTABLES : TaskAnswers.UPGRADE_SSTABLES),
        "upgraded");
  }

  @Command(description = "Shows running and pending compactions.")
  static int compactionstats(@Mixin Invocation call) {
    return call.show(TaskAnswers.COMPACTIONS, Reports::compactionStats);
  }

  @Command(description = "Lists recent compactions.")
  static int compactionhistory(@Mixin FormatOption format, @Mixin Invocation call) {
    return format.appliedTo(call).show(TaskAnswers.COMPACTION_HISTORY, ServiceReports::compactions);
  }

  @Command(description = "Cancels running tasks of one type.")
  static int stop(
      @Parameters(
              arity = "0..1",
              paramLabel = "TYPE",
              description = "such as COMPACTION or CLEANUP")
          @Nullable String type,
      @Option(
              names = {"-id", "--compaction-id"},
              paramLabel = "ID",
              description = "only this task of 'compactionstats'")
          @Nullable Long id,
      @Mixin Invocation call) {
    Set<String> kinds =
        STOPPABLE.getOrDefault(String.valueOf(type).toUpperCase(Locale.ROOT), Set.of());
    call.require(
        id != null || !kinds.isEmpty(),
        "give -id, or one of the types " + String.join(", ", new TreeSet<>(STOPPABLE.keySet())));
    List<Long> ids =
        id != null ? List.of(id) : call.openTasks(task -> kinds.contains(task.work().kind()));
    List<Task> tasks =
        ids.stream()
            .map(each -> call.node().send(TaskAnswers.CANCEL_TASK.with("id", each)))
            .toList();
    String report = tasks.stream().map(TaskCommands::cancelled).collect(Collectors.joining());
    return call.print(tasks, _ -> tasks.isEmpty() ? "no such task is running\n" : report);
  }

  @Command(description = "Shows table sizes, SSTables, tombstones and latencies.")
  static int tablestats(
      @Option(names = "-i", description = "show all tables except the named ones") boolean inverts,
      @Option(
              names = {"-s", "--sort"},
              paramLabel = "KEY",
              description = "such as space_used_live, reads or read_latency")
          @Nullable String key,
      @Option(
              names = {"-t", "--top"},
              paramLabel = "N",
              description = "only the first N tables; needs --sort")
          @Nullable Integer top,
      @Mixin FormatOption format,
      @Mixin TableArguments chosen) {
    chosen.require(
        key == null || TableOrder.keys().contains(key),
        "--sort takes " + String.join(", ", TableOrder.keys()) + "; others are not measured");
    chosen.require(
        top == null || (key != null && top > 0), "--top needs a positive number and --sort");
    List<String> names = chosen.keyspacesOrNames();
    Stream<TableInfo> tables = chosen.tables(inverts ? List.of() : names).stream();
    if (inverts) {
      tables = tables.filter(it -> !names.contains(it.keyspace()) && !names.contains(name(it)));
    }
    if (key != null) {
      tables = tables.sorted(TableOrder.by(key)).limit(top == null ? Long.MAX_VALUE : top);
    }
    return format
        .appliedTo(chosen)
        .print(tables.toList(), all -> Reports.tableStats(all.toArray(TableInfo[]::new)));
  }

  @Command(description = "Shows each table's directory.")
  static int datapaths(@Mixin FormatOption format, @Mixin TableArguments chosen) {
    String data = chosen.node().send(NodeAnswers.INFO).dataDirectory();
    Map<String, String> paths = new TreeMap<>();
    for (TableInfo table : chosen.tables(chosen.keyspacesOrNames())) {
      paths.put(name(table), data + "/storage/tables/" + table.id());
    }
    StringBuilder report = new StringBuilder();
    paths.forEach((table, path) -> report.append(table + "\n  " + path + "\n"));
    return format.appliedTo(chosen).print(paths, _ -> report.toString());
  }

  @Command(
      aliases = "profileload",
      description = {
        "Shows the most requested partitions.",
        "Nodes sample continuously, and a request's weight halves every ten seconds."
      })
  static int toppartitions(
      @Option(
              names = "-k",
              paramLabel = "N",
              description = "how many (default: ${DEFAULT-VALUE})",
              defaultValue = "10")
          int count,
      @Option(
              names = "-a",
              paramLabel = "SAMPLERS",
              description = "READS, WRITES, or both (default)",
              defaultValue = "READS,WRITES")
          String samplers,
      @Parameters(
              paramLabel = "[KEYSPACE [TABLE]] [MILLIS]",
              hideParamSyntax = true,
              description = "the table (default: all), and how long to wait first")
          @Nullable List<String> arguments,
      @Mixin Invocation call) {
    List<String> words = new ArrayList<>(arguments == null ? List.of() : arguments);
    boolean waits = !words.isEmpty() && words.getLast().matches("\\d{1,9}");
    long millis = waits ? Long.parseLong(words.removeLast()) : 0;
    call.require(words.size() <= 2, "toppartitions takes one table: KEYSPACE TABLE MILLIS");
    call.require(count >= 0, "-k must not be negative");
    List<String> kinds = List.of(samplers.toUpperCase(Locale.ROOT).split(",", -1));
    call.require(
        Set.of("READS", "WRITES").containsAll(kinds),
        "nodes sample only READS and WRITES; see also 'statements', 'largest' and 'transactions'");
    boolean isBoth = Set.copyOf(kinds).size() == 2;
    AdminRoute<TopPartitions> request =
        NodeTool.forTables(
            TableAnswers.TOP_PARTITIONS.with("count", isBoth ? count : Integer.MAX_VALUE),
            words.isEmpty() ? null : words.getFirst(),
            words.size() == 2 ? words.getLast() : null);
    Pause.millis(millis);
    TopPartitions answer = call.node().send(request);
    ToDoubleFunction<TopPartition> share =
        kinds.contains("READS") ? TopPartition::shareOfReads : TopPartition::shareOfWrites;
    return call.print(isBoth ? answer : ranked(answer, share, count), TopReport::partitions);
  }

  private static TopPartitions ranked(
      TopPartitions all, ToDoubleFunction<TopPartition> share, int count) {
    return new TopPartitions(
        all.sampledReads(),
        all.sampledWrites(),
        all.partitions().stream()
            .filter(each -> share.applyAsDouble(each) > 0)
            .sorted(Comparator.comparingDouble(share).reversed())
            .limit(count)
            .toList());
  }

  @Command(description = "Shows the largest partitions, rows and collections.")
  static int largest(
      @Option(
              names = "-k",
              paramLabel = "N",
              description = "how many by size, items and tombstones (default: ${DEFAULT-VALUE})",
              defaultValue = "5")
          int count,
      @Mixin TableArguments chosen) {
    return chosen.print(
        chosen.fetch(chosen.requests(TableAnswers.LARGEST.with("count", count))), Reports::largest);
  }

  @Command(
      description = {
        "Shows table latencies and partition sizes.",
        "The latencies cover the time since the node started."
      })
  static int tablehistograms(@Mixin TableArguments chosen) {
    return chosen.print(
        chosen.fetch(chosen.requests(TableAnswers.TABLE_HISTOGRAMS)), HistogramReports::tables);
  }

  @Command(description = "Lists a partition's replicas.")
  static int getendpoints(@Mixin PartitionArguments chosen) {
    return chosen.show(chosen.request(TableAnswers.ENDPOINTS, "key"), Reports::endpoints);
  }

  @Command(description = "Lists the SSTables that contain a partition.")
  static int getsstables(
      @Option(
              names = {"-hf", "--hex-format"},
              description = "KEY is the encoded key in hexadecimal")
          boolean isHex,
      @Mixin PartitionArguments chosen) {
    return chosen.show(
        chosen.request(TableAnswers.SSTABLES, isHex ? "hex_key" : "key"),
        answer -> Reports.lines("", answer.sstables()));
  }

  /** The arguments {@code KEYSPACE TABLE KEY} or {@code KEYSPACE.TABLE KEY}. */
  static final class PartitionArguments extends Invocation {
    @Parameters(
        paramLabel = "KEYSPACE TABLE KEY",
        hideParamSyntax = true,
        description = "separate the parts of a composite key with ':'")
    private List<String> words = new ArrayList<>();

    <T> AdminRoute<T> request(AdminRoute<T> route, String parameterOfKey) {
      boolean isDotted = words.size() == 2 && words.getFirst().contains(".");
      require(isDotted || words.size() == 3, "name a table and a key: KEYSPACE TABLE KEY");
      return NodeTool.forTables(route, words.get(0), isDotted ? null : words.get(1))
          .with(parameterOfKey, words.getLast());
    }
  }

  /**
   * The arguments that select tables: {@code shop}, {@code shop orders items} or {@code shop.orders
   * bank}. No arguments select all tables.
   */
  static final class TableArguments extends Invocation {
    @Parameters(
        paramLabel = "TABLES",
        description = "KEYSPACE [TABLE...], or KEYSPACE.TABLE... (default: all)")
    private List<String> words = new ArrayList<>();

    /** Returns each selection as {@code keyspace} or {@code keyspace.table}. */
    List<String> names() {
      return areQualified()
          ? words
          : words.stream().skip(1).map(table -> words.getFirst() + "." + table).toList();
    }

    /**
     * Like {@link #names}, for commands that take several keyspaces in Cassandra. The schema
     * decides whether {@code a b} means two keyspaces or one table.
     */
    List<String> keyspacesOrNames() {
      return areQualified() || (!words.get(1).equals(words.get(0)) && isKeyspace(words.get(1)))
          ? words
          : names();
    }

    private boolean areQualified() {
      return words.size() < 2 || words.stream().anyMatch(word -> word.contains("."));
    }

    private boolean isKeyspace(String name) {
      return node().send(ClusterAnswers.DESCRIPTION).keyspaces().containsKey(name);
    }

    /**
     * Returns one request per selection. Checks the names first, so that a typo in the last one
     * does not leave the command half done.
     */
    <T> List<AdminRoute<T>> requests(AdminRoute<T> route) {
      if (names().size() > 1) {
        tables(names());
      }
      return requests(route, names());
    }

    private static <T> List<AdminRoute<T>> requests(AdminRoute<T> route, List<String> names) {
      return names.isEmpty()
          ? List.of(route)
          : names.stream()
              .distinct()
              .filter(name -> names.stream().noneMatch(other -> name.startsWith(other + ".")))
              .map(name -> NodeTool.forTables(route, name, null))
              .toList();
    }

    /** Fetches the named tables. Fails if one does not exist. */
    List<TableInfo> tables(List<String> names) {
      return fetch(requests(TableAnswers.TABLES, names));
    }

    /** Sends each request, and concatenates the answers. */
    <T> List<T> fetch(List<AdminRoute<T[]>> requests) {
      return requests.stream().flatMap(each -> Arrays.stream(node().send(each))).toList();
    }
  }
}
