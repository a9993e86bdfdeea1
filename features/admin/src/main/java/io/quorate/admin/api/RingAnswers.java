package io.quorate.admin.api;

import static io.quorate.admin.api.AdminRoute.get;
import static io.quorate.admin.api.AdminRoute.post;

import io.quorate.admin.api.Json.Inline;
import io.quorate.raft.PeerId;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The answers about the metadata ring. */
public interface RingAnswers {
  AdminRoute<RaftState> RAFT = get("/v1/raft", RaftState.class);
  AdminRoute<RecentLog> RAFT_LOG = get("/v1/raft/log", RecentLog.class);

  /** Transfers the leadership to another voter. */
  AdminRoute<Transfer> TRANSFER = post("/v1/raft/transfer", Transfer.class, "to");

  AdminRoute<Survey> SURVEY = get("/v1/metadata", Survey.class);

  /** Starts a new ring from the remaining entries, if the majority is lost. */
  AdminRoute<Recovered> RECOVER = post("/v1/metadata/recover", Recovered.class);

  record RaftState(
      PeerId self,
      String ring,
      String role,
      long term,
      @Nullable PeerId leader,
      long commitIndex,
      long appliedIndex,
      long lastIndex,
      long snapshotIndex,
      long leaderChanges,
      List<PeerId> voters,
      List<PeerId> outgoingVoters,
      long stateDiffersAt,
      List<RaftMember> members,
      List<String> warnings,
      @Nullable String failure) {}

  /** Only the leader knows the match index and the lag of the other members. */
  record RaftMember(
      PeerId peer,
      String kind,
      boolean witness,
      @Nullable String datacenter,
      @Nullable String rack,
      String status,
      @Nullable Long matchIndex,
      @Nullable Long lag,
      boolean active) {}

  /** The last entries, oldest first, and the role at the same moment. */
  record RecentLog(
      PeerId self,
      String role,
      long term,
      @Nullable PeerId leader,
      long commitIndex,
      List<DescribedEntry> entries,
      @Nullable PeerId vote,
      @Nullable ElectionTimer timer) {}

  /** The time until a voter starts an election, unless a heartbeat resets it to the timeout. */
  record ElectionTimer(long remainingMillis, long timeoutMillis) {}

  /**
   * @param change a few words for people, such as {@code CREATE TABLE}
   * @param subject the name of the keyspace or table that is changed, if the change names one
   */
  record DescribedEntry(long index, long term, String change, @Nullable String subject) {}

  record Transfer(PeerId transferringTo) {}

  /** The ring on all nodes, and the effects of a recovery. */
  record Survey(
      String ring,
      boolean majorityLost,
      @Nullable String because,
      @Nullable PeerId founder,
      long certainIndex,
      long uncertainEntries,
      Map<PeerId, Long> droppedEntries,
      List<PeerId> answeringVoters,
      List<PeerId> lostVoters,
      List<MemberState> members,
      List<PeerId> silent) {}

  record MemberState(
      PeerId peer,
      String ring,
      long term,
      @Nullable PeerId leader,
      long leaderlessMs,
      long commitIndex,
      long lastIndex,
      List<PeerId> voters,
      List<PeerId> outgoingVoters,
      @Nullable String failure,
      boolean withholdsVote) {}

  record Recovered(@Inline Survey survey, List<PeerId> followers) {}
}
