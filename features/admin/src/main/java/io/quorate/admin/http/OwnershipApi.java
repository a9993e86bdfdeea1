package io.quorate.admin.http;

import io.quorate.admin.api.OwnershipAnswers;
import io.quorate.admin.api.OwnershipAnswers.Begun;
import io.quorate.admin.api.OwnershipAnswers.Change;
import io.quorate.admin.api.OwnershipAnswers.Changes;
import io.quorate.admin.api.OwnershipAnswers.Participant;
import io.quorate.admin.api.OwnershipAnswers.Plan;
import io.quorate.admin.api.OwnershipAnswers.Waiting;
import io.quorate.admin.api.OwnershipPlan;
import io.quorate.admin.api.TaskAnswers.StartedTasks;
import io.quorate.admin.http.AdminServer.Request;
import io.quorate.admin.http.AdminServer.Responder;
import io.quorate.admin.monitor.MonitoredFeature;
import io.quorate.admin.monitor.SomeNames;
import io.quorate.environment.Callback;
import io.quorate.environment.Endpoint;
import io.quorate.metadata.ChangeOutcome;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.NodeLookup;
import io.quorate.metadata.ring.JoiningNode;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.ring.Transition;
import io.quorate.metadata.rules.TransitionAdvice;
import io.quorate.node.core.NodeCore;
import io.quorate.node.ownership.NextChange;
import io.quorate.node.ownership.Rebuild;
import io.quorate.node.ownership.Streaming;
import io.quorate.node.ownership.Transitions;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Changes of ownership: nodes that join, leave or move, and keyspaces that get another replication.
 * They continue in the background.
 */
