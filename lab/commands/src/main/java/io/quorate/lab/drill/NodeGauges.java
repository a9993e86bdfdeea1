package io.quorate.lab.drill;

import io.quorate.admin.api.NodeAnswers;
import io.quorate.tools.cli.CommandFailed;
import io.quorate.tools.cluster.NodeDirectory;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Measures the process and the files of a node on this machine. All methods block. */
final class NodeGauges {
  private static final Path JCMD = Path.of(System.getProperty("java.home"), "bin", "jcmd");

  /** The whole heap of G1, or a generation of another collector. */
  private static final Pattern HEAP =
      Pattern.compile("total (?:reserved \\d+K, committed )?(\\d+)K, used (\\d+)K");

  private NodeGauges() {}

  /** Returns why nodes cannot be measured here; null if they can. */
  static @Nullable String unsupported() {
    return Files.isExecutable(JCMD) ? null : "this drill needs a JDK, for its command 'jcmd'";
  }

  /** Returns the figures of a node. It collects the garbage first, which pauses the node. */
  static Map<Vitals.Kind, Double> read(NodeDirectory node) {
    String dump = jcmd(node, "GC.run\nGC.heap_info\nThread.print");
    String metrics = Stage.admin(node).text(NodeAnswers.METRICS, Map.of());
    List<MatchResult> heap = HEAP.matcher(dump).results().toList();
    if (heap.isEmpty()) {
      throw new CommandFailed(
          "jcmd did not report the heap of " + node.name() + ": " + dump.strip());
    }
    double committedBytes = heap.stream().mapToLong(it -> Long.parseLong(it.group(1)) << 10).sum();
    double usedBytes = heap.stream().mapToLong(it -> Long.parseLong(it.group(2)) << 10).sum();
    double residentBytes = metric(metrics, "process_resident_memory_bytes");
    long metadataBytes = sizeBytes(node.data().resolve("metadata"));
    return Map.of(
        Vitals.Kind.HEAP, usedBytes / 1e6,
        Vitals.Kind.OUTSIDE_HEAP, Math.max(0, residentBytes - committedBytes) / 1e6,
        Vitals.Kind.OPEN_FILES, metric(metrics, "process_open_fds"),
        Vitals.Kind.THREADS, (double) dump.lines().filter(line -> line.startsWith("\"")).count(),
        Vitals.Kind.DISK, (sizeBytes(node.data()) - metadataBytes) / 1e6,
        Vitals.Kind.METADATA, metadataBytes / 1e3);
  }

  private static String jcmd(NodeDirectory node, String commands) {
    ProcessHandle running =
        node.process().orElseThrow(() -> new CommandFailed(node.name() + " stopped unexpectedly"));
    try {
      Process jcmd =
          new ProcessBuilder(JCMD.toString(), Long.toString(running.pid()), commands)
              .redirectErrorStream(true)
              .start();
      try (InputStream out = jcmd.getInputStream()) {
        return new String(out.readAllBytes(), StandardCharsets.UTF_8);
      }
    } catch (IOException e) {
      throw new CommandFailed("cannot run " + JCMD + ": " + e.getMessage(), e);
    }
  }

  private static double metric(String metrics, String name) {
    return metrics
        .lines()
        .filter(line -> line.startsWith(name))
        .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
        .findFirst()
        .orElseThrow(() -> new CommandFailed("a node lacks the metric " + name));
  }

  /** Returns the size of a file, or of all files below a directory. One that is gone has none. */
  static long sizeBytes(Path path) {
    File[] entries = path.toFile().listFiles();
    return entries == null
        ? path.toFile().length()
        : Stream.of(entries).mapToLong(entry -> sizeBytes(entry.toPath())).sum();
  }
}
