package io.quorate.metadata.old;

import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.repair.RepairRounds;
import io.quorate.metadata.ring.Topology;
import io.quorate.metadata.ring.Transition;
import io.quorate.metadata.roles.Resource;
import io.quorate.metadata.schema.Annotations;
import io.quorate.metadata.schema.ColumnMetadata;
import io.quorate.metadata.schema.IndexMetadata;
import io.quorate.metadata.schema.KeyspaceMetadata;
import io.quorate.metadata.schema.Persistent;
import io.quorate.metadata.schema.Replication;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.metadata.schema.UserTypes;
import io.quorate.protocol.types.CqlType;
import io.quorate.protocol.types.CqlType.UserType;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The old rules for keyspaces, tables and user types. */
final class OldSchema {
  /** The first half of the key under which the imports have a name that an undo may fill. */
  static final long UNDO_PREFIX = 0x554E_444FL;

  private final ClusterMetadata metadata;
  private final SortedMap<String, KeyspaceMetadata> keyspaces;
  private final Topology topology;
  private final long epoch;

  OldSchema(ClusterMetadata metadata) {
    this.metadata = metadata;
    this.keyspaces = metadata.keyspacesByName();
    this.topology = metadata.topology();
    this.epoch = metadata.epoch() + 1;
  }

  @Nullable ClusterMetadata createKeyspace(KeyspaceMetadata keyspace) {
    return keyspaces.containsKey(keyspace.name()) || OldOverlaps.existIn(keyspace, topology)
        ? null
        : schemaWith(keyspace);
  }

  @Nullable ClusterMetadata alterKeyspace(MetadataChange.AlterKeyspace alter) {
    KeyspaceMetadata old = keyspaces.get(alter.name());
    if (old == null || (alter.before() != null && !alter.before().equals(old.onlyOptions()))) {
      return null;
    }
    SortedMap<String, KeyspaceMetadata> changed =
        with(old.withOptions(alter.replication(), alter.durableWrites(), alter.commitLogSync()));
    Transition running = topology.alterationOf(old.name());
    if (old.replication().equals(alter.replication())) {
      return givingUp(alter, changed, topology);
    } else if (running == null) {
      return alterReplication(alter, old.replication(), changed, topology);
    }
    Replication before = Objects.requireNonNull(running.alteration()).before();
    Topology cancelled = new OldNodes(topology, epoch).cancel(running.number(), false);
    if (cancelled != null && before.equals(alter.replication())) {
      return withSchema(changed, cancelled);
    }
    return cancelled != null && Release.V0_5.isIn(metadata)
        ? alterReplication(alter, before, changed, cancelled)
        : null;
  }

  private @Nullable ClusterMetadata alterReplication(
      MetadataChange.AlterKeyspace alter,
      Replication before,
      SortedMap<String, KeyspaceMetadata> changed,
      Topology owners) {
    KeyspaceMetadata keyspace = Objects.requireNonNull(changed.get(alter.name()));
    if (keyspace.tables().isEmpty()) {
      return OldOverlaps.existIn(keyspace, owners)
          ? null
          : withSchema(changed, owners.ownedSince(epoch));
    }
    Topology begun =
        new OldTransitions(owners, changed.values(), epoch, metadata.version())
            .alter(new Transition.Alteration(alter.name(), before));
    return begun == null ? null : givingUp(alter, changed, begun);
  }

  private @Nullable ClusterMetadata givingUp(
      MetadataChange.AlterKeyspace alter,
      SortedMap<String, KeyspaceMetadata> changed,
      Topology owners) {
    Transition running = owners.alterationOf(alter.name());
    Topology next =
        running == null || alter.givenUp().isEmpty()
            ? owners
            : new OldTransitions(owners, changed.values(), epoch, metadata.version())
                .giveUp(running, alter.givenUp(), alter.replication());
    return next == null ? null : withSchema(changed, next);
  }

  @Nullable ClusterMetadata dropKeyspace(String name) {
    SortedMap<String, KeyspaceMetadata> kept = new TreeMap<>(keyspaces);
    KeyspaceMetadata dropped = kept.remove(name);
    return dropped == null
        ? null
        : dropping(kept, topology.withoutKeyspace(name), dropped.tables().values());
  }

