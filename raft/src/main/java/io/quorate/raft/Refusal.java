package io.quorate.raft;

/** The reason why a request was refused, or why its outcome is unknown. */
public enum Refusal {
  /** This member knows no leader: an election takes long, or it is in a minority partition. */
  NO_LEADER("the metadata ring has no leader that this node can reach"),
  /** Too many requests wait already, here or at the leader. */
  OVERLOADED("too many changes to the metadata ring are waiting"),
  /** The command is larger than a member accepts. */
  TOO_LARGE("the change is too large for the metadata ring"),
  /** The deadline has passed. */
  TIMED_OUT("the metadata ring did not answer in time"),
  /** This member is starting, was stopped, or has failed. */
  NOT_RUNNING("this node's part of the metadata ring is not running"),
  /** The retry came so late that the result of the first attempt is forgotten. */
  FORGOTTEN("the change was retried too late to tell whether it had been applied");

  private final String explanation;

  Refusal(String explanation) {
    this.explanation = explanation;
  }

  /** A clause for an error message. */
  public String explanation() {
    return explanation;
  }
}
