package io.quorate.cql;

import io.quorate.coordinator.request.Coordinator.TableMutation;
import io.quorate.coordinator.request.RequestFailure;
import io.quorate.coordinator.request.SerialStatement;
import io.quorate.cql.expression.WantedCells;
import io.quorate.cql.parser.ParsedStatement.Conditions.Kind;
import io.quorate.cql.request.ChangeSize;
import io.quorate.cql.request.ElementIds;
import io.quorate.cql.request.ExecutionContext;
import io.quorate.cql.request.RequestException;
import io.quorate.cql.request.Work;
import io.quorate.cql.where.ClusteringSlices;
import io.quorate.cql.write.BatchMerge;
import io.quorate.cql.write.Conditions;
import io.quorate.cql.write.ModificationPlan;
import io.quorate.cql.write.StoredLists;
import io.quorate.metadata.TableMetadata;
import io.quorate.protocol.BoundValues;
import io.quorate.protocol.Envelope;
import io.quorate.protocol.ErrorDetails;
import io.quorate.protocol.Md5;
import io.quorate.protocol.Opcode;
import io.quorate.protocol.ProtocolVersion;
import io.quorate.protocol.QueryParameters;
import io.quorate.protocol.Request;
import io.quorate.protocol.RequestCodec;
import io.quorate.protocol.types.ByteSink;
import io.quorate.protocol.types.InvalidValueException;
import io.quorate.protocol.types.RowKey;
import io.quorate.sstable.row.CellSelection;
import io.quorate.sstable.row.FragmentMerger;
import io.quorate.sstable.row.FragmentReader;
import io.quorate.sstable.row.FragmentWriter;
import io.quorate.sstable.row.ReadLimits;
import io.quorate.sstable.row.Slice;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A conditional statement, or a batch with conditions, with its values. The node that proposes the
 * updates of the partition evaluates it. It may get it from another node:
 *
 * <pre>
 *   encoded := name | count u16 | (name | id)* | body of a BATCH request, protocol version 5
 *   name    := length u16 | bytes
 * </pre>
 *
 * <p>The first name is the partition key. The others are the keyspaces in which the statements were
 * planned, one for each of them; empty if there was none. The {@link StatementId} of each statement
 * shows whether the receiver expects values of the same types.
 *
 * <p>The partition key is sent too, because the statement may contain functions such as {@code
 * uuid()}, which have another value at each evaluation.
 */
final class ConditionalStatement implements SerialStatement {
  private final List<PlannedStatement> statements;
  private final List<BoundValues> values;
  private final ExecutionContext context;
  private final byte[] key;

  /** The modifications of all statements. */
  private final List<Part> parts = new ArrayList<>();

  private final TableMetadata table;

  /** The cells that are read of large rows; null until they are needed. */
  private @Nullable CellSelection cells;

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
      List<PlannedStatement> statements,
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

  /** Refuses different kinds of conditions on one row. The static columns count as a row. */
  private void checkKinds() {
    Map<byte[], Kind> kinds = new TreeMap<>(Arrays::compareUnsigned);
    for (Part part : parts) {
      Conditions conditions = part.plan().conditions();
      byte[] row = part.plan().conditionalRow(part.rows());
      if (conditions.areOnRow() && row != null) {
        checkKind(conditions.kind(), kinds.putIfAbsent(row, conditions.kind()));
      }
      if (conditions.areOnStaticRow()) {
        checkKind(conditions.kind(), kinds.putIfAbsent(RowKey.staticRow(), conditions.kind()));
      }
    }
  }

  private static void checkKind(Kind kind, @Nullable Kind earlier) {
    if (earlier != null && earlier != kind) {
      throw RequestException.invalid(
          kind != Kind.COLUMNS && earlier != Kind.COLUMNS
              ? "Cannot mix IF EXISTS and IF NOT EXISTS conditions for the same row"
              : "Cannot mix IF conditions and IF %sEXISTS for the same row"
                  .formatted(kind == Kind.EXISTS ? "" : "NOT "));
    }
  }

