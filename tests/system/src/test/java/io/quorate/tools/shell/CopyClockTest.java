package io.quorate.tools.shell;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.environment.Clock;
import io.quorate.system.TestCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** If this breaks, imported rows lose against older writes, or hide newer ones. */
@Tag("soak")
class CopyClockTest {
  @TempDir private Path directory;

  private record Behind(Clock real) implements Clock {
    @Override
    public long nanos() {
      return real.nanos();
    }

    @Override
    public long wallMicros() {
      return real.wallMicros() - 4_000_000;
    }
  }

  @Test
  void anImportThroughANodeWhoseClockIsBehindKeepsItsPlace() throws Exception {
    Path file = Files.writeString(directory.resolve("rows.csv"), "1,imported\n2,imported\n");
    try (TestCluster cluster = new TestCluster(directory).startNodes(3)) {
      cluster.stop(1).withEnvironment(world -> world.withClock(new Behind(world.clock())));
      cluster.start(1).awaitSettled();
      String output =
          cluster.shell(
              """
              CREATE KEYSPACE c WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1};
              CREATE TABLE c.t (k int PRIMARY KEY, v text);
              UPDATE c.t SET v = 'earlier' WHERE k = 1;
              COPY c.t (k, v) FROM '%s';
              UPDATE c.t SET v = 'later' WHERE k = 2;
              """
                  .formatted(file));
      assertThat(cluster.session().execute("SELECT v FROM c.t WHERE k IN (1, 2)").rows())
          .as(output)
          .extracting(row -> row.getString("v"))
          .containsExactly("imported", "later");
    }
  }
}
