package io.quorate.system.startup;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.Session;
import io.quorate.client.Statement;
import io.quorate.lab.AllCommands;
import io.quorate.node.TestTimeout;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.system.Subnet;
import io.quorate.system.TestLauncher;
import io.quorate.tools.cluster.LocalCluster;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.Writer;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** If this breaks, {@code up --latency} has no effect on the node processes. */
@Tag("soak")
class LatencyTest {
  @TempDir Path directory;

  @AfterEach
  void killTheNodes() {
    LocalCluster cluster = new LocalCluster(directory, "", new PrintWriter(Writer.nullWriter()));
    cluster.kill(cluster.nodes());
    TestLauncher.uninstall();
  }

  @Test
  void onlyRequestsThatNeedTheOtherDatacenterWait() throws Exception {
    TestLauncher.install(directory);
    String address = Subnet.reserve().address(1);
    assertThat(up("--dcs=1,1", "--latency=100ms", "--address=" + address))
        .contains("a round trip between data centres takes 100 ms (--latency 0 removes that)");
    try (Session session = Session.builder().contactPoint(address).onlyContactPoints().build()) {
      session.execute(
          "CREATE KEYSPACE k WITH replication ="
              + " {'class': 'NetworkTopologyStrategy', 'datacenter1': 1, 'datacenter2': 1}");
      session.execute("CREATE TABLE k.t (id int PRIMARY KEY)");
      TestTimeout.await().until(() -> readMillis(session, ConsistencyLevel.LOCAL_QUORUM) < 100);
      for (int i = 0; i < 5; i++) {
        assertThat(readMillis(session, ConsistencyLevel.ALL)).isGreaterThanOrEqualTo(100);
      }
      assertThat(up("--latency=0")).doesNotContain("round trip", "not applied");
      TestTimeout.await().until(() -> readMillis(session, ConsistencyLevel.ALL) < 100);
    }
  }

  private String up(String... options) {
    StringWriter out = new StringWriter();
    Stream<String> words = Stream.concat(Stream.of("up", "--dir=" + directory), Stream.of(options));
    int exitCode =
        AllCommands.commandLine()
            .setOut(new PrintWriter(out))
            .setErr(new PrintWriter(out))
            .execute(words.toArray(String[]::new));
    assertThat(exitCode).as("%s", out).isZero();
    return out.toString();
  }

  private static long readMillis(Session session, ConsistencyLevel level) {
    long begin = System.nanoTime();
    session.execute(Statement.of("SELECT * FROM k.t WHERE id = 1").withConsistency(level));
    return (System.nanoTime() - begin) / 1_000_000;
  }
}
