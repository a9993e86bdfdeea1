package io.quorate.tools.copy;

import io.quorate.client.Session;
import io.quorate.environment.FileFailure;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.tools.cli.Amounts;
import io.quorate.tools.cli.CommandFailed;
import io.quorate.tools.cli.Screen;
import java.io.EOFException;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.Reader;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipException;
import org.jspecify.annotations.Nullable;

/**
 * Writes the rows of a file into a table.
 *
 * <p>Each row that was read is written or refused before the command ends. So an interrupted import
 * can continue with the number of these rows as {@code SKIPROWS}.
 */
public final class CopyFrom {
  private static final int GZIP_BUFFER_BYTES = 1 << 16;

  private final CopyCommand command;
  private final Session session;
  private final @Nullable ConsistencyLevel consistency;
  private final CopyProgress progress;

  /** Tells a header among the rows, if the command has not said where it is. */
  private Predicate<CsvRecord> isHeader = _ -> false;

  /** The reason why the rest of the file was not read; null if there is none. */
  private @Nullable String doubt;

  public CopyFrom(
      CopyCommand command, Session session, @Nullable ConsistencyLevel consistency, Screen screen) {
    this.command = command;
    this.session = session;
    this.consistency = consistency;
    this.progress = new CopyProgress(screen);
  }

  /** Imports the file of the command. */
  public void run() {
    String file = Objects.requireNonNull(command.file());
    // Not with Files: that would close the file as soon as this thread is interrupted.
    try (InputStream stored = new FileInputStream(file);
        InputStream in =
            command.format().isCompressed()
                ? new GZIPInputStream(stored, GZIP_BUFFER_BYTES)
                : stored) {
      copy(TextInput.decode(in, command.charset()), command.charset());
    } catch (ZipException | EOFException e) {
      throw new CommandFailed(
          file + " is damaged, cut off, or not in gzip: " + FileFailure.describe(e), e);
    } catch (IOException e) {
      throw new CommandFailed("cannot read " + e.getMessage(), e);
    }
  }

  /**
   * Imports the rows of the standard input, or of a script.
   *
   * @param charset that of the file for refused rows
   */
  public void run(Reader in, Charset charset) {
    try {
      copy(in, charset);
    } catch (IOException e) {
      throw new CommandFailed("cannot read " + e.getMessage(), e);
    }
  }

  private void copy(Reader characters, Charset charset) throws IOException {
    List<CopyColumn> all = CopyColumn.ofExisting(command.table(), session);
    List<String> skipped = command.skippedColumns();
    TextInput text = new TextInput(characters, charset);
    if (command.format().kind() == FileFormat.Kind.JSON_LINES) {
      Stream<String> wanted =
          command.columns().isEmpty()
              ? all.stream().map(CopyColumn::name)
              : command.columns().stream();
      List<CopyColumn> columns =
          CopyColumn.choose(
              all, Stream.concat(wanted, skipped.stream()).distinct().toList(), skipped);
      copy(new JsonLinesReader(text, columns), columns, charset, "");
      return;
    }
    CsvReader in = new CsvReader(text, command.csv(), command.namesDialect());
    CsvHeader header = new CsvHeader(command, all, progress::note);
    if (command.hasHeader()) {
      CsvHeader.Found found = header.read(in);
      isHeader = found.hasNames() ? isHeader : header::isHeader;
      copy(in, found.columns(), charset, found.text());
    } else {
      isHeader = command.has(CopyOption.HEADER) ? isHeader : header::isHeader;
      copy(in, CopyColumn.choose(all, command.columns(), skipped), charset, "");
    }
  }

  private void copy(RecordReader in, List<CopyColumn> columns, Charset charset, String header)
      throws IOException {
    String file = errorFile();
    RefusedRows refused = refusedRows(file, charset, header, "");
    RefusedRows unknown =
        refusedRows(file + ".unknown", charset, header, "may have been written: ");
    try (refused;
        unknown) {
      RowImporter writer =
          new RowImporter(command, columns, session, consistency, refused, unknown, progress);
      long rows = Math.max(copy(in, writer), command.number(CopyOption.SKIPROWS));
      report(rows, writer.isStopped(), missing(refused, unknown));
    }
  }

