package io.quorate.backup.restore;

import io.quorate.admin.api.RestoreAnswers.RestorePlan;
import io.quorate.admin.api.SnapshotAnswers.BackupManifest;
import io.quorate.backup.ArchivedLogs;
import io.quorate.backup.BackupFolder;
import io.quorate.backup.BackupId;
import io.quorate.backup.restore.LogHistory.Obstacle;
import io.quorate.backup.restore.LogHistory.WrongClock;
import io.quorate.environment.Clock;
import io.quorate.environment.ColdObjectException;
import io.quorate.environment.CorruptFileException;
import io.quorate.environment.Randomness;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.backup.BackupSchedule;
import io.quorate.metadata.backup.BackupState;
import io.quorate.metadata.backup.RestoreRequest;
import io.quorate.metadata.backup.RestoreScope;
import io.quorate.metadata.restore.SchemaRestore;
import io.quorate.metadata.retired.LastAccess;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.roles.Access;
import io.quorate.metadata.roles.Permission;
import io.quorate.metadata.roles.Resource;
import io.quorate.metadata.roles.Role;
import io.quorate.metadata.schema.KeyspaceMetadata;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.node.core.SavedSchema;
import io.quorate.sstable.snapshot.Exports;
import io.quorate.sstable.snapshot.SnapshotManifest;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The state that a restore brings back: that of a backup, or that of a later time. For a later time
 * the archived logs of all nodes are added to the backup. Each restoring node takes from them the
 * rows that it owns now, so changes of ownership in between make no difference.
 *
 * <p>The static methods block. Immutable.
 */
public final class RestoreSource {
  /** A time after all archived logs. */
  public static final Instant END_OF_TIME = Instant.parse("9999-01-01T00:00:00Z");

  /**
   * A restore to a time keeps transactions whole if the clocks of the nodes differ by less than
   * this. The nodes warn at a quarter of it. A restore has the intents of four such spans in
   * memory.
   */
  public static final long SKEW_MICROS = 2_000_000;

  private final Exports folder;
  private final String backup;
  private final RestoreScope scope;
  private final SnapshotManifest oldest;
  private final Instant firstTime;
  private final SavedSchema saved;
  private final @Nullable LogHistory history;
  private final @Nullable Instant time;

  /** The selected keyspaces and tables at the restored time, under their old names. */
  private final SavedSchema restored;

  /**
   * Times that can be restored from one backup.
   *
   * @param end the reason why later times cannot; empty if the next backup has them
   */
  public record Span(String backup, Instant first, Instant last, String end) {}

  private RestoreSource(
      Exports folder,
      String backup,
      List<SnapshotManifest> snapshots,
      @Nullable Instant time,
      RestoreScope scope)
      throws IOException {
    this.folder = folder;
    this.scope = scope;
    this.time = time;
    this.firstTime = firstTime(snapshots);
    this.oldest = Collections.min(snapshots, Comparator.comparingLong(one -> one.origin().epoch()));
    this.backup = backup;
    this.saved = SavedSchema.read(oldest.origin(), scope.keyspace(), scope.table());
    if (time == null) {
      this.history = null;
      this.restored = saved;
      return;
    }
    if (saved.whole() == null || time.isBefore(firstTime)) {
      throw new IOException(
          ("backup %s cannot be used to restore %s: that needs a backup of all keyspaces"
                  + " from before that time; see 'nodetool restore --times'")
              .formatted(backup, time));
    }
    long micros = time.getEpochSecond() * 1_000_000 + time.getNano() / 1_000;
    this.history = new LogHistory(folder, snapshots, saved.whole(), micros, scope);
    this.restored =
        new SavedSchema(
            history.metadata().version(),
            SavedSchema.select(history.metadata().keyspaces(), scope.keyspace(), scope.table()),
            history.metadata(),
            List.of(),
            List.of());
  }

  /** Returns the time after which no write is in the snapshots. */
  private static Instant firstTime(List<SnapshotManifest> snapshots) {
    return Instant.ofEpochMilli(
        1 + snapshots.stream().mapToLong(SnapshotManifest::createdMillis).max().orElseThrow());
  }

  /**
   * @param time null for the state of the backup
   */
  public static RestoreSource of(
      Exports folder, String backup, @Nullable Instant time, RestoreScope scope)
      throws IOException {
    List<SnapshotManifest> snapshots = folder.named(backup);
    if (snapshots.isEmpty()) {
      throw folder.missing(backup);
    }
    return new RestoreSource(folder, backup, snapshots, time, scope);
  }

