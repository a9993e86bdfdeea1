package io.quorate.cql.schema;

import io.quorate.coordinator.request.ClusterView;
import io.quorate.cql.parser.ParsedStatement;
import io.quorate.cql.parser.QualifiedName;
import io.quorate.cql.request.ClientState;
import io.quorate.cql.request.Errors;
import io.quorate.cql.request.ExecutionContext;
import io.quorate.cql.request.Permissions;
import io.quorate.cql.request.Protections;
import io.quorate.cql.request.RequestException;
import io.quorate.cql.request.ResponseReceiver;
import io.quorate.cql.request.Schema;
import io.quorate.environment.Callback;
import io.quorate.environment.Clock;
import io.quorate.environment.Randomness;
import io.quorate.metadata.ChangeOutcome;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.roles.Access;
import io.quorate.metadata.roles.Requester;
import io.quorate.metadata.rules.TransitionAdvice;
import io.quorate.metadata.schema.KeyspaceMetadata;
import io.quorate.protocol.ErrorCode;
import io.quorate.protocol.ErrorDetails;
import io.quorate.protocol.Response;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Executes statements that change the schema, as changes of the cluster metadata. If another change
 * was applied first, the change is computed again, until the deadline. Each conflict means that
 * another statement has succeeded. Stateless, safe for concurrent use.
 */
public final class SchemaChanges {
  /** If the ring needs longer, a CREATE without effect warns that the schema may be old. */
  private static final long CREATE_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(2);

  private final ClusterView cluster;
  private final Clock clock;
  private final KeyspaceChanges keyspaces;
  private final TableChanges tables;
  private final ViewChanges views;

  public SchemaChanges(ClusterView cluster, Clock clock, Randomness random) {
    this.clock = clock;
    this.cluster = cluster;
    this.keyspaces = new KeyspaceChanges(cluster);
    this.tables = new TableChanges(cluster, clock, random);
    this.views = new ViewChanges(random);
  }

  public void run(
      ParsedStatement.SchemaStatement statement,
      Schema schema,
      ClientState client,
      long deadlineNanos,
      ExecutionContext context) {
    attempt(statement, schema, client, deadlineNanos, context, Turn.FIRST);
  }

  /** The attempts of a statement. In the first one, the local schema may be old. */
  private enum Turn {
    FIRST,
    CAUGHT_UP,
    AFTER_CONFLICT
  }

  private void attempt(
      ParsedStatement.SchemaStatement statement,
      Schema schema,
      ClientState client,
      long deadlineNanos,
      ExecutionContext context,
      Turn turn) {
    ResponseReceiver answer = context.receiver();
    Access access = client.access(schema.metadata().roles());
    Requester by = Permissions.require(access, SchemaAuthorization.needs(statement, schema));
    Consumer<Response> succeeded =
        setsMask(statement) && !schema.metadata().roles().all().isEmpty()
            ? response -> Protections.confirm(cluster, deadlineNanos, response, answer)
            : answer;
    OptionWarnings ofOptions = new OptionWarnings(schema.metadata());
    PlannedChange planned = plan(statement, schema, context, ofOptions);
    BiConsumer<ClusterMetadata, Turn> attemptWith =
        (now, next) -> {
          Schema newer = new Schema(now, schema.system(), schema.currentKeyspace());
          Errors.answering(
              answer, () -> attempt(statement, newer, client, deadlineNanos, context, next));
        };
    // The ring checks all other plans. But ALTER KEYSPACE copies the options that it does not name,
    // so it needs the current schema.
    if (turn == Turn.FIRST
        && (planned == null || statement instanceof ParsedStatement.AlterKeyspace)) {
      catchUp(
          isIfNotExists(statement, schema),
          deadlineNanos,
          now -> attemptWith.accept(now, Turn.CAUGHT_UP),
          answer);
      return;
    }
    if (planned != null) {
      FeedOption.check(planned.change(), schema.metadata(), ofOptions);
    }
    if (turn != Turn.AFTER_CONFLICT) {
      ofOptions.texts().forEach(answer::warns);
    }
    if (planned == null) {
      succeeded.accept(Response.VoidResult.INSTANCE);
      return;
    }
    Runnable again =
        () -> {
          ClusterMetadata now = cluster.metadata();
          boolean isLate = clock.nanos() - deadlineNanos >= 0;
          if (isLate || now.epoch() == schema.metadata().epoch()) {
            answer.accept(
                new Response.Failure(
                    isLate ? ErrorCode.OVERLOADED : ErrorCode.SERVER_ERROR,
                    "The schema was changed by other statements at the same time. Nothing was"
                        + " done; try again"));
            return;
          }
          attemptWith.accept(now, Turn.AFTER_CONFLICT);
        };
    cluster.change(
        MetadataChange.requested(by, MetadataChange.by(access.name(), planned.change())),
        deadlineNanos,
        Callback.of(
            outcome -> {
              switch (outcome) {
                case ChangeOutcome.Applied applied ->
                    succeeded.accept(
                        new Response.SchemaChanged(
                            planned.told(), warnings(planned, applied.metadata())));
                case ChangeOutcome.Unchanged unchanged ->
                    succeeded.accept(Response.VoidResult.INSTANCE);
                case ChangeOutcome.AlreadyExists exists ->
                    answer.accept(
                        new Response.Failure(
                            ErrorCode.ALREADY_EXISTS,
                            exists.message(),
                            new ErrorDetails.AlreadyExists(exists.keyspace(), exists.table())));
                // The next attempt gives the error of the present roles, if there is one.
                case ChangeOutcome.Invalid _ when by.refusal(cluster.metadata().roles()) != null ->
                    again.run();
                case ChangeOutcome.Invalid invalid ->
                    answer.accept(new Response.Failure(ErrorCode.INVALID, invalid.message()));
                case ChangeOutcome.Conflict conflict -> again.run();
              }
            },
            failure -> answer.accept(failure.response())));
  }

