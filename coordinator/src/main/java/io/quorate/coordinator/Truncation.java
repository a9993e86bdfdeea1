package io.quorate.coordinator;

import io.netty.buffer.ByteBuf;
import io.quorate.coordinator.internode.Internode;
import io.quorate.coordinator.internode.Internode.Status;
import io.quorate.coordinator.internode.TimeoutWheel;
import io.quorate.coordinator.internode.Verb;
import io.quorate.coordinator.quorum.Replicas;
import io.quorate.coordinator.request.MetadataRing;
import io.quorate.coordinator.request.RequestFailure;
import io.quorate.environment.Answer;
import io.quorate.environment.Done;
import io.quorate.metadata.ChangeOutcome;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.NodeInfo;
import io.quorate.metadata.TableMetadata;
import io.quorate.protocol.ConsistencyLevel;
import java.util.List;

/**
 * One TRUNCATE. It is a change of the metadata, which record the epoch at which each table was
 * truncated last. A node removes the rows of the table before it adopts that epoch. Afterwards it
 * refuses everything that was planned earlier: late writes, repairs, hints, and pages that a new
 * owner fetched. So the rows are gone for good when all nodes have adopted the epoch. Then the
 * client gets its answer. A node that is late removes the rows too, also when the request failed.
 *
 * <p>Belongs to the shard that asked.
 */
public final class Truncation extends TimeoutWheel.Entry {
  private final MetadataRing ring;
  private final Replicas replicas;
  private final long deadlineNanos;
  private final Answer<Done, RequestFailure> answer;

  /** The nodes that have not adopted the metadata yet; negative once the request has failed. */
  private int open;

  private Truncation(
      MetadataRing ring,
      Replicas replicas,
      long deadlineNanos,
      Answer<Done, RequestFailure> answer) {
    this.ring = ring;
    this.replicas = replicas;
    this.deadlineNanos = deadlineNanos;
    this.answer = answer;
  }

  static void start(
      MetadataRing ring,
      Replicas replicas,
      TableMetadata table,
      long deadlineNanos,
      Answer<Done, RequestFailure> answer) {
    new Truncation(ring, replicas, deadlineNanos, answer).truncate(table);
  }

  private void truncate(TableMetadata table) {
    List<NodeInfo> nodes = holders();
    int alive = (int) nodes.stream().filter(replicas::isAlive).count();
    if (alive < nodes.size()) {
      answer.failed(RequestFailure.unavailable(ConsistencyLevel.ALL, nodes.size(), alive));
      return;
    }
    ring.change(
        new MetadataChange.TruncateTable(table.id()),
        deadlineNanos,
        new Answer<>() {
          @Override
          public void succeeded(ChangeOutcome outcome) {
            switch (outcome) {
              case ChangeOutcome.Applied applied -> awaitAdoption();
              case ChangeOutcome.Invalid invalid -> answer.failed(failure(invalid.message()));
              case ChangeOutcome other -> answer.failed(failure("the table was dropped"));
            }
          }

          @Override
          public void failed(RequestFailure failure) {
            answer.failed(failure);
          }
        });
  }

  /** Returns all nodes that have rows, or are about to get some. */
  private List<NodeInfo> holders() {
    return ring.metadata().members().stream().filter(node -> !node.isWitness()).toList();
  }

  private static RequestFailure failure(String why) {
    return RequestFailure.truncateFailed("Error during truncate: " + why);
  }

  private void awaitAdoption() {
    Internode internode = replicas.internode();
    List<NodeInfo> nodes = holders();
    open = nodes.size();
    internode.timeouts().enter(this, deadlineNanos);
    for (NodeInfo node : nodes) {
      if (replicas.isLocal(node)) {
        ring.whenDurable(this::adopted);
      } else {
        internode.send(
            node.internode(),
            internode.request(
                node.internode(), Verb.ADOPTED, 0, new Confirmation(node), deadlineNanos));
      }
    }
  }

  private void adopted() {
    if (--open == 0) {
      leaveWheel();
      answer.succeeded(Done.DONE);
    }
  }

  private void fail(String why) {
    if (open > 0) {
      open = -1;
      leaveWheel();
      answer.failed(failure(why));
    }
  }

  @Override
  public void timedOut() {
    fail("this node did not remove the rows in time");
  }

  /** The answer of another node once it has adopted the metadata. */
  private final class Confirmation extends Internode.Pending {
    private final NodeInfo node;

    Confirmation(NodeInfo node) {
      this.node = node;
    }

    @Override
    public void responded(Status status, ByteBuf payload) {
      if (status == Status.OK) {
        adopted();
      } else {
        fail(node.internode() + ": " + Internode.text(payload));
      }
    }

    @Override
    public void expired() {
      fail(node.internode() + " did not answer in time");
    }
  }
}
