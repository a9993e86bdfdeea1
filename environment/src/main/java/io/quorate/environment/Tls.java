package io.quorate.environment;

import java.io.IOException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The keys with which the ports of a node encrypt connections. Safe for concurrent use. */
public interface Tls {

  /**
   * Checks keys, and uses them for new connections. Open connections are not affected. Blocks.
   *
   * @return the certificate that expires first, of the node's own and its issuers; empty if the
   *     node has only a secret
   * @throws IOException with a line for the operator. The previous keys then stay in use
   */
  Optional<X509Certificate> use(Keys keys) throws IOException;

  /** The number of open connections to and from other nodes that are not encrypted. */
  int plaintextNodeConnections();

  /**
   * The contents of a PEM file.
   *
   * @param file the name of the file, for messages
   */
  record Pem(String file, String text) {
    @Override
    public String toString() {
      return file;
    }
  }

  /**
   * The keys of a node, and the issuers that it trusts.
   *
   * @param certificate the certificate of this node, followed by any intermediate certificates
   * @param key the private key of that certificate
   * @param nodeIssuers the authorities that issue the certificates of nodes
   * @param clientIssuers the authorities that issue the certificates of clients
   * @param secrets the secrets of the cluster. This node proves that it knows the first one, and
   *     accepts nodes that know any of them
   * @param isForNodes whether connections between nodes use these keys
   */
  record Keys(
      @Nullable Pem certificate,
      @Nullable Pem key,
      @Nullable Pem nodeIssuers,
      @Nullable Pem clientIssuers,
      List<String> secrets,
      boolean isForNodes) {
    @Override
    public String toString() {
      return "keys of " + certificate;
    }
  }
}
