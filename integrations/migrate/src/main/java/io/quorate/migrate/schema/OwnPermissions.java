package io.quorate.migrate.schema;

import io.quorate.client.ServerException;
import io.quorate.migrate.schema.Catalog.Entry;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The rights of this program in a cluster. They are checked before anything is copied: without
 * {@code UNMASK}, a read succeeds and returns masked values.
 *
 * @param role empty if the login has no name: it is anonymous, or has a certificate
 * @param granted each permission with its resource, as in {@code SELECT <keyspace shop>}
 */
public record OwnPermissions(String role, Standing standing, Set<String> granted) {
  /** The rights in a target that does not run yet. */
  public static final OwnPermissions ALL = new OwnPermissions("", Standing.SUPERUSER, Set.of());

  /** The ways in which a server treats a client. */
  public enum Standing {
    /** Quorate without logins: the client may do everything. */
    ANONYMOUS,
    /** A server without logins or an authorizer: the client may do everything but manage roles. */
    UNCHECKED,
    SUPERUSER,
    ORDINARY,
    /** The role belongs to a certificate, and the server does not tell its name. */
    UNKNOWN
  }

  /**
   * @param user the name in the login, if it has one
   */
  public static OwnPermissions read(
      Catalog catalog, @Nullable String user, boolean hasCertificate) {
    String role = user == null ? "" : user;
    try {
      List<Entry> held =
          catalog.query("LIST ROLES" + (user == null ? "" : " OF " + CqlWords.literal(user)));
      if (user == null) {
        // An ordinary role sees only itself and its groups.
        List<Entry> logins = held.stream().filter(each -> each.isTrue("login")).toList();
        if (!hasCertificate || logins.size() != 1) {
          return with(role, hasCertificate ? Standing.UNKNOWN : Standing.ANONYMOUS);
        }
        role = logins.getFirst().text("role");
      }
      if (held.stream().anyMatch(each -> each.isTrue("super"))) {
        return with(role, Standing.SUPERUSER);
      }
      Set<String> granted =
          catalog.query("LIST ALL PERMISSIONS OF " + CqlWords.literal(role)).stream()
              .map(row -> row.text("permission") + " " + row.text("resource"))
              .collect(Collectors.toSet());
      return new OwnPermissions(role, Standing.ORDINARY, granted);
    } catch (ServerException refused) {
      String why = String.valueOf(refused.getMessage());
      if (why.contains("doesn't exist")) {
        return with("", Standing.ANONYMOUS); // the server has not asked for the login
      }
      // The first release of Quorate has no roles.
      if (why.contains("not anonymous")
          || why.contains("AllowAllAuthorizer")
          || why.contains("not supported yet")) {
        return with(role, Standing.UNCHECKED);
      }
      throw refused;
    }
  }

  private static OwnPermissions with(String role, Standing standing) {
    return new OwnPermissions(role, standing, Set.of());
  }

  boolean isAnonymous() {
    return standing == Standing.ANONYMOUS;
  }

  /** Returns true also if only the server can tell. */
  boolean isSuperuser() {
    return standing != Standing.ORDINARY && standing != Standing.UNCHECKED;
  }

  static String path(TableDefinition table) {
    return "data/" + table.keyspace() + "/" + table.name();
  }

  /** Returns a conflict for each table whose true values this role cannot read. */
  public List<Remark> toRead(List<TableDefinition> tables, String side) {
    List<Remark> conflicts = new ArrayList<>();
    for (TableDefinition table : tables) {
      require("SELECT", table, side, conflicts);
      if (table.hasMasks()) {
        require("UNMASK", table, side, conflicts);
      }
      if (table.hasMasks() && standing == Standing.UNKNOWN && side.equals("the source")) {
        conflicts.add(
            Remark.conflict(
                table.toString(),
                "it has masks, and the source does not tell whether your certificate has UNMASK. Log in with a password, or as a role that cannot list other roles"));
      }
    }
    return conflicts;
  }

  /** Returns a conflict for each table that this role cannot create or fill in the target. */
  public List<Remark> toWrite(List<TableDefinition> tables, ClusterSchema target) {
    List<Remark> conflicts = new ArrayList<>();
    for (TableDefinition table : tables) {
      // The creator of a table gets all permissions on it.
      boolean exists = target.table(table.toString()).isPresent();
      for (String permission : exists ? List.of("MODIFY", "ALTER") : List.of("CREATE")) {
        require(permission, table, "the target", conflicts);
      }
    }
    return conflicts;
  }

  private void require(
      String permission, TableDefinition table, String side, List<Remark> conflicts) {
    Stream<String> resources =
        Stream.of(
            "<all keyspaces>",
            "<keyspace " + table.keyspace() + ">",
            "<all tables in " + table.keyspace() + ">",
            "<table " + table + ">");
    if (standing == Standing.ORDINARY
        && resources.noneMatch(resource -> granted.contains(permission + " " + resource))) {
      conflicts.add(
          Remark.conflict(
              table.toString(),
              "the role %s lacks the permission %s in %s%s"
                  .formatted(
                      role,
                      permission,
                      side,
                      permission.equals("UNMASK") ? ", so it would read masked values" : "")));
    }
  }
}
