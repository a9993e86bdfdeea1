package io.quorate.raft;

import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Compares the members' state machines. Each member hashes its state at the same indexes and
 * reports the hash to the leader. If a majority of the voters has the same hash, it is the right
 * one, and the leader tells the members with another hash, which stop. If no majority is possible
 * (two voters, one of them wrong), the leader's own hash is taken as the right one.
 *
 * <p>A lost report can leave an index without a result. The next index is compared anyway. Owned by
 * its member's shard.
 */
final class StateAgreement {
  /** The number of comparisons that are remembered. A report for an earlier one is useless. */
  static final int KEPT_INDEXES = 8;

  /**
   * The result of a comparison.
   *
   * @param hash the right hash
   * @param isCertain whether a majority has it
   */
  record Verdict(StateHash hash, boolean isCertain) {}

  private final PeerId self;
  private final TreeMap<Long, StateHash> own = new TreeMap<>();
  private final TreeMap<Long, Map<PeerId, StateHash>> reports = new TreeMap<>();
  private final TreeMap<Long, Verdict> verdicts = new TreeMap<>();

  StateAgreement(PeerId self) {
    this.self = self;
  }

  /** Records this member's hash at an index. */
  void computed(long index, StateHash hash) {
    own.put(index, hash);
    trim(own);
  }

  /** Returns whether a verdict contradicts this member's state. */
  boolean isAgainstSelf(long index, StateHash right) {
    StateHash mine = own.get(index);
    return mine != null && mine.contradicts(right);
  }

  /** For the leader: records a report, and returns the members that are now known to be wrong. */
  List<PeerId> report(PeerId from, long index, StateHash hash, Configuration voters) {
    Map<PeerId, StateHash> at = reports.computeIfAbsent(index, i -> new TreeMap<>());
    at.put(from, hash);
    trim(reports);
    Verdict known = verdicts.get(index);
    if (known != null) {
      return hash.contradicts(known.hash()) ? List.of(from) : List.of();
    }
    Verdict found = judge(at, voters);
    if (found == null) {
      return List.of();
    }
    verdicts.put(index, found);
    trim(verdicts);
    return at.keySet().stream()
        .filter(each -> at.getOrDefault(each, hash).contradicts(found.hash()))
        .toList();
  }

  @Nullable Verdict verdict(long index) {
    return verdicts.get(index);
  }

  private @Nullable Verdict judge(Map<PeerId, StateHash> at, Configuration voters) {
    boolean isOpen = voters.isMajority(voter -> !at.containsKey(voter));
    for (StateHash hash : at.values()) {
      if (voters.isMajority(voter -> hash.equals(at.get(voter)))) {
        return new Verdict(hash, true);
      }
      isOpen |= voters.isMajority(voter -> hash.equals(at.getOrDefault(voter, hash)));
    }
    StateHash mine = at.get(self);
    return isOpen || mine == null ? null : new Verdict(mine, false);
  }

  private static void trim(NavigableMap<Long, ?> byIndex) {
    while (byIndex.size() > KEPT_INDEXES) {
      byIndex.pollFirstEntry();
    }
  }
}
