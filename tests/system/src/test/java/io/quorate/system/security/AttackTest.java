package io.quorate.system.security;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cql.parser.CqlText;
import io.quorate.cql.parser.ParsedStatement;
import io.quorate.environment.real.CertificateAuthority;
import io.quorate.environment.real.CertifiedKey;
import io.quorate.environment.real.PemFiles;
import io.quorate.node.RawClient;
import io.quorate.node.TestTimeout;
import io.quorate.node.Transcript;
import io.quorate.protocol.BoundValues;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.ErrorCode;
import io.quorate.protocol.Md5;
import io.quorate.protocol.QueryParameters;
import io.quorate.protocol.Request;
import io.quorate.protocol.Response;
import io.quorate.system.Subnet;
import io.quorate.system.TestCluster;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.SocketFactory;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The attempts of an attacker to get into a secured cluster. If this breaks, one of them succeeds.
 * The attacks on TLS itself are in {@code ClientTlsTest}, and those on the port for other nodes in
 * {@code NodeTlsTest}.
 */
@SuppressWarnings("NullAway.Init")
@Tag("soak")
class AttackTest {
  private static final Subnet SUBNET = Subnet.reserve();
  private static final String FIRST = SUBNET.address(1);
  private static final String PASSWORD = "correct-horse";
  private static final Duration YEAR = Duration.ofDays(365);

  /** One statement of each kind that needs a permission. */
  private static final List<String> STATEMENTS =
      List.of(
          "EXPLAIN SELECT * FROM shop.orders WHERE id = 1",
          "SELECT * FROM shop.orders",
          "SELECT count(*) FROM system_auth.roles",
          "INSERT INTO shop.orders (id) VALUES (2)",
          "INSERT INTO shop.orders JSON '{\"id\": 2}'",
          "INSERT INTO shop.orders (id) VALUES (1) IF NOT EXISTS",
          "UPDATE shop.orders SET card = 'x' WHERE id = 1",
          "DELETE FROM shop.orders WHERE id = 1",
          "BEGIN BATCH DELETE FROM shop.orders WHERE id = 1 APPLY BATCH",
          "BEGIN TRANSACTION DELETE FROM shop.orders WHERE id = 1; COMMIT TRANSACTION",
          "BEGIN TRANSACTION SELECT * FROM shop.orders WHERE id = 1; COMMIT TRANSACTION",
          "TRUNCATE shop.orders",
          "SELECT * FROM shop.orders CHANGES AFTER null",
          "COMMENT ON TABLE shop.orders IS 'x'",
          "SECURITY LABEL ON COLUMN shop.orders.card IS 'x'",
          "LIST SUPERUSERS",
          "CREATE KEYSPACE k WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1}",
          "ALTER KEYSPACE shop WITH durable_writes = false",
          "DROP KEYSPACE shop",
          "CREATE TABLE shop.t (k int PRIMARY KEY)",
          "CREATE TABLE shop.t LIKE shop.orders",
          "ALTER TABLE shop.orders ALTER card DROP MASKED",
          "DROP TABLE shop.orders",
          "CREATE TYPE shop.t (x int)",
          "ALTER TYPE shop.t ADD y int",
          "DROP TYPE IF EXISTS shop.t",
          "CREATE MATERIALIZED VIEW shop.w AS SELECT * FROM shop.items WHERE id IS NOT NULL"
              + " PRIMARY KEY (id)",
          "ALTER MATERIALIZED VIEW shop.v WITH comment = 'mine'",
          "DROP MATERIALIZED VIEW IF EXISTS shop.v",
          "SELECT * FROM shop.v",
          "DROP FUNCTION IF EXISTS shop.f",
          "CREATE INDEX ON shop.orders (card) USING 'sai'",
          "DROP INDEX shop.by_card",
          "CREATE ROLE boss WITH SUPERUSER = true",
          "ALTER ROLE admin WITH PASSWORD = 'mine'",
          "ALTER ROLE admin WITH GENERATED TOKEN",
          "DROP ROLE admin",
          "GRANT admin TO nobody",
          "GRANT SELECT ON shop.orders TO nobody",
          "REVOKE SELECT ON shop.orders FROM admin",
          "ADD IDENTITY 'mine' TO ROLE admin",
          "DROP IDENTITY IF EXISTS 'other'",
          "LIST ROLES OF admin",
          "LIST ALL PERMISSIONS");

