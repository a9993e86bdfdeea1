package io.quorate.tools.copy;

import io.quorate.client.ConnectionException;
import io.quorate.client.ResultPage;
import io.quorate.client.Row;
import io.quorate.client.ServerException;
import io.quorate.client.Session;
import io.quorate.client.Statement;
import io.quorate.client.WholeRows;
import io.quorate.protocol.ColumnSpec;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.tools.cli.Amounts;
import io.quorate.tools.cli.CommandFailed;
import io.quorate.tools.cli.Screen;
import io.quorate.tools.cli.TableName;
import java.io.BufferedOutputStream;
import java.io.BufferedWriter;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermission;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.StringJoiner;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;

/**
 * Writes the rows of a table or a query into a file. While it writes a page, the next one is
 * requested.
 *
 * <p>The rows are first written into {@code FILE.part}, which replaces the file at the end. So the
 * file is always complete, and an older one stays if the command fails.
 */
public final class CopyTo {
  private static final int BUFFER_BYTES = 1 << 16;

  private final CopyCommand command;
  private final Session session;

  private final Screen screen;
  private final CopyProgress progress;

  private final CsvValues texts;

  private final @Nullable ConsistencyLevel consistency;
  private final Statement query;
  private Function<Statement, ResultPage> pages = this::read;

  private Iterator<Row> page = Collections.emptyIterator();

  /** Null after the last page. */
  private @Nullable CompletableFuture<ResultPage> nextPage;

  /** The columns of the result; empty before the first page. */
  private List<ColumnSpec> columns = List.of();

  private long rows;

  public CopyTo(
      CopyCommand command, Session session, @Nullable ConsistencyLevel consistency, Screen screen) {
    this.command = command;
    this.session = session;
    this.screen = screen;
    this.progress = new CopyProgress(screen);
    this.texts = new CsvValues(command, progress::note);
    this.consistency = consistency;
    String select =
        switch (command.source()) {
          case CopyCommand.Selected selected -> selected.query();
          case CopyCommand.WholeTable table -> scan(table.name());
        };
    this.query =
        Statement.of(select)
            .withPageSize(Math.clamp(command.number(CopyOption.PAGESIZE), 1, Integer.MAX_VALUE));
  }

  /** Returns the statement that reads a table. */
  private String scan(TableName table) {
    List<CopyColumn> all = CopyColumn.ofExisting(table, session);
    WholeRows scan =
        new WholeRows(
            session::prepare,
            this::read,
            table.toString(),
            CopyColumn.names(all, CopyColumn.Kind.PARTITION_KEY),
            CopyColumn.names(all, CopyColumn.Kind.CLUSTERING),
            CopyColumn.choose(all, command.columns(), List.of()).stream()
                .map(each -> each.selectors("%s"))
                .toList());
    String where = where(command, all);
    pages = next -> scan.read(next, start -> Statement.of(start + where));
    return scan.select() + where;
  }

  /** As in cqlsh, the range of tokens includes its end, but not its beginning. */
  private static String where(CopyCommand command, List<CopyColumn> all) {
    String token =
        "token(" + String.join(", ", CopyColumn.names(all, CopyColumn.Kind.PARTITION_KEY)) + ")";
    StringJoiner where = new StringJoiner(" AND ", " WHERE ", "").setEmptyValue("");
    if (!command.option(CopyOption.BEGINTOKEN).isEmpty()) {
      where.add(token + " > " + command.option(CopyOption.BEGINTOKEN));
    }
    if (!command.option(CopyOption.ENDTOKEN).isEmpty()) {
      where.add(token + " <= " + command.option(CopyOption.ENDTOKEN));
    }
    return where.toString();
  }

  public void run() {
    String file = command.file();
    long rowsPerFile = command.number(CopyOption.MAXOUTPUTSIZE);
    nextPage = request(query);
    try {
      if (file == null) {
        copy(ofText(screen.out()), Long.MAX_VALUE);
        if (screen.out().checkError()) {
          throw new CommandFailed("cannot write all rows: the disk may be full");
        }
      } else if (rowsPerFile <= 0) {
        write(Path.of(file), Long.MAX_VALUE);
      } else {
        int number = 0;
        do {
          write(Path.of(file + "." + number++), rowsPerFile);
        } while (hasRow());
        if (Files.exists(Path.of(file + "." + number))) {
          progress.note(
              file
                  + "."
                  + number
                  + " is left over from another export: delete it and the files after it");
        }
      }
    } catch (CharacterCodingException e) {
      throw new CommandFailed(
          "a row has a character that " + command.charset() + " lacks: choose another ENCODING", e);
    } catch (IOException e) {
      throw new CommandFailed("cannot write " + e.getMessage(), e);
    }
    progress.end(rows, "copied");
  }

