package io.quorate.backup.restore;

import static io.quorate.environment.Procedure.NOTHING;
import static io.quorate.environment.Procedure.fail;
import static io.quorate.environment.Procedure.steps;

import io.quorate.admin.api.RestoreAnswers.RestorePlan;
import io.quorate.admin.api.SnapshotAnswers.BackupManifest;
import io.quorate.admin.api.SnapshotAnswers.BackupNode;
import io.quorate.backup.BackupFolder;
import io.quorate.backup.LogArchiver;
import io.quorate.backup.restore.SchemaRestoration.Stage;
import io.quorate.backup.undo.Retention;
import io.quorate.backup.undo.RetiredRows;
import io.quorate.coordinator.repair.TableRepair;
import io.quorate.environment.Backoff;
import io.quorate.environment.CorruptFileException;
import io.quorate.environment.FileFailure;
import io.quorate.environment.Procedure;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.MetadataChange.RestoreChange;
import io.quorate.metadata.backup.Restore;
import io.quorate.metadata.backup.RestoreRequest;
import io.quorate.metadata.backup.RestoreRequest.PresentRows;
import io.quorate.metadata.backup.RestoreScope;
import io.quorate.metadata.restore.RestoredTable;
import io.quorate.metadata.retired.Removal;
import io.quorate.metadata.retired.RetiredTables;
import io.quorate.metadata.roles.Permission;
import io.quorate.metadata.roles.Requester;
import io.quorate.metadata.roles.Resource;
import io.quorate.metadata.schema.KeyspaceMetadata;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.node.core.NodeCore;
import io.quorate.node.repair.TableRepairs;
import io.quorate.sstable.row.TokenRange;
import io.quorate.sstable.snapshot.Exports;
import io.quorate.sstable.snapshot.RetainedFiles;
import io.quorate.sstable.snapshot.SnapshotImport;
import io.quorate.sstable.snapshot.SnapshotManifest;
import io.quorate.sstable.table.StorageTask;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One {@linkplain Restore.Step step} of a restore at this node, up to its report in the metadata.
 * Each step reads the backup anew, and keeps nothing in memory. So a node that starts again, or the
 * successor of a coordinator, just takes the step again.
 *
 * <p>Owned by the first shard.
 */
final class RestoreTask {
  private static final Logger LOG = LoggerFactory.getLogger(RestoreTask.class);

  /** The number of plans without progress after which the coordinator gives up. */
  private static final int MAX_STALLS = 10;

  private static final int MAX_REPAIRS = 3;

  private final NodeCore node;
  private final LocalImports imports;
  private final Services services;
  private final RetiredRows retired;
  private final Restore restore;
  private final RestoreRequest request;
  private final Backoff backoff;

  /** Null unless this is the undo of a removal. */
  private final @Nullable Removal removal;

  private volatile @Nullable RetainedFiles retained;

  // The contents of the report. The background work of the step adds to them too.
  private Restore.@Nullable Finding finding;
  private final List<String> notes = new ArrayList<>();

  private volatile @Nullable StorageTask work;

  /** The services of the node that the steps use. */
  record Services(
      NodeCore node,
      LocalImports imports,
      TableRepairs repairs,
      LogArchiver archiver,
      FolderLease lease,
      RetiredRows retired,
      Retention retention) {}

  RestoreTask(Services services, Restore restore) {
    this.services = services;
    this.node = services.node();
    this.imports = services.imports();
    this.retired = services.retired();
    this.restore = restore;
    this.request = restore.request();
    this.removal =
        node.metadata().retired().all().stream().filter(restore::needs).findAny().orElse(null);
    this.backoff = Backoff.afterRefusal(node.environment().random());
  }

  /**
   * Returns the step and its report. They are given up when the restore no longer waits for them.
   */
  Procedure take() {
    long fencingEpoch = restore.fencingEpoch();
    return catchUp()
        .await(node.ring()::whenDurable)
        .then(this::checkRole)
        .then(this::prepareUndo)
        .then(this::step)
        .then(() -> report(new RestoreChange.Report(fencingEpoch, node.hostId(), finding, notes)))
        .orElse(why -> {
          LOG.warn("the restore of {} fails while {}: {}", request.name(), restore.step(), why);
          return report(new RestoreChange.Fail(fencingEpoch, node.hostId(), why));
        })
        .onlyWhile(this::isWanted)
        .run(() -> Optional.ofNullable(retained).ifPresent(RetainedFiles::release));
  }

