package io.quorate.tools;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.environment.Endpoint;
import io.quorate.node.config.NodeConfig;
import io.quorate.tools.cluster.InstalledNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * If this breaks, a container ignores a setting for Cassandra's image, and so forms a cluster of
 * its own or loses its data. The scripts run in a directory of the test, at the address 10.9.8.7.
 */
@Tag("ci")
class EntrypointTest {
  private static final String OPEN = "QUORATE_ALLOW_ANONYMOUS=true";
  private static final String GOSSIPING = "CASSANDRA_ENDPOINT_SNITCH=GossipingPropertyFileSnitch";

  @TempDir private Path root;

  private String output = "";

  @BeforeEach
  void install() throws IOException {
    for (String directory :
        List.of("bin", "var/lib/quorate", "var/lib/cassandra", "docker-entrypoint-initdb.d")) {
      Files.createDirectories(root.resolve(directory));
    }
    for (String script : List.of("entrypoint.sh", "cassandra.sh", "tool.sh")) {
      program(
          script,
          Files.readString(Path.of("../docker", script))
              .replaceAll(
                  "/var/lib/|/var/backups/|/etc/(cassandra|quorate|resolv)|/docker-entrypoint-|/proc/self/",
                  root + "$0"));
    }
    program("startup.sh", "#!/bin/sh\n");
    program("quorate", "#!/bin/sh\necho \"$QUORATE_JAVA_OPTS\"\necho \"heap $QUORATE_HEAP: $*\"\n");
    program("id", "#!/bin/sh\necho 999\n");
    program("hostname", "#!/bin/sh\n[ $1 = -f ] && echo $HOSTNAME.db.east.svc || echo 10.9.8.7\n");
    program(
        "getent",
        """
        #!/bin/sh
        case $2 in
          dns) echo '10.9.8.7 shop-db.2-1.shop_default' ;;
          own) echo '10.9.8.7 STREAM own'; echo '10.9.8.7 DGRAM' ;;
          other) echo '10.9.8.6 STREAM other' ;;
          port-*) echo '10.9.8.5 STREAM' ;;
          scaled) echo '10.9.8.10 STREAM scaled'; echo '10.9.8.7 STREAM'; echo '10.9.8.6 STREAM' ;;
          *) exit 2 ;;
        esac
        """);
    write("proc/self/mountinfo", "");
  }

  private void program(String name, String text) throws IOException {
    assertThat(write("bin/" + name, text).toFile().setExecutable(true)).isTrue();
  }

  private Path write(String name, String text) throws IOException {
    Path file = root.resolve(name);
    Files.createDirectories(file.getParent());
    return Files.writeString(file, text);
  }

  /** Runs a script, and returns its exit code. Words such as {@code NAME=value} are variables. */
  private int run(String script, String... words) throws Exception {
    Files.deleteIfExists(yaml());
    List<String> command = new ArrayList<>(List.of(root.resolve("bin/" + script).toString()));
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    Map<String, String> variables = builder.environment();
    variables.clear();
    variables.put("PATH", root.resolve("bin") + ":" + System.getenv("PATH"));
    for (String word : words) {
      if (word.matches("[A-Z0-9_]+=.*")) {
        variables.put(word.split("=", 2)[0], word.split("=", 2)[1]);
      } else {
        command.add(word);
      }
    }
    Process process = builder.start();
    output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    return process.waitFor();
  }

  private Path yaml() {
    return root.resolve("var/lib/quorate/quorate.yaml");
  }

  private NodeConfig start(String... words) throws Exception {
    assertThat(run("entrypoint.sh", words)).as(() -> output).isZero();
    assertThat(output).endsWith(": node --config " + yaml() + "\n");
    // A node with logins needs this line or a certificate.
    String text = Files.readString(yaml()) + "client_tls: off\n";
    return InstalledNode.read(write("var/lib/quorate/checked.yaml", text)).config();
  }

  private String refusal(String... words) throws Exception {
    assertThat(run("entrypoint.sh", words)).as(() -> output).isEqualTo(1);
    assertThat(output).doesNotContain("node --config");
    return output;
  }

