package io.quorate.coordinator.read;

import io.quorate.coordinator.quorum.Replanning;
import io.quorate.coordinator.quorum.Replicas;
import io.quorate.coordinator.replica.AwaitedUpdates;
import io.quorate.coordinator.replica.ViewAnswer;
import io.quorate.coordinator.replica.ViewRequest;
import io.quorate.coordinator.replica.ViewRow;
import io.quorate.coordinator.request.RequestContext;
import io.quorate.coordinator.request.RequestFailure;
import io.quorate.environment.Callback;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.sstable.index.KeyRange;
import io.quorate.sstable.row.PartitionRows;
import io.quorate.sstable.row.ReadLimits;
import io.quorate.sstable.row.TokenRange;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * One round trip of a {@link ViewRead}. A partition of a view can have rows from anywhere in the
 * ring, so all subranges are asked at once.
 *
 * <p>Owned by the calling shard.
 */
final class ViewLookup extends RingLookup<ViewAnswer, ViewLookup.Found> {
  /** Limits the time for which the planning of a round trip takes the shard. */
  private static final int MAX_SUBRANGES = 4_096;

  private static final int LEAST_BYTES = 16 << 10;

  private final Search search;

  /** The rows by their keys in the table. */
  private final Map<ByteBuffer, Versions> rows = new LinkedHashMap<>();

  private byte @Nullable [] reached;

  /**
   * The rows that a lookup wants.
   *
   * @param tokens the tokens of the rows in their table
   * @param limits for the whole ring
   * @param skew a node is asked for this multiple of the rows that its part of the ring suggests
   */
  record Search(
      TableMetadata view, KeyRange range, TokenRange tokens, ReadLimits limits, double skew) {}

  /**
   * The result of a lookup.
   *
   * @param agreed the rows that all replicas have returned alike
   * @param disputed the keys in the table of all other rows that may be in the range
   * @param reached the key up to which all answers are complete; null for the end of the range
   * @param lastToken the end of the tokens that were searched
   */
  record Found(
      List<ViewRow> agreed, List<byte[]> disputed, byte @Nullable [] reached, long lastToken) {}

  /** The different answers for one row, and the number of all answers. */
  private static final class Versions {
    final List<ViewRow> distinct = new ArrayList<>(1);
    int answers;
  }

  private ViewLookup(
      Replicas replicas,
      ClusterMetadata metadata,
      Search search,
      RequestContext context,
      Callback<Found, RequestFailure> answer) {
    super(replicas, metadata, context, answer);
    this.search = search;
  }

  static void start(
      Replicas replicas,
      Search search,
      RequestContext context,
      Callback<Found, RequestFailure> answer) {
    Replanning.startRead(
        replicas,
        search.view,
        context.deadlineNanos(),
        answer,
        (metadata, planned) ->
            new ViewLookup(replicas, metadata, search, context, planned).start());
  }

  private void start() {
    split(search.view, search.tokens, MAX_SUBRANGES).ifPresentOrElse(answer::failed, this::begin);
  }

  @Override
  ViewRequest request(List<TokenRange> tokens, AwaitedUpdates updates) {
    double share = Math.min(1, search.skew * ViewRequest.share(tokens));
    ReadLimits limits = search.limits;
    return new ViewRequest(
        search.view.stored().id(),
        search.view.id(),
        search.range.start(),
        search.range.end(),
        limits.withLiveRows(ViewRequest.rowsOfShare(limits.liveRows(), share)),
        Math.max(LEAST_BYTES, (int) (share * ViewRequest.MAX_BYTES)),
        updates,
        tokens);
  }

  @Override
  void addAnswer(ViewAnswer found) {
    if (hold(found.sizeBytes())) {
      reached = search.range.nearer(reached, found.reached());
      found.rows().forEach(this::addRow);
    }
  }

  private void addRow(PartitionRows stored) {
    byte[] candidate = ViewRow.candidate(stored);
    if (candidate == null) {
      return;
    }
    Versions versions = rows.computeIfAbsent(ByteBuffer.wrap(candidate), key -> new Versions());
    if (versions.distinct.isEmpty()
        || !Arrays.equals(versions.distinct.getFirst().stored().fragment(), stored.fragment())) {
      ViewRow row = ViewRow.of(search.view.keys(), stored, search.limits.nowSeconds());
      if (row == null) {
        return;
      }
      versions.distinct.add(row);
    }
    versions.answers++;
  }

  @Override
  void conclude() {
    List<ViewRow> agreed = new ArrayList<>(rows.size());
    List<byte[]> disputed = new ArrayList<>();
    for (Versions versions : rows.values()) {
      boolean mayBeInRange = false;
      for (ViewRow version : versions.distinct) {
        mayBeInRange |= version.mayBeIn(search.range, reached);
      }
      if (mayBeInRange) {
        ViewRow row = versions.distinct.getFirst();
        if (versions.answers == answersFor(row.stored().token())
            && versions.distinct.size() == 1
            && row.key() != null) {
          agreed.add(row);
        } else {
          disputed.add(row.candidate());
        }
      }
    }
    complete(new Found(agreed, disputed, reached, lastToken()));
  }

  /** Returns the number of nodes that have answered for a token; -1 if it was not searched. */
  private int answersFor(long token) {
    int low = 0;
    for (int high = subranges.size(); low < high; ) {
      int middle = (low + high) >>> 1;
      if (subranges.get(middle).tokens.last() < token) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low == subranges.size() ? -1 : subranges.get(low).answers;
  }
}
