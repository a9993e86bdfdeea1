package io.quorate.metadata.codec;

import io.quorate.protocol.types.CqlType;
import io.quorate.protocol.types.CqlType.ListType;
import io.quorate.protocol.types.CqlType.MapType;
import io.quorate.protocol.types.CqlType.Scalar;
import io.quorate.protocol.types.CqlType.SetType;
import io.quorate.protocol.types.CqlType.TupleType;
import io.quorate.protocol.types.CqlType.UserType;
import io.quorate.protocol.types.CqlType.VectorType;
import io.quorate.protocol.types.InvalidTypeException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Binary encoding of CQL types. A user type includes its fields, so that a type can be decoded
 * without the schema.
 *
 * <pre>
 *   type := 1 name | 2 frozen element | 3 frozen element | 4 frozen key value | 5 count type*
 *         | 6 frozen keyspace name count (field type)* | 7 element dimension
 * </pre>
 */
final class TypeCodec {
  private static final int SCALAR = 1;
  private static final int LIST = 2;
  private static final int SET = 3;
  private static final int MAP = 4;
  private static final int TUPLE = 5;
  private static final int USER = 6;
  private static final int VECTOR = 7;

  /** Far more than CQL allows. Malformed bytes must not overflow the stack. */
  private static final int MAX_DEPTH = 256;

  private TypeCodec() {}

  static void write(MetadataOutput out, CqlType type) throws IOException {
    switch (type) {
      case Scalar scalar -> {
        out.writeByte(SCALAR);
        out.writeEnum(scalar);
      }
      case ListType list -> {
        out.writeByte(LIST);
        out.writeBoolean(list.isFrozen());
        write(out, list.element());
      }
      case SetType set -> {
        out.writeByte(SET);
        out.writeBoolean(set.isFrozen());
        write(out, set.element());
      }
      case MapType map -> {
        out.writeByte(MAP);
        out.writeBoolean(map.isFrozen());
        write(out, map.key());
        write(out, map.value());
      }
      case TupleType tuple -> {
        out.writeByte(TUPLE);
        out.writeList(tuple.fieldTypes(), TypeCodec::write);
      }
      case UserType user -> {
        out.writeByte(USER);
        out.writeBoolean(user.isFrozen());
        out.writeUTF(user.keyspace());
        out.writeUTF(user.name());
        out.writeInt(user.fieldNames().size());
        for (int i = 0; i < user.fieldNames().size(); i++) {
          out.writeUTF(user.fieldNames().get(i));
          write(out, user.fieldTypes().get(i));
        }
      }
      case VectorType vector -> {
        out.writeByte(VECTOR);
        write(out, vector.element());
        out.writeInt(vector.dimension());
      }
    }
  }

  static CqlType read(MetadataInput in) throws IOException {
    try {
      return read(in, 0);
    } catch (InvalidTypeException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  private static CqlType read(MetadataInput in, int depth) throws IOException {
    if (depth > MAX_DEPTH) {
      throw new IOException("a type is nested too deeply");
    }
    MetadataInput.Reader<CqlType> part = rest -> read(rest, depth + 1);
    int code = in.readByte();
    return switch (code) {
      case SCALAR -> in.readEnum(Scalar.values());
      case LIST -> {
        boolean frozen = in.readBoolean();
        yield new ListType(part.read(in), frozen);
      }
      case SET -> {
        boolean frozen = in.readBoolean();
        yield new SetType(part.read(in), frozen);
      }
      case MAP -> {
        boolean frozen = in.readBoolean();
        yield new MapType(part.read(in), part.read(in), frozen);
      }
      case TUPLE -> new TupleType(in.readList(part));
      case USER -> {
        boolean frozen = in.readBoolean();
        String keyspace = in.readText();
        String name = in.readText();
        List<String> fieldNames = new ArrayList<>();
        List<CqlType> fieldTypes = new ArrayList<>();
        for (int left = in.readInt(); left > 0; left--) {
          fieldNames.add(in.readText());
          fieldTypes.add(part.read(in));
        }
        yield new UserType(keyspace, name, fieldNames, fieldTypes, frozen);
      }
      case VECTOR -> new VectorType(part.read(in), in.readInt());
      default -> throw MetadataInput.unknown("kind " + code + " of type");
    };
  }

  static UserType readUserType(MetadataInput in) throws IOException {
    if (read(in) instanceof UserType user) {
      return user;
    }
    throw new IOException("another type stands in the place of a user type");
  }
}
