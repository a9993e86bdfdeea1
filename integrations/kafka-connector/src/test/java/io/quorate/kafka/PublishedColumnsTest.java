package io.quorate.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.KeyspaceSchema.ColumnKind;
import io.quorate.client.KeyspaceSchema.ColumnSchema;
import io.quorate.client.KeyspaceSchema.TableSchema;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** If this breaks, a selected value never expires in its topic, or goes to the wrong topic. */
class PublishedColumnsTest {
  @Test
  void eachSelectorNamesItsColumns() {
    List<ColumnSchema> columns =
        Stream.of("a", "b", "ttl", "Q,\"")
            .map(name -> new ColumnSchema(name, "int", ColumnKind.REGULAR, false))
            .toList();
    String selection = "A, ttl(a) AS b, /* b, */ a['b'','], \"Q,\"\"\", (a, b), a.b -- ttl, ";
    assertThat(PublishedColumns.parse(selection, new TableSchema("t", columns, Map.of())))
        .map(it -> it.cql() + " " + it.used().stream().map(ColumnSchema::name).toList())
        .containsExactly(
            "A [a]",
            "ttl(a) AS b [a]",
            "a['b'','] [a]",
            "\"Q,\"\"\" [Q,\"]",
            "(a, b) [a, b]",
            "a.b [a]");
  }
}
