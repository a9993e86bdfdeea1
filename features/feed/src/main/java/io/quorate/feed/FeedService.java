package io.quorate.feed;

import io.netty.buffer.ByteBuf;
import io.quorate.coordinator.internode.Internode;
import io.quorate.coordinator.internode.Internode.Reply;
import io.quorate.coordinator.internode.ReplicaRefusal;
import io.quorate.coordinator.internode.TimeoutWheel;
import io.quorate.coordinator.internode.Verb;
import io.quorate.coordinator.quorum.Replanning;
import io.quorate.coordinator.quorum.Replicas;
import io.quorate.coordinator.replica.ReadBarrier;
import io.quorate.coordinator.replica.ReplicaService;
import io.quorate.coordinator.request.ChangePage;
import io.quorate.coordinator.request.ChangeRead;
import io.quorate.coordinator.request.FeedCoordinator;
import io.quorate.coordinator.request.RequestContext;
import io.quorate.coordinator.request.RequestFailure;
import io.quorate.environment.Callback;
import io.quorate.environment.Done;
import io.quorate.environment.Environment;
import io.quorate.environment.Randomness;
import io.quorate.environment.Shard;
import io.quorate.environment.Shards;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.FeedHistory;
import io.quorate.metadata.feed.ChangeFeeds;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.schema.KeyspaceMetadata;
import io.quorate.metadata.schema.Replication;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.ErrorDetails;
import io.quorate.sstable.row.RangePosition;
import io.quorate.sstable.row.TokenRange;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Starts the pages of change feeds, and answers the requests of other coordinators for this node's
 * entries. Safe for use from every shard.
 */
public final class FeedService implements FeedCoordinator {
  final Shards shards;
  final Replicas replicas;
  final FeedLog log;
  final FeedConsumers consumers;
  private final Randomness random;
  private final LongSupplier marginNanos;

  /** Reads see all writes that this node has admitted before this fence of the feeds. */
  private final AtomicLong settledFence = new AtomicLong();

  /**
   * Registers a message handler, so it must be created before the messaging starts.
   *
   * @param marginNanos returns a time that is longer than any write takes
   */
  public FeedService(
      Environment environment,
      Replicas replicas,
      ReplicaService requests,
      FeedLog log,
      LongSupplier marginNanos) {
    this.shards = environment.shards();
    this.random = environment.random();
    this.replicas = replicas;
    this.log = log;
    this.consumers = new FeedConsumers(log);
    this.marginNanos = marginNanos;
    // Begun in advance, so that a first page does not wait for a disk that hangs later.
    replicas.ring().onMetadata(_ -> afterWritesWithoutEntries(() -> {}));
    replicas
        .internode()
        .onRequest(
            Verb.READ_FEED,
            TailRequest::read,
            (from, epoch, deadline, request, reply) ->
                requests.whenApplied(
                    epoch, deadline, 0, reply, () -> serve(request, epoch, deadline, reply)));
  }

  public FeedConsumers consumers() {
    return consumers;
  }

  long marginNanos() {
    return marginNanos.getAsLong();
  }

  /**
   * Runs a task on some shard when reads see the writes from before the present feeds. These have
   * no entries, so only the first scan of a consumer can find them.
   */
  void afterWritesWithoutEntries(Runnable then) {
    long fence = replicas.ring().metadata().feeds().fence();
    if (fence <= settledFence.get()) {
      then.run();
      return;
    }
    Runnable settled =
        () -> {
          settledFence.accumulateAndGet(fence, Math::max);
          then.run();
        };
    shards.afterAllTwice(() -> replicas.local().engine().afterEarlierWrites(settled));
  }

  private void serve(TailRequest request, long epoch, long deadlineNanos, Reply reply) {
    if (!request.node().equals(replicas.localHostId())) {
      reply.failed("this is not node " + request.node());
      return;
    }
    Consumer<Tail> send =
        tail -> {
          ByteBuf response = reply.begin(64 + 64 * tail.entries().size());
          tail.write(response);
          reply.send(response);
        };
    new TailRead(this, request, epoch, Callback.of(send, reply::refuse)).start(deadlineNanos);
  }

