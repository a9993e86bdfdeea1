package io.quorate.system.drivers;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.Session;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.types.CqlType.Scalar;
import io.quorate.protocol.types.JavaValues;
import io.quorate.system.Clients;
import io.quorate.system.InProcessNode;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** If this breaks, a joining node copies code from the guide that does not compile or work. */
@Tag("ci")
class JavaDriverGuideTest {
  private static final Path PAGE = Path.of("../../docs/guide/java-driver.md");
  private static final Path EXAMPLE =
      Path.of("src/test/java/io/quorate/system/drivers/JavaDriverExample.java");

  /** The blocks of the page in a language, without indentation. */
  private static List<String> blocks(String language) throws IOException {
    List<String> blocks =
        Pattern.compile("(?ms)^```" + language + "\\n(.*?)^```$")
            .matcher(Files.readString(PAGE))
            .results()
            .map(block -> withoutIndentation(block.group(1)))
            .toList();
    assertThat(blocks).as("blocks in %s", language).isNotEmpty();
    return blocks;
  }

  private static String withoutIndentation(String text) {
    return text.lines().map(String::strip).collect(Collectors.joining("\n"));
  }

  @Test
  void theCodeOfTheGuideIsThatOfTheExample() throws IOException {
    String example = withoutIndentation(Files.readString(EXAMPLE));
    for (String block : blocks("java")) {
      assertThat(example).contains(block.replace("\"127.0.0.1\"", "ADDRESS"));
    }
  }

  @Test
  void theExamplePrintsTheOutputOfTheGuide(@TempDir Path directory) throws Exception {
    ByteArrayOutputStream printed = new ByteArrayOutputStream();
    try (InProcessNode server = new InProcessNode(directory, JavaDriverExample.ADDRESS, "")) {
      server.awaitReady();
      try (Session session = Clients.builder().contactPoint(JavaDriverExample.ADDRESS).build()) {
        for (String statement : tables()) {
          session.execute(statement.replace("'datacenter1': 3", "'datacenter1': 1"));
        }
      }
      try (Session session = JavaDriverExample.connect();
          PrintStream out = new PrintStream(printed, true, StandardCharsets.UTF_8)) {
        new JavaDriverExample(session, out).run();
      }
    }
    String output = printed.toString(StandardCharsets.UTF_8);
    int end = 0;
    for (String block : blocks("text")) {
      int begin = output.indexOf(block + "\n", end);
      assertThat(begin).as("'%s' in the output, in this order: %s", block, output).isNotNegative();
      end = begin + block.length();
    }
  }

  /** The statements of the page on the first table, to which this page refers. */
  private static List<String> tables() throws IOException {
    String page = Files.readString(PAGE.resolveSibling("first-table.md"));
    return Pattern.compile("(?ms)^CREATE .*?;$")
        .matcher(page)
        .results()
        .map(statement -> statement.group())
        .toList();
  }

  @Test
  void theGuideHasEachLevelAndEachType() throws IOException {
    String page = Files.readString(PAGE);
    for (ConsistencyLevel level : ConsistencyLevel.values()) {
      assertThat(page).containsPattern("(?m)^\\| .*`" + level + "`.* \\| [A-Z]");
    }
    for (Scalar type : Scalar.values()) {
      String line =
          page.lines()
              .filter(row -> row.matches("\\| .*`" + type + "`.* \\| `.*"))
              .findFirst()
              .orElseThrow(() -> new AssertionError("no row for " + type));
      List<String> cells = Arrays.asList(line.split(" *\\| *"));
      List<String> types = List.of(cells.get(1).split(", "));
      List<String> classes = List.of(cells.get(2).split(", "));
      int position = classes.size() == 1 ? 0 : types.indexOf("`" + type + "`");
      assertThat(classes.get(position))
          .as("%s", type)
          .isEqualTo("`" + JavaValues.javaType(type).getSimpleName() + "`");
    }
  }
}
