package io.quorate.tools.cluster;

import io.quorate.environment.FileFailure;
import io.quorate.environment.real.PrivateFiles;
import io.quorate.tools.cli.CommandFailed;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;

/**
 * The list of the entries that {@code up} has created in a cluster's directory, one name in each
 * line. The directory may have other files, so {@code down --delete} deletes only these.
 */
record CreatedFiles(Path directory) {
  /** Stands for the directory itself. */
  static final String DIRECTORY = ".";

  Path file() {
    return directory.resolve("created-by-up");
  }

  /** Notes an entry that is about to be created, unless it exists. */
  void note(String name) {
    if (Files.exists(directory.resolve(name).normalize(), LinkOption.NOFOLLOW_LINKS)) {
      return;
    }
    try {
      PrivateFiles.createDirectories(directory);
      Files.writeString(file(), name + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    } catch (AccessDeniedException e) {
      throw new CommandFailed(
          "no permission to write " + directory + "; name another directory with --dir", e);
    } catch (IOException e) {
      throw new CommandFailed(FileFailure.describe(e), e);
    }
  }

  /** Returns the names, oldest first. A line that {@code up} never writes does not count. */
  List<String> names() {
    return CommandFailed.call(
        "",
        () ->
            Files.exists(file())
                ? Files.readAllLines(file()).stream()
                    .filter(name ->
                        name.matches("\\.|lock|password|certificates|sample\\.cql|node\\d+"))
                    .distinct()
                    .toList()
                : List.of());
  }
}
