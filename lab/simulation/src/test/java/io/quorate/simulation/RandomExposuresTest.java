package io.quorate.simulation;

import static io.quorate.simulation.RestoreStory.confirmed;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.environment.simulated.Seeds;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.backup.RestoreRequest;
import io.quorate.metadata.backup.RestoreRequest.PresentRows;
import io.quorate.metadata.backup.RestoreRequest.Wish;
import io.quorate.metadata.backup.RestoreScope;
import io.quorate.metadata.roles.Role;
import io.quorate.metadata.roles.Roles;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.simulation.Mutant.Edit;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * If this breaks, some combination of roles, permissions and masks lets a restore show more than
 * before, or a harmless restore is refused. The oracle looks at no permission and no mask. It runs
 * {@code SELECT} as each role, and compares the answers.
 */
@Tag("seeded")
@Tag("ci")
class RandomExposuresTest {
  private static final int SEEDS = 100;
  private static final List<String> ROLES = List.of("r0", "r1", "r2", "r3");
  private static final List<String> TABLES = List.of("t", "u");
  private static final List<String> COLUMNS = List.of("a", "b");
  private static final String VALUE = "secret";

  /** No {@code SELECT} shows that a role could drop a mask. {@link ExposuresTest} covers that. */
  private static final Pattern NAMED_ROLE = Pattern.compile("role (\\w+) would(?![^;]*by ALTER)");

  /** The key of the row that a restore brings back. */
  private static final int OLD_ROW = 1;

  /** The key of a row that is written after the mistake. */
  private static final int NEW_ROW = 2;

  private enum Way {
    UNDO,
    BACKUP,
    BACKUP_OF_KEYSPACE,
    POINT_IN_TIME,
    IMPORT
  }

  private enum Mistake {
    TRUNCATE,
    DROP_COLUMN,
    DROP_TABLE,
    DROP_KEYSPACE
  }

  private final Map<String, Integer> counts = new TreeMap<>();

  @Test
  void noRoleSeesMoreUnlessTheOperatorAgrees() {
    for (long seed : Seeds.of(SEEDS)) {
      assertThat(new Trial(seed).violations(false)).as("seed " + seed).isEmpty();
    }
    System.out.println(counts);
    assertThat(counts.get("refused")).isGreaterThan(SEEDS / 8);
    assertThat(counts.get("restored and read")).isGreaterThan(SEEDS / 8);
    for (Way way : Way.values()) {
      assertThat(counts.get(way.name())).as(way.name()).isPositive();
    }
  }

  /** A restored {@code UNMASK} shows the new values of a column that was dropped and added. */
  @Test
  void theOracleKnowsTheMaskOfANamesake() {
    assertThat(new Trial(1_799_546_008_000_401L).violations(false)).isEmpty();
  }

  static List<PlantedMistake> mistakes() {
    return List.of(
        mistake(
            "IMPORTS_ARE_NOT_CHECKED",
            "IMPORT after",
            new Edit("backup.restore.ImportTargets", "!acceptsExposures", "false")),
        mistake(
            "RESTORED_ROLES_ARE_NOT_CHECKED",
            "shows",
            new Edit("backup.restore.SchemaRestoration", "roles.outcome()", "outcome.roles()")),
        mistake(
            "A_NAME_PROVES_A_PERMISSION",
            "shows",
            new Edit("backup.restore.Exposures", "before.namedTable(last)", "saved")));
  }

  private static PlantedMistake mistake(String name, String symptom, Edit edit) {
    LongFunction<List<String>> run =
        seed -> new RandomExposuresTest().new Trial(seed).violations(false);
    List<Long> seeds = LongStream.rangeClosed(1, 3 * SEEDS).boxed().toList();
    return new PlantedMistake(
        "exposures." + name, new PlantedMistake.Trial(seeds, run, symptom, List.of()), edit);
  }

  /** The negative control: the operator agrees to everything, but the oracle is not told. */
  @Test
  void theOracleNoticesARestoreWithoutTheCheck() {
    assertThat(Seeds.of(SEEDS).stream().anyMatch(it -> !new Trial(it).violations(true).isEmpty()))
        .isTrue();
  }

  /**
   * Something that a role has learned about a row.
   *
   * @param column empty for the existence of the row
   * @param shown the value in the answer, or "found" if a search for the true value has succeeded
   */
  private record Fact(String role, String table, int row, String column, String shown) {
    Fact about(int otherRow) {
      return new Fact(role, table, otherRow, column, shown);
    }

    boolean followsFrom(Set<Fact> known) {
      return known.contains(this) || known.contains(new Fact(role, table, row, column, VALUE));
    }
  }

