package io.quorate.node;

import io.quorate.environment.Callback;
import io.quorate.environment.FileFailure;
import io.quorate.environment.FileSystem;
import io.quorate.environment.LogLimit;
import io.quorate.node.config.StartupException;
import io.quorate.node.core.NodeCore;
import io.quorate.node.disk.Inventory;
import io.quorate.node.disk.Inventory.Loss;
import io.quorate.node.disk.Inventory.Part;
import io.quorate.node.repair.ClosedRound;
import io.quorate.node.state.NodeState;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Acts on the losses that the {@link Inventory} finds. A node gives up lost hints, and writes a
 * lost SSTable again from its open file. After any other loss it stops, and does not start.
 *
 * <p>Owned by a thread of its own.
 */
final class LostFiles {
  private static final Logger log = LoggerFactory.getLogger(LostFiles.class);
  private static final String ACCEPTANCE = "ACCEPT_LOSS";
  private static final long CHECK_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long FLUSH_NANOS = TimeUnit.SECONDS.toNanos(30);
  private static final long REWRITE_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final Inventory inventory;
  private final NodeParts parts;
  private final NodeCore node;
  private final Executor thread;
  private final LogLimit logLimit;

  /** The directories of the tables whose SSTables are being written again. */
  private final Set<Path> rewriting = new HashSet<>();

  LostFiles(Inventory inventory, NodeParts parts) {
    this.inventory = inventory;
    this.parts = parts;
    this.node = parts.core();
    this.thread = node.environment().background().serial("inventory");
    this.logLimit = new LogLimit(node.clock());
  }

  /**
   * Refuses a start after a loss, unless the operator has accepted it. Otherwise records that
   * repair rounds and features must not rely on this node. Blocks.
   */
  static void atStart(FileSystem files, Path data, List<Loss> losses, List<NodeFeature> features)
      throws IOException {
    Path acceptance = data.resolve(ACCEPTANCE);
    List<Loss> grave = losses.stream().filter(loss -> loss.part() != Part.HINTS).toList();
    if (!grave.isEmpty() && !files.exists(acceptance)) {
      throw new StartupException(
          describe(grave)
              + ": mount the disk, put the files back, or replace this node (replace_node). To start"
              + " without their data, create the file "
              + acceptance);
    }
    if (!losses.isEmpty()) {
      log.warn("{}; this node starts without these data", describe(losses));
      ClosedRound.load(files, data).clean(false).store(files, data);
    }
    if (!grave.isEmpty()) {
      for (NodeFeature feature : features) {
        feature.noteLostFiles(files, data);
      }
    }
    files.deleteIfExists(acceptance);
  }

  private static String describe(List<Loss> losses) {
    return losses.getFirst() + (losses.size() == 1 ? "" : " (one of " + losses.size() + " files)");
  }

  /** Checks the files each second, while the node takes writes. */
  void watch() {
    later(CHECK_NANOS, this::check);
  }

  private void later(long nanos, Runnable task) {
    node.shard().schedule(nanos, () -> thread.execute(task));
  }

  private boolean isOver() {
    return node.life().isDraining() || node.life().state() == NodeState.STOPPED;
  }

  private void check() {
    try {
      List<Loss> losses = inventory.check();
      if (isOver()) {
        return;
      }
      List<Loss> grave =
          losses.stream()
              .filter(loss -> loss.part() != Part.HINTS && loss.part() != Part.SSTABLE)
              .toList();
      if (!grave.isEmpty()) {
        stop(grave);
        return;
      }
      filesOf(Part.HINTS, losses).forEach(parts.data().hints()::giveUp);
      filesOf(Part.SSTABLE, losses).stream()
          .collect(
              Collectors.groupingBy(
                  file -> Objects.requireNonNull(file.getParent()),
                  TreeMap::new,
                  Collectors.toSet()))
          .forEach(this::rewrite);
      inventory.completeMarkers();
    } catch (IOException e) {
      if (logLimit.permits()) {
        log.warn(
            "cannot check the files of this node: {}. The node tries again by itself. Check the disk",
            FileFailure.describe(e));
      }
    }
    watch();
  }

  private static List<Path> filesOf(Part part, List<Loss> losses) {
    return losses.stream().filter(loss -> loss.part() == part).map(Loss::file).toList();
  }

  private void rewrite(Path table, Set<Path> sstables) {
    if (rewriting.add(table)) {
      log.error(
          "{} SSTables in {} were deleted or replaced; writing them again. Stop the"
              + " program that changes these files, and see 'Files are missing' in the guide",
          sstables.size(),
          table);
      node.engine()
          .maintenance()
          .rewrite(
              UUID.fromString(String.valueOf(table.getFileName())),
              sstables,
              Callback.ended(() -> later(REWRITE_PAUSE_NANOS, () -> rewriting.remove(table))));
    }
  }

  private void stop(List<Loss> losses) {
    losses.stream().filter(loss -> !loss.isMissing()).findFirst().ifPresent(this::noteReplaced);
    Runnable end =
        () -> node.life().abort(describe(losses) + "; see 'Files are missing' in the guide");
    if (losses.stream().allMatch(loss -> loss.part() == Part.COMMIT_LOG)) {
      log.error(
          "{}; flushing the memtables, and then this node stops. See 'Files are missing' in"
              + " the guide",
          describe(losses));
      node.engine()
          .giveUpLog(
              describe(losses),
              Callback.of(
                  _ -> {
                    log.info("all memtables are flushed, so the lost commit log is not needed");
                    end.run();
                  },
                  _ -> end.run()));
      node.shard().schedule(FLUSH_NANOS, end);
    } else {
      end.run();
    }
  }

  private void noteReplaced(Loss loss) {
    try {
      inventory.noteReplaced(loss.file());
    } catch (IOException e) {
      log.error(
          "the next start will not know that {}: {}. Read 'Files are missing' in the guide"
              + " before you start this node",
          loss,
          FileFailure.describe(e));
    }
  }
}
