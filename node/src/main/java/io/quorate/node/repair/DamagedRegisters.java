package io.quorate.node.repair;

import io.quorate.coordinator.stream.RangeFetch;
import io.quorate.environment.Answer;
import io.quorate.environment.Done;
import io.quorate.environment.FileFailure;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.NodeInfo;
import io.quorate.metadata.RepairRound;
import io.quorate.metadata.schema.InternalTable;
import io.quorate.metadata.schema.KeyspaceMetadata;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.node.state.NodeService;
import io.quorate.sstable.row.RangePosition;
import io.quorate.sstable.row.TokenRange;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Restores the registers of conditional updates after one of their SSTables was damaged. This node
 * has forgotten what it promised and accepted for the damaged tokens. It learns this from the other
 * replicas, as a new owner does:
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
 * <p>Owned by the metadata ring's shard.
 */
public final class DamagedRegisters implements NodeService {
  private static final Logger log = LoggerFactory.getLogger(DamagedRegisters.class);
  private static final long LOOK_EVERY_NANOS = TimeUnit.SECONDS.toNanos(5);
  private static final long ROUND_LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  private final RoundServices node;
  private final RangeFetch.Services fetches;
  private final Predicate<UUID> alive;

  /** The reason of the last failure, which is not logged again. */
  private String trouble = "";

  /**
   * @param alive returns whether another node is considered alive
   */
  public DamagedRegisters(RoundServices node, RangeFetch.Services fetches, Predicate<UUID> alive) {
    this.node = node;
    this.fetches = fetches;
    this.alive = alive;
  }

  @Override
  public void start() {
    look();
  }

  private void look() {
    if (damagedTokens().isEmpty()) {
      after(LOOK_EVERY_NANOS, this::look);
    } else {
      node.engine()
          .maintenance()
          .salvage(
              InternalTable.REGISTERS.id(),
              then(() -> fetches.acceptor().forgetRegisters(new Refill()::removeRemains)));
    }
  }

  private List<TokenRange> damagedTokens() {
    return node.engine()
        .repairState()
        .damagedTokens()
        .getOrDefault(InternalTable.REGISTERS.id(), List.of());
  }

  private void after(long nanos, Runnable task) {
    node.shard()
        .schedule(
            nanos,
            () -> {
              if (node.life().isNormal()) {
                task.run();
              }
            });
  }

  /** Returns an answer that continues on the shard. After a failure, all steps are repeated. */
  private Answer<Done, IOException> then(Runnable next) {
    return Answer.of(
        done -> node.shard().execute(next),
        failure -> retry(FileFailure.describe(failure), this::look));
  }

  /** Repeats a step later. Safe for any thread. */
  private void retry(String why, Runnable step) {
    node.shard()
        .execute(() -> {
          if (!why.equals(trouble)) {
            trouble = why;
            node.engine().repairState().explainDamage(InternalTable.REGISTERS.id(), why);
            log.warn("cannot restore the damaged registers of conditional updates yet: {}", why);
          }
          after(LOOK_EVERY_NANOS, step);
        });
  }

  /** The data that a part fetches. */
  private enum Content {
    REGISTERS,
    /** The registers of a source that has refused, because it has damage too. */
    READABLE_REGISTERS,
    ROWS
  }

  /** The fetch of registers, or of rows, from one replica. */
  private record Part(NodeInfo source, UUID table, TokenRange tokens, Content content) {}

  /** The restoration of the registers that are damaged at its start. */
  private final class Refill {
    private final Set<Long> files =
        node.engine().repairState().quarantinedFiles(InternalTable.REGISTERS.id());
    private final List<TokenRange> damaged = damagedTokens();
    private final ArrayDeque<Part> parts = new ArrayDeque<>();

    /** The forgotten requests were planned under this epoch, or earlier. */
    private long forgottenEpoch;

    /** The keyspaces whose registers no other node has. */
    private final Set<String> withoutSource = new TreeSet<>();

    /** The addresses of the sources that had damaged registers too. */
    private final Set<String> damagedSources = new TreeSet<>();

    void removeRemains() {
      node.engine()
          .flush(
              InternalTable.REGISTERS.id(),
              then(() ->
                  node.engine()
                      .maintenance()
                      .removeOld(
                          InternalTable.REGISTERS.id(),
                          damaged,
                          Long.MAX_VALUE,
                          then(this::requestRound))));
    }

