package io.quorate.environment.real;

import io.netty.util.NetUtil;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.SecureRandom;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.X500NameBuilder;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/**
 * Issues the certificates of nodes and clients, with keys on the curve P-256. Its own files are
 * {@code ca.crt} and {@code ca.key}. Immutable.
 */
public final class CertificateAuthority {
  private static final Duration OWN_VALIDITY = Duration.ofDays(3_650);

  /** A certificate is valid this long before it was issued, because clocks differ. */
  private static final Duration LEEWAY = Duration.ofHours(1);

  /** The end of a certificate that never expires (RFC 5280, section 4.1.2.5). */
  static final Instant NEVER = Instant.parse("9999-12-31T23:59:59Z");

  private final CertifiedKey own;

  private CertificateAuthority(CertifiedKey own) {
    this.own = own;
  }

  /** Reads the authority in a directory. Creates one there if neither of its files exists. */
  public static CertificateAuthority in(Path directory) throws IOException {
    Path certificate = directory.resolve("ca.crt");
    Path key = directory.resolve("ca.key");
    if (Files.exists(certificate) || Files.exists(key)) {
      return new CertificateAuthority(CertifiedKey.read(certificate, key));
    }
    // Two authorities are trusted at once while one replaces the other, so their names differ.
    String name = "Quorate CA %08x".formatted(new SecureRandom().nextInt());
    CertifiedKey created = selfSigned(name, newKeys(), Instant.now().plus(OWN_VALIDITY));
    created.write(directory, "ca");
    return new CertificateAuthority(created);
  }

  /**
   * Issues the certificate of a node.
   *
   * @param hosts the names and addresses under which clients reach the node
   */
  public CertifiedKey node(List<String> hosts, Duration validity) throws IOException {
    X500Name subject =
        new X500NameBuilder()
            .addRDN(BCStyle.OU, NodeTrust.UNIT)
            .addRDN(BCStyle.CN, commonName(hosts.getFirst()))
            .build();
    List<GeneralName> names = new ArrayList<>();
    for (String host : hosts) {
      boolean isAddress = NetUtil.isValidIpV4Address(host) || NetUtil.isValidIpV6Address(host);
      names.add(new GeneralName(isAddress ? GeneralName.iPAddress : GeneralName.dNSName, host));
    }
    return issue(
        subject, names, validity, KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth);
  }

  /**
   * Issues the certificate of a client.
   *
   * @param identity a name, or a URI such as {@code spiffe://shop/web}
   */
  public CertifiedKey client(String identity, Duration validity) throws IOException {
    List<GeneralName> names =
        identity.contains("://")
            ? List.of(new GeneralName(GeneralName.uniformResourceIdentifier, identity))
            : List.of();
    return issue(named(commonName(identity)), names, validity, KeyPurposeId.id_kp_clientAuth);
  }

  /** RFC 5280 limits a common name to 64 characters. */
  private static String commonName(String name) {
    return name.substring(0, Math.min(name.length(), 64));
  }

  private CertifiedKey issue(
      X500Name subject, List<GeneralName> names, Duration validity, KeyPurposeId... purposes)
      throws IOException {
    Instant now = Instant.now();
    NettyTls.checkDates("ca.crt", own.chain());
    KeyPair keys = newKeys();
    X500Name issuer =
        X500Name.getInstance(own.certificate().getSubjectX500Principal().getEncoded());
    try {
      X509v3CertificateBuilder draft =
          draft(issuer, subject, keys, now.minus(LEEWAY), now.plus(validity))
              .addExtension(Extension.basicConstraints, true, new BasicConstraints(false))
              .addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature))
              .addExtension(Extension.extendedKeyUsage, false, new ExtendedKeyUsage(purposes))
              .addExtension(
                  Extension.authorityKeyIdentifier,
                  false,
                  new JcaX509ExtensionUtils().createAuthorityKeyIdentifier(own.certificate()));
      if (!names.isEmpty()) {
        GeneralNames all = new GeneralNames(names.toArray(GeneralName[]::new));
        draft.addExtension(Extension.subjectAlternativeName, false, all);
      }
      return sign(draft, own.key(), keys);
    } catch (GeneralSecurityException | OperatorCreationException e) {
      throw new IOException("cannot issue a certificate: " + e.getMessage(), e);
    }
  }

  /**
   * Returns a certificate that is its own issuer. It is valid since 1970, because the clock may be
   * ahead now.
   */
  static CertifiedKey selfSigned(String name, KeyPair keys, Instant until) throws IOException {
    KeyUsage usage = new KeyUsage(KeyUsage.keyCertSign | KeyUsage.digitalSignature);
    try {
      X509v3CertificateBuilder draft =
          draft(named(name), named(name), keys, Instant.EPOCH, until)
              .addExtension(Extension.basicConstraints, true, new BasicConstraints(0))
              .addExtension(Extension.keyUsage, true, usage);
      return sign(draft, keys.getPrivate(), keys);
    } catch (GeneralSecurityException | OperatorCreationException e) {
      throw new IOException("cannot issue a certificate: " + e.getMessage(), e);
    }
  }

  static KeyPair newKeys() throws IOException {
    try {
      KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
      generator.initialize(new ECGenParameterSpec("secp256r1"));
      return generator.generateKeyPair();
    } catch (GeneralSecurityException e) {
      throw new IOException("cannot generate a key: " + e.getMessage(), e);
    }
  }

  private static X500Name named(String commonName) {
    return new X500NameBuilder().addRDN(BCStyle.CN, commonName).build();
  }

  private static X509v3CertificateBuilder draft(
      X500Name issuer, X500Name subject, KeyPair keys, Instant from, Instant until)
      throws IOException, GeneralSecurityException {
    return new JcaX509v3CertificateBuilder(
            issuer,
            new BigInteger(127, new SecureRandom()),
            Date.from(from),
            Date.from(until),
            subject,
            keys.getPublic())
        .addExtension(
            Extension.subjectKeyIdentifier,
            false,
            new JcaX509ExtensionUtils().createSubjectKeyIdentifier(keys.getPublic()));
  }

  private static CertifiedKey sign(
      X509v3CertificateBuilder draft, PrivateKey issuerKey, KeyPair keys)
      throws GeneralSecurityException, OperatorCreationException {
    var signer =
        new JcaContentSignerBuilder(CertifiedKey.signatureAlgorithm(issuerKey)).build(issuerKey);
    return new CertifiedKey(
        List.of(new JcaX509CertificateConverter().getCertificate(draft.build(signer))),
        keys.getPrivate());
  }
}
