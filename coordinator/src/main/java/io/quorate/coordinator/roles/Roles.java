package io.quorate.coordinator.roles;

import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** All roles of the cluster. Immutable: a change returns a new object. */
public final class Roles {
  /** The roles of a new cluster. */
  public static final Roles NONE = new Roles(0, new TreeMap<>());

  private final long epoch;
  private final SortedMap<String, Role> byName;
  private final Map<String, Role> byIdentity = new HashMap<>();
  private final Map<String, Role> byTokenHash = new HashMap<>();

  /** Computed at the first request of each role. */
  private final Map<String, Access> accesses = new ConcurrentHashMap<>();

  Roles(long epoch, SortedMap<String, Role> byName) {
    this.epoch = epoch;
    this.byName = Collections.unmodifiableSortedMap(byName);
    for (Role role : byName.values()) {
      role.credentials().identities().forEach(identity -> byIdentity.put(identity, role));
      if (!role.credentials().tokenHash().isEmpty()) {
        byTokenHash.put(role.credentials().tokenHash(), role);
      }
    }
  }

  /** Returns the epoch of the last change; 0 if there was none. */
  public long epoch() {
    return epoch;
  }

  /** Returns all roles, sorted by name. */
  public Collection<Role> all() {
    return byName.values();
  }

  public @Nullable Role named(String name) {
    return byName.get(name);
  }

  /** Returns the role that a name in a client certificate stands for. */
  public @Nullable Role withIdentity(String identity) {
    return byIdentity.get(identity);
  }

  public @Nullable Role withTokenHash(String hash) {
    return byTokenHash.get(hash);
  }

  /** Returns the permissions of one of these roles, including the inherited ones. */
  public Access access(Role role) {
    return accesses.computeIfAbsent(role.name(), name -> new Access(role, held(role)));
  }

  /** Returns a role, and all roles that it inherits from, by name. */
  public SortedMap<String, Role> held(Role role) {
    SortedMap<String, Role> held = new TreeMap<>();
    ArrayDeque<Role> waiting = new ArrayDeque<>(List.of(role));
    while (!waiting.isEmpty()) {
      Role next = waiting.remove();
      if (held.put(next.name(), next) == null) {
        for (String name : next.memberOf()) {
          Role granted = byName.get(name);
          if (granted != null) {
            waiting.add(granted);
          }
        }
      }
    }
    return held;
  }

  /** Returns whether a role is a superuser, or inherits from one. */
  public boolean isSuperuser(Role role) {
    return held(role).values().stream().anyMatch(Role::isSuperuser);
  }

  /** Adds a role, or replaces the role with the same name. */
  public Roles with(Role role, long newEpoch) {
    SortedMap<String, Role> changed = new TreeMap<>(byName);
    changed.put(role.name(), role);
    return new Roles(newEpoch, changed);
  }

  /** Removes a role, its members' membership in it, and all permissions on it. */
  public Roles without(String name, long newEpoch) {
    SortedMap<String, Role> kept = new TreeMap<>(byName);
    kept.remove(name);
    kept.replaceAll((key, role) ->
        (role.memberOf().contains(name) ? role.withMembership(name, false) : role)
            .without(Resource.role(name)::equals));
    return new Roles(newEpoch, kept);
  }

  /**
   * Removes the permissions on dropped keyspaces and tables. Otherwise they would hold for a new
   * table with the same name. Returns this object if there are none.
   */
  public Roles withoutPermissionsOn(Predicate<Resource> isDropped, long newEpoch) {
    SortedMap<String, Role> kept = new TreeMap<>(byName);
    kept.replaceAll((name, role) -> role.without(isDropped));
    return kept.equals(byName) ? this : new Roles(newEpoch, kept);
  }

  /** Gives the creator of a resource all permissions on it. */
  public Roles withCreator(String creator, Resource created, long newEpoch) {
    Role role = byName.get(creator);
    return role == null
        ? this
        : with(role.withPermissionsOn(created, created.applicable()), newEpoch);
  }
}
