package io.quorate.metadata.retired;

import io.quorate.metadata.schema.KeyspaceMetadata;
import io.quorate.metadata.schema.Persistent;
import io.quorate.metadata.schema.TableMetadata;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The keyspaces with all tables that nodes store: those of the schema, and the retired ones under
 * {@linkplain Removal#hidden hidden names}. A keyspace that has not changed keeps its identity.
 */
public final class StoredKeyspaces {
  public static final StoredKeyspaces NONE =
      new StoredKeyspaces(Collections.emptySortedMap(), Map.of());

  private final SortedMap<String, KeyspaceMetadata> byName;

  /** The parts of the keyspaces that have retired tables. */
  private final Map<String, Parts> parts;

  private record Parts(KeyspaceMetadata named, List<Removal> removals) {
    KeyspaceMetadata together() {
      KeyspaceMetadata all = named;
      for (Removal removal : removals) {
        for (TableMetadata table : removal.tables()) {
          all = all.with(table.named(named.name(), Removal.hidden(table.name(), removal.epoch())));
        }
        all = all.withTruncations(Persistent.map(all.truncations()).plusAll(removal.truncations()));
      }
      return all;
    }
  }

  private StoredKeyspaces(SortedMap<String, KeyspaceMetadata> byName, Map<String, Parts> parts) {
    this.byName = byName;
    this.parts = parts;
  }

  /** Returns the stored keyspaces of another schema, or of other retired tables. */
  public StoredKeyspaces of(SortedMap<String, KeyspaceMetadata> schema, RetiredTables retired) {
    Map<String, List<Removal>> byHome =
        retired.all().stream()
            .filter(Removal::keepsRows)
            .collect(Collectors.groupingBy(Removal::home));
    SortedMap<String, KeyspaceMetadata> all = byHome.isEmpty() ? schema : new TreeMap<>(schema);
    Map<String, Parts> newParts = new HashMap<>();
    byHome.forEach((home, removals) -> {
      KeyspaceMetadata named = schema.getOrDefault(home, retired.keyspaces().get(home));
      Parts own = new Parts(Objects.requireNonNull(named, "a home exists"), removals);
      newParts.put(home, own);
      all.put(home, own.equals(parts.get(home)) ? byName.get(home) : own.together());
    });
    return new StoredKeyspaces(Collections.unmodifiableSortedMap(all), newParts);
  }

  public SortedMap<String, KeyspaceMetadata> byName() {
    return byName;
  }
}
