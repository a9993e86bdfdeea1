package io.quorate.tools.migrate;

import io.quorate.migrate.rows.Checkpoint;
import io.quorate.migrate.rows.Findings.Count;
import io.quorate.migrate.rows.TableCopy.Mode;
import io.quorate.tools.cli.CommandFailed;
import io.quorate.tools.cli.QuorateCommand;
import io.quorate.tools.migrate.Migration.MovedTable;
import io.quorate.tools.migrate.Migration.PassResult;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Copies a cluster, and repeats the copy until the target is equal or comes no closer. */
@Command(
    name = "migrate",
    description = "Moves schema, roles and rows from Cassandra or ScyllaDB, or back.",
    subcommands = {
      MigrateCheckCommand.class,
      MigrateVerifyCommand.class,
      MigrateReleaseCommand.class
    },
    exitCodeListHeading = "Exit codes:%n",
    exitCodeList = {
      "0:everything compared is equal; the last line says what that was",
      "1:some rows could not be moved, or another error",
      "3:the source is still changing: pause its writers, and add --last",
      "4:something cannot move, differs or cannot be seen: see --accept"
    })
public final class MigrateCommand extends QuorateCommand {
  private static final int STILL_CHANGING = 3;
  private static final String STILL_HELD =
      "the target keeps its tombstones until the copy ends, or quorate migrate release";

  /** Another pass follows only if this one had at most this share of the last one's changes. */
  private static final double PROGRESS = 0.7;

  @Mixin MigrateOptions options = new MigrateOptions();

  @Option(
      names = "--last",
      description =
          "writes to the source have stopped, so finish after one verified pass; with"
              + " --files: these are the final files")
  private boolean isLast;

  @Option(
      names = "--overwrite",
      description = "also copy into tables that have rows; rows that the source lacks are deleted")
  private boolean overwrites;

  @Option(
      names = "--no-rows",
      description = "only prepare the target, for example before clients write to both clusters")
  private boolean skipsRows;

  /** The tables whose rows were equal before this migration wrote any. */
  private final Set<String> equalTables = new HashSet<>();

  /** True after a pass has written rows. The equal tables may have changed in that time. */
  private boolean hasCopied;

  private long equalRows;
  private long laterRows;

  @Override
  public Integer call() throws IOException, InterruptedException {
    return Migration.run(
        options, commandLine(), options.files.areGiven() ? this::copyFiles : this::copyByCql);
  }

  private int copyByCql(Migration migration) throws IOException, InterruptedException {
    Checkpoint checkpoint = Checkpoint.read(options.state.resolve(Migration.CQL_CHECKPOINT));
    if (!skipsRows) {
      return copy(migration, checkpoint);
    }
    prepare(migration, checkpoint);
    migration.say(STILL_HELD);
    return migration.conclusion().exitCode();
  }

  private int copyFiles(Migration migration) throws IOException, InterruptedException {
    try (FileMigration files = new FileMigration(migration, options, true)) {
      if (!skipsRows) {
        return files.copy(overwrites, isLast);
      }
      files.hold();
      migration.say(STILL_HELD);
      return migration.conclusion().exitCode();
    }
  }

  /** Brings the schema up to date, and returns the tables that the next pass may write to. */
  private List<MovedTable> prepare(Migration migration, Checkpoint checkpoint)
      throws IOException, InterruptedException {
    List<MovedTable> tables = new ArrayList<>(migration.schema().move());
    tables.removeIf(table -> equalTables.contains(table.identity()));
    List<MovedTable> inUse =
        tables.stream()
            .filter(
                table -> !checkpoint.hasBegun(table.identity()) && migration.hasRowsInTarget(table))
            .toList();
    if (!overwrites && !inUse.isEmpty()) {
      if (!skipsRows) {
        requireEqual(migration, inUse);
      }
      inUse.forEach(table -> equalTables.add(table.identity()));
      tables.removeAll(inUse);
    }
    SchemaMove.hold(migration.targetLink(), tables);
    migration.schema().dropConstraints(tables);
    checkpoint.begin(tables.stream().map(MovedTable::identity).toList());
    return tables;
  }