  private Procedure prepareUndo() {
    if (removal == null) {
      boolean mayHaveGaps = request.isOfAutoSnapshot() && !request.isOfColumns();
      return mayHaveGaps && restore.step() == Restore.Step.SEARCHING && !request.isPartial()
          ? retired
              .arrival()
              .awaitGaps(restore.number())
              .orElse(why -> fail(why + ", or add --partial"))
          : NOTHING;
    }
    Procedure arrival =
        restore.step() == Restore.Step.VERIFYING && removal.keepsRows() && !request.isPartial()
            ? retired.arrival().await(removal).orElse(why -> fail(why + ", or add --partial"))
            : NOTHING;
    boolean withRows = restore.step() == Restore.Step.IMPORTING;
    return arrival.then(retired.retain(removal, withRows, files -> retained = files));
  }

  private Procedure step() {
    boolean importsRows =
        restore.step() == Restore.Step.VERIFYING || restore.step() == Restore.Step.IMPORTING;
    if (importsRows && request.isOfColumns()) {
      return NOTHING; // only the rules of 0.5.0 have these steps for columns
    }
    if (importsRows
        && request.isOfAutoSnapshot()
        && !restore.found().readers().contains(node.hostId())) {
      imports.rowsImported(); // this node differs from the other replicas now
      return NOTHING;
    }
    return switch (restore.step()) {
      case ARCHIVING -> steps().await(services.archiver()::uploadNow);
      case RESOLVING -> read(this::resolve, this::found);
      case SEARCHING ->
          archiveLaterWrites()
              .await(node.engine().autoSnapshots()::whenTaken)
              .then(() -> services.lease().take(request))
              .then(read(this::search, this::found));
      case CREATING -> withSource(this::create);
      case VERIFYING ->
          read(this::lackingExports, this::acceptIfPartial).then(withSource(this::verify));
      case ALTERING -> withSource(source -> changeSchema(source, Stage.ALTER));
      case IMPORTING -> withSource(this::importRows);
      case REPAIRING -> steps().forEach(restoredTables(), this::repair);
      case FINISHING -> withSource(source -> changeSchema(source, Stage.FINISH));
    };
  }

  private boolean isWanted() {
    Restore now = node.metadata().restore();
    return now != null
        && now.awaits(node.hostId(), restore.fencingEpoch())
        && !node.life().isDraining();
  }

  /** Ends an import that the restore no longer waits for. */
  void cancelIfOver() {
    StorageTask running = work;
    if (running != null && !isWanted()) {
      running.cancel();
    }
  }

  /** Returns the import or the verification; null if none has begun. Any thread. */
  @Nullable StorageTask work() {
    return work;
  }

  /** A node that starts has old metadata, and must not repeat the step of an ended restore. */
  private Procedure catchUp() {
    return node.catchUp()
        .retry(backoff::nextNanos, why -> LOG.info("the restore waits for the metadata: {}", why));
  }

  private Procedure report(RestoreChange result) {
    return node.proposeWhile(this::isWanted, result);
  }

  /**
   * Works with the directory of the backup in the background, and goes on with the result. All work
   * on the contents of a backup belongs there: it may be long, and it may refuse them.
   */
  private <T> Procedure read(LocalImports.Reading<T> reading, Function<T, Procedure> next) {
    RetainedFiles files = retained;
    return imports.read(
        request,
        place ->
            reading.from(
                removal == null || files == null ? place : retired.asExports(removal, files)),
        next);
  }

  private Procedure found(Restore.Finding result) {
    finding = result;
    return NOTHING;
  }

  /** The role must still have the permission with which it has begun the restore. */
  private Procedure checkRole() {
    String lack =
        node.metadata().roles().lack(request.role(), Permission.MODIFY, Resource.ALL_NODES);
    return lack == null ? NOTHING : fail(lack);
  }

  // ---- the source ----

  /** Finds the backup that leads to the time. Blocks. */
  private Restore.Source resolve(Exports folder) throws IOException {
    RestoreSource.refuseFuture(request.time(), node.clock());
    RestoreSource source =
        RestoreSource.named(folder, request.backup(), request.time(), request.scope());
    refuseGaps(source);
    return new Restore.Source(source.backup(), String.valueOf(source.time()));
  }

