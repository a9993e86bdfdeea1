package io.quorate.testing;

import static org.assertj.core.api.Assertions.assertThat;

import com.datastax.oss.driver.api.core.CqlSession;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * The example of the user guide. If this breaks, the tests of applications cannot use a node, or
 * see each other's tables.
 */
@ExtendWith(QuorateExtension.class)
@Tag("ci")
class OrdersIT {
  @Test
  void anOrderIsStored(TestKeyspace keyspace) {
    keyspace.execute("CREATE TABLE orders (id int PRIMARY KEY, item text)");
    try (CqlSession session =
        CqlSession.builder()
            .addContactPoint(keyspace.contactPoint())
            .withLocalDatacenter(keyspace.datacenter())
            .withKeyspace(keyspace.name())
            .build()) {
      session.execute("INSERT INTO orders (id, item) VALUES (1, 'lamp')");
    }
    assertThat(keyspace.execute("SELECT item FROM orders"))
        .extracting(row -> row.getString("item"))
        .containsExactly("lamp");
  }

  @Test
  void aNewTestHasNoOrders(TestKeyspace keyspace) {
    keyspace.execute("CREATE TABLE orders (id int PRIMARY KEY, item text)");
    assertThat(keyspace.execute("SELECT * FROM orders").first()).isNull();
  }
}
