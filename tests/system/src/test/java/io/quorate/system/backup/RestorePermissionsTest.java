package io.quorate.system.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.Row;
import io.quorate.client.Session;
import io.quorate.system.Clients;
import io.quorate.system.InProcessNode;
import io.quorate.system.Subnet;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * If this breaks, an operator can change the schema, read rows or get roles by a restore, without
 * the permissions.
 */
@Tag("soak")
class RestorePermissionsTest {
  private static final String ADDRESS = Subnet.reserve().address(1);

  @Test
  void aRestoreNeedsThePermissionsOfItsSchemaChanges(@TempDir Path directory) throws Exception {
    Path password = Files.writeString(directory.resolve("password"), "the secret of admin");
    String settings = "allow_anonymous: false\nsuperuser_password_file: " + password + "\n";
    try (InProcessNode node = new InProcessNode(directory, ADDRESS, settings).awaitReady();
        Session admin =
            Clients.builder()
                .contactPoint(ADDRESS)
                .credentials("admin", "the secret of admin")
                .build()) {
      admin.execute("CREATE KEYSPACE ks WITH replication = {'class': 'NetworkTopologyStrategy'}");
      admin.execute("CREATE TABLE ks.t (k int PRIMARY KEY, v text)");
      admin.execute("CREATE TABLE ks.u (k int PRIMARY KEY)");
      admin.execute("CREATE ROLE anna WITH LOGIN = true AND PASSWORD = 'the secret of anna'");
      admin.execute("GRANT SELECT ON ks.u TO anna");
      admin.execute("CREATE ROLE olga WITH LOGIN = true AND PASSWORD = 'the secret of olga'");
      admin.execute("GRANT ALL PERMISSIONS ON ALL NODES TO olga");
      String[] restore = {"-u", "olga", "-pw", "the secret of olga", "restore", "one"};
      node.tool(0, "-u", "olga", "-pw", "the secret of olga", "backup", "one");
      admin.execute("ALTER TABLE ks.t DROP v");
      admin.execute("DROP TABLE ks.u");

      assertThat(node.tool(1, restore)).contains("no rows were restored", "no SELECT permission");
      admin.execute("CREATE KEYSPACE hers WITH replication = {'class': 'NetworkTopologyStrategy'}");
      admin.execute("GRANT ALL PERMISSIONS ON KEYSPACE hers TO olga");
      assertThat(node.tool(1, with(restore, "ks.t", "--as", "hers.t")))
          .contains("no SELECT permission");
      admin.execute("GRANT SELECT ON ALL KEYSPACES TO olga");
      assertThat(node.tool(1, restore)).contains("no rows were restored", "no CREATE permission");
      admin.execute("GRANT CREATE ON KEYSPACE ks TO olga");
      assertThat(node.tool(1, restore)).contains("no rows were restored", "no ALTER permission");
      admin.execute("GRANT ALTER ON ks.t TO olga");
      node.tool(0, restore);

      assertThat(admin.execute("LIST DROP ON ks.u OF olga").rows()).as("as its creator").hasSize(1);
      assertThat(node.tool(1, with(restore, "--replace"))).contains("no MODIFY permission");
      assertThat(node.tool(1, with(restore, "--roles"))).contains("only a superuser");
      admin.execute("CREATE TABLE ks.other (k int PRIMARY KEY, v text)");
      assertThat(node.tool(1, with(restore, "ks.t", "--as", "other", "--merge")))
          .contains("no MODIFY permission");
      String[] future = {"restore", "--to", "2999-01-01T00:00:00Z", "--replace", "--partial"};
      assertThat(node.tool(1, with(Arrays.copyOf(restore, 4), future)))
          .contains("is in the future");

      // Roles come back only on request, and the operator's own role stays.
      String[] asAdmin = {"-u", "admin", "-pw", "the new secret", "restore", "one"};
      admin.execute("ALTER ROLE admin WITH PASSWORD = 'the new secret'");
      assertThat(node.tool(0, with(asAdmin, "ks.u", "--roles")))
          .contains("permissions of admin, anna");
      assertThat(admin.execute("LIST SELECT ON ks.u OF anna").rows()).hasSize(1);
      admin.execute("DROP ROLE anna");
      assertThat(node.tool(0, asAdmin)).contains("--roles brings them back");
      assertThat(admin.execute("LIST ROLES").rows()).hasSize(2);
      assertThat(node.tool(1, with(asAdmin, "--roles"))).contains("role anna would see the rows");
      assertThat(node.tool(0, with(asAdmin, "--roles", "--yes")))
          .contains("role admin stays as it is");
      assertThat(admin.execute("LIST SELECT ON ks.u OF anna").rows()).hasSize(1);
      node.tool(0, "-u", "admin", "-pw", "the new secret", "status");

      // A role that only watches the nodes learns nothing about other roles.
      admin.execute("GRANT SELECT ON ALL NODES TO anna");
      String[] asAnna = {"-u", "anna", "-pw", "the secret of anna", "restore"};
      assertThat(node.tool(0, with(asAnna, "--status"))).contains("one").doesNotContain("role ");
      assertThat(node.tool(1, with(asAnna, "--cancel"))).contains("no MODIFY permission");
      assertThat(node.tool(0, with(Arrays.copyOf(restore, 5), "--status")))
          .contains("role admin stays as it is");
    }
  }

