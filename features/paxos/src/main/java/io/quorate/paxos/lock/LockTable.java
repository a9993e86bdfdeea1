package io.quorate.paxos.lock;

import io.quorate.environment.Invariant;
import io.quorate.environment.MemoryBudget;
import io.quorate.paxos.lock.StepReply.State;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The locks of one partition at its proposer, and the steps that wait there. Decides which requests
 * may run: none that conflicts with a lock or an intent, and none that overtakes an earlier
 * conflicting request.
 *
 * <p>Example: T1 holds a lock for writing row x. A SERIAL read of x and y arrives, and waits. A
 * lock for writing y waits behind that read. A lock for z is granted.
 *
 * <p>A request that has had to wait keeps its place when it is retried with the same id. Otherwise
 * it would never reach the front of a queue that is longer than its timeout.
 *
 * <p>Locks exist only in memory, and end with the ballot. Each step is answered exactly once.
 *
 * <p>Owned by the shard of the partition.
 */
public final class LockTable {
  /** The least {@link Sender#leaseNanos}. */
  public static final long LEASE_NANOS = 500_000_000;

  /** A lock for which nobody waits is kept longer, because its coordinator may just be slow. */
  private static final int UNWANTED_LEASE_FACTOR = 10;

  /**
   * A commit record waits for a proposal that is needed anyway: this long, or some rounds. It waits
   * longer while there is a lock, whose intent would have to wait for that proposal.
   */
  private static final long CLEAR_DELAY_NANOS = 20_000_000;

  private static final long LOCKED_CLEAR_DELAY_NANOS = 10 * CLEAR_DELAY_NANOS;

  private static final int CLEAR_DELAY_ROUNDS = 4;

  /** The limit of locks, intents and commit records together. */
  private static final int MAX_ENTRIES = 64;

  private static final int MAX_STEPS = 4_096;

  /** After so many waiting requests, later ones wait without being compared. */
  private static final int MAX_COMPARED = 256;

  /** The number of requests whose places are kept for a retry. */
  private static final int MAX_PLACES = 2 * MAX_COMPARED;

  private static final Comparator<Claimant> BY_ARRIVAL =
      Comparator.comparingLong(Claimant::arrival);

  /** A request with a claim: a lock, a conditional update or a SERIAL read. */
  public interface Claimant {
    Claim claim();

    /** Returns the id that all attempts of the request share. */
    UUID request();

    /** Returns its place in the order of arrival; see {@link #placeOf}. */
    long arrival();
  }

  /**
   * The terms on which a coordinator sends a step.
   *
   * @param leaseNanos its lock or the waiting step expires after this time without a {@link
   *     Step.Renew}
   */
  public record Sender(Hop hop, long leaseNanos) {}

  /** A step at the proposer. */
  static final class Entry implements Claimant {
    final Step step;
    final Sender sender;
    final long arrival;
    final long arrivedNanos;
    long renewedNanos;

    /** Null once it is answered. */
    @Nullable Consumer<StepReply> receiver;

    /** The lock that it holds; null if there is none. */
    StepReply.@Nullable Locked grant;

    /** True if only the proposer has read the rows of {@link #grant}. */
    boolean isUnproven;

    Entry(Step step, Sender sender, long arrival, long nowNanos, Consumer<StepReply> receiver) {
      this.sender = sender;
      this.step = step;
      this.arrival = arrival;
      this.arrivedNanos = nowNanos;
      this.renewedNanos = nowNanos;
      this.receiver = receiver;
    }

    Step.Lock lock() {
      return (Step.Lock) step;
    }

    boolean isLockOf(UUID attempt) {
      return step instanceof Step.Lock && step.attemptId().equals(attempt);
    }

    void answer(StepReply reply) {
      Consumer<StepReply> waiting = receiver;
      receiver = null;
      if (waiting != null) {
        waiting.accept(reply);
      }
    }

    @Override
    public Claim claim() {
      return lock().claim();
    }

    @Override
    public UUID request() {
      return lock().request();
    }

    @Override
    public long arrival() {
      return arrival;
    }
  }

  /**
   * The requests that may run now.
   *
   * @param steps empty if no batch is needed for them
   */
  public record Admitted<S>(List<S> statements, Steps steps) {}

  /** Steps that may be decided together. */
  public static final class Steps {
    final List<Entry> entries = new ArrayList<>();

    public boolean isEmpty() {
      return entries.isEmpty();
    }
  }

  private final TransactionMetrics metrics;
  private final MemoryBudget.Account memory;

  /** The steps without an answer, in the order of their arrival. */
  private final List<Entry> queue = new ArrayList<>();

