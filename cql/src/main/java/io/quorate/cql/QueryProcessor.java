package io.quorate.cql;

import io.quorate.coordinator.Coordinator;
import io.quorate.coordinator.Coordinator.TableMutation;
import io.quorate.coordinator.RequestFailure;
import io.quorate.coordinator.SerialStatement;
import io.quorate.coordinator.metadata.TableMetadata;
import io.quorate.coordinator.roles.Access;
import io.quorate.coordinator.roles.Permission;
import io.quorate.coordinator.tracing.Trace;
import io.quorate.cql.functions.TimeUuids;
import io.quorate.cql.parser.Statement;
import io.quorate.cql.parser.SyntaxException;
import io.quorate.cql.system.SystemTables;
import io.quorate.environment.Answer;
import io.quorate.environment.Clock;
import io.quorate.environment.Done;
import io.quorate.environment.MemoryBudget;
import io.quorate.environment.Randomness;
import io.quorate.environment.Shard;
import io.quorate.environment.Shards;
import io.quorate.protocol.BoundValues;
import io.quorate.protocol.CausalContext;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.ErrorCode;
import io.quorate.protocol.Md5;
import io.quorate.protocol.QueryParameters;
import io.quorate.protocol.Request;
import io.quorate.protocol.Response;
import io.quorate.protocol.types.InvalidTypeException;
import io.quorate.protocol.types.InvalidValueException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Executes CQL requests. Each node has one query processor. It converts requests of the native
 * protocol to reads and writes of the coordinator, and the results to responses.
 *
 * <p>Safe for concurrent use by all shards, which share the coordinator and the cache of prepared
 * statements with its immutable entries. A request is answered on the shard that received it,
 * possibly before the call returns.
 */
public final class QueryProcessor {
  /** Longer statements are planned on another thread, because they would block a shard too long. */
  static final int SHORT_TEXT_LENGTH = 4 << 10;

  /** Smaller results are not counted, because counting costs two atomic operations. */
  private static final int LARGE_ANSWER_BYTES = 8 << 10;

  private static final int SCANS_PER_SHARD = 4;
  private static final int SEARCHES_PER_SHARD = 16;

  private static final int MAX_BATCH_STATEMENTS = 65_535;

  private final Coordinator coordinator;
  private final SystemTables system;
  private final Shards shards;
  private final Executor largeRequests;
  private final int maxStatementLength;
  private final Timeouts timeouts;
  private final ExecutionContext.NodeServices services;
  private final SchemaChanges schemaChanges;
  private final RoleChanges roleChanges;
  private final PreparedStatements prepared;
  private final ConditionalUpdates conditionalUpdates;

  /** For statements of other nodes, whose answers are small. */
  private final MemoryBudget.Account forwarded = new MemoryBudget(1 << 20).open();

  /** One queue per shard, by index. */
  private final List<ScanQueue> scans;

  /** The same for scans through indexes. Most are short, and must not wait for the long ones. */
  private final List<ScanQueue> searches;

  /**
   * Creates the query processor of a node.
   *
   * @param largeRequests a thread for work that would block a shard for too long
   * @param maxStatementLength the largest total length of the statements in a request, in
   *     characters
   */
  public QueryProcessor(
      Coordinator coordinator,
      SystemTables system,
      Shards shards,
      Executor largeRequests,
      Passwords passwords,
      Clock clock,
      Randomness random,
      int maxStatementLength,
      Timeouts timeouts,
      Guardrails guardrails) {
    this.coordinator = coordinator;
    this.system = system;
    this.shards = shards;
    this.largeRequests = largeRequests;
    this.maxStatementLength = maxStatementLength;
    this.timeouts = timeouts;
    this.scans = shards.all().stream().map(shard -> new ScanQueue(SCANS_PER_SHARD)).toList();
    this.searches = shards.all().stream().map(shard -> new ScanQueue(SEARCHES_PER_SHARD)).toList();
    this.services =
        new ExecutionContext.NodeServices(
            coordinator, clock, random, new TimeUuids(clock, random), guardrails);
    this.schemaChanges = new SchemaChanges(coordinator, system, random);
    this.roleChanges = new RoleChanges(coordinator, passwords, clock, random);
    this.prepared = new PreparedStatements(coordinator, system);
    this.conditionalUpdates = new ConditionalUpdates(services);
  }

