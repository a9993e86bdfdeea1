package io.quorate.tools.migrate;

import io.quorate.admin.api.Json;
import io.quorate.migrate.schema.ClusterSchema;
import io.quorate.migrate.schema.Leftovers;
import io.quorate.migrate.schema.MigratedCluster;
import io.quorate.migrate.schema.MigrationPlan;
import io.quorate.migrate.schema.MovedConstraints;
import io.quorate.migrate.schema.PurgeHold;
import io.quorate.migrate.schema.Remark;
import io.quorate.migrate.schema.Remark.Kind;
import io.quorate.migrate.schema.SizeEstimates;
import io.quorate.migrate.schema.TableDefinition;
import io.quorate.migrate.schema.TargetStatement;
import io.quorate.tools.cli.Amounts;
import io.quorate.tools.cli.CommandFailed;
import io.quorate.tools.migrate.Migration.MovedTable;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The part of a migration that is not about rows: the schema, the roles, and the hold on the purge
 * of tombstones. Used by one thread.
 */
final class SchemaMove {
  private static final int NAMES_SHOWN = 5;

  private final MigrateOptions options;
  private final ClusterLink source;
  private final ClusterLink target;
  private final PrintWriter out;
  private final Consumer<String> say;
  private final Set<Remark> remarks = new LinkedHashSet<>();
  private boolean hasMoved;

  /** The result of {@link #move} in JSON. */
  record SchemaResult(Map<String, Integer> objects, int statements, List<Remark> remarks) {}

  SchemaMove(
      MigrateOptions options,
      ClusterLink source,
      ClusterLink target,
      PrintWriter out,
      Consumer<String> say) {
    this.options = options;
    this.source = source;
    this.target = target;
    this.out = out;
    this.say = say;
  }

  /**
   * Adds to the target what it lacks, and returns the tables that both clusters have then. Later
   * calls print only what is new.
   */
  List<MovedTable> move() throws IOException, InterruptedException {
    MigratedCluster to = target.read(options.movesRoles());
    MigratedCluster from = source.read(options.movesRoles());
    MigrationPlan plan = options.plan(from, to);
    refuseConflicts(plan.remarks());

    List<Remark> found = new ArrayList<>(plan.remarks());
    found.addAll(
        Leftovers.ofCluster(from, to, options.chosen(), options.state.resolve("source-objects")));
    List<TargetStatement> statements = new ArrayList<>(plan.statements());
    // An index or a view may refuse values that the source had before it.
    Predicate<TargetStatement> isWaived =
        each -> each.createsIndexOrView() && options.waives(each.subject());
    statements.stream()
        .filter(isWaived)
        .forEach(
            each -> remarks.add(new Remark(Kind.CANNOT_MOVE, each.subject(), "it is left out")));
    statements.removeIf(isWaived);
    if (!hasMoved) {
      String changes = statements.size() == 1 ? " change" : " changes";
      say.accept(
          "schema: %s; %s"
              .formatted(
                  RemarkText.counts(plan.counts()),
                  statements.isEmpty() ? "no change" : Amounts.count(statements.size()) + changes));
    }
    found.addAll(target.change(to.schema().facts(), statements));
    found.removeIf(remark -> !remarks.add(remark));
    if (!options.isJson) {
      RemarkText.lines(found, NAMES_SHOWN).forEach(say);
    } else if (!hasMoved || !found.isEmpty()) {
      out.println(Json.write(new SchemaResult(plan.counts(), statements.size(), found)));
    }
    hasMoved = true;
    return inBoth(plan.tables(), statements.isEmpty() ? to.schema() : target.schema());
  }

