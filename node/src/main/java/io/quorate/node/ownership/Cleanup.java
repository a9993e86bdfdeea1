package io.quorate.node.ownership;

import io.quorate.environment.Answer;
import io.quorate.environment.Clock;
import io.quorate.environment.Done;
import io.quorate.environment.Shard;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.schema.KeyspaceMetadata;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.node.core.RaftMetadataRing;
import io.quorate.node.state.Lifecycle;
import io.quorate.node.state.NodeService;
import io.quorate.sstable.StorageEngine;
import io.quorate.sstable.row.TokenRange;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Frees the space of the rows that this node does not own any more. It looks for such rows after
 * each start and after each change of ownership, table by table. The indexes of the SSTables tell
 * whether there are any, so nothing has to be remembered across a restart.
 *
 * <p>Before it removes a row, the node catches up with the metadata ring, and stores the metadata
 * durably. With older metadata it could remove rows that it has just gained, or answer reads of the
 * removed rows after a power loss.
 *
 * <p>Owned by the metadata ring's shard.
 */
public final class Cleanup implements NodeService {
  private static final Logger log = LoggerFactory.getLogger(Cleanup.class);

  /** The pause before a look. Requests that were planned with the old owners end meanwhile. */
  private static final long DELAY_NANOS = TimeUnit.SECONDS.toNanos(10);

  /** The pause after a cleanup that has failed or was cancelled. */
  private static final long REST_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final Clock clock;
  private final Shard shard;
  private final UUID hostId;
  private final Lifecycle life;
  private final RaftMetadataRing ring;
  private final StorageEngine engine;

  /** For each keyspace, the tokens outside of which this node is known to have no rows. */
  private final Map<String, List<TokenRange>> clean = new HashMap<>();

  /** The last ownership epoch, and the changes that were under way. */
  private List<Long> ownership = List.of();

  /** The pause before the next look; 0 if none is needed. */
  private long nextLookNanos;

  private boolean isLooking;

  public Cleanup(
      Clock clock,
      Shard shard,
      UUID hostId,
      Lifecycle life,
      RaftMetadataRing ring,
      StorageEngine engine) {
    this.clock = clock;
    this.shard = shard;
    this.hostId = hostId;
    this.life = life;
    this.ring = ring;
    this.engine = engine;
  }

  /**
   * Returns the tokens of a keyspace whose rows a node keeps. A node that was removed keeps
   * everything, because it may have the last copy. So do the nodes of a keyspace whose replication
   * names no node at all.
   */
  public static List<TokenRange> keptTokens(
      ClusterMetadata metadata, UUID hostId, String keyspace) {
    return metadata.member(hostId) == null
            || metadata.keyspace(keyspace) == null
            || metadata.replicas(keyspace, 0).isEmpty()
        ? List.of(TokenRange.ALL)
        : metadata.ownedTokens(hostId, keyspace);
  }

  @Override
  public void start() {

    ring.onMetadata(newer -> shard.execute(() -> follow(newer)));
    follow(ring.metadata());
  }

  private void follow(ClusterMetadata metadata) {
    List<Long> now = new ArrayList<>(List.of(metadata.ownershipEpoch()));
    metadata.transitions().forEach(transition -> now.add(transition.number()));
    if (!now.equals(ownership)) {
      ownership = now;
      if (metadata.transitions().stream().anyMatch(each -> each.receivers().contains(hostId))) {
        clean.clear(); // if the change is cancelled, the node has more rows for the same tokens
      }
      lookAfter(DELAY_NANOS);
    }
  }

  /** Plans a look. If one is under way, the pause begins at its end. */
  private void lookAfter(long nanos) {
    nextLookNanos = Math.max(nextLookNanos, nanos);
    if (!isLooking) {
      endLook();
    }
  }

  private void endLook() {
    isLooking = nextLookNanos > 0 && life.isNormal();
    if (isLooking) {
      ClusterMetadata settled = ring.metadata();
      shard.schedule(nextLookNanos, () -> look(settled));
      nextLookNanos = 0;
    }
  }

  /**
   * @param settled the metadata from before the pause
   */
  private void look(ClusterMetadata settled) {
    ArrayDeque<TableMetadata> tables = new ArrayDeque<>();
    Map<String, List<TokenRange>> kept = new HashMap<>();
    clean.keySet().removeIf(keyspace -> settled.keyspace(keyspace) == null);
    for (KeyspaceMetadata keyspace : settled.keyspaces()) {
      List<TokenRange> tokens = keptTokens(settled, hostId, keyspace.name());
      kept.put(keyspace.name(), tokens);
      boolean hasChanged = !tokens.equals(clean.put(keyspace.name(), tokens));
      if (hasChanged && !tokens.equals(List.of(TokenRange.ALL))) {
        tables.addAll(keyspace.tables().values());
      }
    }
    lookAtNext(tables, kept);
  }

  private void lookAtNext(ArrayDeque<TableMetadata> tables, Map<String, List<TokenRange>> kept) {
    TableMetadata table = tables.poll();
    if (table == null || !life.isNormal()) {
      endLook();
      return;
    }
    List<TokenRange> tokens = Objects.requireNonNull(kept.get(table.keyspace()));
    Runnable next = () -> lookAtNext(tables, kept);
    engine.hasEntriesIn(
        table.id(),
        TokenRange.complement(tokens),
        hasOthers -> shard.execute(hasOthers ? () -> cleanUp(table, tokens, next) : next));
  }

  /** Removes the rows that are outside of some tokens, and that this node does not own now. */
  private void cleanUp(TableMetadata table, List<TokenRange> tokens, Runnable next) {
    // The next look finds out whether rows are left, for example in a memtable.
    clean.remove(table.keyspace());
    Answer<Done, String> ended =
        Answer.<Done, String>of(
                done -> {
                  lookAfter(DELAY_NANOS);
                  next.run();
                },
                why -> {
                  log.warn(
                      "cannot yet remove the rows of {} that this node does not own: {}",
                      table,
                      why);
                  lookAfter(REST_NANOS);
                  next.run();
                })
            .on(shard);
    Supplier<List<TokenRange>> kept =
        () ->
            Stream.concat(
                    tokens.stream(), keptTokens(ring.metadata(), hostId, table.keyspace()).stream())
                .toList();
    Runnable remove =
        () ->
            engine
                .maintenance()
                .cleanup(
                    table.id(),
                    kept,
                    Answer.of(
                        ended::succeeded,
                        failure -> ended.failed(String.valueOf(failure.getMessage()))));
    // On a full disk the flush fails, and the cleanup is needed all the more.
    Runnable flush = () -> engine.flush(table.id(), Answer.ended(remove));
    ring.catchUp(clock.nanos() + DELAY_NANOS, () -> ring.whenDurable(flush), ended::failed);
  }
}