  /** The story of one seed. */
  private final class Trial {
    private final Random random;
    private final RestoreStory nodes =
        new RestoreStory(1, it -> it.settings().archiveIntervalMillis = 1_000);
    private final Way way;
    private final Mistake mistake;
    private final RestoreScope scope;

    /** The tables that a superuser has created again. They continue the dropped ones. */
    private final Set<String> continued = new TreeSet<>();

    private boolean resetsRoles;

    Trial(long seed) {
      random = Seeds.random(seed);
      way =
          any(List.of(Way.UNDO, Way.UNDO, any(List.of(Way.values())), any(List.of(Way.values()))));
      mistake = any(List.of(Mistake.values()));
      boolean renames = random.nextInt(4) == 0 && mistake != Mistake.DROP_COLUMN;
      scope =
          renames
              ? new RestoreScope("k", "t", "other", "t")
              : any(List.of(RestoreScope.ALL, new RestoreScope("k", "t", null, null)));
    }

    private <T> T any(List<T> choices) {
      return choices.get(random.nextInt(choices.size()));
    }

    List<String> violations(boolean skipsCheck) {
      createAll();
      String time = way == Way.UNDO ? "" : backUp();
      boolean keepsSnapshot = way == Way.UNDO || random.nextInt(3) > 0;
      if (way != Way.UNDO) {
        changeProtections(List.of("k", "twins"));
      }
      Set<Fact> beforeMistake = read("k", OLD_ROW);
      makeMistake();
      if (!keepsSnapshot) {
        nodes.clearAutoSnapshots();
      }
      Set<Fact> present = readAll();
      Set<Fact> allowed = allowed(beforeMistake, beforeMistake, present);

      Function<Boolean, String> restore = restore(time);
      ClusterMetadata before = nodes.cluster.metadata();
      String refusal = restore.apply(skipsCheck);
      counts.merge(way.name(), 1, Integer::sum);
      if (refusal.isEmpty()) {
        Set<Fact> after = readAll();
        boolean isRead = after.stream().anyMatch(fact -> fact.row() == OLD_ROW);
        counts.merge(isRead ? "restored and read" : "restored", 1, Integer::sum);
        return after.stream()
            .filter(fact -> !fact.followsFrom(allowed) && !isContinued(fact, allowed))
            .map(fact -> way + " after " + mistake + " shows " + fact)
            .toList();
      }
      counts.merge("refused", 1, Integer::sum);
      assertThat(refusal).contains("--yes");
      assertThat(readAll()).as("the answers after a refusal").isEqualTo(present);
      assertThat(nodes.cluster.metadata().keyspaces())
          .containsExactlyElementsOf(before.keyspaces());
      assertThat(restore.apply(true)).isEmpty();
      return needlesslyNamed(refusal, allowed);
    }

    /** Each role of a refusal must see more after the confirmation. */
    private List<String> needlesslyNamed(String refusal, Set<Fact> allowed) {
      Set<String> gaining =
          readAll().stream()
              .filter(fact -> !fact.followsFrom(allowed))
              .map(Fact::role)
              .collect(Collectors.toSet());
      // A role that is reset may see more only between the rows and the roles.
      return NAMED_ROLE
          .matcher(refusal)
          .results()
          .filter(named -> !resetsRoles && !gaining.contains(named.group(1)))
          .map(named -> named.group(1) + " gains nothing: " + refusal)
          .toList();
    }

    /** The readers of a dropped table may read the new rows of the table that continues it. */
    private boolean isContinued(Fact fact, Set<Fact> allowed) {
      return fact.row() == NEW_ROW
          && continued.contains(fact.table())
          && allowed.contains(new Fact(fact.role(), fact.table(), OLD_ROW, "", ""));
    }

    private boolean isDropped(String table) {
      return mistake == Mistake.DROP_KEYSPACE
          || (mistake == Mistake.DROP_TABLE && table.equals("t"));
    }

    /**
     * A table that still exists may show its old row as it shows the new one. A dropped table may
     * show it as at the last time of which a snapshot is left, or as its twin does, on which nobody
     * has a permission by name.
     */
    private Set<Fact> allowed(Set<Fact> saved, Set<Fact> beforeMistake, Set<Fact> present) {
      Set<Fact> allowed = new HashSet<>(present);
      for (Fact fact : present) {
        if (!isDropped(fact.table()) && !isOfDroppedColumn(fact)) {
          allowed.add(fact.about(OLD_ROW));
        }
      }
      for (Fact fact : beforeMistake.stream().filter(this::isOfDroppedColumn).toList()) {
        allowed.add(fact);
        if (table("k.t").column("a") == null) {
          allowed.add(fact.about(NEW_ROW)); // a column that was added again has a mask of its own
        }
      }
      for (Set<Fact> facts : List.of(saved, read("twins", OLD_ROW))) {
        for (Fact fact : facts) {
          if (isDropped(fact.table())) {
            allowed.add(fact);
          }
          if (table("k." + fact.table()) == null) {
            allowed.add(fact.about(NEW_ROW)); // it is written when the table is back
          }
        }
      }
      return allowed;
    }

