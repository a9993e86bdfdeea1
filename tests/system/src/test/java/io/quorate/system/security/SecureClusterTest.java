package io.quorate.system.security;

import static io.quorate.system.Clients.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.admin.api.NodeAnswers;
import io.quorate.client.Session;
import io.quorate.system.Clients;
import io.quorate.system.Subnet;
import io.quorate.system.TestLauncher;
import io.quorate.tools.cli.AdminClient;
import io.quorate.tools.cli.ClientCredentials;
import io.quorate.tools.cli.LocalLogin;
import io.quorate.tools.cluster.LocalCluster;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** If this breaks, our own tools cannot start or use a cluster with passwords and TLS. */
@Tag("soak")
class SecureClusterTest {
  private static final Subnet SUBNET = Subnet.reserve();
  private static final String FIRST = SUBNET.address(1);

  @TempDir Path directory;

  @AfterEach
  void stop() {
    LocalCluster cluster = new LocalCluster(directory, "", new PrintWriter(new StringWriter()));
    cluster.kill(cluster.nodes());
    TestLauncher.uninstall();
  }

  /** Runs a command as the owner of the cluster's directory. */
  private String asOwner(int exitCode, String command, String... arguments) {
    Stream<String> first = Stream.of(command, "--dir", directory.toString());
    return run(exitCode, Stream.concat(first, Stream.of(arguments)).toArray(String[]::new));
  }

  @Test
  void theToolsWorkWithASecuredCluster() throws Exception {
    TestLauncher.install(directory);
    assertThat(asOwner(0, "up", "--secure", "--nodes", "1", "--address", FIRST))
        .contains("https://" + FIRST, "login: admin, with the password in");
    Path password = directory.resolve("password");
    assertThat(Files.getPosixFilePermissions(password))
        .isEqualTo(PosixFilePermissions.fromString("rw-------"));
    asOwner(0, "up", "--nodes", "2");
    assertThat(asOwner(0, "nodetool", "-h", SUBNET.address(2), "info"))
        .containsPattern("TLS between nodes +required; all connections use it");

    // These commands call all nodes, and the last one also uses CQL.
    asOwner(
        0,
        "shell",
        "-e",
        "CREATE KEYSPACE k WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 2}; CREATE TABLE k.t (id int PRIMARY KEY); INSERT INTO k.t (id) VALUES (7)");
    assertThat(asOwner(0, "nodetool", "status")).doesNotContain("TLS", "login");
    asOwner(0, "nodetool", "backup", "b");
    asOwner(0, "shell", "-e", "DROP TABLE k.t");
    asOwner(0, "nodetool", "restore", "b");
    assertThat(asOwner(0, "shell", "-e", "SELECT * FROM k.t")).contains("7");
    try (Stream<Path> all = Files.walk(directory)) {
      List<Path> stored =
          all.filter(path -> path.toString().matches(".*/(data|backups|audit)(/.*)?")).toList();
      assertThat(stored).anyMatch(path -> path.toString().endsWith(".sst"));
      assertThat(stored)
          .filteredOn(path -> Files.isDirectory(path) || path.toString().endsWith(".sst"))
          .allSatisfy(path ->
              assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(path)))
                  .as("%s", path)
                  .endsWith("------"));
    }

    String ca = directory.resolve("certificates/ca.crt").toString();
    assertThat(run(1, "shell", FIRST, "-e", "SHOW HOST")).contains("requires TLS");
    logInAsOtherRoles(ca);

    // The password in the directory is no longer the right one.
    asOwner(0, "shell", "-e", "ALTER ROLE admin WITH PASSWORD = 'another password'");
    asOwner(0, "down", "--node", "2");
    assertThat(asOwner(0, "up")).contains("healthy");
  }

  private void logInAsOtherRoles(String ca) {
    String token =
        asOwner(
                0,
                "shell",
                "--format",
                "csv",
                "-e",
                """
                CREATE ROLE anna WITH PASSWORD = 'it''s; a -- pässword' AND LOGIN = true;
                GRANT SELECT ON ALL NODES TO anna;
                ADD IDENTITY 'shop' TO ROLE anna;
                ALTER ROLE anna WITH GENERATED TOKEN;
                """)
            .lines()
            .toList()
            .getLast();
    String password = "it's; a -- pässword";
    assertThat(run(1, "shell", FIRST, "--ca", ca, "-e", "SHOW HOST")).contains("requires a login");
    assertThat(run(1, "shell", FIRST, "--ca", ca, "-u", "anna", "-p", "wrong", "-e", "SHOW HOST"))
        .contains("password are incorrect")
        .hasLineCount(1);
    assertThat(asOwner(1, "shell", "-e", "LOGIN anna 'it''s; a -- pässword'; SELECT * FROM k.t"))
        .contains("unauthorized", "anna");
    assertThat(asOwner(1, "shell", "-e", "ALTER ROLE anna WITH PASSWORD 'secret'"))
        .contains("syntax error", "'******'")
        .doesNotContain("secret");
    try (Session compressed =
        Clients.builder()
            .contactPoint(FIRST)
            .tls(Path.of(ca))
            .credentials("anna", password)
            .compression()
            .build()) {
      assertThat(compressed.execute("LIST ROLES OF anna").rows()).hasSize(1);
    }

    assertThat(run(1, "nodetool", "-h", FIRST, "--ca", ca, "info")).contains("needs a login");
    run(0, "nodetool", "-h", FIRST, "--ca", ca, "-u", "anna", "-pw", password, "info");
    assertThat(asOwner(1, "nodetool", "flush", "-u", "anna", "-pw", password)).contains("MODIFY");
    ClientCredentials byToken =
        new ClientCredentials(
            null, "", token, new LocalLogin(null, Path.of(ca)).credentials().tls());
    assertThat(new AdminClient(FIRST, 7080, 30_000, byToken).send(NodeAnswers.INFO).state())
        .isEqualTo("NORMAL");

    Path certificates = directory.resolve("certificates");
    run(0, "certificates", "--dir", certificates.toString(), "--client", "shop");
    String certificate = "--certificate=" + certificates.resolve("client-shop.crt");
    String key = "--key=" + certificates.resolve("client-shop.key");
    assertThat(asOwner(1, "nodetool", "flush", certificate, key)).contains("anna", "MODIFY");
    assertThat(asOwner(1, "shell", certificate, key, "-e", "SELECT * FROM k.t"))
        .contains("unauthorized", "anna");
  }
}
