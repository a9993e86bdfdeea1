package io.quorate.cql;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** If this breaks, a table that is created like another one differs from it, or has its rows. */
class CreateTableLikeTest {
  private final Cql cql = new Cql();

  @BeforeEach
  void createSource() {
    cql.run("CREATE TYPE u (x int)");
    cql.run(
        "CREATE TABLE a (k int, j int, c text, gone int, s int static, l list<frozen<u>>, v text"
            + " MASKED WITH mask_inner(1, 1), PRIMARY KEY ((k, j), c)) WITH CLUSTERING ORDER BY (c"
            + " DESC) AND comment = 'first' AND gc_grace_seconds = 5");
    cql.run("ALTER TABLE a DROP gone");
    cql.run("INSERT INTO a (k, j, c) VALUES (1, 1, '')");
  }

  private String definition(String table) {
    return cql.rows("DESCRIBE TABLE " + table).getFirst().replaceFirst(".*CREATE TABLE \\S+", "");
  }

  @Test
  void theCopyHasTheColumnsAndOptionsButNoRows() {
    cql.run("CREATE TABLE b LIKE a");
    assertThat(definition("b")).isEqualTo(definition("a"));
    assertThat(cql.rows("SELECT * FROM b")).isEmpty();
    cql.run("ALTER TABLE b ADD gone text");
  }

  @Test
  void givenOptionsReplaceThoseOfTheSource() {
    cql.run("CREATE TABLE b LIKE a WITH comment = 'second'");
    cql.run("CREATE TABLE IF NOT EXISTS b LIKE a");
    assertThat(definition("b")).isEqualTo(definition("a").replace("first", "second"));
    assertThat(cql.error("CREATE TABLE b LIKE a")).contains("already existing");
    assertThat(cql.error("CREATE TABLE c LIKE x")).isEqualTo("Source Table 'ks.x' doesn't exist");
  }

  @Test
  void indexesAreCopiedOnRequest() {
    cql.run("CREATE INDEX by_v ON a (v) USING 'sai'");
    cql.run("CREATE TABLE b LIKE a");
    cql.run("CREATE TABLE c LIKE a WITH comment = '' AND INDEXES");
    assertThat(cql.rows("SELECT table_name, index_name, options FROM system_schema.indexes"))
        .containsExactly(
            "'a' 'by_v' {'class_name': 'sai', 'target': 'v'}",
            "'c' 'c_v_idx' {'class_name': 'sai', 'target': 'v'}");
  }

  @Test
  void anotherKeyspaceNeedsTheSameUserTypes() {
    assertThat(cql.error("CREATE TABLE other.b LIKE a")).startsWith("Target Keyspace 'other'");
    cql.run("CREATE KEYSPACE other WITH replication = {'class': 'SimpleStrategy'}");
    assertThat(cql.error("CREATE TABLE other.b LIKE a")).startsWith("UDTs u do not exist");
    cql.run("CREATE TYPE other.u (y int)");
    assertThat(cql.error("CREATE TABLE other.b LIKE a")).endsWith("different structure.");
    cql.run("ALTER TYPE other.u RENAME y TO x");
    cql.run("CREATE TABLE other.b LIKE a");
    cql.run("ALTER TYPE other.u ADD z int");
    cql.run("INSERT INTO other.b (k, j, c, l) VALUES (1, 1, '', [{z: 2}])");
    assertThat(cql.rows("SELECT l FROM other.b")).containsExactly("[{x: null, z: 2}]");
  }
}
