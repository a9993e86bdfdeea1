package io.quorate.cql.schema;

import io.quorate.cql.request.RequestException;
import io.quorate.protocol.types.TypeSize;

/** The limits of names and types in the schema. Each check throws a {@link RequestException}. */
final class SchemaLimits {
  private static final int MAX_KEYSPACE_NAME_LENGTH = 48;

  /** The limit for the names of tables, indexes, types and fields. */
  static final int MAX_NAME_LENGTH = 222;

  private SchemaLimits() {}

  static void checkKeyspaceName(String name) {
    if (!name.matches("\\w+")) {
      throw RequestException.invalid(
          "Keyspace name must not be empty and must contain alphanumeric or underscore characters only"
              + " (got \""
              + name
              + "\")");
    }
    if (name.length() > MAX_KEYSPACE_NAME_LENGTH) {
      throw RequestException.invalid(tooLong("Keyspace", name, MAX_KEYSPACE_NAME_LENGTH));
    }
  }

  static void checkTableName(String keyspace, String name) {
    String table = keyspace + "." + name + ": ";
    if (!name.matches("\\w+")) {
      throw RequestException.config(
          table
              + "Table name must not be empty or not contain non-alphanumeric-underscore"
              + " characters (got \""
              + name
              + "\")");
    }
    if (name.length() > MAX_NAME_LENGTH) {
      throw RequestException.config(table + tooLong("Table", name, MAX_NAME_LENGTH));
    }
  }

  /** Limits the name of a type or field, because the metadata repeats it wherever it is used. */
  static String checkedName(String what, String name) {
    if (name.length() > MAX_NAME_LENGTH) {
      throw RequestException.invalid(tooLong(what, name, MAX_NAME_LENGTH));
    }
    return name;
  }

  private static String tooLong(String what, String name, int maxLength) {
    return "%s name must not be more than %d characters long (got %d characters for \"%s\")"
        .formatted(what, maxLength, name.length(), name);
  }

  /**
   * Refuses a type or table that is too large for the memory of the nodes.
   *
   * @param size the size of all its fields or columns ({@link TypeSize})
   */
  static void checkSize(String typeOrTable, long size) {
    if (size > TypeSize.MAX) {
      throw RequestException.invalid(
          typeOrTable
              + " would have more than "
              + TypeSize.MAX
              + " fields, including those of nested types");
    }
  }

  /** Refuses a type or table with types so deep that the nodes could not process them. */
  static void checkDepth(String typeOrTable, int depth) {
    if (depth > TypeSize.MAX_DEPTH) {
      throw RequestException.invalid(
          typeOrTable + " would have more than " + TypeSize.MAX_DEPTH + " levels of nested types");
    }
  }
}
