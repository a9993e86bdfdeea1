package io.quorate.cql.write;

import io.quorate.coordinator.request.Coordinator.TableMutation;
import io.quorate.cql.request.ExecutionContext;
import io.quorate.metadata.schema.RowCopies;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.protocol.types.ByteSink;
import io.quorate.sstable.row.FragmentWriter;
import io.quorate.sstable.row.Mutation;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Collects the mutations of a request while its statements are encoded. The last mutation stays
 * open, so that the statements of a batch can append rows of its partition in one pass. A row that
 * is out of order begins another mutation, and {@link BatchMerge} merges the two later.
 *
 * <p>Used for one request; not thread-safe.
 */
final class MutationList {
  private final FragmentWriter writer;
  private final ExecutionContext context;
  private final List<TableMutation> finished = new ArrayList<>(1);

  /** The statement that began the open mutation; null if no mutation is open. */
  private @Nullable ModificationPlan open;

  private byte @Nullable [] openKey;

  MutationList(FragmentWriter writer, ExecutionContext context) {
    this.writer = writer;
    this.context = context;
  }

  /** The writer of the open mutation. */
  FragmentWriter writer() {
    return writer;
  }

  /** Begins a mutation of a partition. */
  void begin(ModificationPlan plan, byte[] key) {
    end();
    writer.begin(plan.table().id(), context.coordinator().token(key), key);
    open = plan;
    openKey = key;
  }

  /** Begins a row, in the open mutation if that is possible. */
  void beginRow(ModificationPlan plan, byte[] key, ByteSink rowKey) {
    if (!isOpen(plan.table(), key) || !writer.isAfterLastRow(rowKey.array(), rowKey.length())) {
      begin(plan, key);
    }
    writer.beginRow(rowKey.array(), 0, rowKey.length());
    context.changeSize().check(writer.sizeBytes());
  }

  /** Increments and deletions of counters must stay in separate mutations. */
  private boolean isOpen(TableMetadata table, byte[] key) {
    return open != null
        && open.table().id().equals(table.id())
        && !table.isCounter()
        && Arrays.equals(openKey, key);
  }

  private void end() {
    if (open != null && !writer.isEmpty()) {
      context.changeSize().check(writer.sizeBytes());
      byte[] mutation = writer.finish();
      context
          .changeSize()
          .add(mutation.length + RowCopies.bytes(open.table(), Mutation.of(mutation)));
      finished.add(new TableMutation(open.table(), mutation, open.isIncrement()));
    }
    open = null;
  }

  /** Returns the mutations that are not empty. A partition may have several. */
  List<TableMutation> finish() {
    end();
    return finished;
  }
}
