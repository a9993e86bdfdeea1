package io.quorate.system.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.fasterxml.jackson.jr.ob.JSON;
import com.sun.net.httpserver.HttpServer;
import io.quorate.admin.Browser;
import io.quorate.environment.real.CertificateAuthority;
import io.quorate.environment.real.PemFiles;
import io.quorate.node.RawClient;
import io.quorate.node.TestTimeout;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.QueryParameters;
import io.quorate.protocol.Request;
import io.quorate.protocol.Response;
import io.quorate.system.Subnet;
import io.quorate.system.TestCluster;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.net.SocketFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/**
 * If this breaks, the query editor of the console shows wrong values, or is a way around a rule of
 * the port for clients. The tests that depend on a browser run in Chromium.
 */
@SuppressWarnings("NullAway.Init")
@Tag("soak")
class QueryEditorTest {
  private static final Subnet SUBNET = Subnet.reserve();
  private static final Subnet OTHER_SUBNET = Subnet.reserve();
  private static final String HOST = SUBNET.address(1);
  private static final String PASSWORD = "correct-horse";
  private static final String MARKUP = "<img src=x onerror=alert(1)>";
  private static final String CARD = "SELECT card FROM shop.orders WHERE id = 1";
  private static final Duration YEAR = Duration.ofDays(365);
  private static final SocketFactory PLAIN = SocketFactory.getDefault();

  @TempDir static Path directory;
  private static TestCluster cluster;
  private static RawClient admin;

  /** An HTTP response. */
  private record Answer(int status, String headers, String body) {
    Object field(String name) throws IOException {
      assertThat(status).as(body).isEqualTo(200);
      return JSON.std.mapFrom(body).getOrDefault(name, "none");
    }

    String rows() throws IOException {
      assertThat(field("error")).isEqualTo("none");
      return field("rows").toString();
    }

    String error() throws IOException {
      return field("error").toString();
    }
  }

  @BeforeAll
  static void start() throws Exception {
    CertificateAuthority.in(directory)
        .node(List.of(HOST, OTHER_SUBNET.address(1)), YEAR)
        .write(directory, "node");
    Files.writeString(directory.resolve("password"), PASSWORD);
    cluster =
        new TestCluster(directory, SUBNET)
            .with(
                withCertificate(
                    """
                    allow_anonymous: false
                    superuser_password_file: $/password
                    audit_roles: [clerk]
                    """))
            .startNodes(1);
    admin = new RawClient(HOST, 9042);
    admin.logIn("admin", PASSWORD);
    administer(
        "CREATE KEYSPACE shop WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1}",
        "CREATE TABLE shop.orders (id int PRIMARY KEY, card text MASKED WITH mask_inner(0, 2))",
        "INSERT INTO shop.orders (id, card) VALUES (1, '4711')");
    create("clerk");
  }

  private static String withCertificate(String settings) {
    String files =
        "tls_certificate_file: $/node.crt\ntls_key_file: $/node.key\ntls_ca_file: $/ca.crt\n";
    return (files + settings).replace("$", directory.toString());
  }

  @AfterAll
  static void stop() throws Exception {
    try {
      assertThat(ask("admin", CARD).rows()).as("no attack has changed it").isEqualTo("[[4711]]");
    } finally {
      admin.close();
      cluster.close();
    }
  }

  // ---- roles

  @Test
  void aRoleHasItsPermissionsAndMasksAndIsAudited() throws IOException {
    assertThat(ask("clerk", CARD).rows()).isEqualTo("[[**11]]");
    for (String statement :
        List.of(
            "TRUNCATE shop.orders", "SELECT * FROM system_auth.roles", "GRANT admin TO clerk")) {
      assertThat(ask("clerk", statement).error()).as(statement).contains("UNAUTHORIZED");
    }
    String event = "\"kind\":\"%s\",\"role\":\"clerk\",\"from\":\"127[0-9.:]+\",\"action\":\"%s";
    TestTimeout.await()
        .untilAsserted(() ->
            assertThat(audit())
                .containsPattern(event.formatted("login", "log in"))
                .containsPattern(event.formatted("data", CARD))
                .containsPattern(event.formatted("denied", "TRUNCATE shop.orders")));
  }

