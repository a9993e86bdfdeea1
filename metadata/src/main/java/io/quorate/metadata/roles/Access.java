package io.quorate.metadata.roles;

import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The permissions of a role in one version of the {@link Roles}. They include the permissions of
 * all roles that it inherits from. Safe for concurrent use.
 */
public final class Access {
  /** The access of all clients on a node that needs no login. They may do everything. */
  public static final Access ANONYMOUS =
      new Access(Role.named(new UUID(0, 0), "").withStatus(true, true), new TreeMap<>(), () -> {});

  /** An access without any permission. */
  public static final Access NONE =
      new Access(Role.named(new UUID(0, 0), ""), new TreeMap<>(), () -> {});

  /** The access of a viewer who may read all tables, with their masks. */
  public static final Access READER = reader();

  private final Role role;
  private final SortedMap<String, Role> held;
  private final boolean isSuperuser;

  /** The permissions on the tables that the role has used, so that a check is one lookup. */
  private final Map<UUID, Set<Permission>> onTables = new ConcurrentHashMap<>();

  private final Runnable onNewTable;

  Access(Role role, SortedMap<String, Role> held, Runnable onNewTable) {
    this.onNewTable = onNewTable;
    this.role = role;
    this.held = held;
    this.isSuperuser = role.isSuperuser() || held.values().stream().anyMatch(Role::isSuperuser);
  }

  private static Access reader() {
    Role role =
        Role.named(new UUID(0, 0), "")
            .withPermissionsOn(Resource.ALL_KEYSPACES, Set.of(Permission.SELECT));
    return new Access(role, new TreeMap<>(Map.of("", role)), () -> {});
  }

  /** Returns the name of the role; empty for {@link #ANONYMOUS}. */
  public String name() {
    return role.name();
  }

  public UUID id() {
    return role.id();
  }

  public RoleLimits limits() {
    return role.limits();
  }

  public boolean isSuperuser() {
    return isSuperuser;
  }

  /** Returns whether this is the named role, or inherits from it. */
  public boolean holds(String other) {
    return held.containsKey(other);
  }

  /** Returns whether the role has a permission on a resource, or on a resource above it. */
  public boolean has(Permission permission, Resource resource) {
    return isSuperuser || on(resource).contains(permission);
  }

  /** As {@link #has} for a table that exists. Allocates nothing after the first call. */
  public boolean hasOnTable(Permission permission, UUID id, String keyspace, String table) {
    if (isSuperuser) {
      return true;
    }
    Set<Permission> granted = onTables.get(id);
    if (granted == null) {
      granted = on(Resource.table(keyspace, table));
      onTables.put(id, granted);
      onNewTable.run();
    }
    return granted.contains(permission);
  }

  private Set<Permission> on(Resource resource) {
    Set<Permission> granted = EnumSet.noneOf(Permission.class);
    for (Resource level = resource; level != null; level = level.parent()) {
      for (Role each : held.values()) {
        granted.addAll(each.permissions().getOrDefault(level, Set.of()));
      }
    }
    return granted;
  }

  /** Returns this role as the requester of some work, for which it has the permissions. */
  public Requester requester(List<Requester.Need> needs) {
    return this == ANONYMOUS ? Requester.NODE : new Requester(name(), role.loginDigest(), needs);
  }

  /** Returns Cassandra's message for a permission that the role lacks. */
  public String lacks(Permission permission, Resource resource) {
    return "User %s has no %s permission on %s or any of its parents"
        .formatted(name(), permission, resource);
  }
}
