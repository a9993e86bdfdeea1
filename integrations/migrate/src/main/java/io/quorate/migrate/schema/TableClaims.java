package io.quorate.migrate.schema;

import io.quorate.client.ServerException;
import io.quorate.client.Session;
import io.quorate.migrate.schema.Catalog.Entry;
import io.quorate.protocol.ErrorCode;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Keeps two commands from writing to one table at once. Both would find that the target lacks an
 * increment or an element of a list, and both would add it. All other writes can be repeated, so
 * only tables with counters or lists are claimed.
 *
 * <p>A claim is an empty table of the target, whose name has the id of the claimed table. Only one
 * command can create it. In Cassandra, two nodes can accept it at once, and then agree on one of
 * the two. It never expires, so no pause and no clock gives a table two writers. Its comment names
 * the state directory of its command: after a kill, a run with that directory takes the claim over.
 * Used by one thread.
 */
public final class TableClaims {
  private static final String PREFIX = "quorate_migrate_";
  private static final Pattern NAME = Pattern.compile(PREFIX + "\\p{XDigit}{32}");

  private final Session target;
  private final String owner;
  private final String place;

  /** The quoted names of the claims that this command has. */
  private final Set<String> held = new LinkedHashSet<>();

  /**
   * @param owner the id of a state directory, which this command has locked
   * @param place tells a person where the command runs
   */
  public TableClaims(Session target, String owner, String place) {
    this.target = target;
    this.owner = owner;
    this.place = place;
  }

  /** Returns whether a row of {@code system_schema} belongs to a claim. */
  static boolean isClaim(Entry row) {
    return NAME.matcher(row.text("table_name")).matches();
  }

  private static String name(TableDefinition table) {
    return PREFIX + table.id().replace("-", "");
  }

  private static boolean needsClaim(TableDefinition table) {
    return table.columns().stream()
        .anyMatch(column -> column.type().equals("counter") || column.type().startsWith("list<"));
  }

  /**
   * Claims tables of the target, as far as they need it.
   *
   * @param names such as {@code shop.orders}
   * @throws MigrationRefused if another command has one of them
   */
  public void claim(Set<String> names) throws InterruptedException {
    ClusterSchema schema = ClusterSchema.read(Catalog.of(target));
    for (TableDefinition table : schema.tables()) {
      String claim = CqlWords.name(table.keyspace(), name(table));
      if (names.contains(table.toString()) && needsClaim(table) && !held.contains(claim)) {
        if (!create(claim, table) || !schema.facts().isQuorate()) {
          new TargetChanges(target, schema.facts()).awaitAgreement();
          checkOwner(claim, table);
        }
        held.add(claim);
      }
    }
  }

  /** Returns false if the claim exists already. */
  private boolean create(String claim, TableDefinition table) {
    String comment = "%s is being copied with the state in %s, %s".formatted(table, place, owner);
    try {
      target.execute(
          "CREATE TABLE %s (k int PRIMARY KEY) WITH comment = '%s'"
              .formatted(claim, comment.replace("'", "''")));
      return true;
    } catch (ServerException refused) {
      if (refused.code() != ErrorCode.ALREADY_EXISTS) {
        throw new MigrationRefused(
            "cannot create the table %s, which keeps other commands from copying %s: %s"
                .formatted(claim, table, refused.getMessage()));
      }
      return false;
    }
  }

  private void checkOwner(String claim, TableDefinition table) {
    String found = comment(table);
    if (!found.endsWith(owner)) {
      throw new MigrationRefused(
          ("another migration is copying %s, and two would double its lists or counters (%s)."
                  + " Wait until it ends. If it was killed, run it again, or run this in the"
                  + " target: DROP TABLE %s")
              .formatted(table, found, claim));
    }
  }

  private String comment(TableDefinition table) {
    return claims(target).stream()
        .filter(row -> row.text("table_name").equals(name(table)))
        .map(row -> row.text("comment"))
        .findFirst()
        .orElse("it has just begun or ended");
  }

  private static List<Entry> claims(Session target) {
    return Catalog.of(target).table("system_schema.tables").stream()
        .filter(TableClaims::isClaim)
        .toList();
  }

  /** Gives up the claims of this command. None of its writes may be under way. */
  public void release() throws InterruptedException {
    drop(target, held);
    held.clear();
  }

  /** Removes the claims that killed commands have left for some tables. */
  public static void remove(Session target, List<TableDefinition> tables)
      throws InterruptedException {
    List<String> names = tables.stream().map(TableClaims::name).toList();
    drop(
        target,
        claims(target).stream()
            .filter(row -> names.contains(row.text("table_name")))
            .map(row -> CqlWords.name(row.keyspace(), row.text("table_name")))
            .toList());
  }

  private static void drop(Session target, Collection<String> claims) throws InterruptedException {
    if (!claims.isEmpty()) {
      new TargetChanges(target, ClusterFacts.read(Catalog.of(target)))
          .run(
              claims.stream()
                  .map(claim -> TargetStatement.required(claim, "DROP TABLE IF EXISTS " + claim))
                  .toList());
    }
  }
}
