package io.quorate.backup.restore;

import static io.quorate.metadata.roles.Permission.ALTER;
import static io.quorate.metadata.roles.Permission.AUTHORIZE;
import static io.quorate.metadata.roles.Permission.SELECT;
import static io.quorate.metadata.roles.Permission.SELECT_MASKED;
import static io.quorate.metadata.roles.Permission.UNMASK;

import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.restore.RestoredTable;
import io.quorate.metadata.retired.LastAccess;
import io.quorate.metadata.roles.Access;
import io.quorate.metadata.roles.Permission;
import io.quorate.metadata.roles.Resource;
import io.quorate.metadata.roles.Role;
import io.quorate.metadata.roles.Roles;
import io.quorate.metadata.schema.ColumnMask;
import io.quorate.metadata.schema.ColumnMetadata;
import io.quorate.metadata.schema.KeyspaceMetadata;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.node.core.SavedSchema;
import io.quorate.protocol.types.Identifiers;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The data that a restore, an undo or an import would show to roles that could not see it before.
 * This class knows nothing about the steps of a restore. It compares the metadata before it with
 * its outcome, for each role and each column. Views, indexes and the change feed need no check of
 * their own, because they follow the permissions and the masks of their table.
 *
 * <p>The meaning of "before" depends on the rows:
 *
 * <ul>
 *   <li>The rows of a table that still exists may be seen as that table shows them now. A dropped
 *       column counts with its last mask.
 *   <li>The rows of a dropped table may be seen as they were at its drop ({@link LastAccess}), or
 *       as the table shows them that has got them back. If the cluster has forgotten that, nobody
 *       counts as a reader. In another cluster, the saved time counts. A present permission on its
 *       name or on its keyspace proves nothing, because a role gets it by creating them again. A
 *       present permission on all keyspaces counts.
 *   <li>The rows that the cluster has now must not get further readers by restored roles. But a
 *       table that was created again by an owner of the dropped one may get the old readers back.
 *   <li>A role that exists may log in as it can now.
 * </ul>
 *
 * <p>Example: {@code eve} creates {@code shop.orders} after its drop, and so has all permissions on
 * it. She had none in the auto snapshot. So the undo would show her the rows.
 *
 * <p>Computed once, on a background thread. It takes time for each pair of a role and a table.
 */
final class Exposures {
  private static final String REFUSAL = "some roles would see more than before";

  /** The most findings that are collected. */
  private static final int MAX_FOUND = 100;

  /** The length of the findings in a refusal, of which the metadata keep 2,000 characters. */
  private static final int MAX_LISTED_LENGTH = 800;

  /** The masks whose result does not depend on the value. */
  private static final Set<String> CONSTANT_MASKS =
      Set.of("mask_default", "mask_null", "mask_replace");

  private final RestoreSource source;
  private final ClusterMetadata before;
  private final SavedSchema schema;
  private final Roles savedRoles;
  private final Set<Finding> found = new LinkedHashSet<>();
  private boolean lacksSavedRoles;

  private record Finding(String role, String data) {}

  /**
   * A column whose values a role may see.
   *
   * @param before the mask that has protected these values; null for none
   * @param after the mask in the outcome
   * @param mayComeLate true if a node may serve the values without the mask of the outcome
   */
  private record Column(
      String name, @Nullable ColumnMask before, @Nullable ColumnMask after, boolean mayComeLate) {}

  /** The permissions of a role on a resource, with the inherited ones. */
  private interface Rights {
    boolean has(Permission permission);

    /** A role that was created again under the same name is another one, and had no rights. */
    static Rights of(Role role, Roles roles, Resource resource) {
      Role known = roles.named(role.name());
      Access access =
          known != null && known.id().equals(role.id()) ? roles.access(known) : Access.NONE;
      return permission -> access.has(permission, resource);
    }
  }

  /** The permissions that a role has had on some rows. Each of the rights counts alone. */
  private interface Past {
    List<Rights> of(Role role);
  }

  /**
   * @param saved the tables whose rows come back, with the roles of their time
   * @param outcome the metadata under which the rows arrive
   * @param finalRoles the roles at the end. An interrupted restore stays with those of the outcome
   * @param mayLeaveOutNodes true if the rows can arrive before some node has the outcome
   */
  Exposures(
      RestoreSource source,
      SavedSchema saved,
      ClusterMetadata before,
      ClusterMetadata outcome,
      Roles finalRoles,
      boolean mayLeaveOutNodes) {
    this.source = source;
    this.before = before;
    this.schema = saved;
    this.savedRoles = rolesOf(saved);
    boolean changesRoles = finalRoles.epoch() != outcome.roles().epoch();
    Map<UUID, TableMetadata> savedByTarget = new HashMap<>();
    for (TableMetadata table : RestoreSource.tablesOf(saved)) {
      TableMetadata target = source.target(table, outcome);
      // A table that is missing or does not fit gets no rows.
      if (target != null
          && new RestoredTable(source.scope().renamed(table), target).conflicts().isEmpty()) {
        savedByTarget.put(target.id(), table);
        List<Column> columns = restoredColumns(table, target, mayLeaveOutNodes);
        for (Roles roles :
            changesRoles ? List.of(outcome.roles(), finalRoles) : List.of(finalRoles)) {
          compare(roles, target, "the rows", columns, pastOf(table));
        }
      }
    }
    for (KeyspaceMetadata keyspace :
        changesRoles ? before.keyspaces() : List.<KeyspaceMetadata>of()) {
      for (TableMetadata table : keyspace.tables().values()) {
        comparePresentRows(table, savedByTarget.get(table.id()), outcome, finalRoles);
      }
    }
    if (changesRoles) {
      compareLogins(finalRoles);
    }
  }

