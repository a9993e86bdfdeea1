package io.quorate.paxos;

import io.netty.buffer.ByteBuf;
import io.quorate.coordinator.internode.Wire;
import io.quorate.coordinator.request.StatementOutcome;
import io.quorate.paxos.lock.Intent;
import io.quorate.paxos.lock.StepCodec;
import java.util.List;

/**
 * The encoding of ballots, proposal numbers and proposals, in messages and on disk.
 *
 * <pre>
 *   ballot   := micros i64 | node 16 bytes
 *   number   := ballot | sequence u32
 *   proposal := number | predecessor number | epoch i64 | now in seconds i64
 *             | has intents 1 bit | outcome count 15 bits | outcome*
 *             | mutation length u32 | mutation | [intent count u16 | intent*]
 *   outcome  := statement 16 bytes | applied u8 | rows length u32 | rows
 * </pre>
 *
 * <p>{@link StepCodec} encodes intents.
 */
final class ProposalCodec {
  /** The year 2200. A later ballot is damaged; it would leave no room for the ballots after it. */
  private static final long LATEST_MICROS = 7_258_118_400_000_000L;

  private static final int HAS_INTENTS = 0x8000;

  private ProposalCodec() {}

  static void writeBallot(ByteBuf out, Ballot ballot) {
    out.writeLong(ballot.micros());
    Wire.writeId(out, ballot.node());
  }

  /** Decodes a ballot, and checks its time. */
  static Ballot readBallot(ByteBuf in) {
    long micros = in.readLong();
    if (micros < 0 || micros > LATEST_MICROS) {
      throw new IllegalArgumentException("a ballot at the invalid time " + micros);
    }
    return new Ballot(micros, Wire.readId(in));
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
    List<Intent> intents = proposal.intents();
    out.writeShort(proposal.outcomes().size() | (intents.isEmpty() ? 0 : HAS_INTENTS));
    proposal.outcomes().forEach(outcome -> StepCodec.writeOutcome(out, outcome));
    Wire.writeBytes32(out, proposal.mutation());
    if (!intents.isEmpty()) {
      Wire.writeList(out, intents, StepCodec::writeIntent);
    }
  }

  static Proposal read(ByteBuf in) {
    ProposalNumber number = readNumber(in);
    ProposalNumber predecessor = readNumber(in);
    long epoch = in.readLong();
    long nowSeconds = in.readLong();
    int head = in.readUnsignedShort();
    List<StatementOutcome> outcomes =
        Wire.readList(in, head & ~HAS_INTENTS, StepCodec::readOutcome);
    byte[] mutation = Wire.readBytes32(in);
    List<Intent> intents =
        (head & HAS_INTENTS) == 0 ? List.of() : Wire.readList(in, StepCodec::readIntent);
    if (intents.size() > 1
        && intents.stream().map(each -> each.attempt().id()).distinct().count() < intents.size()) {
      throw new IllegalArgumentException("a proposal with two intents of one attempt");
    }
    return new Proposal(number, predecessor, epoch, nowSeconds, outcomes, mutation, intents);
  }
}
