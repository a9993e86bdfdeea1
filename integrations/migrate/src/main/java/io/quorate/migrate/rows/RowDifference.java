package io.quorate.migrate.rows;

import io.quorate.migrate.rows.StoredItem.StoredRow;
import io.quorate.migrate.rows.TableLayout.Column;
import io.quorate.protocol.types.CqlType;
import io.quorate.protocol.types.InvalidValueException;
import io.quorate.protocol.types.Parts;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The cells in which the target's version of a row differs from the source's. Immutable. */
final class RowDifference {
  /** A TTL is read and written in whole seconds, some time after the server has counted it. */
  private static final long EXPIRY_TOLERANCE_SECONDS = 3;

  /**
   * Two cells at the same place. One of them may be missing.
   *
   * @param column the position among {@link TableLayout#cellColumns}
   */
  record Pair(int column, @Nullable MovedCell source, @Nullable MovedCell target) {}

  private final List<Column> columns;
  private final RowAddress address;
  private final @Nullable MovedRow source;
  private final @Nullable MovedRow target;
  private final @Nullable StoredRow stored;
  private final List<Pair> pairs = new ArrayList<>();

  /** A cell whose only difference is a later write time in the target. No write can undo that. */
  private @Nullable Pair later;

  RowDifference(
      TableLayout table, RowAddress address, @Nullable MovedRow source, @Nullable MovedRow target) {
    this.columns = table.cellColumns(address.isStatic());
    this.address = address;
    this.source = source;
    this.target = target;
    this.stored = null;
    for (int i = 0; i < columns.size(); i++) {
      List<MovedCell> wanted = source == null ? List.of() : source.columns().get(i);
      List<MovedCell> found = target == null ? List.of() : target.columns().get(i);
      if (columns.get(i).isList()) {
        compareLists(i, wanted, found);
      } else {
        compareByPath(i, wanted, found);
      }
    }
  }

  /**
   * Takes a row of files, and the cells of it that are to be written.
   *
   * @param pairs each has a cell to write as its source, or one to delete as its target
   */
  RowDifference(TableLayout table, StoredRow stored, List<Pair> pairs) {
    this.columns = table.cellColumns(stored.address().isStatic());
    this.address = stored.address();
    this.source = stored.cells();
    this.target = null;
    this.stored = stored;
    this.pairs.addAll(pairs);
  }

  /** CQL cannot insert into a list. So the target's list is continued, or replaced as a whole. */
  private void compareLists(int column, List<MovedCell> wanted, List<MovedCell> found) {
    int w = 0;
    for (int f = 0; f < found.size(); ) {
      if (w < wanted.size() && matches(new Pair(column, wanted.get(w), found.get(f)))) {
        w++;
        f++;
      } else if (w < wanted.size() && isExpiring(wanted.get(w))) {
        w++;
      } else if (isExpiring(found.get(f))) {
        f++;
      } else {
        found.forEach(cell -> pairs.add(new Pair(column, null, cell)));
        w = 0;
        break;
      }
    }
    for (MovedCell cell : wanted.subList(w, wanted.size())) {
      if (!isExpiring(cell)) {
        pairs.add(new Pair(column, cell, null));
      }
    }
  }

  /** Both servers return the cells in the order of their paths. */
  private void compareByPath(int column, List<MovedCell> wanted, List<MovedCell> found) {
    CqlType type = columns.get(column).type();
    for (int w = 0, f = 0; w < wanted.size() || f < found.size(); ) {
      int order =
          w == wanted.size()
              ? 1
              : f == found.size() ? -1 : order(type, wanted.get(w), found.get(f));
      Pair pair =
          new Pair(column, order <= 0 ? wanted.get(w++) : null, order >= 0 ? found.get(f++) : null);
      if (!matches(pair)) {
        pairs.add(pair);
      }
    }
  }

  private static int order(CqlType type, MovedCell left, MovedCell right) {
    return type.isCollection() && !Arrays.equals(left.path(), right.path())
        ? RowAddress.compare(type.parts().getFirst(), left.path(), right.path())
        : Arrays.compareUnsigned(left.path(), right.path());
  }

  private boolean matches(Pair pair) {
    MovedCell wanted = pair.source();
    MovedCell found = pair.target();
    if (wanted == null || found == null) {
      return isExpiring(Objects.requireNonNullElse(wanted, found));
    }
    if (!hasSameValue(pair.column(), wanted, found)) {
      return false;
    }
    if (wanted.writeMicros() == MovedCell.UNKNOWN || found.writeMicros() == MovedCell.UNKNOWN) {
      return true;
    }
    if (!hasSameExpiry(wanted, found) || found.writeMicros() < wanted.writeMicros()) {
      return false;
    }
    if (found.writeMicros() > wanted.writeMicros()) {
      later = pair;
    }
    return true;
  }