  /**
   * Each node decides which batches and transactions it restores, from the logs around the restored
   * time. So these logs must be complete before the first node reads them, even that of a slow
   * clock.
   */
  private Procedure archiveLaterWrites() {
    if (restore.source().time().isEmpty()) {
      return NOTHING;
    }
    long spanMicros = 2 * RestoreSource.SKEW_MICROS;
    long micros = ChronoUnit.MICROS.between(Instant.EPOCH, Instant.parse(restore.source().time()));
    long leftMicros = Math.clamp(micros + spanMicros - node.clock().wallMicros(), 0, spanMicros);
    return steps()
        .sleep(TimeUnit.MICROSECONDS.toNanos(leftMicros))
        .await(services.archiver()::uploadNow);
  }

  /** Looks for the exports and the manifest of the backup. Blocks. */
  private Restore.Found search(Exports place) throws IOException {
    String name = restore.source().backup();
    if (request.isOfAutoSnapshot()) {
      return searchAutoSnapshot(place);
    }
    BackupFolder folder = new BackupFolder(place.store(), place.folder());
    if (folder.isAboutToLose(name, node.metadata().backups())) {
      throw new IOException(
          "the backup was deleted, or is not complete; see 'nodetool backup list'");
    }
    // A sweep could delete the logs between their verification and their import.
    if (!request.time().isEmpty() && folder.isAboutToLoseLogs(name, node.metadata().backups())) {
      throw new IOException(
          "the archived logs since backup %s have expired; restore that backup without --to"
              .formatted(name));
    }
    SortedSet<UUID> exports = hostsOf(place.named(name));
    SortedSet<UUID> readers = new TreeSet<>(exports.isEmpty() ? Set.of() : Set.of(node.hostId()));
    SortedMap<UUID, String> expected = new TreeMap<>();
    BackupManifest manifest = folder.manifest(name);
    if (manifest == null) {
      return new Restore.Found(readers, exports, "", expected, false);
    }
    for (BackupNode each : manifest.nodes()) {
      if (each.backedUp()) {
        expected.put(each.hostId(), each.address());
      } else {
        notes.add("the backup does not include " + each.address());
      }
    }
    return new Restore.Found(readers, exports, manifest.created(), expected, manifest.partial());
  }

  /** Looks for an auto snapshot from before the cluster began to retire tables. Blocks. */
  private Restore.Found searchAutoSnapshot(Exports place) throws IOException {
    List<SnapshotManifest> own = place.named(request.backup());
    RetiredTables all = node.metadata().retired();
    if (request.isOfColumns()
        && all.isInUse()
        && all.all().stream().noneMatch(it -> it.kind() == Removal.Kind.UPGRADE)) {
      own = List.of(); // the values may be erased
    }
    if (own.stream().anyMatch(SnapshotManifest::hasGap)) {
      acceptGap(
          "the auto snapshot at %s lacks a damaged file, or a write that was under way during the statement"
              .formatted(node.self().internode()));
    }
    String created =
        own.isEmpty() ? "" : Instant.ofEpochMilli(own.getFirst().createdMillis()).toString();
    return new Restore.Found(hostsOf(own), hostsOf(own), created, new TreeMap<>(), false);
  }

  /** A gap in the auto snapshots may have had the only copy of a write. */
  private void acceptGap(String gap) throws IOException {
    if (!request.isPartial()) {
      throw new IOException(gap + "; use --partial to restore the rows that the nodes have");
    }
    notes.add(gap + (request.repairs() ? "" : ": run 'nodetool repair'"));
  }

  /**
   * Checks that each node that stored rows at the statement takes part with its auto snapshot, and
   * that this node will own exactly the rows of its own one. Blocks.
   */
  private void checkAutoSnapshots(RestoreSource source) throws IOException {
    ClusterMetadata metadata = node.metadata();
    for (UUID host : source.origin().hosts()) {
      if (metadata.member(host) == null) {
        acceptGap("node " + host + " has left the cluster with its auto snapshot");
      } else if (!restore.found().readers().contains(host) && !restore.leftOut().contains(host)) {
        acceptGap(metadata.addressOf(host) + " has no auto snapshot " + request.backup());
      }
    }
    for (KeyspaceMetadata target : source.keyspaces()) {
      List<TokenRange> owned = metadata.placement().ownedTokens(node.hostId(), target.name());
      if (source.savedTables().stream().anyMatch(table -> !table.owned().equals(owned))) {
        acceptGap(node.self().internode() + " has other token ranges than in its auto snapshot");
      }
    }
  }

  private static SortedSet<UUID> hostsOf(List<SnapshotManifest> exports) {
    return new TreeSet<>(exports.stream().map(export -> export.origin().hostId()).toList());
  }

