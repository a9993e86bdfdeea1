package io.quorate.paxos.lock;

import io.netty.buffer.ByteBuf;
import io.quorate.coordinator.internode.Wire;
import io.quorate.coordinator.replica.ReadCodec;
import io.quorate.coordinator.request.StatementOutcome;
import io.quorate.coordinator.request.Transaction;
import io.quorate.paxos.lock.StepReply.State;
import io.quorate.sstable.row.FragmentValidator;
import io.quorate.sstable.row.Slice;
import java.util.List;
import java.util.UUID;

/**
 * The encoding of steps and their replies, and of intents in messages and on disk.
 *
 * <pre>
 *   step    := 1 | attempt id | number u32 | request id | limits | claim | may wait u8
 *                | reads majority u8                                    lock
 *            | 2 | intent | ticket i64 | now in seconds i64             stage
 *            | 3 | attempt | ticket i64 | now in seconds i64            validate
 *            | 4 | attempt id                                           query
 *            | 5 | attempt id | commits u8                              resolve
 *            | 6 | attempt id                                           clear
 *            | 7 | attempt id                                           renew
 *            | 8 | attempt id | number u32                              release
 *   reply   := 1 | ticket i64 | now in seconds i64 | bytes fragment     locked
 *            | 2 | outcome                                              known
 *            | 3 | state u8 | count u16 | host id*                      vote
 *            | 4 | host id                                              redirect
 *   intent  := attempt | timestamp i64 | is committed u8 | claim | bytes mutation
 *            | has outcome u8 | [outcome]
 *   attempt := id | epoch i64 | count u16 | (table id | key length u16 | key)*
 *   claim   := slices | slices                                          all rows, written rows
 *   slices  := count u32 | (bytes start | bytes end)*
 *   outcome := request id | applied u8 | bytes result
 *   bytes   := length u32 | content                                     an id has 16 bytes
 * </pre>
 */
public final class StepCodec {
  /** The code of a state is its index. */
  private static final List<State> STATES =
      List.of(
          State.STAGED,
          State.COMMITTED,
          State.ABSENT,
          State.VALID,
          State.BUSY,
          State.TOO_LARGE,
          State.NO_MEMORY,
          State.WAITING,
          State.UNKNOWN,
          State.REFUSED,
          State.CROWDED);

  private StepCodec() {}

  public static void write(ByteBuf out, Step step) {
    switch (step) {
      case Step.Lock lock -> {
        begin(out, 1, step).writeInt(lock.number());
        Wire.writeId(out, lock.request());
        ReadCodec.writeLimits(out, lock.rows());
        writeClaim(out, lock.claim());
        out.writeBoolean(lock.mayWait()).writeBoolean(lock.readsMajority());
      }
      case Step.Stage stage -> {
        writeIntent(out.writeByte(2), stage.intent());
        out.writeLong(stage.ticket()).writeLong(stage.nowSeconds());
      }
      case Step.Validate validate -> {
        writeAttempt(out.writeByte(3), validate.attempt());
        out.writeLong(validate.ticket()).writeLong(validate.nowSeconds());
      }
      case Step.Query query -> begin(out, 4, step);
      case Step.Resolve resolve -> begin(out, 5, step).writeBoolean(resolve.commits());
      case Step.Clear clear -> begin(out, 6, step);
      case Step.Renew renew -> begin(out, 7, step);
      case Step.Release release -> begin(out, 8, step).writeInt(release.number());
    }
  }

  private static ByteBuf begin(ByteBuf out, int kind, Step step) {
    Wire.writeId(out.writeByte(kind), step.attemptId());
    return out;
  }

  public static Step readStep(ByteBuf in) {
    int kind = in.readByte();
    return switch (kind) {
      case 1 -> readLock(in);
      case 2 -> readStage(in);
      case 3 -> new Step.Validate(readAttempt(in), in.readLong(), in.readLong());
      case 4 -> new Step.Query(Wire.readId(in));
      case 5 -> new Step.Resolve(Wire.readId(in), in.readBoolean());
      case 6 -> new Step.Clear(Wire.readId(in));
      case 7 -> new Step.Renew(Wire.readId(in));
      case 8 -> new Step.Release(Wire.readId(in), in.readInt());
      default -> throw new IllegalArgumentException("unknown kind of step " + kind);
    };
  }

