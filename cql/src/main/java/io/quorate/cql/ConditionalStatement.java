package io.quorate.cql;

import io.quorate.coordinator.Coordinator.TableMutation;
import io.quorate.coordinator.RequestFailure;
import io.quorate.coordinator.SerialStatement;
import io.quorate.coordinator.metadata.ColumnMetadata;
import io.quorate.coordinator.metadata.Feature;
import io.quorate.coordinator.metadata.TableMetadata;
import io.quorate.cql.expression.ColumnSlots;
import io.quorate.cql.expression.ColumnValue;
import io.quorate.cql.expression.Masks;
import io.quorate.cql.expression.ResultRows;
import io.quorate.cql.expression.RowBuffer;
import io.quorate.cql.expression.RowSource;
import io.quorate.cql.parser.Statement.Conditions.Kind;
import io.quorate.cql.request.ChangeSize;
import io.quorate.cql.request.ElementIds;
import io.quorate.cql.request.ExecutionContext;
import io.quorate.cql.request.RequestException;
import io.quorate.cql.where.ClusteringSlices;
import io.quorate.cql.write.BatchMerge;
import io.quorate.cql.write.ModificationPlan;
import io.quorate.cql.write.StoredLists;
import io.quorate.protocol.BoundValues;
import io.quorate.protocol.ColumnSpec;
import io.quorate.protocol.Envelope;
import io.quorate.protocol.ErrorDetails;
import io.quorate.protocol.Opcode;
import io.quorate.protocol.ProtocolVersion;
import io.quorate.protocol.QueryParameters;
import io.quorate.protocol.Request;
import io.quorate.protocol.RequestCodec;
import io.quorate.protocol.Response;
import io.quorate.protocol.ResultMetadata;
import io.quorate.protocol.types.ByteSink;
import io.quorate.protocol.types.CqlType.Scalar;
import io.quorate.protocol.types.InvalidValueException;
import io.quorate.protocol.types.RowKey;
import io.quorate.sstable.row.FragmentMerger;
import io.quorate.sstable.row.FragmentWriter;
import io.quorate.sstable.row.ReadLimits;
import io.quorate.sstable.row.Slice;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * A conditional statement, or a batch with conditions, with its values. The node that proposes the
 * updates of the partition evaluates it. It may get it from another node:
 *
 * <pre>
 *   encoded := name | count u16 | name* | body of a BATCH request of the native protocol, version 5
 *   name    := length u16 | bytes
 * </pre>
 *
 * <p>The first name is the partition key. The others are the keyspaces in which the statements were
 * planned, one for each of them; empty if there was none.
 *
 * <p>The partition key is sent too, because the statement may contain functions such as {@code
 * uuid()}, which have another value at each evaluation.
 */
final class ConditionalStatement implements SerialStatement {
  private final List<PreparedStatement> statements;
  private final List<BoundValues> values;
  private final ExecutionContext context;
  private final byte[] key;

  /** The modifications of all statements. */
  private final List<Part> parts = new ArrayList<>();

  private final TableMetadata table;

  /**
   * One modification.
   *
   * @param rows the rows that it writes, or whose conditions it checks
   */
  private record Part(ModificationPlan plan, BoundValues values, List<Slice> rows) {}

  /**
   * @param values the values of each statement
   * @param key partition key
   * @throws RequestException if the statements cannot be decided together
   */
  ConditionalStatement(
      List<PreparedStatement> statements,
      List<BoundValues> values,
      ExecutionContext context,
      byte[] key) {
    this.statements = statements;
    this.values = values;
    this.context = context;
    this.key = key;
    for (int i = 0; i < statements.size(); i++) {
      ExecutionContext its = context.withValues(values.get(i));
      for (ModificationPlan modification : modifications(statements.get(i))) {
        // Invalid keys are refused here, before the statement waits for other ones.
        ModificationPlan plan = modification.withEvaluatedRows(its);
        List<Slice> rows = plan.rows(its);
        parts.add(new Part(plan, values.get(i), rows));
      }
    }
    if (parts.isEmpty()) {
      throw RequestException.invalid("A conditional update needs a statement");
    }
    ClusteringSlices.checkCount(parts.stream().mapToInt(part -> part.rows().size()).sum());
    this.table = parts.get(0).plan().table();
    checkKinds();
  }

  /** Refuses different kinds of conditions on one row. */
  private void checkKinds() {
    Map<byte[], Kind> kinds = new TreeMap<>(Arrays::compareUnsigned);
    for (Part part : parts) {
      Kind kind = part.plan().conditions().kind();
      if (kind != Kind.NONE) {
        byte[] row = part.plan().conditionalRow(part.rows());
        Kind other = kinds.putIfAbsent(row == null ? RowKey.staticRow() : row, kind);
        if (other != null && other != kind) {
          throw RequestException.invalid(
              kind != Kind.COLUMNS && other != Kind.COLUMNS
                  ? "Cannot mix IF EXISTS and IF NOT EXISTS conditions for the same row"
                  : "Cannot mix IF conditions and IF %sEXISTS for the same row"
                      .formatted(kind == Kind.EXISTS ? "" : "NOT "));
        }
      }
    }
  }

