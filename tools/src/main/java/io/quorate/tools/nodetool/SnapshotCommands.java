package io.quorate.tools.nodetool;

import io.quorate.admin.api.AdminRoute;
import io.quorate.admin.api.SnapshotAnswers;
import io.quorate.admin.api.SnapshotAnswers.Cleared;
import io.quorate.admin.api.SnapshotAnswers.Contents;
import io.quorate.admin.api.SnapshotAnswers.Created;
import io.quorate.admin.api.SnapshotAnswers.ListedSnapshot;
import io.quorate.admin.api.SnapshotAnswers.Verified;
import io.quorate.admin.api.TaskAnswers.StartedTasks;
import io.quorate.admin.api.TaskAnswers.Task;
import io.quorate.backup.BackupId;
import io.quorate.tools.cli.CommandFailed;
import io.quorate.tools.cli.TimeSpan;
import io.quorate.tools.nodetool.NodeTool.Invocation;
import io.quorate.tools.nodetool.TableCommands.TableArguments;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands for the snapshots of one node. */
final class SnapshotCommands {
  private SnapshotCommands() {}

  /** Converts a time span, or a plain number of seconds. */
  static final class TtlSeconds implements CommandLine.ITypeConverter<Long> {
    @Override
    public Long convert(String text) {
      return text.matches("\\d{1,18}") ? Long.valueOf(text) : new TimeSpan().convert(text);
    }
  }

  @Command(
      description = {
        "Takes a hard-link snapshot of one node.",
        "For the whole cluster, use 'backup'."
      })
  static int snapshot(
      @Option(
              names = {"-t", "--tag"},
              paramLabel = "NAME",
              description = "the snapshot's name (default: the time)")
          @Nullable String tag,
      @Option(
              names = {"-cf", "--table", "--column-family"},
              paramLabel = "TABLE",
              description = "only this table of the keyspace")
          @Nullable String table,
      @Option(
              names = {"-kt", "-kc", "--kt-list", "--kc.list"},
              paramLabel = "LIST",
              description = "only these tables: KEYSPACE.TABLE,...")
          @Nullable String list,
      @Option(
              names = "--series",
              paramLabel = "NAME",
              description = "the series that --keep applies to")
          @Nullable String series,
      @Option(
              names = "--keep",
              paramLabel = "N",
              description = "keep only the newest N snapshots of the series")
          int keep,
      @Option(
              names = "--ttl",
              paramLabel = "TIME",
              converter = TtlSeconds.class,
              description = "delete it after this time, such as 90m or 3d")
          long ttlSeconds,
      @Mixin TableArguments chosen) {
    List<String> names = chosen.keyspacesOrNames();
    chosen.require(list == null || names.isEmpty(), "with -kt, name no other keyspaces or tables");
    chosen.require(table == null || names.size() == 1, "--table needs exactly one keyspace");
    String all = list == null ? String.join(",", names) : list;
    AdminRoute<Created> request =
        SnapshotAnswers.SNAPSHOT
            .with("name", tag != null ? tag : nameOfNow())
            .with("series", series)
            .with("keep", keep)
            .with("ttl_seconds", ttlSeconds);
    return chosen.show(
        all.contains(",") && table == null
            ? request.with("keyspace", all)
            : NodeTool.forTables(request, list == null && names.isEmpty() ? null : all, table),
        SnapshotReports::made);
  }

  /** Returns the default name of a snapshot or a backup. */
  static String nameOfNow() {
    return DateTimeFormatter.ofPattern("uuuuMMdd-HHmmss", Locale.ROOT)
        .format(LocalDateTime.now(ZoneId.systemDefault()));
  }

  @Command(description = "Lists a node's snapshots.")
  static int listsnapshots(
      @Option(
              names = {"-nt", "--no-ttl"},
              description = "omit snapshots that expire")
          boolean onlyPermanent,
      @Mixin Invocation call) {
    List<ListedSnapshot> shown =
        snapshots(call)
            .filter(it ->
                !onlyPermanent
                    || it.intact() == null
                    || it.intact().contents().expiresMillis() == 0)
            .toList();
    return call.print(shown, all -> SnapshotReports.list(all.toArray(ListedSnapshot[]::new)));
  }

  private static Stream<ListedSnapshot> snapshots(Invocation call) {
    return Stream.of(call.node().send(SnapshotAnswers.SNAPSHOTS));
  }

