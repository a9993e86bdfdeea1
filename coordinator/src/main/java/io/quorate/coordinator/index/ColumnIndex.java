package io.quorate.coordinator.index;

import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.schema.ColumnMetadata;
import io.quorate.metadata.schema.ColumnMetadata.Kind;
import io.quorate.metadata.schema.IndexMetadata;
import io.quorate.metadata.schema.IndexMetadata.Target;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.metadata.settings.ClusterVersion;
import io.quorate.protocol.Murmur3;
import io.quorate.protocol.types.BigEndian;
import io.quorate.protocol.types.ByteComparable;
import io.quorate.protocol.types.ByteSink;
import io.quorate.protocol.types.CqlType;
import io.quorate.protocol.types.CqlType.ListType;
import io.quorate.protocol.types.CqlType.MapType;
import io.quorate.protocol.types.CqlType.Scalar;
import io.quorate.protocol.types.CqlType.SetType;
import io.quorate.protocol.types.InvalidValueException;
import io.quorate.protocol.types.RowKey;
import io.quorate.sstable.index.SecondaryIndex;
import io.quorate.sstable.index.TermRange;
import io.quorate.sstable.index.VectorMeasure;
import io.quorate.sstable.index.VectorSpace;
import io.quorate.sstable.row.RowReader;
import io.quorate.sstable.row.StoreKey;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A secondary index on a column: computes the terms of rows, and those that a query wants.
 *
 * <p>In an <em>ordered</em> index, a term is the {@link ByteComparable} form of a value, so that
 * ranges and prefixes can be searched. In all other indexes, it is a hash of that form, of eight
 * bytes. Hashes are shorter than most values, and sort faster. Two values with the same hash only
 * cost the read of a row that does not match.
 *
 * <p>Immutable. Two indexes are equal if their signatures and their types are. So a memtable gets a
 * new index when a user type gets a field.
 */
public final class ColumnIndex implements SecondaryIndex {
  private static final long ANY_TIME = Long.MIN_VALUE;

  /** No encoding with a variable length begins with this number of zeros. */
  private static final int LEAST_TERM_BYTES = 5;

  private final TableMetadata table;
  private final IndexMetadata metadata;
  private final ColumnMetadata column;
  private final int partitionKeyColumns;
  private final List<RowKey.Column> clustering;

  /** The type of the indexed values; for {@link Target#ENTRIES}, that of the map's values. */
  private final CqlType type;

  private final TextAnalyzer analyzer;
  private final boolean isAnalyzed;
  private final boolean isOrdered;
  private final @Nullable VectorSpace space;
  private final String signature;

  ColumnIndex(TableMetadata table, IndexMetadata metadata) {
    this(table, metadata, UnaryOperator.identity());
  }

  private ColumnIndex(
      TableMetadata table, IndexMetadata metadata, UnaryOperator<TextAnalyzer> rules) {
    this.table = table;
    this.metadata = metadata;
    this.column = table.column(metadata);
    this.partitionKeyColumns = table.partitionKey().size();
    this.clustering =
        table.clustering().stream()
            .map(each -> new RowKey.Column(each.type(), each.descending()))
            .toList();
    this.type = valueType(column.type(), metadata.target());
    this.analyzer =
        isText(type) && metadata.target() != Target.ENTRIES
            ? rules.apply(TextAnalyzer.of(metadata))
            : TextAnalyzer.NONE;
    this.isAnalyzed = !analyzer.equals(TextAnalyzer.NONE);
    this.isOrdered = isOrdered(metadata, type);
    this.space =
        metadata.isOfVectors(table)
            ? new VectorSpace(
                column.id(), ((CqlType.VectorType) type).dimension(), measure(metadata))
            : null;
    this.signature =
        space != null
            ? space.signature()
            : "%s %s %d %.200s%s"
                .formatted(
                    isOrdered ? "ordered" : "hashed",
                    metadata.target().text(),
                    column.id(),
                    column.type(),
                    analyzer.signature());
  }

  /** Returns the indexes of a table. */
  public static List<ColumnIndex> of(TableMetadata table) {
    return table.indexes().stream().map(index -> new ColumnIndex(table, index)).toList();
  }

  /** Returns this index with the terms that the nodes of a cluster store and search at present. */
  public ColumnIndex in(ClusterMetadata cluster) {
    return !isAnalyzed || cluster.has(ClusterVersion.LUCENE_ANALYSIS)
        ? this
        : new ColumnIndex(table, metadata, TextAnalyzer::former);
  }