  /** Writes the next rows into a file. Leaves no file that is not complete. */
  private void write(Path target, long maxRows) throws IOException {
    boolean isDirect =
        Files.exists(target) && !Files.isRegularFile(target, LinkOption.NOFOLLOW_LINKS);
    Path part = isDirect ? target : Path.of(target + ".part");
    try {
      // Not with Files: that would close the file as soon as this thread is interrupted.
      try (OutputStream stored = new FileOutputStream(part.toFile());
          OutputStream out =
              command.format().isCompressed()
                  ? new GZIPOutputStream(stored, BUFFER_BYTES)
                  : new BufferedOutputStream(stored, BUFFER_BYTES)) {
        if (!isDirect) {
          keepPermissions(target, part);
        }
        copy(
            command.format().kind() == FileFormat.Kind.SPREADSHEET
                ? new SheetWriter(out, texts)
                : ofText(
                    new BufferedWriter(
                        new OutputStreamWriter(out, command.charset().newEncoder()))),
            maxRows);
      }
      if (!isDirect) {
        Files.move(part, target, StandardCopyOption.REPLACE_EXISTING);
      }
    } finally {
      if (!isDirect) {
        Files.deleteIfExists(part);
      }
    }
  }

  /** The export must not open a private file to other users. */
  private static void keepPermissions(Path older, Path part) throws IOException {
    if (Files.exists(older)
        && Files.getFileAttributeView(older, PosixFileAttributeView.class) != null) {
      Set<PosixFilePermission> permissions = Files.getPosixFilePermissions(older);
      // Some file systems, such as FAT, refuse each change.
      if (!permissions.equals(Files.getPosixFilePermissions(part))) {
        Files.setPosixFilePermissions(part, permissions);
      }
    }
  }

  private RecordWriter ofText(Writer out) throws IOException {
    return command.format().kind() == FileFormat.Kind.JSON_LINES
        ? new JsonLinesWriter(out, texts)
        : new CsvWriter(out, command, texts, progress::note);
  }

  private void copy(RecordWriter out, long maxRows) throws IOException {
    if (command.hasHeader()) {
      hasRow(); // the first page names the columns
      out.header(columns.stream().map(ColumnSpec::name).toList());
    }
    for (long count = 0; count < maxRows && hasRow(); count++, rows++) {
      out.row(page.next());
    }
    out.finish();
  }

  /** Waits for the next page if necessary, and requests the one after it. */
  private boolean hasRow() {
    while (!page.hasNext() && nextPage != null) {
      progress.show(rows);
      if (command.file() == null && screen.out().checkError()) {
        return false; // the reader of a pipe has ended
      }
      ResultPage answer = await(nextPage, rows);
      byte[] state = answer.pagingState();
      nextPage = state == null ? null : request(query.withPagingState(state));
      columns = answer.columns();
      page = answer.rows().iterator();
    }
    return page.hasNext();
  }

  private CompletableFuture<ResultPage> request(Statement next) {
    return CompletableFuture.supplyAsync(() -> pages.apply(next), Thread::startVirtualThread);
  }

  private ResultPage read(Statement page) {
    for (int attempt = 1; ; attempt++) {
      try {
        return session.execute(page.withConsistency(consistency));
      } catch (ServerException | ConnectionException e) {
        boolean isLast = attempt >= command.number(CopyOption.MAXATTEMPTS);
        if (isLast || !CopyRetry.isUseful(e, false)) {
          throw e;
        }
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(CopyRetry.delayMillis(attempt)));
      }
    }
  }

  private static ResultPage await(CompletableFuture<ResultPage> page, long rows) {
    try {
      if (!Thread.interrupted()) {
        return page.get();
      }
    } catch (ExecutionException e) {
      if (e.getCause() instanceof RuntimeException failure) {
        throw failure;
      }
      throw new IllegalStateException(e.getCause());
    } catch (InterruptedException e) {
      // Ctrl-C
    }
    throw new CommandFailed("interrupted after " + Amounts.count(rows) + " rows");
  }
}
