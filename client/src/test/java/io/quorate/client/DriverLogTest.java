package io.quorate.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Collections;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** If this breaks, the log of an application does not show a problem, or is flooded with it. */
@Timeout(60)
class DriverLogTest {
  private final Logger nodes = Logger.getLogger("io.quorate.client.nodes");
  private final Logger warnings = Logger.getLogger("io.quorate.client.warnings");
  private final BlockingQueue<String> lines = new LinkedBlockingQueue<>();
  private final ScriptedCluster cluster = new ScriptedCluster(2);
  private final Session session = cluster.connect();

  @AfterEach
  void close() {
    nodes.setFilter(null);
    warnings.setFilter(null);
    session.close();
    cluster.close();
  }

  private void capture(Logger logger) {
    cluster.awaitConnections(session);
    logger.setFilter(line -> !lines.add(line.getLevel() + " " + line.getMessage()));
  }

  @Test
  void aDeadNodeIsLogged() throws InterruptedException {
    capture(nodes);
    cluster.node(1).stop();
    assertThat(lines.take())
        .startsWith("WARNING")
        .contains(cluster.node(1).address().getPort() + " has no connection: ");
  }

  @Test
  void warningsAreLoggedUpToALimitAndWithoutValues() {
    capture(warnings);
    cluster.warnings = Collections.nCopies(100, "too large");
    session.execute("UPDATE t SET v = 'secret'");
    assertThat(lines).hasSize(61).last().asString().contains("suppressing further warnings");
    assertThat(lines.peek()).endsWith("warns: too large");
  }
}
