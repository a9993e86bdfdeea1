package io.quorate.paxos;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.quorate.coordinator.SimulatedReplicas;
import io.quorate.coordinator.internode.ReplicaRefusal;
import io.quorate.coordinator.internode.Verb;
import io.quorate.coordinator.replica.AwaitedRange;
import io.quorate.coordinator.replica.AwaitedUpdates;
import io.quorate.coordinator.replica.ReadBarrier;
import io.quorate.coordinator.request.SerialStatement;
import io.quorate.environment.Callback;
import io.quorate.environment.Environment;
import io.quorate.environment.NodeAddress;
import io.quorate.environment.Shard;
import io.quorate.metadata.schema.InternalTable;
import io.quorate.metadata.schema.Replication;
import io.quorate.paxos.transaction.TransactionService;
import io.quorate.sstable.ReadCommand;
import java.io.IOException;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/** Simulated replicas that also decide conditional updates. */
final class PaxosReplicas extends SimulatedReplicas {
  /** The requests about conditional updates that have arrived at a node from another one. */
  final List<Class<? extends PaxosRequest>> paxosRequests = new ArrayList<>();

  /** Changes a request about conditional updates on its way to another node: a bug on purpose. */
  interface Alteration {
    /** Returns the request that arrives; null if none does. */
    @Nullable PaxosRequest alter(Peer from, Peer to, PaxosRequest request);
  }

  Alteration alteration = (from, to, request) -> request;

  /** Plans the statements of other nodes. */
  SerialStatement.Decoder decoder = SwapStatement::decode;

  /** False for a bug on purpose: reads at QUORUM do not wait for conditional updates. */
  boolean readsWait = true;

  private final Map<Peer, SerialService> services = new IdentityHashMap<>();

  {
    equip(this::addPaxos);
    tap = this::altered;
  }

  PaxosReplicas(int nodes, Replication replication) throws IOException {
    super(nodes, replication);
  }

  PaxosReplicas(long seed, int nodes, Replication replication) throws IOException {
    super(seed, nodes, replication);
  }

  PaxosReplicas(long seed, int nodes, Replication replication, IntFunction<String> datacenter)
      throws IOException {
    super(seed, nodes, replication, datacenter);
  }

  private void addPaxos(Peer peer) {
    Environment environment = peer.environment;
    PaxosBarrier barrier =
        new PaxosBarrier(environment.clock(), environment.shards(), peer.local.engine());
    SerialService serial =
        new SerialService(environment, peer.clock, peer.replicas, barrier, peer.requests);
    peer.local.hooks().use(new MaybeWaiting(barrier));
    peer.local.hooks().use(serial.acceptor());
    peer.coordinator.use(new TransactionService(environment, peer.clock, peer.replicas, serial));
    ForwardedStatements.serve(
        peer.replicas, peer.requests, serial, (bytes, answer) -> decoder.decode(bytes, answer));
    services.put(peer, serial);
  }

  SerialService serial(Peer peer) {
    return services.get(peer);
  }

  /** Returns the registers that a node has stored. */
  Map<RegisterRows.Key, PaxosRegister> registers(Peer peer) {
    Map<RegisterRows.Key, PaxosRegister> all = new LinkedHashMap<>();
    peer.partitionsOf(InternalTable.REGISTERS)
        .forEach(each -> all.putAll(RegisterRows.registers(each.fragment())));
    return all;
  }

  private @Nullable ByteBuf altered(NodeAddress from, Peer to, ByteBuf message) {
    if (message.getByte(0) != 1 || Verb.of(message.getByte(1)) != Verb.PAXOS) {
      return message;
    }
    int head = 22;
    PaxosRequest sent = PaxosRequest.read(message.slice(head, message.readableBytes() - head));
    paxosRequests.add(sent.getClass());
    Peer sender =
        peers.stream().filter(peer -> peer.info.address().equals(from)).findFirst().orElseThrow();
    PaxosRequest arrived = alteration.alter(sender, to, sent);
    if (arrived == null) {
      return null;
    }
    ByteBuf altered = Unpooled.buffer().writeBytes(message, 0, head);
    arrived.write(altered);
    return altered;
  }

  private final class MaybeWaiting implements ReadBarrier {
    private final ReadBarrier barrier;

    MaybeWaiting(ReadBarrier barrier) {
      this.barrier = barrier;
    }

    @Override
    public boolean isClear(long token) {
      return !readsWait || barrier.isClear(token);
    }

    @Override
    public List<Shard> unclearShards(long firstToken, long lastToken) {
      return readsWait ? barrier.unclearShards(firstToken, lastToken) : List.of();
    }

    @Override
    public void await(AwaitedRange range, Callback<?, ReplicaRefusal> answer, Runnable read) {
      if (readsWait) {
        barrier.await(range, answer, read);
      } else {
        read.run();
      }
    }

    @Override
    public void awaitOutcomes(
        AwaitedRange range, Callback<?, ReplicaRefusal> answer, Runnable read) {
      if (readsWait) {
        barrier.awaitOutcomes(range, answer, read);
      } else {
        read.run();
      }
    }

    @Override
    public ReadCommand withUnsynced(ReadCommand read, AwaitedUpdates updates) {
      return barrier.withUnsynced(read, updates);
    }
  }
}