  /** A cluster of one node is ready sooner if it knows that there are no others. */
  @Test
  void aContainerWithoutSeedsIsAlone() throws Exception {
    assertThat(start().seeds()).isEmpty();
    assertThat(start(OPEN, "CASSANDRA_PORT=tcp://10.96.0.7:9042").seeds()).isEmpty();
  }

  @Test
  void onlyAContainerLikeCassandrasFormsAClusterByItself() throws Exception {
    assertThat(foundsByItself(OPEN)).isTrue();
    assertThat(foundsByItself(OPEN, "CASSANDRA_SEEDS=own")).isTrue();
    assertThat(foundsByItself(OPEN, "QUORATE_SEEDS=own")).isFalse();
    assertThat(foundsByItself(OPEN, "QUORATE_SEEDS=none")).isFalse();
    assertThat(foundsByItself(OPEN, "QUORATE_FOUNDING_PERMIT_FILE=/permit"))
        .as("a container of 0.5.0 keeps its protection")
        .isFalse();
  }

  private boolean foundsByItself(String... variables) throws Exception {
    start(variables);
    return output.contains("-Dquorate.founds.automatically=true");
  }

  @Test
  void aContainerWithoutANetworkUsesItsLoopbackAddress() throws Exception {
    program("hostname", "#!/bin/sh\n[ $1 = -I ] && echo\n");
    start();
    assertThat(Files.readAllLines(yaml())).contains("broadcast_address: 127.0.0.1");
  }

  @Test
  void aContainerWhoseNameHasNoAddressAsksForOne() throws Exception {
    program("hostname", "#!/bin/sh\n[ $1 = -I ] && echo 172.17.0.1 10.9.8.7\n");
    assertThat(refusal()).contains("QUORATE_BROADCAST_ADDRESS");
    start("QUORATE_BROADCAST_ADDRESS=10.9.8.7");
    start(OPEN, "CASSANDRA_BROADCAST_ADDRESS=10.9.8.7");
  }

  /** Variables that the cluster manager defines by itself would keep the node from starting. */
  @Test
  void theEntrypointWritesTheConfigurationKeys() throws Exception {
    start(
        "QUORATE_BROADCAST_ADDRESS=10.1.2.3",
        "QUORATE_SEEDS=[10.1.2.3, 10.1.2.4]",
        "QUORATE_PORT=tcp://10.96.0.7:9042",
        "QUORATE_PORT_9042_TCP_ADDR=10.96.0.7",
        "QUORATE_SERVICE_HOST=10.96.0.7",
        "QUORATE_INIT_NODES=2");
    assertThat(output).contains("\nheap 25%");
    assertThat(Files.readAllLines(yaml()))
        .containsExactly(
            "listen_address: 0.0.0.0",
            "broadcast_address: 10.1.2.3",
            "data_directory: " + root + "/var/lib/quorate/data",
            "seeds: [10.1.2.3, 10.1.2.4]");
  }

  /** An empty node replaces the dead node of its name, so a wrong name would remove a member. */
  @Test
  void aNodeGetsANameOnlyIfNoOtherNodeCanHaveIt() throws Exception {
    assertThat(nodeName()).as("outside a network of Docker").isEmpty();
    write("etc/resolv.conf", "nameserver 127.0.0.11\n");
    assertThat(nodeName()).isEqualTo("shop-db.2-1");
    assertThat(nodeName("QUORATE_NODE_NAME=chosen")).isEqualTo("chosen");
    assertThat(nodeName("QUORATE_NODE_NAME=none")).isEmpty();
    assertThat(nodeName("CASSANDRA_BROADCAST_ADDRESS=10.1.1.1"))
        .as("each host may run the same compose file")
        .isEmpty();
    assertThat(nodeName("CASSANDRA_BROADCAST_ADDRESS=db7")).isEqualTo("db7");
    assertThat(nodeName("CASSANDRA_BROADCAST_ADDRESS=host", "QUORATE_BROADCAST_PORT=7002"))
        .isEqualTo("host:7002");
  }

  private String nodeName(String... variables) throws Exception {
    List<String> words = new ArrayList<>(List.of(OPEN, "CASSANDRA_SEEDS=other"));
    words.addAll(List.of(variables));
    return start(words.toArray(String[]::new)).joining().nodeName();
  }

