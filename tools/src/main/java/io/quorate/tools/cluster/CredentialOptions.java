package io.quorate.tools.cluster;

import io.quorate.environment.FileFailure;
import io.quorate.environment.real.CertifiedKey;
import io.quorate.environment.real.PemFiles;
import io.quorate.tools.cli.ClientCredentials;
import io.quorate.tools.cli.CommandFailed;
import io.quorate.tools.cli.LocalLogin;
import io.quorate.tools.cli.UserTerminal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

/**
 * The options for the login and for TLS, which all commands that connect to nodes share. An option
 * takes precedence over its environment variable.
 */
public final class CredentialOptions {
  @Option(
      names = {"-u", "--username"},
      paramLabel = "ROLE",
      scope = ScopeType.INHERIT,
      description = "log in as this role (or QUORATE_USERNAME); asks for the password")
  private @Nullable String user;

  @Option(
      names = {"-pw", "--password"},
      paramLabel = "PASSWORD",
      scope = ScopeType.INHERIT,
      description = "the password; visible to other local users, unlike QUORATE_PASSWORD")
  private @Nullable String password;

  @Option(
      names = {"-pwf", "--password-file"},
      paramLabel = "FILE",
      scope = ScopeType.INHERIT,
      description = "a file with the password (or QUORATE_PASSWORD_FILE)")
  private @Nullable Path passwordFile;

  @Option(
      names = "--ssl",
      scope = ScopeType.INHERIT,
      description = "connect with TLS; --ca and --certificate imply this")
  private boolean wantsTls;

  @Option(
      names = "--ca",
      paramLabel = "FILE",
      scope = ScopeType.INHERIT,
      description = "the CA that signed the node certificates (or QUORATE_CA_FILE)")
  private @Nullable Path ca;

  @Option(
      names = "--certificate",
      paramLabel = "FILE",
      scope = ScopeType.INHERIT,
      description = "the client certificate (or QUORATE_CERTIFICATE_FILE)")
  private @Nullable Path certificate;

  @Option(
      names = "--key",
      paramLabel = "FILE",
      scope = ScopeType.INHERIT,
      description = "the private key of --certificate (or QUORATE_KEY_FILE)")
  private @Nullable Path key;

  private final Map<String, String> variables;

  public CredentialOptions() {
    this(System.getenv());
  }

  CredentialOptions(Map<String, String> variables) {
    this.variables = variables;
  }

  /** Sets the password from an option with another name. */
  public void password(String given) {
    password = given;
  }

  /** Takes the login from a credentials file of cqlsh. Options take precedence over the file. */
  public void readCqlshCredentials(Path file) {
    Map<String, String> values = new HashMap<>();
    try {
      String section = "";
      for (String line : Files.readAllLines(file)) {
        String[] parts = line.strip().split("\\s*[=:]\\s*", 2);
        section = parts[0].startsWith("[") ? parts[0] : section;
        if (parts.length == 2 && section.equalsIgnoreCase("[PlainTextAuthProvider]")) {
          values.put(parts[0], parts[1]);
        }
      }
    } catch (IOException e) {
      throw new CommandFailed(FileFailure.describe(e), e);
    }
    String name = values.get("username");
    if (name == null) {
      throw new CommandFailed(file + " has no username under [PlainTextAuthProvider]");
    }
    user = user == null ? name : user;
    if (name.equals(user) && password == null && passwordFile == null) {
      password = values.get("password");
    }
  }

