package io.quorate.metadata.rules;

import io.quorate.metadata.ChangeOutcome;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.MetadataChange.RemovalChange;
import io.quorate.metadata.MetadataChange.RestoreChange;
import io.quorate.metadata.backup.Restore;
import io.quorate.metadata.backup.Restore.Found;
import io.quorate.metadata.backup.Restore.Losses;
import io.quorate.metadata.backup.Restore.Plan;
import io.quorate.metadata.backup.Restore.Source;
import io.quorate.metadata.backup.Restore.Step;
import io.quorate.metadata.backup.RestoreRequest;
import io.quorate.metadata.retired.Removal;
import io.quorate.metadata.schema.TableMetadata;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Applies one change to the {@link Restore}. Deterministic. */
final class RestoreRules {
  private static final int MAX_FAILURES = 5;

  private final ClusterMetadata metadata;
  private final long epoch;
  private final Restore before;

  // The components of the next state.
  private Step step;
  private long fencingEpoch;
  private UUID coordinator;
  private final SortedSet<UUID> nodes;
  private final SortedSet<UUID> awaited;
  private final SortedSet<UUID> leftOut;
  private Source source;
  private Found found;
  private Plan plan;
  private Losses losses;
  private final SortedSet<UUID> emptied;
  private final List<String> notes;
  private final List<String> failures;

  private RestoreRules(ClusterMetadata metadata, Restore before) {
    this.metadata = metadata;
    this.epoch = metadata.epoch() + 1;
    this.before = before;
    this.step = before.step();
    this.fencingEpoch = before.fencingEpoch();
    this.coordinator = before.coordinator();
    this.nodes = new TreeSet<>(before.nodes());
    this.awaited = new TreeSet<>(before.awaited());
    this.leftOut = new TreeSet<>(before.leftOut());
    this.source = before.source();
    this.found = before.found();
    this.plan = before.plan();
    this.losses = before.losses();
    this.emptied = new TreeSet<>(before.emptied());
    this.notes = new ArrayList<>(before.notes());
    this.failures = new ArrayList<>(before.failures());
  }

  static ChangeOutcome apply(ClusterMetadata metadata, RestoreChange change) {
    Restore last = metadata.restore();
    return switch (change) {
      case RestoreChange.Begin begin -> begin(metadata, begin);
      case RestoreChange.Cancel cancel ->
          last != null && last.isRunning() && last.number() == cancel.number()
              ? new RestoreRules(metadata, last).cancel(cancel.why())
              : new ChangeOutcome.Conflict();
      case RestoreChange.Fenced fenced ->
          last != null && last.awaits(fenced.hostId(), fenced.fencingEpoch())
              ? new RestoreRules(metadata, last).advance(fenced)
              : new ChangeOutcome.Conflict();
    };
  }

  private static ChangeOutcome begin(ClusterMetadata metadata, RestoreChange.Begin begin) {
    Restore last = metadata.restore();
    RestoreRequest request = begin.request();
    SortedSet<UUID> nodes = metadata.placement().readingNodes();
    nodes.removeIf(host -> request.isLocal() && !host.equals(begin.asked()));
    SortedSet<UUID> down = new TreeSet<>(begin.down());
    down.retainAll(nodes);
    nodes.removeAll(down);
    Removal removal =
        request.isOfAutoSnapshot() ? metadata.retired().named(request.backup()) : null;
    boolean needsNoNode =
        removal != null && (request.isOfColumns() || mayRevive(metadata, removal, request));
    String refusal = refusal(metadata, request, nodes, needsNoNode ? Set.of() : down);
    if (refusal != null) {
      return new ChangeOutcome.Invalid(refusal);
    }
    if (begin.lastNumber() != (last == null ? 0 : last.number())) {
      return new ChangeOutcome.Conflict();
    }
    long epoch = metadata.epoch() + 1;
    UUID coordinator = nodes.contains(begin.asked()) ? begin.asked() : nodes.first();
    if (needsNoNode && !request.isPartial()) {
      nodes.addAll(down); // they are needed if a client takes the name meanwhile
      down.clear();
    }
    Restore begun =
        new Restore(
            epoch,
            request,
            removal != null
                ? Step.CREATING
                : request.time().isEmpty() ? Step.SEARCHING : Step.ARCHIVING,
            epoch,
            coordinator,
            nodes,
            removal != null ? new TreeSet<>(Set.of(coordinator)) : nodes,
            down,
            new Source(request.backup(), ""),
            removal == null
                ? Found.NOTHING
                : new Found(
                    nodes,
                    nodes,
                    Instant.ofEpochSecond(removal.seconds()).toString(),
                    new TreeMap<>(),
                    false),
            new Plan(new TreeSet<>(), false, false),
            new Losses(0, 0),
            new TreeSet<>(),
            List.of(),
            List.of());
    return new ChangeOutcome.Applied(metadata.next(draft -> draft.restore = begun));
  }

