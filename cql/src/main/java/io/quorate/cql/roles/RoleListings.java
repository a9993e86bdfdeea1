package io.quorate.cql.roles;

import io.quorate.cql.expression.ResultRows;
import io.quorate.cql.parser.ParsedStatement;
import io.quorate.cql.request.RequestException;
import io.quorate.cql.request.Schema;
import io.quorate.metadata.roles.Access;
import io.quorate.metadata.roles.Permission;
import io.quorate.metadata.roles.Resource;
import io.quorate.metadata.roles.Role;
import io.quorate.metadata.roles.Roles;
import io.quorate.protocol.ColumnSpec;
import io.quorate.protocol.Response;
import io.quorate.protocol.ResultMetadata;
import io.quorate.protocol.types.TypeParser;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Executes LIST ROLES, USERS, SUPERUSERS and PERMISSIONS, with the columns of Cassandra. A role
 * sees itself and the roles that it inherits from. For other roles it needs {@code DESCRIBE}.
 */
public record RoleListings(Schema schema, Access client) {
  private static final ResultMetadata ROLES =
      columns(
          "roles",
          "role text",
          "super boolean",
          "login boolean",
          "options map<text,text>",
          "datacenters text");
  private static final ResultMetadata USERS =
      columns("users", "name text", "super boolean", "datacenters text");
  private static final ResultMetadata SUPERUSERS = columns("roles", "role text");
  private static final ResultMetadata PERMISSIONS =
      columns("permissions", "role text", "username text", "resource text", "permission text");

  private static ResultMetadata columns(String table, String... definitions) {
    return new ResultMetadata(
        Stream.of(definitions)
            .map(definition -> definition.split(" "))
            .map(words ->
                new ColumnSpec(
                    "system_auth",
                    table,
                    words[0],
                    TypeParser.parse(words[1], TypeParser.UserTypes.NONE)))
            .toList());
  }

  public Response list(ParsedStatement.RoleListing statement) {
    return switch (statement) {
      case ParsedStatement.ListRoles list ->
          ResultRows.of(
              ROLES, visible(list.of(), list.isRecursive()).stream().map(this::role), null);
      case ParsedStatement.ListUsers list ->
          ResultRows.of(
              USERS, visible(null, true).stream().filter(Role::canLogin).map(this::user), null);
      case ParsedStatement.ListSuperusers list -> superusers();
      case ParsedStatement.ListPermissions list -> permissions(list);
    };
  }

  private Roles roles() {
    return schema.metadata().roles();
  }

  private Collection<Role> visible(@Nullable String of, boolean isRecursive) {
    if (of == null && maySee(null)) {
      return roles().all();
    }
    String name = of == null ? client.name() : of;
    if (!maySee(name)) {
      throw RequestException.unauthorized(
          "You are not authorized to view roles granted to " + name + " ");
    }
    Role role = existing(name);
    return roles().held(role).values().stream()
        .filter(each ->
            isRecursive || each.name().equals(name) || role.memberOf().contains(each.name()))
        .toList();
  }

  /**
   * @param role null for all roles
   */
  private boolean maySee(@Nullable String role) {
    return role == null
        ? client.has(Permission.DESCRIBE, Resource.ALL_ROLES)
        : client.holds(role) || client.has(Permission.DESCRIBE, Resource.role(role));
  }

  private Role existing(String name) {
    Role role = roles().named(name);
    if (role == null) {
      throw RequestException.invalid(Resource.role(name) + " doesn't exist");
    }
    return role;
  }

  private List<Object> role(Role role) {
    return List.of(
        role.name(),
        role.isSuperuser(),
        role.canLogin(),
        RoleSettings.options(role.limits()),
        datacenters(role));
  }

  private List<Object> user(Role role) {
    return List.of(role.name(), roles().isSuperuser(role), datacenters(role));
  }

  private static String datacenters(Role role) {
    List<String> names = role.limits().datacenters();
    if (!role.canLogin()) {
      return "n/a";
    }
    return names.isEmpty() ? "ALL" : String.join(", ", names);
  }

  /** Lists the superusers, and the roles that inherit from one. */
  private Response superusers() {
    if (!maySee(null)) {
      throw RequestException.unauthorized("You are not authorized to view superuser details");
    }
    Stream<Role> found = roles().all().stream().filter(roles()::isSuperuser);
    return ResultRows.of(SUPERUSERS, found.map(role -> List.of(role.name())), null);
  }

  private Response permissions(ParsedStatement.ListPermissions list) {
    String of = list.of();
    if (!maySee(of)) {
      throw RequestException.unauthorized(
          "You are not authorized to view " + (of == null ? "everyone" : of) + "'s permissions");
    }
    List<Resource> wanted = list.resource() == null ? List.of() : levels(list.resource(), list);
    List<List<Object>> rows = new ArrayList<>();
    for (Role role : of == null ? roles().all() : roles().held(existing(of)).values()) {
      for (Map.Entry<Resource, Set<Permission>> granted : role.permissions().entrySet()) {
        Resource resource = granted.getKey();
        for (Permission permission : granted.getValue()) {
          if (list.permissions().contains(permission)
              && (wanted.isEmpty() || wanted.contains(resource))) {
            rows.add(List.of(role.name(), role.name(), resource.toString(), permission.name()));
          }
        }
      }
    }
    return rows.isEmpty()
        ? Response.VoidResult.INSTANCE
        : ResultRows.of(PERMISSIONS, rows.stream(), null);
  }

  /** Returns a resource, and without NORECURSIVE also the resources above it. */
  private List<Resource> levels(Resource named, ParsedStatement.ListPermissions list) {
    Resource resource = schema.qualified(named);
    if (!schema.has(resource)) {
      throw RequestException.invalid(resource + " doesn't exist");
    }
    List<Resource> levels = new ArrayList<>();
    for (Resource level = resource; level != null; level = level.parent()) {
      levels.add(level);
    }
    return list.isRecursive() ? levels : List.of(resource);
  }
}
