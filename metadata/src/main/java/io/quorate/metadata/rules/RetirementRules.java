package io.quorate.metadata.rules;

import io.quorate.metadata.ChangeOutcome;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.MetadataChange.RemovalChange;
import io.quorate.metadata.retired.LastAccess;
import io.quorate.metadata.retired.Removal;
import io.quorate.metadata.retired.Removal.Kind;
import io.quorate.metadata.retired.RetiredTables;
import io.quorate.metadata.retired.RetiredTables.Earlier;
import io.quorate.metadata.ring.Topology;
import io.quorate.metadata.ring.Transition;
import io.quorate.metadata.roles.Resource;
import io.quorate.metadata.roles.Role;
import io.quorate.metadata.schema.Annotations;
import io.quorate.metadata.schema.ColumnMetadata;
import io.quorate.metadata.schema.KeyspaceMetadata;
import io.quorate.metadata.schema.Persistent;
import io.quorate.metadata.schema.Replication;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.metadata.settings.ClusterVersion;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.pcollections.TreePMap;

/**
 * Applies one change to the {@link RetiredTables}. A statement first retires what it is about to
 * remove, and then follows the {@link SchemaRules}. The fields are a mutable copy of the
 * components. Deterministic.
 */
final class RetirementRules {
  /** The epochs for which a table remembers its dropped views. */
  private static final int EPOCHS_OF_VIEWS = 100;

  /** The most {@link LastAccess#weight} of all dropped tables, about 2 MB. */
  private static final int MAX_ACCESS_WEIGHT = 20_000;

  private ClusterMetadata metadata;

  /** The epoch of the change. */
  private final long epoch;

  private long knownSince;
  private TreePMap<Long, Removal> removals;
  private TreePMap<String, KeyspaceMetadata> hidden;
  private TreePMap<UUID, LastAccess> lastAccess;
  private TreePMap<UUID, Earlier> withViews;

  RetirementRules(ClusterMetadata metadata) {
    this.metadata = metadata;
    this.epoch = metadata.epoch() + 1;
    RetiredTables before = metadata.retired();
    knownSince = before.knownSince();
    removals = Persistent.map(before.removals());
    hidden = Persistent.map(before.keyspaces());
    lastAccess = Persistent.map(before.lastAccess());
    withViews =
        Persistent.updated(
            before.withViews(), (_, it) -> epoch - it.epoch() > EPOCHS_OF_VIEWS ? null : it);
  }

  private RetiredTables result() {
    Set<String> homes = removals.values().stream().map(Removal::home).collect(Collectors.toSet());
    hidden = Persistent.updated(hidden, (name, options) -> homes.contains(name) ? options : null);
    RetiredTables next = new RetiredTables(knownSince, removals, hidden, lastAccess, withViews);
    return next.equals(metadata.retired()) ? metadata.retired() : next;
  }

  /** Returns the metadata with the changes so far, still at the epoch before the change. */
  private ClusterMetadata prepared() {
    metadata = metadata.at(epoch - 1, draft -> draft.retired = result());
    return metadata;
  }

  /** Begins to retire tables, if the version has come to allow it. */
  static ClusterMetadata begun(ClusterMetadata metadata, long nowSeconds) {
    if (metadata.retired().isInUse() || !metadata.has(ClusterVersion.RETIRED_TABLES)) {
      return metadata;
    }
    RetirementRules rules = new RetirementRules(metadata);
    long epoch = metadata.epoch();
    rules.knownSince = epoch;
    if (metadata.keyspaces().stream()
        .flatMap(keyspace -> keyspace.tables().values().stream())
        .anyMatch(table -> !table.dropped().isEmpty())) {
      KeyspaceMetadata none = new KeyspaceMetadata("", new Replication.Local(), true);
      rules.put(
          new Removal(
              epoch, nowSeconds, Kind.UPGRADE, "columns", none, new TreeMap<>(), List.of(), ""));
    }
    return rules.prepared();
  }

