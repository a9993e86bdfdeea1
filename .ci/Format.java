import com.google.googlejavaformat.java.Main;

/**
 * Runs google-java-format on the sources of all modules. With the argument {@code check}, it prints
 * the files that are not formatted and fails if there are any. With {@code fix}, it formats them.
 */
void main(String[] arguments) throws Exception {
  boolean fixes = arguments[0].equals("fix");
  List<String> command = new ArrayList<>(List.of("--skip-reflowing-long-strings"));
  command.addAll(fixes ? List.of("--replace") : List.of("--dry-run", "--set-exit-if-changed"));
  PathMatcher sources =
      FileSystems.getDefault()
          .getPathMatcher("glob:{*/src/*/java/**,tests/*/src/*/java/**,tests/runner/*,.ci/*}.java");
  try (Stream<Path> files = Files.walk(Path.of(""))) {
    files.filter(sources::matches).map(Path::toString).sorted().forEach(command::add);
  }
  PrintWriter out = new PrintWriter(System.out, true);
  int status = new Main(out, out, System.in).format(command.toArray(String[]::new));
  if (status != 0 && !fixes) {
    out.println("These files are not formatted. Run: mvn -N -Pci validate -Dformat=fix");
  }
  out.flush();
  System.exit(status);
}
