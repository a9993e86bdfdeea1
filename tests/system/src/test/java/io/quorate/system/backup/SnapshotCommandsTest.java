package io.quorate.system.backup;

import static org.assertj.core.api.Assertions.assertThat;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.cql.Row;
import io.quorate.system.InProcessNode;
import io.quorate.system.Subnet;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** If this breaks, an exported snapshot cannot be restored. */
@Tag("ci")
class SnapshotCommandsTest {
  private static final int ROWS = 150;
  private static final String ONE_NODE = "backup_directory: ../backup\n";

  @TempDir Path directory;

  private static Map<Integer, String> rows(CqlSession session) {
    Map<Integer, String> rows = new TreeMap<>();
    for (Row row : session.execute("SELECT k, v FROM app.t")) {
      rows.put(row.getInt(0), row.getString(1));
    }
    return rows;
  }

  @Test
  void anExportCanBeImportedIntoAnotherCluster() throws Exception {
    Path backup = directory.resolve("backup");
    try (InProcessNode first =
            new InProcessNode(directory, Subnet.reserve().address(1), ONE_NODE).awaitReady();
        InProcessNode second =
            new InProcessNode(
                    directory, Subnet.reserve().address(1), "cluster_name: second\n" + ONE_NODE)
                .awaitReady()) {
      Map<Integer, String> model = new TreeMap<>();
      try (CqlSession session = first.connect()) {
        session.execute(
            "CREATE KEYSPACE app WITH replication = {'class': 'SimpleStrategy',"
                + " 'replication_factor': 1}");
        session.execute("CREATE TABLE app.t (k int PRIMARY KEY, z int, gone int, v text)");
        session.execute("ALTER TABLE app.t DROP gone");
        for (int k = 0; k < ROWS; k++) {
          session.execute("INSERT INTO app.t (k, z, v) VALUES (?, ?, ?)", k, -k, "v" + k);
          model.put(k, "v" + k);
        }
        assertThat(first.tool(0, "snapshot", "-t", "one", "app"))
            .startsWith("snapshot one: 1 table, ");
        assertThat(first.tool(1, "snapshot", "-t", "one")).contains("already");
        assertThat(first.tool(0, "listsnapshots")).contains("one", "never", "complete");
        assertThat(first.tool(0, "-o", "json", "listsnapshots")).contains("\"app.t\"");
        assertThat(first.tool(0, "verifysnapshot", "one")).isEqualTo("snapshot one is intact\n");
        assertThat(first.tool(0, "export", "one", backup.toString())).startsWith("exported one: ");
        assertThat(first.tool(0, "export", "one", backup.toString())).contains("; copied 0, 0 B");

        Path ofCassandra = Files.createDirectories(backup.resolve("old/app/t-1/snapshots/one"));
        Files.createFile(ofCassandra.resolve("nb-1-big-Data.db"));
        assertThat(first.tool(1, "import", "old", "one")).contains("quorate migrate --files");

        session.execute("TRUNCATE app.t");
        assertThat(rows(session)).isEmpty();
        assertThat(first.tool(0, "import", backup.toString(), "one", "app.t"))
            .startsWith("imported 1 table from 1 node: ");
        assertThat(rows(session)).isEqualTo(model);
      }

      try (CqlSession session = second.connect()) {
        assertThat(second.tool(1, "import", backup.toString(), "one"))
            .contains("app.t", "create it first");
        for (String statement : Files.readString(schema(backup)).split(";\n")) {
          session.execute(statement.strip());
        }
        assertThat(second.tool(0, "import", backup.toString(), "one")).contains("1 table");
        assertThat(rows(session)).isEqualTo(model);
      }

      damage(first.directory().resolve("data/storage/snapshots/one"));
      assertThat(first.tool(1, "verifysnapshot", "one")).contains("checksum", "is damaged: 1 file");
      assertThat(first.tool(0, "clearsnapshot", "one")).isEqualTo("cleared snapshot one\n");
      assertThat(first.tool(0, "listsnapshots")).startsWith("Auto snapshot ");
      assertThat(first.tool(1, "clearsnapshot", "one")).contains("there is no snapshot one");
      assertThat(first.tool(1, "snapshot", "-t", "../up")).contains("a name has");
    }
  }

  private static Path schema(Path backup) throws IOException {
    try (Stream<Path> all = Files.walk(backup)) {
      return all.filter(path -> path.endsWith("schema.cql")).findFirst().orElseThrow();
    }
  }

  private static void damage(Path snapshot) throws IOException {
    List<Path> files;
    try (Stream<Path> all = Files.walk(snapshot)) {
      files = all.filter(path -> path.toString().endsWith(".sst")).toList();
    }
    byte[] bytes = Files.readAllBytes(files.getFirst());
    bytes[100] ^= 1;
    Files.write(files.getFirst(), bytes);
  }
}
