package io.quorate.coordinator.repair;

import io.quorate.coordinator.internode.ReplicaRefusal;
import io.quorate.coordinator.internode.Verb;
import io.quorate.coordinator.quorum.Replicas;
import io.quorate.coordinator.read.RangeCoordination;
import io.quorate.coordinator.repair.RangeChecksum.Request;
import io.quorate.coordinator.repair.RangeChecksum.Result;
import io.quorate.coordinator.replica.PurgeHorizon;
import io.quorate.coordinator.request.Coordinator.RangeRows;
import io.quorate.coordinator.request.MetadataRing;
import io.quorate.coordinator.request.RangeRead;
import io.quorate.coordinator.request.RequestFailure;
import io.quorate.environment.Backoff;
import io.quorate.environment.Callback;
import io.quorate.environment.Clock;
import io.quorate.environment.Environment;
import io.quorate.environment.Pacer;
import io.quorate.environment.Shard;
import io.quorate.environment.Throttle;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.repair.RepairRounds;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.protocol.ErrorCode;
import io.quorate.sstable.row.Digest;
import io.quorate.sstable.row.Purge;
import io.quorate.sstable.row.RangePosition;
import io.quorate.sstable.row.RangeSums;
import io.quorate.sstable.row.ReadLimits;
import io.quorate.sstable.row.TokenRange;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Repairs one table: compares the rows that this node stores with their other replicas, and sends
 * each replica the rows that it lacks.
 *
 * <p>The token ring is divided into subranges. All replicas of a subrange return checksums of its
 * 256 parts ({@link RangeSums}). If the checksums of a part differ, the rows of this part are read
 * at ALL. This read repairs the replicas.
 *
 * <p>Example with the replicas A, B and C, where C has missed one write:
 *
 * <pre>
 *   A, B and C return the checksums of a subrange of 64 MiB    255 of 256 parts are equal
 *   the other part is read at ALL                              C gets the missing row
 * </pre>
 *
 * <p>A write in progress can make a part differ, so the checksums are computed again. Without load,
 * that is after a second. If a replica is down, the others are compared, and the report names it.
 *
 * <p>A difference is <em>old</em> if the replicas have the same recent data in that part. Otherwise
 * a replica may just have been down, and its hints or the next repair round would bring the rows.
 *
 * <p>Owned by the shard on which it was started.
 */
public final class TableRepair {
  private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(60);

  /** The largest size that a subrange should have on one replica. */
  private static final long SUBRANGE_BYTES = 64 << 20;

  /**
   * Under load, replicas read a small subrange at nearly the same time, so fewer writes interfere.
   */
  private static final long BUSY_SUBRANGE_BYTES = 8 << 20;

  private static final long LEAST_SUBRANGE_BYTES = 1 << 20;

  /** The longest time that reading a subrange should take. It is well below the timeout. */
  private static final long SUBRANGE_SECONDS = 5;

  /**
   * The number of tokens in the first subrange. The next one is larger if this one has few rows.
   */
  private static final double FIRST_WIDTH = 0x1p50;

  /** The greatest factor between the widths of two subranges. */
  private static final double GROWTH = 256;

  private static final int MAX_ATTEMPTS = 4;
  private static final int MAX_RECHECKS = 3;

  /** The time in which a write in progress reaches all replicas. */
  private static final long SETTLE_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** The number of attempts while a replica is busy with the repairs of other nodes. */
  private static final int MAX_BUSY = 1_000;

  /** Reading so many equal bytes costs less than the round trips and the sync of another read. */
  private static final long GAP_BYTES = 64 << 10;

  private static final int PAGE_ROWS = 10_000;

  /** A shard merges a page in one task, for which clients wait. */
  private static final int BUSY_PAGE_ROWS = 500;

  static final int MAX_REASONS = 20;

  /** Receives the progress. Called on the shard. */
  public interface Listener {
    /**
     * Returns whether the repair was cancelled. Called before each subrange and each page of rows.
     */
    boolean isCancelled();

