package io.quorate.metadata.roles;

import static io.quorate.metadata.roles.Permission.ALTER;
import static io.quorate.metadata.roles.Permission.AUTHORIZE;
import static io.quorate.metadata.roles.Permission.CREATE;
import static io.quorate.metadata.roles.Permission.DESCRIBE;
import static io.quorate.metadata.roles.Permission.DROP;
import static io.quorate.metadata.roles.Permission.MODIFY;
import static io.quorate.metadata.roles.Permission.SELECT;
import static io.quorate.metadata.roles.Permission.SELECT_MASKED;
import static io.quorate.metadata.roles.Permission.UNMASK;

import java.util.EnumSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The object of a permission. A permission on a resource also holds for the resources below it:
 *
 * <pre>
 * all keyspaces > keyspace shop > all tables in shop > table shop.orders
 * all roles > role anna
 * all nodes
 * </pre>
 *
 * @param keyspace empty if the kind has none
 * @param name of the table or role; empty for the other kinds
 */
public record Resource(Kind kind, String keyspace, String name) implements Comparable<Resource> {
  public static final Resource ALL_KEYSPACES = new Resource(Kind.ALL_KEYSPACES, "", "");
  public static final Resource ALL_ROLES = new Resource(Kind.ALL_ROLES, "", "");

  /** The admin ports of the nodes. */
  public static final Resource ALL_NODES = new Resource(Kind.ALL_NODES, "", "");

  /**
   * The system keyspaces that contain password hashes, and the statements of other roles. A
   * permission on all keyspaces does not include them.
   */
  public static final Set<String> PROTECTED_KEYSPACES = Set.of("system_auth", "system_traces");

  /** The kinds of resources. The metadata store the names: never rename one. */
  public enum Kind {
    ALL_KEYSPACES,
    KEYSPACE,
    ALL_TABLES,
    TABLE,
    ALL_ROLES,
    ROLE,
    ALL_NODES
  }

  public static Resource keyspace(String keyspace) {
    return new Resource(Kind.KEYSPACE, keyspace, "");
  }

  public static Resource allTables(String keyspace) {
    return new Resource(Kind.ALL_TABLES, keyspace, "");
  }

  public static Resource table(String keyspace, String table) {
    return new Resource(Kind.TABLE, keyspace, table);
  }

  public static Resource role(String role) {
    return new Resource(Kind.ROLE, "", role);
  }

  /** Returns the resource above this one; null if there is none. */
  public @Nullable Resource parent() {
    return switch (kind) {
      case TABLE -> allTables(keyspace);
      case ALL_TABLES -> keyspace(keyspace);
      case KEYSPACE -> PROTECTED_KEYSPACES.contains(keyspace) ? null : ALL_KEYSPACES;
      case ROLE -> ALL_ROLES;
      case ALL_KEYSPACES, ALL_ROLES, ALL_NODES -> null;
    };
  }

  /** Returns the permissions that can be granted on this resource. */
  public Set<Permission> applicable() {
    return switch (kind) {
      case ALL_KEYSPACES, KEYSPACE, ALL_TABLES ->
          EnumSet.of(CREATE, ALTER, DROP, SELECT, MODIFY, AUTHORIZE, UNMASK, SELECT_MASKED);
      case TABLE -> EnumSet.of(ALTER, DROP, SELECT, MODIFY, AUTHORIZE, UNMASK, SELECT_MASKED);
      case ALL_ROLES -> EnumSet.of(CREATE, ALTER, DROP, AUTHORIZE, DESCRIBE);
      case ROLE -> EnumSet.of(ALTER, DROP, AUTHORIZE, DESCRIBE);
      case ALL_NODES -> EnumSet.of(SELECT, MODIFY, AUTHORIZE);
    };
  }

  /** Returns the name in {@code system_auth}, such as {@code data/shop/orders}. */
  public String path() {
    return switch (kind) {
      case ALL_KEYSPACES -> "data";
      case KEYSPACE -> "data/" + keyspace;
      case ALL_TABLES -> "data/" + keyspace + "/*";
      case TABLE -> "data/" + keyspace + "/" + name;
      case ALL_ROLES -> "roles";
      case ROLE -> "roles/" + name;
      case ALL_NODES -> "nodes";
    };
  }

  @Override
  public int compareTo(Resource other) {
    return path().compareTo(other.path());
  }

  /** Returns the name in messages and listings, such as {@code <table shop.orders>}. */
  @Override
  public String toString() {
    return switch (kind) {
      case ALL_KEYSPACES -> "<all keyspaces>";
      case KEYSPACE -> "<keyspace " + keyspace + ">";
      case ALL_TABLES -> "<all tables in " + keyspace + ">";
      case TABLE -> "<table " + keyspace + "." + name + ">";
      case ALL_ROLES -> "<all roles>";
      case ROLE -> "<role " + name + ">";
      case ALL_NODES -> "<all nodes>";
    };
  }
}
