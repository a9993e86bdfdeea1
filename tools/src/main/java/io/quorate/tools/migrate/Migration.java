package io.quorate.tools.migrate;

import io.quorate.client.KeyspaceSchema.TableSchema;
import io.quorate.client.Row;
import io.quorate.client.Statement;
import io.quorate.migrate.rows.Checkpoint;
import io.quorate.migrate.rows.CqlCluster;
import io.quorate.migrate.rows.CqlRows;
import io.quorate.migrate.rows.Findings;
import io.quorate.migrate.rows.Findings.Count;
import io.quorate.migrate.rows.Pass;
import io.quorate.migrate.rows.ReadRate;
import io.quorate.migrate.rows.TableCopy;
import io.quorate.migrate.rows.TableCopy.Mode;
import io.quorate.migrate.rows.TableLayout;
import io.quorate.node.api.Json;
import io.quorate.protocol.types.Identifiers;
import io.quorate.tools.Amounts;
import io.quorate.tools.CommandFailed;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.UUID;
import java.util.function.ObjLongConsumer;
import java.util.function.Predicate;
import picocli.CommandLine;

/** The two clusters of a command, and the passes through their tables. Used by one thread. */
final class Migration implements AutoCloseable {
  /** The source has clients of its own. The target gets a request for each row. */
  private static final int SOURCE_REQUESTS = 32;

  private static final int TARGET_REQUESTS = 256;

  private final MigrateOptions options;
  private final PrintWriter out;
  private final PrintWriter err;
  private final CqlCluster source;
  private final CqlCluster target;
  private final ReadRate rate;

  /**
   * A table of both clusters.
   *
   * @param identity tells it from a table with the same name in another pair of clusters
   */
  record MovedTable(String keyspace, String name, String identity, long estimatedBytes) {
    String quoted() {
      return Identifiers.quoteIfNeeded(keyspace) + "." + Identifiers.quoteIfNeeded(name);
    }
  }

  /** The counts of a pass; see {@link Count}. */
  record PassResult(
      String pass,
      double seconds,
      long rows,
      long bytes,
      long copied,
      long changing,
      long different,
      long later,
      long failed) {}

  Migration(MigrateOptions options, CommandLine line) {
    options.check();
    this.options = options;
    this.out = line.getOut();
    this.err = line.getErr();
    this.rate = new ReadRate((long) (options.rateMebibytes * (1 << 20)));
    this.source =
        new CqlCluster(
            options.connectToSource(), options.sourceLevel, SOURCE_REQUESTS + options.parallelism);
    try {
      this.target = new CqlCluster(options.connectToTarget(), options.targetLevel, TARGET_REQUESTS);
    } catch (RuntimeException e) {
      source.session().close();
      throw e;
    }
  }

  /** Returns the selected tables of the source, all of which the target must have. */
  List<MovedTable> tables() {
    String query = "SELECT keyspace_name, table_name, id FROM system_schema.tables";
    Map<List<String>, UUID> targetIds = new HashMap<>();
    target.session().execute(query).forEach(row -> targetIds.put(name(row), row.getUuid("id")));
    List<MovedTable> tables = new ArrayList<>();
    for (Row row : source.session().execute(query)) {
      String keyspace = name(row).getFirst();
      String table = name(row).getLast();
      if (!keyspace.matches("system(_.*)?") && options.selects(keyspace, table)) {
        UUID targetId = targetIds.get(name(row));
        if (targetId == null) {
          throw new CommandFailed("the target has no table " + keyspace + "." + table);
        }
        tables.add(new MovedTable(keyspace, table, row.getUuid("id") + "." + targetId, 1));
      }
    }
    return tables;
  }

  private static List<String> name(Row row) {
    return List.of(
        Objects.requireNonNull(row.getString("keyspace_name")),
        Objects.requireNonNull(row.getString("table_name")));
  }

  boolean hasRowsInTarget(MovedTable table) {
    Statement first = Statement.of("SELECT * FROM " + table.quoted() + " LIMIT 1");
    return target.session().execute(first.withConsistency(options.targetLevel)).first() != null;
  }

