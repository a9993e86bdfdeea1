package io.quorate.environment.real;

import static io.quorate.environment.real.TestKeys.DAY;
import static io.quorate.environment.real.TestKeys.EXPIRED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.quorate.environment.Endpoint;
import io.quorate.environment.Network;
import io.quorate.environment.Tls;
import io.quorate.environment.TlsSession;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.sec.ECPrivateKey;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** If this breaks, a client is taken for somebody else, or its connection is not encrypted. */
@SuppressWarnings("NullAway.Init")
@Tag("ci")
class ClientTlsTest {
  private static final int LARGE_BYTES = 16 << 20;

  /** Requests of one byte. The server answers other bytes with themselves. */
  private static final int SEND_MUCH = 1;

  private final BlockingQueue<Throwable> failures = new LinkedBlockingQueue<>();
  private final RealEnvironment world = new RealEnvironment(1, failures::add);
  private final BlockingQueue<Network.Connection> accepted = new LinkedBlockingQueue<>();
  private final BlockingQueue<Optional<TlsSession>> sessions = new LinkedBlockingQueue<>();
  private final BlockingQueue<Long> unsent = new LinkedBlockingQueue<>();
  private TestKeys ours;
  private Tls tls;
  private int port;

  @BeforeEach
  void listen(@TempDir Path directory) throws IOException {
    ours = TestKeys.in(directory);
    Network network = world.environment().network();
    tls = network.tls();
    tls.use(ours.keys(ours.node(DAY)));
    port = network.listenWithTls(new Endpoint("127.0.0.1", 0), Echo::new).port();
  }

  @AfterEach
  void stop() {
    world.close();
    assertThat(failures).isEmpty();
  }

  @Test
  void onePortTakesClientsWithTlsAndWithout() throws Exception {
    assertThat(exchange(plain())).isEmpty();
    for (String protocol : List.of("TLSv1.2", "TLSv1.3")) {
      TlsSession session = exchange(connect(ours.client(null), protocol)).orElseThrow();
      assertThat(session.protocol()).isEqualTo(protocol);
      assertThat(session.identities()).isEmpty();
      assertThat(session.expiresSeconds()).isEqualTo(Long.MAX_VALUE);
    }
  }

  @Test
  void aCertificateNamesItsClientAlsoInAResumedSession() throws Exception {
    CertifiedKey own = ours.authority().client("spiffe://shop/" + "w".repeat(60), DAY);
    for (String protocol : List.of("TLSv1.2", "TLSv1.3")) {
      SSLContext client = ours.client(own);
      TlsSession first = exchange(connect(client, protocol)).orElseThrow();
      assertThat(first.identities())
          .containsExactly("spiffe://shop/" + "w".repeat(60), "spiffe://shop/" + "w".repeat(50));
      assertThat(first.expiresSeconds()).isEqualTo(end(own).getEpochSecond());
      assertThat(exchange(connect(client, protocol))).contains(first);
    }
  }

  @Test
  @Tag("soak")
  void aSessionIsNotResumedAfterItsCertificateHasExpired() throws Exception {
    exchange(connect(ours.client(null), "TLSv1.3")); // loads the classes
    CertifiedKey own = ours.authority().client("shop", Duration.ofSeconds(4));
    SSLContext old = ours.client(own);
    SSLContext recent = ours.client(own);
    exchange(connect(old, "TLSv1.2"));
    exchange(connect(recent, "TLSv1.3"));
    Thread.sleep(Duration.between(Instant.now(), end(own).plusMillis(1_100)));
    assertRefused(connect(old, "TLSv1.2"));
    assertRefused(connect(recent, "TLSv1.3"));
  }

  @Test
  void anExpiredOrForgedCertificateEndsTheHandshake() throws Exception {
    CertifiedKey valid = ours.authority().client("shop", DAY);
    // The forger's authority has the name of ours. Otherwise the JDK would send no certificate.
    String name = NodeTrust.subject(PemFiles.certificates(caFile()).getFirst(), "CN").getFirst();
    Path forger = ours.directory().resolve("forger");
    CertificateAuthority.selfSigned(
            name, CertificateAuthority.newKeys(), CertificateAuthority.NEVER)
        .write(forger, "ca");
    for (CertifiedKey own :
        List.of(
            ours.authority().client("shop", EXPIRED),
            CertificateAuthority.in(forger).client("shop", DAY),
            new CertifiedKey(valid.chain(), ours.node(DAY).key()))) {
      assertRefused(connect(ours.client(own), "TLSv1.2"));
      assertRefused(connect(ours.client(own), "TLSv1.3"));
    }
  }

  private Tls.Pem caFile() throws IOException {
    return PemFiles.read(ours.directory().resolve("ca.crt"));
  }

  @Test
  void oldVersionsAndWeakCiphersAreRefused() throws Exception {
    int alert = 21;
    assertThat(answerToHello("0303", "c02b")).as("TLS 1.2, GCM").isEqualTo(TlsHandshake.FIRST_BYTE);
    assertThat(answerToHello("0303", "c009")).as("TLS 1.2, CBC").isEqualTo(alert);
    assertThat(answerToHello("0302", "c009")).as("TLS 1.1").isEqualTo(alert);
  }

  /** Returns the type of the first record. The JDK does not send such a ClientHello any more. */
  private int answerToHello(String version, String cipher) throws IOException {
    String extensions = "0016" + "000a000400020017" + "000b00020100" + "000d000400020403";
    String hello = version + "00".repeat(32) + "00" + "0002" + cipher + "0100" + extensions;
    try (Socket socket = plain()) {
      socket.getOutputStream().write(HexFormat.of().parseHex("1603010045" + "01000041" + hello));
      return socket.getInputStream().read();
    }
  }

