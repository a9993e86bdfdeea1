package io.quorate.simulation.lab;

import io.quorate.admin.api.Json.Named;
import io.quorate.admin.api.Json.Omitted;
import java.util.ArrayList;
import java.util.List;

/**
 * The results of the lab. The counts of the two sides are for requests that began during the
 * partition.
 */
public record LabReport(
    long seed,
    List<Level> levels,
    @Named("additions") List<Sum> sums,
    List<Expectations> expectations,
    Metadata metadata,
    List<String> broken,
    String traceHash)
    implements CutReport {
  private static final String LEVEL_ROW = "%-9s %20s %20s %7s %6s %10s";
  private static final String COUNTS_ROW = "%-9s %20s %20s %9s %5s";

  /**
   * The requests on one side of the partition.
   *
   * @param seconds the requests of the whole scenario
   * @param picture a character for each of these seconds
   */
  public record Side(
      long ok,
      long refused,
      long unknown,
      @Omitted List<Strip.Second> seconds,
      @Named("by_second") String picture) {
    Side(long ok, long refused, long unknown, List<Strip.Second> seconds) {
      this(ok, refused, unknown, seconds, Strip.picture(seconds));
    }

    long total() {
      return ok + refused + unknown;
    }

    int percentOk() {
      return total() == 0 ? 0 : (int) (100 * ok / total());
    }
  }

  /** The results of one consistency level, which is used for writes and reads. */
  public record Level(
      @Named("level") String name,
      Side majority,
      Side minority,
      long reads,
      long staleReads,
      long acknowledgedWrites,
      long lostWrites,
      @Named("converged_after_ms") long convergedAfterMillis) {}

  /**
   * The results of the clients that add 1 to the same numbers.
   *
   * @param lost acknowledged additions that are missing at the end
   * @param surplus additions that counted twice
   */
  public record Sum(
      Additions.Way way,
      Side majority,
      Side minority,
      @Named("acknowledged_additions") long acknowledged,
      @Named("lost_additions") long lost,
      @Named("surplus_additions") long surplus) {
    /** The name of the way in the report. */
    public String name() {
      return way.label;
    }
  }

  /**
   * The results of clients that use ONE, and expect that no read returns an older value than
   * before.
   *
   * @param haveContexts whether they send a causal context
   * @param violations reads that returned an older value than expected
   */
  public record Expectations(
      @Named("causal_scope") boolean haveContexts,
      Side majority,
      Side minority,
      long reads,
      @Named("reads_of_less") long violations) {
    /** The name of the clients in the report. */
    public String name() {
      return haveContexts ? "scope" : "ONE";
    }
  }

  /** The results of the metadata ring. */
  public record Metadata(
      Side majority, Side minority, @Named("slowest_refusal_ms") long slowestRefusalMillis) {}

  static LabReport of(
      long seed,
      List<Level> levels,
      List<Sum> sums,
      List<Expectations> expectations,
      Metadata metadata,
      long traceHash) {
    List<String> broken = new ArrayList<>();
    for (Level level : levels) {
      if (level.lostWrites > 0) {
        broken.add(level.name + ": " + level.lostWrites + " acknowledged writes lost");
      }
      if (level.convergedAfterMillis < 0) {
        broken.add(level.name + ": replicas did not converge");
      }
      if (level.name.equals("ONE")) {
        if (level.majority.percentOk() < 90 || level.minority.percentOk() < 90) {
          broken.add("ONE: not available on both sides");
        }
      } else if (level.staleReads > 0) {
        broken.add(level.name + ": " + level.staleReads + " stale reads");
      }
      if (level.name.equals("QUORUM")) {
        checkMajorityOnly(broken, level.name, level.majority, level.minority);
      }
    }
    for (Sum sum : sums) {
      if (sum.surplus > 0) {
        broken.add(sum.name() + ": " + sum.surplus + " additions counted twice");
      }
      if (sum.way != Additions.Way.READ_AND_WRITE) {
        if (sum.lost > 0) {
          broken.add(sum.name() + ": " + sum.lost + " additions lost");
        }
        checkMajorityOnly(broken, sum.name(), sum.majority, sum.minority);
      }
    }
    for (Expectations clients : expectations) {
      if (clients.haveContexts && clients.violations > 0) {
        broken.add("causal scope: " + clients.violations + " reads returned an older value");
      }
    }
    if (metadata.minority.ok > 0) {
      broken.add("metadata: changed in the minority");
    }
    if (metadata.majority.ok == 0) {
      broken.add("metadata: not available in the majority");
    }
    return new LabReport(
        seed, levels, sums, expectations, metadata, broken, Long.toHexString(traceHash));
  }

  private static void checkMajorityOnly(
      List<String> broken, String name, Side majority, Side minority) {
    if (minority.ok > 0) {
      broken.add(name + ": served in the minority");
    }
    if (majority.percentOk() < 90) {
      broken.add(name + ": not available in the majority");
    }
  }

  @Override
  public List<Strip> strips() {
    List<Strip> strips = new ArrayList<>();
    levels.forEach(level -> add(strips, level.name, level.majority, level.minority));
    // The first way of adding uses QUORUM, which has its strips already.
    sums.stream().skip(1).forEach(sum -> add(strips, sum.name(), sum.majority, sum.minority));
    add(strips, "schema (Raft)", metadata.majority, metadata.minority);
    return strips;
  }

  private static void add(List<Strip> strips, String clients, Side majority, Side minority) {
    strips.add(new Strip(clients, "majority", majority.seconds));
    strips.add(new Strip(clients, "minority", minority.seconds));
  }

  @Override
  public String text() {
    List<String> lines = new ArrayList<>();
    lines.add("Three nodes, RF 3: %s. Seed %d.".formatted(Timeline.phases("cut 2|1"), seed));
    lines.add("");
    lines.add(LEVEL_ROW.formatted("", "served while cut, in", "", "stale", "lost", "converged"));
    lines.add(
        LEVEL_ROW.formatted("W and R", "majority", "minority", "reads", "writes", "after heal"));
    for (Level level : levels) {
      lines.add(
          LEVEL_ROW.formatted(
              level.name,
              percent(level.majority),
              percent(level.minority),
              level.staleReads,
              level.lostWrites,
              level.convergedAfterMillis < 0 ? "never" : level.convergedAfterMillis + " ms"));
    }
    lines.add(
        LEVEL_ROW.formatted(
            "metadata", percent(metadata.majority), percent(metadata.minority), "-", "-", "-"));
    lines.add("");
    lines.add("Several clients add 1 to the same number:");
    lines.add(COUNTS_ROW.formatted("", "majority", "minority", "additions", "lost"));
    for (Sum sum : sums) {
      lines.add(
          "%-9s %20s %20s %9d %5d  %s"
              .formatted(
                  sum.name(),
                  percent(sum.majority),
                  percent(sum.minority),
                  sum.acknowledged,
                  sum.lost,
                  sum.way.statement));
    }
    lines.add("");
    lines.add("Users at ONE expect to find their own writes, and nothing older than before:");
    lines.add(COUNTS_ROW.formatted("", "majority", "minority", "reads", "older"));
    for (Expectations clients : expectations) {
      lines.add(
          COUNTS_ROW.formatted(
              clients.name(),
              percent(clients.majority),
              percent(clients.minority),
              clients.reads,
              clients.violations));
    }
    return text(
        lines,
        """
        As promised: QUORUM is never stale and loses nothing; ONE serves both sides, may
        be stale, and converges; the metadata ring serves the majority only (a refusal
        took %d ms at most, once the minority had noticed).
        To add to a number, use IF or a counter. A client that reads it at QUORUM, and
        writes the next number, overwrites the additions of other clients.
        In a causal scope, users at ONE see nothing older than before. Requests that
        need a node on the other side of the cut fail.
        """
            .formatted(metadata.slowestRefusalMillis));
  }

  private static String percent(Side side) {
    return side.percentOk()
        + " % of "
        + side.total()
        + (side.refused + side.unknown == 0 ? "" : side.refused > side.unknown ? " (-)" : " (?)");
  }
}
