package io.quorate.cql;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cql.parser.CqlParser;
import io.quorate.cql.schema.Descriptions;
import io.quorate.environment.simulated.Seeds;
import io.quorate.metadata.schema.KeyspaceMetadata;
import io.quorate.protocol.types.CqlType.Scalar;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** If this breaks, the output of {@code DESCRIBE} cannot be run, or creates another schema. */
class DescribeReplayTest {
  /** Returns the keywords of the grammar, and the other words with a meaning. */
  static Set<String> words() {
    Set<String> words =
        new TreeSet<>(
            List.of("true", "false", "p1d", "varchar", "map", "tuple", "vector", "byte", "enum"));
    Stream.of(Scalar.values()).forEach(scalar -> words.add(scalar.toString()));
    for (int type = 1; type <= CqlParser.VOCABULARY.getMaxTokenType(); type++) {
      String word = CqlParser.VOCABULARY.getSymbolicName(type);
      if (word != null) {
        words.add(word.toLowerCase(Locale.ROOT));
      }
    }
    return words;
  }

  @ParameterizedTest
  @MethodSource("words")
  @Tag("soak")
  void eachWordCanBeAName(String word) {
    Cql cql = new Cql();
    run(
        cql,
        """
        CREATE KEYSPACE @ WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1};
        CREATE TYPE @.@ (@ int);
        CREATE TABLE @.@ (k int, @ int, a @, b list<frozen<@>>, PRIMARY KEY (k, @));
        CREATE INDEX @ ON @.@ (@);
        """
            .replace("@", '"' + word + '"'));
    KeyspaceMetadata before = keyspace(cql, word);
    cql.run("DROP KEYSPACE \"" + word + '"');

    run(cql, Descriptions.script(List.of(before)));

    KeyspaceMetadata after = keyspace(cql, word);
    assertThat(after.types()).isEqualTo(before.types());
    assertThat(Objects.requireNonNull(after.table(word)).columns())
        .isEqualTo(Objects.requireNonNull(before.table(word)).columns());
  }

  /** An operator runs the script, so no text of a user may become a statement of its own. */
  @Test
  @Tag("seeded")
  void hostileNamesAndTextsStayInTheirStatements() {
    for (long seed : Seeds.of(40)) {
      Random random = Seeds.random(seed);
      String name = '"' + hostile(random).replace("\"", "\"\"") + '"';
      String text = "'" + hostile(random).replace("'", "''") + "'";
      Cql cql = new Cql();
      """
      CREATE TYPE ks.%1$s (%1$s text)
      CREATE TABLE t (k text, %1$s text, u frozen<%1$s>, PRIMARY KEY (k, %1$s)) WITH comment = %2$s
      ALTER TABLE t ADD m text MASKED WITH mask_replace(%2$s)
      ALTER TABLE t ADD n frozen<%1$s> MASKED WITH mask_replace({%1$s: %2$s})
      CREATE TABLE checked (k int PRIMARY KEY, %1$s int CHECK %1$s > 0)
      CREATE INDEX i ON t (%1$s)
      COMMENT ON COLUMN ks.t.%1$s IS %2$s
      SECURITY LABEL ON TYPE ks.%1$s IS %2$s
      CREATE MATERIALIZED VIEW v AS SELECT * FROM t WHERE k = to_json((%1$s){%1$s: %2$s}) AND %1$s > %2$s PRIMARY KEY (%1$s, k)
      """
          .lines()
          .forEach(line -> cql.run(line.formatted(name, text)));
      String script = Descriptions.script(List.of(keyspace(cql, "ks")));
      cql.run("DROP KEYSPACE ks");

      run(cql, script);

      assertThat(Descriptions.script(List.of(keyspace(cql, "ks"))))
          .as("seed %d", seed)
          .isEqualTo(script);
    }
  }

  private static String hostile(Random random) {
    List<String> parts =
        List.of(
            "'", "\"", "$$", ";", "})", ",", "--", "/*", "*/", "\n", "\\", "%s", "<", ".", " X");
    return random.ints(6, 0, parts.size()).mapToObj(parts::get).collect(Collectors.joining());
  }

  private static void run(Cql cql, String script) {
    Pattern.compile("(?:'[^']*+'|\"[^\"]*+\"|[^;])++")
        .matcher(script.strip())
        .results()
        .forEach(statement -> cql.run(statement.group()));
  }

  private static KeyspaceMetadata keyspace(Cql cql, String name) {
    return Objects.requireNonNull(cql.coordinator.metadata.keyspace(name));
  }
}
