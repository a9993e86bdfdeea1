package io.quorate.lab.demo;

import io.quorate.admin.api.ClusterAnswers;
import io.quorate.admin.api.ClusterAnswers.NodeStatus;
import io.quorate.admin.api.NodeAnswers;
import io.quorate.admin.api.NodeAnswers.HintCounts;
import io.quorate.client.ConnectionException;
import io.quorate.client.ResultPage;
import io.quorate.client.Row;
import io.quorate.client.ServerException;
import io.quorate.client.Session;
import io.quorate.client.SessionBuilder;
import io.quorate.client.Statement;
import io.quorate.lab.cluster.SteadyLoad;
import io.quorate.lab.cluster.Tally;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.ErrorDetails;
import io.quorate.tools.cli.CommandFailed;
import io.quorate.tools.cli.ErrorText;
import io.quorate.tools.cli.Pause;
import io.quorate.tools.cluster.LocalCluster;
import io.quorate.tools.cluster.NodeDirectory;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** The chapters of the demo, for a running cluster of three nodes. Faults happen at node 3. */
final class Tour implements AutoCloseable {
  private static final Duration START_LIMIT = Duration.ofSeconds(60);
  private static final long WAIT_NANOS = TimeUnit.SECONDS.toNanos(30);

  /** Repair rounds have pauses between them. */
  private static final long REPAIR_NANOS = TimeUnit.SECONDS.toNanos(120);

  private static final int NODES = 3;
  private static final int MISSED_WRITES = 20;
  private static final int REQUESTS_PER_SECOND = 200;
  private static final long REFUSAL_LIMIT_MILLIS = 2_000;

  private final LocalCluster cluster;
  private final TourOutput output;
  private final NodeDirectory first;
  private final NodeDirectory second;
  private final NodeDirectory third;
  private final Session everywhere;

  Tour(LocalCluster cluster, TourOutput output) {
    this.cluster = cluster;
    this.output = output;
    List<NodeDirectory> nodes = cluster.nodes();
    this.first = nodes.get(0);
    this.second = nodes.get(1);
    this.third = nodes.get(2);
    SessionBuilder builder = Session.builder();
    nodes.forEach(node -> builder.contactPoint(node.cqlAddress()));
    this.everywhere = builder.build();
  }

  void run() {
    levels();
    new ContentionChapter(everywhere, output).run();
    killedNode();
    hints();
    staleReplica();
    metadataRing();
  }

  private static ResultPage run(Session session, ConsistencyLevel level, String cql) {
    return session.execute(Statement.of(cql).withConsistency(level).idempotent());
  }

  private static @Nullable String text(Session session, ConsistencyLevel level, int id) {
    Row row = run(session, level, "SELECT text FROM demo.notes WHERE id = " + id).first();
    return row == null ? null : row.getString("text");
  }

  private static void write(Session session, ConsistencyLevel level, int id, String text) {
    run(session, level, "INSERT INTO demo.notes (id, text) VALUES (" + id + ", '" + text + "')");
  }

  private void levels() {
    output.chapter(
        "A write at each level: how many replicas must have it before it is acknowledged");
    everywhere.execute(
        "CREATE KEYSPACE demo WITH replication ="
            + " {'class': 'NetworkTopologyStrategy', 'datacenter1': 3}");
    everywhere.execute("CREATE TABLE demo.notes (id int PRIMARY KEY, text text)");
    for (ConsistencyLevel level : ConsistencyLevel.values()) {
      if (!level.isSerial()) {
        long begin = System.nanoTime();
        write(everywhere, level, level.code(), "written at " + level);
        double millis = (System.nanoTime() - begin) / 1e6;
        boolean read =
            ("written at " + level).equals(text(everywhere, readable(level), level.code()));
        output.claim(
            read, "%-12s acknowledged in %.1f ms, read back at %s", level, millis, readable(level));
      }
    }
  }

  /** Returns a consistency level at which a read returns what was written at the given level. */
  private static ConsistencyLevel readable(ConsistencyLevel writes) {
    return switch (writes) {
      case ANY, ONE, LOCAL_ONE, TWO -> ConsistencyLevel.ALL;
      case THREE, ALL -> ConsistencyLevel.ONE;
      default -> ConsistencyLevel.QUORUM;
    };
  }

