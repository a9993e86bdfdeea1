package io.quorate.metadata.schema;

import io.quorate.protocol.types.CqlType;
import io.quorate.protocol.types.CqlType.ListType;
import io.quorate.protocol.types.CqlType.MapType;
import io.quorate.protocol.types.CqlType.Scalar;
import io.quorate.protocol.types.CqlType.SetType;
import io.quorate.protocol.types.CqlType.TupleType;
import io.quorate.protocol.types.CqlType.UserType;
import io.quorate.protocol.types.CqlType.VectorType;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Finds and replaces user types inside other types. */
public final class UserTypes {
  private UserTypes() {}

  /** Returns all user types that {@code type} is or contains. */
  public static List<UserType> in(CqlType type) {
    List<UserType> found = new ArrayList<>();
    collect(type, found);
    return found;
  }

  private static void collect(CqlType type, List<UserType> found) {
    if (type instanceof UserType user) {
      found.add(user);
    }
    type.parts().forEach(part -> collect(part, found));
  }

  /** Returns {@code type} with each occurrence of a user type replaced by its new definition. */
  public static CqlType replace(CqlType type, UserType replacement) {
    return replace(
        type,
        user ->
            user.keyspace().equals(replacement.keyspace()) && user.name().equals(replacement.name())
                ? replacement
                : null);
  }

  /**
   * Returns {@code type} with other definitions of its user types.
   *
   * @param definitions gives null for a user type whose own definition stays
   */
  public static CqlType replace(CqlType type, Function<UserType, @Nullable UserType> definitions) {
    UserType replacement = type instanceof UserType user ? definitions.apply(user) : null;
    if (replacement != null) {
      return type.isFrozen() ? replacement.freeze() : replacement;
    }
    return withParts(type, type.parts().stream().map(part -> replace(part, definitions)).toList());
  }

  /** Returns {@code type} with other types of its elements or fields. */
  static CqlType withParts(CqlType type, List<CqlType> parts) {
    return switch (type) {
      case Scalar scalar -> scalar;
      case VectorType vector -> new VectorType(parts.get(0), vector.dimension());
      case ListType list -> new ListType(parts.get(0), list.isFrozen());
      case SetType set -> new SetType(parts.get(0), set.isFrozen());
      case MapType map -> new MapType(parts.get(0), parts.get(1), map.isFrozen());
      case TupleType tuple -> new TupleType(parts);
      case UserType user -> user.withFields(user.fieldNames(), parts);
    };
  }

  /** Describes a table or type that uses the user type; null if there is none. */
  public static @Nullable String findUse(KeyspaceMetadata keyspace, String typeName) {
    Predicate<CqlType> uses =
        type -> in(type).stream().anyMatch(used -> used.name().equals(typeName));
    List<String> types =
        keyspace.types().values().stream()
            .filter(uses)
            .map(UserType::name)
            .filter(name -> !name.equals(typeName))
            .limit(10)
            .toList();
    if (!types.isEmpty()) {
      return "user types " + String.join(", ", types);
    }
    List<String> tables =
        keyspace.tables().values().stream()
            .filter(table -> table.columns().stream().map(ColumnMetadata::type).anyMatch(uses))
            .map(TableMetadata::name)
            .limit(10)
            .toList();
    return tables.isEmpty() ? null : "tables " + String.join(", ", tables);
  }
}