  /** Gives a new removal its time. */
  static ClusterMetadata dated(ClusterMetadata next, long nowSeconds) {
    Removal added = next.retired().removals().get(next.epoch());
    if (added == null) {
      return begun(next, nowSeconds);
    }
    RetirementRules rules = new RetirementRules(next);
    rules.put(added.at(nowSeconds));
    return rules.prepared();
  }

  private void put(Removal removal) {
    removals = removals.plus(removal.epoch(), removal);
  }

  // ---- the statements ----

  /** Retires the rows of a table. The table goes on with another ID for its storage. */
  ChangeOutcome truncate(TableMetadata table) {
    KeyspaceMetadata keyspace = Objects.requireNonNull(metadata.keyspace(table.keyspace()));
    retire(Kind.TRUNCATION, table.toString(), keyspace, List.of(table), _ -> false);
    UUID id = UUID.nameUUIDFromBytes((table.id() + " " + epoch).getBytes(StandardCharsets.UTF_8));
    boolean hasTransactions = metadata.transactions().tables().contains(table.id());
    metadata =
        metadata.at(
            epoch - 1,
            draft -> {
              draft.transactions =
                  hasTransactions ? draft.transactions.with(id) : draft.transactions;
              draft.repairRounds = RoundRules.withCopy(metadata, table.id(), id);
            });
    return new SchemaRules(prepared())
        .schemaWith(keyspace.withoutTable(table.name()).with(table.storedAs(id, table.publicId())));
  }

  ChangeOutcome dropTable(MetadataChange.DropTable drop) {
    KeyspaceMetadata keyspace = metadata.keyspace(drop.keyspace());
    TableMetadata table = metadata.table(drop.keyspace(), drop.name());
    if (keyspace != null && table != null) {
      Earlier earlier = withViews.get(table.publicId());
      TableMetadata saved =
          earlier == null ? table : table.withViews(earlier.table().viewDefinitions());
      noteAccess(List.of(table));
      Resource resource = Resource.table(drop.keyspace(), drop.name());
      retire(Kind.DROP, table.toString(), keyspace, List.of(saved), resource::equals);
    }
    return new SchemaRules(prepared()).dropTable(drop);
  }

  ChangeOutcome dropKeyspace(MetadataChange.DropKeyspace drop) {
    String name = drop.name();
    if (metadata.keyspace(name) != null && metadata.retired().isInUse()) {
      endAlteration(name);
      KeyspaceMetadata keyspace = Objects.requireNonNull(metadata.keyspace(name));
      List<TableMetadata> tables = List.copyOf(keyspace.tables().values());
      noteAccess(tables);
      retire(Kind.DROP, name, keyspace, tables, resource -> resource.keyspace().equals(name));
      String home = Removal.hidden(name, epoch);
      hidden = hidden.plus(home, keyspace.onlyOptions(home));
      move(name, home);
    }
    return new SchemaRules(prepared()).dropKeyspace(drop);
  }

  /** The replicas that answer reads have all rows. So a dropped keyspace stays with these. */
  private void endAlteration(String keyspace) {
    Transition running = metadata.alterationOf(keyspace);
    if (running != null) {
      Topology topology = metadata.topology();
      RingOutcome ended =
          running.step() == Transition.Step.WRITE_BOTH
              ? new NodeRules(topology, epoch).cancel(running.number(), false)
              : new RingOutcome.Changed(topology.after(running, epoch));
      if (new MetadataRules(metadata).withTopology(ended) instanceof ChangeOutcome.Applied it) {
        metadata = it.metadata().at(epoch - 1, _ -> {});
      }
    }
  }

  /** Moves the retired tables of a keyspace to another name, with the state of their ranges. */
  private void move(String from, String to) {
    removals = Persistent.updated(removals, (_, it) -> it.home().equals(from) ? it.in(to) : it);
    if (removals.values().stream().anyMatch(each -> each.home().equals(to))) {
      copyRanges(from, to);
    }
  }

