package io.quorate.cql;

import io.quorate.cql.expression.Expression;
import io.quorate.cql.expression.ExpressionBuilder;
import io.quorate.cql.expression.Markers;
import io.quorate.cql.expression.PlanSize;
import io.quorate.cql.parser.CqlText;
import io.quorate.cql.parser.ParsedStatement;
import io.quorate.cql.parser.StatementOutline;
import io.quorate.cql.parser.Term;
import io.quorate.cql.read.SelectPlan;
import io.quorate.cql.read.SelectPlanner;
import io.quorate.cql.request.RequestException;
import io.quorate.cql.request.Schema;
import io.quorate.cql.system.VirtualTable;
import io.quorate.cql.transaction.TransactionPlanner;
import io.quorate.cql.write.ModificationPlan;
import io.quorate.cql.write.ModificationPlanner;
import io.quorate.metadata.schema.ColumnMetadata;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.protocol.ColumnSpec;
import io.quorate.protocol.ResultMetadata;
import io.quorate.protocol.types.CqlType.Scalar;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Parses and plans one statement. */
record Planner(Schema schema, Markers markers, PlanSize size) {
  /** The protocol counts the values of a request in 16 bits. */
  private static final int MAX_MARKERS = 65_535;

  /**
   * Plans one of the statements of a request.
   *
   * @param size counts the plans of all these statements
   */
  static PlannedStatement prepare(String query, Schema schema, PlanSize size) {
    int bytesBefore = size.bytes();
    CqlText.Parsed parsed = CqlText.parse(query, size.parser());
    if (parsed.markerCount() > MAX_MARKERS) {
      throw RequestException.invalid(
          "Too many markers(?). %d markers exceed the allowed maximum of %d"
              .formatted(parsed.markerCount(), MAX_MARKERS));
    }
    Markers markers = new Markers(parsed.markerCount());
    if (parsed.statement() instanceof ParsedStatement.SchemaStatement && parsed.markerCount() > 0) {
      throw RequestException.invalid("A change of the schema cannot have bind markers");
    }
    Planner planner = new Planner(schema, markers, size);
    Plan plan = planner.plan(parsed.statement(), query);
    TimeoutClauses timeouts = new TimeoutClauses(parsed.statement(), planner);
    String keyspace = isQualified(parsed.statement()) ? null : schema.currentKeyspace();
    List<ColumnSpec> specs = markers.specs();
    return new PlannedStatement(
        schema.metadata().schemaVersion(),
        StatementId.of(query, keyspace, specs, schema.metadata()),
        query,
        shown(query, plan),
        keyspace,
        keyspace == null ? parsed.fingerprint() : parsed.fingerprint().in(keyspace),
        plan,
        timeouts,
        PlannedStatement.userTypesOf(plan, schema.metadata()),
        specs.isEmpty() ? ResultMetadata.EMPTY : new ResultMetadata(specs),
        planner.partitionKeyIndexes(plan),
        size.bytes() - bytesBefore,
        null);
  }

  /** Returns whether a statement is about rows, and names the keyspace of each of its tables. */
  private static boolean isQualified(ParsedStatement statement) {
    return switch (statement) {
      case ParsedStatement.Select select -> select.table().keyspace() != null;
      case ParsedStatement.Modification modification -> modification.table().keyspace() != null;
      case ParsedStatement.Batch batch ->
          batch.modifications().stream().allMatch(Planner::isQualified);
      case ParsedStatement.TransactionBlock block ->
          block.statements().stream().allMatch(Planner::isQualified);
      default -> false;
    };
  }

  private List<Integer> partitionKeyIndexes(Plan plan) {
    return switch (plan) {
      case Plan.Read read -> partitionKeyIndexes(read.select().table());
      case Plan.Write write -> partitionKeyIndexes(write.modification().table());
      case Plan.WriteBatch _, Plan.Transact _ ->
          plan.tables().size() == 1 ? partitionKeyIndexes(plan.tables().get(0)) : List.of();
      case Plan.ReadVirtual _, Plan.Explained _, Plan.Direct _ -> List.of();
    };
  }

  private List<Integer> partitionKeyIndexes(TableMetadata table) {
    return markers.partitionKeyIndexes(
        table.partitionKey().stream().map(ColumnMetadata::name).toList());
  }

  private Plan plan(ParsedStatement statement, String query) {
    return switch (statement) {
      case ParsedStatement.Select select -> select(select);
      case ParsedStatement.Explain explain -> {
        if (!(select(explain.select()) instanceof Plan.Read read)) {
          throw RequestException.invalid("A system table has no plan: the node computes its rows");
        }
        yield new Plan.Explained(read.select());
      }
      case ParsedStatement.Modification modification -> new Plan.Write(modification(modification));
      case ParsedStatement.Batch batch -> batch(batch);
      case ParsedStatement.TransactionBlock block ->
          new Plan.Transact(new TransactionPlanner(schema, this::expressions).plan(block));
      case ParsedStatement.Unsupported unsupported ->
          throw RequestException.notPlanned(unsupported.what(), unsupported.instead());
      case ParsedStatement.Truncate _,
          ParsedStatement.Use _,
          ParsedStatement.Describe _,
          ParsedStatement.SchemaStatement _,
          ParsedStatement.RoleChange _,
          ParsedStatement.RoleListing _ ->
          new Plan.Direct(statement, CqlText.withoutSecrets(query));
    };
  }

