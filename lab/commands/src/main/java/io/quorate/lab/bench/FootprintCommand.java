package io.quorate.lab.bench;

import io.quorate.lab.bench.SuiteResult.Figure;
import io.quorate.tools.cli.Amounts;
import io.quorate.tools.cli.CommandFailed;
import io.quorate.tools.cli.Pause;
import java.io.File;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code quorate bench footprint}. */
@Command(
    name = "footprint",
    sortOptions = false,
    description = {
      "Loads tables with default settings into one node or two, and compacts them. Reports their"
          + " size on the disk, and the CPU time that it takes to read a row."
    })
final class FootprintCommand implements Callable<Integer> {
  private static final int IN_FLIGHT = 64;
  private static final long POLL_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final String LINE = "%-10s %-16s %11s %6s %10s %12s %6s\n";

  @Mixin private ComparedServers compared = new ComparedServers();

  @Option(
      names = "--data",
      required = true,
      paramLabel = "DIR",
      description = "the data directory of the node; repeat it for the second one")
  private List<Path> directories = new ArrayList<>();

  @Option(
      names = "--nodetool",
      required = true,
      paramLabel = "COMMAND",
      description = "the shell command for the node's nodetool; repeat it for the second one")
  private List<String> nodetools = new ArrayList<>();

  @Option(
      names = "--packages",
      paramLabel = "FILE",
      description = "the output of 'apt-cache dumpavail', for two tables with real text")
  private @Nullable Path packages;

  @Option(
      names = "--readings",
      paramLabel = "N",
      description = "rows of the time series (default: ${DEFAULT-VALUE})")
  private int readings = 200_000;

  @Option(
      names = "--seconds",
      paramLabel = "SECONDS",
      description = "length of a turn of reads; 0 for no reads (default: 2)")
  private double seconds = 2;

  @Mixin private ResultFile resultFile = new ResultFile();

  private final List<Map<String, Object>> results = new ArrayList<>();

  @Override
  public Integer call() {
    compared.require(
        readings > 0 && readings <= 10_000_000, "--readings takes a number from 1 to 10000000");
    compared.require(seconds >= 0 && seconds <= 3_600, "--seconds takes a time of up to an hour");
    for (Path directory : directories) {
      compared.require(Files.isDirectory(directory), directory + " is not a directory");
    }
    List<FootprintTable> tables = new ArrayList<>();
    if (packages != null) {
      tables.addAll(FootprintTable.packages(packages));
    }
    tables.add(FootprintTable.readings(readings));
    try (ComparedServers connected = compared) {
      List<SuiteServer> servers = connected.connect(0, null, null);
      connected.require(
          directories.size() == servers.size() && nodetools.size() == servers.size(),
          "give --data and --nodetool once for each server");
      for (int i = 0; i < servers.size(); i++) {
        load(servers.get(i), tables, nodetools.get(i));
      }
      connected.print(
          LINE.formatted("table", "server", "bytes", "ratio", "bytes/row", "CPU us/read", "ratio"));
      tables.forEach(table -> report(table, sizes(servers, table), reads(servers, table), servers));
    }
    return 0;
  }

  private void load(SuiteServer server, List<FootprintTable> tables, String nodetool) {
    server.useKeyspace();
    for (FootprintTable table : tables) {
      server.client.changeSchema("DROP TABLE IF EXISTS " + table.name());
      server.client.changeSchema("CREATE TABLE " + table.name() + " " + table.definition());
    }
    server.client.readSchema();
    for (FootprintTable table : tables) {
      String insert = table.insert();
      server.write(
          "loading " + table.name(),
          table.rows().size(),
          IN_FLIGHT,
          (row, _) -> server.client.send(insert, table.rows().get((int) row).toArray()).applied(),
          compared::show);
    }
    List<String> names = tables.stream().map(FootprintTable::name).toList();
    run(nodetool + " flush " + compared.keyspace);
    names.forEach(name -> run(nodetool + " compact " + compared.keyspace + " " + name));
  }

