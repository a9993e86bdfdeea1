package io.quorate.environment.real;

import static io.quorate.environment.TlsMode.OFF;
import static io.quorate.environment.TlsMode.OPTIONAL;
import static io.quorate.environment.TlsMode.REQUIRED;
import static io.quorate.environment.real.TestKeys.DAY;
import static io.quorate.environment.real.TestKeys.EXPIRED;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import io.quorate.environment.Endpoint;
import io.quorate.environment.Environment;
import io.quorate.environment.Messaging.Identity;
import io.quorate.environment.NodeAddress;
import io.quorate.environment.Tls;
import io.quorate.environment.TlsMode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** If this breaks, a stranger can read and write all data through the port for other nodes. */
@SuppressWarnings("NullAway.Init")
@Tag("ci")
class NodeTlsTest {
  private static final String SECRET = "a".repeat(32);
  private static final String OTHER_SECRET = "b".repeat(32);

  private static TestKeys ours;
  private static TestKeys foreign;

  private final List<RealEnvironment> started = new ArrayList<>();
  private final BlockingQueue<Throwable> failures = new LinkedBlockingQueue<>();

  @BeforeAll
  static void makeAuthorities(@TempDir Path directory) throws IOException {
    ours = TestKeys.in(directory.resolve("ours"));
    foreign = TestKeys.in(directory.resolve("foreign"));
  }

  @AfterEach
  void stop() {
    started.forEach(RealEnvironment::close);
    assertThat(failures).isEmpty();
  }

  @Test
  void nodesWithCertificatesExchangeMessagesOfAllSizes() throws Exception {
    TestNode a = start(REQUIRED, ours.keys(ours.node(DAY)));
    TestNode b = start(REQUIRED, ours.keys(ours.node(DAY)));
    List<String> messages = List.of("small", "x".repeat(5_000), "next", "y".repeat(3_000_000), "");
    messages.forEach(message -> a.send(b.endpoint, message));
    for (String message : messages) {
      assertThat(b.next()).isEqualTo(message);
    }
    assertThat(a.plaintextConnections() + b.plaintextConnections()).isZero();
  }

  @Test
  void aStrangerGetsNoMessageThrough() throws Exception {
    TestNode node = start(REQUIRED, ours.keys(ours.node(DAY), SECRET));
    CertifiedKey proof = NodeTrust.prove(SECRET);
    attack(node, null, "TLSv1.3");
    attack(node, ours.authority().client("shop", DAY), "TLSv1.3");
    attack(node, ours.authority().client("x,OU=" + NodeTrust.UNIT, DAY), "TLSv1.3");
    attack(node, ours.node(EXPIRED), "TLSv1.3");
    attack(node, foreign.node(DAY), "TLSv1.3");
    attack(node, NodeTrust.prove(OTHER_SECRET), "TLSv1.3");
    attack(node, ours.node(DAY), "TLSv1.2");
    // A proof was overheard: once with another private key, once in a certificate for another key.
    attack(node, new CertifiedKey(proof.chain(), ours.node(DAY).key()), "TLSv1.3");
    String overheard = NodeTrust.subject(proof.certificate(), "CN").getFirst();
    attack(
        node,
        CertificateAuthority.selfSigned(
            overheard, CertificateAuthority.newKeys(), CertificateAuthority.NEVER),
        "TLSv1.3");
    sendUntilClosed(connect(node), stream("plaintext"));
    sendUntilClosed(connect(node), "\026\003\001\000\005hello, garbage".getBytes(ISO_8859_1));
    assertThat(node.arrived).isEmpty();

    // Negative control: the same attack succeeds with the keys of a node.
    for (CertifiedKey valid : List.of(proof, ours.node(DAY))) {
      try (Socket socket = connect(node, valid, "TLSv1.3")) {
        socket.getOutputStream().write(stream("let in"));
        assertThat(node.next()).isEqualTo("let in");
      }
    }
  }

  @Test
  void recordedBytesAreUnreadableAndCannotBeReplayed() throws Exception {
    TestNode a = start(REQUIRED, TestKeys.ofSecrets(SECRET));
    TestNode b = start(REQUIRED, TestKeys.ofSecrets(SECRET));
    try (Wiretap tap = new Wiretap(b.endpoint)) {
      a.send(tap.endpoint(), "transfer 100");
      assertThat(b.next()).isEqualTo("transfer 100");
      assertThat(new String(tap.recorded(), ISO_8859_1)).doesNotContain("transfer", SECRET);
      sendUntilClosed(connect(b), tap.recorded());
    }
    assertThat(b.arrived).isEmpty();
  }

  @Test
  void aNodeSendsNothingToAStranger() throws Exception {
    for (TlsMode mode : List.of(REQUIRED, OPTIONAL)) {
      TestNode node = start(mode, TestKeys.ofSecrets(SECRET));
      // The stranger takes the node's proof, and plaintext as well.
      node.assertCannotReach(start(OPTIONAL, TestKeys.ofSecrets(OTHER_SECRET, SECRET)));
    }
    start(REQUIRED, TestKeys.ofSecrets(SECRET)).assertCannotReach(start(OFF, null));
  }

