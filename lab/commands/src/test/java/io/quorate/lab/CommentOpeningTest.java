package io.quorate.lab;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * If this breaks, too many comments open with a question word in place of the noun that they
 * describe: "What a write needs of its node" instead of "The services of the node that a write
 * uses". Newcomers cannot read such comments.
 */
class CommentOpeningTest {
  private static final Set<String> QUESTION_WORDS =
      Set.of("What", "Who", "Whom", "Whose", "Whether", "Those");

  private static final double ALLOWED_SHARE = 0.03;

  /** A string, a character or a comment. Strings are matched because they may contain "//". */
  private static final Pattern TOKEN =
      Pattern.compile(
          "\"\"\"[\\s\\S]*?(?<!\\\\)\"\"\""
              + "|\"[^\"\\\\\n]*(?:\\\\.[^\"\\\\\n]*)*\""
              + "|'(?:\\\\.[^'\n]*|[^'\\\\\n])'"
              + "|/\\*[\\s\\S]*?\\*/"
              + "|//[^\n]*");

  private static final Pattern FIRST_WORD = Pattern.compile("[/*\\s]*(\\w*)");

  @Test
  void fewCommentsStartWithAQuestionWord() throws IOException {
    Map<String, Long> tooMany = new TreeMap<>();
    for (Path sources : mainSources()) {
      String module = sources.subpath(1, sources.getNameCount() - 3).toString();
      List<String> words = new ArrayList<>();
      try (Stream<Path> files = Files.walk(sources)) {
        for (Path file : files.filter(file -> file.toString().endsWith(".java")).toList()) {
          words.addAll(firstWords(Files.readString(file)));
        }
      }
      assertThat(words).as("comments in %s", module).isNotEmpty();
      long found = words.stream().filter(QUESTION_WORDS::contains).count();
      if (found > words.size() * ALLOWED_SHARE) {
        tooMany.put(module, found);
      }
    }
    assertThat(tooMany).as("comments that open with one of %s", QUESTION_WORDS).isEmpty();
  }

  /** Negative control: the count sees comments of each kind, each once, and nothing in strings. */
  @Test
  void commentsAreCountedByTheirFirstWord() {
    assertThat(
            firstWords(
                """
                /** Whose turn it is. */
                class A {
                  /**
                   * What follows. Who knows.
                   */
                  int a; // Those after code

                  // Whether this is so,
                  // What continues the same comment

                  // Who begins another comment
                  String b = "// What is text", c = \"""
                      // Who is text\""";
                  char d = '"'; // Whom
                  /* Plain */
                }
                """))
        .containsExactly("Whose", "What", "Those", "Whether", "Who", "Whom", "Plain");
  }

  /** Returns the directory with the main sources of each module. */
  static List<Path> mainSources() throws IOException {
    List<Path> sources =
        Pattern.compile("<module>(.*?)<")
            .matcher(Files.readString(Path.of("../../pom.xml")))
            .results()
            .map(module -> Path.of("../..", module.group(1), "src/main/java"))
            .filter(Files::isDirectory)
            .toList();
    assertThat(sources).as("modules with sources").hasSizeGreaterThan(10);
    return sources;
  }

  /** The first word of each comment. Line comments on consecutive lines are one comment. */
  private static List<String> firstWords(String source) {
    List<String> words = new ArrayList<>();
    Matcher token = TOKEN.matcher(source);
    int endOfLineComment = -1;
    while (token.find()) {
      boolean line = token.group().startsWith("//");
      if (!line && !token.group().startsWith("/*")) {
        continue;
      }
      boolean continued =
          line
              && endOfLineComment >= 0
              && source.substring(endOfLineComment, token.start()).matches("\n *");
      if (!continued) {
        Matcher first = FIRST_WORD.matcher(token.group());
        words.add(first.lookingAt() ? first.group(1) : "");
      }
      endOfLineComment = line ? token.end() : -1;
    }
    return words;
  }
}