  /** Returns the vector index of a column; null if it has none. */
  public static @Nullable ColumnIndex ofVectors(TableMetadata table, ColumnMetadata column) {
    for (IndexMetadata index : table.indexes()) {
      if (index.columnId() == column.id() && index.isOfVectors(table)) {
        return new ColumnIndex(table, index);
      }
    }
    return null;
  }

  private static VectorMeasure measure(IndexMetadata index) {
    String name = index.options().getOrDefault("similarity_function", "cosine");
    return VectorMeasure.valueOf(name.toUpperCase(Locale.ROOT));
  }

  /** Returns the type of the values that an index has of a column. */
  public static CqlType valueType(CqlType column, Target target) {
    return switch (column) {
      case ListType list when target == Target.VALUES -> list.element();
      case SetType set when target == Target.VALUES -> set.element();
      case MapType map when target == Target.KEYS -> map.key();
      case MapType map when target != Target.FULL -> map.value();
      default -> column;
    };
  }

  public static boolean isText(CqlType type) {
    return type == Scalar.TEXT || type == Scalar.ASCII;
  }

  private static boolean isOrdered(IndexMetadata index, CqlType type) {
    return switch (index.kind()) {
      case PLAIN -> false;
      case SASI -> true;
      case SAI ->
          index.target() == Target.SIMPLE
              && type instanceof Scalar
              && !isText(type)
              && type != Scalar.BOOLEAN
              && type != Scalar.UUID;
    };
  }

  public IndexMetadata metadata() {
    return metadata;
  }

  public ColumnMetadata column() {
    return column;
  }

  public TextAnalyzer analyzer() {
    return analyzer;
  }

  /** Returns whether ranges and prefixes can be searched. */
  public boolean isOrdered() {
    return isOrdered;
  }

  @Override
  public String signature() {
    return signature;
  }

  @Override
  public boolean isOfPartitions() {
    return column.kind() == Kind.PARTITION_KEY || column.kind() == Kind.STATIC;
  }

  /** Returns the space of a vector index, which has no terms; null for other indexes. */
  public @Nullable VectorSpace space() {
    return space;
  }

  /** Only regular columns get codes. A search by another column reads all matching rows. */
  @Override
  public @Nullable VectorSpace vectors() {
    return column.kind() == Kind.REGULAR ? space : null;
  }

  // ---- the terms of rows ----

  @Override
  public void terms(byte[] key, int keyOffset, int keyLength, RowReader row, Terms out) {
    if (space != null) {
      return;
    }
    int rowOffset = keyOffset + StoreKey.partitionLength(key, keyOffset);
    int rowLength = keyOffset + keyLength - rowOffset;
    try {
      switch (column.kind()) {
        case PARTITION_KEY -> addPartOfKey(key, keyOffset + StoreKey.KEY_OFFSET, rowOffset, out);
        case CLUSTERING -> {
          if (!RowKey.isStaticRow(key, rowOffset, rowLength) && row.isLive(ANY_TIME)) {
            addClustering(key, rowOffset, rowLength, row, out);
          }
        }
        case STATIC, REGULAR -> addCells(row, out);
      }
    } catch (InvalidValueException e) {
      // A key that is not of its type cannot be read either, so no query finds the row.
    }
  }

  private void addPartOfKey(byte[] key, int start, int end, Terms out) {
    if (partitionKeyColumns == 1) {
      addValue(key, start, end - start, out);
      return;
    }
    int at = start;
    for (int position = 0; at + Short.BYTES <= end; position++) {
      int length = BigEndian.readUnsignedShort(key, at);
      if (position == column.position() && at + Short.BYTES + length <= end) {
        addValue(key, at + Short.BYTES, length, out);
      }
      at += Short.BYTES + length + 1;
    }
  }

  private void addClustering(byte[] key, int offset, int length, RowReader row, Terms out) {
    ByteSink values = new ByteSink(length);
    int[] ends = new int[clustering.size()];
    if (row.hasOriginalKey()) { // the same terms, but a long decimal is slow to decode
      RowKey.decodeOriginal(
          row.bytes(), row.originalKeyOffset(), row.originalKeyLength(), values, ends);
    } else {
      RowKey.decode(clustering, key, offset, length, values, ends);
    }
    int start = column.position() == 0 ? 0 : ends[column.position() - 1];
    addValue(values.array(), start, ends[column.position()] - start, out);
  }

