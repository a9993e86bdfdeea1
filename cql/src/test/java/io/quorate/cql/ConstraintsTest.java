package io.quorate.cql;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.protocol.BoundValues;
import io.quorate.protocol.Response;
import io.quorate.protocol.types.BigEndian;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** If this breaks, a table stores a value that its constraints forbid, or refuses a good one. */
class ConstraintsTest {
  private final Cql cql = new Cql();

  private static String message(Response response) {
    return ((Response.Failure) response).message();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      quoteCharacter = '~',
      textBlock =
          """
          int CHECK v > 1 AND v <= 3;         3;            1;            It should be v > 1
          int CHECK v >= 1 AND v < 3;         1;            3;            It should be v < 3
          bigint CHECK v != 1 AND v != -2;    2;            -2;           It should be v != -2
          decimal CHECK v = 1.5;              1.50;         1.51;         It should be v = 1.5
          double CHECK v < 0.5;               -Infinity;    NaN;          It should be v < 0.5
          date CHECK v > '1900-01-01';        '1976-12-06'; '1899-08-06'; be v > '1900-01-01'
          time CHECK v >= '12:00:00';         '12:00:00';   '11:59:59';   be v >= '12:00:00'
          int CHECK v < 9;                    1;            null;         'v' as it is null.
          int CHECK v < 9;                    1;            blobAsInt(0x); 'v' as it is empty.
          text NOT NULL;                      '';           null;         'v' as it is null.
          frozen<list<int>> CHECK NOT NULL;   [];           null;         'v' as it is null.
          text CHECK LENGTH() = 2;            'né';         'abc';        length of 3 and it should be = 2
          text CHECK octet_length() < 3;      'ab';         'né';         length of 3 and it should be < 3
          blob CHECK LENGTH() > 1;            0xffff;       0xff;         length of 1
          text CHECK JSON;                    '{"a": [1]}'; '{"a": 1';    not a valid JSON
          text CHECK JSON();                  '5';          '{} {}';      not a valid JSON
          text CHECK JSON();                  '"a"';        '';           not a valid JSON
          text CHECK REGEXP() = 'a.b';        'aéb';        'aéba';       not match regular expression 'a.b'
          text CHECK REGEXP() = '\\p{Alnum}+'; 'a1';        'é';          not match regular expression '\\p{Alnum}+'
          text CHECK REGEXP() = '&&[\\&&]';    '&&&';        '&&';         not match regular expression
          ascii CHECK REGEXP() != 'it''s';    'its';        'it''s';      does match regular expression 'it''s'
          """)
  void eachConditionAcceptsAndRefuses(String column, String good, String bad, String error) {
    cql.run("CREATE TABLE t (k int PRIMARY KEY, v " + column + ")");

    cql.run("INSERT INTO t (k, v) VALUES (1, " + good + ")");
    assertThat(cql.error("INSERT INTO t (k, v) VALUES (2, " + bad + ")")).contains(error);
    assertThat(cql.rows("SELECT k FROM t")).containsExactly("1");
  }

