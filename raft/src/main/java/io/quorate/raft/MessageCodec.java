package io.quorate.raft;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.quorate.environment.Crc32c;
import io.quorate.raft.Message.AppendAccepted;
import io.quorate.raft.Message.AppendRejected;
import io.quorate.raft.Message.AppendRequest;
import io.quorate.raft.Message.CatchUpRequest;
import io.quorate.raft.Message.CommittedChunk;
import io.quorate.raft.Message.CommittedEntries;
import io.quorate.raft.Message.Forward;
import io.quorate.raft.Message.Heartbeat;
import io.quorate.raft.Message.HeartbeatReply;
import io.quorate.raft.Message.PreVoteReply;
import io.quorate.raft.Message.PreVoteRequest;
import io.quorate.raft.Message.ReadIndexReply;
import io.quorate.raft.Message.ReadIndexRequest;
import io.quorate.raft.Message.SnapshotChunk;
import io.quorate.raft.Message.SnapshotChunkReply;
import io.quorate.raft.Message.StateReport;
import io.quorate.raft.Message.Subscribe;
import io.quorate.raft.Message.Superseded;
import io.quorate.raft.Message.TimeoutNow;
import io.quorate.raft.Message.VoteReply;
import io.quorate.raft.Message.VoteRequest;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * The encoding of messages. Numbers are big-endian.
 *
 * <pre>
 * message   u8 version = 3 | ring | u8 kind | fields in the record's order | u32 crc32c of all before it
 * ring      u64 number | u64 nonce
 * field     long and index: u64 | int: u32 | boolean: u8, 0 or 1
 *           bytes: u32 length | bytes
 *           peer: its name as bytes, in UTF-8
 *           state hash: u32 format | u64 value
 *           entries: u32 count | each: u8 kind | u64 term | u64 index | u32 length | command
 *           configuration: as bytes, drawn at Configuration
 * </pre>
 */
final class MessageCodec {
  private static final int VERSION = 3;
  private static final int MIN_MESSAGE_BYTES = 6;
  private static final int MIN_ENTRY_BYTES = 21;

  /** The largest valid term or index. */
  private static final long MAX_NUMBER = 1L << 60;

  private MessageCodec() {}

  /** A message and the ring of its sender. */
  record Received(long ringNumber, long ringNonce, Message message) {
    boolean isOf(Ring ring) {
      return ring.isSame(ringNumber, ringNonce);
    }
  }

  static byte[] encode(Ring ring, Message message) {
    ByteBuf out = Unpooled.buffer(64);
    out.writeByte(VERSION).writeLong(ring.number()).writeLong(ring.nonce());
    switch (message) {
      case PreVoteRequest m -> kind(out, 1, m.term(), m.lastIndex(), m.lastTerm());
      case PreVoteReply m -> kind(out, 2, m.term()).writeBoolean(m.granted());
      case VoteRequest m ->
          kind(out, 3, m.term(), m.lastIndex(), m.lastTerm()).writeBoolean(m.transfer());
      case VoteReply m -> kind(out, 4, m.term()).writeBoolean(m.granted());
      case AppendRequest m -> writeAppend(out, 5, m);
      case AppendAccepted m -> kind(out, 6, m.term(), m.matchIndex());
      case AppendRejected m -> kind(out, 7, m.term(), m.prevIndex(), m.hintIndex(), m.hintTerm());
      case Heartbeat m ->
          kind(out, 8, m.term(), m.commit(), m.readSequence()).writeBoolean(m.isPaced());
      case HeartbeatReply m -> kind(out, 9, m.term(), m.readSequence());
      case SnapshotChunk m -> writeChunk(out, 10, m);
      case SnapshotChunkReply m ->
          kind(out, 11, m.term(), m.snapshotIndex()).writeInt(m.nextOffset());
      case TimeoutNow m -> kind(out, 12, m.term());
      case ReadIndexRequest m -> kind(out, 13, m.term(), m.context());
      case ReadIndexReply m -> kind(out, 14, m.term(), m.context(), m.index());
      case Subscribe m -> {
        kind(out, 15, m.term());
        writeBytes(out, m.subscriber().name().getBytes(StandardCharsets.UTF_8));
        out.writeLong(m.lastIndex());
      }
      case Forward m -> writeBytes(kind(out, 16), m.proposal());
      case StateReport m ->
          kind(out, 17, m.index())
              .writeInt(m.hash().format())
              .writeLong(m.hash().value())
              .writeBoolean(m.isVerdict());
      case Superseded m -> m.next().write(kind(out, 18));
      case CatchUpRequest m -> kind(out, 19, m.term(), m.commit()).writeInt(m.snapshotOffset());
      case CommittedEntries m -> writeAppend(out, 20, m.append());
      case CommittedChunk m -> writeChunk(out, 21, m.chunk());
    }
    out.writeInt(Crc32c.of(out.array(), out.arrayOffset(), out.writerIndex()));
    return ByteBufUtil.getBytes(out);
  }

