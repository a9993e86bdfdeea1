package io.quorate.metadata.retired;

import io.quorate.metadata.roles.Role;
import io.quorate.metadata.schema.KeyspaceMetadata;
import io.quorate.metadata.schema.TableMetadata;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.UUID;

/**
 * A {@code TRUNCATE} or {@code DROP} that can be undone. Operators know it as an auto snapshot.
 *
 * @param epoch of the statement
 * @param seconds its time since the Unix epoch
 * @param subject the keyspace or table that it has named
 * @param schema the keyspace as it was, with the removed tables only
 * @param truncations those of the schema, which a stored keyspace lacks
 * @param grants the roles that have lost permissions by it, with nothing but these
 * @param home the keyspace that replicates its tables now; empty if it keeps no rows
 */
public record Removal(
    long epoch,
    long seconds,
    Kind kind,
    String subject,
    KeyspaceMetadata schema,
    SortedMap<UUID, Long> truncations,
    List<Role> grants,
    String home) {
  private static final int MAX_NAME_LENGTH = 100;

  /** The kinds of statements. Each begins the name of a removal in its own way. */
  public enum Kind {
    TRUNCATION("truncated-"),
    DROP("dropped-"),

    /** The values stay in their table, hidden. The schema has the key and the dropped columns. */
    COLUMNS("altered-"),

    /**
     * Keeps the values of all columns that 0.5.0 has dropped, for the snapshots of that release.
     */
    UPGRADE("upgraded-");

    private final String prefix;

    Kind(String prefix) {
      this.prefix = prefix;
    }

    public String nameOf(long epoch, String subject) {
      String name = prefix + epoch + "-" + subject;
      return name.substring(0, Math.min(name.length(), MAX_NAME_LENGTH))
          .replaceAll("[^\\w.-]", "_");
    }

    public boolean isKindOf(String name) {
      return name.startsWith(prefix);
    }
  }

  public String name() {
    return kind.nameOf(epoch, subject);
  }

  /** Returns the tables under the names that they had. */
  public Collection<TableMetadata> tables() {
    return schema.tables().values();
  }

  public boolean keepsRows() {
    return !home.isEmpty();
  }

  /** Returns whether the statement was a {@code DROP KEYSPACE}. */
  public boolean isOfKeyspace() {
    return kind == Kind.DROP && subject.equals(schema.name());
  }

  /** Returns the name of a retired keyspace or table. No statement can create it. */
  public static String hidden(String name, long epoch) {
    return name + "@" + epoch;
  }

  public static boolean isHidden(String name) {
    return name.contains("@");
  }

  public Removal at(long newSeconds) {
    return new Removal(epoch, newSeconds, kind, subject, schema, truncations, grants, home);
  }

  public Removal in(String newHome) {
    return new Removal(epoch, seconds, kind, subject, schema, truncations, grants, newHome);
  }
}
