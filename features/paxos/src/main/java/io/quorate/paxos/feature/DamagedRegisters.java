package io.quorate.paxos.feature;

import static io.quorate.environment.Procedure.NOTHING;
import static io.quorate.environment.Procedure.fail;
import static io.quorate.environment.Procedure.steps;

import io.quorate.coordinator.replica.RegisterStore;
import io.quorate.coordinator.stream.RangeFetch;
import io.quorate.environment.Procedure;
import io.quorate.environment.steps.IrreversibleStep;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.repair.RepairRound;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.schema.InternalTable;
import io.quorate.metadata.schema.KeyspaceMetadata;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.node.core.NodeCore;
import io.quorate.node.core.Worker;
import io.quorate.node.repair.DamagedRows;
import io.quorate.node.repair.RefillFetch;
import io.quorate.node.repair.RepairParts;
import io.quorate.node.repair.RoundServices;
import io.quorate.node.state.NodeService;
import io.quorate.paxos.RegisterRows;
import io.quorate.sstable.RepairState;
import io.quorate.sstable.StorageEngine;
import io.quorate.sstable.row.PartitionRows;
import io.quorate.sstable.row.TokenRange;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Restores the registers of conditional updates after damage to an SSTable or the commit log. This
 * node has forgotten what it promised and accepted for the damaged tokens. It learns this from the
 * other replicas, as a new owner does:
 *
 * <ol>
 *   <li>Recover the readable blocks. Remove the remaining registers of the damaged tokens, because
 *       an old version could show an abandoned proposal as open.
 *   <li>Wait until a repair round has been closed. Then replicas refuse all requests that this node
 *       answered before. If such an answer was part of a majority, another replica has given it
 *       too.
 *   <li>Fetch the registers from all other replicas. If a replica has damaged registers too, fetch
 *       its readable ones. It needs those of this node, so waiting for it would never end.
 *   <li>Fetch the rows of these registers, so that this node has the updates that they call
 *       applied.
 * </ol>
 *
 * <p>If a majority has lost registers, an update that was decided may be unknown to the others. The
 * node then votes again only when the operator has accepted the loss for the keyspace.
 *
 * <p>Owned by the first shard.
 */
public final class DamagedRegisters implements NodeService {
  private static final Logger log = LoggerFactory.getLogger(DamagedRegisters.class);
  private static final long RECONCILE_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(5);
  private static final long ROUND_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  private static final UUID TABLE = InternalTable.REGISTERS.id();

  private final NodeCore node;
  private final RoundServices rounds;
  private final DamagedRows rows;
  private final RepairState state;
  private final Worker worker;
  private final RangeFetch.Services fetches;
  private final RegisterStore store;

  /** The reason of the last failure, which is not logged again. */
  private String trouble = "";

  public DamagedRegisters(RepairParts repair, RangeFetch.Services fetches, RegisterStore store) {
    this.store = store;
    this.rounds = repair.services();
    this.node = rounds.node();
    this.rows = repair.damage();
    this.state = node.engine().repairState();
    this.worker = node.worker();
    this.fetches = fetches;
  }

  @Override
  public void start() {
    worker.every(RECONCILE_INTERVAL_NANOS, this::reconcile);
  }

  private void reconcile() {
    if (worker.isIdle() && !damagedTokens().isEmpty()) {
      worker.start(
          steps()
              .io(answer -> node.engine().maintenance().salvage(TABLE, answer))
              .then(() -> new Refill().restore())
              .ifFailed(this::explain)
              .onlyWhile(node.life()::isNormal));
    }
  }

  private List<TokenRange> damagedTokens() {
    return state.damagedTokens().getOrDefault(TABLE, List.of());
  }

  private void explain(String why) {
    if (!why.equals(trouble)) {
      trouble = why;
      state.explainDamage(TABLE, why);
      log.warn(
          "cannot restore the damaged registers of conditional updates yet: {}. The node tries again by itself. Start any node that is down",
          why);
    }
  }

  private record Received(UUID table, TokenRange token) {}

  /** The restoration of the registers that are damaged at its start. */
  private final class Refill implements RefillFetch.Progress {
    private final Set<Long> files = state.quarantinedFiles(TABLE);
    private final List<TokenRange> damaged = damagedTokens();

    /** The partitions whose registers the present fetch has received. */
    private final List<Received> received = new ArrayList<>();

    /** The forgotten requests were planned under this epoch, or earlier. */
    private long forgottenEpoch;

    /** The keyspaces in which a majority of the replicas has lost registers. */
    private final Set<String> doubtful = new TreeSet<>();

    Procedure restore() {
      IrreversibleStep.REGISTERS_BESIDE_DAMAGE.reached();
      StorageEngine engine = node.engine();
      return steps()
          .await(store::forgetRegisters)
          .io(answer -> engine.maintenance().removeOld(TABLE, damaged, Long.MAX_VALUE, answer))
          // Before a restart, this node may have answered under newer metadata than it has now.
          .then(untilDone(node.catchUp()))
          .run(this::requestRound)
          .then(
              untilDone(
                  steps().then(this::awaitFence).then(this::fetchAll).then(this::requireConsent)))
          .io(engine::flushAll)
          .await(store::forgetRegisters)
          .io(answer -> state.forgetQuarantined(TABLE, files, answer))
          .run(this::end);
    }

