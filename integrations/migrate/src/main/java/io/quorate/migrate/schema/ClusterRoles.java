package io.quorate.migrate.schema;

import io.quorate.client.ServerException;
import io.quorate.migrate.schema.Catalog.Entry;
import io.quorate.protocol.ErrorCode;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The roles of a cluster, and their permissions. Immutable. */
public final class ClusterRoles {
  public static final ClusterRoles NONE = new ClusterRoles(_ -> List.of(), "system_auth");

  private final SortedMap<String, Entry> roles = new TreeMap<>();
  private final Map<String, Set<String>> members = new HashMap<>();
  private final Map<String, List<Entry>> permissions;
  private final Map<String, List<Entry>> datacenters;
  private final Map<String, List<Entry>> networks;
  private final Map<String, List<Entry>> identities;

  /**
   * @throws MigrationRefused if the role of the session may not read the roles
   */
  public static ClusterRoles read(Catalog catalog, ClusterFacts cluster, String side) {
    try {
      // ScyllaDB has kept its roles in the keyspace system since version 6.
      boolean isInSystem =
          cluster.product() == ClusterFacts.Product.SCYLLADB
              && !catalog.table("system.roles").isEmpty();
      return new ClusterRoles(catalog, isInSystem ? "system" : "system_auth");
    } catch (ServerException refused) {
      throw new MigrationRefused(
          "cannot read the roles of %s (%s). %s, or add --no-roles"
              .formatted(
                  side,
                  refused.getMessage(),
                  refused.code() == ErrorCode.UNAUTHORIZED
                      ? "Log in as a superuser"
                      : "Start all replicas of system_auth"),
          refused);
    }
  }

  private ClusterRoles(Catalog catalog, String keyspace) {
    catalog.table(keyspace + ".roles").forEach(row -> roles.put(row.text("role"), row));
    roles.forEach((name, row) ->
        row.texts("member_of")
            .forEach(group -> members.computeIfAbsent(group, _ -> new TreeSet<>()).add(name)));
    this.permissions = byRole(catalog.table(keyspace + ".role_permissions"));
    this.datacenters = byRole(catalog.table(keyspace + ".network_permissions"));
    this.networks = byRole(catalog.table(keyspace + ".cidr_permissions"));
    this.identities = byRole(catalog.table(keyspace + ".identity_to_role"));
  }

  private static Map<String, List<Entry>> byRole(List<Entry> rows) {
    return rows.stream().collect(Collectors.groupingBy(row -> row.text("role")));
  }

  /** Returns the rows of the table {@code roles}, by name. */
  SortedMap<String, Entry> roles() {
    return Collections.unmodifiableSortedMap(roles);
  }

  /** Returns the hash of a password; empty if there is no such role, or it has no password. */
  String hash(String role) {
    Entry row = roles.get(role);
    return row == null ? "" : row.text("salted_hash");
  }

  /** Returns the roles to which a role was granted directly. */
  Set<String> members(String role) {
    return members.getOrDefault(role, Set.of());
  }

  /** Returns the permissions that were granted to a role itself, by the path of their resource. */
  SortedMap<String, Set<String>> permissions(String role) {
    SortedMap<String, Set<String>> granted = new TreeMap<>();
    for (Entry row : permissions.getOrDefault(role, List.of())) {
      granted.put(row.text("resource"), new TreeSet<>(row.texts("permissions")));
    }
    return granted;
  }

  /** Returns whether any permission was granted. Servers without an authorizer have none. */
  boolean hasPermissions() {
    return !permissions.isEmpty();
  }

  /** Returns the data centres in which a role may log in; empty for all. */
  List<String> datacenters(String role) {
    return texts(datacenters.get("roles/" + role), "dcs");
  }

  /** Returns the networks from which a role may log in; in Cassandra, the names of their groups. */
  List<String> networks(String role) {
    return texts(networks.get(role), "cidr_groups");
  }

  List<String> identities(String role) {
    return identities.getOrDefault(role, List.of()).stream()
        .map(row -> row.text("identity"))
        .toList();
  }

  private static List<String> texts(@Nullable List<Entry> rows, String column) {
    return rows == null ? List.of() : rows.getFirst().texts(column);
  }
}
