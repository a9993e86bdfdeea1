package io.quorate.protocol.types;

import io.quorate.protocol.types.CqlType.ListType;
import io.quorate.protocol.types.CqlType.MapType;
import io.quorate.protocol.types.CqlType.Scalar;
import io.quorate.protocol.types.CqlType.SetType;
import io.quorate.protocol.types.CqlType.TupleType;
import io.quorate.protocol.types.CqlType.UserType;
import io.quorate.protocol.types.CqlType.VectorType;
import java.util.List;

/** The type changes of a column after which its stored values can still be read. */
public final class StoredValues {
  private StoredValues() {}

  /**
   * Returns whether cells of one type are valid cells of another type. Examples are text as blob,
   * and a user type with new fields.
   */
  public static boolean canBeRead(CqlType stored, CqlType as) {
    return canBeRead(stored, as, false);
  }

  /**
   * Compares two types.
   *
   * @param inKey whether the values are used in keys: of rows, sets or maps. Their {@linkplain
   *     ByteComparable byte-comparable encoding} must then be the same, too
   */
  public static boolean canBeRead(CqlType stored, CqlType as, boolean inKey) {
    if (stored.kind() != as.kind() || stored.isFrozen() != as.isFrozen()) {
      return false;
    }
    return switch (stored.kind()) {
      case SCALAR -> canBeRead((Scalar) stored, (Scalar) as, inKey);
      case VECTOR -> {
        VectorType before = (VectorType) stored;
        VectorType after = (VectorType) as;
        yield before.dimension() == after.dimension()
            && canBeRead(before.element(), after.element(), inKey);
      }
      case LIST -> canBeRead(((ListType) stored).element(), ((ListType) as).element(), inKey);
      case SET -> canBeRead(((SetType) stored).element(), ((SetType) as).element(), true);
      case MAP ->
          canBeRead(((MapType) stored).key(), ((MapType) as).key(), true)
              && canBeRead(((MapType) stored).value(), ((MapType) as).value(), inKey);
      case TUPLE -> {
        List<CqlType> before = ((TupleType) stored).fieldTypes();
        List<CqlType> after = ((TupleType) as).fieldTypes();
        yield startsWith(after, before, inKey) && (!inKey || after.size() == before.size());
      }
      case USER -> {
        UserType before = (UserType) stored;
        UserType after = (UserType) as;
        yield before.mentions(after) && startsWith(after.fieldTypes(), before.fieldTypes(), inKey);
      }
    };
  }

  private static boolean canBeRead(Scalar stored, Scalar as, boolean inKey) {
    if (stored == as) {
      return true;
    }
    return switch (as) {
      case TEXT -> stored == Scalar.ASCII;
      case BLOB -> stored.isText();
      case UUID -> stored == Scalar.TIMEUUID && !inKey;
      case BIGINT -> stored == Scalar.TIMESTAMP && !inKey;
      case TIMESTAMP -> stored == Scalar.BIGINT && !inKey;
      default -> false;
    };
  }

  private static boolean startsWith(List<CqlType> longer, List<CqlType> shorter, boolean inKey) {
    if (longer.size() < shorter.size()) {
      return false;
    }
    for (int i = 0; i < shorter.size(); i++) {
      if (!canBeRead(shorter.get(i), longer.get(i), inKey)) {
        return false;
      }
    }
    return true;
  }
}
