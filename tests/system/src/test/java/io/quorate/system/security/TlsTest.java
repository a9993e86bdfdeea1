package io.quorate.system.security;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.datastax.oss.driver.api.core.ConsistencyLevel;
import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.CqlSessionBuilder;
import com.datastax.oss.driver.api.core.config.DefaultDriverOption;
import com.datastax.oss.driver.api.core.config.DriverConfigLoader;
import com.datastax.oss.driver.api.core.cql.SimpleStatement;
import com.datastax.oss.driver.api.core.servererrors.UnauthorizedException;
import io.quorate.admin.AdminFeature;
import io.quorate.environment.real.CertificateAuthority;
import io.quorate.environment.real.CertifiedKey;
import io.quorate.environment.real.PemFiles;
import io.quorate.node.TestTimeout;
import io.quorate.system.Subnet;
import io.quorate.system.TestCluster;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.cert.Certificate;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import javax.net.SocketFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * If this breaks, logins and TLS cannot be switched on, or certificates renewed, while the cluster
 * serves requests.
 */
@SuppressWarnings("NullAway.Init")
@Tag("ci")
class TlsTest {
  private static final Subnet SUBNET = Subnet.reserve();
  private static final String FIRST = SUBNET.address(1);
  private static final Duration YEAR = Duration.ofDays(365);

  @TempDir Path directory;
  private TestCluster cluster;

  @AfterEach
  void stop() throws InterruptedException {
    cluster.close();
  }

  private void startWithCertificate(String settings) throws Exception {
    issue(YEAR).write(directory, "node");
    String files = "tls_certificate_file: ../node.crt\ntls_key_file: ../node.key\n";
    Files.createDirectories(directory.resolve(FIRST));
    cluster = new TestCluster(directory, SUBNET).with(files + settings).startNodes(1);
  }

  private CertifiedKey issue(Duration validity) throws IOException {
    return CertificateAuthority.in(directory).node(List.of(FIRST), validity);
  }

  private SSLContext trusting() throws IOException {
    return PemFiles.clientContext(directory.resolve("ca.crt"), null);
  }

  @Test
  void clientsWithoutTlsLearnThatItIsRequired() throws Exception {
    startWithCertificate("client_tls: required\nadmin_tls: required\n");
    try (CqlSession session = driver().withSslContext(trusting()).build()) {
      assertThat(session.execute("SELECT key FROM system.local").all()).hasSize(1);
    }
    assertThatThrownBy(() -> driver().build()).hasMessageContaining("This node requires TLS");

    SocketFactory plain = SocketFactory.getDefault();
    assertThat(get(plain, FIRST, "/health/ready")).startsWith("HTTP/1.1 200");
    for (String path : List.of("/v1/info", "/metrics", "/", "/health/../v1/info")) {
      assertThat(get(plain, FIRST, path)).startsWith("HTTP/1.1 403").contains("requires TLS");
    }
    assertThat(get(trusting().getSocketFactory(), FIRST, "/v1/info")).startsWith("HTTP/1.1 200");
  }

  @Test
  void aCertificateIsReplacedWithoutARestart() throws Exception {
    startWithCertificate("");
    Certificate first = served();
    assertThat(problems()).isEmpty();

    CertifiedKey ending = issue(Duration.ofMinutes(5));
    ending.write(directory, "next");
    replace("next.crt", "node.crt");
    TestTimeout.await().until(() -> problems().contains("node.key is not the key of"));
    assertThat(served()).isEqualTo(first);

    replace("next.key", "node.key");
    TestTimeout.await().until(() -> problems().startsWith("the certificate 'CN=" + FIRST));
    assertThat(served()).isEqualTo(ending.certificate());
    double end = (double) ending.certificate().getNotAfter().toInstant().getEpochSecond();
    assertThat(get(SocketFactory.getDefault(), FIRST, "/metrics"))
        .contains("quorate_certificate_expiry_timestamp_seconds " + end)
        .contains("quorate_problems{problem=\"QuorateCertificateExpires\"} 1");

    issue(YEAR).write(directory, "node");
    TestTimeout.await().until(() -> problems().isEmpty());

    cluster.stop(1);
    issue(Duration.ofMinutes(-1)).write(directory, "node");
    assertThatThrownBy(() -> cluster.start(1))
        .hasMessageContaining("node.crt has a certificate that expired at");
  }

  private void replace(String from, String to) throws IOException {
    Files.move(directory.resolve(from), directory.resolve(to), StandardCopyOption.ATOMIC_MOVE);
  }

  private String problems() {
    return String.join("\n", AdminFeature.problemsOf(cluster.node(1).running().parts()));
  }

  private Certificate served() throws IOException {
    try (SSLSocket socket = (SSLSocket) trusting().getSocketFactory().createSocket(FIRST, 9042)) {
      return socket.getSession().getPeerCertificates()[0];
    }
  }

