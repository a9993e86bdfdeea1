package io.quorate.cql.roles;

import io.quorate.cql.parser.ParsedStatement;
import io.quorate.cql.parser.ParsedStatement.RoleOptions;
import io.quorate.cql.request.Permissions;
import io.quorate.cql.request.RequestException;
import io.quorate.cql.request.Schema;
import io.quorate.environment.Randomness;
import io.quorate.metadata.MetadataChange.ChangeRoles;
import io.quorate.metadata.roles.Access;
import io.quorate.metadata.roles.Permission;
import io.quorate.metadata.roles.Resource;
import io.quorate.metadata.roles.Role;
import io.quorate.metadata.roles.Roles;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Checks a statement that changes roles, and computes the change. Used for one statement.
 *
 * <p>The rules and messages are those of Cassandra 5.0, with one addition: only a superuser may
 * alter or grant a role with superuser status. Otherwise a role that administers other roles could
 * become a superuser.
 */
final class RolePlanner {
  private static final int MAX_ROLES = 10_000;
  private static final int MAX_NAME_LENGTH = 256;
  private static final int MAX_IDENTITIES = 256;

  /** A change, and the warnings for the client. */
  record Planned(ChangeRoles change, List<String> warnings) {}

  private final Schema schema;
  private final Roles roles;
  private final Access client;
  private final Randomness random;
  private final List<Role> stored = new ArrayList<>();
  private final SortedSet<String> dropped = new TreeSet<>();
  private final List<String> warnings = new ArrayList<>();

  RolePlanner(Schema schema, Access client, Randomness random) {
    this.schema = schema;
    this.roles = schema.metadata().roles();
    this.client = client;
    this.random = random;
  }

  /**
   * @param passwordHash the hash of the password that the statement sets, if it sets one
   * @param tokenHash the same for a token
   * @throws RequestException if the statement is invalid or not permitted
   */
  Planned plan(ParsedStatement.RoleChange statement, String passwordHash, String tokenHash) {
    switch (statement) {
      case ParsedStatement.CreateRole create -> create(create, passwordHash, tokenHash);
      case ParsedStatement.AlterRole alter -> alter(alter, passwordHash, tokenHash);
      case ParsedStatement.DropRole drop -> drop(drop);
      case ParsedStatement.GrantRole grant -> grant(grant);
      case ParsedStatement.GrantPermissions grant -> grant(grant);
      case ParsedStatement.AddIdentity add -> addIdentity(add);
      case ParsedStatement.DropIdentity drop -> dropIdentity(drop);
    }
    return new Planned(new ChangeRoles(schema.metadata().epoch(), stored, dropped), warnings);
  }

  private void create(ParsedStatement.CreateRole create, String passwordHash, String tokenHash) {
    require(Permission.CREATE, Resource.ALL_ROLES);
    if (Boolean.TRUE.equals(create.options().superuser())) {
      requireSuperuser("Only superusers can create a role with superuser status");
    }
    checkName("Role name", create.name());
    if (roles.named(create.name()) != null) {
      refuseUnless(create.ifNotExists(), create.name() + " already exists");
      return;
    }
    refuseUnless(roles.all().size() < MAX_ROLES, "There can be at most " + MAX_ROLES + " roles");
    Role role = Role.named(random.nextUuid(), create.name());
    stored.add(
        RoleSettings.apply(create.options(), role, passwordHash, tokenHash, schema.metadata()));
    Role creator = roles.named(client.name());
    if (creator != null) {
      Resource created = Resource.role(create.name());
      stored.add(creator.withPermissionsOn(created, created.applicable()));
    }
  }

  private static void checkName(String what, String name) {
    refuseUnless(!name.isEmpty(), what + " can't be an empty string");
    refuseUnless(
        name.length() <= MAX_NAME_LENGTH && name.chars().noneMatch(Character::isISOControl),
        what + " must have at most " + MAX_NAME_LENGTH + " characters, and no control characters");
  }

  private void alter(ParsedStatement.AlterRole alter, String passwordHash, String tokenHash) {
    RoleOptions options = alter.options();
    refuseUnless(!options.equals(RoleOptions.NONE), "ALTER [ROLE|USER] can't be empty");
    if (options.superuser() != null) {
      if (client.holds(alter.name())) {
        throw RequestException.unauthorized(
            "You aren't allowed to alter your own superuser status or that of a role granted to"
                + " you");
      }
      requireSuperuser("Only superusers are allowed to alter superuser status");
    }
    if (options.datacenters() != null) {
      requireSuperuser("Only superusers are allowed to alter access to datacenters.");
    }
    if (options.networks() != null) {
      requireSuperuser("Only superusers are allowed to alter access from CIDRs.");
    }
    if (!alter.name().equals(client.name())) {
      require(Permission.ALTER, Resource.role(alter.name()));
    } else if (options.login() != null || options.limits() != null) {
      requireSuperuser(
          "You aren't allowed to alter " + (options.login() != null ? "LOGIN" : "OPTIONS"));
    }
    Role role = roles.named(alter.name());
    if (role == null) {
      refuseUnless(alter.ifExists(), "Role " + alter.name() + " doesn't exist");
      return;
    }
    protectSuperuser(role, "alter");
    stored.add(RoleSettings.apply(options, role, passwordHash, tokenHash, schema.metadata()));
  }

