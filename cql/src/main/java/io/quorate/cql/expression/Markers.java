package io.quorate.cql.expression;

import io.quorate.cql.parser.Term;
import io.quorate.protocol.ColumnSpec;
import io.quorate.protocol.types.CqlType;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The bind markers of a statement and their types. Used for the planning of one statement. */
public final class Markers {
  /** A name has at most 65,535 bytes in the protocol, and a character has up to three. */
  private static final int MAX_NAME_LENGTH = 20_000;

  private final @Nullable ColumnSpec[] specs;
  private final @Nullable String[] partitionKeyColumns;

  public Markers(int count) {
    this.specs = new ColumnSpec[count];
    this.partitionKeyColumns = new String[count];
  }

  /** Records the type of a marker. */
  public Expression bind(Term.Marker marker, ColumnSpec receiver) {
    String name = shortened(marker.name() != null ? marker.name() : receiver.name());
    specs[marker.index()] =
        new ColumnSpec(receiver.keyspace(), receiver.table(), name, receiver.type());
    return new Expression.Bound(receiver.type(), marker.index(), receiver.name());
  }

  /** Returns the name of a marker or result column, cut to a length that the protocol can carry. */
  public static String shortened(String name) {
    return name.length() > MAX_NAME_LENGTH ? name.substring(0, MAX_NAME_LENGTH) : name;
  }

  /** Records that a marker contains a column of the partition key. */
  public void givesPartitionKey(Term.Marker marker, String column) {
    partitionKeyColumns[marker.index()] = column;
  }

  public List<ColumnSpec> specs() {
    List<ColumnSpec> all = new ArrayList<>(specs.length);
    for (ColumnSpec spec : specs) {
      if (spec == null) {
        throw new IllegalStateException("the type of a marker is unknown");
      }
      all.add(spec);
    }
    return all;
  }

  /** The last marker for each column of the partition key; empty unless every column has one. */
  public List<Integer> partitionKeyIndexes(List<String> keyColumns) {
    List<Integer> indexes = new ArrayList<>();
    for (String column : keyColumns) {
      for (int i = partitionKeyColumns.length - 1; i >= 0; i--) {
        if (column.equals(partitionKeyColumns[i])) {
          indexes.add(i);
          break;
        }
      }
    }
    return indexes.size() == keyColumns.size() ? indexes : List.of();
  }

  public static ColumnSpec as(ColumnSpec receiver, String name, CqlType type) {
    return new ColumnSpec(receiver.keyspace(), receiver.table(), name, type);
  }
}
