package io.quorate.metadata.roles;

import java.net.InetAddress;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A client that has proved its role. A login stays valid when the password changes, so that a
 * password can be replaced while applications run.
 *
 * @param role the role at the time of the login
 * @param identity the name in the certificate that was the proof; empty for a password or token
 * @param datacenter the data centre of this node
 * @param usage shared by all clients of the role on this node
 */
public record Login(
    Role role, String identity, InetAddress address, String datacenter, RoleUsage usage) {

  /** Returns the reason why the client may not work with these roles; null if it may. */
  public @Nullable String refusal(Roles roles) {
    Role now = roles.named(role.name());
    if (now == null || !now.id().equals(role.id()) || !now.canLogin()) {
      return role.name() + " is not permitted to log in";
    }
    if (!identity.isEmpty() && !now.credentials().identities().contains(identity)) {
      return "The identity " + identity + " no longer belongs to " + role.name();
    }
    RoleLimits limits = now.limits();
    if (!limits.datacenters().isEmpty() && !limits.datacenters().contains(datacenter)) {
      return "You do not have access to this datacenter (" + datacenter + ")";
    }
    if (!limits.networks().isEmpty()
        && limits.networks().stream().noneMatch(network -> network.contains(address))) {
      return "You do not have access from this IP " + address.getHostAddress();
    }
    return null;
  }

  /** Returns this login for a request from another address. */
  public Login from(InetAddress other) {
    return new Login(role, identity, other, datacenter, usage);
  }

  /** Returns this login with the present limits of its role. There must be no {@link #refusal}. */
  public Login withPresentRole(Roles roles) {
    Role now = Objects.requireNonNull(roles.named(role.name()));
    return new Login(now, identity, address, datacenter, usage);
  }

  /** Returns the permissions of a login for which there is no {@link #refusal}. */
  public Access access(Roles roles) {
    return roles.access(Objects.requireNonNull(roles.named(role.name())));
  }
}