  /** Returns the text for logs. Padding must not push a statement out of its audit event. */
  private static String shown(String query, Plan plan) {
    if (plan instanceof Plan.Direct direct) {
      return direct.text();
    }
    if (query.length() > StatementOutline.ROOM
        && (plan instanceof Plan.WriteBatch || plan instanceof Plan.Transact)) {
      return StatementOutline.of(query);
    }
    boolean isLong = query.length() > QueryProcessor.SHORT_TEXT_LENGTH;
    return isLong && CqlText.mayBePadded(query) ? CqlText.withoutSecrets(query) : query;
  }

  private ExpressionBuilder expressions(TableMetadata table) {
    return new ExpressionBuilder(markers, size, schema.userTypes(table.keyspace()), table);
  }

  private Plan select(ParsedStatement.Select select) {
    @Nullable VirtualTable virtual = schema.virtualTable(select.table());
    TableMetadata table = virtual != null ? virtual.metadata() : schema.table(select.table());
    SelectPlan plan = SelectPlanner.plan(table, select, expressions(table), virtual != null);
    return virtual != null ? new Plan.ReadVirtual(plan, virtual) : new Plan.Read(plan);
  }

  private ModificationPlan modification(ParsedStatement.Modification modification) {
    TableMetadata table = schema.table(modification.table());
    if (table.isView()) {
      throw RequestException.invalid("Cannot directly modify a materialized view");
    }
    return new ModificationPlanner(table, expressions(table)).plan(modification);
  }

  private Plan batch(ParsedStatement.Batch batch) {
    if (batch.attributes().timeToLive() != null) {
      throw RequestException.invalid("Global TTL on the BATCH statement is not supported.");
    }
    if (batch.attributes().timestamp() != null
        && batch.modifications().stream()
            .anyMatch(each -> each.conditions().kind() != ParsedStatement.Conditions.Kind.NONE)) {
      throw RequestException.invalid("Cannot provide custom timestamp for conditional BATCH");
    }
    if (batch.kind() == ParsedStatement.Batch.Kind.COUNTER
        && batch.attributes().timestamp() != null) {
      throw RequestException.invalid("Cannot provide custom timestamp for counter BATCH");
    }
    if (batch.modifications().isEmpty()
        && batch.attributes().timestamp() instanceof Term.Marker marker) {
      markers.bind(marker, new ColumnSpec("", "", "[timestamp]", Scalar.BIGINT));
    }
    List<ModificationPlan> plans = new ArrayList<>();
    for (ParsedStatement.Modification modification : batch.modifications()) {
      ModificationPlan plan = modification(modification);
      if (batch.attributes().timestamp() != null) {
        if (plan.table().isCounter()) {
          throw RequestException.invalid(
              "Cannot provide custom timestamp for a BATCH containing counters");
        }
        if (plan.timestamp() != null) {
          throw RequestException.invalid(
              "Timestamp must be set either on BATCH or individual statements");
        }
        plan = plan.withTimestamp(timestamp(batch, plan.table()));
      }
      plans.add(plan);
    }
    checkCounters(
        plans,
        batch.kind() == ParsedStatement.Batch.Kind.COUNTER,
        batch.kind() == ParsedStatement.Batch.Kind.LOGGED);
    return new Plan.WriteBatch(
        List.copyOf(plans), batch.kind() == ParsedStatement.Batch.Kind.LOGGED);
  }

  /** Checks that a batch changes either counters or other columns, and has the kind for it. */
  static void checkCounters(List<ModificationPlan> plans, boolean isCounter, boolean isLogged) {
    boolean hasCounters = plans.stream().anyMatch(plan -> plan.table().isCounter());
    boolean hasOthers = plans.stream().anyMatch(plan -> !plan.table().isCounter());
    if (isCounter && hasOthers) {
      throw RequestException.invalid("Cannot include non-counter statement in a counter batch");
    }
    if (hasCounters && hasOthers) {
      throw RequestException.invalid(
          "Counter and non-counter mutations cannot exist in the same batch");
    }
    if (hasCounters && isLogged) {
      throw RequestException.invalid("Cannot include a counter statement in a logged batch");
    }
  }

  private Expression timestamp(ParsedStatement.Batch batch, TableMetadata table) {
    return expressions(table)
        .build(
            Objects.requireNonNull(batch.attributes().timestamp()),
            Schema.spec(table, "[timestamp]", Scalar.BIGINT));
  }
}
