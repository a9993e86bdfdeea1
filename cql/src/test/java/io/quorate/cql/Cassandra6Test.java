package io.quorate.cql;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cql.request.ClientState;
import io.quorate.cql.schema.Descriptions;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** If this breaks, a statement that was written for Cassandra 6 fails, or has another result. */
class Cassandra6Test {
  private final Cql cql = new Cql();

  Cassandra6Test() {
    run(
        """
        CREATE TYPE u (a int, b int);
        CREATE TABLE t (k text, c text, v text, n int, PRIMARY KEY (k, c));
        INSERT INTO t (k, c, v) VALUES ('lamp', 'red', 'a_b%c');
        INSERT INTO t (k, c, v) VALUES ('clamp', 'Red', 'né');
        INSERT INTO t (k, c) VALUES ('desk', 'bordeaux red');
        """);
  }

  private void run(String script) {
    List.of(script.strip().split(";")).forEach(cql::run);
  }

  private List<String> annotations() {
    return Descriptions.script(cql.coordinator.metadata.keyspaces())
        .lines()
        .filter(line -> line.matches("(COMMENT|SECURITY) .*"))
        .toList();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      quoteCharacter = '~',
      textBlock =
          """
          k LIKE '%lamp';                 'clamp' 'lamp'
          k LIKE 'lamp';                  'lamp'
          c LIKE 'red%';                  'lamp'
          k = 'desk' AND c LIKE '%x r%';  'desk'
          v LIKE '%é' AND c LIKE 'R%';    'clamp'
          v LIKE 'a_b%c';                 'lamp'
          v LIKE 'n_';                    ~~
          v LIKE 'a%c';                   ~~
          """)
  void likeIsAFilter(String where, String keys) {
    String select = "SELECT k FROM t WHERE " + where;

    assertThat(String.join(" ", cql.rows(select + " ALLOW FILTERING").stream().sorted().toList()))
        .isEqualTo(keys);
    assertThat(cql.error(select)).contains("use ALLOW FILTERING");
  }

  @Test
  void likeHasLimits() {
    String select = "SELECT k FROM t WHERE v LIKE '%%%s%%' ALLOW FILTERING";

    assertThat(cql.error(select.formatted(""))).isEqualTo("LIKE value can't be empty.");
    assertThat(cql.error(select.formatted("a".repeat(256)))).contains("at most 255 bytes");
    assertThat(
            cql.error(
                "CREATE MATERIALIZED VIEW m AS SELECT * FROM t WHERE k IS NOT NULL AND c LIKE 'a%' PRIMARY KEY (c, k)"))
        .startsWith("Unsupported \"LIKE\" relation");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      quoteCharacter = '~',
      textBlock =
          """
          length(v), octet_length(v), length('😀');         2 3 2
          octet_length((bigint) 1), octet_length(n);        8 null
          format_bytes(900), format_bytes(102769);          '900 B' '100.36 KiB'
          format_bytes(2147483647), format_bytes('0');      '2 GiB' '0 B'
          format_bytes(1563401650, 'MiB');                  '1490.98 MiB'
          format_bytes(1, 'GiB', 'KiB'), format_bytes(n);   '1048576 KiB' null
          format_time(0), format_time(7704000);             '0 ms' '2.14 h'
          format_time(1500, 's'), format_time(2, 'm', 'µs'); '1.5 s' '120000000 us'
          """)
  void functionsMeasureAndFormat(String selection, String row) {
    assertThat(cql.rows("SELECT " + selection + " FROM t WHERE k = 'clamp'")).containsExactly(row);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      quoteCharacter = '~',
      textBlock =
          """
          length(n);               requires an argument of type text
          format_bytes(-1);        value must be non-negative
          format_bytes(v);         unable to convert string 'né'
          format_bytes(1.5);       requires a whole number
          format_bytes(1, 'TB');   Supported units are: B, KiB, MiB, GiB
          format_time(1, null);    none of the arguments may be null
          format_time();           Invalid number of arguments
          """)
  void wrongCallsAreRefused(String call, String error) {
    assertThat(cql.error("SELECT " + call + " FROM t WHERE k = 'clamp'")).contains(error);
  }