  /** Reads the restored state, and goes on if it is complete and the role may restore it. */
  private Procedure withSource(Function<RestoreSource, Procedure> next) {
    Restore.Source named = restore.source();
    return read(
        folder -> {
          RestoreSource source =
              RestoreSource.named(folder, named.backup(), named.time(), request.scope());
          refuseGaps(source);
          if (request.isOfAutoSnapshot()
              && removal == null
              && restore.step() == Restore.Step.VERIFYING) {
            checkAutoSnapshots(source);
          }
          String lack = source.lackingPermission(request.role(), node.metadata());
          if (lack != null) {
            throw new IOException(lack);
          }
          return source;
        },
        next);
  }

  private void refuseGaps(RestoreSource source) throws IOException {
    boolean needsRows = restore.step() != Restore.Step.FINISHING;
    if (needsRows && !request.isPartial() && !source.problems().isEmpty()) {
      throw new IOException(
          String.join("; ", source.problems())
              + "; see 'nodetool restore --times', or accept missing writes with --partial");
    }
  }

  // ---- the steps of the coordinator ----

  private Procedure create(RestoreSource source) {
    return read(_ -> plan(source), this::found).then(() -> changeSchema(source, Stage.CREATE));
  }

  private Restore.Plan plan(RestoreSource source) throws IOException {
    RestoreScope scope = request.scope();
    if (source.keyspaces().isEmpty() && scope.keyspace() != null) {
      String wanted = scope.keyspace() + (scope.table() == null ? "" : "." + scope.table());
      throw new IOException(
          source.time() == null
              ? "backup " + source.backup() + " does not contain " + wanted
              : wanted + " did not exist at " + source.time());
    }
    for (TableMetadata table : request.isOfColumns() ? source.tables() : List.<TableMetadata>of()) {
      TableMetadata present = source.target(table, node.metadata());
      if (present == null || !new RestoredTable(table, present).hasHiddenValues()) {
        throw new IOException(
            table
                + " was dropped after its columns, and no longer has their values: undo that DROP first, or restore a backup");
      }
    }
    RestorePlan plan = source.plan(node.metadata());
    notes.addAll(plan.notes());
    plan.problems().forEach(problem -> notes.add("incomplete: " + problem));
    if (source.hasTransactions() && request.presentRows() == PresentRows.MERGE) {
      notes.add("--merge keeps later values, which may replace a part of a transaction");
    }
    if (source.hasTransactions() && (request.isPartial() || restore.found().isPartial())) {
      notes.add("a partial backup or restore may have only a part of a transaction");
    }
    return new Restore.Plan(
        new TreeSet<>(
            source.tables().stream().map(each -> each.keyspace() + "." + each.name()).toList()),
        request.roles().holds(plan.restoresRoles()),
        request.settings().holds(plan.restoresSettings()));
  }

  private Procedure changeSchema(RestoreSource source, Stage stage) {
    Restore.Plan plan = finding instanceof Restore.Plan made ? made : restore.plan();
    return changeSchema(
        () -> new SchemaRestoration(node, source, stage, request, plan, removal), 0);
  }

  /**
   * Makes the changes of a stage. Plans them again if somebody else has changed the schema, or if a
   * proposal has failed. The ring may refuse a change for ever, for example for its size.
   */
  private Procedure changeSchema(Supplier<SchemaRestoration> planner, int stalls) {
    if (stalls == MAX_STALLS) {
      return fail("other statements keep changing the schema; run the command again later");
    }
    return read(
        _ -> planner.get(),
        changes ->
            changes
                .make((change, said) ->
                    new RestoreChange.Apply(restore.fencingEpoch(), node.hostId(), change, said))
                .orElse(
                    why -> changes.isUnanswered() && stalls + 1 < MAX_STALLS ? NOTHING : fail(why))
                .then(() -> {
                  if (changes.left() == 0) {
                    notes.addAll(changes.exposures());
                    notes.addAll(request.isOfColumns() ? List.of() : changes.differences());
                    return NOTHING;
                  }
                  int next = changes.made().isEmpty() ? stalls + 1 : stalls;
                  return steps()
                      .sleep(backoff.nextNanos())
                      .then(catchUp())
                      .then(() -> changeSchema(planner, next));
                }));
  }

  // ---- the steps of each node ----

