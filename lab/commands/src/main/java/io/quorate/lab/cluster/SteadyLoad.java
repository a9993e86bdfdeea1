package io.quorate.lab.cluster;

import io.quorate.client.PreparedStatement;
import io.quorate.client.ResultPage;
import io.quorate.client.Row;
import io.quorate.client.ServerException;
import io.quorate.client.Session;
import io.quorate.client.Statement;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.tools.cli.ErrorText;
import io.quorate.tools.cli.Pause;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Phaser;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Sends requests at a fixed rate, independent of how long responses take. Half of the requests
 * write a new row; the others read a row whose write was acknowledged, and check that it is there.
 *
 * <p>A thread of its own sends the requests; responses are counted on the driver's event loops.
 */
public final class SteadyLoad implements AutoCloseable {
  /** The columns of the table, which the caller creates. */
  public static final String COLUMNS = "(id bigint PRIMARY KEY, v text, filler blob)";

  /** A successful request that takes longer than this is reported as trouble. */
  private static final long SLOW_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  /** The size of the random bytes in a {@link Write#LARGE} row. */
  public static final int FILLER_BYTES = 10_000;

  private static final String INSERT = "INSERT INTO %1$s (id, v) VALUES (?, ?)";

  /** The statement that writes a row. Only plain writes have a timestamp of the client. */
  public enum Write {
    PLAIN(INSERT),
    LARGE("INSERT INTO %1$s (id, v, filler) VALUES (?, ?, ?)"),
    IF(INSERT + " IF NOT EXISTS"),
    /** Also writes the partition with the negative key. */
    TRANSACTION("BEGIN TRANSACTION " + INSERT + "; " + INSERT + "; COMMIT TRANSACTION");

    private final String text;

    Write(String text) {
      this.text = text;
    }
  }

  private record Target(Session session, PreparedStatement write, PreparedStatement read) {}

  private final String name;
  private final List<Target> targets;
  private final Write kind;
  private final ConsistencyLevel level;
  private final long firstKey;
  private final long everyNanos;
  private final Consumer<String> onTrouble;
  private final Tally tally = new Tally();
  private final Phaser underWay = new Phaser(1);
  private final Thread thread;
  private volatile boolean stopped;

  // Guarded by this.
  private final List<Long> acknowledged = new ArrayList<>();
  private long staleReads;
  private long lastSuccessNanos;

  /**
   * @param sessions used in turn
   * @param level with LOCAL_QUORUM, conditions are checked at LOCAL_SERIAL
   * @param firstKey keys from here on are reserved for this load
   * @param onTrouble gets a line for each failed or slow request
   */
  public SteadyLoad(
      String name,
      String table,
      List<Session> sessions,
      Write kind,
      ConsistencyLevel level,
      int perSecond,
      long firstKey,
      Consumer<String> onTrouble) {
    this.kind = kind;
    this.level = level;
    this.name = name;
    this.firstKey = firstKey;
    this.everyNanos = TimeUnit.SECONDS.toNanos(1) / perSecond;
    this.onTrouble = onTrouble;
    this.targets =
        sessions.stream()
            .map(session ->
                new Target(
                    session,
                    session.prepare(kind.text.formatted(table)),
                    session.prepare("SELECT v FROM " + table + " WHERE id = ?")))
            .toList();
    this.thread = Thread.ofPlatform().name("load " + name).start(this::run);
  }

  private static String value(long key) {
    return "row " + key;
  }

  private void run() {
    SplittableRandom random = new SplittableRandom(firstKey);
    long due = System.nanoTime();
    for (long number = 0; !stopped; number++) {
      Pause.untilNanos(due);
      Target target = targets.get((int) (number % targets.size()));
      Long known = number / targets.size() % 2 == 0 ? null : anyAcknowledged(random);
      if (known == null) {
        write(target, firstKey + number, random);
      } else {
        read(target, known);
      }
      due += everyNanos;
    }
  }

  private synchronized @Nullable Long anyAcknowledged(SplittableRandom random) {
    return acknowledged.isEmpty() ? null : acknowledged.get(random.nextInt(acknowledged.size()));
  }

  private void write(Target target, long key, SplittableRandom random) {
    PreparedStatement write = target.write();
    Statement statement =
        switch (kind) {
          case PLAIN -> write.bind(key, value(key)).idempotent();
          case LARGE -> {
            byte[] filler = new byte[FILLER_BYTES];
            random.nextBytes(filler);
            yield write.bind(key, value(key), ByteBuffer.wrap(filler));
          }
          case IF ->
              write
                  .bind(key, value(key))
                  .withSerialConsistency(
                      level == ConsistencyLevel.LOCAL_QUORUM
                          ? ConsistencyLevel.LOCAL_SERIAL
                          : ConsistencyLevel.SERIAL);
          case TRANSACTION -> write.bind(key, value(key), -key, value(-key));
        };
    send(target, statement, key, true);
  }

  private void read(Target target, long key) {
    send(target, target.read().bind(key).idempotent(), key, false);
  }

  private void send(Target target, Statement statement, long key, boolean isWrite) {
    underWay.register();
    long begin = System.nanoTime();
    target
        .session()
        .executeAsync(statement.withConsistency(level))
        .whenComplete((page, failure) -> {
          ended(begin, key, isWrite, page, failure);
          underWay.arriveAndDeregister();
        });
  }

  private synchronized void ended(
      long begin,
      long key,
      boolean isWrite,
      @Nullable ResultPage page,
      @Nullable Throwable failure) {
    long now = System.nanoTime();
    tally.time(begin);
    if (failure != null) {
      Throwable cause =
          failure instanceof CompletionException && failure.getCause() != null
              ? failure.getCause()
              : failure;
      tally.failed(cause, isWrite && isUnknown(cause));
      onTrouble.accept(ErrorText.describe(cause));
      return;
    }
    tally.succeeded();
    lastSuccessNanos = now;
    if (isWrite) {
      // The key is new, so an IF that was not applied shows as a lost write.
      acknowledged.add(key);
      if (kind == Write.TRANSACTION) {
        acknowledged.add(-key);
      }
    } else if (!hasRow(page, key)) {
      staleReads++;
    }
    if (now - begin > SLOW_NANOS) {
      onTrouble.accept(String.format(Locale.ROOT, "took %d ms", (now - begin) / 1_000_000));
    }
  }

  /** Returns whether a page has the row of a key. */
  public static boolean hasRow(@Nullable ResultPage page, long key) {
    Row row = page == null ? null : page.first();
    return row != null && value(key).equals(row.getString("v"));
  }

  /** Returns whether a failed write may have been applied. */
  private static boolean isUnknown(Throwable failure) {
    return !(failure instanceof ServerException refused)
        || switch (refused.code()) {
          case WRITE_TIMEOUT, WRITE_FAILURE, CAS_WRITE_UNKNOWN, SERVER_ERROR -> true;
          default -> false;
        };
  }

  public String name() {
    return name;
  }

  /** Returns the keys of all acknowledged writes. */
  public synchronized List<Long> acknowledged() {
    return List.copyOf(acknowledged);
  }

  public synchronized long lastSuccessNanos() {
    return lastSuccessNanos;
  }

  /** Resets the latencies after warming up. */
  public void measure() {
    tally.resetLatencies();
  }

  /** Stops sending. */
  public void stop() {
    stopped = true;
  }

  /** Stops sending, and waits for the requests in flight. */
  @Override
  public void close() {
    stop();
    Pause.untilEnded(thread);
    underWay.arriveAndAwaitAdvance();
  }

  public synchronized Tally.Totals totals() {
    return tally.totals(name, staleReads, acknowledged.size());
  }
}