  /** Each statement writes a wrong value to a column of each kind in turn. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "INSERT INTO t (p, k, c, s, v) VALUES (0, $k, $c, $s, $v)",
        "INSERT INTO t (p, k, c, s, v) VALUES (0, $k, $c, $s, $v) IF NOT EXISTS",
        "INSERT INTO t JSON '{\"p\": 0, \"k\": $k, \"c\": $c, \"s\": $s, \"v\": $v}'",
        "UPDATE t SET s = $s, v = $v + 0 WHERE p = 0 AND k IN (2, $k) AND c IN (2, $c)",
        "UPDATE t SET s = $s, v = $v WHERE p = 0 AND k = $k AND (c) = ($c) IF v = null",
        "BEGIN BATCH INSERT INTO t (p, k, c) VALUES (0, 5, 5) %s APPLY BATCH",
        "BEGIN BATCH INSERT INTO t (p, k, c) VALUES (0, 5, 5) IF NOT EXISTS %s APPLY BATCH",
        "BEGIN TRANSACTION %s; COMMIT TRANSACTION",
        "BEGIN TRANSACTION INSERT INTO t (p, k, c) VALUES (0, 5, 5); %s; COMMIT TRANSACTION"
      })
  void constraintsHoldOnEveryWayIn(String form) {
    cql.run(
        "CREATE TABLE t (p int, k int CHECK k > 0, c int CHECK c > 0, s int static CHECK s > 0, v int CHECK v > 0, PRIMARY KEY ((p, k), c))");
    String statement =
        form.formatted("UPDATE t SET s = $s, v = $v WHERE p = 0 AND k = $k AND c = $c");

    for (String column : List.of("k", "c", "s", "v")) {
      assertThat(cql.error(statement.replace("$" + column, "0").replaceAll("\\$.", "1")))
          .endsWith("It should be " + column + " > 0");
    }
    assertThat(cql.rows("SELECT * FROM t")).isEmpty();
    cql.run(statement.replaceAll("\\$.", "1"));
    assertThat(cql.rows("SELECT k, c, s, v FROM t")).contains("1 1 1 1");
  }

  @Test
  void statementsThatWerePlannedBeforeSeeANewConstraint() {
    cql.run("CREATE TABLE t (k int, c int, v int, PRIMARY KEY (k, c))");
    Response.Prepared insert = cql.prepare("INSERT INTO t (k, c, v) VALUES (?, ?, ?)");
    IntStream.range(0, 10).forEach(_ -> cql.run("INSERT INTO t (k, c, v) VALUES (0, 0, 0)"));

    cql.run("ALTER TABLE t ALTER v CHECK v > 0");
    cql.run("ALTER TABLE t ALTER c CHECK c > 0");

    assertThat(message(cql.execute(insert.statementId(), Cql.bind(insert, 1, 1, 0))))
        .contains("v > 0");
    assertThat(message(cql.execute(insert.statementId(), Cql.bind(insert, 1, 0, 1))))
        .contains("c > 0");
    assertThat(cql.error("INSERT INTO t (k, c, v) VALUES (0, 1, 0)")).contains("v > 0");

    // The old row stays until it is deleted.
    cql.run("DELETE v FROM t WHERE k = 0 AND c = 0");
    assertThat(cql.rows("SELECT * FROM t")).containsExactly("0 0 null");
    cql.run("DELETE FROM t WHERE k = 0 AND c = 0");

    cql.run("ALTER TABLE t ALTER v DROP CHECK");
    cql.execute(insert.statementId(), Cql.bind(insert, 1, 1, 0));
    assertThat(cql.rows("SELECT * FROM t")).containsExactly("1 1 0");
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void computedValuesAreChecked(int otherKey) {
    cql.run("CREATE TABLE t (k int PRIMARY KEY, v int CHECK v >= 0, w int)");
    cql.run("INSERT INTO t (k, v) VALUES (1, 5)");
    String transaction =
        "BEGIN TRANSACTION LET a = (SELECT * FROM t WHERE k = 1); %%s UPDATE t SET w = 1 WHERE k = %d; COMMIT TRANSACTION"
            .formatted(otherKey);

    for (String change : List.of("v -= 6", "v = a.v - 6")) {
      assertThat(cql.error(transaction.formatted("UPDATE t SET " + change + " WHERE k = 1;")))
          .endsWith("It should be v >= 0");
    }
    assertThat(cql.error("UPDATE t SET v += -6 WHERE k = 1 IF EXISTS")).endsWith("v >= 0");
    assertThat(cql.rows("SELECT * FROM t")).containsExactly("1 5 null");

    cql.run(
        transaction.formatted(
            "IF a.v > 5 THEN UPDATE t SET v = -1 WHERE k = 1; ELSE UPDATE t SET v -= 5 WHERE k = 1; END IF"));
    assertThat(cql.rows("SELECT v FROM t WHERE k = 1")).containsExactly("0");
  }

  @Test
  void noStatementLeavesARowWithoutAValueThatIsNotNull() {
    cql.run(
        "CREATE TABLE t (k int, c int, s int static NOT NULL, v int NOT NULL, w int, PRIMARY KEY (k, c))");
    String missing = "' has to be specified as part of this query.";

    assertThat(cql.error("INSERT INTO t (k, c, s) VALUES (1, 1, 1)")).endsWith("'v" + missing);
    assertThat(cql.error("UPDATE t SET v = 1 WHERE k = 1 AND c = 1")).endsWith("'s" + missing);
    assertThat(cql.error("INSERT INTO t JSON '{\"k\": 1, \"c\": 1, \"s\": 1}' DEFAULT UNSET"))
        .endsWith("'v" + missing);
    Response.Prepared update =
        cql.prepare("UPDATE t SET s = 1, w = 1, v = ? WHERE k = ? AND c = 1");
    BoundValues unset = BoundValues.of(List.of(BoundValues.UNSET_VALUE, BigEndian.ofInt(1)));
    assertThat(message(cql.execute(update.statementId(), unset))).endsWith("'v" + missing);
    assertThat(
            cql.error(
                "BEGIN TRANSACTION UPDATE t SET s = 1, w = 1, v += 1 WHERE k = 1 AND c = 1; COMMIT TRANSACTION"))
        .endsWith("'v' as it is null.");
    assertThat(cql.error("DELETE v FROM t WHERE k = 1 AND c = 1"))
        .isEqualTo("Column 'v' can not be set to null.");
    assertThat(cql.rows("SELECT * FROM t")).isEmpty();

    cql.run("UPDATE t SET s = 1 WHERE k = 1");
    cql.run("DELETE w FROM t WHERE k = 1 AND c = 1");
    cql.run("DELETE FROM t WHERE k = 1");
  }

  @Test
  void anErrorShowsNothingOfAMaskedValue() {
    cql.run("CREATE TABLE t (k int PRIMARY KEY, v text MASKED WITH DEFAULT CHECK LENGTH() < 8)");
    cql.run("INSERT INTO t (k, v) VALUES (1, 'secret')");
    cql.run("CREATE ROLE anna WITH LOGIN = true");
    cql.run("GRANT SELECT, MODIFY ON t TO anna");
    String append = "UPDATE t SET v = v + 'xyz' WHERE k = 1 IF EXISTS";

    assertThat(cql.error(append)).endsWith("'v'. Its length should be < 8");
    cql.logIn("anna");
    assertThat(cql.error(append)).contains("no UNMASK nor SELECT_MASKED permission");
    assertThat(cql.error("ALTER TABLE t ALTER v DROP CHECK")).contains("no ALTER permission");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      quoteCharacter = '~',
      textBlock =
          """
          ALTER k CHECK NOT NULL;                         on a partition key column 'k'
          ALTER n CHECK k < 1;                            it operates on: n but on: k
          ALTER n CHECK n < 1 AND n > 1;                  scalar are not satisfiable: n < 1, n > 1
          ALTER n CHECK n = 1 AND n != 1;                 not satisfiable
          ALTER s CHECK LENGTH() > 5 AND LENGTH() <= 4;   LENGTH are not satisfiable
          ALTER n CHECK n > 1 AND n > 2;                  duplicate constraint definitions on column 'n': [n >]
          ADD x int NOT NULL CHECK NOT NULL;              duplicate constraint definitions
          ALTER n CHECK n > 'a';                          Invalid STRING constant
          ALTER n CHECK n > null;                         compares with null
          ALTER s CHECK s > 'a';                          'scalar' can be used only for
          ALTER n CHECK LENGTH() < 1;                     'LENGTH' can be used only for
          ALTER s CHECK LENGTH();                         must be compared with a value
          ALTER s CHECK JSON() = 1;                       cannot be compared
          ALTER s CHECK SIZE() = 1;                       Unrecognized constraint function: size
          ALTER s CHECK REGEXP() > 'a';                   needs = or !=
          ALTER s CHECK REGEXP() = '(a';                  '(a' is not a valid regular expression
          ALTER s CHECK REGEXP() = '[a-z&&b]';            cannot have an intersection
          ADD x set<int> NOT NULL;                        cannot be defined on the column x
          ALTER x CHECK x > 1;                            doesn't exist
          """)
  void wrongDefinitionsAreRefused(String change, String error) {
    cql.run("CREATE TABLE t (k int PRIMARY KEY, n int, s text)");

    assertThat(cql.error("ALTER TABLE t " + change)).contains(error);
  }

  @Test
  void constraintsFollowTheirColumn() {
    cql.run(
        "CREATE TABLE t (k int CHECK k >= 1 AND k <= 1 PRIMARY KEY, v int NOT NULL CHECK v > 0)");
    cql.run(
        "CREATE MATERIALIZED VIEW m AS SELECT * FROM t WHERE v IS NOT NULL AND k IS NOT NULL PRIMARY KEY (v, k)");
    assertThat(cql.error("INSERT INTO t (k, v) VALUES (1, 0)")).contains("v > 0");
    cql.run("DROP MATERIALIZED VIEW m");
    cql.run("ALTER TABLE t RENAME k TO \"Key\"");
    cql.run("CREATE TABLE copy LIKE t");
    cql.run("ALTER TABLE t DROP v");
    cql.run("ALTER TABLE t ADD v int");

    assertThat(cql.rows("DESCRIBE TABLE copy").getFirst())
        .contains(
            "\"Key\" int CHECK \"Key\" >= 1 AND \"Key\" <= 1 PRIMARY KEY,\n    v int CHECK v > 0 AND NOT NULL\n");
    assertThat(
            cql.rows(
                "SELECT column_name, conditions FROM system_views.column_constraints WHERE keyspace_name = 'ks' AND table_name = 't'"))
        .containsExactly("'Key' ['\"Key\" >= 1', '\"Key\" <= 1']");
  }

  @Test
  void theWorkOfPatternsIsBounded() {
    cql.run("CREATE TABLE t (k int PRIMARY KEY, v text CHECK REGEXP() != '(.*a){100}b')");
    String insert = "INSERT INTO t (k, v) VALUES (1, '%s') ";

    cql.run(insert.formatted("a".repeat(1_000))); // this would never end with backtracking
    assertThat(cql.error(insert.formatted("a".repeat(10_000)))).contains("values of at most 7");
    cql.nanosPerReading = 100_000_000;
    assertThat(
            cql.error("BEGIN BATCH " + insert.formatted("a".repeat(10)).repeat(50) + "APPLY BATCH"))
        .contains("more than a second");
  }

  @Test
  void aTableMayHaveManyComparisonsButNotManyPatterns() {
    cql.run("CREATE TABLE t (k int PRIMARY KEY" + columns(", c%1$d int CHECK c%1$d < 9") + ")");
    assertThat(
            cql.error(
                "CREATE TABLE u (k int PRIMARY KEY"
                    + columns(", c%d text CHECK REGEXP() = 'a'")
                    + ")"))
        .contains("at most 100 REGEXP");
    assertThat(cql.error("CREATE TABLE u (k int PRIMARY KEY, v " + "map<check, ".repeat(200)))
        .contains("nested deeper");
  }

  private static String columns(String format) {
    return IntStream.range(0, 200).mapToObj(format::formatted).collect(Collectors.joining());
  }
}
