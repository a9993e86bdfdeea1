package io.quorate.backup.restore;

import io.quorate.backup.ArchivedLogs;
import io.quorate.backup.ArchivedLogs.Part;
import io.quorate.environment.ColdObjectException;
import io.quorate.environment.CorruptFileException;
import io.quorate.environment.MissingKeyException;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.backup.RestoreScope;
import io.quorate.metadata.backup.RunningBackup;
import io.quorate.metadata.log.MetadataLog;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.rules.DataLossCheck;
import io.quorate.metadata.schema.KeyspaceMetadata;
import io.quorate.metadata.schema.Replication;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.sstable.commitlog.ArchivePart;
import io.quorate.sstable.commitlog.ArchivePart.Content;
import io.quorate.sstable.commitlog.CommitLogArchive.Doubt;
import io.quorate.sstable.snapshot.Exports;
import io.quorate.sstable.snapshot.SnapshotManifest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.BinaryOperator;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The history of a cluster from a backup up to a time, according to the archived logs. It applies
 * the archived changes to the metadata of the backup, and finds the reasons why a restore to that
 * time would be incomplete.
 *
 * <p>Example: A, B and C store all rows. C dies at 10:00, and its last two seconds are not
 * archived. Each write at QUORUM is also in the log of A or B, so 11:00 can be restored. If the log
 * of B also has a gap at 10:30, the restore is refused, because B and C are a quorum.
 *
 * <p>Computed once by a thread that may block, and not changed afterwards.
 */
final class LogHistory {
  private final ArchivedLogs logs;
  private final RestoreScope scope;
  private final long firstMicros;
  private final long lastMicros;
  private final long batchesMicros;
  private final long backupFence;
  private final List<Part> parts = new ArrayList<>();
  private final List<Part> superseded = new ArrayList<>();
  private final LogCoverage coverage = new LogCoverage();
  private final NavigableMap<Long, Change> changesByEpoch = new TreeMap<>();
  private final Map<UUID, Long> importsByTable = new TreeMap<>();

  /** The backup lacks their rows, so their undo counts as an import. */
  private final Set<UUID> retiredAtBackup = new TreeSet<>();

  /** The first obstacle of each kind and subject. */
  private final Map<String, Obstacle> obstacles = new LinkedHashMap<>();

  private final Map<UUID, String> notesByHost = new TreeMap<>();
  private final List<WrongClock> wrongClocks = new ArrayList<>();
  private ClusterMetadata metadata;
  private long archivedUntilMicros;

  /** A change of the metadata, with the first time at which a node has applied it. */
  private record Change(long micros, byte[] bytes, boolean isSuperseded) {
    /** The time in a superseded part counts only if no other part has the change. */
    static final Comparator<Change> BEST_FIRST =
        Comparator.comparing(Change::isSuperseded).thenComparingLong(Change::micros);
  }

  /**
   * The reason why times from {@code micros} on cannot be restored completely.
   *
   * @param concerns selects the tables whose rows would be incomplete; null if the schema may be
   *     wrong too
   */
  record Obstacle(long micros, @Nullable Predicate<TableMetadata> concerns, String why) {}

  /** Times that cannot be restored, although later ones can. */
  record WrongClock(Doubt times, String why) {}

  /**
   * @param snapshots those of the backup
   * @param base the oldest metadata in them
   */
  LogHistory(
      Exports folder,
      List<SnapshotManifest> snapshots,
      ClusterMetadata base,
      long lastMicros,
      RestoreScope scope)
      throws IOException {
    Map<UUID, Long> beganMicros = new HashMap<>();
    snapshots.forEach(one -> beganMicros.put(one.origin().hostId(), 1_000 * one.beganMillis()));
    this.logs = new ArchivedLogs(folder);
    this.scope = scope;
    this.metadata = base;
    base.retired()
        .all()
        .forEach(each -> each.tables().forEach(table -> retiredAtBackup.add(table.id())));
    retiredAtBackup.removeIf(base::isNamed);
    this.backupFence = base.transactions().fence();
    this.firstMicros = Collections.min(beganMicros.values());
    this.lastMicros = lastMicros;
    RunningBackup backup = base.backups().running();
    this.batchesMicros =
        Math.clamp(
            (backup == null ? firstMicros : 1_000 * backup.createdMillis())
                - RestoreSource.SKEW_MICROS,
            firstMicros - ArchivedLogs.MARGIN_MICROS,
            firstMicros - RestoreSource.SKEW_MICROS);
    // Only members count. The folder may also have logs of a cluster that has taken it over.
    Set<UUID> members = new HashSet<>();
    for (ClusterMetadata ahead = base; ahead != null; ahead = next(ahead)) {
      for (NodeInfo member : ahead.members()) {
        if (members.add(member.hostId())) {
          addLog(member.hostId(), beganMicros.getOrDefault(member.hostId(), 0L));
          addDoubts(member);
        }
      }
    }
    wrongClocks.sort(Comparator.comparingLong(each -> each.times().fromMicros()));
    findMissingSnapshots(beganMicros.keySet());
    follow();
    // The times of these parts may be wrong, so only an incomplete restore takes their writes.
    if (!obstacles.isEmpty()) {
      parts.addAll(superseded);
    }
    parts.sort(Comparator.comparingLong(Part::fromMicros));
  }