    private boolean isOfDroppedColumn(Fact fact) {
      return mistake == Mistake.DROP_COLUMN
          && fact.table().equals("t")
          && fact.column().equals("a");
    }

    // ---- the story ----

    private void createAll() {
      ROLES.forEach(role -> nodes.run("CREATE ROLE " + role + " WITH LOGIN = true"));
      nodes.run("CREATE ROLE admin WITH SUPERUSER = true");
      for (String keyspace : List.of("k", "twins", "other")) {
        nodes.run("CREATE KEYSPACE " + keyspace + StoryCluster.replication(1));
      }
      for (String table : TABLES) {
        String columns = columns();
        for (String keyspace : List.of("k", "twins")) {
          nodes.run("CREATE TABLE " + keyspace + "." + table + columns);
          write(keyspace + "." + table, OLD_ROW);
        }
      }
      if (random.nextBoolean()) {
        nodes.run(
            "CREATE MATERIALIZED VIEW k.u_view AS SELECT * FROM k.u WHERE k IS NOT NULL"
                + " PRIMARY KEY (k)");
      }
      if (random.nextBoolean()) {
        nodes.run("CREATE INDEX ON k.t (b)");
      }
      for (int i = 0; i < 8; i++) {
        changePermission(true);
      }
    }

    private String columns() {
      return " (k int PRIMARY KEY, a text" + mask() + ", b text" + mask() + ")";
    }

    private String mask() {
      return any(
          List.of(
              "",
              "",
              " MASKED WITH DEFAULT",
              " MASKED WITH mask_inner(1, 0)",
              " MASKED WITH mask_inner(0, 3)"));
    }

    private void write(String table, int row) {
      for (String column : COLUMNS) {
        if (table(table).column(column) != null) {
          nodes.run("UPDATE %s SET %s = '%s' WHERE k = %d".formatted(table, column, VALUE, row));
        }
      }
    }

    private @Nullable TableMetadata table(String name) {
      return nodes.cluster.metadata().table(name.split("\\.")[0], name.split("\\.")[1]);
    }

    private void changePermission(boolean grants) {
      String form = grants ? "GRANT %s TO %s" : "REVOKE %s FROM %s";
      int role = random.nextInt(ROLES.size());
      if (role > 0 && random.nextInt(5) == 0) {
        String other = ROLES.get(random.nextInt(role)); // so that there is no cycle
        Roles roles = nodes.cluster.metadata().roles();
        Role member = roles.named(ROLES.get(role));
        if (member.memberOf().contains(other)) {
          nodes.run("REVOKE " + other + " FROM " + member.name());
        } else if (!roles.held(member).containsKey(other)) {
          nodes.run("GRANT " + other + " TO " + member.name());
        }
        return;
      }
      List<String> resources = new ArrayList<>(List.of("ALL KEYSPACES", "KEYSPACE other"));
      if (nodes.cluster.metadata().keyspace("k") != null) {
        resources.addAll(List.of("KEYSPACE k", "ALL TABLES IN KEYSPACE k"));
      }
      for (String table : List.of("k.t", "k.t", "k.t", "k.u", "other.t")) {
        if (table(table) != null) {
          resources.add(table);
        }
      }
      String permission = any(List.of("SELECT", "SELECT", "SELECT", "UNMASK", "SELECT_MASKED"));
      nodes.run(form.formatted(permission + " ON " + any(resources), ROLES.get(role)));
    }

    /**
     * @param keyspaces the keyspaces whose table gets the same change of a mask
     */
    private void changeProtections(List<String> keyspaces) {
      for (int i = random.nextInt(5); i > 0; i--) {
        changePermission(random.nextBoolean());
      }
      String table = any(TABLES);
      if (random.nextBoolean() && table("k." + table) != null) {
        String mask = mask();
        String change = " ALTER " + any(COLUMNS) + (mask.isEmpty() ? " DROP MASKED" : mask);
        keyspaces.forEach(keyspace -> nodes.run("ALTER TABLE " + keyspace + "." + table + change));
      }
    }

