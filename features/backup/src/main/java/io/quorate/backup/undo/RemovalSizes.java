package io.quorate.backup.undo;

import static io.quorate.environment.Procedure.NOTHING;
import static io.quorate.environment.Procedure.steps;

import io.netty.buffer.ByteBuf;
import io.quorate.coordinator.internode.Internode;
import io.quorate.coordinator.internode.ReplicaRefusal;
import io.quorate.coordinator.internode.Verb;
import io.quorate.environment.Callback;
import io.quorate.environment.Procedure;
import io.quorate.metadata.retired.Removal;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.node.core.NodeCore;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Asks all nodes for the size of the rows that a removal keeps.
 *
 * <pre>
 *   RETIRED_SIZE := epoch of the removal i64
 *   response     := bytes i64
 * </pre>
 */
final class RemovalSizes {
  /** No node has shown rows, but one has not answered, or may still have a write elsewhere. */
  static final long UNKNOWN = -1;

  private final NodeCore node;
  private final Arrival arrival;

  /** Registers a message handler, so it must be created before the messaging starts. */
  RemovalSizes(Arrival arrival) {
    this.node = arrival.node();
    this.arrival = arrival;
    node.internode()
        .onRequest(
            Verb.RETIRED_SIZE,
            ByteBuf::readLong,
            (_, epoch, deadline, removal, reply) ->
                arrival
                    .data()
                    .requests()
                    .whenApplied(epoch, deadline, 0, reply, () -> answer(removal, reply)));
  }

  private void answer(long removal, Internode.Reply reply) {
    Consumer<Long> send = bytes -> reply.send(Long.BYTES, out -> out.writeLong(bytes));
    measureHere(
        removal,
        Callback.<Long, ReplicaRefusal>of(send, reply::refuse)
            .on(node.environment().shards().currentOrFirst()));
  }

  private void measureHere(long epoch, Callback<Long, ReplicaRefusal> answer) {
    Removal removal = node.metadata().retired().removals().get(epoch);
    if (removal == null) {
      answer.succeeded(UNKNOWN);
      return;
    }
    Procedure measure =
        steps()
            .forEach(
                removal.tables(),
                table -> steps().io(done -> node.engine().flush(table.id(), done)))
            .then(() -> bytesHere(removal) > 0 ? NOTHING : arrival.check(removal))
            .run(() -> answer.succeeded(bytesHere(removal)))
            .ifFailed(_ -> answer.succeeded(UNKNOWN));
    node.shard().execute(() -> measure.start(node.shard()));
  }

  /** Returns the size of the SSTables of a removal on this node. */
  long bytesHere(Removal removal) {
    return removal.keepsRows() ? removal.tables().stream().mapToLong(this::bytesHere).sum() : 0;
  }

  long bytesHere(TableMetadata table) {
    return node.engine().filesOf(table.id()).stream().mapToLong(file -> file.bytes()).sum();
  }

  /** Gives the sum of all nodes, or {@link #UNKNOWN}. */
  void measure(Removal removal, Consumer<Long> sum) {
    List<NodeInfo> asked =
        node.metadata().members().stream().filter(it -> !it.isWitness()).toList();
    List<Long> sizes = new ArrayList<>();
    Consumer<Long> add =
        bytes -> {
          sizes.add(bytes);
          if (sizes.size() == asked.size()) {
            long known = sizes.stream().mapToLong(each -> Math.max(0, each)).sum();
            sum.accept(known == 0 && sizes.contains(UNKNOWN) ? UNKNOWN : known);
          }
        };
    Callback<Long, ReplicaRefusal> answer = Callback.of(add, _ -> add.accept(UNKNOWN));
    for (NodeInfo other : asked) {
      if (other.hostId().equals(node.hostId())) {
        measureHere(removal.epoch(), answer);
      } else if (node.storesRows(other.hostId())) {
        node.internode()
            .ask(
                other.address(),
                Verb.RETIRED_SIZE,
                out -> out.writeLong(removal.epoch()),
                node.metadata().epoch(),
                node.ringDeadlineNanos(),
                ByteBuf::readLong,
                answer);
      } else {
        add.accept(UNKNOWN);
      }
    }
  }
}