  /** The kinds of statements that every role may send. */
  private static final Set<Class<?>> HARMLESS =
      Set.of(
          ParsedStatement.Use.class,
          ParsedStatement.Describe.class,
          ParsedStatement.ListUsers.class, // shows only the own role
          ParsedStatement.Unsupported.class);

  @TempDir static Path directory;
  private static TestCluster cluster;
  private static RawClient admin;

  @BeforeAll
  static void start() throws Exception {
    CertificateAuthority.in(directory)
        .node(List.of(FIRST, SUBNET.address(2), SUBNET.address(3)), YEAR)
        .write(directory, "node");
    Files.writeString(directory.resolve("password"), PASSWORD);
    cluster =
        new TestCluster(directory, SUBNET)
            .with(
                """
                allow_anonymous: false
                superuser_password_file: $/password
                tls_certificate_file: $/node.crt
                tls_key_file: $/node.key
                tls_ca_file: $/ca.crt
                audit_roles: [watched]
                """
                    .replace("$", directory.toString()))
            .startNodes(3);
    admin = as("admin", FIRST);
    administer(
        "CREATE KEYSPACE shop WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3}",
        "CREATE TABLE shop.orders (id int PRIMARY KEY, card text MASKED WITH mask_inner(0, 2))",
        "CREATE INDEX by_card ON shop.orders (card)",
        "CREATE TABLE shop.items (id int PRIMARY KEY)",
        "CREATE MATERIALIZED VIEW shop.v AS SELECT * FROM shop.items WHERE id IS NOT NULL"
            + " PRIMARY KEY (id)",
        "INSERT INTO shop.orders (id, card) VALUES (1, '4711')");
    create("nobody");
  }

  @AfterAll
  static void stop() throws Exception {
    try {
      assertThat(rows(admin, "SELECT id, card FROM shop.orders")).containsExactly("1 | '4711'");
    } finally {
      admin.close();
      cluster.close();
    }
  }

  // ---- without a login

  @Test
  void noRequestIsExecutedWithoutALogin() throws IOException {
    Md5 prepared = prepare(admin, "SELECT * FROM shop.orders");
    List<Request> requests = new ArrayList<>();
    STATEMENTS.forEach(text -> requests.add(query(text)));
    requests.add(query("SELECT * FROM system.local"));
    requests.add(new Request.Prepare("SELECT * FROM shop.orders", null));
    requests.add(execute(prepared));
    requests.add(batch(new Request.Batch.Text("TRUNCATE shop.orders", BoundValues.NONE)));
    requests.add(new Request.Register(List.of(Response.Event.Type.SCHEMA_CHANGE)));
    try (RawClient stranger = new RawClient(FIRST, 9042)) {
      requests.forEach(each -> refused(stranger.ask(each), ErrorCode.PROTOCOL_ERROR));
      assertThat(stranger.logIn("admin", "wrong").errorCode()).isEqualTo(RawClient.BAD_CREDENTIALS);
      requests.forEach(each -> refused(stranger.ask(each), ErrorCode.PROTOCOL_ERROR));
      assertThat(stranger.ask(RawClient.STARTUP, RawClient.startupBody()).errorCode())
          .as("a second STARTUP")
          .isEqualTo(RawClient.PROTOCOL_ERROR);
    }
  }

  @Test
  void aStatementDoesNotOvertakeTheCheckOfItsPassword() throws IOException {
    try (RawClient stranger = new RawClient(FIRST, 9042)) {
      stranger.ask(RawClient.STARTUP, RawClient.startupBody());
      stranger.send(
          RawClient.frame(4, 1, RawClient.AUTH_RESPONSE, RawClient.passwordBody("admin", "guess")));
      stranger.send(
          RawClient.frame(
              4, 2, RawClient.QUERY, RawClient.queryBody("DROP KEYSPACE shop".getBytes(UTF_8))));
      assertThat(List.of(stranger.read().errorCode(), stranger.read().errorCode()))
          .containsExactlyInAnyOrder(RawClient.PROTOCOL_ERROR, RawClient.BAD_CREDENTIALS);
    }
  }

