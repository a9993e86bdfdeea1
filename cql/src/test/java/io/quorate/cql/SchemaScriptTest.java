package io.quorate.cql;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.coordinator.metadata.ChangeOutcome;
import io.quorate.coordinator.metadata.ColumnMetadata;
import io.quorate.coordinator.metadata.MetadataChange;
import io.quorate.coordinator.metadata.TableMetadata;
import io.quorate.cql.schema.SchemaScript;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/**
 * If this breaks, columns get other ids when the schema of a backup is created again, and show the
 * values of other columns.
 */
class SchemaScriptTest {
  private static TableMetadata table(Cql cql, String name) {
    TableMetadata metadata = cql.coordinator.metadata().table("ks", name);
    if (metadata == null) {
      throw new AssertionError("no table " + name);
    }
    return metadata;
  }

  private static List<ColumnMetadata> columns(Cql cql, String table) {
    List<ColumnMetadata> columns = new ArrayList<>(table(cql, table).columns());
    columns.sort(Comparator.comparingInt(ColumnMetadata::id));
    return columns;
  }

  @Test
  void columnsKeepTheirIds() {
    Cql cql = new Cql();
    cql.run("CREATE TYPE ks.inner (a int)");
    cql.run("CREATE TYPE ks.aaa (b frozen<inner>)");
    cql.run("CREATE TABLE ks.plain (z text, k int PRIMARY KEY, a list<int>, m frozen<aaa>)");
    cql.run(
        "CREATE TABLE ks.changed (c int, k int, z text, s int static, a int, PRIMARY KEY (k, c))"
            + " WITH CLUSTERING ORDER BY (c DESC)");
    cql.run("ALTER TABLE ks.changed DROP z");
    cql.run("ALTER TABLE ks.changed ADD b text");
    cql.run("ALTER TABLE ks.changed ADD \"Other\" int");
    cql.run("ALTER TABLE ks.changed DROP b");
    cql.run("ALTER TABLE ks.changed ADD b blob");
    cql.run("ALTER TABLE ks.changed DROP s USING TIMESTAMP 12345");
    droppedByAnEarlyBuild(cql);
    String script = SchemaScript.of(cql.coordinator.metadata().keyspaces());

    Cql again = new Cql();
    again.run("DROP KEYSPACE ks");
    for (String statement : script.split(";\n")) {
      again.run(statement);
    }
    for (String table : List.of("plain", "changed")) {
      assertThat(columns(again, table)).as(script).isEqualTo(columns(cql, table));
    }
    for (String name : List.of("z", "b", "s")) {
      assertThat(table(again, "changed").dropped(name))
          .as("when %s was dropped", name)
          .isEqualTo(table(cql, "changed").dropped(name));
    }
  }

  /** An early build gave a new id to a column that was added again. */
  private static void droppedByAnEarlyBuild(Cql cql) {
    TableMetadata before = table(cql, "changed");
    ColumnMetadata column = Objects.requireNonNull(before.column("a"));
    TableMetadata after =
        before
            .withoutColumn(column, 7)
            .withColumn(column.name(), column.type(), ColumnMetadata.Kind.REGULAR);
    ChangeOutcome outcome =
        cql.coordinator.metadata.apply(new MetadataChange.AlterTable(before, after));
    cql.coordinator.metadata = ((ChangeOutcome.Applied) outcome).metadata();
  }
}