  private final List<Entry> locks = new ArrayList<>();

  /** The requests that were blocked at the last admission, by their places, and since when. */
  private Map<Claimant, Long> blocked = new LinkedHashMap<>();

  /** The places of requests by their ids. The one that has met a conflict most recently is last. */
  private final SequencedMap<UUID, Long> places = new LinkedHashMap<>();

  /**
   * @param memory accounts for the rows of the locks
   */
  public LockTable(TransactionMetrics metrics, MemoryBudget.Account memory) {
    this.memory = memory;
    this.metrics = metrics;
  }

  public boolean isEmpty() {
    return queue.isEmpty() && locks.isEmpty() && blocked.isEmpty();
  }

  public boolean hasLocks() {
    return !locks.isEmpty();
  }

  public boolean hasSteps() {
    return !queue.isEmpty();
  }

  /** Returns the place of an earlier attempt of a request, or else that of its arrival. */
  public long placeOf(UUID request, long arrival) {
    return places.getOrDefault(request, arrival);
  }

  /** Returns whether a request has recently met a conflict here. */
  public boolean hasWaited(UUID request) {
    return places.containsKey(request);
  }

  /**
   * Takes a step. Some steps are answered at once.
   *
   * @param receiver must not use this table before the call has returned
   */
  public void add(
      Step step, Sender sender, long arrival, long nowNanos, Consumer<StepReply> receiver) {
    long place = step instanceof Step.Lock lock ? placeOf(lock.request(), arrival) : arrival;
    Entry entry = new Entry(step, sender, place, nowNanos, receiver);
    switch (step) {
      case Step.Renew renew -> entry.answer(renew(step.attemptId(), nowNanos).vote());
      case Step.Release release -> {
        release(step.attemptId(), release.number());
        entry.answer(State.UNKNOWN.vote());
      }
      case Step.Lock lock -> addLock(entry);
      default -> enqueue(entry);
    }
  }

  private State renew(UUID attempt, long nowNanos) {
    State state = State.UNKNOWN;
    for (List<Entry> entries : List.of(locks, queue)) {
      for (Entry each : entries) {
        if (each.step.attemptId().equals(attempt)) {
          each.renewedNanos = nowNanos;
          state = each.receiver == null ? state : State.WAITING;
        }
      }
    }
    return state == State.WAITING && blocked.size() > 2 ? State.CROWDED : state;
  }

  private void release(UUID attempt, int lastNumber) {
    remove(each -> each.isLockOf(attempt) && each.lock().number() <= lastNumber);
  }

  private void addLock(Entry entry) {
    UUID attempt = entry.step.attemptId();
    release(attempt, entry.lock().number() - 1); // its release may have been lost
    Entry known = find(queue, attempt);
    known = known == null ? find(locks, attempt) : known;
    if (known == null) {
      enqueue(entry);
    } else if (known.lock().number() > entry.lock().number()) {
      entry.answer(State.UNKNOWN.vote());
    } else if (known.receiver == null) {
      entry.answer(Objects.requireNonNull(known.grant));
    } else { // a repetition keeps the place of the first copy
      Consumer<StepReply> first = known.receiver;
      known.receiver = first.andThen(Objects.requireNonNull(entry.receiver));
    }
  }

  private static @Nullable Entry find(List<Entry> entries, UUID attempt) {
    for (int i = 0; i < entries.size(); i++) {
      if (entries.get(i).isLockOf(attempt)) {
        return entries.get(i);
      }
    }
    return null;
  }

  private void enqueue(Entry entry) {
    // The other steps end locks and intents, so waiting locks must leave room for them.
    if (queue.size() < (entry.step instanceof Step.Lock ? MAX_STEPS / 2 : MAX_STEPS)) {
      queue.add(entry);
    } else {
      entry.answer(State.UNKNOWN.vote());
    }
  }

  private void remove(Predicate<Entry> isRemoved) {
    unlockIf(isRemoved);
    queue.removeIf(each -> {
      boolean removed = isRemoved.test(each);
      if (removed) {
        each.answer(State.UNKNOWN.vote());
      }
      return removed;
    });
  }

  /** Removes the locks and steps whose senders are silent. */
  public void expire(long nowNanos) {
    int factor = blocked.isEmpty() ? UNWANTED_LEASE_FACTOR : 1;
    remove(each -> nowNanos - each.renewedNanos > factor * each.sender.leaseNanos());
  }

  /** Sends the waiting steps to another proposer, unless they have come too far for that. */
  public void redirect(UUID proposer) {
    queue.removeIf(each -> {
      boolean leaves = each.sender.hop() != Hop.LAST;
      if (leaves) {
        each.answer(new StepReply.Redirect(proposer));
      }
      return leaves;
    });
  }

