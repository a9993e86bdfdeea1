package io.quorate.coordinator.quorum;

import io.netty.buffer.ByteBuf;
import io.quorate.coordinator.internode.Internode;
import io.quorate.coordinator.internode.Internode.MalformedPayload;
import io.quorate.coordinator.internode.Internode.Status;
import io.quorate.coordinator.internode.ReplicaRefusal;
import io.quorate.environment.Answer;
import io.quorate.metadata.NodeInfo;

/** Receives the response of another node to a read of a range, or to a search in an index. */
public final class ReplicaResponse<T> extends Internode.Pending {
  private final NodeInfo replica;
  private final CoordinationTrace trace;
  private final Internode.Decoder<T> decoder;
  private final Answer<T, ReplicaRefusal> answer;

  public ReplicaResponse(
      NodeInfo replica,
      CoordinationTrace trace,
      Internode.Decoder<T> decoder,
      Answer<T, ReplicaRefusal> answer) {
    this.replica = replica;
    this.trace = trace;
    this.decoder = decoder;
    this.answer = answer;
  }

  @Override
  public void responded(Status status, ByteBuf payload) throws MalformedPayload {
    if (status == Status.OK) {
      answer.succeeded(Internode.decode(payload, decoder));
    } else {
      answer.failed(new ReplicaRefusal(Internode.text(payload)));
    }
  }

  @Override
  public void expired() {
    // The request has the same deadline, and handles it.
    trace.isSilent(replica);
  }
}