  private void addCells(RowReader row, Terms out) {
    while (row.nextCell() && row.columnId() <= column.id() && out.wantsMore(0)) {
      if (row.columnId() != column.id() || !row.isLiveCell(ANY_TIME)) {
        continue;
      }
      if (row.hasPath() && (column.type() instanceof SetType || column.type() instanceof MapType)) {
        addElement(row, out);
      } else {
        addValue(row.bytes(), row.valueOffset(), row.valueLength(), out);
      }
    }
  }

  private void addElement(RowReader cell, Terms out) {
    ByteSink key = new ByteSink(cell.pathLength());
    byte[] bytes = cell.bytes();
    int start = ColumnMetadata.elementKey(column.type(), cell, key);
    int end = cell.valueOffset() + cell.valueLength();
    if (metadata.target() == Target.ENTRIES) {
      byte[] term = entryTerm(key.toByteArray(), Arrays.copyOfRange(bytes, start, end));
      out.add(term, 0, term.length);
    } else if (metadata.target() == Target.KEYS || column.type() instanceof SetType) {
      addValue(key.array(), 0, key.length(), out);
    } else {
      addValue(bytes, start, end - start, out);
    }
  }

  private void addValue(byte[] bytes, int offset, int length, Terms out) {
    if (!isAnalyzed) {
      byte[] term = term(bytes, offset, length);
      out.add(term, 0, term.length);
      return;
    }
    if (out.wantsMore(length)) {
      analyzer.anyWord(
          Arrays.copyOfRange(bytes, offset, offset + length),
          word -> {
            byte[] term = term(word, 0, word.length);
            out.add(term, 0, term.length);
            return !out.wantsMore(0);
          });
    }
  }

  private byte[] term(byte[] value, int offset, int length) {
    ByteSink encoded = new ByteSink(length + 8);
    if (analyzer.storesCoarseWords()) {
      byte[] coarse = TextAnalyzer.coarse(value, offset, length);
      encode(type, coarse, 0, coarse.length, encoded);
    } else {
      encode(type, value, offset, length, encoded);
    }
    return isOrdered ? encoded.toByteArray() : hash(encoded);
  }

  private byte[] entryTerm(byte[] key, byte[] value) {
    ByteSink encoded = new ByteSink(key.length + value.length + 16);
    encode(((MapType) column.type()).key(), key, 0, key.length, encoded);
    encode(type, value, 0, value.length, encoded);
    return hash(encoded);
  }

  /**
   * Encodes a value. An empty value, except of text or a blob, has no encoding, and neither has a
   * damaged value. They get zeros, which sort first.
   */
  private static void encode(CqlType type, byte[] value, int offset, int length, ByteSink out) {
    int start = out.length();
    int fixed = type.fixedLengthBytes();
    try {
      if (length > 0 || (type instanceof Scalar scalar && scalar.isEmptyMeaningful())) {
        ByteComparable.encode(type, value, offset, length, out);
        return;
      }
    } catch (InvalidValueException e) {
      out.truncate(start);
    }
    out.write(new byte[fixed == CqlType.VARIABLE_LENGTH ? LEAST_TERM_BYTES : fixed]);
  }

  private static byte[] hash(ByteSink encoded) {
    return BigEndian.ofLong(Murmur3.token(encoded.array(), 0, encoded.length()));
  }

  // ---- the terms of queries ----

  /** Returns the term of a value. Text must be a word as the analyzer returns it. */
  public byte[] termOf(byte[] value) {
    return term(value, 0, value.length);
  }

  /** Returns whether another value of an ordered index may have the same term as this one. */
  public boolean mayShareTerm(byte[] value) {
    byte[] term = termOf(value);
    return Arrays.equals(term, new byte[term.length]);
  }

  /** Returns the terms for {@code map[key] = value}. */
  public TermRange entry(byte[] key, byte[] value) {
    return TermRange.of(entryTerm(key, value));
  }

  /** Returns the bytes that the terms of an ordered index have for a part of a word. */
  public byte[] partOfTerm(byte[] text) {
    byte[] term = termOf(text);
    return Arrays.copyOf(term, term.length - 2); // without the end mark
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof ColumnIndex index
        && signature.equals(index.signature)
        && column.type().equals(index.column.type())
        && clustering.equals(index.clustering);
  }

  @Override
  public int hashCode() {
    return signature.hashCode();
  }
}