  /**
   * Reads the files, and may ask for the password.
   *
   * @param local the login and the authority of a cluster on this machine, which apply unless the
   *     user names others; or else {@link LocalLogin#NONE}
   */
  public ClientCredentials resolve(LocalLogin local) {
    String name = user == null ? variable("QUORATE_USERNAME") : user;
    String token = user == null ? variable("QUORATE_TOKEN") : null;
    Path ownCertificate = path(certificate, "QUORATE_CERTIFICATE_FILE");
    try {
      SSLContext tls = tls(ownCertificate, local.ca());
      if (name != null) {
        if (name.isEmpty()) {
          throw new CommandFailed("-u takes the name of a role");
        }
        return new ClientCredentials(
            name, password(name, path(passwordFile, "QUORATE_PASSWORD_FILE")), token, tls);
      }
      if (password != null || passwordFile != null) {
        throw new CommandFailed("a password needs a role: add -u ROLE");
      }
      return token == null && ownCertificate == null
          ? local.with(tls)
          : new ClientCredentials(null, "", token, tls);
    } catch (IOException e) {
      throw new CommandFailed(FileFailure.describe(e), e);
    }
  }

  /**
   * Returns a copy with the values of a profile. Its login applies unless the user names one. These
   * options do not change, because they may also be used for another cluster.
   */
  CredentialOptions with(Profile profile) {
    boolean hasOwnPassword =
        path(passwordFile, "QUORATE_PASSWORD_FILE") != null || variable("QUORATE_PASSWORD") != null;
    boolean hasOwnLogin = namesLogin();
    CredentialOptions merged = new CredentialOptions(variables);
    merged.wantsTls = wantsTls || profile.wantsTls();
    merged.ca = hasAuthority() ? ca : profile.caFile();
    merged.user = hasOwnLogin ? user : profile.username();
    merged.password = password;
    merged.passwordFile = hasOwnLogin || hasOwnPassword ? passwordFile : profile.passwordFile();
    merged.certificate = hasOwnLogin ? certificate : profile.certificateFile();
    merged.key = hasOwnLogin ? key : profile.keyFile();
    return merged;
  }

  /** Returns whether an option or a variable names a role, a token or a certificate. */
  boolean namesLogin() {
    return user != null
        || variable("QUORATE_USERNAME") != null
        || variable("QUORATE_TOKEN") != null
        || hasCertificate();
  }

  boolean hasAuthority() {
    return path(ca, "QUORATE_CA_FILE") != null;
  }

  /** Returns whether the client has a certificate of its own, by which a server may know it. */
  public boolean hasCertificate() {
    return path(certificate, "QUORATE_CERTIFICATE_FILE") != null;
  }

  private @Nullable SSLContext tls(@Nullable Path ownCertificate, @Nullable Path localCa)
      throws IOException {
    Path ownKey = path(key, "QUORATE_KEY_FILE");
    Path namedCa = path(ca, "QUORATE_CA_FILE");
    Path issuers = namedCa == null ? localCa : namedCa;
    if (ownCertificate != null && ownKey != null) {
      return PemFiles.clientContext(issuers, CertifiedKey.read(ownCertificate, ownKey));
    }
    if (ownCertificate != null || ownKey != null) {
      throw new CommandFailed("give both --certificate and --key, or neither");
    }
    return wantsTls || issuers != null ? PemFiles.clientContext(issuers, null) : null;
  }

  private String password(String name, @Nullable Path file) throws IOException {
    if (password != null) {
      return password;
    }
    if (file != null) {
      // The files for Cassandra's nodetool have a line with name and password for each role.
      String text = Files.readString(file).strip();
      return text.lines()
          .filter(line -> line.startsWith(name + " "))
          .map(line -> line.substring(name.length()).strip())
          .findFirst()
          .orElse(text);
    }
    String inVariable = variable("QUORATE_PASSWORD");
    if (inVariable != null) {
      return inVariable;
    }
    String missing = "the password of " + name + " is missing: set QUORATE_PASSWORD, or use -pwf";
    return UserTerminal.askPassword("Password: ").orElseThrow(() -> new CommandFailed(missing));
  }

  private @Nullable Path path(@Nullable Path option, String variable) {
    String value = variable(variable);
    return option != null || value == null ? option : Path.of(value);
  }

  private @Nullable String variable(String name) {
    String value = variables.get(name);
    return value == null || value.isEmpty() ? null : value;
  }
}
