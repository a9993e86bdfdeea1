package io.quorate.raft;

import io.quorate.environment.Invariant;
import java.nio.ByteBuffer;

/**
 * A command with its id, as stored in the log.
 *
 * <pre>
 * u64 most | u64 least | u64 since index | command
 * </pre>
 */
record RaftProposal(ProposalId id, byte[] command) {
  static final int HEADER_BYTES = 24;

  int sizeBytes() {
    return HEADER_BYTES + command.length;
  }

  byte[] encode() {
    return ByteBuffer.allocate(sizeBytes())
        .putLong(id.most())
        .putLong(id.least())
        .putLong(id.sinceIndex())
        .put(command)
        .array();
  }

  static RaftProposal decode(byte[] bytes) {
    Invariant.check(bytes.length >= HEADER_BYTES, "a command in the log has an id");
    ByteBuffer in = ByteBuffer.wrap(bytes);
    ProposalId id = new ProposalId(in.getLong(), in.getLong(), in.getLong());
    byte[] command = new byte[in.remaining()];
    in.get(command);
    return new RaftProposal(id, command);
  }
}