  @Test
  void noOtherTextPassesForThePassword() throws IOException {
    administer("CREATE ROLE keyless WITH LOGIN = true");
    String hash =
        rows(admin, "SELECT salted_hash FROM system_auth.roles WHERE role = 'nobody'").getFirst();
    for (String token :
        List.of(
            "",
            "\0\0",
            "\0cassandra\0cassandra",
            "\0keyless\0",
            "\0nobody\0" + hash.replace("'", ""),
            "\0nobody\0" + PASSWORD + "\0",
            "\0NOBODY\0" + PASSWORD,
            "\0" + "n".repeat(4_000) + "\0" + "p".repeat(4_000),
            "admin\0nobody\0" + PASSWORD)) {
      try (RawClient stranger = new RawClient(FIRST, 9042)) {
        stranger.ask(RawClient.STARTUP, RawClient.startupBody());
        assertThat(stranger.ask(new Request.AuthResponse(token.getBytes(UTF_8))))
            .as(token)
            .satisfies(answer -> refused(answer, ErrorCode.BAD_CREDENTIALS));
      }
    }
  }

  @Test
  void aStrangerCannotMakeTheNodeHoldALargeMessage() throws IOException {
    try (RawClient stranger = new RawClient(FIRST, 9042)) {
      stranger.ask(RawClient.STARTUP, RawClient.startupBody());
      assertThat(stranger.ask(RawClient.AUTH_RESPONSE, new byte[1 << 20]).errorMessage())
          .contains("Before the login, a request can have at most");
    }
  }

  // ---- with a wrong role

  @Test
  void aRoleWithoutPermissionsIsRefusedEachKindOfStatement() throws IOException {
    Set<Class<?>> tried = new HashSet<>(HARMLESS);
    try (RawClient nobody = as("nobody", FIRST)) {
      for (String text : STATEMENTS) {
        tried.add(CqlText.parse(text).statement().getClass());
        refused(nobody.ask(query(text)), ErrorCode.UNAUTHORIZED);
        // The nodes share prepared statements between all roles.
        refused(nobody.ask(execute(prepare(admin, text))), ErrorCode.UNAUTHORIZED);
      }
      String delete = "DELETE FROM shop.orders WHERE id = 1";
      refused(
          nobody.ask(batch(new Request.Batch.Text(delete + " IF EXISTS", BoundValues.NONE))),
          ErrorCode.UNAUTHORIZED);
      refused(
          nobody.ask(batch(new Request.Batch.Prepared(prepare(admin, delete), BoundValues.NONE))),
          ErrorCode.UNAUTHORIZED);
      refused(nobody.ask(query(delete + " ".repeat(10_000))), ErrorCode.UNAUTHORIZED);
      assertThat(
              nobody
                  .ask(RawClient.AUTH_RESPONSE, RawClient.passwordBody("admin", PASSWORD))
                  .errorCode())
          .as("a second login")
          .isEqualTo(RawClient.PROTOCOL_ERROR);
    }
    assertThat(tried)
        .as("a new kind of statement needs an attempt")
        .containsAll(kinds(ParsedStatement.class));
  }

  private static List<Class<?>> kinds(Class<?> type) {
    return type.isSealed()
        ? Stream.of(type.getPermittedSubclasses()).flatMap(each -> kinds(each).stream()).toList()
        : List.of(type);
  }