  /** Returns the epoch at which the last pause of transactions before the backup began. */
  long backupFence() {
    return backupFence;
  }

  /** The logs cannot make up for the rows from before the backup. */
  private void findMissingSnapshots(Set<UUID> saved) {
    List<NodeInfo> missing = LogCoverage.nodesExcept(metadata, saved::contains);
    Map<KeyspaceMetadata, String> harms =
        missing.isEmpty() ? Map.of() : harmsWithout(missing, metadata.placement().readingNodes());
    harms.forEach((keyspace, harm) -> {
      String why = "the backup is missing " + addresses(missing) + harm;
      obstacles.put(
          "backup " + keyspace.name(), new Obstacle(firstMicros, tablesOf(keyspace), why));
    });
  }

  /** Returns the wanted keyspaces that are not whole without some nodes, each with the reason. */
  private Map<KeyspaceMetadata, String> harmsWithout(List<NodeInfo> nodes, Set<UUID> logged) {
    Set<UUID> hosts = nodes.stream().map(NodeInfo::hostId).collect(Collectors.toSet());
    boolean splitsBatches = DataLossCheck.ofBatches(metadata, hosts, logged) != null;
    Map<Replication, Boolean> areQuorum = new HashMap<>();
    Map<KeyspaceMetadata, String> harms =
        new TreeMap<>(Comparator.comparing(KeyspaceMetadata::name));
    for (KeyspaceMetadata keyspace :
        metadata.keyspaces().stream().filter(this::isWanted).toList()) {
      if (areQuorum.computeIfAbsent(
          keyspace.replication(), _ -> LogCoverage.areQuorum(nodes, metadata, keyspace))) {
        harms.put(keyspace, ", which is a quorum for rows of " + keyspace.name());
      } else if (splitsBatches) {
        harms.put(keyspace, ", which can split a batch of " + keyspace.name());
      }
    }
    return harms;
  }

  private void addLog(UUID host, long snapshotMicros) throws IOException {
    List<Part> own = logs.parts(host, firstMicros - ArchivedLogs.MARGIN_MICROS, lastMicros);
    // The gap of such a step would look as if the snapshot had made up for it.
    if (!logs.hasSteppedBack(host, metadata.epoch(), Math.max(firstMicros, snapshotMicros))) {
      coverage.add(host, snapshotMicros, own);
    }
    parts.addAll(own);
    for (Part part : own) {
      if (part.content() == Content.CHANGES) {
        readChanges(part, false);
      }
    }
    // The backup has the writes from before an earlier step. A replay could undo their deletion.
    for (Part part : logs.superseded(host, metadata.epoch(), firstMicros, lastMicros)) {
      superseded.add(part);
      if (part.content() == Content.CHANGES) {
        readChanges(part, true);
      }
    }
  }

  /** A doubt from long before the backup is the correction of a clock that had lost its time. */
  private void addDoubts(NodeInfo node) throws IOException {
    for (Doubt doubt : logs.doubts(node.hostId())) {
      if (doubt.fromMicros() >= firstMicros - ArchivedLogs.MARGIN_MICROS) {
        String why =
            "the clock of %s has jumped or was wrong between %s and %s"
                .formatted(
                    node.internode(),
                    ArchivedLogs.instant(doubt.fromMicros()),
                    ArchivedLogs.instant(doubt.untilMicros()));
        wrongClocks.add(new WrongClock(doubt, why));
      }
    }
  }