  /** A snapshot of release 0.4.0 has at most the permissions that were dropped with its tables. */
  private static Roles rolesOf(SavedSchema saved) {
    ClusterMetadata whole = saved.whole();
    if (whole != null) {
      return whole.roles();
    }
    SortedMap<String, Role> byName = new TreeMap<>();
    saved.grants().forEach(role -> byName.put(role.name(), role));
    saved.readers().forEach(role -> byName.put(role.name(), role));
    return new Roles(0, byName);
  }

  private static Resource resource(TableMetadata table) {
    return Resource.table(table.keyspace(), table.name());
  }

  private Past pastOf(TableMetadata saved) {
    UUID last = before.retired().lastSuccessor(saved.publicId());
    TableMetadata present = before.namedTable(last);
    if (present != null) {
      return role -> List.of(Rights.of(role, before.roles(), resource(present)));
    }
    LastAccess atDrop = before.retired().lastAccess().get(last);
    long knownSince = before.retired().knownSince();
    boolean isForgotten =
        atDrop == null
            && (knownSince == 0 || knownSince > source.origin().epoch())
            && !source.isOfOtherCluster(before);
    lacksSavedRoles |=
        isForgotten || (atDrop == null && schema.whole() == null && savedRoles.all().isEmpty());
    return role ->
        List.of(
            atDrop != null
                ? atDrop.rights().getOrDefault(role.id(), Set.of())::contains
                : Rights.of(role, isForgotten ? Roles.NONE : savedRoles, resource(saved)),
            isForgotten
                ? permission ->
                    readsAllValues(role)
                        && Rights.of(role, before.roles(), Resource.ALL_KEYSPACES).has(permission)
                : Rights.of(role, before.roles(), Resource.ALL_KEYSPACES));
  }

  private boolean readsAllValues(Role role) {
    return Rights.of(role, before.roles(), Resource.ALL_KEYSPACES).has(UNMASK);
  }

  /** Returns the columns of a table that show restored values. */
  private List<Column> restoredColumns(
      TableMetadata saved, TableMetadata target, boolean mayLeaveOutNodes) {
    TableMetadata original =
        RestoreSource.lastMasks(before.retired().lastSuccessor(saved.publicId()), before);
    TableMetadata present = before.namedTable(target.publicId());
    boolean isOriginal = saved.publicId().equals(target.publicId());
    List<ColumnMetadata> hidden =
        isOriginal ? new RestoredTable(saved, target).dropped() : List.of();
    List<Column> columns = new ArrayList<>();
    for (ColumnMetadata column : source.scope().renamed(saved).columns()) {
      ColumnMetadata after = RestoredTable.counterpart(column, target);
      if (after != null && !hidden.contains(column)) {
        ColumnMetadata now = present == null ? null : RestoredTable.counterpart(column, present);
        boolean getsMask = !isOriginal && now != null && now.mask() == null;
        ColumnMask mask =
            original == null ? column.mask() : new RestoredTable(saved, original).lastMask(column);
        columns.add(new Column(after.name(), mask, after.mask(), mayLeaveOutNodes && getsMask));
      }
    }
    return columns;
  }

  /**
   * @param saved the table whose rows come into this one; null if there is none
   */
  private void comparePresentRows(
      TableMetadata table, @Nullable TableMetadata saved, ClusterMetadata outcome, Roles roles) {
    boolean isNamesake = saved != null && !saved.publicId().equals(table.publicId());
    List<Column> columns = new ArrayList<>();
    TableMetadata changed = outcome.namedTable(table.publicId());
    for (ColumnMetadata column : table.columns()) {
      ColumnMetadata after = changed == null ? null : changed.column(column.id());
      columns.add(
          new Column(column.name(), column.mask(), after == null ? null : after.mask(), false));
    }
    Past inherited =
        saved != null && isNamesake && continues(table, saved) ? pastOf(saved) : _ -> List.of();
    Past past =
        role -> {
          List<Rights> all = new ArrayList<>(inherited.of(role));
          all.add(Rights.of(role, before.roles(), resource(table)));
          return all;
        };
    compare(roles, table, isNamesake ? "the present rows" : "the rows", columns, past);
  }

