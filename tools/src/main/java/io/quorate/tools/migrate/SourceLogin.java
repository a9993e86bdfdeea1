package io.quorate.tools.migrate;

import io.quorate.environment.FileFailure;
import io.quorate.environment.real.CertifiedKey;
import io.quorate.environment.real.PemFiles;
import io.quorate.tools.cli.ClientCredentials;
import io.quorate.tools.cli.CommandFailed;
import io.quorate.tools.cli.UserTerminal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

/**
 * The login and TLS for the source. Those of the target are the usual {@code CredentialOptions}.
 */
final class SourceLogin {
  private static final String PASSWORD_VARIABLE = "QUORATE_FROM_PASSWORD";

  @Option(
      names = "--from-username",
      paramLabel = "ROLE",
      scope = ScopeType.INHERIT,
      description = "log in to the source as this role; asks for the password")
  private @Nullable String user;

  @Option(
      names = "--from-password-file",
      paramLabel = "FILE",
      scope = ScopeType.INHERIT,
      description = "a file with that password (or " + PASSWORD_VARIABLE + ")")
  private @Nullable Path passwordFile;

  @Option(
      names = "--from-ssl",
      scope = ScopeType.INHERIT,
      description = "connect to the source with TLS; --from-ca and --from-certificate imply this")
  private boolean wantsTls;

  @Option(
      names = "--from-ca",
      paramLabel = "FILE",
      scope = ScopeType.INHERIT,
      description = "the CA that signed the source's certificates")
  private @Nullable Path ca;

  @Option(
      names = "--from-certificate",
      paramLabel = "FILE",
      scope = ScopeType.INHERIT,
      description = "the client certificate for the source")
  private @Nullable Path certificate;

  @Option(
      names = "--from-key",
      paramLabel = "FILE",
      scope = ScopeType.INHERIT,
      description = "the private key of --from-certificate")
  private @Nullable Path key;

  /** Reads the files, and may ask for the password. */
  ClientCredentials resolve() {
    if ((certificate == null) != (key == null)) {
      throw new CommandFailed("give both --from-certificate and --from-key, or neither");
    }
    if (user == null && passwordFile != null) {
      throw new CommandFailed("a password needs a role: add --from-username ROLE");
    }
    try {
      CertifiedKey own =
          certificate == null || key == null ? null : CertifiedKey.read(certificate, key);
      SSLContext tls =
          wantsTls || ca != null || own != null ? PemFiles.clientContext(ca, own) : null;
      return new ClientCredentials(user, user == null ? "" : password(), null, tls);
    } catch (IOException e) {
      throw new CommandFailed(FileFailure.describe(e), e);
    }
  }

  boolean hasCertificate() {
    return certificate != null;
  }

  private String password() throws IOException {
    if (passwordFile != null) {
      return Files.readString(passwordFile).strip();
    }
    String missing =
        "the password of %s is missing: set %s, or use --from-password-file"
            .formatted(user, PASSWORD_VARIABLE);
    return Optional.ofNullable(System.getenv(PASSWORD_VARIABLE))
        .or(() -> UserTerminal.askPassword("Password in the source: "))
        .orElseThrow(() -> new CommandFailed(missing));
  }
}