  @Test
  void aRoleThatAdministersRolesCannotBecomeASuperuser() throws IOException {
    create("manager", "GRANT ALL ON ALL ROLES TO manager", "GRANT ALL ON ALL KEYSPACES TO manager");
    try (RawClient manager = as("manager", FIRST)) {
      for (String text :
          List.of(
              "GRANT admin TO manager",
              "ALTER ROLE admin WITH PASSWORD = 'mine'",
              "ALTER ROLE admin WITH GENERATED TOKEN",
              "ALTER ROLE manager WITH SUPERUSER = true",
              "ALTER ROLE manager WITH OPTIONS = {'connections': 0}",
              "ALTER ROLE manager WITH ACCESS FROM ALL CIDRS",
              "ADD IDENTITY 'mine' TO ROLE admin",
              "CREATE USER boss SUPERUSER",
              "SELECT salted_hash FROM system_auth.roles",
              "GRANT SELECT ON KEYSPACE system_auth TO manager",
              "GRANT MODIFY ON ALL NODES TO manager")) {
        refused(manager.ask(query(text)), ErrorCode.UNAUTHORIZED);
      }
    }
  }

  @Test
  void aPreparedStatementIsMaskedForEachRoleSeparately() throws IOException {
    create("support", "GRANT SELECT ON shop.orders TO support");
    Request read = execute(prepare(admin, "SELECT card FROM shop.orders WHERE id = 1"));
    try (RawClient support = as("support", FIRST)) {
      assertThat(Transcript.text(admin.ask(read))).contains("'4711'");
      assertThat(Transcript.text(support.ask(read))).contains("'**11'");
    }
  }

  @Test
  void tracesShowNeitherPasswordsNorTheStatementsOfOtherRoles() throws IOException {
    create("traced");
    cluster.node(1).running().parts().clients().tracing().setProbability(1);
    try (RawClient nobody = as("nobody", FIRST)) {
      admin.ask(query("SELECT * FROM shop.orders WHERE id = 31415"));
      admin.ask(query("ALTER ROLE traced WITH PASSWORD /* old: hunter1 */ = $$hunter2$$"));
      admin.ask(query("ALTER ROLE traced WITH PASWORD = 'hunter3'"));
      admin.ask(query("ALTR ROLE traced WITH PASSWORD = 'hunter4'"));
      prepare(admin, "ALTER USER traced WITH PASSWORD 'hunter5'");
      nobody.ask(query("SELECT * FROM shop.orders WHERE id = 27182"));
      cluster.node(1).running().parts().clients().tracing().setProbability(0);

      assertThat(traces(admin)).contains("31415", "27182", "*******").doesNotContain("hunter");
      assertThat(traces(nobody)).contains("27182").doesNotContain("31415", "traced");
    }
  }

  /** With the tombstones of a slice, a role could search for a deleted key. */
  @Test
  void theTraceOfAReaderHasNoAmountsOfStoredData() throws IOException {
    create("curious");
    administer(
        "GRANT SELECT ON shop.orders TO curious", "DELETE FROM shop.orders WHERE id = 14142");
    cluster.node(1).running().parts().clients().tracing().setProbability(1);
    try (RawClient curious = as("curious", FIRST)) {
      for (RawClient client : List.of(curious, admin)) {
        client.ask(query("SELECT * FROM shop.orders WHERE id = 14142"));
        client.ask(query("SELECT * FROM shop.orders"));
      }
      cluster.node(1).running().parts().clients().tracing().setProbability(0);

      assertThat(traces(admin)).contains(" bytes");
      assertThat(traces(curious))
          .contains("has sent its answer")
          .doesNotContain(" bytes", "tombstone", "deleted", "tokens from");
    }
  }

  @Test
  void aNewRoleDoesNotSeeTheTracesOfItsDroppedNamesake() throws IOException {
    create("namesake");
    cluster.node(1).running().parts().clients().tracing().setProbability(1);
    try (RawClient first = as("namesake", FIRST)) {
      first.ask(query("SELECT * FROM shop.orders WHERE id = 16180"));
      cluster.node(1).running().parts().clients().tracing().setProbability(0);
      assertThat(traces(first)).contains("16180");
    }
    administer("DROP ROLE namesake");
    create("namesake");
    try (RawClient second = as("namesake", FIRST)) {
      assertThat(traces(second)).doesNotContain("16180");
    }
  }

  private static String traces(RawClient client) {
    return rows(client, "SELECT * FROM system_traces.sessions").toString()
        + rows(client, "SELECT * FROM system_traces.events");
  }