  /** Ends all locks. Another proposer may change their rows before the next ballot begins. */
  public void endBallot() {
    unlockIf(each -> true);
  }

  /** Notes that no request waits any more. */
  public void endWaits(long nowNanos) {
    blocked.values().forEach(sinceNanos -> metrics.waitNanos.add(nowNanos - sinceNanos));
    blocked.clear();
  }

  /** Ends all locks and steps, because the proposer cannot decide. */
  public void clear() {
    queue.forEach(each -> each.answer(State.REFUSED.vote()));
    queue.clear();
    unlockIf(each -> true);
    blocked.clear();
  }

  /** Returns the lock of an attempt; null if it has none. */
  @Nullable Entry lockOf(UUID attempt) {
    return find(locks, attempt);
  }

  /**
   * Asserts that a request may get its lock or its outcome now: no lock, undecided intent or
   * earlier request conflicts with it.
   *
   * @param intents the intents of the partition, including those of the earlier requests
   */
  public void checkMayRun(Claimant request, List<Intent> intents) {
    Claim claim = request.claim();
    for (int i = 0; i < locks.size(); i++) {
      Invariant.check(
          !locks.get(i).claim().conflicts(claim), "a request waits for conflicting locks");
    }
    for (int i = 0; i < intents.size(); i++) {
      Intent intent = intents.get(i);
      Invariant.check(
          intent.isCommitted() || !intent.claim().conflicts(claim),
          "a request waits for conflicting intents");
    }
    if (blocked.isEmpty() || claim.rows().isEmpty()) {
      return;
    }
    for (Claimant waiting : blocked.keySet()) {
      if (waiting.arrival() >= request.arrival()) {
        break;
      }
      Invariant.check(
          !waiting.claim().conflicts(claim), "no request overtakes a conflicting request");
    }
  }

  /**
   * Takes a lock. Returns false if the memory is full even without its rows. Large rows are not
   * refused for their own size, because the coordinator must see that they can never fit.
   */
  boolean lock(Entry entry, StepReply.Locked grant) {
    Invariant.check(
        lockOf(entry.step.attemptId()) == null, "an attempt has one lock in a partition");
    Invariant.check(
        !(entry.isUnproven && entry.lock().readsMajority()),
        "a lock that asks for the rows of a majority gets them");
    if (memory.isFullWithout(grant.fragment().length)) {
      return false;
    }
    memory.change(grant.fragment().length);
    entry.grant = grant;
    locks.add(entry);
    return true;
  }

  private void unlockIf(Predicate<Entry> ends) {
    locks.removeIf(each -> {
      boolean isEnded = ends.test(each);
      if (isEnded) {
        memory.change(-Objects.requireNonNull(each.grant).fragment().length);
      }
      return isEnded;
    });
  }

  void unlock(UUID attempt) {
    unlockIf(each -> each.isLockOf(attempt));
  }

  void answer(Map<Entry, StepReply> replies) {
    queue.removeIf(replies::containsKey);
    replies.forEach(Entry::answer);
  }

  /**
   * Returns the requests that may run. The other ones wait, or are answered {@code BUSY}.
   *
   * @param intents the list of the latest chosen proposal
   * @param statements the waiting statements
   * @param roundNanos the usual time of a proposal
   */
  public <S extends Claimant> Admitted<S> admit(
      List<Intent> intents, Collection<S> statements, long nowNanos, long roundNanos) {
    Admitted<S> admitted = new Admitted<>(new ArrayList<>(), new Steps());
    Admission admission = new Admission(intents, nowNanos);
    long delayNanos =
        Math.max(
            locks.isEmpty() ? CLEAR_DELAY_NANOS : LOCKED_CLEAR_DELAY_NANOS,
            CLEAR_DELAY_ROUNDS * roundNanos);
    boolean isUrgent = intents.size() >= MAX_ENTRIES / 2;
    for (Entry each : queue) {
      if (!(each.step instanceof Step.Lock)) {
        admitted.steps.entries.add(each);
        admission.noteResolved(each.step);
        isUrgent |=
            !(each.step instanceof Step.Clear) || nowNanos - each.arrivedNanos >= delayNanos;
      }
    }
    if (!isUrgent) {
      admitted.steps.entries.clear();
    }
    return admitClaims(admission, statements, admitted);
  }

