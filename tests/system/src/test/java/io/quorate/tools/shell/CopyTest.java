package io.quorate.tools.shell;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.client.ServerException;
import io.quorate.client.Session;
import io.quorate.node.TestTimeout;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.system.Clients;
import io.quorate.system.SharedNode;
import io.quorate.tools.cli.CommandFailed;
import io.quorate.tools.cli.Screen;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** If this breaks, {@code COPY} loses or changes rows. */
@ExtendWith(SharedNode.Extension.class)
@Tag("ci")
class CopyTest {
  private static final String ADDRESS = SharedNode.ADDRESS;

  @TempDir static Path directory;
  private static Interpreter interpreter;
  private static final StringWriter OUT = new StringWriter();
  private static final StringWriter MESSAGES =
      new StringWriter() {
        @Override
        public void write(String text, int offset, int length) {
          super.write(text, offset, length);
          if (text.startsWith(interruptAt)) {
            Thread.currentThread().interrupt();
          }
        }
      };

  /** Ctrl-C is pressed when a message begins with this. */
  private static String interruptAt = "never";

  @BeforeAll
  static void start() throws Exception {
    interpreter =
        new Interpreter(
            Clients.builder().contactPoint(ADDRESS).onlyContactPoints(),
            ConsistencyLevel.ONE,
            ResultFormat.JSON,
            Screen.ofScript(new PrintWriter(OUT), new PrintWriter(MESSAGES), false));
    interpreter.runAll(
        """
        CREATE KEYSPACE shop WITH replication =
            {'class': 'SimpleStrategy', 'replication_factor': 1};
        USE shop;
        CREATE TABLE orders (id int PRIMARY KEY, item text, amount int);
        """);
    // A new cluster refuses TRUNCATE until all nodes are known to support it.
    TestTimeout.await()
        .ignoreExceptionsInstanceOf(ServerException.class)
        .until(() -> run("TRUNCATE orders;").isEmpty());
  }

  @AfterAll
  static void stop() {
    interpreter.close();
  }

  @BeforeEach
  void truncate() {
    run("TRUNCATE orders;");
  }

  private static String run(String text) {
    OUT.getBuffer().setLength(0);
    MESSAGES.getBuffer().setLength(0);
    interpreter.runAll(text);
    return OUT.toString();
  }

  private static String rows(String table) {
    return run("SELECT * FROM " + table + ";");
  }

  /** Copies a table into a file, truncates it, copies the file back, and compares the rows. */
  private static void assertCopied(String table, String options) {
    String before = rows(table);
    String file = directory.resolve(table + ".csv").toString();
    run("COPY " + table + " TO '" + file + "'" + options + ";");
    run("TRUNCATE " + table + ";");
    run("COPY " + table + " FROM '" + file + "'" + options + ";");
    assertThat(rows(table)).isEqualTo(before).isNotEqualTo("[]\n");
  }

  @Test
  void columnsWithTheNamesOfKeywordsComeBack() {
    run(
        """
        CREATE TABLE words ("json" int PRIMARY KEY, "true" int, "distinct" int, "count" int);
        INSERT INTO words ("json", "true", "distinct", "count") VALUES (1, 2, 3, 4);
        """);
    assertCopied("words", " WITH HEADER = true");
  }

  /** An import of all numbered files would bring old rows back. */
  @Test
  void filesOfAnEarlierExportAreNamed() {
    String copy = "COPY orders TO '" + directory.resolve("parts") + "' WITH MAXOUTPUTSIZE = ";
    run("INSERT INTO orders (id) VALUES (1); INSERT INTO orders (id) VALUES (2);" + copy + "1;");
    assertThat(MESSAGES.toString()).doesNotContain("note");
    run(copy + "2;");
    assertThat(MESSAGES.toString()).contains("parts.1 is left over from another export");
  }

  @Test
  void optionsThatCannotWorkAreRefused() throws Exception {
    Path file =
        Files.writeString(directory.resolve("wide.csv"), "id\n1\n", StandardCharsets.UTF_16);
    assertThatThrownBy(() -> run("COPY orders FROM '" + file + "' WITH HEADER = true;"))
        .hasMessageContaining("name the ENCODING");
    assertThatThrownBy(() -> run("COPY orders (id) FROM '" + file + "' WITH SKIPCOLS = 'id';"))
        .hasMessageContaining("SKIPCOLS leaves no column");
    assertThatThrownBy(() -> run("COPY orders TO '" + file + "' WITH ENCODING = 'ISO-2022-CN';"))
        .hasMessageContaining("only for imports");
    for (String options : List.of("DELIMITER = '\n'", "DELIMITER = 'n' AND FORMAT = 'text'")) {
      assertThatThrownBy(() -> run("COPY orders TO STDOUT WITH " + options + ";"))
          .hasMessageContaining("the DELIMITER");
    }
  }

