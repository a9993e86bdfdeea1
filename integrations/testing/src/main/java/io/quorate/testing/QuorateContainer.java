package io.quorate.testing;

import java.net.InetSocketAddress;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.wait.strategy.Wait;
import org.testcontainers.utility.DockerImageName;

/**
 * A cluster of one node in a container. {@code start} returns when the node serves clients. It
 * needs no login. The image is made by {@code docker/build.sh}.
 */
public final class QuorateContainer extends GenericContainer<QuorateContainer> {
  private static final int CQL_PORT = 9042;

  public QuorateContainer() {
    this(DockerImageName.parse("quorate:latest"));
  }

  public QuorateContainer(DockerImageName image) {
    super(image);
    addExposedPort(CQL_PORT);
    addEnv("QUORATE_ALLOW_ANONYMOUS", "true");
    waitingFor(Wait.forHealthcheck());
  }

  /** The address for drivers. */
  public InetSocketAddress contactPoint() {
    return new InetSocketAddress(getHost(), getMappedPort(CQL_PORT));
  }

  /** The name that drivers ask for as their local data centre. */
  public String datacenter() {
    return getEnvMap().getOrDefault("QUORATE_DATACENTER", "datacenter1");
  }
}