    /**
     * Called after a subrange was compared or skipped.
     *
     * @param bytes size of its rows on one replica
     * @param share the part of the ring that is done, from 0 to 1
     */
    void compared(long bytes, double share);

    /** Called after a subrange with rows, if all tokens up to its last one have been repaired. */
    default void repairedThrough(long token) {}

    void ended(Report report);
  }

  /**
   * The result.
   *
   * @param differences number of parts whose rows differed
   * @param oldDifferences number of these parts whose recent data was the same
   * @param comparedBytes size of the compared rows on one replica
   * @param problems the reasons why rows were not compared or not repaired, one line each
   * @param skipped the tokens that have not been repaired, in order
   */
  public record Report(
      long differences,
      long oldDifferences,
      long comparedBytes,
      List<String> problems,
      List<TokenRange> skipped) {}

  /** The data that a repair compares. */
  public enum Kind {
    /** All data. */
    COMPLETE,
    /** For a repair round: the data that a replica may lack according to {@link RepairRounds}. */
    LACKING,
    /** For a repair round: all data, to find unexpected differences. */
    CHECK
  }

  /**
   * The rows to repair.
   *
   * @param tokens the ranges to repair, in order
   * @param onlyFirstReplica whether to repair only the rows whose first replica is this node
   * @param absent replicas that are left out, as if they were none
   */
  public record Scope(
      UUID table, List<TokenRange> tokens, boolean onlyFirstReplica, Kind kind, Set<UUID> absent) {

    /** A repair of all data. */
    public static Scope ofAll(UUID table, boolean onlyFirstReplica) {
      return new Scope(table, List.of(TokenRange.ALL), onlyFirstReplica, Kind.COMPLETE, Set.of());
    }

    /** Returns the same repair for other tokens. */
    public Scope of(List<TokenRange> others) {
      return new Scope(table, others, onlyFirstReplica, kind, absent);
    }

    /** Returns whether only the data is compared that a replica may lack. */
    public boolean onlyLacking() {
      return kind == Kind.LACKING;
    }
  }

  private final Clock clock;
  private final Backoff backoff;
  private final Pacer pacer;
  private final Throttle ofNode;
  private final Shard shard;

  /** The shard that sends the requests, and merges the rows. */
  private final Shard messenger;

  private final MetadataRing ring;
  private final RepairService service;
  private final Replicas cluster;
  private final Scope scope;
  private final Listener listener;
  private final Set<String> problems = new LinkedHashSet<>();
  private final List<TokenRange> skipped = new ArrayList<>();
  private double width = FIRST_WIDTH;
  private long mostSubrangeBytes = SUBRANGE_BYTES;
  private long differences;
  private long oldDifferences;
  private long comparedBytes;
  private int attempts;
  private int timesBusy;

  /**
   * True if the last rechecks have confirmed a difference. One then suffices for the next subrange.
   */
  private boolean hasConfirmed;

  TableRepair(
      Environment environment,
      Shard messenger,
      Replicas cluster,
      RepairService service,
      Throttle ofNode,
      Scope scope,
      Listener listener) {
    this.clock = environment.clock();
    this.backoff = Backoff.ofBackgroundWork(environment.random());
    this.pacer = cluster.local().engine().pacer();
    this.ofNode = ofNode;
    this.messenger = messenger;
    this.shard = environment.shards().currentOrFirst();
    this.ring = cluster.ring();
    this.service = service;
    this.cluster = cluster;
    this.scope = scope;
    this.listener = listener;
  }

  void start() {
    compareFrom(Long.MIN_VALUE);
  }

  private <T, F> void delegate(Consumer<Callback<T, F>> request, Callback<T, F> answer) {
    if (messenger.equals(shard)) {
      request.accept(answer);
    } else {
      messenger.execute(() -> request.accept(answer.on(shard)));
    }
  }

