package io.quorate.migrate.schema;

import at.favre.lib.crypto.bcrypt.BCrypt;
import io.quorate.migrate.schema.Catalog.Entry;
import io.quorate.protocol.types.Identifiers;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The statements that give the target the roles of the source. They run after those of the schema.
 *
 * <p>A role of the target is never altered. If it differs from the source's role of the same name,
 * it may belong to somebody else. Then it gets no permissions and no members, which could give one
 * person the rights of another. Only an equal hash shows that two roles are the same. Other roles,
 * such as groups, are compared by their rights and members. Immutable.
 */
public final class RolePlan {
  private static final String DEFAULT_ROLE = "cassandra";

  /** Quorate refuses a higher cost. */
  private static final Pattern BCRYPT =
      Pattern.compile("\\$2[abxy]\\$(0[4-9]|1[0-4])\\$[./A-Za-z0-9]{53}");

  private final MigratedCluster source;
  private final MigratedCluster target;
  private final DatacenterMap datacenters;

  /** The paths of the keyspaces and tables that move. */
  private final Set<String> resources = new HashSet<>();

  private final Set<String> moved = new TreeSet<>();
  private final List<TargetStatement> statements = new ArrayList<>();
  private final List<Remark> remarks = new ArrayList<>();

  /**
   * @param tables the tables that move
   */
  public RolePlan(
      MigratedCluster source,
      MigratedCluster target,
      ChosenTables chosen,
      List<TableDefinition> tables,
      DatacenterMap datacenters) {
    this.source = source;
    this.target = target;
    this.datacenters = datacenters;
    for (Entry keyspace : source.schema().rows("keyspaces")) {
      if (chosen.hasPartOf(keyspace.keyspace())) {
        resources.addAll(
            List.of("data/" + keyspace.keyspace(), "data/" + keyspace.keyspace() + "/*"));
      }
    }
    tables.forEach(table -> resources.add(OwnPermissions.path(table)));
    // In Cassandra, a write to a table also needs MODIFY on its views.
    for (Entry view : source.schema().rows("views")) {
      String keyspace = "data/" + view.keyspace() + "/";
      if (resources.contains(keyspace + view.text("base_table_name"))) {
        resources.add(keyspace + view.text("view_name"));
      }
    }

    source.roles().roles().forEach(this::role);
    for (String name : moved) {
      memberships(name);
      permissions(name);
      identities(name);
    }
    checkLogins();
  }

  public List<TargetStatement> statements() {
    return List.copyOf(statements);
  }

  public List<Remark> remarks() {
    return List.copyOf(remarks);
  }

  /** Returns the number of roles that can move. The target may have them already. */
  public int count() {
    return moved.size();
  }

  private void role(String name, Entry role) {
    String hash = role.text("salted_hash");
    Entry old = target.roles().roles().get(name);
    if (name.equals(target.own().role())) {
      remarks.add(
          Remark.note(name, "the role runs this command in the target, and stays as it is"));
    } else if (name.equals(DEFAULT_ROLE) && isDefaultPassword(hash)) {
      remarks.add(
          Remark.converted(name, "the role is left out, because everybody knows its password"));
    } else if (old == null) {
      create(name, role);
    } else if (role.isTrue("can_login") == old.isTrue("can_login")
        && role.isTrue("is_superuser") == old.isTrue("is_superuser")
        && (hash.equals(old.text("salted_hash")) || !isUsable(hash))) {
      moved.add(name);
      if (hasOtherLogins(name)) {
        remarks.add(
            Remark.differs(
                name,
                "the role can log in to the target in more ways, or from other places. Alter it there"));
      }
    } else {
      remarks.add(
          Remark.cannotMove(
              name,
              "the target has a role of this name with another password or status. Drop it there to move it"));
    }
  }

  private boolean hasOtherLogins(String name) {
    ClusterRoles from = source.roles();
    ClusterRoles to = target.roles();
    boolean namesNetworksAlike =
        source.schema().facts().isQuorate() == target.schema().facts().isQuorate();
    return (from.hash(name).isEmpty() && !to.hash(name).isEmpty())
        || !from.identities(name).containsAll(to.identities(name))
        || !Set.copyOf(to.datacenters(name)).equals(allowedDatacenters(name))
        || (namesNetworksAlike
            ? !Set.copyOf(to.networks(name)).equals(Set.copyOf(from.networks(name)))
            : to.networks(name).isEmpty() != from.networks(name).isEmpty());
  }

