package io.quorate.raft;

/** The outcome of a voter change, as far as the leader that was asked knows it. */
public sealed interface ConfigurationOutcome {

  /**
   * The change is complete.
   *
   * @param index the committed entry with the new configuration
   */
  record Changed(long index) implements ConfigurationOutcome {}

  /** Nothing was changed, and nothing will be. */
  record Refused(Reason reason) implements ConfigurationOutcome {}

  /**
   * The outcome is unknown: the change may have been lost, or a later leader may complete it.
   * {@link RaftNode#status} at the leader shows the configuration. Repeating the request is safe.
   */
  record Unknown() implements ConfigurationOutcome {}

  /** The reason for a refusal. */
  enum Reason {
    NOT_RUNNING,
    NOT_LEADER,
    /** The leadership is being handed over. */
    TRANSFERRING,
    /** The leader has committed nothing in its term, so it does not know the commit index yet. */
    TOO_EARLY,
    /** Another change of the voters is under way. */
    UNDER_WAY,
    /** A new voter is not a learner of this leader, or lacks too much of the log. */
    BEHIND,
    /** The ring could not decide anything after the change has started. */
    SILENT,
    /** The ring would have no voter, or more than {@link Configuration#MAX_VOTERS}. */
    INVALID
  }
}