  @Test
  void aStalledHandshakeIsClosedAtOnceWhenItsPlaceIsNeeded() throws Exception {
    try (Socket socket = plain()) {
      socket.getOutputStream().write(HexFormat.of().parseHex("1603010200"));
      socket.setSoTimeout(300);
      assertThatThrownBy(() -> socket.getInputStream().read())
          .isInstanceOf(SocketTimeoutException.class);
      Network.Connection connection = accepted.take();
      connection.shard().execute(connection::close);
      socket.setSoTimeout(2_500);
      assertThat(socket.getInputStream().readAllBytes()).isEmpty();
    }
  }

  @Test
  void aHandshakeOfSixteenMegabytesIsRefusedEarly() throws Exception {
    byte[] record = new byte[5 + (1 << 14)];
    System.arraycopy(HexFormat.of().parseHex("160301400001ffffff"), 0, record, 0, 9);
    try (Socket socket = plain()) {
      assertThatThrownBy(
              () -> {
                for (int i = 0; i < 1_000; i++) {
                  socket.getOutputStream().write(record);
                  Thread.sleep(1);
                }
              })
          .isInstanceOf(IOException.class);
    }
  }

  @Test
  void answersThatTheClientDoesNotReadAreReported() throws Exception {
    try (Socket socket = connect(ours.client(null), "TLSv1.3")) {
      socket.getOutputStream().write(SEND_MUCH);
      long reported;
      do {
        reported = Objects.requireNonNull(unsent.poll(30, TimeUnit.SECONDS));
      } while (reported == 0);
      assertThat(reported).isGreaterThan(LARGE_BYTES / 4);
      assertThat(unsent).isEmpty();
      assertThat(socket.getInputStream().readNBytes(LARGE_BYTES)).hasSize(LARGE_BYTES);
      assertThat(unsent.poll(30, TimeUnit.SECONDS)).isZero();
    }
  }

  @Test
  void newKeysAreUsedOnlyIfTheyBelongTogether() throws Exception {
    CertifiedKey renewed = ours.node(DAY);
    Tls.Keys next = ours.keys(renewed);
    Tls.Pem certificate = Objects.requireNonNull(next.certificate());
    Tls.Pem half = new Tls.Pem("half", certificate.text() + certificate.text().substring(0, 99));
    assertThatThrownBy(() -> use(certificate, ours.keys(ours.node(DAY)).key()))
        .hasMessageContaining("own.key is not the key of the certificate in");
    assertThatThrownBy(() -> use(half, next.key()))
        .hasMessage("half has an incomplete certificate");
    assertThatThrownBy(() -> use(certificate, half))
        .hasMessageStartingWith("half has no private key");
    try (SSLSocket before = connect(ours.client(null), "TLSv1.3")) {
      assertThat(before.getSession().getPeerCertificates()[0]).isNotEqualTo(renewed.certificate());
      use(certificate, inOldFormat(renewed));
      try (SSLSocket after = connect(ours.client(null), "TLSv1.3")) {
        assertThat(after.getSession().getPeerCertificates()[0]).isEqualTo(renewed.certificate());
      }
      assertThat(exchange(before)).isPresent();
    }
  }

  private void use(Tls.Pem certificate, Tls.@Nullable Pem key) throws IOException {
    tls.use(new Tls.Keys(certificate, key, null, null, List.of(), false));
  }

  private static Tls.Pem inOldFormat(CertifiedKey own) throws IOException {
    PrivateKeyInfo info = PrivateKeyInfo.getInstance(own.key().getEncoded());
    ECPrivateKey key =
        new ECPrivateKey(
            256,
            ECPrivateKey.getInstance(info.parsePrivateKey()).getKey(),
            info.getPrivateKeyAlgorithm().getParameters());
    return new Tls.Pem("old", PemFiles.encode("EC PRIVATE KEY", key.getEncoded()));
  }

  private static Instant end(CertifiedKey own) {
    return own.certificate().getNotAfter().toInstant();
  }

  private void assertRefused(Socket socket) {
    assertThatThrownBy(() -> exchange(socket))
        .isInstanceOf(IOException.class)
        .isNotInstanceOf(SocketTimeoutException.class);
    assertThat(sessions).isEmpty();
  }

  /** Sends a request, and returns the session as the server has seen it. */
  private Optional<TlsSession> exchange(Socket socket) throws IOException {
    try (socket) {
      socket.getOutputStream().write(5);
      if (socket.getInputStream().read() != 5) {
        throw new IOException("closed");
      }
      return sessions.remove();
    }
  }

  private Socket plain() throws IOException {
    Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
    socket.setSoTimeout(30_000);
    return socket;
  }

  private SSLSocket connect(SSLContext client, String protocol) throws IOException {
    SSLSocket socket =
        (SSLSocket) client.getSocketFactory().createSocket(plain(), "127.0.0.1", port, true);
    socket.setEnabledProtocols(new String[] {protocol});
    return socket;
  }

  private final class Echo implements Network.Handler {
    private final Network.Connection connection;

    Echo(Network.Connection connection) {
      this.connection = connection;
      accepted.add(connection);
    }

    @Override
    public void received(ByteBuf bytes) {
      sessions.add(Optional.ofNullable(connection.tls()));
      boolean isMuch = bytes.getByte(bytes.readerIndex()) == SEND_MUCH;
      connection.write(isMuch ? Unpooled.wrappedBuffer(new byte[LARGE_BYTES]) : bytes.copy());
    }

    @Override
    public void unsent(long bytes) {
      unsent.add(bytes);
    }

    @Override
    public void closed() {}
  }
}
