package io.quorate.client;

import io.quorate.protocol.ColumnSpec;
import io.quorate.protocol.types.BigEndian;
import io.quorate.protocol.types.CqlDuration;
import io.quorate.protocol.types.CqlType;
import io.quorate.protocol.types.CqlType.TupleType;
import io.quorate.protocol.types.CqlType.UserType;
import io.quorate.protocol.types.ElementCursor;
import io.quorate.protocol.types.JavaValues;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A row of a result, or the fields of a tuple or of a value of a user type.
 *
 * <p>Each CQL type has one Java type:
 *
 * <pre>
 * ascii, text       String           inet        InetAddress      list, vector  List
 * tinyint           Byte             date        LocalDate        set           Set
 * smallint          Short            time        LocalTime        map           Map
 * int               Integer          timestamp   Instant          tuple         List, with nulls
 * bigint, counter   Long             duration    CqlDuration      user type     Map by field, with nulls
 * varint            BigInteger       uuid        UUID             blob          ByteBuffer
 * decimal           BigDecimal       timeuuid    UUID             boolean       Boolean
 * float, double     Float, Double
 * </pre>
 *
 * <p><b>Null.</b> A method that returns an object returns null for null. A method that returns a
 * primitive type throws an {@link IllegalStateException}, because 0 or false could be mistaken for
 * a value. CQL does not distinguish an empty collection from null, so the methods for collections
 * return an empty one.
 *
 * <p>A wrong name or Java type causes an {@link IllegalArgumentException} that names the column.
 *
 * <p>Immutable. The values are slices of the response, and are decoded when they are read.
 */
public final class Row {
  /** The offset of a field that was added to a user type after the value was written. */
  private static final int MISSING = -1;

  private final List<ColumnSpec> columns;
  private final byte[] bytes;
  private final int[] offsets;

  /**
   * Creates a row.
   *
   * @param offsets the offset of each value's length field, or {@link #MISSING}
   */
  Row(List<ColumnSpec> columns, byte[] bytes, int[] offsets) {
    this.columns = columns;
    this.bytes = bytes;
    this.offsets = offsets;
  }

  /** The names and types of the columns, in order. */
  public List<ColumnSpec> columns() {
    return columns;
  }

  /** Returns a row with some adjacent values of this one. */
  Row part(List<ColumnSpec> partColumns, int first) {
    int[] places = Arrays.copyOfRange(offsets, first, first + partColumns.size());
    return new Row(partColumns, bytes, places);
  }

  private int index(String name) {
    for (int i = 0; i < columns.size(); i++) {
      if (columns.get(i).name().equals(name)) {
        return i;
      }
    }
    throw new IllegalArgumentException(
        "there is no column "
            + name
            + " in the result, but "
            + columns.stream().map(ColumnSpec::name).toList());
  }

  /** The length of the encoded value; negative for null. */
  private int length(int index) {
    return offsets[index] == MISSING ? -1 : BigEndian.readInt(bytes, offsets[index]);
  }

  public boolean isNull(int index) {
    return length(index) < 0;
  }

  public boolean isNull(String name) {
    return isNull(index(name));
  }

  /** The encoded value, or null. */
  public byte @Nullable [] bytes(int index) {
    int length = length(index);
    int start = offsets[index] + 4;
    return length < 0 ? null : Arrays.copyOfRange(bytes, start, start + length);
  }

  /** The value as a Java object, or null. */
  public @Nullable Object value(int index) {
    int length = length(index);
    return length < 0
        ? null
        : JavaValues.decode(columns.get(index).type(), bytes, offsets[index] + 4, length);
  }

  /** The value as a Java object, or null. */
  public @Nullable Object value(String name) {
    return value(index(name));
  }

  /** The value, or null. */
  public <T> @Nullable T get(int index, Class<T> type) {
    ColumnSpec column = columns.get(index);
    checkType(column, column.type(), type);
    return type.cast(value(index));
  }

