package io.quorate.tools.shell;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.node.TestTimeout;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.system.Clients;
import io.quorate.system.SharedNode;
import io.quorate.tools.cli.Screen;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** If this breaks, the Tab key offers words that cannot stand at the cursor, or leaves some out. */
@ExtendWith(SharedNode.Extension.class)
@Tag("ci")
class CompletionsTest {
  private static final String ADDRESS = SharedNode.ADDRESS;

  @TempDir static Path directory;
  private static Interpreter interpreter;

  @BeforeAll
  static void start() throws Exception {
    interpreter =
        new Interpreter(
            Clients.builder().contactPoint(ADDRESS).onlyContactPoints(),
            ConsistencyLevel.ONE,
            ResultFormat.TABLE,
            Screen.ofPerson(new PrintWriter(new StringWriter()), () -> 80, () -> true));
    interpreter.runAll(
        """
        CREATE KEYSPACE shop WITH replication =
            {'class': 'SimpleStrategy', 'replication_factor': 1};
        CREATE TYPE shop.address (street text);
        CREATE TABLE shop.orders (customer text, placed int, "Item" text,
            PRIMARY KEY (customer, placed));
        CREATE KEYSPACE mail WITH replication =
            {'class': 'SimpleStrategy', 'replication_factor': 1};
        CREATE TABLE mail.letters (id int PRIMARY KEY, sender text);
        CREATE MATERIALIZED VIEW mail.sent AS SELECT * FROM mail.letters
            WHERE sender IS NOT NULL AND id IS NOT NULL PRIMARY KEY (sender, id);
        """);
    TestTimeout.await().until(() -> complete("SELECT * FROM mail.|").contains("mail.sent"));
  }

  @AfterAll
  static void stop() {
    interpreter.close();
  }

  /** Returns the suggestions for the place of the bar. */
  private static List<String> complete(String text) {
    return new Completions(interpreter).words(text.replace("|", ""), text.indexOf('|'));
  }

  @Test
  void constraintsAndComments() {
    assertThat(complete("CREATE TABLE t (k int |")).contains("CHECK", "NOT");
    assertThat(complete("CREATE TABLE t (k int CHECK k < 9 AND |")).contains("NOT", "LENGTH()");
    assertThat(complete("CREATE TABLE t (k int CHECK k < 9, |")).doesNotContain("int");
    assertThat(complete("COMMENT ON |")).contains("COLUMN", "FIELD", "TABLE");
    assertThat(complete("COMMENT ON COLUMN shop.orders.|")).contains("shop.orders.placed");
    assertThat(complete("SECURITY LABEL ON TYPE shop.|")).containsExactly("shop.address");
    assertThat(complete("LIST |")).contains("SUPERUSERS");
  }

  @Test
  void keywordsFollowTheGrammar() {
    assertThat(complete("SELECT * FROM shop.orders |"))
        .containsExactlyInAnyOrder(
            "ALLOW", "BYPASS", "CHANGES", "GROUP", "LIMIT", "ORDER", "PER", "USING", "WHERE");
    assertThat(complete("SELECT * FROM shop.orders ORDER BY item AN|")).contains("ANN");
    assertThat(complete("SELECT * FROM shop.orders ORDER BY item ANN OF [1] LIMIT 1 WITH |"))
        .containsExactly("ann_options");
    assertThat(complete("select * fr|")).containsExactly("from");
    assertThat(complete("|")).contains("SELECT", "CONSISTENCY", "SOURCE").doesNotContain("FROM");
    assertThat(complete("SELECT 1; expand |")).containsExactly("on", "off", "auto");
  }

  @Test
  void watchTakesATableOrASelect() {
    assertThat(complete("WAT|")).contains("WATCH");
    assertThat(complete("WATCH |")).contains("ALL", "SELECT", "shop.");
    assertThat(complete("WATCH ALL shop.|")).contains("shop.orders");
    assertThat(complete("WATCH SELECT | FROM shop.orders")).contains("customer");
    assertThat(complete("watch shop.orders |")).containsExactly("limit");
  }

  @Test
  void aTransactionGoesOnAfterItsSemicolons() {
    String begin = "BEGIN TRANSACTION\n LET a = (SELECT * FROM mail.letters WHERE id = 1);\n";
    assertThat(complete("BEGIN |")).contains("BATCH", "TRANSACTION");
    assertThat(complete(begin + "|"))
        .contains("LET", "IF", "COMMIT")
        .doesNotContain("DROP", "HELP");
    assertThat(complete(begin + "IF a.id = 1 |")).contains("AND", "OR", "THEN");
    assertThat(complete(begin + "UPDATE shop.orders SET |")).contains("placed");
    assertThat(complete(begin + "SELECT a.id; COMMIT TRANSACTION; |")).contains("DROP", "HELP");
  }

