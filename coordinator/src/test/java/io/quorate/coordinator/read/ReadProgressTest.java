package io.quorate.coordinator.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.coordinator.SimulatedReplicas;
import io.quorate.coordinator.internode.ReplicaRefusal;
import io.quorate.coordinator.quorum.RequestQuorum;
import io.quorate.coordinator.request.RequestFailure;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.schema.Replication;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.ErrorCode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * If this breaks, some order of answers lets a read return rows that a later read misses, or lets
 * it wait for a replica that it does not need. The test tries all orders of all events.
 */
class ReadProgressTest {
  @ParameterizedTest
  @CsvSource({"3, ONE, 50", "3, QUORUM, 400", "3, ALL, 100"})
  void allOrdersOfEventsKeepTheRules(int replicas, ConsistencyLevel level, int leastStates)
      throws IOException {
    ClusterMetadata metadata =
        new SimulatedReplicas(1, replicas, new Replication.Simple(replicas), node -> "dc1")
            .metadata();
    Set<String> seen = new HashSet<>();
    for (boolean isAtOnce : List.of(false, true)) {
      explore(() -> new Run(metadata, level, isAtOnce), new ArrayList<>(), seen);
    }
    System.out.println(seen.size() + " states of " + replicas + " replicas at " + level);
    assertThat(seen.size()).isGreaterThan(leastStates);
  }

  @Test
  @Tag("soak")
  void allOrdersKeepTheRulesWithFiveReplicas() throws IOException {
    allOrdersOfEventsKeepTheRules(5, ConsistencyLevel.QUORUM, 10_000);
  }

  /** Replays some choices of events, and goes on with each event that is possible then. */
  private static void explore(Supplier<Run> start, List<Integer> choices, Set<String> seen) {
    Run run = start.get();
    run.progress.advance();
    for (int choice : choices) {
      run.events().get(choice).run();
      run.progress.advance();
    }
    run.checkWait();
    int events = seen.add(run.toString()) && !run.hasEnded ? run.events().size() : 0;
    for (int choice = 0; choice < events; choice++) {
      choices.add(choice);
      explore(start, choices, seen);
      choices.removeLast();
    }
    while (run.hasEnded && !run.events().isEmpty()) {
      run.events().getFirst().run();
      run.progress.advance();
    }
  }

  private enum Sent {
    NOTHING,
    READ,
    REPAIR,
    DONE,
    FAILED,
    OVERLOADED
  }

  /** The truth about a replica. Its rows are a version: 0 before its answer, then 1 or 2. */
  private static final class Replica {
    Sent sent = Sent.NOTHING;
    int version;
    boolean isLate;
    boolean isSource;

    boolean isOpen() {
      return sent == Sent.READ || sent == Sent.REPAIR;
    }

    boolean hasRefused() {
      return sent == Sent.FAILED || sent == Sent.OVERLOADED;
    }

    @Override
    public String toString() {
      return sent + " " + version + (isLate ? " late" : "") + (isSource ? " source" : "");
    }
  }

  /** One read, whose steps check the rules. */
  private static final class Run implements ReadProgress.Steps {
    final RequestQuorum quorum;
    final ReadProgress progress;
    final List<NodeInfo> nodes;
    final List<Replica> replicas;

    /** True if the first replica answers within the step, and its first answer cannot be merged. */
    final boolean isAtOnce;

    boolean hasAskedAgain;
    int result;
    boolean hasEnded;

    Run(ClusterMetadata metadata, ConsistencyLevel level, boolean isAtOnce) {
      this.isAtOnce = isAtOnce;
      quorum =
          RequestQuorum.ofRead(metadata, SimulatedReplicas.TABLE.keyspace(), 0, level, "dc1")
              .including(List.of());
      nodes = quorum.targets();
      replicas = nodes.stream().map(node -> new Replica()).toList();
      progress = new ReadProgress(SimulatedReplicas.TABLE, quorum, nodes, this);
    }

