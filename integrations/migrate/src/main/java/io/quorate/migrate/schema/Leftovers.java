package io.quorate.migrate.schema;

import io.quorate.migrate.schema.Catalog.Entry;
import java.io.IOException;
import java.io.Reader;
import java.io.Writer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;

/**
 * Finds the objects that only the target has, because the source has dropped them since an earlier
 * pass. A plan never drops anything, so its user must do that, or accept them.
 */
public final class Leftovers {
  private static final String TEXT = "only the target has this %s. Drop it there";

  private Leftovers() {}

  /** Returns those in the keyspaces and tables that move. */
  static List<Remark> inSchema(ClusterSchema source, ClusterSchema target, ChosenTables chosen) {
    List<Remark> remarks = new ArrayList<>();
    for (TableDefinition table : target.tables()) {
      TableDefinition original = source.table(table.toString()).orElse(null);
      if (!chosen.has(table) || !source.hasKeyspace(table.keyspace())) {
        continue;
      }
      if (original == null) {
        remarks.add(Remark.differs(table.toString(), TEXT.formatted("table")));
        continue;
      }
      table.columns().stream()
          .filter(column -> original.column(column.name()).isEmpty())
          .map(column -> Remark.differs(table + "." + column.name(), TEXT.formatted("column")))
          .forEach(remarks::add);
    }
    for (String kind : List.of("index", "view")) {
      String rows = kind.equals("index") ? "indexes" : "views";
      String tableColumn = kind.equals("index") ? "table_name" : "base_table_name";
      Set<String> names = new TreeSet<>();
      source.rows(rows).forEach(row -> names.add(row.qualified(kind + "_name")));
      for (Entry row : target.rows(rows)) {
        String name = row.qualified(kind + "_name");
        if (!names.contains(name)
            && source.table(row.qualified(tableColumn)).filter(chosen::has).isPresent()) {
          remarks.add(Remark.differs(name, TEXT.formatted(kind)));
        }
      }
    }
    return remarks;
  }

  /**
   * Returns the keyspaces and roles among them. The target may have its own, so a file remembers
   * those that the source has had.
   */
  public static List<Remark> ofCluster(
      MigratedCluster source, MigratedCluster target, ChosenTables chosen, Path file)
      throws IOException {
    Properties seen = new Properties();
    if (Files.exists(file)) {
      try (Reader reader = Files.newBufferedReader(file)) {
        seen.load(reader);
      } catch (IllegalArgumentException e) {
        throw new IOException(file + " is damaged: delete it", e);
      }
    }
    Set<String> present = objects(source, chosen);
    List<Remark> remarks = new ArrayList<>();
    for (String object : objects(target, chosen)) {
      String[] kindAndName = object.split("/", 2);
      if (seen.containsKey(object) && !present.contains(object)) {
        remarks.add(Remark.differs(kindAndName[1], TEXT.formatted(kindAndName[0])));
      }
    }
    present.forEach(object -> seen.setProperty(object, ""));
    Path next = file.resolveSibling(file.getFileName() + ".new");
    try (Writer writer = Files.newBufferedWriter(next)) {
      seen.store(writer, null);
    }
    try (FileChannel channel = FileChannel.open(next, StandardOpenOption.WRITE)) {
      channel.force(true); // an empty file would hide the roles that the source has dropped
    }
    Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
    return remarks;
  }

  private static Set<String> objects(MigratedCluster cluster, ChosenTables chosen) {
    Set<String> objects = new TreeSet<>();
    cluster.schema().rows("keyspaces").stream()
        .map(Entry::keyspace)
        .filter(chosen::hasPartOf)
        .forEach(name -> objects.add("keyspace/" + name));
    cluster.roles().roles().keySet().forEach(name -> objects.add("role/" + name));
    return objects;
  }
}
