package io.quorate.coordinator.replica;

import io.netty.buffer.ByteBuf;
import io.quorate.coordinator.internode.ReplicaRefusal;
import io.quorate.coordinator.internode.Verb;
import io.quorate.coordinator.internode.Wire;
import io.quorate.coordinator.replica.ReplicaService.Target;
import io.quorate.coordinator.request.Neighbours;
import io.quorate.coordinator.request.Neighbours.Neighbour;
import io.quorate.environment.Callback;
import io.quorate.protocol.Murmur3;
import io.quorate.sstable.VectorCommand;
import io.quorate.sstable.index.VectorMeasure;
import io.quorate.sstable.index.VectorSpace;
import io.quorate.sstable.index.WantedRows;
import io.quorate.sstable.row.RangePosition;
import io.quorate.sstable.row.TokenRange;
import java.util.List;
import java.util.UUID;

/**
 * The request to a node to search one of its vector indexes. The node must own the wanted tokens.
 * {@link ReadCodec} draws the parts of the encoding.
 *
 * <pre>
 *   request := table 16 | column u32 | dimension u16 | bytes measure | f32 * dimension
 *              | range count u32 | (first token i64 | last token i64)*
 *              | words of the filter u32 | i64* | count u16 | now i64 | updates
 *   answer  := is abandoned u8 | floor f32 | count u16 | (position | score f32)*
 * </pre>
 *
 * @param nowSeconds vectors that expire up to this time have expired
 */
public record VectorRequest(VectorCommand command, long nowSeconds, AwaitedUpdates updates)
    implements ReplicaRequest<Neighbours> {
  @Override
  public Verb verb() {
    return Verb.SEARCH_VECTORS;
  }

  @Override
  public UUID table() {
    return command.tableId();
  }

  @Override
  public List<Target> targets() {
    return Target.of(table(), command.wanted().ranges());
  }

  @Override
  public void serve(
      LocalReplica local, long deadlineNanos, Callback<Neighbours, ReplicaRefusal> answer) {
    local.search(this, deadlineNanos, answer);
  }

  @Override
  public void write(ByteBuf out) {
    VectorSpace space = command.space();
    Wire.writeId(out, command.tableId());
    out.writeInt(space.columnId()).writeShort(space.dimension());
    Wire.writeText(out, space.measure().name());
    for (float value : command.vector()) {
      out.writeFloat(value);
    }
    out.writeInt(command.wanted().ranges().size());
    command.wanted().ranges().forEach(each -> Wire.writeRange(out, each));
    long[] filter = command.wanted().filter();
    out.writeInt(filter == null ? 0 : filter.length);
    for (int i = 0; filter != null && i < filter.length; i++) {
      out.writeLong(filter[i]);
    }
    out.writeShort(command.count()).writeLong(nowSeconds);
    ReadCodec.writeUpdates(out, updates);
  }

  static VectorRequest read(ByteBuf in) {
    UUID table = Wire.readId(in);
    VectorSpace space =
        new VectorSpace(
            in.readInt(), in.readUnsignedShort(), VectorMeasure.valueOf(Wire.readText(in)));
    float[] vector = new float[space.dimension()];
    for (int i = 0; i < vector.length; i++) {
      vector[i] = in.readFloat();
    }
    List<TokenRange> ranges = Wire.readList(in, in.readInt(), Wire::readRange);
    int words = in.readInt();
    if (words < 0 || words > in.readableBytes() / Long.BYTES) {
      throw new IllegalArgumentException("a filter of " + words + " words");
    }
    long[] filter = new long[words];
    for (int i = 0; i < words; i++) {
      filter[i] = in.readLong();
    }
    int count = in.readUnsignedShort();
    if (count > Neighbours.MAX_COUNT || space.columnId() < 0 || space.columnId() >= 1 << 30) {
      throw new IllegalArgumentException("too many rows, or an invalid column");
    }
    WantedRows wanted = new WantedRows(ranges, words == 0 ? null : filter);
    return new VectorRequest(
        new VectorCommand(table, space, vector, wanted, count),
        in.readLong(),
        ReadCodec.readUpdates(in));
  }

  @Override
  public void writeAnswer(ByteBuf out, Neighbours found) {
    out.writeBoolean(found.isAbandoned()).writeFloat(found.floor());
    Wire.writeCount(out, found.rows().size());
    for (Neighbour neighbour : found.rows()) {
      ReadCodec.writePosition(out, neighbour.row());
      out.writeFloat(neighbour.score());
    }
  }

  @Override
  public Neighbours decode(ByteBuf in) {
    boolean isAbandoned = in.readBoolean();
    float floor = in.readFloat();
    return new Neighbours(Wire.readList(in, VectorRequest::readNeighbour), floor, isAbandoned);
  }

  private static Neighbour readNeighbour(ByteBuf in) {
    RangePosition row = ReadCodec.readPosition(in);
    if (row.key().length == 0 || !row.isInsidePartition()) {
      throw new IllegalArgumentException("a neighbour is not a row");
    }
    ReadCodec.checkToken(row.token(), Murmur3.token(row.key()));
    return new Neighbour(row, in.readFloat());
  }
}
