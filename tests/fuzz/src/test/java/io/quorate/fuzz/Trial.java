package io.quorate.fuzz;

import com.sun.management.ThreadMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;

/**
 * A series of inputs to one parser. A fault of a node may need the earlier inputs too, so a trial
 * is saved as a whole: one input on each line, in Base64. Lines that begin with # are remarks.
 */
final class Trial {
  static final int MAX_INPUT_BYTES = 16 << 10;

  private static final long MAX_ALLOCATED_BYTES = 256 << 20;
  private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

  private final FuzzTarget target;
  private final FuzzTarget.Parser parser;

  Trial(FuzzTarget target) {
    this.target = target;
    this.parser = target.newParser();
  }

  /** Returns false if the input is refused. Anything that is thrown is a finding. */
  boolean accepts(byte[] input) throws Exception {
    long before = THREADS.getCurrentThreadAllocatedBytes();
    long classes = instrumentedClasses();
    Exception refusal = null;
    try {
      parser.parse(input.clone());
    } catch (Exception e) {
      if (!target.isRefusal(e)) {
        throw e;
      }
      refusal = e;
    }
    long bytes = THREADS.getCurrentThreadAllocatedBytes() - before;
    if (bytes > MAX_ALLOCATED_BYTES && classes == instrumentedClasses()) {
      AssertionError huge = new AssertionError("one input has allocated " + (bytes >> 20) + " MiB");
      Optional.ofNullable(refusal).ifPresent(huge::addSuppressed);
      throw huge;
    }
    return refusal == null;
  }

  /** Jazzer allocates megabytes for each class that it instruments, on the thread that loads it. */
  private static long instrumentedClasses() {
    return JazzerProcess.isRunning()
        ? ManagementFactory.getClassLoadingMXBean().getTotalLoadedClassCount()
        : 0;
  }

  /** Returns the number of accepted inputs. */
  int run(List<byte[]> inputs) throws Exception {
    int accepted = 0;
    for (byte[] input : inputs) {
      accepted += accepts(input) ? 1 : 0;
    }
    return accepted;
  }

  static void save(Path file, String remark, List<byte[]> inputs) throws IOException {
    List<String> lines = new ArrayList<>(List.of("# " + remark.replaceAll("[^ -~]", "?")));
    inputs.forEach(input -> lines.add(Base64.getEncoder().encodeToString(input)));
    Files.write(file, lines);
  }

  static List<byte[]> load(Path file) throws IOException {
    return Files.readAllLines(file).stream()
        .filter(line -> !line.startsWith("#"))
        .map(Base64.getDecoder()::decode)
        .toList();
  }
}
