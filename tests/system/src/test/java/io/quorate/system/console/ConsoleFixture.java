package io.quorate.system.console;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.CqlSessionBuilder;
import com.datastax.oss.driver.api.core.config.DefaultDriverOption;
import com.datastax.oss.driver.api.core.config.DriverConfigLoader;
import com.datastax.oss.driver.api.core.config.ProgrammaticDriverConfigLoaderBuilder;
import io.quorate.admin.Browser;
import io.quorate.node.TestTimeout;
import io.quorate.system.Subnet;
import io.quorate.system.TestCluster;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** Gives each test of the console three real nodes, a driver and a browser. */
abstract class ConsoleFixture {
  private final Subnet subnet;

  TestCluster cluster;
  Browser browser;
  CqlSession session;

  ConsoleFixture(Subnet subnet) {
    this.subnet = subnet;
  }

  /** Changes the driver before it connects. */
  void configure(CqlSessionBuilder builder, ProgrammaticDriverConfigLoaderBuilder options) {}

  @BeforeEach
  void start(@TempDir Path directory) throws Exception {
    browser = new Browser(directory.resolve("profile"));
    cluster = new TestCluster(directory, subnet).startNodes(3);
    CqlSessionBuilder builder = cluster.driver();
    ProgrammaticDriverConfigLoaderBuilder options =
        DriverConfigLoader.programmaticBuilder()
            .withDuration(DefaultDriverOption.REQUEST_TIMEOUT, TestTimeout.LIMIT);
    configure(builder, options);
    session = builder.withConfigLoader(options.build()).build();
  }

  @AfterEach
  void stop() throws Exception {
    if (browser != null) {
      browser.close();
    }
    if (session != null) {
      session.close();
    }
    if (cluster != null) {
      cluster.close();
    }
  }

  void createKeyspace(String name, int replicas) {
    session.execute(
        "CREATE KEYSPACE %s WITH replication = {'class': 'SimpleStrategy', 'replication_factor': %d}"
            .formatted(name, replicas));
  }
}