  private void readChanges(Part part, boolean isSuperseded) throws IOException {
    try {
      logs.read(
          part,
          Long.MIN_VALUE,
          lastMicros,
          new ArchivePart.Entries() {
            @Override
            public void change(long micros, long epoch, byte[] bytes) {
              if (epoch > metadata.epoch()) {
                changesByEpoch.merge(
                    epoch,
                    new Change(micros, bytes, isSuperseded),
                    BinaryOperator.minBy(Change.BEST_FIRST));
              }
            }

            @Override
            public void imported(long micros, UUID table) {
              if (micros >= firstMicros) {
                importsByTable.merge(table, micros, Math::min);
              }
            }
          });
    } catch (MissingKeyException | ColdObjectException e) {
      // A part from before the backup is seldom needed. It may be cold, or have a retired key.
      if (part.untilMicros() >= firstMicros) {
        throw e;
      }
    } catch (CorruptFileException e) {
      if (part.untilMicros() >= firstMicros) {
        obstacles.putIfAbsent(
            "damage", new Obstacle(part.fromMicros() + 1, null, String.valueOf(e.getMessage())));
      }
    }
  }

  /** Goes through the times at which the metadata or the archived logs change. */
  private void follow() {
    NavigableSet<Long> moments = coverage.edges();
    moments.add(firstMicros);
    moments.addAll(importsByTable.values());
    // A change was made before all later ones, even if it was logged later, after a crash.
    NavigableMap<Long, Long> epochsByTime = new TreeMap<>();
    long earliest = Long.MAX_VALUE;
    for (Map.Entry<Long, Change> change : changesByEpoch.descendingMap().entrySet()) {
      earliest = Math.max(firstMicros, Math.min(earliest, change.getValue().micros()));
      epochsByTime.putIfAbsent(earliest, change.getKey());
    }
    moments.addAll(epochsByTime.keySet());
    boolean wasArchived = false;
    for (long micros : moments.subSet(firstMicros, true, lastMicros, true)) {
      applyChanges(epochsByTime.getOrDefault(micros, 0L), micros);
      findUnloggedRows(micros);
      if (wasArchived) {
        archivedUntilMicros = micros - 1;
      }
      wasArchived = isArchived(micros);
    }
  }

  private void applyChanges(long epoch, long micros) {
    while (metadata.epoch() < epoch) {
      ClusterMetadata next = next(metadata);
      if (next == null) {
        obstacles.putIfAbsent(
            "metadata",
            new Obstacle(
                micros,
                null,
                "the archive is missing change %d of the metadata, from %s or earlier, or this version cannot apply it"
                    .formatted(metadata.epoch() + 1, ArchivedLogs.instant(micros))));
        return;
      }
      metadata = next;
    }
  }

  /** Returns the metadata of the next epoch; null if its change is missing or cannot be applied. */
  private @Nullable ClusterMetadata next(ClusterMetadata before) {
    Change change = changesByEpoch.get(before.epoch() + 1);
    if (change == null) {
      return null;
    }
    try {
      ClusterMetadata next = MetadataLog.apply(before, change.bytes()).metadata();
      return next.epoch() > before.epoch() ? next : null;
    } catch (IllegalArgumentException ofLaterVersion) {
      return null;
    }
  }

  private void findUnloggedRows(long micros) {
    for (KeyspaceMetadata keyspace : metadata.keyspaces()) {
      if (!keyspace.durableWrites() && isWanted(keyspace)) {
        obstacles.computeIfAbsent(
            "durable " + keyspace.name(),
            any ->
                new Obstacle(
                    micros,
                    tablesOf(keyspace),
                    "keyspace "
                        + keyspace.name()
                        + " has no durable writes, so its writes are in no log"));
      }
    }
    retiredAtBackup.stream()
        .filter(metadata::isNamed)
        .forEach(id -> importsByTable.merge(id, micros, Math::min));
    importsByTable.forEach((id, importMicros) -> {
      TableMetadata table =
          importMicros <= micros && metadata.isNamed(id) ? metadata.table(id) : null;
      if (table != null && scope.contains(table)) {
        obstacles.computeIfAbsent(
            "import " + id,
            any ->
                new Obstacle(
                    importMicros,
                    other -> other.id().equals(id),
                    "%s got rows from a restore or an import at %s, which are in no log"
                        .formatted(table, ArchivedLogs.instant(importMicros))));
      }
    });
  }