  /**
   * Returns the state that an operator has named, as in a {@link RestoreRequest}.
   *
   * @throws IllegalArgumentException with a message for the operator
   */
  public static RestoreSource named(Exports folder, String backup, String to, RestoreScope scope)
      throws IOException {
    if (to.isEmpty()) {
      return of(folder, backup, null, scope);
    }
    Instant time = to.equals(RestoreRequest.LATEST) ? lastTime(folder, scope) : parseTime(to);
    return backup.isEmpty() ? at(folder, time, scope) : of(folder, backup, time, scope);
  }

  /**
   * @throws IllegalArgumentException with a message for the operator
   */
  public static Instant parseTime(String text) {
    try {
      Instant time = OffsetDateTime.parse(text.replaceFirst(" ", "T")).toInstant();
      if (time.isAfter(Instant.EPOCH) && time.isBefore(END_OF_TIME)) {
        return time.truncatedTo(ChronoUnit.MICROS);
      }
    } catch (DateTimeParseException e) {
      // The message below shows the form.
    }
    throw new IllegalArgumentException(
        "'"
            + text
            + "' is not a time with its zone, such as 2026-12-18T16:36:23Z or 2026-12-18T17:36:23+01:00");
  }

  /** The state at a future time would include the truncations of its own restore. */
  public static void refuseFuture(String to, Clock clock) {
    Instant now = ArchivedLogs.instant(clock.wallMicros());
    if (!to.isEmpty() && !to.equals(RestoreRequest.LATEST) && parseTime(to).isAfter(now)) {
      throw new IllegalArgumentException(to + " is in the future: it is " + now + " at this node");
    }
  }

  /** Returns the state at a time, from the last complete backup before it. */
  public static RestoreSource at(Exports folder, Instant time, RestoreScope scope)
      throws IOException {
    List<BackupManifest> backups = wholeBackups(folder);
    for (BackupManifest backup : backups.reversed()) {
      List<SnapshotManifest> snapshots =
          backup.createdMillis() > time.toEpochMilli() ? List.of() : folder.named(backup.backup());
      if (!snapshots.isEmpty() && !time.isBefore(firstTime(snapshots))) {
        return new RestoreSource(folder, backup.backup(), snapshots, time, scope);
      }
    }
    throw new IOException(
        ("%s cannot be restored: the first backup of all keyspaces was begun at %s; see"
                + " 'nodetool restore --times'")
            .formatted(time, backups.getFirst().created()));
  }

  /** Returns the last time for which enough nodes have archived their logs. */
  public static Instant lastTime(Exports folder, RestoreScope scope) throws IOException {
    RestoreSource all = at(folder, END_OF_TIME, scope);
    Instant last = ArchivedLogs.instant(Objects.requireNonNull(all.history).archivedUntilMicros());
    return last.isAfter(all.firstTime) ? last : all.firstTime;
  }

  /** As {@link #spans(Exports, RestoreScope)}, without the logs that a sweep may delete. */
  public static List<Span> spans(Exports folder, RestoreScope scope, BackupState state)
      throws IOException {
    BackupFolder backups = new BackupFolder(folder.store(), folder.folder());
    List<Span> spans = new ArrayList<>();
    for (Span span : spans(folder, scope)) {
      boolean hasTimes = !span.last.isBefore(span.first);
      spans.add(
          hasTimes && backups.isAboutToLoseLogs(span.backup, state)
              ? new Span(span.backup, span.first, Instant.EPOCH, "the archived logs have expired")
              : span);
    }
    return spans;
  }

  /** Returns the times that can be restored, in their order. */
  public static List<Span> spans(Exports folder, RestoreScope scope) throws IOException {
    List<Span> spans = new ArrayList<>();
    Instant next = END_OF_TIME;
    for (BackupManifest backup : wholeBackups(folder).reversed()) {
      List<SnapshotManifest> snapshots = folder.named(backup.backup());
      if (!snapshots.isEmpty() && firstTime(snapshots).isBefore(next)) {
        RestoreSource source = new RestoreSource(folder, backup.backup(), snapshots, next, scope);
        spans.addAll(source.spans().reversed());
        next = source.firstTime;
      }
    }
    return spans.reversed();
  }