  @Nullable ClusterMetadata annotate(MetadataChange.Annotate annotate) {
    KeyspaceMetadata keyspace = keyspaces.get(annotate.keyspace());
    if (keyspace == null
        || !annotate.changes().texts().keySet().stream().allMatch(key -> key.isIn(keyspace))) {
      return null;
    }
    Annotations after = keyspace.annotations().with(annotate.changes());
    return after.equals(keyspace.annotations())
        ? null
        : schemaWith(keyspace.withAnnotations(after));
  }

  @Nullable ClusterMetadata createTable(MetadataChange.CreateTable create) {
    TableMetadata table = create.table();
    KeyspaceMetadata keyspace = keyspaces.get(table.keyspace());
    if (keyspace == null
        || keyspace.hasTableOrView(table.name())
        || !hasUserTypes(keyspace, typesOf(table))
        || !acceptsNames(keyspace, table)) {
      return null;
    }
    Annotations annotations = keyspace.annotations().with(create.annotations());
    return OldLifetimes.created(
        schemaWith(keyspace.withAnnotations(annotations).with(table)), table);
  }

  @Nullable ClusterMetadata alterTable(MetadataChange.AlterTable alter) {
    TableMetadata after = alter.after();
    KeyspaceMetadata keyspace = keyspaces.get(after.keyspace());
    if (keyspace == null
        || !alter.before().equals(keyspace.table(alter.before().name()))
        || !acceptsNames(keyspace, after)
        || addsOutdatedType(keyspace, typesOf(alter.before()), typesOf(after))) {
      return null;
    }
    ClusterMetadata next =
        after.views().size() < alter.before().views().size()
            ? dropping(with(keyspace.with(after)), topology, List.of())
            : schemaWith(keyspace.with(after));
    return OldLifetimes.fitted(next, next.lifetimeLimits(), after);
  }

  private static List<CqlType> typesOf(TableMetadata table) {
    return table.columns().stream().map(ColumnMetadata::type).toList();
  }

  private static boolean hasUserTypes(KeyspaceMetadata keyspace, List<CqlType> types) {
    return types.stream()
        .flatMap(type -> UserTypes.in(type).stream())
        .allMatch(used -> {
          UserType known = keyspace.type(used.name());
          return known != null && known.freeze().equals(used.freeze());
        });
  }

  private boolean addsOutdatedType(
      KeyspaceMetadata keyspace, List<CqlType> before, List<CqlType> after) {
    Set<CqlType> known = new HashSet<>(before);
    return Release.V0_2.isIn(metadata)
        && !hasUserTypes(keyspace, after.stream().filter(type -> !known.contains(type)).toList());
  }

  private static boolean acceptsNames(KeyspaceMetadata keyspace, TableMetadata table) {
    for (IndexMetadata index : table.indexes()) {
      TableMetadata owner = keyspace.tableOfIndex(index.name());
      if (owner != null && !owner.id().equals(table.id())) {
        return false;
      }
    }
    for (TableMetadata view : table.views()) {
      TableMetadata namesake = keyspace.view(view.name());
      if (keyspace.table(view.name()) != null
          || (namesake != null && !namesake.stored().id().equals(table.id()))) {
        return false;
      }
    }
    return true;
  }

  @Nullable ClusterMetadata dropTable(MetadataChange.DropTable drop) {
    KeyspaceMetadata keyspace = keyspaces.get(drop.keyspace());
    TableMetadata table = metadata.table(drop.keyspace(), drop.name());
    return keyspace == null || table == null || !table.viewDefinitions().isEmpty()
        ? null
        : dropping(with(keyspace.withoutTable(drop.name())), topology, List.of(table));
  }

  @Nullable ClusterMetadata truncate(UUID id) {
    TableMetadata table = metadata.table(id);
    if (table == null) {
      return null;
    }
    SortedMap<String, KeyspaceMetadata> changed = new TreeMap<>(keyspaces);
    changed.computeIfPresent(table.keyspace(), (_, keyspace) -> keyspace.truncated(id, epoch));
    return metadata.next(draft -> {
      draft.keyspaces = changed;
      draft.repairRounds = expectingUndo(List.of(table));
    });
  }

