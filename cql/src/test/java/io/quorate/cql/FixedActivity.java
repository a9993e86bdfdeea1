package io.quorate.cql;

import io.quorate.cql.system.NodeActivity;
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
  public Map<UUID, Long> diskBytes() {
    return diskBytes;
  }

  @Override
  public List<TaskRow> tasks() {
    return tasks;
  }
}
