package io.quorate.node.ownership;

import static io.quorate.environment.Procedure.NOTHING;

import io.netty.buffer.ByteBuf;
import io.quorate.coordinator.internode.Internode;
import io.quorate.coordinator.internode.Verb;
import io.quorate.environment.Procedure;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.feed.ChangeFeeds;
import io.quorate.metadata.ring.Transition;
import io.quorate.node.core.NodeCore;
import io.quorate.node.core.Worker;
import io.quorate.node.state.NodeService;
import io.quorate.sstable.row.TokenRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This node's part in changes of ownership ({@link Transition}). Reacts to each new version of the
 * metadata: acknowledges a step, once none of its shards plans requests with the previous one, not
 * even after a restart; fetches the rows that it will own; and stops when it has been removed.
 *
 * <p>Owned by the first shard.
 */
public final class Transitions implements NodeService {
  private static final Logger log = LoggerFactory.getLogger(Transitions.class);

  private final NodeCore node;
  private final UUID hostId;
  private final Worker reports;
  private final Worker removals;
  private final StreamingFactory streamings;
  private final OutdatedRows outdatedRows;
  private final Owner owner;

  /** The steps that this node has acknowledged, or is about to, by transition. */
  private final Map<Long, Transition.Step> acknowledging = new TreeMap<>();

  /** Running fetches by transition. Written by the shard, read by any thread. */
  private final Map<Long, SharedFetch> streaming = new ConcurrentSkipListMap<>();

  /** For each running fetch, the number of absent nodes for which it was planned. */
  private final Map<Long, Integer> plannedFor = new TreeMap<>();

  /** The transitions for which this node may have fetched before its last start. */
  private final Set<Long> resumed = new TreeSet<>();

  private boolean isOut;

  private record Step(long transition, Transition.Step step) {}

  /** Receives the steps of a change of ownership that affect the whole node. */
  public interface Owner {

    /** Returns the work that this node does before the last step of its own leaving. */
    Procedure beforeLeaving();

    /** This node has left the cluster. Called once. */
    void left();
  }

  /** Registers a message handler, so it must be created before the messaging starts. */
  Transitions(NodeCore node, StreamingFactory streamings, OutdatedRows outdatedRows, Owner owner) {
    this.node = node;
    this.hostId = node.hostId();
    this.reports = node.worker();
    this.removals = node.worker();
    this.streamings = streamings;
    this.outdatedRows = outdatedRows;
    this.owner = owner;
    node.internode()
        .onRequest(
            Verb.FETCHED_RANGES,
            ByteBuf::readLong,
            (from, epoch, deadline, number, reply) ->
                node.shard().execute(() -> answer(number, reply)));
  }

  private void answer(long number, Internode.Reply reply) {
    reply.send(SharedFetch.writeRanges(reply.begin(0), fetched(number)));
  }

  /**
   * Returns the ranges that neighbours may copy from this node: its share once it is on disk, or
   * all tokens once it has finished.
   */
  private List<TokenRange> fetched(long number) {
    ClusterMetadata metadata = node.metadata();
    Transition transition = metadata.transition(number);
    SharedFetch running = streaming.get(number);
    if (transition == null || !SharedFetch.isPossible(transition)) {
      return List.of();
    } else if (!transition.receivers().contains(hostId)) {
      return List.of(TokenRange.ALL);
    }
    return running == null ? List.of() : running.fetched();
  }

  /** Starts to follow the metadata. */
  @Override
  public void start() {
    node.onMetadata(this::reconcile);
    node.shard().execute(this::reconcile);
    // Transitions may have ended while this node was down.
    node.ring().whenPublished(() -> streamings.deleteObsoleteLogs(node.metadata()));
  }

  /** Returns the progress of fetching by transition. Safe for concurrent use. */
  public Map<Long, Streaming.Progress> progress() {
    Map<Long, Streaming.Progress> progress = new TreeMap<>();
    outdatedRows
        .troubles()
        .forEach(
            (transition, why) -> progress.put(transition, new Streaming.Progress(0, 0, 0, why)));
    streaming.forEach((transition, fetching) -> progress.put(transition, fetching.progress()));
    return progress;
  }

  private void reconcile() {
    ClusterMetadata metadata = node.metadata();
    stopOver(metadata);
    if (metadata.isRemoved(hostId) && !isOut) {
      isOut = true;
      owner.left();
    }
    for (Transition transition : isOut ? List.<Transition>of() : metadata.transitions()) {
      if (transition.awaited().contains(hostId)) {
        acknowledge(new Step(transition.number(), transition.step()));
      }
      if (transition.receivers().contains(hostId)) {
        receive(metadata, transition);
      }
    }
  }

