package io.quorate.migrate.schema;

import static org.assertj.core.api.Assertions.assertThat;

import at.favre.lib.crypto.bcrypt.BCrypt;
import io.quorate.migrate.schema.OwnPermissions.Standing;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** If this breaks, a migration locks a user out, or gives one user the rights of another. */
class RolePlanTest {
  private static final String HASH = hash("secret");

  private final SystemRows source = new SystemRows("east");
  private final SystemRows target = new SystemRows("main");
  private Standing standing = Standing.SUPERUSER;

  /** The system tables of a cluster with one node. */
  private static final class SystemRows implements Catalog {
    private final Map<String, List<Entry>> tables = new HashMap<>();

    SystemRows(String datacenter) {
      add("system.local", Map.of("data_center", datacenter, "tokens", List.of("1")));
      add("system_schema.keyspaces", Map.of("keyspace_name", "shop"));
      add("system_schema.keyspaces", Map.of("keyspace_name", "stays"));
    }

    void add(String table, Map<String, Object> row) {
      query("SELECT * FROM " + table).add(new Entry(row));
    }

    void role(String name, String hash, String... groups) {
      add(
          "system_auth.roles",
          Map.of(
              "role",
              name,
              "can_login",
              !hash.isEmpty(),
              "salted_hash",
              hash,
              "member_of",
              List.of(groups)));
    }

    void grant(String role, String resource, String... permissions) {
      add(
          "system_auth.role_permissions",
          Map.of("role", role, "resource", resource, "permissions", List.of(permissions)));
    }

    @Override
    public List<Entry> query(String cql) {
      return tables.computeIfAbsent(cql, _ -> new ArrayList<>());
    }
  }

  private static String hash(String password) {
    return BCrypt.withDefaults().hashToString(4, password.toCharArray());
  }

  private RolePlan plan() {
    MigratedCluster from = MigratedCluster.read(source, "the source", OwnPermissions.ALL, true);
    MigratedCluster to =
        MigratedCluster.read(
            target, "the target", new OwnPermissions("admin", standing, Set.of()), true);
    DatacenterMap datacenters =
        new DatacenterMap(from.schema().facts(), to.schema().facts(), Map.of());
    return new RolePlan(from, to, new ChosenTables(List.of("shop")), List.of(), datacenters);
  }

  private List<String> statements() {
    return plan().statements().stream().map(TargetStatement::cql).toList();
  }

  private void assertRemark(Remark.Kind kind, String subject, String text) {
    assertThat(plan().remarks())
        .anyMatch(each ->
            each.kind() == kind && each.subject().equals(subject) && each.text().contains(text));
  }

  @Test
  void rolesAreCreatedBeforeTheirRightsOnTheChosenKeyspaces() {
    source.role("o'neil", HASH, "staff");
    source.role("staff", "");
    source.grant("staff", "data/shop", "SELECT", "MODIFY");
    source.grant("staff", "data/stays", "SELECT");
    assertThat(statements())
        .containsExactly(
            "CREATE ROLE 'o''neil' WITH LOGIN = true AND SUPERUSER = false AND HASHED PASSWORD = '"
                + HASH
                + "'",
            "CREATE ROLE 'staff' WITH LOGIN = false AND SUPERUSER = false",
            "GRANT 'staff' TO 'o''neil'",
            "GRANT MODIFY, SELECT ON KEYSPACE shop TO 'staff'");
  }

  @Test
  void aSecondRunAddsOnlyTheMissingRights() {
    source.role("anna", HASH);
    source.grant("anna", "data/shop", "SELECT", "MODIFY");
    target.role("anna", HASH);
    target.grant("anna", "data/shop", "SELECT", "DROP");
    assertThat(statements()).containsExactly("GRANT MODIFY ON KEYSPACE shop TO 'anna'");
    assertRemark(Remark.Kind.DIFFERS, "anna", "more rights in the target");
  }

  @Test
  void aLoginThatTheSourceHasLimitedSinceIsNamed() {
    for (SystemRows cluster : List.of(source, target)) {
      cluster.role("anna", HASH);
      cluster.role("ben", HASH);
      cluster.role("cleo", HASH);
    }
    source.add("system_auth.cidr_permissions", Map.of("role", "anna", "cidr_groups", List.of("a")));
    target.add("system_auth.identity_to_role", Map.of("role", "ben", "identity", "spiffe://old"));
    assertThat(plan().remarks())
        .filteredOn(remark -> remark.kind() == Remark.Kind.DIFFERS)
        .map(Remark::subject)
        .containsExactly("anna", "ben");
  }

  @Test
  void aNamesakeWithAnotherPasswordGetsNoRights() {
    source.role("anna", HASH);
    source.grant("anna", "data", "SELECT");
    target.role("anna", hash("other"));
    assertThat(statements()).isEmpty();
    assertRemark(Remark.Kind.CANNOT_MOVE, "anna", "another password");
  }

  @Test
  void aGroupWithOtherMembersGetsNoRights() {
    source.role("staff", "");
    source.grant("staff", "data", "SELECT");
    target.role("staff", "");
    assertThat(statements()).containsExactly("GRANT SELECT ON ALL KEYSPACES TO 'staff'");
    target.role("eve", HASH, "staff");
    assertThat(statements()).isEmpty();
    assertRemark(Remark.Kind.CANNOT_MOVE, "staff", "other members");
  }

  @Test
  void aGroupWithMoreRightsGetsNoMembers() {
    source.role("anna", HASH, "staff");
    source.role("staff", "");
    target.role("staff", "");
    target.grant("staff", "data", "DROP");
    assertThat(statements()).singleElement().asString().startsWith("CREATE ROLE 'anna'");
    assertRemark(Remark.Kind.CANNOT_MOVE, "anna", "more rights in the target");
  }

  @Test
  void theDefaultLoginAndTheRoleOfTheCommandDoNotMove() {
    source.role("cassandra", hash("cassandra"));
    source.role("admin", HASH);
    assertThat(statements()).isEmpty();
    assertRemark(Remark.Kind.CONVERTED, "cassandra", "everybody knows its password");
    assertRemark(Remark.Kind.NOTE, "admin", "stays as it is");
  }

  @Test
  void aHashThatIsNotBcryptIsLeftOut() {
    source.role("anna", "$6$salt$hash");
    assertThat(statements())
        .containsExactly("CREATE ROLE 'anna' WITH LOGIN = true AND SUPERUSER = false");
    assertRemark(Remark.Kind.CANNOT_MOVE, "anna", "sha512-crypt");
  }

  @Test
  void aRoleMovesOnlyWithItsLimits() {
    source.role("anna", HASH);
    source.role("ben", HASH);
    source.add(
        "system_auth.network_permissions", Map.of("role", "roles/anna", "dcs", List.of("east")));
    source.add(
        "system_auth.network_permissions", Map.of("role", "roles/ben", "dcs", List.of("west")));
    assertThat(statements())
        .singleElement()
        .asString()
        .contains("'anna'", "ACCESS TO DATACENTERS {'main'}");
    assertRemark(Remark.Kind.CANNOT_MOVE, "ben", "data centres that do not move");
  }

  @Test
  void onlyASuperuserMovesRoles() {
    source.role("anna", HASH);
    standing = Standing.ORDINARY;
    assertRemark(Remark.Kind.CONFLICT, "the target", "only a superuser");
  }
}