  @Test
  void neighboursInARollingChangeReachEachOther() throws Exception {
    Tls.Keys secret = TestKeys.ofSecrets(SECRET);
    assertTalk(start(OFF, null), start(OPTIONAL, secret), 2);
    assertTalk(start(OPTIONAL, secret), start(OPTIONAL, secret), 0);
    assertTalk(start(OPTIONAL, secret), start(REQUIRED, secret), 0);
    assertTalk(
        start(REQUIRED, TestKeys.ofSecrets(SECRET, OTHER_SECRET)),
        start(REQUIRED, TestKeys.ofSecrets(OTHER_SECRET, SECRET)),
        0);
    Tls.Keys certified = ours.keys(ours.node(DAY), SECRET);
    Tls.Keys trusting =
        new Tls.Keys(null, null, certified.nodeIssuers(), null, List.of(SECRET), true);
    assertTalk(start(REQUIRED, trusting), start(REQUIRED, certified), 0);
  }

  private static void assertTalk(TestNode a, TestNode b, int plaintext) throws Exception {
    b.send(a.endpoint, "question");
    assertThat(a.next()).isEqualTo("question");
    a.send(b.endpoint, "answer");
    assertThat(b.next()).isEqualTo("answer");
    assertThat(b.plaintextConnections()).isEqualTo(plaintext);
  }

  @Test
  void aPeerThatHadTlsGetsPlaintextOnlyAfterItHasSentSome() throws Exception {
    TestNode a = start(OPTIONAL, TestKeys.ofSecrets(SECRET));
    TestNode b = start(OPTIONAL, TestKeys.ofSecrets(SECRET));
    assertTalk(a, b, 0);
    started.removeLast().close();
    TestNode rolledBack = start(OFF, null, b.endpoint);
    a.assertCannotReach(rolledBack);
    assertTalk(a, rolledBack, 2);
  }

  @Test
  void aNodeRefusesOwnKeysThatOthersWouldRefuse() throws Exception {
    Tls tls = new NettyTls();
    assertThatThrownBy(() -> tls.use(ours.keys(ours.authority().client("shop", DAY))))
        .hasMessageEndingWith("own.crt: its subject must contain OU=quorate-node");
    assertThatThrownBy(() -> tls.use(ours.keys(foreign.node(DAY))))
        .hasMessageContaining("own.crt: it must be issued by");
    assertThatThrownBy(() -> tls.use(ours.keys(ours.node(EXPIRED))))
        .hasMessageContaining("own.crt has a certificate that expired at");
  }

  private static void attack(TestNode node, @Nullable CertifiedKey own, String protocol)
      throws Exception {
    sendUntilClosed(connect(node, own, protocol), stream("attack"));
  }

  /** Fails with a timeout if the node keeps the connection. */
  private static void sendUntilClosed(Socket socket, byte[] bytes) throws IOException {
    try (socket) {
      socket.getOutputStream().write(bytes);
      socket.getInputStream().readAllBytes();
    } catch (SSLException | SocketException e) {
      // The node has sent an alert, or has reset the connection.
    }
  }

  private static Socket connect(TestNode node) throws IOException {
    Socket socket = new Socket(node.endpoint.host(), node.endpoint.port());
    socket.setSoTimeout(8_000);
    return socket;
  }

  private static Socket connect(TestNode node, @Nullable CertifiedKey own, String protocol)
      throws IOException, GeneralSecurityException {
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(
        own == null ? null : PemFiles.keyManagers(own),
        InsecureTrustManagerFactory.INSTANCE.getTrustManagers(),
        null);
    SSLSocket socket =
        (SSLSocket) context.getSocketFactory().createSocket(connect(node), "node", 0, true);
    socket.setEnabledProtocols(new String[] {protocol});
    return socket;
  }

  /** Returns a hello and a message. */
  private static byte[] stream(String message) {
    Endpoint from = new Endpoint("127.0.0.1", 1);
    ByteBuf stream =
        MessageFrames.hello(new Identity("c", UUID.randomUUID(), from, TlsMode.OFF), null, "");
    MessageFrames.writeFrame(stream, Unpooled.copiedBuffer(message, ISO_8859_1));
    return ByteBufUtil.getBytes(stream);
  }

  private TestNode start(TlsMode mode, Tls.@Nullable Keys keys) throws IOException {
    int port;
    try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
      port = free.getLocalPort();
    }
    return start(mode, keys, new Endpoint("127.0.0.1", port));
  }

  private TestNode start(TlsMode mode, Tls.@Nullable Keys keys, Endpoint at) throws IOException {
    started.add(new RealEnvironment(1, failures::add));
    TestNode node = new TestNode(started.getLast().environment(), at, new LinkedBlockingQueue<>());
    if (keys != null) {
      node.world.network().tls().use(keys);
    }
    node.world
        .messaging()
        .start(
            new Identity("c", UUID.randomUUID(), at, mode),
            (from, message) -> node.arrived.add(message.toString(ISO_8859_1)));
    return node;
  }

  private record TestNode(Environment world, Endpoint endpoint, BlockingQueue<String> arrived) {
    void send(Endpoint to, String message) {
      world
          .shards()
          .get(0)
          .execute(() ->
              world
                  .messaging()
                  .send(NodeAddress.anyAt(to), Unpooled.copiedBuffer(message, ISO_8859_1)));
    }

    @Nullable String next() throws InterruptedException {
      return arrived.poll(30, TimeUnit.SECONDS);
    }

    int plaintextConnections() throws IOException {
      return world.network().tls().plaintextNodeConnections();
    }

    /** Sends for longer than the first backoff, so that a connection is attempted. */
    void assertCannotReach(TestNode other) throws InterruptedException {
      for (int attempt = 0; attempt < 3; attempt++) {
        long dropped = world.messaging().dropped();
        while (world.messaging().dropped() == dropped) {
          send(other.endpoint, "rows");
          assertThat(other.arrived.poll(100, TimeUnit.MILLISECONDS)).isNull();
        }
      }
    }
  }
}
