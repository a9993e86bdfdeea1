package io.quorate.cql.parser;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** If this breaks, a user who knows SQL gets a bare syntax error, or advice for another mistake. */
class SqlLessonsTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '~',
      value = {
        "SELECT * FROM a JOIN b ON a.k = b.k | no JOIN",
        "SELECT x.v FROM a x LEFT OUTER JOIN b y ON x.k = y.k | no JOIN",
        "select * from a where k = 1 or k = 2 | IN (1, 2)",
        "SELECT * FROM a LIMIT 5 OFFSET 10 | no OFFSET",
        "SELECT * FROM a LIMIT 10, 5 | no OFFSET",
        "SELECT * FROM a WHERE k IN (SELECT k FROM b) | no subqueries",
        "SELECT * FROM a WHERE k = (SELECT max(k) FROM b) | no subqueries",
        "SELECT * FROM (SELECT k FROM b) | no subqueries",
        "INSERT INTO a (k) SELECT k FROM b | no subqueries",
        "SELECT k FROM a UNION SELECT k FROM b | each SELECT alone",
        "SELECT k, count(*) FROM a GROUP BY k HAVING count(*) > 1 | no HAVING",
        "SELECT count(DISTINCT v) FROM a | SELECT DISTINCT id",
        "SELECT TOP 10 * FROM a | LIMIT 10",
        "SELECT 1; | FROM system.local",
        "SELECT now() | FROM system.local",
        "SELECT u.name FROM shop.users u WHERE u.k = 1 | no alias",
        "SELECT * FROM users AS u | no alias",
        "SELECT * FROM a WHERE v IS NULL | search for null",
        "SELECT * FROM a WHERE v <> 1 | !=",
        "INSERT INTO a (k, v) VALUES (1, 'x'), (2, 'y') | one INSERT for each row",
        "INSERT INTO a (k, v) VALUES (?, ?), (?, ?) | one INSERT for each row",
        "INSERT INTO shop.a VALUES (1, 'x') | names its columns",
        "INSERT INTO a (k) VALUES (1) ON CONFLICT DO NOTHING | IF NOT EXISTS",
        "INSERT IGNORE INTO a (k) VALUES (1) | IF NOT EXISTS",
        "REPLACE INTO a (k) VALUES (1) | plain INSERT",
        "INSERT INTO a (k) VALUES (1) RETURNING k | no RETURNING",
        "UPDATE a SET v = 'x'; | WHERE id = 1",
        "DELETE FROM a | TRUNCATE",
        "CREATE KEYSPACE x; | WITH replication",
        "CREATE SCHEMA IF NOT EXISTS x | WITH replication",
        "CREATE DATABASE shop | CREATE KEYSPACE shop WITH",
        "CREATE VIEW v AS SELECT * FROM a | CREATE MATERIALIZED VIEW",
        "CREATE TABLE a (k varchar(20) PRIMARY KEY) | write text",
        "CREATE TABLE a (k int PRIMARY KEY, v decimal(10, 2)) | write decimal",
        "CREATE TABLE a (k int AUTO_INCREMENT PRIMARY KEY) | uuid()",
        "DELETE FROM a WHERE k = 1 IF v IS NULL | IF name = null",
        "CREATE TABLE a (k int PRIMARY KEY, v int DEFAULT 0) | no default",
        "CREATE TABLE a (k int PRIMARY KEY, v int REFERENCES b (k)) | no foreign keys",
        "CREATE TABLE a (k int PRIMARY KEY, FOREIGN KEY (k) REFERENCES b (k)) | no foreign keys",
        "CREATE TABLE a (k int PRIMARY KEY, v text UNIQUE) | IF NOT EXISTS",
        "CREATE UNIQUE INDEX ON a (v) | IF NOT EXISTS",
        "ALTER TABLE a ADD COLUMN v text | ADD city text",
        "ALTER TABLE a DROP COLUMN v | DROP city",
        "SHOW TABLES | DESCRIBE TABLES",
        "START TRANSACTION | COMMIT TRANSACTION",
        "BEGIN; | COMMIT TRANSACTION",
        "SELECT * FROM `a` | double quotes",
        "SELECT * FROM a WHERE name = \"anna\" | single quotes",
        "SELECT * FROM a WHERE name = \"anna\" AND k = 1 | single quotes",
        "INSERT INTO a (k, v) VALUES (1, \"anna\") | single quotes",
        "SELECT '😀' /* 😀 */ FROM a WHERE k = 1 OR k = 2 | no OR",
      })
  void aHabitOfSqlGetsTheFormOfCql(String statement, String advice) {
    assertThatThrownBy(() -> CqlText.parse(statement))
        .isInstanceOf(SyntaxException.class)
        .hasMessageMatching("line 1:\\d+ no viable alternative at input .*\\)\\. [A-Z].*\\.")
        .hasMessageContaining(advice);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SELECT * FORM a WHERE k = 1 OR k = 2",
        "SELECT * FROM a WHERE v = 'this OR that' LIMIT x",
        "SELECT * FROM a WHER k = 1",
        "SELECT * FROM",
        "SELECT a,",
        "UPDATE a SET v =",
        "INSERT INTO a (k) VALUES (1,)",
        "CREATE KEYSPACE x WITH",
        "CREATE TABLE a (k int PRIMARY KEY, v text CHECK NOT NULL,, w)",
        "",
      })
  void otherMistakesGetNoLesson(String statement) {
    assertThatThrownBy(() -> CqlText.parse(statement)).hasMessageEndingWith(")");
  }

  @Test
  void aLongStatementGetsALessonOnlyForAnEarlyError() {
    String rows = "INSERT INTO a (k) VALUES (0)" + ", (1)".repeat(10_000);
    assertThatThrownBy(() -> CqlText.parse(rows)).hasMessageContaining("one INSERT for each row");
    String late = "SELECT * FROM a WHERE k = 1" + " AND k = 1".repeat(1_000) + " OR k = 2";
    assertThatThrownBy(() -> CqlText.parse(late)).hasMessageEndingWith(")");
  }
}
