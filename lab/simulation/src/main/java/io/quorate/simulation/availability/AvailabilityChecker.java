package io.quorate.simulation.availability;

import io.netty.buffer.ByteBuf;
import io.quorate.coordinator.quorum.Replicas;
import io.quorate.coordinator.request.Coordinator;
import io.quorate.cql.request.ExecutedStatement;
import io.quorate.cql.request.ResponseReceiver;
import io.quorate.environment.NodeAddress;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.environment.simulated.SimulatedWorld;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.node.RunningNode;
import io.quorate.protocol.ErrorCode;
import io.quorate.protocol.Response;
import io.quorate.simulation.availability.WatchedRequest.Kind;
import io.quorate.simulation.cluster.CqlClient;
import io.quorate.simulation.cluster.MessageTap;
import io.quorate.simulation.cluster.MessageTap.NamedPartition;
import io.quorate.simulation.cluster.RequestWatch;
import io.quorate.simulation.cluster.SimulatedCluster;
import io.quorate.simulation.cluster.Story;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Holds each request of each workload to promise K8. If the coordinator and enough replicas have
 * been healthy since a request began, it must succeed within its {@link Allowance}.
 *
 * <p>A request is judged when it ends, or as soon as it is overdue. So a fault that strikes later
 * does not excuse it. The threads of nodes only record requests; {@link #afterStep} judges them.
 */
public final class AvailabilityChecker implements RequestWatch {
  /** The count of the requests that had to succeed. */
  public static final String JUDGED = "judged_requests";

  /** The count of those among them whose coordinator had a faulty peer. */
  public static final String JUDGED_BESIDE_FAULTS = "judged_beside_faults";

  static final long SAMPLE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  /** The time in which healthy replicas end the proposals and locks that a request has left. */
  private static final long RECOVERY_NANOS = TimeUnit.SECONDS.toNanos(5);

  private static final int MAX_REPORTS = 5;

  private final SimulatedCluster cluster;
  private final SimulatedWorld world;
  private final Story story;
  private final TrueHealth health;
  private final Set<WatchedRequest> open = new LinkedHashSet<>();
  private final List<WatchedRequest> begunSerial = new ArrayList<>();
  private final List<WatchedRequest> ended = new ArrayList<>();
  private final List<Unfinished> unfinished = new ArrayList<>();
  private final List<Supplier<String>> violations = new ArrayList<>();

  /** Replaced at each change, because requests keep it. */
  private Map<SimulatedHost, ClusterMetadata> metadata = Map.of();

  private long sampledNanos;

  /** A request for which others may have to wait: see {@link Exemption#CONFLICT}. */
  private static final class Unfinished {
    final WatchedRequest request;
    long nextLookNanos;
    boolean hasMetFault;
    long untilNanos = Long.MAX_VALUE;

    Unfinished(WatchedRequest request) {
      this.request = request;
    }
  }

  /**
   * The faults that the simulated machines do not show.
   *
   * @param isDamaged tells whether a host has a damaged file, or has yet to restore its rows
   * @param hasDamagedFeed tells the same for its change feed, which no other request needs
   * @param isRaftSilent tells whether a fault keeps nodes from exchanging their metadata
   */
  public record InjectedFaults(
      Predicate<SimulatedHost> isDamaged,
      Predicate<SimulatedHost> hasDamagedFeed,
      Predicate<SimulatedHost> isHalfAlive,
      BooleanSupplier isRaftSilent) {}

  /** The nodes of the cluster must not have started yet. */
  public AvailabilityChecker(SimulatedCluster cluster, InjectedFaults faults) {
    this.cluster = cluster;
    this.world = cluster.world();
    this.story = cluster.story();
    this.health = new TrueHealth(cluster, faults);
    cluster.filterMessaging((host, real) ->
        new MessageTap(
            real,
            (to, message) -> {
              noteLeader(host, to, message);
              return false;
            }));
  }

  private void noteLeader(SimulatedHost from, NodeAddress to, ByteBuf message) {
    NamedPartition partition = MessageTap.ledPartition(message);
    if (partition != null) {
      for (Unfinished each : unfinished) {
        if (each.request.coordinator == from && !each.request.hasEnded()) {
          each.request.noteLeader(partition, to.hostId());
        }
      }
    }
  }

  @Override
  public Coordinator coordinator(SimulatedHost host, Coordinator real) {
    return new WatchedCoordinator(this, host, real);
  }

  /** Also judges a statement that fails although none of its requests has failed. */
  @Override
  public ResponseReceiver receiver(SimulatedHost host, Consumer<Response> client) {
    WatchedCoordinator watched =
        new WatchedCoordinator(this, host, cluster.node(host).coordinator());
    return new ResponseReceiver() {
      private @Nullable WatchedRequest statement;

      @Override
      public Coordinator coordinator(Coordinator ofNode) {
        return watched;
      }

      @Override
      public void executes(ExecutedStatement executed) {
        if (executed.subject() == ExecutedStatement.Subject.ROWS) {
          statement = new WatchedRequest(host, Kind.STATEMENT, List.of(), List.of());
        }
      }

      @Override
      public void accept(Response response) {
        WatchedRequest request = statement;
        if (request != null
            && response instanceof Response.Failure failure
            && !watched.hasFailed()) {
          begin(request);
          end(request, failure);
        }
        client.accept(response);
      }
    };
  }

  void begin(WatchedRequest request) {
    request.metadata = metadata;
    request.dueNanos = request.beginNanos + Allowance.SLACK_NANOS;
    open.add(request);
    if (request.kind.isSerial()) {
      begunSerial.add(request);
    }
    if (request.kind.isSerial() || request.kind == Kind.INCREMENT) {
      unfinished.add(new Unfinished(request));
    }
  }

  void end(WatchedRequest request, Response.@Nullable Failure failure) {
    request.endNanos = world.nowNanos();
    request.failure = failure;
    // The workloads know whether their statements are valid.
    if (open.remove(request) && (failure == null || CqlClient.isExplainedByFaults(failure))) {
      ended.add(request);
    }
  }

  /** Begins to watch a cluster that has been healthy so far. */
  public void start() {
    health.start();
    cluster.hosts().forEach(this::afterStep);
    cluster.watchRequests(this);
  }

  /** Call this after each step of a host. */
  @SuppressWarnings("ReferenceEquality") // an immutable value that is replaced on change
  public void afterStep(SimulatedHost host) {
    RunningNode node = cluster.process(host);
    if (node != null && node.coordinator().metadata() != metadata.get(host)) {
      metadata = new LinkedHashMap<>(metadata);
      metadata.keySet().retainAll(cluster.hosts());
      ClusterMetadata next = node.coordinator().metadata();
      ClusterMetadata before = metadata.put(host, next);
      if (before != null && isFromSnapshot(next, before)) {
        health.noteSnapshot(host, next.epoch());
      }
    }
    while (!begunSerial.isEmpty()) {
      findNewVoters(begunSerial.removeLast());
    }
    long now = world.nowNanos();
    boolean isDue = now - sampledNanos >= SAMPLE_NANOS;
    if (isDue || (!ended.isEmpty() && ended.stream().anyMatch(AvailabilityChecker::isSuspect))) {
      health.sample();
    }
    if (!ended.isEmpty()) {
      ended.forEach(this::judge);
      ended.clear();
    }
    if (isDue) {
      sampledNanos = now;
      open.removeIf(request -> request.dueNanos < now && judge(request));
      long oldestNanos = open.isEmpty() ? now : open.iterator().next().beginNanos;
      unfinished.forEach(this::finishIfPossible);
      unfinished.removeIf(each -> each.untilNanos < oldestNanos);
    }
  }

  /** A change shares its unchanged parts with the earlier metadata. A snapshot shares none. */
  @SuppressWarnings("ReferenceEquality")
  private static boolean isFromSnapshot(ClusterMetadata next, ClusterMetadata before) {
    return next.epoch() > before.epoch() + 1
        && next.topology() != before.topology()
        && next.keyspaces().stream().noneMatch(each -> each == before.keyspace(each.name()));
  }

  /** Only a node that has yet to fetch the rows can be excused, whatever its guard says. */
  private void findNewVoters(WatchedRequest request) {
    for (SimulatedHost host : cluster.serving()) {
      Replicas node = cluster.node(host).parts().data().replicas();
      ClusterMetadata its = node.ring().metadata();
      UUID id = node.localHostId();
      for (WatchedRequest.Rows rows : request.rows) {
        String keyspace = rows.table().keyspace();
        long token = rows.tokens().first();
        if (its.isChanging()
            && its.table(rows.table().id()) != null
            && !its.placement().hasRows(id, keyspace, token)
            && its.placement().holders(keyspace, token).contains(id)
            && (!its.placement().isKnownReplica(id, keyspace, token)
                || node.local().guard().mayHaveOutdatedRegisters(rows.table().id(), token))) {
          request.newVoters.add(id);
        }
      }
    }
  }

  private static boolean isSuspect(WatchedRequest request) {
    return request.failure != null || request.endNanos > request.dueNanos;
  }

  private Allowance allowance(WatchedRequest request) {
    return new Allowance(request, cluster.datacenter(request.coordinator), health, metadata);
  }

  /** Returns false if the request still has time. */
  private boolean judge(WatchedRequest request) {
    Allowance allowance = allowance(request);
    if (!allowance.isPromised() || hasConflict(request)) {
      Exemption exemption = allowance.isPromised() ? Exemption.CONFLICT : allowance.exemption();
      story.count(
          exemption == null ? "requests_without_replicas" : "exempt_for_" + lowerCase(exemption));
      return true;
    }
    request.dueNanos = request.beginNanos + allowance.nanos();
    boolean isLate = Math.min(request.endNanos, world.nowNanos()) > request.dueNanos;
    if (!isLate && !request.hasEnded()) {
      // Slow disks allow minutes, and the coordinator may die meanwhile.
      request.dueNanos = Math.min(request.dueNanos, world.nowNanos() + RECOVERY_NANOS);
      return false;
    } else if (request.dueNanos >= request.deadlineNanos && isTimeout(request.failure)) {
      story.count("requests_without_replicas"); // they are too slow for the client's time limit
      return true;
    }
    story.count(JUDGED);
    if (health.hasFaultyPeer(request.coordinator, request.beginNanos)) {
      story.count(JUDGED_BESIDE_FAULTS);
      story.count("judged_" + lowerCase(request.kind));
    }
    if ((isLate || request.failure != null) && violations.size() < MAX_REPORTS) {
      story.tell("K8 is broken: " + request);
      String symptom = isLate ? "K8, a request is late: " : "K8, a request is refused: ";
      violations.add(() -> symptom + request + "; " + allowance);
    }
    return true;
  }

  private static boolean isTimeout(Response.@Nullable Failure failure) {
    return failure != null
        && (failure.code() == ErrorCode.READ_TIMEOUT || failure.code() == ErrorCode.WRITE_TIMEOUT);
  }

  private static String lowerCase(Enum<?> value) {
    return value.name().toLowerCase(Locale.ROOT);
  }

  private boolean hasConflict(WatchedRequest request) {
    for (Unfinished each : unfinished) {
      if (each.request != request
          && each.untilNanos >= request.beginNanos
          && request.meets(each.request)
          && mayWaitFor(request, each.request)) {
        return true;
      }
    }
    return false;
  }

  private static boolean mayWaitFor(WatchedRequest request, WatchedRequest other) {
    return other.kind == Kind.INCREMENT
        ? request.kind == Kind.INCREMENT
        : request.kind.isSerial()
            || (request.kind.isPlainRead()
                && other.kind != Kind.SERIAL_READ
                && !Allowance.readsOneReplica(request));
  }

  /**
   * A request that has met no fault is finished soon after its answer. Any other one is finished
   * when the nodes have had the time to complete or drop it.
   */
  private void finishIfPossible(Unfinished each) {
    WatchedRequest request = each.request;
    long now = world.nowNanos();
    long endNanos = Math.min(request.endNanos, request.deadlineNanos);
    if (each.untilNanos <= now || now < Math.max(endNanos, each.nextLookNanos)) {
      return;
    } else if (request.kind == Kind.INCREMENT) {
      each.untilNanos = endNanos;
      return;
    }
    each.nextLookNanos = now + RECOVERY_NANOS / 5;
    if (!each.hasMetFault) {
      Allowance allowance = allowance(request);
      each.hasMetFault =
          !request.hasEnded() || request.failure != null || !allowance.areAllHealthy();
      if (!each.hasMetFault) {
        each.nextLookNanos = endNanos + allowance.nanos();
        each.untilNanos = now >= each.nextLookNanos ? now : Long.MAX_VALUE;
      }
    } else if (now - cluster.limit(RECOVERY_NANOS) > request.deadlineNanos
        && !cluster.serving().isEmpty()
        && health.areCalm(replicas(request), now - cluster.limit(RECOVERY_NANOS))) {
      each.untilNanos = now;
    }
  }

  /** Returns the nodes that now decide a serial request. */
  private Set<SimulatedHost> replicas(WatchedRequest request) {
    ClusterMetadata newest = cluster.metadata();
    String local = cluster.datacenter(request.coordinator);
    Set<SimulatedHost> hosts = new LinkedHashSet<>();
    for (WatchedRequest.Rows rows : request.rows) {
      String keyspace = rows.table().keyspace();
      long token = rows.tokens().first();
      if (newest.keyspace(keyspace) != null) {
        Stream.of(
                newest.replicas(keyspace, token), newest.placement().otherReplicas(keyspace, token))
            .flatMap(List::stream)
            .filter(node -> Allowance.counts(request.levels.getFirst(), local, node))
            .forEach(node -> hosts.add(health.host(node)));
      }
    }
    return hosts;
  }

  public boolean hasJudgedAll() {
    return open.isEmpty() && ended.isEmpty();
  }

  /** Reports the violations. They end no run, so that they hide no wrong answer. */
  public void report() {
    violations.forEach(each -> story.violate(each.get()));
  }
}
