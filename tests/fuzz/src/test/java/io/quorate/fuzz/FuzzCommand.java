package io.quorate.fuzz;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.cql.parser.CqlLexer;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The command {@code tests/fuzz/run}. It runs in the root of the repository. */
final class FuzzCommand {
  private static final String USAGE =
      """
      tests/fuzz/run SECONDS [TARGET...]   fuzzes all targets, or some, one after the other
      tests/fuzz/run --repeat FILE         repeats a finding

      Targets: %s
      """;

  /** An input that takes longer counts as a hang. */
  private static final int HANG_SECONDS = 120;

  /** These targets run whole nodes, so they need more time for the same number of inputs. */
  private static final Set<FuzzTarget> SLOW =
      EnumSet.of(
          FuzzTarget.CQL,
          FuzzTarget.CQL_TERMS,
          FuzzTarget.JSON,
          FuzzTarget.REQUESTS,
          FuzzTarget.NODE_REQUESTS,
          FuzzTarget.NODE_RESPONSES);

  /** The sanitizers of Jazzer that are switched off, because they slow its start. */
  private static final String SANITIZERS =
      """
      BigDecimal ClojureLangHooks Deserialization ExpressionLanguageInjection FilePathTraversal
      LdapInjection NamingContextLookup OsCommandInjection ReflectiveCall RegexRoadblocks
      ScriptEngineInjection ServerSideRequestForgery SqlInjection TemplateInjection
      UnsafeSanitizer XPathInjection XmlParserSsrfGuidance
      """;

  private FuzzCommand() {}

  static void main(String[] arguments) throws Exception {
    if (arguments.length == 2 && arguments[0].equals("--repeat")) {
      repeat(Path.of(arguments[1]));
      IO.println("no finding");
      return;
    }
    List<FuzzTarget> targets =
        Stream.of(arguments).skip(1).flatMap(name -> FuzzTarget.named(name).stream()).toList();
    if (targets.size() != arguments.length - 1 || !arguments[0].matches("\\d{1,9}")) {
      System.err.printf(USAGE, List.of(FuzzTarget.values()));
      System.exit(2);
    }
    Runtime.getRuntime()
        .addShutdownHook(
            new Thread(
                () -> ProcessHandle.current().children().forEach(ProcessHandle::destroyForcibly)));
    Set<FuzzTarget> all = EnumSet.complementOf(EnumSet.of(FuzzTarget.PLANTED));
    System.exit(fuzzAll(targets.isEmpty() ? all : targets, Long.parseLong(arguments[0])) ? 0 : 1);
  }

  /** The name of the file begins with that of its target. */
  static void repeat(Path finding) throws Exception {
    String name = finding.getFileName().toString().split("\\.")[0];
    new Trial(FuzzTarget.named(name).orElseThrow(() -> new IOException("no target " + name)))
        .run(Trial.load(finding));
  }

  private static boolean fuzzAll(Collection<FuzzTarget> targets, long seconds) throws Exception {
    int allShares = targets.stream().mapToInt(FuzzCommand::shares).sum();
    boolean hasPassed = true;
    for (FuzzTarget target : targets) {
      long millis = 1_000 * seconds * shares(target) / allShares;
      hasPassed &= fuzz(target, millis, Path.of("target/fuzz", target.toString()));
    }
    return hasPassed;
  }

  private static int shares(FuzzTarget target) {
    return SLOW.contains(target) ? 5 : 1;
  }

  /** Returns true if the target has done its work, and has no finding. */
  static boolean fuzz(FuzzTarget target, long millis, Path directory) throws Exception {
    Path findings = Files.createDirectories(directory.resolve("findings"));
    Path corpus = Files.createDirectories(directory.resolve("corpus"));
    List<byte[]> seeds = new ArrayList<>(target.seeds());
    for (Path old : list(findings)) {
      if (isFixed(old)) {
        seeds.add(Trial.load(old).getLast());
        Files.delete(old);
      }
    }
    for (byte[] seed : seeds) {
      Files.write(corpus.resolve(UUID.nameUUIDFromBytes(seed).toString()), seed);
    }
    Path log = directory.resolve("jazzer.log");
    jazzer(target, millis, directory)
        .redirectErrorStream(true)
        .redirectOutput(log.toFile())
        .start()
        .waitFor();
    String output = new String(Files.readAllBytes(log), UTF_8);
    Path fatal = directory.resolve("fatal");
    // Jazzer also takes the planned end for a crash.
    if (Files.exists(fatal) && lastNumber(output, "executions") == 0) {
      Trial.save(
          findings.resolve(target + ".fatal.txt"),
          "a hang, or a crash of the JVM; see " + log,
          List.of(Files.readAllBytes(fatal)));
    }
    Files.deleteIfExists(fatal);
    return report(target, output, log, list(findings));
  }