  /** Returns whether a table was created by this restore, or by an owner of the saved table. */
  private boolean continues(TableMetadata table, TableMetadata saved) {
    return source.hasCreated(table)
        || before.roles().all().stream()
            .filter(role -> role.permissionsOn(resource(table)).contains(AUTHORIZE))
            .allMatch(role -> pastOf(saved).of(role).stream().anyMatch(it -> it.has(AUTHORIZE)));
  }

  private void compare(
      Roles roles, TableMetadata table, String rows, List<Column> columns, Past past) {
    for (Role role : roles.all()) {
      Rights rights = Rights.of(role, roles, resource(table));
      if (found.size() >= MAX_FOUND) {
        return;
      }
      if (!rights.has(SELECT)) {
        if (rights.has(ALTER) && past.of(role).stream().noneMatch(it -> it.has(ALTER))) {
          nameMasks(role, table, columns);
        }
        continue;
      }
      List<Rights> earlier = past.of(role).stream().filter(it -> it.has(SELECT)).toList();
      if (earlier.isEmpty()) {
        found.add(new Finding(role.name(), rows + " of " + table));
      } else if (earlier.stream().noneMatch(it -> it.has(UNMASK))) {
        Map<String, List<String>> namesByGain = new LinkedHashMap<>();
        for (Column column : columns) {
          String gain = gain(column, earlier, rights);
          if (gain != null) {
            namesByGain
                .computeIfAbsent(gain, _ -> new ArrayList<>())
                .add(Identifiers.quoteIfNeeded(column.name()));
          }
        }
        namesByGain.forEach((gain, names) -> {
          String subject = table + " (" + String.join(", ", names) + ")";
          found.add(new Finding(role.name(), gain.formatted(subject)));
        });
      }
    }
  }

  /** A role that reads nothing itself can still drop the masks for all readers. */
  private void nameMasks(Role role, TableMetadata table, List<Column> columns) {
    String masked =
        columns.stream()
            .filter(column -> column.before() != null)
            .map(column -> Identifiers.quoteIfNeeded(column.name()))
            .collect(Collectors.joining(", "));
    if (!masked.isEmpty()) {
      String data =
          "the true values of %s (%s), by ALTER and the login of any reader"
              .formatted(table, masked);
      found.add(new Finding(role.name(), data));
    }
  }

  /** Whoever was locked out since the backup would get in again. */
  private void compareLogins(Roles roles) {
    for (Role role : roles.all()) {
      Role now = before.roles().named(role.name());
      boolean isChanged = now != null && !now.loginDigest().equals(role.loginDigest());
      if (isChanged && role.canLogin() && found.size() < MAX_FOUND) {
        found.add(new Finding(role.name(), "its data with an earlier login"));
      }
    }
  }

  /**
   * Returns a format that says what a reader without {@code UNMASK} gains; null if it gains
   * nothing. {@code SELECT_MASKED} lets it guess the values, and {@code ALTER} lets it drop a mask.
   */
  private static @Nullable String gain(Column column, List<Rights> earlier, Rights rights) {
    ColumnMask mask = column.after();
    if (column.before() == null) {
      return null;
    }
    if (mask == null) {
      return "the true values of %s";
    }
    for (Permission permission : List.of(UNMASK, SELECT_MASKED, ALTER)) {
      if (rights.has(permission) && earlier.stream().noneMatch(it -> it.has(permission))) {
        return "the true values of %s, by " + permission;
      }
    }
    if (column.mayComeLate()) {
      return "the true values of %s on a node that is left out";
    }
    return mask.equals(column.before()) || CONSTANT_MASKS.contains(mask.function())
        ? null
        : "%s with another mask";
  }

  /** Returns the refusal, with its remedies; null if no role sees more. */
  @Nullable String refusal() {
    if (found.isEmpty()) {
      return null;
    }
    StringJoiner listed = new StringJoiner("; ");
    for (Finding each : found) {
      if (listed.length() > MAX_LISTED_LENGTH) {
        listed.add("and so on");
        break;
      }
      listed.add("role %s would see %s".formatted(each.role(), each.data()));
    }
    return REFUSAL
        + ": "
        + listed
        + (lacksSavedRoles
            ? ". It is not known who could read these tables, and with which masks, when they were dropped"
            : "")
        + ". First revoke the permissions, set the masks, or drop a table that was created again."
        + " To accept this outcome instead, add --yes";
  }

  /** Returns the reason of a failure without the findings, which name roles. */
  static String withoutFindings(String why) {
    int start = why.indexOf(REFUSAL);
    return start < 0 ? why : why.substring(0, start) + REFUSAL;
  }

  /** Returns sentences for an operator who has accepted the outcome. */
  List<String> notes() {
    return found.stream()
        .map(each -> "role %s can now see %s".formatted(each.role(), each.data()))
        .toList();
  }
}
