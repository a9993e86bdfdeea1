package io.quorate.metadata.roles;

import io.quorate.metadata.schema.Persistent;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import org.pcollections.TreePMap;

/**
 * The times of the shared clock at which roles were granted {@code SELECT} or {@code UNMASK}. A
 * change feed names no row to a role that was deleted before. Immutable.
 *
 * @param secondsByRole by the ID of the role. A new membership counts for all keyspaces. Grants
 *     from before an upgrade have no time
 */
public record GrantTimes(SortedMap<UUID, SortedMap<Resource, Long>> secondsByRole) {
  public static final GrantTimes NONE = new GrantTimes(new TreeMap<>());

  public GrantTimes {
    secondsByRole = Persistent.map(secondsByRole);
  }

  /** Returns the second of the last grant that lets a role read a table; 0 if none is known. */
  public long lastSeconds(Roles roles, Role reader, Resource table) {
    long last = 0;
    for (Role role : roles.held(reader).values()) {
      for (Resource each = table; each != null; each = each.parent()) {
        last = Math.max(last, of(role).getOrDefault(each, 0L));
      }
    }
    return last;
  }

  /** Returns the second of the last grant to any role; 0 if none is known. */
  public long lastSeconds() {
    return secondsByRole.values().stream()
        .flatMap(times -> times.values().stream())
        .reduce(0L, Math::max);
  }

  private SortedMap<Resource, Long> of(Role role) {
    return secondsByRole.getOrDefault(role.id(), Collections.emptySortedMap());
  }

  /** Returns the times after a change of the roles. */
  @SuppressWarnings("ReferenceEquality") // an unchanged role keeps its identity
  public GrantTimes after(Roles before, Roles next, long nowSeconds) {
    TreePMap<UUID, SortedMap<Resource, Long>> all = Persistent.map(secondsByRole);
    for (Role old : before.all()) {
      all = next.named(old.name()) == old ? all : all.minus(old.id());
    }
    for (Role role : next.all()) {
      Role old = before.named(role.name());
      if (old != role) {
        Role same =
            old != null && old.id().equals(role.id()) ? old : Role.named(role.id(), role.name());
        SortedMap<Resource, Long> times = after(same, role, nowSeconds);
        all = times.isEmpty() ? all : all.plus(role.id(), times);
      }
    }
    return new GrantTimes(all);
  }

  private SortedMap<Resource, Long> after(Role old, Role role, long nowSeconds) {
    SortedMap<Resource, Long> times = new TreeMap<>(of(role));
    times
        .keySet()
        .removeIf(
            each -> !each.equals(Resource.ALL_KEYSPACES) && !role.permissions().containsKey(each));
    for (Map.Entry<Resource, Set<Permission>> each : role.permissions().entrySet()) {
      Set<Permission> had = old.permissions().getOrDefault(each.getKey(), Set.of());
      for (Permission reading : Set.of(Permission.SELECT, Permission.UNMASK)) {
        if (each.getValue().contains(reading) && !had.contains(reading)) {
          times.put(each.getKey(), nowSeconds);
        }
      }
    }
    if (!old.memberOf().containsAll(role.memberOf())) {
      times.put(Resource.ALL_KEYSPACES, nowSeconds);
    }
    return Collections.unmodifiableSortedMap(times);
  }
}