  private void end() {
    listener.ended(
        new Report(
            differences,
            oldDifferences,
            comparedBytes,
            List.copyOf(problems),
            TokenRange.union(skipped)));
  }

  /** Ends the repair before a token. */
  private void stopAt(long token) {
    TokenRange rest = new TokenRange(token, Long.MAX_VALUE);
    skipped.addAll(TokenRange.intersection(scope.tokens, List.of(rest)));
    end();
  }

  private void compareFrom(long token) {
    ClusterMetadata metadata = ring.metadata();
    TableMetadata table = metadata.table(scope.table);
    TokenRange range =
        scope.tokens.stream().filter(each -> each.last() >= token).findFirst().orElse(null);
    if (table == null || range == null) {
      end();
      return;
    }
    long first = Math.max(token, range.first());
    if (listener.isCancelled()) {
      stopAt(first);
      return;
    }
    String keyspace = table.keyspace();
    List<NodeInfo> replicas = new ArrayList<>(metadata.replicas(keyspace, first));
    replicas.removeIf(replica -> scope.absent.contains(replica.hostId()));
    List<NodeInfo> mustBeHere =
        scope.onlyFirstReplica ? replicas.stream().limit(1).toList() : replicas;
    metadata.placement().otherReplicas(keyspace, first).stream()
        .filter(replica -> !replicas.contains(replica) && !scope.absent.contains(replica.hostId()))
        .forEach(replicas::add);
    boolean isWanted = mustBeHere.stream().anyMatch(cluster::isLocal);
    // The first replica can change where the set of replicas does not.
    long last =
        scope.onlyFirstReplica
            ? Math.min(metadata.placement().lastTokenOfRange(first), range.last())
            : metadata.placement().lastWithSameReplicas(keyspace, first, range.last());
    RepairRounds rounds = metadata.repairRounds();
    last = Math.min(last, rounds.held(keyspace).lastTokenOfRange(first));
    boolean isSkipped = scope.kind != Kind.COMPLETE && rounds.skips(keyspace, first);
    long sinceMicros =
        scope.onlyLacking()
            ? rounds
                .backdated()
                .sinceMicros(scope.table, rounds.compareSince(keyspace, first, replicas))
            : Long.MIN_VALUE;
    if (!isWanted || isSkipped || replicas.size() < 2 || sinceMicros == Long.MAX_VALUE) {
      done(new TokenRange(first, last), 0);
      return;
    }
    List<NodeInfo> live = new ArrayList<>();
    for (NodeInfo replica : replicas) {
      if (!cluster.isAlive(replica)) {
        problem(replica.internode() + " is down");
      } else if (cluster.internode().peers().isStalled(replica.hostId())) {
        problem(replica.internode() + " has a stalled disk");
      } else if (metadata.missed().gainedBy(keyspace, first).contains(replica.hostId())) {
        problem(replica.internode() + " has to catch up first");
      } else {
        live.add(replica);
      }
    }
    if (live.size() < 2) {
      skipped.add(new TokenRange(first, last));
      done(new TokenRange(first, last), 0);
      return;
    }
    TokenRange subrange = new TokenRange(first, lastOfSubrange(first, last));
    if (live.size() < replicas.size()) {
      skipped.add(subrange);
    }
    new Subrange(metadata, table, live, subrange, last, sinceMicros).sum();
  }

  private long lastOfSubrange(long first, long lastOfRange) {
    long tokens = (long) Math.clamp(width, 1, 0x1p62);
    long last = first + tokens - 1;
    return last < first ? lastOfRange : Math.min(last, lastOfRange);
  }

  private void problem(String what) {
    if (problems.size() < MAX_REASONS) {
      problems.add(what);
    }
  }

  private void done(TokenRange subrange, long bytes) {
    attempts = 0;
    backoff.reset();
    timesBusy = 0;
    comparedBytes += bytes;
    listener.compared(bytes, 0.5 + subrange.last() / 0x1p64);
    if (bytes > 0 && skipped.isEmpty()) {
      listener.repairedThrough(subrange.last());
    }
    if (subrange.last() == Long.MAX_VALUE) {
      end();
    } else {
      shard.execute(() -> compareFrom(subrange.last() + 1));
    }
  }