  /** The value, or null. */
  public <T> @Nullable T get(String name, Class<T> type) {
    return get(index(name), type);
  }

  /** The value, or nothing for null. */
  public <T> Optional<T> getOptional(String name, Class<T> type) {
    return Optional.ofNullable(get(name, type));
  }

  /**
   * Checks that a Java type is that of a value.
   *
   * @param type the type of the column, or of its elements
   */
  private static void checkType(ColumnSpec column, CqlType type, Class<?> wanted) {
    Class<?> actual = JavaValues.javaType(type);
    if (!wanted.isAssignableFrom(actual)) {
      throw new IllegalArgumentException(
          "column "
              + column.name()
              + (type.equals(column.type()) ? " is of type " : " has elements of type ")
              + type
              + ": read it as "
              + actual.getSimpleName()
              + ", not as "
              + wanted.getSimpleName());
    }
  }

  private <T> T notNull(String name, Class<T> type) {
    T value = get(name, type);
    if (value == null) {
      throw new IllegalStateException(
          "column " + name + " is null: ask isNull first, or use getOptional");
    }
    return value;
  }

  /** The value of a text or ascii, or null. */
  public @Nullable String getString(String name) {
    return get(name, String.class);
  }

  /** The value of a tinyint. Throws for null. */
  public byte getByte(String name) {
    return notNull(name, Byte.class);
  }

  /** The value of a smallint. Throws for null. */
  public short getShort(String name) {
    return notNull(name, Short.class);
  }

  /** The value of an int. Throws for null. */
  public int getInt(String name) {
    return notNull(name, Integer.class);
  }

  /** The value of a bigint or counter. Throws for null. */
  public long getLong(String name) {
    return notNull(name, Long.class);
  }

  /** The value of a varint, or null. */
  public @Nullable BigInteger getBigInteger(String name) {
    return get(name, BigInteger.class);
  }

  /** The value of a decimal, or null. */
  public @Nullable BigDecimal getBigDecimal(String name) {
    return get(name, BigDecimal.class);
  }

  /** The value of a float. Throws for null. */
  public float getFloat(String name) {
    return notNull(name, Float.class);
  }

  /** The value of a double. Throws for null. */
  public double getDouble(String name) {
    return notNull(name, Double.class);
  }

  /** The value of a boolean. Throws for null. */
  public boolean getBoolean(String name) {
    return notNull(name, Boolean.class);
  }

  /** The value of a blob, or null. */
  public @Nullable ByteBuffer getByteBuffer(String name) {
    return get(name, ByteBuffer.class);
  }

  /** The value of a uuid or timeuuid, or null. */
  public @Nullable UUID getUuid(String name) {
    return get(name, UUID.class);
  }

  /** The value of a timestamp, or null. */
  public @Nullable Instant getInstant(String name) {
    return get(name, Instant.class);
  }

  /** The value of a date, or null. */
  public @Nullable LocalDate getLocalDate(String name) {
    return get(name, LocalDate.class);
  }

  /** The value of a time, or null. */
  public @Nullable LocalTime getLocalTime(String name) {
    return get(name, LocalTime.class);
  }

  /** The value of a duration, or null. */
  public @Nullable CqlDuration getDuration(String name) {
    return get(name, CqlDuration.class);
  }

  /** The value of an inet, or null. */
  public @Nullable InetAddress getInetAddress(String name) {
    return get(name, InetAddress.class);
  }

  /** The elements of a list or vector; empty for null. */
  @SuppressWarnings("unchecked") // checkParts
  public <T> List<T> getList(String name, Class<T> elementType) {
    List<?> list = get(name, List.class);
    checkParts(name, elementType);
    return list == null ? List.of() : (List<T>) list;
  }