  /** Asks a node for its tail. Answers by the deadline, and perhaps a second time afterwards. */
  void ask(
      NodeInfo node,
      TailRequest request,
      long epoch,
      long deadlineNanos,
      Callback<Tail, ReplicaRefusal> answer) {
    if (replicas.isLocal(node)) {
      new TailRead(this, request, epoch, within(deadlineNanos, answer, ReplicaRefusal.NO_ANSWER))
          .start(deadlineNanos);
    } else {
      replicas
          .internode()
          .ask(
              node.address(),
              Verb.READ_FEED,
              request::write,
              epoch,
              deadlineNanos,
              Internode.pending(Tail::read, answer).about(request.origin().table()));
    }
  }

  /** Returns a receiver that passes on its outcome, or else a failure at the deadline. */
  private <T, F> Callback<T, F> within(long deadlineNanos, Callback<T, F> answer, F timeout) {
    Deadline<T, F> deadline = new Deadline<>(answer, timeout);
    replicas.internode().timeouts().enter(deadline, deadlineNanos);
    return deadline;
  }

  private static final class Deadline<T, F> extends TimeoutWheel.Entry implements Callback<T, F> {
    private final Callback<T, F> answer;
    private final F timeout;
    private boolean isOver;

    Deadline(Callback<T, F> answer, F timeout) {
      this.answer = answer;
      this.timeout = timeout;
    }

    @Override
    public void succeeded(T value) {
      if (end()) {
        answer.succeeded(value);
      }
    }

    @Override
    public void failed(F failure) {
      if (end()) {
        answer.failed(failure);
      }
    }

    @Override
    public void timedOut() {
      failed(timeout);
    }

    private boolean end() {
      boolean wasOpen = !isOver;
      isOver = true;
      leaveWheel();
      return wasOpen;
    }
  }

  ReadBarrier barrier() {
    return replicas.local().hooks().barrier();
  }

  /** Reads one page. The level of the context has no effect. */
  @Override
  public void readChanges(
      ChangeRead read, RequestContext context, Callback<ChangePage, RequestFailure> answer) {
    long deadlineNanos = context.deadlineNanos();
    byte[] given = read.cursor();
    FeedCursor cursor = given == null ? null : FeedCursor.decode(given);
    if (given != null && cursor == null) {
      answer.failed(RequestFailure.invalid(ChangeRead.NO_CURSOR));
      return;
    }
    Runnable start =
        () ->
            Replanning.start(
                replicas,
                deadlineNanos,
                answer,
                (metadata, planned) -> start(metadata, read, cursor, context, planned));
    // The coordinator of the last page may have had newer metadata.
    RequestFailure timeout = RequestFailure.readTimeout(ConsistencyLevel.LOCAL_QUORUM, 0, 1, false);
    Callback<Done, RequestFailure> caughtUp =
        within(deadlineNanos, Callback.of(_ -> start.run(), answer::failed), timeout);
    replicas
        .ring()
        .whenApplied(
            cursor == null ? 0 : cursor.epoch(),
            deadlineNanos,
            () -> caughtUp.succeeded(Done.DONE));
    if (cursor != null && cursor.epoch() > replicas.ring().metadata().epoch()) {
      // The epoch never comes if the cursor is of another cluster. Without a leader, nobody knows.
      Shard shard = shards.currentOrFirst();
      Runnable isCurrent = () -> shard.execute(() -> caughtUp.succeeded(Done.DONE));
      replicas.ring().catchUp(deadlineNanos, isCurrent, _ -> {});
    }
  }

