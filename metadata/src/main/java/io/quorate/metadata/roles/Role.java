package io.quorate.metadata.roles;

import io.quorate.metadata.schema.SchemaSize;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Predicate;

/**
 * A user, or a group of permissions that other roles inherit.
 *
 * @param id tells this role from a dropped one with the same name
 * @param memberOf the roles that were granted to this one. It inherits their permissions, and their
 *     status as superuser
 * @param permissions the permissions that were granted to this role itself
 */
public record Role(
    UUID id,
    String name,
    boolean canLogin,
    boolean isSuperuser,
    Credentials credentials,
    RoleLimits limits,
    SortedSet<String> memberOf,
    SortedMap<Resource, Set<Permission>> permissions) {

  public Role {
    memberOf = Collections.unmodifiableSortedSet(new TreeSet<>(memberOf));
    SortedMap<Resource, Set<Permission>> kept = new TreeMap<>(permissions);
    kept.values().removeIf(Set::isEmpty);
    kept.replaceAll((resource, some) -> Collections.unmodifiableSet(EnumSet.copyOf(some)));
    permissions = Collections.unmodifiableSortedMap(kept);
  }

  /** Returns a role that may do nothing. */
  public static Role named(UUID id, String name) {
    return new Role(
        id,
        name,
        false,
        false,
        Credentials.NONE,
        RoleLimits.NONE,
        new TreeSet<>(),
        new TreeMap<>());
  }

  public Role withStatus(boolean login, boolean superuser) {
    return new Role(id, name, login, superuser, credentials, limits, memberOf, permissions);
  }

  public Role with(Credentials others) {
    return new Role(id, name, canLogin, isSuperuser, others, limits, memberOf, permissions);
  }

  public Role with(RoleLimits others) {
    return new Role(id, name, canLogin, isSuperuser, credentials, others, memberOf, permissions);
  }

  /** Returns this role with or without the membership in another role. */
  public Role withMembership(String role, boolean isMember) {
    SortedSet<String> roles = new TreeSet<>(memberOf);
    if (isMember) {
      roles.add(role);
    } else {
      roles.remove(role);
    }
    return new Role(id, name, canLogin, isSuperuser, credentials, limits, roles, permissions);
  }

  /** Returns a copy of the permissions that were granted on exactly this resource. */
  public Set<Permission> permissionsOn(Resource resource) {
    Set<Permission> granted = EnumSet.noneOf(Permission.class);
    granted.addAll(permissions.getOrDefault(resource, Set.of()));
    return granted;
  }

  /** Replaces the permissions on a resource. */
  public Role withPermissionsOn(Resource resource, Set<Permission> granted) {
    SortedMap<Resource, Set<Permission>> all = new TreeMap<>(permissions);
    all.put(resource, granted);
    return new Role(id, name, canLogin, isSuperuser, credentials, limits, memberOf, all);
  }

  /**
   * Returns a digest of the facts that decide whether a client may log in as this role. The
   * metadata ring compares it, so all releases must compute the same value.
   */
  public UUID loginDigest() {
    List<Object> facts =
        List.of(
            id,
            canLogin,
            credentials.passwordHash(),
            credentials.tokenHash(),
            credentials.identities(),
            limits.datacenters(),
            limits.networks());
    return UUID.nameUUIDFromBytes(facts.toString().getBytes(StandardCharsets.UTF_8));
  }

  /** Returns this role without its permissions on resources that were dropped. */
  Role without(Predicate<Resource> isDropped) {
    if (permissions.keySet().stream().noneMatch(isDropped)) {
      return this;
    }
    SortedMap<Resource, Set<Permission>> kept = new TreeMap<>(permissions);
    kept.keySet().removeIf(isDropped);
    return new Role(id, name, canLogin, isSuperuser, credentials, limits, memberOf, kept);
  }

  /**
   * Estimates the heap for this role, as {@link SchemaSize} does. Passwords, tokens and the kinds
   * of permissions have a fixed share, so they can always be changed.
   */
  long sizeBytes() {
    long bytes =
        1_024
            + SchemaSize.of(name)
            + SchemaSize.ofTexts(credentials.identities())
            + SchemaSize.ofTexts(memberOf)
            + SchemaSize.ofTexts(limits.datacenters())
            + 256L * limits.networks().size();
    for (Resource resource : permissions.keySet()) {
      bytes += 256 + SchemaSize.of(resource.keyspace()) + SchemaSize.of(resource.name());
    }
    return bytes;
  }

  /** Returns this role with nothing but its permissions on some resources. */
  public Role withOnly(Predicate<Resource> isKept) {
    Role bare = named(id, name);
    for (Resource resource : permissions.keySet()) {
      bare =
          isKept.test(resource) ? bare.withPermissionsOn(resource, permissionsOn(resource)) : bare;
    }
    return bare;
  }

  /** Returns those of some roles that have permissions on some resources, with nothing else. */
  public static List<Role> grants(Collection<Role> roles, Predicate<Resource> isKept) {
    return roles.stream()
        .map(role -> role.withOnly(isKept))
        .filter(role -> !role.permissions().isEmpty())
        .toList();
  }
}
