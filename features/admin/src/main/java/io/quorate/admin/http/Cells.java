package io.quorate.admin.http;

import io.quorate.protocol.ColumnSpec;
import io.quorate.protocol.Response;
import io.quorate.protocol.types.BigEndian;
import io.quorate.protocol.types.CqlType;
import io.quorate.protocol.types.CqlType.Scalar;
import io.quorate.protocol.types.CqlType.UserType;
import io.quorate.protocol.types.InvalidValueException;
import io.quorate.protocol.types.JavaValues;
import io.quorate.protocol.types.ValueFormat;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Formats the values of a page for the query editor. A cell is null, a text, or a {@link
 * Shortened}. Numbers are texts too, because JavaScript would round them.
 *
 * <p>The cells share a budget. If they exceed it, the largest ones are shortened, before they are
 * decoded. So neither the memory nor the time depends on the size of a value.
 */
final class Cells {
  /** The sum of the costs of all cells. A byte becomes a few characters at most. */
  private static final int BUDGET_BYTES = 512 << 10;

  /**
   * A value that is too large to be shown.
   *
   * @param start the beginning of a text or blob; empty for other types
   */
  record Shortened(String start, int bytes) {}

  /**
   * The place of a value in the encoded rows.
   *
   * @param length negative for null
   * @param cost an upper limit for the bytes of the value and of the names that its text repeats
   */
  private record Value(CqlType type, int offset, int length, long cost) {}

  private Cells() {}

  /** Returns the cells of the first rows and columns of a page. */
  static List<List<@Nullable Object>> of(Response.Rows page, int rowCount, int columnCount) {
    List<Value> values = values(page, rowCount, columnCount);
    int limit = BUDGET_BYTES;
    while (cost(values, limit) > BUDGET_BYTES) {
      limit /= 2;
    }
    List<List<@Nullable Object>> rows = new ArrayList<>();
    for (int row = 0; row < rowCount; row++) {
      List<@Nullable Object> cells = new ArrayList<>();
      for (Value value : values.subList(row * columnCount, (row + 1) * columnCount)) {
        cells.add(value.length() < 0 ? null : cell(page.rows(), value, limit));
      }
      rows.add(cells);
    }
    return rows;
  }

  private static List<Value> values(Response.Rows page, int rowCount, int columnCount) {
    List<ColumnSpec> columns = page.metadata().columns();
    long[] names =
        columns.stream().limit(columnCount).mapToLong(each -> namesLength(each.type())).toArray();
    List<Value> values = new ArrayList<>();
    int offset = 0;
    for (int row = 0; row < rowCount; row++) {
      for (int column = 0; column < columns.size(); column++) {
        int length = BigEndian.readInt(page.rows(), offset);
        int bytes = Math.max(0, length);
        offset += Integer.BYTES;
        if (column < columnCount) {
          // In a collection, each element of four bytes can repeat all names.
          CqlType type = columns.get(column).type();
          long repeats = repeatsNames(type) ? bytes / Integer.BYTES + 1 : 1;
          values.add(new Value(type, offset, length, bytes + repeats * names[column]));
        }
        offset += bytes;
      }
    }
    return values;
  }

  /** Returns the length of the names of all fields in a type, and one for each of its parts. */
  private static long namesLength(CqlType type) {
    long own =
        type instanceof UserType user
            ? user.fieldNames().stream().mapToLong(String::length).sum()
            : 0;
    return own + type.parts().stream().mapToLong(part -> 1 + namesLength(part)).sum();
  }

  private static boolean repeatsNames(CqlType type) {
    boolean hasElements = type.isCollection() || type.kind() == CqlType.Kind.VECTOR;
    return type.parts().stream()
        .anyMatch(part -> hasElements ? !(part instanceof Scalar) : repeatsNames(part));
  }

  private static long cost(List<Value> values, int limit) {
    return values.stream().mapToLong(value -> Math.min(value.cost(), limit)).sum();
  }

  private static @Nullable Object cell(byte[] rows, Value value, int limit) {
    int offset = value.offset();
    if (value.cost() > limit) {
      String start =
          switch (value.type()) {
            case Scalar.ASCII, Scalar.TEXT ->
                new String(
                    rows, offset, wholeCharacters(rows, offset, limit), StandardCharsets.UTF_8);
            case Scalar.BLOB -> "0x" + HexFormat.of().formatHex(rows, offset, offset + limit);
            default -> "";
          };
      return new Shortened(start, value.length());
    }
    byte[] bytes = Arrays.copyOfRange(rows, offset, offset + value.length());
    try {
      if (value.type() instanceof Scalar scalar) {
        Object decoded = JavaValues.decode(scalar, bytes);
        return decoded == null ? "" : ValueFormat.plain(scalar, decoded);
      }
      return ValueFormat.toCql(value.type(), bytes);
    } catch (InvalidValueException tooManyDigits) {
      return new Shortened("", value.length());
    }
  }

  /** Returns the greatest length up to a limit that does not split a character of a longer text. */
  private static int wholeCharacters(byte[] utf8, int offset, int limit) {
    int length = limit;
    while (length > 0 && (utf8[offset + length] & 0xC0) == 0x80) {
      length--;
    }
    return length;
  }
}
