package io.quorate.feed;

import static io.quorate.environment.Procedure.steps;

import io.quorate.environment.Backoff;
import io.quorate.environment.Callback;
import io.quorate.environment.LogLimit;
import io.quorate.environment.Procedure;
import io.quorate.environment.steps.IrreversibleStep;
import io.quorate.metadata.schema.InternalTable;
import io.quorate.node.config.NodeConfig;
import io.quorate.node.core.NodeCore;
import io.quorate.node.core.Worker;
import io.quorate.node.state.NodeService;
import io.quorate.sstable.RepairState;
import io.quorate.sstable.StorageEngine;
import io.quorate.sstable.commitlog.SyncMode;
import io.quorate.sstable.strategy.CompactionSettings;
import io.quorate.sstable.table.TableSettings;
import java.io.IOException;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the entries of the change feed on this node: stores new ceilings for their stamps, removes
 * old entries, and gives up damaged ones. The floor is on disk before any entry is gone. A node on
 * which no table has had a feed for the time of the retention does nothing. Owned by the first
 * shard.
 */
public final class FeedUpkeep implements NodeService {
  private static final Logger log = LoggerFactory.getLogger(FeedUpkeep.class);
  private static final UUID TABLE = InternalTable.FEED.id();
  private static final long RECONCILE_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(2);
  private static final long WINDOW_NANOS = TimeUnit.HOURS.toNanos(1);

  /**
   * The entries of an hour share an SSTable, which is removed as a whole. They wait for no sync
   * unless the table of their mutation does.
   */
  public static final TableSettings SETTINGS =
      TableSettings.DEFAULT
          .withSyncMode(SyncMode.PERIODIC)
          .withCompaction(
              new CompactionSettings(
                  Map.of(
                      "class", "TimeWindowCompactionStrategy",
                      "compaction_window_unit", "HOURS",
                      "min_threshold", "16")));

  private final NodeCore node;
  private final FeedLog entries;
  private final Executor thread;
  private final Worker storing;
  private final Worker removing;
  private final Backoff backoff;
  private final LogLimit logLimit;

  /** The floor that the next stored state needs because of damage. */
  private long floorOfDamage;

  /** The entries below this stamp were removed since the start. */
  private long removedBelow;

  /** The imports that need the marker on disk. Guarded by this object, which no shard locks. */
  private int imports;

  public FeedUpkeep(NodeCore node, FeedLog entries) {
    this.node = node;
    this.entries = entries;
    this.thread = node.environment().background().serial("change-feed");
    this.storing = node.worker();
    this.removing = node.worker();
    this.backoff = Backoff.afterFailure(node.environment().random());
    this.logLimit = new LogLimit(node.clock());
  }

  /** Returns a time that is longer than any write takes. */
  public static long marginNanos(NodeConfig config) {
    long writeTimeoutMillis = config.timeouts().writeMillis();
    return Math.max(FeedState.MARGIN_NANOS, 4 * TimeUnit.MILLISECONDS.toNanos(writeTimeoutMillis));
  }

  private long marginNanos() {
    return marginNanos(node.config());
  }

  @Override
  public void start() {
    storing.every(RECONCILE_INTERVAL_NANOS, this::reconcile);
  }

  /**
   * Announces that an import adds files, whose rows get no entries. Blocks; called on any thread.
   */
  public synchronized void beginImport() throws IOException {
    FeedState.markImport(node.environment().files(), node.config().dataDirectory(), true);
    imports++;
  }

  /**
   * Follows each {@link #beginImport}. Called on any thread.
   *
   * @param hasUnseenRows true if a table has got a feed meanwhile. This node then counts as lost
   */
  public void endImport(boolean hasUnseenRows) {
    node.shard()
        .execute(() -> {
          if (hasUnseenRows) {
            log.warn(
                "an import finished after its table got a change feed; consumers may have to start over");
            countAsLost();
            reconcile();
          }
          node.worker()
              .start(
                  steps()
                      .until(
                          () -> entries.state().floor() >= floorOfDamage, RECONCILE_INTERVAL_NANOS)
                      .on(thread, this::forgetImport)
                      .ifFailed(why ->
                          log.warn(
                              "cannot record the end of an import: {}. After a restart, consumers of the feed may have to start over. Check the disk",
                              why)));
        });
  }

