package io.quorate.lab;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** If this breaks, the documentation has a dead link, or names a test that is gone. */
class DocumentationTest {
  private static final Path ROOT = root();
  private static final Pattern CLASS = Pattern.compile("`([A-Z]\\w*[a-z][A-Z]\\w*)[`.#]");
  private static final Pattern CAPITALIZED = Pattern.compile("[A-Z]\\w+");
  private static final Pattern MESSAGE = Pattern.compile("^\\| `([^`]+)` \\|", Pattern.MULTILINE);

  /** The outputs of commands. Those of the lab are tables, which its own tests compare. */
  private static final Pattern SESSION =
      Pattern.compile("(?ms)^ *```\\n *\\$ \\./quorate (?!lab)[^\\n]*(.*?)```");

  /** Phrases that the code joins from several strings. */
  private static final Set<String> JOINED =
      Set.of(
          "which may lack writes since",
          "two rounds after it is back or replaced",
          "two rounds after these nodes are back or replaced",
          "the bank has a total of",
          "the restored cluster has a total of",
          "and its schema and roles",
          "because the archived log of",
          "clients can connect without",
          "sizes at all nodes",
          "state of the contacted node",
          "problems of the contacted node");

  private static final String EXAMPLE_NAMES = "monday|tuesday|nightly|items?";

  /** The variable parts of a message, such as addresses and names, and punctuation. */
  private static final Pattern VARIABLE =
      Pattern.compile(
          "\\S*[\\d…'/A-Z]\\S*|\\S*\\.\\w\\S*|[:;,()·.|✓=]|<.*>|  |\\b(" + EXAMPLE_NAMES + ")\\b");

  private static final Pattern LINK = Pattern.compile("\\]\\(([^)\\s]+)\\)");

  @Test
  void linksPointToExistingFilesAndHeadings() throws IOException {
    Map<Path, Set<String>> anchors = new HashMap<>();
    for (Path page : pages()) {
      anchors.put(page, anchors(Files.readString(page)));
    }
    assertThat(anchors).containsKey(ROOT.resolve("README.md"));
    List<String> dead = new ArrayList<>();
    int links = 0;
    for (Path page : anchors.keySet()) {
      for (MatchResult link : LINK.matcher(prose(Files.readString(page))).results().toList()) {
        links++;
        if (!link.group(1).contains("://") && !exists(page, link.group(1), anchors)) {
          dead.add(ROOT.relativize(page) + " -> " + link.group(1));
        }
      }
    }
    assertThat(dead).isEmpty();
    assertChecked(300, links, "links");
  }

  private static void assertChecked(int least, int count, String things) {
    System.out.println(count + " " + things + " were checked");
    assertThat(count).as(things).isGreaterThanOrEqualTo(least);
  }

  /** The documentation names the test of each guarantee, and the main classes. */
  @Test
  void namedClassesAndAlertsExist() throws IOException {
    List<String> code = sources("src");
    code.add(Files.readString(ROOT.resolve("docs/monitoring/alerts.yml")));
    // Searching these few words is much faster than searching all the code for each name.
    String words =
        code.stream()
            .flatMap(source -> CAPITALIZED.matcher(source).results())
            .map(MatchResult::group)
            .distinct()
            .collect(Collectors.joining(" "));
    int names = 0;
    for (Path page : pages()) {
      if (page.endsWith("cassandra-metrics.md")) {
        continue; // its names are those of Cassandra
      }
      List<String> named =
          CLASS
              .matcher(prose(Files.readString(page)))
              .results()
              .map(name -> name.group(1))
              .toList();
      assertThat(named)
          .as("classes and alerts named in %s", ROOT.relativize(page))
          .allMatch(words::contains);
      names += named.size();
    }
    assertChecked(300, names, "names");
  }

  /** The site takes its menu from this index. */
  @Test
  void theIndexOfTheGuideHasEachPageWithItsTitle() throws IOException {
    Path index = ROOT.resolve("docs/guide/README.md");
    String text = Files.readString(index);
    for (Path page : guide()) {
      String title = Files.readAllLines(page).getFirst().substring("# ".length());
      if (!page.equals(index)) {
        assertThat(text).containsOnlyOnce("\n| [" + title + "](" + page.getFileName() + ") |");
      }
    }
  }