  @Test
  void theEditorNeedsALoginAndThePermissionsOfEachStatement() throws IOException {
    create("outsider", "REVOKE SELECT ON ALL NODES FROM outsider");
    assertThat(post(PLAIN, "", query(CARD)).status()).isEqualTo(401);
    assertThat(ask("outsider", CARD).rows()).isEqualTo("[[**11]]");
    assertThat(ask("outsider", "SELECT * FROM system_views.clients").error())
        .contains("UNAUTHORIZED");
  }

  @Test
  void aTokenExecutesNothing() throws IOException {
    create("scraper");
    String token = ask("admin", "ALTER ROLE scraper WITH GENERATED TOKEN").rows();
    String bearer = "Authorization: Bearer " + token.replaceAll("[\\[\\]]", "") + "\r\n";
    Answer answer = post(PLAIN, bearer, query(CARD));
    assertThat(answer.status()).isEqualTo(403);
    assertThat(answer.body()).startsWith("a token cannot");
  }

  @Test
  void aChangeOfTheRoleHoldsForTheNextStatement() throws IOException {
    create("temp");
    assertThat(ask("temp", CARD).rows()).isEqualTo("[[**11]]");
    administer("REVOKE SELECT ON shop.orders FROM temp");
    assertThat(ask("temp", CARD).error()).contains("UNAUTHORIZED");
    administer("ALTER ROLE temp WITH PASSWORD = 'another'");
    assertThat(ask("temp", CARD).status()).isEqualTo(401);

    create("dropped");
    assertThat(ask("dropped", CARD).status()).isEqualTo(200);
    administer("DROP ROLE dropped");
    assertThat(ask("dropped", CARD).status()).isEqualTo(401);
  }

  @Test
  void theLimitsOfARoleHold() throws IOException {
    create("single", "ALTER ROLE single WITH OPTIONS = {'connections': 1}");
    assertThat(ask("single", CARD).rows()).isEqualTo(ask("single", CARD).rows());
    try (RawClient other = new RawClient(HOST, 9042)) {
      assertThat(other.logIn("single", PASSWORD).opcode()).isEqualTo(RawClient.AUTH_SUCCESS);
      assertThat(ask("single", CARD).error()).contains("at most 1 connections");
    }

    create("slow", "ALTER ROLE slow WITH OPTIONS = {'requests_per_second': 1}");
    TestTimeout.await().until(() -> ask("slow", CARD).error().contains("OVERLOADED"));

    create("remote", "ALTER ROLE remote WITH ACCESS FROM CIDRS {'10.0.0.0/8'}");
    assertThat(ask("remote", CARD).body()).contains("do not have access from this IP");
  }

  @Test
  void aCertificateLogsInButLendsNoPermissionsToAPassword() throws IOException {
    create("holder", "GRANT UNMASK ON shop.orders TO holder", "ADD IDENTITY 'web' TO ROLE holder");
    SocketFactory holder = withIdentity("web");
    assertThat(post(holder, "", query(CARD)).rows()).isEqualTo("[[4711]]");
    assertThat(post(holder, basic("clerk"), query(CARD)).rows()).isEqualTo("[[**11]]");
    assertThat(post(withIdentity("stranger"), "", query(CARD)).status()).isEqualTo(401);
  }

  @Test
  void theEditorFollowsThePortForClients(@TempDir Path other) throws Exception {
    TestCluster open =
        new TestCluster(other, OTHER_SUBNET)
            .with(withCertificate("client_tls: required"))
            .startNodes(1);
    try {
      String host = open.address(1);
      String body = query("SELECT key FROM system.local");
      SocketFactory tls = withIdentity("anyone");
      assertThat(read(send(PLAIN, host, "/v1/query", "", body)).body()).contains("requires TLS");
      assertThat(read(send(tls, host, "/v1/query", "", body)).rows()).isEqualTo("[[local]]");
      assertThat(read(send(tls, host, "/v1/clients/refuse", "", "")).status()).isEqualTo(200);
      assertThat(read(send(tls, host, "/v1/query", "", body)).status()).isEqualTo(503);
    } finally {
      open.close();
    }
  }

