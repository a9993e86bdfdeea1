package io.quorate.cql;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cql.parser.CqlParser;
import io.quorate.cql.schema.Descriptions;
import io.quorate.metadata.schema.KeyspaceMetadata;
import io.quorate.protocol.types.CqlType.Scalar;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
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

  private static void run(Cql cql, String script) {
    List.of(script.strip().split(";")).forEach(cql::run);
  }

  private static KeyspaceMetadata keyspace(Cql cql, String name) {
    return Objects.requireNonNull(cql.coordinator.metadata.keyspace(name));
  }
}
