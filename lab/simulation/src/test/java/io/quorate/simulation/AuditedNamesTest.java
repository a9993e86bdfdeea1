package io.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.quorate.node.config.AuditSettings;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** If this breaks, a misspelt name leaves rows without an audit, and the node does not say so. */
class AuditedNamesTest {
  private final Logger logger =
      (Logger) LoggerFactory.getLogger("io.quorate.node.access.AuditedNames");
  private final ListAppender<ILoggingEvent> appender = new ListAppender<>();

  @BeforeEach
  void listen() {
    logger.setLevel(Level.WARN);
    appender.start();
    logger.addAppender(appender);
  }

  @AfterEach
  void stopListening() {
    logger.detachAppender(appender);
    logger.setLevel(null);
  }

  /** Returns the beginnings of the warnings since the last call. */
  private List<String> warnings() {
    List<String> lines =
        appender.list.stream().map(event -> event.getFormattedMessage().split(",")[0]).toList();
    appender.list.clear();
    return lines;
  }

  @Test
  @Tag("ci")
  void theLogNamesEachKeyspaceAndRoleThatDoesNotExist() {
    AuditSettings audit =
        new AuditSettings(
            true,
            Path.of("/audit"),
            4 << 20,
            Set.of("k", "shpo", "system_auth"),
            Set.of("admin", "ana", "*"));
    StoryCluster story =
        new StoryCluster(
            1,
            cluster -> {
              cluster.settings().requiresLogins = true;
              cluster.settings().audit = audit;
            });
    story.runFor(1);
    assertThat(warnings())
        .containsExactlyInAnyOrder(
            "audit_keyspaces names 'k'", "audit_keyspaces names 'shpo'", "audit_roles names 'ana'");

    story.withTable(1, "");
    assertThat(warnings()).isEmpty();

    story.run("DROP KEYSPACE k");
    story.runFor(1);
    assertThat(warnings()).containsExactly("audit_keyspaces names 'k'");
  }
}
