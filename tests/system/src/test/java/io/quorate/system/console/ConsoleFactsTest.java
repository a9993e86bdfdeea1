package io.quorate.system.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.system.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** If this breaks, a page of the console says something false, or leaves out a fact. */
@Tag("soak")
class ConsoleFactsTest extends OneNodeConsole {
  @Override
  String settings() {
    return "cluster_name: mall\nrepair_interval: 90m";
  }

  @BeforeAll
  void createTables() {
    cluster.shell(
        KEYSPACE
            + """
            ; CREATE TABLE shop.carts (name text PRIMARY KEY, item text);
            CREATE TABLE shop.sales (shop text, day int, PRIMARY KEY ((shop, day)));
            CREATE MATERIALIZED VIEW shop.by_item AS SELECT * FROM shop.carts
              WHERE item IS NOT NULL AND name IS NOT NULL PRIMARY KEY (item, name);
            INSERT INTO shop.carts (name, item) VALUES ('anna', 'lamp');
            """);
  }

  @Test
  void aBackupHasItsOwnerAndItsDamage() throws Exception {
    cluster.tool(0, "backup", "monday");
    assertThat(cluster.tool(0, "backup", "list")).startsWith("Name").endsWith("complete\n");
    // The nodes of both clusters have the same directory for backups.
    try (TestCluster other = new TestCluster(directory).startNodes(1)) {
      assertThat(other.tool(0, "backup", "list"))
          .startsWith("These backups belong to another cluster, named 'mall':")
          .endsWith("unverified\n");
      browser.open("http://" + other.address(1) + ":7080/#backups");
      browser.awaitText("No backups yet", "Backups of another cluster", "monday mall unverified");

      Files.delete(anSstableOfABackup());
      browser.awaitText("monday mall damaged");
      assertThat(other.tool(0, "backup", "list")).endsWith("damaged\n");
    }
    assertThat(cluster.tool(0, "backup", "list")).startsWith("Name").endsWith("damaged\n");
    browser.open(url("backups"));
    browser.awaitText("monday damaged");
  }

  private Path anSstableOfABackup() throws IOException {
    try (Stream<Path> files = Files.walk(directory.resolve("backups"))) {
      return files.filter(path -> path.toString().endsWith(".sst")).findFirst().orElseThrow();
    }
  }

  @Test
  void aScheduleIsNotRounded(@TempDir Path own) throws Exception {
    try (TestCluster scheduled = new TestCluster(own).startNodes(1)) {
      scheduled.tool(0, "backup", "schedule", "--every", "150m", "--keep", "2");
      browser.open("http://" + scheduled.address(1) + ":7080/#backups");
      browser.awaitText("every 2 h 30 min, keeps the last 2");
    }
  }

  /** One node has all rows, so the test compares the places of the marker on the ring. */
  @Test
  void aRowIsFoundByEachFormOfItsKey() throws Exception {
    String anna = marker("carts", "anna");
    for (String key : List.of("'anna'", "name = 'anna'", "NAME='anna'")) {
      assertThat(marker("carts", key)).as(key).isEqualTo(anna);
    }
    assertThat(marker("carts", "'''anna'''")).isNotEqualTo(anna);
    assertThat(marker("carts", "'o''neil'")).isEqualTo(marker("carts", "o'neil"));
    assertThat(marker("sales", "shop = 'lamps' AND day = 17"))
        .isEqualTo(marker("sales", "lamps:17"))
        .isEqualTo(marker("sales", "'lamps':17"));
    assertThat(cluster.tool(0, "-o", "json", "getendpoints", "shop", "carts", "name = 'anna'"))
        .isEqualTo(cluster.tool(0, "-o", "json", "getendpoints", "shop", "carts", "anna"));

    find("carts", "name = 'ann…");
    browser.awaitText("Write the whole partition key as in CQL: name = …");
    find("sales", "day = 17 AND shop = 'a:1'");
    browser.awaitText("as in CQL: shop = … AND day = …");
    find("carts", "****");
    browser.awaitText("The key is masked or shortened");
  }

  private void find(String table, String key) throws Exception {
    browser.open(url("overview?keyspace=shop&table=" + table + "&key=" + key));
  }

  private String marker(String table, String key) throws Exception {
    find(table, key);
    browser.awaitText("The row with key " + key + " is on");
    return String.valueOf(browser.evaluate("document.querySelector('.marker').getAttribute('d')"));
  }

  @Test
  void theSettingsHaveTheirValuesAndOrigins() throws Exception {
    cluster.tool(0, "settings", "set", "write_request_timeout_ms", "9000");
    browser.open(url("settings"));
    browser.awaitText(
        "write_request_timeout_ms 9000 instead of ",
        " set for the cluster at run time",
        "cluster_name mall quorate.yaml at a restart",
        "query_editor");
    browser.tabTo("[name=text]");
    browser.type("repair_int");
    browser.pressEnter(false, false);
    browser.await(() ->
        assertThat(browser.texts("tbody tr"))
            .containsExactly("repair_interval 90m quorate.yaml at run time"));
  }

  @Test
  void repairSaysWhenTheNextRoundBegins() throws Exception {
    browser.open(url("repair"));
    browser.awaitText("Next round at about");
    browser.await(() -> {
      browser.evaluate(
          """
          fetch('v1/status').then(answer => answer.json()).then(({repair}) =>
            window.minutes = Math.round((repair.next_round_millis - repair.equal_until_millis) / 60000))
          """);
      // The replicas are known to be equal up to ten minutes before the round.
      assertThat(browser.evaluate("minutes >= 90 && minutes <= 110")).isEqualTo(true);
    });
  }

  @Test
  void aViewIsListedWithItsTable() throws Exception {
    browser.open(url("tables"));
    browser.awaitText("Materialized views", "shop.by_item shop.carts");
    browser.open(url("tables?table=shop.by_item"));
    browser.awaitText("is a view, which is stored with its table: name shop.carts");
  }

  @Test
  void aChangeOfLevelsIsAdvisedOnlyUntilItIsMade() throws Exception {
    cluster.shell("CONSISTENCY ANY; INSERT INTO shop.sales (shop, day) VALUES ('a', 1);");
    cluster.session().execute("SELECT * FROM shop.sales WHERE shop = 'a' AND day = 1");
    browser.open(url("consistency"));
    browser.awaitText("To close the gap, write at");
    browser.await(() -> {
      cluster.session().execute("INSERT INTO shop.sales (shop, day) VALUES ('a', 1)");
      assertThat(browser.texts("#consistency").getFirst())
          .contains("not always", "The levels of the last 30 seconds have no gap")
          .doesNotContain("To close the gap");
    });
  }

  @Test
  void aNewPageBeginsAtItsTopWithTheFocus() throws Exception {
    browser.resize(1400);
    browser.open(url("history"));
    browser.awaitText("Requests/s");
    browser.tabTo("nav .pages [href='#overview']");
    browser.await(() -> assertThat(browser.evaluate("scrollTo(0, 150), scrollY")).isEqualTo(150));
    browser.pressEnter(false, false);
    browser.awaitText("What works now");
    assertThat(browser.evaluate("document.documentElement.scrollHeight > innerHeight"))
        .isEqualTo(true);
    assertThat(browser.evaluate("scrollY")).isEqualTo(0);
    assertThat(browser.evaluate("document.activeElement.localName")).isEqualTo("main");
  }
}