  /** Returns the next row; null after the last one. */
  private @Nullable CsvRecord next(RecordReader in) throws IOException {
    CsvRecord row = in.read();
    if (row == null
        || (command.file() == null && row.text().strip().equals(CsvReader.END_OF_ROWS))) {
      return null;
    }
    return row;
  }

  /** Returns the number of rows that were read, including those that were skipped. */
  private long copy(RecordReader in, RowImporter writer) throws IOException {
    long skipped = command.number(CopyOption.SKIPROWS);
    long maxRows = command.number(CopyOption.MAXROWS);
    long last = maxRows < 0 ? Long.MAX_VALUE : skipped + maxRows;
    long beginNanos = System.nanoTime();
    long number = 0;
    try {
      CsvRecord row = next(in);
      while (row != null && number < last && !writer.isStopped()) {
        doubt = number < skipped ? null : doubt(row, number);
        if (doubt != null) {
          break;
        }
        number++;
        if (number > skipped) {
          keepRate(number - skipped, beginNanos);
          writer.write(number, row);
        }
        row = next(in);
      }
      return number;
    } finally {
      writer.awaitAnswers();
      progress.end(writer.written(), "written to " + command.table());
    }
  }

  private @Nullable String doubt(CsvRecord row, long rowsBefore) {
    return row.doubt() == null && rowsBefore == 0 && isHeader.test(row)
        ? "the first row has the names of the columns: "
            + (command.hasHeader()
                ? "delete the title above it"
                : "add HEADER = true, or HEADER = false to import it")
        : row.doubt();
  }

  /** Waits until the rate of the user allows the next row. Ends early when Ctrl-C is pressed. */
  private void keepRate(long row, long beginNanos) {
    long perSecond = command.number(CopyOption.INGESTRATE);
    if (perSecond > 0) {
      long dueNanos = beginNanos + (long) (row * 1e9 / perSecond);
      long earlyNanos = dueNanos - System.nanoTime();
      while (earlyNanos > 0 && !Thread.currentThread().isInterrupted()) {
        LockSupport.parkNanos(earlyNanos);
        earlyNanos = dueNanos - System.nanoTime();
      }
    }
  }

  private String errorFile() {
    String file = command.option(CopyOption.ERRFILE);
    return file.isEmpty()
        ? (command.file() == null ? command.table() : command.file()) + ".err"
        : file;
  }

  private RefusedRows refusedRows(String name, Charset charset, String header, String reason)
      throws IOException {
    Path file = Path.of(name);
    if (command.file() != null
        && Files.exists(file)
        && Files.isSameFile(file, Path.of(command.file()))) {
      throw new CommandFailed("refused rows would replace the imported file: change ERRFILE");
    }
    boolean isContinued = command.number(CopyOption.SKIPROWS) > 0;
    return new RefusedRows(file, charset, header, isContinued, reason, progress);
  }

  /** Returns a sentence about the rows that were not written, or an empty text. */
  private static String missing(RefusedRows refused, RefusedRows unknown) {
    refused.close();
    unknown.close();
    return Stream.of(refused.summary("refused"), unknown.summary("may have been written"))
        .filter(text -> !text.isEmpty())
        .collect(Collectors.joining("; "));
  }

  private void report(long rows, boolean isStopped, String missing) {
    if (doubt != null && !isStopped) {
      throw new CommandFailed(
          (command.file() == null ? "" : command.file() + ": ")
              + doubt
              + (rows == 0 ? "" : ". Then continue this file alone, with SKIPROWS = " + rows)
              + (missing.isEmpty() ? "" : "; " + missing));
    }
    if (isStopped) {
      long done = rows - command.number(CopyOption.SKIPROWS);
      long maxRows = command.number(CopyOption.MAXROWS);
      CopyCommand rest = command.with(CopyOption.SKIPROWS, rows);
      rest = maxRows < 0 ? rest : rest.with(CopyOption.MAXROWS, maxRows - done);
      progress.println("To continue, type:\n" + rest.text() + ";");
      throw new CommandFailed(
          "stopped after row " + Amounts.count(rows) + (missing.isEmpty() ? "" : "; " + missing));
    }
    if (!missing.isEmpty()) {
      throw new CommandFailed(missing);
    }
  }
}
