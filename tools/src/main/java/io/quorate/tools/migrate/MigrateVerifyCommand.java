package io.quorate.tools.migrate;

import io.quorate.migrate.rows.Checkpoint;
import io.quorate.migrate.rows.TableCopy.Mode;
import io.quorate.tools.cli.CommandFailed;
import io.quorate.tools.cli.QuorateCommand;
import io.quorate.tools.migrate.Migration.PassResult;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;

/** Compares all rows of two clusters. */
@Command(
    name = "verify",
    description = "Compares the values, write times and TTLs of both clusters.")
final class MigrateVerifyCommand extends QuorateCommand {
  @ParentCommand private MigrateCommand parent = new MigrateCommand();

  @Option(names = "--fix", description = "make the target match the source, deleting extra rows")
  private boolean fixes;

  @Option(
      names = "--allow-later",
      description = "accept a later write time in the target, if the value and the TTL are equal")
  private boolean allowsLater;

  @Override
  public Integer call() throws IOException, InterruptedException {
    return Migration.run(parent.options, commandLine(), this::verify);
  }

  private int verify(Migration migration) throws IOException, InterruptedException {
    boolean readsFiles = parent.options.files.areGiven();
    Mode mode = fixes ? Mode.FIX : Mode.COMPARE;
    PassResult result =
        readsFiles
            ? verifyFiles(migration)
            : migration.pass(
                "verify", migration.schema().tables(), mode, Checkpoint.inMemory(), _ -> false);
    if (result.unequal() + (allowsLater ? 0 : result.later()) > 0) {
      throw new CommandFailed(
          "the clusters differ in the rows that are named in "
              + migration.report()
              + ". If clients do not use the target yet, add --fix to overwrite these rows");
    }
    return migration
        .conclusion()
        .exitCode(
            (result.copied() > 0 ? "the differences are fixed: " : "")
                + Migration.equalRows(result.rows(), result.later())
                + (readsFiles ? " in these files" : ", as read at " + parent.options.sourceLevel),
            Migration.NEVER_COMPARED + ", schema, roles");
  }

  /** Files are older than the target, so a fix only adds what the target lacks. */
  private PassResult verifyFiles(Migration migration) throws IOException, InterruptedException {
    try (FileMigration files = new FileMigration(migration, parent.options, false)) {
      if (fixes) {
        files.copyAgain();
      }
      return files.compare();
    }
  }
}
