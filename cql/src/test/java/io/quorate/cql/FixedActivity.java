package io.quorate.cql;

import io.quorate.cql.system.NodeActivity;
import io.quorate.sstable.compaction.CompactionHistory;
import io.quorate.sstable.snapshot.SnapshotManifest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Consumer;

/** The activity of a node, as a test sets it. */
final class FixedActivity implements NodeActivity {
  final Map<UUID, Long> diskBytes = new HashMap<>();
  final List<TaskRow> tasks = new ArrayList<>();

  @Override
  public void clients(Consumer<List<ClientRow>> answer) {
    answer.accept(List.of());
  }

  @Override
  public void queries(Consumer<List<QueryRow>> answer) {
    answer.accept(List.of());
  }

  @Override
  public Map<UUID, Long> diskBytes() {
    return diskBytes;
  }

  @Override
  public List<TaskRow> tasks() {
    return tasks;
  }

  @Override
  public List<CompactionHistory.Entry> compactions() {
    return List.of();
  }

  @Override
  public void snapshots(Consumer<List<SnapshotManifest>> answer) {
    answer.accept(List.of());
  }

  @Override
  public List<HintsRow> hints() {
    return List.of();
  }

  @Override
  public boolean hasBuilt(UUID host, UUID view) {
    return false;
  }
}
