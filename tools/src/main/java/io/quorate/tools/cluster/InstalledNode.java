package io.quorate.tools.cluster;

import io.quorate.environment.TlsMode;
import io.quorate.node.config.ConfigFile;
import io.quorate.node.config.ConfigFile.ConfigException;
import io.quorate.node.config.Machine;
import io.quorate.node.config.NodeConfig;
import io.quorate.node.config.SecretSource;
import io.quorate.node.config.TlsConfig;
import io.quorate.tools.cli.ClientCredentials;
import io.quorate.tools.cli.CommandFailed;
import io.quorate.tools.cli.LocalLogin;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The node of this server, as its configuration describes it: {@code /etc/quorate/quorate.yaml}, or
 * the file that {@code QUORATE_CONFIG} names.
 */
public record InstalledNode(NodeConfig config) {
  private static final Path OF_PACKAGE = Path.of("/etc/quorate/quorate.yaml");

  /** Decides defaults that do not matter here. */
  static final Machine ANY_MACHINE = new Machine(512L << 20, 1L << 30, 1);

  /** The service may have the secret in a variable, and the file is then invalid without one. */
  private static final Machine WITH_SECRET =
      new Machine(512L << 20, 1L << 30, 1, Map.of("QUORATE_CLUSTER_SECRET", "not used"));

  /** Returns the node, if this user may read its configuration. */
  static Optional<InstalledNode> find(Map<String, String> variables) {
    String named = variables.get("QUORATE_CONFIG");
    if (named != null && !named.isEmpty()) {
      return Optional.of(read(Path.of(named)));
    }
    return Files.isReadable(OF_PACKAGE) ? Optional.of(read(OF_PACKAGE)) : Optional.empty();
  }

  /** Reads a {@code quorate.yaml}. */
  public static InstalledNode read(Path file) {
    return CommandFailed.call(
        "cannot read the configuration", () -> parse(file, Files.readString(file)));
  }

  static InstalledNode parse(Path file, String yaml) {
    Path directory = Objects.requireNonNull(file.toAbsolutePath().getParent());
    try {
      return new InstalledNode(ConfigFile.parse(file.toString(), yaml, directory, ANY_MACHINE));
    } catch (ConfigException e) {
      try {
        return new InstalledNode(ConfigFile.parse(file.toString(), yaml, directory, WITH_SECRET));
      } catch (ConfigException again) {
        e.addSuppressed(again);
        throw new CommandFailed(String.valueOf(e.getMessage()), e);
      }
    }
  }

  /** Returns the address of the node. Without a node that this user can find, returns the other. */
  static Contact contactOr(Map<String, String> variables, Contact loopback) {
    Optional<InstalledNode> installed = find(variables);
    boolean isHidden = !Files.exists(OF_PACKAGE) && !Files.notExists(OF_PACKAGE);
    if (installed.isEmpty()
        && isHidden
        && Ports.areSilent(loopback.host(), List.of(loopback.adminPort()))) {
      throw new CommandFailed(
          "cannot read "
              + OF_PACKAGE
              + ", which has the address of this server's node: use sudo, or --profile");
    }
    return installed.map(InstalledNode::contact).orElse(loopback);
  }

  /** A mistake in the file of this server must not keep its operator away from the other nodes. */
  static LocalLogin loginIfInstalled(Map<String, String> variables, String host, int port) {
    try {
      return find(variables).map(node -> node.loginAt(host, port)).orElse(LocalLogin.NONE);
    } catch (CommandFailed e) {
      System.err.println("not using the login of this server's node: " + e.getMessage());
      return LocalLogin.NONE;
    }
  }

  public Contact contact() {
    String listen = config.addresses().listen();
    boolean isAny = listen.equals("0.0.0.0") || listen.equals("::");
    return Contact.at(isAny ? config.addresses().broadcast() : listen, config);
  }

  /** The broadcast address may lead through the host, so only a certificate is a reason for it. */
  public Contact contactInContainer() {
    return requiresTls() ? contact() : Contact.at(NodeAddresses.LOOPBACK, config);
  }

  private boolean requiresTls() {
    TlsConfig tls = config.security().tls();
    return tls.clients() == TlsMode.REQUIRED || tls.admin() == TlsMode.REQUIRED;
  }

  /** Returns the login that the user names, or else that of the first superuser. */
  public ClientCredentials loginInContainer(
      CredentialOptions options, int port, Map<String, String> variables) throws IOException {
    LocalLogin files = loginAt(contact().host(), port);
    ClientCredentials named =
        options.resolve(requiresTls() ? files : new LocalLogin(files.passwordFile(), null));
    if (named.user() != null || config.security().access().allowsAnonymous()) {
      return named;
    }
    String password = variables.get("QUORATE_SUPERUSER_PASSWORD");
    Path generated = config.dataDirectory().resolve("superuser-password");
    if (password == null && !Files.exists(generated)) {
      throw new CommandFailed(
          "this container lacks a login for the init scripts: set QUORATE_SUPERUSER_PASSWORD");
    }
    return new ClientCredentials(
        LocalLogin.SUPERUSER,
        password == null ? Files.readString(generated).strip() : password,
        null,
        named.tls());
  }

  /**
   * Returns the files that the configuration names for a port of this node or of a seed. Any other
   * host may belong to another cluster, and must not get the password. A seed gets it only over
   * TLS, because its address may have passed to somebody else.
   */
  public LocalLogin loginAt(String host, int port) {
    boolean isAdmin = port == config.addresses().adminPort();
    TlsConfig tls = config.security().tls();
    boolean hasTls = (isAdmin ? tls.admin() : tls.clients()) != TlsMode.OFF;
    boolean isKnown =
        Contact.isSameHost(host, contact().host())
            || (hasTls
                && config.seeds().stream().anyMatch(seed -> Contact.isSameHost(host, seed.host())));
    if (!isKnown || !contact().hasPort(port)) {
      return LocalLogin.NONE;
    }
    return new LocalLogin(passwordFile(config), hasTls ? issuer(tls) : null);
  }

  /**
   * Returns the file with the first superuser's password; null if no login is needed, or there is
   * no file.
   */
  static @Nullable Path passwordFile(NodeConfig config) {
    return config.security().access().superuserPassword() instanceof SecretSource.InFile password
        ? password.file()
        : null;
  }

  /**
   * The authority for clients may vouch for nodes only if it has signed this node's certificate.
   */
  private static @Nullable Path issuer(TlsConfig tls) {
    Path own = tls.certificateFile();
    Path ofClients = tls.clientCaFile();
    if (tls.caFile() != null) {
      return tls.caFile();
    }
    return own != null && ofClients != null && hasSigned(ofClients, own) ? ofClients : own;
  }

  private static List<X509Certificate> certificates(Path file)
      throws IOException, GeneralSecurityException {
    try (InputStream in = Files.newInputStream(file)) {
      return CertificateFactory.getInstance("X.509").generateCertificates(in).stream()
          .map(X509Certificate.class::cast)
          .toList();
    }
  }

  private static boolean hasSigned(Path authority, Path certificate) {
    try {
      List<X509Certificate> chain = certificates(certificate);
      for (X509Certificate issuer : certificates(authority)) {
        if (!chain.isEmpty()
            && issuer.getSubjectX500Principal().equals(chain.getLast().getIssuerX500Principal())) {
          chain.getLast().verify(issuer.getPublicKey());
          return true;
        }
      }
      return false;
    } catch (IOException | GeneralSecurityException notProven) {
      return false; // the connection then reports what is wrong with the certificate
    }
  }
}
