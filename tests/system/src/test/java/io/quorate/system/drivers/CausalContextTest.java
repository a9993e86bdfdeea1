package io.quorate.system.drivers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.datastax.oss.driver.api.core.AllNodesFailedException;
import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.ProtocolVersion;
import com.datastax.oss.driver.api.core.config.DefaultDriverOption;
import com.datastax.oss.driver.api.core.config.DriverConfigLoader;
import com.datastax.oss.driver.api.core.cql.BatchStatement;
import com.datastax.oss.driver.api.core.cql.BatchType;
import com.datastax.oss.driver.api.core.cql.ResultSet;
import com.datastax.oss.driver.api.core.cql.SimpleStatement;
import com.datastax.oss.driver.api.core.cql.Statement;
import com.datastax.oss.driver.api.core.metadata.Node;
import com.datastax.oss.driver.api.core.servererrors.InvalidQueryException;
import com.datastax.oss.driver.api.core.servererrors.ProtocolError;
import io.netty.buffer.ByteBuf;
import io.quorate.environment.Messaging;
import io.quorate.environment.NodeAddress;
import io.quorate.node.TestTimeout;
import io.quorate.system.TestCluster;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * If this breaks, a user of any driver does not find at ONE what they have just written. The tests
 * use the official driver, at its default level LOCAL_ONE.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("ci")
class CausalContextTest {
  private static final String KEY = "quorate-causal-context";
  private static final Map<String, ByteBuffer> NEW = Map.of(KEY, ByteBuffer.allocate(0));

  @TempDir static Path directory;
  private static TestCluster cluster;
  private static CqlSession session;

  /** While true, no node receives a write of another one. */
  private static volatile boolean dropsWrites;

  private record Lossy(Messaging real) implements Messaging {
    private static final int REQUEST = 1;
    private static final int MUTATION = 1;
    private static final int HINT = 8;

    @Override
    public void start(Identity identity, Receiver receiver) throws IOException {
      real.start(identity, receiver);
    }

    @Override
    public void send(NodeAddress to, Traffic traffic, ByteBuf message) {
      int verb = message.getByte(1);
      if (dropsWrites && message.getByte(0) == REQUEST && (verb == MUTATION || verb == HINT)) {
        message.release();
      } else {
        real.send(to, traffic, message);
      }
    }

    @Override
    public void sendLater(NodeAddress to, ByteBuf message) {
      real.sendLater(to, message);
    }

    @Override
    public long dropped() {
      return real.dropped();
    }

    @Override
    public void stop() {
      real.stop();
    }
  }

  @BeforeAll
  static void start() throws Exception {
    cluster =
        new TestCluster(directory)
            .withEnvironment(world -> world.withMessaging(new Lossy(world.messaging())))
            .startNodes(3);
    session = connect("V5");
    session.execute(
        "CREATE KEYSPACE app WITH replication = {'class': 'SimpleStrategy', 'replication_factor':"
            + " 3}");
    session.execute("CREATE TABLE app.t (k int PRIMARY KEY, v int)");
    session.execute("CREATE TABLE app.c (k int PRIMARY KEY, n counter)");
  }

  private static CqlSession connect(String version) {
    return cluster
        .driver()
        .withConfigLoader(
            DriverConfigLoader.programmaticBuilder()
                .withString(DefaultDriverOption.PROTOCOL_VERSION, version)
                .build())
        .build();
  }

  @AfterAll
  static void stop() throws Exception {
    session.close();
    cluster.close();
  }

  private static Node node(CqlSession at, int number) {
    return at.getMetadata().getNodes().values().stream()
        .filter(node -> node.getEndPoint().resolve().equals(cluster.contact(number)))
        .findFirst()
        .orElseThrow();
  }

  private static Map<String, ByteBuffer> context(ResultSet result) {
    Map<String, ByteBuffer> payload = result.getExecutionInfo().getIncomingPayload();
    assertThat(payload).containsOnlyKeys(KEY);
    return payload;
  }

  private static Statement<?> select(int key) {
    return SimpleStatement.newInstance("SELECT v FROM app.t WHERE k = ?", key);
  }

