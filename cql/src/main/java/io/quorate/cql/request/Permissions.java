package io.quorate.cql.request;

import io.quorate.metadata.roles.Access;
import io.quorate.metadata.roles.Permission;
import io.quorate.metadata.roles.Resource;
import io.quorate.metadata.schema.TableMetadata;

/** Checks single permissions of a client. Stateless. */
public final class Permissions {
  private Permissions() {}

  /** Returns whether a client has a permission on a table. A view has those of its table. */
  public static boolean has(Access access, Permission permission, TableMetadata named) {
    TableMetadata table = named.stored();
    return access.hasOnTable(permission, table.id(), table.keyspace(), table.name());
  }

  /** Refuses the request unless the client has a permission on a table. */
  public static void require(Access access, Permission permission, TableMetadata table) {
    if (!has(access, permission, table)) {
      throw RequestException.unauthorized(
          access.lacks(permission, Resource.table(table.keyspace(), table.stored().name())));
    }
  }

  /** Refuses the request unless the client has a permission on a resource. */
  public static void require(Access access, Permission permission, Resource resource) {
    if (!access.has(permission, resource)) {
      throw RequestException.unauthorized(access.lacks(permission, resource));
    }
  }
}
