package io.quorate.metadata.roles;

import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The role that has asked for some work, as the node of its client knew it. That node may have
 * outdated roles. So the requester travels with the work, and is checked again where the work takes
 * effect: in the metadata ring, or on another node.
 *
 * @param role empty for {@link #NODE}
 * @param loginDigest the {@link Role#loginDigest} by which the node has admitted the client
 * @param needs the permissions that the work needs
 */
public record Requester(String role, UUID loginDigest, List<Need> needs) {
  /** A node itself, or any client of a node that needs no login. It may do everything. */
  public static final Requester NODE = new Requester("", new UUID(0, 0), List.of());

  /** A permission on a resource. */
  public record Need(Permission permission, Resource resource) {}

  public Requester {
    needs = List.copyOf(needs);
  }

  /** Returns the reason why these roles forbid the work; null if they allow it. */
  public @Nullable String refusal(Roles roles) {
    for (Need need : needs) {
      String lack = roles.lack(role, need.permission(), need.resource());
      if (lack != null) {
        return lack;
      }
    }
    Role now = roles.named(role);
    return role.isEmpty() || (now != null && now.loginDigest().equals(loginDigest))
        ? null
        : "the login of role "
            + role
            + " has changed, and the contacted node has checked the old one: log in again";
  }
}
