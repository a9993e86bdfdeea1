package io.quorate.tools.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.tools.Quorate;
import io.quorate.tools.drill.TestLauncher;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** If this breaks, our own tools cannot start or use a cluster with passwords and TLS. */
class SecureClusterTest {
  private static final String FIRST = "127.0.182.1";

  @TempDir Path directory;

  @AfterEach
  void stop() {
    LocalCluster cluster = new LocalCluster(directory, "", new PrintWriter(new StringWriter()));
    cluster.kill(cluster.nodes());
    TestLauncher.uninstall();
  }

  /** Runs a command, and returns its output. */
  private static String run(int exitCode, String... arguments) {
    StringWriter output = new StringWriter();
    PrintWriter out = new PrintWriter(output, true);
    int code = Quorate.commandLine().setOut(out).setErr(out).execute(arguments);
    assertThat(code).as(output.toString()).isEqualTo(exitCode);
    return output.toString();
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
    assertThat(asOwner(0, "nodetool", "-h", "127.0.182.2", "info"))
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

    String ca = directory.resolve("certificates/ca.crt").toString();
    assertThat(run(1, "shell", FIRST, "-e", "SHOW HOST")).contains("requires TLS");
    run(
        0,
        "bench",
        "schema",
        "--ca",
        ca,
        "-u",
        "admin",
        "-pwf",
        password.toString(),
        "--tables",
        "1",
        "--changes",
        "1",
        "--replication",
        "1",
        "--host",
        FIRST);
  }
}
