package io.quorate.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.all.AllFeatures;
import io.quorate.coordinator.RingCoordinator;
import io.quorate.environment.Environment;
import io.quorate.environment.real.RealEnvironment;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.node.Node;
import io.quorate.node.RunningNode;
import io.quorate.node.TestTimeout;
import io.quorate.node.config.ConfigFile;
import io.quorate.node.config.Machine;
import io.quorate.node.config.NodeConfig;
import io.quorate.node.state.Lifecycle;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;

/** A node in the JVM of the test, which can look into it and change its environment. */
public final class InProcessNode extends TestNode {
  private static final Machine MACHINE = new Machine(256L << 20, 4L << 30, 2);

  private final RealEnvironment world;
  private final Node node;
  private final CompletableFuture<Boolean> ready = new CompletableFuture<>();
  private final Queue<Throwable> failures = new ConcurrentLinkedQueue<>();
  private boolean hasEnded;

  /**
   * Begins to start a node.
   *
   * @param parent gets a directory that is named after the address
   * @param settings lines of the configuration
   */
  public InProcessNode(Path parent, String address, String settings) {
    this(parent, address, settings, UnaryOperator.identity());
  }

  /** Begins to start a node with a changed environment, such as a slow disk. */
  public InProcessNode(
      Path parent, String address, String settings, UnaryOperator<Environment> change) {
    super(parent.resolve(address), address);
    NodeConfig config = ConfigFile.parse("test", yaml(address, settings), directory(), MACHINE);
    world = new RealEnvironment(config.shards(), this::taskFailed);
    node =
        new Node(
            change.apply(world.environment()),
            config,
            AllFeatures.create(null),
            new Lifecycle.Listener() {
              @Override
              public void ready() {
                ready.complete(true);
              }

              @Override
              public void failed(String why) {
                ready.completeExceptionally(new IllegalStateException(why));
              }
            });
    node.start();
  }

  private void taskFailed(Throwable failure) {
    failure.printStackTrace();
    failures.add(failure);
    ready.completeExceptionally(failure);
  }

  @Override
  public InProcessNode awaitReady() {
    ready.orTimeout(TestTimeout.MILLIS, TimeUnit.MILLISECONDS).join();
    return this;
  }

  public boolean hasFailedToStart() {
    return ready.isCompletedExceptionally();
  }

  public RunningNode running() {
    return Objects.requireNonNull(node.running(), "the node does not run");
  }

  public ClusterMetadata metadata() {
    return running().coordinator().metadata();
  }

  public Environment environment() {
    return world.environment();
  }

  @Override
  boolean isSettled(int upCount) {
    RingCoordinator coordinator = running().coordinator();
    return running().raft().status().leader() != null
        && !metadata().isChanging()
        && metadata().nodes().stream().filter(each -> coordinator.isAlive(each.hostId())).count()
            == upCount;
  }

  public void assertNoTaskFailed() {
    assertThat(failures).as("exceptions in the tasks of %s", address()).isEmpty();
  }

  /** Also fails if any task of the node has thrown an exception. */
  @Override
  public void stop() {
    if (hasEnded) {
      return;
    }
    CompletableFuture<Boolean> stopped = new CompletableFuture<>();
    node.stop(() -> stopped.complete(true));
    try {
      stopped.orTimeout(TestTimeout.MILLIS, TimeUnit.MILLISECONDS).join();
      assertNoTaskFailed();
    } finally {
      kill();
    }
  }

  @Override
  public void kill() {
    hasEnded = true;
    world.close();
  }

  @Override
  public void close() {
    stop();
  }
}
