package io.quorate.metadata.rules;

import io.quorate.metadata.ChangeOutcome;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.retired.StoredKeyspaces;
import io.quorate.metadata.ring.Topology;
import io.quorate.metadata.ring.Transition;
import io.quorate.metadata.schema.Annotations;
import io.quorate.metadata.schema.ColumnMetadata;
import io.quorate.metadata.schema.IndexMetadata;
import io.quorate.metadata.schema.KeyspaceMetadata;
import io.quorate.metadata.schema.Replication;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.metadata.schema.UserTypes;
import io.quorate.metadata.schema.ViewMetadata;
import io.quorate.protocol.types.CqlType;
import io.quorate.protocol.types.CqlType.UserType;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The rules by which {@link MetadataRules} changes keyspaces, tables and user types. A change that
 * was planned with an outdated definition ends in a conflict, and is planned again. Immutable.
 */
final class SchemaRules {
  private final ClusterMetadata metadata;
  private final SortedMap<String, KeyspaceMetadata> keyspaces;
  private final Topology topology;
  private final long nextEpoch;

  SchemaRules(ClusterMetadata metadata) {
    this.metadata = metadata;
    this.keyspaces = metadata.keyspacesByName();
    this.topology = metadata.topology();
    this.nextEpoch = metadata.epoch() + 1;
  }

  ChangeOutcome createKeyspace(MetadataChange.CreateKeyspace create) {
    String name = create.keyspace().name();
    if (keyspaces.containsKey(name)) {
      return create.ifNotExists()
          ? new ChangeOutcome.Unchanged()
          : new ChangeOutcome.AlreadyExists(
              name, "", "Cannot add existing keyspace \"" + name + "\"");
    }
    ChangeOutcome.@Nullable Invalid overlap = overlapIn(create.keyspace(), topology);
    return overlap == null ? schemaWith(create.keyspace()) : overlap;
  }

  ChangeOutcome alterKeyspace(MetadataChange.AlterKeyspace alter) {
    KeyspaceMetadata old = keyspaces.get(alter.name());
    if (old == null) {
      return unknownKeyspace(alter.name());
    }
    if (alter.before() != null && !alter.before().equals(old.onlyOptions())) {
      return new ChangeOutcome.Conflict();
    }
    SortedMap<String, KeyspaceMetadata> changed = new TreeMap<>(keyspaces);
    changed.put(
        old.name(),
        old.withOptions(alter.replication(), alter.durableWrites(), alter.commitLogSync()));
    if (old.replication().equals(alter.replication())) {
      return givingUp(alter, changed, topology);
    }
    Transition running = topology.alterationOf(old.name());
    return running == null
        ? alterReplication(alter, old.replication(), changed, topology)
        : replace(running, alter, changed);
  }

  /**
   * Replaces a running change of the replication. Until {@code READ_NEW}, its old replicas have all
   * rows, so the next change can begin from them.
   */
  private ChangeOutcome replace(
      Transition running,
      MetadataChange.AlterKeyspace alter,
      SortedMap<String, KeyspaceMetadata> changed) {
    Replication before = Objects.requireNonNull(running.alteration()).before();
    if (!(new NodeRules(topology, nextEpoch).cancel(running.number(), false)
        instanceof RingOutcome.Changed(Topology cancelled))) {
      return new ChangeOutcome.Conflict();
    }
    return before.equals(alter.replication())
        ? withSchema(changed, cancelled)
        : alterReplication(alter, before, changed, cancelled);
  }

