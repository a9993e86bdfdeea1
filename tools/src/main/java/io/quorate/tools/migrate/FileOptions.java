package io.quorate.tools.migrate;

import io.quorate.migrate.files.FileSearch;
import io.quorate.migrate.files.SourceFiles;
import io.quorate.migrate.schema.ChosenTables;
import io.quorate.tools.cli.CommandFailed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

/** The options that make SSTables of Cassandra the source of the rows. */
final class FileOptions {
  private static final String READER = "cassandra-reader";

  @Option(
      names = "--files",
      arity = "1..*",
      paramLabel = "DIRECTORY",
      scope = ScopeType.INHERIT,
      description = "read the rows from these data directories or snapshots of Cassandra nodes")
  List<Path> directories = new ArrayList<>();

  @Option(
      names = "--snapshot",
      paramLabel = "TAG",
      scope = ScopeType.INHERIT,
      description = "with --files: read the snapshots with this tag")
  private @Nullable String snapshot;

  @Option(
      names = "--backups",
      scope = ScopeType.INHERIT,
      description = "with --files: also read the incremental backups")
  private boolean wantsBackups;

  @Option(
      names = "--reader",
      paramLabel = "DIRECTORY",
      scope = ScopeType.INHERIT,
      description = "with --files: the SSTable reader (default: " + READER + " beside quorate.jar)")
  private @Nullable Path reader;

  boolean areGiven() {
    return !directories.isEmpty();
  }

  void check() {
    if (!areGiven() && (snapshot != null || wantsBackups || reader != null)) {
      throw new CommandFailed("--snapshot, --backups and --reader need --files DIRECTORY");
    }
  }

  List<SourceFiles> find(ChosenTables chosen) throws IOException {
    return new FileSearch(snapshot, wantsBackups, chosen).find(directories);
  }

  /** Returns the directory of the reader, in a release or in a source tree. */
  Path reader() {
    return reader(Path.of(System.getProperty("quorate.home", ".")));
  }

  Path reader(Path home) {
    Path directory = Objects.requireNonNullElse(reader, home.resolve(READER));
    Path module = reader == null ? home.resolve("integrations/migrate").resolve(READER) : reader;
    return Stream.of(directory, module.resolve("target"))
        .filter(each -> Files.isDirectory(each.resolve("lib")))
        .findFirst()
        .orElseThrow(() ->
            new CommandFailed(
                "--files needs the reader of Cassandra's files, which is not in %s. Unpack quorate-VERSION-%s.tar.gz of this release into %s, or elsewhere and add --reader DIRECTORY/%2$s"
                    .formatted(directory, READER, home)));
  }
}