  private void copyRanges(String from, String to) {
    metadata =
        metadata.at(
            epoch - 1,
            draft -> {
              draft.topology = draft.topology.with(draft.topology.missed().withCopy(from, to));
              draft.repairRounds = RoundRules.withCopy(metadata, from, to);
            });
  }

  ChangeOutcome alterTable(MetadataChange.AlterTable alter) {
    TableMetadata before = alter.before();
    TableMetadata after = alter.after();
    if (!after.columns().equals(before.columns())
        || !before.viewDefinitions().containsAll(after.viewDefinitions())) {
      withViews = withViews.minus(before.publicId());
    } else if (after.views().size() < before.views().size() && metadata.retired().retires(after)) {
      Earlier first = withViews.getOrDefault(before.publicId(), new Earlier(before, epoch));
      withViews = withViews.plus(before.publicId(), new Earlier(first.table(), epoch));
    }
    KeyspaceMetadata keyspace = metadata.keyspace(before.keyspace());
    Predicate<ColumnMetadata> isLost = column -> after.column(column.id()) == null;
    if (keyspace != null && before.columns().stream().anyMatch(isLost)) {
      TableMetadata saved = before.withOnly(isLost);
      retire(Kind.COLUMNS, before.toString(), keyspace, List.of(saved), _ -> false);
    }
    return new SchemaRules(prepared()).alterTable(alter);
  }

  /**
   * @param isDropped tells the resources whose permissions the statement takes away
   */
  private void retire(
      Kind kind,
      String subject,
      KeyspaceMetadata keyspace,
      List<TableMetadata> tables,
      Predicate<Resource> isDropped) {
    SortedMap<String, TableMetadata> kept = new TreeMap<>();
    SortedMap<UUID, Long> truncations = new TreeMap<>();
    for (TableMetadata table : tables.stream().filter(metadata.retired()::retires).toList()) {
      kept.put(table.name(), table);
      truncations.compute(table.id(), (id, _) -> keyspace.truncations().get(id));
    }
    if (!kept.isEmpty()) {
      KeyspaceMetadata some =
          keyspace.with(kept, keyspace.types()).withTruncations(new TreeMap<>());
      KeyspaceMetadata schema =
          some.withAnnotations(some.annotations().mapped(key -> key.isIn(some) ? key : null));
      String home = kind == Kind.COLUMNS ? "" : keyspace.name();
      put(
          new Removal(
              epoch,
              0,
              kind,
              subject,
              schema,
              truncations,
              Role.grants(metadata.roles().all(), isDropped),
              home));
    }
  }

  /** The oldest records give way. A restore of their tables then needs a confirmation. */
  private void noteAccess(List<TableMetadata> tables) {
    for (TableMetadata table : metadata.retired().isInUse() ? tables : List.<TableMetadata>of()) {
      withViews = withViews.minus(table.publicId());
      LastAccess last = LastAccess.of(table, metadata.roles(), epoch);
      if (last.masked() != null || !metadata.roles().all().isEmpty()) {
        lastAccess = lastAccess.plus(table.publicId(), last);
      }
    }
    long weight = 0;
    Comparator<LastAccess> newestFirst = Comparator.comparingLong(LastAccess::epoch).reversed();
    for (var each :
        lastAccess.entrySet().stream().sorted(Map.Entry.comparingByValue(newestFirst)).toList()) {
      weight += each.getValue().weight();
      if (weight > MAX_ACCESS_WEIGHT) {
        lastAccess = lastAccess.minus(each.getKey());
        knownSince = Math.max(knownSince, each.getValue().epoch());
      }
    }
  }

  // ---- the end of a removal ----

