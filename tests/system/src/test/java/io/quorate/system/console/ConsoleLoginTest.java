package io.quorate.system.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.environment.real.CertificateAuthority;
import io.quorate.node.RawClient;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.QueryParameters;
import io.quorate.protocol.Request;
import io.quorate.protocol.Response;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * If this breaks, a user cannot log in or out, sees the pages of another role, or keeps a session
 * that should have ended.
 */
@Tag("ci")
class ConsoleLoginTest extends OneNodeConsole {
  private static final String PASSWORD = "correct:hörse";

  @Override
  String settings() throws IOException {
    CertificateAuthority.in(directory)
        .node(List.of("localhost"), Duration.ofDays(365))
        .write(directory, "node");
    Files.writeString(directory.resolve("password"), PASSWORD);
    return """
    allow_anonymous: false
    superuser_password_file: $/password
    tls_certificate_file: $/node.crt
    tls_key_file: $/node.key
    tls_ca_file: $/ca.crt
    """
        .replace("$", directory.toString());
  }

  @BeforeAll
  void createRoles() throws IOException {
    administer(
        KEYSPACE,
        "CREATE TABLE shop.orders (id int PRIMARY KEY)",
        create("clerk"),
        "GRANT SELECT ON shop.orders TO clerk");
  }

  private static String create(String role) {
    return "CREATE ROLE " + role + " WITH LOGIN = true AND PASSWORD = '" + PASSWORD + "'";
  }

  private void administer(String... statements) throws IOException {
    try (RawClient admin = new RawClient(cluster.address(1), 9042)) {
      admin.logIn("admin", PASSWORD);
      for (String text : statements) {
        Request query = new Request.Query(text, QueryParameters.of(ConsistencyLevel.ONE));
        assertThat(admin.ask(query, _ -> {})).isNotInstanceOf(Response.Failure.class);
      }
    }
  }

  @BeforeEach
  void openLoginForm() throws Exception {
    browser.open(url(""));
    browser.await(() -> assertThat(browser.evaluate("document.title")).asString().isNotEmpty());
    browser.evaluate("localStorage.clear()");
    browser.reload();
    browser.awaitText("Log in to Quorate");
  }

  private void press(String button) throws Exception {
    browser.tabTo(button);
    browser.pressEnter(false, false);
  }

  /** The two secrets of a session, with which a test can send requests beside the browser. */
  private record Secrets(String cookie, String key) {}

  private Secrets logIn(String role, String password) throws Exception {
    browser.logIn(role, password);
    browser.awaitText("Logged in as " + role);
    Map<?, ?> cookie = (Map<?, ?>) browser.cookies().getFirst();
    return new Secrets(
        cookie.get("name") + "=" + cookie.get("value"),
        String.valueOf(browser.evaluate("localStorage.getItem('session-key')")));
  }

