package io.quorate.coordinator.request;

import io.quorate.environment.Callback;

/** The part of a {@link Coordinator} that the change feed implements, with the same contract. */
public interface FeedCoordinator {
  /** Reads one page of a table's change feed, at a quorum of this data centre. */
  void readChanges(
      ChangeRead read, RequestContext context, Callback<ChangePage, RequestFailure> answer);
}