    private void requestRound() {
      // Before a restart, this node may have answered under newer metadata than it has now.
      node.ring()
          .catchUp(
              node.environment().clock().nanos() + LOOK_EVERY_NANOS,
              () ->
                  node.shard()
                      .execute(() -> {
                        forgottenEpoch = node.ring().metadata().epoch();
                        node.lacking().add(node.hostId(), forgottenEpoch);
                        plan();
                      }),
              why -> retry(why, this::requestRound));
    }

    /** Plans the fetches, as soon as replicas refuse the requests that this node has forgotten. */
    private void plan() {
      ClusterMetadata metadata = node.ring().metadata();
      // A change of ownership is no reason to wait: it may need these registers. Each decision
      // during a change has a majority of the old replicas and of the new ones.
      if (metadata.repairRounds().fence() <= forgottenEpoch && metadata.hasTables()) {
        RepairRound round = metadata.repairRounds().newest();
        if (round.step() == RepairRound.Step.COMPARING && !round.absent().contains(node.hostId())) {
          node.leaveRound(); // the comparison may need reads that this node refuses
        }
        after(ROUND_LOOK_NANOS, this::plan);
        return;
      }
      // The floor replaces the promises of deleted registers, which other replicas may still have.
      List<TokenRange> tokens =
          TokenRange.anyContains(damaged, RangeFetch.FLOOR_TOKEN)
              ? List.of(TokenRange.ALL)
              : damaged;
      parts.clear();
      for (KeyspaceMetadata keyspace : metadata.keyspaces()) {
        for (TableMetadata table : keyspace.tables().values()) {
          for (DamagedRows.Piece piece :
              DamagedRows.pieces(metadata, node.hostId(), table, tokens)) {
            if (piece.sources().isEmpty()) {
              withoutSource.add(keyspace.name());
            }
            piece
                .sources()
                .forEach(source ->
                    parts.add(new Part(source, table.id(), piece.tokens(), Content.REGISTERS)));
          }
        }
      }
      fetchNext();
    }

    private void fetchNext() {
      Part part = parts.poll();
      if (part == null) {
        node.engine()
            .flushAll(then(() -> fetches.acceptor().forgetRegisters(this::answerRequests)));
        return;
      }
      if (!alive.test(part.source.hostId())) {
        retry(DamagedRows.waitsFor(part.source), this::plan);
        return;
      }
      RangeFetch.Listener listener =
          new RangeFetch.Listener() {
            @Override
            public void receivedRegisters(long token) {
              parts.addFirst(
                  new Part(part.source, part.table, new TokenRange(token, token), Content.ROWS));
            }

            @Override
            public void reached(RangePosition position, long bytes) {}

            @Override
            public void done() {
              if (part.content == Content.READABLE_REGISTERS) {
                damagedSources.add(part.source.internode().brief());
              }
              fetchNext();
            }

            @Override
            public void refused(String why) {
              if (part.content == Content.REGISTERS) {
                parts.addFirst(
                    new Part(part.source, part.table, part.tokens, Content.READABLE_REGISTERS));
                fetchNext();
              } else {
                failed(why);
              }
            }

            @Override
            public void failed(String why) {
              retry(why, Refill.this::plan);
            }
          };
      RangeFetch fetch =
          new RangeFetch(
              fetches,
              part.source,
              part.table,
              part.content != Content.ROWS,
              false,
              part.tokens.last(),
              listener);
      (part.content == Content.READABLE_REGISTERS ? fetch.acceptingDamage() : fetch)
          .start(RangePosition.startOf(part.tokens.first()));
    }

    private void answerRequests() {
      node.engine()
          .repairState()
          .forgetQuarantined(InternalTable.REGISTERS.id(), files, then(this::end));
    }

    private void end() {
      if (!withoutSource.isEmpty()) {
        log.warn(
            "no other node has the damaged registers of {}: conditional updates that were"
                + " in progress may be lost",
            withoutSource);
      }
      if (!damagedSources.isEmpty()) {
        log.warn(
            "the registers of {} were damaged too: a conditional update is lost if only nodes with"
                + " damage had accepted it, and none had applied it yet",
            damagedSources);
      }
      log.info("the damaged registers of conditional updates have been restored");
      trouble = "";
      after(LOOK_EVERY_NANOS, DamagedRegisters.this::look);
    }
  }
}