  private synchronized void forgetImport() throws IOException {
    if (--imports == 0) {
      FeedState.markImport(node.environment().files(), node.config().dataDirectory(), false);
    }
  }

  private void countAsLost() {
    floorOfDamage = entries.nextStamp() + marginNanos();
  }

  private void reconcile() {
    FeedState state = entries.state();
    long now = entries.nextStamp();
    long expired = expiredBelow(state, now);
    boolean hasFeeds = !node.metadata().feeds().isEmpty();
    FeedState next = state.withFloor(floorOfDamage);
    boolean hasEntries = next.floor() < next.busyUntil();
    boolean isLost = now < next.floor() + marginNanos();
    if (hasFeeds || hasEntries || isLost) { // otherwise the stamps may stand still
      next = next.withFloor(expired).extended(now, hasFeeds);
    }
    if (storing.isIdle() && !next.equals(state)) {
      storing.start(store(next));
    }
    if (!removing.isIdle() || !node.life().isNormal()) {
      return;
    }
    if (!node.engine().repairState().quarantinedFiles(TABLE).isEmpty()) {
      removing.start(giveUpDamaged());
    } else if (Math.min(expired, state.floor()) > removedBelow) {
      removing.start(remove(Math.min(expired, state.floor())));
    }
  }

  /** Returns the start of the oldest window that is kept; 0 if no entry is that old. */
  private long expiredBelow(FeedState state, long now) {
    // A first page reaches back by the margin, which a long write timeout makes large.
    long retention =
        Math.max(
            TimeUnit.MILLISECONDS.toNanos(node.config().storage().feedRetentionMillis()),
            marginNanos());
    long window = Math.min(WINDOW_NANOS, retention / 2);
    long stamp = Math.floorDiv(now - retention, window) * window;
    return stamp > state.first() ? stamp : 0;
  }

  private Procedure store(FeedState next) {
    return steps()
        .on(thread, () -> next.store(node.environment().files(), node.config().dataDirectory()))
        .run(() -> entries.use(next))
        .ifFailed(why -> warn("cannot store the state of the change feed", why));
  }

  private Procedure remove(long below) {
    IrreversibleStep.FEED_ENTRIES.reached();
    StorageEngine engine = node.engine();
    return steps()
        // On a full disk the flush fails, and the removal makes room.
        .await(ended -> engine.flush(TABLE, Callback.ended(ended)))
        .io(answer -> engine.maintenance().dropOld(TABLE, below / 1_000, answer))
        .run(() -> removedBelow = below)
        .orElse(why -> pauseAfter("cannot remove old entries of the change feed", why));
  }

  /**
   * Lets this node count as lost, and answers for its entries again. A write that is under way may
   * have lost its entry too, so the floor lies in the future.
   */
  private Procedure giveUpDamaged() {
    log.warn(
        "the change feed has lost entries in a damaged file; its consumers will rely on other replicas");
    RepairState damage = node.engine().repairState();
    return steps()
        .await(ended -> node.engine().maintenance().salvage(TABLE, Callback.ended(ended)))
        .then(() -> {
          Set<Long> files = damage.quarantinedFiles(TABLE);
          countAsLost();
          return steps()
              .until(() -> entries.state().floor() >= floorOfDamage, RECONCILE_INTERVAL_NANOS)
              .io(answer -> damage.forgetQuarantined(TABLE, files, answer));
        })
        .orElse(why -> pauseAfter("cannot give up the damaged entries of the change feed", why));
  }

  private Procedure pauseAfter(String what, String why) {
    warn(what, why);
    return steps().sleep(backoff.nextNanos());
  }

  private void warn(String what, String why) {
    if (logLimit.permits()) {
      log.warn("{}; retrying: {}", what, why);
    }
  }
}
