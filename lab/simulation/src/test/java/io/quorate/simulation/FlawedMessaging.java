package io.quorate.simulation;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.quorate.environment.Messaging;
import io.quorate.environment.NodeAddress;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.ring.Transition;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.node.RunningNode;
import io.quorate.simulation.cluster.MessageTap;
import io.quorate.simulation.cluster.SimulatedCluster;
import io.quorate.sstable.row.Mutation;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Negative controls for the checkers. It alters the messages of a correct node: it changes requests
 * and fabricates answers. {@code Internode} describes their format.
 */
final class FlawedMessaging extends MessageTap {
  private static final int ONE_WAY = 3;
  private static final int CLOCK = 21;
  private static final int READ_RANGE = 4;
  private static final int OFFER_FILES = 32;
  private static final int ID_AT = 2;
  private static final int EPOCH_AT = 10;
  private static final int REQUEST_HEADER_BYTES = 22;
  private static final long ANSWER_NANOS = TimeUnit.MICROSECONDS.toNanos(200);

  /** The kind of error to simulate. */
  enum Flaw {
    NONE,
    /** A replica accepts requests of any epoch, also for rows that it does not own. */
    NO_FENCE,
    /** During an ownership change, a write counts only the old owners. */
    COUNTS_OWNERS_BEFORE,
    /** During an ownership change, a write counts only the new owners. */
    COUNTS_OWNERS_AFTER,
    /** A new owner is told that there are no rows to fetch. */
    FETCHES_NOTHING,
    /** A node does not send its clock readings to the others. */
    KEEPS_ITS_CLOCK
  }

  private final SimulatedCluster cluster;
  private final SimulatedHost host;
  private final Flaw flaw;
  private @Nullable Receiver receiver;

  FlawedMessaging(Messaging real, SimulatedCluster cluster, SimulatedHost host, Flaw flaw) {
    super(real, (to, message) -> false);
    this.cluster = cluster;
    this.host = host;
    this.flaw = flaw;
  }

  @Override
  public void start(Identity identity, Receiver nodes) throws IOException {
    receiver = nodes;
    super.start(identity, (from, message) -> receive(nodes, from, message));
  }

  private void receive(Receiver nodes, NodeAddress from, ByteBuf message) {
    if (flaw == Flaw.NO_FENCE && message.getByte(0) == REQUEST) {
      ClusterMetadata metadata = metadata();
      if (metadata != null) {
        message.setLong(EPOCH_AT, metadata.epoch());
      }
    }
    nodes.receive(from, message);
  }

  private @Nullable ClusterMetadata metadata() {
    RunningNode node = cluster.process(host);
    return node == null ? null : node.coordinator().metadata();
  }

  @Override
  public void send(NodeAddress to, Traffic traffic, ByteBuf message) {
    if (flaw == Flaw.KEEPS_ITS_CLOCK
        && message.getByte(0) == ONE_WAY
        && message.getByte(1) == CLOCK) {
      message.release();
      return;
    }
    if (message.getByte(0) == REQUEST) {
      int verb = message.getByte(1);
      if (flaw == Flaw.FETCHES_NOTHING && verb == READ_RANGE) {
        answer(to, message, new byte[5]); // an end of range without partitions
        message.release();
        return;
      }
      if (flaw == Flaw.FETCHES_NOTHING && verb == OFFER_FILES) {
        // All wanted tokens have to be fetched as rows. The request ends with the last of them,
        // and the number of its stream.
        long lastToken = message.getLong(message.writerIndex() - 2 * Long.BYTES);
        answer(to, message, ByteBuffer.allocate(24).putLong(8, lastToken).array());
        message.release();
        return;
      }
      if (verb == MUTATION && !counts(to, message)) {
        answer(to, message, new byte[0]);
      }
    }
    super.send(to, traffic, message);
  }

  /** Returns whether the simulated coordinator waits for this replica of a write. */
  private boolean counts(NodeAddress to, ByteBuf message) {
    boolean countsBefore = flaw == Flaw.COUNTS_OWNERS_BEFORE;
    ClusterMetadata metadata = metadata();
    boolean isFlawed = countsBefore || flaw == Flaw.COUNTS_OWNERS_AFTER;
    if (!isFlawed || metadata == null || steps(metadata).size() != 1) {
      return true;
    }
    boolean hasWorkload = message.getInt(REQUEST_HEADER_BYTES - Integer.BYTES) < 0;
    int headerBytes = REQUEST_HEADER_BYTES + (hasWorkload ? Integer.BYTES : 0);
    byte[] bytes = new byte[message.readableBytes() - headerBytes];
    message.getBytes(headerBytes, bytes);
    Mutation mutation = Mutation.of(bytes);
    TableMetadata table = metadata.table(mutation.tableId());
    if (table == null) {
      return true;
    }
    List<NodeInfo> reading = metadata.replicas(table.keyspace(), mutation.token());
    List<NodeInfo> others = metadata.placement().otherReplicas(table.keyspace(), mutation.token());
    boolean readsOwnersBefore = steps(metadata).contains(Transition.Step.WRITE_BOTH);
    List<NodeInfo> counted = readsOwnersBefore == countsBefore ? reading : others;
    return others.isEmpty() || counted.stream().anyMatch(node -> node.internode().equals(to));
  }

  /**
   * The steps of the current ownership changes. If there are changes at different steps, the step
   * that applies to a row is unknown.
   */
  private static Set<Transition.Step> steps(ClusterMetadata metadata) {
    return metadata.transitions().stream().map(Transition::step).collect(Collectors.toSet());
  }

  /** Sends a fabricated response in the name of {@code from}. */
  private void answer(NodeAddress from, ByteBuf request, byte[] payload) {
    long id = request.getLong(ID_AT);
    ByteBuf response =
        Unpooled.buffer()
            .writeByte(RESPONSE)
            .writeByte(0)
            .writeLong(id)
            .writeLong(request.getLong(EPOCH_AT))
            .writeBytes(payload);
    Receiver nodes = receiver;
    if (nodes != null) {
      cluster
          .world()
          .after(
              ANSWER_NANOS,
              () -> {
                if (host.isUp()) {
                  cluster.shard(host, 0).execute(() -> nodes.receive(from, response));
                }
              });
    }
  }
}
