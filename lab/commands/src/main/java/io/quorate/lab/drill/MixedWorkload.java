package io.quorate.lab.drill;

import io.quorate.client.Change;
import io.quorate.client.ChangeFeed;
import io.quorate.client.ConnectionException;
import io.quorate.client.FeedPage;
import io.quorate.client.InvalidCursorException;
import io.quorate.client.PrimaryKey;
import io.quorate.client.Row;
import io.quorate.client.ServerException;
import io.quorate.client.Session;
import io.quorate.client.SessionBuilder;
import io.quorate.client.Statement;
import io.quorate.lab.cluster.Tally;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.ErrorCode;
import io.quorate.protocol.Response;
import io.quorate.tools.cli.ErrorText;
import io.quorate.tools.cli.Pause;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.HdrHistogram.Histogram;

/**
 * Clients that use every kind of statement, on a bounded number of rows. So whatever keeps growing
 * in a node is a leak. One more client follows a change feed, and one creates and drops tables,
 * roles and connections.
 *
 * <p>Each client has a thread. Safe for concurrent use.
 */
final class MixedWorkload implements AutoCloseable {
  private static final int CLIENTS = 4;
  private static final int KEYS = 500;
  private static final long CHURN_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(20);

  /** The latency of a failed request. Otherwise a cluster that refuses requests would look fast. */
  private static final long FAILED_MICROS = TimeUnit.SECONDS.toMicros(10);

  private static final String SCHEMA =
      """
      CREATE TABLE drill.items (k int, c int, size int CHECK size >= 0, tags set<int>, \
        card text MASKED WITH DEFAULT, PRIMARY KEY (k, c)) WITH gc_grace_seconds = 1
      CREATE INDEX ON drill.items (size) USING 'sai'
      CREATE MATERIALIZED VIEW drill.by_c AS SELECT k, c, size FROM drill.items \
        WHERE k IS NOT NULL AND c IS NOT NULL PRIMARY KEY (c, k)
      CREATE TABLE drill.readings (k int, at timeuuid, v int, PRIMARY KEY (k, at)) \
        WITH default_time_to_live = 60 AND compaction = {'class': 'TimeWindowCompactionStrategy', \
        'compaction_window_unit': 'MINUTES', 'expired_sstable_check_frequency_seconds': 30} \
        AND gc_grace_seconds = 0
      CREATE TABLE drill.visits (k int PRIMARY KEY, n counter)
      CREATE TABLE drill.locks (k int PRIMARY KEY, owner int) WITH gc_grace_seconds = 0
      CREATE TABLE drill.points (k int PRIMARY KEY, v vector<float, 3>) WITH gc_grace_seconds = 0
      CREATE INDEX ON drill.points (v) USING 'sai' WITH OPTIONS = {'similarity_function': 'euclidean'}
      CREATE TABLE drill.carts (k int, c int, n int, PRIMARY KEY (k, c)) WITH cdc = true \
        AND gc_grace_seconds = 0
      """;

  /** Each marker gets a random key, and each $ a random number below 20. */
  private static final String STATEMENTS =
      """
      INSERT INTO drill.items (k, c, size, card) VALUES (?, $, ?, 'secret')
      UPDATE drill.items USING TTL 90 SET tags = tags + {$} WHERE k = ? AND c = $
      DELETE FROM drill.items WHERE k = ? AND c > $
      SELECT * FROM drill.items WHERE k = ?
      SELECT * FROM drill.items WHERE size = ? LIMIT 10
      SELECT * FROM drill.by_c WHERE c = $ AND k > ? LIMIT 10
      SELECT * FROM drill.items WHERE token(k) > token(?) LIMIT 20
      INSERT INTO drill.readings (k, at, v) VALUES (?, now(), ?)
      SELECT max(v) FROM drill.readings WHERE k = ?
      UPDATE drill.visits SET n = n + 1 WHERE k = ?
      INSERT INTO drill.locks (k, owner) VALUES (?, ?) IF NOT EXISTS USING TTL 30
      DELETE FROM drill.locks WHERE k = ? IF owner > ?
      INSERT INTO drill.points (k, v) VALUES (?, [$, $, 1])
      SELECT k FROM drill.points ORDER BY v ANN OF [$, 2, 1] LIMIT 5
      UPDATE drill.carts SET n = ? WHERE k = ? AND c = $
      BEGIN BATCH DELETE FROM drill.carts WHERE k = ?; \
        UPDATE drill.carts SET n = 1 WHERE k = ? AND c = $; APPLY BATCH
      """;

  /** The first statements remove what a failure has left of the turn before. */
  private static final String CHURN =
      """
      DROP TABLE IF EXISTS drill.brief
      DROP ROLE IF EXISTS guest
      CREATE TABLE drill.brief (k int PRIMARY KEY, v int) \
        WITH allow_auto_snapshot = false AND cdc = true
      CREATE INDEX IF NOT EXISTS ON drill.brief (v)
      INSERT INTO drill.brief (k, v) VALUES (1, 1) IF NOT EXISTS
      CREATE ROLE IF NOT EXISTS guest WITH LOGIN = true AND PASSWORD = 'guest'
      GRANT SELECT ON drill.items TO guest
      """;

