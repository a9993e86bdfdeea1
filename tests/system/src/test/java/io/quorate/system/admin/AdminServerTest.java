package io.quorate.system.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.node.TestTimeout;
import io.quorate.node.state.NodeState;
import io.quorate.system.Subnet;
import io.quorate.system.TestCluster;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/**
 * If this breaks, a web page in an operator's browser can stop a node or write files on its
 * machine.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("ci")
class AdminServerTest {
  private static final Subnet SUBNET = Subnet.reserve();

  private TestCluster cluster;
  private Path directory;

  @BeforeAll
  void start(@TempDir Path directory) throws Exception {
    this.directory = directory;
    cluster =
        new TestCluster(directory, SUBNET)
            .with("admin_host_names: [node1, db.example.org]\n")
            .startNodes(1);
  }

  @AfterAll
  void stop() throws Exception {
    cluster.close();
  }

  private Socket connect() throws IOException {
    Socket socket = new Socket();
    socket.connect(new InetSocketAddress(SUBNET.address(1), 7080), TestTimeout.MILLIS);
    socket.setSoTimeout(TestTimeout.MILLIS);
    return socket;
  }

  /** Sends one request with the given headers only, and returns the response. */
  private String ask(String line, String... headers) throws IOException {
    try (Socket socket = connect()) {
      return ask(socket, line, headers);
    }
  }

  private static String ask(Socket socket, String line, String... headers) throws IOException {
    String request =
        line + " HTTP/1.1\r\nConnection: close\r\n" + String.join("\r\n", headers) + "\r\n\r\n";
    socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
    return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
  }

  private static final String OK = "HTTP/1.1 200";
  private static final String REFUSED = "HTTP/1.1 403";

  @Test
  void requestsOfOtherWebSitesAreRefused() throws Exception {
    String host = "Host: " + SUBNET.address(1) + ":7080";
    for (String foreign :
        List.of(
            "Origin: http://evil.example",
            "Origin: null",
            "Origin: http://" + SUBNET.address(1) + ":8080",
            "Sec-Fetch-Site: cross-site",
            "Sec-Fetch-Site: same-site")) {
      assertThat(ask("POST /v1/drain", host, foreign)).as(foreign).startsWith(REFUSED);
      assertThat(ask("GET /v1/status", host, foreign)).as(foreign).startsWith(REFUSED);
    }
    assertThat(cluster.node(1).running().state()).isEqualTo(NodeState.NORMAL);
    // Requests of tools, of this site, of a typed address, and of a link.
    assertThat(ask("POST /v1/flush", host)).startsWith(OK);
    assertThat(ask("POST /v1/flush", host, "Origin: http://" + SUBNET.address(1) + ":7080"))
        .startsWith(OK);
    assertThat(ask("GET /metrics", host, "Sec-Fetch-Site: none")).startsWith(OK);
    String[] link = {
      host, "Sec-Fetch-Site: cross-site", "Sec-Fetch-Mode: navigate", "Sec-Fetch-Dest: document"
    };
    assertThat(ask("GET /metrics", link)).startsWith(OK);
    assertThat(ask("POST /v1/flush", link)).startsWith(REFUSED);
  }

  /** The console may ask this node, and no other page may show the console or ask in its name. */
  @Test
  void theConsoleIsServedAndProtected() throws Exception {
    String host = "Host: " + SUBNET.address(1) + ":7080";
    assertThat(ask("GET /", host, "Sec-Fetch-Site: none"))
        .startsWith(OK)
        .contains("frame-ancestors 'none'", "X-Content-Type-Options: nosniff", "<title>Quorate<");
    assertThat(ask("GET /v1/overview", host, "Sec-Fetch-Site: same-origin")).startsWith(OK);
    for (String path : List.of("/", "/v1/overview", "/v1/problems", "/v1/statements")) {
      assertThat(ask("GET " + path, host, "Sec-Fetch-Site: cross-site")).startsWith(REFUSED);
      assertThat(ask("GET " + path, "Host: evil.example")).startsWith(REFUSED);
    }
  }

  /**
   * With DNS rebinding, the name of another site resolves to this node, and the browser sees one
   * site.
   */
  @Test
  void onlyAddressesAndConfiguredHostNamesAreAccepted() throws Exception {
    for (String host :
        List.of("127.0.0.1", "[::1]:7080", "localhost:7080", "node1:7080", "NODE1")) {
      assertThat(ask("GET /health/ready", "Host: " + host)).as(host).startsWith(OK);
    }
    for (String host : List.of("evil.example", "node1.evil.example:7080", "", "[evil]", "1.2.3")) {
      assertThat(ask("GET /health/ready", "Host: " + host)).as(host).startsWith(REFUSED);
    }
    assertThat(ask("GET /health/ready", "Host: node1", "Host: evil.example")).startsWith(REFUSED);
  }

  @Test
  void exportsOutsideTheBackupDirectoryAreRefused() throws Exception {
    String host = "Host: localhost";
    assertThat(ask("POST /v1/snapshot?name=one", host)).startsWith(OK);
    Path root = directory.resolve("backups");
    Files.createDirectories(root);
    Path elsewhere = Files.createDirectory(directory.resolve("elsewhere"));
    Files.createSymbolicLink(root.resolve("link"), elsewhere);
    for (String outside :
        List.of(elsewhere.toString(), "../elsewhere", "link", "link/deeper", root + "/../x")) {
      for (String work : List.of("export", "import")) {
        assertThat(ask("POST /v1/snapshots/" + work + "?name=one&directory=" + outside, host))
            .as(work + " " + outside)
            .startsWith("HTTP/1.1 400")
            .contains("is not below");
      }
    }
    assertThat(elsewhere).isEmptyDirectory();
    assertThat(ask("POST /v1/snapshots/export?name=one&directory=" + root + "/a", host))
        .startsWith(OK);
    assertThat(ask("POST /v1/snapshots/export?name=one", host)).startsWith(OK);
    assertThat(root.resolve("a")).isNotEmptyDirectory();
  }

  /** Connections that send little or nothing must not block other clients. */
  @Test
  void idleConnectionsDoNotBlockOtherClients() throws Exception {
    List<Socket> idle = new ArrayList<>();
    try {
      for (int i = 0; i < 600; i++) {
        Socket socket = connect();
        socket.getOutputStream().write("GET /health/live HTT".getBytes(StandardCharsets.US_ASCII));
        idle.add(socket);
      }
      // While many connections are being closed, a new one may be refused.
      TestTimeout.await()
          .ignoreExceptionsInstanceOf(IOException.class)
          .until(() -> ask("GET /health/live", "Host: localhost").startsWith(OK));
      assertThat(isClosed(idle.getFirst())).as("the oldest is closed").isTrue();
    } finally {
      for (Socket socket : idle) {
        socket.close();
      }
    }
  }

  private static boolean isClosed(Socket socket) throws IOException {
    try {
      return socket.getInputStream().read() < 0;
    } catch (SocketTimeoutException e) {
      return false;
    } catch (SocketException e) {
      return true; // closed before it read the whole request
    }
  }

  @Test
  void pipelinedRequestsAreAnsweredInOrder() throws Exception {
    try (Socket socket = connect()) {
      String first = "POST /v1/flush HTTP/1.1\r\nHost: localhost\r\n\r\n";
      String more = "GET /health/live HTTP/1.1\r\nHost: localhost\r\n\r\n".repeat(50);
      socket.getOutputStream().write((first + more).getBytes(StandardCharsets.US_ASCII));
      String answers = ask(socket, "GET /v1/info", "Host: localhost");
      assertThat(answers).containsSubsequence("\"tables\"", "live\n", "\"host_id\"");
      assertThat(answers.split(OK, -1)).hasSize(1 + 52);
    }
  }

  /** Otherwise the answers that wait for the client would fill the memory of the node. */
  @Test
  void aClientThatReadsNoAnswersCannotSendMoreRequests() throws Exception {
    String line = "GET /" + "x".repeat(3_000) + " HTTP/1.1\r\nHost: localhost\r\n\r\n";
    ByteBuffer requests = ByteBuffer.wrap(line.repeat(1_000).getBytes(StandardCharsets.US_ASCII));
    try (SocketChannel client =
        SocketChannel.open(new InetSocketAddress(SUBNET.address(1), 7080))) {
      client.configureBlocking(false);
      long sentBytes = 0;
      for (int pauses = 0; pauses < 20; ) {
        int written = client.write(requests.hasRemaining() ? requests : requests.rewind());
        sentBytes += written;
        assertThat(sentBytes).as("bytes of requests").isLessThan(64 << 20);
        if (written == 0) {
          pauses++;
          Thread.sleep(100);
        }
      }
      client.configureBlocking(true);
      client.socket().setSoTimeout(TestTimeout.MILLIS);
      BufferedReader answers =
          new BufferedReader(
              new InputStreamReader(client.socket().getInputStream(), StandardCharsets.US_ASCII));
      for (long unanswered = sentBytes / line.length(); unanswered > 0; ) {
        String answer = answers.readLine();
        assertThat(answer).as("%d answers are missing", unanswered).isNotNull();
        unanswered -= answer.startsWith("HTTP/1.1 404") ? 1 : 0;
      }
    }
  }

  /** Otherwise a client could fill the log with errors. */
  @Test
  void tooManyPipelinedRequestsOnlyCloseTheConnection() throws Exception {
    try (Socket socket = connect()) {
      String requests = "GET / HTTP/1.1\r\n\r\n".repeat(5_000);
      socket.getOutputStream().write(requests.getBytes(StandardCharsets.US_ASCII));
      socket.getInputStream().readAllBytes();
    } catch (SocketException e) {
      // The node has closed the connection before it read all requests.
    }
    cluster.node(1).assertNoTaskFailed();
  }

  @Test
  void oversizedBodiesAndHeadersAreRefused() throws Exception {
    assertThat(ask("POST /v1/flush", "Host: localhost", "Content-Length: 100000"))
        .startsWith("HTTP/1.1 413");
    assertThat(ask("GET /health/live", "Host: localhost", "X: " + "x".repeat(10_000)))
        .startsWith("HTTP/1.1 4");
  }
}
