package io.quorate.sstable.strategy;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One strategy for everything between tiers and levels, tuned by one number W (CEP-26: Unified
 * Compaction Strategy; Dayan and Idreos, Dostoevsky, 2018).
 *
 * <p>SSTables are compared by density: their size divided by the share of the token range that they
 * cover. The densities in a level differ by less than the factor {@code f = 2 + |W|}. When {@code
 * t} SSTables of a level overlap at some token, they are merged, together with the SSTables that
 * {@link Inclusion} selects:
 *
 * <ul>
 *   <li>{@code W > 0}: {@code t = f}. Each byte is written about once a level, and a read searches
 *       up to {@code f} SSTables of it.
 *   <li>{@code W < 0}: {@code t = 2}. A level has one SSTable at any token, and a byte is written
 *       about {@code f / 2} times.
 * </ul>
 *
 * <p>As data grows, results are divided at fixed tokens into more and more parts. So the size of
 * SSTables is limited, and the parts can be compacted at the same time. Levels are not stored: they
 * follow from size and tokens.
 *
 * @param scaling W of each level; the last one is that of all further levels
 * @param targetBytes size of new SSTables that dividing aims at
 * @param leastBytes the token range is not divided into smaller parts
 * @param baseShards number of parts at first
 * @param growth the part of further growth that goes into the size of SSTables instead of their
 *     number, 0 to 1
 * @param baseBytes density at which level 0 begins. Lower densities are in level 0, too
 * @param mostTables greatest number of SSTables in a compaction
 * @param inclusion further SSTables that are merged with those that overlap at one token
 */
