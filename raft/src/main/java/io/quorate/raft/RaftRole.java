package io.quorate.raft;

/** The role of a member in its current term. */
public enum RaftRole {
  /** Receives the log, has no vote and never stands for election (section 4.2.1). */
  LEARNER,
  FOLLOWER,
  /** Asks whether it could win an election, before it starts a new term (section 9.6). */
  PRE_CANDIDATE,
  CANDIDATE,
  LEADER
}