  /** Returns the new schema, whose change of the replication leaves out the nodes given up. */
  private ChangeOutcome givingUp(
      MetadataChange.AlterKeyspace alter,
      SortedMap<String, KeyspaceMetadata> changed,
      Topology owners) {
    Transition running = owners.alterationOf(alter.name());
    if (running == null || alter.givenUp().isEmpty()) {
      return withSchema(changed, owners);
    }
    TransitionRules rules = new TransitionRules(owners, stored(changed).values(), nextEpoch);
    return switch (rules.giveUp(running, alter.givenUp(), alter.replication())) {
      case RingOutcome.Changed next -> withSchema(changed, next.topology());
      case RingOutcome.Refused refused -> new ChangeOutcome.Invalid(refused.why());
      case RingOutcome.Unchanged _, RingOutcome.Conflict _ -> withSchema(changed, owners);
    };
  }

  /**
   * Gives a keyspace another replication. This takes effect at once if no rows have to move.
   *
   * @param changed all keyspaces, this one with its new replication
   */
  private ChangeOutcome alterReplication(
      MetadataChange.AlterKeyspace alter,
      Replication before,
      SortedMap<String, KeyspaceMetadata> changed,
      Topology owners) {
    KeyspaceMetadata keyspace = Objects.requireNonNull(stored(changed).get(alter.name()));
    if (keyspace.tables().isEmpty()) {
      ChangeOutcome.@Nullable Invalid overlap = overlapIn(keyspace, owners);
      return overlap == null ? withSchema(changed, owners.ownedSince(nextEpoch)) : overlap;
    }
    TransitionRules rules = new TransitionRules(owners, stored(changed).values(), nextEpoch);
    return switch (rules.alter(new Transition.Alteration(alter.name(), before))) {
      case RingOutcome.Changed begun -> givingUp(alter, changed, begun.topology());
      case RingOutcome.Unchanged unchanged -> withSchema(changed, owners.ownedSince(nextEpoch));
      case RingOutcome.Refused refused -> new ChangeOutcome.Invalid(refused.why());
      case RingOutcome.Conflict conflict -> new ChangeOutcome.Conflict();
    };
  }

  private SortedMap<String, KeyspaceMetadata> stored(SortedMap<String, KeyspaceMetadata> schema) {
    return StoredKeyspaces.NONE.of(schema, metadata.retired()).byName();
  }

  /** Returns the error if changes in progress would overlap in a keyspace; otherwise null. */
  private static ChangeOutcome.@Nullable Invalid overlapIn(
      KeyspaceMetadata keyspace, Topology owners) {
    List<Overlaps.Overlap> overlaps =
        Overlaps.of(owners.nodes(), owners.transitions(), List.of(keyspace));
    if (overlaps.isEmpty()) {
      return null;
    }
    Overlaps.Overlap overlap = overlaps.getFirst();
    return new ChangeOutcome.Invalid(
        "keyspace "
            + keyspace.name()
            + " cannot have this replication before "
            + overlap.one().name()
            + " or "
            + overlap.other().name()
            + " has ended: they would overlap in it");
  }

  ChangeOutcome dropKeyspace(MetadataChange.DropKeyspace drop) {
    if (!keyspaces.containsKey(drop.name())) {
      return drop.ifExists() ? new ChangeOutcome.Unchanged() : unknownKeyspace(drop.name());
    }
    SortedMap<String, KeyspaceMetadata> kept = new TreeMap<>(keyspaces);
    kept.remove(drop.name());
    return withSchema(kept, topology.withoutKeyspace(drop.name()));
  }

  ChangeOutcome annotate(MetadataChange.Annotate annotate) {
    KeyspaceMetadata keyspace = keyspaces.get(annotate.keyspace());
    if (keyspace == null
        || !annotate.changes().texts().keySet().stream().allMatch(key -> key.isIn(keyspace))) {
      return new ChangeOutcome.Conflict();
    }
    Annotations after = keyspace.annotations().with(annotate.changes());
    return after.equals(keyspace.annotations())
        ? new ChangeOutcome.Unchanged()
        : schemaWith(keyspace.withAnnotations(after));
  }

