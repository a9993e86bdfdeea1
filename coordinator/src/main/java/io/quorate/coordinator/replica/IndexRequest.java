package io.quorate.coordinator.replica;

import io.netty.buffer.ByteBuf;
import io.quorate.protocol.Murmur3;
import io.quorate.sstable.IndexCommand;
import io.quorate.sstable.index.Candidates;
import io.quorate.sstable.index.TermRange;
import io.quorate.sstable.row.RangePosition;
import io.quorate.sstable.row.TokenRange;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/**
 * The request to a node to search one of its secondary indexes. {@link ReadCodec} draws the parts
 * of the encoding.
 *
 * <pre>
 *   request := table 16 | bytes signature | bytes start | bytes end | bytes infix | is one term u8
 *              | position | last token i64 | limit u32 | updates
 *              | range count u16 | (first token i64 | last token i64)*
 *   answer  := is truncated u8 | [position reached] | count u16 | position*
 * </pre>
 *
 * @param owned the tokens for which the answer counts. The node must own them
 */
public record IndexRequest(IndexCommand command, List<TokenRange> owned, AwaitedUpdates updates) {

  public void write(ByteBuf out) {
    ReadCodec.writeUuid(out, command.tableId());
    ReadCodec.writeBytes(out, command.signature().getBytes(StandardCharsets.UTF_8));
    TermRange terms = command.terms();
    ReadCodec.writeBytes(out, terms.start());
    ReadCodec.writeBytes(out, terms.end());
    ReadCodec.writeBytes(out, terms.infix());
    out.writeBoolean(terms.isOneTerm());
    ReadCodec.writePosition(out, command.from());
    out.writeLong(command.lastToken());
    out.writeInt(command.limit());
    ReadCodec.writeUpdates(out, updates);
    out.writeShort(owned.size());
    owned.forEach(range -> out.writeLong(range.first()).writeLong(range.last()));
  }

  static IndexRequest read(ByteBuf in) {
    UUID table = ReadCodec.readUuid(in);
    String signature = new String(ReadCodec.readBytes(in), StandardCharsets.UTF_8);
    TermRange terms =
        new TermRange(
            ReadCodec.readBytes(in),
            ReadCodec.readBytes(in),
            ReadCodec.readBytes(in),
            in.readBoolean());
    IndexCommand command =
        new IndexCommand(
            table, signature, terms, ReadCodec.readPosition(in), in.readLong(), in.readInt());
    AwaitedUpdates updates = ReadCodec.readUpdates(in);
    List<TokenRange> owned = new ArrayList<>();
    for (int left = in.readUnsignedShort(); left > 0; left--) {
      owned.add(new TokenRange(in.readLong(), in.readLong()));
    }
    if (command.from().token() > command.lastToken()) {
      throw new IllegalArgumentException("a search ends before it starts");
    }
    return new IndexRequest(command, owned, updates);
  }

  static void writeCandidates(ByteBuf out, Candidates candidates) {
    out.writeBoolean(candidates.reached() != null);
    if (candidates.reached() != null) {
      ReadCodec.writePosition(out, candidates.reached());
    }
    out.writeShort(candidates.positions().size());
    candidates.positions().forEach(position -> ReadCodec.writePosition(out, position));
  }

  public static Candidates readCandidates(ByteBuf in) {
    RangePosition reached = in.readBoolean() ? ReadCodec.readPosition(in) : null;
    List<RangePosition> positions = new ArrayList<>();
    for (int left = in.readUnsignedShort(); left > 0; left--) {
      RangePosition position = ReadCodec.readPosition(in);
      if (position.key().length == 0 || position.afterRow().length == 0) {
        throw new IllegalArgumentException("a candidate is neither a row nor a partition");
      }
      ReadCodec.checkToken(position.token(), Murmur3.token(position.key()));
      positions.add(position);
    }
    return new Candidates(positions, reached);
  }
}
