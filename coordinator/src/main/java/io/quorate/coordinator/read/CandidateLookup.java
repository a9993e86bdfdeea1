package io.quorate.coordinator.read;

import io.quorate.coordinator.index.IndexCondition;
import io.quorate.coordinator.quorum.Replicas;
import io.quorate.coordinator.request.RangeRead;
import io.quorate.coordinator.request.RequestContext;
import io.quorate.coordinator.request.RequestFailure;
import io.quorate.environment.Callback;
import io.quorate.sstable.IndexCommand;
import io.quorate.sstable.index.Candidates;
import java.util.List;

/**
 * Finds the first candidates that several conditions allow: one {@link IndexLookup} after the
 * other, and then the intersection of their {@link CandidateLists}. Owned by the calling shard.
 *
 * @param conditions at least one; those that probably match few rows come first
 */
public record CandidateLookup(
    Replicas replicas, RangeRead range, List<IndexCondition> conditions, RequestContext context) {
  /** The least number of candidates that a lookup asks for. */
  private static final int LEAST_LIMIT = 128;

  /** With so few candidates, it is cheaper to read them than to search another index. */
  private static final int FEW_CANDIDATES = 8;

  public void start(Callback<Candidates, RequestFailure> answer) {
    lookUp(0, new CandidateLists(), answer);
  }

  private void lookUp(
      int number, CandidateLists lists, Callback<Candidates, RequestFailure> answer) {
    IndexCondition condition = conditions.get(number);
    IndexCommand command =
        new IndexCommand(
            range.table().id(),
            condition.index().signature(),
            condition.terms(),
            range.from(),
            range.lastToken(),
            Math.clamp(range.rowLimit(), LEAST_LIMIT, IndexCommand.MAX_LIMIT));
    IndexLookup.start(
        replicas,
        new IndexLookup.Search(
            range.table(), command, Math.min(range.rowLimit(), command.limit()), context),
        answer.onSuccess(candidates -> {
          lists.add(candidates, condition.index().isOfPartitions());
          boolean areFew =
              candidates.reached() == null && candidates.positions().size() <= FEW_CANDIDATES;
          if (areFew || number + 1 == conditions.size()) {
            answer.succeeded(lists.intersection());
          } else {
            lookUp(number + 1, lists, answer);
          }
        }));
  }
}
