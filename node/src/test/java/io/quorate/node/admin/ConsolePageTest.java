package io.quorate.node.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;

import com.sun.net.httpserver.HttpServer;
import io.quorate.node.admin.AdminServer.Reply;
import io.quorate.node.admin.AdminServer.Request;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * If this breaks, the console stays empty, or a name that a user has chosen runs as a script in the
 * browser of an operator.
 */
class ConsolePageTest {
  /** A problem, a table and a node whose names are HTML. */
  private static final String OVERVIEW =
      """
      {"cluster": "shop", "answered_by": "10.0.0.1:7000",
       "problems": [{"problem": "QuorateHotPartition", "severity": "warning",
         "what": "partition <img src=x onerror=alert(1)> of shop.orders is hot",
         "next": "Spread its rows.", "seen_by": ["10.0.0.1"]}],
       "nodes": [{"host_id": "a", "address": "10.0.0.1:7000", "datacenter": "dc", "rack": "r",
         "role": "data", "state": "UP", "requests_per_second": 1234.5, "errors_per_second": 0,
         "reads": {"per_second": 1, "p50_micros": 300, "p99_micros": 4000},
         "writes": {"per_second": 0, "p50_micros": 0, "p99_micros": 0}, "load_bytes": 1048576,
         "disk_usable_bytes": 3, "disk_total_bytes": 4, "metadata_lag": 0},
         {"host_id": "b", "address": "10.0.0.2:7000", "datacenter": "dc", "rack": "r",
         "role": "data", "state": "DOWN"}],
       "tables": [{"keyspace": "shop", "table": "<b>orders</b>", "disk_bytes": 5,
         "reads_per_second": 2, "writes_per_second": 3}], "more_tables": 0,
       "tasks": [%1$s, %1$s],
       "metadata": {"leader": null, "term": 2, "epoch": 7, "voters": ["10.0.0.1:7000"]}}
      """
          .formatted(
              """
              {"address": "10.0.0.1:7000", "kind": "compaction", "what": "shop.carts",
               "state": "WAITING", "done_bytes": 0, "total_bytes": 0}
              """);

  private static final String RING =
      """
      [{"token": "-9000000000000000000", "address": "10.0.0.1:7000"},
       {"token": "0", "address": "10.0.0.2:7000"}]
      """;

  private static Reply page() {
    AtomicReference<Reply> page = new AtomicReference<>();
    new ConsolePage().handle(new Request(Map.of(), ""), page::set);
    return Objects.requireNonNull(page.get());
  }

  @Test
  void thePageIsCompleteAndAllowsNoOtherScript() {
    assertThat(page().headers().get("Content-Security-Policy"))
        .startsWith("default-src 'none'; connect-src 'self'; ")
        .containsPattern("script-src 'sha256-[A-Za-z0-9+/]{43}='")
        .doesNotContain("unsafe");
    String html = page().body();
    assertThat(html.replace("http://www.w3.org/2000/svg", ""))
        .doesNotContain(
            "http://", "https://", "innerHTML", "insertAdjacentHTML", " style=", " src=")
        .doesNotContainPattern(Pattern.compile("\\son\\w+="));
  }

  private static Path chromium() {
    for (String directory : System.getenv("PATH").split(File.pathSeparator)) {
      Path program = Path.of(directory, "chromium");
      if (Files.isExecutable(program)) {
        return program;
      }
    }
    return abort("needs chromium");
  }

  /** Returns the page as the browser has it after some polls. */
  private static String shown(Path browser, Path profile, String url) throws Exception {
    List<String> command =
        new ArrayList<>(
            List.of(
                browser.toString(),
                "--headless",
                "--disable-gpu",
                "--disable-quic",
                "--no-first-run",
                "--disable-background-networking",
                "--disable-component-update",
                "--disable-sync",
                "--user-data-dir=" + profile,
                "--virtual-time-budget=5000",
                "--dump-dom",
                url));
    if (System.getProperty("user.name").equals("root")) {
      command.add(1, "--no-sandbox");
    }
    Path output = profile.resolveSibling("page.html");
    Process process =
        new ProcessBuilder(command)
            .redirectOutput(output.toFile())
            .redirectError(ProcessBuilder.Redirect.DISCARD)
            .start();
    try {
      assertThat(process.waitFor(60, TimeUnit.SECONDS)).as("the browser ends").isTrue();
    } finally {
      process.destroyForcibly();
    }
    return Files.readString(output);
  }

  private static HttpServer serve() throws IOException {
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 10);
    Reply page = page();
    Map<String, Reply> answers =
        Map.of(
            "/", page,
            "/v1/overview", new Reply(200, "application/json", OVERVIEW),
            "/v1/ring", new Reply(200, "application/json", RING));
    server.createContext(
        "/",
        exchange -> {
          Reply reply =
              answers.getOrDefault(exchange.getRequestURI().getPath(), Reply.error(404, "unknown"));
          exchange.getResponseHeaders().set("Content-Type", reply.contentType());
          reply.headers().forEach((name, value) -> exchange.getResponseHeaders().set(name, value));
          byte[] body = reply.body().getBytes(StandardCharsets.UTF_8);
          exchange.sendResponseHeaders(reply.status(), body.length);
          exchange.getResponseBody().write(body);
          exchange.close();
        });
    server.start();
    return server;
  }

  @Test
  void aBrowserShowsTheClusterAndNamesAsText(@TempDir Path directory) throws Exception {
    Path browser = chromium();
    HttpServer server = serve();
    try {
      String url = "http://admin:secret@127.0.0.1:" + server.getAddress().getPort() + "/";
      String html = shown(browser, directory.resolve("profile"), url);
      assertThat(html)
          .contains("1 of 2 nodes are up, 1 problem")
          .contains("Partition &lt;img src=x onerror=alert(1)&gt; of shop.orders is hot.")
          .contains("shop.&lt;b&gt;orders&lt;/b&gt;")
          .contains(">1,235<", ">4.0 ms<", ">down<")
          .contains("class=\"own\" d=\"M")
          .doesNotContain("<img", "<b>");
      assertThat(html.split("compaction of shop.carts", -1)).as("two equal tasks").hasSize(3);
    } finally {
      server.stop(0);
    }
  }
}
