package io.quorate.lab.bench;

import io.quorate.admin.api.Json;
import io.quorate.tools.cli.CommandFailed;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The option {@code --json} of the benchmarks. */
final class ResultFile {
  @Option(
      names = "--json",
      paramLabel = "FILE",
      description = "also write the results to this file")
  private @Nullable Path file;

  /** Writes the results, if the user has named a file. */
  void write(Object results) {
    if (file != null) {
      writeText(file, Json.write(results) + "\n");
    }
  }

  static void writeText(Path file, String text) {
    CommandFailed.run("cannot write " + file, () -> Files.writeString(file, text));
  }
}
