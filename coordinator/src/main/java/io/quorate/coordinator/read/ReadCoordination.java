package io.quorate.coordinator.read;

import io.netty.buffer.ByteBuf;
import io.quorate.coordinator.internode.Internode;
import io.quorate.coordinator.internode.Internode.MalformedPayload;
import io.quorate.coordinator.internode.Internode.Status;
import io.quorate.coordinator.internode.ReplicaRefusal;
import io.quorate.coordinator.internode.TimeoutWheel;
import io.quorate.coordinator.internode.Verb;
import io.quorate.coordinator.quorum.CausalRequest;
import io.quorate.coordinator.quorum.CoordinationTrace;
import io.quorate.coordinator.quorum.Replanning;
import io.quorate.coordinator.quorum.ReplicaOrder;
import io.quorate.coordinator.quorum.Replicas;
import io.quorate.coordinator.quorum.RequestQuorum;
import io.quorate.coordinator.replica.AwaitedUpdates;
import io.quorate.coordinator.replica.LocalReplica;
import io.quorate.coordinator.replica.MemoryHold;
import io.quorate.coordinator.replica.ReadCodec;
import io.quorate.coordinator.replica.Reconciliation;
import io.quorate.coordinator.replica.WriteClass;
import io.quorate.coordinator.request.CausalSession;
import io.quorate.coordinator.request.PartitionRead;
import io.quorate.coordinator.request.RequestContext;
import io.quorate.coordinator.request.RequestFailure;
import io.quorate.environment.Callback;
import io.quorate.metadata.NodeInfo;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.sstable.row.Digest;
import io.quorate.sstable.row.FragmentDiff;
import io.quorate.sstable.row.ReadResult;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * One read of one partition. One replica returns its rows. The other replicas that the consistency
 * level needs return only a {@link Digest}, which is a hash of their rows. If all have the same
 * rows, the read is complete. Otherwise all of them return their rows, and {@link Reconciliation}
 * merges these.
 *
 * <p>Replicas that lack some of the merged rows get them before the client gets its answer.
 * Otherwise a later read could ask only such replicas, and return an older value. For the same
 * reason, a read needs enough old owners and enough new ones while ownership changes ({@link
 * RequestQuorum}). A table with {@code read_repair = 'NONE'} gives up this promise.
 *
 * <p>If a replica refuses, another one is asked at once. If a replica is late, another one is asked
 * too, and the first answers count. The new replica may be late in its turn, and is then replaced
 * as well.
 *
 * <p>Owned by the calling shard.
 */
public final class ReadCoordination extends TimeoutWheel.Entry {
  /**
   * The least wait of a read that may ask early. The timer is not exact enough for a shorter one.
   */
  private static final long MIN_EARLY_NANOS = 5_000_000;

  private final Replicas replicas;
  private final CoordinationTrace trace;
  private final PartitionRead read;
  private final RequestQuorum quorum;

  /** The read that has already begun on this node; null if there is none. */
  private final @Nullable LocalRead own;

  /** Live replicas that have not been asked; the next one to ask comes first. */
  private final List<NodeInfo> spare;

  private final long deadlineNanos;
  private final AwaitedUpdates updates;
  private final Callback<ReadResult, RequestFailure> answer;
  private final List<Contact> contacts;

  /** Null until this read waits for answers while there are further replicas to ask. */
  private @Nullable Speculation speculation;

  private boolean wantsRows;
  private boolean done;

  /** Null until a replica has returned large rows. Most reads count no memory. */
  private @Nullable MemoryHold held;

  /** True while the answer waits for repairs, after {@link #done} was set. */
  private boolean repairing;

  private ReadCoordination(
      Replicas replicas,
      PartitionRead read,
      RequestQuorum quorum,
      @Nullable LocalRead own,
      RequestContext context,
      Callback<ReadResult, RequestFailure> answer) {
    this.replicas = replicas;
    this.read = read;
    this.quorum = quorum;
    this.own = own;
    this.spare = ReplicaOrder.forRead(replicas, quorum);
    this.deadlineNanos = context.deadlineNanos();
    this.trace = CoordinationTrace.of(context);
    AwaitedUpdates awaited = quorum.awaitedUpdates(deadlineNanos - replicas.nowNanos());
    // A causal context relies on what it has read.
    boolean isSynced = context.session() != null;
    this.updates = isSynced ? awaited.or(AwaitedUpdates.SYNC) : awaited;
    this.answer = answer;
    this.contacts = new ArrayList<>(quorum.required());
  }

