package io.quorate.node.access;

import io.quorate.environment.Clock;
import io.quorate.environment.Shard;
import java.net.InetAddress;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Slows down clients that guess passwords. The attempts of one address for one role are checked one
 * after the other. A failed attempt is answered after a pause, and the next attempt waits for that
 * answer. The pause doubles with each failure, from 0.1 s to 3.2 s. So more connections do not give
 * a client more guesses.
 *
 * <p>No role is ever locked, and a client at another address gets no pause. But attackers at
 * several addresses can fill the queue of the thread that checks hashes. Then only clients whose
 * passwords are in the cache can log in.
 *
 * <p>Owned by one shard.
 */
final class LoginQueues {
  private static final long FIRST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
  private static final int MAX_DOUBLINGS = 5;

  /** After this time the client of a waiting attempt has given up. */
  private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(10);

  /** The number of roles that one address may try at once. Each takes the time of a hash. */
  private static final int MAX_ROLES_OF_SOURCE = 8;

  /** An application that starts opens many connections at once. */
  private static final int MAX_WAITING_OF_KEY = 256;

  private static final int MAX_WAITING = 50_000;
  private static final int MAX_REMEMBERED = 10_000;

  /** An IPv6 client can choose the rest of its address. */
  private static final int SOURCE_BYTES = 8;

  private static final LoginVerdict BUSY =
      new LoginVerdict.Busy("Too many attempts to log in. Try again");

  /** Checks a password, and gives the verdict on the shard. */
  interface Check {
    void run(Consumer<LoginVerdict> verdict);
  }

  private record Key(String source, String role) {}

  private record Attempt(Check check, Consumer<LoginVerdict> answer, long deadlineNanos) {}

  private final Clock clock;
  private final Shard shard;

  /** The attempts by source and role. The first of each queue is being checked, or pauses. */
  private final Map<String, Map<String, ArrayDeque<Attempt>>> queues = new HashMap<>();

  /** The number of failures since the last success. The key that failed last is at the end. */
  private final LinkedHashMap<Key, Integer> failures = new LinkedHashMap<>();

  private int waiting;

  LoginQueues(Clock clock, Shard shard) {
    this.clock = clock;
    this.shard = shard;
  }

  void add(InetAddress from, String role, Check check, Consumer<LoginVerdict> answer) {
    byte[] address = from.getAddress();
    Key key =
        new Key(HexFormat.of().formatHex(address, 0, Math.min(address.length, SOURCE_BYTES)), role);
    Map<String, ArrayDeque<Attempt>> ofSource = queues.getOrDefault(key.source, new HashMap<>());
    ArrayDeque<Attempt> queue = ofSource.getOrDefault(role, new ArrayDeque<>());
    if (waiting >= MAX_WAITING
        || queue.size() >= MAX_WAITING_OF_KEY
        || (queue.isEmpty() && ofSource.size() >= MAX_ROLES_OF_SOURCE)) {
      answer.accept(BUSY);
      return;
    }
    queues.put(key.source, ofSource);
    ofSource.put(role, queue);
    waiting++;
    queue.add(new Attempt(check, answer, clock.nanos() + TIMEOUT_NANOS));
    if (queue.size() == 1) {
      checkFirst(key, queue);
    }
  }

  private void checkFirst(Key key, ArrayDeque<Attempt> queue) {
    Attempt first = queue.getFirst();
    if (clock.nanos() - first.deadlineNanos > 0) {
      answerFirst(key, queue, BUSY);
      return;
    }
    first.check.run(verdict -> {
      Integer before = failures.remove(key);
      if (verdict instanceof LoginVerdict.Accepted) {
        answerFirst(key, queue, verdict);
        return;
      }
      // A busy verdict pauses too: it tells the client that its guess is not the cached password.
      int doublings = before == null ? 0 : Math.min(MAX_DOUBLINGS, before);
      failures.put(key, doublings + 1);
      if (failures.size() > MAX_REMEMBERED) {
        failures.pollFirstEntry();
      }
      shard.schedule(FIRST_PAUSE_NANOS << doublings, () -> answerFirst(key, queue, verdict));
    });
  }

  private void answerFirst(Key key, ArrayDeque<Attempt> queue, LoginVerdict verdict) {
    Attempt first = queue.remove();
    waiting--;
    if (queue.isEmpty()) {
      Map<String, ArrayDeque<Attempt>> ofSource = Objects.requireNonNull(queues.get(key.source));
      ofSource.remove(key.role);
      if (ofSource.isEmpty()) {
        queues.remove(key.source);
      }
    } else {
      shard.execute(() -> checkFirst(key, queue));
    }
    first.answer.accept(verdict);
  }
}