  static List<ModificationPlan> modifications(PlannedStatement statement) {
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
      List<PlannedStatement> statements, List<BoundValues> values, ExecutionContext context) {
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
  public long longestLifetimeSeconds() {
    long longest = 0;
    for (Part part : parts) {
      longest = Math.max(longest, part.plan().lifetimeSeconds(context.withValues(part.values())));
    }
    return longest;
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
      statements.get(i).id().write(out);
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
  record Received(byte[] key, List<String> keyspaces, List<Md5> ids, Request.Batch batch) {
    static Received decode(byte[] encoded) {
      ByteBuffer in = ByteBuffer.wrap(encoded);
      byte[] key = readName(in);
      int count = Short.toUnsignedInt(in.getShort());
      List<String> keyspaces = new ArrayList<>();
      List<Md5> ids = new ArrayList<>();
      for (int i = 0; i < count; i++) {
        keyspaces.add(new String(readName(in), StandardCharsets.UTF_8));
        ids.add(new Md5(in.getLong(), in.getLong()));
      }
      byte[] body = Arrays.copyOfRange(encoded, in.position(), encoded.length);
      Envelope envelope = new Envelope(ProtocolVersion.V5, 0, 0, Opcode.BATCH, body);
      Request.Batch batch = (Request.Batch) RequestCodec.decode(envelope);
      if (batch.statements().size() != count) {
        throw new IllegalArgumentException(
            count + " keyspaces for " + batch.statements().size() + " statements");
      }
      return new Received(key, keyspaces, ids, batch);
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
    if (cells == null) {
      cells = cells();
    }
    return rowsOf(parts, nowSeconds).withCells(cells);
  }

  /** Returns the cells of the conditions, and the cells whose timestamps the change must exceed. */
  private CellSelection cells() {
    WantedCells wanted = new WantedCells();
    ElementIds ids = ElementIds.of(1);
    ChangeSize size = new ChangeSize();
    Work work = new Work(context.clock());
    try {
      for (Part part : parts) {
        ExecutionContext at =
            context.withValues(part.values()).at(1, context.nowSeconds(), ids, size, work);
        part.plan().conditions().addCellsTo(wanted, at);
        part.plan().addCellsTo(wanted, key, at);
      }
    } catch (RequestException | InvalidValueException e) {
      return CellSelection.ALL; // the evaluation reports this, unless a condition fails before
    }
    return wanted.selection();
  }

  private static ReadLimits rowsOf(List<Part> parts, long nowSeconds) {
    List<Slice> slices = new ArrayList<>();
    parts.forEach(part -> slices.addAll(part.rows()));
    return new ReadLimits(
        ClusteringSlices.normalized(slices), true, false, Integer.MAX_VALUE, nowSeconds);
  }

  @Override
  public Evaluation evaluate(byte[] fragment, long timestampMicros, long nowSeconds) {
    ElementIds ids = ElementIds.of(timestampMicros);
    ChangeSize size = new ChangeSize();
    Work work = new Work(context.clock());
    try {
      for (Part part : parts) {
        ExecutionContext at =
            context.withValues(part.values()).at(timestampMicros, nowSeconds, ids, size, work);
        ModificationPlan plan = part.plan();
        if (plan.isConditional()) {
          if (!plan.conditions().hold(key, fragment, plan.conditionalRow(part.rows()), at)) {
            return new NotApplied();
          }
        }
      }
      return new Applied(change(fragment, timestampMicros, nowSeconds, ids, size, work));
    } catch (RequestException | InvalidValueException e) {
      return new Refused(failure(e));
    }
  }

  private RequestFailure failure(RuntimeException e) {
    String message = String.valueOf(e.getMessage());
    return e instanceof RequestException refusal
            && refusal.response().details() instanceof ErrorDetails.FunctionFailure function
        ? RequestFailure.ofFunction(message, function)
        : RequestFailure.invalid(message);
  }

  private byte[] change(
      byte[] fragment,
      long timestampMicros,
      long nowSeconds,
      ElementIds ids,
      ChangeSize size,
      Work work) {
    if (parts.size() > 1 && parts.stream().anyMatch(part -> part.plan().changesListElements())) {
      ids.appendNewLists();
    }
    StoredLists stored = null;
    if (parts.stream().anyMatch(part -> part.plan().readsLists())) {
      stored = new StoredLists(table, nowSeconds);
      stored.add(key, fragment);
    } else if (FragmentReader.hasPartialRows(fragment)
        && parts.stream().anyMatch(part -> part.plan().changesListElements())) {
      new StoredLists(table, nowSeconds).add(key, fragment); // refuses a list that was not read
    }
    List<TableMutation> changes = new ArrayList<>();
    FragmentWriter writer = new FragmentWriter();
    for (Part part : parts) {
      // As in Cassandra, the deletion of a partition or range spares the other changes of the
      // batch. It still covers all stored rows, whose timestamps are less than that of the batch.
      boolean isEarlier = parts.size() > 1 && part.plan().deletesRange();
      long micros = isEarlier ? timestampMicros - 1 : timestampMicros;
      ExecutionContext at =
          context.withValues(part.values()).at(micros, nowSeconds, ids, size, work);
      byte[] change = part.plan().change(key, stored, at, writer);
      if (change.length > 0) {
        changes.add(new TableMutation(table, change));
      }
    }
    return changes.isEmpty() ? new byte[0] : BatchMerge.byPartition(changes).get(0).mutation();
  }

  /**
   * Returns the result for the client.
   *
   * @param isBatch whether the client sent a batch
   */
  ConditionalResult result(Outcome outcome, boolean isBatch) {
    List<Part> onRows = parts.stream().filter(part -> part.plan().conditions().areOnRow()).toList();
    // A batch may have read other rows, which it only writes.
    ReadLimits rows = rowsOf(onRows, 0); // the proposer has removed expired values
    List<ModificationPlan> plans = parts.stream().map(Part::plan).toList();
    return new ConditionalResult(
        plans,
        isBatch,
        key,
        context,
        outcome.applied()
            ? null
            : new FragmentMerger().begin().add(outcome.rows().fragment()).merge(rows).fragment());
  }
}
