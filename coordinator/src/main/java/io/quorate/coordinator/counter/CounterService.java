package io.quorate.coordinator.counter;

import io.quorate.coordinator.clock.ClusterClock;
import io.quorate.coordinator.counter.ForwardedIncrement.Answerer;
import io.quorate.coordinator.internode.Internode;
import io.quorate.coordinator.internode.ReplicaRefusal;
import io.quorate.coordinator.internode.Verb;
import io.quorate.coordinator.quorum.Replanning;
import io.quorate.coordinator.quorum.Replicas;
import io.quorate.coordinator.quorum.RequestQuorum;
import io.quorate.coordinator.replica.ReplicaService;
import io.quorate.coordinator.request.Coordinator.TableMutation;
import io.quorate.coordinator.request.RequestContext;
import io.quorate.coordinator.request.RequestFailure;
import io.quorate.environment.Callback;
import io.quorate.environment.Done;
import io.quorate.environment.Environment;
import io.quorate.environment.NodeAddress;
import io.quorate.environment.Randomness;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.sstable.row.Mutation;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/**
 * The counters of this node. It sends the increments of its clients to a leader, and is the leader
 * for the increments of other nodes. Safe for use from every shard.
 */
public final class CounterService {
  /**
   * A leader waits this long for metadata. Then the coordinator asks the next one. Over a slow link
   * the wait is in vain, which costs one round trip more.
   */
  private static final long METADATA_WAIT_NANOS = 20_000_000;

  private final Randomness random;
  private final Replicas replicas;
  private final CounterLeader leader;
  private final long generation;
  private final CounterTerms terms;
  private final AtomicLong increments = new AtomicLong();
  private final Map<NodeAddress, SeenNumbers> senders = new ConcurrentHashMap<>();

  /**
   * Registers a message handler, so it must be created before the messaging starts.
   *
   * @param generation grows with each start of this node
   */
  public CounterService(
      Environment environment,
      long generation,
      ClusterClock timestamps,
      Replicas replicas,
      ReplicaService requests) {
    this.random = environment.random();
    this.replicas = replicas;
    this.generation = generation;
    this.terms = new CounterTerms(replicas.localHostId(), newTerm());
    replicas.ring().onMetadata(terms::metadataChanged);
    this.leader =
        new CounterLeader(
            environment.shards(), new CounterLeader.Writer(terms, timestamps, replicas));
    Internode.RequestHandler<ForwardedIncrement> ifOwned =
        requests.ifOwned(
            request -> ReplicaService.Target.of(request.update().mutation()),
            (_, epoch, deadline, request, reply) ->
                leader.add(request, epoch, deadline, new Answerer(reply, epoch, replicas.ring())));
    replicas
        .internode()
        .onRequest(
            Verb.INCREMENT,
            ForwardedIncrement::read,
            (from, epoch, deadline, request, reply) -> {
              // A copy is not even refused: the coordinator would add the amounts elsewhere.
              if (!isFirst(from, request)) {
                return;
              }
              Runnable serve =
                  () -> {
                    if (lacksMetadata(epoch, reply)) {
                      reply.refuse(ReplicaRefusal.stale("the leader lacks epoch " + epoch));
                    } else {
                      ifOwned.handle(from, epoch, deadline, request, reply);
                    }
                  };
              if (lacksMetadata(epoch, reply)) {
                environment.shards().currentOrFirst().schedule(METADATA_WAIT_NANOS, serve);
              } else {
                serve.run();
              }
            });
  }

  private boolean lacksMetadata(long epoch, Internode.Reply reply) {
    return epoch - reply.allowedLag() > replicas.ring().metadata().epoch();
  }

  /** Random, because a copy of the disk may repeat a generation. Those of 0.3.0 are positive. */
  private long newTerm() {
    return random.nextLong() | Long.MIN_VALUE;
  }

  private boolean isFirst(NodeAddress from, ForwardedIncrement request) {
    return senders
        .computeIfAbsent(from, _ -> new SeenNumbers())
        .isFirst(request.generation(), request.number());
  }

  /** Adds to the counters of one partition. */
  public void increment(
      TableMetadata table,
      Mutation amounts,
      RequestContext context,
      Callback<Done, RequestFailure> answer) {
    ConsistencyLevel level = context.level();
    Replanning.startOnce(
        replicas,
        context.deadlineNanos(),
        answer,
        (metadata, planned) -> {
          TableMutation now = new TableMutation(table, amounts.bytes(), true).following(metadata);
          if (now == null) {
            planned.failed(RequestFailure.RETIRED);
            return;
          }
          Supplier<ForwardedIncrement> attempts =
              () ->
                  new ForwardedIncrement(
                      level,
                      generation,
                      increments.incrementAndGet(),
                      new CounterUpdate(Mutation.of(now.mutation())));
          RequestQuorum quorum =
              replicas.quorumOfWrite(metadata, now.table(), amounts.token(), level);
          new CounterCoordination(replicas, leader, attempts, quorum, context, planned).start();
        });
  }

  /** Begins a new term. Called when this node may have lost totals that others have. */
  public void beginTerm() {
    terms.begin(newTerm());
  }
}
