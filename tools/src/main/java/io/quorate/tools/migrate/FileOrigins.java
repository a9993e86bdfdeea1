package io.quorate.tools.migrate;

import io.quorate.admin.monitor.SomeNames;
import io.quorate.migrate.files.ReaderProcess;
import io.quorate.migrate.schema.ClusterFacts;
import io.quorate.migrate.schema.Hidden;
import io.quorate.tools.migrate.FileTables.FileTable;
import io.quorate.tools.migrate.Migration.MovedTable;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Checks that the files are those of all nodes of a data centre. Each SSTable names the node that
 * wrote it. Streaming can bring it to another node, so only a comparison with the source is proof.
 */
record FileOrigins(Migration migration, MigrateOptions options, ReaderProcess reader) {
  /**
   * @throws Hidden.NotAccepted if files may be missing
   */
  void check(List<FileTable> tables) {
    Map<String, Set<String>> writers = new TreeMap<>();
    for (FileTable each : tables) {
      if (!each.source().files().isEmpty()) {
        writers.put(each.table().quoted(), Set.copyOf(reader.writers(each.source().files())));
      }
    }
    ClusterLink source = migration.sourceLink();
    if (source == null) {
      long count = writers.values().stream().flatMap(Set::stream).distinct().count();
      missing("without --from, the nodes are not known (the files name %d)".formatted(count));
      return;
    }
    Map<String, Map<String, String>> datacenters = ClusterFacts.addresses(source.catalog());
    writers.forEach((table, seen) ->
        datacenters.values().stream()
            .filter(nodes -> seen.isEmpty() || nodes.keySet().stream().anyMatch(seen::contains))
            .map(nodes -> without(nodes, seen))
            .min(Comparator.comparingInt(List::size))
            .ifPresentOrElse(
                absent -> {
                  if (!absent.isEmpty()) {
                    missing(table + " has no file of " + SomeNames.of(absent, 8));
                  }
                },
                () -> missing(table + " has no file of a present node")));
    for (MovedTable table : migration.schema().tables()) {
      if (!writers.containsKey(table.quoted())
          && Migration.hasRows(
              source.session(), table.quoted(), table.schema(), options.sourceLevel)) {
        missing(table.quoted() + " has rows, but no files");
      }
    }
  }

  private static List<String> without(Map<String, String> addresses, Set<String> ids) {
    Map<String, String> rest = new TreeMap<>(addresses);
    rest.keySet().removeAll(ids);
    return new ArrayList<>(rest.values());
  }

  private void missing(String finding) {
    migration.require(Hidden.MISSING_NODES.in(finding));
  }
}
