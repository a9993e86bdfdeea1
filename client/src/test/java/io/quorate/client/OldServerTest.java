package io.quorate.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.protocol.ErrorCode;
import io.quorate.protocol.Request;
import io.quorate.protocol.Response;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

/** If this breaks, {@code quorate migrate} cannot connect to Cassandra 3.11 or ScyllaDB. */
class OldServerTest {
  @Test
  void aServerWithoutPeersV2AndWithOtherTokensIsUsed() {
    try (ScriptedCluster cluster = new ScriptedCluster(1)) {
      cluster.node(0).actsAsCassandra3();
      try (Session session = cluster.connect()) {
        session.execute("INSERT");
      }
      assertThat(cluster.node(0).asked()).isEqualTo(1);
    }
  }

  @Test
  void eachStatementRunsInTheKeyspaceThatTheSessionHadAtItsCall() {
    try (ScriptedCluster cluster = new ScriptedCluster(1)) {
      List<String> runs = new CopyOnWriteArrayList<>();
      actsWithKeyspaces(cluster.node(0), runs);
      try (Session session =
          Session.builder().contactPoint(cluster.node(0).address()).keyspace("a").build()) {
        List<CompletableFuture<?>> answers = new ArrayList<>();
        for (int i = 0; i < 50; i++) {
          session.execute("USE " + (i % 2 == 0 ? "b" : "c"));
          answers.add(
              session.executeAsync(Statement.of("LIST a").inKeyspace("a")).toCompletableFuture());
          answers.add(
              session.executeAsync("LIST " + (i % 2 == 0 ? "b" : "c")).toCompletableFuture());
        }
        answers.forEach(CompletableFuture::join);
        assertThatThrownBy(() -> session.execute(Statement.of("LIST gone").inKeyspace("gone")))
            .hasMessageContaining("no keyspace");
        session.execute("LIST c");
      }
      assertThat(runs).hasSize(101).containsOnly("LIST a in a", "LIST b in b", "LIST c in c");
    }
  }

  @Test
  void aUseDoesNotOvertakeAnUnansweredStatement() {
    try (ScriptedCluster cluster = new ScriptedCluster(1)) {
      List<String> runs = new CopyOnWriteArrayList<>();
      actsWithKeyspaces(cluster.node(0), runs);
      try (Session session = cluster.connect()) {
        for (int i = 0; i < 16; i++) {
          session.executeAsync("HANG");
        }
        assertThatThrownBy(
                () -> session.execute(Statement.of("USE b").withTimeout(Duration.ofMillis(200))))
            .hasMessageContaining("before it was sent");
        assertThat(session.keyspace()).isNull();
        cluster.node(0).stop(); // or else the session would wait for the answers
      }
    }
  }

  /** Notes each statement with the keyspace of its connection, which has a thread of its own. */
  private static void actsWithKeyspaces(ScriptedCluster.Node node, List<String> runs) {
    ThreadLocal<String> keyspace = new ThreadLocal<>();
    node.actsAsCassandra3();
    node.answers(request -> {
      String text = ((Request.Query) request).query().replace("\"", "");
      if (text.equals("USE gone")) {
        return new Response.Failure(ErrorCode.INVALID, "no keyspace");
      }
      if (text.startsWith("USE ")) {
        keyspace.set(text.substring(4));
        return new Response.SetKeyspace(keyspace.get());
      }
      runs.add(text + " in " + keyspace.get());
      return text.equals("HANG") ? null : Response.VoidResult.INSTANCE;
    });
  }
}
