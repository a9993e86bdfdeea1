import module java.base;

import com.google.googlejavaformat.java.Main;

/**
 * The command {@code .ci/lint}: google-java-format for all code, Error Prone with NullAway for main
 * code, and Error Prone for new tests. These look only at the files that have changed since they
 * last passed. {@link ScriptLint} checks the new scripts.
 */
final class Lint {
  private static final List<String> FOR_MAIN_CODE =
      errorProne(
          "-Xep:NullAway:ERROR",
          "-XepOpt:NullAway:OnlyNullMarked=true",
          "-XepOpt:NullAway:JSpecifyMode=true");

  /** NullAway is off, because JUnit sets the fields of a test after its constructor. */
  private static final List<String> FOR_TESTS = errorProne("-Xep:NullAway:OFF");

  private static List<String> errorProne(String... nullAway) {
    return List.of(
        "--processor-path=" + System.getProperty("java.class.path"),
        "-XDcompilePolicy=simple",
        "--should-stop=ifError=FLOW",
        "-XDaddTypeAnnotationsToSymbol=true",
        String.join(
            " ",
            "-Xplugin:ErrorProne",
            "-XepDisableWarningsInGeneratedCode",
            "-XepExcludedPaths:.*/target/generated-sources/.*",
            String.join(" ", nullAway),
            "-Xep:MissingSummary:OFF",
            "-Xep:StatementSwitchToExpressionSwitch:OFF",
            "-Xep:InlineMeSuggester:OFF",
            "-Xep:StringSplitter:OFF",
            "-Xep:ArrayRecordComponent:OFF",
            "-Xep:MixedMutabilityReturnType:OFF",
            "-Xep:FutureReturnValueIgnored:OFF"));
  }

  void main(String[] arguments) throws Exception {
    try {
      switch (String.join(" ", arguments)) {
        case "--format" -> format(true);
        case "--java" -> checkJava();
        case "--scripts" -> ScriptLint.check(new NewFiles(MavenModule.ROOT));
        case "" -> {
          checkJava();
          ScriptLint.check(new NewFiles(MavenModule.ROOT));
        }
        default -> throw new TestCommand.Failure("give at most one of --format, --java, --scripts");
      }
    } catch (TestCommand.Failure e) {
      System.err.println("lint: " + e.getMessage());
      System.exit(1);
    }
  }

  private static void checkJava() throws Exception {
    format(false);
    checkThatNullAwayWorks();
    checkThatTestsAreChecked();
    IncrementalCompiler.compile(
        MavenModule.ALL.stream().map(MavenModule::main).toList(), FOR_MAIN_CODE);
    checkNewTests();
    IO.println("lint: the format, Error Prone and NullAway have passed");
  }

  private static void checkNewTests() throws IOException {
    Path record = MavenModule.OUTPUT.resolve("checked-tests.txt");
    Set<String> passed =
        new HashSet<>(Files.exists(record) ? Files.readAllLines(record) : Set.of());
    List<Path> all = new NewFiles(MavenModule.ROOT).tests();
    for (MavenModule module : MavenModule.ALL) {
      Map<String, Path> changed = new LinkedHashMap<>();
      for (Path test : all) {
        if (test.startsWith(module.tests().folder("java"))) {
          changed.put(hash(test), test);
        }
      }
      changed.keySet().removeAll(passed);
      if (!changed.isEmpty()) {
        IO.println("Error Prone: " + changed.size() + " new or changed among " + module.tests());
        SourceSet set = module.tests();
        checkTests(changed.values(), set.classPath(), set.testSourcePath())
            .requireNone("Error Prone");
        passed.addAll(changed.keySet());
        Files.write(record, passed);
      }
    }
  }

  /** The compiler reads the declarations of other tests from the source path, and checks none. */
  private static Findings checkTests(Collection<Path> tests, String classPath, String sourcePath) {
    List<String> options = new ArrayList<>(FOR_TESTS);
    options.addAll(List.of("-Werror", "-proc:none", "-implicit:none"));
    options.addAll(List.of("-cp", classPath, "-sourcepath", sourcePath));
    return javac(options, tests);
  }

  private static Findings javac(List<String> options, Collection<Path> sources) {
    List<String> command = new ArrayList<>(options);
    command.addAll(List.of("-d", MavenModule.OUTPUT.resolve("discarded").toString()));
    sources.forEach(source -> command.add(source.toString()));
    StringWriter output = new StringWriter();
    PrintWriter out = new PrintWriter(output);
    ToolProvider javac = ToolProvider.findFirst("javac").orElseThrow();
    int status = javac.run(out, out, command.toArray(String[]::new));
    return new Findings(status == 0, output.toString());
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
        sources.put(hash(file), file);
      }
    }
    return sources;
  }

  private static String hash(Path file) throws IOException {
    return Long.toHexString(CompiledClass.hash(file + Files.readString(file)));
  }

  /** The negative control: a class that returns null must be refused. */
  private static void checkThatNullAwayWorks() throws IOException {
    String source =
        "@org.jspecify.annotations.NullMarked class Wrong { String s() { return null; } }";
    Path file = Files.writeString(MavenModule.OUTPUT.resolve("Wrong.java"), source);
    String errors = javac(FOR_MAIN_CODE, List.of(file)).text();
    if (!errors.contains("[NullAway]")) {
      throw new TestCommand.Failure("NullAway has not found a planted mistake\n" + errors);
    }
  }

  /** The negative control: of two tests with one mistake, the new one must be refused. */
  private static void checkThatTestsAreChecked() throws IOException {
    String folder = "lab/commands/src/test/java/io/quorate/lab/demo/";
    String test = "package io.quorate.lab.demo; class %s { boolean is = \"1\".equals(1); }";
    List<Path> tests =
        NewFiles.planted(
                "tests",
                Map.of(
                    folder + "TourTest.java", test.formatted("TourTest"),
                    folder + "PlantedTest.java", test.formatted("PlantedTest extends TourTest")))
            .tests();
    Path sources = MavenModule.OUTPUT.resolve("planted/tests/lab/commands/src/test/java");
    checkTests(tests, sources.toString(), sources.toString())
        .requirePlanted(
            "Error Prone", "TourTest.java", "PlantedTest.java", "[EqualsIncompatibleType]");
  }
}