  @Command(
      description = {
        "Deletes snapshots.",
        "This includes the auto snapshots, which undo a TRUNCATE or DROP. An auto snapshot is"
            + " deleted on all nodes."
      })
  static int clearsnapshot(
      @Option(names = "-t", paramLabel = "NAME", description = "the snapshot with this name")
          @Nullable String tag,
      @Option(names = "--all", description = "all snapshots, except that of a running backup")
          boolean all,
      @Option(
              names = "--older-than",
              paramLabel = "TIME",
              converter = TimeSpan.class,
              description = "with --all: only if older than this, such as 7d")
          @Nullable Long ageSeconds,
      @Option(
              names = "--older-than-timestamp",
              paramLabel = "INSTANT",
              description = "the same with a time, such as 2026-12-01T10:00:00Z")
          @Nullable Instant before,
      @Parameters(
              paramLabel = "NAME|KEYSPACE",
              description = "a snapshot; with -t or --all, only these keyspaces")
          @Nullable List<String> arguments,
      @Mixin Invocation call) {
    List<String> words = arguments == null ? List.of() : arguments;
    call.require(tag == null || !all, "give either -t or --all");
    call.require(ageSeconds == null || before == null, "give only one age limit");
    Instant limit = ageSeconds == null ? before : Instant.now().minusSeconds(ageSeconds);
    call.require(limit == null || all, "an age limit needs --all");
    if (tag == null && !all) {
      call.require(words.size() == 1, "name one snapshot, or give --all");
      return call.print(clear(call, words.getFirst()), SnapshotCommands::cleared);
    }
    // The list is complete before the first deletion, because the last filter may refuse.
    List<String> names =
        snapshots(call)
            .filter(it -> all ? BackupId.parse(it.snapshot()) == null : it.snapshot().equals(tag))
            .filter(it -> limit == null || contents(it).createdMillis() < limit.toEpochMilli())
            .filter(it -> words.isEmpty() || isWithin(it, words))
            .map(ListedSnapshot::snapshot)
            .toList();
    List<Cleared> gone = names.stream().map(name -> clear(call, name)).toList();
    String report = gone.stream().map(SnapshotCommands::cleared).collect(Collectors.joining());
    return call.print(gone, _ -> gone.isEmpty() ? "no snapshot matches\n" : report);
  }

  private static Contents contents(ListedSnapshot snapshot) {
    if (snapshot.intact() == null) {
      throw new CommandFailed(
          "nothing was deleted: snapshot "
              + snapshot.snapshot()
              + " is damaged, so its age and tables are unknown; clear it by name first");
    }
    return snapshot.intact().contents();
  }

  /** Returns whether a snapshot belongs to some keyspaces. Fails if only a part of it does. */
  private static boolean isWithin(ListedSnapshot snapshot, List<String> keyspaces) {
    List<String> tables = contents(snapshot).tables();
    List<String> others =
        tables.stream()
            .filter(table -> keyspaces.stream().noneMatch(name -> table.startsWith(name + ".")))
            .toList();
    if (others.size() == tables.size()) {
      return false;
    }
    if (!others.isEmpty()) {
      throw new CommandFailed(
          "nothing was deleted: snapshot %s also contains %s, and can only be cleared as a whole"
              .formatted(snapshot.snapshot(), others.getFirst()));
    }
    return true;
  }

  private static Cleared clear(Invocation call, String name) {
    return call.node().send(SnapshotAnswers.CLEAR_SNAPSHOT.with("name", name));
  }

  private static String cleared(Cleared answer) {
    return "cleared snapshot " + answer.snapshot() + "\n";
  }

  @Command(description = "Verifies a snapshot's checksums.")
  static int verifysnapshot(@Parameters(paramLabel = "NAME") String name, @Mixin Invocation call) {
    AdminRoute<Verified> request = SnapshotAnswers.VERIFY_SNAPSHOT.with("name", name);
    return NodeToolCommand.exitCode(
        work(call, request, SnapshotReports::verified).problems().isEmpty());
  }

  /** Starts a task on a snapshot, waits until it is over, and prints its result. */
  private static <T> T work(Invocation call, AdminRoute<T> route, Function<T, String> report) {
    Task task = call.awaitSuccess(route.with("wait", false).as(StartedTasks.class));
    T result = TaskWatch.result(task, route.answer());
    call.print(result, report);
    return result;
  }

  @Command(
      description = {
        "Copies a snapshot to a directory on the node.",
        "For the whole cluster, use 'backup'."
      })
  static void export(
      @Parameters(index = "0", paramLabel = "SNAPSHOT") String name,
      @Parameters(index = "1", paramLabel = "DIR", description = NodeTool.EXPORT_DIRECTORY)
          String directory,
      @Option(
              names = "--since",
              paramLabel = "SNAPSHOT",
              description = "an earlier snapshot in DIR, whose files are not copied again")
          @Nullable String since,
      @Mixin Invocation call) {
    work(
        call,
        SnapshotAnswers.EXPORT.with("name", name).with("directory", directory).with("since", since),
        SnapshotReports::exported);
  }

  @Command(
      name = "import",
      description = {
        "Loads a node's rows from an exported snapshot.",
        "For the whole cluster, use 'restore'."
      })
  static void importSnapshot(
      @Parameters(index = "0", paramLabel = "DIR", description = NodeTool.EXPORT_DIRECTORY)
          String directory,
      @Parameters(index = "1", paramLabel = "SNAPSHOT") String name,
      @Parameters(arity = "0..1", index = "2", paramLabel = NodeTool.TABLES)
          @Nullable String keyspace,
      @Parameters(arity = "0..1", index = "3", paramLabel = "TABLE") @Nullable String table,
      @Option(names = "--merge", description = RestoreCommand.MERGE) boolean merges,
      @Option(names = "--yes", description = RestoreCommand.YES) boolean isConfirmed,
      @Mixin Invocation call) {
    call.require(
        keyspace == null || !keyspace.contains("/"),
        "Quorate's import takes DIR SNAPSHOT; to load Cassandra's SSTables,"
            + " use 'quorate migrate --files'");

    work(
        call,
        NodeTool.forTables(SnapshotAnswers.IMPORT, keyspace, table)
            .with("name", name)
            .with("directory", directory)
            .with("merge", merges)
            .with("yes", isConfirmed),
        SnapshotReports::imported);
  }
}