  private List<Span> spans() {
    List<Obstacle> obstacles = Objects.requireNonNull(history).obstacles();
    return obstacles.isEmpty()
        ? withoutWrongClocks(firstTime, Objects.requireNonNull(time), "")
        : withoutWrongClocks(
            firstTime,
            ArchivedLogs.instant(obstacles.getFirst().micros() - 1),
            obstacles.getFirst().why());
  }

  /**
   * Returns the parts of a span in which all clocks were right; at least one, which may be empty.
   */
  private List<Span> withoutWrongClocks(Instant begin, Instant last, String end) {
    List<Span> spans = new ArrayList<>();
    Instant first = begin;
    for (WrongClock wrong : Objects.requireNonNull(history).wrongClocks()) {
      Instant before = ArchivedLogs.instant(wrong.times().fromMicros() - 1);
      Instant after = ArchivedLogs.instant(wrong.times().untilMicros() + 1);
      if (before.isBefore(last) && after.isAfter(first)) {
        if (!before.isBefore(first) || (spans.isEmpty() && after.isAfter(last))) {
          spans.add(new Span(backup, first, before, wrong.why()));
        }
        first = after;
      }
    }
    if (spans.isEmpty() || !first.isAfter(last)) {
      spans.add(new Span(backup, first, last, end));
    }
    return spans;
  }

  /** Returns the complete backups of all keyspaces, oldest first. There is at least one. */
  private static List<BackupManifest> wholeBackups(Exports exports) throws IOException {
    BackupFolder folder = new BackupFolder(exports.store(), exports.folder());
    List<BackupManifest> backups = new ArrayList<>();
    String damage = "";
    for (BackupId id : folder.backups()) {
      try {
        backups.add(folder.manifest(id));
      } catch (CorruptFileException | ColdObjectException e) {
        damage = ": " + e.getMessage(); // the logs lead on from an earlier backup
      }
    }
    backups.removeIf(backup -> backup.partial() || !backup.keyspace().isEmpty());
    if (backups.isEmpty()) {
      throw new IOException(folder + " has no complete backup of all keyspaces" + damage);
    }
    return backups;
  }

  /**
   * Returns the last schedule that the folder shows. That of an earlier backup may have a shorter
   * retention, and would delete the folder's backups after a take-over. Blocks.
   */
  BackupSchedule lastSchedule() throws IOException {
    String newest = wholeBackups(folder).getLast().backup();
    ClusterMetadata last =
        (newest.equals(backup) ? this : of(folder, newest, null, scope)).metadata();
    return last == null ? BackupSchedule.NONE : last.backups().schedule();
  }

  public Exports folder() {
    return folder;
  }

  public String backup() {
    return backup;
  }

  /** Returns the restored time; null for the state of the backup. */
  public @Nullable Instant time() {
    return time;
  }

  public RestoreScope scope() {
    return scope;
  }

  /** Returns the selected keyspaces, types and tables under their new names. */
  public List<KeyspaceMetadata> keyspaces() {
    return restored.keyspaces().values().stream().map(scope::renamed).toList();
  }

  /**
   * Returns the same with the masks that the tables have got until their drop. Each copy under a
   * new name also has the present masks of its original.
   */
  List<KeyspaceMetadata> keyspacesWithMasksOf(ClusterMetadata cluster) {
    List<KeyspaceMetadata> all = new ArrayList<>();
    for (KeyspaceMetadata keyspace : restored.keyspaces().values()) {
      SortedMap<String, TableMetadata> tables = new TreeMap<>(keyspace.tables());
      tables.replaceAll((_, table) -> withLaterMasks(table, cluster, scope.renames()));
      all.add(scope.renamed(keyspace.with(tables, keyspace.types())));
    }
    return all;
  }

  private TableMetadata withLaterMasks(
      TableMetadata table, ClusterMetadata cluster, boolean ofNamesakeToo) {
    UUID last = cluster.retired().lastSuccessor(table.publicId());
    TableMetadata later =
        cluster.namedTable(table.publicId()) == null ? lastMasks(last, cluster) : null;
    TableMetadata masked = later == null ? table : SchemaRestore.withMasksOf(later, table);
    TableMetadata namesake = ofNamesakeToo ? cluster.table(table.keyspace(), table.name()) : null;
    return namesake == null ? masked : SchemaRestore.withMasksOf(namesake, masked);
  }

