package io.quorate.tools.shell;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.system.SharedNode;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** If this breaks, a file of Excel, pandas or PostgreSQL gives wrong rows, or no clear message. */
@ExtendWith(SharedNode.Extension.class)
@Tag("ci")
class OrdinaryFilesTest {
  private static final String HEADER = " WITH HEADER = true";

  private static FileShell shell;

  @TempDir Path directory;

  @BeforeAll
  static void start() {
    shell = new FileShell("files");
    shell.run(
        "CREATE TABLE t (id int PRIMARY KEY, name text, town text, n int, x double, at timestamp, day date)");
  }

  @AfterAll
  static void stop() {
    shell.close();
  }

  @BeforeEach
  void deleteRows() {
    shell.run("DELETE FROM t WHERE id IN (1, 2, 3)");
  }

  private String file(String name, String text) throws IOException {
    return "'" + Files.writeString(directory.resolve(name), text) + "'";
  }

  private void copy(String columns, String text, String options) throws IOException {
    shell.run("COPY t " + columns + " FROM " + file("rows.csv", text) + options);
  }

  private static List<String> rows(String columns) {
    return shell
        .run("SELECT " + columns + " FROM t WHERE id IN (1, 2, 3)")
        .lines()
        .skip(1)
        .toList();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "id;name;town\r\n1;Ida, jun.;Bergen\r\n",
        "id\tname\ttown\n1\tIda, jun.\tBergen\n",
        "\"id\"|\"name\"|\"town\"\n1|Ida, jun.|Bergen",
        "id, \"name\", town\n1, \"Ida, jun.\", Bergen\n",
        "sep=;\r\nid;name;town\r\n1;Ida, jun.;Bergen\r\n",
        "\uFEFF Town ,ID,Name\rBergen,1,\"Ida, jun.\"\r",
        "Members,,\r\n,,\r\nof May,,\r\nid,name,town\r\n1,\"Ida, jun.\",Bergen\r\n,,\r\n \r\n",
        ",id,name,town,\n0,1,\"Ida, jun.\",Bergen,\n"
      })
  void aHeaderShowsTheLayout(String text) throws IOException {
    copy("", text, HEADER);
    assertThat(rows("id, name, town")).containsExactly("1,\"Ida, jun.\",Bergen");
  }

  @Test
  void aHeaderThatDoesNotFitIsRefused() throws IOException {
    String labels = "No.,When,Date,Count,Member,Place,Share\n1,,,,Ida,Bergen,\n";
    assertThatThrownBy(() -> copy("", labels, HEADER))
        .hasMessageContainingAll("no column No.", "list the columns");
    assertThatThrownBy(() -> copy("(id, town, name)", "id,name,town\n1,Ida,Bergen\n", HEADER))
        .hasMessageContaining("column 2 is name in the header, but town in the command");
    assertThatThrownBy(() -> copy("(id, name)", "ID,Name\n1,Ida\n", ""))
        .hasMessageContaining("add HEADER = true");
    assertThatThrownBy(() -> copy("(id, name)", "Members,\nNo.,Member\n1,Ida\n", HEADER))
        .hasMessageContaining("the header has 1 names, but the command has 2");
    assertThatThrownBy(() -> copy("(id, name)", "id,town\n1,Bergen\n", HEADER))
        .hasMessageContaining("column 2 is town in the header");
    assertThatThrownBy(() -> copy("(id, name)", "Members,May\nid,name\n1,Ida\n", HEADER))
        .hasMessageContaining("delete the title");
    String further = "Members\nid;Full name\n2;Ida\n";
    assertThatThrownBy(() -> copy("", further, HEADER))
        .hasMessageContaining("SKIPCOLS = '\"Full name\"'");
    assertThat(rows("id")).isEmpty();
    copy("", further.replace("2;", "1;"), HEADER + " AND SKIPCOLS = '\"Full name\"'");

    copy("(id, name)", "No.,Member\n1,Ida\n", HEADER);
    assertThat(rows("id, name")).containsExactly("1,Ida");
  }

  @Test
  void windows1252IsNotReadAsLatin1() throws IOException {
    Path file = directory.resolve("excel.csv");
    Files.writeString(file, "1,Søren – 3 €\r\n", Charset.forName("windows-1252"));
    String copy = "COPY t (id, name) FROM '" + file + "'";
    for (String options : List.of("", " WITH ENCODING = 'latin1'")) {
      assertThatThrownBy(() -> shell.run(copy + options)).hasMessageContaining("'cp1252'");
    }
    shell.run(copy + " WITH ENCODING = 'cp1252'");
    assertThat(rows("name")).containsExactly("Søren – 3 €");
  }

  @Test
  void aBackslashNeedsAFormat() throws IOException {
    String dump = "1\t\\N\n2\tone, two\n3\tup\\ndown\n";
    assertThatThrownBy(() -> copy("(id, name)", dump, " WITH DELIMITER = '\\t'"))
        .hasMessageContainingAll("line 1 has a backslash", "'text'");
    assertThatThrownBy(() -> shell.run("COPY t (id, name) FROM stdin;\n2\tone, two\n\\.\n"))
        .hasMessageContainingAll("has a tab", "'text'");
    assertThatThrownBy(() -> copy("(id, name)", "1\t\"Ida\"\n", " WITH DELIMITER = '\\t'"))
        .hasMessageContaining("between tabs");
    String share = "1,\"\\\\files, cellar\"\n";
    assertThatThrownBy(() -> copy("(id, name)", share, "")).hasMessageContaining("'csv'");
    assertThat(rows("id")).isEmpty();

    shell.run("COPY t (id, name) FROM stdin WITH FORMAT = 'text';\n" + dump + "\\.\n");
    assertThat(rows("name")).containsExactly("", "\"one, two\"", "\"up", "down\"");
    copy("(id, name)", share, " WITH FORMAT = 'csv'");
    assertThat(rows("name")).startsWith("\"\\\\files, cellar\"");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "1800000000",
        "46400",
        "46400.5",
        "20270115",
        "20270115080000",
        "1800000000000000"
      })
  void aNumberOfAnotherUnitIsNoTimestamp(String number) {
    assertThatThrownBy(() -> copy("(id, at)", "1," + number, "")).hasMessageStartingWith("refused");
    assertThat(shell.messages()).contains("the unit of " + number + " is not known");
  }

  @Test
  void aTimeFormatReadsSecondsAndDates() throws IOException {
    copy("(id, at)", "1,1800000000", " WITH DATETIMEFORMAT = '%s'");
    copy("(id, at)", "2,1800000000000", "");
    assertThat(rows("at")).containsExactly("2027-01-15 08:00:00.000Z", "2027-01-15 08:00:00.000Z");

    assertThatThrownBy(() -> copy("(id, day)", "1,3/4/2027", "")).hasMessageStartingWith("refused");
    assertThat(shell.messages()).contains("set DATETIMEFORMAT");
    assertThatThrownBy(() -> copy("(id, day)", "1,1800000000", ""))
        .hasMessageStartingWith("refused");
    copy("(id, day)", "1,3/4/2027", " WITH DATETIMEFORMAT = '%m/%d/%Y'");
    assertThat(rows("day")).startsWith("2027-03-04");
  }

  @Test
  void theNumbersOfPandasAreRead() throws IOException {
    copy("", ",id,n,x\n0,1,7.0,-inf\n1,2,,0.25\n", HEADER);
    assertThat(rows("n, x")).containsExactly("7,-Infinity", ",0.25");
    for (String number : List.of("7.5", "7.000", "\"7,000\"")) {
      assertThatThrownBy(() -> copy("(id, n)", "3," + number, ""))
          .hasMessageStartingWith("refused");
    }
    assertThat(shell.messages()).contains("THOUSANDSSEP");
  }

  @Test
  void jsonLinesChangeOnlyTheColumnsThatTheyName() throws IOException {
    shell.run("INSERT INTO t (id, name, town) VALUES (1, 'old', 'Bergen')");
    String lines =
        """
        {"id": 1, "Name": "Ida", "n": 7.0}

        {"id": "2", "name": null, "x": NaN}
        {"id": 3, "colour": "red"}
        {"id": 3, "name": "cut
        """;
    assertThatThrownBy(() -> shell.run("COPY t FROM " + file("rows.jsonl", lines)))
        .hasMessageStartingWith("refused: 2 rows");
    assertThat(shell.messages()).contains("no column colour", "line 5 is not valid JSON");
    assertThat(rows("id, name, town, n, x")).containsExactly("1,Ida,Bergen,7,", "2,,,,NaN");

    assertThatThrownBy(() -> shell.run("COPY t FROM " + file("all.json", "[\n{\"id\": 3}\n]")))
        .hasMessageContaining("one object in each line");
    assertThat(
            shell.run("COPY (SELECT id, name FROM t WHERE id = 1) TO STDOUT WITH FORMAT = 'jsonl'"))
        .isEqualTo("{\"id\":1,\"name\":\"Ida\"}\n");
  }

  @Test
  void theColumnsOfPandasAreNoRow() throws IOException {
    shell.run("CREATE TABLE words (k text PRIMARY KEY, v text)");
    String columns = file("frame.json", "{\"k\":{\"0\":\"a\"},\"v\":{\"0\":\"b\"}}");
    assertThatThrownBy(() -> shell.run("COPY words FROM " + columns))
        .hasMessageContaining("lines=True");
  }

  @Test
  void aStopNamesItsFileAndTheFilesAfterIt() throws IOException {
    file("a.csv", "1,Ida\n2,C:\\new\n");
    file("b.csv", "3,Bo\n");
    assertThatThrownBy(() -> shell.run("COPY t (id, name) FROM '" + directory + "/*.csv'"))
        .hasMessageContainingAll("a.csv: line 2", "this file alone, with SKIPROWS = 1");
    assertThat(shell.messages()).contains("not imported yet: " + directory.resolve("b.csv"));
  }

  @Test
  void gzipIsChosenByTheName() throws IOException {
    Path file = directory.resolve("app.errors.csv.gz");
    try (OutputStream out = new GZIPOutputStream(Files.newOutputStream(file))) {
      out.write("1,Ida\n".getBytes(UTF_8));
    }
    shell.run("COPY t (id, name) FROM '" + file + "'");
    shell.run("COPY t (name) TO '" + file + "'");
    try (InputStream in = new GZIPInputStream(Files.newInputStream(file))) {
      assertThat(in).hasContent("Ida\n");
    }

    Path misnamed = Files.copy(file, directory.resolve("rows.csv"));
    assertThatThrownBy(() -> shell.run("COPY t FROM '" + misnamed + "'"))
        .hasMessageContaining("must end with .gz");
    Files.write(file, Arrays.copyOf(Files.readAllBytes(file), 12));
    assertThatThrownBy(() -> shell.run("COPY t FROM '" + file + "'"))
        .hasMessageContaining("cut off");
  }

  @Test
  void aTextStaysATextInASpreadsheet() throws IOException {
    copy("(id, name, town, n)", "1,=2*3,0047,5\n2,@A1,_x0041_,\n", "");
    Path file = directory.resolve("rows.xlsx");
    shell.run("COPY (SELECT name, town, n FROM t WHERE id IN (1, 2)) TO '" + file + "'");
    try (ZipFile book = new ZipFile(file.toFile())) {
      assertThat(book.getInputStream(book.getEntry("xl/worksheets/sheet1.xml")))
          .asString(UTF_8)
          .contains("<t>name</t>", "<t>=2*3</t>", "<t>0047</t>", "<t>@A1</t>", "<v>5</v>")
          .contains("<t>_x005F_x0041_</t>")
          .doesNotContain("<f>");
    }
    assertThatThrownBy(() -> shell.run("COPY t FROM '" + file + "'"))
        .hasMessageContaining("save the sheet as CSV");
  }

  @Test
  void aScriptOfAnotherEditorRunsOrNamesItsFault() throws IOException {
    shell.run("SOURCE " + file("mac.cql", "// one\rINSERT INTO t (id) VALUES (1);\r"));
    assertThat(rows("id")).containsExactly("1");
    assertThatThrownBy(() -> shell.run("SELECT *\u00A0FROM t"))
        .hasMessageStartingWith("syntax error at U+00A0 NO-BREAK SPACE");
    assertThatThrownBy(() -> shell.run("SELECT * FROM t WHERE name = ‘Ida’"))
        .hasMessageContaining("LEFT SINGLE QUOTATION MARK");
  }

  @Test
  void aRowOfOnlyDelimitersDoesNotFillTheMemory() {
    assertThatThrownBy(() -> copy("", "1,".repeat(1 << 18), ""))
        .hasMessageContaining("far more values than a table has columns");
  }
}