  /** Returns the names in the target; empty if the role may use all, or none that moves. */
  private Set<String> allowedDatacenters(String name) {
    return source.roles().datacenters(name).stream()
        .map(datacenters::name)
        .filter(datacenters::exists)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private static boolean isUsable(String hash) {
    return BCRYPT.matcher(hash).matches();
  }

  private static boolean isDefaultPassword(String hash) {
    return !isUsable(hash) || BCrypt.verifyer().verify(DEFAULT_ROLE.toCharArray(), hash).verified;
  }

  private void create(String name, Entry role) {
    StringBuilder cql =
        new StringBuilder(
            "CREATE ROLE %s WITH LOGIN = %s AND SUPERUSER = %s"
                .formatted(
                    CqlWords.literal(name), role.isTrue("can_login"), role.isTrue("is_superuser")));

    // A role does not move without its limits, since it could then log in from anywhere.
    if (!source.roles().datacenters(name).isEmpty()) {
      Set<String> names = allowedDatacenters(name);
      if (names.isEmpty()) {
        remarks.add(
            Remark.cannotMove(name, "the role is limited to data centres that do not move"));
        return;
      }
      cql.append(" AND ACCESS TO DATACENTERS ").append(CqlWords.literal(names));
    }
    Set<String> networks = new TreeSet<>(source.roles().networks(name));
    if (!networks.isEmpty()) {
      if (source.schema().facts().isQuorate() != target.schema().facts().isQuorate()) {
        remarks.add(
            Remark.cannotMove(
                name,
                "ACCESS FROM CIDRS names groups in Cassandra, and networks in Quorate. Create the role by hand"));
        return;
      }
      cql.append(" AND ACCESS FROM CIDRS ").append(CqlWords.literal(networks));
    }

    String hash = role.text("salted_hash");
    if (isUsable(hash)) {
      cql.append(" AND HASHED PASSWORD = ").append(CqlWords.literal(hash));
    }
    moved.add(name);
    add(name, cql.toString());
  }

  private void memberships(String name) {
    Entry role = Objects.requireNonNull(source.roles().roles().get(name));
    Entry old = target.roles().roles().get(name);
    String hash = role.text("salted_hash");
    if (!hash.isEmpty() && !isUsable(hash) && (old == null || old.text("salted_hash").isEmpty())) {
      remarks.add(
          Remark.cannotMove(
              name,
              "the role moves without its password, whose hash is %s. Set one with ALTER ROLE"
                  .formatted(
                      hash.startsWith("$6$")
                          ? "sha512-crypt and not bcrypt"
                          : "not bcrypt with a cost of at most 14")));
    }

    List<String> has = old == null ? List.of() : old.texts("member_of");
    for (String group : role.texts("member_of")) {
      if (has.contains(group)) {
        continue;
      }
      String refusal = "the role does not become a member of " + group;
      if (!moved.contains(group)) {
        remarks.add(Remark.cannotMove(name, refusal + ", which is not moved"));
      } else if (hasOtherRights(group)) {
        remarks.add(Remark.cannotMove(name, refusal + ", which has more rights in the target"));
      } else {
        grant(name, CqlWords.literal(group));
      }
    }
    if (!role.texts("member_of").containsAll(has)) {
      hasMore(name);
    }
  }

  private void permissions(String name) {
    Map<String, Set<String>> wanted = source.roles().permissions(name);
    Map<String, Set<String>> has = target.roles().permissions(name);
    wanted.forEach((path, permissions) -> {
      Set<String> missing = new TreeSet<>(permissions);
      missing.removeAll(has.getOrDefault(path, Set.of()));
      if (!missing.isEmpty()) {
        String list = String.join(", ", missing);
        resource(name, path).ifPresent(on -> grant(name, list + " ON " + on));
      }
    });
    has.forEach((path, permissions) -> {
      if ((moves(path) || !path.startsWith("data/"))
          && !wanted.getOrDefault(path, Set.of()).containsAll(permissions)) {
        hasMore(name);
      }
    });
  }

  private void grant(String name, String right) {
    if (hasOtherUsers(name)) {
      remarks.add(
          Remark.cannotMove(
              name,
              "the role gets no new rights, because it has another password or other members in the target. Grant them by hand"));
    } else {
      add(name, "GRANT " + right + " TO " + CqlWords.literal(name));
    }
  }

  /** Returns whether the users of a role would get rights that it has only in the target. */
  private boolean hasOtherRights(String name) {
    Entry role = source.roles().roles().get(name);
    Entry old = target.roles().roles().get(name);
    if (old == null || hasSameHash(name)) {
      return false;
    }
    Map<String, Set<String>> wanted = source.roles().permissions(name);
    return role == null
        || (old.isTrue("is_superuser") && !role.isTrue("is_superuser"))
        || target.roles().permissions(name).entrySet().stream()
            .anyMatch(
                has -> !wanted.getOrDefault(has.getKey(), Set.of()).containsAll(has.getValue()))
        || old.texts("member_of").stream()
            .anyMatch(group -> !role.texts("member_of").contains(group) || hasOtherRights(group));
  }

  /** Returns whether somebody can use a role of the target who cannot use it in the source. */
  private boolean hasOtherUsers(String name) {
    Entry old = target.roles().roles().get(name);
    if (old == null || hasSameHash(name)) {
      return false;
    }
    return !target.roles().hash(name).isEmpty()
        || !source.roles().identities(name).containsAll(target.roles().identities(name))
        || target.roles().members(name).stream()
            .anyMatch(
                member -> !source.roles().members(name).contains(member) || hasOtherUsers(member));
  }

  private boolean hasSameHash(String name) {
    String hash = source.roles().hash(name);
    return !hash.isEmpty() && hash.equals(target.roles().hash(name));
  }

  private void hasMore(String name) {
    remarks.add(Remark.differs(name, "the role has more rights in the target. Revoke them there"));
  }

  /** Returns a path of {@code system_auth} as CQL; empty if the resource does not move. */
  private Optional<String> resource(String role, String path) {
    String kind = path.replaceFirst("(?s)/.*", "");
    String rest = path.substring(Math.min(path.length(), kind.length() + 1));
    if (kind.equals("data")) {
      return data(path, rest);
    }
    if (kind.equals("roles")) {
      return rest.isEmpty()
          ? Optional.of("ALL ROLES")
          : Optional.of(rest).filter(moved::contains).map(name -> "ROLE " + CqlWords.literal(name));
    }
    if (kind.equals("nodes") && target.schema().facts().isQuorate()) {
      return Optional.of("ALL NODES");
    }
    if (!target.roles().roles().containsKey(role)) {
      remarks.add(Remark.converted(role, "permissions on " + kind + " are left out"));
    }
    return Optional.empty();
  }

  private Optional<String> data(String path, String rest) {
    if (rest.isEmpty()) {
      return Optional.of("ALL KEYSPACES");
    }
    String[] names = rest.split("/", 2);
    if (!moves(path)) {
      return Optional.empty();
    }
    String keyspace = "KEYSPACE " + Identifiers.quoteIfNeeded(names[0]);
    return Optional.of(
        names.length == 1
            ? keyspace
            : names[1].equals("*")
                ? "ALL TABLES IN " + keyspace
                : "TABLE " + CqlWords.name(names[0], names[1]));
  }

  /** All roles can read most of the system. The rest of it differs between the servers. */
  private boolean moves(String path) {
    return resources.contains(path) || path.matches("data/system_(auth|traces)");
  }

  private void identities(String name) {
    for (String identity : source.roles().identities(name)) {
      if (target.roles().identities(name).contains(identity)) {
        continue;
      }
      if (hasOtherRights(name)) {
        remarks.add(
            Remark.cannotMove(
                name, "the role gets no identity, because it has more rights in the target"));
      } else {
        add(
            name,
            "ADD IDENTITY " + CqlWords.literal(identity) + " TO ROLE " + CqlWords.literal(name));
      }
    }
  }

  private void checkLogins() {
    if (!statements.isEmpty() && !target.own().isSuperuser()) {
      remarks.add(
          Remark.conflict(
              "the target",
              "only a superuser can create the roles. Log in as one, or add --no-roles"));
    }
    if (!moved.isEmpty() && target.own().isAnonymous()) {
      remarks.add(
          Remark.note(
              "the target", "it allows anonymous clients, so its roles protect nothing yet"));
    }
    boolean hasOrdinaryRoles =
        source.roles().roles().values().stream().anyMatch(role -> !role.isTrue("is_superuser"));
    if (hasOrdinaryRoles && !source.roles().hasPermissions()) {
      remarks.add(
          Remark.note(
              "the source",
              "it has no grants. If it checks no permissions, grant them in the target, which does"));
    }
  }

  private void add(String subject, String cql) {
    statements.add(TargetStatement.of(subject, cql));
  }
}
