package io.quorate.testing;

import static io.quorate.protocol.ConsistencyLevel.ALL;
import static io.quorate.protocol.ConsistencyLevel.LOCAL_QUORUM;
import static io.quorate.protocol.ConsistencyLevel.ONE;
import static io.quorate.protocol.ConsistencyLevel.QUORUM;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.client.ServerException;
import io.quorate.client.Session;
import io.quorate.client.Statement;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.ErrorCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** If this breaks, an application's test passes although its fault never happened. */
@QuorateCluster(
    nodes = {2, 2},
    schema = "stock.cql")
@Tag("soak")
class EmbeddedClusterIT {
  private static int read(Session session, ConsistencyLevel level) {
    Statement read = Statement.of("SELECT amount FROM stock WHERE item = 'lamp'");
    return session.execute(read.withConsistency(level)).first().getInt("amount");
  }

  private static void write(Session session, ConsistencyLevel level) {
    session.execute(
        Statement.of("UPDATE stock SET amount = 2 WHERE item = 'lamp'").withConsistency(level));
  }

  private static void assertUnavailable(Session session, ConsistencyLevel level) {
    assertThatThrownBy(() -> read(session, level))
        .isInstanceOfSatisfying(
            ServerException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.UNAVAILABLE));
  }

  @Test
  void anIsolatedDataCentreKeepsItsLocalQuorum(EmbeddedCluster cluster, TestKeyspace keyspace) {
    assertThat(cluster.node(3).datacenter()).isEqualTo("datacenter2");
    cluster.isolate(3, 4);
    write(keyspace.session(3), LOCAL_QUORUM);
    assertThat(read(keyspace.session(1), LOCAL_QUORUM)).isEqualTo(1);
    assertUnavailable(keyspace.session(1), QUORUM);
    cluster.heal();
    assertThat(read(keyspace.session(1), ALL)).isEqualTo(2);
  }

  @Test
  void aStoppedNodeComesBackWithItsData(EmbeddedCluster cluster, TestKeyspace keyspace) {
    cluster.stop(1);
    assertUnavailable(keyspace.session(2), ALL);
    assertThat(keyspace.execute("SELECT * FROM stock").rows()).hasSize(1);
    cluster.isolate(1);
    cluster.restart(1);
    assertThat(read(keyspace.session(1), ONE)).isEqualTo(1);
  }

  @Test
  void aCutAffectsOnlyItsTwoNodes(EmbeddedCluster cluster, TestKeyspace keyspace) {
    cluster.cut(1, 2);
    write(keyspace.session(3), ALL);
    assertThatThrownBy(() -> write(keyspace.session(1), ALL)).isInstanceOf(ServerException.class);
    assertThatThrownBy(() -> write(keyspace.session(2), ALL)).isInstanceOf(ServerException.class);
  }

  @Test
  void mistakesAreNamed(EmbeddedCluster cluster, TestKeyspace keyspace, @TempDir Path directory)
      throws IOException {
    Path script = Files.writeString(directory.resolve("a.cql"), "SELECT * FROM stock;\n\nSELEC;");
    assertThatThrownBy(() -> keyspace.runScript(script)).hasMessageContaining("a.cql:3: ");
    assertThatThrownBy(() -> keyspace.runScript("b.cql"))
        .hasMessage("b.cql is not on the class path");
    assertThatThrownBy(() -> cluster.stop(0)).hasMessageEndingWith("numbered from 1 to 4");
    assertThatThrownBy(() -> EmbeddedCluster.start(3, 0)).hasMessageEndingWith("not [3, 0]");
  }
}
