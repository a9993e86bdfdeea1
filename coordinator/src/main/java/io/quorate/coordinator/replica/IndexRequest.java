package io.quorate.coordinator.replica;

import io.netty.buffer.ByteBuf;
import io.quorate.coordinator.internode.ReplicaRefusal;
import io.quorate.coordinator.internode.Verb;
import io.quorate.coordinator.internode.Wire;
import io.quorate.coordinator.replica.ReplicaService.Target;
import io.quorate.environment.Callback;
import io.quorate.protocol.Murmur3;
import io.quorate.sstable.IndexCommand;
import io.quorate.sstable.index.Candidates;
import io.quorate.sstable.index.TermRange;
import io.quorate.sstable.row.RangePosition;
import io.quorate.sstable.row.TokenRange;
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
public record IndexRequest(IndexCommand command, List<TokenRange> owned, AwaitedUpdates updates)
    implements ReplicaRequest<Candidates> {
  @Override
  public Verb verb() {
    return Verb.SEARCH_INDEX;
  }

  @Override
  public UUID table() {
    return command.tableId();
  }

  @Override
  public List<Target> targets() {
    return Target.of(table(), owned);
  }

  @Override
  public void serve(
      LocalReplica local, long deadlineNanos, Callback<Candidates, ReplicaRefusal> answer) {
    local.search(this, answer);
  }

  @Override
  public void write(ByteBuf out) {
    Wire.writeId(out, command.tableId());
    Wire.writeText(out, command.signature());
    TermRange terms = command.terms();
    Wire.writeBytes16(out, terms.start());
    Wire.writeBytes16(out, terms.end());
    Wire.writeBytes16(out, terms.infix());
    out.writeBoolean(terms.isOneTerm());
    ReadCodec.writePosition(out, command.from());
    out.writeLong(command.lastToken());
    out.writeInt(command.limit());
    ReadCodec.writeUpdates(out, updates);
    Wire.writeList(out, owned, Wire::writeRange);
  }

  static IndexRequest read(ByteBuf in) {
    UUID table = Wire.readId(in);
    String signature = Wire.readText(in);
    TermRange terms =
        new TermRange(
            Wire.readBytes16(in), Wire.readBytes16(in), Wire.readBytes16(in), in.readBoolean());
    IndexCommand command =
        new IndexCommand(
            table, signature, terms, ReadCodec.readPosition(in), in.readLong(), in.readInt());
    AwaitedUpdates updates = ReadCodec.readUpdates(in);
    List<TokenRange> owned = Wire.readList(in, Wire::readRange);
    if (command.from().token() > command.lastToken()) {
      throw new IllegalArgumentException("a search ends before it starts");
    }
    return new IndexRequest(command, owned, updates);
  }

  @Override
  public void writeAnswer(ByteBuf out, Candidates candidates) {
    Wire.writeOptional(out, candidates.reached(), ReadCodec::writePosition);
    Wire.writeList(out, candidates.positions(), ReadCodec::writePosition);
  }

  @Override
  public Candidates decode(ByteBuf in) {
    RangePosition reached = in.readBoolean() ? ReadCodec.readPosition(in) : null;
    return new Candidates(Wire.readList(in, IndexRequest::readCandidate), reached);
  }

  private static RangePosition readCandidate(ByteBuf in) {
    RangePosition position = ReadCodec.readPosition(in);
    if (position.key().length == 0 || position.afterRow().length == 0) {
      throw new IllegalArgumentException("a candidate is neither a row nor a partition");
    }
    ReadCodec.checkToken(position.token(), Murmur3.token(position.key()));
    return position;
  }
}