  static List<ModificationPlan> modifications(PreparedStatement statement) {
    return switch (statement.plan()) {
      case Plan.Write write -> List.of(write.modification());
      case Plan.WriteBatch batch -> batch.modifications();
      default ->
          throw RequestException.invalid(
              "Invalid statement in batch: only UPDATE, INSERT and DELETE statements are allowed.");
    };
  }

  /**
   * Returns the partition key of some statements.
   *
   * @throws RequestException if they are for different tables or partitions
   */
  static byte[] keyOf(
      List<PreparedStatement> statements, List<BoundValues> values, ExecutionContext context) {
    byte[] key = null;
    TableMetadata table = null;
    for (int i = 0; i < statements.size(); i++) {
      for (ModificationPlan plan : modifications(statements.get(i))) {
        if (table != null && !table.id().equals(plan.table().id())) {
          throw RequestException.invalid("Batch with conditions cannot span multiple tables");
        }
        table = plan.table();
        byte[] its = plan.singleKey(context.withValues(values.get(i)));
        if (key != null && !Arrays.equals(key, its)) {
          throw RequestException.invalid("Batch with conditions cannot span multiple partitions");
        }
        key = its;
      }
    }
    if (key == null) {
      throw new IllegalStateException("a conditional statement has a part");
    }
    return key;
  }

  @Override
  public TableMetadata table() {
    return table;
  }

  @Override
  public byte[] key() {
    return key;
  }

  @Override
  public byte[] encoded() {
    ByteSink out = new ByteSink(256);
    writeName(out, key);
    out.writeShort(statements.size());
    List<Request.Batch.Statement> texts = new ArrayList<>();
    for (int i = 0; i < statements.size(); i++) {
      String keyspace = statements.get(i).keyspace();
      writeName(out, (keyspace == null ? "" : keyspace).getBytes(StandardCharsets.UTF_8));
      texts.add(new Request.Batch.Text(statements.get(i).query(), values.get(i)));
    }
    QueryParameters given = context.parameters();
    RequestCodec.encode(
        new Request.Batch(
            Request.Batch.Kind.UNLOGGED,
            texts,
            new QueryParameters(
                given.consistency(),
                BoundValues.NONE,
                true,
                0,
                null,
                given.serialConsistency(),
                QueryParameters.NO_TIMESTAMP,
                null,
                given.nowSeconds(),
                null)),
        ProtocolVersion.V5,
        out);
    return out.toByteArray();
  }

  private static void writeName(ByteSink out, byte[] name) {
    out.writeShort(name.length);
    out.write(name);
  }

  /**
   * A statement as another node has sent it.
   *
   * @param keyspaces in which each statement of the batch was planned; empty if in none
   */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  record Received(byte[] key, List<String> keyspaces, Request.Batch batch) {
    static Received decode(byte[] encoded) {
      ByteBuffer in = ByteBuffer.wrap(encoded);
      byte[] key = readName(in);
      int count = Short.toUnsignedInt(in.getShort());
      List<String> keyspaces = new ArrayList<>();
      for (int i = 0; i < count; i++) {
        keyspaces.add(new String(readName(in), StandardCharsets.UTF_8));
      }
      byte[] body = Arrays.copyOfRange(encoded, in.position(), encoded.length);
      Envelope envelope = new Envelope(ProtocolVersion.V5, 0, 0, Opcode.BATCH, body);
      Request.Batch batch = (Request.Batch) RequestCodec.decode(envelope);
      if (batch.statements().size() != count) {
        throw new IllegalArgumentException(
            count + " keyspaces for " + batch.statements().size() + " statements");
      }
      return new Received(key, keyspaces, batch);
    }

    private static byte[] readName(ByteBuffer in) {
      int length = Short.toUnsignedInt(in.getShort());
      if (length > in.remaining()) {
        throw new IllegalArgumentException("a name of " + length + " bytes is truncated");
      }
      byte[] name = new byte[length];
      in.get(name);
      return name;
    }
  }

  @Override
  public ReadLimits rows(long nowSeconds) {
    return rowsOf(parts, true, nowSeconds);
  }

  private static ReadLimits rowsOf(List<Part> parts, boolean includeStatic, long nowSeconds) {
    List<Slice> slices = new ArrayList<>();
    parts.forEach(part -> slices.addAll(part.rows()));
    return new ReadLimits(
        ClusteringSlices.normalized(slices), includeStatic, false, Integer.MAX_VALUE, nowSeconds);
  }