  /** A range of tokens with the same replicas. */
  private final class Subrange {
    private final ClusterMetadata metadata;
    private final TableMetadata table;
    private final List<NodeInfo> replicas;
    private final TokenRange tokens;

    /** The last token with the same replicas. */
    private final long lastOfRange;

    /** Least timestamp of the data that is compared. */
    private final long sinceMicros;

    private final List<Result> results = new ArrayList<>();

    /** The parts that differ; null before the first answers. */
    private @Nullable BitSet differing;

    /** The parts whose recent data differs; null before it was compared. */
    private @Nullable BitSet recent;

    /** The parts that differ among those that are being read; empty if all tokens are needed. */
    private List<TokenRange> wanted = List.of();

    private int open;
    private long askedNanos;

    /** The worst refusal; null if there is none. */
    private @Nullable ReplicaRefusal refusal;

    Subrange(
        ClusterMetadata metadata,
        TableMetadata table,
        List<NodeInfo> replicas,
        TokenRange tokens,
        long lastOfRange,
        long sinceMicros) {
      this.metadata = metadata;
      this.table = table;
      this.replicas = replicas;
      this.tokens = tokens;
      this.lastOfRange = lastOfRange;
      this.sinceMicros = sinceMicros;
    }

    /** Returns whether the recent data is compared now, between the two complete comparisons. */
    private boolean comparesRecent() {
      return differing != null && recent == null;
    }

    void sum() {
      sum(tokens, this::answered);
    }

    /** Asks all replicas for checksums. Afterwards there are {@link #results}, or a refusal. */
    private void sum(TokenRange range, Runnable then) {
      results.clear();
      long now = cluster.clock().confirmedSeconds();
      long since = comparesRecent() ? metadata.repairRounds().recentMicros() : sinceMicros;
      // A replica that is back may still have expired values that the others have dropped. They
      // must not count as a difference in a complete comparison. That comparison has all live
      // values, so it still finds each value that a tombstone should cover.
      List<NodeInfo> catchingUp = scope.onlyLacking() ? replicas : List.of();
      Purge purged = PurgeHorizon.purged(metadata, table, tokens.first(), catchingUp, now);
      Purge leftOut = new Purge(purged.beforeSeconds(), purged.belowTimestampMicros(), since);
      Request request = new Request(scope.table, range, now, leftOut);
      Runnable answered =
          () -> {
            if (--open == 0) {
              then.run();
            }
          };
      // Backups and rounds raise the fence. That must not undo the earlier sums of this subrange.
      ClusterMetadata present = ring.metadata();
      long epoch =
          (present.ownershipEpoch() == metadata.ownershipEpoch() ? present : metadata).epoch();
      askedNanos = clock.nanos();
      open = replicas.size();
      for (NodeInfo replica : replicas) {
        TableRepair.this.<Result, ReplicaRefusal>delegate(
            answer -> service.ask(replica, request, epoch, TIMEOUT_NANOS, answer),
            Callback.of(
                result -> {
                  results.add(result);
                  answered.run();
                },
                why -> {
                  refused(new ReplicaRefusal(why.kind(), replica.internode() + ": " + why.why()));
                  answered.run();
                }));
      }
    }

    private void refused(ReplicaRefusal next) {
      if (refusal == null || next.kind().compareTo(refusal.kind()) > 0) {
        refusal = next;
      }
    }

    private void answered() {
      if (refusal == null && comparesRecent()) {
        recent = differingParts();
        sum();
      } else if (refusal == null) {
        long bytes = results.stream().mapToLong(Result::bytes).max().orElse(0);
        if (differing == null) {
          adaptWidth(bytes);
        }
        compare(bytes);
      } else {
        tryAgain(refusal);
      }
    }

