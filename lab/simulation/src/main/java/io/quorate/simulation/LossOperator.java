package io.quorate.simulation;

import io.quorate.environment.Callback;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.schema.KeyspaceMetadata;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.node.RunningNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * Acts when a node says that no replica can restore its damaged rows. The operator has a copy of
 * each SSTable from before its damage, and puts it into the quarantine. So no row is lost in the
 * end, and the checkers need no excuse: each read in between must be right or refused.
 *
 * <p>Without a copy, the operator accepts the loss. The checkers then report any write that is
 * gone.
 */
final class LossOperator {
  private static final int LOOK_MILLIS = 2_000;

  private final Simulation run;

  /** Never iterated. */
  private final Map<Original, byte[]> copies = new HashMap<>();

  private boolean isWatching;

  private record Original(SimulatedHost host, Path file) {}

  LossOperator(Simulation run) {
    this.run = run;
  }

  /** Called before an SSTable is damaged. */
  void keepCopy(SimulatedHost host, Path file) throws IOException {
    host.disk().cancelPowerLoss(); // it would strike the operator
    copies.putIfAbsent(new Original(host, file), host.disk().readAll(file));
    watch();
  }

  void watch() {
    if (!isWatching) {
      isWatching = true;
      run.after(LOOK_MILLIS, this::look);
    }
  }

  private void look() {
    for (SimulatedHost host : run.cluster.serving()) {
      RunningNode node = run.cluster.node(host);
      ClusterMetadata metadata = node.core().metadata();
      for (String trouble : node.engine().repairState().refillTroubles()) {
        for (KeyspaceMetadata keyspace : metadata.storedKeyspaces()) {
          for (TableMetadata table : keyspace.tables().values()) {
            String command = "'nodetool acceptloss " + keyspace.name();
            boolean hasLostRows =
                trouble.contains("rows of " + table + " may be lost")
                    && !node.engine().repairState().quarantinedFiles(table.id()).isEmpty();
            boolean hasLostUpdates =
                trouble.contains(command + "'") && metadata.retirementOf(table.id()) == null;
            if (hasLostUpdates || (hasLostRows && !restore(host, table))) {
              run.story.tell("the operator accepts the loss of " + table + " on " + host.name());
              run.story.count("accepted_losses");
              node.parts().repair().damage().acceptLoss(table, () -> {});
            }
          }
        }
      }
    }
    run.after(LOOK_MILLIS, this::look);
  }

  /** Returns false if the operator has no copy of a damaged file. */
  private boolean restore(SimulatedHost host, TableMetadata table) {
    RunningNode node = run.cluster.node(host);
    Set<Long> numbers = node.engine().repairState().quarantinedFiles(table.id());
    boolean hasCopy = false;
    for (long number : numbers) {
      Path file = Path.of("/data/storage/tables", table.id().toString(), number + ".sst");
      byte[] copy = copies.get(new Original(host, file));
      if (copy != null) {
        hasCopy = true;
        try {
          Path aside = Path.of("/data/storage/quarantine", table.id() + "-" + number + ".sst");
          host.disk().cancelPowerLoss();
          host.disk().replace(aside, copy);
          run.story.tell("the operator restores " + file + " on " + host.name());
          run.story.count("restored_files");
        } catch (IOException e) {
          run.story.tell("the operator cannot restore " + file + " yet: " + e.getMessage());
        }
      }
    }
    node.engine().maintenance().salvage(table.id(), Callback.ended(() -> {}));
    return hasCopy;
  }
}
