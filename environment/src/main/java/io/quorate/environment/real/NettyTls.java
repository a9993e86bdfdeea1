package io.quorate.environment.real;

import io.netty.channel.Channel;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.quorate.environment.Invariant;
import io.quorate.environment.Tls;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * The TLS settings of all ports. Netty uses BoringSSL, or the JDK on platforms for which we ship no
 * library; a handshake then takes several times as long. Neither is loaded before {@link #use}.
 * Safe for concurrent use.
 */
final class NettyTls implements Tls {
  private static final String TLS_1_2 = "TLSv1.2";
  private static final String TLS_1_3 = "TLSv1.3";

  /** The cipher suites with forward secrecy and authenticated encryption. */
  private static final List<String> CIPHERS =
      List.of(
          "TLS_AES_128_GCM_SHA256",
          "TLS_AES_256_GCM_SHA384",
          "TLS_CHACHA20_POLY1305_SHA256",
          "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256",
          "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256",
          "TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384",
          "TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384");

  private static final int CACHED_SESSIONS = 1_024;

  private final AtomicInteger plaintextNodeConnections = new AtomicInteger();
  private volatile Contexts contexts = new Contexts(null, null, null);

  /** Each context has its own sessions, so none is resumed on another port or with other keys. */
  private record Contexts(
      @Nullable SslContext fromClients,
      @Nullable SslContext fromNodes,
      @Nullable SslContext toNodes) {}

  SslContext fromClients() {
    return loaded(contexts.fromClients());
  }

  SslContext fromNodes() {
    return loaded(contexts.fromNodes());
  }

  SslContext toNodes() {
    return loaded(contexts.toNodes());
  }

  private static SslContext loaded(@Nullable SslContext context) {
    if (context == null) {
      throw new Invariant.Broken("a port offers TLS without keys");
    }
    return context;
  }

  @Override
  public Optional<X509Certificate> use(Keys keys) throws IOException {
    Pem certificate = keys.certificate();
    Pem key = keys.key();
    CertifiedKey own = null;
    if (certificate != null && key != null) {
      own = CertifiedKey.parse(certificate, key);
      checkDates(certificate.toString(), own.chain());
    }
    try {
      SslContext fromClients = own == null ? null : fromClients(own, keys.clientIssuers());
      Optional<X509Certificate> firstToExpire =
          own == null ? Optional.empty() : firstToExpire(own, keys.nodeIssuers());
      contexts =
          keys.isForNodes()
              ? withNodes(fromClients, own, keys)
              : new Contexts(fromClients, null, null);
      return firstToExpire;
    } catch (GeneralSecurityException e) {
      throw new IOException("cannot set up TLS: " + e.getMessage(), e);
    }
  }

  static void checkDates(String file, List<X509Certificate> chain) throws IOException {
    Instant now = Instant.now();
    for (X509Certificate each : chain) {
      Instant from = each.getNotBefore().toInstant();
      Instant until = each.getNotAfter().toInstant();
      if (now.isAfter(until)) {
        throw new IOException(file + " has a certificate that expired at " + until + ": renew it");
      }
      if (now.isBefore(from)) {
        throw new IOException(
            file
                + " has a certificate that is not valid before "
                + from
                + ": correct the clock of this machine, or issue it again under a correct clock");
      }
    }
  }

  private static Optional<X509Certificate> firstToExpire(CertifiedKey own, @Nullable Pem issuers)
      throws IOException {
    Comparator<X509Certificate> byEnd = Comparator.comparing(X509Certificate::getNotAfter);
    List<X509Certificate> path = new ArrayList<>(own.chain());
    if (issuers != null) {
      var issuerName = own.chain().getLast().getIssuerX500Principal();
      PemFiles.certificates(issuers).stream()
          .filter(each -> each.getSubjectX500Principal().equals(issuerName))
          .max(byEnd)
          .ifPresent(path::add);
    }
    return path.stream().min(byEnd);
  }

  private static SslContext fromClients(CertifiedKey own, @Nullable Pem issuers)
      throws IOException, GeneralSecurityException {
    SslContextBuilder server = server(own).protocols(TLS_1_3, TLS_1_2).ciphers(CIPHERS);
    if (issuers != null) {
      server.trustManager(PemFiles.trust(issuers)).clientAuth(ClientAuth.OPTIONAL);
    }
    return server.build();
  }

  private static SslContextBuilder server(CertifiedKey own) {
    return SslContextBuilder.forServer(own.key(), own.chain()).sessionCacheSize(CACHED_SESSIONS);
  }

  private static Contexts withNodes(
      @Nullable SslContext fromClients, @Nullable CertifiedKey own, Keys keys)
      throws IOException, GeneralSecurityException {
    Pem issuers = keys.nodeIssuers();
    NodeTrust trust =
        new NodeTrust(issuers == null ? null : PemFiles.trust(issuers), keys.secrets());
    CertifiedKey shown = shownToNodes(own, keys, trust);
    return new Contexts(
        fromClients,
        server(shown).protocols(TLS_1_3).trustManager(trust).clientAuth(ClientAuth.REQUIRE).build(),
        SslContextBuilder.forClient()
            .keyManager(shown.key(), shown.chain())
            .protocols(TLS_1_3)
            .trustManager(trust)
            .endpointIdentificationAlgorithm(null)
            .build());
  }

  /** Returns the node's certificate if other nodes would accept it, or a proof of the secret. */
  private static CertifiedKey shownToNodes(@Nullable CertifiedKey own, Keys keys, NodeTrust trust)
      throws IOException, GeneralSecurityException {
    if (own != null && keys.nodeIssuers() != null && NodeTrust.isMarkedAsNode(own.certificate())) {
      try {
        trust.check(own.chain().toArray(X509Certificate[]::new));
        return own;
      } catch (CertificateException e) {
        throw new IOException(
            "other nodes would refuse %s: it must be issued by %s, for servers and clients (%s)"
                .formatted(keys.certificate(), keys.nodeIssuers(), TlsHandshake.reason(e)),
            e);
      }
    }
    if (keys.secrets().isEmpty()) {
      throw new IOException(
          "other nodes would refuse %s: its subject must contain OU=%s"
              .formatted(keys.certificate(), NodeTrust.UNIT));
    }
    return NodeTrust.prove(keys.secrets().getFirst());
  }

  /** Counts a connection between nodes until it is closed. */
  void countPlaintext(Channel connection) {
    plaintextNodeConnections.incrementAndGet();
    connection.closeFuture().addListener(closed -> plaintextNodeConnections.decrementAndGet());
  }

  @Override
  public int plaintextNodeConnections() {
    return plaintextNodeConnections.get();
  }
}