  /**
   * Starts a read at a level that is not serial. If this node alone is enough, it answers at once.
   */
  public static void start(
      Replicas replicas,
      PartitionRead read,
      RequestContext context,
      Callback<ReadResult, RequestFailure> answer) {
    CausalSession session = context.session();
    if (session != null) {
      startCausal(replicas, read, new CausalRequest(replicas, session), context, answer);
      return;
    }
    String keyspace = read.table().keyspace();
    ConsistencyLevel level = context.level();
    LocalRead own =
        answersAlone(replicas, read.table(), read.token(), level) ? new LocalRead() : null;
    if (own != null) {
      CoordinationTrace trace = CoordinationTrace.of(context);
      trace.readsAlone();
      replicas.readLocally(
          read,
          RequestQuorum.awaitedUpdates(replicas.ring().metadata(), keyspace, read.token(), level),
          trace,
          own);
      ReadResult result = own.result();
      if (result != null) {
        answer.succeeded(result);
        return;
      }
    }
    Replanning.start(
        replicas,
        context.deadlineNanos(),
        answer,
        (metadata, planned) -> {
          RequestQuorum quorum =
              RequestQuorum.ofRead(
                  metadata, keyspace, read.token(), level, replicas.localDatacenter());
          start(replicas, read, quorum, own, context, planned);
        });
  }

  /** Returns whether this node's replica is enough for a read of a partition at a level. */
  public static boolean answersAlone(
      Replicas replicas, TableMetadata table, long token, ConsistencyLevel level) {
    return RequestQuorum.isOfReader(
        replicas.ring().metadata(),
        table.keyspace(),
        token,
        level,
        replicas.localHostId(),
        replicas.localDatacenter());
  }

  private static void startCausal(
      Replicas replicas,
      PartitionRead read,
      CausalRequest client,
      RequestContext context,
      Callback<ReadResult, RequestFailure> answer) {
    Replanning.start(
        replicas,
        context.deadlineNanos(),
        answer,
        (metadata, planned) -> {
          RequestQuorum quorum =
              client.ofRead(metadata, read.table(), read.token(), context.level());
          start(
              replicas,
              read,
              quorum,
              null,
              context,
              client.noting(read.table(), read.token(), quorum, planned));
        });
  }

  /** Starts a read with a quorum that the caller has planned. */
  public static void start(
      Replicas replicas,
      PartitionRead read,
      RequestQuorum quorum,
      RequestContext context,
      Callback<ReadResult, RequestFailure> answer) {
    start(replicas, read, quorum, null, context, answer);
  }

  /**
   * @param own the read that has already begun on this node, when its answer is late or was a
   *     refusal; null if there is none
   */
  private static void start(
      Replicas replicas,
      PartitionRead read,
      RequestQuorum quorum,
      @Nullable LocalRead own,
      RequestContext context,
      Callback<ReadResult, RequestFailure> answer) {
    Optional<RequestFailure> unavailable = quorum.unavailable(replicas::isAlive);
    if (unavailable.isPresent()) {
      answer.failed(unavailable.get());
    } else {
      new ReadCoordination(replicas, read, quorum, own, context, answer).begin();
    }
  }

  private void begin() {
    ask(false);
    if (done) {
      return; // completed by this node's own answer, or failed
    }
    replicas.internode().timeouts().enter(this, deadlineNanos);
    if (!spare.isEmpty()) {
      NodeInfo slow = replicas.internode().slowReplicas().nextToMeasure(spare, replicas.nowNanos());
      if (slow != null) {
        sendRead(slow, Verb.READ_DIGEST, new Measurement(replicas, slow));
      }
    }
  }

  /**
   * Waits until the answers are overdue, and then asks further replicas. The wait begins again with
   * each request, so that every replica has the same time to answer. Only some reads may ask early
   * ({@code ResponseTimes.takePermit}). The others wait for at least {@link
   * Replicas#MIN_OVERDUE_NANOS}, and so do reads from another data centre, beyond the round trip.
   */
  private final class Speculation extends TimeoutWheel.Entry {
    private long beganNanos;

    /** The planned length of the wait. */
    private long waitNanos;

