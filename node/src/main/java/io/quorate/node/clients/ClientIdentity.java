package io.quorate.node.clients;

/**
 * A client program. All its connections have the same identity.
 *
 * @param application the {@code APPLICATION_NAME} that the client states; empty if it states none
 * @param role empty without a login
 * @param host its IP address
 */
public record ClientIdentity(String application, String role, String host) {
  /** Returns a text such as {@code mailer (role jobs) at 10.1.0.7}. */
  @Override
  public String toString() {
    return (application.isEmpty() ? "unnamed client" : application)
        + (role.isEmpty() ? "" : " (role " + role + ")")
        + " at "
        + host;
  }
}
