package io.quorate.backup.undo;

import static io.quorate.environment.Procedure.NOTHING;
import static io.quorate.environment.Procedure.fail;
import static io.quorate.environment.Procedure.steps;
import static java.util.Comparator.comparingLong;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toList;

import io.quorate.coordinator.request.RequestFailure;
import io.quorate.environment.FileFailure;
import io.quorate.environment.Procedure;
import io.quorate.environment.steps.IrreversibleStep;
import io.quorate.metadata.ChangeOutcome;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.MetadataChange.RemovalChange;
import io.quorate.metadata.backup.Restore;
import io.quorate.metadata.retired.Removal;
import io.quorate.metadata.roles.Requester;
import io.quorate.metadata.schema.SchemaSize;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.node.core.NodeCore;
import io.quorate.node.core.Worker;
import io.quorate.node.state.NodeService;
import io.quorate.sstable.snapshot.UndoSpace;
import java.io.IOException;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ends removals, each by one change of the metadata. The leader of the metadata ring ends those
 * that are too old, too many or empty. Any node ends one whose space its disk needs.
 */
public final class Retention implements NodeService {
  private static final Logger LOG = LoggerFactory.getLogger(Retention.class);
  private static final int MAX_PER_SUBJECT = 8;
  private static final int MAX_REMOVALS = 1_000;
  private static final long MAX_SCHEMA_BYTES = 16 << 20;

  /** The most dropped tables and keyspaces without rows whose schema and permissions are kept. */
  private static final int MAX_EMPTY = 100;

  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private final NodeCore node;
  private final Arrival arrival;
  private final RemovalSizes sizes;
  private final Worker leading;
  private final Worker freeing;

  /** By the epoch of the removal. */
  private final Map<Long, Watched> watched = new HashMap<>();

  /** A removal may be older than this process, although it is applied after the start. */
  private long startSeconds;

  /** This node's knowledge of a removal. */
  private static final class Watched {
    final long sinceNanos;
    long measuredNanos;
    boolean isMeasured;
    long bytes = RemovalSizes.UNKNOWN;

    /** True after two measurements without rows. A write may have moved during the first one. */
    boolean isEmpty;

    Watched(long nowNanos) {
      sinceNanos = nowNanos;
      measuredNanos = nowNanos;
    }
  }

  /** Registers a message handler, so it must be created before the messaging starts. */
  public Retention(Arrival arrival) {
    this.node = arrival.node();
    this.arrival = arrival;
    this.sizes = new RemovalSizes(arrival);
    this.leading = node.worker();
    this.freeing = node.worker();
  }

  @Override
  public void start() {
    startSeconds = node.clock().wallSeconds();
    node.onMetadata(this::lead);
    leading.every(TimeUnit.SECONDS.toNanos(1), this::lead);
    freeing.every(TimeUnit.SECONDS.toNanos(1), this::freeSpace);
  }

  /** Ends a removal, and deletes its rows on all nodes. */
  public Procedure clear(Removal removal, Requester by, String why) {
    return end(MetadataChange.requested(by, new RemovalChange.Expire(removal.epoch(), false)))
        .run(() -> LOG.info("auto snapshot {} is deleted: {}", removal.name(), why));
  }

  private Procedure end(MetadataChange change) {
    return steps()
        .run(IrreversibleStep.AUTO_SNAPSHOT::reached)
        .<ChangeOutcome, RequestFailure>ask(
            answer -> arrival.data().coordinator().change(change, node.ringDeadlineNanos(), answer),
            RequestFailure::message,
            outcome -> outcome instanceof ChangeOutcome.Invalid it ? fail(it.message()) : NOTHING);
  }

  private List<Removal> removable() {
    Restore restore = node.metadata().restore();
    return node.metadata().retired().all().stream()
        .filter(each -> restore == null || !restore.needs(each))
        .toList();
  }

  private Watched watched(Removal removal) {
    return watched.computeIfAbsent(removal.epoch(), _ -> new Watched(node.clock().nanos()));
  }

  // ---- the leader ----

  private void lead() {
    watched.keySet().retainAll(node.metadata().retired().removals().keySet());
    node.metadata().retired().all().forEach(this::watched);
    if (leading.isIdle() && node.ring().isLeader() && nextStep() != null) {
      // Old metadata may have a shorter auto_snapshot_ttl.
      leading.start(
          node.catchUp()
              .then(() -> Objects.requireNonNullElse(nextStep(), NOTHING))
              .run(() -> node.shard().execute(this::lead))
              .ifFailed(why -> LOG.info("an auto snapshot is not deleted yet: {}", why)));
    }
  }

  private @Nullable Procedure nextStep() {
    List<Removal> all = removable();
    for (Removal each : all) {
      if (ageMillis(each) >= node.config().storage().autoSnapshotMillis()) {
        return clear(each, Requester.NODE, "it has expired");
      } else if (each.keepsRows() && watched(each).isEmpty) {
        return end(new RemovalChange.Expire(each.epoch(), each.kind() == Removal.Kind.DROP));
      }
    }
    List<Removal> tooMany = tooMany(all);
    for (Removal each : tooMany) {
      if (each.keepsRows() && !watched(each).isMeasured) {
        return measure(each);
      }
    }
    if (!tooMany.isEmpty()) {
      // The smallest one goes, so that repeated truncations do not push out the first one.
      return clear(
          Collections.min(tooMany, comparingLong(this::worth)),
          Requester.NODE,
          "there are too many");
    }
    return all.stream().filter(this::mayBeEmpty).findFirst().map(this::measure).orElse(null);
  }

