package io.quorate.coordinator.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.coordinator.LeavingOwner;
import io.quorate.coordinator.SimulatedReplicas;
import io.quorate.coordinator.SimulatedReplicas.Peer;
import io.quorate.coordinator.request.CausalSession;
import io.quorate.coordinator.request.PartitionRead;
import io.quorate.coordinator.request.RequestContext;
import io.quorate.coordinator.request.RequestFailure;
import io.quorate.environment.Done;
import io.quorate.environment.simulated.RecordingCallback;
import io.quorate.metadata.schema.Replication;
import io.quorate.protocol.CausalContext;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.ErrorCode;
import io.quorate.protocol.ErrorDetails;
import io.quorate.sstable.row.ReadLimits;
import io.quorate.sstable.row.ReadResult;
import java.io.IOException;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** If this breaks, users do not find at ONE what they have just written, or what they have read. */
class CausalRequestTest {
  private static final int KEY = 7;
  private static final long MOMENT_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  /** A client that sends its requests one after the other. */
  private static final class Client {
    private final SimulatedReplicas nodes;
    private CausalContext context = CausalContext.EMPTY;

    Client(SimulatedReplicas nodes) {
      this.nodes = nodes;
    }

    private RequestContext request(ConsistencyLevel level, long deadlineNanos) {
      return new RequestContext(
          level, deadlineNanos, null, new CausalSession(context, next -> context = next), false);
    }

    RecordingCallback<Done, RequestFailure> write(Peer node, int key, ConsistencyLevel level) {
      RecordingCallback<Done, RequestFailure> answer = new RecordingCallback<>();
      byte[] mutation = nodes.mutation(key);
      node.onShard(() ->
          node.coordinator.write(
              SimulatedReplicas.TABLE, mutation, request(level, node.deadline()), answer));
      nodes.run(MOMENT_NANOS);
      return answer;
    }

    RecordingCallback<ReadResult, RequestFailure> read(Peer node, int key, ConsistencyLevel level) {
      RecordingCallback<ReadResult, RequestFailure> answer = new RecordingCallback<>();
      PartitionRead read =
          new PartitionRead(
              SimulatedReplicas.TABLE,
              SimulatedReplicas.token(key),
              SimulatedReplicas.key(key),
              ReadLimits.all(1_800_000_000L));
      node.onShard(() -> node.coordinator.read(read, request(level, node.deadline()), answer));
      nodes.run(MOMENT_NANOS);
      return answer;
    }

    boolean sees(Peer node, int key) {
      return hasRow(read(node, key, ConsistencyLevel.ONE));
    }
  }

  private static boolean hasRow(RecordingCallback<ReadResult, RequestFailure> read) {
    return SimulatedReplicas.hasRows(read.value().fragment());
  }

  private static SimulatedReplicas threeNodes() throws IOException {
    return new SimulatedReplicas(3, new Replication.Simple(3));
  }

  private static void die(SimulatedReplicas nodes, Peer... dead) {
    nodes.dead.clear();
    for (Peer node : dead) {
      nodes.dead.add(node.info.hostId());
    }
  }

  /** Only node 1 gets the write. The hints for the others are never delivered here. */
  private static Client afterAWriteOnNode1(SimulatedReplicas nodes) {
    Client client = new Client(nodes);
    die(nodes, nodes.peer(2), nodes.peer(3));
    client.write(nodes.peer(1), KEY, ConsistencyLevel.ONE).value();
    die(nodes);
    return client;
  }

  @Test
  void aWriteOfOneReplicaIsReadThroughEachNode() throws IOException {
    SimulatedReplicas nodes = threeNodes();
    Client client = afterAWriteOnNode1(nodes);
    for (Peer node : nodes.peers) {
      assertThat(client.sees(node, KEY)).as("through %s", node.host.name()).isTrue();
    }
    assertThat(new Client(nodes).sees(nodes.peer(2), KEY)).as("by another client").isFalse();
  }

  @Test
  void aRowThatWasReadOnceIsReadAgain() throws IOException {
    SimulatedReplicas nodes = threeNodes();
    nodes.put(KEY, nodes.peer(1));
    Client client = new Client(nodes);
    assertThat(client.sees(nodes.peer(2), KEY)).isFalse();
    Client other = new Client(nodes);
    assertThat(other.sees(nodes.peer(1), KEY)).isTrue();
    assertThat(other.sees(nodes.peer(2), KEY)).isTrue();
    client.context = client.context.and(other.context);
    assertThat(client.sees(nodes.peer(2), KEY)).as("after it has heard of the row").isTrue();
  }

  @Test
  void aReadIsRefusedAtOnceWhenTheOnlyReplicaIsDown() throws IOException {
    SimulatedReplicas nodes = threeNodes();
    Client client = afterAWriteOnNode1(nodes);
    die(nodes, nodes.peer(1));
    RequestFailure failure = client.read(nodes.peer(2), KEY, ConsistencyLevel.ONE).failure();
    assertThat(failure.code()).isEqualTo(ErrorCode.UNAVAILABLE);
    assertThat(failure.details())
        .isEqualTo(new ErrorDetails.Unavailable(ConsistencyLevel.ONE, 1, 0));
    assertThat(failure.message())
        .startsWith(
            "Cannot achieve consistency level ONE. This client needs an answer from n1:7000")
        .contains("quorate-causal-context");
  }