  // ---- with a role that was revoked

  @Test
  void aRevokedPermissionIsGoneOnAllNodesWhenTheStatementReturns() throws IOException {
    create("reader");
    administer("CREATE ROLE readers", "GRANT SELECT ON KEYSPACE shop TO readers");
    for (int node = 1; node <= 3; node++) {
      try (RawClient reader = as("reader", cluster.address(node))) {
        Request read = execute(prepare(reader, "SELECT id FROM shop.orders WHERE id = 1"));
        for (int i = 0; i < 5; i++) {
          administer("GRANT readers TO reader");
          assertThat(reader.ask(read)).isInstanceOf(Response.Rows.class);
          administer("REVOKE readers FROM reader");
          refused(reader.ask(read), ErrorCode.UNAUTHORIZED);
        }
      }
    }
  }

  @Test
  void anOpenConnectionEndsWithItsRightToLogIn() throws IOException {
    for (String change :
        List.of(
            "DROP ROLE gone",
            "ALTER ROLE gone WITH LOGIN = false",
            "ALTER ROLE gone WITH ACCESS FROM CIDRS {'10.0.0.0/8', '::/0'}")) {
      administer("DROP ROLE IF EXISTS gone");
      create("gone", "ALTER ROLE gone WITH ACCESS FROM CIDRS {'127.0.0.0/8'}");
      try (RawClient gone = as("gone", cluster.address(2))) {
        administer(change);
        assertThat(gone.readToEnd()).as(change).isEmpty();
      }
      assertThat(loginError("gone", PASSWORD, cluster.address(2)))
          .as(change)
          .isEqualTo(RawClient.BAD_CREDENTIALS);
    }
  }

  @Test
  void theOldPasswordIsNotRemembered() throws IOException {
    create("rotating");
    try (RawClient running = as("rotating", cluster.address(3))) {
      String next = secret("ALTER ROLE rotating WITH GENERATED PASSWORD");
      assertThat(loginError("rotating", PASSWORD, cluster.address(3)))
          .isEqualTo(RawClient.BAD_CREDENTIALS);
      assertThat(loginError("rotating", next, cluster.address(3))).isEqualTo(-1);
      assertThat(rows(running, "SELECT key FROM system.local")).as("it stays open").hasSize(1);
    }
  }

  @Test
  void aRoleCannotExceedItsLimitsWithNewConnections() throws IOException {
    create(
        "greedy", "ALTER ROLE greedy WITH OPTIONS = {'connections': 1, 'requests_per_second': 1}");
    long begin = System.nanoTime();
    int answered = 0;
    try (RawClient first = as("greedy", FIRST)) {
      assertThat(loginError("greedy", PASSWORD, FIRST)).isEqualTo(RawClient.OVERLOADED);
      answered += first.ask(query("USE shop")) instanceof Response.Failure ? 0 : 1;
    }
    administer("ALTER ROLE greedy WITH OPTIONS = {'connections': 0}");
    for (int i = 0; i < 20; i++) {
      try (RawClient next = as("greedy", FIRST)) {
        answered += next.ask(query("USE shop")) instanceof Response.Failure ? 0 : 1;
      }
    }
    assertThat(answered)
        .isBetween(1, 1 + (int) Duration.ofNanos(System.nanoTime() - begin).toSeconds());
  }

  // ---- with certificates

