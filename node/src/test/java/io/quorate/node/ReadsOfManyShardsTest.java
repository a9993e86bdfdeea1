package io.quorate.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.QueryParameters;
import io.quorate.protocol.Request;
import io.quorate.protocol.Response;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** If this breaks, a scan or a search costs more on a large server than on a small one. */
class ReadsOfManyShardsTest {
  private static final int ROWS = 600;

  private static final List<String> READS =
      List.of(
          "SELECT k FROM t",
          "SELECT count(*) FROM t",
          "SELECT k FROM t WHERE a = 7",
          "SELECT k FROM t WHERE a > 197",
          "SELECT k FROM by_a WHERE a = 7",
          "SELECT k FROM t ORDER BY v ANN OF [3, 1] LIMIT 3");

  @Test
  @Tag("ci")
  void scansAndSearchesReadAsManyBlocksWith64ShardsAsWith2() {
    SimulatedNode small = filled(2);
    SimulatedNode large = filled(64);
    for (String read : READS) {
      long few = blocks(small, read);
      long many = blocks(large, read);
      System.out.printf("%s: %d blocks with 2 shards, %d with 64%n", read, few, many);
      assertThat(many).as(read).isPositive().isEqualTo(few);
    }
  }

  private static SimulatedNode filled(int shards) {
    SimulatedNode node = new SimulatedNode("", shards);
    node.begin();
    run(node, "CREATE TABLE t (k int PRIMARY KEY, a int, v vector<float, 2>)");
    run(node, "CREATE INDEX ON t (a) USING 'sai'");
    run(node, "CREATE INDEX ON t (v) USING 'sai'");
    run(
        node,
        "CREATE MATERIALIZED VIEW by_a AS SELECT a, k FROM t"
            + " WHERE a IS NOT NULL AND k IS NOT NULL PRIMARY KEY (a, k)");
    for (int k = 0; k < ROWS; k++) {
      run(node, "INSERT INTO t (k, a, v) VALUES (%d, %d, [%d, 100])".formatted(k, k % 200, k));
      if (k == ROWS * 3 / 4) {
        node.disturb(SimulatedNode.Between.COMPACTION);
      }
    }
    return node;
  }

  private static long blocks(SimulatedNode node, String read) {
    run(node, read); // after a miss in the cache, a read may begin again on the pool
    long before = node.blocksRead();
    run(node, read);
    return node.blocksRead() - before;
  }

  private static void run(SimulatedNode node, String cql) {
    assertThat(node.ask(new Request.Query(cql, QueryParameters.of(ConsistencyLevel.QUORUM))))
        .as(cql)
        .isNotInstanceOf(Response.Failure.class);
  }
}
