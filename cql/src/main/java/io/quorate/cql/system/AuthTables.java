package io.quorate.cql.system;

import io.quorate.coordinator.request.ClusterView;
import io.quorate.metadata.roles.Cidr;
import io.quorate.metadata.roles.Permission;
import io.quorate.metadata.roles.Role;
import java.util.Collection;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** The tables of system_auth, which show the roles in the layout of Cassandra 5.0. */
record AuthTables(ClusterView cluster) {
  List<VirtualTable> all() {
    return List.of(
        table(
            "roles",
            "role text PK, can_login boolean, is_superuser boolean, member_of set<text>,"
                + " salted_hash text",
            AuthTables::role),
        table(
            "role_members",
            "role text PK, member text CK",
            (role, rows) ->
                role.memberOf()
                    .forEach(group -> rows.begin().set("role", group).set("member", role.name()))),
        table(
            "role_permissions",
            "role text PK, resource text CK, permissions set<text>",
            AuthTables::permissions),
        table(
            "resource_role_permissons_index", // Cassandra's spelling
            "resource text PK, role text CK",
            (role, rows) ->
                role.permissions()
                    .keySet()
                    .forEach(on -> begin(role, rows).set("resource", on.path()))),
        table(
            "network_permissions",
            "role text PK, dcs frozen<set<text>>",
            (role, rows) -> // Cassandra has the path of the role in this table
            limit("roles/" + role.name(), rows, "dcs", role.limits().datacenters())),
        table(
            "cidr_permissions",
            "role text PK, cidr_groups frozen<set<text>>",
            (role, rows) ->
                limit(
                    role.name(),
                    rows,
                    "cidr_groups",
                    role.limits().networks().stream().map(Cidr::toString).toList())),
        table(
            "identity_to_role",
            "identity text PK, role text",
            (role, rows) ->
                role.credentials()
                    .identities()
                    .forEach(identity -> begin(role, rows).set("identity", identity))));
  }

  private VirtualTable table(String name, String columns, BiConsumer<Role, VirtualTable.Rows> add) {
    return VirtualTable.of(
        SystemTables.AUTH,
        name,
        columns,
        rows -> cluster.metadata().roles().all().forEach(role -> add.accept(role, rows)));
  }

  private static VirtualTable.Row begin(Role role, VirtualTable.Rows rows) {
    return rows.begin().set("role", role.name());
  }

  private static void role(Role role, VirtualTable.Rows rows) {
    String hash = role.credentials().passwordHash();
    begin(role, rows)
        .set("can_login", role.canLogin())
        .set("is_superuser", role.isSuperuser())
        .set("member_of", set(role.memberOf()))
        .set("salted_hash", hash.isEmpty() ? null : hash);
  }

  private static void permissions(Role role, VirtualTable.Rows rows) {
    role.permissions()
        .forEach((resource, granted) ->
            begin(role, rows)
                .set("resource", resource.path())
                .set("permissions", set(granted.stream().map(Permission::name).toList())));
  }

  private static void limit(
      String role, VirtualTable.Rows rows, String column, List<String> names) {
    if (!names.isEmpty()) {
      rows.begin().set("role", role).set(column, set(names));
    }
  }

  private static @Nullable SortedSet<String> set(Collection<String> names) {
    return names.isEmpty() ? null : new TreeSet<>(names);
  }
}
