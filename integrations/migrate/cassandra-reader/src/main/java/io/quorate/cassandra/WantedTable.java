package io.quorate.cassandra;

import java.io.DataInput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.cassandra.db.marshal.AbstractType;
import org.apache.cassandra.db.marshal.ListType;
import org.apache.cassandra.db.marshal.MapType;
import org.apache.cassandra.db.marshal.SetType;
import org.apache.cassandra.db.marshal.TupleType;
import org.apache.cassandra.db.marshal.VectorType;

/**
 * The table of the target. Immutable.
 *
 * <pre>
 *   name:text  columns (partition key)  columns (clustering)  columns (static)  columns (regular)
 *   count:int {column:text droppedMicros:long}
 *
 *   columns = count:int {name:text shape:text isMultiCell:boolean isDescending:boolean}
 * </pre>
 *
 * @param dropMicros the time at which each dropped column was dropped in the source
 */
record WantedTable(
    String name,
    List<Wanted> partitionKey,
    List<Wanted> clustering,
    List<Wanted> statics,
    List<Wanted> regular,
    Map<String, Long> dropMicros) {

  /**
   * A column.
   *
   * @param shape its type as in CQL, without spaces and "frozen". A user type is a tuple
   */
  record Wanted(String name, String shape, boolean isMultiCell, boolean isDescending) {
    /** Returns whether the column can take the values of a file. */
    boolean fits(AbstractType<?> type) {
      return type.isReversed() == isDescending && begins(shapeOf(type), shape);
    }
  }

  static WantedTable read(DataInput in) throws IOException {
    return new WantedTable(
        in.readUTF(), columns(in), columns(in), columns(in), columns(in), dropMicros(in));
  }

  private static List<Wanted> columns(DataInput in) throws IOException {
    List<Wanted> columns = new ArrayList<>();
    for (int left = in.readInt(); left > 0; left--) {
      columns.add(new Wanted(in.readUTF(), in.readUTF(), in.readBoolean(), in.readBoolean()));
    }
    return columns;
  }

  private static Map<String, Long> dropMicros(DataInput in) throws IOException {
    Map<String, Long> times = new HashMap<>();
    for (int left = in.readInt(); left > 0; left--) {
      times.put(in.readUTF(), in.readLong());
    }
    return times;
  }

  static String shapeOf(AbstractType<?> type) {
    return switch (type.unwrap()) {
      case ListType<?> list -> shapeOf("list", list);
      case SetType<?> set -> shapeOf("set", set);
      case MapType<?, ?> map -> shapeOf("map", map);
      case TupleType tuple -> shapeOf("tuple", tuple);
      case VectorType<?> vector -> shapeOf("vector" + vector.dimension, vector);
      case AbstractType<?> scalar -> scalar.asCQL3Type().toString();
    };
  }

  private static String shapeOf(String kind, AbstractType<?> type) {
    return type.subTypes().stream()
        .map(WantedTable::shapeOf)
        .collect(Collectors.joining(",", kind + "<", ">"));
  }

  /** Returns whether two shapes are equal, except for fields that were added to user types. */
  private static boolean begins(String older, String newer) {
    int at = 0;
    for (int i = 0; i < older.length(); i++) {
      char next = older.charAt(i);
      if (next == '>' && newer.startsWith(",", at)) {
        for (int depth = 0; depth > 0 || newer.charAt(at) != '>'; at++) {
          depth += newer.charAt(at) == '<' ? 1 : newer.charAt(at) == '>' ? -1 : 0;
        }
      }
      if (at == newer.length() || newer.charAt(at++) != next) {
        return false;
      }
    }
    return at == newer.length();
  }
}