  /**
   * Describes the exports that this node needs, and cannot read. Blocks. It needs either
   * {@linkplain LocalImports#needsOnlyOwn only its own}, or all. An export that no node finds is
   * always missed.
   */
  private List<String> lackingExports(Exports folder) throws IOException {
    List<SnapshotManifest> exports = folder.named(restore.source().backup());
    boolean needsAll = !imports.needsOnlyOwn(exports, request.scope());
    Set<UUID> present = needsAll ? hostsOf(exports) : restore.found().exports();
    return restore.found().expected().entrySet().stream()
        .filter(each -> !present.contains(each.getKey()))
        .map(each -> "cannot find the export of " + each.getValue())
        .toList();
  }

  private Procedure acceptIfPartial(List<String> lacking) {
    if (!lacking.isEmpty() && !request.isPartial()) {
      return fail(
          String.join("; ", lacking) + "; copy it there, or use --partial to continue without it");
    }
    lacking.forEach(lack -> notes.add(node.self().internode() + " " + lack));
    return NOTHING;
  }

  private Procedure verify(RestoreSource source) {
    // Tables that are replaced are truncated afterwards, so their tombstones do not matter.
    return runImport(source, request.presentRows() != PresentRows.KEEP, true, (_, _) -> NOTHING);
  }

  private String describe(IOException failure) {
    boolean isDamage =
        failure instanceof CorruptFileException || failure instanceof NoSuchFileException;
    return FileFailure.describe(failure)
        + (isDamage && !request.isPartial()
            ? "; use --partial to continue without damaged files"
            : "");
  }

  /** After {@code --replace}, the disk may first have to give up the rows that were replaced. */
  private Procedure importRows(RestoreSource source) {
    Procedure once =
        runImport(
            source,
            request.presentRows() == PresentRows.MERGE,
            false,
            (targets, imported) -> {
              notes.addAll(imported.omissions());
              return found(new Restore.Losses(imported.damagedFiles(), imported.missingFiles()))
                  .forEach(source.tables(), table -> fetch(source, table, targets));
            });
    return request.presentRows() == PresentRows.REPLACE
        ? services.retention().withRoom(once)
        : once;
  }

  private Procedure fetch(RestoreSource source, TableMetadata table, ImportTargets targets) {
    return removal == null
        ? NOTHING
        : read(
            _ -> targets.of(source.origin(), table.toString()),
            target ->
                ImportAdmission.holdPurge(node, new TreeSet<>(Set.of(target.id())), Requester.NODE)
                    .then(() -> retired.fetch(removal, table.id(), target, restore.leftOut())));
  }

  private Procedure runImport(
      RestoreSource source,
      boolean merges,
      boolean onlyVerify,
      BiFunction<ImportTargets, SnapshotImport.Imported, Procedure> next) {
    record Prepared(ImportTargets targets, SnapshotImport.Request request) {}
    return read(
        _ -> {
          ImportTargets targets =
              imports
                  .targets(source, merges, restore.emptied(), request.role(), request.isConfirmed())
                  .ofRestore(removal, request.presentRows() == PresentRows.REPLACE);
          return new Prepared(targets, targets.request(onlyVerify, request.isPartial()));
        },
        prepared ->
            ImportAdmission.admit(node, prepared.request(), Requester.NODE)
                .<SnapshotImport.Imported, IOException>ask(
                    answer -> work = imports.begin(prepared.request(), answer),
                    this::describe,
                    imported -> next.apply(prepared.targets(), imported)));
  }

  private List<TableMetadata> restoredTables() {
    return node.metadata().keyspaces().stream()
        .flatMap(keyspace -> keyspace.tables().values().stream())
        .filter(restore::changesRowsOf)
        .toList();
  }

  /** Each replica has imported its own files, which may lack writes. */
  private Procedure repair(TableMetadata table) {
    TableRepair.Scope own =
        new TableRepair.Scope(
            table.id(),
            List.of(TokenRange.ALL),
            true,
            TableRepair.Kind.COMPLETE,
            restore.leftOut());
    return steps()
        .<TableRepair.Report>receive(
            ended -> work = services.repairs().add(own, true, () -> !isWanted(), _ -> {}, ended),
            report -> {
              ClusterMetadata metadata = node.metadata();
              if (metadata.isChanging() || metadata.ownershipEpoch() > restore.number()) {
                return fail(Restore.OWNERS_HAVE_CHANGED);
              }
              return report.skipped().isEmpty()
                  ? NOTHING
                  : fail("not all replicas of " + table + " were compared");
            })
        .attempt(request.isPartial() ? 1 : MAX_REPAIRS, backoff::nextNanos)
        .orElse(why -> {
          if (!request.isPartial()) {
            return fail(why + "; run the command again");
          }
          notes.add("the replicas of " + table + " may differ until the next repair round");
          return NOTHING;
        });
  }
}