  private void start(
      ClusterMetadata metadata,
      ChangeRead read,
      @Nullable FeedCursor last,
      RequestContext context,
      Callback<ChangePage, RequestFailure> answer) {
    RequestFailure refusal =
        last == null ? refusalOfFirst(metadata, read) : refusal(metadata, read, last);
    if (refusal != null) {
      answer.failed(refusal);
      return;
    }
    if (last != null && !read.table().equals(metadata.table(read.table().id()))) {
      // The statement was planned with other columns or masks. The next one gets a new plan.
      answer.succeeded(new ChangePage(List.of(), last.narrowed(read.tokens()).encode(), false));
      return;
    }
    if (last == null) {
      new FirstPage(this, metadata, read, context, answer).start(emptyCursor(metadata, read));
    } else {
      new PageCoordination(this, metadata, read, last.narrowed(read.tokens()), context, answer)
          .start();
    }
  }

  private @Nullable RequestFailure refusalOfFirst(ClusterMetadata metadata, ChangeRead read) {
    TableMetadata table = metadata.table(read.table().id());
    ChangeFeeds.Feed feed = metadata.feeds().byTable().get(read.table().id());
    if (table == null || feed == null) {
      String why = table == null ? "it was dropped" : FeedHistory.whyNone(metadata, table);
      return RequestFailure.invalid("Table " + read.table() + " has no change feed: " + why);
    }
    return null;
  }

  private @Nullable RequestFailure refusal(
      ClusterMetadata metadata, ChangeRead read, FeedCursor cursor) {
    FeedCursor.Origin origin = cursor.origin();
    String interruption = origin.interruption(metadata);
    boolean namesOwnNode =
        cursor.positions().keySet().stream()
            .anyMatch(node -> metadata.member(node) != null || metadata.isRemoved(node));
    if (cursor.epoch() > metadata.epoch() || !namesOwnNode) {
      return invalidCursor(
          "it belongs to another cluster, or this one runs on old copies of its disks");
    } else if (interruption != null) {
      return invalidCursor(interruption);
    } else if (!origin.table().equals(read.table().id())) {
      return RequestFailure.invalid(
          "The cursor belongs to another table than "
              + read.table()
              + ". Keep a separate cursor for each table");
    } else if (!origin.datacenter().equals(datacenterOf(metadata, read))) {
      return RequestFailure.invalid(
          "The cursor belongs to data centre " + origin.datacenter() + ". Connect to a node there");
    }
    TokenRange own = origin.tokens();
    return own.contains(read.tokens().first()) && own.contains(read.tokens().last())
        ? null
        : RequestFailure.invalid(
            "The cursor has only the tokens from %d to %d. Select these, or a part of them"
                .formatted(own.first(), own.last()));
  }

  /** Returns the error after which a consumer has to begin again (G4). */
  static RequestFailure invalidCursor(String why) {
    return RequestFailure.invalid(ChangeRead.invalidCursor(why))
        .because(ErrorDetails.Reason.INVALID_CURSOR);
  }

  private String datacenterOf(ClusterMetadata metadata, ChangeRead read) {
    KeyspaceMetadata keyspace = Objects.requireNonNull(metadata.keyspace(read.table().keyspace()));
    return keyspace.replication() instanceof Replication.NetworkTopology
        ? replicas.localDatacenter()
        : ChangeFeeds.EVERYWHERE;
  }

  private FeedCursor emptyCursor(ClusterMetadata metadata, ChangeRead read) {
    FeedCursor.Origin origin =
        new FeedCursor.Origin(
            random.nextLong(),
            read.table().id(),
            metadata.epoch(),
            datacenterOf(metadata, read),
            read.tokens());
    return new FeedCursor(
        origin,
        metadata.epoch(),
        new Coverage(metadata, read.table().keyspace(), origin).owners(),
        ChangeRead.MAX_ROWS,
        new TreeMap<>(),
        new TreeSet<>(),
        read.withRows() ? RangePosition.startOf(read.tokens().first()) : null,
        FirstPage.grantOf(metadata, read).number());
  }
}
