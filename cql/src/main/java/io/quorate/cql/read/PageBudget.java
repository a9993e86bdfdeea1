package io.quorate.cql.read;

import io.quorate.cql.request.ExecutionContext;
import org.jspecify.annotations.Nullable;

/**
 * The number of rows that a SELECT may still return: on all pages together (LIMIT), on this page,
 * and of the current partition (PER PARTITION LIMIT). With GROUP BY, each group counts as one row.
 * Owned by its execution.
 */
final class PageBudget {
  /** The size at which a page ends, regardless of the requested number of rows. */
  static final int PAGE_BYTES = 4 << 20;

  private final boolean isPaged;
  private final long perPartition;
  private long inAll;
  private long onPage;
  private long inPartition;

  /**
   * @param last the end of the previous page; null for the first one
   */
  PageBudget(SelectPlan plan, ExecutionContext context, @Nullable PagingState last) {
    // A vector search also reads all its rows before it returns the first.
    boolean isAggregate = plan.aggregatesAll() || plan.nearest() != null;
    int pageSize = context.parameters().pageSize();
    long limit = SelectPlan.limit(plan.limit(), context);
    this.isPaged = pageSize > 0 && !isAggregate;
    this.onPage = isPaged ? pageSize : SelectPlan.NO_LIMIT;
    this.perPartition = plan.distinct() ? 1 : SelectPlan.limit(plan.perPartitionLimit(), context);
    this.inPartition = last == null ? perPartition : last.remainingInPartition();
    // An aggregate is one row, whatever the number of rows that it is computed from.
    this.inAll = isAggregate ? SelectPlan.NO_LIMIT : limit;
    if (last != null) {
      this.inAll = Math.min(inAll, last.remaining());
    }
  }

  void beginPartition() {
    inPartition = perPartition;
  }

  /** Counts a row of the current partition that is a row of this page. */
  void countReturned(int pageBytes) {
    inAll--;
    onPage--;
    inPartition--;
    if (isPaged && pageBytes >= PAGE_BYTES) {
      onPage = 0;
    }
  }

  /** Counts a row of the current partition that is aggregated, or kept to be sorted. */
  void countUsed() {
    if (inPartition != SelectPlan.NO_LIMIT) {
      inPartition--;
    }
  }

  /** Returns whether the page is not full, and the client could ask for a further one. */
  boolean mayEndEarly() {
    return isPaged && onPage > 0;
  }

  /** Returns whether the LIMIT is reached. */
  boolean isSpent() {
    return inAll == 0;
  }

  boolean isPageFull() {
    return onPage == 0;
  }

  boolean isPartitionFull() {
    return inPartition == 0;
  }

  boolean allowsRow() {
    return inAll > 0 && onPage > 0 && inPartition > 0;
  }

  /** The rows that this page may still have, whatever the LIMIT. */
  long onPage() {
    return onPage;
  }

  /** The rows that are still to be returned on this page. */
  long wanted() {
    return Math.min(inAll, onPage);
  }

  /** The rows of the current partition that are still to be returned on this page. */
  long wantedOfPartition() {
    return Math.min(wanted(), inPartition);
  }

  long perPartition() {
    return perPartition;
  }

  /**
   * Returns the state with which the next page begins.
   *
   * @param rowKey the last row that was read; null if its partition is complete
   */
  PagingState endOfPage(long token, byte[] key, byte @Nullable [] rowKey, boolean rowSeen) {
    return new PagingState(token, key, rowKey, rowSeen, inAll, inPartition);
  }
}
