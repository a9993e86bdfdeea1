package io.quorate.tools.migrate;

import io.quorate.migrate.files.CassandraFile;
import io.quorate.migrate.files.CopiedFiles;
import io.quorate.migrate.files.FileRows;
import io.quorate.migrate.files.FileSearch;
import io.quorate.migrate.files.ReaderProcess;
import io.quorate.migrate.files.SourceFiles;
import io.quorate.migrate.rows.Checkpoint;
import io.quorate.migrate.rows.Findings;
import io.quorate.migrate.rows.Pass;
import io.quorate.migrate.rows.TableCopy;
import io.quorate.migrate.rows.TableCopy.Mode;
import io.quorate.migrate.rows.TableLayout;
import io.quorate.migrate.rows.TableMerge;
import io.quorate.migrate.rows.TableWork;
import io.quorate.migrate.schema.Hidden;
import io.quorate.migrate.schema.Remark;
import io.quorate.tools.cli.Amounts;
import io.quorate.tools.cli.CommandFailed;
import io.quorate.tools.migrate.FileTables.FileTable;
import io.quorate.tools.migrate.Migration.MovedTable;
import io.quorate.tools.migrate.Migration.PassResult;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A migration whose rows come from SSTables of Cassandra. Files do not change, so a run has one
 * pass. Used by one thread.
 */
final class FileMigration implements AutoCloseable {
  private static final long PROGRESS_NANOS = TimeUnit.SECONDS.toNanos(30);

  private final Migration migration;
  private final MigrateOptions options;
  private final List<FileTable> tables;
  private final CopiedFiles copied;
  private final ReaderProcess reader;

  /** The files whose checksums this run has checked. */
  private final Set<CassandraFile> intact = new HashSet<>();

  /**
   * The work of a pass in one table.
   *
   * @param files those that are read
   * @param newFiles those whose partitions are wanted
   */
  private record Job(
      FileTable of, TableLayout layout, List<CassandraFile> files, Set<CassandraFile> newFiles) {
    /** A pass continues only with the same files. */
    String identity() {
      return of.table().identity() + "." + SourceFiles.identity(List.copyOf(newFiles));
    }
  }

  private interface JobWork {
    TableWork of(Job job, FileRows rows, Findings findings);
  }

  /**
   * Finds the files, and starts the reader.
   *
   * @param creates whether the target gets the tables that it lacks
   */
  FileMigration(Migration migration, MigrateOptions options, boolean creates)
      throws IOException, InterruptedException {
    Path home = options.files.reader();
    List<SourceFiles> sources = options.files.find(options.chosen());
    if (migration.sourceLink() == null) {
      FileSearch.requireFiles(options.chosen(), sources);
    }
    this.migration = migration;
    this.options = options;
    this.copied = new CopiedFiles(options.state.resolve("copied-files"));
    this.reader = new ReaderProcess(home, options.state.resolve("reader.log"));
    try {
      this.tables = new FileTables(migration, options, reader).match(sources, creates);
    } catch (IOException | InterruptedException | RuntimeException e) {
      reader.close();
      throw e;
    }
  }

  /** Makes the target keep its tombstones, and accept each row that the source has. */
  void hold() throws InterruptedException {
    List<MovedTable> moved = tables.stream().map(FileTable::table).toList();
    SchemaMove.hold(migration.targetLink(), moved);
    if (migration.sourceLink() != null) {
      migration.schema().dropConstraints(moved);
    }
  }

  private void release() throws InterruptedException {
    if (migration.sourceLink() != null) {
      migration.schema().addConstraints();
    }
    Set<String> ids =
        tables.stream().map(each -> each.table().identity()).collect(Collectors.toSet());
    SchemaMove.release(migration.targetLink(), table -> ids.contains(table.id()));
  }