  /** The elements of a set, in their order; empty for null. */
  @SuppressWarnings("unchecked") // checkParts
  public <T> Set<T> getSet(String name, Class<T> elementType) {
    Set<?> set = get(name, Set.class);
    checkParts(name, elementType);
    return set == null ? Set.of() : (Set<T>) set;
  }

  /** The entries of a map, in the order of their keys; empty for null. */
  @SuppressWarnings("unchecked") // checkParts
  public <K, V> Map<K, V> getMap(String name, Class<K> keyType, Class<V> valueType) {
    Map<?, ?> map = get(name, Map.class);
    checkParts(name, keyType, valueType);
    return map == null ? Map.of() : (Map<K, V>) map;
  }

  /** Checks the types of the elements, or of the keys and values. */
  private void checkParts(String name, Class<?>... wanted) {
    ColumnSpec column = columns.get(index(name));
    List<CqlType> parts = column.type().parts();
    if (parts.size() != wanted.length) {
      throw new IllegalArgumentException(
          "column "
              + name
              + " is of type "
              + column.type()
              + ": read tuples with getTuple, and user types with getUdt");
    }
    for (int i = 0; i < wanted.length; i++) {
      checkType(column, parts.get(i), wanted[i]);
    }
  }

  /** The fields of a tuple, or null. Their names are their positions: 0, 1 and so on. */
  public @Nullable Row getTuple(String name) {
    int index = index(name);
    if (!(columns.get(index).type() instanceof TupleType type)) {
      throw new IllegalArgumentException(
          "column " + name + " is of type " + columns.get(index).type() + ", which is no tuple");
    }
    List<ColumnSpec> fields = new ArrayList<>();
    for (CqlType field : type.fieldTypes()) {
      fields.add(new ColumnSpec("", "", Integer.toString(fields.size()), field));
    }
    return fields(index, fields);
  }

  /** The fields of a value of a user type, or null. */
  public @Nullable Row getUdt(String name) {
    int index = index(name);
    if (!(columns.get(index).type() instanceof UserType type)) {
      throw new IllegalArgumentException(
          "column "
              + name
              + " is of type "
              + columns.get(index).type()
              + ", which is no user type");
    }
    List<ColumnSpec> fields = new ArrayList<>();
    for (String field : type.fieldNames()) {
      fields.add(
          new ColumnSpec(
              type.keyspace(), type.name(), field, type.fieldTypes().get(fields.size())));
    }
    return fields(index, fields);
  }

  /** The fields have the same form as the values of a row: each has its length before it. */
  private @Nullable Row fields(int index, List<ColumnSpec> fields) {
    int length = length(index);
    if (length < 0) {
      return null;
    }
    int[] places = new int[fields.size()];
    Arrays.fill(places, MISSING);
    ElementCursor cursor = ElementCursor.ofTuple(bytes, offsets[index] + 4, length);
    for (int i = 0; i < places.length && cursor.next(); i++) {
      places[i] = cursor.offset() - 4;
    }
    return new Row(fields, bytes, places);
  }

  /**
   * Returns this row as a record. Each component gets the column of its name: {@code unitPrice}
   * gets {@code "unitPrice"}, {@code unit_price} or {@code unitprice}. Other columns are ignored.
   *
   * <p>A component has the Java type of its column, its primitive type, or an {@link Optional} of
   * it. A user type can be a record too, also inside a collection.
   *
   * @throws IllegalArgumentException if a component has no column, or a wrong type
   * @throws IllegalStateException if the value for a primitive type is null
   */
  public <T extends Record> T as(Class<T> type) {
    return RecordMapper.map(this, type);
  }

  /** The values by name, such as {@code {id=1, name=Anna}}. */
  @Override
  public String toString() {
    StringBuilder text = new StringBuilder("{");
    for (int i = 0; i < columns.size(); i++) {
      text.append(i == 0 ? "" : ", ").append(columns.get(i).name()).append('=').append(value(i));
    }
    return text.append('}').toString();
  }
}