  @Test
  void onlyAValidCertificateOfARoleLogsIn(@TempDir Path foreign) throws IOException {
    create(
        "web", "ADD IDENTITY 'spiffe://shop/web' TO ROLE web", "GRANT SELECT ON ALL NODES TO web");
    CertificateAuthority authority = CertificateAuthority.in(directory);
    SocketFactory valid = sockets(authority.client("spiffe://shop/web", YEAR));
    assertThat(status(valid, "GET /v1/info", null)).isEqualTo(200);
    assertThat(status(valid, "POST /v1/drain", null)).isEqualTo(403);

    assertThat(startUp(sockets(authority.client("admin", YEAR))))
        .as("a name that is no identity")
        .isEqualTo(RawClient.AUTHENTICATE);
    for (CertifiedKey invalid :
        List.of(
            authority.client("spiffe://shop/web", Duration.ofMinutes(-1)),
            CertificateAuthority.in(foreign).client("spiffe://shop/web", YEAR))) {
      assertThat(startUp(sockets(invalid))).isNotEqualTo(RawClient.READY);
    }

    try (RawClient web = new RawClient(valid, FIRST, 9042).startUp()) {
      assertThat(rows(web, "LIST USERS")).containsExactly("'web' | false | 'ALL'");
      administer("DROP IDENTITY 'spiffe://shop/web'");
      assertThat(web.readToEnd()).isEmpty();
    }
    assertThat(startUp(valid)).isEqualTo(RawClient.AUTHENTICATE);
    assertThat(status(valid, "GET /v1/info", null)).isEqualTo(401);
  }

  @Test
  void aConnectionEndsWhenItsCertificateExpires() throws IOException {
    create("brief", "ADD IDENTITY 'brief' TO ROLE brief");
    SocketFactory brief =
        sockets(CertificateAuthority.in(directory).client("brief", Duration.ofSeconds(6)));
    try (RawClient client = new RawClient(brief, FIRST, 9042).startUp()) {
      assertThat(client.readToEnd()).isEmpty();
    }
    assertThat(startUp(brief)).as("a resumed session").isNotEqualTo(RawClient.READY);
  }

  private static SocketFactory sockets(CertifiedKey own) throws IOException {
    return PemFiles.clientContext(directory.resolve("ca.crt"), own).getSocketFactory();
  }

  /** Returns the opcode of the answer to STARTUP; ERROR if the handshake fails. */
  private static int startUp(SocketFactory sockets) {
    try (RawClient client = new RawClient(sockets, FIRST, 9042)) {
      return client.ask(RawClient.STARTUP, RawClient.startupBody()).opcode();
    } catch (IOException e) {
      return RawClient.ERROR;
    }
  }

  // ---- the admin port

  @Test
  void eachPathOfTheAdminPortNeedsALoginAndAPermission() throws IOException {
    create("viewer", "GRANT SELECT ON ALL NODES TO viewer");
    Set<String> paths = adminPaths();
    assertThat(paths).hasSizeGreaterThan(50);
    paths.addAll(List.of("/metrics", "/health/../v1/info", "/health/%2e%2e/v1/info", "//v1/info"));
    paths.addAll(
        List.of("/console/../v1/info", "/console/%2e%2e%2fmetrics", "/webjars/../metrics"));
    // Statements have permissions of their own: see QueryEditorTest. A POST lacks its JSON here.
    Map<String, Integer> ofAnyRole =
        Map.of(
            "GET /v1/session",
            200,
            "POST /v1/login",
            415,
            "POST /v1/logout",
            415,
            "POST /v1/query",
            415);
    for (String path : paths) {
      for (String method : List.of("GET ", "POST ")) {
        assertThat(status(method + path, null)).as(path).isEqualTo(401);
        assertThat(status(method + path, basic("nobody")))
            .as(path)
            .isEqualTo(ofAnyRole.getOrDefault(method + path, 403));
      }
      assertThat(status("POST " + path, basic("viewer")))
          .as(path)
          .isEqualTo(ofAnyRole.getOrDefault("POST " + path, 403));
    }
    assertThat(status("GET /metrics", basic("viewer"))).isEqualTo(200);
    for (String open : List.of("/health/ready", "/", "/console/main.js")) {
      assertThat(status("GET " + open, null)).as(open).isEqualTo(200);
      assertThat(status("POST " + open, null)).as(open).isEqualTo(401);
    }
    for (String header :
        List.of("Basic", "Basic !", "Basic YWRtaW46", "Bearer", "Bearer x", "Digest x")) {
      assertThat(status("GET /v1/info", header)).as(header).isEqualTo(401);
    }
  }

