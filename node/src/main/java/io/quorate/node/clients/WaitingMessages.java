package io.quorate.node.clients;

import io.quorate.environment.MemoryBudget;
import io.quorate.environment.WorkloadId;
import io.quorate.protocol.Envelope;
import io.quorate.protocol.ErrorCode;
import io.quorate.protocol.Opcode;
import io.quorate.protocol.Response;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * The messages that a {@link CqlConnection} has read, and that wait for memory, for a turn, or for
 * the {@link LoadShedder}. They are refused if the excess lasts ({@link RequestBacklog}). To learn
 * how long its messages wait, the connection reads ahead: a little always, and far while the memory
 * budget is mostly free. Owned by its shard.
 */
final class WaitingMessages {
  /** A client has no more stream ids for requests without an answer. */
  static final int MAX = 1 << 15;

  /** Fewer messages that fill the memory are large ones. Their client is slowed, not refused. */
  private static final int MANY = 32;

  /** Memory of a message in addition to its body. */
  private static final int ENVELOPE_BYTES = 96;

  private static final Response TOO_BUSY =
      new Response.Failure(
          ErrorCode.OVERLOADED,
          "This node has more requests than it can answer in time. Send fewer"
              + " requests at once, or add nodes");

  record Received(Envelope envelope, long nanos) {}

  private final CqlConnection connection;
  private final MemoryBudget.Account memory;
  private final ArrayDeque<Received> messages = new ArrayDeque<>();
  private long bytes;

  /** The backlog that counts this connection while it waits for the shard; otherwise null. */
  private @Nullable RequestBacklog backlog;

  private boolean awaitsEntrance;

  /** True during the pause after a refusal. */
  private boolean isBackingOff;

  WaitingMessages(CqlConnection connection, MemoryBudget.Account memory) {
    this.connection = connection;
    this.memory = memory;
  }

  /** A heartbeat is never refused, because its client would close the connection. */
  static boolean isHeartbeat(Envelope message) {
    return message.opcode() == Opcode.OPTIONS;
  }

  void add(Envelope message, long receivedNanos) {
    messages.add(new Received(message, receivedNanos));
    bytes += message.body().length + ENVELOPE_BYTES;
  }

  Envelope first() {
    return messages.element().envelope;
  }

  Received take() {
    Received first = messages.remove();
    bytes -= first.envelope.body().length + ENVELOPE_BYTES;
    return first;
  }

  void clear() {
    messages.clear();
    bytes = 0;
    leaveBacklog();
  }

  boolean isEmpty() {
    return messages.isEmpty();
  }

  int size() {
    return messages.size();
  }

  long bytes() {
    return bytes;
  }

  /** Returns true while the load shedder owes the connection a call. */
  boolean awaitsEntrance() {
    return awaitsEntrance;
  }

  /** Returns whether the connection should not read further messages now. */
  boolean wantsNoMore() {
    return isBackingOff || (!isEmpty() && (backlog == null || !mayReadAhead()));
  }

  private boolean mayReadAhead() {
    return (size() < MANY && bytes < CqlConnection.HARMLESS_BYTES)
        || (size() < MAX / 2 && memory.isBudgetMostlyFree());
  }

  /**
   * Decides on the messages that cannot begin. Those that wait for memory are an excess only on an
   * overloaded node, and only if their client reads its answers.
   *
   * @param isTurnOver whether the connection waits for its next turn
   * @param isClientReading whether the client has taken all answers so far
   */
  void waitOrRefuse(WorkloadId workload, boolean isTurnOver, boolean isClientReading) {
    boolean isExcess =
        !isEmpty()
            && connection.isAdmitted()
            && (!connection.isFull() || (isClientReading && connection.shedder.isNodeOverloaded()));
    if (isExcess) {
      waitOrRefuse(connection.shedder.entrance(workload), isTurnOver || connection.isFull());
    } else {
      leaveBacklog();
    }
  }

  /**
   * @param awaitsTurn true if the messages wait for the next turn, or for the answers that free
   *     their memory; false if they wait for the entrance
   */
  private void waitOrRefuse(LoadShedder.OfShard.Entrance entrance, boolean awaitsTurn) {
    long now = connection.turnBeganNanos();
    if (backlog == null) {
      backlog = entrance.backlog;
      backlog.add(now);
    }
    // During a lasting excess, a message may wait briefly for a turn, but not for the entrance.
    long briefNanos = awaitsTurn ? LoadShedder.TARGET_NANOS : 0;
    boolean isFull = size() >= MANY && !mayReadAhead() && !connection.isFull();
    if (hasWaited(briefNanos)
        && backlog.refuses(now, messages.element().nanos, isFull, connection.queueNanos)) {
      while (hasWaited(briefNanos)) {
        connection.shed(take(), TOO_BUSY);
      }
      if (!awaitsTurn) {
        leaveBacklog();
        backOff();
      }
    } else if (!awaitsTurn && !awaitsEntrance) {
      awaitsEntrance = true;
      entrance.whenOpen(() -> {
        awaitsEntrance = false;
        return connection.entranceOpened();
      });
    }
  }

  private boolean hasWaited(long nanos) {
    return !isEmpty()
        && (nanos == 0 || connection.turnBeganNanos() - messages.element().nanos > nanos);
  }

  private void leaveBacklog() {
    if (backlog != null) {
      backlog.remove();
      backlog = null;
    }
  }

  /** Stops reading for a while, so that further requests arrive, and are refused, together. */
  private void backOff() {
    if (!isBackingOff) {
      isBackingOff = true;
      connection.readOrPause();
      connection.shedder.afterRest(() -> {
        isBackingOff = false;
        connection.readOrPause();
      });
    }
  }
}
