package io.quorate.tools.shell;

import io.quorate.tools.cli.CommandFailed;
import io.quorate.tools.copy.CsvReader;
import io.quorate.tools.copy.TextInput;
import java.io.IOException;
import java.io.InputStream;
import java.io.PushbackInputStream;
import java.io.Reader;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The statements of a script. It keeps only the current statement in memory, so a script can have
 * any size. Lines end with LF, CR LF or CR. Used by one thread.
 */
final class Script {
  private static final int CHUNK_LENGTH = 1 << 16;

  /**
   * A statement without its semicolon.
   *
   * @param line the number of the line in which its text begins, perhaps with blanks
   * @param isComplete false if the script ends within it
   */
  record Part(String text, int line, boolean isComplete) {}

  /**
   * The result of {@link #survey}.
   *
   * @param lastEndOfRows the last line that ends the rows of a {@code COPY}; 0 if there is none
   */
  record Survey(int lines, int lastEndOfRows) {}

  private final Reader in;
  private final String name;

  /** The unread text that is in memory begins at {@link #position}. */
  private String window = "";

  private int position;
  private boolean isAtEnd;
  private int line = 1;
  private boolean isAtLineStart = true;

  /**
   * @param name for messages
   */
  Script(Reader in, String name) throws IOException {
    this.in = in;
    this.name = name;
    position = has(1) && window.charAt(0) == TextInput.BYTE_ORDER_MARK ? 1 : 0;
  }

  /** Reads UTF-8, or UTF-16 if its byte order mark says so, as PowerShell writes it. */
  static Script of(InputStream in, String name) throws IOException {
    PushbackInputStream all = new PushbackInputStream(in, 2);
    byte[] first = all.readNBytes(2);
    all.unread(first);
    boolean isUtf16 = Set.of("fffe", "feff").contains(HexFormat.of().formatHex(first));
    return new Script(
        TextInput.decode(all, isUtf16 ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8), name);
  }

  /**
   * Reads the whole script, so that a wrong encoding is found before any statement runs.
   *
   * @throws CommandFailed if it is no valid text
   */
  Survey survey() throws IOException {
    int lines = 0;
    int lastEndOfRows = 0;
    while (has(1)) {
      lastEndOfRows = isAtEndOfRows() ? line : lastEndOfRows;
      lines = line;
      takeOfLine(CHUNK_LENGTH);
    }
    return new Survey(lines, lastEndOfRows);
  }

  boolean hasMore() throws IOException {
    return has(1);
  }

  int line() {
    return line;
  }

  /** Returns the next statement, which may be blank; null at the end of the script. */
  @Nullable Part next() throws IOException {
    if (!has(1)) {
      return null;
    }
    int end = StatementSplitter.end(window, position);
    while ((end < 0 || end >= window.length() - 1) && !isAtEnd) {
      int length = window.length() - position;
      if (length > TextInput.MAX_LENGTH) {
        int first =
            line
                + lineEnds(
                    window.substring(
                        position, position + StatementSplitter.start(window.substring(position))));
        throw new CommandFailed(
            "%s, line %d: the statement is too long: a closing quote or a semicolon may be missing"
                .formatted(name, first));
      }
      has(2 * length + 1);
      end = StatementSplitter.end(window, position);
    }
    int first = line;
    int length = (end < 0 ? window.length() : end) - position;
    // A command leaves the end of its line, which is the beginning of the next part.
    boolean hasSemicolon = end >= 0 && window.startsWith(";", end);
    String text = take(length + (hasSemicolon ? 1 : 0)).substring(0, length);
    return new Part(StatementSplitter.withLineFeeds(text), first, end >= 0);
  }

  /** Skips the rest of this line. Returns whether another line follows. */
  boolean skipLine() throws IOException {
    do {
      takeOfLine(CHUNK_LENGTH);
    } while (!isAtLineStart && has(1));
    return isAtLineStart;
  }

  /** Returns the lines up to the end of the rows of a {@code COPY}. Closing it skips the others. */
  Reader rows() {
    return new Reader() {
      private boolean hasEnded;

      @Override
      public int read(char[] target, int offset, int length) throws IOException {
        if (!hasEnded && (!has(1) || isAtEndOfRows())) {
          hasEnded = true;
          skipLine();
        }
        if (hasEnded) {
          return -1;
        }
        String part = takeOfLine(length - 1);
        part.getChars(0, part.length(), target, offset);
        return part.length();
      }

      @Override
      public void close() throws IOException {
        transferTo(Writer.nullWriter());
      }
    };
  }

  private boolean isAtEndOfRows() throws IOException {
    int length = CsvReader.END_OF_ROWS.length();
    return isAtLineStart
        && has(length)
        && window.startsWith(CsvReader.END_OF_ROWS, position)
        && (!has(length + 1) || isLineEnd(window.charAt(position + length)));
  }

  /** Takes the rest of the line with its end, or a part of it: at most one more than a length. */
  private String takeOfLine(int maxLength) throws IOException {
    int length = 0;
    char last = ' ';
    while (length < maxLength && !isLineEnd(last) && has(length + 1)) {
      last = window.charAt(position + length++);
    }
    boolean isPair =
        has(length + 1)
            && (Character.isHighSurrogate(last)
                || (last == '\r' && window.charAt(position + length) == '\n'));
    return take(length + (isPair ? 1 : 0));
  }

  private String take(int length) {
    String text = window.substring(position, position + length);
    int invalid = TextInput.indexOfInvalid(text);
    if (invalid >= 0) {
      throw new CommandFailed(
          "%s, line %d: the text is not encoded in UTF-8; save it in that encoding"
              .formatted(name, line + lineEnds(text.substring(0, invalid))));
    }
    position += length;
    line += lineEnds(text);
    isAtLineStart = length > 0 ? isLineEnd(text.charAt(length - 1)) : isAtLineStart;
    return text;
  }

  private static boolean isLineEnd(char c) {
    return c == '\n' || c == '\r';
  }

  static int lineEnds(String text) {
    int count = 0;
    for (int i = 0; i < text.length(); i++) {
      count += isLineEnd(text.charAt(i)) && !text.startsWith("\r\n", i) ? 1 : 0;
    }
    return count;
  }

  /**
   * Reads on until the window has some unread characters. Returns false if the script has fewer.
   */
  private boolean has(int length) throws IOException {
    if (window.length() - position < length && !isAtEnd) {
      StringBuilder more = new StringBuilder().append(window, position, window.length());
      char[] chunk = new char[CHUNK_LENGTH];
      while (more.length() < length && !isAtEnd) {
        int count = in.read(chunk);
        isAtEnd = count < 0;
        more.append(chunk, 0, Math.max(0, count));
      }
      window = more.toString();
      position = 0;
    }
    return window.length() - position >= length;
  }
}
