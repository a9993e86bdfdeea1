import org.jacoco.core.analysis.Analyzer;
import org.jacoco.core.analysis.CoverageBuilder;
import org.jacoco.core.analysis.IClassCoverage;
import org.jacoco.core.analysis.ICounter;
import org.jacoco.core.analysis.IMethodCoverage;
import org.jacoco.core.tools.ExecFileLoader;

/**
 * Prints the coverage of main code. Then it looks at the coverage of the tests themselves, and
 * prints each assertion that never ran although its method did. Such an assertion may be in a loop
 * over nothing.
 */
void main() throws IOException {
  long missed = 0;
  long covered = 0;
  List<String> rows = Files.readAllLines(Path.of("tests/report/target/coverage/jacoco.csv"));
  List<String> columns = List.of(rows.removeFirst().split(","));
  for (String row : rows) {
    missed += Long.parseLong(row.split(",")[columns.indexOf("LINE_MISSED")]);
    covered += Long.parseLong(row.split(",")[columns.indexOf("LINE_COVERED")]);
  }
  System.out.printf(
      "coverage: %.1f %% of %d lines (tests/report/target/coverage/index.html)%n",
      100.0 * covered / (covered + missed), covered + missed);

  Matcher modules = Pattern.compile("<module>(.*?)<").matcher(Files.readString(Path.of("pom.xml")));
  while (modules.find()) {
    Path module = Path.of(modules.group(1));
    for (IClassCoverage type : testClasses(module)) {
      printIdleAssertions(module, type);
    }
  }
}

Collection<IClassCoverage> testClasses(Path module) throws IOException {
  CoverageBuilder coverage = new CoverageBuilder();
  File recorded = module.resolve("target/jacoco.exec").toFile();
  if (recorded.exists()) {
    ExecFileLoader loader = new ExecFileLoader();
    loader.load(recorded);
    new Analyzer(loader.getExecutionDataStore(), coverage)
        .analyzeAll(module.resolve("target/test-classes").toFile());
  }
  return coverage.getClasses();
}

void printIdleAssertions(Path module, IClassCoverage type) throws IOException {
  Set<String> haveRun = new HashSet<>();
  for (IMethodCoverage method : type.getMethods()) {
    if (method.getMethodCounter().getCoveredCount() > 0) {
      haveRun.add(method.getName());
    }
  }
  Path source = module.resolve("src/test/java", type.getPackageName(), type.getSourceFileName());
  if (haveRun.isEmpty()) {
    return;
  }
  List<String> lines = Files.readAllLines(source);
  for (IMethodCoverage method : type.getMethods()) {
    String enclosing = method.getName().replaceAll("^lambda\\$|\\$\\d+$", "");
    for (int line = method.getFirstLine(); line <= method.getLastLine(); line++) {
      if (haveRun.contains(enclosing)
          && method.getLine(line).getStatus() == ICounter.NOT_COVERED
          && lines.get(line - 1).matches("\\s*(.*-> )?assert\\w+\\((?!\\(\\) ->).*")) {
        IO.println("never ran: " + source + ":" + line);
      }
    }
  }
}
