package io.quorate.tools.cli;

import io.quorate.environment.real.PemFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * The files with which the owner of a cluster on this machine reaches one port of a node.
 *
 * @param passwordFile has the password of the first superuser; null for no login
 * @param ca the authority of the node's certificate; null if the port does not require TLS
 */
public record LocalLogin(@Nullable Path passwordFile, @Nullable Path ca) {
  public static final LocalLogin NONE = new LocalLogin(null, null);
  public static final String SUPERUSER = "admin";

  /** Reads the files. */
  public ClientCredentials credentials() {
    return CommandFailed.call("", () -> with(ca == null ? null : PemFiles.clientContext(ca, null)));
  }

  public ClientCredentials with(@Nullable SSLContext tls) throws IOException {
    return passwordFile == null
        ? new ClientCredentials(null, "", null, tls)
        : new ClientCredentials(SUPERUSER, Files.readString(passwordFile).strip(), null, tls);
  }
}