  /**
   * Removes the outdated rows, and then fetches the present ones. Removals run one at a time.
   * Otherwise that of a cancelled change could hit the rows that were fetched for the next one.
   */
  private void receive(ClusterMetadata metadata, Transition transition) {
    if (outdatedRows.areRemoved(transition)) {
      if (transition.mayStream()) {
        stream(metadata, transition);
      }
    } else if (removals.isIdle()) {
      long number = transition.number();
      StreamingLog doneLog = streamings.openLog(StreamingLog.name(number), number);
      if (doneLog.exists()) {
        resumed.add(number);
      }
      List<Streaming.Subrange> subranges = Streaming.subranges(metadata, transition, hostId);
      removals.start(
          outdatedRows
              .remove(
                  transition, subranges, doneLog, streamings.fetches().local().hooks().registers())
              .run(() -> node.shard().execute(this::reconcile)));
    }
  }

  /** Stops fetching for transitions that are complete or cancelled. */
  private void stopOver(ClusterMetadata metadata) {
    List<Long> underWay = metadata.transitions().stream().map(Transition::number).toList();
    acknowledging.keySet().retainAll(underWay);
    plannedFor.keySet().retainAll(underWay);
    resumed.retainAll(underWay);
    for (long transition : new ArrayList<>(streaming.keySet())) {
      SharedFetch over = underWay.contains(transition) ? null : streaming.remove(transition);
      if (over != null) {
        over.stop("the change of ownership ended");
        streamings.deleteObsoleteLogs(metadata);
      }
    }
  }

  private void acknowledge(Step step) {
    if (acknowledging.put(step.transition(), step.step()) != step.step()) {
      reports.start(
          node.settle()
              .then(() -> isLastOfOwnLeaving(step) ? owner.beforeLeaving() : NOTHING)
              .then(
                  node.proposeWhile(
                      () -> acknowledging.get(step.transition()) == step.step() && isAwaited(step),
                      new MetadataChange.AcknowledgeStep(step.transition(), step.step(), hostId))));
    }
  }

  private boolean isLastOfOwnLeaving(Step step) {
    Transition now = node.metadata().transition(step.transition());
    return now != null
        && now.kind() == Transition.Kind.LEAVE
        && now.isOf(hostId)
        && step.step() == Transition.Step.READ_NEW;
  }

  private boolean isAwaited(Step step) {
    Transition now = node.metadata().transition(step.transition());
    return now != null && now.step() == step.step() && now.awaited().contains(hostId);
  }

  private void stream(ClusterMetadata metadata, Transition transition) {
    long number = transition.number();
    int absentCount = transition.absent().size();
    if (!Objects.equals(plannedFor.put(number, absentCount), absentCount)) {
      SharedFetch outdated = streaming.remove(number);
      if (outdated != null) {
        outdated.stop("a node was left out, so the sources have changed");
      }
      log.info("fetching the rows that this node will own, for the {}", transition.describe());
      // All steps use one log, so that it never has rows without the registers before them.
      StreamingLog doneLog = streamings.openLog(StreamingLog.name(number), number);
      SharedFetch begun =
          new SharedFetch(
              node,
              metadata,
              transition,
              hostId,
              resumed.contains(number),
              (subranges, then) -> streamingOf(transition, subranges, doneLog, then),
              () -> proposeFetched(number, absentCount));
      streaming.put(number, begun);
      begun.start();
    }
  }

  private Streaming streamingOf(
      Transition transition,
      List<Streaming.Subrange> subranges,
      StreamingLog doneLog,
      Runnable finished) {
    if (transition.kind() == Transition.Kind.CATCH_UP) {
      // A node that was left out has decided no conditional update since.
      subranges.removeIf(
          subrange -> subrange.ofRegisters() && transition.isOf(subrange.source().hostId()));
    }
    Predicate<Streaming.Subrange> hasNewerFeed =
        subrange -> {
          ChangeFeeds.Feed feed = node.metadata().feeds().byTable().get(subrange.table());
          return feed != null && feed.since() > transition.number();
        };
    return streamings.of(
        subranges, hasNewerFeed, doneLog, finished, streamings.newTask(transition.describe()));
  }

  private void proposeFetched(long number, int absentCount) {
    BooleanSupplier isAwaited =
        () -> {
          Transition now = node.metadata().transition(number);
          return now != null
              && now.receivers().contains(hostId)
              && now.absent().size() == absentCount;
        };
    reports.start(
        node.proposeWhile(
            isAwaited, new MetadataChange.FinishStreaming(number, hostId, absentCount)));
  }
}