  @Test
  void namesFollowTheKeywordBeforeTheCursor() {
    assertThat(complete("SELECT * FROM |")).contains("shop.", "system.").doesNotContain("shop");
    assertThat(complete("INSERT INTO shop.|")).containsExactly("shop.orders");
    assertThat(complete("DROP TABLE IF EXISTS sh|")).contains("shop.");
    assertThat(complete("USE |")).contains("shop", "system");
    assertThat(complete("DROP KEYSPACE |")).contains("shop", "system");
  }

  @Test
  void columnsAreThoseOfTheNamedTable() {
    assertThat(complete("SELECT | FROM shop.orders"))
        .contains("customer", "placed", "\"Item\"", "DISTINCT", "*")
        .doesNotContain("keyspace_name");
    assertThat(complete("UPDATE shop.orders SET |")).contains("\"Item\"");
    assertThat(complete("SELECT * FROM shop.orders WHERE cust|")).contains("customer");
    assertThat(complete("INSERT INTO shop.orders (placed, |"))
        .containsExactly("\"Item\"", "customer");
  }

  @Test
  void optionsAndTypesOfTables() {
    assertThat(complete("CREATE TABLE shop.t (a |")).contains("text", "list<").doesNotContain("a");
    assertThat(complete("CREATE TABLE shop.t (a int PRIMARY KEY) WITH |"))
        .contains("compaction", "gc_grace_seconds", "CLUSTERING")
        .doesNotContain("id", "table_name");
    assertThat(complete("CREATE IN|")).contains("INDEX");
    assertThat(complete("CREATE INDEX ON shop.|")).contains("shop.orders");
    assertThat(complete("CREATE INDEX ON shop.orders (|")).contains("placed");
    assertThat(complete("CREATE KEYSPACE k WITH |"))
        .containsExactlyInAnyOrder("commitlog_sync", "durable_writes", "replication");
  }

  @Test
  void statementsAboutRoles() {
    assertThat(complete("GR|")).contains("GRANT");
    assertThat(complete("CREATE RO|")).contains("ROLE");
    assertThat(complete("CREATE ROLE anna WITH |"))
        .contains("PASSWORD", "LOGIN")
        .doesNotContain("replication");
    assertThat(complete("GRANT SELECT ON |")).contains("KEYSPACE", "shop.");
    assertThat(complete("GRANT SELECT ON KEYSPACE |")).contains("shop");
    assertThat(complete("REVOKE SELECT ON shop.orders FROM |")).isEmpty();
  }

  @Test
  void nothingIsSuggestedInsideStringsAndComments() {
    assertThat(complete("SELECT * FROM shop.orders WHERE customer = 'SEL|'")).isEmpty();
    assertThat(complete("-- SEL|")).isEmpty();
  }

  @Test
  void filesAreSuggestedWhereACommandTakesOne() throws Exception {
    Files.writeString(directory.resolve("schema.cql"), "");
    Files.createDirectory(directory.resolve("scripts"));
    assertThat(complete("SOURCE '" + directory + "/sch|"))
        .contains(directory + "/schema.cql'", directory + "/scripts/");
  }

  @Test
  void aNewTableIsSuggested() {
    interpreter.runAll("USE shop; CREATE TABLE visits (page text PRIMARY KEY);");
    TestTimeout.await().until(() -> complete("SELECT * FROM |").contains("visits"));
    assertThat(complete("SELECT pa|")).contains("page", "customer");
    interpreter.runAll("DROP TABLE visits; USE system;");
    TestTimeout.await().until(() -> !complete("SELECT * FROM shop.|").contains("shop.visits"));
  }

  @Test
  void viewsAreCompleted() {
    assertThat(complete("CREATE MAT|")).contains("MATERIALIZED");
    assertThat(complete("DROP MATERIALIZED VIEW IF EXISTS mail.|")).contains("mail.sent");
    assertThat(complete("SELECT * FROM mail.sent WHERE sen|")).contains("sender");
    assertThat(complete("CREATE MATERIALIZED VIEW v AS SELECT * FROM mail.l|"))
        .contains("mail.letters");
    assertThat(complete("CREATE MATERIALIZED VIEW v AS SELECT * FROM mail.letters WHERE sen|"))
        .contains("sender");
    assertThat(complete("ALTER MATERIALIZED VIEW mail.sent WITH comm|")).contains("comment");
  }
}