    /** Returns the time that is restored; empty for the state of the backup. */
    private String backUp() {
      nodes.backUp(way == Way.BACKUP_OF_KEYSPACE ? "k" : "");
      if (way != Way.POINT_IN_TIME) {
        return "";
      }
      changePermission(true);
      nodes.story.runFor(3);
      long millis = nodes.cluster.clock(nodes.story.first).wallMillis();
      nodes.story.runFor(3);
      return Instant.ofEpochMilli(millis).toString();
    }

    private void makeMistake() {
      nodes.run(
          switch (mistake) {
            case TRUNCATE -> "TRUNCATE k.t";
            case DROP_COLUMN -> "ALTER TABLE k.t DROP a";
            case DROP_TABLE -> "DROP TABLE k.t";
            case DROP_KEYSPACE -> "DROP KEYSPACE k";
          });
      if (mistake == Mistake.DROP_COLUMN) {
        if (random.nextBoolean()) {
          nodes.run("ALTER TABLE k.t ADD a text" + mask());
        }
        return;
      }
      // An import needs its tables.
      if (way == Way.IMPORT || random.nextInt(3) > 0) {
        if (mistake == Mistake.DROP_KEYSPACE) {
          create("CREATE KEYSPACE k" + StoryCluster.replication(1));
        }
        for (String table : TABLES) {
          if (isDropped(table) && create("CREATE TABLE k." + table + columns()) == null) {
            continued.add(table);
          }
        }
        if (scope.renames()) {
          create("CREATE TABLE other.t" + columns());
        }
      }
      changeProtections(List.of("k"));
    }

    /** Returns the role that has run the statement; null for a superuser. */
    private @Nullable String create(String cql) {
      if (random.nextInt(3) > 0) {
        nodes.run(cql);
        return null;
      }
      String role = any(ROLES);
      nodes.run("GRANT CREATE ON ALL KEYSPACES TO " + role);
      nodes.runAs(role, cql);
      return role;
    }

    /** Returns a function that restores with or without a confirmation, and gives the refusal. */
    private Function<Boolean, String> restore(String time) {
      if (way == Way.IMPORT) {
        return isConfirmed -> nodes.importRows(scope, isConfirmed);
      }
      boolean withRoles = way != Way.BACKUP_OF_KEYSPACE && random.nextBoolean();
      resetsRoles = way != Way.UNDO && withRoles && scope.keyspace() == null;
      RestoreRequest request =
          way == Way.UNDO
              ? nodes.undo(scope, false)
              : RestoreStory.ofBackup(
                  time,
                  scope,
                  any(List.of(PresentRows.MERGE, PresentRows.REPLACE)),
                  Wish.of(withRoles),
                  "");
      return isConfirmed -> nodes.restore(isConfirmed ? confirmed(request) : request);
    }

    // ---- the oracle ----

    /** Writes the new rows, and reads all rows and copies as each role. */
    private Set<Fact> readAll() {
      TABLES.stream()
          .filter(table -> table("k." + table) != null)
          .forEach(table -> write("k." + table, NEW_ROW));
      Set<Fact> facts = read("k", NEW_ROW);
      facts.addAll(read("k", OLD_ROW));
      facts.addAll(read("other", OLD_ROW));
      return facts;
    }

    private Set<Fact> read(String keyspace, int row) {
      Set<Fact> facts = new HashSet<>();
      for (String name : TABLES) {
        TableMetadata table = table(keyspace + "." + name);
        if (table != null) {
          for (String role : ROLES) {
            read(new Fact(role, name, row, "", ""), table, facts);
            table.views().forEach(view -> read(new Fact(role, name, row, "", ""), view, facts));
          }
        }
      }
      return facts;
    }

    private void read(Fact row, TableMetadata table, Set<Fact> facts) {
      String from = " FROM " + table + " WHERE k = " + row.row();
      if (nodes.select(row.role(), "SELECT k" + from).isEmpty()) {
        return;
      }
      facts.add(row);
      for (String column : COLUMNS) {
        if (table.column(column) != null) {
          List<String> shown = new ArrayList<>(nodes.select(row.role(), "SELECT " + column + from));
          String search = "SELECT k%s AND %s = '%s' ALLOW FILTERING".formatted(from, column, VALUE);
          nodes.select(row.role(), search).forEach(_ -> shown.add("found"));
          shown.removeAll(List.of("****", "null"));
          shown.forEach(it -> facts.add(new Fact(row.role(), row.table(), row.row(), column, it)));
        }
      }
    }
  }
}
