package io.quorate.metadata.retired;

import io.quorate.metadata.roles.Access;
import io.quorate.metadata.roles.Permission;
import io.quorate.metadata.roles.Resource;
import io.quorate.metadata.roles.Role;
import io.quorate.metadata.roles.Roles;
import io.quorate.metadata.schema.TableMetadata;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The masks and readers that a table had when it was dropped. This outlives the rows, so a restore
 * of an earlier backup cannot show more than the table did at its end.
 *
 * @param epoch of the drop
 * @param masked the table, if a column has had a mask
 * @param rights the permissions on the table, inherited ones included, by the ID of the role
 * @param successor the public ID of the table that has got its rows and permissions back. The masks
 *     and readers of that table count from then on
 */
public record LastAccess(
    long epoch,
    @Nullable TableMetadata masked,
    SortedMap<UUID, Set<Permission>> rights,
    @Nullable UUID successor) {

  public static LastAccess of(TableMetadata table, Roles roles, long epoch) {
    Resource resource = Resource.table(table.keyspace(), table.name());
    SortedMap<UUID, Set<Permission>> rights = new TreeMap<>();
    for (Role role : roles.all()) {
      Access access = roles.access(role);
      Set<Permission> held =
          Stream.of(Permission.values())
              .filter(permission -> access.has(permission, resource))
              .collect(Collectors.toUnmodifiableSet());
      if (!held.isEmpty()) {
        rights.put(role.id(), held);
      }
    }
    boolean hasMasks =
        table.hasMasks() || table.dropped().stream().anyMatch(drop -> drop.column().mask() != null);
    return new LastAccess(
        epoch, hasMasks ? table.withViews(List.of()).withIndexes(List.of()) : null, rights, null);
  }

  /** Returns a measure of its memory, in units of about 100 bytes. */
  public int weight() {
    return 1 + rights.size() + (masked == null ? 0 : masked.columns().size());
  }
}