    private Procedure untilDone(Procedure step) {
      return step.retry(() -> RECONCILE_INTERVAL_NANOS, DamagedRegisters.this::explain);
    }

    private void requestRound() {
      forgottenEpoch = node.metadata().epoch();
      rounds.data().lacking().add(node.hostId(), forgottenEpoch);
      trouble = "it waits for the next repair round";
      state.explainDamage(TABLE, trouble);
    }

    /** Waits until replicas refuse the requests that this node has forgotten. */
    private Procedure awaitFence() {
      ClusterMetadata metadata = node.metadata();
      // A change of ownership is no reason to wait: it may need these registers. Each decision
      // during a change has a majority of the old replicas and of the new ones.
      if (metadata.repairRounds().fence() > forgottenEpoch || !metadata.hasTables()) {
        return NOTHING;
      }
      RepairRound round = metadata.repairRounds().newest();
      if (round.step() == RepairRound.Step.COMPARING && !round.absent().contains(node.hostId())) {
        rounds.leaveRound(); // the comparison may need reads that this node refuses
      }
      return steps().sleep(ROUND_POLL_NANOS).then(this::awaitFence);
    }

    private Procedure fetchAll() {
      ClusterMetadata metadata = node.metadata();
      // The floor replaces the promises of deleted registers, which other replicas may still have.
      List<TokenRange> tokens =
          TokenRange.anyContains(damaged, store.floorToken()) ? List.of(TokenRange.ALL) : damaged;
      List<Procedure> fetchesOfSubranges = new ArrayList<>();
      doubtful.clear();
      for (KeyspaceMetadata keyspace : metadata.storedKeyspaces()) {
        // The tables of a keyspace have the same sources, and their registers are stored together.
        List<TableMetadata> tables = List.copyOf(keyspace.tables().values());
        if (tables.isEmpty()) {
          continue;
        }
        List<UUID> ids = tables.stream().map(TableMetadata::id).toList();
        for (DamagedRows.Subrange subrange :
            DamagedRows.subranges(metadata, node.hostId(), tables.getFirst(), tokens)) {
          fetchesOfSubranges.add(fetch(keyspace.name(), ids, subrange));
        }
      }
      return steps().forEach(fetchesOfSubranges, each -> each);
    }

    private Procedure fetch(String keyspace, List<UUID> tables, DamagedRows.Subrange subrange) {
      List<NodeInfo> undamaged = new ArrayList<>(subrange.sources());
      return steps()
          .forEach(
              subrange.sources(),
              source ->
                  fetchRegistersAndRows(
                      new RefillFetch(source, tables, subrange.tokens(), true),
                      () -> undamaged.remove(source)))
          .run(() -> {
            if (subrange.mayBeLost(undamaged)) {
              doubtful.add(keyspace);
            }
          });
    }

    /** No command names a retired table, so the consent for the other tables covers it. */
    private Procedure requireConsent() {
      for (String name : doubtful) {
        KeyspaceMetadata named = node.metadata().keyspace(name);
        Collection<TableMetadata> tables = named == null ? List.of() : named.tables().values();
        if (tables.isEmpty() || !tables.stream().allMatch(it -> rows.isAccepted(it.id(), files))) {
          String command = tables.isEmpty() ? "autosnapshot clear" : "acceptloss";
          return fail(
              ("the last conditional updates in keyspace %s may be lost, because too few of their"
                      + " replicas are undamaged. Give them up with 'nodetool %s %s' on this node")
                  .formatted(name, command, name.split("@", 2)[0]));
        }
      }
      return NOTHING;
    }

    private Procedure fetchRegistersAndRows(RefillFetch part, Runnable isDamaged) {
      NodeInfo source = part.source();
      if (!node.isAlive(source.hostId())) {
        return fail(DamagedRows.waitsFor(source));
      }
      received.clear();
      Procedure readable = part.readable(fetches, this).run(isDamaged);
      return part.all(fetches, this, refusal -> readable)
          .forEach(
              received,
              rows ->
                  new RefillFetch(source, List.of(rows.table()), rows.token(), false)
                      .all(fetches, this, Procedure::fail));
    }

    @Override
    public void receivedRegisters(PartitionRows registers) {
      TokenRange token = new TokenRange(registers.token(), registers.token());
      RegisterRows.tablesOf(registers.fragment())
          .forEach(table -> received.add(new Received(table, token)));
    }

    private void end() {
      if (!doubtful.isEmpty()) {
        log.warn(
            "the loss of conditional updates in {} is accepted. Check the last conditional updates of your application",
            doubtful);
      }
      log.info("the damaged registers of conditional updates have been restored");
      trouble = "";
    }
  }
}
