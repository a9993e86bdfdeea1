import module java.base;

/** The command {@code ./test}. It runs in the root of the repository. */
final class TestCommand {
  private static final String USAGE =
      """
      Builds all modules, and runs a group of tests:

        ./test                        the basic tests, as "mvn verify" does
        ./test --ci                   the tests that .ci/run adds
        ./test --soak                 the tests that .ci/soak adds

      Compiles only what has changed, and runs the tests that you name:

        ./test MemtableTest           a class
        ./test MemtableTest#flush     its methods whose names begin with "flush"
        ./test coordinator.read       a package, with the packages in it
        ./test sstable raft           two modules
        ./test tag:seeded             all tests with a tag

      A package or a module runs its basic tests, except for classes whose names end
      with IT. A class runs its tests of all three groups. A method runs whatever its
      tag is.

        --ci, --soak          adds this group to the tests of a package or a module
        -Dname=value, -X...   options for the JVM of the tests
        --compile MODULE      only compiles
        --class-path MODULE   compiles, and prints the class path of the tests
      """;

  private static final Pattern FAILED_TEST =
      Pattern.compile(
          "name=\"(\\w+)\\([^\"]*\" classname=\"io\\.quorate\\.([\\w.]+)[^>]*>\\s*<(failure|error)");

  /** An error whose message is all that the user needs. */
  static final class Failure extends RuntimeException {
    Failure(String message) {
      super(message);
    }
  }

  private final List<String> names = new ArrayList<>();
  private final List<String> jvmOptions = new ArrayList<>();
  private final Set<String> flags = new HashSet<>();
  private final List<String> groups = new ArrayList<>();

  void main(String[] arguments) throws Exception {
    Runtime.getRuntime().addShutdownHook(new Thread(TestCommand::stopChildren));
    try {
      parse(arguments);
      if (flags.contains("--help")) {
        IO.print(USAGE);
        System.exit(0);
      }
      System.exit(run() ? 0 : 1);
    } catch (Failure e) {
      System.err.println("test: " + e.getMessage());
      System.exit(2);
    }
  }

  private static void stopChildren() {
    ProcessHandle.current().descendants().forEach(ProcessHandle::destroy);
  }

  private void parse(String[] arguments) {
    for (String argument : arguments) {
      if (argument.matches("--(help|compile|class-path)")) {
        flags.add(argument);
      } else if (argument.matches("--(ci|soak)")) {
        groups.add(argument.substring("--".length()));
      } else if (argument.matches("-(D|X|agent).*")) {
        jvmOptions.add(argument);
      } else if (argument.startsWith("-")) {
        throw new Failure("there is no option " + argument + "; see ./test --help");
      } else {
        names.add(argument);
      }
    }
  }

  /** Returns true if all tests have passed. */
  private boolean run() throws Exception {
    if (names.isEmpty()) {
      return runGroup();
    }
    if (flags.contains("--compile") || flags.contains("--class-path")) {
      List<MavenModule> modules = names.stream().map(MavenModule::named).toList();
      compile(modules);
      if (flags.contains("--class-path")) {
        IO.println(modules.getFirst().tests().classPath());
      }
      return true;
    }
    List<Selection> selections = Selection.of(names, groups);
    compile(selections.stream().map(Selection::module).toList());
    Set<String> failed = new LinkedHashSet<>();
    for (Selection selection : selections) {
      Files.deleteIfExists(report(selection.module()));
      ProcessBuilder tests = selection.needsJars() ? withMaven(selection) : withJUnit(selection);
      if (tests.inheritIO().start().waitFor() != 0) {
        failed.addAll(failedTests(selection));
      }
    }
    for (String test : failed) {
      IO.println("FAILED; repeat: ./test " + test + quoted(jvmOptions));
    }
    return failed.isEmpty();
  }

  private boolean runGroup() throws Exception {
    if (!flags.isEmpty()
        || groups.size() > 1
        || !jvmOptions.stream().allMatch(option -> option.startsWith("-D"))) {
      throw new Failure("these options need the name of a test or a module; see ./test --help");
    }
    return new GroupBuild().run(groups.isEmpty() ? "basic" : groups.getFirst(), jvmOptions);
  }

  /** Returns the words for a shell, each after a space. */
  private static String quoted(List<String> words) {
    return words.stream()
        .map(word -> word.matches("[\\w.=:,/+-]+") ? word : "'" + word.replace("'", "'\\''") + "'")
        .map(word -> " " + word)
        .collect(Collectors.joining());
  }

  private static Path report(MavenModule module) {
    return module.output().resolve("reports/TEST-junit-jupiter.xml");
  }

  /** Returns the names that repeat the failures: all of the selection, if no report tells more. */
  private static List<String> failedTests(Selection selection) throws IOException {
    Path report = report(selection.module());
    List<String> tests =
        FAILED_TEST
            .matcher(Files.exists(report) ? Files.readString(report) : "")
            .results()
            .map(test -> test.group(2) + "#" + test.group(1))
            .toList();
    return tests.isEmpty() ? List.of(String.join(" ", selection.classes())) : tests;
  }

  private static void compile(List<MavenModule> modules) throws Exception {
    MavenModule.resolveAll();
    IncrementalCompiler.compile(modules.stream().map(MavenModule::tests).toList(), List.of());
  }

  private ProcessBuilder withJUnit(Selection selection) throws IOException {
    MavenModule module = selection.module();
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(List.of(module.property("test.jvm.arguments").split(" ")));
    command.addAll(List.of(module.property("test.jit").split(" ")));
    command.addAll(jvmOptions);
    command.addAll(List.of("-cp", module.tests().classPath()));
    command.addAll(List.of("org.junit.platform.console.ConsoleLauncher", "execute"));
    command.addAll(List.of("--disable-banner", "--fail-if-no-tests"));
    // The tree is printed at the end. The feed shows the progress of a long run.
    command.add(selection.classes().size() == 1 ? "--details=tree" : "--details=testfeed");
    if (System.console() == null) {
      command.add("--disable-ansi-colors");
    }
    command.add("--config=" + module.property("test.junit"));
    command.add("--reports-dir=" + report(module).getParent());
    command.add("--include-methodname=.*#" + Pattern.quote(selection.methodPrefix()) + ".*");
    selection.classes().forEach(type -> command.add("--select-class=" + type));
    command.addAll(selection.tagOptions());
    int count = selection.classes().size();
    System.err.printf(
        "testing %s: %d %s%n", module.name(), count, count == 1 ? "class" : "classes");
    return new ProcessBuilder(command).directory(module.directory().toFile());
  }

  private ProcessBuilder withMaven(Selection selection) {
    String tests =
        selection.classes().stream()
            .map(type -> type + "#" + selection.methodPrefix() + "*")
            .collect(Collectors.joining(","));
    ProcessBuilder maven = MavenModule.maven("verify", "-pl", selection.module().name(), "-am");
    maven.command().addAll(List.of("-Dtest=none", "-Dsurefire.failIfNoSpecifiedTests=false"));
    maven
        .command()
        .addAll(List.of("-Dit.test=" + tests, "-Dfailsafe.failIfNoSpecifiedTests=false"));
    jvmOptions.stream().filter(option -> option.startsWith("-D")).forEach(maven.command()::add);
    return maven;
  }
}
