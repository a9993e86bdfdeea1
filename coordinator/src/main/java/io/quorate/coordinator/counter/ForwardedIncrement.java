package io.quorate.coordinator.counter;

import io.netty.buffer.ByteBuf;
import io.quorate.coordinator.internode.Internode;
import io.quorate.coordinator.internode.Internode.Reply;
import io.quorate.coordinator.internode.ReplicaRefusal;
import io.quorate.coordinator.replica.ReadCodec;
import io.quorate.coordinator.request.MetadataRing;
import io.quorate.coordinator.request.RequestFailure;
import io.quorate.environment.Callback;
import io.quorate.environment.Done;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.ErrorDetails;
import io.quorate.protocol.WriteType;
import java.nio.charset.StandardCharsets;

/**
 * An increment of counters that a coordinator sends to a leader.
 *
 * <pre>
 *   request  := consistency level u8 | generation i64 | number i64 | mutation
 *   response := nothing                                     when the level is reached
 *             | received i32 | required i32 | failed i32 | reason   when the outcome is unknown
 * </pre>
 *
 * <p>A response with another status than OK is a refusal: nothing was added.
 *
 * @param generation of the sender; grows with each of its starts
 * @param number counts the increments of the sender, from 1
 */
record ForwardedIncrement(
    ConsistencyLevel level, long generation, long number, CounterUpdate update) {

  ForwardedIncrement {
    if (number <= 0 || number == Long.MAX_VALUE) {
      throw new IllegalArgumentException("an increment has number " + number);
    }
  }

  void write(ByteBuf out) {
    out.writeByte(level.code())
        .writeLong(generation)
        .writeLong(number)
        .writeBytes(update.mutation().bytes());
  }

  static ForwardedIncrement read(ByteBuf in) {
    return new ForwardedIncrement(
        ConsistencyLevel.ofCode(in.readUnsignedByte()),
        in.readLong(),
        in.readLong(),
        new CounterUpdate(ReadCodec.readMutation(in)));
  }

  /**
   * Answers the coordinator.
   *
   * @param epoch with which the increment was planned
   * @param ring has the metadata of this node
   */
  record Answerer(Reply reply, long epoch, MetadataRing ring)
      implements Callback<Done, RequestFailure> {
    @Override
    public void succeeded(Done done) {
      reply.ok();
    }

    @Override
    public void failed(RequestFailure failure) {
      if (failure.hasNoEffect()) {
        boolean isStale = epoch < ring.metadata().epoch();
        String why = failure.message();
        reply.refuse(isStale ? ReplicaRefusal.stale(why) : new ReplicaRefusal(why));
        return;
      }
      ByteBuf response = reply.begin(64);
      switch (failure.details()) {
        case ErrorDetails.WriteTimeout timeout ->
            response.writeInt(timeout.received()).writeInt(timeout.required()).writeInt(0);
        case ErrorDetails.WriteFailure refused ->
            response
                .writeInt(refused.received())
                .writeInt(refused.required())
                .writeInt(refused.failures());
        default -> throw new IllegalStateException("not the failure of a write: " + failure);
      }
      reply.send(response.writeBytes(failure.message().getBytes(StandardCharsets.UTF_8)));
    }
  }

  /** Reads a response that says that the outcome is unknown. */
  static RequestFailure readFailure(ByteBuf response, ConsistencyLevel level) {
    int received = response.readInt();
    int required = response.readInt();
    int failed = response.readInt();
    return failed == 0
        ? RequestFailure.writeTimeout(level, received, required, WriteType.COUNTER)
        : RequestFailure.writeFailure(level, received, required, failed, WriteType.COUNTER, "")
            .withMessage(Internode.text(response));
  }
}