  private boolean isWanted(KeyspaceMetadata keyspace) {
    return keyspace.tables().values().stream().anyMatch(scope::contains);
  }

  private static Predicate<TableMetadata> tablesOf(KeyspaceMetadata keyspace) {
    String name = keyspace.name();
    return table -> table.keyspace().equals(name);
  }

  /**
   * Returns whether the logs have all writes of a time that a quorum has acknowledged, and whole
   * batches.
   */
  private boolean isArchived(long micros) {
    List<NodeInfo> lacking = coverage.lacking(metadata, micros);
    if (lacking.isEmpty()) {
      return true;
    }
    for (NodeInfo node : lacking) {
      notesByHost.computeIfAbsent(
          node.hostId(),
          any -> lack(List.of(node), micros) + ": writes that only this node had may be missing");
    }
    if (lacking.size() == metadata.placement().readingNodes().size()) {
      obstacles.putIfAbsent("all", new Obstacle(micros, null, lack(lacking, micros)));
      return false;
    }
    Map<KeyspaceMetadata, String> harms = harmsWithout(lacking, coverage.covered(micros));
    harms.forEach((keyspace, harm) ->
        obstacles.computeIfAbsent(
            "gap " + keyspace.name(),
            _ -> new Obstacle(micros, tablesOf(keyspace), lack(lacking, micros) + harm)));
    return harms.isEmpty();
  }

  private static String lack(List<NodeInfo> nodes, long micros) {
    return "the archived log of %s ends or has a gap at %s"
        .formatted(addresses(nodes), ArchivedLogs.instant(micros));
  }

  private static String addresses(List<NodeInfo> nodes) {
    return nodes.stream()
        .map(node -> node.internode().toString())
        .collect(Collectors.joining(" and "));
  }

  /** Returns the metadata at the end. */
  ClusterMetadata metadata() {
    return metadata;
  }

  /** Returns all obstacles, the earliest first. Some concern only tables that were dropped. */
  List<Obstacle> obstacles() {
    return obstacles.values().stream().sorted(Comparator.comparingLong(Obstacle::micros)).toList();
  }

  /** Returns the spans in which a clock may have been wrong, the earliest first. */
  List<WrongClock> wrongClocks() {
    return wrongClocks;
  }

  /** Returns a sentence for each node whose log is not complete. */
  Collection<String> notes() {
    return notesByHost.values();
  }

  /** Returns the last time before the end at which the logs of enough nodes cease; 0 for none. */
  long archivedUntilMicros() {
    return archivedUntilMicros;
  }

  /** Returns the parts with writes from after the backup, ordered by time. */
  List<Part> partsWithWrites() {
    return parts.stream()
        .filter(part -> part.content() != Content.NOTHING && part.untilMicros() >= firstMicros)
        .toList();
  }

  /**
   * Returns the parts with writes that reach into a window of time, which may end after this
   * history.
   */
  List<Part> partsAround(long afterMicros, long untilMicros) throws IOException {
    Set<Part> found = new LinkedHashSet<>(parts);
    if (untilMicros > lastMicros) {
      for (NodeInfo member : metadata.members()) {
        found.addAll(logs.parts(member.hostId(), lastMicros + 1, untilMicros));
      }
    }
    return found.stream()
        .filter(part -> part.content() != Content.NOTHING)
        .filter(part -> part.untilMicros() > afterMicros && part.fromMicros() < untilMicros)
        .toList();
  }

  /** Returns the time at which the first snapshot of the backup began. */
  long firstMicros() {
    return firstMicros;
  }

  /**
   * Returns the time after which the logs have each batch that is in progress during the backup.
   * The nodes log the entries of older batches again before their snapshots.
   */
  long batchesMicros() {
    return batchesMicros;
  }

  /** Returns the time at which this history ends. */
  long lastMicros() {
    return lastMicros;
  }

  /** Delivers the entries of a part that belong to a window of time. */
  void read(Part part, long afterMicros, long untilMicros, ArchivePart.Entries entries)
      throws IOException {
    logs.read(part, afterMicros + 1, untilMicros, entries);
  }
}
