package io.quorate.system.containers;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.node.TestTimeout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * If this breaks, a compose file for Cassandra needs more than another image and one line. The
 * files stand for the kinds that public repositories have.
 */
@Tag("docker")
class CassandraComposeTest {
  private static final String SCHEMA =
      "CREATE KEYSPACE app WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1};";

  @TempDir private Path directory;
  private Compose compose;

  @BeforeEach
  void writeSchema() throws IOException {
    Files.writeString(directory.resolve("schema.cql"), SCHEMA);
  }

  /** The files of a node belong to its user, so only a container may be able to delete them. */
  @AfterEach
  void removeContainersAndData() {
    compose.close();
    Compose.output(
        "docker",
        "run",
        "--rm",
        "-v",
        directory + ":/test",
        Compose.IMAGE,
        "rm",
        "-rf",
        "/test/data");
  }

  private void up(String yaml) throws IOException {
    compose = Compose.of(directory, yaml);
    compose.up();
  }

  private void assertRunsAs(String service, int user) {
    String server = "$(grep -ls 'Node[P]rocess' /proc/[0-9]*/cmdline | cut -d / -f 3)";
    assertThat(compose.run("exec", "-T", service, "sh", "-c", "cat /proc/" + server + "/status"))
        .containsPattern("Uid:(\t" + user + "){4}\n")
        .containsPattern("CapEff:\t0+\n");
    assertThat(compose.run("logs", service)).doesNotContain("every user of this machine can read");
  }

  /** The health check of a file may pass before the port for clients opens, as with Cassandra. */
  private void assertKeepsData(String service) {
    compose.run("exec", "-T", service, "/opt/quorate/healthcheck.sh", "90");
    compose.cql(service, SCHEMA);
    compose.run("down");
    compose.up();
    compose.run("exec", "-T", service, "/opt/quorate/healthcheck.sh", "90");
    compose.cql(service, "USE app");
  }

  private void awaitNodes(String service, int count) {
    TestTimeout.await()
        .until(() -> compose.status(service).contains(count + " of " + count + " nodes up"));
  }

  @Test
  void dockerCreatesTheDirectoryOfTheHost() throws IOException {
    up(
        """
        services:
          db:
            image: *image
            environment: {<<: *open, CASSANDRA_BROADCAST_ADDRESS: 127.0.0.1, CASSANDRA_SEEDS: 127.0.0.1}
            volumes: [./data/db:/var/lib/cassandra, ./data/logs:/var/log/cassandra]
            healthcheck: {test: 'nodetool statusgossip | grep -x running', interval: 2s, retries: 60}
        """);
    assertRunsAs("db", 999);
    assertKeepsData("db");
  }

  @Test
  void onlyTheInnerDirectoryIsMountedBesideAReadOnlyFile() throws IOException {
    up(
        """
        services:
          db:
            image: *image
            environment: *open
            volumes: [./data:/var/lib/cassandra/data, ./schema.cql:/var/lib/cassandra/schema.cql:ro]
        """);
    assertKeepsData("db");
  }

  @Test
  void aNamedVolumeWithLimitsAndOptionsForAFasterStart() throws IOException {
    up(
        """
        services:
          db:
            image: *image
            environment:
              <<: *open
              MAX_HEAP_SIZE: 512M
              HEAP_NEWSIZE: 64M
              JVM_OPTS: -Dcassandra.skip_wait_for_gossip_to_settle=0
              CASSANDRA_DC: lab
            deploy: {resources: {limits: {cpus: '1', memory: 1g}}}
            volumes: [rows:/var/lib/cassandra]
            healthcheck:
              test: [CMD, cqlsh, -u cassandra, -p cassandra, -e describe keyspaces]
              interval: 2s
              retries: 60
        volumes: {rows: {}}
        """);
    assertKeepsData("db");
  }

  @Test
  void aSecondContainerLoadsTheSchema() throws IOException {
    up(
        """
        services:
          db:
            image: *image
            environment: *open
            healthcheck: {test: [CMD, cqlsh, 127.0.0.1, '9042'], interval: 2s, retries: 60}
          load:
            image: *image
            profiles: [load]
            depends_on: {db: {condition: service_healthy}}
            volumes: [./schema.cql:/schema.cql:ro]
            command: bash -c 'cqlsh db -f /schema.cql'
        """);
    compose.run("run", "--rm", "-T", "load");
    compose.cql("db", "USE app");
  }

  /** The path of the entrypoint is that of Cassandra 3. */
  @Test
  void aScriptLoadsTheSchemaAndCallsTheEntrypoint() throws IOException {
    up(
        """
        services:
          db:
            image: *image
            environment: *open
            volumes: [./data:/var/lib/cassandra, ./schema.cql:/schema.cql]
            command:
              - bash
              - -c
              - while ! cqlsh -f /schema.cql; do sleep 1; done & /docker-entrypoint.sh cassandra -f
        """);
    assertRunsAs("db", 999);
    TestTimeout.await().until(() -> compose.cql("db", "DESCRIBE KEYSPACES").contains(" app "));
  }

