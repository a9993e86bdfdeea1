package io.quorate.paxos;

import io.quorate.coordinator.internode.ReplicaRefusal;
import io.quorate.environment.Callback;
import io.quorate.paxos.PaxosRequest.Partition;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.IntUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The registers of one shard that are in memory. Their rows in the storage engine have the same
 * content.
 *
 * <p>Owned by the shard.
 */
final class HeldRegisters {
  private static final int MAX_REGISTERS = 10_000;
  private static final int MAX_BYTES = 8 << 20;

  /** Reads a register from the storage engine. */
  interface Reader {
    void read(Partition partition, Callback<PaxosRegister, ReplicaRefusal> answer);
  }

  /** A request that needs a register. */
  private record Waiting(Callback<?, ReplicaRefusal> answer, Consumer<PaxosRegister> then) {}

  private static final class Held {
    final int keyBytes;
    PaxosRegister register = PaxosRegister.EMPTY;

    /** The requests that wait until the register was read from the storage engine; then null. */
    @Nullable List<Waiting> waiting = new ArrayList<>();

    Held(Partition partition) {
      keyBytes = partition.key().length;
    }

    List<Waiting> endLoading() {
      List<Waiting> loaded = Objects.requireNonNull(waiting);
      waiting = null;
      return loaded;
    }

    long sizeBytes() {
      return waiting != null
          ? 0
          : 200L + keyBytes + size(register.accepted()) + size(register.committed());
    }

    private static long size(@Nullable Proposal proposal) {
      return proposal == null ? 0 : proposal.sizeBytes();
    }
  }

  private final Reader reader;
  private final int maxRegisters;
  private final int maxBytes;

  /** By last use. */
  private final Map<Partition, Held> held = new LinkedHashMap<>(16, 0.75f, true);

  /** The partitions of {@link #held}, by token. */
  private final Map<Long, List<Partition>> byToken = new HashMap<>();

  private long heldBytes;
  private @Nullable ReplicaRefusal refusal;

  /**
   * @param scale adapts a limit to the memory of the shard
   */
  HeldRegisters(IntUnaryOperator scale, Reader reader) {
    this.maxRegisters = scale.applyAsInt(MAX_REGISTERS);
    this.maxBytes = scale.applyAsInt(MAX_BYTES);
    this.reader = reader;
  }

  /** Returns the memory that the registers take. */
  long sizeBytes() {
    return heldBytes;
  }

  /** Calls {@code then} with a register, at once if it is in memory. */
  void use(Partition partition, Callback<?, ReplicaRefusal> answer, Consumer<PaxosRegister> then) {
    if (refusal != null) {
      answer.failed(refusal);
      return;
    }
    Held known = held.get(partition);
    if (known == null) {
      Held loading = new Held(partition);
      Objects.requireNonNull(loading.waiting).add(new Waiting(answer, then));
      held.put(partition, loading);
      byToken.computeIfAbsent(partition.token(), token -> new ArrayList<>(1)).add(partition);
      load(partition, loading);
    } else if (known.waiting != null) {
      known.waiting.add(new Waiting(answer, then));
    } else {
      then.accept(known.register);
    }
  }

  /** Returns a register if it is in memory; otherwise null. */
  @Nullable PaxosRegister find(Partition partition) {
    Held known = held.get(partition);
    return known == null || known.waiting != null ? null : known.register;
  }

  private void load(Partition partition, Held loading) {
    reader.read(
        partition,
        Callback.of(
            register -> {
              List<Waiting> waiting = loading.endLoading();
              if (held.get(partition) == loading) {
                loading.register = register;
                heldBytes += loading.sizeBytes();
                evict(loading);
              }
              // Each may change the register, so the next one looks it up again. If the register
              // was forgotten while it was read, it is read again.
              waiting.forEach(next -> use(partition, next.answer(), next.then()));
            },
            failure -> {
              if (held.get(partition) == loading) {
                forget(partition);
              }
              loading.endLoading().forEach(next -> next.answer().failed(failure));
            }));
  }

  /** Replaces a register after its change was written to the storage engine. */
  void replace(Partition partition, PaxosRegister after) {
    Held known = held.get(partition);
    if (known != null && known.waiting == null) {
      known.register.checkSuccessor(after);
      heldBytes -= known.sizeBytes();
      known.register = after;
      heldBytes += known.sizeBytes();
    }
    evict(known);
  }

  /** Removes the registers that were not used for longest, if there are too many. */
  private void evict(@Nullable Held kept) {
    while (held.size() > maxRegisters || heldBytes > maxBytes) {
      Map.Entry<Partition, Held> oldest = held.entrySet().iterator().next();
      if (oldest.getValue() == kept || oldest.getValue().waiting != null) {
        break;
      }
      forget(oldest.getKey());
    }
  }

  /** Reads a register again next time. */
  void forget(Partition partition) {
    Held known = held.remove(partition);
    if (known != null) {
      heldBytes -= known.sizeBytes();
      List<Partition> ofToken = Objects.requireNonNull(byToken.get(partition.token()));
      ofToken.remove(partition);
      if (ofToken.isEmpty()) {
        byToken.remove(partition.token());
      }
    }
  }

  /** Reads the registers of a token again next time. */
  void forget(long token) {
    List.copyOf(byToken.getOrDefault(token, List.of())).forEach(this::forget);
  }

  /** Reads all registers again next time. */
  void forgetAll() {
    held.clear();
    byToken.clear();
    heldBytes = 0;
  }

  /** Forgets all registers, and refuses all requests until {@link #resume}. */
  void suspend(ReplicaRefusal why) {
    refusal = why;
    forgetAll();
  }

  void resume() {
    refusal = null;
  }
}
