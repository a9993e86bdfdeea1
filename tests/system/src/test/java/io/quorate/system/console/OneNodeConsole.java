package io.quorate.system.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.admin.Browser;
import io.quorate.system.TestCluster;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Gives all tests of a class the same real node and the same browser. */
@SuppressWarnings("NullAway.Init")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class OneNodeConsole {
  static final String KEYSPACE =
      "CREATE KEYSPACE shop WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1}";

  Path directory;
  TestCluster cluster;
  Browser browser;

  /** Returns further lines of the node's configuration. */
  String settings() throws IOException {
    return "";
  }

  @BeforeAll
  void start(@TempDir Path temporary) throws Exception {
    directory = temporary;
    browser = new Browser(directory.resolve("profile"), "--ignore-certificate-errors");
    browser.acceptDialogs();
    cluster = new TestCluster(directory).with(settings()).startNodes(1);
  }

  @AfterEach
  void noScriptHasFailed() {
    assertThat(browser.errors()).isEmpty();
  }

  @AfterAll
  void stop() {
    if (browser != null) {
      browser.close();
    }
    if (cluster != null) {
      cluster.close();
    }
  }

  String url(String page) {
    return "http://" + cluster.address(1) + ":7080/#" + page;
  }

  /** Waits for the query editor, and types a text in place of its text. */
  void replaceText(String text) throws Exception {
    browser.await(() -> assertThat(browser.texts(".CodeMirror")).hasSize(1));
    editor("focus()");
    browser.press("a", 65, true);
    browser.type(text);
    browser.await(() -> assertThat(editor("getValue()")).isEqualTo(text));
  }

  /** Calls a method of the query editor's text field. */
  String editor(String call) throws Exception {
    return String.valueOf(
        browser.evaluate("document.querySelector('.CodeMirror').CodeMirror." + call));
  }

  /** Waits until no statement runs, and the result has some texts. */
  void awaitResult(String... parts) {
    browser.await(
        () -> assertThat(String.join("", browser.texts("[aria-busy=false]"))).contains(parts));
  }
}