  private static boolean mayRevive(
      ClusterMetadata metadata, Removal removal, RestoreRequest request) {
    MetadataChange.ChangeRoles none =
        new MetadataChange.ChangeRoles(metadata.epoch(), List.of(), new TreeSet<>());
    return !request.scope().renames()
        && removal.tables().stream().allMatch(request.scope()::contains)
        && MetadataRules.apply(metadata, new RemovalChange.Revive(removal.epoch(), none))
            instanceof ChangeOutcome.Applied;
  }

  private static @Nullable String refusal(
      ClusterMetadata metadata, RestoreRequest request, Set<UUID> nodes, Set<UUID> down) {
    Restore last = metadata.restore();
    if (last != null && last.isRunning()) {
      return "a restore of %s is running: wait for it, or run 'nodetool restore --cancel'"
          .formatted(last.request().name());
    }
    if (metadata.isChanging()) {
      return "nothing was restored: the owners of rows are changing; wait until 'nodetool cluster"
          + " status' shows no change";
    }
    if (!down.isEmpty() && !request.isPartial()) {
      return "nothing was done: these nodes are down: "
          + down.stream().map(metadata::addressOf).collect(Collectors.joining(", "))
          + "; start them, or use --partial to continue without them";
    }
    return nodes.isEmpty() ? "nothing was done: no node that stores rows takes part" : null;
  }

  private ChangeOutcome cancel(String why) {
    fail(why);
    awaited.clear();
    return outcome(metadata);
  }

  private ChangeOutcome advance(RestoreChange.Fenced change) {
    if (before.hasLostItsOwners(metadata.topology())) {
      return cancel(Restore.OWNERS_HAVE_CHANGED);
    }
    UUID host = change.hostId();
    return switch (change) {
      case RestoreChange.Apply apply -> applyForCoordinator(apply);
      case RestoreChange.Report report -> {
        notes.addAll(report.notes());
        record(report.finding());
        yield complete(host);
      }
      case RestoreChange.Fail fail -> {
        fail(step.isOfCoordinator() ? fail.why() : metadata.addressOf(host) + ": " + fail.why());
        yield complete(host);
      }
      case RestoreChange.LeaveOut _
          when before.request().isPartial() && !step.isOfCoordinator() && nodes.size() > 1 -> {
        nodes.remove(host);
        leftOut.add(host);
        yield complete(host);
      }
      case RestoreChange.HandOver over
          when step.isOfCoordinator()
              && before.possibleCoordinators().contains(over.successor()) -> {
        coordinator = over.successor();
        enter(step);
        yield outcome(metadata);
      }
      case RestoreChange.LeaveOut _, RestoreChange.HandOver _ -> new ChangeOutcome.Conflict();
    };
  }

  /** A table is truncated at most once, and only before the first import. */
  private ChangeOutcome applyForCoordinator(RestoreChange.Apply apply) {
    MetadataChange change = apply.change();
    if (change instanceof MetadataChange.TruncateTable truncate
        && (step != Step.ALTERING || isTruncated(truncate.table()))) {
      return new ChangeOutcome.Conflict();
    }
    ChangeOutcome outcome = MetadataRules.apply(metadata, change);
    if (!(outcome instanceof ChangeOutcome.Applied applied)) {
      return outcome;
    }
    switch (change instanceof MetadataChange.CreateAs as ? as.creation() : change) {
      case MetadataChange.CreateTable create -> emptied.add(create.table().id());
      case MetadataChange.TruncateTable truncate ->
          emptied.add(Objects.requireNonNull(applied.metadata().namedTable(truncate.table())).id());
      case RemovalChange.Revive revive -> {
        Removal removal = metadata.retired().removals().get(revive.removal());
        List<String> names =
            Objects.requireNonNull(removal).tables().stream().map(TableMetadata::toString).toList();
        plan = new Plan(new TreeSet<>(names), false, false);
        awaited.clear(); // nothing is left to do
      }
      default -> {}
    }
    notes.addAll(apply.notes());
    return outcome(applied.metadata());
  }

