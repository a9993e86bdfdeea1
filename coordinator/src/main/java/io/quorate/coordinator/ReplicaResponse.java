package io.quorate.coordinator;

import io.netty.buffer.ByteBuf;
import io.quorate.coordinator.Internode.MalformedPayload;
import io.quorate.coordinator.Internode.Status;
import io.quorate.coordinator.metadata.NodeInfo;
import io.quorate.environment.Answer;

/** Receives the response of another node to a read of a range, or to a search in an index. */
final class ReplicaResponse<T> extends Internode.Pending {
  private final NodeInfo replica;
  private final CoordinationTrace trace;
  private final Internode.Decoder<T> decoder;
  private final Answer<T, Refusal> answer;

  ReplicaResponse(
      NodeInfo replica,
      CoordinationTrace trace,
      Internode.Decoder<T> decoder,
      Answer<T, Refusal> answer) {
    this.replica = replica;
    this.trace = trace;
    this.decoder = decoder;
    this.answer = answer;
  }

  @Override
  void responded(Status status, ByteBuf payload) throws MalformedPayload {
    if (status == Status.OK) {
      answer.succeeded(Internode.decode(payload, decoder));
    } else {
      answer.failed(new Refusal(Internode.text(payload)));
    }
  }

  @Override
  void expired() {
    // The request has the same deadline, and handles it.
    trace.isSilent(replica);
  }
}
