import javax.xml.parsers.DocumentBuilderFactory;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;

/** A test that skips itself gives a reason of this form, such as "needs promtool". */
static final Pattern REASON = Pattern.compile("needs [^\\n\\]]*");

/**
 * Prints one line that names the tests that this build has skipped. With {@code -Pci}, it fails if
 * a test has skipped itself, for example because a program is not installed.
 *
 * @param arguments "plain" or "ci", and the time at which the build started
 */
void main(String[] arguments) throws Exception {
  boolean isCi = arguments[0].equals("ci");
  SortedSet<String> skipped = new TreeSet<>();
  for (Path report : reportsSince(Instant.parse(arguments[1]))) {
    skipped.addAll(skippedIn(report));
  }
  if (isCi && !skipped.isEmpty()) {
    IO.println("With -Pci no test may skip itself, but these did: " + String.join(", ", skipped));
    IO.println("Run .ci/install, and then the build, as root.");
    System.exit(1);
  }
  List<String> parts = new ArrayList<>();
  if (!isCi) {
    parts.add("tests tagged \"slow\", most seeds and the planted mistakes (.ci/run runs them)");
  }
  parts.add("tests tagged \"docker\" (docker/test.sh)");
  parts.add("tests tagged \"manual\", such as cqlsh (CONTRIBUTING.md)");
  parts.addAll(skipped);
  IO.println("Skipped: " + String.join("; ", parts));
}

/** Returns the reports of Surefire and Failsafe, without those that earlier builds have left. */
List<Path> reportsSince(Instant start) throws IOException {
  PathMatcher reports = FileSystems.getDefault().getPathMatcher("glob:*/target/*-reports/TEST-*");
  try (Stream<Path> files =
      Files.find(
          Path.of(""),
          4,
          (file, attributes) ->
              reports.matches(file) && attributes.lastModifiedTime().toInstant().isAfter(start))) {
    return files.toList();
  }
}

/** Returns the class of each skipped test, with the reason. */
List<String> skippedIn(Path report) throws Exception {
  NodeList elements =
      DocumentBuilderFactory.newInstance()
          .newDocumentBuilder()
          .parse(report.toFile())
          .getElementsByTagName("skipped");
  List<String> tests = new ArrayList<>();
  for (int i = 0; i < elements.getLength(); i++) {
    Element skip = (Element) elements.item(i);
    String type = ((Element) skip.getParentNode()).getAttribute("classname");
    Matcher reason = REASON.matcher(skip.getAttribute("message") + "\n" + skip.getTextContent());
    tests.add(
        "%s (%s)"
            .formatted(
                type.substring(type.lastIndexOf('.') + 1),
                reason.find() ? reason.group().strip() : "see " + report));
  }
  return tests;
}