  /** Returns whether a cell may have expired in one cluster already. */
  private static boolean isExpiring(MovedCell cell) {
    long expiry = cell.expirySeconds();
    return expiry != MovedCell.NEVER
        && expiry != MovedCell.UNKNOWN
        && expiry <= System.currentTimeMillis() / 1000 + EXPIRY_TOLERANCE_SECONDS;
  }

  private static boolean hasSameExpiry(MovedCell wanted, MovedCell found) {
    return Math.abs(wanted.expirySeconds() - found.expirySeconds()) <= EXPIRY_TOLERANCE_SECONDS;
  }

  private boolean hasSameValue(int column, MovedCell wanted, MovedCell found) {
    if (Arrays.equals(wanted.value(), found.value())) {
      return true;
    }
    CqlType type = columns.get(column).type();
    if (type.isMultiCell()) {
      type =
          type.isCollection() ? type.parts().getLast() : type.parts().get(wanted.fieldPosition());
    }
    try {
      return Arrays.equals(normal(type, wanted.value()), normal(type, found.value()));
    } catch (InvalidValueException _) {
      return false; // the write names the value that is invalid
    }
  }

  /** Servers differ in the null fields that they leave at the end, and in the order of sets. */
  private static byte @Nullable [] normal(CqlType type, byte @Nullable [] value) {
    if (value == null || value.length == 0 || type.parts().isEmpty()) {
      return value;
    }
    List<byte @Nullable []> parts = new ArrayList<>();
    for (byte[] part : Parts.split(type, value)) {
      parts.add(normal(type.parts().get(parts.size() % type.parts().size()), part));
    }
    while (!parts.isEmpty() && parts.getLast() == null) {
      parts.removeLast();
    }
    return Parts.join(type, parts);
  }

  RowAddress address() {
    return address;
  }

  @Nullable MovedRow source() {
    return source;
  }

  @Nullable MovedRow target() {
    return target;
  }

  /** Returns the row marker and the deletions, if the source is files. */
  @Nullable StoredRow stored() {
    return stored;
  }

  /** Returns the cells that a write can make equal. */
  List<Pair> pairs() {
    return pairs;
  }

  boolean needsWrite() {
    return !pairs.isEmpty()
        || (source == null ? hasOnlyKey(target) : target == null && hasOnlyKey(source));
  }

  private static boolean hasOnlyKey(@Nullable MovedRow row) {
    return row != null && row.columns().stream().allMatch(List::isEmpty);
  }

  /** Returns whether a server has not shown the times of a cell that is not a counter. */
  boolean hidesElementTimes() {
    return source != null && (lacksTimes(source) || (target != null && lacksTimes(target)));
  }

  private boolean lacksTimes(MovedRow row) {
    for (int i = 0; i < columns.size(); i++) {
      List<MovedCell> cells = row.columns().get(i);
      if (!cells.isEmpty()
          && cells.getFirst().writeMicros() == MovedCell.UNKNOWN
          && !columns.get(i).isCounter()) {
        return true;
      }
    }
    return false;
  }

  /**
   * Returns whether the source's row marker, which CQL does not show, decides when the row ends.
   */
  boolean hidesLifetime() {
    if (source == null || address.isStatic()) {
      return false;
    }
    for (List<MovedCell> cells : source.columns()) {
      for (MovedCell cell : cells) {
        if (cell.expirySeconds() == MovedCell.NEVER || cell.expirySeconds() == MovedCell.UNKNOWN) {
          return false;
        }
      }
    }
    return true;
  }

  boolean isEqual() {
    return !needsWrite() && later == null;
  }

  /** Returns whether the write can be applied twice. An append and an increment cannot. */
  boolean isIdempotent() {
    for (Pair pair : pairs) {
      Column column = columns.get(pair.column());
      if (source != null && (column.isList() || column.isCounter())) {
        return false;
      }
    }
    return true;
  }

  /** Returns whether the write would hide nothing in the target that may be newer. */
  boolean onlyAdds() {
    return source != null && pairs.stream().allMatch(RowDifference::isNewerInSource);
  }

  private static boolean isNewerInSource(Pair pair) {
    return pair.target() == null
        || (pair.source() != null
            && pair.target().writeMicros() != MovedCell.UNKNOWN
            && pair.source().writeMicros() > pair.target().writeMicros());
  }

  /** Names the first difference. It shows no value, because values may be secret. */
  String describe() {
    if (source == null || target == null) {
      return source == null ? "only the target has the row" : "the target lacks the row";
    }
    Pair pair = pairs.isEmpty() ? Objects.requireNonNull(later) : pairs.getFirst();
    String column = columns.get(pair.column()).name();
    MovedCell wanted = pair.source();
    MovedCell found = pair.target();
    if (wanted == null || found == null || !hasSameValue(pair.column(), wanted, found)) {
      return column
          + (columns.get(pair.column()).isList()
              ? " has other elements, write times or TTLs"
              : " has another value");
    }
    return hasSameExpiry(wanted, found)
        ? "%s has the write time %d, not %d"
            .formatted(column, found.writeMicros(), wanted.writeMicros())
        : column + " has another TTL";
  }
}