  @Test
  void eachUserWorksAndNoneIsRoot() throws IOException {
    up(
        """
        services:
          root: {image: *image, environment: *open, user: root}
          named: {image: *image, environment: *open, user: 'cassandra:cassandra'}
          any: {image: *image, environment: *open, user: '1234:1234', volumes: [rows:/var/lib/cassandra]}
          readonly: {image: *image, environment: *open, read_only: true, volumes: [./data:/var/lib/quorate]}
          hardened: {image: *image, environment: *open, user: '999', cap_drop: [ALL], read_only: true}
        volumes: {rows: {}}
        """);
    assertRunsAs("root", 999);
    assertRunsAs("named", 999);
    assertRunsAs("any", 1234);
    assertRunsAs("readonly", 999);
    assertRunsAs("hardened", 999);
  }

  @Test
  void aContainerThatCannotStartSaysWhatToChange() throws IOException {
    compose =
        Compose.of(
            directory,
            """
            services:
              powerless: {image: *image, environment: *open, cap_drop: [ALL]}
              stranger: {image: *image, environment: *open, user: '1234', volumes: [./data:/var/lib/cassandra]}
              configured: {image: *image, environment: *open, volumes: [./schema.cql:/etc/cassandra/cassandra.yaml]}
              bitnami: {image: *image, environment: *open, volumes: [./data:/bitnami]}
            """);
    assertThat(refusal("powerless")).contains("cannot give up root", "user: \"999\"");
    assertThat(refusal("stranger")).contains("cannot write /var/lib/cassandra", "chown -R 1234");
    assertThat(refusal("configured")).contains("does not read /etc/cassandra/cassandra.yaml");
    assertThat(refusal("bitnami")).contains("mount that volume at /var/lib/quorate");
  }

  private String refusal(String service) {
    Compose.Result result = compose.attempt("run", "--rm", "-T", service);
    assertThat(result.code()).as(result.output()).isOne();
    return result.output();
  }

  /** Each container starts when the one before it is healthy. */
  private void upChain() throws IOException {
    up(
        """
        x-node: &node
          image: *image
          environment: {<<: *open, CASSANDRA_SEEDS: c1, MAX_HEAP_SIZE: 512M}
        services:
          c1: {<<: *node, volumes: [v1:/var/lib/cassandra]}
          c2: {<<: *node, volumes: [v2:/var/lib/cassandra], depends_on: {c1: {condition: service_healthy}}}
          c3: {<<: *node, volumes: [v3:/var/lib/cassandra], depends_on: {c2: {condition: service_healthy}}}
        volumes: {v1: {}, v2: {}, v3: {}}
        """);
  }

  @Test
  void aFirstSeedWithoutItsVolumeTurnsUnhealthyAndThenHeals() throws IOException {
    upChain();
    compose.writeRows("c1");
    compose.run("down");
    Compose.output("docker", "volume", "rm", compose.project() + "_v1");

    compose.attempt("up", "--detach", "--wait", "--no-build");

    TestTimeout.await().until(() -> compose.run("ps", "c1").contains("unhealthy"));
    assertThat(compose.run("logs", "c1")).contains("expects a member of another cluster");
    compose.run("down", "--volumes", "c1");
    compose.up();
    awaitNodes("c2", 3);
    compose.run("stop", "c2", "c3");
    compose.assertHasRows("c1");
  }

  @Test
  void theFirstSeedMayHaveTheHighestName() throws IOException {
    up(
        """
        x-node: &node
          image: *image
          environment: {<<: *open, CASSANDRA_SEEDS: 'main,child', MAX_HEAP_SIZE: 512M}
        services:
          main: *node
          child: {<<: *node, depends_on: {main: {condition: service_healthy}}}
        """);

    awaitNodes("main", 2);
  }

  @Test
  void twoContainersThatEachNameThemselvesFirstFormOneCluster() throws IOException {
    up(
        """
        services:
          a: {image: *image, environment: {<<: *open, CASSANDRA_SEEDS: 'a,b', MAX_HEAP_SIZE: 512M}}
          b: {image: *image, environment: {<<: *open, CASSANDRA_SEEDS: 'b,a', MAX_HEAP_SIZE: 512M}}
        """);

    awaitNodes("a", 2);
  }