  private void drop(ParsedStatement.DropRole drop) {
    require(Permission.DROP, Resource.role(drop.name()));
    Role role = roles.named(drop.name());
    if (role == null) {
      refuseUnless(drop.ifExists(), drop.name() + " doesn't exist");
      return;
    }
    protectSuperuser(role, "drop");
    refuseUnless(!role.name().equals(client.name()), "Cannot DROP primary role for current login");
    dropped.add(role.name());
  }

  private void grant(ParsedStatement.GrantRole grant) {
    require(Permission.AUTHORIZE, Resource.role(grant.role()));
    Role role = existing(grant.role(), "");
    Role grantee = existing(grant.grantee(), "");
    protectSuperuser(role, "grant or revoke");
    if (grant.grants()) {
      refuseMember(grantee, role);
      refuseMember(role, grantee); // the memberships would form a circle
    } else {
      refuseUnless(
          grantee.memberOf().contains(role.name()),
          grantee.name() + " is not a member of " + role.name());
    }
    stored.add(grantee.withMembership(role.name(), grant.grants()));
  }

  private void refuseMember(Role member, Role of) {
    refuseUnless(
        !roles.held(member).containsKey(of.name()), member.name() + " is a member of " + of.name());
  }

  private void grant(ParsedStatement.GrantPermissions grant) {
    Resource resource = schema.qualified(grant.resource());
    Permissions.require(client, Permission.AUTHORIZE, resource);
    grant.permissions().forEach(permission -> Permissions.require(client, permission, resource));
    Role grantee = existing(grant.grantee(), "Role ");
    refuseUnless(schema.has(resource), "Resource " + resource + " doesn't exist");
    Set<Permission> granted = grantee.permissionsOn(resource);
    for (Permission permission : grant.permissions()) {
      boolean changes = grant.grants() ? granted.add(permission) : granted.remove(permission);
      if (!changes && !grant.isAll()) {
        warnings.add(
            "Role '%s' was %s granted %s on %s"
                .formatted(
                    grantee.name(), grant.grants() ? "already" : "not", permission, resource));
      }
    }
    if (!granted.equals(grantee.permissionsOn(resource))) {
      stored.add(grantee.withPermissionsOn(resource, granted));
    }
  }

  /** An identity is a way to log in, so it needs the same permission as a new password. */
  private void addIdentity(ParsedStatement.AddIdentity add) {
    Role role = roles.named(add.role());
    if (role != null) {
      protectSuperuser(role, "bind identities to");
    }
    require(Permission.ALTER, Resource.role(add.role()));
    checkName("An identity", add.identity());
    if (role == null) {
      throw RequestException.invalid(
          "Can not add identity for non-existent role '" + add.role() + "'");
    }
    if (roles.withIdentity(add.identity()) != null) {
      refuseUnless(add.ifNotExists(), add.identity() + " already exists");
      return;
    }
    SortedSet<String> identities = new TreeSet<>(role.credentials().identities());
    identities.add(add.identity());
    refuseUnless(
        identities.size() <= MAX_IDENTITIES,
        "A role can have at most " + MAX_IDENTITIES + " identities");
    stored.add(role.with(role.credentials().withIdentities(identities)));
  }

  private void dropIdentity(ParsedStatement.DropIdentity drop) {
    Role role = roles.withIdentity(drop.identity());
    require(Permission.ALTER, role == null ? Resource.ALL_ROLES : Resource.role(role.name()));
    if (role == null) {
      refuseUnless(drop.ifExists(), "identity '" + drop.identity() + "' doesn't exist");
      return;
    }
    protectSuperuser(role, "drop identities of");
    SortedSet<String> identities = new TreeSet<>(role.credentials().identities());
    identities.remove(drop.identity());
    stored.add(role.with(role.credentials().withIdentities(identities)));
  }

  private Role existing(String name, String messageStart) {
    Role role = roles.named(name);
    if (role == null) {
      throw RequestException.invalid(messageStart + name + " doesn't exist");
    }
    return role;
  }

  private static void refuseUnless(boolean isValid, String message) {
    if (!isValid) {
      throw RequestException.invalid(message);
    }
  }

  private void require(Permission permission, Resource resource) {
    if (!client.has(permission, resource)) {
      throw RequestException.unauthorized(
          "User "
              + client.name()
              + " does not have sufficient privileges to perform the requested operation");
    }
  }

  private void protectSuperuser(Role role, String action) {
    if (roles.isSuperuser(role)) {
      requireSuperuser("Only superusers can " + action + " a role with superuser status");
    }
  }

  private void requireSuperuser(String message) {
    if (!client.isSuperuser()) {
      throw RequestException.unauthorized(message);
    }
  }
}