  @Test
  void aRestoreKeepsAMaskThatIsNewerThanTheBackup(@TempDir Path directory) throws Exception {
    Path password = Files.writeString(directory.resolve("password"), "the secret of admin");
    String settings = "allow_anonymous: false\nsuperuser_password_file: " + password + "\n";
    String[] tool = {"-u", "admin", "-pw", "the secret of admin"};
    try (InProcessNode node = new InProcessNode(directory, ADDRESS, settings).awaitReady();
        Session admin =
            Clients.builder().contactPoint(ADDRESS).credentials("admin", tool[3]).build()) {
      for (String keyspace : List.of("ks", "public")) {
        admin.execute(
            "CREATE KEYSPACE "
                + keyspace
                + " WITH replication = {'class': 'NetworkTopologyStrategy'}");
      }
      admin.execute("CREATE TABLE ks.t (k text PRIMARY KEY, card text, pin int)");
      admin.execute("INSERT INTO ks.t (k, card, pin) VALUES ('name', '4111', 1234)");
      admin.execute("CREATE ROLE anna WITH LOGIN = true AND PASSWORD = 'the secret of anna'");
      admin.execute("CREATE ROLE guest");
      admin.execute("GRANT SELECT ON ALL KEYSPACES TO anna");
      admin.execute("GRANT SELECT ON KEYSPACE public TO guest");
      node.tool(0, with(tool, "backup", "one"));
      admin.execute("ALTER TABLE ks.t RENAME k TO customer");
      admin.execute("ALTER TABLE ks.t ALTER customer MASKED WITH mask_inner(1, 0)");
      admin.execute("ALTER TABLE ks.t ALTER card MASKED WITH mask_replace('hidden')");
      admin.execute("ALTER TABLE ks.t ALTER pin MASKED WITH DEFAULT");
      admin.execute("ALTER TABLE ks.t DROP (card, pin)");
      admin.execute("ALTER TABLE ks.t ADD pin int");

      String[] copy = with(tool, "restore", "one", "ks.t", "--as", "public.copy");
      assertThat(node.tool(1, copy))
          .contains("role guest would see the rows of public.copy")
          .doesNotContain("role anna");
      assertThat(node.tool(0, with(copy, "--yes")))
          .contains("role guest can now see the rows of public.copy");
      // Her own table has no masks, and those of the source are only on dropped columns.
      admin.execute("ALTER TABLE ks.t ALTER customer DROP MASKED");
      admin.execute("CREATE TABLE public.hers (k text PRIMARY KEY, card text, pin int)");
      admin.execute("GRANT ALL PERMISSIONS ON public.hers TO anna");
      admin.execute("GRANT ALL PERMISSIONS ON ALL NODES TO anna");
      String[] asAnna = {"-u", "anna", "-pw", "the secret of anna", "restore", "one", "ks.t"};
      assertThat(node.tool(1, with(asAnna, "--as", "public.hers", "--merge")))
          .contains("no UNMASK permission");
      admin.execute("ALTER TABLE ks.t ALTER customer MASKED WITH mask_inner(1, 0)");
      assertThat(node.tool(0, with(tool, "restore", "one", "ks.t", "--merge")))
          .contains("card of ks.t, with its mask");
      try (Session anna =
          Clients.builder()
              .contactPoint(ADDRESS)
              .credentials("anna", "the secret of anna")
              .build()) {
        for (String table : List.of("ks.t", "public.copy")) {
          Row row = anna.execute("SELECT * FROM " + table).rows().getFirst();
          assertThat(Arrays.asList(row.value(0), row.value(1), row.value(2)))
              .as(table)
              .containsExactly("n***", "hidden", 0);
        }
      }
      admin.execute("DROP TABLE ks.t");
      node.tool(0, with(tool, "autosnapshot", "clear", "--all"));
      node.tool(0, with(tool, "restore", "one", "ks.t"));
      assertThat(admin.execute("DESCRIBE TABLE ks.t").rows().getFirst().value(3))
          .asString()
          .contains("k text MASKED WITH", "card text MASKED WITH");

      // The creator of a keyspace has all permissions on it, but not on an earlier namesake.
      admin.execute("DROP KEYSPACE ks");
      admin.execute("REVOKE SELECT ON ALL KEYSPACES FROM anna");
      admin.execute("CREATE KEYSPACE ks WITH replication = {'class': 'NetworkTopologyStrategy'}");
      admin.execute("GRANT ALL PERMISSIONS ON KEYSPACE ks TO anna");
      assertThat(node.tool(1, asAnna)).contains("no SELECT permission on <all keyspaces>");
      assertThat(node.tool(1, with(asAnna, "--as", "public.hers", "--merge")))
          .contains("no SELECT permission on <all keyspaces>");
    }
  }