  @Nullable ClusterMetadata createType(UserType type) {
    KeyspaceMetadata keyspace = keyspaces.get(type.keyspace());
    return keyspace == null
            || keyspace.type(type.name()) != null
            || addsOutdatedType(keyspace, List.of(), type.fieldTypes())
        ? null
        : schemaWith(keyspace.withNewType(type, epoch));
  }

  @Nullable ClusterMetadata alterType(MetadataChange.AlterType alter) {
    UserType after = alter.after();
    KeyspaceMetadata keyspace = keyspaces.get(after.keyspace());
    boolean grows = after.fieldNames().size() > alter.before().fieldNames().size();
    if (keyspace == null
        || !alter.before().equals(keyspace.type(alter.before().name()))
        || addsOutdatedType(keyspace, alter.before().fieldTypes(), after.fieldTypes())
        || (grows && !keyspace.tablesBlockingNewField(alter.before()).isEmpty())) {
      return null;
    }
    SortedMap<String, UserType> types = new TreeMap<>(keyspace.types());
    types.replaceAll((name, type) ->
        name.equals(after.name()) ? after : (UserType) UserTypes.replace(type, after));
    SortedMap<String, TableMetadata> tables = new TreeMap<>(keyspace.tables());
    tables.replaceAll((_, table) ->
        table.withColumns(
            table.columns().stream()
                .map(column -> column.withType(UserTypes.replace(column.type(), after)))
                .toList()));
    return schemaWith(keyspace.with(tables, types));
  }

  @Nullable ClusterMetadata dropType(MetadataChange.DropType drop) {
    KeyspaceMetadata keyspace = keyspaces.get(drop.keyspace());
    return keyspace == null
            || keyspace.type(drop.name()) == null
            || UserTypes.findUse(keyspace, drop.name()) != null
        ? null
        : schemaWith(keyspace.withoutType(drop.name()));
  }

  private SortedMap<String, KeyspaceMetadata> with(KeyspaceMetadata keyspace) {
    KeyspaceMetadata before = keyspaces.getOrDefault(keyspace.name(), keyspace);
    Annotations followed = keyspace.annotations().mapped(key -> key.following(before, keyspace));
    SortedMap<String, KeyspaceMetadata> changed = new TreeMap<>(keyspaces);
    changed.put(keyspace.name(), keyspace.withAnnotations(followed));
    return changed;
  }

  private ClusterMetadata schemaWith(KeyspaceMetadata keyspace) {
    return withSchema(with(keyspace), topology);
  }

  ClusterMetadata withSchema(SortedMap<String, KeyspaceMetadata> changed, Topology owned) {
    return withSchema(changed, owned, _ -> {});
  }

  private ClusterMetadata withSchema(
      SortedMap<String, KeyspaceMetadata> changed,
      Topology owned,
      Consumer<ClusterMetadata.Draft> more) {
    ClusterMetadata next =
        metadata.next(draft -> {
          draft.schemaEpoch = epoch;
          draft.keyspaces = changed;
          draft.topology = owned;
          more.accept(draft);
        });
    return OldRounds.follow(metadata, OldPauses.follow(next));
  }

  private ClusterMetadata dropping(
      SortedMap<String, KeyspaceMetadata> changed,
      Topology owned,
      Collection<TableMetadata> tables) {
    return withSchema(
        changed,
        owned,
        draft -> {
          draft.repairRounds = expectingUndo(tables);
          draft.roles =
              draft.roles.withoutPermissionsOn(
                  it -> contains(keyspaces, it) && !contains(changed, it), epoch);
          draft.lifetimeLimits =
              Persistent.map(draft.lifetimeLimits)
                  .minusAll(tables.stream().map(TableMetadata::id).toList());
        });
  }

  private static boolean contains(Map<String, KeyspaceMetadata> schema, Resource resource) {
    KeyspaceMetadata keyspace = schema.get(resource.keyspace());
    return keyspace != null
        && (resource.kind() != Resource.Kind.TABLE || keyspace.hasTableOrView(resource.name()));
  }

  private RepairRounds expectingUndo(Collection<TableMetadata> removed) {
    Set<UUID> keys = new TreeSet<>();
    removed.forEach(table -> keys.add(new UUID(UNDO_PREFIX, table.toString().hashCode() & 0xFFFF)));
    return Release.V0_5.isIn(metadata)
        ? OldRounds.beforeImport(metadata, keys)
        : metadata.repairRounds();
  }
}
