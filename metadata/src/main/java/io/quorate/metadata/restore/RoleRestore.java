package io.quorate.metadata.restore;

import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.roles.Credentials;
import io.quorate.metadata.roles.Permission;
import io.quorate.metadata.roles.Resource;
import io.quorate.metadata.roles.Role;
import io.quorate.metadata.roles.Roles;
import io.quorate.metadata.schema.KeyspaceMetadata;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import org.jspecify.annotations.Nullable;

/**
 * Plans the changes that bring back the roles of a backup. They drop no role, and never change the
 * operator's role or the roles that it inherits from. So the operator cannot be locked out.
 *
 * <p>A plan is computed once, by one thread. After one of its changes, a new plan has the rest.
 */
public final class RoleRestore {
  /** Limits the size of a change. */
  private static final int ROLES_PER_CHANGE = 100;

  private final ClusterMetadata cluster;
  private final List<Role> changed = new ArrayList<>();
  private final List<String> differences = new ArrayList<>();

  private RoleRestore(ClusterMetadata cluster) {
    this.cluster = cluster;
  }

  /**
   * Gives each role of the backup its credentials, limits, memberships and permissions back.
   *
   * @param operator the role that restores; empty if the node needs no login
   */
  public static RoleRestore ofAll(Roles saved, ClusterMetadata cluster, String operator) {
    RoleRestore plan = new RoleRestore(cluster);
    Role own = cluster.roles().named(operator);
    Set<String> kept = own == null ? Set.of() : cluster.roles().held(own).keySet();
    Predicate<Role> stays = role -> kept.contains(role.name()) || saved.named(role.name()) == null;
    for (Role role : saved.all()) {
      if (!kept.contains(role.name())) {
        plan.store(plan.withUnusedProofs(plan.withExistingResources(role), stays));
      } else if (!role.equals(cluster.roles().named(role.name()))) {
        plan.differences.add("role " + role.name() + " stays as it is here, because you use it");
      }
    }
    return plan;
  }

  /** Gives the roles that still exist their permissions on some keyspaces and tables back. */
  public static RoleRestore ofPermissions(
      Collection<Role> saved, ClusterMetadata cluster, Predicate<Resource> isRestored) {
    RoleRestore plan = new RoleRestore(cluster);
    for (Role role : saved) {
      Role present = cluster.roles().named(role.name());
      // A role that was created again under the same name is another one.
      if (present != null && present.id().equals(role.id())) {
        for (Resource resource : plan.withExistingResources(role).permissions().keySet()) {
          if (isRestored.test(resource)) {
            Set<Permission> granted = present.permissionsOn(resource);
            granted.addAll(role.permissionsOn(resource));
            present = present.withPermissionsOn(resource, granted);
          }
        }
        plan.store(present);
      }
    }
    return plan;
  }

  private void store(Role role) {
    if (!role.equals(cluster.roles().named(role.name()))) {
      changed.add(role);
    }
  }

  /** A permission on a missing table would hold for the next table with its name. */
  private Role withExistingResources(Role saved) {
    Role role = saved;
    for (Resource resource : saved.permissions().keySet()) {
      String keyspace = resource.keyspace();
      KeyspaceMetadata present = cluster.keyspace(keyspace);
      boolean isMissing =
          present == null
              || (resource.kind() == Resource.Kind.TABLE
                  && !present.hasTableOrView(resource.name()));
      // System keyspaces are not in the metadata.
      if (isMissing && !keyspace.isEmpty() && !keyspace.matches("system(_.*)?")) {
        role = role.withPermissionsOn(resource, Set.of());
      }
    }
    return role;
  }

  /** A certificate or token must stand for one role only. */
  private Role withUnusedProofs(Role role, Predicate<Role> stays) {
    Predicate<@Nullable Role> isTaken = holder -> holder != null && stays.test(holder);
    Credentials saved = role.credentials();
    SortedSet<String> identities = new TreeSet<>(saved.identities());
    identities.removeIf(identity -> isTaken.test(cluster.roles().withIdentity(identity)));
    boolean isTokenTaken = isTaken.test(cluster.roles().withTokenHash(saved.tokenHash()));
    Credentials free =
        new Credentials(saved.passwordHash(), isTokenTaken ? "" : saved.tokenHash(), identities);
    if (!free.equals(saved)) {
      differences.add(
          "role " + role.name() + " lacks an identity or token that another role has now");
    }
    return role.with(free);
  }

  /** Returns the changes. All but the first end in a conflict, and need a new plan. */
  public List<SchemaRestore.Step> steps() {
    return changed.stream()
        .gather(Gatherers.windowFixed(ROLES_PER_CHANGE))
        .map(roles ->
            new SchemaRestore.Step(
                new MetadataChange.ChangeRoles(cluster.epoch(), roles, new TreeSet<>()),
                List.of(
                    "brought back the roles or permissions of "
                        + roles.stream().map(Role::name).collect(Collectors.joining(", ")))))
        .toList();
  }

  /** Returns the roles that the changes store. */
  public List<Role> changed() {
    return changed;
  }

  /** Returns the roles after all changes. */
  public Roles outcome() {
    Roles roles = cluster.roles();
    for (Role role : changed) {
      roles = roles.with(role, cluster.epoch() + 1);
    }
    return roles;
  }

  /** Returns sentences about the roles that stay different from the backup. */
  public List<String> differences() {
    return differences;
  }
}
