package io.quorate.cql.read;

import io.quorate.cql.expression.RowSource;
import io.quorate.cql.request.ExecutionContext;
import io.quorate.cql.request.TombstoneCount;
import io.quorate.metadata.roles.Access;
import io.quorate.metadata.roles.Permission;
import io.quorate.metadata.roles.Resource;
import io.quorate.metadata.schema.TableMetadata;

/**
 * Applies the tombstone guardrails to one page. Their limits hold for the same <em>parts</em> as in
 * Cassandra, which executes a statement as several reads: one for each partition that it names, and
 * one for each page of the rows that it aggregates. Owned by its execution.
 */
final class PageTombstones {
  private final TableMetadata table;
  private final RowSource source;
  private final ExecutionContext context;

  /** The key of a deleted partition is shown to a client that has named it, and to operators. */
  private final Access viewer;

  /** All tombstones of the page, also those that are older than the grace period. */
  private final TombstoneCount all = new TombstoneCount();

  private TombstoneCount part = new TombstoneCount();
  private TombstoneCount worstPart = part;

  /** The source's tombstones in grace that belong to earlier parts. */
  private int beforePart;

  PageTombstones(SelectPlan plan, RowSource source, ExecutionContext context) {
    this.table = plan.table();
    this.source = source;
    this.context = context;
    Access client = context.access();
    this.viewer =
        plan.isByKey() || client.has(Permission.SELECT, Resource.ALL_NODES) ? client : Access.NONE;
  }

  /** Counts what the source has skipped since the last call, and ends a part with too much. */
  void count(long token, byte[] key) {
    all.update(token, key, source.tombstones());
    part.update(token, key, source.tombstonesInGrace() - beforePart);
    if (part.total() > worstPart.total()) {
      worstPart = part;
    }
    context.guardrails().limitTombstones(part, table, viewer, context);
  }

  /** Lets further tombstones count from 0. */
  void beginPart() {
    if (part.total() > 0) {
      beforePart += part.total();
      part = new TombstoneCount();
    }
  }

  /** Warns the client of the part with most tombstones, if these are too many. */
  void warn() {
    context.guardrails().reportTombstones(worstPart, table, viewer, context);
  }

  /** See {@link TombstoneCount#blame}. */
  void blame(long liveRows) {
    all.blame(table, liveRows, context.receiver());
  }
}
