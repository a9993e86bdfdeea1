package io.quorate.coordinator.paxos;

import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/**
 * The encoding of ballots, proposal numbers and proposals, in messages and on disk.
 *
 * <pre>
 *   ballot   := micros i64 | node 16 bytes
 *   number   := ballot | sequence u32
 *   proposal := number | predecessor number | epoch i64 | now in seconds i64
 *             | outcome count u16 | outcome* | mutation length u32 | mutation
 *   outcome  := statement 16 bytes | applied u8 | rows length u32 | rows
 * </pre>
 */
final class ProposalCodec {
  /** The year 2200. A later ballot is damaged; it would leave no room for the ballots after it. */
  private static final long LATEST_MICROS = 7_258_118_400_000_000L;

  private ProposalCodec() {}

  static void writeBallot(ByteBuf out, Ballot ballot) {
    out.writeLong(ballot.micros());
    writeUuid(out, ballot.node());
  }

  /** Decodes a ballot, and checks its time. */
  static Ballot readBallot(ByteBuf in) {
    long micros = in.readLong();
    if (micros < 0 || micros > LATEST_MICROS) {
      throw new IllegalArgumentException("a ballot at the invalid time " + micros);
    }
    return new Ballot(micros, readUuid(in));
  }

  static void writeNumber(ByteBuf out, ProposalNumber number) {
    writeBallot(out, number.ballot());
    out.writeInt(number.sequence());
  }

  static ProposalNumber readNumber(ByteBuf in) {
    return new ProposalNumber(readBallot(in), in.readInt());
  }

  static void write(ByteBuf out, Proposal proposal) {
    writeNumber(out, proposal.number());
    writeNumber(out, proposal.predecessor());
    out.writeLong(proposal.epoch());
    out.writeLong(proposal.nowSeconds());
    writeOutcomes(out, proposal.outcomes());
    writeBytes(out, proposal.mutation());
  }

  static Proposal read(ByteBuf in) {
    return new Proposal(
        readNumber(in),
        readNumber(in),
        in.readLong(),
        in.readLong(),
        readOutcomes(in),
        readBytes(in));
  }

  static void writeOutcomes(ByteBuf out, List<StatementOutcome> outcomes) {
    out.writeShort(outcomes.size());
    for (StatementOutcome outcome : outcomes) {
      writeUuid(out, outcome.statement());
      out.writeBoolean(outcome.applied());
      writeBytes(out, outcome.rows());
    }
  }

  static List<StatementOutcome> readOutcomes(ByteBuf in) {
    int count = in.readUnsignedShort();
    List<StatementOutcome> outcomes = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      outcomes.add(new StatementOutcome(readUuid(in), in.readBoolean(), readBytes(in)));
    }
    return List.copyOf(outcomes);
  }

  private static void writeUuid(ByteBuf out, UUID uuid) {
    out.writeLong(uuid.getMostSignificantBits()).writeLong(uuid.getLeastSignificantBits());
  }

  private static UUID readUuid(ByteBuf in) {
    return new UUID(in.readLong(), in.readLong());
  }

  private static void writeBytes(ByteBuf out, byte[] bytes) {
    out.writeInt(bytes.length).writeBytes(bytes);
  }

  private static byte[] readBytes(ByteBuf in) {
    int length = in.readInt();
    if (length < 0 || length > in.readableBytes()) {
      throw new IllegalArgumentException("a value of " + length + " bytes is truncated");
    }
    byte[] bytes = new byte[length];
    in.readBytes(bytes);
    return bytes;
  }
}
