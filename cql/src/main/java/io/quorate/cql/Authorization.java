package io.quorate.cql;

import static io.quorate.coordinator.roles.Permission.ALTER;
import static io.quorate.coordinator.roles.Permission.CREATE;
import static io.quorate.coordinator.roles.Permission.DROP;
import static io.quorate.coordinator.roles.Permission.MODIFY;
import static io.quorate.coordinator.roles.Permission.SELECT;
import static io.quorate.coordinator.roles.Permission.SELECT_MASKED;
import static io.quorate.coordinator.roles.Permission.UNMASK;

import io.quorate.coordinator.metadata.ColumnMetadata;
import io.quorate.coordinator.metadata.TableMetadata;
import io.quorate.coordinator.roles.Access;
import io.quorate.coordinator.roles.Permission;
import io.quorate.coordinator.roles.Resource;
import io.quorate.cql.parser.QualifiedName;
import io.quorate.cql.parser.Statement;
import io.quorate.cql.system.SystemTables;
import java.util.List;

/**
 * The permissions that statements on rows and on the schema need. They are the same as in Cassandra
 * 5.0. A statement is checked at each execution. Every role may prepare statements and read the
 * schema, because drivers need both. Stateless.
 */
final class Authorization {
  private Authorization() {}

  /**
   * Checks a statement that reads or writes rows.
   *
   * @throws RequestException if a permission is missing
   */
  static void check(Plan plan, Access access) {
    if (access.isSuperuser()) {
      return;
    }
    switch (plan) {
      case Plan.Read read -> check(read.select(), access);
      case Plan.Write write -> check(write.modification(), access);
      case Plan.WriteBatch batch -> batch.modifications().forEach(each -> check(each, access));
      case Plan.ReadVirtual virtual -> {
        if (virtual.select().table().keyspace().equals(SystemTables.AUTH)) {
          require(access, SELECT, virtual.select().table());
        }
      }
      case Plan.Direct direct -> {} // checked when its names have been looked up
    }
  }

  private static void check(SelectPlan select, Access access) {
    require(access, SELECT, select.table());
    if (select.table().hasMasks()) {
      checkConditions(access, select.table(), select.restrictions().columns(select.table()));
    }
  }

  private static void check(ModificationPlan modification, Access access) {
    TableMetadata table = modification.table();
    require(access, MODIFY, table);
    if (modification.isConditional()) {
      require(access, SELECT, table);
      if (table.hasMasks()) {
        // The outcome shows whether a row has the given key and the given values.
        checkConditions(access, table, modification.restrictions().columns(table));
        checkConditions(access, table, modification.conditions().shown());
      }
    }
  }

  /** Refuses conditions on masked columns, with which a role could search for the true values. */
  private static void checkConditions(
      Access access, TableMetadata table, List<ColumnMetadata> columns) {
    List<String> masked =
        columns.stream().filter(each -> each.mask() != null).map(ColumnMetadata::name).toList();
    if (!masked.isEmpty() && !has(access, UNMASK, table) && !has(access, SELECT_MASKED, table)) {
      throw RequestException.unauthorized(
          ("User %s has no UNMASK nor SELECT_MASKED permission on table %s, cannot query masked"
                  + " columns %s")
              .formatted(access.name(), table, masked));
    }
  }

  /**
   * Checks a change of the schema.
   *
   * @throws RequestException if a permission is missing
   */
  static void check(Statement.SchemaStatement statement, Schema schema, Access access) {
    switch (statement) {
      case Statement.CreateKeyspace create -> require(access, CREATE, Resource.ALL_KEYSPACES);
      case Statement.AlterKeyspace alter -> require(access, ALTER, Resource.keyspace(alter.name()));
      case Statement.DropKeyspace drop -> require(access, DROP, Resource.keyspace(drop.name()));
      case Statement.CreateTable create -> require(access, CREATE, beside(create.table(), schema));
      case Statement.CreateTableLike like -> {
        require(access, SELECT, table(like.source(), schema));
        require(access, CREATE, beside(like.table(), schema));
      }
      case Statement.AlterTable alter -> require(access, ALTER, table(alter.table(), schema));
      case Statement.DropTable drop -> require(access, DROP, table(drop.table(), schema));
      case Statement.CreateType create -> require(access, CREATE, beside(create.type(), schema));
      case Statement.AlterType alter -> require(access, ALTER, beside(alter.type(), schema));
      case Statement.DropType drop -> require(access, DROP, beside(drop.type(), schema));
      case Statement.CreateIndex create -> require(access, ALTER, table(create.table(), schema));
      case Statement.DropIndex drop -> {
        TableMetadata table = schema.tableOfIndex(drop.index());
        if (table != null) {
          require(access, ALTER, table);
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

  static boolean has(Access access, Permission permission, TableMetadata table) {
    return access.hasOnTable(permission, table.id(), table.keyspace(), table.name());
  }

  static void require(Access access, Permission permission, TableMetadata table) {
    if (!has(access, permission, table)) {
      throw RequestException.unauthorized(
          access.lacks(permission, Resource.table(table.keyspace(), table.name())));
    }
  }

  static void require(Access access, Permission permission, Resource resource) {
    if (!access.has(permission, resource)) {
      throw RequestException.unauthorized(access.lacks(permission, resource));
    }
  }
}
