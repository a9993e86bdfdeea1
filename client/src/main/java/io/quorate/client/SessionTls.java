package io.quorate.client;

import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.NetUtil;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.nio.channels.ClosedChannelException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertPathBuilderException;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateFactory;
import java.security.cert.CertificateNotYetValidException;
import java.time.Duration;
import java.util.List;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SNIServerName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;

/** The TLS of a session's connections. Immutable. */
record SessionTls(SSLContext context) {

  /** Trusts the authorities in a PEM file, and no others. */
  static SessionTls trusting(Path authorities) {
    try (InputStream pem = Files.newInputStream(authorities)) {
      KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
      store.load(null, null);
      for (Certificate each : CertificateFactory.getInstance("X.509").generateCertificates(pem)) {
        store.setCertificateEntry("authority" + store.size(), each);
      }
      if (store.size() == 0) {
        throw new CertificateException("the file is empty");
      }
      TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
      trust.init(store);
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(null, trust.getTrustManagers(), null);
      return new SessionTls(context);
    } catch (IOException | GeneralSecurityException e) {
      throw new IllegalArgumentException(
          "cannot read certificates from " + authorities + ": " + e, e);
    }
  }

  /** Returns the host name with which an address was given; null for a plain IP address. */
  static @Nullable String nameOf(InetSocketAddress address) {
    String host = address.getHostString();
    return NetUtil.isValidIpV4Address(host) || NetUtil.isValidIpV6Address(host) ? null : host;
  }

  /**
   * Returns the handler of a new connection. It demands a certificate for the host of the node.
   *
   * @param sharedName also accepted for a node that is known only by its IP address. The owner of
   *     this name has told the session of all nodes, so it gains nothing by posing as one
   */
  SslHandler handler(InetSocketAddress node, @Nullable String sharedName, Duration timeout) {
    SSLEngine engine = context.createSSLEngine(node.getHostString(), node.getPort());
    engine.setUseClientMode(true);
    SSLParameters parameters = engine.getSSLParameters();
    parameters.setEndpointIdentificationAlgorithm("HTTPS");
    if (sharedName != null && nameOf(node) == null) {
      // The JDK checks the server name first, and then the host of the engine.
      parameters.setServerNames(serverNames(sharedName));
    }
    engine.setSSLParameters(parameters);
    SslHandler handler = new SslHandler(engine);
    handler.setHandshakeTimeoutMillis(timeout.toMillis());
    return handler;
  }

  private static List<SNIServerName> serverNames(String name) {
    try {
      return List.of(new SNIHostName(name.replaceFirst("\\.$", "")));
    } catch (IllegalArgumentException e) {
      return List.of(); // no certificate can have such a name, as with an underscore
    }
  }

  /** Describes a failed handshake. */
  static String reason(Throwable failure) {
    if (failure instanceof NotSslRecordException || failure instanceof ClosedChannelException) {
      return "the node does not offer TLS on this port: set client_tls on the node, or"
          + " connect without TLS";
    }
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof CertificateExpiredException
          || cause instanceof CertificateNotYetValidException) {
        return "its certificate is not valid at this time (" + cause.getMessage() + ")";
      }
      if (cause instanceof CertPathBuilderException) {
        return "its certificate is not from a trusted authority";
      }
    }
    return String.valueOf(failure.getMessage());
  }
}