  /**
   * Answers a request with statements. Other requests are refused.
   *
   * @param answer takes the first answer; a request that meets a bug may give a second one
   */
  public void process(Request request, ClientState client, ResponseReceiver answer) {
    Response refusal = client.admit(coordinator.metadata().roles(), services.clock());
    if (refusal != null) {
      answer.accept(refusal);
      return;
    }
    switch (request) {
      case Request.Query query -> query(query, client, answer);
      case Request.Prepare prepare -> prepare(prepare, client, answer);
      case Request.Execute execute -> execute(execute, client, answer);
      case Request.Batch batch -> batch(batch, client, answer);
      case Request.Startup startup -> notAStatement(request, answer);
      case Request.Options options -> notAStatement(request, answer);
      case Request.Register register -> notAStatement(request, answer);
      case Request.AuthResponse response -> notAStatement(request, answer);
    }
  }

  private static void notAStatement(Request request, Consumer<Response> answer) {
    answer.accept(
        new Response.Failure(ErrorCode.PROTOCOL_ERROR, "Unexpected message " + request.opcode()));
  }

  /** Answers a QUERY request exactly once. */
  public void query(Request.Query request, ClientState client, ResponseReceiver answer) {
    String keyspace = keyspace(request.parameters().keyspace(), client);
    plan(
        request.query().length(),
        answer,
        () -> Planner.prepare(request.query(), schema(keyspace)),
        statement -> run(statement, request.parameters(), null, client, answer));
  }

  /** Answers a PREPARE request exactly once. */
  public void prepare(Request.Prepare request, ClientState client, Consumer<Response> answer) {
    String keyspace = keyspace(request.keyspace(), client);
    plan(
        request.query().length(),
        answer,
        () -> prepared.prepare(request.query(), keyspace),
        statement ->
            answer.accept(
                new Response.Prepared(
                    statement.id(),
                    statement.markers(),
                    statement.partitionKeyIndexes(),
                    statement.plan().result(),
                    isConditional(statement))));
  }

  /** Answers an EXECUTE request exactly once. */
  public void execute(Request.Execute request, ClientState client, ResponseReceiver answer) {
    guarded(
        answer,
        () ->
            run(
                prepared.known(request.statementId(), client.countExecution()),
                request.parameters(),
                request.resultMetadataId(),
                client,
                answer));
  }

  /** Answers a BATCH request exactly once. */
  public void batch(Request.Batch request, ClientState client, ResponseReceiver answer) {
    long length = 0;
    for (Request.Batch.Statement part : request.statements()) {
      length += part instanceof Request.Batch.Text text ? text.query().length() : 0;
    }
    String keyspace = keyspace(request.parameters().keyspace(), client);
    plan(
        length,
        answer,
        () -> statements(request, keyspace),
        statements -> batch(request, statements, client, answer));
  }

  private List<PreparedStatement> statements(Request.Batch request, @Nullable String keyspace) {
    checkBatchSize(request.statements().size());
    List<PreparedStatement> statements = new ArrayList<>(request.statements().size());
    for (Request.Batch.Statement part : request.statements()) {
      statements.add(
          switch (part) {
            case Request.Batch.Prepared byId -> prepared.known(byId.statementId());
            case Request.Batch.Text text -> Planner.prepare(text.query(), schema(keyspace));
          });
    }
    return statements;
  }

  private void batch(
      Request.Batch request,
      List<PreparedStatement> statements,
      ClientState client,
      ResponseReceiver answer) {
    answer.executes(statements.size() == 1 ? statements.getFirst() : new BatchText(statements));
    ExecutionContext context = context(request.parameters(), client, answer);
    List<ModificationPlan> modifications = new ArrayList<>(statements.size());
    for (PreparedStatement statement : statements) {
      if (!(statement.plan() instanceof Plan.Write write)) {
        throw RequestException.invalid(
            "Invalid statement in batch: only UPDATE, INSERT and DELETE statements are allowed.");
      }
      Authorization.check(write, context.access());
      modifications.add(write.modification());
    }
    Planner.checkCounters(
        modifications,
        request.kind() == Request.Batch.Kind.COUNTER,
        request.kind() == Request.Batch.Kind.LOGGED);
    if (modifications.stream().anyMatch(ModificationPlan::isConditional)) {
      List<BoundValues> values = new ArrayList<>();
      for (int i = 0; i < statements.size(); i++) {
        values.add(checked(statements.get(i), request.statements().get(i).values()));
      }
      decide(statements, values, true, context, answer);
      return;
    }
    List<ReadBeforeWrite.Part> parts = new ArrayList<>(statements.size());
    for (int i = 0; i < statements.size(); i++) {
      BoundValues values = checked(statements.get(i), request.statements().get(i).values());
      parts.add(new ReadBeforeWrite.Part(modifications.get(i), context.withValues(values)));
    }
    writeBatch(parts, request.kind() == Request.Batch.Kind.LOGGED, context, client, answer);
  }

