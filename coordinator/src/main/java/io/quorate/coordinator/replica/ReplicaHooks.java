package io.quorate.coordinator.replica;

/**
 * The parts of features that take part in the work of this replica. Each feature sets its part
 * while the node is built. Safe for concurrent use.
 */
public final class ReplicaHooks {
  private volatile ChangeRecorder recorder = (_, _) -> null;

  public void use(ChangeRecorder ofFeed) {
    recorder = ofFeed;
  }

  ChangeRecorder recorder() {
    return recorder;
  }
}
