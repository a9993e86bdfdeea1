package io.quorate.tools.shell;

import io.quorate.tools.cli.CommandFailed;
import io.quorate.tools.cli.FileName;
import io.quorate.tools.cli.Screen;
import java.io.FileWriter;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** The file that gets the results of queries while {@code CAPTURE} is on. Used by one thread. */
final class Capture implements AutoCloseable {
  private final Screen screen;
  private @Nullable PrintWriter file;
  private String name = "";

  Capture(Screen screen) {
    this.screen = screen;
  }

  /**
   * Runs {@code CAPTURE 'file'} or {@code CAPTURE OFF}. Returns a sentence about the file.
   *
   * @param argument empty to ask for the file
   */
  String run(String argument) {
    if (argument.equalsIgnoreCase("OFF")) {
      close();
    } else if (!argument.isEmpty()) {
      String newName = FileName.parse(argument);
      try {
        PrintWriter opened = new PrintWriter(new FileWriter(newName, StandardCharsets.UTF_8, true));
        close();
        file = opened;
        name = newName;
      } catch (IOException e) {
        throw new CommandFailed("cannot write " + e.getMessage(), e);
      }
    }
    return file == null ? "results are shown here" : "results are added to " + name;
  }

  /** Returns the place where results are printed. */
  Screen target() {
    return file == null ? screen : Screen.ofScript(file, screen.messages(), false);
  }

  @Override
  public void close() {
    if (file != null) {
      PrintWriter closed = file;
      file = null;
      closed.close();
      if (closed.checkError()) {
        throw new CommandFailed("cannot write all results to " + name);
      }
    }
  }
}
