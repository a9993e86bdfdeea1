package io.quorate.cql.parser;

import io.quorate.metadata.roles.Permission;
import io.quorate.metadata.roles.Resource;
import io.quorate.metadata.schema.Annotations;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A parsed statement. */
public sealed interface ParsedStatement {

  /** An EXPLAIN statement, which shows the plan of a SELECT and does not run it. */
  record Explain(Select select) implements ParsedStatement {}

  /** A SELECT statement. {@code selectors} is empty for {@code *}. */
  record Select(
      QualifiedName table,
      boolean json,
      boolean distinct,
      List<Selector> selectors,
      List<Relation> where,
      List<Term> groupBy,
      List<Ordering> orderBy,
      @Nullable Term perPartitionLimit,
      @Nullable Term limit,
      boolean allowFiltering,
      @Nullable Term annOptions,
      boolean pagesCells,
      @Nullable Changes changes,
      @Nullable Term timeout)
      implements ParsedStatement {}

  /**
   * The clause {@code CHANGES AFTER}.
   *
   * @param cursor null for {@code NOW}
   */
  record Changes(@Nullable Term cursor) {}

  /**
   * @param near the vector after {@code ANN OF}; null for an order by value
   */
  record Ordering(String column, boolean descending, @Nullable Term near) {}

  /** An INSERT, UPDATE or DELETE. */
  sealed interface Modification extends ParsedStatement {
    QualifiedName table();

    Attributes attributes();

    Conditions conditions();
  }

  /** The attributes in a {@code USING} clause. */
  record Attributes(@Nullable Term timestamp, @Nullable Term timeToLive, @Nullable Term timeout) {}

  /** An IF clause. {@code columns} is empty unless the kind is {@link Kind#COLUMNS}. */
  record Conditions(Conditions.Kind kind, List<Condition> columns) {
    public static final Conditions NONE = new Conditions(Conditions.Kind.NONE, List.of());

    /** The kind of IF clause. */
    public enum Kind {
      /** There is none. */
      NONE,
      EXISTS,
      NOT_EXISTS,
      COLUMNS
    }
  }

  /**
   * A condition of an IF clause on a column, on one of its elements, or on one of its fields.
   *
   * @param value for IN, a list or a marker
   */
  record Condition(
      String column,
      @Nullable Term element,
      @Nullable String field,
      Relation.Operator operator,
      Term value) {}

  record Insert(
      QualifiedName table,
      List<String> columns,
      List<Term> values,
      Conditions conditions,
      Attributes attributes)
      implements Modification {}

  /**
   * An {@code INSERT JSON}.
   *
   * @param keepsOmitted whether it has {@code DEFAULT UNSET}
   */
  record InsertJson(
      QualifiedName table,
      Term json,
      boolean keepsOmitted,
      Conditions conditions,
      Attributes attributes)
      implements Modification {}

  record Update(
      QualifiedName table,
      Attributes attributes,
      List<Assignment> assignments,
      List<Relation> where,
      Conditions conditions)
      implements Modification {}

  /** Deletes columns, or whole rows if there are no columns. */
  record Delete(
      QualifiedName table,
      List<Deletion> deletions,
      Attributes attributes,
      List<Relation> where,
      Conditions conditions)
      implements Modification {}

  /** An assignment in a SET clause. */
  record Assignment(String column, Operation operation, @Nullable Term key, Term value) {

    /** The kind of assignment. */
    public enum Operation {
      /** {@code c = value}. */
      SET,
      /** {@code c = c + value}. */
      APPEND,
      /** {@code c = value + c}. */
      PREPEND,
      /** {@code c = c - value}. */
      REMOVE,
      /** {@code c[key] = value}. */
      SET_ELEMENT,
      /** {@code c.field = value}; the key is the name of the field as a string. */
      SET_FIELD
    }
  }

  /** A column to delete, or one of its elements or fields. */
  record Deletion(String column, @Nullable Term element, @Nullable String field) {}

  record Batch(Batch.Kind kind, Attributes attributes, List<Modification> modifications)
      implements ParsedStatement {

    /** The kind of batch. */
    public enum Kind {
      LOGGED,
      UNLOGGED,
      COUNTER
    }
  }

  /**
   * A transaction. It has a SELECT from a table, or returned values, or neither.
   *
   * @param branches the branches of its IF. An ELSE is a branch whose condition always holds
   * @param changes the changes outside the IF
   */
  record TransactionBlock(
      List<Let> lets,
      @Nullable Select select,
      List<Selector> returned,
      List<Branch> branches,
      List<Modification> changes)
      implements ParsedStatement {

    /** Returns all SELECT, INSERT, UPDATE and DELETE statements. */
    public List<ParsedStatement> statements() {
      List<ParsedStatement> all = new ArrayList<>();
      lets.forEach(let -> all.add(let.select()));
      if (select != null) {
        all.add(select);
      }
      branches.forEach(branch -> all.addAll(branch.changes()));
      all.addAll(changes);
      return all;
    }
  }