  private void writeBatch(
      List<ReadBeforeWrite.Part> parts,
      boolean logged,
      ExecutionContext context,
      ClientState client,
      ResponseReceiver answer) {
    Consumer<List<TableMutation>> write =
        mutations -> {
          services.guardrails().checkBatch(mutations, logged, context);
          write(mutations, logged, context, answer);
        };
    if (parts.stream().anyMatch(part -> part.plan().readsLists())) {
      ReadBeforeWrite.start(parts, deadlineNanos(answer, timeouts.writeMillis()), answer, write);
      return;
    }
    List<TableMutation> mutations = new ArrayList<>();
    for (ReadBeforeWrite.Part part : parts) {
      mutations.addAll(part.plan().mutations(part.context(), client.writer()));
    }
    write.accept(mutations);
  }

  /**
   * Plans statements and passes the result to {@code then} on this shard. Long statements are
   * planned on a separate thread, so that no other request has to wait.
   *
   * @param length the length of the statements in characters
   */
  private <T> void plan(
      long length, Consumer<Response> answer, Supplier<T> planning, Consumer<T> then) {
    if (length <= SHORT_TEXT_LENGTH) {
      guarded(answer, () -> then.accept(planning.get()));
    } else if (length > maxStatementLength) {
      answer.accept(
          new Response.Failure(
              ErrorCode.INVALID,
              "The text of this request has "
                  + length
                  + " characters; at most "
                  + maxStatementLength
                  + " are allowed (max_statement_length). Bind large values to markers"));
    } else {
      Shard shard = shards.currentOrFirst();
      Consumer<Response> back = response -> shard.execute(() -> answer.accept(response));
      largeRequests.execute(() ->
          guarded(
              back,
              () -> {
                T planned = orAnswerBug(back, planning);
                shard.execute(() -> answering(answer, () -> then.accept(planned)));
              }));
    }
  }

  /**
   * Runs a step of a request that its connection does not wait for. Answers the client when a bug
   * ends the step, and then rethrows the exception.
   */
  private static <T> T orAnswerBug(Consumer<Response> answer, Supplier<T> step) {
    try {
      return step.get();
    } catch (RequestException
        | SyntaxException
        | InvalidValueException
        | InvalidTypeException refusal) {
      throw refusal;
    } catch (RuntimeException bug) {
      answer.accept(
          new Response.Failure(ErrorCode.SERVER_ERROR, "Internal error; see the log of the node"));
      throw bug;
    }
  }

  /** Runs a later step of a request, and answers the client if it ends with a refusal or a bug. */
  static void answering(Consumer<Response> answer, Runnable step) {
    guarded(
        answer,
        () ->
            orAnswerBug(
                answer,
                () -> {
                  step.run();
                  return step;
                }));
  }

  private static void checkBatchSize(int statements) {
    if (statements > MAX_BATCH_STATEMENTS) {
      throw RequestException.invalid(
          "Batch statement cannot contain more than " + MAX_BATCH_STATEMENTS + " statements.");
    }
  }

  /** Runs some work and converts refusals to responses. This happens nowhere else. */
  static void guarded(Consumer<Response> answer, Runnable work) {
    try {
      work.run();
    } catch (RequestException e) {
      answer.accept(e.response());
    } catch (SyntaxException e) {
      answer.accept(new Response.Failure(ErrorCode.SYNTAX_ERROR, String.valueOf(e.getMessage())));
    } catch (InvalidValueException | InvalidTypeException e) {
      answer.accept(new Response.Failure(ErrorCode.INVALID, String.valueOf(e.getMessage())));
    }
  }

  private static @Nullable String keyspace(@Nullable String ofRequest, ClientState client) {
    return ofRequest != null ? ofRequest : client.keyspace();
  }

  private Schema schema(@Nullable String keyspace) {
    return new Schema(coordinator.metadata(), system, keyspace);
  }

