package io.quorate.system.migration;

import io.quorate.client.Session;
import io.quorate.client.Statement;
import io.quorate.environment.simulated.Seeds;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.system.features.EveryFeature;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;

/**
 * Writes and deletions of every kind, on few keys, so that they hit the same rows again and again.
 * Used by one thread.
 */
final class RandomChanges {
  private static final List<String> TEXTS = List.of("''", "'a'", "'b'", "'ä'");

  /**
   * The statements. {@code $n} is a small number, {@code $t} a text, {@code $u} a TTL or none, and
   * {@code $row} selects a row. CQL does not show the TTL of a row without cells, so no INSERT has
   * only a key and a TTL.
   */
  private static final List<String> FORMS =
      """
      INSERT INTO $ks.mixed (k, c, d) VALUES ($k, $t, $n)
      INSERT INTO $ks.mixed (k, c, d, v, l, s, m, u) VALUES ($k, $t, $n, $t, [$n, $n], {$t}, {$n: $t}, {a: $n}) $u
      INSERT INTO $ks.mixed (k, c, d, v, f) VALUES ($k, $t, $n, $t, {$n, $n}) $u
      UPDATE $ks.mixed $u SET v = $t WHERE $row
      UPDATE $ks.mixed $u SET l = l + [$n, $n], s = s + {$t} WHERE $row
      UPDATE $ks.mixed $u SET l = [$n] + l, m[$n] = $t WHERE $row
      UPDATE $ks.mixed $u SET u.b = $t, f = {} WHERE $row
      UPDATE $ks.mixed $u SET l = [$n], m = {$n: $t, $n: $t}, u = {b: $t} WHERE $row
      UPDATE $ks.mixed SET l = l - [$n], s = s - {$t}, m = m - {$n} WHERE $row
      UPDATE $ks.mixed SET u.a = null, v = null WHERE $row
      DELETE l, s, m, u, f, v FROM $ks.mixed WHERE $row
      DELETE FROM $ks.mixed WHERE $row
      DELETE FROM $ks.mixed WHERE k = $k AND c = $t AND d > $n
      DELETE FROM $ks.mixed WHERE k = $k
      UPDATE $ks.mixed $u SET owner = $t, log = log + [$t] WHERE k = $k
      UPDATE $ks.mixed $u SET log = [$t] + log WHERE k = $k
      DELETE owner, log FROM $ks.mixed WHERE k = $k
      INSERT INTO $ks.plain (k, v) VALUES ($k, $t) $u
      INSERT INTO $ks.plain (k) VALUES ($k)
      DELETE v FROM $ks.plain WHERE k = $k
      DELETE FROM $ks.plain WHERE k = $k
      UPDATE $ks.counts SET n = n + $n, total = total - $n WHERE k = $k AND c = $n
      UPDATE $ks.counts SET total = total + 1 WHERE k = $k
      """
          .lines()
          .toList();

  private static final Pattern VARIABLE = Pattern.compile("\\$(ks|k|t|n|u)");

  private final String keyspace;
  private final int partitions;
  private final Random random;

  RandomChanges(String keyspace, int partitions, long seed) {
    this.keyspace = keyspace;
    this.partitions = partitions;
    this.random = Seeds.random(seed);
  }

  /** Returns the statements that create the tables in the keyspace. */
  List<String> schema() {
    return EveryFeature.split(
        """
        CREATE TYPE $ks.pair (a int, b text);
        CREATE TABLE $ks.mixed (k int, c text, d int, owner text static, log list<text> static,
            v text, l list<int>, s set<text>, m map<int, text>, u pair, f frozen<set<int>>,
            PRIMARY KEY (k, c, d)) WITH CLUSTERING ORDER BY (c DESC, d ASC);
        CREATE TABLE $ks.plain (k int PRIMARY KEY, v text) WITH default_time_to_live = 90000;
        CREATE TABLE $ks.counts (k int, c int, total counter static, n counter, PRIMARY KEY (k, c));
        """
            .replace("$ks", keyspace));
  }

  String next() {
    String form = pick(FORMS).replace("$row", "k = $k AND c = $t AND d = $n");
    return VARIABLE.matcher(form).replaceAll(variable -> value(variable.group(1)));
  }

  private String value(String variable) {
    return switch (variable) {
      case "ks" -> keyspace;
      case "k" -> Integer.toString(random.nextInt(partitions));
      case "n" -> Integer.toString(random.nextInt(3));
      case "t" -> pick(TEXTS);
      default -> pick(List.of("", "", "USING TTL 0", "USING TTL 50000", "USING TTL 70000"));
    };
  }

  private String pick(List<String> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  /**
   * Runs a task while a client sends the changes to each of the sessions, with equal timestamps.
   */
  void during(Runnable task, Session... sessions) {
    AtomicBoolean hasEnded = new AtomicBoolean();
    CompletableFuture<?> client =
        CompletableFuture.runAsync(
            () -> {
              while (!hasEnded.get()) {
                write(1, sessions);
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(5));
              }
            },
            Thread::startVirtualThread);
    try {
      task.run();
    } finally {
      hasEnded.set(true);
      client.join();
    }
  }

  void write(int count, Session... sessions) {
    for (int i = 0; i < count; i++) {
      long micros = ChronoUnit.MICROS.between(Instant.EPOCH, Instant.now());
      Statement change =
          Statement.of(next()).withConsistency(ConsistencyLevel.QUORUM).withTimestampMicros(micros);
      for (Session session : sessions) {
        session.execute(change);
      }
    }
  }
}