  private void run(String command) {
    compared.show(command);
    try {
      Process process = new ProcessBuilder("sh", "-c", command).redirectErrorStream(true).start();
      String output = new String(process.getInputStream().readAllBytes(), Charset.defaultCharset());
      if (process.onExit().join().exitValue() != 0) {
        throw new CommandFailed("'" + command + "' failed: " + output.strip());
      }
    } catch (IOException e) {
      throw new CommandFailed("cannot run '" + command + "': " + e.getMessage(), e);
    }
  }

  /** A server deletes the inputs of a compaction a little later, so each size must repeat. */
  private List<Long> sizes(List<SuiteServer> servers, FootprintTable table) {
    List<Long> sizes = new ArrayList<>();
    for (int i = 0; i < servers.size(); i++) {
      String query =
          "SELECT id FROM system_schema.tables WHERE keyspace_name = '%s' AND table_name = '%s'"
              .formatted(compared.keyspace, table.name());
      String id = servers.get(i).client.run(query).getFirst().toString();
      long bytes = size(directories.get(i), id);
      for (long before = -1; bytes != before; bytes = size(directories.get(i), id)) {
        before = bytes;
        Pause.untilNanos(System.nanoTime() + POLL_NANOS);
      }
      if (bytes == 0) {
        throw new CommandFailed(directories.get(i) + " has no files of the table " + table.name());
      }
      sizes.add(bytes);
    }
    return sizes;
  }

  /** Quorate, Cassandra and ScyllaDB end the name of a table's directory with the table's id. */
  private static long size(Path data, String tableId) {
    return size(data.toFile(), tableId.replace("-", ""));
  }

  /** A file that is deleted meanwhile counts as empty. */
  private static long size(File directory, String digits) {
    boolean isOfTable = directory.getName().replace("-", "").endsWith(digits);
    long bytes = 0;
    for (File entry : Objects.requireNonNullElse(directory.listFiles(), new File[0])) {
      if (entry.isFile()) {
        bytes += isOfTable ? entry.length() : 0;
      } else if (!isOfTable && !entry.getName().endsWith("snapshots")) {
        bytes += size(entry, digits);
      }
    }
    return bytes;
  }

  /** Returns the CPU time of a read on each server. Their first two turns are the warm-up. */
  private List<Double> reads(List<SuiteServer> servers, FootprintTable table) {
    if (seconds == 0) {
      return servers.stream().map(_ -> Double.NaN).toList();
    }
    String select = table.select();
    List<LoadGenerator.Source> reads = new ArrayList<>();
    for (SuiteServer server : servers) {
      reads.add((_, random) ->
          server.client.send(select, table.key(random.nextInt(table.rows().size()))).rows(1));
    }
    return compared.inTurns("reading " + table.name(), 2, IN_FLIGHT, seconds, reads).stream()
        .map(result -> result.median(Figure.CPU))
        .toList();
  }

  private void report(
      FootprintTable table, List<Long> sizes, List<Double> micros, List<SuiteServer> servers) {
    for (int i = 0; i < servers.size(); i++) {
      boolean hasRatios = i < servers.size() - 1;
      compared.print(
          LINE.formatted(
              table.name(),
              servers.get(i).name,
              Amounts.count(sizes.get(i)),
              hasRatios ? ratio(sizes.get(i), sizes.getLast()) : "",
              SuiteReport.number((double) sizes.get(i) / table.rows().size()),
              SuiteReport.number(micros.get(i)),
              hasRatios ? ratio(micros.get(i), micros.getLast()) : ""));
      Map<String, Object> json = new TreeMap<>();
      json.put("table", table.name());
      json.put("server", servers.get(i).name);
      json.put("rows", table.rows().size());
      json.put("bytes", sizes.get(i));
      if (!micros.get(i).isNaN()) {
        json.put("read_cpu_micros", micros.get(i));
      }
      results.add(json);
    }
    resultFile.write(results);
  }

  private static String ratio(double first, double second) {
    return Double.isNaN(first / second) ? "-" : String.format(Locale.ROOT, "%.2f", first / second);
  }
}
