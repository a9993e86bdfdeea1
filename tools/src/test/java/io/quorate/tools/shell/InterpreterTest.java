package io.quorate.tools.shell;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.client.Session;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.tools.TestServer;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** If this breaks, a person who types statements sees something that does not help. */
class InterpreterTest {
  private static final String ADDRESS = "127.0.74.1";
  private static final int COLUMNS = 80;

  @TempDir static Path directory;
  private static TestServer server;

  private final StringWriter printed = new StringWriter();
  private final Interpreter interpreter =
      new Interpreter(
          Session.builder().contactPoint(ADDRESS).onlyContactPoints(),
          ConsistencyLevel.ONE,
          ResultFormat.TABLE,
          Screen.ofPerson(new PrintWriter(printed), () -> COLUMNS, () -> true));

  @BeforeAll
  static void start() throws Exception {
    server = new TestServer(directory, ADDRESS, "").awaitReady();
    try (Interpreter script =
        new Interpreter(
            Session.builder().contactPoint(ADDRESS).onlyContactPoints(),
            ConsistencyLevel.ONE,
            ResultFormat.TABLE,
            Screen.ofPerson(new PrintWriter(new StringWriter()), () -> COLUMNS, () -> true))) {
      script.runAll(
          """
          CREATE KEYSPACE shop WITH replication =
              {'class': 'SimpleStrategy', 'replication_factor': 1};
          CREATE TABLE shop.orders (customer text, placed int, item text,
              PRIMARY KEY (customer, placed));
          INSERT INTO shop.orders (customer, placed, item) VALUES ('anna', 1, 'lamp');
          INSERT INTO shop.orders (customer, placed, item) VALUES ('anna', 2, 'chair');
          """);
    }
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  @AfterEach
  void close() {
    interpreter.close();
  }

  /** Runs statements and returns their output, in which each time is {@code 0 ms}. */
  private String run(String text) {
    printed.getBuffer().setLength(0);
    interpreter.runAll(text);
    return printed.toString().replaceAll("· [0-9.]+ m?s", "· 0 ms");
  }

  @Test
  void theTimeOfAStatementIsPrintedAfterItsResult() {
    assertThat(run("SELECT placed, item FROM shop.orders;"))
        .isEqualTo(
            """
             placed | item
            --------+-------
                  1 | lamp
                  2 | chair

            2 rows · 0 ms
            """);
    assertThat(run("UPDATE shop.orders SET item = 'lamp' WHERE customer = 'anna' AND placed = 1;"))
        .isEqualTo("done · 0 ms\n");
  }

  @Test
  void rowsThatDoNotFitTheTerminalAreExpanded() {
    String wide = "SELECT customer, placed AS \"%s\" FROM shop.orders;".formatted("p".repeat(67));
    assertThat(run(wide)).startsWith(" customer | ppp").contains("\n anna     | ");
    wide = wide.replace("pppp", "ppppp");
    assertThat(run(wide))
        .startsWith("@ Row 1\n customer ")
        .contains("@ Row 2\n")
        .contains("2 rows");
    assertThat(run("EXPAND OFF\n" + wide)).startsWith("expand is off\n customer | ppp");
    assertThat(run("EXPAND ON\nSELECT item FROM shop.orders;"))
        .isEqualTo(
            """
            expand is on
            @ Row 1
             item | lamp
            @ Row 2
             item | chair

            2 rows · 0 ms
            """);
  }

  /** The rows of the second page are wider than those of the first one. */
  @Test
  void theColumnsOfAllPagesAreUnderAHeading() {
    assertThat(run("PAGING 1\nSELECT item FROM shop.orders;"))
        .isEqualTo(
            """
            paging is on, rows per page: 1
             item
            ------
             lamp
             item
            -------
             chair

            2 rows · 0 ms
            """);
  }

  @Test
  void controlCharactersOfValuesDoNotReachTheTerminal() {
    run("CREATE TABLE shop.notes (k int PRIMARY KEY, v text);");
    run("INSERT INTO shop.notes (k, v) VALUES (1, 'a\nb\u001b[2J');");
    assertThat(run("SELECT v FROM shop.notes;")).contains(" a\\nb\\x1b[2J\n");
  }

  @ParameterizedTest
  @ValueSource(strings = {"\\d shop.orders", "SHOW CREATE TABLE shop.orders", "desc shop.orders"})
  void commandsOfOtherShellsAreUnderstood(String command) {
    assertThat(run(command)).startsWith("CREATE TABLE shop.orders (");
  }

  @Test
  void theShellTellsWhereItIsConnected() {
    assertThat(run("SHOW HOST")).startsWith("connected to ").endsWith(" at " + ADDRESS + ":9042\n");
    assertThat(run("show version;")).contains(", CQL 3.", ", native protocol 5\n");
    assertThatThrownBy(() -> run("LOGIN anna"))
        .hasMessageContaining("in a script, LOGIN also takes the password");
  }

  @Test
  void capturedResultsAreWrittenIntoAFile() {
    Path file = directory.resolve("captured.txt");
    String query = "SELECT item FROM shop.orders WHERE customer = 'anna' LIMIT 1;\n";
    assertThat(run("CAPTURE '" + file + "'\n" + query + "CAPTURE OFF"))
        .isEqualTo("results are added to " + file + "\n1 row · 0 ms\nresults are shown here\n");
    assertThat(file).hasContent(" item\n------\n lamp\n\n(1 row)\n");
  }

  @Test
  void anErrorInAFileNamesTheLine() throws Exception {
    Path file = directory.resolve("script.cql");
    Files.writeString(file, "SELECT item FROM shop.orders;\n\nSELECT item FROM shop.unknown;\n");
    assertThatThrownBy(() -> run("SOURCE '" + file + "'"))
        .hasMessageStartingWith(file + ", line 3: invalid: ");
    Files.writeString(file, "\n\nSELECT item\nFORM shop.orders;");
    assertThatThrownBy(() -> run("SOURCE '" + file + "'"))
        .hasMessageStartingWith(file + ": syntax error at FORM\nline 4: FORM shop.orders\n");
  }

  @Test
  void exitEndsTheShell() {
    run("\\q\nSELECT item FROM shop.orders;");
    assertThat(interpreter.hasEnded()).isTrue();
    assertThat(printed.toString()).isEmpty();
  }

  @Test
  void tracingPrintsTheStepsOfEachStatement() {
    assertThat(run("TRACING ON")).isEqualTo("tracing is on\n");
    String traced = run("SELECT item FROM shop.orders WHERE customer = 'anna';");
    assertThat(traced)
        .containsSubsequence("2 rows · 0 ms", "\ntrace ", "activity ", "source", "µs\n")
        .contains("the response has 2 rows", " " + ADDRESS + " ");
    assertThat(traced.lines()).allMatch(line -> line.length() <= COLUMNS);
    String id = traced.replaceFirst("(?s).*\ntrace ([-0-9a-f]+):.*", "$1");
    assertThat(run("SHOW SESSION " + id)).contains("the response has 2 rows");

    assertThatThrownBy(() -> run("CONSISTENCY TWO\nSELECT item FROM shop.orders;"))
        .hasMessageContaining("TWO");
    assertThat(printed.toString()).contains("the request has failed: Cannot achieve");

    assertThat(run("TRACING OFF")).isEqualTo("tracing is off\n");
    assertThat(run("CONSISTENCY ONE\nSELECT item FROM shop.orders;")).doesNotContain("trace ");
    assertThatThrownBy(() -> run("SHOW SESSION x")).hasMessageContaining("takes the id of a trace");
    assertThatThrownBy(() -> run("SHOW SESSION " + new UUID(1, 1)))
        .hasMessageStartingWith("there is no trace");
  }
}
