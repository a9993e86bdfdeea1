package io.quorate.fuzz;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.Request;
import io.quorate.protocol.Response;
import io.quorate.protocol.types.ByteComparable;
import io.quorate.protocol.types.ByteSink;
import io.quorate.protocol.types.CqlType;
import io.quorate.protocol.types.CqlType.UserType;
import io.quorate.protocol.types.InvalidValueException;
import io.quorate.protocol.types.JavaValues;
import io.quorate.protocol.types.NormalForm;
import io.quorate.protocol.types.TypeParser;
import io.quorate.protocol.types.ValueCheck;
import io.quorate.protocol.types.ValueFormat;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Values of CQL types. The first byte of an input chooses the type. */
public final class ValueFuzzing {
  private static final UserType USER_TYPE =
      new UserType(
          "k",
          "u",
          List.of("x", "y"),
          List.of(CqlType.Scalar.INT, new CqlType.ListType(CqlType.Scalar.TEXT, true)),
          true);

  /** A column of {@code schema.cql}. */
  record Column(String table, String name, CqlType type) {}

  static final List<Column> COLUMNS =
      Stream.concat(
              columns(
                  "scalars",
                  "a ascii; b bigint; c blob; d boolean; e date; f decimal; g double; h duration; i float;"
                      + " j inet; l smallint; m text; n time; o timestamp; p timeuuid; q tinyint; r uuid; s varint"),
              columns(
                  "t",
                  "v int; l list<int>; e set<text>; m map<text, int>; u u; f vector<float, 2>;"
                      + " g vector<text, 2>; t tuple<decimal, frozen<set<varint>>>"))
          .toList();

  private ValueFuzzing() {}

  private static Stream<Column> columns(String table, String definitions) {
    return Stream.of(definitions.split("; "))
        .map(each -> each.split(" ", 2))
        .map(words -> new Column(table, words[0], TypeParser.parse(words[1], (_, _) -> USER_TYPE)));
  }

  public static CqlType typeOf(byte[] input) {
    return Inputs.choice(input, COLUMNS).type();
  }

  static List<byte[]> read(FuzzedNodes nodes) {
    return COLUMNS.stream().map(column -> read(column, nodes::send)).toList();
  }

  static byte[] read(Column column, Function<Request, Response> node) {
    String cql = "SELECT %s FROM k.%s WHERE k = 1 LIMIT 1".formatted(column.name, column.table);
    Response.Rows row = (Response.Rows) node.apply(FuzzedNodes.query(cql, ConsistencyLevel.ONE));
    return Arrays.copyOfRange(row.rows(), Integer.BYTES, row.rowsLength());
  }

  static List<byte[]> binarySeeds() throws IOException {
    List<byte[]> values = Specimens.get().values;
    return IntStream.range(0, values.size()).mapToObj(i -> Inputs.of(i, values.get(i))).toList();
  }

  public static List<byte[]> textSeeds(BiFunction<CqlType, byte[], String> format)
      throws IOException {
    return binarySeeds().stream()
        .map(seed ->
            Inputs.of(seed[0], format.apply(typeOf(seed), Inputs.after(seed, 1)).getBytes(UTF_8)))
        .toList();
  }

  /** A value that passes the check must be fit for all that a node does with it. */
  static void binary(byte[] input) {
    CqlType type = typeOf(input);
    byte[] value = Inputs.after(input, 1);
    try {
      JavaValues.decode(type, value); // the driver decodes without the check
      ValueCheck.check(type, value, 0, value.length);
    } catch (InvalidValueException e) {
      throw new Refused(e.getMessage());
    }
    byte[] normal =
        NormalForm.isNeededBy(type) ? NormalForm.of(type, value, 0, value.length) : value;
    ValueFormat.toCql(type, normal);
    ValueFormat.toJson(type, normal);
    if (type != CqlType.Scalar.DURATION && normal.length > 0) {
      ByteSink decoded = new ByteSink();
      ByteComparable.decode(type, ByteComparable.encode(type, normal), 0, decoded);
      if (ByteComparable.compare(type, normal, decoded.toByteArray()) != 0) {
        throw new AssertionError("a key of type " + type + " is read back as another value");
      }
    }
  }
}