  /**
   * Merges the files that no earlier run has copied.
   *
   * @param overwrites whether counters that the target has already may be changed
   * @param isLast whether no more files follow. Until then the target keeps its tombstones, because
   *     the next files may have rows that they hide
   * @return the exit code
   */
  int copy(boolean overwrites, boolean isLast) throws IOException, InterruptedException {
    new FileOrigins(migration, options, reader).check(tables);
    boolean asksSource =
        isLast && !options.waives(Hidden.DELETED_ROWS.toString()) && migration.sourceLink() != null;
    if (isLast && !asksSource) {
      migration.require(Hidden.DELETED_ROWS.in("the files"));
    }
    Checkpoint checkpoint = Checkpoint.read(options.state.resolve(Migration.FILES_CHECKPOINT));
    List<Job> jobs = jobs(tables, true);
    List<CassandraFile> all =
        tables.stream().flatMap(each -> each.source().files().stream()).toList();
    migration.say(
        "SSTables: %s, %s; new: %s"
            .formatted(
                Amounts.count(all.size()),
                Amounts.bytes(sizeBytes(all)),
                Amounts.count(jobs.stream().mapToInt(job -> job.newFiles().size()).sum())));
    if (!overwrites) {
      requireNoOtherCounters(jobs, checkpoint);
    }
    if (jobs.isEmpty()) {
      migration.say("earlier runs with the state in " + options.state + " have copied these files");
    } else {
      hold();
      merge(jobs, checkpoint);
    }
    if (migration.sourceLink() != null) {
      migration.schema().move(); // the source may have changed during the copy
    }
    PassResult compared = asksSource ? compareWithSource() : null;
    if (isLast) {
      release();
      Migration.forget(options, migration.targetLink());
    } else if (!jobs.isEmpty()) {
      migration.say("the target keeps its tombstones until a run with --last");
    }
    return compared == null
        ? migration.conclusion().exitCode("the files are copied", "the target with the source")
        : migration
            .conclusion()
            .exitCode(
                "the files are copied, and %s, as read at %s"
                    .formatted(
                        Migration.equalRows(compared.rows(), compared.later()),
                        options.sourceLevel),
                Migration.NEVER_COMPARED + ", and the times that only files show");
  }

  /** Finds the rows that the files lack, and those that they have although they are deleted. */
  private PassResult compareWithSource() throws IOException, InterruptedException {
    PassResult result =
        migration.pass(
            "verify", migration.schema().tables(), Mode.COMPARE, Checkpoint.inMemory(), _ -> false);
    if (result.unequal() > 0) {
      throw new CommandFailed(
          "the files are copied, but the source differs in the rows that are named in %s. Copy newer files, or catch up without --files, and with --overwrite --last"
              .formatted(migration.report()));
    }
    return result;
  }

  /** Merges all files, also those that were copied before. */
  void copyAgain() throws IOException, InterruptedException {
    merge(jobs(tables, false), Checkpoint.inMemory());
  }

  PassResult compare() throws IOException, InterruptedException {
    return compare("verify", tables);
  }

  private PassResult compare(String title, List<FileTable> tables)
      throws IOException, InterruptedException {
    Checkpoint checkpoint = Checkpoint.inMemory();
    JobWork work =
        (job, rows, findings) ->
            new TableCopy(job.layout(), rows, migration.target(), Mode.COMPARE, findings);
    return migration.pass(
        title, open(jobs(tables, false), checkpoint, work), checkpoint, _ -> false);
  }

  private List<Job> jobs(List<FileTable> tables, boolean onlyNew) {
    List<Job> jobs = new ArrayList<>();
    for (FileTable each : tables) {
      MovedTable table = each.table();
      List<CassandraFile> files = each.source().files();
      List<CassandraFile> newFiles =
          files.stream()
              .filter(file -> !onlyNew || !copied.contains(table.identity(), file))
              .toList();
      if (newFiles.isEmpty()) {
        continue;
      }
      TableLayout layout =
          TableLayout.read(migration.target().session(), table.keyspace(), table.schema());
      boolean needsAll = TableMerge.needsAllFiles(layout);
      if (needsAll && each.source().hasOnlyBackups()) {
        throw new CommandFailed(
            "%s has lists or counters, so its incremental backups are not enough. Name the directories with its snapshot too, and add --snapshot TAG --backups"
                .formatted(each.source()));
      }
      jobs.add(new Job(each, layout, needsAll ? files : newFiles, Set.copyOf(newFiles)));
    }
    return jobs;
  }