  private static BoundValues checked(PreparedStatement statement, BoundValues values) {
    int markers = statement.markers().columns().size();
    if (values.names() != null) {
      return values.inOrderOf(
          statement.markers().columns().stream().map(column -> column.name()).toList());
    }
    if (values.count() != markers) {
      throw RequestException.invalid(
          "there were "
              + markers
              + " markers(?) in CQL but "
              + values.count()
              + " bound variables");
    }
    return values;
  }

  private long deadlineNanos(long timeoutMillis) {
    return services.clock().nanos() + TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
  }

  /** Returns the deadline of a frequent kind of request, mostly without reading the clock. */
  private long deadlineNanos(ResponseReceiver request, long timeoutMillis) {
    return request.startNanos(services.clock()) + TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
  }

  private ExecutionContext context(
      QueryParameters parameters, ClientState client, ResponseReceiver answer) {
    Access access = client.access(coordinator.metadata().roles());
    return new ExecutionContext(services, client.memory(), access, parameters, answer);
  }

  private void run(
      PreparedStatement statement,
      QueryParameters given,
      @Nullable Md5 knownMetadata,
      ClientState client,
      ResponseReceiver answer) {
    answer.executes(statement);
    BoundValues values = checked(statement, given.values());
    QueryParameters parameters = values == given.values() ? given : given.withValues(values);
    ExecutionContext context = context(parameters, client, answer);
    Authorization.check(statement.plan(), context.access());
    if (isConditional(statement)) {
      boolean isBatch = statement.plan() instanceof Plan.WriteBatch;
      decide(List.of(statement), List.of(values), isBatch, context, answer);
      return;
    }
    switch (statement.plan()) {
      case Plan.Read read -> read(read.select(), context, knownMetadata, client, answer);
      case Plan.ReadVirtual virtual ->
          VirtualExecution.start(
              virtual.select(),
              virtual.table(),
              context,
              deadlineNanos(timeouts.readMillis()),
              answer);
      case Plan.Write write when write.modification().readsLists() ->
          ReadBeforeWrite.start(
              List.of(new ReadBeforeWrite.Part(write.modification(), context)),
              deadlineNanos(answer, timeouts.writeMillis()),
              answer,
              mutations -> write(mutations, false, context, answer));
      case Plan.Write write ->
          write(write.modification().mutations(context, client.writer()), false, context, answer);
      case Plan.WriteBatch batch -> {
        checkBatchSize(batch.modifications().size());
        List<ReadBeforeWrite.Part> parts =
            batch.modifications().stream()
                .map(modification -> new ReadBeforeWrite.Part(modification, context))
                .toList();
        writeBatch(parts, batch.logged(), context, client, answer);
      }
      case Plan.Direct direct ->
          direct(direct.statement(), schema(statement.keyspace()), context, client, answer);
    }
  }

  /**
   * Executes a SELECT. A read that this node can answer alone runs on the shard that owns the
   * partition, to relieve the shard of the connection. All other reads run on this shard, because
   * messages to other nodes are sent in larger pieces if they come from one shard.
   */
  private void read(
      SelectPlan plan,
      ExecutionContext context,
      @Nullable Md5 knownMetadata,
      ClientState client,
      ResponseReceiver answer) {
    ConsistencyLevel level = context.parameters().consistency();
    answer.begins(plan.isByKey() ? RequestKind.READ : RequestKind.RANGE, level);
    checkReadLevel(level);
    services.guardrails().checkRead(plan, context);
    List<PartitionKey> keys = plan.isByKey() ? PartitionKey.all(plan, context) : List.of();
    if (level.isSerial()) {
      checkSerialRead(context, plan.isByKey() && keys.size() <= 1);
    }
    if (!plan.isByKey()) {
      scan(plan, context, knownMetadata, client, answer);
      return;
    }
    long deadlineNanos = deadlineNanos(answer, timeouts.readMillis());
    if (keys.size() != 1
        || !coordinator.answersAlone(plan.table(), keys.getFirst().token(), level)) {
      SelectExecution.start(plan, keys, context, deadlineNanos, knownMetadata, answer);
      return;
    }
    Shard here = shards.currentOrFirst();
    Shard owner = shards.owner(keys.getFirst().token());
    Consumer<Response> back =
        owner.equals(here)
            ? answer
            : response -> handOver(response, here, answer, context.memory());
    // The task is also queued if the owner is this shard. Tasks for other shards are sent first.
    owner.execute(
        () -> SelectExecution.start(plan, keys, context, deadlineNanos, knownMetadata, back));
  }

