package io.quorate.cql.request;

import io.quorate.cql.parser.QualifiedName;
import io.quorate.cql.system.SystemTables;
import io.quorate.cql.system.VirtualTable;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.roles.Resource;
import io.quorate.metadata.schema.ColumnMetadata;
import io.quorate.metadata.schema.KeyspaceMetadata;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.protocol.ColumnSpec;
import io.quorate.protocol.types.CqlType;
import io.quorate.protocol.types.CqlType.UserType;
import io.quorate.protocol.types.Identifiers;
import io.quorate.protocol.types.TypeParser;
import org.jspecify.annotations.Nullable;

/** Looks up names in a snapshot of the metadata. Immutable. */
public record Schema(
    ClusterMetadata metadata, SystemTables system, @Nullable String currentKeyspace) {

  public String keyspaceOf(QualifiedName name) {
    String keyspace = name.keyspace() != null ? name.keyspace() : currentKeyspace;
    if (keyspace == null) {
      throw RequestException.invalid(
          "No keyspace has been specified. USE a keyspace, or explicitly specify"
              + " keyspace.tablename");
    }
    return keyspace;
  }

  /** Returns the keyspace of a name in a change of the schema. Refuses a system keyspace. */
  public String modifiableKeyspaceOf(QualifiedName name) {
    String keyspace = keyspaceOf(name);
    checkModifiable(keyspace);
    return keyspace;
  }

  /** Refuses a change of a system keyspace. */
  public void checkModifiable(String keyspace) {
    if (system.isSystem(keyspace)) {
      throw RequestException.unauthorized(keyspace + " keyspace is not user-modifiable.");
    }
  }

  public KeyspaceMetadata keyspace(String name) {
    KeyspaceMetadata keyspace = metadata.keyspace(name);
    if (keyspace == null) {
      if (system.isSystem(name)) {
        throw RequestException.invalid(name + " keyspace is not user-modifiable.");
      }
      throw RequestException.invalid("keyspace " + name + " does not exist");
    }
    return keyspace;
  }

  /** Like {@link #keyspace}, with the message of a change of the schema. */
  public KeyspaceMetadata existingKeyspace(String name, String subject) {
    KeyspaceMetadata keyspace = metadata.keyspace(name);
    if (keyspace == null) {
      throw RequestException.invalid(subject + " '" + name + "' doesn't exist");
    }
    return keyspace;
  }

  public boolean hasKeyspace(String name) {
    return metadata.keyspace(name) != null || system.isSystem(name);
  }

  public @Nullable VirtualTable virtualTable(QualifiedName name) {
    String keyspace = keyspaceOf(name);
    if (!system.isSystem(keyspace)) {
      return null;
    }
    VirtualTable table = system.table(keyspace, name.name());
    if (table == null) {
      throw RequestException.invalid("table " + name.name() + " does not exist");
    }
    return table;
  }

  /** Returns a materialized view; null if there is no such view. */
  public @Nullable TableMetadata view(QualifiedName name) {
    KeyspaceMetadata keyspace = metadata.keyspace(keyspaceOf(name));
    return keyspace == null ? null : keyspace.view(name.name());
  }

  /** Returns a table or a materialized view. */
  public TableMetadata table(QualifiedName name) {
    TableMetadata stored = keyspace(keyspaceOf(name)).table(name.name());
    TableMetadata table = stored != null ? stored : view(name);
    if (table == null) {
      throw RequestException.invalid("table " + name.name() + " does not exist");
    }
    return table;
  }

  public static ColumnMetadata column(TableMetadata table, String name) {
    ColumnMetadata column = table.column(name);
    if (column == null) {
      throw RequestException.invalid(
          "Undefined column name "
              + Identifiers.quoteIfNeeded(name)
              + " in table "
              + Identifiers.quoteIfNeeded(table.keyspace())
              + "."
              + Identifiers.quoteIfNeeded(table.name()));
    }
    return column;
  }

  /** Describes a column of a result, or the receiver of a term, in a statement on the table. */
  public static ColumnSpec spec(TableMetadata table, String name, CqlType type) {
    return new ColumnSpec(table.keyspace(), table.name(), name, type);
  }

  public static ColumnSpec spec(TableMetadata table, ColumnMetadata column) {
    return spec(table, column.name(), column.type());
  }

  /** Returns the table that has an index; null if there is no such index. */
  public @Nullable TableMetadata tableOfIndex(QualifiedName index) {
    KeyspaceMetadata keyspace = metadata.keyspace(keyspaceOf(index));
    return keyspace == null ? null : keyspace.tableOfIndex(index.name());
  }

  /** Adds the current keyspace to a table that was named without a keyspace. */
  public Resource qualified(Resource resource) {
    return resource.kind() == Resource.Kind.TABLE && resource.keyspace().isEmpty()
        ? Resource.table(keyspaceOf(new QualifiedName(null, resource.name())), resource.name())
        : resource;
  }

  public boolean has(Resource resource) {
    return switch (resource.kind()) {
      case ALL_KEYSPACES, ALL_ROLES, ALL_NODES -> true;
      case KEYSPACE, ALL_TABLES -> hasKeyspace(resource.keyspace());
      case TABLE ->
          metadata.table(resource.keyspace(), resource.name()) != null
              || view(new QualifiedName(resource.keyspace(), resource.name())) != null
              || system.table(resource.keyspace(), resource.name()) != null;
      case ROLE -> metadata.roles().named(resource.name()) != null;
    };
  }

  /** The user types that can be used in {@code keyspace}. */
  public TypeParser.UserTypes userTypes(String keyspace) {
    KeyspaceMetadata found = metadata.keyspace(keyspace);
    return (typeKeyspace, name) -> {
      if (typeKeyspace != null && !typeKeyspace.equals(keyspace)) {
        throw RequestException.invalid(
            "Statement on keyspace "
                + keyspace
                + " cannot refer to a user type in keyspace "
                + typeKeyspace
                + "; user types can only be used in the keyspace they are defined"
                + " in");
      }
      UserType type = found == null ? null : found.type(name);
      if (type == null) {
        throw RequestException.invalid("Unknown type " + keyspace + "." + name);
      }
      return type;
    };
  }
}
