package io.quorate.admin.canary;

import io.netty.buffer.ByteBuf;
import io.quorate.coordinator.internode.Internode;
import io.quorate.coordinator.internode.Verb;
import io.quorate.coordinator.request.Coordinator;
import io.quorate.coordinator.request.RequestContext;
import io.quorate.environment.Callback;
import io.quorate.environment.Clock;
import io.quorate.protocol.ConsistencyLevel;

/** Reads canaries at QUORUM, for this node and for other nodes. Safe for use from every shard. */
record CanaryReader(Clock clock, Coordinator coordinator) {
  /** Answers the requests of other nodes. To be called before the messaging starts. */
  void handleRequests(Internode internode) {
    internode.onRequest(
        Verb.CANARY,
        CanaryRow::read,
        (from, epoch, deadline, row, reply) ->
            read(
                row,
                deadline,
                Callback.of(
                    seen -> {
                      ByteBuf response = reply.begin(2 * Long.BYTES);
                      seen.write(response);
                      reply.send(response);
                    },
                    reply::failed)));
  }

  /**
   * Reads a row.
   *
   * @param answer gets the reason if the row could not be read
   */
  void read(CanaryRow row, long deadlineNanos, Callback<RowVersion, String> answer) {
    coordinator.read(
        row.reading(clock.wallSeconds()),
        new RequestContext(ConsistencyLevel.QUORUM, deadlineNanos),
        Callback.of(
            result ->
                answer.succeeded(
                    new RowVersion(
                        CanaryRow.version(result.fragment()),
                        coordinator.metadata().ownershipEpoch())),
            failure -> answer.failed(failure.message())));
  }
}
