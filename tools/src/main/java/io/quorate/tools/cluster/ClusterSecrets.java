package io.quorate.tools.cluster;

import io.quorate.environment.FileFailure;
import io.quorate.environment.real.CertificateAuthority;
import io.quorate.environment.real.PrivateFiles;
import io.quorate.tools.cli.CommandFailed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;

/**
 * The files of a cluster that was started with {@code up --secure}.
 *
 * <pre>
 *   password                 of the first superuser
 *   certificates/ca.crt      the authority, with its key beside it
 *   node1/node.crt           the certificate of a node, with its key beside it
 * </pre>
 */
record ClusterSecrets(Path directory) {
  /** The configuration of each node. Paths are relative to the directory of the node. */
  static final Map<String, String> SETTINGS =
      Map.of(
          "allow_anonymous", "false",
          "superuser_password_file", "../password",
          "tls_certificate_file", "node.crt",
          "tls_key_file", "node.key",
          "tls_ca_file", "../certificates/ca.crt",
          "client_tls", "required",
          "admin_tls", "required",
          "internode_tls", "required");

  static final Duration VALIDITY = Duration.ofDays(365);
  static final int PASSWORD_BYTES = 16;

  boolean exist() {
    return Files.exists(password()) && Files.exists(directory.resolve("certificates/ca.key"));
  }

  private Path password() {
    return directory.resolve("password");
  }

  /** Returns a line with random bytes, in hexadecimal. */
  static String random(int bytes) {
    byte[] random = new byte[bytes];
    new SecureRandom().nextBytes(random);
    return HexFormat.of().formatHex(random) + "\n";
  }

  /** Creates the files that are missing, and gives each of the nodes a new certificate. */
  void provide(List<NodeDirectory> nodes) {
    List.of("certificates", "password").forEach(new CreatedFiles(directory)::note);
    try {
      CertificateAuthority authority = CertificateAuthority.in(directory.resolve("certificates"));
      if (!Files.exists(password())) {
        Path part = Files.createTempFile(directory, ".", ".part"); // only its owner may read it
        Files.move(Files.writeString(part, random(PASSWORD_BYTES)), password());
      }
      for (NodeDirectory node : nodes) {
        PrivateFiles.close(directory.resolve(node.name())); // an older version has left it open
        List<String> hosts = List.of(node.config().addresses().listen(), "localhost");
        authority.node(hosts, VALIDITY).write(directory.resolve(node.name()), "node");
      }
    } catch (IOException e) {
      throw new CommandFailed(FileFailure.describe(e), e);
    }
  }
}
