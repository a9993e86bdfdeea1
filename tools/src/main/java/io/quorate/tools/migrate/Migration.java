package io.quorate.tools.migrate;

import io.quorate.admin.api.Json;
import io.quorate.client.KeyspaceSchema.TableSchema;
import io.quorate.client.Session;
import io.quorate.client.Statement;
import io.quorate.environment.real.PrivateFiles;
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
import io.quorate.migrate.schema.CqlWords;
import io.quorate.migrate.schema.Hidden;
import io.quorate.migrate.schema.Remark;
import io.quorate.migrate.schema.TableClaims;
import io.quorate.migrate.schema.TableDefinition;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.types.Identifiers;
import io.quorate.tools.cli.Amounts;
import io.quorate.tools.cli.CommandFailed;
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
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.StringJoiner;
import java.util.UUID;
import java.util.function.ObjLongConsumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;

/** The two clusters of a command, and the passes through their tables. Used by one thread. */
final class Migration implements AutoCloseable {
  /** The source has clients of its own. The target gets a request for each row. */
  private static final int SOURCE_REQUESTS = 32;

  private static final int TARGET_REQUESTS = 256;
  private static final int NAMES_SHOWN = 5;

  /** No pass compares these. They change a read only after a further write. */
  static final String NEVER_COMPARED = "tombstones, row markers, write times of counters";

  static final String CQL_CHECKPOINT = "checkpoint";
  static final String FILES_CHECKPOINT = "files-checkpoint";

  private final MigrateOptions options;
  private final PrintWriter out;
  private final PrintWriter err;
  private final ClusterLink targetLink;
  private final CqlCluster target;
  private final ReadRate rate;

  /** The remarks that are not about the schema of a live source. */
  private final Set<Remark> remarks = new LinkedHashSet<>();

  /** Null if only files are given. */
  private final @Nullable LiveSource source;

  /** Null until the command is about to write rows. */
  private @Nullable TableClaims claims;

  private record LiveSource(ClusterLink link, CqlCluster cluster, SchemaMove schema) {}

  /**
   * A table of both clusters.
   *
   * @param schema has the columns of the source. The target may have more
   * @param identity tells it from a table with the same name in another pair of clusters
   */
  record MovedTable(String keyspace, TableSchema schema, String identity, long estimatedBytes) {
    String name() {
      return schema.name();
    }

    String quoted() {
      return CqlWords.name(keyspace, name());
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
      long failed) {
    /** Returns the number of rows whose values or TTLs are not known to be equal. */
    long unequal() {
      return different + changing + failed;
    }
  }

  Migration(MigrateOptions options, CommandLine line) {
    options.check();
    this.options = options;
    this.out = line.getOut();
    this.err = line.getErr();
    this.rate = new ReadRate(options.bytesPerSecond());
    ClusterLink from =
        options.files.areGiven() && options.from.isEmpty() ? null : options.connectToSource();
    try {
      this.targetLink = options.connectToTarget();
    } catch (RuntimeException e) {
      if (from != null) {
        from.close();
      }
      throw e;
    }
    this.target = targetLink.cluster(options.targetLevel, TARGET_REQUESTS);
    this.source =
        from == null
            ? null
            : new LiveSource(
                from,
                from.cluster(options.sourceLevel, SOURCE_REQUESTS + options.parallelism),
                new SchemaMove(options, from, targetLink, out, this::say));
  }

  /** The work of a command, which returns its exit code. */
  interface Work {
    int run(Migration migration) throws IOException, InterruptedException;
  }

  /** Connects, locks the state, and runs the work. */
  static int run(MigrateOptions options, CommandLine line, Work work)
      throws IOException, InterruptedException {
    try (Migration migration = new Migration(options, line);
        FileChannel _ = lock(options)) {
      migration.rewindAfterFailedRows();
      try (Claimed _ = migration::releaseClaims) {
        return work.run(migration);
      } catch (Hidden.NotAccepted stop) {
        return migration.stopped(stop);
      }
    }
  }