  private void killedNode() {
    output.chapter("kill -9 of node 3 while a client writes and reads at QUORUM");
    everywhere.execute("CREATE TABLE demo.load " + SteadyLoad.COLUMNS);
    SteadyLoad load =
        new SteadyLoad(
            "demo",
            "demo.load",
            List.of(everywhere),
            SteadyLoad.Write.PLAIN,
            ConsistencyLevel.QUORUM,
            REQUESTS_PER_SECOND,
            0,
            _ -> {});
    long before;
    try (load) {
      Pause.millis(1_000);
      before = load.totals().requests();
      long killed = System.nanoTime();
      cluster.kill(third);
      boolean seen = await(() -> upCount(first) == NODES - 1 && upCount(second) == NODES - 1);
      double seconds = (System.nanoTime() - killed) / 1e9;
      output.claim(seen, "the others see it down after %.1f s", seconds);
      Pause.millis(1_000);
    }
    Tally.Totals totals = load.totals();
    long failed = totals.unsuccessful() + totals.staleReads();
    totals.errors().keySet().stream().limit(3).forEach(output::print);
    if (totals.staleReads() > 0) {
      output.print("a read did not return an acknowledged write");
    }
    output.claim(
        failed == 0 && totals.requests() > before,
        "QUORUM kept working: %,d requests before the kill, %,d after it, %d failed",
        before,
        totals.requests() - before,
        failed);
    Outcome all = attempt(() -> write(everywhere, ConsistencyLevel.ALL, 1, "to all"));
    output.print("a write at ALL: " + all);
    output.claim(all.lacksReplicas(3, 2), "ALL is refused with exact counts: 3 required, 2 alive");
  }

  private void hints() {
    output.chapter("Hints: what node 3 misses is kept for it, and arrives when it is back");
    for (int id = 0; id < MISSED_WRITES; id++) {
      write(everywhere, ConsistencyLevel.QUORUM, 100 + id, "missed " + id);
    }
    boolean kept = await(() -> hints(HintCounts::pending) >= MISSED_WRITES);
    output.claim(
        kept, "hints for node 3, at nodes 1 and 2: %d pending", hints(HintCounts::pending));
    cluster.start(List.of(third), START_LIMIT);
    boolean delivered = await(() -> hints(HintCounts::pending) == 0);
    output.claim(
        delivered,
        "node 3 is back: %d delivered, %d pending",
        hints(HintCounts::delivered),
        hints(HintCounts::pending));
    try (Session asked = third.session().build()) {
      int there = 0;
      for (int id = 0; id < MISSED_WRITES; id++) {
        there += ("missed " + id).equals(text(asked, ConsistencyLevel.ONE, 100 + id)) ? 1 : 0;
      }
      output.claim(
          there == MISSED_WRITES,
          "%d of %d missed writes are read from node 3 at ONE",
          there,
          MISSED_WRITES);
    }
  }

  private void staleReplica() {
    output.chapter("A replica made stale on purpose (no hints), repaired by a QUORUM read");
    int id = 500;
    int deleted = 501;
    int changed = 502;
    for (int each : new int[] {id, deleted, changed}) {
      write(everywhere, ConsistencyLevel.ALL, each, "old");
    }
    for (NodeDirectory node : List.of(first, second)) {
      cluster.stop(List.of(node));
      node.reconfigure(Map.of("max_hint_window_ms", "0"));
      cluster.start(List.of(node), START_LIMIT);
    }
    output.print("nodes 1 and 2 restarted one by one with max_hint_window_ms: 0");
    cluster.kill(third);
    await(() -> upCount(first) == NODES - 1 && upCount(second) == NODES - 1);
    write(everywhere, ConsistencyLevel.QUORUM, id, "new");
    write(everywhere, ConsistencyLevel.QUORUM, changed, "new");
    run(everywhere, ConsistencyLevel.QUORUM, "DELETE FROM demo.notes WHERE id = " + deleted);
    cluster.start(List.of(third), START_LIMIT);
    try (Session asked = third.session().build()) {
      String before = text(asked, ConsistencyLevel.ONE, id);
      output.claim("old".equals(before), "node 3 at ONE reads '%s': it is stale", before);
      long repairs = third.admin(START_LIMIT).send(NodeAnswers.INFO).readRepairs();
      String quorum = text(asked, ConsistencyLevel.QUORUM, id);
      output.claim("new".equals(quorum), "node 3 at QUORUM reads '%s'", quorum);
      long repaired = third.admin(START_LIMIT).send(NodeAnswers.INFO).readRepairs() - repairs;
      String after = text(asked, ConsistencyLevel.ONE, id);
      output.claim(
          "new".equals(after) && repaired > 0,
          "node 3 at ONE now reads '" + after + "'; read repairs: %d more",
          repaired);

      output.chapter("Rows that nobody reads: the replicas compare them automatically");
      output.print("node 3 has also missed a deletion and a change; this takes up to a minute");
      long begin = System.nanoTime();
      boolean equal =
          Pause.until(
              REPAIR_NANOS,
              () ->
                  text(asked, ConsistencyLevel.ONE, deleted) == null
                      && "new".equals(text(asked, ConsistencyLevel.ONE, changed)));
      double seconds = (System.nanoTime() - begin) / 1e9;
      output.claim(equal, "after %.0f s, node 3 at ONE has the deletion and the change", seconds);
    }
  }