    void begin() {
      beganNanos = replicas.nowNanos();
      List<NodeInfo> distant = contacted(Contact::isAwaitedFromAfar);
      waitFor(
          replicas.overdueAfterNanos(
              distant.isEmpty() ? MIN_EARLY_NANOS : Replicas.MIN_OVERDUE_NANOS, distant));
    }

    private void waitFor(long nanos) {
      waitNanos = nanos;
      replicas.internode().speculations().enter(this, beganNanos + nanos);
    }

    @Override
    public void timedOut() {
      long lateNanos = replicas.nowNanos() - beganNanos - waitNanos;
      if (lateNanos > MIN_EARLY_NANOS + waitNanos / 2) {
        // This shard was blocked or is busy. The answers may have arrived and be queued.
        begin();
        return;
      }
      contacts.forEach(Contact::reportOverdue);
      long limitNanos = replicas.overdueAfterNanos(Replicas.MIN_OVERDUE_NANOS);
      if (waitNanos >= limitNanos || replicas.internode().readTimes().takePermit()) {
        markSlow();
      } else {
        waitFor(limitNanos);
      }
    }
  }

  /** Begins to wait for the replicas that were just asked. */
  private void awaitAnswers() {
    if (speculation != null) {
      speculation.leaveWheel();
    }
    if (!done && !spare.isEmpty()) {
      if (speculation == null) {
        speculation = new Speculation();
      }
      speculation.begin();
    }
  }

  private void sendRead(NodeInfo replica, Verb verb, Internode.Pending response) {
    Internode internode = replicas.internode();
    ByteBuf request =
        internode.request(
            replica.internode(),
            verb,
            128,
            response.about(read.table().id()),
            deadlineNanos,
            quorum.epoch());
    ReadCodec.write(request, read.table().id(), read.token(), read.key(), read.limits(), updates);
    internode.send(replica.internode(), request);
  }

  /** The response of a slow replica. It only shows whether the replica is still slow. */
  private static final class Measurement extends Internode.Pending {
    private final Replicas replicas;
    private final NodeInfo replica;

    Measurement(Replicas replicas, NodeInfo replica) {
      this.replicas = replicas;
      this.replica = replica;
    }

    @Override
    public void responded(Status status, ByteBuf payload) {
      if (status == Status.OK) {
        long now = replicas.nowNanos();
        replicas.internode().slowReplicas().answered(replica, now, now - sentNanos());
      }
    }

    @Override
    public void expired() {
      // The replica still counts as slow.
    }
  }

  /** Asks further replicas, until enough are expected to answer. */
  private void ask(boolean rows) {
    int before = contacts.size();
    while (!done) {
      NodeInfo next = quorum.next(contacted(Contact::mayCount), spare);
      if (next == null) {
        break;
      }
      Contact contact = new Contact(next, rows || wantsRows || contacts.isEmpty());
      contacts.add(contact);
      contact.send();
    }
    if (contacts.size() > before) {
      awaitAnswers();
    }
  }

  private List<NodeInfo> contacted(Predicate<Contact> which) {
    List<NodeInfo> replicas = List.of();
    for (int i = 0; i < contacts.size(); i++) {
      if (which.test(contacts.get(i))) {
        replicas = replicas.isEmpty() ? new ArrayList<>(contacts.size()) : replicas;
        replicas.add(contacts.get(i).replica);
      }
    }
    return replicas;
  }

  private void markSlow() {
    if (!done) {
      for (Contact contact : contacts) {
        contact.slow = !contact.hasAnswered();
        if (contact.slow) {
          trace.isLate(contact.replica);
        }
      }
      // The slow replica may be the one that should return the rows.
      ask(true);
    }
  }

  private void refused(Contact contact, ReplicaRefusal refusal) {
    if (done) {
      return;
    }
    trace.refused(contact.replica, refusal.why());
    contact.refused = true;
    ask(true);
    failWithout(refusal);
  }

  /** Fails the read if it needs the replicas that refused, or when it can be planned again. */
  private void failWithout(ReplicaRefusal last) {
    if (!quorum.isReachedBy(contacted(contact -> !contact.refused))) {
      failBy(last);
    } else if (!done) {
      replicas.whenStale(quorum.epoch(), deadlineNanos, () -> failBy(Replicas.STALE));
    }
  }

  private void failBy(ReplicaRefusal last) {
    if (done) {
      return;
    }
    int refusals = contacted(contact -> contact.refused).size();
    finish();
    fail(
        last.isOverload()
            ? RequestFailure.overloaded(
                "A replica of " + read.table() + " is overloaded: " + last.why())
            : RequestFailure.readFailure(
                quorum.level(),
                answers(),
                quorum.required(),
                refusals,
                rows() != null,
                last.why()));
  }

