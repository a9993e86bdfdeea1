package io.quorate.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.protocol.types.CqlType;
import io.quorate.protocol.types.CqlType.ListType;
import io.quorate.protocol.types.CqlType.MapType;
import io.quorate.protocol.types.CqlType.Scalar;
import io.quorate.protocol.types.CqlType.SetType;
import io.quorate.protocol.types.CqlType.TupleType;
import io.quorate.protocol.types.CqlType.UserType;
import io.quorate.protocol.types.CqlType.VectorType;
import io.quorate.protocol.types.JavaValues;
import io.quorate.protocol.types.Literals;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.connect.data.Decimal;
import org.apache.kafka.connect.data.Field;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaAndValue;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.json.JsonConverter;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** If this breaks, a converter refuses a row, or a sink gets another value than the table has. */
class ConnectTypesTest {
  /** A literal, and its JSON. */
  private static List<String> example(Scalar type) {
    String id = "50554d6e-29bb-11e5-b345-feff819cdc9f";
    return switch (type) {
      case ASCII, TEXT -> List.of("lamp", "\"lamp\"");
      case TINYINT, SMALLINT, INT -> List.of("-7", "-7");
      case BIGINT, COUNTER -> List.of("9007199254740993", "9007199254740993");
      case VARINT -> List.of("18446744073709551616", "\"AQAAAAAAAAAA\"");
      case DECIMAL -> List.of("19.90", "\"19.90\"");
      case FLOAT, DOUBLE -> List.of("0.5", "0.5");
      case BOOLEAN -> List.of("true", "true");
      case BLOB -> List.of("0x0102", "\"AQI=\"");
      case UUID, TIMEUUID -> List.of(id, '"' + id + '"');
      case INET -> List.of("10.0.0.1", "\"10.0.0.1\"");
      case TIMESTAMP -> List.of("1970-01-01 00:00:01.234+0000", "1234");
      case DATE -> List.of("1000-01-01", "-354285");
      case TIME -> List.of("00:00:01.000000001", "1000000001");
      case DURATION -> List.of("1mo2d3ns", "\"1mo2d3ns\"");
    };
  }

  /** Returns the JSON of a value, after a sink has read it. */
  private static String json(CqlType type, byte[] value) {
    Schema schema =
        ConnectTypes.NESTED.structSchema("k.t.Value", List.of("v"), List.of(type)).build();
    Struct row =
        new Struct(schema)
            .put("v", ConnectTypes.NESTED.decode(type, schema.field("v").schema(), value));
    try (JsonConverter converter = new JsonConverter()) {
      converter.configure(Map.of(), false);
      byte[] sent = converter.fromConnectData("topic", schema, row);
      SchemaAndValue read = converter.toConnectData("topic", sent);
      assertThat(read.schema()).isEqualTo(schema);
      assertThat(converter.fromConnectData("topic", read.schema(), read.value())).isEqualTo(sent);
      return new String(sent, StandardCharsets.UTF_8).replaceAll(".*\"payload\":\\{\"v\":|}}$", "");
    }
  }

  private static String json(CqlType type, Object value) {
    return json(type, JavaValues.encode(type, value));
  }

  @ParameterizedTest
  @EnumSource
  void eachScalarKeepsItsValue(Scalar type) {
    List<String> example = example(type);
    assertThat(json(type, Literals.parse(type, example.get(0)))).isEqualTo(example.get(1));
    assertThat(json(type, (byte[]) null)).isEqualTo("null");
  }

  @Test
  void collectionsTuplesAndUserTypesNest() {
    TupleType pair = new TupleType(List.of(Scalar.INT, Scalar.TEXT));
    UserType address =
        new UserType("k", "address", List.of("city", "at"), List.of(Scalar.TEXT, pair), true);
    assertThat(json(new ListType(address, false), List.of(Map.of("at", Arrays.asList(1, null)))))
        .isEqualTo("[{\"city\":null,\"at\":{\"f0\":1,\"f1\":null}}]");
    assertThat(
            json(
                new MapType(Scalar.TEXT, new SetType(Scalar.INT, true), false),
                Map.of("a", Set.of(1))))
        .isEqualTo("{\"a\":[1]}");
    assertThat(json(new MapType(pair, Scalar.INT, false), Map.of(List.of(1, "x"), 2)))
        .isEqualTo("[[{\"f0\":1,\"f1\":\"x\"},2]]");
    assertThat(json(new VectorType(Scalar.FLOAT, 2), List.of(0.5f, 1f))).isEqualTo("[0.5,1.0]");
  }

  private static List<Schema> schemas(ConnectTypes style) {
    List<CqlType> types =
        List.of(
            Scalar.VARINT,
            new MapType(Scalar.INT, Scalar.INT, true),
            new MapType(Scalar.UUID, Scalar.INT, true));
    return style.structSchema("k.t.Key", List.of("a", "b", "c"), types).fields().stream()
        .map(Field::schema)
        .toList();
  }

  @Test
  void aVarintHasAPrecisionAndEachMapAnotherName() {
    List<Schema> schemas = schemas(ConnectTypes.NESTED);
    assertThat(schemas.get(0).parameters()).containsKey("connect.decimal.precision");
    assertThat(schemas).map(Schema::name).doesNotContainNull().doesNotHaveDuplicates();
  }

  @Test
  void theTopicsOfVersion020KeepTheirSchemas() {
    assertThat(schemas(ConnectTypes.ORIGINAL))
        .startsWith(
            Decimal.builder(0).optional().build(),
            SchemaBuilder.map(Schema.OPTIONAL_INT32_SCHEMA, Schema.OPTIONAL_INT32_SCHEMA)
                .optional()
                .build());
  }

  @Test
  void theGuideHasEachTypeAndEachSetting() throws IOException {
    String page = Files.readString(Path.of("../../docs/guide/kafka.md"));
    for (Scalar type : Scalar.values()) {
      assertThat(page).containsPattern("(?m)^\\| [^|]*`" + type + "`");
    }
    ConnectorSettings.definition()
        .configKeys()
        .forEach((name, key) -> {
          String value = key.hasDefault() && key.defaultValue != null ? "" + key.defaultValue : "";
          boolean isShown = !value.isEmpty() && !name.endsWith("password");
          assertThat(page).contains("| `" + name + "` | " + (isShown ? "`" + value + "` |" : ""));
        });
  }
}
