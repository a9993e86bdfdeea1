package io.quorate.cql.write;

import io.quorate.coordinator.clock.HybridClock;
import io.quorate.coordinator.request.Coordinator.TableMutation;
import io.quorate.coordinator.request.RequestFailure;
import io.quorate.cql.request.ExecutionContext;
import io.quorate.cql.request.RequestException;
import io.quorate.cql.request.RequestKind;
import io.quorate.cql.request.ResponseReceiver;
import io.quorate.cql.request.Timeouts;
import io.quorate.environment.Callback;
import io.quorate.environment.Done;
import io.quorate.metadata.roles.Requester;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.metadata.settings.ClusterVersion;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.ErrorDetails;
import io.quorate.protocol.QueryParameters;
import io.quorate.protocol.Response;
import io.quorate.sstable.row.FragmentWriter;
import io.quorate.sstable.row.Mutation;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Executes the INSERT, UPDATE, DELETE and BATCH statements that have no conditions, and TRUNCATE.
 * Each method answers through the receiver of its context. Immutable.
 */
public record Writes(Supplier<Timeouts> timeouts) {
  /** Each thread reuses one buffer, so that a large value does not need a new one. */
  private static final ThreadLocal<FragmentWriter> WRITER =
      ThreadLocal.withInitial(FragmentWriter::new);

  /** Executes a single statement. */
  public void write(ModificationPlan plan, ExecutionContext context) {
    List<BoundModification> parts = List.of(new BoundModification(plan, context));
    checkRepeatable(parts, context);
    if (plan.readsRows()) {
      ReadBeforeWrite.start(
          parts,
          context.deadlineNanos(timeouts.get().writeMillis()),
          context.receiver(),
          mutations -> send(Changes.of(mutations), false, context));
    } else {
      checkLevel(plan.table(), context);
      context.compute(
          () -> Changes.of(mutations(parts, context)),
          changes -> send(changes, false, context),
          context.receiver());
    }
  }

  /** Executes the statements of a batch. */
  public void writeBatch(List<BoundModification> parts, boolean logged, ExecutionContext context) {
    checkRepeatable(parts, context);
    Consumer<Changes> write =
        changes -> {
          context.guardrails().checkBatch(changes.all(), logged, context);
          checkLevel(parts.isEmpty() ? null : parts.getFirst().plan().table(), context);
          send(changes, logged, context);
        };
    if (parts.size() > 1 && parts.stream().anyMatch(part -> part.plan().changesListElements())) {
      context.elementIds().appendNewLists();
    }
    if (parts.stream().anyMatch(part -> part.plan().readsRows())) {
      ReadBeforeWrite.start(
          parts,
          context.deadlineNanos(timeouts.get().writeMillis()),
          context.receiver(),
          mutations -> write.accept(Changes.of(mutations)));
      return;
    }
    context.compute(() -> Changes.of(mutations(parts, context)), write, context.receiver());
  }

  /**
   * The mutations of a request.
   *
   * @param merged one for each partition. Those of counters are not merged
   */
  private record Changes(List<TableMutation> all, List<TableMutation> merged) {
    static Changes of(List<TableMutation> all) {
      boolean areCounters = !all.isEmpty() && all.getFirst().table().isCounter();
      return new Changes(all, areCounters ? all : BatchMerge.byPartition(all));
    }
  }

  /** Only Paxos remembers request ids, so other writes must be harmless to repeat. */
  private static void checkRepeatable(List<BoundModification> parts, ExecutionContext context) {
    if (context.parameters().requestId() == null) {
      return;
    }
    for (BoundModification part : parts) {
      ModificationPlan plan = part.plan();
      if (plan.isIncrement() || plan.changesListElements() || plan.hasVolatileKey()) {
        throw RequestException.invalid(
            ErrorDetails.Reason.NOT_REPEATABLE,
            "This write to %s would be applied again if it were repeated, despite its %s. Nothing was written. %s"
                .formatted(
                    plan.table(),
                    QueryParameters.REQUEST_ID,
                    plan.isIncrement()
                        ? "To add exactly once, use a bigint column in a transaction"
                        : plan.hasVolatileKey()
                            ? "Compute the key in the client"
                            : "Add IF EXISTS, or use a transaction"));
      }
    }
  }

  /**
   * A deletion of counters is dated at the end of the time limit of writes. So it also covers the
   * totals that leaders write while it is on its way, which include the old amounts. Later totals
   * exceed its timestamp, because their leaders know the deletion.
   *
   * <p>Until an upgrade is finalized there is no lead: the next deletion, through an older node,
   * would be below those later totals.
   */
  private long counterDeletionLeadMicros(ExecutionContext context) {
    return context.coordinator().metadata().has(ClusterVersion.GUARDED_TOTALS)
        ? Math.min(1_000L * timeouts.get().writeMillis(), HybridClock.MAX_LEAD_MICROS / 2)
        : 0;
  }

