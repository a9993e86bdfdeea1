package io.quorate.simulation.lab;

import io.quorate.admin.api.Json.Named;
import io.quorate.protocol.ConsistencyLevel;
import java.util.ArrayList;
import java.util.List;

/** The results of the lab with two data centres. */
public record DatacenterReport(long seed, List<Level> levels, List<String> broken, String traceHash)
    implements CutReport {
  /** The requests in one data centre that began while the link was cut. */
  public record Site(LabReport.Side writes, LabReport.Side reads) {}

  /**
   * The results of clients that write and read at given levels.
   *
   * @param staleHere stale reads of registers that are written in the reader's data centre
   * @param staleThere stale reads of registers that are written in the other data centre
   * @param lostWrites acknowledged writes that no replica has at the end
   * @param convergedAfterMillis time from the end of the cut until all replicas had all writes; -1
   *     if they never had
   */
  public record Level(
      @Named("write_level") ConsistencyLevel writes,
      @Named("read_level") ConsistencyLevel reads,
      @Named("dc1") Site first,
      @Named("dc2") Site second,
      @Named("stale_reads_same_datacenter") long staleHere,
      @Named("stale_reads_other_datacenter") long staleThere,
      long lostWrites,
      @Named("converged_after_ms") long convergedAfterMillis) {
    /** The levels of writes and reads. */
    public String name() {
      return writes == reads ? writes.name() : writes.name() + " / " + reads.name();
    }
  }

  static DatacenterReport of(long seed, List<Level> levels, long traceHash) {
    List<String> broken = new ArrayList<>();
    for (Level level : levels) {
      String name = level.name();
      if (level.lostWrites > 0) {
        broken.add(name + ": " + level.lostWrites + " acknowledged writes lost");
      }
      if (level.convergedAfterMillis < 0) {
        broken.add(name + ": replicas did not converge");
      }
      boolean writesLocally = isLocal(level.writes);
      boolean readsLocally = isLocal(level.reads);
      check(broken, name + ": writes", writesLocally, level.first.writes(), level.second.writes());
      check(broken, name + ": reads", readsLocally, level.first.reads(), level.second.reads());
      if (level.staleHere > 0 && level.writes != ConsistencyLevel.LOCAL_ONE) {
        broken.add(name + ": " + level.staleHere + " stale reads in the writer's data centre");
      }
      if (level.staleThere > 0 && !writesLocally) {
        broken.add(name + ": " + level.staleThere + " stale reads in the other data centre");
      }
    }
    return new DatacenterReport(seed, levels, broken, Long.toHexString(traceHash));
  }

  private static boolean isLocal(ConsistencyLevel level) {
    return level == ConsistencyLevel.LOCAL_ONE || level == ConsistencyLevel.LOCAL_QUORUM;
  }

  /** Checks that both data centres served requests during the cut, or none of them. */
  private static void check(
      List<String> broken, String what, boolean isServed, LabReport.Side... sides) {
    for (LabReport.Side side : sides) {
      if (isServed && side.percentOk() < 90) {
        broken.add(what + " not available in a data centre that is cut off");
      } else if (!isServed && side.ok() > 0) {
        broken.add(what + " served without the other data centre");
      }
    }
  }

  @Override
  public String text() {
    List<String> lines = new ArrayList<>();
    lines.add("Two data centres with three replicas each: " + Timeline.phases("cut") + ".");
    lines.add("Seed " + seed + ".");
    lines.add("");
    lines.add(
        "%-26s %16s %16s %6s %10s"
            .formatted("", "served while cut", "stale reads of", "lost", "converged"));
    String row = "%-26s %7s %8s %7s %8s %6s %10s";
    lines.add(
        row.formatted(
            "writes / reads", "writes", "reads", "own DC", "other DC", "writes", "after heal"));
    for (Level level : levels) {
      lines.add(
          row.formatted(
              level.name(),
              percent(level.first.writes(), level.second.writes()),
              percent(level.first.reads(), level.second.reads()),
              level.staleHere,
              level.staleThere,
              level.lostWrites,
              level.convergedAfterMillis < 0 ? "never" : level.convergedAfterMillis + " ms"));
    }
    lines.add("");
    lines.add("own DC: rows that are written in the reader's data centre");
    lines.add("other DC: rows that are written in the other data centre");
    return text(
        lines,
        """
        As promised: each data centre serves the LOCAL_ levels while the link is cut. At
        LOCAL_QUORUM, a read sees all writes of its own data centre. A write at
        EACH_QUORUM needs both data centres, and reads in both see it at once.
        """);
  }

  /** The share of served requests in the data centre that served fewer of them. */
  private static String percent(LabReport.Side first, LabReport.Side second) {
    return Math.min(first.percentOk(), second.percentOk()) + " %";
  }

  /** Returns the requests over time, by the level of the writes, and by data centre. */
  @Override
  public List<Strip> strips() {
    List<Strip> strips = new ArrayList<>();
    for (Level level : levels) {
      String clients = level.writes.name();
      strips.add(new Strip(clients, "dc1 writes", level.first.writes().seconds()));
      strips.add(new Strip(clients, "dc2 writes", level.second.writes().seconds()));
      strips.add(new Strip(clients, "dc1 reads", level.first.reads().seconds()));
      strips.add(new Strip(clients, "dc2 reads", level.second.reads().seconds()));
    }
    return strips;
  }
}