record Unified(
    List<Integer> scaling,
    long targetBytes,
    long leastBytes,
    int baseShards,
    double growth,
    long baseBytes,
    int mostTables,
    Inclusion inclusion)
    implements CompactionStrategy {
  private static final Pattern FAN = Pattern.compile("([TL])([2-9]|[1-9][0-9]{1,3})");
  private static final int MOST_SHARDS = 1 << 16;

  /** An SSTable is tiny if this number of them is smaller than {@code leastBytes}. */
  private static final int MANY_TINY = 32;

  /** The SSTables that are merged besides those that overlap at one token. */
  enum Inclusion {
    /** No others. */
    NONE,
    /** All that overlap one of them. */
    SINGLE,
    /** All that overlap one of them, directly or through others. */
    TRANSITIVE
  }

  static Unified read(OptionReader in) {
    List<Integer> scaling = scaling(in.text("scaling_parameters", "T4"));
    long leastBytes = in.bytes("min_sstable_size", "100MiB", 0, Long.MAX_VALUE);
    long baseBytes = in.bytes("flush_size_override", "0", 0, Long.MAX_VALUE);
    int most = in.whole("max_sstables_to_compact", 0, 0, Integer.MAX_VALUE);
    CompactionSettings.readExpiredCheckSeconds(in);
    in.flag("unsafe_aggressive_sstable_expiration", false); // only checked
    Inclusion inclusion =
        Inclusion.valueOf(
            in.choice("overlap_inclusion_method", "TRANSITIVE", "NONE", "SINGLE", "TRANSITIVE"));
    return new Unified(
        scaling,
        in.bytes("target_sstable_size", "1GiB", 1 << 10, Long.MAX_VALUE),
        leastBytes,
        in.clampedWhole("base_shard_count", 4, 1, 1, 1 << 16),
        in.real("sstable_growth", 0.333, 0, 1),
        baseBytes == 0 ? 1 << 20 : baseBytes,
        most == 0 ? 32 : most,
        inclusion);
  }

  /** One number for each level: {@code T4} is 2, {@code N} is 0, {@code L10} is -8. */
  private static List<Integer> scaling(String text) {
    List<Integer> scaling = new ArrayList<>();
    for (String part : text.split(",", -1)) {
      String word = part.trim().toUpperCase(Locale.ROOT);
      Matcher fan = FAN.matcher(word);
      if (word.equals("N")) {
        scaling.add(0);
      } else if (fan.matches()) {
        int factor = Integer.parseInt(fan.group(2));
        scaling.add(word.startsWith("T") ? factor - 2 : 2 - factor);
      } else if (word.matches("[+-]?[0-9]{1,4}")) {
        scaling.add(Integer.parseInt(word));
      } else {
        throw new IllegalArgumentException(
            "'"
                + text
                + "' is not allowed for scaling_parameters; expected are numbers, or T and L with a"
                + " number of 2 or more, or N, with commas between");
      }
    }
    return List.copyOf(scaling);
  }

  @Override
  public List<CompactionPlan> due(List<CompactionCandidate> tables) {
    TreeMap<Integer, List<CompactionCandidate>> levels = new TreeMap<>();
    Map<CompactionCandidate, List<CompactionCandidate>> folded = new HashMap<>();
    for (Run run : Run.of(tables)) {
      List<CompactionCandidate> units = run.fragments();
      if (units.size() > 1 && run.bytes() / units.size() < leastBytes / 2) {
        // Such small fragments stay together. A result of only some would fall to a lower level.
        units = List.of(run.asOne());
        folded.put(units.getFirst(), run.fragments());
      }
      levels.computeIfAbsent(level(density(run)), l -> new ArrayList<>()).addAll(units);
    }
    List<Due> due = new ArrayList<>();
    levels.forEach((level, inLevel) -> {
      for (Overlap overlap : Overlap.find(inLevel)) {
        if (overlap.deepest().size() >= threshold(level)) {
          List<CompactionCandidate> inputs =
              inputs(overlap, threshold(level)).stream()
                  .flatMap(unit -> folded.getOrDefault(unit, List.of(unit)).stream())
                  .toList();
          due.add(new Due(overlap.deepest().size(), plan(inputs)));
        }
      }
    });
    due.sort(Comparator.comparingInt(Due::depth).reversed());
    return due.isEmpty() ? tiny(tables) : due.stream().map(Due::plan).toList();
  }

  /**
   * Merges many tiny SSTables, although they do not overlap. A node gets them when it fetches a
   * small table from many nodes. Neighbours are merged, so that the result overlaps few others.
   */
  private List<CompactionPlan> tiny(List<CompactionCandidate> tables) {
    List<Run> tiny =
        Run.of(tables).stream()
            .filter(run -> run.bytes() < leastBytes / MANY_TINY)
            .sorted(Comparator.comparingLong(run -> run.fragments().getFirst().minToken()))
            .toList();
    return tiny.size() < MANY_TINY
        ? List.of()
        : List.of(CompactionPlan.intoOne(Run.first(Math.clamp(mostTables, 2, MANY_TINY), tiny)));
  }

  /**
   * A plan, and the number of its SSTables that overlap at one token. A greater number is more
   * urgent.
   */
  private record Due(int depth, CompactionPlan plan) {}

  /** The SSTables to merge. If they are too many, the oldest of those that overlap at one token. */
  private List<CompactionCandidate> inputs(Overlap overlap, int threshold) {
    int most = Math.max(mostTables, threshold);
    List<CompactionCandidate> included =
        switch (inclusion) {
          case NONE -> overlap.deepest();
          case SINGLE -> overlap.nextToDeepest();
          case TRANSITIVE -> overlap.tables();
        };
    return Run.of(included).size() <= most
        ? included
        : overlap.deepest().stream()
            .sorted(Comparator.comparingLong(CompactionCandidate::number))
            .limit(most)
            .toList();
  }

  @Override
  public int backlog(List<CompactionCandidate> tables) {
    Map<Integer, List<CompactionCandidate>> levels = new TreeMap<>();
    for (Run run : Run.of(tables)) {
      levels.computeIfAbsent(level(density(run)), _ -> new ArrayList<>()).addAll(run.fragments());
    }
    return levels.entrySet().stream()
        .mapToInt(level -> Overlap.depthAbove(threshold(level.getKey()) - 1, level.getValue()))
        .sum();
  }

  @Override
  public List<CompactionPlan> all(List<CompactionCandidate> tables) {
    return Overlap.find(tables.stream().filter(table -> !table.busy()).toList()).stream()
        .map(overlap -> plan(overlap.tables()))
        .toList();
  }

  private CompactionPlan plan(List<CompactionCandidate> inputs) {
    long first = inputs.stream().mapToLong(CompactionCandidate::minToken).min().orElseThrow();
    long last = inputs.stream().mapToLong(CompactionCandidate::maxToken).max().orElseThrow();
    long bytes = inputs.stream().mapToLong(CompactionCandidate::bytes).sum();
    long partitions = inputs.stream().mapToLong(CompactionCandidate::partitions).sum();
    double density = bytes / share(bytes, partitions, span(first, last));
    return new CompactionPlan(
        inputs, 0, boundaries(shards(density), first, last), Long.MAX_VALUE, true);
  }

  /** W of a level. */
  private int scaling(int level) {
    return scaling.get(Math.min(level, scaling.size() - 1));
  }

  /** The factor between the lowest and the highest density of a level. */
  private int fan(int level) {
    return 2 + Math.abs(scaling(level));
  }

  /** The number of overlapping SSTables at which they are merged. */
  private int threshold(int level) {
    return scaling(level) <= 0 ? 2 : fan(level);
  }

  private int level(double density) {
    int level = 0;
    for (double bound = (double) baseBytes * fan(0); density >= bound; bound *= fan(level)) {
      level++;
    }
    return level;
  }

  /** The size that the run would have if it covered the whole token range. */
  private double density(Run run) {
    long partitions = 0;
    double between = 0;
    for (CompactionCandidate fragment : run.fragments()) {
      partitions += fragment.partitions();
      between += span(fragment.minToken(), fragment.maxToken());
    }
    return run.bytes() / share(run.bytes(), partitions / run.fragments().size(), between);
  }

  private static double span(long firstToken, long lastToken) {
    return ((double) lastToken - (double) firstToken) / 0x1.0p64;
  }

  /**
   * The share of the token range that an SSTable stands for. For a small one this is the whole
   * range, because it was flushed or has shrunk, and the distance of its few tokens is chance.
   * Otherwise it is the span of its tokens, a little extended at both ends, and at least a quarter
   * of the part for an SSTable of its size.
   */
  private double share(long bytes, long partitions, double between) {
    if (bytes < leastBytes / 4) {
      return 1;
    }
    double n = Math.max(2, partitions);
    double grown = Math.max(1, (double) bytes / targetBytes);
    double least = 1 / (4.0 * baseShards * grown * grown);
    return Math.min(1, Math.max(least, between * (n + 1) / (n - 1)));
  }

  /**
   * The number of equal parts into which the token range is divided at a density. It is 1 while the
   * parts would be smaller than {@code leastBytes}, then {@code baseShards}. Then it doubles
   * repeatedly, so that the size of the parts grows by the power {@code growth} and their number by
   * the rest.
   */
  private int shards(double density) {
    double smallest = leastBytes == 0 ? Double.MAX_VALUE : density / leastBytes;
    if (smallest < baseShards) {
      // A power of two that divides the number of shards, so that old boundaries remain boundaries.
      int parts = Integer.highestOneBit(Math.max(1, (int) smallest));
      return Math.min(parts, Integer.lowestOneBit(baseShards));
    }
    double doublings = Math.log(density / ((double) targetBytes * baseShards)) / Math.log(2);
    long power = Math.max(0, Math.round(doublings * (1 - growth)));
    return (int) Math.min((long) baseShards << Math.min(power, 16), MOST_SHARDS);
  }

  /** The first tokens of the parts that begin within a range of tokens. */
  private static List<Long> boundaries(int parts, long fromToken, long toToken) {
    List<Long> boundaries = new ArrayList<>();
    for (int part = 1; part < parts; part++) {
      BigInteger first =
          BigInteger.ONE
              .shiftLeft(64)
              .multiply(BigInteger.valueOf(part))
              .divide(BigInteger.valueOf(parts));
      long token = first.longValue() ^ Long.MIN_VALUE;
      if (token > fromToken && token <= toToken) {
        boundaries.add(token);
      }
    }
    return boundaries;
  }
}