  @Test
  void valuesOfAllTypesComeBack() {
    run(
        """
        CREATE TYPE address (street text, zip int);
        CREATE TABLE everything (k int, c text, s text STATIC, a ascii, b bigint, bl blob,
            bo boolean, da date, de decimal, d double, du duration, f float, i inet, sm smallint,
            t time, ts timestamp, tu timeuuid, ti tinyint, u uuid, v varint, l list<text>,
            st set<int>, m map<text, frozen<list<int>>>, tp tuple<int, text>, ad frozen<address>,
            vec vector<float, 2>, vt vector<text, 2>, PRIMARY KEY (k, c));
        INSERT INTO everything (k, c, s, a, b, bl, bo, da, de, d, du, f, i, sm, t, ts, tu, ti, u, v,
            l, st, m, tp, ad, vec, vt)
        VALUES (1, 'a,"b"\\', 'two
        lines', 'x', -5, 0x00ff, true, '2026-12-01', 1.50, 1e300, 1mo2d3h, -0.5, '::1', 7,
            '10:00:00.000000001', '2026-12-01 10:00:00.123Z', 50554d6e-29bb-11e5-b345-feff819cdc9f,
            -1, 123e4567-e89b-12d3-a456-426614174000, 123456789012345678901234567890,
            ['it''s', '', '"'], {3, 1}, {'a: b': [1, 2], 'c': []}, (1, null),
            {street: 'Elm, 5', zip: 1234}, [1.5, -2], ['a, b', '']);
        INSERT INTO everything (k, c, a, ts) VALUES (1, '', 'null', 9223372036854775807);
        INSERT INTO everything (k, c) VALUES (2, 'ä日😀');
        UPDATE everything SET s = 'without rows' WHERE k = 3;
        """);
    assertCopied("everything", " WITH FORMAT = 'escaped'");
    assertCopied("everything", " WITH HEADER = true AND ESCAPE = '\"' AND DELIMITER = '\t'");
    assertCopied("everything", " WITH NULL = '\\N' AND FORMAT = 'escaped'");
    assertCopied("everything", " WITH FORMAT = 'jsonl' AND PAGESIZE = 1 AND MAXREQUESTS = 1");
  }

  @Test
  void countersComeBack() {
    run("CREATE TABLE visits (page text, day int, n counter, m counter, PRIMARY KEY (page, day));");
    run("UPDATE visits SET n = n + 5 WHERE page = '/' AND day = 1;");
    run("UPDATE visits SET n = n - 7, m = m + 1 WHERE page = '/' AND day = 2;");
    assertCopied("visits", "");
  }

  private static String file(String name, String content) throws Exception {
    return Files.writeString(directory.resolve(name), content).toString();
  }

  @Test
  void theHeaderNamesTheColumnsOfAFile() throws Exception {
    String file = file("header.csv", "amount,id\n4,1\n");
    run("COPY orders FROM '" + file + "' WITH HEADER = true;");
    assertThat(rows("orders")).contains("{\"id\": 1, \"amount\": 4, \"item\": null}");
    String other = file("other.csv", "number,count\n2,5\n");
    assertThatThrownBy(() -> run("COPY orders FROM '" + other + "' WITH HEADER = true;"))
        .hasMessageContaining("no column number");
    run("COPY orders (id, amount) FROM '" + other + "' WITH HEADER = true;");
    assertThat(rows("orders")).contains("{\"id\": 2, \"amount\": 5, \"item\": null}");
  }

  @Test
  void refusedRowsAreExplainedAndKeptInAFile() throws Exception {
    String file = file("some.csv", "1,2,lamp\nx,1,chair\n3,4\n,5,desk\n5,6,sofa\n");
    assertThatThrownBy(() -> run("COPY orders FROM '" + file + "';"))
        .isInstanceOf(CommandFailed.class)
        .hasMessage("refused: 3 rows, kept in " + file + ".err");
    assertThat(MESSAGES.toString())
        .contains(
            "row 2: id: Unable to make int from 'x'\n",
            "row 3: 2 values for 3 columns\n",
            "row 4: id: a column of the primary key needs a value\n",
            "2 rows written to shop.orders in ");
    assertThat(Path.of(file + ".err"))
        .content()
        .contains("x,1,chair\n", "3,4\n", ",5,desk\n")
        .hasLineCount(3);
    assertThat(run("SELECT count(*) AS n FROM orders;")).contains("\"n\": 2");
  }

