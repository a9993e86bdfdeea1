package io.quorate.system.startup;

import static org.assertj.core.api.Assertions.assertThat;

import com.datastax.oss.driver.api.core.CqlSession;
import io.quorate.client.Session;
import io.quorate.system.Clients;
import io.quorate.system.Subnet;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * If this breaks, the first steps of the README fail: three nodes from the packaged jars, the
 * shell, the Java drivers and nodetool. This is the only real cluster of the basic tests.
 */
class QuickStartIT {
  private static final String FIRST_ROWS =
      """
      CREATE KEYSPACE shop
          WITH replication = {'class': 'NetworkTopologyStrategy', 'datacenter1': 3};
      CREATE TABLE shop.orders (customer text PRIMARY KEY, item text);
      INSERT INTO shop.orders (customer, item) VALUES ('anna', 'lamp');
      """;
  private static final String SELECT = "SELECT item FROM shop.orders WHERE customer = 'anna'";

  /** For nodes that live for seconds, the optimizing compiler only costs time. */
  private static final String SHORT_LIFE = "-XX:TieredStopAtLevel=1";

  @Test
  void aRowFromTheShellIsReadThroughTheOtherNodes(@TempDir Path parent) throws Exception {
    Path home = Files.createDirectory(parent.resolve("My Projects"));
    Distribution quorate = new Distribution(home);
    // A real cache takes 30 seconds. The launcher passes this one on too, and the JVM ignores it.
    Files.writeString(home.resolve("quorate.aot"), "no cache");
    Subnet subnet = Subnet.reserve();
    String first = subnet.address(1);
    try {
      String up = "up --heap 256m --set write_request_timeout_ms=10000";
      assertThat(quorate.run(SHORT_LIFE, (up + " --address " + first).split(" ")))
          .contains("3 nodes");
      quorate.run("", "shell", first, "--consistency", "ALL", "-e", FIRST_ROWS);

      try (Session own = Clients.connect(subnet.address(2));
          CqlSession apache = Clients.apache(subnet.address(3)).build()) {
        assertThat(own.execute(SELECT).iterator().next().getString("item")).isEqualTo("lamp");
        assertThat(apache.execute(SELECT).one().getString("item")).isEqualTo("lamp");
      }
      assertThat(quorate.run("", "nodetool", "-h", first, "status")).contains("3 of 3 nodes");
    } finally {
      quorate.run("", "down");
    }
  }
}
