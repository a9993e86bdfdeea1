package io.quorate.raft;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The plan for the recovery of a ring from the loss of its majority. It says whether the majority
 * is lost for good, as far as the members that answer can tell, and which member would start the
 * next ring. Pure.
 *
 * <p>The founder is the member with the newest log among the members that have all entries which
 * are known to be committed. Its later entries may or may not have been committed. They are kept,
 * because a client may have been told that they were. Entries that only lost voters had are lost.
 *
 * @param refusal why the ring cannot be recovered now, in one line; null when it can
 * @param founder the member that would start the next ring, or null
 * @param certainIndex the last index that is known to be committed
 * @param uncertain the number of the founder's entries after that index
 * @param dropped the number of entries that other members have and the founder lacks, by member
 * @param answering the voters that answer and may vote
 * @param lost the voters that do not answer or do not take part any more
 */
public record RecoveryPlan(
    @Nullable String refusal,
    @Nullable PeerId founder,
    long certainIndex,
    long uncertain,
    Map<PeerId, Long> dropped,
    Ring ring,
    List<PeerId> answering,
    List<PeerId> lost) {

  /** The time without a leader after which the majority counts as lost. Elections take 1 to 2 s. */
  static final long GRACE_MILLIS = 10_000;

  /**
   * Makes a plan from the members' evidence.
   *
   * @param answers the evidence of all members that could be reached, at least one
   * @param alive the members that another member considers alive
   */
  public static RecoveryPlan of(List<RingEvidence> answers, Set<PeerId> alive) {
    long newest = answers.stream().mapToLong(answer -> answer.ring().number()).max().orElse(0);
    List<RingEvidence> members =
        answers.stream()
            .filter(answer -> answer.ring().number() == newest && answer.lastIndex() > 0)
            .toList();
    if (members.isEmpty()) {
      return refused("no member that answers has a metadata log", answers.getFirst().ring());
    }
    Ring ring = members.getFirst().ring();
    RingEvidence surest =
        members.stream().max(Comparator.comparingLong(RingEvidence::commitIndex)).orElseThrow();
    long certain = surest.commitIndex();
    long certainTerm = surest.termAt(certain);
    RingEvidence founder =
        members.stream()
            .filter(member -> member.failure() == null && member.has(certain, certainTerm))
            .max(
                Comparator.comparingLong(RingEvidence::lastTerm)
                    .thenComparingLong(RingEvidence::lastIndex)
                    .thenComparingLong(RingEvidence::commitIndex)
                    .thenComparing(member -> member.voters().contains(member.self()))
                    .thenComparing(RingEvidence::self, Comparator.reverseOrder()))
            .orElse(null);
    if (founder == null) {
      return refused("no active member has all committed entries", ring);
    }
    Set<PeerId> present = new TreeSet<>();
    Set<PeerId> withoutVote = new TreeSet<>();
    members.stream()
        .filter(member -> member.failure() == null)
        .forEach(member -> (member.withholdsVote() ? withoutVote : present).add(member.self()));
    Configuration configuration = new Configuration(founder.voters(), founder.outgoing());
    List<PeerId> answering = new ArrayList<>(configuration.members());
    answering.retainAll(present);
    List<PeerId> lost = new ArrayList<>(configuration.members());
    lost.removeAll(present);
    lost.removeAll(withoutVote);
    Map<PeerId, Long> dropped = new TreeMap<>();
    for (RingEvidence member : members) {
      long own = member.lastIndex() - member.lastInCommon(founder);
      if (own > 0) {
        dropped.put(member.self(), own);
      }
    }
    return new RecoveryPlan(
        refusal(members, ring, configuration, present, lost, alive),
        founder.self(),
        certain,
        founder.lastIndex() - certain,
        dropped,
        ring,
        answering,
        lost);
  }

  private static RecoveryPlan refused(String why, Ring ring) {
    return new RecoveryPlan(why, null, 0, 0, Map.of(), ring, List.of(), List.of());
  }

  private static @Nullable String refusal(
      List<RingEvidence> members,
      Ring ring,
      Configuration configuration,
      Set<PeerId> present,
      List<PeerId> lost,
      Set<PeerId> alive) {
    for (RingEvidence member : members) {
      if (!member.ring().isSame(ring.number(), ring.nonce())) {
        return "the ring was recovered twice: " + ring + " and " + member.ring();
      }
      if (member.leader() != null) {
        return member.self() + " follows the leader " + member.leader() + ": nothing is lost";
      }
    }
    if (configuration.isMajority(present::contains)) {
      return "a majority of the voters answers ("
          + configuration
          + " without "
          + lost
          + "): they can elect a leader by themselves";
    }
    for (PeerId voter : lost) {
      if (alive.contains(voter)) {
        return "voter "
            + voter
            + " does not answer, but other members consider it alive: wait, or stop it";
      }
    }
    for (RingEvidence member : members) {
      if (member.leaderlessMillis() < GRACE_MILLIS) {
        return member.self()
            + " lost its leader "
            + member.leaderlessMillis() / 1_000
            + " s ago: wait "
            + GRACE_MILLIS / 1_000
            + " s";
      }
    }
    return null;
  }

  /** The ring to start. */
  public Ring next(long nonce) {
    if (refusal != null || founder == null) {
      throw new IllegalStateException("the ring is not lost: " + refusal);
    }
    return new Ring(ring.number() + 1, nonce, certainIndex, List.of(founder), lost);
  }
}