  private static String manyRows(int count) {
    return IntStream.rangeClosed(1, count)
        .mapToObj(id -> id + "," + id + ",lamp\n")
        .collect(Collectors.joining());
  }

  @Test
  void aPartOfAFileIsRead() throws Exception {
    String file = file("part.csv", manyRows(10));
    run("COPY orders FROM '" + file + "' WITH SKIPROWS = 3 AND MAXROWS = 2;");
    assertThat(rows("orders")).contains("\"id\": 4,", "\"id\": 5,").hasLineCount(4);
  }

  @Test
  void anInterruptedImportTellsHowToContinue() throws Exception {
    String file = file("long.csv", manyRows(1_000));
    String command = "COPY orders FROM '" + file + "' WITH INGESTRATE = 100";
    Thread shell = Thread.currentThread();
    Thread.startVirtualThread(() -> {
      try (Session session = Clients.connect(ADDRESS)) {
        TestTimeout.await()
            .until(() -> session.execute("SELECT id FROM shop.orders").first() != null);
        shell.interrupt();
      }
    });
    assertThatThrownBy(() -> run(command + ";")).hasMessageMatching("stopped after row \\d+");
    assertThat(Thread.interrupted()).isFalse();
    String rest =
        MESSAGES
            .toString()
            .lines()
            .filter(line -> line.startsWith(command + " AND SKIPROWS = "))
            .findFirst()
            .orElseThrow();
    run(rest.replace("INGESTRATE = 100", "INGESTRATE = -1"));
    assertThat(run("SELECT count(*) AS n FROM orders;")).contains("\"n\": 1000");
  }

  @Test
  void mistakesInTheCommandAreExplained() {
    assertThatThrownBy(() -> run("COPY orders;")).hasMessageStartingWith("expected COPY table");
    assertThatThrownBy(() -> run("COPY orders TO 'x' WITH HEADERS = true;"))
        .hasMessageStartingWith("COPY has no option HEADERS; it has HEADER, FORMAT");
    assertThatThrownBy(() -> run("COPY orders TO 'x' WITH PAGESIZE = many;"))
        .hasMessage("'many' is not a valid value for the option PAGESIZE; see HELP COPY");
    assertThatThrownBy(() -> run("COPY orders (x) TO 'x';"))
        .hasMessage("the table has no column x");
    assertThatThrownBy(() -> run("COPY unknown TO 'x';"))
        .hasMessage("there is no table shop.unknown");
  }

  @Test
  void aTableIsWrittenToTheStandardOutput() {
    run("INSERT INTO orders (id, amount, item) VALUES (1, 2, 'lamp');");
    assertThat(run("COPY orders (item, id) TO STDOUT WITH HEADER = true;"))
        .isEqualTo("item,id\nlamp,1\n");
  }

  /** cqlsh writes an empty text without quotes, so the key of such a row looks missing. */
  @Test
  void aRowWithoutItsClusteringKeyIsRefused() throws Exception {
    run("CREATE TABLE parts (k int, c text, s text STATIC, v int, PRIMARY KEY (k, c));");
    run("INSERT INTO parts (k, c, s, v) VALUES (1, 'a', 'kept', 1);");
    String file = file("parts.csv", "1,,x,5\n1,,,5\n2,,only static,\n");
    assertThatThrownBy(() -> run("COPY parts FROM '" + file + "';"))
        .hasMessageStartingWith("refused: 2 rows");
    assertThat(rows("parts"))
        .contains("\"s\": \"kept\", \"v\": 1", "\"s\": \"only static\", \"v\": null")
        .hasLineCount(4);
  }

  @Test
  void staticCountersAreNotMultiplied() throws Exception {
    run("CREATE TABLE sums (k int, c int, total counter STATIC, n counter, PRIMARY KEY (k, c));");
    String file = file("sums.csv", "1,1,5,1\n2,,7,\n1,2,5,2\n");
    for (String rest : List.of("MAXROWS = 1", "SKIPROWS = 1")) {
      run("COPY sums (k, c, total, n) FROM '" + file + "' WITH " + rest + ";");
    }
    assertThat(run("SELECT total, n FROM sums WHERE k = 1;"))
        .contains("{\"total\": 5, \"n\": 1}", "{\"total\": 5, \"n\": 2}");
    assertCopied("sums", "");
  }