  /** Returns the tables to compare, and changes nothing. */
  List<MovedTable> tables() {
    MigratedCluster from = source.read(false);
    MigratedCluster to = target.read(false);
    options.chosen().check(from.schema(), source.side());
    List<TableDefinition> wanted = new ArrayList<>();
    List<TableDefinition> counterparts = new ArrayList<>();
    List<Remark> conflicts = new ArrayList<>();
    for (TableDefinition table : from.schema().tables()) {
      if (options.chosen().has(table)) {
        Optional<TableDefinition> counterpart = to.schema().counterpart(table);
        if (counterpart.isPresent()) {
          wanted.add(table);
          counterparts.add(counterpart.get());
        } else if (!options.accepts(table.toString())) {
          String text =
              "the target lacks the table or one of its columns. Run quorate migrate, or name the table in --accept";
          conflicts.add(new Remark(Kind.CONFLICT, table.toString(), text));
        } else {
          remarks.add(new Remark(Kind.CANNOT_MOVE, table.toString(), "the target lacks it"));
        }
      }
    }
    conflicts.addAll(from.own().toRead(wanted, source.side()));
    conflicts.addAll(to.own().toRead(counterparts, target.side()));
    refuseConflicts(conflicts);
    return inBoth(wanted, to.schema());
  }

  private void refuseConflicts(List<Remark> found) {
    List<Remark> conflicts = found.stream().filter(each -> each.kind() == Kind.CONFLICT).toList();
    if (!conflicts.isEmpty()) {
      RemarkText.lines(conflicts, NAMES_SHOWN).forEach(say);
      throw new CommandFailed(
          "stopped before any further change of the target: solve the problems that are"
              + " listed above, and run the command again");
    }
  }

  private List<MovedTable> inBoth(List<TableDefinition> tables, ClusterSchema inTarget) {
    SizeEstimates sizes = new SizeEstimates(source.catalog());
    List<MovedTable> moved = new ArrayList<>();
    for (TableDefinition table : tables) {
      inTarget
          .counterpart(table)
          .ifPresent(counterpart ->
              moved.add(
                  new MovedTable(
                      table.keyspace(),
                      table.schema(),
                      table.id() + "." + counterpart.id(),
                      Math.max(1, sizes.bytes(table)))));
    }
    return moved;
  }

  /** Makes the target keep the tombstones of tables. This must precede the first read of rows. */
  static void hold(ClusterLink target, List<MovedTable> tables) throws InterruptedException {
    ClusterSchema schema = target.schema();
    PurgeHold.requireSupport(schema.facts(), target.catalog());
    Set<String> names = names(tables);
    List<TableDefinition> wanted =
        schema.tables().stream().filter(table -> names.contains(table.toString())).toList();
    target.change(schema.facts(), PurgeHold.hold(wanted));
  }

  /** Drops the constraints that tables have from the source. This must precede a copy of rows. */
  void dropConstraints(List<MovedTable> tables) throws InterruptedException {
    Set<String> names = names(tables);
    MovedConstraints constraints = constraints(table -> names.contains(table.toString()));
    target.change(constraints.target().facts(), constraints.drop());
  }

  /** Gives the target the constraints of the source, after the last copy of rows. */
  void addConstraints() throws InterruptedException {
    MovedConstraints constraints = constraints(options.chosen()::has);
    List<Remark> refused = target.change(constraints.target().facts(), constraints.add());
    remarks.addAll(refused);
    RemarkText.lines(refused, NAMES_SHOWN).forEach(say);
  }

  private MovedConstraints constraints(Predicate<TableDefinition> tables) {
    return new MovedConstraints(source.schema(), target.schema(), tables);
  }

  static Set<String> names(List<MovedTable> tables) {
    return tables.stream()
        .map(table -> table.keyspace() + "." + table.name())
        .collect(Collectors.toSet());
  }

  /** Ends the hold of tables that the source has. Those of another migration keep theirs. */
  void release() throws InterruptedException {
    Set<String> names =
        source.schema().tables().stream()
            .filter(options.chosen()::has)
            .map(TableDefinition::toString)
            .collect(Collectors.toSet());
    release(target, table -> names.contains(table.toString()));
  }

  /** Ends the hold of some tables, and returns their number. */
  static int release(ClusterLink target, Predicate<TableDefinition> tables)
      throws InterruptedException {
    ClusterSchema schema = target.schema();
    List<TargetStatement> statements =
        PurgeHold.release(schema.tables().stream().filter(tables).toList());
    target.change(schema.facts(), statements);
    return statements.size();
  }

  /** Returns all that {@link #move} and {@link #tables} have found. */
  List<Remark> remarks() {
    return List.copyOf(remarks);
  }
}