  /** As a resource, it adds its own failure to that of the work, and does not replace it. */
  private interface Claimed extends AutoCloseable {
    @Override
    void close();
  }

  /** Keeps other commands from writing to some tables, until this one ends. */
  void claim(List<MovedTable> tables) throws IOException, InterruptedException {
    if (claims == null) {
      String place = options.state.toAbsolutePath().toString();
      claims = new TableClaims(target.session(), stateId(options.state), place);
    }
    claims.claim(SchemaMove.names(tables));
  }

  /**
   * Identifies a state directory by its lock file. A copy of the directory must get another id,
   * because a command may still run with the original.
   */
  private static String stateId(Path state) throws IOException {
    Path id = state.resolve("id");
    if (!Files.exists(id) || Files.size(id) == 0) {
      Files.writeString(
          id, UUID.randomUUID().toString(), StandardOpenOption.CREATE, StandardOpenOption.SYNC);
    }
    // The number of the device can change at a reboot.
    Path lock = state.resolve("lock");
    String all =
        Files.readString(id)
            + Files.getAttribute(lock, "unix:ino")
            + Files.getAttribute(lock, "creationTime");
    return UUID.nameUUIDFromBytes(all.getBytes(StandardCharsets.UTF_8)).toString();
  }

  private void releaseClaims() {
    try {
      if (claims != null) {
        claims.release();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt(); // the claims stay, as after a kill
    }
  }

  /** Returns null if only files are given. */
  @Nullable ClusterLink sourceLink() {
    return source == null ? null : source.link();
  }

  /** Needs a live source. */
  SchemaMove schema() {
    return Objects.requireNonNull(source).schema();
  }

  ClusterLink targetLink() {
    return targetLink;
  }

  CqlCluster target() {
    return target;
  }

  ReadRate rate() {
    return rate;
  }

  boolean hasRowsInTarget(MovedTable table) {
    return hasRows(target.session(), table.quoted(), table.schema(), options.targetLevel);
  }

  /** Reads only a key, because the row may be large. */
  static boolean hasRows(Session session, String name, TableSchema table, ConsistencyLevel level) {
    String key = Identifiers.quoteIfNeeded(table.partitionKey().getFirst().name());
    Statement first = Statement.of("SELECT " + key + " FROM " + name + " LIMIT 1");
    return session.execute(first.withConsistency(level)).first() != null;
  }

  /** Prints the remarks that are new, and keeps them for the conclusion. */
  void remark(List<Remark> found) {
    RemarkText.lines(found.stream().filter(remarks::add).toList(), NAMES_SHOWN).forEach(this::say);
  }

  /**
   * Makes a remark without whose acceptance no row is written.
   *
   * @throws Hidden.NotAccepted unless the user has accepted the remark
   */
  void require(Remark remark) {
    if (!options.accepts(remark.acceptedAs())) {
      throw new Hidden.NotAccepted(remark);
    }
    remark(List.of(remark));
  }

  /** Explains why the work has stopped, and returns the exit code. */
  private int stopped(Hidden.NotAccepted stop) {
    remark(List.of(stop.remark()));
    say("the copy stopped before these rows. Rerun the command to resume");
    return conclusion().exitCode();
  }

  Conclusion conclusion() {
    List<Remark> all = new ArrayList<>(remarks);
    if (source != null) {
      all.addAll(source.schema().remarks());
    }
    return new Conclusion(options, all, this::say);
  }

  /** Returns the beginning of the conclusion on a pass that has left no difference. */
  static String equalRows(long rows, long withLaterTime) {
    return "the target has the values%s and TTLs of the source's %s rows%s"
        .formatted(
            withLaterTime == 0 ? ", write times" : "",
            Amounts.count(rows),
            withLaterTime == 0
                ? ""
                : " (" + Amounts.count(withLaterTime) + " with a later write time)");
  }

  /**
   * Two runs at the same time would both append to a list, add to a counter, and write the report.
   */
  static FileChannel lock(MigrateOptions options) throws IOException {
    PrivateFiles.createDirectories(options.state);
    FileChannel file =
        FileChannel.open(
            options.state.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    if (file.tryLock() == null) {
      file.close();
      throw new CommandFailed("another migration is running with the state in " + options.state);
    }
    return file;
  }

  /**
   * Removes the chosen tables from the checkpoints of both kinds of copies. Clients may use these
   * tables from now on, so a later copy has to ask for {@code --overwrite}.
   */
  static void forget(MigrateOptions options, ClusterLink target) throws IOException {
    Set<String> ids =
        target.schema().tables().stream()
            .filter(options.chosen()::has)
            .map(TableDefinition::id)
            .collect(Collectors.toSet());
    for (String name : List.of(CQL_CHECKPOINT, FILES_CHECKPOINT)) {
      if (options.only.isEmpty()) {
        Files.deleteIfExists(options.state.resolve(name));
      } else {
        Checkpoint.read(options.state.resolve(name)).forget(ids);
      }
    }
  }

  /**
   * Lets an interrupted copy of files start over if rows before its checkpoint may have failed.
   * Only the report shows that, and any pass replaces the report.
   */
  private void rewindAfterFailedRows() throws IOException {
    if (Files.exists(report()) && Files.size(report()) > 0) {
      Checkpoint checkpoint = Checkpoint.read(options.state.resolve(FILES_CHECKPOINT));
      if (checkpoint.isWithinPass()) {
        checkpoint.endPass();
      }
    }
  }

  Path report() {
    return options.state.resolve("report.txt");
  }

  /** Prints a sentence about the result. With JSON, it is only for the person who watches. */
  void say(String text) {
    PrintWriter to = options.isJson ? err : out;
    to.println(text);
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
    if (mode != Mode.COMPARE) {
      claim(tables);
    }
    List<Pass.Table> work = new ArrayList<>();
    for (MovedTable table : tables) {
      work.add(
          new Pass.Table(
              table.identity(), table.estimatedBytes(), findings -> copy(table, mode, findings)));
    }
    return pass(title, work, checkpoint, stops);
  }

  /** Runs a pass with any work in its tables. */
  PassResult pass(
      String title, List<Pass.Table> tables, Checkpoint checkpoint, Predicate<Findings> stops)
      throws IOException, InterruptedException {
    PrivateFiles.createDirectories(options.state);
    try (PrintStream report =
        new PrintStream(new FileOutputStream(report().toFile()), true, StandardCharsets.UTF_8)) {
      Findings findings =
          new Findings(report::println, hidden -> options.accepts(hidden.toString()));
      Pass pass = new Pass(tables, findings, checkpoint);
      PassProgress progress = new PassProgress(err, title, findings, pass.share());
      try {
        pass.run(
            options.parallelism,
            share -> {
              progress.show(share);
              return !stops.test(findings);
            });
      } catch (CqlCluster.Unreachable e) {
        throw new CommandFailed(e.getMessage() + "; run the command again to continue", e);
      } finally {
        progress.clear();
      }
      if (report.checkError()) {
        throw new CommandFailed("cannot write " + report());
      }
      PassResult result = result(title, progress.seconds(), findings);
      out.println(options.isJson ? Json.write(result) : describe(result));
      if (!options.files.areGiven()) { // files have brought what CQL hides
        remark(findings.hidden());
      }
      return result;
    }
  }

  private TableCopy copy(MovedTable table, Mode mode, Findings findings) {
    TableLayout layout = TableLayout.read(target.session(), table.keyspace(), table.schema());
    CqlRows rows = new CqlRows(Objects.requireNonNull(source).cluster(), layout, rate);
    return new TableCopy(layout, rows, target, mode, findings);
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
    if (source != null) {
      source.link().close();
    }
    target.session().close();
  }
}