  ChangeOutcome createTable(MetadataChange.CreateTable create) {
    TableMetadata table = create.table();
    KeyspaceMetadata keyspace = keyspaces.get(table.keyspace());
    if (keyspace == null) {
      return unknownKeyspace(table.keyspace());
    }
    if (keyspace.hasTableOrView(table.name())) {
      return create.ifNotExists()
          ? new ChangeOutcome.Unchanged()
          : new ChangeOutcome.AlreadyExists(
              table.keyspace(),
              table.name(),
              "Cannot add already existing table \""
                  + table.name()
                  + "\" to keyspace \""
                  + table.keyspace()
                  + "\"");
    }
    if (!hasUserTypes(keyspace, typesOf(table))) {
      return new ChangeOutcome.Conflict();
    }
    KeyspaceMetadata annotated =
        keyspace.withAnnotations(keyspace.annotations().with(create.annotations())).with(table);
    return acceptsIndexes(keyspace, table) && acceptsViews(keyspace, table)
        ? schemaWith(annotated)
        : new ChangeOutcome.Conflict();
  }

  ChangeOutcome alterTable(MetadataChange.AlterTable alter) {
    KeyspaceMetadata keyspace = keyspaces.get(alter.after().keyspace());
    return keyspace == null
            || !alter.before().equals(keyspace.table(alter.before().name()))
            || !acceptsIndexes(keyspace, alter.after())
            || !acceptsViews(keyspace, alter.after())
            || addsOutdatedType(keyspace, typesOf(alter.before()), typesOf(alter.after()))
        ? new ChangeOutcome.Conflict()
        : schemaWith(keyspace.with(alter.after()));
  }

  private static List<CqlType> typesOf(TableMetadata table) {
    return table.columns().stream().map(ColumnMetadata::type).toList();
  }

  /** Returns whether a keyspace has the user types that some types contain, with these fields. */
  private static boolean hasUserTypes(KeyspaceMetadata keyspace, List<CqlType> types) {
    return types.stream()
        .flatMap(type -> UserTypes.in(type).stream())
        .allMatch(used -> {
          UserType known = keyspace.type(used.name());
          return known != null && known.freeze().equals(used.freeze());
        });
  }

  /**
   * Returns whether a new column or field has a user type that was altered or dropped since the
   * change was planned.
   */
  private static boolean addsOutdatedType(
      KeyspaceMetadata keyspace, List<CqlType> before, List<CqlType> after) {
    Set<CqlType> known = new HashSet<>(before);
    return !hasUserTypes(keyspace, after.stream().filter(type -> !known.contains(type)).toList());
  }

  /** Returns whether no other table has an index of the same name. */
  private static boolean acceptsIndexes(KeyspaceMetadata keyspace, TableMetadata table) {
    for (IndexMetadata index : table.indexes()) {
      TableMetadata owner = keyspace.tableOfIndex(index.name());
      if (owner != null && !owner.id().equals(table.id())) {
        return false;
      }
    }
    return true;
  }

  /** Returns whether no table, and no view of another table, has the name of a view. */
  private static boolean acceptsViews(KeyspaceMetadata keyspace, TableMetadata table) {
    for (TableMetadata view : table.views()) {
      TableMetadata namesake = keyspace.view(view.name());
      if (keyspace.table(view.name()) != null
          || (namesake != null && !namesake.stored().id().equals(table.id()))) {
        return false;
      }
    }
    return true;
  }

  ChangeOutcome dropTable(MetadataChange.DropTable drop) {
    KeyspaceMetadata keyspace = keyspaces.get(drop.keyspace());
    if (keyspace == null || keyspace.table(drop.name()) == null) {
      return drop.ifExists()
          ? new ChangeOutcome.Unchanged()
          : new ChangeOutcome.Invalid(
              "Table '" + drop.keyspace() + "." + drop.name() + "' doesn't exist");
    }
    List<ViewMetadata> views =
        Objects.requireNonNull(keyspace.table(drop.name())).viewDefinitions();
    if (!views.isEmpty()) {
      return new ChangeOutcome.Invalid(
          "Cannot drop a table when materialized views still depend on it (%s)"
              .formatted(String.join(", ", views.stream().map(ViewMetadata::name).toList())));
    }
    return schemaWith(keyspace.withoutTable(drop.name()));
  }