  /** {@code LET name = (SELECT ...)}. */
  record Let(String name, Select select) {}

  record Branch(ParsedCondition condition, List<Modification> changes) {}

  record Truncate(QualifiedName table, @Nullable Term timeout) implements ParsedStatement {}

  record Use(String keyspace) implements ParsedStatement {}

  /** A change of the schema. */
  sealed interface SchemaStatement extends ParsedStatement {}

  record CreateKeyspace(String name, boolean ifNotExists, Map<String, Object> properties)
      implements SchemaStatement {}

  record AlterKeyspace(String name, boolean ifExists, Map<String, Object> properties)
      implements SchemaStatement {}

  record DropKeyspace(String name, boolean ifExists) implements SchemaStatement {}

  /**
   * A CREATE TABLE statement.
   *
   * @param clusteringOrder in the order of the clause; empty if there is none
   * @param properties the values are strings, or maps of strings
   */
  record CreateTable(
      QualifiedName table,
      boolean ifNotExists,
      List<ColumnDefinition> columns,
      int primaryKeyCount,
      List<String> partitionKey,
      List<String> clustering,
      List<Ordering> clusteringOrder,
      boolean compactStorage,
      Map<String, Object> properties)
      implements SchemaStatement {}

  /**
   * {@code CREATE TABLE table LIKE source}. The properties replace those of the source.
   *
   * @param annotations the kinds of texts that are copied
   */
  record CreateTableLike(
      QualifiedName table,
      QualifiedName source,
      boolean ifNotExists,
      boolean withIndexes,
      Set<Annotations.Kind> annotations,
      Map<String, Object> properties)
      implements SchemaStatement {}

  /**
   * The definition of a column or field.
   *
   * @param type as CQL text
   * @param mask the call after MASKED WITH; null if there is none
   */
  record ColumnDefinition(
      String name,
      String type,
      boolean isStatic,
      Term.@Nullable Call mask,
      List<Constraint> constraints) {}

  /**
   * One condition after CHECK.
   *
   * @param name of a function or column; null for NOT NULL
   * @param isCall whether the name is followed by parentheses
   * @param operator null if nothing is compared. Then the operand is null too
   */
  record Constraint(
      @Nullable String name,
      boolean isCall,
      Relation.@Nullable Operator operator,
      Term.@Nullable Literal operand) {
    static final Constraint NOT_NULL = new Constraint(null, false, null, null);
  }

  record AlterTable(QualifiedName table, boolean ifExists, TableChange change)
      implements SchemaStatement {}

  /** The kind of change of a table. */
  sealed interface TableChange {}

  record AddColumns(boolean ifNotExists, List<ColumnDefinition> columns) implements TableChange {}

  /**
   * Drops columns.
   *
   * @param timestampMicros the time up to which written values are dropped; null for now
   */
  record DropColumns(boolean ifExists, List<String> columns, @Nullable Long timestampMicros)
      implements TableChange {}

  record RenameColumns(boolean ifExists, List<Renaming> renamings) implements TableChange {}

  record AlterColumnType(String column) implements TableChange {}

  /** Sets the mask of a column. A mask of null removes it. */
  record MaskColumn(boolean ifExists, String column, Term.@Nullable Call mask)
      implements TableChange {}

  /** Replaces all constraints of a column. DROP CHECK has none. */
  record CheckColumn(boolean ifExists, String column, List<Constraint> constraints)
      implements TableChange {}

  record SetOptions(Map<String, Object> properties) implements TableChange {}

  record Renaming(String from, String to) {}

  record DropTable(QualifiedName table, boolean ifExists) implements SchemaStatement {}

  record CreateType(QualifiedName type, boolean ifNotExists, List<ColumnDefinition> fields)
      implements SchemaStatement {}

  record AlterType(QualifiedName type, boolean ifExists, TypeChange change)
      implements SchemaStatement {}

  /** The kind of change of a user type. */
  sealed interface TypeChange {}

  record AddField(boolean ifNotExists, ColumnDefinition field) implements TypeChange {}

  record RenameFields(boolean ifExists, List<Renaming> renamings) implements TypeChange {}

  record AlterFieldType(String field) implements TypeChange {}

  record DropType(QualifiedName type, boolean ifExists) implements SchemaStatement {}

  /**
   * A CREATE INDEX statement.
   *
   * @param name null if the index gets a generated name
   * @param className the class after USING; null if there is none
   */
  record CreateIndex(
      @Nullable String name,
      QualifiedName table,
      List<IndexTarget> targets,
      boolean isCustom,
      @Nullable String className,
      Map<String, String> options,
      boolean ifNotExists)
      implements SchemaStatement {}

  /**
   * An indexed column.
   *
   * @param part keys, values, entries or full; null if only the column is named
   */
  record IndexTarget(String column, @Nullable String part) {}

  record DropIndex(QualifiedName index, boolean ifExists) implements SchemaStatement {}