  @Test
  void aSilentReplicaIsNamed() throws IOException {
    SimulatedReplicas nodes = threeNodes();
    Client client = afterAWriteOnNode1(nodes);
    nodes.peer(1).host.crash();
    RecordingCallback<ReadResult, RequestFailure> read =
        client.read(nodes.peer(2), KEY, ConsistencyLevel.ONE);
    nodes.run(SimulatedReplicas.TIMEOUT_NANOS);
    assertThat(read.failure().code()).isEqualTo(ErrorCode.READ_TIMEOUT);
    assertThat(read.failure().message()).contains("needs an answer from n1:7000");
  }

  /** Otherwise each further read would have to ask more replicas. */
  @Test
  void aLaterWriteWaitsForTheSameReplica() throws IOException {
    SimulatedReplicas nodes = threeNodes();
    Client client = afterAWriteOnNode1(nodes);
    String before = groups(client);
    client.write(nodes.peer(2), KEY, ConsistencyLevel.ONE).value();
    assertThat(groups(client)).isEqualTo(before);
  }

  @Test
  void aWriteSucceedsWhileThatReplicaIsDown() throws IOException {
    SimulatedReplicas nodes = threeNodes();
    Client client = afterAWriteOnNode1(nodes);
    die(nodes, nodes.peer(1), nodes.peer(3));
    client.write(nodes.peer(2), KEY, ConsistencyLevel.ONE).value();
    assertThat(client.read(nodes.peer(2), KEY, ConsistencyLevel.ONE).failure().code())
        .as("node 2 may lack the first write")
        .isEqualTo(ErrorCode.UNAVAILABLE);
    die(nodes);
    assertThat(client.sees(nodes.peer(3), KEY)).isTrue();
  }

  private static String groups(Client client) {
    return client
        .context
        .groups(CausalRequest.partition(SimulatedReplicas.TABLE, SimulatedReplicas.token(KEY)))
        .toString();
  }

  /** The owner that had the write leaves. The new owner has fetched its rows. */
  @Test
  void aWriteIsFoundAfterItsReplicaHasLeft() throws IOException {
    LeavingOwner row = new LeavingOwner();
    Client client = new Client(row.nodes);
    die(row.nodes, row.second, row.third, row.coming);
    client.write(row.leaving, KEY, ConsistencyLevel.ONE).value();
    die(row.nodes);
    row.isAnnouncedToAll();
    assertThat(client.sees(row.third, KEY)).as("before the rows are fetched").isTrue();
    row.nodes.put(KEY, row.coming);
    row.readsAskTheOwnersAfter();
    assertThat(client.sees(row.third, KEY)).as("reads use the new owners").isTrue();
    row.isOver();
    assertThat(client.sees(row.third, KEY)).as("after the end").isTrue();
    die(row.nodes, row.coming);
    assertThat(client.read(row.third, KEY, ConsistencyLevel.ONE).failure().code())
        .isEqualTo(ErrorCode.UNAVAILABLE);
  }

  /**
   * The row is on the leaving owner alone, and the new owner has fetched the rows before. So the
   * read has to bring the row to a node that stays.
   */
  @Test
  void aRowThatWasReadFromALeavingReplicaIsReadAgain() throws IOException {
    LeavingOwner row = new LeavingOwner();
    Client client = new Client(row.nodes);
    row.isAnnouncedToAll();
    row.nodes.put(KEY, row.leaving);
    die(row.nodes, row.second, row.third);
    assertThat(client.sees(row.leaving, KEY)).isTrue();
    die(row.nodes);
    row.readsAskTheOwnersAfter();
    row.isOver();
    assertThat(client.sees(row.third, KEY)).isTrue();
  }

  /** A full context does not grow. A client that has used many partitions reads at QUORUM. */
  @Test
  void aClientWithManyPartitionsStillFindsItsWrites() throws IOException {
    SimulatedReplicas nodes = threeNodes();
    Client client = new Client(nodes);
    for (int i = 0; i < CausalContext.MAX_PARTITIONS; i++) {
      client.context = client.context.with(i, List.of(new UUID(0, 1)));
    }
    int bytes = client.context.toBytes().length;
    die(nodes, nodes.peer(3));
    client.write(nodes.peer(1), KEY, ConsistencyLevel.ONE).value();
    assertThat(nodes.peer(2).has(KEY)).as("written at QUORUM").isTrue();
    die(nodes, nodes.peer(1));
    assertThat(client.sees(nodes.peer(3), KEY)).isTrue();
    assertThat(client.context.toBytes()).hasSize(bytes);
    die(nodes, nodes.peer(1), nodes.peer(2));
    assertThat(client.read(nodes.peer(3), KEY, ConsistencyLevel.ONE).failure().message())
        .isEqualTo("Cannot achieve consistency level QUORUM");
  }
}
