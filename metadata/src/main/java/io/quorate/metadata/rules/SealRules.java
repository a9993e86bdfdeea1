package io.quorate.metadata.rules;

import io.quorate.metadata.ChangeOutcome;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.roles.Grants;
import io.quorate.metadata.roles.Permission;
import io.quorate.metadata.roles.Resource;
import io.quorate.metadata.roles.Role;
import io.quorate.metadata.roles.Roles;
import io.quorate.metadata.roles.Seal;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.metadata.settings.ClusterVersion;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.IntFunction;

/**
 * The rules that need more than the metadata and a change. They give a cluster its {@link Seal} as
 * soon as its version allows one, and note the grants and the times of removals from then on.
 */
public final class SealRules {
  private SealRules() {}

  /**
   * Applies the {@link MetadataRules}, and adds a seal or times that are missing.
   *
   * @param secrets returns a number of bytes that nobody can predict
   */
  public static ChangeOutcome apply(
      ClusterMetadata before, MetadataChange change, IntFunction<byte[]> secrets, long nowSeconds) {
    ChangeOutcome outcome =
        sealed(RetirementRules.begun(before, nowSeconds), change, secrets, nowSeconds);
    return outcome instanceof ChangeOutcome.Applied(ClusterMetadata next)
        ? new ChangeOutcome.Applied(RetirementRules.dated(next, nowSeconds))
        : outcome;
  }

  private static ChangeOutcome sealed(
      ClusterMetadata before, MetadataChange change, IntFunction<byte[]> secrets, long nowSeconds) {
    ChangeOutcome outcome = MetadataRules.apply(before, change);
    // A command of the old kind may have raised the version, and has no room for a seal.
    if (outcome instanceof ChangeOutcome.Unchanged
        && change instanceof MetadataChange.RaiseVersion
        && lacksSeal(before)) {
      outcome = new ChangeOutcome.Applied(before.next(_ -> {}));
    }
    if (!(outcome instanceof ChangeOutcome.Applied(ClusterMetadata next))) {
      return outcome;
    }
    Seal seal =
        lacksSeal(next)
            ? Seal.of(secrets.apply(Seal.SECRET_BYTES), readersOfFeeds(next))
            : next.seal();
    if (seal == null) {
      return outcome;
    }
    Grants grants = grantsAfter(before, next, seal, nowSeconds);
    return next.seal() != null && grants.equals(next.grants())
        ? outcome
        : new ChangeOutcome.Applied(
            next.at(
                next.epoch(),
                draft -> {
                  draft.seal = seal;
                  draft.grants = grants;
                }));
  }

  /** The permissions from before the seal count as granted with it. */
  private static Grants grantsAfter(
      ClusterMetadata before, ClusterMetadata next, Seal seal, long nowSeconds) {
    Roles known = before.seal() == null ? Roles.NONE : before.roles();
    Grants grants =
        known.epoch() == next.roles().epoch()
            ? next.grants()
            : next.grants().after(known, next.roles(), seal, nowSeconds);
    return grants.toAll(unmaskedKeys(before, next), nowSeconds, id -> next.table(id) != null);
  }

  /** Returns the tables whose keys have lost their last mask. */
  @SuppressWarnings("ReferenceEquality") // an unchanged keyspace keeps its identity
  private static List<UUID> unmaskedKeys(ClusterMetadata before, ClusterMetadata next) {
    return before.keyspaces().stream()
        .filter(keyspace -> keyspace != next.keyspace(keyspace.name()))
        .flatMap(keyspace -> keyspace.tables().values().stream())
        .filter(TableMetadata::hasMaskedKey)
        .map(table -> next.table(table.id()))
        .filter(table -> table != null && !table.hasMaskedKey())
        .map(table -> Objects.requireNonNull(table).id())
        .toList();
  }

  public static boolean lacksSeal(ClusterMetadata metadata) {
    return metadata.seal() == null && metadata.has(ClusterVersion.SEALED_CURSORS);
  }

  private static SortedMap<UUID, SortedSet<UUID>> readersOfFeeds(ClusterMetadata metadata) {
    SortedMap<UUID, SortedSet<UUID>> readers = new TreeMap<>();
    for (UUID id : metadata.feeds().byTable().keySet()) {
      TableMetadata table = Objects.requireNonNull(metadata.table(id));
      Resource rows = Resource.table(table.keyspace(), table.name());
      for (Role role : metadata.roles().all()) {
        if (role.canLogin() && metadata.roles().access(role).has(Permission.SELECT, rows)) {
          readers.computeIfAbsent(id, _ -> new TreeSet<>()).add(role.id());
        }
      }
    }
    return readers;
  }
}