  private void checkSerialRead(ExecutionContext context, boolean isOfOnePartition) {
    ConditionalUpdates.checkSupported(coordinator.metadata());
    if (!isOfOnePartition) {
      throw RequestException.invalid(
          "SERIAL/LOCAL_SERIAL consistency may only be requested for one partition at a time");
    }
    refuseCausality(context, "A read at SERIAL or LOCAL_SERIAL");
  }

  /** Reads rows of all partitions. */
  private void scan(
      SelectPlan plan,
      ExecutionContext context,
      @Nullable Md5 knownMetadata,
      ClientState client,
      ResponseReceiver answer) {
    refuseCausality(context, "A read without a partition key");
    long deadlineNanos = deadlineNanos(timeouts.rangeMillis());
    (plan.restrictions().usesIndex() ? searches : scans)
        .get(shards.currentOrFirst().index())
        .add(
            last -> {
              Trace trace = answer.trace();
              if (trace != null) {
                trace.add("the scan begins; each shard runs a few at the same time");
              }
              SelectExecution.start(plan, List.of(), context, deadlineNanos, knownMetadata, last);
            },
            client.admitScan(answer));
  }

  /** Passes a result to another shard. Its size is counted while it waits there. */
  private static void handOver(
      Response response, Shard shard, Consumer<Response> answer, MemoryBudget.Account memory) {
    int bytes = response instanceof Response.Rows rows ? rows.rowsLength() : 0;
    if (bytes < LARGE_ANSWER_BYTES) {
      shard.execute(() -> answer.accept(response));
      return;
    }
    if (!memory.take(bytes)) {
      Response refusal = RequestException.noMemory().response();
      shard.execute(() -> answer.accept(refusal));
      return;
    }
    shard.execute(() -> {
      memory.change(-bytes);
      answer.accept(response);
    });
  }

  /** Refuses a request for which there is no causal order, if the client wants one. */
  private static void refuseCausality(ExecutionContext context, String what) {
    if (context.parameters().causalContext() != null) {
      throw RequestException.invalid(
          what + " cannot have a " + CausalContext.KEY + ". Send the statement without it");
    }
  }

  private static void checkReadLevel(ConsistencyLevel level) {
    if (level == ConsistencyLevel.ANY) {
      throw RequestException.invalid("ANY ConsistencyLevel is only supported for writes");
    }
  }

  // ---- conditional updates

  private static boolean isConditional(PreparedStatement statement) {
    return switch (statement.plan()) {
      case Plan.Write write -> write.modification().isConditional();
      case Plan.WriteBatch batch ->
          batch.modifications().stream().anyMatch(ModificationPlan::isConditional);
      default -> false;
    };
  }

  private void decide(
      List<PreparedStatement> statements,
      List<BoundValues> values,
      boolean isBatch,
      ExecutionContext context,
      ResponseReceiver answer) {
    answer.begins(RequestKind.CONDITIONAL, context.parameters().serialConsistency());
    refuseCausality(context, "A conditional update");
    conditionalUpdates.decide(
        statements, values, isBatch, context, deadlineNanos(timeouts.writeMillis()), answer);
  }

  /** Plans a conditional statement that another node has forwarded. Answers on this shard. */
  public void decode(byte[] encoded, Answer<SerialStatement, RequestFailure> answer) {
    ConditionalStatement.Received received;
    try {
      received = ConditionalStatement.Received.decode(encoded);
    } catch (RuntimeException e) {
      answer.failed(
          RequestFailure.invalid("A forwarded statement is malformed: " + e.getMessage()));
      return;
    }
    QueryParameters parameters = received.batch().parameters();
    long length = 0;
    for (Request.Batch.Statement part : received.batch().statements()) {
      length += part instanceof Request.Batch.Text text ? text.query().length() : 0;
    }
    plan(
        length,
        refusal ->
            answer.failed(
                RequestFailure.invalid(
                    refusal instanceof Response.Failure failure
                        ? failure.message()
                        : String.valueOf(refusal))),
        () -> planned(received),
        statements -> {
          List<BoundValues> values = new ArrayList<>();
          for (int i = 0; i < statements.size(); i++) {
            values.add(checked(statements.get(i), received.batch().statements().get(i).values()));
          }
          // The node that has forwarded the statement has checked the permissions.
          ExecutionContext context =
              new ExecutionContext(
                  services, forwarded, Access.ANONYMOUS, parameters, response -> {});
          answer.succeeded(new ConditionalStatement(statements, values, context, received.key()));
        });
  }

