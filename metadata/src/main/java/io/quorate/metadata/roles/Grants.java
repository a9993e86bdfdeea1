package io.quorate.metadata.roles;

import io.quorate.metadata.schema.Persistent;
import io.quorate.metadata.schema.TableMetadata;
import java.util.Collection;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Predicate;
import org.pcollections.TreePMap;

/**
 * The grants of {@code SELECT} and {@code UNMASK}, numbered in their order. A tombstone has the
 * number of the last grant that its coordinator knew. So a change feed can tell without a clock
 * whether a row was deleted before a role could read it. Immutable.
 *
 * @param last the number of the last grant; 0 before the first
 * @param byRole by the ID of the role. A new membership counts for all keyspaces
 * @param byTable by the ID of the table, the last change that may have shown its keys to any role:
 *     an import, or the end of a mask. It counts as a grant to all
 */
public record Grants(
    int last, SortedMap<UUID, SortedMap<Resource, Grant>> byRole, SortedMap<UUID, Grant> byTable) {
  public static final Grants NONE = new Grants(0, new TreeMap<>(), new TreeMap<>());

  /** Stands for a deletion whose coordinator knew no grant. It is below the number of each. */
  public static final int BEFORE_ALL = 1;

  /** A node may lack this many grants that another node knows. */
  private static final int MOST_LAG = 1_000;

  /**
   * @param seconds the wall time of the leader
   */
  public record Grant(int number, long seconds) {
    public static final Grant NONE = new Grant(0, 0);
  }

  public Grants {
    byRole = Persistent.map(byRole);
    byTable = Persistent.map(byTable);
  }

  /** Returns the last grant that lets a role read a table. */
  public Grant lastOf(Roles roles, Role reader, TableMetadata table) {
    Resource rows = Resource.table(table.keyspace(), table.name());
    Grant newest = byTable.getOrDefault(table.id(), Grant.NONE);
    for (Role role : roles.held(reader).values()) {
      for (Resource each = rows; each != null; each = each.parent()) {
        Grant grant = of(role).getOrDefault(each, Grant.NONE);
        newest = grant.number > newest.number ? grant : newest;
      }
    }
    return newest;
  }

  /**
   * Returns the last grant before a deletion with a mark, or {@link #BEFORE_ALL}. Restored rows may
   * have the marks of another cluster. So each cluster begins to count at a random number.
   */
  public int before(int mark) {
    return mark <= last + MOST_LAG ? Math.max(BEFORE_ALL, mark) : BEFORE_ALL;
  }

  /**
   * Returns the grants after a change that may show the keys of some tables to any role.
   *
   * @param exists the grants of the other tables are forgotten
   */
  public Grants toAll(Collection<UUID> tables, long nowSeconds, Predicate<UUID> exists) {
    if (last == 0 || tables.isEmpty()) {
      return this;
    }
    TreePMap<UUID, Grant> all = Persistent.map(byTable);
    all = all.minusAll(all.keySet().stream().filter(exists.negate()).toList());
    for (UUID table : tables) {
      all = all.plus(table, new Grant(last + 1, nowSeconds));
    }
    return new Grants(last + 1, byRole, all);
  }

  private SortedMap<Resource, Grant> of(Role role) {
    return byRole.getOrDefault(role.id(), Collections.emptySortedMap());
  }

  /** Returns the grants after a change of the roles. */
  @SuppressWarnings("ReferenceEquality") // an unchanged role keeps its identity
  public Grants after(Roles before, Roles next, Seal seal, long nowSeconds) {
    Grant now = new Grant(last == 0 ? BEFORE_ALL + 1 + (seal.id() >>> 2) : last + 1, nowSeconds);
    boolean isUsed = false;
    TreePMap<UUID, SortedMap<Resource, Grant>> all = Persistent.map(byRole);
    for (Role old : before.all()) {
      all = next.named(old.name()) == old ? all : all.minus(old.id());
    }
    for (Role role : next.all()) {
      Role old = before.named(role.name());
      if (old != role) {
        Role same =
            old != null && old.id().equals(role.id()) ? old : Role.named(role.id(), role.name());
        SortedMap<Resource, Grant> grants = after(same, role, now);
        all = grants.isEmpty() ? all : all.plus(role.id(), grants);
        isUsed |= grants.containsValue(now);
      }
    }
    return new Grants(isUsed ? now.number : last, all, byTable);
  }

  private SortedMap<Resource, Grant> after(Role old, Role role, Grant now) {
    SortedMap<Resource, Grant> grants = new TreeMap<>(of(role));
    grants
        .keySet()
        .removeIf(
            each -> !each.equals(Resource.ALL_KEYSPACES) && !role.permissions().containsKey(each));
    for (Map.Entry<Resource, Set<Permission>> each : role.permissions().entrySet()) {
      Set<Permission> had = old.permissions().getOrDefault(each.getKey(), Set.of());
      for (Permission reading : Set.of(Permission.SELECT, Permission.UNMASK)) {
        if (each.getValue().contains(reading) && !had.contains(reading)) {
          grants.put(each.getKey(), now);
        }
      }
    }
    if (!old.memberOf().containsAll(role.memberOf())) {
      grants.put(Resource.ALL_KEYSPACES, now);
    }
    return Collections.unmodifiableSortedMap(grants);
  }
}