  private static boolean setsMask(ParsedStatement.SchemaStatement statement) {
    return statement instanceof ParsedStatement.AlterTable alter
        && alter.change() instanceof ParsedStatement.MaskColumn column
        && column.mask() != null;
  }

  /** Returns whether a statement that has no effect only asks for something that exists. */
  private static boolean isIfNotExists(ParsedStatement.SchemaStatement statement, Schema schema) {
    return switch (statement) {
      case ParsedStatement.CreateKeyspace _,
          ParsedStatement.CreateTable _,
          ParsedStatement.CreateTableLike _,
          ParsedStatement.CreateType _,
          ParsedStatement.CreateIndex _,
          ParsedStatement.CreateView _ ->
          true;
      case ParsedStatement.AlterTable(QualifiedName table, _, ParsedStatement.AddColumns _) ->
          schema.metadata().table(schema.keyspaceOf(table), table.name()) != null;
      case ParsedStatement.AlterType(QualifiedName type, _, ParsedStatement.AddField _) -> {
        KeyspaceMetadata keyspace = schema.metadata().keyspace(schema.keyspaceOf(type));
        yield keyspace != null && keyspace.type(type.name()) != null;
      }
      default -> false;
    };
  }

  /**
   * Gets the current schema.
   *
   * @param creates true to succeed also if the ring does not answer. Applications create their
   *     schema at each start
   */
  private void catchUp(
      boolean creates,
      long deadlineNanos,
      Consumer<ClusterMetadata> then,
      ResponseReceiver answer) {
    long now = clock.nanos();
    cluster.catchUp(
        creates ? now + Math.min(deadlineNanos - now, CREATE_TIMEOUT_NANOS) : deadlineNanos,
        Callback.of(
            then,
            failure ->
                answer.accept(
                    creates
                        ? new Response.VoidResult(
                            List.of("It exists already. " + Response.Failure.OLD_METADATA))
                        : failure.response())));
  }

  private static List<String> warnings(PlannedChange planned, ClusterMetadata now) {
    if (!(planned.change() instanceof MetadataChange.AlterKeyspace alter
        && now.isMoving(alter.name()))) {
      return planned.warnings();
    }
    String moving =
        "The replicas of keyspace "
            + alter.name()
            + " are changing in the background. No repair is needed. 'nodetool cluster status'"
            + " shows the progress.";
    List<String> all = new ArrayList<>(planned.warnings());
    if (!alter.givenUp().isEmpty()) {
      all.add(TransitionAdvice.describeGivenUp(now, alter));
    }
    all.add(moving);
    return all;
  }

  /** Computes the change. Returns null when there is nothing to do. */
  private @Nullable PlannedChange plan(
      ParsedStatement.SchemaStatement statement,
      Schema schema,
      ExecutionContext context,
      OptionWarnings warnings) {
    return switch (statement) {
      case ParsedStatement.CreateKeyspace create ->
          keyspaces.createKeyspace(create, schema, warnings);
      case ParsedStatement.AlterKeyspace alter -> keyspaces.alterKeyspace(alter, schema, warnings);
      case ParsedStatement.DropKeyspace drop -> keyspaces.dropKeyspace(drop, schema);
      case ParsedStatement.CreateTable create -> tables.createTable(create, schema, warnings);
      case ParsedStatement.CreateTableLike like -> tables.createTableLike(like, schema, warnings);
      case ParsedStatement.AlterTable alter -> tables.alterTable(alter, schema, warnings);
      case ParsedStatement.DropTable drop -> tables.dropTable(drop, schema);
      case ParsedStatement.CreateIndex create -> tables.createIndex(create, schema, warnings);
      case ParsedStatement.DropIndex drop -> tables.dropIndex(drop, schema);
      case ParsedStatement.CreateView create -> views.createView(create, schema, context, warnings);
      case ParsedStatement.AlterView alter -> ViewChanges.alterView(alter, schema, warnings);
      case ParsedStatement.DropView drop -> ViewChanges.dropView(drop, schema);
      case ParsedStatement.DropUnsupported drop -> {
        String name =
            schema.modifiableKeyspaceOf(drop.name()) + "." + drop.name().name() + drop.signature();
        if (!drop.ifExists()) {
          throw RequestException.invalid(drop.kind() + " '" + name + "' doesn't exist");
        }
        yield null;
      }
      case ParsedStatement.Annotate annotate ->
          AnnotationChanges.annotate(annotate, schema, warnings);
      case ParsedStatement.CreateType create -> TypeChanges.createType(create, schema);
      case ParsedStatement.AlterType alter -> TypeChanges.alterType(alter, schema);
      case ParsedStatement.DropType drop -> TypeChanges.dropType(drop, schema);
    };
  }
}
