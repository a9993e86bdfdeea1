package io.quorate.metadata.roles;

import io.quorate.metadata.schema.Persistent;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/** All roles of the cluster. Immutable: a change returns a new object. */
public final class Roles {
  /** The roles of a new cluster. */
  public static final Roles NONE = new Roles(0, TreePMap.empty());

  /** The most inherited roles and checked tables in all remembered accesses: about 15 MB. */
  private static final int MAX_REMEMBERED = 250_000;

  private final long epoch;
  private final TreePMap<String, Role> byName;

  /** Computed at the first use, so that a replay of many changes does not compute it for each. */
  private volatile long sizeBytes;

  /** Computed at the first login, so that a replay of many changes does not compute it for each. */
  private volatile @Nullable Proofs proofs;

  /** Computed at the first request of each role. */
  private final Map<String, Access> accesses = new ConcurrentHashMap<>();

  private final AtomicInteger remembered = new AtomicInteger();

  /** The roles that log in without their name. */
  private record Proofs(Map<String, Role> byIdentity, Map<String, Role> byTokenHash) {}

  public Roles(long epoch, SortedMap<String, Role> byName) {
    this(epoch, byName, -1);
  }

  private Roles(long epoch, SortedMap<String, Role> byName, long sizeBytes) {
    this.sizeBytes = sizeBytes;
    this.epoch = epoch;
    this.byName = Persistent.map(byName);
  }

  private Proofs proofs() {
    Proofs known = proofs;
    if (known == null) {
      known = new Proofs(new HashMap<>(), new HashMap<>());
      for (Role role : byName.values()) {
        for (String identity : role.credentials().identities()) {
          known.byIdentity.put(identity, role);
        }
        if (!role.credentials().tokenHash().isEmpty()) {
          known.byTokenHash.put(role.credentials().tokenHash(), role);
        }
      }
      proofs = known;
    }
    return known;
  }

  /** Returns the epoch of the last change; 0 if there was none. */
  public long epoch() {
    return epoch;
  }

  /** Returns an estimate of the heap that the roles need. It is the same on all nodes. */
  public long sizeBytes() {
    if (sizeBytes < 0) {
      sizeBytes = byName.values().stream().mapToLong(Role::sizeBytes).sum();
    }
    return sizeBytes;
  }

  /** Returns all roles, sorted by name. */
  public Collection<Role> all() {
    return byName.values();
  }

  public SortedMap<String, Role> byName() {
    return byName;
  }

  public @Nullable Role named(String name) {
    return byName.get(name);
  }

  /** Returns the role that a name in a client certificate stands for. */
  public @Nullable Role withIdentity(String identity) {
    return proofs().byIdentity.get(identity);
  }

  public @Nullable Role withTokenHash(String hash) {
    return proofs().byTokenHash.get(hash);
  }

  /** Returns the permissions of one of these roles, including the inherited ones. */
  public Access access(Role role) {
    Access access = accesses.get(role.name());
    if (access == null) {
      SortedMap<String, Role> held = held(role);
      remember(held.size());
      access = new Access(role, held, () -> remember(1));
      accesses.put(role.name(), access);
    }
    return access;
  }

  private void remember(int entries) {
    if (remembered.addAndGet(entries) > MAX_REMEMBERED) {
      remembered.set(entries);
      accesses.clear();
    }
  }

  /**
   * Returns why a role must not do something; null if it may.
   *
   * @param name empty if the node needs no login
   */
  public @Nullable String lack(String name, Permission permission, Resource resource) {
    if (name.isEmpty()) {
      return null;
    }
    Role role = named(name);
    if (role == null) {
      return "role " + name + " was dropped";
    }
    Access access = access(role);
    return access.has(permission, resource) ? null : access.lacks(permission, resource);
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
    Role old = byName.get(role.name());
    long growthBytes = role.sizeBytes() - (old == null ? 0 : old.sizeBytes());
    return new Roles(newEpoch, byName.plus(role.name(), role), sizeBytes() + growthBytes);
  }

  /** Removes a role, its members' membership in it, and all permissions on it. */
  public Roles without(String name, long newEpoch) {
    Predicate<Resource> isDropped = Resource.role(name)::equals;
    TreePMap<String, Role> kept =
        changed(role ->
            (role.memberOf().contains(name) ? role.withMembership(name, false) : role)
                .without(isDropped));
    return new Roles(newEpoch, kept.minus(name));
  }

  /**
   * Removes the permissions on dropped keyspaces and tables. Otherwise they would hold for a new
   * table with the same name. Returns this object if there are none.
   */
  public Roles withoutPermissionsOn(Predicate<Resource> isDropped, long newEpoch) {
    TreePMap<String, Role> kept = changed(role -> role.without(isDropped));
    return kept.equals(byName) ? this : new Roles(newEpoch, kept);
  }

  /** Applies a change to all roles. The change returns its argument if it has no effect. */
  @SuppressWarnings("ReferenceEquality")
  private TreePMap<String, Role> changed(UnaryOperator<Role> change) {
    TreePMap<String, Role> changed = byName;
    for (Role role : byName.values()) {
      Role next = change.apply(role);
      changed = next == role ? changed : changed.plus(role.name(), next);
    }
    return changed;
  }

  /** Gives the creator of a resource all permissions on it. */
  public Roles withCreator(String creator, Resource created, long newEpoch) {
    Role role = byName.get(creator);
    return role == null
        ? this
        : with(role.withPermissionsOn(created, created.applicable()), newEpoch);
  }

  /** Returns the access for a text that each viewer of the nodes gets, such as a problem. */
  public Access ofAllViewers() {
    return byName.isEmpty() ? Access.READER : Access.NONE;
  }
}