  private static final Set<ErrorCode> BUGS =
      EnumSet.of(
          ErrorCode.SERVER_ERROR,
          ErrorCode.PROTOCOL_ERROR,
          ErrorCode.SYNTAX_ERROR,
          ErrorCode.INVALID);

  private final Session session;
  private final ChangeFeed feed;
  private final List<Thread> threads = new ArrayList<>();
  private volatile boolean stopped;

  /** The copy of {@code carts}. Owned by the consumer until it has ended. */
  private final NavigableMap<PrimaryKey, List<Integer>> copy = new TreeMap<>();

  private final Tally tally = new Tally();

  // Guarded by this.
  private final Histogram recentMicros = new Histogram(3);
  private long bugs;

  /** Creates the tables and starts the clients, which send at most {@code perSecond} requests. */
  MixedWorkload(Session session, int perSecond) {
    this.session = session;
    SCHEMA.lines().forEach(session::execute);
    feed = session.changes("SELECT k, c, n FROM drill.carts");
    long pauseMillis = TimeUnit.SECONDS.toMillis(CLIENTS) / perSecond;
    for (int i = 0; i < CLIENTS; i++) {
      SplittableRandom random = new SplittableRandom(i);
      repeat("client " + i, () -> request(random), () -> Pause.millis(pauseMillis));
    }
    repeat("consumer", this::consume, () -> Pause.millis(500));
    repeat("churn", this::churn, () -> Pause.until(CHURN_PAUSE_NANOS, () -> stopped));
  }

  private void repeat(String name, Runnable step, Runnable pause) {
    Runnable work =
        () -> {
          while (!stopped) {
            try {
              step.run();
            } catch (RuntimeException failure) {
              failed(failure);
            }
            pause.run();
          }
        };
    threads.add(Thread.ofPlatform().name(name).start(work));
  }

  private void request(SplittableRandom random) {
    List<String> all = STATEMENTS.lines().toList();
    String text = all.get(random.nextInt(all.size())).replace("$", "" + random.nextInt(20));
    Object[] keys =
        text.chars().filter(c -> c == '?').mapToObj(_ -> random.nextInt(KEYS)).toArray();
    long begin = System.nanoTime();
    session.execute(Statement.of(text, keys).withConsistency(ConsistencyLevel.QUORUM));
    tally.time(begin);
    tally.succeeded();
    synchronized (this) {
      recentMicros.recordValue((System.nanoTime() - begin) / 1_000);
    }
  }

  /** Applies the next page, if one is due. Returns whether it was complete. */
  private boolean consume() {
    FeedPage page = feed.poll();
    if (page == null) {
      return false;
    }
    for (Change change : page.changes()) {
      if (change.kind() == Change.Kind.ROW) {
        copy.put(change.key(), values(change.row()));
      } else {
        copy.subMap(change.key(), change.end()).clear();
      }
    }
    return page.isComplete();
  }

  private static List<Integer> values(Row cart) {
    return List.of(cart.getInt("k"), cart.getInt("c"), cart.getInt("n"));
  }

  private void churn() {
    CHURN.lines().forEach(session::execute);
    SessionBuilder builder = Session.builder().credentials("guest", "guest");
    session.nodes().forEach(builder::contactPoint);
    try (Session guest = builder.build()) {
      guest.execute(Statement.of("SELECT card FROM drill.items LIMIT 10").withTracing());
    }
  }

  private synchronized void failed(RuntimeException failure) {
    tally.failed(failure, false);
    recentMicros.recordValue(FAILED_MICROS);
    boolean isBug =
        failure instanceof ServerException error
            ? BUGS.contains(error.code())
                && !ErrorText.describe(error).contains(Response.Failure.OLD_METADATA)
            : !(failure instanceof ConnectionException);
    bugs += isBug ? 1 : 0;
  }

  /** Returns the median latency of the requests since the last call. */
  synchronized double takeMedianMillis() {
    double millis = recentMicros.getValueAtPercentile(50) / 1e3;
    recentMicros.reset();
    return millis;
  }

  /** Stops the clients, and waits for their requests. */
  @Override
  public void close() {
    stopped = true;
    threads.forEach(Pause::untilEnded);
  }

  /** Compares the copy with its table, and adds the results. The clients must have stopped. */
  synchronized void report(Report report) {
    boolean hasCaughtUp = awaitEqualCopy();
    Tally.Totals totals = tally.totals("mixed", 0, 0);
    long served = totals.requests() - totals.failed();
    report.load(totals);
    report.promise(
        bugs == 0 && served > 0, "%,d of %,d requests were invalid or met a bug", bugs, served);
    report.promise(hasCaughtUp, "the consumer's %,d rows equal their table", copy.size());
  }

  private boolean awaitEqualCopy() {
    try {
      return Stage.await(() -> consume() && Set.copyOf(copy.values()).equals(carts()));
    } catch (InvalidCursorException failure) {
      failed(failure);
      return false;
    }
  }

  private Set<List<Integer>> carts() {
    Statement select = Statement.of("SELECT k, c, n FROM drill.carts");
    return session.execute(select.withConsistency(ConsistencyLevel.ALL)).stream()
        .map(MixedWorkload::values)
        .collect(Collectors.toSet());
  }
}
