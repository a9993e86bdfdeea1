package io.quorate.system.startup;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.node.RawClient;
import io.quorate.system.ForkedNode;
import io.quorate.system.Subnet;
import io.quorate.system.TestLauncher;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** If this breaks, the first requests to a new node time out on a busy machine. */
@Tag("soak")
class FirstRequestTest {
  private static final String HOST = Subnet.reserve().address(1);

  @Test
  void aReadyNodeHasASegmentAndHasLoadedItsParser(@TempDir Path directory) throws Exception {
    Path loads = directory.resolve("classes.log");
    List<String> java = TestLauncher.java("-Xlog:class+load:file=" + loads);
    try (ForkedNode node = new ForkedNode(directory, HOST, "", java).awaitReady()) {
      assertThat(node.directory().resolve("data/storage/commitlog")).isNotEmptyDirectory();

      int loadedBefore = Files.readAllLines(loads).size();
      try (RawClient client = new RawClient(HOST, 9042).startUp()) {
        for (String cql :
            List.of(
                "CREATE KEYSPACE app WITH replication = {'class': 'SimpleStrategy',"
                    + " 'replication_factor': 1}",
                "CREATE TABLE app.t (k int PRIMARY KEY, v text)",
                "INSERT INTO app.t (k, v) VALUES (1, 'a') IF NOT EXISTS")) {
          assertThat(client.query(cql).opcode()).isEqualTo(RawClient.RESULT);
        }
      }
      long ofParser =
          Files.readAllLines(loads).stream()
              .skip(loadedBefore)
              .filter(line -> line.matches(".* (org.antlr|io.quorate.cql.parser).*"))
              .count();
      assertThat(ofParser).as("of about 350").isLessThan(20);
    }
  }
}