  private void metadataRing() {
    output.chapter("Two of three nodes killed: the metadata ring refuses, but ONE keeps working");
    cluster.kill(second);
    cluster.kill(third);
    await(() -> upCount(first) == 1);
    try (Session asked = first.session().build()) {
      long begin = System.nanoTime();
      Outcome change =
          attempt(() -> asked.execute("CREATE TABLE demo.refused (id int PRIMARY KEY)"));
      long millis = (System.nanoTime() - begin) / 1_000_000;
      output.print("CREATE TABLE: " + change);
      output.claim(
          change.error() != null && millis < REFUSAL_LIMIT_MILLIS,
          "a metadata change without a majority is refused, after " + millis + " ms");
      Outcome quorum = attempt(() -> write(asked, ConsistencyLevel.QUORUM, 900, "to two"));
      output.print("a write at QUORUM: " + quorum);
      output.claim(
          quorum.lacksReplicas(2, 1), "QUORUM is refused with exact counts: 2 required, 1 alive");
      Outcome one = attempt(() -> write(asked, ConsistencyLevel.ONE, 900, "to one"));
      output.claim(
          one.error() == null && "to one".equals(text(asked, ConsistencyLevel.ONE, 900)),
          "writes and reads at ONE still work");
    }
    cluster.start(List.of(second, third), START_LIMIT);
    String create = "CREATE TABLE IF NOT EXISTS demo.more (id int PRIMARY KEY)";
    boolean accepted = await(() -> attempt(() -> everywhere.execute(create)).error() == null);
    output.claim(accepted, "with the majority back and a leader elected, CREATE TABLE succeeds");
  }

  /** The result of a request; {@code error} is null if it succeeded. */
  record Outcome(@Nullable ServerException error, String text) {
    boolean lacksReplicas(int required, int alive) {
      return error != null
          && error.details() instanceof ErrorDetails.Unavailable counts
          && counts.required() == required
          && counts.alive() == alive;
    }

    @Override
    public String toString() {
      return text;
    }
  }

  static Outcome attempt(Runnable request) {
    try {
      request.run();
      return new Outcome(null, "done");
    } catch (ServerException e) {
      return new Outcome(e, ErrorText.describe(e));
    } catch (ConnectionException e) {
      throw new CommandFailed(ErrorText.describe(e), e);
    }
  }

  private long hints(ToLongFunction<HintCounts> counter) {
    long sum = 0;
    for (NodeDirectory node : List.of(first, second)) {
      sum += counter.applyAsLong(node.admin(START_LIMIT).send(NodeAnswers.INFO).hints());
    }
    return sum;
  }

  private static long upCount(NodeDirectory node) {
    return node.admin(START_LIMIT).send(ClusterAnswers.STATUS).nodes().stream()
        .filter(NodeStatus::isUp)
        .count();
  }

  private static boolean await(BooleanSupplier condition) {
    return Pause.until(WAIT_NANOS, condition);
  }

  @Override
  public void close() {
    everywhere.close();
  }
}
