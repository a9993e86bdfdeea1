package io.quorate.tools.cli;

import java.io.File;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.PatternSyntaxException;

/** The name of a file in a command: {@code 'orders.csv'} or {@code '~/orders.csv'}. */
public final class FileName {
  private FileName() {}

  /** Removes the quotes, and replaces {@code ~} by the home directory. */
  public static String parse(String argument) {
    String name = argument.strip().replaceAll("^['\"]|['\"]$", "").replace("''", "'");
    return name.startsWith("~/") ? System.getProperty("user.home") + name.substring(1) : name;
  }

  /**
   * Returns the files that a name stands for. As in cqlsh, it can be a list with commas, and the
   * last part of each entry can be a pattern such as {@code *.csv}.
   */
  public static List<String> expand(String names) {
    if (new File(names).exists()) {
      return List.of(names);
    }
    List<String> files = new ArrayList<>();
    for (String entry : names.split("\\s*,\\s*")) {
      Path path = Path.of(parse(entry));
      String pattern = String.valueOf(path.getFileName());
      if (!pattern.matches(".*[*?\\[].*")) {
        files.add(path.toString());
        continue;
      }
      SortedSet<String> found = new TreeSet<>();
      try (DirectoryStream<Path> matches =
          Files.newDirectoryStream(path.resolveSibling("."), pattern)) {
        matches.forEach(match -> found.add(match.normalize().toString()));
      } catch (IOException | PatternSyntaxException e) {
        throw new CommandFailed("cannot list the files " + entry, e);
      }
      if (found.isEmpty()) {
        throw new CommandFailed("no file matches " + entry);
      }
      files.addAll(found);
    }
    return files;
  }
}
