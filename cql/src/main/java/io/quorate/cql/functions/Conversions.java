package io.quorate.cql.functions;

import io.quorate.metadata.schema.ColumnMetadata;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.protocol.types.BigEndian;
import io.quorate.protocol.types.CqlType;
import io.quorate.protocol.types.CqlType.Scalar;
import io.quorate.protocol.types.InvalidValueException;
import io.quorate.protocol.types.JavaValues;
import io.quorate.protocol.types.ValueCheck;
import io.quorate.protocol.types.ValueFormat;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The functions that convert values to and from blobs and JSON, and keys to tokens. */
final class Conversions {
  private Conversions() {}

  static List<ScalarFunction> blobs() {
    List<ScalarFunction> all = new ArrayList<>(blobs("varchar", Scalar.TEXT));
    for (Scalar type : Scalar.values()) {
      if (type != Scalar.BLOB) {
        all.addAll(blobs(type.toString(), type));
      }
    }
    return all;
  }

  private static List<ScalarFunction> blobs(String typeName, Scalar type) {
    ScalarFunction toBlob =
        new ScalarFunction(
            typeName + "_as_blob", List.of(type), Scalar.BLOB, (context, of) -> of.getFirst());
    return List.of(
        toBlob,
        toBlob.named(typeName + "asblob"),
        fromBlob("blob_as_", typeName, type),
        fromBlob("blobas", typeName, type));
  }

  private static ScalarFunction fromBlob(String prefix, String typeName, Scalar type) {
    return new ScalarFunction(
        prefix + typeName,
        List.of(Scalar.BLOB),
        type,
        (context, of) -> {
          byte[] bytes = of.getFirst();
          if (bytes == null) {
            return null;
          }
          try {
            ValueCheck.check(type, bytes, 0, bytes.length);
          } catch (InvalidValueException e) {
            throw new InvalidValueException(
                "In call to function system.%s, value 0x%s is not a valid binary representation for type %s"
                    .formatted(
                        prefix + typeName,
                        JsonDecoder.shown(HexFormat.of().formatHex(bytes)),
                        typeName),
                e);
          }
          return bytes;
        });
  }

  static List<Template> json() {
    return List.of(
        new Template("to_json", List.of("any"), Conversions::toJson),
        new Template("tojson", List.of("any"), Conversions::toJson),
        new Template("from_json", List.of("text"), Conversions::fromJson),
        new Template("fromjson", List.of("text"), Conversions::fromJson));
  }

  private static Function toJson(Template.Call call) {
    CqlType type = call.type(0, null);
    return new ScalarFunction(
        call.name(),
        List.of(type),
        Scalar.TEXT,
        (context, of) -> JavaValues.encode(Scalar.TEXT, ValueFormat.toJson(type, of.getFirst())));
  }

  private static Function fromJson(Template.Call call) {
    call.require(0, Scalar.TEXT);
    CqlType type = call.receiver();
    if (type == null) {
      throw new InvalidValueException(
          call.name() + "() cannot be used in the selection clause of a SELECT statement");
    }
    String name = call.name();
    List<CqlType> parameters = List.of(Scalar.TEXT);
    return new ScalarFunction(
        name,
        parameters,
        type,
        (context, of) -> {
          if (!(JavaValues.decode(Scalar.TEXT, of.getFirst()) instanceof String text)) {
            return null;
          }
          try {
            JsonDecoder decoder = new JsonDecoder(context);
            return decoder.decode(type, decoder.parse(text));
          } catch (InvalidValueException e) {
            throw FunctionFailure.of(name, parameters, e);
          }
        });
  }

  static ScalarFunction token(@Nullable TableMetadata table) {
    List<CqlType> keyTypes =
        table == null
            ? List.of()
            : table.partitionKey().stream().map(ColumnMetadata::type).toList();
    return new ScalarFunction(
        Functions.TOKEN,
        keyTypes,
        Scalar.BIGINT,
        (context, of) -> {
          List<byte[]> key = new ArrayList<>();
          for (byte[] column : of) {
            if (column == null) {
              return null;
            }
            key.add(column);
          }
          return BigEndian.ofLong(
              context.token(table != null && table.isView() ? table.keys().usualForms(key) : key));
        });
  }
}
