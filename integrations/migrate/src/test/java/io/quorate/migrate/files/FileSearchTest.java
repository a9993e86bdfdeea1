package io.quorate.migrate.files;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.migrate.schema.ChosenTables;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** If this breaks, a migration of files leaves out tables without a word. */
class FileSearchTest {
  private static final String ID = "-" + "a".repeat(32);

  @TempDir Path data;

  private void addSSTable(String directory) throws IOException {
    Path created = Files.createDirectories(data.resolve(directory));
    for (String part : List.of("Data.db", "Index.db", "Statistics.db", "CRC.db", "Digest.crc32")) {
      Files.writeString(created.resolve("nb-1-big-" + part), directory);
    }
  }

  private List<SourceFiles> find(@Nullable String snapshot) throws IOException {
    return new FileSearch(snapshot, false, new ChosenTables(List.of())).find(List.of(data));
  }

  @Test
  void aKeyspaceMayBeNamedSnapshots() throws IOException {
    addSSTable("shop/orders" + ID);
    addSSTable("shop/orders" + ID + "/snapshots/tag" + ID);
    addSSTable("snapshots/disks" + ID);
    assertThat(find(null)).map(String::valueOf).containsExactly("shop.orders", "snapshots.disks");
    assertThat(find("tag" + ID)).map(String::valueOf).containsExactly("shop.orders");
  }
}