  /** Otherwise a stranger could fail the liveness probe, and so get the node restarted. */
  @Test
  void requestsThatWaitForTheirLoginDoNotBlockTheAdminPort() throws IOException {
    String host = cluster.address(3);
    List<Socket> guesses = new ArrayList<>();
    try {
      for (int i = 0; i < 400; i++) {
        guesses.add(send(host, "GET /metrics", basic("guess" + i % 2)));
        guesses.add(send(host, "GET /metrics", basic("other" + i % 2)));
        assertThat(status(send(host, "GET /health/live", null))).isEqualTo(200);
      }
    } finally {
      for (Socket guess : guesses) {
        guess.close();
      }
    }
  }

  private static Socket send(String host, String request, @Nullable String authorization)
      throws IOException {
    return send(new Socket(host, 7080), request, authorization);
  }

  private static Set<String> adminPaths() throws IOException {
    Set<String> paths = new TreeSet<>();
    try (Stream<Path> sources =
        Stream.concat(
            Files.list(Path.of("../../features/admin/src/main/java/io/quorate/admin/http")),
            Files.list(Path.of("../../features/backup/src/main/java/io/quorate/backup/feature")))) {
      for (Path source : sources.toList()) {
        Pattern.compile("/v1/[a-z/]+")
            .matcher(Files.readString(source))
            .results()
            .map(MatchResult::group)
            .forEach(paths::add);
      }
    }
    return paths;
  }

  @Test
  void aReplacedTokenCannotBeReplayed() throws IOException {
    create("scraper", "GRANT SELECT ON ALL NODES TO scraper");
    String old = secret("ALTER ROLE scraper WITH GENERATED TOKEN");
    assertThat(status("GET /metrics", "Bearer " + old)).isEqualTo(200);
    assertThat(loginError("scraper", old, FIRST)).isEqualTo(RawClient.BAD_CREDENTIALS);

    String next = secret("ALTER ROLE scraper WITH GENERATED TOKEN");
    assertThat(status("GET /metrics", "Bearer " + old)).isEqualTo(401);
    assertThat(status("GET /metrics", "Bearer " + next)).isEqualTo(200);
    administer("ALTER ROLE scraper WITH TOKEN = null");
    assertThat(status("GET /metrics", "Bearer " + next)).isEqualTo(401);
  }

  private static String basic(String role) {
    return "Basic " + Base64.getEncoder().encodeToString((role + ":" + PASSWORD).getBytes(UTF_8));
  }

  private static int status(String request, @Nullable String authorization) throws IOException {
    return status(SocketFactory.getDefault(), request, authorization);
  }

  private static int status(SocketFactory sockets, String request, @Nullable String authorization)
      throws IOException {
    return status(send(sockets.createSocket(FIRST, 7080), request, authorization));
  }

  private static Socket send(Socket socket, String request, @Nullable String authorization)
      throws IOException {
    String header = authorization == null ? "" : "Authorization: " + authorization + "\r\n";
    String text = request + " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n" + header;
    socket.getOutputStream().write((text + "\r\n").getBytes(UTF_8));
    return socket;
  }

  private static int status(Socket socket) throws IOException {
    try (socket) {
      String answer = new String(socket.getInputStream().readAllBytes(), UTF_8);
      return Integer.parseInt(answer.split(" ", 3)[1]);
    }
  }

  // ---- the audit log

