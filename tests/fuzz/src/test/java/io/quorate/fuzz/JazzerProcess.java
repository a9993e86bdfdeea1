package io.quorate.fuzz;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The class that Jazzer calls, in a JVM of its own. It saves the first finding of each place in the
 * code, and goes on. It ends the process when its time is over.
 */
public final class JazzerProcess {
  /** A target does at least this work after its corpus, however slow the machine is. */
  private static final int LEAST_NEW_INPUTS = 200;

  /** Then nodes are replaced, because inputs may have dropped their tables. */
  private static final int INPUTS_PER_TRIAL = 3_000;

  private static JazzerProcess running;

  private final FuzzTarget target;
  private final Path findings;
  private final long corpusSize;
  private final List<byte[]> inputs = new ArrayList<>();
  private Trial trial;
  private long deadlineMillis;
  private long executions;
  private long accepted;

  private JazzerProcess() {
    target = FuzzTarget.valueOf(System.getProperty("fuzz.target"));
    findings = Path.of("findings");
    deadlineMillis = Long.getLong("fuzz.deadlineMillis");
    corpusSize = Long.getLong("fuzz.corpusSize");
    trial = new Trial(target);
  }

  static boolean isRunning() {
    return running != null;
  }

  public static void fuzzerInitialize() {
    running = new JazzerProcess();
  }

  public static void fuzzerTestOneInput(byte[] input) throws IOException {
    running.test(input);
  }

  private void test(byte[] input) throws IOException {
    inputs.add(input);
    boolean hasFailed = false;
    try {
      accepted += trial.accepts(input) ? 1 : 0;
    } catch (Exception | Error finding) {
      hasFailed = true;
      save(finding);
    }
    if (++executions == corpusSize) {
      // On a busy machine, the start and the corpus may have used all the time.
      deadlineMillis =
          Math.max(
              deadlineMillis, System.currentTimeMillis() + Long.getLong("fuzz.leastSearchMillis"));
    }
    boolean isOver =
        System.currentTimeMillis() >= deadlineMillis || (hasFailed && target == FuzzTarget.PLANTED);
    if (executions >= corpusSize + LEAST_NEW_INPUTS && isOver) {
      IO.println("executions: " + executions + " accepted: " + accepted);
      Runtime.getRuntime().halt(0);
    }
    if (hasFailed || inputs.size() == INPUTS_PER_TRIAL) {
      inputs.clear();
      trial = new Trial(target);
    }
  }

  private void save(Throwable finding) throws IOException {
    Throwable cause = finding;
    while (cause.getCause() != null) {
      cause = cause.getCause();
    }
    List<String> place =
        Stream.of(cause.getStackTrace())
            .filter(frame -> frame.getClassName().startsWith("io.quorate."))
            .map(frame -> frame.getFileName() + ":" + frame.getLineNumber())
            .limit(2)
            .toList();
    Path file = findings.resolve("%s.%08x.txt".formatted(target, place.hashCode()));
    if (!Files.exists(file)) {
      finding.printStackTrace();
      List<byte[]> last = List.of(inputs.getLast());
      Trial.save(file, "%.200s at %s".formatted(cause, place), fails(last) ? last : inputs);
    }
  }

  private boolean fails(List<byte[]> alone) {
    try {
      new Trial(target).run(alone);
      return false;
    } catch (Exception | Error again) {
      return true;
    }
  }
}
