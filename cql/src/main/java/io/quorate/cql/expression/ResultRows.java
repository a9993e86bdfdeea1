package io.quorate.cql.expression;

import io.quorate.protocol.ColumnSpec;
import io.quorate.protocol.Response;
import io.quorate.protocol.ResultMetadata;
import io.quorate.protocol.types.ByteSink;
import io.quorate.protocol.types.JavaValues;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Collects the rows of a result in their encoded form. Owned by its execution. */
public class ResultRows {
  /** The largest size that is allocated for expected rows. */
  private static final int MAX_RESERVED_BYTES = 256 << 10;

  private final ByteSink rows = new ByteSink(0);
  private int count;

  /** The large values, each after the part of {@link #rows} that comes before it. */
  private List<ByteBuffer> parts = List.of();

  /** The number of bytes at the start of {@link #rows} that {@link #parts} has already. */
  private int bytesInParts;

  private int largeValueBytes;

  /** The answer with the given rows. They have a Java value for each column; more are ignored. */
  public static Response.Rows of(
      ResultMetadata metadata, Stream<? extends List<?>> values, byte @Nullable [] pagingState) {
    List<ColumnSpec> columns = metadata.columns();
    ResultRows rows = new ResultRows();
    values.forEach(row -> {
      for (int i = 0; i < columns.size(); i++) {
        rows.rows.writeValue(JavaValues.encode(columns.get(i).type(), row.get(i)));
      }
      rows.count++;
    });
    return rows.toResponse(metadata, true, false, pagingState);
  }

  /** The answer with one row of Java values. */
  public static Response.Rows ofOne(List<ColumnSpec> columns, List<?> values) {
    return of(new ResultMetadata(columns), Stream.of(values), null);
  }

  /** Allocates space for expected rows, to avoid growing the array row by row. */
  public final void expect(int bytes) {
    rows.reserve(Math.min(bytes, MAX_RESERVED_BYTES));
  }

  public final int count() {
    return count;
  }

  public final int sizeBytes() {
    return rows.length() + largeValueBytes;
  }

  public final void add(List<ColumnValue> columns, RowBuffer row) {
    for (int i = 0; i < columns.size(); i++) {
      ByteBuffer large =
          columns.get(i) instanceof ColumnValue.Plain plain ? row.largeValue(plain.slot()) : null;
      if (large == null) {
        columns.get(i).write(row, rows);
      } else {
        addLarge(large);
      }
      account();
    }
    count++;
  }

  private void addLarge(ByteBuffer value) {
    rows.writeInt(value.remaining());
    parts = parts.isEmpty() ? new ArrayList<>() : parts;
    parts.add(lastPart());
    parts.add(value);
    bytesInParts = rows.length();
    largeValueBytes += value.remaining();
  }

  private ByteBuffer lastPart() {
    return ByteBuffer.wrap(rows.array(), bytesInParts, rows.length() - bytesInParts);
  }

  /**
   * Lets a subclass count the memory of the rows. Called after each value, because one row can
   * repeat a large column thousands of times.
   */
  protected void account() {}

  public final void add(List<byte @Nullable []> values) {
    for (byte[] value : values) {
      rows.writeValue(value);
    }
    count++;
  }

  /** Appends the encoded rows. */
  public final void writeTo(ByteSink out) {
    for (ByteBuffer part : parts) {
      out.write(part.array(), part.arrayOffset() + part.position(), part.remaining());
    }
    out.write(rows.array(), bytesInParts, rows.length() - bytesInParts);
  }

  /** Returns the response, which takes over the collected bytes. */
  public final Response.Rows toResponse(
      ResultMetadata metadata,
      boolean sendMetadata,
      boolean metadataChanged,
      byte @Nullable [] pagingState) {
    List<ByteBuffer> all =
        parts.isEmpty()
            ? List.of(lastPart())
            : Stream.concat(parts.stream(), Stream.of(lastPart())).toList();
    return new Response.Rows(
        metadata, sendMetadata, metadataChanged, pagingState, count, all, sizeBytes());
  }
}