  /** Counters have no write times that could protect the increments of clients. */
  private void requireNoOtherCounters(List<Job> jobs, Checkpoint checkpoint)
      throws IOException, InterruptedException {
    List<FileTable> inUse =
        jobs.stream()
            .filter(job -> job.layout().hasCounters())
            .map(Job::of)
            .filter(each ->
                !checkpoint.hasBegun(each.table().identity())
                    && migration.hasRowsInTarget(each.table()))
            .toList();
    if (!inUse.isEmpty()) {
      PassResult result = compare("counters that the target has already", inUse);
      if (result.unequal() > 0) {
        throw new CommandFailed(
            "no rows were copied, because the target has counters that differ from those in the files (see %s). Add --overwrite to set them to the values in the files"
                .formatted(migration.report()));
      }
    }
  }

  private void merge(List<Job> jobs, Checkpoint checkpoint)
      throws IOException, InterruptedException {
    migration.claim(jobs.stream().map(job -> job.of().table()).toList());
    List<Pass.Table> work =
        open(
            jobs,
            checkpoint,
            (job, rows, findings) ->
                new TableMerge(job.layout(), rows, migration.target(), findings));
    checkpoint.begin(
        jobs.stream()
            .flatMap(job -> Stream.of(job.identity(), job.of().table().identity()))
            .toList());
    PassResult result = migration.pass("files", work, checkpoint, _ -> false);
    checkpoint.endPass();
    if (result.failed() + result.changing() > 0) {
      throw new CommandFailed(
          ("some rows may not have been moved. They are listed in %s. Rerun with the same"
                  + " files to retry them")
              .formatted(migration.report()));
    }
    for (Job job : jobs) {
      copied.add(job.of().table().identity(), job.files());
    }
  }

  /** Checks the files of all tables before a pass writes its first row. */
  private List<Pass.Table> open(List<Job> jobs, Checkpoint checkpoint, JobWork work)
      throws IOException {
    verify(jobs, checkpoint);
    List<Pass.Table> tables = new ArrayList<>();
    for (Job job : jobs) {
      FileRows rows =
          new FileRows(
              reader,
              job.layout(),
              job.files(),
              job.newFiles()::contains,
              job.of().dropMicros(),
              migration.rate());
      for (String column : rows.skippedColumns()) {
        if (!job.of().dropMicros().containsKey(column)) {
          migration.require(
              new Remark(
                  Remark.Kind.CANNOT_MOVE,
                  job.of().source() + "." + column,
                  "the files have this column, and the target does not. Its values are skipped"));
        }
      }
      tables.add(
          new Pass.Table(
              job.identity(), sizeBytes(job.newFiles()), findings -> work.of(job, rows, findings)));
    }
    return tables;
  }

  /**
   * Compressed data has a checksum for each chunk, which the reader checks. So such a file is not
   * checked again if an earlier run has done that.
   */
  private void verify(List<Job> jobs, Checkpoint checkpoint) throws IOException {
    List<CassandraFile> unchecked = new ArrayList<>();
    for (Job job : jobs) {
      boolean isContinued = checkpoint.hasBegun(job.identity());
      job.files().stream()
          .filter(file -> !file.isCompressed() || (job.newFiles().contains(file) && !isContinued))
          .filter(intact::add)
          .forEach(unchecked::add);
    }
    double allBytes = (double) sizeBytes(unchecked);
    LongConsumer progress =
        new LongConsumer() {
          long doneBytes;
          long shownNanos = System.nanoTime();

          @Override
          public void accept(long bytes) {
            doneBytes += bytes;
            if (System.nanoTime() - shownNanos > PROGRESS_NANOS) {
              shownNanos = System.nanoTime();
              migration.say("checksums: " + Amounts.percent(doneBytes / allBytes));
            }
          }
        };
    for (CassandraFile file : unchecked) {
      file.verify(progress);
    }
  }

  private static long sizeBytes(Collection<CassandraFile> files) {
    return files.stream().mapToLong(CassandraFile::sizeBytes).sum();
  }

  @Override
  public void close() throws IOException {
    reader.close();
  }
}