  ChangeOutcome apply(RemovalChange change) {
    return switch (change) {
      case RemovalChange.Expire expire -> expire(expire);
      case RemovalChange.Revive revive -> revive(revive);
      case RemovalChange.Succeed succeed -> {
        succeed
            .successors()
            .forEach((old, successor) ->
                lastAccess =
                    lastAccess.plus(old, new LastAccess(epoch, null, new TreeMap<>(), successor)));
        noteAccess(List.of());
        yield new ChangeOutcome.Applied(prepared().next(_ -> {}));
      }
    };
  }

  private ChangeOutcome expire(RemovalChange.Expire expire) {
    Removal removal = removals.get(expire.removal());
    if (removal == null) {
      return new ChangeOutcome.Unchanged();
    }
    if (metadata.restore() != null && metadata.restore().needs(removal)) {
      return new ChangeOutcome.Invalid(
          removal.name() + " is being restored: wait, or run 'nodetool restore --cancel'");
    }
    removals = removals.minus(removal.epoch());
    if (expire.keepsSchema()) {
      put(removal.in(""));
    }
    RetiredTables after = result();
    boolean losesHome = !metadata.retired().keyspaces().equals(after.keyspaces());
    Topology owners = metadata.topology();
    ClusterMetadata next =
        metadata.next(draft -> {
          draft.retired = after;
          draft.topology = losesHome ? owners.withoutKeyspace(removal.home()) : owners;
        });
    return new MetadataRules(metadata).followedByRounds(PauseRules.follow(next));
  }

  /** Gives the tables of a drop their names back. Ends in a conflict if that is not possible. */
  private ChangeOutcome revive(RemovalChange.Revive revive) {
    Removal removal = removals.get(revive.removal());
    if (removal == null
        || removal.kind() != Kind.DROP
        || !removal.keepsRows()
        || revive.roles().plannedEpoch()
            < Math.max(metadata.roles().epoch(), metadata.schemaEpoch())) {
      return new ChangeOutcome.Conflict();
    }
    ChangeOutcome named = removal.isOfKeyspace() ? nameKeyspace(removal) : nameTable(removal);
    if (!(named instanceof ChangeOutcome.Applied(ClusterMetadata next))) {
      return new ChangeOutcome.Conflict();
    }
    removals = removals.minus(removal.epoch());
    removal.tables().forEach(table -> lastAccess = lastAccess.minus(table.publicId()));
    RetiredTables after = result();
    SortedMap<String, KeyspaceMetadata> keyspaces = new TreeMap<>(next.keyspacesByName());
    keyspaces.computeIfPresent(
        removal.schema().name(),
        (_, it) ->
            it.withTruncations(Persistent.map(it.truncations()).plusAll(removal.truncations())));
    return new ChangeOutcome.Applied(
        next.at(
            epoch,
            draft -> {
              draft.keyspaces = keyspaces;
              draft.retired = after;
              revive.roles().stored().forEach(role -> draft.roles = draft.roles.with(role, epoch));
            }));
  }

  private ChangeOutcome nameTable(Removal removal) {
    TableMetadata table = removal.tables().iterator().next();
    Annotations texts = removal.schema().annotations().of(Annotations.Target.TABLE, table.name());
    return removal.home().equals(table.keyspace())
        ? new SchemaRules(metadata).createTable(new MetadataChange.CreateTable(table, false, texts))
        : new ChangeOutcome.Conflict();
  }

  private ChangeOutcome nameKeyspace(Removal removal) {
    KeyspaceMetadata keyspace = removal.schema();
    if (metadata.keyspace(keyspace.name()) != null || metadata.isChanging()) {
      return new ChangeOutcome.Conflict();
    }
    move(removal.home(), keyspace.name());
    SortedMap<String, KeyspaceMetadata> keyspaces = new TreeMap<>(metadata.keyspacesByName());
    keyspaces.put(keyspace.name(), keyspace);
    metadata =
        metadata.at(
            epoch - 1,
            draft -> {
              draft.keyspaces = keyspaces;
              draft.retired = result();
            });
    return new MetadataRules(metadata)
        .withSchema(keyspaces, metadata.topology().withoutKeyspace(removal.home()));
  }
}
