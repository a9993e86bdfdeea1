import javax.xml.parsers.DocumentBuilderFactory;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;

/** The seconds that a class may take in each group. The soak has no budget. */
static final Map<String, Integer> BUDGET_SECONDS = Map.of("basic", 15, "ci", 40);

/** These classes cannot be divided, and have four times the budget. */
static final Set<String> LARGE =
    Set.of("CassandraAnswersTest", "InterleavingsTest", "QuickStartIT", "ScenariosTest");

/** A failure shows this many lines of its stack trace, and of the output of its class. */
static final int FAILURE_LINES = 25;

/** A test that skips itself gives a reason of this form, such as "needs promtool". */
static final Pattern REASON = Pattern.compile("needs [^\\n\\]]*");

/**
 * One test that has run.
 *
 * @param method empty if the set-up of the class has failed
 * @param skipped the reason for which it has skipped itself
 * @param failure its stack trace
 * @param output the file with the output of its class, which exists only if there was any
 */
record Test(
    String type,
    String method,
    double seconds,
    Optional<String> skipped,
    Optional<String> failure,
    Path output) {}

final List<Test> tests = new ArrayList<>();
final List<String> lines = new ArrayList<>();

/**
 * Prints the result of a build, and writes it to {@code target/GROUP-tests.txt}. Fails if a test
 * has failed, or if none has run. Only a basic test may skip itself.
 *
 * @param arguments the group of the tests, and the time at which the build started
 */
void main(String[] arguments) throws Exception {
  String group = arguments[0];
  Instant start = Instant.parse(arguments[1]);
  for (Path report : reportsSince(start)) {
    read(report);
  }
  describeSlowClasses(BUDGET_SECONDS.getOrDefault(group, Integer.MAX_VALUE));
  List<Test> failed = tests.stream().filter(test -> test.failure.isPresent()).toList();
  List<Test> skipped = tests.stream().filter(test -> test.skipped.isPresent()).toList();
  describeFailures(failed);
  section("Skipped:", skipped.stream().map(test -> test.type + ": " + test.skipped.get()));

  int passed = tests.size() - failed.size() - skipped.size();
  boolean isIncomplete = !skipped.isEmpty() && !group.equals("basic");
  if (isIncomplete) {
    lines.add("These tests may not be skipped. Run .ci/install, and then the tests, as root.");
  } else if (tests.isEmpty()) {
    lines.add("No test has run. To build without tests, add -DskipTests.");
  }
  boolean hasPassed = passed > 0 && failed.isEmpty() && !isIncomplete;
  Duration time = Duration.between(start, Instant.now());
  lines.add(
      "\n%s: %d %s tests passed, %d failed, %d skipped, in %d min %d s"
          .formatted(
              hasPassed ? "OK" : "FAILED",
              passed,
              group,
              failed.size(),
              skipped.size(),
              time.toMinutes(),
              time.toSecondsPart()));
  lines.forEach(IO::println);
  Files.write(Files.createDirectories(Path.of("target")).resolve(group + "-tests.txt"), lines);
  System.exit(hasPassed ? 0 : 1);
}

void describeSlowClasses(int budgetSeconds) {
  section(
      "Above the budget of %d s (CONTRIBUTING.md, \"Where a test goes\"):".formatted(budgetSeconds),
      tests.stream()
          .collect(Collectors.groupingBy(Test::type, Collectors.summingDouble(Test::seconds)))
          .entrySet()
          .stream()
          .filter(type ->
              Math.round(type.getValue())
                  > budgetSeconds * (LARGE.contains(type.getKey()) ? 4L : 1L))
          .sorted(Map.Entry.<String, Double>comparingByValue().reversed())
          .map(type -> "%3.0f s  %s".formatted(type.getValue(), type.getKey())));
}

void describeFailures(List<Test> failed) throws IOException {
  Set<String> names = new LinkedHashSet<>();
  for (Test test : failed) {
    String name = test.method.isEmpty() ? test.type : test.type + "#" + test.method;
    if (names.add(name)) {
      section(name + " has failed:", test.failure.get().lines().limit(FAILURE_LINES));
    }
  }
  for (Path output : failed.stream().map(Test::output).distinct().filter(Files::exists).toList()) {
    List<String> all = new String(Files.readAllBytes(output)).lines().toList();
    section(
        "The end of " + output + ":", all.stream().skip(Math.max(0, all.size() - FAILURE_LINES)));
  }
  section("Failed:", names.stream().map(name -> "repeat: ./test " + name));
}

/** Adds a title and its rows, unless there are no rows. Equal rows in a series appear once. */
void section(String title, Stream<String> rows) {
  List<String> indented = rows.map("  %.500s"::formatted).toList();
  if (!indented.isEmpty()) {
    lines.add("\n" + title);
  }
  for (String row : indented) {
    if (!row.equals(lines.getLast())) {
      lines.add(row);
    }
  }
}

/** Returns the reports of Surefire and Failsafe, without those that earlier builds have left. */
List<Path> reportsSince(Instant start) throws IOException {
  List<Path> reports = new ArrayList<>();
  Matcher modules = Pattern.compile("<module>(.*?)<").matcher(Files.readString(Path.of("pom.xml")));
  while (modules.find()) {
    for (String folder : List.of("surefire-reports", "failsafe-reports")) {
      Path directory = Path.of(modules.group(1), "target", folder);
      if (Files.isDirectory(directory)) {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, "TEST-*.xml")) {
          files.forEach(reports::add);
        }
      }
    }
  }
  reports.removeIf(file -> file.toFile().lastModified() < start.toEpochMilli());
  return reports;
}

/** The time of a class, with its set-up, is divided among its tests. */
void read(Path report) throws Exception {
  Element suite =
      DocumentBuilderFactory.newInstance()
          .newDocumentBuilder()
          .parse(report.toFile())
          .getDocumentElement();
  NodeList cases = suite.getElementsByTagName("testcase");
  for (int i = 0; i < cases.getLength(); i++) {
    Element test = (Element) cases.item(i);
    tests.add(
        new Test(
            test.getAttribute("classname").replaceAll(".*\\.|\\$.*", ""),
            test.getAttribute("name").replaceAll("(?s)\\W.*", ""),
            Double.parseDouble(suite.getAttribute("time")) / cases.getLength(),
            child(test, "skipped").map(skip -> reason(skip, report)),
            child(test, "failure").or(() -> child(test, "error")).map(Element::getTextContent),
            report.resolveSibling(suite.getAttribute("name") + "-output.txt")));
  }
}

Optional<Element> child(Element parent, String name) {
  return Optional.ofNullable((Element) parent.getElementsByTagName(name).item(0));
}

String reason(Element skip, Path report) {
  Matcher reason = REASON.matcher(skip.getAttribute("message") + "\n" + skip.getTextContent());
  return reason.find() ? reason.group().strip() : "see " + report;
}
