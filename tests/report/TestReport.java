import javax.xml.parsers.DocumentBuilderFactory;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;

static final int SLOWEST_CLASSES = 30;

/** A test that skips itself gives a reason of this form, such as "needs promtool". */
static final Pattern REASON = Pattern.compile("needs [^\\n\\]]*");

/**
 * One test that has run.
 *
 * @param skipped the reason for which it has skipped itself
 */
record Test(String module, String type, double seconds, Optional<String> skipped) {}

/**
 * Prints where the time of the tests went, and which tests this build has skipped. With {@code
 * -Pci}, it fails if a test has skipped itself, for example because a program is not installed.
 *
 * @param arguments "plain" or "ci", and the time at which the build started
 */
void main(String[] arguments) throws Exception {
  List<Test> tests = new ArrayList<>();
  for (Path report : reportsSince(Instant.parse(arguments[1]))) {
    tests.addAll(testsIn(report));
  }
  if (tests.isEmpty()) {
    IO.println("No test has run. To build without tests, add -DskipTests.");
    System.exit(1);
  }
  printTimes("the slowest classes", tests, test -> test.module + ": " + test.type);
  printTimes("module (its classes run side by side)", tests, Test::module);
  IO.println("%7s %6d  in all%n".formatted("", tests.size()));
  printSkipped(tests, arguments[0].equals("ci"));
}

void printTimes(String title, List<Test> tests, Function<Test, String> group) {
  IO.println("\nseconds  tests  " + title);
  tests.stream()
      .collect(Collectors.groupingBy(group, Collectors.summarizingDouble(Test::seconds)))
      .entrySet()
      .stream()
      .sorted(Comparator.comparing(row -> -row.getValue().getSum()))
      .limit(SLOWEST_CLASSES)
      .forEach(row ->
          System.out.printf(
              "%7.1f %6d  %s%n", row.getValue().getSum(), row.getValue().getCount(), row.getKey()));
}

void printSkipped(List<Test> tests, boolean isCi) {
  SortedSet<String> skipped = new TreeSet<>();
  tests.forEach(test -> test.skipped.ifPresent(why -> skipped.add(test.type + " (" + why + ")")));
  if (isCi && !skipped.isEmpty()) {
    IO.println("With -Pci no test may skip itself, but these did: " + String.join(", ", skipped));
    IO.println("Run .ci/install, and then the build, as root.");
    System.exit(1);
  }
  List<String> parts = new ArrayList<>();
  if (!isCi) {
    parts.add("the lint, and tests tagged \"slow\" (.ci/run)");
  }
  parts.add("fresh seeds, planted mistakes and other tests tagged \"soak\" (.ci/soak)");
  parts.add("tests tagged \"docker\" (docker/test.sh)");
  parts.add("tests tagged \"manual\", such as cqlsh (CONTRIBUTING.md)");
  parts.addAll(skipped);
  IO.println("Skipped:\n  " + String.join("\n  ", parts));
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

/** The time for the set-up of a class is divided among its tests. */
List<Test> testsIn(Path report) throws Exception {
  Element suite =
      DocumentBuilderFactory.newInstance()
          .newDocumentBuilder()
          .parse(report.toFile())
          .getDocumentElement();
  String module = report.subpath(0, report.getNameCount() - 3).toString();
  NodeList cases = suite.getElementsByTagName("testcase");
  double seconds = Double.parseDouble(suite.getAttribute("time")) / cases.getLength();
  List<Test> tests = new ArrayList<>();
  for (int i = 0; i < cases.getLength(); i++) {
    Element test = (Element) cases.item(i);
    String type = test.getAttribute("classname").replaceAll(".*\\.|\\$.*", "");
    Element skip = (Element) test.getElementsByTagName("skipped").item(0);
    tests.add(
        new Test(module, type, seconds, Optional.ofNullable(skip).map(it -> reason(it, report))));
  }
  return tests;
}

String reason(Element skip, Path report) {
  Matcher reason = REASON.matcher(skip.getAttribute("message") + "\n" + skip.getTextContent());
  return reason.find() ? reason.group().strip() : "see " + report;
}
