package io.quorate.tools.bench;

import io.quorate.tools.cli.CommandFailed;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The CPU time of each thread of a JVM, from {@code /proc}. The compiler and the garbage collector
 * are left out.
 *
 * @param threads by their ids
 */
record ThreadTimes(Map<String, Sample> threads) {
  private static final Pattern OF_THE_JVM = Pattern.compile("(C[12] |GC |G1 |VM |Z[A-Z]).*");

  /**
   * @param name without the number of the thread
   */
  record Sample(String name, long cpuNanos) {}

  /** The threads of one name that have worked. */
  record Group(String name, long threads, long cpuMillis, long busiestMillis) {}

  /**
   * @param groups the one with the busiest thread first
   */
  record Spread(double usableCores, List<Group> groups) {}

  static ThreadTimes of(long pid) {
    Map<String, Sample> threads = new HashMap<>();
    try (DirectoryStream<Path> tasks =
        Files.newDirectoryStream(Path.of("/proc/" + pid + "/task"))) {
      for (Path task : tasks) {
        Sample sample = read(task);
        if (sample != null && !OF_THE_JVM.matcher(sample.name).matches()) {
          threads.put(task.getFileName().toString(), sample);
        }
      }
    } catch (IOException e) {
      throw new CommandFailed("cannot read the threads of process " + pid + ": is it running?", e);
    }
    return new ThreadTimes(threads);
  }

  /** Returns null if the thread has ended. */
  private static @Nullable Sample read(Path task) throws IOException {
    try {
      String times = Files.readString(task.resolve("schedstat"));
      return new Sample(
          Files.readString(task.resolve("comm")).strip().replaceFirst("[-#\\d]+$", ""),
          Long.parseLong(times.substring(0, times.indexOf(' '))));
    } catch (IOException e) {
      if (Files.exists(task)) {
        throw e;
      }
      return null;
    }
  }

  /** Returns the work since an earlier reading, without that of threads which have ended. */
  Spread since(ThreadTimes before) {
    Map<String, LongSummaryStatistics> byName = new TreeMap<>();
    threads.forEach((id, now) -> {
      Sample earlier = before.threads.get(id);
      long millis = (now.cpuNanos - (earlier == null ? 0 : earlier.cpuNanos)) / 1_000_000;
      if (millis > 0) {
        byName.computeIfAbsent(now.name, _ -> new LongSummaryStatistics()).accept(millis);
      }
    });
    List<Group> groups = new ArrayList<>();
    byName.forEach(
        (name, its) -> groups.add(new Group(name, its.getCount(), its.getSum(), its.getMax())));
    groups.sort(Comparator.comparingLong(Group::busiestMillis).reversed());
    double allMillis = groups.stream().mapToDouble(Group::cpuMillis).sum();
    return new Spread(groups.isEmpty() ? 0 : allMillis / groups.getFirst().busiestMillis, groups);
  }
}
