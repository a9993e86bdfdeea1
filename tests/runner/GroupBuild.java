import module java.base;

/**
 * Lets Maven build all modules and run one group of tests. Maven's output goes to a log. The user
 * sees the progress, and then the report of {@code tests/report}.
 */
final class GroupBuild {
  private static final Pattern MODULE =
      Pattern.compile("Building Quorate :: (.*) \\S+ +\\[(\\d+/\\d+)]");
  private static final Pattern CLASS = Pattern.compile("Tests run: (\\d+),.* -- in .*\\.(\\w+)");

  /** Without a terminal, a long module shows its progress at this interval. */
  private static final long PROGRESS_SECONDS = 30;

  private static final int MAX_ERROR_LINES = 40;

  private final boolean isTerminal = System.console() != null;
  private final long startNanos = System.nanoTime();
  private final List<String> errors = new ArrayList<>();
  private long printedSeconds;
  private int tests;

  /**
   * Returns true if the build and all its tests have passed.
   *
   * @param group "basic", "ci" or "soak"
   * @param options for Maven
   */
  boolean run(String group, List<String> options) throws IOException, InterruptedException {
    Path log = Files.createDirectories(Path.of("target")).resolve(group + "-tests.log");
    Path report = Path.of("target", group + "-tests.txt");
    Files.deleteIfExists(report);
    IO.println("building Quorate, and running the " + group + " tests (log: " + log + ")");

    // After a failed test the other modules still run. The report then fails the build.
    ProcessBuilder command =
        MavenModule.maven("verify", "-Dmaven.test.failure.ignore", "-Dtest.progress=true");
    command.command().add("-P" + group);
    if (!group.equals("basic")) {
      command.command().add("-T1");
    }
    String pages = offersHugePages() ? "-XX:+UseTransparentHugePages" : "";
    command.command().add("-Dtest.pages=" + pages);
    command.environment().putIfAbsent("MAVEN_OPTS", "-XX:+UseSerialGC -Xmn800m " + pages);
    command.command().addAll(options);
    Process maven = command.redirectErrorStream(true).start();
    try (PrintWriter out = new PrintWriter(Files.newBufferedWriter(log), true)) {
      for (String line; (line = maven.inputReader().readLine()) != null; ) {
        out.println(line);
        follow(line);
      }
    }
    boolean hasPassed = maven.waitFor() == 0;
    clearLine();
    if (Files.exists(report)) {
      IO.print(Files.readString(report));
      if (hasPassed || Files.readAllLines(report).getLast().startsWith("FAILED")) {
        return hasPassed;
      }
    }
    errors.stream().skip(Math.max(0, errors.size() - MAX_ERROR_LINES)).forEach(IO::println);
    IO.println("FAILED: Maven has not completed the build; see " + log);
    return false;
  }

  /**
   * Returns whether Linux gives huge pages on request. They spare each new JVM many page faults.
   */
  private static boolean offersHugePages() throws IOException {
    Path setting = Path.of("/sys/kernel/mm/transparent_hugepage/enabled");
    return Files.isReadable(setting) && Files.readString(setting).contains("[madvise]");
  }

  private void follow(String line) {
    Matcher module = MODULE.matcher(line);
    Matcher type = CLASS.matcher(line);
    if (module.find()) {
      print("%5s  %s".formatted(module.group(2), module.group(1)), true);
    } else if (type.find()) {
      tests += Integer.parseInt(type.group(1));
      if (line.contains("<<<")) {
        print("       FAILED: " + type.group(2), true);
      } else if (isTerminal || seconds() - printedSeconds >= PROGRESS_SECONDS) {
        print("       %d tests so far, %.40s".formatted(tests, type.group(2)), !isTerminal);
      }
    } else if (line.matches("\\[ERROR] (?!\\s*at ).+") || line.matches("\\[WARNING].*\\.java:.*")) {
      errors.add(line);
    }
  }

  /**
   * @param stays false if the next line replaces this one
   */
  private void print(String text, boolean stays) {
    printedSeconds = seconds();
    clearLine();
    System.out.printf(
        "%2d:%02d  %s%s", printedSeconds / 60, printedSeconds % 60, text, stays ? "\n" : "");
    System.out.flush();
  }

  private void clearLine() {
    IO.print(isTerminal ? "\r\033[K" : "");
  }

  private long seconds() {
    return TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startNanos);
  }
}