    /** A slow answer does not shrink the next subrange, because the link may be the cause. */
    private void adaptWidth(long bytes) {
      double bySize = (double) subrangeBytes() / Math.max(1, bytes);
      double byTime = Math.max(2, SUBRANGE_SECONDS * 1e9 / (clock.nanos() - askedNanos));
      width = Math.min(width, 0x1p62) * Math.clamp(Math.min(bySize, byTime), 1 / GROWTH, GROWTH);
    }

    private BitSet differingParts() {
      BitSet found = new BitSet(RangeSums.PARTS);
      Digest[] first = results.getFirst().parts();
      for (Result other : results) {
        for (int part = 0; part < RangeSums.PARTS; part++) {
          if (!other.parts()[part].equals(first[part])) {
            found.set(part);
          }
        }
      }
      return found;
    }

    private void compare(long bytes) {
      BitSet found = differingParts();
      hasConfirmed &= !found.isEmpty();
      if (differing != null && recent != null) {
        found.and(differing);
        BitSet old = (BitSet) found.clone();
        old.andNot(recent);
        oldDifferences += old.cardinality();
      } else if (!found.isEmpty() && !scope.onlyLacking()) {
        recheck(found, hasConfirmed && pacer.isYielding() ? MAX_RECHECKS - 1 : 0, bytes);
        return;
      }
      differences += found.cardinality();
      repair(found, 0, bytes);
    }

    /**
     * Compares the parts that differ one by one, for as long as they turn out to be equal. Under
     * load, nearly each subrange gets a write between the reads of two replicas, but few parts do.
     */
    private void recheck(BitSet parts, int failures, long bytes) {
      int part = parts.nextSetBit(0);
      hasConfirmed = failures == MAX_RECHECKS && scope.kind == Kind.COMPLETE;
      if (part < 0) {
        done(tokens, bytes);
      } else if (hasConfirmed) {
        // Two more sums would only tell old differences from recent ones, which a check needs.
        differences += parts.cardinality();
        repair(parts, 0, bytes);
      } else if (failures == MAX_RECHECKS || !pacer.isYielding()) {
        differing = parts;
        // Under load there is no calm to wait for, and each subrange would lose that time.
        shard.schedule(failures == 0 ? SETTLE_NANOS : 0, this::sum);
      } else {
        sum(
            new RangeSums(tokens, Purge.NONE).tokens(part),
            () -> {
              if (refusal != null) {
                tryAgain(refusal);
              } else {
                parts.set(part, !differingParts().isEmpty());
                recheck(parts, parts.get(part) ? failures + 1 : 0, bytes);
              }
            });
      }
    }

    private long subrangeBytes() {
      long rate = ofNode.bytesPerSecond();
      long bytes =
          pacer.isYielding() ? Math.min(mostSubrangeBytes, BUSY_SUBRANGE_BYTES) : mostSubrangeBytes;
      return rate == 0 ? bytes : Math.min(bytes, SUBRANGE_SECONDS * rate);
    }

    private void tryAgain(ReplicaRefusal why) {

      boolean isBusy = why.kind() == ReplicaRefusal.Kind.OVERLOADED;
      if (isBusy ? ++timesBusy < MAX_BUSY : ++attempts < MAX_ATTEMPTS) {
        width = Math.min(width, tokens.last() - (double) tokens.first() + 1); // it may have grown
        if (why.isTimeout()) {
          width = Math.max(1, width / GROWTH);
          mostSubrangeBytes = Math.max(LEAST_SUBRANGE_BYTES, subrangeBytes() / 4);
        }
        shard.schedule(backoff.nextNanos(), () -> compareFrom(tokens.first()));
      } else if (why.isTimeout()) {
        // One partition can have too many rows for one checksum. A read gets them page by page.
        read(RangePosition.startOf(tokens.first()), tokens.last(), () -> done(tokens, 0));
      } else {
        leaveOut(why.why());
      }
    }

