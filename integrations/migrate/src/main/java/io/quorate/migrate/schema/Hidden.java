package io.quorate.migrate.schema;

import java.util.Locale;

/**
 * Something that CQL or files do not show, and that can change the result of a read without a
 * further write. A migration that meets it stops, unless its user has accepted it by name.
 */
public enum Hidden {
  ROW_LIFETIMES(
      "CQL does not show how long a row from an INSERT stays without values. A row with only a key"
          + " never expires in the target, and any other expires with its last value. A copy from"
          + " Cassandra's files (--files) is exact"),
  ELEMENT_TIMES(
      "the server does not show the write times and TTLs of collections and user types. Their"
          + " elements get the time of the copy, and never expire. A copy from Cassandra's files"
          + " (--files) is exact"),
  THRIFT_COLUMNS("CQL does not show the columns that Thrift clients have added. They do not move"),
  MISSING_NODES(
      "the files may not be those of all nodes, and then rows are missing. In a small table, a node may have no rows"),
  DELETED_ROWS(
      "files can have rows that the source has deleted: those of a range that their node has handed"
          + " over, and those whose tombstones were purged or truncated since earlier files");

  private final String explanation;

  /** The work has stopped before it wrote what its user has not accepted. */
  public static final class NotAccepted extends RuntimeException {
    private final transient Remark remark;

    public NotAccepted(Remark remark) {
      super(remark.subject() + ": " + remark.text());
      this.remark = remark;
    }

    public Remark remark() {
      return remark;
    }
  }

  Hidden(String explanation) {
    this.explanation = explanation;
  }

  /** Returns the remark about a table, or about another place. */
  public Remark in(Object place) {
    return new Remark(Remark.Kind.HIDDEN, place.toString(), explanation, toString());
  }

  /** Returns the name for {@code --accept}. */
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