  /** Returns the plans of forwarded statements, which are kept like prepared ones. */
  private List<PreparedStatement> planned(ConditionalStatement.Received received) {
    List<PreparedStatement> statements = new ArrayList<>();
    for (int i = 0; i < received.keyspaces().size(); i++) {
      if (!(received.batch().statements().get(i) instanceof Request.Batch.Text text)) {
        throw RequestException.invalid("A forwarded statement has no text");
      }
      String sent = received.keyspaces().get(i);
      String keyspace = sent.isEmpty() ? null : sent;
      statements.add(prepared.prepare(text.query(), keyspace));
    }
    return statements;
  }

  private void write(
      List<TableMutation> mutations,
      boolean logged,
      ExecutionContext context,
      ResponseReceiver answer) {
    ConsistencyLevel level = context.parameters().consistency();
    if (!mutations.isEmpty() && mutations.get(0).table().isCounter()) {
      writeCounters(mutations, context, answer);
      return;
    }
    if (level.isSerial()) {
      throw RequestException.invalid("You must use conditional updates for serializable writes");
    }
    if (level == ConsistencyLevel.ANY) {
      refuseCausality(context, "A write at ANY");
    }
    List<TableMutation> merged = BatchMerge.byPartition(mutations);
    answer.begins(merged.size() > 1 ? RequestKind.BATCH : RequestKind.WRITE, level);
    long deadlineNanos = deadlineNanos(answer, timeouts.writeMillis());
    if (merged.isEmpty()) {
      answer.accept(Response.VoidResult.INSTANCE);
    } else if (merged.size() == 1) {
      TableMutation only = merged.get(0);
      context
          .coordinator()
          .write(only.table(), only.mutation(), level, deadlineNanos, new WriteAnswer(answer));
    } else {
      context
          .coordinator()
          .writeBatch(merged, logged, level, deadlineNanos, new WriteAnswer(answer));
    }
  }

  private void writeCounters(
      List<TableMutation> mutations, ExecutionContext context, ResponseReceiver answer) {
    ConsistencyLevel level = context.parameters().consistency();
    answer.begins(RequestKind.COUNTER, level);
    refuseCausality(context, "An update of counters");
    if (level == ConsistencyLevel.ANY) {
      throw RequestException.invalid(
          "Consistency level ANY is not yet supported for counter table "
              + mutations.get(0).table().name());
    }
    if (level.isSerial()) {
      throw RequestException.invalid("Counter operations are inherently non-serializable");
    }
    context
        .coordinator()
        .writeCounters(
            mutations, level, deadlineNanos(timeouts.writeMillis()), new WriteAnswer(answer));
  }

  private record WriteAnswer(Consumer<Response> answer) implements Answer<Done, RequestFailure> {
    @Override
    public void succeeded(Done done) {
      answer.accept(Response.VoidResult.INSTANCE);
    }

    @Override
    public void failed(RequestFailure failure) {
      answer.accept(failure.response());
    }
  }

  private void direct(
      Statement statement,
      Schema schema,
      ExecutionContext context,
      ClientState client,
      Consumer<Response> answer) {
    switch (statement) {
      case Statement.Use use -> {
        if (!schema.hasKeyspace(use.keyspace())) {
          throw RequestException.invalid("Keyspace '" + use.keyspace() + "' does not exist");
        }
        client.use(use.keyspace());
        answer.accept(new Response.SetKeyspace(use.keyspace()));
      }
      case Statement.Truncate truncate -> {
        TableMetadata table = schema.table(truncate.table());
        Authorization.require(context.access(), Permission.MODIFY, table);
        coordinator.truncate(
            table, deadlineNanos(timeouts.truncateMillis()), new WriteAnswer(answer));
      }
      case Statement.Describe describe ->
          answer.accept(Descriptions.describe(describe, schema, context));
      case Statement.SchemaStatement change ->
          schemaChanges.run(change, schema, client, deadlineNanos(timeouts.schemaMillis()), answer);
      case Statement.RoleChange change ->
          roleChanges.run(change, schema, client, deadlineNanos(timeouts.schemaMillis()), answer);
      case Statement.RoleListing listing ->
          answer.accept(new RoleListings(schema, context.access()).list(listing));
      case Statement.Select select -> throw planned();
      case Statement.Modification modification -> throw planned();
      case Statement.Batch batch -> throw planned();
      case Statement.Unsupported unsupported -> throw planned();
    }
  }

  private static IllegalStateException planned() {
    return new IllegalStateException("this statement is executed by its plan");
  }
}