  private int answers() {
    int answers = 0;
    for (int i = 0; i < contacts.size(); i++) {
      answers += contacts.get(i).hasAnswered() ? 1 : 0;
    }
    return answers;
  }

  private @Nullable Contact rows() {
    for (Contact contact : contacts) {
      if (contact.result != null) {
        return contact;
      }
    }
    return null;
  }

  /** Answers if enough replicas have the same rows. If their rows differ, requests all rows. */
  private void evaluate() {
    if (done) {
      return;
    }
    Contact first = rows();
    if (first == null || first.result == null) {
      return;
    }
    if (!wantsRows) {
      boolean isAlone = answers() == 1;
      for (Contact contact : contacts) {
        if (!isAlone && contact.hasAnswered() && !first.digest().equals(contact.digest())) {
          replicas.countMismatch();
          trace.foundMismatch();
          readAllRows();
          return;
        }
      }
      List<NodeInfo> answered = contacted(Contact::hasAnswered);
      if (quorum.isReachedBy(answered)) {
        finish();
        trace.reached(quorum);
        quorum.noteHolders(answered);
        succeed(first.result);
      }
      return;
    }
    List<NodeInfo> complete = contacted(contact -> contact.result != null);
    if (quorum.isReachedBy(complete)) {
      finish();
      trace.reached(quorum);
      quorum.noteHolders(complete); // when the repairs are done
      reconcile(contacts.stream().filter(contact -> contact.result != null).toList());
    }
  }

  private void readAllRows() {
    wantsRows = true;
    for (Contact contact : List.copyOf(contacts)) {
      if (!contact.rowsWanted && !contact.refused) {
        contact.rowsWanted = true;
        contact.send();
      }
    }
    awaitAnswers();
    evaluate();
  }

  private void reconcile(List<Contact> complete) {
    List<ReadResult> results = new ArrayList<>(complete.size());
    for (Contact contact : complete) {
      if (contact.result != null) {
        results.add(contact.result);
      }
    }
    Reconciliation merged = Reconciliation.of(results, read.limits());
    if (!read.table().options().repairsOnRead() && !quorum.isCausal()) {
      succeed(merged.result());
      return;
    }
    repairing = true;
    replicas.internode().timeouts().enter(this, deadlineNanos);
    ReadRepairs<Contact> repairs =
        new ReadRepairs<>(Callback.of(done -> repaired(merged.result()), this::replaceRefusing));
    for (Contact contact : complete) {
      byte[] missing =
          contact.result == null
              ? null
              : FragmentDiff.missing(merged.everything(), contact.result.fragment());
      if (missing != null && !replicas.isFromTheFuture(read.limits(), missing)) {
        trace.repairs(contact.replica, missing);
        replicas.repair(
            contact.replica,
            read,
            missing,
            quorum.epoch(),
            deadlineNanos,
            WriteClass.URGENT,
            repairs.of(contact));
      }
    }
    repairs.allSent();
  }

  private void repaired(ReadResult result) {
    if (repairing) {
      repairing = false;
      leaveWheel();
      trace.repaired();
      succeed(result);
    }
  }

  /** Uses another replica instead of one that refused its repair. */
  private void replaceRefusing(ReadRepairs.Refused<Contact> refusal) {
    if (!repairing) {
      return;
    }
    repairing = false;
    leaveWheel();
    Contact contact = refusal.replica();
    contact.refused = true;
    contact.result = null;
    contact.digest = null;
    done = false;
    replicas.internode().timeouts().enter(this, deadlineNanos);
    ask(true);
    failWithout(new ReplicaRefusal(refusal.why()));
    evaluate();
  }

  private void succeed(ReadResult result) {
    release();
    answer.succeeded(result);
  }

  private void fail(RequestFailure failure) {
    release();
    answer.failed(failure);
  }

  private void release() {
    if (held != null) {
      held.release();
    }
  }

  /** Counts a replica's rows against the memory budget. Fails the read if the budget is used up. */
  private void hold(int bytes) {
    if (done || bytes < LocalReplica.LARGE_BYTES) {
      return;
    }
    if (held == null) {
      held = new MemoryHold(replicas.memory());
    }
    if (!held.takeAnswer(bytes)) {
      finish();
      fail(RequestFailure.noMemory());
    }
  }