  ChangeOutcome createType(MetadataChange.CreateType create) {
    UserType type = create.type();
    KeyspaceMetadata keyspace = keyspaces.get(type.keyspace());
    if (keyspace == null) {
      return unknownKeyspace(type.keyspace());
    }
    if (keyspace.type(type.name()) != null) {
      return create.ifNotExists()
          ? new ChangeOutcome.Unchanged()
          : new ChangeOutcome.Invalid("A user type with name '" + type.name() + "' already exists");
    }
    return addsOutdatedType(keyspace, List.of(), type.fieldTypes())
        ? new ChangeOutcome.Conflict()
        : schemaWith(keyspace.withNewType(type, nextEpoch));
  }

  ChangeOutcome alterType(MetadataChange.AlterType alter) {
    KeyspaceMetadata keyspace = keyspaces.get(alter.after().keyspace());
    if (keyspace == null
        || !alter.before().equals(keyspace.type(alter.before().name()))
        || addsOutdatedType(keyspace, alter.before().fieldTypes(), alter.after().fieldTypes())) {
      return new ChangeOutcome.Conflict();
    }
    boolean grows = alter.after().fieldNames().size() > alter.before().fieldNames().size();
    if (grows && !keyspace.tablesBlockingNewField(alter.before()).isEmpty()) {
      return new ChangeOutcome.Conflict(); // a table was created since the change was planned
    }
    UserType after = alter.after();
    SortedMap<String, UserType> types = new TreeMap<>(keyspace.types());
    types.replaceAll((name, type) ->
        name.equals(after.name()) ? after : (UserType) UserTypes.replace(type, after));
    SortedMap<String, TableMetadata> tables = new TreeMap<>(keyspace.tables());
    tables.replaceAll((name, table) ->
        table.withColumns(
            table.columns().stream()
                .map(column -> column.withType(UserTypes.replace(column.type(), after)))
                .toList()));
    return schemaWith(keyspace.with(tables, types));
  }

  ChangeOutcome dropType(MetadataChange.DropType drop) {
    KeyspaceMetadata keyspace = keyspaces.get(drop.keyspace());
    if (keyspace == null || keyspace.type(drop.name()) == null) {
      return drop.ifExists()
          ? new ChangeOutcome.Unchanged()
          : new ChangeOutcome.Invalid(
              "Type '" + drop.keyspace() + "." + drop.name() + "' doesn't exist");
    }
    String inUse = UserTypes.findUse(keyspace, drop.name());
    if (inUse != null) {
      return new ChangeOutcome.Invalid(
          "Cannot drop user type '"
              + drop.keyspace()
              + "."
              + drop.name()
              + "' as it is still used by "
              + inUse);
    }
    return schemaWith(keyspace.withoutType(drop.name()));
  }

  private static ChangeOutcome unknownKeyspace(String name) {
    return new ChangeOutcome.Invalid("Keyspace '" + name + "' doesn't exist");
  }

  /** Replaces a keyspace. Its annotations follow the objects that were renamed or dropped. */
  ChangeOutcome schemaWith(KeyspaceMetadata keyspace) {
    KeyspaceMetadata before = keyspaces.getOrDefault(keyspace.name(), keyspace);
    Annotations followed = keyspace.annotations().mapped(key -> key.following(before, keyspace));
    SortedMap<String, KeyspaceMetadata> changed = new TreeMap<>(keyspaces);
    changed.put(keyspace.name(), keyspace.withAnnotations(followed));
    return withSchema(changed, topology);
  }

  private ChangeOutcome withSchema(SortedMap<String, KeyspaceMetadata> changed, Topology owned) {
    return new MetadataRules(metadata).withSchema(changed, owned);
  }
}
