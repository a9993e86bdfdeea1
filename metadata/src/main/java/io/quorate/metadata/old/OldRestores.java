package io.quorate.metadata.old;

import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.MetadataChange.RestoreChange;
import io.quorate.metadata.backup.Restore;
import io.quorate.metadata.backup.Restore.Found;
import io.quorate.metadata.backup.Restore.Losses;
import io.quorate.metadata.backup.Restore.Plan;
import io.quorate.metadata.backup.Restore.Source;
import io.quorate.metadata.backup.Restore.Step;
import io.quorate.metadata.backup.RestoreRequest;
import io.quorate.metadata.schema.TableMetadata;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The old rules for restores. */
final class OldRestores {
  private static final int MAX_FAILURES = 5;
  private final ClusterMetadata metadata;
  private final long epoch;
  private final Restore before;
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

  private OldRestores(ClusterMetadata metadata, Restore before) {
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

  static @Nullable ClusterMetadata apply(ClusterMetadata metadata, RestoreChange change) {
    Restore last = metadata.restore();
    return switch (change) {
      case RestoreChange.Begin begin -> begin(metadata, begin);
      case RestoreChange.Cancel cancel ->
          last != null && last.isRunning() && last.number() == cancel.number()
              ? new OldRestores(metadata, last).cancel(cancel.why())
              : null;
      case RestoreChange.Fenced fenced ->
          last != null && last.awaits(fenced.hostId(), fenced.fencingEpoch())
              ? new OldRestores(metadata, last).advance(fenced)
              : null;
    };
  }

  private static @Nullable ClusterMetadata begin(
      ClusterMetadata metadata, RestoreChange.Begin begin) {
    Restore last = metadata.restore();
    RestoreRequest request = begin.request();
    SortedSet<UUID> nodes = metadata.placement().readingNodes();
    nodes.removeIf(host -> request.isLocal() && !host.equals(begin.asked()));
    SortedSet<UUID> down = new TreeSet<>(begin.down());
    down.retainAll(nodes);
    nodes.removeAll(down);
    if (!Release.V0_2.isIn(metadata)
        || (last != null && last.isRunning())
        || metadata.isChanging()
        || (!down.isEmpty() && !request.isPartial())
        || nodes.isEmpty()
        || begin.lastNumber() != (last == null ? 0 : last.number())) {
      return null;
    }
    long epoch = metadata.epoch() + 1;
    Restore begun =
        new Restore(
            epoch,
            request,
            request.time().isEmpty() ? Step.SEARCHING : Step.ARCHIVING,
            epoch,
            nodes.contains(begin.asked()) ? begin.asked() : nodes.first(),
            nodes,
            nodes,
            down,
            new Source(request.backup(), ""),
            Found.NOTHING,
            new Plan(new TreeSet<>(), false, false),
            new Losses(0, 0),
            new TreeSet<>(),
            List.of(),
            List.of());
    return metadata.next(draft -> draft.restore = begun);
  }

  private @Nullable ClusterMetadata cancel(String why) {
    fail(why);
    awaited.clear();
    return outcome(metadata);
  }

  private @Nullable ClusterMetadata advance(RestoreChange.Fenced change) {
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
      case RestoreChange.LeaveOut _, RestoreChange.HandOver _ -> null;
    };
  }

  private @Nullable ClusterMetadata applyForCoordinator(RestoreChange.Apply apply) {
    MetadataChange change = apply.change();
    if (change instanceof MetadataChange.TruncateTable truncate
        && (step != Step.ALTERING || isTruncated(truncate.table()))) {
      return null;
    }
    ClusterMetadata next = OldCommands.apply(metadata, change);
    if (next == null) {
      return null;
    }
    switch (change instanceof MetadataChange.CreateAs as ? as.creation() : change) {
      case MetadataChange.CreateTable create -> emptied.add(create.table().id());
      case MetadataChange.TruncateTable truncate -> emptied.add(truncate.table());
      default -> {}
    }
    notes.addAll(apply.notes());
    return outcome(next);
  }

  private boolean isTruncated(UUID id) {
    TableMetadata table = metadata.table(id);
    return table != null && metadata.truncatedAt(table) > before.number();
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

  private @Nullable ClusterMetadata complete(UUID host) {
    awaited.remove(host);
    if (awaited.isEmpty() && failures.isEmpty() && step == Step.SEARCHING) {
      checkFound();
    }
    if (awaited.isEmpty() && failures.isEmpty() && step != Step.FINISHING) {
      boolean hasAllRows =
          (step == Step.CREATING && plan.tables().isEmpty())
              || (step == Step.IMPORTING
                  && !(before.request().repairs() && Release.V0_4.isIn(metadata)));
      enter(
          hasAllRows
              ? Step.FINISHING
              : Objects.requireNonNull(new TreeSet<>(List.of(Step.values())).higher(step)));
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

  private @Nullable ClusterMetadata outcome(ClusterMetadata changed) {
    return changed.at(epoch, draft -> draft.restore = state());
  }
}
