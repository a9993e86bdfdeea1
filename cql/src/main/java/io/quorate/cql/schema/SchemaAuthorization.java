package io.quorate.cql.schema;

import static io.quorate.metadata.roles.Permission.ALTER;
import static io.quorate.metadata.roles.Permission.CREATE;
import static io.quorate.metadata.roles.Permission.DROP;
import static io.quorate.metadata.roles.Permission.SELECT;

import io.quorate.cql.parser.QualifiedName;
import io.quorate.cql.parser.Statement;
import io.quorate.cql.request.Permissions;
import io.quorate.cql.request.Schema;
import io.quorate.metadata.TableMetadata;
import io.quorate.metadata.roles.Access;
import io.quorate.metadata.roles.Resource;

/** The permissions that changes of the schema need. They are the same as in Cassandra 5.0. */
final class SchemaAuthorization {
  private SchemaAuthorization() {}

  /**
   * Checks a change of the schema.
   *
   * @throws RequestException if a permission is missing
   */
  static void check(Statement.SchemaStatement statement, Schema schema, Access access) {
    switch (statement) {
      case Statement.CreateKeyspace create ->
          Permissions.require(access, CREATE, Resource.ALL_KEYSPACES);
      case Statement.AlterKeyspace alter ->
          Permissions.require(access, ALTER, Resource.keyspace(alter.name()));
      case Statement.DropKeyspace drop ->
          Permissions.require(access, DROP, Resource.keyspace(drop.name()));
      case Statement.CreateTable create ->
          Permissions.require(access, CREATE, beside(create.table(), schema));
      case Statement.CreateTableLike like -> {
        Permissions.require(access, SELECT, table(like.source(), schema));
        Permissions.require(access, CREATE, beside(like.table(), schema));
      }
      case Statement.AlterTable alter ->
          Permissions.require(access, ALTER, table(alter.table(), schema));
      case Statement.DropTable drop ->
          Permissions.require(access, DROP, table(drop.table(), schema));
      case Statement.CreateType create ->
          Permissions.require(access, CREATE, beside(create.type(), schema));
      case Statement.AlterType alter ->
          Permissions.require(access, ALTER, beside(alter.type(), schema));
      case Statement.DropType drop ->
          Permissions.require(access, DROP, beside(drop.type(), schema));
      case Statement.CreateIndex create ->
          Permissions.require(access, ALTER, table(create.table(), schema));
      case Statement.DropUnsupported drop ->
          Permissions.require(access, DROP, beside(drop.name(), schema));
      case Statement.DropIndex drop -> {
        TableMetadata table = schema.tableOfIndex(drop.index());
        if (table != null) {
          Permissions.require(access, ALTER, table);
        }
      }
    }
  }

  private static Resource table(QualifiedName name, Schema schema) {
    return Resource.table(schema.keyspaceOf(name), name.name());
  }

  /** Returns all tables in the keyspace of a table or type. */
  private static Resource beside(QualifiedName name, Schema schema) {
    return Resource.allTables(schema.keyspaceOf(name));
  }
}
