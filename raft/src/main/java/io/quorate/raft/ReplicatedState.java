package io.quorate.raft;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.quorate.raft.AppliedProposals.Applied;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The state that all members share: the state machine, and the applied proposals, which make each
 * proposal apply once. A snapshot holds both:
 *
 * <pre>
 * snapshot data   applied proposals, drawn at AppliedProposals | the state machine's own
 * </pre>
 *
 * <p>Owned by its member's shard. Only {@link #index} may be called from any thread.
 */
final class ReplicatedState {
  private final StateMachine machine;
  private final AppliedProposals applied;
  private volatile long index;
  private long lastCommandIndex;
  private long restoredIndex;

  ReplicatedState(StateMachine machine, int maxAppliedProposals) {
    this.machine = machine;
    this.applied = new AppliedProposals(maxAppliedProposals);
  }

  /** The index of the last applied entry. */
  long index() {
    return index;
  }

  /** The index up to which the effects of all applied entries are complete. */
  long settledIndex() {
    long settled = machine.settledIndex();
    return settled >= lastCommandIndex ? index : Math.min(settled, index);
  }

  /** Returns the result of a proposal, or null if it was not applied or is forgotten. */
  @Nullable Applied find(ProposalId id) {
    return applied.find(id);
  }

  /** Applies a command once. Returns null when it may have been applied and forgotten. */
  @Nullable Applied apply(long at, RaftProposal proposal) {
    Applied application = applied.find(proposal.id());
    if (application == null && !applied.mayBeForgotten(proposal.id())) {
      application = new Applied(at, machine.apply(at, proposal.command()));
      lastCommandIndex = at;
      applied.add(proposal.id(), application);
    }
    return application;
  }

  UnaryOperator<byte[]> decider() {
    return machine.decider();
  }

  long snapshotWantedAt() {
    return machine.snapshotWantedAt();
  }

  /** Records that all entries up to an index are applied. */
  void reached(long at) {
    index = at;
  }

  StateHash hash() {
    return machine.stateHash();
  }

  /**
   * Waits until a snapshot of the present state may be stored.
   *
   * @param then gets false if another snapshot was restored meanwhile
   */
  void whenReplayIsNeedless(Consumer<Boolean> then) {
    long before = restoredIndex;
    machine.whenReplayIsNeedless(() -> then.accept(restoredIndex == before));
  }

  byte[] snapshot() {
    ByteBuf out = Unpooled.buffer(1 << 10);
    applied.write(out);
    out.writeBytes(machine.snapshot());
    return ByteBufUtil.getBytes(out);
  }

  void restore(Snapshot snapshot) {
    ByteBuf in = Unpooled.wrappedBuffer(snapshot.data());
    applied.read(in);
    machine.restore(snapshot.index(), ByteBufUtil.getBytes(in));
    index = snapshot.index();
    lastCommandIndex = snapshot.index();
    restoredIndex = snapshot.index();
  }
}
