import module java.base;

import com.google.googlejavaformat.java.Main;

/**
 * The command {@code .ci/lint}: google-java-format for all code, and Error Prone with NullAway for
 * main code. Both look only at the files that have changed since they last passed.
 */
final class Lint {
  private static final List<String> ERROR_PRONE =
      List.of(
          "--processor-path=" + System.getProperty("java.class.path"),
          "-XDcompilePolicy=simple",
          "--should-stop=ifError=FLOW",
          "-XDaddTypeAnnotationsToSymbol=true",
          String.join(
              " ",
              "-Xplugin:ErrorProne",
              "-XepDisableWarningsInGeneratedCode",
              "-XepExcludedPaths:.*/target/generated-sources/.*",
              "-Xep:NullAway:ERROR",
              "-XepOpt:NullAway:OnlyNullMarked=true",
              "-XepOpt:NullAway:JSpecifyMode=true",
              "-Xep:MissingSummary:OFF",
              "-Xep:StatementSwitchToExpressionSwitch:OFF",
              "-Xep:InlineMeSuggester:OFF",
              "-Xep:StringSplitter:OFF",
              "-Xep:ArrayRecordComponent:OFF",
              "-Xep:MixedMutabilityReturnType:OFF",
              "-Xep:FutureReturnValueIgnored:OFF"));

  void main(String[] arguments) throws Exception {
    boolean formats = List.of(arguments).equals(List.of("--format"));
    try {
      if (arguments.length > 0 && !formats) {
        throw new TestCommand.Failure("the only option is --format, which formats the files");
      }
      format(formats);
      if (!formats) {
        checkThatErrorProneWorks();
        IncrementalCompiler.compile(
            MavenModule.ALL.stream().map(MavenModule::main).toList(), ERROR_PRONE);
        IO.println("lint: the format, Error Prone and NullAway have passed");
      }
    } catch (TestCommand.Failure e) {
      System.err.println("lint: " + e.getMessage());
      System.exit(1);
    }
  }

  private static void format(boolean replaces) throws Exception {
    Path passed = Files.createDirectories(MavenModule.OUTPUT).resolve("formatted.txt");
    Map<String, Path> changed = sourcesByHash();
    Set<String> all = Set.copyOf(changed.keySet());
    if (Files.exists(passed)) {
      Files.readAllLines(passed).forEach(changed::remove);
    }
    IO.println("format: " + changed.size() + " of " + all.size() + " files are new or changed");
    List<String> command = new ArrayList<>(List.of("--skip-reflowing-long-strings"));
    command.addAll(replaces ? List.of("--replace") : List.of("--dry-run", "--set-exit-if-changed"));
    changed.values().forEach(file -> command.add(file.toString()));
    PrintWriter out = new PrintWriter(System.out, true);
    int status =
        changed.isEmpty()
            ? 0
            : new Main(out, out, System.in).format(command.toArray(String[]::new));
    out.flush();
    if (status != 0) {
      throw new TestCommand.Failure(
          replaces
              ? "the files above have syntax errors"
              : "the files above are not formatted; run .ci/lint --format");
    }
    Files.write(passed, replaces ? sourcesByHash().keySet() : all);
  }

  private static Map<String, Path> sourcesByHash() throws IOException {
    Map<String, Path> sources = new LinkedHashMap<>();
    for (MavenModule module : MavenModule.ALL) {
      for (Path file : module.writtenSources()) {
        sources.put(Long.toHexString(CompiledClass.hash(file + Files.readString(file))), file);
      }
    }
    return sources;
  }

  /** The negative control: a class that returns null must be refused. */
  private static void checkThatErrorProneWorks() throws IOException {
    String source =
        "@org.jspecify.annotations.NullMarked class Wrong { String s() { return null; } }";
    List<String> command = new ArrayList<>(ERROR_PRONE);
    command.add(Files.writeString(MavenModule.OUTPUT.resolve("Wrong.java"), source).toString());
    StringWriter errors = new StringWriter();
    PrintWriter out = new PrintWriter(errors);
    ToolProvider.findFirst("javac").orElseThrow().run(out, out, command.toArray(String[]::new));
    if (!errors.toString().contains("[NullAway]")) {
      throw new TestCommand.Failure("NullAway has not found a planted mistake\n" + errors);
    }
  }
}
