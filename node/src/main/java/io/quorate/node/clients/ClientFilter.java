package io.quorate.node.clients;

import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Selects the clients that match all given parts of a {@link ClientIdentity}. At least one is
 * given.
 */
public record ClientFilter(
    @Nullable String application, @Nullable String role, @Nullable String host) {
  private static final int MAX_LENGTH = 1_024;

  public ClientFilter {
    if (application == null && role == null && host == null) {
      throw new IllegalArgumentException("name the clients by application, role or address");
    }
    if (Stream.of(application, role, host)
        .anyMatch(part -> part != null && part.length() > MAX_LENGTH)) {
      throw new IllegalArgumentException("a name has more than " + MAX_LENGTH + " characters");
    }
  }

  boolean matches(ClientIdentity client) {
    return matches(client.application(), client.role(), client.host());
  }

  private boolean matches(
      @Nullable String itsApplication, @Nullable String itsRole, @Nullable String itsHost) {
    return (application == null || application.equals(itsApplication))
        && (role == null || role.equals(itsRole))
        && (host == null || host.equals(itsHost));
  }

  /** Returns whether this filter selects all clients that another one selects. */
  boolean includes(ClientFilter other) {
    return matches(other.application, other.role, other.host);
  }

  /** Returns a text such as {@code application 'mailer', address 10.1.0.7}. */
  @Override
  public String toString() {
    return Stream.of(
            application == null ? "" : "application '" + application + "'",
            role == null ? "" : "role '" + role + "'",
            host == null ? "" : "address " + host)
        .filter(part -> !part.isEmpty())
        .collect(Collectors.joining(", "))
        .replaceAll("\\p{C}", "?");
  }
}
