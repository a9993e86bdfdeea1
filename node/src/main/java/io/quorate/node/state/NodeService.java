package io.quorate.node.state;

/**
 * A background service of a node, such as the repair rounds. The node calls both methods on its
 * first shard, at most once. A service that must pause its work during a drain asks {@link
 * Lifecycle#isNormal}.
 */
public interface NodeService {
  /** Starts the work. Does not block. */
  void start();

  /**
   * Stores the state that the next start needs. Called after the node's last write and message, and
   * before its storage engine closes. Also called if the service was never started.
   *
   * @param done to be called once, on any thread
   */
  default void stop(Runnable done) {
    done.run();
  }
}
