package io.quorate.tools.cli;

import io.quorate.client.Session;
import io.quorate.client.SessionBuilder;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * The login and the encryption with which a command connects to nodes. {@code toString} shows no
 * secret.
 *
 * @param user null for no login, or for one by a token or a certificate
 * @param token a login for the admin port only
 * @param tls null for connections without TLS
 */
public record ClientCredentials(
    @Nullable String user, String password, @Nullable String token, @Nullable SSLContext tls) {

  public static final ClientCredentials NONE = new ClientCredentials(null, "", null, null);

  /** Begins the settings of a CQL session with these credentials. */
  public SessionBuilder session() {
    SessionBuilder builder = Session.builder();
    if (user != null) {
      builder.credentials(user, password);
    }
    return tls == null ? builder : builder.tls(tls);
  }

  @Override
  public String toString() {
    return "credentials of " + user;
  }
}
