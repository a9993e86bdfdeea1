package io.quorate.metadata.schema;

import io.quorate.protocol.types.ByteSink;
import io.quorate.protocol.types.CqlType;
import io.quorate.protocol.types.Parts;
import io.quorate.protocol.types.RowKey;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/** Tests the key of a row against one {@link ViewRestriction}. Immutable. */
final class ViewFilter {
  private final ViewRestriction restriction;
  private final List<RowKey.Column> compared;

  /** The places of the restricted columns among the key columns of the table. */
  private final int[] places;

  private final CqlType firstType;

  /** The alternatives, in a form that is compared byte by byte. */
  private final NavigableSet<byte[]> alternatives = new TreeSet<>(Arrays::compareUnsigned);

  ViewFilter(TableMetadata table, ViewRestriction restriction) {
    this.restriction = restriction;
    this.compared =
        restriction.types(table).stream().map(type -> new RowKey.Column(type, false)).toList();
    this.places = restriction.columns(table).stream().mapToInt(table.columns()::indexOf).toArray();
    this.firstType = restriction.columns(table).getFirst().type();
    for (List<String> alternative : restriction.values()) {
      alternatives.add(sortKey(i -> HexFormat.of().parseHex(alternative.get(i))));
    }
  }

  private byte[] sortKey(IntFunction<byte[]> values) {
    ByteSink out = new ByteSink(32);
    for (int i = 0; i < compared.size(); i++) {
      byte[] value = values.apply(i);
      RowKey.append(compared.get(i), value, 0, value.length, out);
    }
    return out.toByteArray();
  }

  /**
   * @param key the values of the key columns of the table, in their order
   */
  boolean accepts(byte[][] key) {
    return switch (restriction.comparison()) {
      case IS_NOT_NULL -> true;
      case EQUAL, IN -> alternatives.contains(left(key));
      case LESS -> compare(key) < 0;
      case LESS_OR_EQUAL -> compare(key) <= 0;
      case GREATER -> compare(key) > 0;
      case GREATER_OR_EQUAL -> compare(key) >= 0;
      case CONTAINS, CONTAINS_KEY -> contains(key[places[0]]);
    };
  }

  private byte[] left(byte[][] key) {
    return sortKey(i -> key[places[i]]);
  }

  private int compare(byte[][] key) {
    return Arrays.compareUnsigned(left(key), alternatives.first());
  }

  private boolean contains(byte[] collection) {
    List<byte @Nullable []> parts =
        collection.length == 0 ? List.of() : Parts.split(firstType, collection);
    int step = firstType.parts().size();
    for (int i = restriction.comparison().isAboutKeys() ? 0 : step - 1;
        i < parts.size();
        i += step) {
      byte[] part = parts.get(i);
      if (part != null && alternatives.contains(sortKey(only -> part))) {
        return true;
      }
    }
    return false;
  }
}