  @Test
  void aByteOfAnotherEncodingStopsAtItsRow() throws Exception {
    Path file = directory.resolve("latin.csv");
    Files.writeString(file, "1,1,\"two\nlines\"\n2,2,café\n3,3,tea\n", StandardCharsets.ISO_8859_1);
    assertThatThrownBy(() -> run("COPY orders FROM '" + file + "';"))
        .hasMessageContainingAll("line 3 is no text in UTF-8", "SKIPROWS = 1");

    run("COPY orders FROM '" + file + "' WITH ENCODING = 'latin-1' AND SKIPROWS = 1;");
    assertThat(rows("orders")).contains("lines", "café", "tea");
    assertThatThrownBy(() -> run("COPY orders TO '" + file + "' WITH ENCODING = 'ascii';"))
        .hasMessageContaining("US-ASCII lacks");
  }

  @Test
  void aScriptForCqlshRuns() throws Exception {
    run(
        "CREATE TABLE events (id int PRIMARY KEY, at timestamp, ok boolean, price decimal, t text);");
    String options =
        " WITH NUMPROCESSES = 4 AND CHUNKSIZE = 100 AND DATETIMEFORMAT = '%d.%m.%Y %H:%M' AND"
            + " BOOLSTYLE = 'ja, nein' AND DECIMALSEP = ',' AND THOUSANDSSEP = '.' AND DELIMITER = ';'";
    run(
        "COPY events (id, other, at, ok, price, t) FROM STDIN"
            + options
            + " AND SKIPCOLS = 'other';\n1;x;1.12.2026 10:30;ja;1.234,50;it's\n\\.\n"
            + "INSERT INTO orders (id) VALUES (7);");
    assertThat(MESSAGES.toString()).contains("without effect here: NUMPROCESSES, CHUNKSIZE");
    assertThat(rows("orders")).contains("\"id\": 7");
    assertThat(rows("events"))
        .contains("\"at\": \"2026-12-01 10:30:00.000Z\", \"ok\": true, \"price\": 1234.50");
    assertThat(run("COPY events TO STDOUT" + options + ";"))
        .isEqualTo("1;01.12.2026 10:30;ja;1.234,50;it's\n");
  }

  @Test
  void aTableIsSplitIntoFilesAndTokenRanges() throws Exception {
    run("COPY orders FROM '" + file("ten.csv", manyRows(10)) + "';");
    String before = rows("orders");
    String name = directory.resolve("split").toString();
    run(
        "COPY orders TO '"
            + name
            + "-low' WITH ENDTOKEN = 0 AND MAXOUTPUTSIZE = 2 AND HEADER = true;");
    run("COPY orders TO '" + name + "-high' WITH BEGINTOKEN = 0 AND HEADER = true;");
    assertThat(Path.of(name + "-low.0")).content().hasLineCount(3);

    run(
        "TRUNCATE orders; COPY orders FROM '"
            + name
            + "-low.*, "
            + name
            + "-high' WITH HEADER = true;");
    assertThat(rows("orders")).isEqualTo(before);
  }

  @Test
  void theLastRowWithAKeyStays() throws Exception {
    String rows =
        IntStream.rangeClosed(1, 20_000)
            .mapToObj(number -> number % 10 + "," + number + ",lamp\n")
            .collect(Collectors.joining());
    run("COPY orders FROM '" + file("repeated.csv", rows) + "';");
    assertThat(run("SELECT min(amount) AS least FROM orders;")).contains("\"least\": 19991");
  }

  @Test
  void aFailedExportLeavesTheOlderFile() throws Exception {
    String file = file("older.csv", "1,2,lamp\n");
    run("CONSISTENCY THREE;");
    assertThatThrownBy(() -> run("COPY orders TO '" + file + "' WITH MAXATTEMPTS = 1;"))
        .isInstanceOf(ServerException.class);
    run("CONSISTENCY ONE;");
    assertThat(Path.of(file)).hasContent("1,2,lamp\n");
    assertThat(Path.of(file + ".part")).doesNotExist();
  }

  @Test
  void anExportKeepsThePermissionsOfTheFileThatItReplaces() throws Exception {
    Path file = Path.of(file("private.csv", "older"));
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
    run("COPY orders TO '" + file + "';");
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
        .isEqualTo("rw-------");
  }

