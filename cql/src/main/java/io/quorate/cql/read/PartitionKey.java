package io.quorate.cql.read;

import io.quorate.cql.request.ExecutionContext;
import io.quorate.cql.request.PartitionKeyFormat;
import io.quorate.cql.request.ValueSlot;
import io.quorate.metadata.schema.ColumnMetadata;
import io.quorate.protocol.types.ByteComparable;
import io.quorate.protocol.types.ByteSink;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** The key of a partition and its token. */
@SuppressWarnings("ArrayRecordComponent") // compared by its own comparator
record PartitionKey(long token, byte[] key) {

  /** A key with bytes that sort in the order of its values. */
  private record Sortable(byte[] order, byte[] key) {}

  /** The partitions that a SELECT by key reads: without duplicates, sorted by their values. */
  static List<PartitionKey> all(SelectPlan plan, ExecutionContext context) {
    List<ColumnMetadata> columns = plan.table().partitionKey();
    List<byte[]> encoded = plan.restrictions().keys(columns.size(), context);
    if (plan.table().isView()) {
      // In a view, 2.5 and 2.50 can name the same partition.
      encoded = encoded.stream().map(plan.table().keys()::partitionKey).toList();
    }
    if (encoded.size() == 1) {
      return List.of(of(encoded.getFirst(), context));
    }
    Set<Sortable> sorted =
        new TreeSet<>(
            Comparator.comparing(Sortable::order, Arrays::compareUnsigned)
                .thenComparing(Sortable::key, Arrays::compareUnsigned));
    for (byte[] key : encoded) {
      sorted.add(new Sortable(order(columns, key), key));
    }
    return sorted.stream().map(each -> of(each.key, context)).toList();
  }

  private static byte[] order(List<ColumnMetadata> columns, byte[] key) {
    ByteSink order = new ByteSink();
    ValueSlot value = new ValueSlot();
    for (ColumnMetadata column : columns) {
      PartitionKeyFormat.component(key, column.position(), columns.size(), value);
      order.writeByte(value.length == 0 ? 0 : 1);
      if (value.length > 0) {
        ByteComparable.encode(column.type(), value.bytes, value.offset, value.length, order);
      }
    }
    return order.toByteArray();
  }

  private static PartitionKey of(byte[] key, ExecutionContext context) {
    return new PartitionKey(context.coordinator().token(key), key);
  }
}
