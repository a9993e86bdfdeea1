package io.quorate.coordinator.write;

import io.quorate.coordinator.internode.EarlyAnswer;
import io.quorate.coordinator.internode.ReplicaRefusal;
import io.quorate.environment.Callback;
import io.quorate.environment.Done;
import io.quorate.sstable.row.Digest;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The hints that were sent to a target together with those of another target. After a cut, a node
 * has the same hint for each replica in the other data centre. Example with the targets A and B:
 *
 * <pre>
 *   the delivery to A reaches x    x crosses the link to A, which passes it on to B
 *   A and B acknowledge            the hint for A is deleted; B's answer is remembered here
 *   the delivery to B reaches x    no message: the hint for B is deleted
 * </pre>
 *
 * <p>A copy that has failed or was forgotten is sent again by the delivery to its own target.
 *
 * <p>Owned by the shard that delivers hints.
 */
final class SharedHints {
  /** A delivery may lag behind another one by this many hints. Each takes about 150 bytes. */
  private static final int MAX_COPIES = 1 << 15;

  /** For each target with a running delivery, its copies, oldest first. Never iterated. */
  private final Map<UUID, SequencedMap<Key, EarlyAnswer<Done>>> byTarget = new HashMap<>();

  /**
   * @param hint the digest of the hint's bytes
   * @param ownershipEpoch a node may have removed its copy after a change of ownership
   */
  record Key(Digest hint, long ownershipEpoch) {}

  void began(UUID target) {
    byTarget.put(target, new LinkedHashMap<>());
  }

  void ended(UUID target) {
    byTarget.remove(target);
  }

  /**
   * Records a copy that is about to be sent.
   *
   * @return the answer of its request; null if the target needs no copy
   */
  @Nullable Callback<Done, ReplicaRefusal> add(UUID target, Key key) {
    SequencedMap<Key, EarlyAnswer<Done>> copies = byTarget.get(target);
    if (copies == null || copies.containsKey(key)) {
      return null;
    }
    if (copies.size() == MAX_COPIES) {
      copies.pollFirstEntry();
    }
    EarlyAnswer<Done> copy = new EarlyAnswer<>();
    copies.put(key, copy);
    return copy;
  }

  /**
   * Gives the target's answer to a copy, now or when it arrives, and forgets the copy.
   *
   * @return false if there is no copy, so that the hint has to be sent
   */
  boolean take(UUID target, Key key, Callback<Done, ReplicaRefusal> answer) {
    SequencedMap<Key, EarlyAnswer<Done>> copies = byTarget.get(target);
    EarlyAnswer<Done> copy = copies == null ? null : copies.remove(key);
    if (copy == null || copy.isRefused()) {
      return false;
    }
    copy.takeOver(answer);
    return true;
  }
}
