package io.quorate.environment.real;

import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.MessageDigest;
import java.security.PublicKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a certificate belongs to a node of this cluster. Both ends of a connection make
 * the same check. Immutable. Two kinds of certificates pass:
 *
 * <ul>
 *   <li>A certificate from a trusted authority with {@code OU=quorate-node} in its subject. The
 *       same authority may issue certificates to clients, which lack this unit.
 *   <li>A certificate that proves the knowledge of the cluster's secret. A node generates a key,
 *       and writes {@code HMAC-SHA256(secret, public key)} into the common name of a self-signed
 *       certificate. A copy of the certificate is useless, because the TLS handshake also demands a
 *       signature by the private key. The secret itself is never sent. Such a certificate is valid
 *       at all times, so no wrong clock locks a node out.
 * </ul>
 *
 * <p>Addresses are not checked: they change, and each node may do everything anyway.
 */
final class NodeTrust extends X509ExtendedTrustManager {
  /** The organisational unit in the subject of a node's certificate. */
  static final String UNIT = "quorate-node";

  private static final String HMAC = "HmacSHA256";

  /** The JDK's name for the key exchange of TLS 1.3. */
  private static final String KEY_EXCHANGE = "UNKNOWN";

  private final @Nullable X509TrustManager issuers;
  private final List<String> secrets;

  NodeTrust(@Nullable X509TrustManager issuers, List<String> secrets) {
    this.issuers = issuers;
    this.secrets = secrets;
  }

  /** Returns a new key whose certificate proves the knowledge of a secret. */
  static CertifiedKey prove(String secret) throws IOException, GeneralSecurityException {
    KeyPair keys = CertificateAuthority.newKeys();
    return CertificateAuthority.selfSigned(
        proof(secret, keys.getPublic()), keys, CertificateAuthority.NEVER);
  }

  private static String proof(String secret, PublicKey key) throws GeneralSecurityException {
    Mac mac = Mac.getInstance(HMAC);
    mac.init(new SecretKeySpec(bytes(secret), HMAC));
    mac.update(bytes(UNIT));
    return HexFormat.of().formatHex(mac.doFinal(key.getEncoded()));
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  static boolean isMarkedAsNode(X509Certificate certificate) {
    return subject(certificate, "OU").contains(UNIT);
  }

  /** Returns the values of an attribute in the subject of a certificate. */
  static List<String> subject(X509Certificate certificate, String attribute) {
    List<String> values = new ArrayList<>();
    try {
      for (Rdn part : new LdapName(certificate.getSubjectX500Principal().getName()).getRdns()) {
        if (part.getType().equals(attribute) && part.getValue() instanceof String value) {
          values.add(value);
        }
      }
    } catch (InvalidNameException | IllegalArgumentException e) {
      return List.of(); // a malformed subject names nobody
    }
    return values;
  }

  /** Returns normally if the first certificate of a chain belongs to a node of this cluster. */
  void check(X509Certificate[] chain) throws CertificateException {
    if (provesSecret(chain[0])) {
      return;
    }
    if (issuers == null || !isMarkedAsNode(chain[0])) {
      throw new CertificateException(
          "its certificate is not one of a node of this cluster: it must prove the same cluster"
              + " secret, or be issued by tls_ca_file with OU="
              + UNIT);
    }
    issuers.checkServerTrusted(chain, KEY_EXCHANGE);
    issuers.checkClientTrusted(chain, KEY_EXCHANGE);
  }

  private boolean provesSecret(X509Certificate certificate) throws CertificateException {
    byte[] shown = bytes(String.join(",", subject(certificate, "CN")));
    try {
      for (String secret : secrets) {
        if (MessageDigest.isEqual(bytes(proof(secret, certificate.getPublicKey())), shown)) {
          return true;
        }
      }
      return false;
    } catch (GeneralSecurityException e) {
      throw new CertificateException(e);
    }
  }

  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return new X509Certificate[0];
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
    check(chain);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket)
      throws CertificateException {
    check(chain);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine)
      throws CertificateException {
    check(chain);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
    check(chain);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket)
      throws CertificateException {
    check(chain);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
      throws CertificateException {
    check(chain);
  }
}