  /** Docker gives the containers other addresses, so only their names say which one was lost. */
  @Test
  void aChainOfContainersHealsAfterTheLossOfAVolume() throws IOException {
    upChain();
    compose.writeRows("c1");
    compose.run("down");
    Compose.output("docker", "volume", "rm", compose.project() + "_v3");
    compose.up();
    awaitNodes("c1", 3);

    compose.run("down", "--volumes", "c2");
    compose.up();
    awaitNodes("c1", 3);
    compose.run("stop", "c1", "c3");
    compose.assertHasRows("c2");
  }

  @Test
  void containersWithHostNamesAndDirectoriesStartTogetherAndHeal() throws IOException {
    up(
        """
        x-variables: &variables
          <<: *open
          CASSANDRA_SEEDS: a,b,c
          CASSANDRA_ENDPOINT_SNITCH: GossipingPropertyFileSnitch
          CASSANDRA_DC: north
          MAX_HEAP_SIZE: 512M
        services:
          a:
            image: *image
            environment: {<<: *variables, CASSANDRA_BROADCAST_ADDRESS: a}
            volumes: [./data/a:/var/lib/cassandra]
          b:
            image: *image
            environment: {<<: *variables, CASSANDRA_LISTEN_ADDRESS: b}
            volumes: [./data/b:/var/lib/cassandra]
          c:
            image: *image
            environment: {<<: *variables, CASSANDRA_BROADCAST_ADDRESS: c}
        """);
    compose.writeRows("a");
    compose.run("down", "--volumes", "c");
    compose.up();
    awaitNodes("a", 3);
  }

  @Test
  void theContainersOfAScaledServiceAreDifferentNodes() throws IOException {
    up(
        """
        x-node: &node
          image: *image
          environment: {<<: *open, CASSANDRA_SEEDS: seed, MAX_HEAP_SIZE: 512M}
        services:
          seed: *node
          more: {<<: *node, depends_on: [seed], deploy: {replicas: 2}}
        """);
    compose.writeRows("seed");
    Compose.output("docker", "rm", "--force", "--volumes", compose.project() + "-more-2");
    compose.up();
    awaitNodes("seed", 3);
  }

  @Test
  void aLostNodeWithoutANameIsToldTheVariable() throws IOException {
    up(
        """
        x-node: &node
          image: *image
          environment: {<<: *open, CASSANDRA_SEEDS: c1, QUORATE_NODE_NAME: none, MAX_HEAP_SIZE: 512M}
        services:
          c1: *node
          c2: {<<: *node, depends_on: {c1: {condition: service_healthy}}}
        """);
    compose.run("down", "--volumes", "c2");
    assertThat(compose.attempt("up", "--wait").code()).isNotZero();
    assertThat(compose.run("logs", "c2"))
        .endsWith("replace_node is the variable QUORATE_REPLACE_NODE");
  }

  @Test
  void aHealthCheckNeedsNoLoginButAStrangerDoes() throws IOException {
    up(
        """
        services:
          db:
            image: *image
            environment: {QUORATE_SUPERUSER_PASSWORD: first, QUORATE_CLIENT_TLS: "off", QUORATE_ADMIN_HOST_NAMES: db}
            healthcheck: {test: 'nodetool status && /opt/quorate/healthcheck.sh', interval: 2s, retries: 60}
        """);
    String change = "ALTER ROLE admin WITH PASSWORD = 'second'";
    compose.run("exec", "-T", "db", "cqlsh", "-u", "admin", "-p", "first", "-e", change);
    assertThat(compose.status("db")).contains("1 of 1 nodes up");
    assertThat(compose.attempt("exec", "-T", "db", "nodetool", "drain").output())
        .contains("needs a login");
    assertThat(compose.attempt("exec", "-T", "-u", "1234", "db", "nodetool", "status").output())
        .contains("needs a login");
    String request =
        """
        exec 3<> /dev/tcp/$0/7080
        printf 'GET /v1/status HTTP/1.1\\r\\nHost: db\\r\\nAuthorization: Bearer %s\\r\\n\\r\\n' \\
          "$(cat /var/lib/quorate/local-token)" >&3
        head -n 1 <&3
        """;
    assertThat(compose.run("exec", "-T", "db", "bash", "-c", request, "127.0.0.1")).contains("200");
    assertThat(compose.run("exec", "-T", "db", "bash", "-c", request, "db")).contains("401");
  }

  @Test
  void aPasswordOnAnOpenNodeIsRefused() throws IOException {
    compose =
        Compose.of(
            directory,
            """
            services:
              db:
                image: *image
                environment: {<<: *open, QUORATE_SUPERUSER_PASSWORD: first}
            """);
    Compose.Result result = compose.attempt("run", "--rm", "-T", "db");
    assertThat(result.code()).isEqualTo(1);
    assertThat(result.output())
        .contains("QUORATE_SUPERUSER_PASSWORD has no effect", "QUORATE_ALLOW_ANONYMOUS");
  }
}
