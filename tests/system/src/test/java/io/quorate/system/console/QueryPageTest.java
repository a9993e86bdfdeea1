package io.quorate.system.console;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * If this breaks, the query page runs a statement that the user has not chosen, runs one twice, or
 * loses the user's text.
 */
@Tag("ci")
class QueryPageTest extends OneNodeConsole {
  @BeforeAll
  void createTables() {
    cluster.session().execute(KEYSPACE);
    cluster.session().execute("CREATE TABLE shop.carts (k int PRIMARY KEY, n int)");
    cluster.session().execute("CREATE TABLE shop.visits (k int PRIMARY KEY, c counter)");
  }

  /** The page notes each statement that it sends, except those that read names for completion. */
  @BeforeEach
  void openPage() throws Exception {
    browser.open(url("query"));
    browser.awaitText("Keyspace");
    browser.reload();
    browser.await(() -> assertThat(browser.texts("#keyspace option")).contains("shop"));
    browser.evaluate(
        """
        const sent = [];
        const realFetch = fetch;
        window.fetch = (url, options) => {
          const query = options.body && JSON.parse(new TextDecoder().decode(options.body));
          if (query && !query.page_rows) sent.push(query.statement);
          return realFetch(url, options);
        };
        """);
  }

  private List<String> sent() throws Exception {
    return ((List<?>) browser.evaluate("sent.splice(0)")).stream().map(String::valueOf).toList();
  }

  /** Presses Ctrl+Enter at the | of a text, and returns the statements that were sent. */
  private List<String> runAt(String text) throws Exception {
    replaceText(text.replace("|", ""));
    List<String> before = List.of(text.substring(0, text.indexOf('|')).split("\n", -1));
    editor("setCursor(%d, %d)".formatted(before.size() - 1, before.getLast().length()));
    browser.pressEnter(true, false);
    browser.await(() -> assertThat(browser.texts("[aria-busy=true]")).isEmpty());
    return sent();
  }

  @Test
  void nothingRunsThatTheCursorIsNotOn() throws Exception {
    cluster.session().execute("INSERT INTO shop.carts (k) VALUES (7)");
    for (String text :
        List.of(
            "TRUNCATE shop.carts;\n\n-- a comm|ent",
            "TRUNCATE shop.carts\n|\n",
            "TRUNCATE shop.carts; -- a comm|ent",
            "|/* a comment */ TRUNCATE shop.carts",
            "|\nTRUNCATE shop.carts",
            "TRUNCATE shop.carts; | TRUNCATE shop.carts")) {
      assertThat(runAt(text)).as(text).isEmpty();
      awaitResult("Nothing was run");
    }
    assertThat(cluster.session().execute("SELECT k FROM shop.carts WHERE k = 7")).hasSize(1);

    for (String text :
        List.of(
            "TRUNCATE shop.carts;\n|  LIST ROLES;",
            "TRUNCATE shop.carts; |LIST ROLES;",
            "LIST ROLES;  |\nTRUNCATE shop.carts")) {
      assertThat(runAt(text)).as(text).containsExactly("LIST ROLES;");
      awaitResult("only the statement in line");
    }
  }

  @Test
  void noPartOfAStatementOrCommentRunsByMistake() throws Exception {
    String unclosed = "DELETE FROM shop.carts WHERE k = 8 /* only\nIF n = 2;";
    assertThat(runAt("|" + unclosed)).containsExactly(unclosed);
    assertThat(runAt("-- a\u2028TRUNCATE| shop.carts;")).isEmpty();
    for (String text :
        List.of(
            "/*\nTRUNCATE shop.carts;\n*/",
            "BEGIN BATCH\nDELETE FROM shop.carts WHERE k = 8;\nAPPLY BATCH")) {
      replaceText(text);
      editor("setSelection({line: 1, ch: 0}, {line: 2, ch: 0})");
      browser.pressEnter(true, false);
      awaitResult("Nothing was run", "Select whole statements");
      assertThat(sent()).as(text).isEmpty();
    }
  }