  private int status(Secrets secrets, String path, String... headers) throws Exception {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create(url("")).resolve(path))
            .headers("Cookie", secrets.cookie, "Quorate-Session", secrets.key);
    try (HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
      return http.send(
              (headers.length == 0 ? request : request.headers(headers)).build(),
              HttpResponse.BodyHandlers.discarding())
          .statusCode();
    }
  }

  @Test
  void aUserLogsInChangesTheRoleAndLogsOutByKeyboard() throws Exception {
    Secrets clerk = logIn("clerk", PASSWORD);
    browser.resize(1400);
    assertThat(browser.texts("nav .pages a")).containsExactly("Query");
    replaceText("SELECT * FROM shop.orders;");
    browser.pressEnter(true, false);
    awaitResult("0 rows");
    replaceText("TRUNCATE shop.orders;");
    browser.pressEnter(true, false);
    awaitResult("Unauthorized");
    browser.open(url("nodes"));
    browser.awaitText("The role clerk may not see this page", "SELECT ON ALL NODES");
    assertThat(status(clerk, "/v1/overview")).isEqualTo(403);

    press("#change-role");
    Secrets admin = logIn("admin", PASSWORD);
    browser.awaitText("Placement and storage");
    assertThat(status(clerk, "/v1/session")).as("the session before").isEqualTo(401);
    browser.open(url("query"));
    browser.await(() -> assertThat(editor("getValue()")).as("the other role's text").isEmpty());

    assertThat(browser.cookies())
        .singleElement()
        .asString()
        .contains("httpOnly=true", "sameSite=Strict");
    assertThat(status(admin, "/v1/overview")).isEqualTo(200);
    assertThat(status(new Secrets(admin.cookie, clerk.key), "/v1/overview")).isEqualTo(401);
    assertThat(status(new Secrets(admin.cookie, ""), "/v1/overview")).isEqualTo(401);
    assertThat(status(new Secrets(clerk.cookie, admin.key), "/v1/overview")).isEqualTo(401);
    assertThat(status(admin, "/v1/overview", "Sec-Fetch-Site", "same-site")).isEqualTo(403);

    press("#log-out");
    browser.awaitText("Log in to Quorate");
    assertThat(browser.texts("nav")).isEmpty();
    assertThat(browser.cookies()).isEmpty();
    assertThat(status(admin, "/v1/overview")).isEqualTo(401);
  }

  @Test
  @Tag("soak")
  void aWrongPasswordCanBeCorrected() throws Exception {
    browser.logIn("clerk", "wrong");
    browser.awaitText("Provided username clerk and/or password are incorrect.");
    browser.type(PASSWORD);
    browser.pressEnter(false, false);
    browser.awaitText("Logged in as clerk");
  }

  @Test
  @Tag("soak")
  void aSessionEndsWithItsPasswordItsLoginOrItsRole() throws Exception {
    administer(create("temp"));
    for (List<String> change :
        List.of(
            List.of("ALTER ROLE temp WITH PASSWORD = '" + PASSWORD + "'"),
            List.of("ALTER ROLE temp WITH LOGIN = false", "ALTER ROLE temp WITH LOGIN = true"),
            List.of("DROP ROLE temp", create("temp")))) {
      Secrets secrets = logIn("temp", PASSWORD);
      administer("GRANT SELECT ON shop.orders TO temp");
      assertThat(status(secrets, "/v1/session")).as("after another change").isEqualTo(200);
      administer(change.toArray(String[]::new));
      assertThat(status(secrets, "/v1/session")).as(change.getFirst()).isEqualTo(401);
      browser.awaitText("Your session has ended");
    }
  }

  @Test
  @Tag("soak")
  void aGeneratedPasswordStaysOnThePageWhenItEndsTheSession() throws Exception {
    administer(create("careful"));
    logIn("careful", PASSWORD);
    replaceText("ALTER ROLE careful WITH GENERATED PASSWORD;");
    browser.pressEnter(true, false);
    browser.awaitText("Your session has ended", "1 row");
    logIn("careful", browser.texts(".grid td").getFirst());
    replaceText("-- done");
  }

  @Test
  @Tag("soak")
  void thePagesAndButtonsFollowThePermissions() throws Exception {
    administer(create("viewer"), "GRANT SELECT ON ALL NODES TO viewer");
    logIn("viewer", PASSWORD);
    try (RawClient other = new RawClient(cluster.address(1), 9042)) {
      other.logIn("clerk", PASSWORD);
      browser.open(url("clients"));
      browser.awaitText("clerk");
      assertThat(browser.texts("main button")).isEmpty();
      administer("GRANT MODIFY ON ALL NODES TO viewer");
      browser.await(() -> assertThat(browser.texts("main button")).contains("Close", "Block"));
    }
    administer("REVOKE SELECT ON ALL NODES FROM viewer");
    browser.awaitText("The role viewer may not see this page");
    assertThat(browser.texts("main").getFirst()).doesNotContain("clerk");
  }

  /** The script does what the login form of a second tab does. */
  @Test
  @Tag("soak")
  void aTabSendsNoStatementAsTheRoleOfAnotherTab() throws Exception {
    logIn("clerk", PASSWORD);
    replaceText("DROP TABLE shop.orders;");
    browser.evaluate(
        """
        fetch('v1/login', {method: 'POST', headers: {'Content-Type': 'application/json',
            Authorization: 'Basic ' + btoa(unescape(encodeURIComponent('admin:%s')))}})
          .then(answer => answer.json())
          .then(({key}) => {
            localStorage.setItem('session-key', key);
            run.click();
          })
        """
            .formatted(PASSWORD));
    browser.awaitText("Logged in as admin");
    administer("SELECT * FROM shop.orders");
  }

  @Test
  @Tag("soak")
  void theCookieOfAConnectionWithTlsNeedsTls() throws Exception {
    browser.open(url("").replace("http:", "https:"));
    browser.await(() -> assertThat(browser.evaluate("location.protocol")).isEqualTo("https:"));
    logIn("clerk", PASSWORD);
    assertThat(browser.cookies())
        .anySatisfy(
            cookie -> assertThat(cookie).asString().contains("name=__Host-", "secure=true"));
    press("#log-out");
    browser.awaitText("Log in to Quorate");
  }
}