  @Test
  @Tag("soak")
  void anOpenClusterIsSecuredWithoutAFailedRequest() throws Exception {
    cluster = new TestCluster(directory, SUBNET).startNodes(3);
    Path secret = Files.writeString(directory.resolve("secret"), "0123456789abcdef".repeat(2));
    CertificateAuthority.in(directory)
        .node(List.of(FIRST, SUBNET.address(2), SUBNET.address(3)), YEAR)
        .write(directory, "node");
    String keys =
        "cluster_secret_file: $/secret\ntls_certificate_file: $/node.crt\ntls_key_file: $/node.key\n"
            .replace("$", directory.toString());
    try (CqlSession session = driver().build()) {
      session.execute(
          "CREATE KEYSPACE k WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3}");
      session.execute("CREATE TABLE k.t (id int PRIMARY KEY)");
      session.execute("CREATE ROLE app WITH LOGIN = true AND PASSWORD = 'secret'");
      session.execute("GRANT SELECT, MODIFY ON k.t TO app");
      restartUnderLoad(session, keys + "internode_tls: optional");
    }
    assertThat(get(SocketFactory.getDefault(), FIRST, "/v1/info"))
        .contains("\"plaintext_node_connections\":0");

    // The application gets its password and TLS while the nodes do not demand them yet.
    try (CqlSession session =
        driver().withSslContext(trusting()).withAuthCredentials("app", "secret").build()) {
      restartUnderLoad(session, keys + "allow_anonymous: false\nclient_tls: required");
      assertThatThrownBy(() -> session.execute("DROP TABLE k.t"))
          .isInstanceOf(UnauthorizedException.class);
    }
    assertThatThrownBy(() -> driver().withSslContext(trusting()).build())
        .hasMessageContaining("requires authentication");

    cluster.stop(3);
    Files.writeString(secret, "too short");
    assertThatThrownBy(() -> cluster.start(3)).hasMessageContaining("at least 32 characters");
  }

  /** Restarts one node after the other with new settings. No read or write may fail meanwhile. */
  private void restartUnderLoad(CqlSession session, String settings) throws Exception {
    AtomicBoolean isOver = new AtomicBoolean();
    AtomicInteger written = new AtomicInteger();
    CompletableFuture<Void> load =
        CompletableFuture.runAsync(() -> {
          while (!isOver.get()) {
            int id = written.get();
            session.execute(atQuorum("INSERT INTO k.t (id) VALUES (" + id + ")"));
            assertThat(session.execute(atQuorum("SELECT * FROM k.t WHERE id = " + id))).hasSize(1);
            written.incrementAndGet();
            LockSupport.parkNanos(2_000_000); // leaves CPU time to the node that starts
          }
        });
    cluster.with(settings);
    try {
      for (int node = 1; node <= 3; node++) {
        cluster.stop(node);
        cluster.start(node);
        cluster.awaitSettled();
        int enough = written.get() + 20;
        TestTimeout.await()
            .until(() -> load.isDone() || (written.get() > enough && knowsAll(session)));
        if (node < 3 && settings.endsWith("internode_tls: optional")) {
          assertThat(get(SocketFactory.getDefault(), FIRST, "/v1/info"))
              .doesNotContain("\"plaintext_node_connections\":0");
        }
      }
    } finally {
      isOver.set(true);
    }
    load.join();
  }

  private static boolean knowsAll(CqlSession session) {
    return session.getMetadata().getNodes().values().stream()
        .allMatch(node -> node.getOpenConnections() > 0);
  }

  /** This driver uses a stopping node to the end, and repeats only idempotent statements. */
  private static SimpleStatement atQuorum(String text) {
    return SimpleStatement.newInstance(text)
        .setConsistencyLevel(ConsistencyLevel.QUORUM)
        .setIdempotent(true);
  }

  private CqlSessionBuilder driver() {
    return cluster
        .driver()
        .withConfigLoader(
            DriverConfigLoader.programmaticBuilder()
                .withBoolean(DefaultDriverOption.METADATA_SCHEMA_ENABLED, false)
                .build());
  }

  /** Asks the admin port, as its console in a browser would. */
  private static String get(SocketFactory sockets, String host, String path) throws IOException {
    try (Socket socket = sockets.createSocket(host, 7080)) {
      String origin = (socket instanceof SSLSocket ? "https://" : "http://") + host;
      String request =
          "GET %s HTTP/1.1\r\nHost: %s\r\nOrigin: %s\r\nConnection: close\r\n\r\n"
              .formatted(path, host, origin);
      socket.getOutputStream().write(request.getBytes(UTF_8));
      return new String(socket.getInputStream().readAllBytes(), UTF_8);
    }
  }
}