    List<Runnable> events() {
      List<Runnable> events = new ArrayList<>();
      for (NodeInfo node : nodes) {
        Replica replica = of(node);
        if (replica.sent == Sent.READ) {
          events.add(() -> answer(node, 1));
          events.add(() -> answer(node, 2));
        } else if (replica.sent == Sent.REPAIR) {
          events.add(() -> {
            close(node, Sent.DONE).version = result;
            progress.repaired(node);
          });
        }
        if (replica.isOpen()) {
          events.add(() -> refuse(node, Sent.FAILED, new ReplicaRefusal("")));
        }
        if (replica.isOpen() && nodes.size() == 3) { // the kind decides only the error
          events.add(() -> refuse(node, Sent.OVERLOADED, ReplicaRefusal.overloaded("")));
        }
      }
      if (count(each -> each.isOpen() && !each.isLate) > 0) {
        events.add(() -> {
          replicas.forEach(each -> each.isLate = each.isOpen());
          progress.overdue();
        });
      }
      return events;
    }

    void answer(NodeInfo node, int version) {
      close(node, Sent.DONE).version = version;
      progress.answered(node);
    }

    void refuse(NodeInfo node, Sent kind, ReplicaRefusal why) {
      close(node, kind);
      progress.refused(node, why);
    }

    Replica close(NodeInfo node, Sent outcome) {
      Replica replica = of(node);
      replica.sent = outcome;
      replica.isLate = false;
      return replica;
    }

    void checkWait() {
      if (!hasEnded) {
        check(!isQuorum(each -> each.sent == Sent.DONE), "waits although a quorum is done");
        check(isQuorum(each -> !each.hasRefused()), "waits without hope");
        check(
            expectsQuorum() || count(each -> each.sent == Sent.NOTHING) == 0,
            "waits for a late replica beside a spare one");
      }
    }

    boolean expectsQuorum() {
      return isQuorum(each -> each.sent != Sent.NOTHING && !each.hasRefused() && !each.isLate);
    }

    @Override
    public void ask(NodeInfo node) {
      boolean isAgain = hasAskedAgain && node == nodes.getFirst();
      check(isAgain || (of(node).sent == Sent.NOTHING && !expectsQuorum()), "asks without need");
      of(node).sent = Sent.READ;
      if (isAtOnce && node == nodes.getFirst()) {
        answer(node, 1);
        progress.advance();
      }
    }

    @Override
    public boolean hasRows() {
      return count(each -> each.version > 0) > 0;
    }

    @Override
    public boolean merge() {
      check(result == 0 && isQuorum(each -> each.version > 0), "merges twice, or too early");
      if (isAtOnce && !hasAskedAgain) {
        hasAskedAgain = true;
        progress.askAgain(nodes.getFirst());
        return false;
      }
      for (Replica each : replicas) {
        result = Math.max(result, each.version);
        each.isSource = each.version > 0;
      }
      return true;
    }

    @Override
    public boolean repair(NodeInfo node) {
      check(result > 0 && of(node).sent == Sent.DONE, "repairs without an answer or a result");
      of(node).sent = of(node).version < result ? Sent.REPAIR : Sent.DONE;
      return of(node).isOpen();
    }

    @Override
    public void succeed() {
      check(result > 0 && isQuorum(each -> each.version >= result), "no quorum has the result");
      for (NodeInfo node : nodes) {
        int version = of(node).version;
        check(version >= result || !quorum.holders().contains(node.hostId()), "a wrong holder");
        check(version == result || !quorum.agreesWith(node.hostId()), "a feed would skip a write");
      }
      hasEnded = true;
    }

    @Override
    public void fail(RequestFailure failure) {
      check(!isQuorum(each -> !each.hasRefused()), "fails although a quorum is left");
      boolean isOverload = count(each -> each.sent == Sent.OVERLOADED) > 0;
      check(
          failure.code() == (isOverload ? ErrorCode.OVERLOADED : ErrorCode.READ_FAILURE),
          "a wrong error");
      hasEnded = true;
    }

    void check(boolean holds, String otherwise) {
      if (hasEnded || !holds) {
        throw new AssertionError((hasEnded ? "a step after the end" : otherwise) + ": " + this);
      }
    }

    Replica of(NodeInfo node) {
      return replicas.get(nodes.indexOf(node));
    }

    boolean isQuorum(Predicate<Replica> which) {
      return count(which) >= quorum.required();
    }

    long count(Predicate<Replica> which) {
      return replicas.stream().filter(which).count();
    }

    @Override
    public String toString() {
      return replicas + ", result " + result + (isAtOnce ? ", at once" : "");
    }
  }
}
