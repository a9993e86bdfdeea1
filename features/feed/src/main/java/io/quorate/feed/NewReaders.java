package io.quorate.feed;

import io.quorate.metadata.roles.Access;
import io.quorate.metadata.roles.Permission;
import io.quorate.metadata.roles.Resource;
import io.quorate.metadata.roles.Role;
import io.quorate.metadata.roles.Roles;
import io.quorate.metadata.schema.TableMetadata;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Tells which roles have got their permission to read the keys of a table only lately. The entries
 * before a first page name rows that were deleted before that, which such a role must not learn
 * (F11).
 *
 * <p>A node does not know the time of a grant from before its start, so it counts from its start.
 * Safe for concurrent use.
 */
final class NewReaders {
  private record Past(Roles roles, long replacedNanos) {}

  /** The newest is first. */
  private final Deque<Past> past = new ArrayDeque<>();

  private Roles present = Roles.NONE;

  /** Notes the present roles, and forgets those that were replaced before a margin. */
  synchronized void follow(Roles roles, long nowNanos, long marginNanos) {
    if (roles.epoch() > present.epoch()) {
      past.addFirst(new Past(present, nowNanos));
      present = roles;
    }
    while (!past.isEmpty() && nowNanos - past.getLast().replacedNanos >= marginNanos) {
      past.removeLast();
    }
  }

  /** Returns the time until a role has been able to read a table for the margin; 0 if it has. */
  synchronized long remainingNanos(
      String reader, TableMetadata table, long nowNanos, long marginNanos) {
    Resource rows = Resource.table(table.keyspace(), table.name());
    for (Past each : past) {
      Role role = each.roles.named(reader);
      Access access = role == null ? Access.NONE : each.roles.access(role);
      if (!access.has(Permission.SELECT, rows)
          || (table.hasMaskedKey() && !access.has(Permission.UNMASK, rows))) {
        return Math.max(0, marginNanos - (nowNanos - each.replacedNanos));
      }
    }
    return 0;
  }
}
