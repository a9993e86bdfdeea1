package io.quorate.cql;

import io.quorate.coordinator.metadata.ClusterMetadata;
import io.quorate.coordinator.metadata.TableMetadata;
import io.quorate.cql.parser.Statement;
import io.quorate.cql.request.ExecutedStatement;
import io.quorate.cql.system.SystemTables;
import io.quorate.protocol.Md5;
import io.quorate.protocol.ResultMetadata;
import io.quorate.protocol.types.ByteSink;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A parsed and planned statement. Immutable, shared by all connections.
 *
 * @param schemaVersion the latest schema version for which the plan was found valid
 * @param keyspace the default keyspace when it was prepared
 * @param termBytes the estimated size of the terms in the plan
 */
record PreparedStatement(
    UUID schemaVersion,
    Md5 id,
    String query,
    @Nullable String keyspace,
    Plan plan,
    ResultMetadata markers,
    List<Integer> partitionKeyIndexes,
    int termBytes)
    implements ExecutedStatement {

  /** The estimated size of a plan without its text and its terms. */
  private static final int PLAN_BYTES = 2_000;

  private static final int MARKER_BYTES = 200;

  /** The hash of the keyspace and the text, as in Cassandra, so that it is equal on all nodes. */
  static Md5 id(String query, @Nullable String keyspace) {
    ByteSink bytes = new ByteSink(query.length() + 32);
    if (keyspace != null) {
      bytes.writeUtf8(keyspace);
    }
    bytes.writeUtf8(query);
    return Md5.of(bytes.array(), 0, bytes.length());
  }

  @Override
  public Subject subject() {
    return switch (plan) {
      case Plan.Read _, Plan.Write _, Plan.WriteBatch _ -> Subject.ROWS;
      case Plan.ReadVirtual _ -> usesAny(Set.of(SystemTables.AUTH)) ? Subject.ROWS : Subject.OTHER;
      case Plan.Direct direct ->
          switch (direct.statement()) {
            case Statement.SchemaStatement _, Statement.Truncate _ -> Subject.SCHEMA;
            case Statement.RoleChange _ -> Subject.ROLES;
            default -> Subject.OTHER;
          };
    };
  }

  @Override
  public boolean usesAny(Set<String> keyspaces) {
    return usedTables().stream().anyMatch(table -> keyspaces.contains(table.keyspace()));
  }

  @Override
  public String text() {
    return plan instanceof Plan.Direct direct ? direct.text() : query;
  }

  @Override
  public String tables() {
    return usedTables().stream().map(TableMetadata::toString).collect(Collectors.joining(", "));
  }

  private List<TableMetadata> usedTables() {
    return plan instanceof Plan.ReadVirtual read ? List.of(read.select().table()) : plan.tables();
  }

  @Override
  public String way() {
    return PlanText.of(plan);
  }

  /** Returns whether the plan was checked against this version of the schema. */
  boolean isOf(ClusterMetadata metadata) {
    return schemaVersion.equals(metadata.schemaVersion());
  }

  /** Returns this statement for another schema version, or null if its tables have changed. */
  @Nullable PreparedStatement under(ClusterMetadata metadata) {
    for (TableMetadata table : plan.tables()) {
      TableMetadata now = metadata.table(table.id());
      if (!table.equals(now)) {
        return null;
      }
    }
    return new PreparedStatement(
        metadata.schemaVersion(),
        id,
        query,
        keyspace,
        plan,
        markers,
        partitionKeyIndexes,
        termBytes);
  }

  /**
   * Returns whether clients that prepared an earlier version of this statement can still bind
   * values to it.
   *
   * @param told the version whose markers these clients know
   */
  boolean acceptsValuesOf(PreparedStatement told) {
    return markers.id().equals(told.markers.id())
        && partitionKeyIndexes.equals(told.partitionKeyIndexes);
  }

  int weightBytes() {
    int characters = query.length() + (keyspace == null ? 0 : keyspace.length());
    return characters * 2 + PLAN_BYTES + termBytes + MARKER_BYTES * markers.columns().size();
  }
}
