package io.quorate.paxos;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.coordinator.internode.ReplicaRefusal;
import io.quorate.environment.Callback;
import io.quorate.environment.simulated.RecordingCallback;
import io.quorate.paxos.PaxosRequest.Partition;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class HeldRegistersTest {
  private static final Partition PARTITION = new Partition(new UUID(1, 2), 7, new byte[] {1}, "");

  private final List<Callback<PaxosRegister, ReplicaRefusal>> reads = new ArrayList<>();
  private final HeldRegisters registers =
      new HeldRegisters(full -> full, (partition, answer) -> reads.add(answer));
  private final List<PaxosRegister> used = new ArrayList<>();
  private final RecordingCallback<Object, ReplicaRefusal> refused = new RecordingCallback<>();

  private static PaxosRegister promised(long micros) {
    return PaxosRegister.EMPTY.withPromised(new Ballot(micros, new UUID(0, 1)));
  }

  /** A new owner would forget a promise that it has just fetched. */
  @Test
  void aRegisterThatChangesWhileItIsReadIsReadAgain() {
    registers.use(PARTITION, refused, used::add);
    registers.forget(PARTITION.token());
    reads.get(0).succeeded(promised(1));
    assertThat(used).isEmpty();
    reads.get(1).succeeded(promised(2));
    assertThat(used).containsExactly(promised(2));
    registers.use(PARTITION, refused, used::add);
    assertThat(used).containsExactly(promised(2), promised(2));
  }

  /** A new owner looks at each register that it fetches. */
  @Test
  void registersThatAreOnlyReadAreEvictedToo() {
    HeldRegisters held =
        new HeldRegisters(
            full -> full, (partition, answer) -> answer.succeeded(promised(partition.token())));
    int registers = 30_000;
    for (int token = 0; token < registers; token++) {
      held.use(new Partition(new UUID(1, 2), token, new byte[] {1}, ""), refused, used::add);
    }
    assertThat(used).hasSize(registers);
    assertThat(held.sizeBytes()).isBetween(1L << 20, 3L << 20);
  }

  /** Registers would be evicted too early, or never. */
  @Test
  void theirSizeIsThatOfTheRegistersInMemory() {
    registers.use(PARTITION, refused, used::add);
    registers.suspend(new ReplicaRefusal("no disk"));
    reads.get(0).succeeded(promised(1));
    assertThat(refused.failure().why()).isEqualTo("no disk");
    assertThat(registers.sizeBytes()).isZero();
    registers.resume();
    registers.use(PARTITION, new RecordingCallback<>(), used::add);
    reads.get(1).succeeded(promised(1));
    assertThat(registers.sizeBytes()).isPositive();
    registers.forget(PARTITION.token());
    assertThat(registers.sizeBytes()).isZero();
  }

  /** Conditions that fail leave registers without a mutation. Their keys would fill the heap. */
  @Test
  void longKeysCount() {
    HeldRegisters held =
        new HeldRegisters(full -> full, (partition, answer) -> answer.succeeded(promised(1)));
    byte[] key = new byte[60_000];
    for (int token = 0; token < 200; token++) {
      held.use(new Partition(new UUID(1, 2), token, key, ""), refused, used::add);
    }
    assertThat(held.find(new Partition(new UUID(1, 2), 0, key, ""))).isNull();
  }

  @Test
  void aShardWithLittleMemoryHoldsFewerRegisters() {
    HeldRegisters held =
        new HeldRegisters(full -> full / 10, (partition, answer) -> answer.succeeded(promised(1)));
    for (int token = 0; token < 10_000; token++) {
      held.use(new Partition(new UUID(1, 2), token, new byte[] {1}, ""), refused, used::add);
    }
    assertThat(held.sizeBytes()).isBetween(100L << 10, 300L << 10);
  }
}
