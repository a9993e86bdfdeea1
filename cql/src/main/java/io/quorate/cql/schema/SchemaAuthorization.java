package io.quorate.cql.schema;

import static io.quorate.metadata.roles.Permission.ALTER;
import static io.quorate.metadata.roles.Permission.CREATE;
import static io.quorate.metadata.roles.Permission.DROP;
import static io.quorate.metadata.roles.Permission.SELECT;

import io.quorate.cql.parser.ParsedStatement;
import io.quorate.cql.parser.QualifiedName;
import io.quorate.cql.request.Permissions;
import io.quorate.cql.request.Schema;
import io.quorate.metadata.roles.Access;
import io.quorate.metadata.roles.Resource;
import io.quorate.metadata.schema.TableMetadata;

/** The permissions that changes of the schema need. They are the same as in Cassandra 5.0. */
final class SchemaAuthorization {
  private SchemaAuthorization() {}

  /**
   * Checks a change of the schema.
   *
   * @throws io.quorate.cql.request.RequestException if a permission is missing
   */
  static void check(ParsedStatement.SchemaStatement statement, Schema schema, Access access) {
    switch (statement) {
      case ParsedStatement.CreateKeyspace create ->
          Permissions.require(access, CREATE, Resource.ALL_KEYSPACES);
      case ParsedStatement.AlterKeyspace alter ->
          Permissions.require(access, ALTER, Resource.keyspace(alter.name()));
      case ParsedStatement.DropKeyspace drop ->
          Permissions.require(access, DROP, Resource.keyspace(drop.name()));
      case ParsedStatement.CreateTable create ->
          Permissions.require(access, CREATE, beside(create.table(), schema));
      case ParsedStatement.CreateTableLike like -> {
        Permissions.require(access, SELECT, table(like.source(), schema));
        Permissions.require(access, CREATE, beside(like.table(), schema));
      }
      case ParsedStatement.AlterTable alter ->
          Permissions.require(access, ALTER, table(alter.table(), schema));
      case ParsedStatement.DropTable drop ->
          Permissions.require(access, DROP, table(drop.table(), schema));
      case ParsedStatement.CreateType create ->
          Permissions.require(access, CREATE, beside(create.type(), schema));
      case ParsedStatement.AlterType alter ->
          Permissions.require(access, ALTER, beside(alter.type(), schema));
      case ParsedStatement.DropType drop ->
          Permissions.require(access, DROP, beside(drop.type(), schema));
      case ParsedStatement.CreateIndex create ->
          Permissions.require(access, ALTER, table(create.table(), schema));
      case ParsedStatement.CreateView create ->
          Permissions.require(
              access,
              ALTER,
              Resource.table(schema.keyspaceOf(create.view()), create.table().name()));
      case ParsedStatement.AlterView alter -> checkView(alter.view(), schema, access);
      case ParsedStatement.DropView drop -> checkView(drop.view(), schema, access);
      case ParsedStatement.Annotate annotate ->
          Permissions.require(
              access,
              ALTER,
              switch (annotate.target()) {
                case KEYSPACE -> Resource.keyspace(schema.keyspaceOf(annotate.object()));
                case TABLE, COLUMN -> table(annotate.object(), schema);
                case TYPE, FIELD -> beside(annotate.object(), schema);
              });
      case ParsedStatement.DropUnsupported drop ->
          Permissions.require(access, DROP, beside(drop.name(), schema));
      case ParsedStatement.DropIndex drop -> {
        TableMetadata table = schema.tableOfIndex(drop.index());
        if (table != null) {
          Permissions.require(access, ALTER, table);
        }
      }
    }
  }

  private static void checkView(QualifiedName name, Schema schema, Access access) {
    TableMetadata view = schema.view(name);
    if (view != null) {
      Permissions.require(access, ALTER, view);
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