  @Test
  void theAuditLogHasEachAttemptAndNoSecret() throws IOException {
    create(
        "watched",
        "GRANT SELECT ON shop.orders TO watched",
        "GRANT SELECT ON system_auth.roles TO watched");
    String generated = secret("CREATE ROLE audited WITH GENERATED PASSWORD");
    assertThat(loginError("watched", "misspelt-secret", FIRST)).isNotNegative();
    assertThat(loginError("secret-as-name", "x", FIRST)).isNotNegative();
    try (RawClient watched = as("watched", FIRST)) {
      watched.ask(query("SELECT id FROM shop.orders WHERE id = 271"));
      String padding = "/*" + " ".repeat(5_000) + "*/";
      watched.ask(query(padding + "SELECT card FROM shop.orders" + padding));
      watched.ask(query("SELECT salted_hash FROM system_auth.roles"));
      watched.ask(query("/*" + " ".repeat(20_000) + "*/ DROP\nTABLE shop.orders"));
    }
    admin.ask(query("SELECT id FROM shop.orders WHERE id = 314"));
    assertThat(status("POST /v1/flush", basic("admin"))).isEqualTo(200);

    TestTimeout.await()
        .untilAsserted(() -> {
          assertThat(audit("changes.log"))
              .containsPattern(event("schema", "admin", "CREATE TABLE shop.orders"))
              .containsPattern(
                  event(
                      "roles", "admin", "CREATE ROLE watched WITH PASSWORD = '*******' AND LOGIN"))
              .containsPattern(event("admin", "admin", "POST /v1/flush"));
          assertThat(audit("access.log"))
              .containsPattern(event("login", "watched", "log in\",\"failure\":\"wrong password"))
              .containsPattern(event("login", "watched", "log in\"}"))
              .containsPattern(
                  event("data", "watched", "SELECT id FROM shop.orders WHERE id = 271"))
              .contains("\"SELECT card FROM shop.orders\",\"tables\":\"shop.orders\"")
              .containsPattern(event("data", "watched", "SELECT salted_hash FROM system_auth"))
              .containsPattern(event("denied", "watched", "DROP TABLE shop.orders"));
        });
    assertThat(audit("changes.log") + audit("access.log"))
        .doesNotContain(PASSWORD, generated, "misspelt-secret", "secret-as-name", "id = 314");
  }

  private static String event(String kind, String role, String action) {
    return "\"kind\":\"%s\",\"role\":\"%s\",\"from\":\"127[0-9.:]+\",\"action\":\"%s"
        .formatted(kind, role, Pattern.quote(action));
  }

  private static String audit(String file) throws IOException {
    return Files.readString(cluster.directory(1).resolve("audit").resolve(file));
  }

  // ---- the steps of the attempts

  private static void create(String role, String... statements) {
    administer("CREATE ROLE " + role + " WITH PASSWORD = '" + PASSWORD + "' AND LOGIN = true");
    administer(statements);
  }

  private static void administer(String... statements) {
    for (String text : statements) {
      assertThat(admin.ask(query(text))).as(text).isNotInstanceOf(Response.Failure.class);
    }
  }

  /** Returns the password or token that a statement has generated. */
  private static String secret(String statement) {
    return rows(admin, statement).getFirst().replace("'", "");
  }

  private static RawClient as(String role, String host) throws IOException {
    RawClient client = new RawClient(host, 9042);
    assertThat(client.logIn(role, PASSWORD).opcode()).isEqualTo(RawClient.AUTH_SUCCESS);
    return client;
  }

  /** Returns the code of the error; -1 if the login succeeds. */
  private static int loginError(String role, String password, String host) throws IOException {
    try (RawClient client = new RawClient(host, 9042)) {
      return client.logIn(role, password).errorCode();
    }
  }

  private static List<String> rows(RawClient client, String text) {
    Response answer = client.ask(query(text));
    assertThat(answer).as(text).isInstanceOf(Response.Rows.class);
    return Transcript.text(answer).stream().skip(1).toList();
  }

  private static void refused(Response answer, ErrorCode code) {
    assertThat(answer)
        .isInstanceOfSatisfying(
            Response.Failure.class,
            failure -> assertThat(failure.code()).as(failure.message()).isEqualTo(code));
  }

  private static Md5 prepare(RawClient client, String text) {
    return ((Response.Prepared) client.ask(new Request.Prepare(text, null))).statementId();
  }

  private static Request query(String text) {
    return new Request.Query(text, QueryParameters.of(ConsistencyLevel.QUORUM));
  }

  private static Request execute(Md5 id) {
    return new Request.Execute(id, null, QueryParameters.of(ConsistencyLevel.QUORUM));
  }

  private static Request batch(Request.Batch.Statement statement) {
    return new Request.Batch(
        Request.Batch.Kind.LOGGED, List.of(statement), QueryParameters.of(ConsistencyLevel.QUORUM));
  }
}