  @Test
  void annotationsFollowTheirObjects() {
    run(
        """
        COMMENT ON KEYSPACE ks IS 'it''s';
        COMMENT ON TABLE t IS 'table';
        SECURITY LABEL ON TABLE ks.t IS 'internal';
        COMMENT ON COLUMN t.c IS 'key';
        SECURITY LABEL FOR anyone ON COLUMN ks.t.v IS 'personal';
        COMMENT ON TYPE u IS 'type';
        COMMENT ON FIELD u.b IS 'field';
        CREATE TABLE plain LIKE t;
        CREATE TABLE labelled LIKE t WITH SECURITY LABELS;
        ALTER TABLE t RENAME c TO d;
        ALTER TYPE u RENAME b TO c AND a TO b;
        ALTER TABLE t DROP v;
        ALTER TABLE t ADD v text;
        ALTER KEYSPACE ks WITH durable_writes = false;
        """);

    assertThat(cql.warnings).hasSize(2).first().asString().contains("FOR has no effect");
    assertThat(annotations())
        .containsExactly(
            "COMMENT ON KEYSPACE ks IS 'it''s';",
            "COMMENT ON TYPE ks.u IS 'type';",
            "COMMENT ON FIELD ks.u.c IS 'field';",
            "SECURITY LABEL ON TABLE ks.labelled IS 'internal';",
            "SECURITY LABEL ON COLUMN ks.labelled.v IS 'personal';",
            "SECURITY LABEL ON TABLE ks.t IS 'internal';",
            "COMMENT ON COLUMN ks.t.d IS 'key';");
    assertThat(cql.rows("SELECT * FROM system_views.schema_comments"))
        .contains("'TABLE' 'ks' 't' '' '' '' 'table'", "'FIELD' 'ks' '' '' 'u' 'c' 'field'");

    run("DROP TABLE t; DROP TABLE labelled; DROP TYPE u; COMMENT ON KEYSPACE ks IS NULL");
    run("CREATE TABLE t (d int PRIMARY KEY); CREATE TYPE u (c int)");
    assertThat(annotations()).isEmpty();
  }

  @Test
  void wrongAnnotationsAreRefused() {
    assertThat(cql.error("COMMENT ON TABLE x IS 'a'")).isEqualTo("Table 'ks.x' doesn't exist");
    assertThat(cql.error("COMMENT ON FIELD u.x IS 'a'")).startsWith("Field 'x' doesn't exist");
    assertThat(cql.error("COMMENT ON KEYSPACE system IS 'a'")).contains("not user-modifiable");
    assertThat(cql.error("SECURITY LABEL ON TYPE u IS ''")).contains("label to empty string");
    assertThat(cql.error("COMMENT ON TYPE u IS '" + "a".repeat(1_025) + "'")).contains("at most");
  }

  @Test
  void annotationsAndTheListOfSuperusersNeedPermissions() {
    ClientState administrator = cql.client;
    run(
        """
        CREATE ROLE anna WITH LOGIN = true;
        CREATE ROLE boss WITH SUPERUSER = true;
        CREATE ROLE heir;
        GRANT boss TO heir;
        GRANT ALTER ON t TO anna;
        """);
    cql.logIn("anna");
    cql.run("COMMENT ON COLUMN t.v IS 'a'");
    assertThat(cql.error("COMMENT ON KEYSPACE ks IS 'a'")).contains("no ALTER permission");
    assertThat(cql.error("SECURITY LABEL ON FIELD u.a IS 'a'")).contains("no ALTER permission");
    assertThat(cql.error("LIST SUPERUSERS")).contains("not authorized");

    cql.client = administrator;
    cql.run("GRANT DESCRIBE ON ALL ROLES TO anna");
    cql.logIn("anna");
    assertThat(cql.rows("LIST SUPERUSERS")).containsExactly("'boss'", "'heir'");
  }

  @Test
  void newOptionsWarnUnlessTheyHaveTheirDefault() {
    run(
        """
        ALTER KEYSPACE ks WITH durable_writes = true AND fast_path = 'simple';
        ALTER TABLE t WITH fast_path = 'keyspace' AND transactional_mode = 'off'
            AND transactional_migration_from = 'none' AND auto_repair = {'full_enabled': 'true',
            'incremental_enabled': 'true', 'preview_repaired_enabled': 'true', 'priority': '0'};
        """);
    assertThat(cql.warnings).isEmpty();

    run(
        """
        ALTER KEYSPACE ks WITH fast_path = {'size': 2};
        ALTER TABLE t WITH transactional_migration_from = 'off' AND auto_repair = {'priority': '3'}
            AND compression = {'class': 'ZstdDictionaryCompressor', 'training_min_frequency': '0m'}
            AND compaction = {'class': 'UnifiedCompactionStrategy', 'parallelize_output_shards': true};
        """);
    assertThat(cql.warnings.stream().map(warning -> warning.split(" ")[2]))
        .containsExactlyInAnyOrder(
            "fast_path",
            "transactional_migration_from",
            "auto_repair",
            "class",
            "parallelize_output_shards");
  }
}
