package io.quorate.admin.consistency;

import io.quorate.admin.api.ConsistencyAnswers.Guarantee;
import io.quorate.admin.api.ConsistencyAnswers.LevelChange;
import io.quorate.admin.api.ConsistencyAnswers.TableConsistency;
import io.quorate.admin.api.ConsistencyAnswers.WeakestPair;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.protocol.ConsistencyLevel;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether the reads of a table see its writes, from all pairs of their levels. A level at
 * which all requests have failed does not count. Immutable.
 */
final class TableVerdict {
  /** A level of the writes and a level of the reads. */
  record Pair(LevelTotals write, LevelTotals read, ReplicaOverlap overlap) {
    boolean isOfOneDatacenter() {
      return write.at().datacenter().equals(read.at().datacenter());
    }
  }

  /** A level counts as given up when another one has been in use for so much longer. */
  private static final long REPLACED_SECONDS = 30;

  private final KeyspaceReplicas replicas;
  private final List<LevelTotals> writes;
  private final List<LevelTotals> reads;
  private final List<Pair> pairs = new ArrayList<>();
  private final boolean hasLocalPairs;
  private final boolean hasCausalWrites;

  TableVerdict(KeyspaceReplicas replicas, List<LevelTotals> levels) {
    this.replicas = replicas;
    Comparator<LevelTotals> weakestFirst =
        Comparator.comparing((LevelTotals each) -> each.at().level() != ConsistencyLevel.ANY)
            .thenComparingInt(each -> replicas.typical().quorum(each.at()).required())
            .thenComparingLong(each -> -each.requests());
    this.writes = levels.stream().filter(LevelTotals::isWrite).sorted(weakestFirst).toList();
    this.reads = levels.stream().filter(each -> !each.isWrite()).sorted(weakestFirst).toList();
    for (LevelTotals write : writes) {
      for (LevelTotals read : reads) {
        ReplicaOverlap overlap = replicas.overlap(write.at(), read.at());
        if (write.hasSucceeded() && read.hasSucceeded() && overlap.isPossible()) {
          pairs.add(new Pair(write, read, overlap));
        }
      }
    }
    this.hasLocalPairs = pairs.stream().anyMatch(Pair::isOfOneDatacenter);
    this.hasCausalWrites = writes.stream().anyMatch(each -> each.usage().isCausal());
    pairs.sort(
        Comparator.comparing((Pair pair) -> guarantee(pair))
            .thenComparing(Pair::overlap, KeyspaceReplicas.WORST_FIRST));
  }

  private Guarantee guarantee(Pair pair) {
    if (!pair.overlap.hasGap()) {
      return Guarantee.ALWAYS;
    } else if (hasLocalPairs && !pair.isOfOneDatacenter()) {
      return Guarantee.IN_DATACENTER;
    }
    return hasCausalWrites && pair.read.usage().isCausal()
        ? Guarantee.OWN_WRITES
        : Guarantee.NOT_ALWAYS;
  }

  private Guarantee guarantee() {
    if (!pairs.isEmpty()) {
      return guarantee(pairs.getFirst());
    }
    return reads.stream().anyMatch(LevelTotals::hasSucceeded)
        ? Guarantee.NO_WRITES
        : Guarantee.NO_READS;
  }

  private String summary() {
    return switch (guarantee()) {
      case NOT_ALWAYS -> "not always: " + pairs.getFirst().overlap.sum();
      case OWN_WRITES -> "own writes only";
      case IN_DATACENTER -> "within a data centre";
      case ALWAYS -> "always: " + pairs.getFirst().overlap.sum();
      case NO_WRITES -> "no writes";
      case NO_READS -> "no reads";
    };
  }

  /** The verdict counts each level of the last hour, but the advice only those in use now. */
  private @Nullable LevelChange change() {
    List<Pair> present =
        pairs.stream()
            .filter(it -> !isReplaced(it.write, writes) && !isReplaced(it.read, reads))
            .toList();
    if (present.stream().anyMatch(it -> it.overlap.hasGap())) {
      return CheapestChange.of(replicas, present);
    }
    LevelChange earlier = CheapestChange.of(replicas, pairs);
    return earlier == null || present.isEmpty()
        ? earlier
        : new LevelChange(
            null,
            null,
            earlier.replicasDown(),
            "None, unless a client returns to its earlier level. The levels of the last 30"
                + " seconds have no gap. The verdict forgets a level after 30 to 60 minutes.");
  }

  private static boolean isReplaced(LevelTotals level, List<LevelTotals> all) {
    return all.stream()
        .filter(other ->
            other.hasSucceeded() && other.at().datacenter().equals(level.at().datacenter()))
        .anyMatch(other -> level.idleSeconds() - other.idleSeconds() >= REPLACED_SECONDS);
  }

  TableConsistency describe(TableMetadata table, StaleCounts stale, StaleCounts staleNow) {
    Pair weakest = pairs.isEmpty() ? null : pairs.getFirst();
    return new TableConsistency(
        table.keyspace(),
        table.name(),
        replicas.typical().byDatacenter(),
        replicas.isChanging(),
        writes.stream().map(LevelTotals::describe).toList(),
        reads.stream().map(LevelTotals::describe).toList(),
        guarantee(),
        summary(),
        weakest == null
            ? null
            : new WeakestPair(
                writes.indexOf(weakest.write),
                reads.indexOf(weakest.read),
                weakest.overlap.roles()),
        change(),
        stale.estimate(),
        staleNow.estimate());
  }
}