  private static Step.Stage readStage(ByteBuf in) {
    Intent intent = readIntent(in);
    if (intent.isCommitted()) {
      throw new IllegalArgumentException("a commit record cannot be staged");
    }
    return new Step.Stage(intent, in.readLong(), in.readLong());
  }

  private static Step.Lock readLock(ByteBuf in) {
    return new Step.Lock(
        Wire.readId(in),
        in.readInt(),
        Wire.readId(in),
        ReadCodec.readLimits(in),
        readClaim(in),
        in.readBoolean(),
        in.readBoolean());
  }

  public static void write(ByteBuf out, StepReply reply) {
    switch (reply) {
      case StepReply.Locked locked -> {
        out.writeByte(1).writeLong(locked.ticket()).writeLong(locked.nowSeconds());
        Wire.writeBytes32(out, locked.fragment());
      }
      case StepReply.Known known -> writeOutcome(out.writeByte(2), known.outcome());
      case StepReply.Redirect redirect -> Wire.writeId(out.writeByte(4), redirect.proposer());
      case StepReply.Vote vote -> {
        out.writeByte(3).writeByte(STATES.indexOf(vote.state()));
        Wire.writeList(out, vote.confirmedBy(), Wire::writeId);
      }
    }
  }

  public static StepReply readReply(ByteBuf in) {
    int kind = in.readByte();
    return switch (kind) {
      case 1 -> new StepReply.Locked(in.readLong(), in.readLong(), readFragment(in));
      case 2 -> new StepReply.Known(readOutcome(in));
      case 3 ->
          new StepReply.Vote(STATES.get(in.readUnsignedByte()), Wire.readList(in, Wire::readId));
      case 4 -> new StepReply.Redirect(Wire.readId(in));
      default -> throw new IllegalArgumentException("unknown kind of reply " + kind);
    };
  }

  private static byte[] readFragment(ByteBuf in) {
    byte[] fragment = Wire.readBytes32(in);
    FragmentValidator.validate(fragment, 0, fragment.length);
    return fragment;
  }

  public static void writeIntent(ByteBuf out, Intent intent) {
    writeAttempt(out, intent.attempt());
    out.writeLong(intent.timestampMicros()).writeBoolean(intent.isCommitted());
    writeClaim(out, intent.claim());
    Wire.writeBytes32(out, intent.mutation());
    Wire.writeOptional(out, intent.outcome(), StepCodec::writeOutcome);
  }

  public static Intent readIntent(ByteBuf in) {
    return new Intent(
        readAttempt(in),
        in.readLong(),
        in.readBoolean(),
        readClaim(in),
        Wire.readBytes32(in),
        in.readBoolean() ? readOutcome(in) : null);
  }

  private static void writeAttempt(ByteBuf out, Attempt attempt) {
    Wire.writeId(out, attempt.id());
    out.writeLong(attempt.epoch()).writeShort(attempt.participants().size());
    for (Participant each : attempt.participants()) {
      Wire.writeId(out, each.table());
      Wire.writeBytes16(out, each.key());
    }
  }

  private static Attempt readAttempt(ByteBuf in) {
    UUID id = Wire.readId(in);
    long epoch = in.readLong();
    int count = in.readUnsignedShort();
    if (count == 0 || count > Transaction.MAX_PARTITIONS) {
      throw new IllegalArgumentException("a transaction with " + count + " partitions");
    }
    return new Attempt(
        id,
        epoch,
        Wire.readList(in, count, _ -> Participant.of(Wire.readId(in), Wire.readKey(in))));
  }

  private static void writeClaim(ByteBuf out, Claim claim) {
    for (List<Slice> slices : List.of(claim.rows(), claim.written())) {
      out.writeInt(slices.size());
      slices.forEach(slice -> ReadCodec.writeSlice(out, slice));
    }
  }

  private static Claim readClaim(ByteBuf in) {
    return new Claim(
        Wire.readList(in, in.readInt(), ReadCodec::readSlice),
        Wire.readList(in, in.readInt(), ReadCodec::readSlice));
  }

  public static void writeOutcome(ByteBuf out, StatementOutcome outcome) {
    Wire.writeId(out, outcome.statement());
    Wire.writeBytes32(out.writeBoolean(outcome.applied()), outcome.rows());
  }

  public static StatementOutcome readOutcome(ByteBuf in) {
    return new StatementOutcome(Wire.readId(in), in.readBoolean(), Wire.readBytes32(in));
  }
}
