package io.quorate.system.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.admin.api.CheckupAnswers;
import io.quorate.admin.api.OverviewAnswers.SeenProblem;
import io.quorate.admin.api.SnapshotAnswers;
import io.quorate.node.TestTimeout;
import io.quorate.system.Clients;
import io.quorate.system.InProcessNode;
import io.quorate.system.Subnet;
import io.quorate.tools.cli.AdminClient;
import io.quorate.tools.cluster.InstalledNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * If this breaks, the files of {@code quorate init} give no secure cluster, or {@code nodetool
 * doctor} misses a mistake. {@code MachineCheckTest} has the checks of the machine.
 */
@Tag("ci")
class DoctorTest {
  private static final String REPLICATION =
      " WITH replication = {'class': 'NetworkTopologyStrategy', 'datacenter1': ";

  @TempDir Path parent;

  private final Subnet subnet = Subnet.reserve();
  private final Map<Integer, InProcessNode> nodes = new TreeMap<>();

  @AfterEach
  void stop() {
    nodes.values().forEach(InProcessNode::close);
  }

  private Path directory() {
    return parent.resolve("shop");
  }

  private Path yaml(int number) {
    return directory().resolve(subnet.address(number)).resolve("quorate.yaml");
  }

  private InProcessNode start(int number, String... changes) throws IOException {
    String yaml = Files.readString(yaml(number));
    for (String line : changes) {
      yaml =
          yaml.replaceAll("(?m)^" + line.substring(0, line.indexOf(' ')) + ".*\n", "")
              + line
              + "\n";
    }
    InProcessNode node = new InProcessNode(directory(), subnet.address(number), yaml);
    nodes.put(number, node);
    return node;
  }

  private String run(int code, String command, String... words) {
    Stream<String> first =
        Stream.of(command, "--profile", directory().resolve("profile.yaml").toString());
    return Clients.run(code, Stream.concat(first, Stream.of(words)).toArray(String[]::new));
  }

  /** Connects as the tools on the first server do. */
  private AdminClient admin() {
    String host = subnet.address(1);
    return new AdminClient(
        host,
        7080,
        TestTimeout.MILLIS,
        InstalledNode.read(yaml(1)).loginAt(host, 7080).credentials());
  }

  /** Most alerts depend on the disk and the load of the machine that runs the test. */
  private void awaitProblems(String... names) {
    AdminClient admin = admin();
    TestTimeout.await()
        .untilAsserted(() ->
            assertThat(admin.send(CheckupAnswers.CHECKUP).problems())
                .extracting(SeenProblem::problem)
                .filteredOn(name -> !name.startsWith("Quorate") || name.equals("QuorateNodeDown"))
                .containsExactlyInAnyOrder(names));
  }

  @Test
  void aClusterOfInitIsSoundAndTenMistakesAreFound() throws IOException {
    Clients.run(
        0,
        "init",
        "shop",
        subnet.address(1),
        subnet.address(2),
        subnet.address(3),
        subnet.address(4),
        "--dir=" + directory(),
        "--backups=" + parent.resolve("backups"),
        "--set=data_directory=data",
        "--set=audit_directory=audit");
    List.of(start(1), start(2), start(3)).forEach(InProcessNode::awaitReady);
    run(0, "shell", "-e", "CREATE KEYSPACE shop" + REPLICATION + "3}");
    awaitProblems("roles", "backup-schedule", "backup", "restore-drill");

    run(0, "shell", "-e", "CREATE ROLE web WITH LOGIN = true AND GENERATED PASSWORD");
    run(0, "nodetool", "backup", "first");
    run(0, "nodetool", "backup", "schedule", "--every", "1h", "--keep", "24");
    admin().send(SnapshotAnswers.DRILLED);
    awaitProblems();

    nodes.remove(3).stop();
    awaitProblems("QuorateNodeDown", "not-checked");

    start(
            3,
            "allow_anonymous: true",
            "superuser_password_file: none",
            "client_tls: optional",
            "admin_tls: optional",
            "commitlog_sync: periodic",
            "seeds: " + subnet.address(1))
        .awaitReady();
    run(0, "nodetool", "settings", "set", "auto_compaction", "false");
    run(0, "nodetool", "backup", "schedule", "--off");
    run(
        0,
        "shell",
        "-e",
        "CREATE KEYSPACE simple WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3};"
            + ("CREATE KEYSPACE two" + REPLICATION + "2};")
            + ("CREATE KEYSPACE fast" + REPLICATION + "3} AND durable_writes = false"));
    String[] ten = {
      "logins",
      "client-tls",
      "admin-tls",
      "commitlog-sync",
      "seeds",
      "compaction",
      "backup-schedule",
      "replication-strategy",
      "replication-factor",
      "durable-writes"
    };
    awaitProblems(ten);
    String report = run(1, "nodetool", "doctor", "--ignore", "seeds");
    assertThat(report)
        .contains("client-tls at " + subnet.address(3) + ":7000\n", "Set 'client_tls: required'")
        .contains("keyspace two: with fewer than three", ", 1 ignored")
        .contains("sizes at all nodes\n", "commit log 512 MiB", "up to 2,048 connections")
        .doesNotContain("seeds");
    assertThat(run(1, "nodetool", "-o", "json", "doctor")).contains("least_heap_bytes");
    assertThat(report.lines()).allMatch(line -> line.length() <= 80);

    start(4, "datacenter: far").awaitReady();
    awaitProblems(
        Stream.concat(Stream.of(ten), Stream.of("witness", "nodes")).toArray(String[]::new));
    run(0, "nodetool", "-h", subnet.address(3), "cluster", "commit", "move", "--rack", "rack1");
    awaitProblems(
        Stream.concat(Stream.of(ten), Stream.of("witness", "nodes", "racks"))
            .toArray(String[]::new));
  }
}
