package io.quorate.node.data;

import io.quorate.environment.LogLimit;
import io.quorate.environment.Procedure;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.node.core.NodeCore;
import io.quorate.node.core.Worker;
import io.quorate.node.state.NodeService;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Flushes the tables that have a {@code memtable_flush_period_in_ms}. Without durable writes, this
 * period bounds the writes that a crash loses. A period is rounded up to whole seconds.
 *
 * <p>Owned by the first shard.
 */
final class PeriodicFlushes implements NodeService {
  private static final Logger log = LoggerFactory.getLogger(PeriodicFlushes.class);

  private final NodeCore node;
  private final Worker worker;
  private final LogLimit logLimit;

  /** The tables whose flush has not ended. Never iterated. */
  private final Set<UUID> flushing = new HashSet<>();

  private List<TableMetadata> tables = List.of();
  private long schemaEpoch = -1;

  /** The number of ticks. They begin when the first table gets a period. */
  private long seconds;

  PeriodicFlushes(NodeCore node) {
    this.node = node;
    this.worker = node.worker();
    this.logLimit = new LogLimit(node.clock());
  }

  @Override
  public void start() {
    node.ring().onMetadata(this::follow);
    follow(node.metadata());
  }

  private void follow(ClusterMetadata metadata) {
    if (metadata.schemaEpoch() != schemaEpoch) {
      schemaEpoch = metadata.schemaEpoch();
      tables =
          metadata.keyspaces().stream()
              .flatMap(keyspace -> keyspace.tables().values().stream())
              .filter(table -> table.options().memtableFlushPeriodMillis() > 0)
              .toList();
    }
    if (seconds == 0 && !tables.isEmpty()) {
      worker.every(TimeUnit.SECONDS.toNanos(1), this::tick);
    }
  }

  private void tick() {
    seconds++;
    for (TableMetadata table : tables) {
      int periodSeconds = Math.ceilDiv(table.options().memtableFlushPeriodMillis(), 1_000);
      if (seconds % periodSeconds == 0 && node.life().isNormal() && flushing.add(table.id())) {
        worker.start(flush(table));
      }
    }
  }

  private Procedure flush(TableMetadata table) {
    return Procedure.steps()
        .io(answer -> node.engine().flush(table.id(), answer))
        .ifFailed(why -> {
          if (logLimit.permits()) {
            log.warn(
                "cannot flush {} after its memtable_flush_period_in_ms: {}. The node tries again by itself. Check the disk",
                table,
                why);
          }
        })
        .run(() -> flushing.remove(table.id()));
  }
}