    /** Skips the remaining tokens that have the same replicas. */
    private void leaveOut(String why) {
      problem(why);
      TokenRange rest = new TokenRange(tokens.first(), lastOfRange);
      skipped.add(rest);
      done(rest, 0);
    }

    /**
     * Reads the parts that differ. Parts that are close to each other are read together.
     *
     * @param from the first part to look at
     */
    private void repair(BitSet parts, int from, long bytes) {
      int part = parts.nextSetBit(from);
      if (part < 0) {
        done(tokens, bytes);
        return;
      }
      long gapParts = GAP_BYTES * RangeSums.PARTS / Math.max(1, bytes);
      int end = endOfRead(parts, part, gapParts);
      RangeSums division = new RangeSums(tokens, Purge.NONE);
      wanted =
          parts.stream()
              .filter(each -> each >= part && each < end)
              .mapToObj(division::tokens)
              .toList();
      read(
          RangePosition.startOf(division.tokens(part).first()),
          division.tokens(end - 1).last(),
          () -> repair(parts, end, bytes));
    }

    /** Returns the first part of the next gap that has more than {@code gapParts} equal parts. */
    private static int endOfRead(BitSet parts, int first, long gapParts) {
      int end = parts.nextClearBit(first);
      while (end < parts.length() && parts.nextSetBit(end) - end <= gapParts) {
        end = parts.nextClearBit(parts.nextSetBit(end));
      }
      return end;
    }

    /**
     * Reads rows from all live replicas, which repairs them. If the read fails, the remaining
     * tokens that have the same replicas are skipped.
     */
    private void read(RangePosition from, long last, Runnable then) {
      if (listener.isCancelled()) {
        stopAt(tokens.first());
        return;
      }

      ReadLimits all = ReadLimits.allInParts(cluster.clock().confirmedSeconds());
      // Rows wait in the same queues as checksums, whose time limits follow the link.
      long limitNanos = TIMEOUT_NANOS;
      for (NodeInfo replica : replicas) {
        limitNanos =
            cluster.internode().backgroundTimeoutNanos(replica, Verb.SUM_RANGE, limitNanos);
      }
      RangeRead read =
          new RangeRead(
              table,
              from,
              last,
              all,
              pacer.isYielding() ? BUSY_PAGE_ROWS : PAGE_ROWS,
              sinceMicros,
              null);
      long beganNanos = clock.nanos();
      long deadlineNanos = beganNanos + limitNanos;
      TableRepair.this.<RangeRows, RequestFailure>delegate(
          answer -> RangeCoordination.startRepair(cluster, read, without(), deadlineNanos, answer),
          Callback.of(
              rows -> {
                RangePosition next = rows.next();
                Runnable following = next == null ? then : () -> read(skipGap(next), last, then);
                shard.schedule(
                    Math.max(
                        pacer.afterElastic(clock.nanos() - beganNanos),
                        ofNode.pauseNanos(rows.sizeBytes())),
                    following);
              },
              failure -> {
                if (failure.code() == ErrorCode.OVERLOADED && ++timesBusy < MAX_BUSY) {
                  shard.schedule(backoff.nextNanos(), () -> read(from, last, then));
                } else {
                  leaveOut(refusal == null ? failure.message() : refusal.why());
                }
              }));
    }

    /** A gap can be far larger than it seems, because the checksums leave out old tombstones. */
    private RangePosition skipGap(RangePosition next) {
      return wanted.stream()
          .filter(part -> part.last() >= next.token())
          .findFirst()
          .filter(part -> part.first() > next.token())
          .map(part -> RangePosition.startOf(part.first()))
          .orElse(next);
    }

    /** Returns the replicas that are down or absent. */
    private Set<UUID> without() {
      Set<UUID> without = new TreeSet<>();
      for (NodeInfo node : metadata.nodes()) {
        if (!replicas.contains(node)) {
          without.add(node.hostId());
        }
      }
      return without;
    }
  }
}