  private void finish() {
    done = true;
    leaveWheel();
    if (speculation != null) {
      speculation.leaveWheel();
    }
  }

  @Override
  public void timedOut() {
    if (repairing) {
      repairing = false;
      // Enough replicas have answered, but a repair is late. Cassandra reports one answer too few.
      fail(
          RequestFailure.readTimeout(
              quorum.level(), quorum.required() - 1, quorum.required(), true));
    } else if (!done) {
      finish();
      fail(
          RequestFailure.readTimeout(quorum.level(), answers(), quorum.required(), rows() != null));
    }
  }

  /** One replica's part in this read. */
  private final class Contact implements Callback<ReadResult, ReplicaRefusal> {
    private final NodeInfo replica;
    private boolean rowsWanted;
    private boolean refused;
    private boolean slow;
    private @Nullable ReadResult result;
    private @Nullable Digest digest;

    /** The last request to the replica; null if the replica is this node. */
    private @Nullable Response request;

    Contact(NodeInfo replica, boolean rowsWanted) {
      this.replica = replica;
      this.rowsWanted = rowsWanted;
    }

    boolean hasAnswered() {
      return result != null || (digest != null && !wantsRows);
    }

    boolean mayCount() {
      return !refused && (!slow || hasAnswered());
    }

    boolean isAwaitedFromAfar() {
      return mayCount()
          && !hasAnswered()
          && !replica.datacenter().equals(replicas.localDatacenter());
    }

    Digest digest() {
      Digest known = digest;
      if (known == null) {
        ReadResult rows = result;
        if (rows == null) {
          throw new IllegalStateException("no answer of " + replica.hostId() + " yet");
        }
        known = Digest.of(rows);
        digest = known;
      }
      return known;
    }

    void send() {
      if (replicas.isLocal(replica)) {
        if (replicas.isStale(quorum.epoch())) {
          failed(Replicas.STALE);
          return;
        }
        // Reading rows locally costs no more than computing their digest.
        rowsWanted = true;
        trace.asksForRows(replica);
        if (own != null && !own.isTakenOver()) {
          own.takeOver(this);
        } else {
          replicas.readLocally(read, updates, trace, this);
        }
        return;
      }
      request = new Response(rowsWanted);
      if (rowsWanted) {
        trace.asksForRows(replica);
        sendRead(replica, Verb.READ, request);
      } else {
        trace.asksForDigest(replica);
        sendRead(replica, Verb.READ_DIGEST, request);
      }
    }

    /** Records that the replica has not answered in time, if it is another node. */
    void reportOverdue() {
      if (request != null && !refused && !hasAnswered()) {
        replicas
            .internode()
            .slowReplicas()
            .overdue(replica, replicas.nowNanos(), request.sentNanos());
      }
    }

    @Override
    public void succeeded(ReadResult rows) {
      trace.sentRows(replica, rows);
      hold(rows.fragment().length);
      result = rows;
      digest = null;
      evaluate();
    }

    @Override
    public void failed(ReplicaRefusal refusal) {
      ReadCoordination.this.refused(this, refusal);
    }

    private final class Response extends Internode.Pending {
      private final boolean rows;

      Response(boolean rows) {
        this.rows = rows;
      }

      @Override
      public void responded(Status status, ByteBuf payload) throws MalformedPayload {
        if (status != Status.OK) {
          ReplicaRefusal.Kind kind =
              status == Status.OVERLOADED
                  ? ReplicaRefusal.Kind.OVERLOADED
                  : ReplicaRefusal.Kind.FAILED;
          failed(new ReplicaRefusal(kind, Internode.text(payload)));
          return;
        }
        long now = replicas.nowNanos();
        long workNanos = Math.max(0, now - sentNanos() - replicas.travelNanos(replica));
        replicas.internode().readTimes().add(now, workNanos);
        replicas.internode().slowReplicas().answered(replica, now, now - sentNanos());
        if (rows) {
          succeeded(Internode.decode(payload, ReadCodec::readResult));
        } else {
          Digest its = Internode.decode(payload, ReadCodec::readDigest);
          trace.sentDigest(replica);
          if (result == null) {
            digest = its;
          }
          evaluate();
        }
      }

      @Override
      public void expired() {
        // The read has the same deadline, and handles it.
        trace.isSilent(replica);
      }
    }
  }
}