  /** Repeats a finding in another process, because it may hang or fill the heap. */
  private static boolean isFixed(Path finding) throws Exception {
    Process repetition =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx512m",
                "--class-path=" + System.getProperty("java.class.path"),
                FuzzCommand.class.getName(),
                "--repeat",
                finding.toString())
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .start();
    try {
      return repetition.waitFor(HANG_SECONDS, TimeUnit.SECONDS) && repetition.exitValue() == 0;
    } finally {
      repetition.destroyForcibly();
    }
  }

  private static ProcessBuilder jazzer(FuzzTarget target, long millis, Path directory)
      throws IOException {
    ProcessBuilder jazzer =
        new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-Xmx512m",
            "-XX:+UseSerialGC",
            // In a short run, the optimizing compiler costs more than it gives.
            "-XX:TieredStopAtLevel=" + (millis < 120_000 ? 1 : 4),
            "-XX:-OmitStackTraceInFastThrow",
            "-XX:+EnableDynamicAgentLoading",
            "-Djdk.attach.allowAttachSelf=true",
            "--enable-native-access=ALL-UNNAMED",
            "--sun-misc-unsafe-memory-access=allow",
            "-Dfuzz.target=" + target.name(),
            "-Dfuzz.deadlineMillis=" + (System.currentTimeMillis() + millis),
            "-Dfuzz.leastSearchMillis=" + millis / 3,
            "-Dfuzz.corpusSize=" + list(directory.resolve("corpus")).size(),
            "--class-path=" + classPath(),
            "com.code_intelligence.jazzer.Jazzer",
            "--target_class=" + JazzerProcess.class.getName(),
            "--instrumentation_includes=io.quorate.**",
            "--instrumentation_excludes=io.quorate.environment.simulated.**:io.quorate.fuzz.Checksums:io.quorate.fuzz.Trial:"
                + JazzerProcess.class.getName(),
            "--custom_hook_includes=io.quorate.**",
            "--disabled_hooks="
                + SANITIZERS
                    .strip()
                    .replaceAll("\\w+", "com.code_intelligence.jazzer.sanitizers.$0")
                    .replaceAll("\\s", ":"),
            "-len_control=0",
            "-mutate_depth=2", // with more changes at once, nearly all inputs are refused early
            "-max_len=" + Trial.MAX_INPUT_BYTES,
            "-timeout=" + HANG_SECONDS,
            "-exact_artifact_path=fatal",
            "corpus");
    if (SLOW.contains(target)) {
      jazzer.command().add("--trace=cov"); // tracing all comparisons of a node is too slow
    }
    if (target == FuzzTarget.CQL) {
      Files.write(
          directory.resolve("keywords"),
          Stream.of(CqlLexer.ruleNames)
              .map(word -> "\" " + word.replaceFirst("^K_", "") + " \"")
              .toList());
      jazzer.command().add("-dict=keywords");
    }
    return jazzer.directory(directory.toFile());
  }

  /**
   * Jazzer reads all classes at its start, so it does not get the large libraries that no target
   * uses.
   */
  private static String classPath() {
    return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
        .filter(entry ->
            !entry.matches(
                ".*(awssdk|bouncycastle|bytebuddy|assertj|junit|httpcomponents).*\\.jar"))
        .collect(Collectors.joining(File.pathSeparator));
  }

  private static boolean report(FuzzTarget target, String output, Path log, List<Path> findings)
      throws IOException {
    long accepted = lastNumber(output, "accepted");
    long edges = lastNumber(output, "cov");
    System.out.printf(
        Locale.ROOT,
        "fuzz %-17s %,11d executions, %,10d accepted, %,6d edges covered, %d findings%n",
        target,
        lastNumber(output, "executions"),
        accepted,
        edges,
        findings.size());
    for (Path finding : findings) {
      IO.println("  " + Files.readAllLines(finding).getFirst().substring(2));
      IO.println("  repeat: tests/fuzz/run --repeat " + finding);
    }
    boolean hasWorked = accepted > 0 && edges > 0 && !output.contains("Failed to instrument");
    if (!hasWorked) {
      IO.println("  the target has not done its work; see " + log);
      IO.println("  repeat: tests/fuzz/run 10 " + target);
    }
    return hasWorked && findings.isEmpty();
  }

  private static long lastNumber(String output, String label) {
    return Pattern.compile(label + ": (\\d+)")
        .matcher(output)
        .results()
        .mapToLong(match -> Long.parseLong(match.group(1)))
        .reduce(0, (_, later) -> later);
  }

  static List<Path> list(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.sorted().toList();
    }
  }
}