  /**
   * Like {@link #admit}, but returns only locks, which need no proposal. Each arrival calls this,
   * so a long queue is left to the next batch.
   *
   * @param intents the list of the proposal that is under way
   */
  public <S extends Claimant> Steps admitLocks(
      List<Intent> intents, Collection<S> statements, long nowNanos) {
    Admitted<S> admitted = new Admitted<>(new ArrayList<>(), new Steps());
    if (queue.size() + statements.size() <= MAX_COMPARED) {
      admitClaims(new Admission(intents, nowNanos), statements, admitted);
    }
    return admitted.steps();
  }

  private <S extends Claimant> Admitted<S> admitClaims(
      Admission admission, Collection<S> statements, Admitted<S> admitted) {
    List<Entry> wanted = new ArrayList<>(queue);
    wanted.removeIf(each -> !(each.step instanceof Step.Lock));
    List<S> ordered = new ArrayList<>(statements);
    ordered.sort(BY_ARRIVAL);
    wanted.sort(BY_ARRIVAL);
    int next = 0;
    for (S statement : ordered) {
      while (next < wanted.size() && wanted.get(next).arrival < statement.arrival()) {
        admission.admitLock(wanted.get(next++), admitted.steps);
      }
      if (admission.admitsStatement(statement)) {
        admitted.statements.add(statement);
      }
    }
    wanted.subList(next, wanted.size()).forEach(lock -> admission.admitLock(lock, admitted.steps));
    queue.removeIf(each -> each.receiver == null);
    endWaits(admission.nowNanos); // the requests that are still blocked were taken out
    blocked = admission.stillBlocked;
    return admitted;
  }

  /** One pass over the waiting requests, in the order of their arrival. */
  private final class Admission {
    private final long nowNanos;
    private final List<Intent> intents;

    /** The intents that remain after the steps of the batch. */
    private final List<Intent> unresolved;

    private final List<Claimant> held = new ArrayList<>(locks);
    private final List<Claimant> runningStatements = new ArrayList<>();
    private final Map<Claimant, Long> stillBlocked = new LinkedHashMap<>();

    Admission(List<Intent> intents, long nowNanos) {
      this.nowNanos = nowNanos;
      this.intents = intents;
      this.unresolved = new ArrayList<>(intents);
    }

    void noteResolved(Step step) {
      if (step instanceof Step.Resolve) {
        unresolved.removeIf(each -> each.attempt().id().equals(step.attemptId()));
      }
    }

    boolean admitsStatement(Claimant statement) {
      Claim claim = statement.claim();
      if (conflicts(held, claim) || isStaged(intents, claim) || isBehind(claim)) {
        block(statement);
        return false;
      }
      runningStatements.add(statement);
      return true;
    }

    void admitLock(Entry lock, Steps admitted) {
      Claim claim = lock.claim();
      boolean isFull = held.size() + intents.size() >= MAX_ENTRIES;
      boolean isBusy = isFull || conflicts(held, claim) || isBehind(claim);
      if (isBusy && !lock.lock().mayWait()) {
        keepPlace(lock);
        lock.answer(State.BUSY.vote()); // its attempt may hold later locks, which others wait for
      } else if (isBusy || isStaged(unresolved, claim) || conflicts(runningStatements, claim)) {
        block(lock);
      } else {
        held.add(lock);
        admitted.entries.add(lock);
      }
    }

    private boolean isBehind(Claim claim) {
      return stillBlocked.size() < MAX_COMPARED
          ? conflicts(stillBlocked.keySet(), claim)
          : !claim.rows().isEmpty();
    }

    /** The end of a very long queue must not displace the places of its front. */
    private void keepPlace(Claimant request) {
      if (stillBlocked.size() < MAX_COMPARED) {
        places.putLast(request.request(), request.arrival());
        if (places.size() > MAX_PLACES) {
          places.pollFirstEntry();
        }
      }
    }

    private void block(Claimant request) {
      keepPlace(request);
      Long sinceNanos = blocked.remove(request);
      if (sinceNanos == null) {
        metrics.waits.increment();
      }
      stillBlocked.put(request, sinceNanos == null ? nowNanos : sinceNanos);
    }
  }

  private static boolean conflicts(Collection<Claimant> others, Claim claim) {
    return others.stream().anyMatch(other -> other.claim().conflicts(claim));
  }

  private static boolean isStaged(List<Intent> intents, Claim claim) {
    return intents.stream().anyMatch(intent -> intent.claim().conflicts(claim));
  }

  /** Returns the longest time for which a blocked request has waited; 0 if there is none. */
  private long longestWaitNanos(long nowNanos) {
    return blocked.values().stream().mapToLong(since -> nowNanos - since).max().orElse(0);
  }

  public LockedPartition describe(Participant partition, long nowNanos) {
    return new LockedPartition(partition, locks.size(), blocked.size(), longestWaitNanos(nowNanos));
  }
}