  // ---- sizes

  @Test
  void aBadOrHugeRequestIsRefused() throws IOException {
    for (String body :
        List.of(
            "",
            "[".repeat(60_000),
            query(CARD, Map.of("consistency", "MOST")),
            query(CARD, Map.of("page_rows", 0)),
            query(CARD, Map.of("page_rows", 1_000_000)),
            query(CARD, Map.of("keyspace", "k".repeat(60_000))),
            query(CARD, Map.of("paging_state", "?")))) {
      assertThat(post(PLAIN, basic("admin"), body).status()).isEqualTo(400);
    }
    assertThat(ask("admin", "SELECT * FROM shop.orders", Map.of("paging_state", "AAAA")).error())
        .isNotEqualTo("none");
    assertThat(ask("admin", "SELECT " + "(".repeat(60_000)).error()).hasSizeBetween(10, 5_000);
    assertThat(ask("admin", " ".repeat(1 << 16) + CARD).status()).isEqualTo(413);
  }

  @Test
  void aHugeResultIsShortened() throws IOException {
    administer(
        "CREATE TYPE shop.wordy (" + "n".repeat(200) + " int)",
        "CREATE TABLE shop.huge (k int PRIMARY KEY, t text, b blob, l frozen<list<wordy>>, v varint)",
        "INSERT INTO shop.huge (k, t, b) VALUES (1, '%s', 0x%s)"
            .formatted("€".repeat(1 << 20), "ab".repeat(1 << 20)),
        "UPDATE shop.huge SET l = [%s], v = blobAsVarint(0x%s) WHERE k = 1"
            .formatted(String.join(",", Collections.nCopies(5_000, "(1)")), "7f".repeat(9_000)));
    Answer large = ask("admin", "SELECT k, t, b, l, v FROM shop.huge");
    assertThat(large.body().length()).isLessThan(1 << 20);
    assertThat(large.rows().replaceAll("€+", "€").replaceAll("0x[ab]+", "0xab"))
        .isEqualTo(
            "[[1, {start=€, bytes=3145728}, {start=0xab, bytes=1048576}, {start=, bytes=60004},"
                + " {start=, bytes=9000}]]");

    Answer wide = ask("admin", "SELECT " + "id, ".repeat(2_000) + "id FROM shop.orders");
    assertThat(wide.field("warnings").toString()).contains("first 250 of 2001 columns");
  }

  @Test
  void manyStatementsAtOnceAreAnsweredOrRefusedAndLeaveNothingBehind() throws IOException {
    String invalid = query("SELECT * FROM shop.missing"); // waits for the metadata ring
    List<Socket> sockets = new ArrayList<>();
    for (int i = 0; i < 60; i++) {
      sockets.add(send(PLAIN, HOST, "/v1/query", basic("admin"), invalid));
      send(PLAIN, HOST, "/v1/query", basic("admin"), invalid).close(); // leaves without its answer
    }
    for (Socket socket : sockets) {
      assertThat(read(socket).status()).isIn(200, 429);
    }
    TestTimeout.await()
        .untilAsserted(() ->
            assertThat(ask("admin", "SELECT driver_name FROM system_views.clients").body())
                .containsOnlyOnce("query editor"));
  }

