package io.quorate.metadata.schema;

import io.quorate.protocol.types.CqlType;
import io.quorate.protocol.types.Identifiers;
import java.util.Collections;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A secondary index, as {@code CREATE INDEX} has defined it.
 *
 * @param name unique in its keyspace
 * @param className the class after {@code USING}, as it was written; empty for a plain index
 * @param options the options after {@code WITH OPTIONS}, as they were written
 */
public record IndexMetadata(
    String name, int columnId, Target target, String className, Map<String, String> options) {

  /** The greatest number of indexes on one table. */
  public static final int MAX_PER_TABLE = 100;

  public IndexMetadata {
    options = Collections.unmodifiableSortedMap(new TreeMap<>(options));
    if (Kind.of(className) == null) {
      throw new IllegalArgumentException("unknown class of an index: " + className);
    }
  }

  /** The indexed part of a column. */
  public enum Target {
    /** The value of a column that is not a collection. */
    SIMPLE,
    /** A frozen collection as a whole. */
    FULL,
    /** The keys of a map. */
    KEYS,
    /** The elements of a list or set, or the values of a map. */
    VALUES,
    /** The pairs of key and value of a map. */
    ENTRIES;

    /** Returns the name in CQL, such as {@code keys}. */
    public String text() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /**
   * The three implementations in Cassandra. Quorate stores them all alike. They differ in their
   * options, and in the relations that they allow.
   */
  public enum Kind {
    /** {@code CREATE INDEX} without a class: only equality. */
    PLAIN,
    /** The storage-attached index: also ranges of numbers and times. */
    SAI,
    /** The SSTable-attached secondary index: also {@code LIKE}. */
    SASI;

    /** Returns the kind for a name after {@code USING}; null if the name is unknown. */
    public static @Nullable Kind of(String className) {
      if (className.isEmpty()) {
        return PLAIN;
      }
      if (className.equalsIgnoreCase("sai")
          || className.equalsIgnoreCase("StorageAttachedIndex")
          || className.equals("org.apache.cassandra.index.sai.StorageAttachedIndex")) {
        return SAI;
      }
      return className.equals("org.apache.cassandra.index.sasi.SASIIndex") ? SASI : null;
    }
  }

  public IndexMetadata withName(String newName) {
    return new IndexMetadata(newName, columnId, target, className, options);
  }

  /** Returns whether both are storage-attached indexes of the same target, which has only one. */
  public boolean excludes(IndexMetadata other) {
    return kind() == Kind.SAI
        && other.kind() == Kind.SAI
        && other.columnId == columnId
        && other.target == target;
  }

  /** Returns the indexed column as CQL, such as {@code keys(tags)}. */
  public String targetText(TableMetadata table) {
    String column = Identifiers.quoteIfNeeded(table.column(this).name());
    return target == Target.SIMPLE ? column : target.text() + "(" + column + ")";
  }

  /** Returns whether this is an index for vector search. */
  public boolean isOfVectors(TableMetadata table) {
    return kind() == Kind.SAI && table.column(this).type() instanceof CqlType.VectorType;
  }

  public Kind kind() {
    return Objects.requireNonNull(Kind.of(className));
  }
}
