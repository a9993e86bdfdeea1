package io.quorate.metadata.rules;

import io.quorate.metadata.ChangeOutcome;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.roles.Grants;
import io.quorate.metadata.roles.Permission;
import io.quorate.metadata.roles.Resource;
import io.quorate.metadata.roles.Role;
import io.quorate.metadata.roles.Seal;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.metadata.settings.ClusterVersion;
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
    if (outcome instanceof ChangeOutcome.Applied(ClusterMetadata next) && lacksSeal(next)) {
      Seal seal = Seal.of(secrets.apply(Seal.SECRET_BYTES), readersOfFeeds(next));
      return new ChangeOutcome.Applied(next.at(next.epoch(), draft -> draft.seal = seal));
    }
    if (outcome instanceof ChangeOutcome.Applied(ClusterMetadata next)
        && next.seal() != null
        && next.roles().epoch() != before.roles().epoch()) {
      Grants grants = before.grants().after(before.roles(), next.roles(), next.seal(), nowSeconds);
      return new ChangeOutcome.Applied(next.at(next.epoch(), draft -> draft.grants = grants));
    }
    return outcome;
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