  @ParameterizedTest
  @ValueSource(strings = {"V4", "V5"})
  void aWriteOfOneReplicaIsReadThroughEachNode(String version) {
    int key = ProtocolVersion.V4.toString().equals(version) ? 4 : 5;
    try (CqlSession other = connect(version)) {
      dropsWrites = true;
      Map<String, ByteBuffer> written =
          context(
              other.execute(
                  SimpleStatement.newInstance("INSERT INTO app.t (k, v) VALUES (?, 7)", key)
                      .setCustomPayload(NEW)
                      .setNode(node(other, 1))));
      for (int number = 1; number <= 3; number++) {
        assertThat(other.execute(select(key).setNode(node(other, number))).all())
            .as("through node %s, without a context", number)
            .hasSize(number == 1 ? 1 : 0);
      }
      for (int number = 1; number <= 3; number++) {
        Statement<?> read = select(key).setNode(node(other, number)).setCustomPayload(written);
        assertThat(other.execute(read).all()).as("through node %s", number).hasSize(1);
      }
    } finally {
      dropsWrites = false;
    }
  }

  @Test
  void batchesAndSeveralKeysHaveAContextToo() {
    dropsWrites = true;
    try {
      BatchStatement batch =
          BatchStatement.newInstance(
              BatchType.UNLOGGED,
              SimpleStatement.newInstance("INSERT INTO app.t (k, v) VALUES (10, 1)"),
              SimpleStatement.newInstance("INSERT INTO app.t (k, v) VALUES (11, 1)"));
      Map<String, ByteBuffer> written =
          context(session.execute(batch.setCustomPayload(NEW).setNode(node(session, 2))));
      ResultSet read =
          session.execute(
              SimpleStatement.newInstance("SELECT v FROM app.t WHERE k IN (10, 11, 12)")
                  .setPageSize(1)
                  .setCustomPayload(written)
                  .setNode(node(session, 3)));
      assertThat(read.all()).hasSize(2);
    } finally {
      dropsWrites = false;
    }
  }

  @Test
  void whatHasNoCausalOrderIsRefused() {
    for (String statement :
        List.of(
            "SELECT * FROM app.t",
            "INSERT INTO app.t (k, v) VALUES (1, 1) IF NOT EXISTS",
            "UPDATE app.c SET n = n + 1 WHERE k = 1")) {
      assertThatThrownBy(
              () -> session.execute(SimpleStatement.newInstance(statement).setCustomPayload(NEW)))
          .isInstanceOf(InvalidQueryException.class)
          .hasMessageEndingWith(
              " cannot have a quorate-causal-context. Send the statement without it");
    }
    ByteBuffer damaged = ByteBuffer.wrap(new byte[] {1, 2, 3});
    assertThatThrownBy(() -> session.execute(select(1).setCustomPayload(Map.of(KEY, damaged))))
        .isInstanceOf(ProtocolError.class)
        .hasMessageContaining("quorate-causal-context is damaged");
  }

  @Test
  @Order(Integer.MAX_VALUE)
  void aReadFailsAtOnceWhenTheOnlyReplicaIsDown() throws Exception {
    dropsWrites = true;
    Map<String, ByteBuffer> written =
        context(
            session.execute(
                SimpleStatement.newInstance("INSERT INTO app.t (k, v) VALUES (20, 1)")
                    .setCustomPayload(NEW)
                    .setNode(node(session, 3))));
    UUID host = cluster.node(3).running().coordinator().localHostId();
    cluster.stop(3);
    TestTimeout.await().until(() -> !cluster.node(1).running().coordinator().isAlive(host));
    Statement<?> read = select(20).setNode(node(session, 1));
    assertThat(session.execute(read).all()).as("without a context").isEmpty();
    assertThatThrownBy(() -> session.execute(read.setCustomPayload(written)))
        .isInstanceOf(AllNodesFailedException.class)
        .hasMessageContaining("UnavailableException")
        .hasMessageContaining("1 required but only 0 alive");
    assertThat(Objects.requireNonNull(written.get(KEY)).remaining()).isLessThan(40);
    dropsWrites = false;
  }
}
