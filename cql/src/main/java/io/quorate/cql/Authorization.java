package io.quorate.cql;

import static io.quorate.metadata.roles.Permission.MODIFY;
import static io.quorate.metadata.roles.Permission.SELECT;
import static io.quorate.metadata.roles.Permission.SELECT_MASKED;
import static io.quorate.metadata.roles.Permission.UNMASK;

import io.quorate.cql.parser.ParsedStatement;
import io.quorate.cql.read.SelectPlan;
import io.quorate.cql.request.Permissions;
import io.quorate.cql.request.RequestException;
import io.quorate.cql.system.ActivityTables;
import io.quorate.cql.system.SystemTables;
import io.quorate.cql.transaction.TransactionPlan;
import io.quorate.cql.write.ModificationPlan;
import io.quorate.metadata.roles.Access;
import io.quorate.metadata.roles.Resource;
import io.quorate.metadata.schema.ColumnMetadata;
import io.quorate.metadata.schema.TableMetadata;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;

/**
 * The permissions that statements on rows need. They are the same as in Cassandra 5.0. A statement
 * is checked at each execution. Every role may prepare statements and read the schema, because
 * drivers need both. Stateless.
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
      case Plan.Explained explained -> check(explained.select(), access);
      case Plan.Write write -> check(write.modification(), access);
      case Plan.WriteBatch batch -> batch.modifications().forEach(each -> check(each, access));
      case Plan.Transact transact -> check(transact.transaction(), access);
      case Plan.ReadVirtual virtual -> {
        TableMetadata table = virtual.select().table();
        // A role that may look at the nodes gets the same facts from nodetool.
        if (table.keyspace().equals(SystemTables.AUTH)
            || (ActivityTables.needsPermission(table) && !access.has(SELECT, Resource.ALL_NODES))) {
          Permissions.require(access, SELECT, table);
        }
      }
      case Plan.Direct direct -> {} // checked when its names have been looked up
    }
  }

  /** Returns whether a statement shows only the schema or the nodes, as drivers need them. */
  static boolean isOpenToAll(Plan plan) {
    return switch (plan) {
      case Plan.ReadVirtual virtual -> SystemTables.isForDrivers(virtual.select().table());
      case Plan.Direct direct ->
          direct.statement() instanceof ParsedStatement.Use
              || direct.statement() instanceof ParsedStatement.Describe;
      default -> false;
    };
  }

  /**
   * Checks a statement whose {@code now_in_seconds} lies in the future. Read repair may store the
   * expiry of values some seconds early for such a read.
   */
  static void checkEarlyExpiry(Plan plan, Access access) {
    SelectPlan select =
        switch (plan) {
          case Plan.Read read -> read.select();
          case Plan.Explained explained -> explained.select();
          default -> null; // needs MODIFY anyway, or reads by the clock of a node
        };
    if (select != null && !Permissions.has(access, MODIFY, select.table())) {
      throw RequestException.unauthorized(
          "User %s has no MODIFY permission on table %s, cannot read with a future now_in_seconds"
              .formatted(access.name(), select.table()));
    }
  }

  private static void check(SelectPlan select, Access access) {
    Permissions.require(access, SELECT, select.table());
    if (select.table().hasMasks()) {
      List<ColumnMetadata> searched =
          new ArrayList<>(select.restrictions().columns(select.table()));
      if (select.nearest() != null) {
        searched.add(select.nearest().column());
      }
      if (select.table().isView()) {
        // The order of the rows, and the rows that are missing, would show the true values.
        TableMetadata view = select.table();
        view.columns().stream()
            .filter(each -> each.isPrimaryKey() && !searched.contains(each))
            .filter(each -> view.keys().regularColumn().equals(OptionalInt.of(each.id())))
            .forEach(searched::add);
      }
      checkConditions(access, select.table(), searched);
      if (select.changes() != null) {
        checkKeysOfChanges(access, select.table());
      }
    }
  }

  /** A cursor and the bounds of a slice show true keys, and a copy cannot do without them. */
  private static void checkKeysOfChanges(Access access, TableMetadata table) {
    for (ColumnMetadata column : table.columns()) {
      if (column.isPrimaryKey()
          && column.mask() != null
          && !Permissions.has(access, UNMASK, table)) {
        throw RequestException.unauthorized(
            "User %s has no UNMASK permission on table %s, cannot read changes with masked key column %s"
                .formatted(access.name(), table, column.name()));
      }
    }
  }

  private static void check(ModificationPlan modification, Access access) {
    TableMetadata table = modification.table();
    Permissions.require(access, MODIFY, table);
    if (table.hasMasks()) {
      // The error for a wrong index shows the length of a list. A client could also remove a
      // guessed value, and see whether the length changes.
      checkConditions(access, table, modification.readColumns());
    }
    if (modification.isConditional()) {
      Permissions.require(access, SELECT, table);
      if (table.hasMasks()) {
        // The outcome shows whether a row has the given key and the given values.
        checkConditions(access, table, modification.restrictions().columns(table));
        checkConditions(access, table, modification.conditions().shown());
      }
    }
  }

  private static void check(TransactionPlan transaction, Access access) {
    transaction.reads().forEach(select -> check(select, access));
    for (ModificationPlan change : transaction.allChanges()) {
      check(change, access);
      if (change.readsRows()) {
        Permissions.require(access, SELECT, change.table());
        checkConditions(access, change.table(), change.restrictions().columns(change.table()));
      }
    }
    transaction
        .compared()
        .forEach(each -> checkConditions(access, each.table(), List.of(each.column())));
    for (TransactionPlan.MaskedColumn each : transaction.copied()) {
      if (!Permissions.has(access, UNMASK, each.table())) {
        throw RequestException.unauthorized(
            "User %s has no UNMASK permission on table %s, cannot use masked column %s in a change"
                .formatted(access.name(), each.table(), each.column().name()));
      }
    }
  }

  /** Refuses conditions on masked columns, with which a role could search for the true values. */
  private static void checkConditions(
      Access access, TableMetadata table, List<ColumnMetadata> columns) {
    List<String> masked =
        columns.stream().filter(each -> each.mask() != null).map(ColumnMetadata::name).toList();
    if (!masked.isEmpty()
        && !Permissions.has(access, UNMASK, table)
        && !Permissions.has(access, SELECT_MASKED, table)) {
      throw RequestException.unauthorized(
          ("User %s has no UNMASK nor SELECT_MASKED permission on table %s, cannot query masked"
                  + " columns %s")
              .formatted(access.name(), table, masked));
    }
  }
}