  static Received decode(byte[] bytes) throws MalformedRaftMessage {
    if (bytes.length < MIN_MESSAGE_BYTES) {
      throw new MalformedRaftMessage("a raft message of " + bytes.length + " bytes is too short");
    }
    ByteBuf in = Unpooled.wrappedBuffer(bytes);
    int bodyBytes = bytes.length - 4;
    if (in.getInt(bodyBytes) != Crc32c.of(bytes, 0, bodyBytes)) {
      throw new MalformedRaftMessage("the checksum of a raft message does not match");
    }
    in.writerIndex(bodyBytes);
    int version = in.readUnsignedByte();
    if (version != VERSION) {
      throw new MalformedRaftMessage("raft message version " + version + " is unknown");
    }
    if (in.readableBytes() <= 2 * Long.BYTES) {
      throw new MalformedRaftMessage("a raft message is truncated within its ring");
    }
    long ringNumber = in.readLong();
    long ringNonce = in.readLong();
    int kind = in.readUnsignedByte();
    try {
      Message message = read(kind, in);
      if (in.isReadable()) {
        throw new MalformedRaftMessage(
            "raft message kind " + kind + " has " + in.readableBytes() + " trailing bytes");
      }
      checkNumbers(message);
      return new Received(ringNumber, ringNonce, message);
    } catch (RuntimeException e) {
      // An exception from the constructor of a decoded value means that the message is invalid.
      throw new MalformedRaftMessage("raft message kind " + kind + ": " + e.getMessage());
    }
  }

  /** Checks that terms and indexes are in the range in which the core can calculate. */
  private static void checkNumbers(Message message) throws MalformedRaftMessage {
    if (message instanceof Message.ToCore toCore) {
      checkNumber(toCore.term());
    }
    switch (message) {
      case PreVoteRequest m -> checkNumber(m.lastIndex());
      case VoteRequest m -> checkNumber(m.lastIndex());
      case AppendRequest m -> {
        checkNumber(m.prevIndex());
        checkNumber(m.commit());
        checkEntries(m);
      }
      case AppendAccepted m -> checkNumber(m.matchIndex());
      case AppendRejected m -> {
        checkNumber(m.prevIndex());
        checkNumber(m.hintIndex());
      }
      case Heartbeat m -> checkNumber(m.commit());
      case SnapshotChunk m -> checkNumber(m.snapshotIndex());
      case ReadIndexReply m -> checkNumber(m.index());
      case Subscribe m -> checkNumber(m.lastIndex());
      case StateReport m -> checkNumber(m.index());
      case CatchUpRequest m -> {
        checkNumber(m.commit());
        checkNumber(m.snapshotOffset());
      }
      case CommittedEntries m -> checkNumbers(m.append());
      case CommittedChunk m -> checkNumbers(m.chunk());
      case PreVoteReply _,
          VoteReply _,
          HeartbeatReply _,
          SnapshotChunkReply _,
          TimeoutNow _,
          ReadIndexRequest _,
          Forward _,
          Superseded _ -> {}
    }
  }

  private static void checkNumber(long number) throws MalformedRaftMessage {
    if (number < 0 || number > MAX_NUMBER) {
      throw new MalformedRaftMessage(number + " is not a valid term or index");
    }
  }

  /** Checks that the entries are consecutive, and that none has a later term than the leader. */
  private static void checkEntries(AppendRequest append) throws MalformedRaftMessage {
    long index = append.prevIndex();
    long term = append.prevTerm();
    for (Entry entry : append.entries()) {
      index++;
      if (entry.index() != index || entry.term() < term || entry.term() > append.term()) {
        throw new MalformedRaftMessage("entry " + entry + " is not valid at index " + index);
      }
      term = entry.term();
    }
  }

