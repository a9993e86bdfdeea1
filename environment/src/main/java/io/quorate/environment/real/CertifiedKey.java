package io.quorate.environment.real;

import io.quorate.environment.Tls.Pem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import java.util.List;

/**
 * A private key with its certificate.
 *
 * @param chain the certificate, followed by any intermediate certificates
 */
public record CertifiedKey(List<X509Certificate> chain, PrivateKey key) {

  /** Reads two PEM files, and checks that they belong together. */
  public static CertifiedKey read(Path certificateFile, Path keyFile) throws IOException {
    return parse(PemFiles.read(certificateFile), PemFiles.read(keyFile));
  }

  static CertifiedKey parse(Pem certificate, Pem key) throws IOException {
    List<X509Certificate> chain = PemFiles.certificates(certificate);
    String algorithm = chain.getFirst().getPublicKey().getAlgorithm();
    if (!algorithm.equals("EC") && !algorithm.equals("RSA")) {
      throw new IOException(
          certificate + " has a key of the type " + algorithm + ": use EC or RSA");
    }
    String mismatch = key + " is not the key of the certificate in " + certificate;
    try {
      CertifiedKey parsed = new CertifiedKey(chain, PemFiles.privateKey(key, algorithm));
      if (!parsed.isPair()) {
        throw new IOException(mismatch);
      }
      return parsed;
    } catch (GeneralSecurityException e) {
      throw new IOException(mismatch, e);
    }
  }

  private boolean isPair() throws GeneralSecurityException {
    Signature signature = Signature.getInstance(signatureAlgorithm(key));
    signature.initSign(key);
    byte[] signed = signature.sign();
    signature.initVerify(certificate().getPublicKey());
    return signature.verify(signed);
  }

  static String signatureAlgorithm(PrivateKey key) {
    return key.getAlgorithm().equals("RSA") ? "SHA256withRSA" : "SHA256withECDSA";
  }

  public X509Certificate certificate() {
    return chain.getFirst();
  }

  /** Writes or replaces {@code NAME.crt}, and {@code NAME.key}, which only its owner may read. */
  public void write(Path directory, String name) throws IOException {
    StringBuilder certificates = new StringBuilder();
    try {
      for (X509Certificate each : chain) {
        certificates.append(PemFiles.encode("CERTIFICATE", each.getEncoded()));
      }
    } catch (CertificateEncodingException e) {
      throw new IOException("cannot encode the certificate " + name, e);
    }
    Files.createDirectories(directory);
    PemFiles.write(
        directory.resolve(name + ".key"), PemFiles.encode("PRIVATE KEY", key.getEncoded()));
    Path file = directory.resolve(name + ".crt");
    PemFiles.write(file, certificates.toString());
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
  }

  @Override
  public String toString() {
    return certificate().getSubjectX500Principal().getName();
  }
}
