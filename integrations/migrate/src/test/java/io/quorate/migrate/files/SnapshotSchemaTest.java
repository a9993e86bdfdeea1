package io.quorate.migrate.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.migrate.schema.TargetStatement;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** If this breaks, a user of the source runs statements with the permissions of the operator. */
class SnapshotSchemaTest {
  private static final String TABLE =
      """
      CREATE TYPE IF NOT EXISTS shop.u (f int);
      CREATE TABLE IF NOT EXISTS shop."T" (k int PRIMARY KEY, v u, w int) WITH comment = '; DROP';
      ALTER TABLE shop."T" DROP w USING TIMESTAMP 5;
      CREATE CUSTOM INDEX IF NOT EXISTS i ON shop."T" (v) USING 'sai';
      """;

  @TempDir Path directory;

  private SnapshotSchema read(String script) throws IOException {
    return new SnapshotSchema(
        Files.writeString(directory.resolve("schema.cql"), script), "shop", "T");
  }

  @Test
  void theStatementsOfCassandraAreAccepted() throws IOException {
    assertThat(read(TABLE).statements("shop.T", List.of(), Set.of())).hasSize(4);
    assertThat(read(TABLE).indexes()).singleElement().returns("shop.i", TargetStatement::subject);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "ALTER ROLE eve WITH SUPERUSER = true",
        "DROP TABLE shop.\"T\"",
        "ALTER TABLE shop.other ALTER secret DROP MASKED",
        "ALTER TABLE shop.T DROP v USING TIMESTAMP 5",
        "ALTER TABLE shop.\"T\" ALTER v DROP MASKED",
        "CREATE TYPE other.u (f int)"
      })
  void anyOtherStatementIsRefused(String statement) {
    assertThatThrownBy(() -> read(TABLE + statement))
        .hasMessageContainingAll("schema.cql", statement);
  }

  @Test
  void aMaskIsNoOption() throws IOException {
    String table = "CREATE TABLE shop.\"T\" (k int PRIMARY KEY, v int MASKED WITH DEFAULT) WITH ";
    assertThat(
            read(table + "comment = ''").statements("shop.T", List.of(), Set.of()).getFirst().cql())
        .startsWith(table);
  }

  @Test
  void aViewCannotHideItsTable() throws IOException {
    String view = "CREATE MATERIALIZED VIEW shop.\"T\" AS SELECT k, v %s WHERE v IS NOT NULL";
    Set<String> copied = Set.of("shop.a");
    assertThat(read(view.formatted("FROM shop.a")).isViewOf(copied)).isTrue();
    assertThat(read(view.formatted("FROM shop.b")).isViewOf(copied)).isFalse();
    assertThat(read(view.formatted("/* FROM shop.a WHERE */ FROM shop.b")).isViewOf(copied))
        .isFalse();
  }
}
