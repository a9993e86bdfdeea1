package io.quorate.paxos;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.quorate.coordinator.internode.Wire;
import io.quorate.coordinator.replica.ReadCodec;
import io.quorate.coordinator.request.StatementOutcome;
import io.quorate.paxos.lock.StepCodec;
import io.quorate.sstable.row.Digest;
import io.quorate.sstable.row.ReadResult;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The answer of a replica to a {@link PaxosRequest}.
 *
 * <pre>
 *   reply    := kind u8 | body
 *   promised := 1 | has open u8 | [proposal] | has committed u8 | [proposal]
 *   rows     := 2 | outcomes | result
 *   accepted := 3 | [wait in microseconds u32]
 *   higher   := 4 | ballot
 *   missing  := 5
 *   differs  := 6
 *   quiet    := 7 | ballot | number | vouches u8
 * </pre>
 */
sealed interface PaxosReply {

  /** Returns the size of the rows in this reply. */
  default long rowBytes() {
    return this instanceof Rows rows ? rows.result().sizeBytes() : 0;
  }

  /**
   * The replica follows the ballot from now on.
   *
   * @param open a proposal that it has accepted, and that was perhaps chosen
   * @param committed the latest proposal that it has applied
   */
  record Promised(@Nullable Proposal open, @Nullable Proposal committed) implements PaxosReply {}

  /**
   * The rows that were asked for.
   *
   * @param outcomes the known outcomes of the statements that were asked for
   */
  record Rows(List<StatementOutcome> outcomes, ReadResult result) implements PaxosReply {

    /** Returns the digest by which a replica compares its rows and outcomes with the proposer's. */
    Digest digest() {
      Digest rows = Digest.of(result);
      if (outcomes.isEmpty()) {
        return rows;
      }
      ByteBuf encoded = Unpooled.buffer();
      Wire.writeList(encoded, outcomes, StepCodec::writeOutcome);
      Digest known = Digest.of(encoded.array(), 0, encoded.writerIndex());
      return new Digest(
          rows.high() + Long.rotateLeft(known.high(), 2),
          rows.low() + Long.rotateLeft(known.low(), 2));
    }
  }

  /**
   * The proposal was accepted or applied, or the rows are equal.
   *
   * @param waitMicros the wait that the replica imposes on the next write of the table; mostly 0
   */
  record Accepted(int waitMicros) implements PaxosReply {
    public Accepted() {
      this(0);
    }
  }

  /** A refusal: the replica follows a later ballot. */
  record Higher(Ballot ballot) implements PaxosReply {}

  /** A refusal: the replica does not have the predecessor. The proposer has to send it first. */
  record Missing() implements PaxosReply {}

  /**
   * A refusal: the replica has other rows than the proposer. The proposer has to read the rows of a
   * majority.
   */
  record Differs() implements PaxosReply {}

  /**
   * The replica has the rows of a {@link PaxosRequest.Peek}, no open proposal and no intent.
   *
   * @param promised the ballot that its register has; {@link Ballot#NONE} without a register
   * @param committed the latest proposal that it has applied
   * @param vouches true if it is the proposer of that ballot, and all its proposals were chosen
   */
  record Quiet(Ballot promised, ProposalNumber committed, boolean vouches) implements PaxosReply {}

  default int sizeBytes() {
    return this instanceof Rows rows ? 64 + rows.result().fragment().length : 64;
  }

  default void write(ByteBuf out) {
    switch (this) {
      case Promised promised -> {
        out.writeByte(1);
        Wire.writeOptional(out, promised.open(), ProposalCodec::write);
        Wire.writeOptional(out, promised.committed(), ProposalCodec::write);
      }
      case Rows rows -> {
        out.writeByte(2);
        Wire.writeList(out, rows.outcomes(), StepCodec::writeOutcome);
        ReadCodec.writeResult(out, rows.result());
      }
      case Accepted accepted -> {
        out.writeByte(3);
        if (accepted.waitMicros() > 0) {
          out.writeInt(accepted.waitMicros());
        }
      }
      case Higher higher -> {
        out.writeByte(4);
        ProposalCodec.writeBallot(out, higher.ballot());
      }
      case Missing missing -> out.writeByte(5);
      case Differs differs -> out.writeByte(6);
      case Quiet quiet -> {
        ProposalCodec.writeBallot(out.writeByte(7), quiet.promised());
        ProposalCodec.writeNumber(out, quiet.committed());
        out.writeBoolean(quiet.vouches());
      }
    }
  }

  static PaxosReply read(ByteBuf in) {
    int kind = in.readByte();
    return switch (kind) {
      case 1 -> new Promised(readOptional(in), readOptional(in));
      case 2 -> new Rows(Wire.readList(in, StepCodec::readOutcome), ReadCodec.readResult(in));
      case 3 -> new Accepted(in.isReadable() ? in.readInt() : 0);
      case 4 -> new Higher(ProposalCodec.readBallot(in));
      case 5 -> new Missing();
      case 6 -> new Differs();
      case 7 ->
          new Quiet(ProposalCodec.readBallot(in), ProposalCodec.readNumber(in), in.readBoolean());
      default -> throw new IllegalArgumentException("unknown kind of reply " + kind);
    };
  }

  private static @Nullable Proposal readOptional(ByteBuf in) {
    return in.readBoolean() ? ProposalCodec.read(in) : null;
  }
}
