package io.quorate.migrate.schema;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** If this breaks, a node of Cassandra gets a table before it knows the table's keyspace. */
class SchemaAgreementTest {
  private static Catalog reporting(Supplier<String> versions) {
    return _ -> List.of(new Catalog.Entry(Map.of("schema_version", versions.get())));
  }

  @Test
  void theWaitEndsWhenAllNodesAndTheirGossipAgree() throws InterruptedException {
    // Each attempt asks two nodes, and then the gossip of one.
    Iterator<String> versions = List.of("b", "a", "a", "b", "b", "a", "b", "b", "b").iterator();
    TargetChanges.awaitAgreement(reporting(versions::next), 2, Duration.ofMinutes(1));
    assertThat(versions).isExhausted();
  }

  @Test
  void nodesThatNeverAgreeGiveAnError() {
    Catalog apart = reporting(() -> UUID.randomUUID().toString());
    assertThatThrownBy(() -> TargetChanges.awaitAgreement(apart, 2, Duration.ZERO))
        .hasMessageContaining("do not agree on the schema");
  }
}
