package io.quorate.node.ownership;

import static io.quorate.environment.Procedure.NOTHING;
import static io.quorate.environment.Procedure.steps;

import io.quorate.environment.Callback;
import io.quorate.environment.Procedure;
import io.quorate.environment.steps.IrreversibleStep;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.schema.KeyspaceMetadata;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.node.core.NodeCore;
import io.quorate.node.core.Worker;
import io.quorate.node.state.NodeService;
import io.quorate.sstable.StorageEngine;
import io.quorate.sstable.row.TokenRange;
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
 * <p>Owned by the first shard.
 */
public final class Cleanup implements NodeService {
  private static final Logger log = LoggerFactory.getLogger(Cleanup.class);

  /** The pause before a pass. Requests that were planned with the old owners end meanwhile. */
  private static final long DELAY_NANOS = TimeUnit.SECONDS.toNanos(10);

  /** The pause after a cleanup that has failed or was cancelled. */
  private static final long REST_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final NodeCore node;
  private final Worker worker;

  /** For each keyspace, the tokens outside of which this node is known to have no rows. */
  private final Map<String, List<TokenRange>> clean = new HashMap<>();

  /** The last ownership epoch, and the changes that were under way. */
  private List<Long> ownership = List.of();

  /** The pause before the next pass; 0 if none is needed. */
  private long nextPassNanos;

  Cleanup(NodeCore node) {
    this.node = node;
    this.worker = node.worker();
  }

  /**
   * Returns the tokens of a keyspace whose rows a node keeps. A node that was removed keeps
   * everything, because it may have the last copy. So do the nodes of a keyspace whose replication
   * names no node at all.
   */
  public static List<TokenRange> keptTokens(
      ClusterMetadata metadata, UUID hostId, String keyspace) {
    return metadata.member(hostId) == null
            || metadata.storedKeyspace(keyspace) == null
            || metadata.replicas(keyspace, 0).isEmpty()
        ? List.of(TokenRange.ALL)
        : metadata.placement().ownedTokens(hostId, keyspace);
  }

  @Override
  public void start() {
    node.ring().onMetadata(newer -> node.shard().execute(() -> follow(newer)));
    follow(node.metadata());
  }

  private void follow(ClusterMetadata metadata) {
    List<Long> now = new ArrayList<>(List.of(metadata.ownershipEpoch()));
    metadata.transitions().forEach(transition -> now.add(transition.number()));
    if (!now.equals(ownership)) {
      ownership = now;
      UUID self = node.hostId();
      if (metadata.transitions().stream().anyMatch(each -> each.receivers().contains(self))) {
        clean.clear(); // if the change is cancelled, the node has more rows for the same tokens
      }
      reconcileAfter(DELAY_NANOS);
    }
  }

  /** Plans a pass. If one is under way, the pause begins at its end. */
  private void reconcileAfter(long nanos) {
    nextPassNanos = Math.max(nextPassNanos, nanos);
    if (worker.isIdle()) {
      worker.start(plannedPasses().onlyWhile(node.life()::isNormal));
    }
  }

  private Procedure plannedPasses() {
    long pauseNanos = nextPassNanos;
    nextPassNanos = 0;
    ClusterMetadata settled = node.metadata();
    return pauseNanos == 0
        ? NOTHING
        : steps().sleep(pauseNanos).then(() -> reconcile(settled)).then(this::plannedPasses);
  }

  /**
   * @param settled the metadata from before the pause
   */
  private Procedure reconcile(ClusterMetadata settled) {
    List<Procedure> tables = new ArrayList<>();
    clean.keySet().removeIf(keyspace -> settled.storedKeyspace(keyspace) == null);
    for (KeyspaceMetadata keyspace : settled.storedKeyspaces()) {
      List<TokenRange> tokens = keptTokens(settled, node.hostId(), keyspace.name());
      boolean hasChanged = !tokens.equals(clean.put(keyspace.name(), tokens));
      if (hasChanged && !tokens.equals(List.of(TokenRange.ALL))) {
        keyspace.tables().values().forEach(table -> tables.add(reconcileTable(table, tokens)));
      }
    }
    return steps().forEach(tables, each -> each);
  }

  private Procedure reconcileTable(TableMetadata table, List<TokenRange> kept) {
    return steps()
        .<Boolean>receive(
            answer -> node.engine().hasEntriesIn(table.id(), TokenRange.complement(kept), answer),
            hasOthers -> hasOthers ? cleanUp(table, kept) : NOTHING);
  }

  /** Removes the rows that are outside of some tokens, and that this node does not own now. */
  private Procedure cleanUp(TableMetadata table, List<TokenRange> tokens) {
    // The next pass finds out whether rows are left, for example in a memtable.
    clean.remove(table.keyspace());
    IrreversibleStep.CLEANUP.reached();
    StorageEngine engine = node.engine();
    return node.catchUp()
        .await(node.ring()::whenDurable)
        // A flush also waits until the cut of a backup has retained its rows.
        // On a full disk the flush fails, and the cleanup is needed all the more.
        .await(ended -> engine.flush(table.id(), Callback.ended(ended)))
        .io(answer ->
            engine.maintenance().cleanup(table.id(), orOwned(node, table, tokens), answer))
        .run(() -> reconcileAfter(DELAY_NANOS))
        .ifFailed(why -> {
          if (node.metadata().table(table.id()) != null) {
            log.warn(
                "cannot yet remove the rows of {} that this node does not own: {}. The node tries again by itself. If this repeats, check the disk",
                table,
                why);
          }
          reconcileAfter(REST_NANOS);
        });
  }

  /**
   * Returns the source of the tokens that a cleanup keeps. It may begin much later, so it keeps
   * also the tokens that the node owns then.
   *
   * @param tokens those that the node keeps according to durable metadata
   */
  public static Supplier<List<TokenRange>> orOwned(
      NodeCore node, TableMetadata table, List<TokenRange> tokens) {
    return () -> {
      // The keyspace of a table gets another name when it is dropped.
      TableMetadata now = Objects.requireNonNullElse(node.metadata().table(table.id()), table);
      List<TokenRange> owned = keptTokens(node.metadata(), node.hostId(), now.keyspace());
      return Stream.concat(tokens.stream(), owned.stream()).toList();
    };
  }
}