  private List<TableMutation> mutations(List<BoundModification> parts, ExecutionContext context) {
    FragmentWriter writer = WRITER.get();
    try {
      MutationList out = new MutationList(writer, context);
      // Deletions of counters come last, so that they have newer timestamps than the increments.
      for (boolean isIncrement : new boolean[] {true, false}) {
        for (BoundModification part : parts) {
          if (part.plan().isIncrement() == isIncrement) {
            boolean deletesCounters = !isIncrement && part.plan().table().isCounter();
            part.plan()
                .write(
                    part.context(), out, deletesCounters ? counterDeletionLeadMicros(context) : 0);
          }
        }
      }
      return out.finish();
    } finally {
      writer.release();
    }
  }

  private static void checkLevel(@Nullable TableMetadata table, ExecutionContext context) {
    ConsistencyLevel level = context.parameters().consistency();
    if (level.isSerial()) {
      throw RequestException.invalid(
          table != null && table.isCounter()
              ? "Counter operations are inherently non-serializable"
              : "You must use conditional updates for serializable writes");
    }
    if (level == ConsistencyLevel.ANY && table != null && table.isCounter()) {
      throw RequestException.invalid(
          "Consistency level ANY is not supported for counter table " + table.name());
    }
  }

  public void truncate(TableMetadata table, Requester by, ExecutionContext context) {
    long deadlineNanos = context.deadlineNanos(timeouts.get().truncateMillis());
    context.coordinator().truncate(table, by, deadlineNanos, new WriteAnswer(context.receiver()));
  }

  private void send(Changes changes, boolean logged, ExecutionContext context) {
    List<TableMutation> mutations = changes.all();
    context.chargeWrites(mutations.size());
    ResponseReceiver answer = context.receiver();
    ConsistencyLevel level = context.parameters().consistency();
    for (int i = 0; i < mutations.size(); i++) {
      context.largeData().check(mutations.get(i).table(), mutations.get(i).mutation(), context);
    }
    if (!mutations.isEmpty() && mutations.get(0).table().isCounter()) {
      sendCounters(mutations, context);
      return;
    }

    if (level == ConsistencyLevel.ANY) {
      context.refuseCausality("A write at ANY");
    }
    List<TableMutation> merged = changes.merged();
    answer.begins(merged.size() > 1 ? RequestKind.BATCH : RequestKind.WRITE, level);
    if (!mayUse(merged, context)) {
      return;
    }
    long deadlineNanos = context.deadlineNanos(timeouts.get().writeMillis());
    if (merged.isEmpty()) {
      answer.accept(Response.VoidResult.INSTANCE);
    } else if (merged.size() == 1) {
      TableMutation only = merged.get(0);
      context
          .coordinator()
          .write(
              only.table(),
              only.mutation(),
              context.request(level, deadlineNanos),
              new WriteAnswer(answer));
    } else {
      context
          .coordinator()
          .writeBatch(
              merged, logged, context.request(level, deadlineNanos), new WriteAnswer(answer));
    }
  }

  private void sendCounters(List<TableMutation> mutations, ExecutionContext context) {
    ResponseReceiver answer = context.receiver();
    ConsistencyLevel level = context.parameters().consistency();
    answer.begins(RequestKind.COUNTER, level);
    context.refuseCausality("An update of counters");
    if (!mayUse(mutations, context)) {
      return;
    }
    long deadlineNanos = context.deadlineNanos(timeouts.get().writeMillis());
    long leadMicros = counterDeletionLeadMicros(context);
    if (leadMicros > 0 && !mutations.stream().allMatch(TableMutation::isIncrement)) {
      // A later acknowledgement would not prove that the deletion has covered all totals.
      deadlineNanos = Math.min(deadlineNanos, context.clock().nanos() + 1_000 * leadMicros);
    }
    context
        .coordinator()
        .writeCounters(
            BatchMerge.withoutDeletedIncrements(mutations, context.work()),
            context.request(level, deadlineNanos),
            new WriteAnswer(answer));
  }

  private static boolean mayUse(List<TableMutation> mutations, ExecutionContext context) {
    return mutations.size() != 1
        || context.mayUse(
            mutations.getFirst().table(), Mutation.of(mutations.getFirst().mutation()));
  }

  private record WriteAnswer(Consumer<Response> answer) implements Callback<Done, RequestFailure> {
    @Override
    public void succeeded(Done done) {
      answer.accept(Response.VoidResult.INSTANCE);
    }

    @Override
    public void failed(RequestFailure failure) {
      answer.accept(failure.response());
    }
  }
}
