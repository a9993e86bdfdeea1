package io.quorate.testing;

import static org.assertj.core.api.Assertions.assertThat;

import com.datastax.oss.driver.api.core.CqlSession;
import java.net.InetSocketAddress;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.testcontainers.cassandra.CassandraContainer;
import org.testcontainers.utility.DockerImageName;

/** If this breaks, Testcontainers does not start our image. {@code docker/test.sh} runs it. */
@Tag("docker")
class QuorateContainerTest {
  private static final String IMAGE = System.getenv().getOrDefault("QUORATE_IMAGE", "quorate");

  private static void expectAnAnswer(InetSocketAddress contactPoint, String datacenter) {
    try (CqlSession session =
        CqlSession.builder()
            .addContactPoint(contactPoint)
            .withLocalDatacenter(datacenter)
            .build()) {
      assertThat(session.execute("SELECT cluster_name FROM system.local").one()).isNotNull();
    }
  }

  @Test
  void aNodeServesDrivers() {
    try (QuorateContainer node = new QuorateContainer(DockerImageName.parse(IMAGE))) {
      node.start();
      expectAnAnswer(node.contactPoint(), node.datacenter());
    }
  }

  /** Its class waits until {@code cqlsh} answers in the container. */
  @Test
  void theContainerOfCassandraTakesTheImage() {
    DockerImageName image = DockerImageName.parse(IMAGE).asCompatibleSubstituteFor("cassandra");
    try (CassandraContainer node =
        new CassandraContainer(image).withEnv("QUORATE_ALLOW_ANONYMOUS", "true")) {
      node.start();
      expectAnAnswer(node.getContactPoint(), node.getLocalDatacenter());
    }
  }
}
