package io.quorate.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.protocol.Md5;
import io.quorate.protocol.Request;
import io.quorate.protocol.Response;
import io.quorate.protocol.ResultMetadata;
import io.quorate.protocol.ServerShard;
import io.quorate.protocol.types.CqlType.Scalar;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** If this breaks, threads of a node have to wake one another for most requests. */
class ShardsTest {
  private static final int SHARDS = 3;

  /** Nodes assign connections in turn, but other clients connect at the same time. */
  private static final int[] ASSIGNED = {0, 0, 2, 2, 0, 1, 0, 1, 2};

  private static final Response PREPARED =
      new Response.Prepared(
          new Md5(1, 2),
          new ResultMetadata(List.of(ScriptedCluster.column("k", Scalar.INT))),
          List.of(0),
          ResultMetadata.EMPTY,
          false);

  private interface Condition {
    boolean holds() throws Exception;
  }

  private static void await(Condition condition) throws Exception {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(20);
    while (!condition.holds()) {
      assertThat(System.nanoTime()).isLessThan(deadline);
      Thread.sleep(10);
    }
  }

  /** Returns whether the node gets each request on a connection to the owner of its row. */
  private static boolean reachOwners(
      Session session, PreparedStatement insert, ScriptedCluster.Node node) {
    for (int k = 0; k < 50; k++) {
      node.askedByShard().clear();
      Statement statement = insert.bind(k);
      session.execute(statement);
      int owner = new ServerShard(0, SHARDS, 12).ownerOf(insert.token(statement.values()));
      if (!node.askedByShard().equals(Map.of(owner, 1))) {
        return false;
      }
    }
    return true;
  }

  @Test
  void aRequestIsSentToTheShardThatOwnsItsRow() throws Exception {
    try (ScriptedCluster cluster = new ScriptedCluster(1)) {
      ScriptedCluster.Node node = cluster.node(0);
      node.assigns(i -> new ServerShard(ASSIGNED[i % ASSIGNED.length], SHARDS, 12));
      node.answers(
          request -> request instanceof Request.Prepare ? PREPARED : Response.VoidResult.INSTANCE);
      try (Session session = cluster.connect()) {
        PreparedStatement insert = session.prepare("INSERT");
        await(() -> reachOwners(session, insert, node));
        await(() -> node.openConnections() == SHARDS);
        assertThat(reachOwners(session, insert, node)).isTrue();
      }
    }
  }

  /** A proxy may send all connections to the same shard. */
  @Test
  void aShardThatCannotBeReachedIsNotAwaited() throws Exception {
    try (ScriptedCluster cluster = new ScriptedCluster(1)) {
      ScriptedCluster.Node node = cluster.node(0);
      node.assigns(i -> new ServerShard(1, SHARDS, 12));
      node.answers(
          request -> request instanceof Request.Prepare ? PREPARED : Response.VoidResult.INSTANCE);
      try (Session session = cluster.connect()) {
        session.execute("INSERT");
        assertThat(node.openConnections()).isEqualTo(1);
        session.execute(session.prepare("INSERT").bind(1));
        await(() -> node.openConnections() > SHARDS);
        await(() -> node.openConnections() == SHARDS);
      }
    }
  }
}
