package io.quorate.system.migration;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.protocol.ConsistencyLevel;
import io.quorate.system.TestCluster;
import io.quorate.system.features.Contents;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** If this breaks, {@code COPY FROM} refuses or changes values that cqlsh or PostgreSQL wrote. */
@Tag("ci")
class ForeignFilesTest {
  private static final String FILES = "src/test/resources/copy/";

  @Test
  void eachFileGivesTheRowsThatItWasMadeOf(@TempDir Path directory) throws Exception {
    try (TestCluster cluster = new TestCluster(directory).startNodes(1)) {
      cluster.shell("SOURCE '" + FILES + "rows.cql'");

      reload(cluster, "ks.cqlsh", "cqlsh.csv' WITH FORMAT = 'cqlsh'");
      reload(cluster, "ks.cqlsh", "cqlsh-old.csv' WITH FORMAT = 'cqlsh-old'");
      assertThat(
              reload(cluster, "ks.postgres", "postgres.csv' WITH HEADER = true AND FORMAT = 'csv'"))
          .contains("truncated to milliseconds");
      reload(cluster, "ks.postgres", "postgres.txt' WITH FORMAT = 'text'");

      assertThat(cluster.shell("COPY ks.cqlsh (a) TO STDOUT"))
          .as("the form of null fields that cqlsh reads")
          .contains("{street: , Zip: 1, phones: }");
    }
  }

  /** Replaces the rows of a table by those of a file, which must be the same. */
  private static String reload(TestCluster cluster, String table, String fileAndOptions) {
    Contents before = Contents.withoutSearches(cluster.session(), ConsistencyLevel.ONE);
    cluster.session().execute("TRUNCATE " + table);
    String printed = cluster.shell("COPY " + table + " FROM '" + FILES + fileAndOptions);
    Contents.withoutSearches(cluster.session(), ConsistencyLevel.ONE).assertSameValuesAs(before);
    return printed;
  }
}