  /** Returns a table as it is, or as it was at its drop; null if it had no masks then. */
  static @Nullable TableMetadata lastMasks(UUID publicId, ClusterMetadata cluster) {
    LastAccess last = cluster.retired().lastAccess().get(publicId);
    return last == null ? cluster.namedTable(publicId) : last.masked();
  }

  /** Returns whether a cluster has none of the nodes that have made the backup, and never had. */
  boolean isOfOtherCluster(ClusterMetadata cluster) {
    return oldest.origin().hosts().stream()
        .noneMatch(host -> cluster.member(host) != null || cluster.isRemoved(host));
  }

  /** Returns the selected tables under their old names. */
  public List<TableMetadata> tables() {
    return tablesOf(restored);
  }

  static List<TableMetadata> tablesOf(SavedSchema schema) {
    return schema.keyspaces().values().stream()
        .flatMap(keyspace -> keyspace.tables().values().stream())
        .toList();
  }

  /** Returns the selected tables and the roles at the restored time. */
  SavedSchema schema() {
    return restored;
  }

  /** Returns the files of the selected tables in the oldest snapshot. */
  List<SnapshotManifest.SavedTable> savedTables() {
    return oldest.tables().stream().filter(table -> usesFilesOf(table.name())).toList();
  }

  /**
   * Returns the permissions that an auto snapshot has of dropped tables. Each comes back only once,
   * because it may have been revoked since.
   */
  List<Role> grants(ClusterMetadata cluster) {
    Set<String> given =
        tables().stream()
            .filter(it -> !cluster.retired().lastSuccessor(it.publicId()).equals(it.publicId()))
            .map(TableMetadata::name)
            .collect(Collectors.toSet());
    return Role.grants(
        saved.grants(),
        it -> it.kind() == Resource.Kind.TABLE ? !given.contains(it.name()) : given.isEmpty());
  }

  /** Returns whether a permission is on the selected keyspace, table, or one of its views. */
  boolean selects(Resource resource) {
    KeyspaceMetadata keyspace = restored.keyspaces().get(resource.keyspace());
    return keyspace != null && (scope.table() == null || keyspace.hasTableOrView(resource.name()));
  }

  /** Returns all metadata, with roles and settings; null if the backup has only some tables. */
  public @Nullable ClusterMetadata metadata() {
    return restored.whole();
  }

  /**
   * Returns whether a selected table has been in transactions over several partitions. Only a
   * backup of all keyspaces records that.
   */
  public boolean hasTransactions() {
    return tablesWithTransactions().anyMatch(scope::contains);
  }

  private Stream<TableMetadata> tablesWithTransactions() {
    ClusterMetadata then = restored.whole();
    return then == null
        ? Stream.empty()
        : then.transactions().tables().stream()
            .filter(then::isNamed)
            .map(id -> Objects.requireNonNull(then.table(id)));
  }

  /** Returns the present table that gets the rows of a selected one; null if there is none. */
  public @Nullable TableMetadata target(TableMetadata table, ClusterMetadata cluster) {
    TableMetadata renamed = scope.renamed(table);
    return cluster.table(renamed.keyspace(), renamed.name());
  }

  /** Describes a restore of this state into a cluster. */
  public RestorePlan plan(ClusterMetadata cluster) {
    ClusterMetadata then = metadata();
    boolean isOtherCluster =
        then != null
            && scope().keyspace() == null
            && then.members().stream()
                .map(NodeInfo::hostId)
                .noneMatch(host -> cluster.member(host) != null || cluster.isRemoved(host));
    return new RestorePlan(
        backup(),
        time == null ? null : time.toString(),
        keyspaces().size(),
        tables().size(),
        problems(),
        notes(),
        // A new cluster has at most its first superuser.
        (isOtherCluster && cluster.roles().all().size() <= 1)
            || (!grants(cluster).isEmpty() && !scope.renames()),
        isOtherCluster && cluster.settings().configured().isEmpty());
  }

  /** Returns the reasons why the restored state would be incomplete. */
  public List<String> problems() {
    if (history == null) {
      return List.of();
    }
    List<TableMetadata> tables = tables();
    long micros = history.lastMicros();
    return Stream.concat(
            history.obstacles().stream()
                .filter(one -> one.concerns() == null || tables.stream().anyMatch(one.concerns()))
                .map(Obstacle::why),
            history.wrongClocks().stream()
                .filter(wrong -> wrong.times().contains(micros))
                .map(WrongClock::why)
                .limit(1))
        .toList();
  }