  /** Devices such as /dev/stdout are links, too. */
  @Test
  void anExportWritesThroughALink() throws Exception {
    Path file = Path.of(file("linked.csv", "older"));
    Path link = Files.createSymbolicLink(directory.resolve("link.csv"), file);
    run("INSERT INTO orders (id, amount, item) VALUES (1, 2, 'lamp');");
    run("COPY orders TO '" + link + "';");
    assertThat(link).isSymbolicLink();
    assertThat(file).hasContent("1,2,lamp\n");
  }

  @Test
  void anOlderFileOfRefusedRowsIsKept() throws Exception {
    String file = file("twice.csv", "x,1,chair\n");
    file("twice.csv.err", "my corrections\n");
    assertThatThrownBy(() -> run("COPY orders FROM '" + file + "';"))
        .hasMessageStartingWith("refused: 1 row");
    assertThat(Path.of(file + ".err")).hasContent("x,1,chair\n");
    assertThat(directory.toFile().list((parent, name) -> name.startsWith("twice.csv.err.")))
        .singleElement()
        .satisfies(name -> assertThat(directory.resolve(name)).hasContent("my corrections\n"));
  }

  @Test
  void refusedRowsDoNotReplaceTheImportedFile() throws Exception {
    String file = file("same.csv", "x,1,chair\n");
    assertThatThrownBy(() -> run("COPY orders FROM '" + file + "' WITH ERRFILE = '" + file + "';"))
        .hasMessageContaining("change ERRFILE");
    assertThat(Path.of(file)).hasContent("x,1,chair\n");
  }

  @Test
  void controlCEndsAnImportWhoseRowsAreRefused() throws Exception {
    String file = file("bad.csv", "x\ny\nz\n");
    interruptAt = "row 1:";
    assertThatThrownBy(() -> run("COPY orders FROM '" + file + "';"))
        .hasMessageStartingWith("stopped after row 1;");
    interruptAt = "never";
    assertThat(MESSAGES.toString()).contains("SKIPROWS = 1;");
  }

  @Test
  void aReasonCannotChangeTheTerminal() throws Exception {
    String file = file("escape.csv", "\u001b[31m" + "x".repeat(1_000) + ",1,chair\n");
    assertThatThrownBy(() -> run("COPY orders FROM '" + file + "';"))
        .hasMessageStartingWith("refused: 1 row");
    assertThat(MESSAGES.toString()).contains("\\x1b[31mxxx").hasSizeLessThan(500);
  }

  @Test
  void largeNumbersOfRowsAreAccepted() throws Exception {
    String file = file("large.csv", manyRows(3));
    run("COPY orders FROM '" + file + "' WITH MAXROWS = 5000000000;");
    assertThat(rows("orders")).hasLineCount(5);
    run("COPY orders FROM '" + file + "' WITH SKIPROWS = 5000000000;");
  }

  /** Runs a text over a connection that breaks with the first request that contains a word. */
  private static void runWithBreak(String text, String word, Runnable broken) throws Exception {
    MESSAGES.getBuffer().setLength(0);
    try (BreakingLine line = new BreakingLine(new InetSocketAddress(ADDRESS, 9042), word, broken);
        Interpreter other =
            new Interpreter(
                Clients.builder().contactPoint(line.address()).onlyContactPoints(),
                ConsistencyLevel.ONE,
                ResultFormat.JSON,
                Screen.ofScript(new PrintWriter(OUT), new PrintWriter(MESSAGES), false))) {
      other.runAll(text);
    }
  }

  @Test
  void aRowThatIsSentAgainDoesNotReplaceANewerOne() throws Exception {
    String file = file("again.csv", "1,2,old lamp\n");
    runWithBreak(
        "COPY shop.orders FROM '" + file + "';",
        "old lamp",
        () -> run("INSERT INTO orders (id, amount, item) VALUES (1, 3, 'new lamp');"));
    assertThat(rows("orders")).contains("new lamp").doesNotContain("old lamp");
  }

  /** If such a row were in the file that users import again, it could count twice. */
  @Test
  void incrementsThatMayHaveBeenAppliedHaveTheirOwnFile() throws Exception {
    run("CREATE TABLE hits (page text PRIMARY KEY, n counter);");
    String file = file("hits.csv", "cut here,5\n");
    assertThatThrownBy(
            () -> runWithBreak("COPY shop.hits FROM '" + file + "';", "cut here", () -> {}))
        .hasMessage("may have been written: 1 row, kept in " + file + ".err.unknown");
    assertThat(MESSAGES.toString()).contains("row 1: may have been written: ");
    assertThat(Path.of(file + ".err")).doesNotExist();
    assertThat(Path.of(file + ".err.unknown")).hasContent("cut here,5\n");
  }
}
