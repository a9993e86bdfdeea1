package io.quorate.cql.parser;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * If this breaks, the CQL reference has no example of some statement. {@code GuideSessionsTest}
 * runs the examples.
 */
class CqlReferenceTest {
  private static final Pattern EXAMPLES = Pattern.compile("(?ms)^```sql\\n(.*?)^```$");

  /** The statements inside a batch or a transaction are indented. */
  private static final Pattern END = Pattern.compile(";\\n(?! |APPLY|COMMIT)");

  @Test
  void everySupportedStatementHasAnExample() throws IOException {
    Set<Class<?>> shown = new HashSet<>();
    try (Stream<Path> pages = Files.list(Path.of("../docs/cql"))) {
      for (Path page : pages.toList()) {
        EXAMPLES
            .matcher(Files.readString(page))
            .results()
            .flatMap(block -> END.splitAsStream(block.group(1)))
            .forEach(example -> shown.add(CqlText.parse(example).statement().getClass()));
      }
    }

    assertThat(kinds(ParsedStatement.class).filter(kind -> !shown.contains(kind)))
        .containsOnly(ParsedStatement.Unsupported.class, ParsedStatement.DropUnsupported.class);
  }

  private static Stream<Class<?>> kinds(Class<?> type) {
    return type.isSealed()
        ? Stream.of(type.getPermittedSubclasses()).flatMap(CqlReferenceTest::kinds)
        : Stream.of(type);
  }
}