  /**
   * Two runs at the same time would both append to a list, add to a counter, and write the report.
   */
  FileChannel lock() throws IOException {
    Files.createDirectories(options.state);
    FileChannel file =
        FileChannel.open(
            options.state.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    if (file.tryLock() == null) {
      file.close();
      throw new CommandFailed("another migration runs with the state in " + options.state);
    }
    return file;
  }

  Path report() {
    return options.state.resolve("report.txt");
  }

  /** Prints a sentence about the result. With JSON, it is only for the person who watches. */
  void say(String text) {
    PrintWriter to = options.isJson ? err : out;
    to.println(text);
    to.flush();
  }

  /**
   * Runs a pass, writes its report, and prints its result.
   *
   * @param stops is asked each second whether to end the pass early
   */
  PassResult pass(
      String title,
      List<MovedTable> tables,
      Mode mode,
      Checkpoint checkpoint,
      Predicate<Findings> stops)
      throws IOException, InterruptedException {
    Files.createDirectories(options.state);

    try (PrintStream report =
        new PrintStream(new FileOutputStream(report().toFile()), true, StandardCharsets.UTF_8)) {
      Findings findings = new Findings(report::println);
      List<Pass.Table> work = new ArrayList<>();
      for (MovedTable table : tables) {
        work.add(
            new Pass.Table(
                table.identity(), table.estimatedBytes(), () -> copy(table, mode, findings)));
      }
      Pass pass = new Pass(work, checkpoint);
      PassProgress progress = new PassProgress(err, title, findings, pass.share());
      try {
        pass.run(
            options.parallelism,
            share -> {
              progress.show(share);
              return !stops.test(findings);
            });
      } catch (CqlCluster.Unreachable e) {
        throw new CommandFailed(
            "a cluster does not answer (" + e.getMessage() + "); run the command again to continue",
            e);
      } finally {
        progress.clear();
      }
      if (report.checkError()) {
        throw new CommandFailed("cannot write " + report());
      }
      PassResult result = result(title, progress.seconds(), findings);
      out.println(options.isJson ? Json.write(result) : describe(result));
      out.flush();
      return result;
    }
  }

  private TableCopy copy(MovedTable table, Mode mode, Findings findings) {
    TableSchema schema =
        target
            .session()
            .schema(table.keyspace())
            .map(keyspace -> keyspace.tables().get(table.name()))
            .orElseThrow(() -> new CommandFailed("the target has no table " + table.quoted()));
    TableLayout layout = TableLayout.read(target.session(), table.keyspace(), schema);
    return new TableCopy(layout, new CqlRows(source, layout, rate), target, mode, findings);
  }

  private static PassResult result(String title, double seconds, Findings findings) {
    return new PassResult(
        title,
        seconds,
        findings.get(Count.ROWS),
        findings.get(Count.BYTES),
        findings.get(Count.COPIED),
        findings.get(Count.CHANGING),
        findings.get(Count.DIFFERENT),
        findings.get(Count.LATER),
        findings.get(Count.FAILED));
  }

  private static String describe(PassResult pass) {
    StringJoiner counts = new StringJoiner(", ").setEmptyValue("no difference");
    ObjLongConsumer<String> add =
        (name, count) -> {
          if (count > 0) {
            counts.add(Amounts.count(count) + " " + name);
          }
        };
    add.accept("copied", pass.copied());
    add.accept("still changing", pass.changing());
    add.accept("different", pass.different());
    add.accept("with a later write time", pass.later());
    add.accept("failed", pass.failed());
    return "%s: %s rows, %s in %s; %s"
        .formatted(
            pass.pass(),
            Amounts.count(pass.rows()),
            Amounts.bytes(pass.bytes()),
            Amounts.duration((long) Math.ceil(pass.seconds())),
            counts);
  }

  @Override
  public void close() {
    source.session().close();
    target.session().close();
  }
}