  @Test
  void theFirstSeedFormsTheCluster() throws Exception {
    assertThat(start(OPEN, "CASSANDRA_SEEDS=\"other:7000,own\"").metadataRing().voters())
        .hasToString("[other:7000]");
    assertThat(start(OPEN, "CASSANDRA_SEEDS=later").metadataRing().voters())
        .hasToString("[later:7000]");
    assertThat(start(OPEN, "CASSANDRA_SEEDS=scaled").metadataRing().voters())
        .hasToString("[10.9.8.6:7000]");
    assertThat(
            start(OPEN, "CASSANDRA_SEEDS=own", "CASSANDRA_BROADCAST_ADDRESS=10.1.1.1")
                .metadataRing()
                .voters())
        .hasToString("[10.1.1.1:7000]");
  }

  /** The node waits for the seeds before its own address. */
  @Test
  void theFirstSeedSkipsOnlySeedsThatDoNotRun() throws Exception {
    probeSeedsOnce();
    program(
        "timeout", "#!/bin/sh\ncase $5 in port-open) ;; port-cut) exit 124 ;; *) exit 1 ;; esac\n");

    NodeConfig first =
        start(OPEN, "CASSANDRA_SEEDS=own, absent, unknown, port-closed, port-open, port-cut");

    assertThat(first.metadataRing().voters()).containsExactly(first.internode());
    assertThat(first.seeds())
        .extracting(Endpoint::host)
        .containsExactly("port-open", "port-cut", "10.9.8.7", "absent", "unknown", "port-closed");
  }

  private void probeSeedsOnce() throws IOException {
    Path script = root.resolve("bin/cassandra.sh");
    Files.writeString(script, Files.readString(script).replace("SECONDS + 10", "SECONDS"));
  }

  @Test
  void aPodOfTheSameNameInAnotherNamespaceIsAnotherNode() throws Exception {
    assertThat(start(OPEN, "HOSTNAME=db-0", "CASSANDRA_SEEDS=db-0.db.east").metadataRing().voters())
        .hasToString("[10.9.8.7:7000]");
    assertThat(
            start(OPEN, "HOSTNAME=db-0", "CASSANDRA_SEEDS=db-0.db.west.svc")
                .metadataRing()
                .voters())
        .hasToString("[db-0.db.west.svc:7000]");
  }

  @Test
  void withoutCassandraSeedsOtherNodesCanJoinUnlessThatAvoidsTheLogin() throws Exception {
    assertThat(start(OPEN, "CASSANDRA_CLUSTER_NAME=a").seeds()).hasToString("[10.9.8.7:7000]");
    assertThat(start("QUORATE_SUPERUSER_PASSWORD=p", "CASSANDRA_CLUSTER_NAME=a").seeds()).isEmpty();
  }

  @Test
  void theLineForSecurityIsNamed() throws Exception {
    assertThat(refusal("CASSANDRA_SEEDS=own")).contains("QUORATE_ALLOW_ANONYMOUS: \"true\"\n");
  }

  @Test
  void theVariablesOfCassandraApply() throws Exception {
    NodeConfig config =
        start(
            OPEN,
            GOSSIPING,
            "CASSANDRA_CLUSTER_NAME=Anna's shop #2",
            "CASSANDRA_DC=east",
            "CASSANDRA_RACK=r2",
            "CASSANDRA_NUM_TOKENS=128",
            "CASSANDRA_LISTEN_ADDRESS=own",
            "CASSANDRA_BROADCAST_RPC_ADDRESS=127.0.0.1",
            "CASSANDRA_USER=hidden",
            "MAX_HEAP_SIZE=1024M",
            "HEAP_NEWSIZE=128M",
            "JVM_OPTS=-Dcassandra.initial_token=0 -Dcassandra.replace_address=10.0.0.1");
    assertThat(List.of(config.clusterName(), config.datacenter(), config.rack()))
        .containsExactly("Anna's shop #2", "east", "r2");
    assertThat(config.joining().numTokens()).isEqualTo(128);
    assertThat(config.internode()).hasToString("own:7000");
    assertThat(config.nativeTransport()).hasToString("127.0.0.1:9042");
    assertThat(config.joining().replaceNode()).isEqualTo("10.0.0.1");
    assertThat(output)
        .contains("heap 1024M", "CASSANDRA_USER -Dcassandra.initial_token HEAP_NEWSIZE\n")
        .doesNotContain("hidden");
  }