  @Test
  void anUndoOrAnImportThatShowsMoreNeedsAConfirmation(@TempDir Path directory) throws Exception {
    Path password = Files.writeString(directory.resolve("password"), "the secret of admin");
    String settings = "allow_anonymous: false\nsuperuser_password_file: " + password + "\n";
    String[] tool = {"-u", "admin", "-pw", "the secret of admin"};
    try (InProcessNode node = new InProcessNode(directory, ADDRESS, settings).awaitReady();
        Session admin =
            Clients.builder().contactPoint(ADDRESS).credentials("admin", tool[3]).build()) {
      String create = "CREATE TABLE shop.orders (k int PRIMARY KEY, card text%s)";
      admin.execute("CREATE KEYSPACE shop WITH replication = {'class': 'NetworkTopologyStrategy'}");
      admin.execute(create.formatted(" MASKED WITH DEFAULT"));
      admin.execute("INSERT INTO shop.orders (k, card) VALUES (1, '4111')");
      admin.execute("CREATE ROLE eve");
      admin.execute("CREATE ROLE support");
      admin.execute("GRANT SELECT ON KEYSPACE shop TO support");
      node.tool(0, with(tool, "snapshot", "-t", "one", "shop"));
      node.tool(0, with(tool, "export", "one", "copies"));
      admin.execute("DROP TABLE shop.orders");
      admin.execute(create.formatted(""));
      admin.execute("GRANT SELECT ON shop.orders TO eve");

      String[] load = with(tool, "import", "copies", "one");
      String[] undo = with(tool, "autosnapshot", "restore", "shop.orders");
      String eve = "role eve would see the rows of shop.orders";
      String support = "role support would see the true values of shop.orders (card)";
      assertThat(node.tool(1, load)).contains(eve, support, "--yes");
      assertThat(node.tool(1, undo)).contains(eve, "--yes").doesNotContain(support);
      assertThat(node.tool(0, with(tool, "restore", "--status", "-o", "json"))).contains(eve);
      assertThat(admin.execute("SELECT * FROM shop.orders").rows()).isEmpty();

      node.tool(0, with(load, "--yes"));
      assertThat(admin.execute("SELECT * FROM shop.orders").rows()).hasSize(1);
      assertThat(node.tool(0, with(undo, "--yes")))
          .contains("brought back the mask of column card", "role eve can now see the rows");
    }
  }

  private static String[] with(String[] command, String... more) {
    return Stream.concat(Stream.of(command), Stream.of(more)).toArray(String[]::new);
  }
}
