package io.quorate.lab.drill;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** The resources that a cluster uses, over time. Owned by the thread of its drill. */
final class Vitals {
  /** The share by which a figure may grow from the middle third of a run to the last. */
  private static final double GROWTH = 0.1;

  private final Map<Kind, SortedMap<String, List<Sample>>> samples = new EnumMap<>(Kind.class);

  /** A figure that must level off. */
  enum Kind {
    HEAP("live heap, MB", 1),
    OUTSIDE_HEAP("memory outside the heap, MB", 5),
    OPEN_FILES("open files", 10),
    THREADS("threads", 2),
    DISK("disk, MB", 5),
    METADATA("metadata, kB", 50),
    BACKUPS("backups, MB", 5),
    LATENCY("median latency, ms", 1);

    final String label;

    /** A growth that is noise, in the unit of the label. */
    final double noise;

    Kind(String label, double noise) {
      this.label = label;
      this.noise = noise;
    }
  }

  record Sample(double minutes, double value) {}

  /** The medians of one figure of one node, in the middle and in the last third of a run. */
  record Trend(Kind kind, String of, double middle, double last) {
    boolean isLevel() {
      return last <= middle * (1 + GROWTH) + kind.noise;
    }
  }

  /**
   * @param of the name of a node, or "cluster"
   */
  void add(Kind kind, String of, double minutes, double value) {
    samples
        .computeIfAbsent(kind, _ -> new TreeMap<>())
        .computeIfAbsent(of, _ -> new ArrayList<>())
        .add(new Sample(minutes, value));
  }

  /** Returns the samples of each node, the oldest first. */
  Map<Kind, SortedMap<String, List<Sample>>> samples() {
    return samples;
  }

  /** Returns a trend for each figure with at least three samples. The first third is warm-up. */
  List<Trend> trends() {
    List<Trend> trends = new ArrayList<>();
    samples.forEach((kind, ofNodes) ->
        ofNodes.forEach((of, all) -> {
          int third = all.size() / 3;
          if (third > 0) {
            int last = all.size() - third;
            trends.add(
                new Trend(
                    kind,
                    of,
                    median(all.subList(last - third, last)),
                    median(all.subList(last, all.size()))));
          }
        }));
    return trends;
  }

  private static double median(List<Sample> some) {
    return some.stream().mapToDouble(Sample::value).sorted().toArray()[some.size() / 2];
  }
}