  /**
   * A CREATE MATERIALIZED VIEW statement.
   *
   * @param selectors empty for {@code *}
   * @param clusteringOrder in the order of the clause; empty if there is none
   */
  record CreateView(
      QualifiedName view,
      boolean ifNotExists,
      List<Selector> selectors,
      QualifiedName table,
      List<Relation> where,
      List<String> partitionKey,
      List<String> clustering,
      List<Ordering> clusteringOrder,
      Map<String, Object> properties)
      implements SchemaStatement {}

  record AlterView(QualifiedName view, boolean ifExists, Map<String, Object> properties)
      implements SchemaStatement {}

  record DropView(QualifiedName view, boolean ifExists) implements SchemaStatement {}

  /**
   * COMMENT ON, or SECURITY LABEL ON.
   *
   * @param object the table or type. For a keyspace, its name is empty
   * @param part the column or field; otherwise empty
   * @param text null removes the text
   * @param hasProvider whether a label has a FOR clause
   */
  record Annotate(
      Annotations.Kind kind,
      Annotations.Target target,
      QualifiedName object,
      String part,
      @Nullable String text,
      boolean hasProvider)
      implements SchemaStatement {}

  /**
   * A DROP of a function, aggregate or trigger. None of them exists, but scripts that set up a
   * schema often begin with {@code DROP ... IF EXISTS}.
   *
   * @param kind the words before the name in an error, such as {@code Function}
   * @param signature the argument types in parentheses; empty if the statement has none
   */
  record DropUnsupported(String kind, QualifiedName name, String signature, boolean ifExists)
      implements SchemaStatement {}

  /**
   * A DESCRIBE statement.
   *
   * @param name null if the subject needs none
   * @param withInternals whether tables are shown with their ids and their dropped columns
   */
  record Describe(Subject subject, @Nullable QualifiedName name, boolean withInternals)
      implements ParsedStatement {

    /** The kind of object to describe. */
    public enum Subject {
      CLUSTER,
      SCHEMA,
      FULL_SCHEMA,
      KEYSPACES,
      TABLES,
      TYPES,
      FUNCTIONS,
      AGGREGATES,
      KEYSPACE,
      ONLY_KEYSPACE,
      TABLE,
      TYPE,
      INDEX,
      MATERIALIZED_VIEW,
      FUNCTION,
      AGGREGATE,
      ANY
    }
  }

  /** A change of roles or permissions. */
  sealed interface RoleChange extends ParsedStatement {}

  /** A statement that sets the options of a role. */
  sealed interface RoleDefinition extends RoleChange {
    RoleOptions options();
  }

  record CreateRole(String name, boolean ifNotExists, RoleOptions options)
      implements RoleDefinition {}

  record AlterRole(String name, boolean ifExists, RoleOptions options) implements RoleDefinition {}

  /**
   * The options of a role. An option that the statement does not name is null.
   *
   * @param hasToken true to generate a token, false to remove the token
   * @param limits the map after OPTIONS
   * @param datacenters empty for all
   * @param networks empty for all
   */
  record RoleOptions(
      @Nullable Password password,
      @Nullable Boolean hasToken,
      @Nullable Boolean login,
      @Nullable Boolean superuser,
      @Nullable Map<String, String> limits,
      @Nullable List<String> datacenters,
      @Nullable List<String> networks) {
    public static final RoleOptions NONE =
        new RoleOptions(null, null, null, null, null, null, null);
  }

  /** A new password. {@code toString} does not show it. */
  record Password(Password.Form form, String text) {

    /** The way in which the statement gives the password. */
    public enum Form {
      PLAIN,
      HASHED,
      GENERATED
    }

    @Override
    public String toString() {
      return form + " password";
    }
  }

  record DropRole(String name, boolean ifExists) implements RoleChange {}

  /** GRANT or REVOKE of a role. */
  record GrantRole(boolean grants, String role, String grantee) implements RoleChange {}

  /**
   * GRANT or REVOKE of permissions.
   *
   * @param isAll whether the statement says ALL
   * @param resource if it is a table, its keyspace may be empty
   */
  record GrantPermissions(
      boolean grants, Set<Permission> permissions, boolean isAll, Resource resource, String grantee)
      implements RoleChange {}

  record AddIdentity(String identity, String role, boolean ifNotExists) implements RoleChange {}

  record DropIdentity(String identity, boolean ifExists) implements RoleChange {}

  /** A LIST statement. */
  sealed interface RoleListing extends ParsedStatement {}

  record ListRoles(@Nullable String of, boolean isRecursive) implements RoleListing {}

  record ListUsers() implements RoleListing {}

  record ListSuperusers() implements RoleListing {}

  record ListPermissions(
      Set<Permission> permissions,
      @Nullable Resource resource,
      @Nullable String of,
      boolean isRecursive)
      implements RoleListing {}

  /**
   * A statement of Cassandra that is not planned.
   *
   * @param instead a sentence that says what to do
   */
  record Unsupported(String what, String instead) implements ParsedStatement {}
}