  /** A browser sends a request again if its connection ends without an answer. */
  @Test
  void aStatementWhoseConnectionIsClosedDuringTheLoginIsNotExecuted() throws IOException {
    create("patient", "GRANT MODIFY ON shop.orders TO patient");
    String guess = "Authorization: Basic cGF0aWVudDo=\r\n"; // patient, without a password
    List<Socket> others = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      others.add(send(PLAIN, HOST, "/v1/query", guess, "")); // each delays the next login
    }
    read(others.getFirst());
    String insert = query("INSERT INTO shop.orders (id) VALUES (2)");
    boolean isAnswered;
    try (Socket waiting = send(PLAIN, HOST, "/v1/query", basic("patient"), insert)) {
      for (int i = 0; i < 200; i++) {
        others.add(new Socket(HOST, 7080)); // these displace the connections that wait
      }
      isAnswered = waiting.getInputStream().read() >= 0;
    } catch (SocketException reset) {
      isAnswered = false;
    } finally {
      for (Socket other : others) {
        other.close();
      }
    }
    ask("patient", CARD); // waits for the earlier logins
    assertThat(ask("patient", "SELECT id FROM shop.orders WHERE id = 2").rows())
        .isEqualTo(isAnswered ? "[[2]]" : "[]");
    administer("DELETE FROM shop.orders WHERE id = 2");
  }

  // ---- in a browser

  @Test
  void aUserCompletesRunsAndPagesByKeyboard(@TempDir Path profile) throws Exception {
    administer(
        "CREATE TABLE shop.sums (k int, n int, total bigint, price decimal, PRIMARY KEY (k, n))");
    administer(
        IntStream.range(0, 130)
            .mapToObj(
                "INSERT INTO shop.sums (k, n, total, price) VALUES (1, %d, 9223372036854775807, 0.1000000000000000000010);"
                    ::formatted)
            .collect(Collectors.joining("", "BEGIN UNLOGGED BATCH ", "APPLY BATCH")));
    try (Browser browser = openEditor(new Browser(profile))) {
      complete(browser, "sele", "SELECT");
      complete(browser, " * FROM sh", "shop");
      complete(browser, ".su", "sums");
      complete(browser, " WHERE k = 1 AND tot", "total");
      browser.type(" > 0 ALLOW FILTERING;");
      browser.evaluate("document.getElementById('trace').click()");
      browser.press("Enter", 13, true);
      browser.awaitText(
          "Rows 1 to 100 · QUORUM", "1 0 0.1000000000000000000010 9223372036854775807");
      assertThat(browser.texts("#waterfall tbody tr").getFirst()).startsWith("planned");

      browser.press("Tab", 9, false);
      assertThat(browser.evaluate("document.activeElement.id")).isEqualTo("keyspace");
      browser.evaluate("document.getElementById('next').click()");
      browser.awaitText("Rows 101 to 130");
      browser.evaluate("document.getElementById('previous').click()");
      browser.awaitText("Rows 1 to 100");

      run(browser, "USE shop", "The keyspace is now shop");
      run(browser, "SELECT count(*) FROM sums", "Warning: ", "130");
      run(browser, "USE shop;\n-- a; comment\nSELECT '😀;' FORM sums", "Line 3, column 14");
      assertThat(browser.texts(".mistake")).containsExactly("FORM");
      run(browser, "BEGIN BATCH DELETE FROM sums WHERE k = 2; APPLY BATCH;", "Done");
      run(browser, "TRUNCATE sums;\n  SELECT k FROM sums WHERE k = 2", "0 rows");
      browser.evaluate("document.querySelector('.CodeMirror').CodeMirror.setCursor(1, 0)");
      browser.press("Enter", 13, true);
      browser.await(() ->
          assertThat(browser.texts("[aria-busy=false] #status strong")).containsExactly("0 rows"));
      browser.evaluate("document.getElementById('level').value = 'THREE'");
      run(browser, CARD, "Unavailable · THREE");
      run(browser, "SELECT '" + "x".repeat(70_000) + "'", "longer than 64 KiB");
      assertThat(browser.errors()).isEmpty();
    }
  }

  @Test
  void hostileNamesAndValuesAreText(@TempDir Path profile) throws Exception {
    String name = '"' + MARKUP + '"';
    administer(
        "CREATE TABLE shop.evil (%s text PRIMARY KEY, m map<text, text>)".formatted(name),
        "INSERT INTO shop.evil (%s, m) VALUES ('%s\u202e', {'k': '%2$s'})".formatted(name, MARKUP));
    try (Browser browser = openEditor(new Browser(profile))) {
      browser.evaluate("document.getElementById('trace').click()");
      browser.type("SELECT * FROM shop.evil WHERE ");
      browser.press(" ", 32, true);
      browser.await(() -> assertThat(browser.texts(".CodeMirror-hint")).contains(name + " text"));
      run(browser, "SELECT * FROM shop.evil", MARKUP + " text", MARKUP + "\\u202e", "{'k': '<img");
      run(browser, "SELECT " + name + " FROM shop.orders", "Invalid");
      assertThat(browser.texts(".message").getFirst()).contains(MARKUP);
      assertThat(browser.texts("#waterfall").getFirst()).contains(MARKUP);
      assertThat(browser.texts("img")).isEmpty();
      assertThat(browser.errors()).isEmpty();
    }
  }

  @Test
  void aPasswordInAStatementIsKeptNowhere(@TempDir Path profile) throws Exception {
    String secret = "battery-staple";
    Logger root = (Logger) LoggerFactory.getLogger("io.quorate");
    ListAppender<ILoggingEvent> log = new ListAppender<>();
    Level before = root.getLevel();
    log.start();
    root.addAppender(log);
    root.setLevel(Level.DEBUG);
    try (Browser browser = openEditor(new Browser(profile))) {
      browser.evaluate("document.getElementById('trace').click()");
      run(browser, "CREATE ROLE fresh WITH PASSWORD = '" + secret + "'", "Done");
      run(browser, "ALTER ROLE fresh PASSWORD '" + secret + "'", "Syntax error");
      browser.reload();
      assertThat(browser.acceptDialogs())
          .as("a warning of the loss")
          .containsExactly("beforeunload");
      assertThat(
              browser.evaluate("JSON.stringify([localStorage, sessionStorage, document.cookie])"))
          .asString()
          .contains("QUORUM")
          .doesNotContain(secret, PASSWORD);
      browser.open("about:blank");
    } finally {
      root.setLevel(before);
      root.detachAppender(log);
    }
    assertThat(filesWith(profile, HOST + ":7080")).as("negative control: the history").isNotEmpty();
    assertThat(filesWith(profile, secret)).isEmpty();
    TestTimeout.await().until(() -> audit().contains("CREATE ROLE fresh"));
    assertThat(filesWith(cluster.directory(1).resolve("audit"), secret)).isEmpty();
    assertThat(log.list).noneMatch(event -> event.getFormattedMessage().contains(secret));
    Answer traces = ask("admin", "SELECT parameters FROM system_traces.sessions");
    assertThat(traces.rows()).contains("CREATE ROLE fresh").doesNotContain(secret);
    assertThat(traces.headers()).containsIgnoringCase("Cache-Control: no-store");
  }

  /** Returns the files that contain a text in UTF-8 or UTF-16. */
  private static List<Path> filesWith(Path root, String text) throws IOException {
    List<Path> found = new ArrayList<>();
    try (Stream<Path> files = Files.walk(root)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        if (new String(Files.readAllBytes(file), UTF_8).replace("\0", "").contains(text)) {
          found.add(file);
        }
      }
    }
    return found;
  }

  /** The browser has the password of a superuser, and visits a hostile site. */
  @Test
  void anotherSiteExecutesNothing(@TempDir Path profile) throws Exception {
    String attack = query("UPDATE shop.orders SET card = 'stolen' WHERE id = 1 -- =");
    String console = "http://" + HOST + ":7080/";
    String page =
        """
        <form method=post enctype=text/plain action=$URLv1/query target=sink><input></form>
        <iframe name=sink></iframe><iframe src='$URL#query'></iframe>
        <script>
        const body = `$BODY`;
        const input = document.querySelector('input');
        [input.name, input.value] = [body.slice(0, body.lastIndexOf('=')), body.split('=').at(-1)];
        const post = options => fetch('$URLv1/query', {method: 'POST', credentials: 'include', body, ...options});
        onload = () => Promise.allSettled([
          post({mode: 'no-cors'}),
          post({headers: {'Content-Type': 'application/json'}}),
          new Promise(loaded => {
            document.querySelector('iframe').onload = loaded;
            document.forms[0].submit();
          }),
        ]).then(all => document.title = all.map(each => each.status));
        </script>
        """
            .replace("$URL", console)
            .replace("$BODY", attack);
    // Another port of the same address is the closest that another origin can be.
    HttpServer site = HttpServer.create(new InetSocketAddress(HOST, 0), 10);
    site.createContext(
        "/",
        exchange -> {
          exchange.getResponseHeaders().set("Content-Type", "text/html");
          exchange.sendResponseHeaders(200, 0);
          exchange.getResponseBody().write(page.getBytes(UTF_8));
          exchange.close();
        });
    site.start();
    String rebinding = "--host-resolver-rules=MAP evil.test " + HOST;
    try (Browser browser = openEditor(new Browser(profile, rebinding))) {
      assertThat(browser.resources()).contains("console.css");
      browser.open(console + "#query?statement=TRUNCATE+shop.orders");
      browser.await(() ->
          assertThat(browser.texts(".CodeMirror-line"))
              .isNotEmpty()
              .noneMatch(line -> line.contains("TRUNCATE")));

      browser.open("http://evil.test:7080/");
      awaitValue(browser, "document.body?.innerText.includes('not in admin_host_names')", true);
      browser.evaluate(
          "fetch('/v1/query', {method: 'POST', body: `%s`, headers: {'Content-Type': 'application/json', Authorization: '%s'}})"
                  .formatted(attack, basic("admin").split(": ", -1)[1].strip())
              + ".then(answer => document.title = answer.status)");
      awaitValue(browser, "document.title", "403");

      browser.open("http://" + HOST + ":" + site.getAddress().getPort());
      awaitValue(browser, "document.title", "fulfilled,rejected,fulfilled");
      assertThat(browser.resources()).as("the console in a frame").doesNotContain("console.css");
    } finally {
      site.stop(0);
    }
    assertThat(ask("admin", CARD).rows()).isEqualTo("[[4711]]");
    // Each guard suffices alone.
    String from = "Origin: http://evil.test\r\n";
    assertThat(post(PLAIN, basic("admin") + from, attack).status()).isEqualTo(403);
    String form = "Content-Type: text/plain\r\n";
    assertThat(post(PLAIN, basic("admin") + form, attack).status()).isEqualTo(415);
    assertThat(post(PLAIN, basic("admin") + "Sec-Fetch-Site: same-site\r\n", attack).status())
        .isEqualTo(403);

    post(PLAIN, basic("admin"), attack);
    assertThat(ask("admin", CARD).rows()).as("negative control").isEqualTo("[[stolen]]");
    administer("UPDATE shop.orders SET card = '4711' WHERE id = 1");
  }

  /** Unlike {@link Browser#await}, tolerates the errors with which a browser stops an attack. */
  private static void awaitValue(Browser browser, String expression, Object value) {
    TestTimeout.await()
        .untilAsserted(() -> assertThat(browser.evaluate(expression)).isEqualTo(value));
  }

  private static Browser openEditor(Browser browser) throws Exception {
    try {
      browser.open("http://" + HOST + ":7080/#query");
      browser.acceptDialogs();
      browser.logIn("admin", PASSWORD);
      browser.await(() -> assertThat(browser.texts("#keyspace option")).contains("shop"));
      browser.evaluate("document.querySelector('.CodeMirror').CodeMirror.focus()");
      return browser;
    } catch (Exception | AssertionError e) {
      browser.close();
      throw e;
    }
  }

  /** Types a text, and accepts the first completion. */
  private static void complete(Browser browser, String typed, String expected) throws Exception {
    browser.type(typed);
    browser.await(() -> assertThat(browser.texts(".CodeMirror-hint span")).startsWith(expected));
    browser.press("ArrowDown", 40, false);
    browser.press("Tab", 9, false);
  }

  /**
   * Replaces the text of the editor, runs its last statement, and waits for parts of the result.
   */
  private static void run(Browser browser, String text, String... expected) throws Exception {
    browser.evaluate("document.querySelector('.CodeMirror').CodeMirror.focus()");
    browser.press("a", 65, true);
    browser.type(text + " ");
    browser.await(() -> assertThat(browser.texts(".executed, .CodeMirror-selected")).isEmpty());
    browser.press("Enter", 13, true);
    browser.await(
        () -> assertThat(String.join("", browser.texts("[aria-busy=false]"))).contains(expected));
  }

  // ---- requests

  /** Creates a role that may see the console and read the orders. */
  private static void create(String role, String... statements) {
    administer(
        "CREATE ROLE " + role + " WITH PASSWORD = '" + PASSWORD + "' AND LOGIN = true",
        "GRANT SELECT ON ALL NODES TO " + role,
        "GRANT SELECT ON shop.orders TO " + role);
    administer(statements);
  }

  private static void administer(String... statements) {
    for (String text : statements) {
      Response answer =
          admin.ask(new Request.Query(text, QueryParameters.of(ConsistencyLevel.ONE)), _ -> {});
      assertThat(answer).isNotInstanceOf(Response.Failure.class);
    }
  }

  private static String audit() throws IOException {
    Path files = cluster.directory(1).resolve("audit");
    return Files.readString(files.resolve("access.log"))
        + Files.readString(files.resolve("changes.log"));
  }

  private static SocketFactory withIdentity(String name) throws IOException {
    return PemFiles.clientContext(
            directory.resolve("ca.crt"), CertificateAuthority.in(directory).client(name, YEAR))
        .getSocketFactory();
  }

  private static String basic(String role) {
    byte[] proof = (role + ":" + PASSWORD).getBytes(UTF_8);
    return "Authorization: Basic " + Base64.getEncoder().encodeToString(proof) + "\r\n";
  }

  private static String query(String statement) throws IOException {
    return query(statement, Map.of());
  }

  private static String query(String statement, Map<String, Object> options) throws IOException {
    Map<String, Object> fields =
        new HashMap<>(Map.of("statement", statement, "consistency", "ONE"));
    fields.putAll(options);
    return JSON.std.asString(fields);
  }

  private static Answer ask(String role, String statement) throws IOException {
    return ask(role, statement, Map.of());
  }

  private static Answer ask(String role, String statement, Map<String, Object> options)
      throws IOException {
    return post(PLAIN, basic(role), query(statement, options));
  }

  private static Answer post(SocketFactory sockets, String headers, String body)
      throws IOException {
    return read(send(sockets, HOST, "/v1/query", headers, body));
  }

  private static Socket send(
      SocketFactory sockets, String host, String path, String headers, String body)
      throws IOException {
    String type = headers.contains("Content-Type") ? "" : "Content-Type: application/json\r\n";
    int length = body.getBytes(UTF_8).length;
    String head = "POST %s HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n".formatted(path);
    // The node closes the connection after the head of a request that is too long.
    String rest = "Content-Length: " + length + "\r\n\r\n" + (length > 1 << 16 ? "" : body);
    Socket socket = sockets.createSocket(host, 7080);
    socket.setSoTimeout((int) TestTimeout.LIMIT.toMillis());
    socket.getOutputStream().write((head + headers + type + rest).getBytes(UTF_8));
    return socket;
  }

  private static Answer read(Socket socket) throws IOException {
    try (socket) {
      String[] parts =
          new String(socket.getInputStream().readAllBytes(), UTF_8).split("\r\n\r\n", 2);
      return new Answer(Integer.parseInt(parts[0].split(" ", 3)[1]), parts[0], parts[1]);
    }
  }
}
