package io.quorate.migrate.schema;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The plans for the schema and the roles together, with the checks of permissions. Immutable. */
public final class MigrationPlan {
  private final SchemaPlan schema;
  private final List<TargetStatement> statements = new ArrayList<>();
  private final Set<Remark> remarks = new LinkedHashSet<>();
  private final Map<String, Integer> counts = new LinkedHashMap<>();

  /**
   * @param datacenters the new name of each data centre; an empty name leaves it out
   */
  public MigrationPlan(
      MigratedCluster source,
      MigratedCluster target,
      ChosenTables chosen,
      Map<String, String> datacenters) {
    DatacenterMap map =
        new DatacenterMap(source.schema().facts(), target.schema().facts(), datacenters);
    this.schema = new SchemaPlan(source.schema(), target.schema(), chosen, map);
    statements.addAll(schema.statements());
    remarks.addAll(schema.remarks());
    counts.putAll(schema.counts());

    List<TableDefinition> existing =
        tables().stream()
            .flatMap(table -> target.schema().table(table.toString()).stream())
            .toList();
    remarks.addAll(source.own().toRead(tables(), "the source"));
    remarks.addAll(target.own().toRead(existing, "the target"));
    remarks.addAll(target.own().toWrite(tables(), target.schema()));

    RolePlan roles = new RolePlan(source, target, chosen, tables(), map);
    statements.addAll(roles.statements());
    remarks.addAll(roles.remarks());
    if (roles.count() > 0) {
      counts.put("role", roles.count());
    }
  }

  /** Returns the tables of the source that can move. */
  public List<TableDefinition> tables() {
    return schema.tables();
  }

  /** Returns the statements that the target needs; none if it has everything. */
  public List<TargetStatement> statements() {
    return List.copyOf(statements);
  }

  public List<Remark> remarks() {
    return List.copyOf(remarks);
  }

  /** Returns the limits of a copy by CQL that the tables meet. A copy of files has none. */
  public List<Remark> limitsOfCql() {
    return schema.limitsOfCql();
  }

  /** Returns the number of objects that can move, by kind. The target may have them already. */
  public Map<String, Integer> counts() {
    return Collections.unmodifiableMap(counts);
  }
}