record OwnershipApi(
    NodeCore node, Rebuild rebuild, Transitions transitions, List<MonitoredFeature> features) {
  void addTo(AdminServer server) {
    server.answer(OwnershipAnswers.CHANGES, request -> transition());
    server.add(OwnershipAnswers.PLAN, this::plan);
    server.add(OwnershipAnswers.DECOMMISSION, this::decommission);
    server.add(OwnershipAnswers.MOVE, this::move);
    server.add(OwnershipAnswers.REBUILD, this::rebuild);
    server.add(OwnershipAnswers.REMOVE_NODES, this::remove);
    server.add(
        OwnershipAnswers.CANCEL_CHANGE,
        (request, reply) -> LaterSteps.caughtUp(node, reply, () -> cancel(request, reply)));
    server.add(OwnershipAnswers.SKIP_NODE, this::skip);
  }

  private Changes transition() {
    ClusterMetadata metadata = node.metadata();
    Map<Long, Streaming.Progress> fetching = transitions.progress();
    Streaming.Progress all =
        fetching.values().stream().reduce(Streaming.Progress::and).orElse(null);
    return new Changes(
        metadata.epoch(),
        node.life().state().name(),
        metadata.transitions().stream()
            .map(each -> describe(metadata, each, fetching.get(each.number())))
            .toList(),
        metadata.joiningNodes().values().stream()
            .filter(joiningNode -> metadata.transitionOf(joiningNode.hostId()) == null)
            .map(joiningNode ->
                new Waiting(
                    describe(joiningNode.node()),
                    NextChange.whyWaiting(metadata, joiningNode, this::isDown)))
            .toList(),
        describe(metadata, metadata.missed().nodes()),
        all != null ? all : rebuild.progress());
  }

  private boolean isDown(UUID hostId) {
    return NextChange.countsAsDown(node, hostId);
  }

  private Change describe(
      ClusterMetadata metadata, Transition transition, Streaming.@Nullable Progress fetching) {

    Transition.Alteration alteration = transition.alteration();
    return new Change(
        transition.number(),
        transition.kind().name(),
        transition.step().name(),
        transition.nodes().stream().map(this::describe).toList(),
        alteration == null ? null : alteration.keyspace(),
        transition.addsNodes() ? describe(metadata, transition.dead()) : List.of(),
        describe(metadata, transition.absent()),
        TransitionAdvice.obstacle(metadata, transition, this::isDown),
        describe(metadata, transition.awaited()),
        describe(metadata, transition.receivers()),
        fetching);
  }

  private List<Participant> describe(ClusterMetadata metadata, Collection<UUID> hostIds) {
    return metadata.members().stream()
        .filter(member -> hostIds.contains(member.hostId()))
        .map(this::describe)
        .toList();
  }

  private Participant describe(NodeInfo info) {
    return new Participant(
        info.hostId(),
        info.internode(),
        node.statusOf(info),
        info.rack(),
        info.tokens().size(),
        null);
  }

  private void plan(Request request, Responder reply) {
    ClusterMetadata now = node.metadata();
    String kind = String.valueOf(request.parameter("kind"));
    OwnershipPlan plan =
        switch (kind) {
          case "join" -> OwnershipPlan.join(now, node.self(), node.config().joining().numTokens());
          case "decommission" ->
              OwnershipPlan.of(
                  now,
                  MetadataChange.BeginTransition.of(
                      Transition.Kind.LEAVE, leaving(now, request), request.isTrue("force")));
          case "removenode" -> OwnershipPlan.of(now, removal(now, request));
          case "replace" -> OwnershipPlan.replace(now, named(now, request));
          case "move" ->
              OwnershipPlan.of(
                  now,
                  MetadataChange.BeginTransition.of(
                      Transition.Kind.MOVE, moved(now, request), false));
          default ->
              throw new IllegalArgumentException(
                  "'kind' must be join, decommission, removenode, replace or move");
        };
    // These nodes must be dead when the change starts, since nothing informs them.
    List<Endpoint> alive =
        plan.dead().stream()
            .filter(dead -> node.storesMetadata(dead.hostId()))
            .map(NodeInfo::internode)
            .toList();
    plan.preview(
        node.engine(),
        node.hostId(),
        node.config().repair().streamBytesPerSecond(),
        preview -> reply.json(new Plan(kind, alive, preview)));
  }

  private NodeInfo self(ClusterMetadata now) {
    NodeInfo self = now.node(node.hostId());
    if (self == null) {
      throw new IllegalArgumentException(
          "this node is not in the cluster: wait until it has joined, or contact"
              + " another node with -h");
    }
    return self;
  }

  /** Returns the node that a request names; this node by default. */
  private NodeInfo leaving(ClusterMetadata now, Request request) {
    return request.parameter("node") == null ? self(now) : named(now, request);
  }

  /** Returns this node with the rack and weight of a request. */
  private NodeInfo moved(ClusterMetadata now, Request request) {
    NodeInfo self = self(now);
    String rack = request.parameter("rack");
    String weight = request.parameter("weight");
    if (rack == null && weight == null) {
      throw new IllegalArgumentException("parameter 'rack' or 'weight' is missing");
    }
    if (rack != null && (rack.isBlank() || rack.chars().anyMatch(Character::isISOControl))) {
      throw new IllegalArgumentException("'rack' must be printable text");
    }
    Double wanted = null;
    try {
      wanted = weight == null ? null : Double.valueOf(weight);
    } catch (NumberFormatException e) {
      throw new IllegalArgumentException("'weight' is '" + weight + "'; a number is expected", e);
    }
    return OwnershipPlan.moved(now, self, rack, wanted, node.config().joining().numTokens());
  }

  private void move(Request request, Responder reply) {
    NodeInfo moved = moved(node.metadata(), request);
    begin(MetadataChange.BeginTransition.of(Transition.Kind.MOVE, moved, false), request, reply);
  }

  /** Returns the node that a request names, by host ID, address or endpoint. */
  private static NodeInfo named(ClusterMetadata metadata, Request request) {
    return NodeLookup.find(metadata, request.required("node"));
  }

  private void decommission(Request request, Responder reply) {
    ClusterMetadata metadata = node.metadata();
    NodeInfo self = metadata.node(node.hostId());
    if (self == null || !node.life().isNormal()) {
      reply.error(
          409, "this node is " + node.life().state() + "; only a node in state NORMAL can leave");
      return;
    }
    if (!self.isWitness() && !anotherNodeStays(metadata, self)) {
      reply.error(
          409,
          "no other node would be left to take the rows: add a node first, or just stop this one");
      return;
    }
    begin(
        MetadataChange.BeginTransition.of(Transition.Kind.LEAVE, self, request.isTrue("force")),
        request,
        reply);
  }

  /** The rules of the metadata count only the replicas of keyspaces, and none with "force". */
  private static boolean anotherNodeStays(ClusterMetadata metadata, NodeInfo self) {
    return metadata.nodes().stream()
        .anyMatch(
            other -> !other.hostId().equals(self.hostId()) && metadata.isStaying(other.hostId()));
  }

  private void rebuild(Request request, Responder reply) {
    String source = request.parameter("source");
    if (source == null) {
      throw new IllegalArgumentException(
          "parameter 'source' is missing: the name of a data centre");
    }
    rebuild.start(
        source,
        request.parameter("keyspace"),
        task -> reply.json(new StartedTasks(null, node.tasks().ids(List.of(task)))),
        why -> reply.error(409, why),
        () -> {});
  }

  /** Creates the removal of the nodes that a request names. */
  private static MetadataChange.BeginTransition removal(ClusterMetadata now, Request request) {
    List<NodeInfo> gone =
        Stream.of(request.required("node").split(",", -1))
            .map(name -> NodeLookup.find(now, name))
            .distinct()
            .toList();
    return MetadataChange.BeginTransition.removal(
        gone, request.isTrue("force"), request.isTrue("accept_data_loss"));
  }

  private void remove(Request request, Responder reply) {
    ClusterMetadata now = node.metadata();
    MetadataChange.BeginTransition removal = removal(now, request);
    for (UUID hostId : removal.dead()) {
      NodeInfo info = now.member(hostId);
      if (info != null && node.storesMetadata(hostId)) {
        reply.error(409, info.internode() + " is alive: run 'nodetool decommission' at it instead");
        return;
      }
    }
    begin(removal, request, reply);
  }

  private void cancel(Request request, Responder reply) {
    ClusterMetadata metadata = node.metadata();
    String name = request.parameter("change");
    List<JoiningNode> waiting =
        metadata.joiningNodes().values().stream()
            .filter(each -> metadata.transitionOf(each.hostId()) == null)
            .filter(each ->
                name == null ? !metadata.isChanging() : NodeLookup.isNamed(each.node(), name))
            .toList();
    change(
        waiting.size() == 1
            ? new MetadataChange.DropJoiningNode(waiting.getFirst().hostId())
            : new MetadataChange.CancelTransition(
                named(metadata, metadata.transitions(), name).number(), false),
        this::transition,
        request,
        reply);
  }

  /**
   * Finds the change that a request names.
   *
   * @param name number of the change, its keyspace, or host ID, address or endpoint of its node;
   *     null if there is only one
   * @throws IllegalArgumentException if there is none, or more than one
   */
  private static Transition named(
      ClusterMetadata metadata, List<Transition> candidates, @Nullable String name) {
    if (candidates.isEmpty()) {
      throw new IllegalArgumentException("no change of ownership is in progress");
    }
    if (name == null) {
      if (candidates.size() > 1) {
        throw new IllegalArgumentException(
            "several changes are in progress; name one of them: "
                + candidates.stream().map(OwnershipApi::name).collect(Collectors.joining(", ")));
      }
      return candidates.getFirst();
    }
    for (Transition transition : candidates) {
      Transition.Alteration alteration = transition.alteration();
      if (Long.toString(transition.number()).equals(name)
          || (alteration != null && alteration.keyspace().equals(name))) {
        return transition;
      }
    }
    NodeInfo subject = NodeLookup.find(metadata, name);
    return candidates.stream()
        .filter(transition ->
            transition.isOf(subject.hostId()) || transition.dead().contains(subject.hostId()))
        .findFirst()
        .orElseThrow(() ->
            new IllegalArgumentException(
                "no change of ownership of " + subject.internode() + " is in progress"));
  }

  private static String name(Transition transition) {
    return transition.number() + " (" + transition.describe() + ")";
  }

  /** Leaves a node out of a change at once. The fence makes that safe even if the node runs. */
  private void skip(Request request, Responder reply) {
    ClusterMetadata metadata = node.metadata();
    NodeInfo dead = named(metadata, request);
    List<Transition> waiting =
        metadata.transitions().stream()
            .filter(
                transition -> TransitionAdvice.needed(metadata, transition).contains(dead.hostId()))
            .toList();
    if (waiting.isEmpty()) {
      throw new IllegalArgumentException(
          dead.internode() + ": no change is waiting for this node; see 'nodetool cluster status'");
    }
    Transition now = named(metadata, waiting, request.parameter("change"));
    if (now.isOf(dead.hostId()) && node.storesRows(dead.hostId())) {
      // A node that leaves would lose its hints.
      reply.error(
          409,
          dead.internode()
              + " is up, and cannot be skipped in its own change: wait, or run 'nodetool"
              + " cluster cancel'");
      return;
    }

    change(
        new MetadataChange.LeaveOutOfTransition(now.number(), dead.hostId()),
        this::transition,
        request,
        reply);
  }

  /** Starts a change, and returns its description. Refuses it if it could not go on. */
  private void begin(MetadataChange.BeginTransition begin, Request request, Responder reply) {
    Transition earlier = TransitionAdvice.alterationBefore(node.metadata(), begin);
    if (earlier != null && request.isTrue("may_wait")) {
      awaitAlteration(earlier, begin, request, reply);
      return;
    }
    List<String> warnings = new ArrayList<>(lostWrites(node.metadata(), begin.dead()));
    String obstacle = TransitionAdvice.obstacle(node.metadata(), begin, this::isDown);
    if (obstacle != null) {
      reply.error(409, "the change cannot begin now. It " + obstacle);
      return;
    }
    change(
        begin,
        () -> {
          ClusterMetadata metadata = node.metadata();
          Transition begun = metadata.transitionOf(begin.nodes().getFirst().hostId());
          if (begin.kind() != Transition.Kind.MOVE) {
            features.forEach(it -> warnings.addAll(it.warningsOfRemoval(begin.nodes().size())));
          }
          if (!begin.dead().isEmpty()) {
            warnings.add(Transition.LOST_WITH_THE_DEAD);
          }
          return new Begun(
              transition(), begun == null ? null : describe(metadata, begun, null), warnings, null);
        },
        request,
        reply);
  }

  /** Describes the ranges that dead nodes have lost, and whose rows they have not handed over. */
  private static List<String> lostWrites(ClusterMetadata metadata, Set<UUID> dead) {
    SortedSet<String> keyspaces = new TreeSet<>();
    metadata.missed().all().stream()
        .filter(missed -> !missed.isGained() && dead.contains(missed.hostId()))
        .forEach(missed -> keyspaces.add(missed.keyspace()));
    return keyspaces.isEmpty()
        ? List.of()
        : List.of(
            "the removed nodes were down when other nodes took over some of their rows of "
                + SomeNames.of(keyspaces)
                + ". Their removal gives up the writes that only they have");
  }

  /**
   * Answers a request that has to wait for a change of the replication. If that change waits for a
   * data centre that it drops, the removal of a node there is the consent to go on without it.
   */
  private void awaitAlteration(
      Transition earlier, MetadataChange.BeginTransition begin, Request request, Responder reply) {
    ClusterMetadata metadata = node.metadata();
    String name = Objects.requireNonNull(earlier.alteration()).keyspace();
    MetadataChange.AlterKeyspace alter =
        TransitionAdvice.withoutDeadDatacenters(
            metadata,
            MetadataChange.AlterKeyspace.keeping(Objects.requireNonNull(metadata.keyspace(name))),
            this::isDown);
    Change awaited = describe(metadata, earlier, transitions.progress().get(earlier.number()));
    if (!Collections.disjoint(alter.givenUp(), begin.dead())) {
      List<String> warnings = List.of(TransitionAdvice.describeGivenUp(metadata, alter));
      change(alter, () -> new Begun(transition(), null, warnings, awaited), request, reply);
    } else if (awaited.obstacle() != null) {
      reply.error(409, earlier.name() + " has to end first. It " + awaited.obstacle());
    } else {
      reply.json(new Begun(transition(), null, null, awaited));
    }
  }

  private void change(
      MetadataChange change, Supplier<Record> done, Request request, Responder reply) {
    long timeoutNanos = TimeUnit.MILLISECONDS.toNanos(node.config().timeouts().metadataMillis());
    node.ring()
        .change(
            MetadataChange.requested(request.requester(), change),
            node.clock().nanos() + timeoutNanos,
            Callback.of(
                outcome -> {
                  switch (outcome) {
                    case ChangeOutcome.Applied _, ChangeOutcome.Unchanged _ ->
                        reply.json(done.get());
                    case ChangeOutcome.Invalid invalid -> reply.error(409, invalid.message());
                    case ChangeOutcome.Conflict _ ->
                        reply.error(409, "the cluster metadata have changed: try again");
                    case ChangeOutcome.AlreadyExists exists -> reply.error(409, exists.message());
                  }
                },
                failure -> reply.error(503, failure.message())));
  }
}