  private static Message read(int kind, ByteBuf in) throws MalformedRaftMessage {
    return switch (kind) {
      case 1 -> new PreVoteRequest(in.readLong(), in.readLong(), in.readLong());
      case 2 -> new PreVoteReply(in.readLong(), in.readBoolean());
      case 3 -> new VoteRequest(in.readLong(), in.readLong(), in.readLong(), in.readBoolean());
      case 4 -> new VoteReply(in.readLong(), in.readBoolean());
      case 5 -> readAppend(in);
      case 6 -> new AppendAccepted(in.readLong(), in.readLong());
      case 7 -> new AppendRejected(in.readLong(), in.readLong(), in.readLong(), in.readLong());
      case 8 -> new Heartbeat(in.readLong(), in.readLong(), in.readLong(), in.readBoolean());
      case 9 -> new HeartbeatReply(in.readLong(), in.readLong());
      case 10 -> readChunk(in);
      case 11 -> new SnapshotChunkReply(in.readLong(), in.readLong(), in.readInt());
      case 12 -> new TimeoutNow(in.readLong());
      case 13 -> new ReadIndexRequest(in.readLong(), in.readLong());
      case 14 -> new ReadIndexReply(in.readLong(), in.readLong(), in.readLong());
      case 15 ->
          new Subscribe(
              in.readLong(),
              new PeerId(new String(readBytes(in), StandardCharsets.UTF_8)),
              in.readLong());
      case 16 -> new Forward(readBytes(in));
      case 17 ->
          new StateReport(
              in.readLong(), new StateHash(in.readInt(), in.readLong()), in.readBoolean());
      case 18 -> {
        ByteBuffer rest = in.nioBuffer();
        Ring next = Ring.read(rest);
        in.skipBytes(rest.position());
        yield new Superseded(next);
      }
      case 19 -> new CatchUpRequest(in.readLong(), in.readLong(), in.readInt());
      case 20 -> new CommittedEntries(readAppend(in));
      case 21 -> new CommittedChunk(readChunk(in));
      default -> throw new MalformedRaftMessage("raft message kind " + kind + " is unknown");
    };
  }

  private static void writeAppend(ByteBuf out, int kind, AppendRequest m) {
    kind(out, kind, m.term(), m.prevIndex(), m.prevTerm(), m.commit());
    out.writeInt(m.entries().size());
    for (Entry entry : m.entries()) {
      out.writeByte(entry.kind().code()).writeLong(entry.term()).writeLong(entry.index());
      writeBytes(out, entry.command());
    }
  }

  private static AppendRequest readAppend(ByteBuf in) throws MalformedRaftMessage {
    return new AppendRequest(
        in.readLong(), in.readLong(), in.readLong(), in.readLong(), readEntries(in));
  }

  private static void writeChunk(ByteBuf out, int kind, SnapshotChunk m) {
    kind(out, kind, m.term(), m.snapshotIndex(), m.snapshotTerm());
    writeBytes(out, m.configuration().encode());
    out.writeInt(m.offset()).writeInt(m.totalBytes());
    writeBytes(out, m.bytes());
  }

  private static SnapshotChunk readChunk(ByteBuf in) throws MalformedRaftMessage {
    return new SnapshotChunk(
        in.readLong(),
        in.readLong(),
        in.readLong(),
        Configuration.decode(readBytes(in)),
        in.readInt(),
        in.readInt(),
        readBytes(in));
  }

  private static ByteBuf kind(ByteBuf out, int kind, long... fields) {
    out.writeByte(kind);
    for (long field : fields) {
      out.writeLong(field);
    }
    return out;
  }

  private static void writeBytes(ByteBuf out, byte[] bytes) {
    out.writeInt(bytes.length).writeBytes(bytes);
  }

  private static byte[] readBytes(ByteBuf in) throws MalformedRaftMessage {
    int length = in.readInt();
    if (length < 0 || length > in.readableBytes()) {
      throw new MalformedRaftMessage(
          length + " bytes are expected and " + in.readableBytes() + " are left");
    }
    byte[] bytes = new byte[length];
    in.readBytes(bytes);
    return bytes;
  }

  private static List<Entry> readEntries(ByteBuf in) throws MalformedRaftMessage {
    int count = in.readInt();
    if (count < 0 || count > in.readableBytes() / MIN_ENTRY_BYTES) {
      throw new MalformedRaftMessage(
          count + " entries do not fit into " + in.readableBytes() + " bytes");
    }
    List<Entry> entries = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      Entry.Kind kind = Entry.Kind.of(in.readUnsignedByte());
      entries.add(new Entry(in.readLong(), in.readLong(), kind, readBytes(in)));
    }
    return entries;
  }
}
