package io.quorate.tools.shell;

import io.quorate.environment.Printable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jline.reader.Candidate;
import org.jline.reader.Completer;
import org.jline.reader.LineReader;
import org.jline.reader.ParsedLine;

/** Tab completion. */
record Completions(Interpreter interpreter) implements Completer {
  private static final Set<String> FILE_COMMANDS =
      Set.of("CAPTURE", "COPY", "SOURCE", "\\I", "\\O");
  private static final int MAX_FILES = 1_000;

  @Override
  public void complete(LineReader reader, ParsedLine line, List<Candidate> candidates) {
    for (String word : words(line.line(), line.cursor())) {
      boolean isComplete = "(<./".indexOf(word.charAt(word.length() - 1)) < 0;
      if (Printable.line(word).equals(word)) { // the line editor shows a name as it is
        candidates.add(new Candidate(word, word, null, null, null, null, isComplete));
      }
    }
  }

  /** Returns the words that can stand at the cursor. */
  List<String> words(String text, int cursor) {
    CursorContext context = CursorContext.of(text, cursor);
    if (context == null) {
      return List.of();
    }
    return context.isInString() && FILE_COMMANDS.contains(context.first())
        ? files(context.word())
        : Suggestions.at(context, interpreter.schema(), interpreter.keyspace());
  }

  /** Returns the entries of the directory that the beginning of a path names. */
  private static List<String> files(String typed) {
    String directory = typed.substring(0, typed.lastIndexOf('/') + 1);
    try (Stream<Path> entries = Files.list(Path.of(directory.isEmpty() ? "." : directory))) {
      return entries
          .limit(MAX_FILES)
          .map(entry -> directory + entry.getFileName() + (Files.isDirectory(entry) ? "/" : "'"))
          .toList();
    } catch (IOException | InvalidPathException e) {
      return List.of();
    }
  }
}
