package io.quorate.metadata.schema;

import io.quorate.protocol.types.CqlType;
import io.quorate.protocol.types.CqlType.UserType;
import io.quorate.protocol.types.TypeSize;
import java.util.Collection;
import java.util.Map;
import java.util.function.ToLongFunction;

/**
 * Estimates the heap that a node needs for parts of the schema, in bytes. The metadata ring decides
 * by these numbers, so another formula needs a new feature. Stateless.
 */
public final class SchemaSize {
  private static final int TABLE_BYTES = 4 << 10;

  /** A small object, or an entry of a map. */
  private static final int OBJECT_BYTES = 64;

  /** A text is also in the Raft log, in the last snapshot, and in the next one. */
  private static final int COPIES = 4;

  private SchemaSize() {}

  public static long of(KeyspaceMetadata keyspace) {
    return TABLE_BYTES
        + of(keyspace.replication().asMap())
        + sum(keyspace.tables().values(), TableMetadata::sizeBytes)
        + sum(keyspace.types().values(), SchemaSize::of)
        + sum(
            keyspace.annotations().texts().entrySet(),
            each -> of(each.getKey().object()) + of(each.getKey().part()) + of(each.getValue()));
  }

  /** Returns the growth of a keyspace by a changed type. Each use of the type has its own copy. */
  public static long growth(KeyspaceMetadata keyspace, UserType before, UserType after) {
    long uses = sum(keyspace.types().values(), type -> TypeSize.uses(type, before));
    for (TableMetadata table : keyspace.tables().values()) {
      uses += sum(table.columns(), column -> TypeSize.uses(column.type(), before));
    }
    return uses * (of(after) - of(before));
  }

  /** A dropped column counts no more than it did before, so a drop never adds to the size. */
  static long ofTable(TableMetadata table) {
    return ofTableOrView(table)
        + sum(table.dropped(), dropped -> of(dropped.column()))
        + sum(table.indexes(), index -> TABLE_BYTES + of(index.className()) + of(index.options()))
        + sum(table.views(), SchemaSize::ofTableOrView)
        + sum(table.viewDefinitions(), view -> sum(view.where(), SchemaSize::of));
  }

  private static long ofTableOrView(TableMetadata table) {
    TableOptions options = table.options();
    return TABLE_BYTES
        + (long) Integer.BYTES * table.nextColumnId()
        + sum(table.columns(), SchemaSize::of)
        + of(options.comment())
        + of(options.speculativeRetry())
        + of(options.additionalWritePolicy())
        + of(options.compaction())
        + of(options.compression());
  }

  private static long of(ViewRestriction restriction) {
    return of(restriction.text()) + sum(restriction.values(), SchemaSize::ofTexts);
  }

  private static long of(ColumnMetadata column) {
    ColumnMask mask = column.mask();
    return OBJECT_BYTES
        + of(column.name())
        + of(column.type())
        + sum(column.constraints(), SchemaSize::of)
        + (mask == null ? 0 : sum(mask.arguments(), each -> of(String.valueOf(each.hex()))));
  }

  private static long of(ColumnConstraint constraint) {
    return switch (constraint) {
      case ColumnConstraint.NotNull _, ColumnConstraint.ValidJson _ -> OBJECT_BYTES;
      case ColumnConstraint.Compared compared -> of(compared.literal()) + of(compared.hex());
      case ColumnConstraint.Matched matched -> of(matched.regexp());
    };
  }

  /** A compiled pattern has its repetitions written out, and a table for each Unicode class. */
  public static long of(Regexp regexp) {
    String text = regexp.text();
    long bytes = (text.contains("{") ? 64 << 10 : 2 << 10) + 128L * text.length();
    for (int i = 0; i < text.length(); i++) {
      bytes += text.startsWith("\\p", i) || text.startsWith("\\P", i) ? 8 << 10 : 0;
    }
    return bytes;
  }

  private static long of(CqlType type) {
    long names =
        type instanceof UserType user
            ? of(user.keyspace()) + of(user.name()) + ofTexts(user.fieldNames())
            : 0;
    return OBJECT_BYTES + names + sum(type.parts(), SchemaSize::of);
  }

  private static long of(Map<String, String> options) {
    return ofTexts(options.keySet()) + ofTexts(options.values());
  }

  public static long of(String text) {
    long encodedBytes = 0;
    for (int i = 0; i < text.length(); i++) {
      encodedBytes += text.charAt(i) > 0 && text.charAt(i) < 128 ? 1 : 3;
    }
    return OBJECT_BYTES + COPIES * encodedBytes;
  }

  public static long ofTexts(Collection<String> texts) {
    return sum(texts, SchemaSize::of);
  }

  private static <T> long sum(Collection<T> parts, ToLongFunction<T> size) {
    return parts.stream().mapToLong(size).sum();
  }
}