  private boolean isTruncated(UUID publicId) {
    TableMetadata table = metadata.namedTable(publicId);
    return table != null && emptied.contains(table.id());
  }

  private void record(Restore.@Nullable Finding finding) {
    switch (finding) {
      case null -> {}
      case Source resolved -> source = resolved;
      case Plan decided -> plan = decided;
      case Losses more ->
          losses =
              new Losses(
                  losses.damagedFiles() + more.damagedFiles(),
                  losses.missingFiles() + more.missingFiles());
      case Found more -> {
        Found manifest = found.hasManifest() ? found : more;
        found =
            new Found(
                union(found.readers(), more.readers()),
                union(found.exports(), more.exports()),
                manifest.created(),
                manifest.expected(),
                manifest.isPartial());
      }
    }
  }

  private static SortedSet<UUID> union(SortedSet<UUID> some, SortedSet<UUID> others) {
    SortedSet<UUID> all = new TreeSet<>(some);
    all.addAll(others);
    return all;
  }

  /** Stops waiting for a node. After the last one, the next step begins unless one has failed. */
  private ChangeOutcome complete(UUID host) {
    awaited.remove(host);
    if (awaited.isEmpty() && failures.isEmpty() && step == Step.SEARCHING) {
      checkFound();
    }
    if (awaited.isEmpty() && failures.isEmpty() && step != Step.FINISHING) {
      boolean isOfColumns = before.request().isOfColumns();
      boolean hasAllRows =
          (step == Step.CREATING && plan.tables().isEmpty())
              || (step == Step.ALTERING && isOfColumns)
              || (step == Step.IMPORTING && !before.request().repairs());
      Step next = Objects.requireNonNull(new TreeSet<>(List.of(Step.values())).higher(step));
      enter(
          hasAllRows
              ? Step.FINISHING
              : next == Step.VERIFYING && isOfColumns ? Step.ALTERING : next);
    }
    return outcome(metadata);
  }

  private void checkFound() {
    String name = source.backup();
    if (found.readers().isEmpty() && before.request().isOfAutoSnapshot()) {
      fail("no node has the auto snapshot " + name + "; see 'nodetool autosnapshot list'");
    } else if (found.readers().isEmpty()) {
      fail(
          found.hasManifest()
              ? "no node finds the files of backup "
                  + name
                  + "; check it with 'nodetool backup verify'"
              : "there is no backup " + name + "; see 'nodetool backup list'");
    } else if (!found.hasManifest() && !before.request().isPartial()) {
      fail("backup " + name + " was not completed: run 'nodetool backup " + name + "' again");
    }
  }

  private void enter(Step next) {
    step = next;
    fencingEpoch = epoch;
    awaited.clear();
    List<UUID> possible = state().possibleCoordinators();
    if (!step.isOfCoordinator()) {
      awaited.addAll(nodes);
    } else if (possible.isEmpty()) {
      fail("the nodes that can read the backup are down: start them, and run the command again");
    } else {
      coordinator = possible.contains(coordinator) ? coordinator : possible.getFirst();
      awaited.add(coordinator);
    }
  }

  private void fail(String why) {
    if (failures.size() < MAX_FAILURES) {
      failures.add(Restore.shortened(why));
    }
  }

  private Restore state() {
    return new Restore(
        before.number(),
        before.request(),
        step,
        fencingEpoch,
        coordinator,
        nodes,
        awaited,
        leftOut,
        source,
        found,
        plan,
        losses,
        emptied,
        Restore.bounded(notes),
        failures);
  }

  private ChangeOutcome outcome(ClusterMetadata changed) {
    return new ChangeOutcome.Applied(changed.at(epoch, draft -> draft.restore = state()));
  }
}
