package io.quorate.environment.real;

import io.quorate.environment.Tls.Pem;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import org.bouncycastle.openssl.PEMKeyPair;
import org.bouncycastle.openssl.PEMParser;
import org.jspecify.annotations.Nullable;

/**
 * Certificates and private keys in the PEM format (RFC 7468). Each {@code IOException} has one line
 * that names the file.
 */
public final class PemFiles {
  private static final Pattern BLOCK =
      Pattern.compile("-----BEGIN ([A-Z ]+)-----([A-Za-z0-9+/=\\s]+)-----END \\1-----");

  private PemFiles() {}

  /**
   * Returns the TLS settings of a client.
   *
   * @param issuers the authorities whose servers the client trusts; null for those of the JDK
   * @param own the certificate of the client; null if it has none
   */
  public static SSLContext clientContext(@Nullable Path issuers, @Nullable CertifiedKey own)
      throws IOException {
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(
          own == null ? null : keyManagers(own),
          issuers == null ? null : new TrustManager[] {trust(read(issuers))},
          null);
      return context;
    } catch (GeneralSecurityException e) {
      throw new IOException("cannot set up TLS: " + e.getMessage(), e);
    }
  }

  static KeyManager[] keyManagers(CertifiedKey own) throws GeneralSecurityException, IOException {
    char[] noPassword = {};
    KeyStore store = emptyStore();
    store.setKeyEntry("own", own.key(), noPassword, own.chain().toArray(X509Certificate[]::new));
    KeyManagerFactory factory = KeyManagerFactory.getInstance("SunX509");
    factory.init(store, noPassword);
    return factory.getKeyManagers();
  }

  /** Returns a check that accepts the certificates of the authorities in a file. */
  static X509TrustManager trust(Pem issuers) throws IOException, GeneralSecurityException {
    KeyStore store = emptyStore();
    for (X509Certificate issuer : certificates(issuers)) {
      store.setCertificateEntry("issuer" + store.size(), issuer);
    }
    TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
    factory.init(store);
    return (X509TrustManager) factory.getTrustManagers()[0];
  }

  /** The store stays in memory. PKCS12 would spend 10,000 hashes to encrypt each key. */
  private static KeyStore emptyStore() throws GeneralSecurityException, IOException {
    KeyStore store = KeyStore.getInstance("JKS");
    store.load(null, null);
    return store;
  }

  static Pem read(Path file) throws IOException {
    return new Pem(file.toString(), Files.readString(file, StandardCharsets.ISO_8859_1));
  }

  /** Returns the certificates in a file, at least one. */
  static List<X509Certificate> certificates(Pem pem) throws IOException {
    List<MatchResult> blocks = blocks(pem, "CERTIFICATE");
    if (blocks.isEmpty()) {
      throw new IOException(pem + " has no certificate in the PEM format");
    }
    if (blocks.size() != pem.text().split("-----BEGIN CERTIFICATE", -1).length - 1) {
      throw new IOException(pem + " has an incomplete certificate");
    }
    try {
      CertificateFactory factory = CertificateFactory.getInstance("X.509");
      List<X509Certificate> certificates = new ArrayList<>();
      for (MatchResult block : blocks) {
        certificates.add(
            (X509Certificate) factory.generateCertificate(new ByteArrayInputStream(bytes(block))));
      }
      return certificates;
    } catch (CertificateException | IllegalArgumentException e) {
      throw new IOException(pem + " has a damaged certificate", e);
    }
  }

  /**
   * Returns the private key in a file.
   *
   * @param algorithm the algorithm of its certificate
   */
  static PrivateKey privateKey(Pem pem, String algorithm)
      throws IOException, GeneralSecurityException {
    List<MatchResult> blocks = blocks(pem, "PRIVATE KEY");
    if (blocks.isEmpty() || blocks.getFirst().group(1).startsWith("ENCRYPTED")) {
      throw new IOException(pem + " has no private key in the PEM format without a password");
    }
    MatchResult block = blocks.getFirst();
    byte[] encoded;
    try {
      encoded = block.group(1).equals("PRIVATE KEY") ? bytes(block) : toPkcs8(block.group());
    } catch (IOException | IllegalArgumentException | IllegalStateException e) {
      throw new IOException(pem + " has a damaged private key", e);
    }
    return KeyFactory.getInstance(algorithm).generatePrivate(new PKCS8EncodedKeySpec(encoded));
  }

  /** Converts the older formats of OpenSSL, which cert-manager and Vault write by default. */
  private static byte[] toPkcs8(String block) throws IOException {
    try (PEMParser parser = new PEMParser(new StringReader(block))) {
      if (parser.readObject() instanceof PEMKeyPair pair) {
        return pair.getPrivateKeyInfo().getEncoded();
      }
      throw new IOException("unknown format");
    }
  }

  private static List<MatchResult> blocks(Pem pem, String labelEnd) {
    return BLOCK.matcher(pem.text()).results().filter(b -> b.group(1).endsWith(labelEnd)).toList();
  }

  private static byte[] bytes(MatchResult block) {
    return Base64.getMimeDecoder().decode(block.group(2));
  }

  static String encode(String label, byte[] bytes) {
    String lines = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(bytes);
    return "-----BEGIN " + label + "-----\n" + lines + "\n-----END " + label + "-----\n";
  }

  /** Replaces a file in one step. Only its owner may read it. */
  static void write(Path file, String text) throws IOException {
    Path part = Files.createTempFile(file.toAbsolutePath().getParent(), ".", ".part");
    Files.writeString(part, text);
    Files.move(part, file, StandardCopyOption.ATOMIC_MOVE);
  }
}