  /** Returns the removals of which one has to go. The newest one stays. */
  private static List<Removal> tooMany(List<Removal> all) {
    List<Removal> empty =
        all.stream().filter(it -> it.kind() == Removal.Kind.DROP && !it.keepsRows()).toList();
    long schemaBytes = all.stream().mapToLong(each -> SchemaSize.of(each.schema())).sum();
    List<Removal> group =
        all.stream().collect(groupingBy(Removal::subject, TreeMap::new, toList())).values().stream()
            .filter(ofSubject -> ofSubject.size() > MAX_PER_SUBJECT)
            .findFirst()
            .orElse(
                all.size() > MAX_REMOVALS || schemaBytes > MAX_SCHEMA_BYTES
                    ? all
                    : empty.size() > MAX_EMPTY ? empty : List.of());
    return group.isEmpty() ? group : group.subList(0, group.size() - 1);
  }

  /** The size of dropped columns is not known, so they go last. */
  private long worth(Removal removal) {
    boolean isOfColumns =
        removal.kind() == Removal.Kind.COLUMNS || removal.kind() == Removal.Kind.UPGRADE;
    return isOfColumns ? Long.MAX_VALUE : Math.max(0, watched(removal).bytes);
  }

  /** Between two measurements, all writes that were planned before the first one end. */
  private boolean mayBeEmpty(Removal removal) {
    Watched known = watched(removal);
    return removal.keepsRows()
        && known.bytes <= 0
        && node.clock().nanos() - known.measuredNanos > node.settings().writeEndNanos();
  }

  private Procedure measure(Removal removal) {
    Watched known = watched(removal);
    return steps()
        .<Long>receive(
            sum -> sizes.measure(removal, sum),
            bytes ->
                steps()
                    .run(() -> {
                      boolean haveWritesEnded = mayBeEmpty(removal);
                      known.isEmpty = known.bytes == 0 && bytes == 0;
                      known.bytes = bytes == 0 && !haveWritesEnded ? RemovalSizes.UNKNOWN : bytes;
                      known.isMeasured = true;
                      known.measuredNanos = node.clock().nanos();
                    }));
  }

  /** Returns an age that a removal has even if this node's wall clock is wrong. */
  private long ageMillis(Removal removal) {
    long millis = TimeUnit.NANOSECONDS.toMillis(node.clock().nanos() - watched(removal).sinceNanos);
    return removal.seconds() >= startSeconds
        ? millis
        : Math.max(millis, 1_000 * (node.checkedClock().confirmedSeconds() - removal.seconds()));
  }

  // ---- each node ----

  /** Repeats some work after a failure, for as long as the disk has freed space for it. */
  public Procedure withRoom(Procedure work) {
    List<Removal> before = withFilesHere();
    return awaitDeletions()
        .then(work)
        .orElse(why ->
            steps()
                .until(freeing::isIdle, POLL_NANOS)
                .run(this::freeSpace)
                .until(freeing::isIdle, POLL_NANOS)
                .then(() -> withFilesHere().containsAll(before) ? fail(why) : withRoom(work)));
  }

  private List<Removal> withFilesHere() {
    return removable().stream().filter(each -> sizes.bytesHere(each) > 0).toList();
  }

  /** Waits until the disk has deleted the tables of the removals that have ended. */
  private Procedure awaitDeletions() {
    return steps().await(node.ring()::whenReplayIsNeedless);
  }

  private void freeSpace() {
    List<Removal> here = freeing.isIdle() ? withFilesHere() : List.of();
    if (!here.isEmpty()) {
      // If one of them ends meanwhile, the measurement may not show its space yet.
      freeing.start(
          awaitDeletions()
              .<UndoSpace, IOException>ask(
                  node.engine()::undoSpace,
                  FileFailure::describe,
                  space -> withFilesHere().containsAll(here) ? freeSpace(space, here) : NOTHING)
              .ifFailed(why ->
                  LOG.warn("cannot free the space of an auto snapshot: {}. Check the disk", why)));
    }
  }

  /**
   * If the metadata ring does not answer, this node deletes its files alone. They then count as
   * damaged, so an undo takes these rows from the other replicas, or says that they are lost.
   */
  private Procedure freeSpace(UndoSpace space, List<Removal> here) {
    Removal next = space.givingWay(here, sizes::bytesHere, this::costBytes);
    if (next == null) {
      return NOTHING;
    }
    LOG.warn("the disk is short of space, so {} is deleted before its time", next.name());
    return clear(next, Requester.NODE, "a disk needs its space")
        .orElse(_ -> steps().forEach(next.tables(), table -> giveUpFiles(next, table)));
  }

  private Procedure giveUpFiles(Removal removal, TableMetadata table) {
    return removable().contains(removal)
        ? steps().io(done -> node.engine().giveUpFiles(table.id(), done))
        : NOTHING;
  }

  /** Returns the most space that a removal costs: its files, and the tables that cannot purge. */
  private long costBytes(Removal removal) {
    long bytes = sizes.bytesHere(removal);
    for (TableMetadata table : removal.tables()) {
      TableMetadata namesake = node.metadata().table(table.keyspace(), table.name());
      bytes += namesake == null ? 0 : sizes.bytesHere(namesake);
    }
    return bytes;
  }
}
