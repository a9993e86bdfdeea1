package io.quorate.tools.copy;

import io.quorate.tools.cli.Amounts;
import io.quorate.tools.cli.CommandFailed;
import io.quorate.tools.cli.ResultPrinter;
import java.io.BufferedOutputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The rows of a file that {@code COPY FROM} could not write. Prints the reason of each, and
 * collects the rows in a file that can be corrected and imported. The file is created with the
 * first row. An older file gets another name, since its rows may not be imported yet. Safe for
 * concurrent use.
 */
final class RefusedRows implements AutoCloseable {
  /** Further reasons are not printed, for example when a whole file has another delimiter. */
  private static final int MAX_REASONS = 100;

  private static final DateTimeFormatter SUFFIX =
      DateTimeFormatter.ofPattern(".uuuuMMdd_HHmmssSSS", Locale.ROOT);

  private final Path file;
  private final Charset charset;
  private final String header;
  private final boolean isContinued;
  private final String reasonPrefix;
  private final CopyProgress progress;
  private @Nullable PrintStream out;
  private long count;

  /**
   * Creates an empty collection.
   *
   * @param header the first line of the file; empty for none
   * @param isContinued whether an earlier command has begun to import the same file. Its refused
   *     rows are kept
   * @param reasonPrefix the begin of each reason
   */
  RefusedRows(
      Path file,
      Charset charset,
      String header,
      boolean isContinued,
      String reasonPrefix,
      CopyProgress progress) {
    this.file = file;
    // Otherwise each row would begin with a byte order mark.
    this.charset = charset.equals(StandardCharsets.UTF_16) ? StandardCharsets.UTF_16BE : charset;
    this.header = header;
    this.isContinued = isContinued;
    this.reasonPrefix = reasonPrefix;
    this.progress = progress;
  }

  /** Adds a row, given by its number in the imported file. */
  synchronized void add(long number, CsvRecord row, String reason) {
    count++;
    if (count <= MAX_REASONS) {
      progress.println("row " + number + ": " + reasonPrefix + ResultPrinter.excerpt(reason));
    } else if (count == MAX_REASONS + 1) {
      progress.println("further rows are refused; their reasons are not printed");
    }
    if (out == null) {
      out = open();
    }
    write(row.text(), out);
  }

  /** Writes a row with the bytes that it had in the imported file. */
  private void write(String text, PrintStream to) {
    boolean hasEnd = text.endsWith("\n") || text.endsWith("\r");
    to.writeBytes((hasEnd ? text : text + "\n").getBytes(charset));
  }

  private PrintStream open() {
    try {
      if (!isContinued && Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)) {
        Path kept =
            file.resolveSibling(
                file.getFileName() + LocalDateTime.now(ZoneId.systemDefault()).format(SUFFIX));
        Files.move(file, kept);
        progress.println("the older file " + file + " is now " + kept);
      }
      boolean isNew = !Files.exists(file);
      PrintStream opened =
          new PrintStream(new BufferedOutputStream(new FileOutputStream(file.toFile(), !isNew)));
      if (isNew && !header.isEmpty()) {
        write(header, opened);
      }
      return opened;
    } catch (IOException e) {
      throw new CommandFailed("cannot write the refused rows to " + e.getMessage(), e);
    }
  }

  /** Returns a sentence with the number of rows and the file, or an empty text. */
  synchronized String summary(String outcome) {
    return count == 0 ? "" : outcome + ": " + Amounts.rows(count) + ", kept in " + file;
  }

  @Override
  public synchronized void close() {
    if (out != null) {
      out.close();
      if (out.checkError()) {
        throw new CommandFailed("cannot write all refused rows to " + file);
      }
    }
  }
}