  /**
   * Returns sentences about the gaps that the logs of other nodes make up for, and about tables
   * that may have the other parts of restored transactions.
   */
  public List<String> notes() {
    List<String> notes = new ArrayList<>(history == null ? List.of() : history.notes());
    List<TableMetadata> others =
        tablesWithTransactions().filter(table -> !scope.contains(table)).toList();
    if (hasTransactions() && !others.isEmpty()) {
      notes.add(
          "transactions that have also changed %s%s are restored only in part"
              .formatted(others.getFirst(), others.size() > 1 ? " or other tables" : ""));
    }
    return notes;
  }

  /**
   * Returns an ID for a table that this restore creates. Its first half is the same whenever this
   * state is restored. So a repeated restore recognizes the tables of an interrupted one.
   */
  public UUID newTableId(Randomness random) {
    return new UUID(mark(), random.nextUuid().getLeastSignificantBits());
  }

  public boolean hasCreated(TableMetadata table) {
    return table.publicId().getMostSignificantBits() == mark();
  }

  private long mark() {
    String state =
        backup + " " + oldest.createdMillis() + " " + time + (scope.renames() ? " " + scope : "");
    return UUID.nameUUIDFromBytes(state.getBytes(StandardCharsets.UTF_8)).getMostSignificantBits();
  }

  /**
   * Returns why a role must not restore these tables; null if it may. Rows that come into another
   * table than their own get its permissions. So the role must be allowed to read them already. It
   * must also be allowed to modify an existing table that gets the rows under a new name.
   *
   * @param role empty if the node needs no login
   */
  public @Nullable String lackingPermission(String role, ClusterMetadata cluster) {
    return lackingPermission(role, cluster, restored);
  }

  /** As the method above, for the schema of one export. */
  @Nullable String lackingPermission(String role, ClusterMetadata cluster, SavedSchema schema) {
    if (role.isEmpty()) {
      return null;
    }
    Role known = cluster.roles().named(role);
    if (known == null) {
      return "role " + role + " was dropped";
    }
    Access access = cluster.roles().access(known);
    for (TableMetadata table : tablesOf(schema)) {
      TableMetadata original = cluster.namedTable(table.publicId());
      TableMetadata target = target(table, cluster);
      if (original != null && original.equals(target)) {
        continue;
      }
      if (target != null && scope.renames()) {
        Resource written = Resource.table(target.keyspace(), target.name());
        if (!access.has(Permission.MODIFY, written)) {
          return access.lacks(Permission.MODIFY, written);
        }
      }
      // A permission on the name of a dropped table or of its keyspace proves nothing: a role that
      // creates them again gets all permissions on them.
      Resource resource =
          original == null
              ? Resource.ALL_KEYSPACES
              : Resource.table(table.keyspace(), table.name());
      boolean hasMasks = withLaterMasks(table, cluster, true).hasMasks();
      for (Permission needed :
          hasMasks ? List.of(Permission.SELECT, Permission.UNMASK) : List.of(Permission.SELECT)) {
        if (!access.has(needed, resource)) {
          return access.lacks(needed, resource);
        }
      }
    }
    return null;
  }

  /**
   * Returns whether the restored state has the rows of a table of the backup, by its name there.
   */
  boolean usesFilesOf(String name) {
    ClusterMetadata then = restored.whole();
    if (history == null || then == null) {
      String keyspace = scope.keyspace();
      return keyspace == null
          || (scope.table() == null
              ? name.startsWith(keyspace + ".")
              : name.equals(keyspace + "." + scope.table()));
    }
    TableMetadata before = saved.table(name);
    TableMetadata table = before == null ? null : then.table(before.id());
    return table != null
        && then.isNamed(table.id())
        && then.truncatedAt(table) <= oldest.origin().epoch();
  }

  /** Returns the schema by which the files of a node's snapshot are read. */
  SavedSchema schemaOf(SnapshotManifest.Origin origin) throws IOException {
    return history != null || origin.epoch() == oldest.origin().epoch()
        ? restored
        : SavedSchema.read(origin, scope.keyspace(), scope.table());
  }

  SnapshotManifest.Origin origin() {
    return oldest.origin();
  }

  @Nullable LogHistory history() {
    return history;
  }
}
