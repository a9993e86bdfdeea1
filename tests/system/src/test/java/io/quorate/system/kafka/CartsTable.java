package io.quorate.system.kafka;

import io.quorate.client.Row;
import io.quorate.client.Session;
import io.quorate.client.Statement;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.tools.shell.StatementSplitter;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;

/** A table with clustering columns and a static column, as a topic should have it. */
final class CartsTable {
  static final String NAME = "store.carts";

  private CartsTable() {}

  /** Creates the table, and the table of the published keys as the guide has it. */
  static void create(Session session, int replicas) throws IOException {
    session.execute(
        "CREATE KEYSPACE store WITH replication = {'class': 'NetworkTopologyStrategy', 'datacenter1': %d}"
            .formatted(replicas));
    session.execute(
        "CREATE TABLE store.carts (k int, c int, s int STATIC, v int, PRIMARY KEY (k, c))"
            + " WITH cdc = true AND CLUSTERING ORDER BY (c DESC)");
    StatementSplitter.split(KafkaRig.fromGuide("key_values"))
        .statements()
        .forEach(session::execute);
  }

  /** Returns a write of a row or a static column, or a deletion of any kind. */
  static Statement randomChange(Random random, int partitions) {
    int k = random.nextInt(partitions);
    int c = random.nextInt(20);
    int v = random.nextInt(1_000_000);
    String delete = "DELETE FROM store.carts WHERE k = ?";
    Statement change =
        switch (random.nextInt(30)) {
          case 0 -> Statement.of(delete, k);
          case 1 -> Statement.of(delete + " AND c > ? AND c <= ?", k, c, c + 5);
          case 2, 3, 4 -> Statement.of(delete + " AND c = ?", k, c);
          case 5, 6 -> Statement.of("UPDATE store.carts SET s = ? WHERE k = ?", v, k);
          default -> Statement.of("INSERT INTO store.carts (k, c, v) VALUES (?, ?, ?)", k, c, v);
        };
    return change.withConsistency(ConsistencyLevel.QUORUM);
  }

  /** Returns the value of each key. The static column is a row of its own. */
  static Map<Object, Object> rows(Session session) {
    Map<Object, Object> rows = new HashMap<>();
    Statement all = Statement.of("SELECT * FROM store.carts").withConsistency(ConsistencyLevel.ALL);
    for (Row row : session.execute(all)) {
      if (!row.isNull("c")) {
        rows.put(fields(row, "k", "c"), with(fields(row, "k", "c", "v"), "s"));
      }
      if (!row.isNull("s")) {
        rows.put(with(fields(row, "k"), "c"), with(fields(row, "k", "s"), "c", "v"));
      }
    }
    return rows;
  }

  private static Map<String, Object> fields(Row row, String... names) {
    Map<String, Object> fields = new HashMap<>();
    List.of(names).forEach(name -> fields.put(name, row.value(name)));
    return fields;
  }

  private static Map<String, Object> with(Map<String, Object> fields, String... nulls) {
    List.of(nulls).forEach(name -> fields.put(name, null));
    return fields;
  }
}
