package io.quorate.kafka;

import io.quorate.protocol.types.CqlType;
import io.quorate.protocol.types.CqlType.Scalar;
import io.quorate.protocol.types.CqlType.UserType;
import io.quorate.protocol.types.JavaValues;
import io.quorate.protocol.types.ValueFormat;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.apache.kafka.connect.data.Date;
import org.apache.kafka.connect.data.Decimal;
import org.apache.kafka.connect.data.Field;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.data.Timestamp;
import org.jspecify.annotations.Nullable;

/**
 * The schemas and values of Connect for CQL types. No value loses precision. So a {@code decimal}
 * is a string, because Connect's has a fixed scale, and a {@code time} is a number of nanoseconds.
 *
 * <p>All fields are optional. The key of a static row lacks its clustering values, and the schema
 * of a key must not change when a table gets its first static column.
 */
enum ConnectTypes {
  /**
   * The schemas of version 0.2.0, for its topics. Another schema would change the bytes of keys,
   * and a schema registry would refuse it.
   */
  ORIGINAL,
  /** Collections, tuples and user types are Connect's arrays, maps and structs. */
  NESTED,
  /** These values are JSON, for sinks that have only scalar columns. */
  FLAT,
  /** The same as plain text: a column of JSON cannot be in a primary key. */
  FLAT_KEY;

  /** Without a precision, a sink guesses one and rounds. This is the most that PostgreSQL takes. */
  private static final String VARINT_DIGITS = "1000";

  SchemaBuilder structSchema(String name, List<String> fields, List<CqlType> types) {
    SchemaBuilder struct = SchemaBuilder.struct().name(name);
    for (int i = 0; i < fields.size(); i++) {
      struct.field(fields.get(i), schema(types.get(i), name + "_" + fields.get(i)));
    }
    return struct;
  }

  /**
   * @param name for a tuple or map. Avro demands another name for each kind of struct, and has a
   *     struct for the entries of a map whose keys are no texts
   */
  private Schema schema(CqlType type, String name) {
    if (isJson(type)) {
      return SchemaBuilder.string()
          .name(this == FLAT ? "io.debezium.data.Json" : null)
          .optional()
          .build();
    }
    List<CqlType> parts = type.parts();
    SchemaBuilder schema =
        switch (type.kind()) {
          case SCALAR -> scalarSchema((Scalar) type);
          case LIST, SET, VECTOR -> SchemaBuilder.array(schema(parts.get(0), name));
          case MAP ->
              SchemaBuilder.map(
                      parts.get(0) instanceof Scalar key && key.isText()
                          ? Schema.STRING_SCHEMA
                          : schema(parts.get(0), name + "_key"),
                      schema(parts.get(1), name + "_value"))
                  .name(this == ORIGINAL ? null : name);
          case TUPLE ->
              structSchema(
                  name, IntStream.range(0, parts.size()).mapToObj(i -> "f" + i).toList(), parts);
          case USER -> {
            UserType user = (UserType) type;
            yield structSchema(user.keyspace() + "." + user.name(), user.fieldNames(), parts);
          }
        };
    return schema.optional().build();
  }

  private boolean isJson(CqlType type) {
    return (this == FLAT || this == FLAT_KEY) && !(type instanceof Scalar);
  }

  private SchemaBuilder scalarSchema(Scalar type) {
    return switch (type) {
      case ASCII, TEXT, UUID, TIMEUUID, INET, DECIMAL, DURATION -> SchemaBuilder.string();
      case TINYINT -> SchemaBuilder.int8();
      case SMALLINT -> SchemaBuilder.int16();
      case INT -> SchemaBuilder.int32();
      case BIGINT, COUNTER, TIME -> SchemaBuilder.int64();
      case VARINT ->
          this == ORIGINAL
              ? Decimal.builder(0)
              : Decimal.builder(0).parameter("connect.decimal.precision", VARINT_DIGITS);
      case FLOAT -> SchemaBuilder.float32();
      case DOUBLE -> SchemaBuilder.float64();
      case BOOLEAN -> SchemaBuilder.bool();
      case BLOB -> SchemaBuilder.bytes();
      case TIMESTAMP -> Timestamp.builder();
      case DATE -> Date.builder();
    };
  }

  /** Returns the object of Connect for an encoded value. */
  @Nullable Object decode(CqlType type, Schema schema, byte @Nullable [] value) {
    return value != null && isJson(type)
        ? ValueFormat.toJson(type, value)
        : value(type, schema, JavaValues.decode(type, value));
  }

  /**
   * @param values returns the driver's object for each field
   */
  private static Struct struct(
      Schema schema, List<CqlType> types, IntFunction<@Nullable Object> values) {
    Struct struct = new Struct(schema);
    for (Field field : schema.fields()) {
      int index = field.index();
      struct.put(field, value(types.get(index), field.schema(), values.apply(index)));
    }
    return struct;
  }

  private static @Nullable Object value(CqlType type, Schema schema, @Nullable Object value) {
    if (value == null) {
      return null;
    }
    List<CqlType> parts = type.parts();
    return switch (type.kind()) {
      case SCALAR -> scalar((Scalar) type, value);
      case LIST, SET, VECTOR -> {
        List<@Nullable Object> elements = new ArrayList<>();
        for (Object element : (Collection<?>) value) {
          elements.add(value(parts.get(0), schema.valueSchema(), element));
        }
        yield elements;
      }
      case MAP -> {
        Map<@Nullable Object, @Nullable Object> entries = new LinkedHashMap<>();
        for (Map.Entry<?, ?> entry : ((Map<?, ?>) value).entrySet()) {
          entries.put(
              value(parts.get(0), schema.keySchema(), entry.getKey()),
              value(parts.get(1), schema.valueSchema(), entry.getValue()));
        }
        yield entries;
      }
      case TUPLE -> struct(schema, parts, ((List<?>) value)::get);
      case USER ->
          struct(schema, parts, i -> ((Map<?, ?>) value).get(schema.fields().get(i).name()));
    };
  }

  private static Object scalar(Scalar type, Object value) {
    return switch (type) {
      case ASCII, TEXT, TINYINT, SMALLINT, INT, BIGINT, COUNTER, FLOAT, DOUBLE, BOOLEAN -> value;
      case UUID, TIMEUUID, DECIMAL, DURATION -> value.toString();
      case INET -> ((InetAddress) value).getHostAddress();
      case TIME -> ((LocalTime) value).toNanoOfDay();
      case VARINT -> new BigDecimal((BigInteger) value);
      case BLOB -> bytes((ByteBuffer) value);
      case TIMESTAMP -> Timestamp.toLogical(Timestamp.SCHEMA, ((Instant) value).toEpochMilli());
      case DATE -> Date.toLogical(Date.SCHEMA, (int) ((LocalDate) value).toEpochDay());
    };
  }

  static byte[] bytes(ByteBuffer buffer) {
    byte[] bytes = new byte[buffer.remaining()];
    buffer.duplicate().get(bytes);
    return bytes;
  }
}
