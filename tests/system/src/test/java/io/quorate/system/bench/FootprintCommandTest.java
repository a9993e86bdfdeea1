package io.quorate.system.bench;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.jr.ob.JSON;
import io.quorate.lab.AllCommands;
import io.quorate.system.Clients;
import io.quorate.system.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** If this breaks, {@code quorate bench footprint} reports sizes that the files do not have. */
@Tag("soak")
class FootprintCommandTest {

  @Test
  void theSizeOfEachTableIsThatOfItsCompactedFiles(@TempDir Path directory) throws IOException {
    Path packages =
        Files.writeString(
            directory.resolve("packages"), "Package: a\nVersion: 1\n\nPackage: b\nSize: 7\n");
    Path json = directory.resolve("result.json");
    try (TestCluster cluster = new TestCluster(directory).startNodes(1)) {
      String nodetool =
          "'%s/bin/java' -XX:TieredStopAtLevel=1 -cp '%s' %s nodetool -h %s"
              .formatted(
                  System.getProperty("java.home"),
                  System.getProperty("java.class.path"),
                  AllCommands.class.getName(),
                  cluster.address(1));
      String words =
          "bench|footprint|--readings|5000|--seconds|0.01|-h|%s|--data|%s|--packages|%s|--json|%s"
              .formatted(cluster.address(1), cluster.directory(1), packages, json);

      String printed = Clients.run(0, (words + "|--nodetool|" + nodetool).split("\\|"));

      assertThat(printed).contains("\npackages ", "\ndocuments ", "\nreadings ");
      assertThat(printed.lines()).allMatch(line -> line.length() <= 80);
      Map<?, ?> readings = (Map<?, ?>) JSON.std.listFrom(Files.readString(json)).getLast();
      Map<?, ?> stats =
          (Map<?, ?>)
              JSON.std
                  .listFrom(cluster.tool(0, "-o", "json", "tablestats", "bench_suite", "readings"))
                  .getFirst();
      assertThat((int) readings.get("bytes") - (int) stats.get("disk_bytes"))
          .as("the manifest")
          .isBetween(1, 1_000);
      assertThat(cluster.tool(0, "tablestats", "bench_suite", "readings"))
          .as("the ratio")
          .containsPattern(" KiB +0\\.[12]\\d ");
    }
  }
}