  /** Users search the pages for the message on their screen. */
  @Test
  void documentedMessagesAndOutputsExistInTheCode() throws IOException {
    String texts = texts();
    List<String> unknown = new ArrayList<>();
    int quotes = 0;
    for (Path page : guide()) {
      for (String quote : quotes(page)) {
        for (String fixed : VARIABLE.split(quote)) {
          boolean isLong = fixed.strip().split(" ").length >= 4;
          quotes += isLong ? 1 : 0;
          if (isLong && !texts.contains(fixed.strip()) && !JOINED.contains(fixed.strip())) {
            unknown.add(page.getFileName() + ": " + fixed.strip());
          }
        }
      }
    }
    assertThat(unknown).as("quoted in the guide, and not in the code").isEmpty();
    assertChecked(150, quotes, "parts of messages");
  }

  /** Returns the messages in the tables of a page, and the lines that its commands print. */
  private static List<String> quotes(Path page) throws IOException {
    String text = Files.readString(page);
    List<String> quotes = new ArrayList<>();
    MESSAGE.matcher(text).results().forEach(message -> quotes.add(message.group(1)));
    for (MatchResult session : SESSION.matcher(text).results().toList()) {
      session.group(1).lines().filter(line -> !line.contains("$ ")).forEach(quotes::add);
    }
    return quotes;
  }

  private static List<Path> guide() throws IOException {
    return pages().stream().filter(page -> page.startsWith(ROOT.resolve("docs/guide"))).toList();
  }

  /** The string literals in the main code; concatenated literals are one text. */
  private static String texts() throws IOException {
    StringBuilder texts = new StringBuilder(Files.readString(ROOT.resolve("quorate")));
    for (String source : sources("src/main")) {
      source.lines().filter(line -> line.contains("\"")).map(String::strip).forEach(texts::append);
    }
    return texts.toString().replace("\"+ \"", "").replace("\" + \"", "");
  }

  /** All Java files below this directory of any module. */
  private static List<String> sources(String directory) throws IOException {
    List<String> sources = new ArrayList<>();
    List<Path> modules =
        Pattern.compile("<module>(.*?)<")
            .matcher(Files.readString(ROOT.resolve("pom.xml")))
            .results()
            .map(module -> ROOT.resolve(module.group(1)))
            .filter(module -> Files.isDirectory(module.resolve(directory)))
            .toList();
    for (Path module : modules) {
      try (Stream<Path> files = Files.walk(module.resolve(directory))) {
        for (Path file : files.filter(it -> it.toString().endsWith(".java")).toList()) {
          sources.add(Files.readString(file));
        }
      }
    }
    return sources;
  }

  private static boolean exists(Path page, String link, Map<Path, Set<String>> anchors) {
    int hash = link.indexOf('#');
    String file = hash < 0 ? link : link.substring(0, hash);
    Path target = file.isEmpty() ? page : page.resolveSibling(file).normalize();
    return hash < 0
        ? Files.exists(target)
        : anchors.getOrDefault(target, Set.of()).contains(link.substring(hash + 1));
  }

  /** The Markdown files of the project, without generated ones. */
  private static List<Path> pages() throws IOException {
    try (Stream<Path> top = Files.list(ROOT);
        Stream<Path> docs = Files.walk(ROOT.resolve("docs"))) {
      return Stream.concat(top, docs).filter(file -> file.toString().endsWith(".md")).toList();
    }
  }

  /** The anchors that GitHub gives to headings. */
  private static Set<String> anchors(String page) {
    Set<String> anchors = new HashSet<>();
    for (String line : prose(page).lines().filter(line -> line.matches("#+ .*")).toList()) {
      String heading = line.replaceFirst("#+ ", "").toLowerCase(Locale.ROOT);
      anchors.add(heading.replaceAll("[^\\p{L}\\p{N} _-]", "").replace(' ', '-'));
    }
    return anchors;
  }

  /** The page without its blocks of code. */
  private static String prose(String page) {
    return page.replaceAll("(?ms)^```.*?^```$", "");
  }

  /** Tests run in the directory of their module, or above it. */
  private static Path root() {
    @Nullable Path directory = Path.of("").toAbsolutePath();
    while (directory != null && !Files.exists(directory.resolve("ARCHITECTURE.md"))) {
      directory = directory.getParent();
    }
    assertThat(directory).as("the root of the source tree").isNotNull();
    return directory;
  }
}