  @Override
  public Evaluation evaluate(byte[] fragment, long timestampMicros, long nowSeconds) {
    ElementIds ids = ElementIds.of(timestampMicros);
    ChangeSize size = new ChangeSize();
    try {
      for (Part part : parts) {
        ExecutionContext at =
            context.withValues(part.values()).at(timestampMicros, nowSeconds, ids, size);
        ModificationPlan plan = part.plan();
        if (plan.isConditional()) {
          if (!plan.conditions().hold(key, fragment, plan.conditionalRow(part.rows()), at)) {
            return new NotApplied();
          }
        }
      }
      return new Applied(change(fragment, timestampMicros, nowSeconds, ids, size));
    } catch (RequestException | InvalidValueException e) {
      return new Refused(failure(e));
    }
  }

  private RequestFailure failure(RuntimeException e) {
    String message = String.valueOf(e.getMessage());
    return e instanceof RequestException refusal
            && refusal.response().details() instanceof ErrorDetails.FunctionFailure function
            && context.coordinator().metadata().isKnownToAll(Feature.FUNCTION_FAILURES)
        ? RequestFailure.ofFunction(message, function)
        : RequestFailure.invalid(message);
  }

  private byte[] change(
      byte[] fragment, long timestampMicros, long nowSeconds, ElementIds ids, ChangeSize size) {
    StoredLists stored = null;
    if (parts.stream().anyMatch(part -> part.plan().readsLists())) {
      stored = new StoredLists(table, nowSeconds);
      stored.add(fragment);
    }
    List<TableMutation> changes = new ArrayList<>();
    FragmentWriter writer = new FragmentWriter();
    for (Part part : parts) {
      ExecutionContext at =
          context.withValues(part.values()).at(timestampMicros, nowSeconds, ids, size);
      byte[] change = part.plan().change(key, stored, at, writer);
      if (change.length > 0) {
        changes.add(new TableMutation(table, change));
      }
    }
    return changes.isEmpty() ? new byte[0] : BatchMerge.byPartition(changes).get(0).mutation();
  }

  // ---- the answer to the client

  /**
   * Returns the result: whether the statement was applied, and if not, the rows that were found.
   *
   * @param isBatch whether the client sent a batch, whose result also has the keys of the rows
   */
  Response result(Outcome outcome, boolean isBatch) {
    List<ColumnSpec> specs = new ArrayList<>();
    specs.add(new ColumnSpec(table.keyspace(), table.name(), "[applied]", Scalar.BOOLEAN));
    byte[] applied = {(byte) (outcome.applied() ? 1 : 0)};
    ResultRows rows = new ResultRows();
    if (!outcome.applied()) {
      List<ColumnMetadata> shown = shown(isBatch);
      RowBuffer buffer = new RowBuffer(shown.size(), context);
      RowSource source = new RowSource(ColumnSlots.of(table, shown), buffer);
      source.begin(context.coordinator().token(key), key, conditionalRows(outcome, shown), false);
      List<ColumnValue> columns = new ArrayList<>();
      columns.add(new ColumnValue.Fixed(Scalar.BOOLEAN, applied));
      for (int slot = 0; slot < shown.size(); slot++) {
        ColumnMetadata column = shown.get(slot);
        columns.add(Masks.visible(table, column, new ColumnValue.Plain(column.type(), slot)));
      }
      while (source.next()) {
        rows.add(columns, buffer);
      }
      if (rows.count() == 0 && source.hasStatic()) {
        rows.add(columns, buffer);
      }
      if (rows.count() > 0) {
        shown.forEach(column ->
            specs.add(
                new ColumnSpec(table.keyspace(), table.name(), column.name(), column.type())));
      }
    }
    if (rows.count() == 0) {
      rows.add(List.of(applied));
    }
    return rows.toResponse(new ResultMetadata(specs), true, false, null);
  }

  /**
   * Returns the rows with conditions. A batch may have read others, which it only writes. As in
   * Cassandra, a failed {@code IF EXISTS} shows static columns only if the statement writes some.
   */
  private byte[] conditionalRows(Outcome outcome, List<ColumnMetadata> shown) {
    List<Part> conditional = parts.stream().filter(part -> part.plan().isConditional()).toList();
    boolean showsStatic =
        conditional.stream().allMatch(part -> part.plan().conditions().kind() == Kind.COLUMNS)
            ? shown.stream().anyMatch(column -> column.kind() == ColumnMetadata.Kind.STATIC)
            : parts.stream().anyMatch(part -> !part.plan().staticOperations().isEmpty());
    // The proposer has removed expired values already.
    return new FragmentMerger()
        .begin()
        .add(outcome.rows().fragment())
        .merge(rowsOf(conditional, showsStatic, 0))
        .fragment();
  }

  /** Returns the columns with conditions, or all columns if a row has to exist or must not. */
  private List<ColumnMetadata> shown(boolean isBatch) {
    Set<ColumnMetadata> shown = new LinkedHashSet<>();
    for (Part part : parts) {
      if (part.plan().isConditional()) {
        List<ColumnMetadata> columns = part.plan().conditions().shown();
        if (columns.isEmpty()) {
          return table.columns();
        }
        if (isBatch) {
          shown.addAll(table.partitionKey());
          shown.addAll(table.clustering());
        }
        shown.addAll(columns);
      }
    }
    return List.copyOf(shown);
  }
}