  /** Clients may have moved to the target already. A copy would then undo their writes. */
  private void requireEqual(Migration migration, List<MovedTable> tables)
      throws IOException, InterruptedException {
    PassResult result =
        migration.pass(
            "rows that the target has already",
            tables,
            Mode.COMPARE,
            Checkpoint.inMemory(),
            findings ->
                findings.get(Count.DIFFERENT)
                        + findings.get(Count.CHANGING)
                        + findings.get(Count.FAILED)
                    > 0);
    if (result.unequal() > 0) {
      throw new CommandFailed(
          "no rows were copied into the tables that had rows already, and these differ from the source's (see %s). Add --overwrite to make them equal, unless clients write only to the target by now"
              .formatted(migration.report()));
    }
    equalRows += result.rows();
    laterRows += result.later();
  }

  private int copy(Migration migration, Checkpoint checkpoint)
      throws IOException, InterruptedException {
    long lastChanges = Long.MAX_VALUE;
    while (true) {
      List<MovedTable> tables = prepare(migration, checkpoint);
      if (isLast && checkpoint.pass() > 1 && checkpoint.isWithinPass()) {
        checkpoint.endPass(); // the writers are waiting, and a whole pass is needed anyway
      }
      boolean isContinued = checkpoint.isWithinPass();
      // In a table that has had rows, a tombstone may hide a write. So the write is read back.
      Mode mode = checkpoint.pass() == 1 && !(isLast && overwrites) ? Mode.COPY : Mode.FIX;
      PassResult result =
          migration.pass("pass " + checkpoint.pass(), tables, mode, checkpoint, _ -> false);
      checkpoint.endPass();
      hasCopied |= result.copied() > 0;
      if (isContinued) {
        continue; // the source may have changed since the first part, whose failures are forgotten
      }
      long changes = result.changing() + (isLast && mode == Mode.FIX ? 0 : result.copied());
      if (changes == 0 && !shape(tables).equals(shape(prepare(migration, checkpoint)))) {
        continue; // the source has got a table or a column during the pass
      }
      if (changes == 0 && hasCopied && !equalTables.isEmpty()) {
        equalTables.clear();
        equalRows = 0;
        laterRows = 0;
        prepare(migration, checkpoint); // compares them again
      }
      if (changes == 0) {
        return finish(migration, result);
      }
      if (changes > PROGRESS * lastChanges) {
        migration.say(STILL_HELD);
        migration.say(
            isLast
                ? "rows still change: make sure that nobody writes, and run the command again"
                : "the source still changes: pause its writers, and run the command again with --last");
        return STILL_CHANGING;
      }
      lastChanges = changes;
    }
  }

  private static List<?> shape(List<MovedTable> tables) {
    return tables.stream().map(each -> List.of(each.identity(), each.schema().columns())).toList();
  }

  private int finish(Migration migration, PassResult last)
      throws IOException, InterruptedException {
    if (last.failed() > 0) {
      migration.say(STILL_HELD);
      throw new CommandFailed(
          "some rows could not be moved. They are named in "
              + migration.report()
              + ". Remove the causes that it gives, and run the command again");
    }
    migration.schema().addConstraints();
    migration.schema().release();
    Migration.forget(options, migration.targetLink());
    return migration
        .conclusion()
        .exitCode(
            Migration.equalRows(last.rows() + equalRows, last.later() + laterRows)
                + ", as read at %s, and its schema%s"
                    .formatted(options.sourceLevel, options.movesRoles() ? " and roles" : ""),
            Migration.NEVER_COMPARED
                + ", options of tables and keyspaces"
                + (options.movesRoles() ? ", the role that runs this command" : ""));
  }
}