  @Test
  void onlyAChosenCompletionIsAccepted() throws Exception {
    for (String text : List.of("DROP TABLE shop.cart", "SELECT k, n")) {
      typeUntilAListOpens(text);
      browser.pressEnter(false, false);
      assertThat(editor("getValue()")).isEqualTo(text + "\n");
    }
    typeUntilAListOpens("DROP TABLE shop.cart");
    browser.press("Tab", 9, false);
    assertThat(editor("getValue()")).isEqualTo("DROP TABLE shop.cart");
    assertThat(browser.evaluate("document.activeElement.id")).isEqualTo("keyspace");

    typeUntilAListOpens("SELECT * FROM shop.cart");
    browser.press("ArrowDown", 40, false);
    browser.press("Tab", 9, false);
    assertThat(editor("getValue()")).isEqualTo("SELECT * FROM shop.carts");
  }

  private void typeUntilAListOpens(String text) throws Exception {
    replaceText("-- ");
    replaceText(text);
    browser.await(() -> assertThat(browser.texts(".CodeMirror-hint")).isNotEmpty());
  }

  @Test
  void aScriptRunsInOrderUntilAStatementFails() throws Exception {
    replaceText(
        """
        USE shop;
        INSERT INTO carts (k, n) VALUES (1, 41); -- a; comment
        SELECT n FROM carts WHERE k = 1;
        SELECT n FROM missing;
        DELETE FROM carts WHERE k = 1;
        """);
    browser.tabTo("#run-all");
    assertThat(browser.text("#run-all")).isEqualTo("Run all 5");
    browser.pressEnter(false, false);
    awaitResult("stopped at statement 4 of 5; 1 statement was not run", "Line 3 · 1 row n int 41");
    assertThat(sent()).hasSize(4);
  }

  @Test
  void aSelectionRunsEachOfItsStatements() throws Exception {
    replaceText(
        "INSERT INTO shop.carts (k) VALUES (2);\nSELECT k FROM shop.carts WHERE k = 2;\nDROP KEYSPACE shop");
    editor("setSelection({line: 0, ch: 0}, {line: 2, ch: 0})");
    browser.pressEnter(true, false);
    awaitResult("1 row", "all 2 statements were run");
    assertThat(sent()).hasSize(2);
  }

  /** The node answers before the second click, as it usually does. */
  @Test
  void aDoubleClickOrAHeldKeyRunsAStatementOnce() throws Exception {
    replaceText("UPDATE shop.visits SET c = c + 1 WHERE k = 1");
    browser.clickWithMouse("#run", 1);
    awaitResult("Done");
    browser.clickWithMouse("#run", 2);
    browser.pressEnter(false, true);
    editor("focus()");
    browser.pressEnter(true, true);
    assertThat(sent()).hasSize(1);

    browser.clickWithMouse("#run", 1);
    assertThat(sent()).as("a new click").hasSize(1);
    awaitResult("Done");
  }

  @Test
  void aReloadKeepsTheTextTheKeyspaceAndTheLevel() throws Exception {
    replaceText("SELECT * FROM carts;");
    browser.evaluate("[keyspace.value, level.value] = ['shop', 'ALL']");
    browser.reload();
    browser.await(() -> assertThat(editor("getValue()")).isEqualTo("SELECT * FROM carts;"));
    assertThat(browser.evaluate("keyspace.value + ' ' + level.value")).isEqualTo("shop ALL");
    assertThat(browser.texts("#status")).as("nothing has run").containsExactly("");
  }

  @Test
  void aSyntaxErrorSaysWhatIsWrongAndWhere() throws Exception {
    runAt("USE shop;\nSELECT * FROM carts WHERE k = 'anna|");
    awaitResult("Line 2, column 31: unclosed quote");
    runAt("SELECT * FORM carts|");
    awaitResult("Line 1, column 10: FORM cannot stand here. Check its spelling");
    runAt("SELECT * FROM|");
    awaitResult("the statement ends too early");
    runAt("SELECT * FROM carts WHERE k = 1 OR k = 2|");
    awaitResult("OR cannot stand here.", "no OR");
  }
}