  @Test
  void onlyAPairOfQuotesIsNoPartOfTheClusterName() throws Exception {
    assertThat(start(OPEN, "CASSANDRA_CLUSTER_NAME='A shop'").clusterName()).isEqualTo("A shop");
    assertThat(start(OPEN, "CASSANDRA_CLUSTER_NAME=Shops'").clusterName()).isEqualTo("Shops'");
  }

  /** Drivers find no node if they name another data centre. */
  @Test
  void theDataCentreIsThatOfCassandra() throws Exception {
    assertThat(start(OPEN, GOSSIPING).datacenter()).isEqualTo("dc1");
    assertThat(start(OPEN, GOSSIPING, "QUORATE_DATACENTER=own").datacenter()).isEqualTo("own");
    assertThat(start(OPEN, "CASSANDRA_DC=east").datacenter()).isEqualTo("datacenter1");
    assertThat(output).contains("no effect without " + GOSSIPING);
  }

  @Test
  void aConventionThatCannotBeObeyedIsRefused() throws Exception {
    assertThat(refusal(OPEN, "CASSANDRA_ENDPOINT_SNITCH=Ec2Snitch")).contains("no Ec2Snitch");
    assertThat(refusal(OPEN, "CASSANDRA_RPC_ADDRESS=localhost")).contains("all addresses");
    assertThat(refusal(OPEN, "-Dcassandra.config=/a.yaml")).contains("no -Dcassandra.config");
    assertThat(refusal(OPEN, "JVM_EXTRA_OPTS=-javaagent:a.jar")).contains("QUORATE_JAVA_OPTS");
    assertThat(refusal("CASSANDRA_PASSWORD=p")).contains("SUPERUSER").doesNotContain("ANONYMOUS");
    assertThat(refusal(OPEN, "cassandra")).contains("cassandra -f");
    write("etc/cassandra/cassandra.yaml", "authenticator: PasswordAuthenticator\n");
    assertThat(refusal(OPEN)).contains("does not read " + root + "/etc/cassandra/cassandra.yaml");
  }

  @Test
  void anotherCommandStartsNoServer() throws Exception {
    assertThat(run("entrypoint.sh", "CASSANDRA_SEEDS=own", "echo", "other", "-f")).isZero();
    assertThat(output).isEqualTo("other -f\n");
    assertThat(yaml()).doesNotExist();
    start("cassandra", "-R", "-f", OPEN);
  }

  @Test
  void theDataIsOnTheVolumeOfCassandra() throws Exception {
    Path volume = root.resolve("var/lib/cassandra");
    write("proc/self/mountinfo", "30 20 8:1 /v " + volume + " rw - ext4 /dev/sda1 rw\n");
    NodeConfig config = start(OPEN);
    assertThat(config.dataDirectory()).isEqualTo(volume.resolve("data"));
    assertThat(config.backups().directory()).isEqualTo(volume.resolve("backups"));

    write("proc/self/mountinfo", "30 20 8:1 /v /bitnami rw - ext4 /dev/sda1 rw\n");
    assertThat(refusal(OPEN)).contains("keeps no data in /bitnami");
    write("proc/self/mountinfo", "30 20 8:1 /v " + volume + "/data rw - ext4 /dev/sda1 rw\n");
    assertThat(start(OPEN).dataDirectory()).isEqualTo(volume.resolve("data"));
    assertThat(yaml()).content().doesNotContain("backup_directory");

    write("var/lib/cassandra/data/system_schema/tables", "");
    assertThat(refusal(OPEN)).contains("has the files of Cassandra", "quorate migrate");

    // Version 0.3.0 did not use the volume.
    Path identity = write("var/lib/quorate/data/identity", "");
    assertThat(start(OPEN).dataDirectory()).isEqualTo(identity.getParent());
  }

