package io.quorate.tools.shell;

import io.quorate.tools.cli.CommandFailed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;

/** The editor of the user, for {@code \e}. */
final class ExternalEditor {
  private ExternalEditor() {}

  /** Returns the command that {@code VISUAL} or {@code EDITOR} names. It can have arguments. */
  static String command(Map<String, String> environment) {
    return Stream.of("VISUAL", "EDITOR")
        .map(name -> environment.getOrDefault(name, ""))
        .filter(command -> !command.isBlank())
        .findFirst()
        .orElse("vi");
  }

  /** Lets the user change a text, in a temporary file that no other user can read. */
  static String edit(String command, String text) {
    try {
      Path file = Files.createTempFile("quorate-", ".cql");
      try {
        Files.writeString(file, text + "\n");
        ProcessBuilder editor =
            new ProcessBuilder("sh", "-c", command + " \"$1\"", "sh", file.toString());
        // Ctrl-C is a key of the editor, so it must not end the wait.
        int code = editor.inheritIO().start().onExit().join().exitValue();
        Thread.interrupted();
        if (code != 0) {
          throw new CommandFailed(
              "the editor '" + command + "' ended with code " + code + "; EDITOR names another");
        }
        return Files.readString(file).strip();
      } finally {
        Files.deleteIfExists(file);
      }
    } catch (IOException e) {
      throw new CommandFailed("cannot edit the statement: " + e.getMessage(), e);
    }
  }
}
