package io.quorate.lab.demo;

import io.quorate.lab.demo.PlaygroundNode.Version;
import io.quorate.lab.demo.PlaygroundRing.RowKey;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The writes and the new tables that one cluster has not refused. A page would forget them at a
 * reload, and then use a version or a name twice. Safe for concurrent use.
 */
final class SentRequests {
  /** The timestamp of the version is 0 if no replica has answered. */
  record Write(Version version, boolean isAcknowledged) {}

  private final Map<RowKey, List<Write>> writes = new HashMap<>();
  private final List<String> tables = new ArrayList<>();

  /** A scene begins again with version 1. That ends the earlier history of its row. */
  synchronized void add(RowKey row, Write write) {
    List<Write> ofRow = writes.computeIfAbsent(row, _ -> new ArrayList<>());
    ofRow.removeIf(earlier -> earlier.version().value() >= write.version().value());
    ofRow.add(write);
  }

  synchronized List<Write> writes(RowKey row) {
    return List.copyOf(writes.getOrDefault(row, List.of()));
  }

  synchronized void addTable(String name) {
    tables.add(name);
  }

  synchronized List<String> tables() {
    return List.copyOf(tables);
  }
}