  /** The health checks of compose files for Cassandra call cqlsh or nodetool. */
  @Test
  void theToolsFailUntilTheInitScriptsHaveRun() throws Exception {
    Path script = write("docker-entrypoint-initdb.d/a.cql", "");
    start();
    assertThat(run("tool.sh", "shell", "-e", "DESCRIBE KEYSPACES")).isEqualTo(1);
    assertThat(output).contains("the init scripts wait", "use 'quorate shell'");
    Files.delete(script);
    start();
    assertThat(run("tool.sh", "shell", "-e", "DESCRIBE KEYSPACES")).isZero();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "CASSANDRA_PASSWORD=none",
        "CASSANDRA_ADMIN_PASSWORD=p",
        "CASSANDRA_ENABLE_SSL=true",
        "CASSANDRA_CFG_YAML_AUTHENTICATOR=PasswordAuthenticator",
        "CASSANDRA_KEYSTORE_LOCATION=/k",
        "CASSANDRA_AUDIT_LOGGING=true",
        "JVM_OPTS=-Dcom.sun.management.jmxremote.authenticate=true",
        "JVM_OPTS=-Dcom.sun.management.jmxremote.ssl=true",
        "QUORATE_CONFIG=/my.yaml"
      })
  void aProtectionThatTheNodeWouldNotGetIsRefused(String variable) throws Exception {
    assertThat(refusal(OPEN, variable)).contains("has no effect");
  }

  @Test
  void aProtectionThatIsSwitchedOffIsAccepted() throws Exception {
    start(
        OPEN,
        "CASSANDRA_ENABLE_SSL=false",
        "CASSANDRA_AUTHENTICATOR=AllowAllAuthenticator",
        "JVM_OPTS=-Dcom.sun.management.jmxremote.authenticate=false");
  }

  @Test
  void aMountedConfigurationIsRefused() throws Exception {
    write("etc/quorate/quorate.yaml", "client_tls: required\n");
    assertThat(refusal(OPEN)).contains("quorate.yaml has no effect");
  }

  @Test
  void aSettingThatOnlySeemsToProtectIsNamed() throws Exception {
    start(OPEN, "LOCAL_JMX=yes");
    assertThat(output).contains("LOCAL_JMX");
    start(OPEN, "CASSANDRA_LISTEN_ADDRESS=127.0.0.1");
    assertThat(output).contains("listens on all addresses");
    start(OPEN, "QUORATE_PASSWORD=hunter2", "QUORATE_CA_FILE=ca.crt");
    assertThat(output)
        .contains("QUORATE_PASSWORD is only for cqlsh", "QUORATE_CA_FILE is only for cqlsh")
        .doesNotContain("hunter2");
  }

  @Test
  void theVolumeOfCassandraHasTheAuditLogButDoesNotSwitchItOn() throws Exception {
    Path volume = root.resolve("var/lib/cassandra");
    write("proc/self/mountinfo", "30 20 8:1 /v " + volume + " rw - ext4 /dev/sda1 rw\n");
    assertThat(start(OPEN).security().access().audit().isEnabled()).isFalse();
    assertThat(start(OPEN, "QUORATE_AUDIT_LOG=true").security().access().audit().directory())
        .isEqualTo(volume.resolve("audit"));
    assertThat(start("QUORATE_SUPERUSER_PASSWORD=p").security().access().audit().directory())
        .isEqualTo(volume.resolve("audit"));
  }

  @Test
  void theNodeAndItsNodetoolShareANewTokenThatNoOtherUserCanRead() throws Exception {
    program("quorate", "#!/bin/sh\necho \"token $QUORATE_LOCAL_TOKEN: $*\"\n");
    start("QUORATE_LOCAL_TOKEN=guessed");
    Path file = root.resolve("var/lib/quorate/local-token");
    String token = Files.readString(file).strip();
    assertThat(token).hasSizeGreaterThan(40);
    assertThat(output).contains("token " + token + ":");
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
        .isEqualTo("rw-------");
    assertThat(run("tool.sh", "nodetool", "status")).isZero();
    assertThat(output).isEqualTo("token " + token + ": nodetool status\n");
    start();
    assertThat(file).content().doesNotContain(token);
  }
}
