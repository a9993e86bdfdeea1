package io.quorate.tools.copy;

import io.quorate.protocol.FrameDecoder;
import io.quorate.tools.cli.CommandFailed;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.charset.Charset;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** The characters of a file, and the text of the row that is being read. Used by one thread. */
public final class TextInput {
  public static final char BYTE_ORDER_MARK = '\uFEFF';

  /** Stands for bytes that are not valid. It is a lone surrogate, which no valid text has. */
  private static final String INVALID = "\uDC00";

  /** The longest value that {@code COPY TO} writes: a blob that fills a frame, as {@code 0x…}. */
  private static final int LONGEST_BLOB = 2 + 2 * FrameDecoder.DEFAULT_MAX_BODY_BYTES;

  /** A longer row is a sign that a closing quote is missing. It must not fill the memory. */
  public static final long MAX_LENGTH =
      Math.min(2L * LONGEST_BLOB, Runtime.getRuntime().maxMemory() / 24);

  private final Reader in;
  private final Charset charset;
  private final char[] buffer = new char[1 << 16];
  private int position;
  private int limit;
  private long line = 1;

  private final StringBuilder row = new StringBuilder();
  private long firstLine = 1;

  /**
   * @param in as {@link #decode} returns it
   */
  TextInput(Reader in, Charset charset) throws IOException {
    this.in = in;
    this.charset = charset;
    position = peek() == BYTE_ORDER_MARK ? 1 : 0;
  }

  /** Returns the text of some bytes. {@link #indexOfInvalid} finds those that are not valid. */
  public static Reader decode(InputStream in, Charset charset) {
    return new InputStreamReader(
        in,
        charset
            .newDecoder()
            .onMalformedInput(CodingErrorAction.REPLACE)
            .onUnmappableCharacter(CodingErrorAction.REPLACE)
            .replaceWith(INVALID));
  }

  /** Returns the index of the first byte that was not valid in a text; -1 if there is none. */
  public static int indexOfInvalid(String text) {
    for (int at = text.indexOf(INVALID); at >= 0; at = text.indexOf(INVALID, at + 1)) {
      if (at == 0 || !Character.isHighSurrogate(text.charAt(at - 1))) {
        return at;
      }
    }
    return -1;
  }

  /** Skips empty lines, if they are no rows. Returns false at the end of the file. */
  boolean beginRow(boolean skipsEmptyLines) throws IOException {
    while (skipsEmptyLines && (peek() == '\n' || peek() == '\r')) {
      row.setLength(0);
      next();
    }
    row.setLength(0);
    firstLine = line;
    return peek() >= 0;
  }

  /** Returns the row so far. */
  CharSequence row() {
    return row;
  }

  long line() {
    return line;
  }

  /** Returns why the text of the row shows that the file has another encoding; else null. */
  @Nullable String wrongEncoding(String text) {
    // Latin-1 has control characters where Windows has the euro sign, dashes and quotes.
    boolean isWrong =
        charset.equals(StandardCharsets.ISO_8859_1)
            ? text.chars().anyMatch(c -> c >= 0x80 && c < 0xA0)
            : indexOfInvalid(text) >= 0;
    return isWrong
        ? "line %d is no text in %s: name the ENCODING, such as 'cp1252' for Excel on Windows, or 'utf-16'%s"
            .formatted(
                firstLine,
                charset,
                firstLine == 1 ? ". The name of a file in gzip must end with .gz" : "")
        : null;
  }

  /**
   * Returns the next character, and adds it to the row; -1 at the end of the file.
   *
   * @throws CommandFailed if the row becomes too long
   */
  int next() throws IOException {
    int c = peek();
    if (c < 0) {
      return c;
    }
    position++;
    row.append((char) c);
    if (c == '\n' || (c == '\r' && peek() != '\n')) {
      line++;
    }
    if (row.length() > MAX_LENGTH) {
      throw new CommandFailed(
          "the row that begins on line "
              + firstLine
              + " is too long: a closing quote may be missing, or Java needs more memory"
              + " (QUORATE_JAVA_OPTS=-Xmx8g)");
    }
    return c;
  }

  int peek() throws IOException {
    if (position >= limit && limit >= 0) {
      limit = in.read(buffer);
      position = 0;
    }
    return limit < 0 ? -1 : buffer[position];
  }
}
