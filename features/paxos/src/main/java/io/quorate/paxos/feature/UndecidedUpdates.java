package io.quorate.paxos.feature;

import static io.quorate.environment.Procedure.NOTHING;
import static io.quorate.environment.Procedure.fail;
import static io.quorate.environment.Procedure.steps;

import io.quorate.coordinator.internode.ReplicaRefusal;
import io.quorate.environment.Procedure;
import io.quorate.metadata.repair.RepairRounds;
import io.quorate.node.core.NodeCore;
import io.quorate.paxos.SerialService;
import io.quorate.paxos.lock.HeldIntent;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * The updates that this replica may still apply with an old timestamp. Its ranges keep their purge
 * horizon while it has one of these:
 *
 * <ul>
 *   <li>an open proposal from before the last repair round;
 *   <li>an intent from before the present round.
 * </ul>
 */
record UndecidedUpdates(NodeCore node, SerialService serial) {
  /** Does not wait for unreadable registers, because their refill needs a round. */
  Procedure check(Consumer<String> keepHorizon) {
    return steps()
        .then(() -> failIfOpen().ifFailed(keepHorizon))
        .then(() -> failIfIntended().ifFailed(keepHorizon));
  }

  private Procedure failIfOpen() {
    long lastRound = node.metadata().repairRounds().fence();
    return steps()
        .<Boolean, ReplicaRefusal>ask(
            answer -> serial.hasOpenBefore(lastRound, answer),
            ReplicaRefusal::why,
            hasOpen -> hasOpen ? fail("it has had an old open proposal") : NOTHING);
  }

  private Procedure failIfIntended() {
    return node.metadata().transactions().tables().isEmpty()
        ? NOTHING
        : steps().ask(serial::intents, ReplicaRefusal::why, this::failIfOld);
  }

  private Procedure failIfOld(List<HeldIntent> intents) {
    RepairRounds rounds = node.metadata().repairRounds();
    // No horizon passes this time before the next round is closed, whatever the clocks do.
    long passedSeconds =
        Math.max(
            rounds.newest().startSeconds(),
            Math.max(rounds.equalSeconds(), rounds.horizonSeconds()));
    // A deletion in the transaction may have the timestamp before that of the intent.
    return intents.stream()
            .anyMatch(each -> each.timestampMicros() - 1 < TimeUnit.SECONDS.toMicros(passedSeconds))
        ? fail("it has an old intent")
        : NOTHING;
  }
}
