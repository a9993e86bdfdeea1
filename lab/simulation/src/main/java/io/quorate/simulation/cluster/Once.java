package io.quorate.simulation.cluster;

import java.util.function.Consumer;

/** Passes on the first result of an operation: the answer or the client's timeout. */
final class Once<T> implements Consumer<T> {
  private final Consumer<T> then;
  private boolean isOver;

  Once(Consumer<T> then) {
    this.then = then;
  }

  /** Passes on a result after some time, unless there was one before. */
  void timeOut(SimulatedCluster cluster, long timeoutNanos, T result) {
    cluster.world().after(cluster.limit(timeoutNanos), () -> accept(result));
  }

  @Override
  public void accept(T result) {
    if (!isOver) {
      isOver = true;
      then.accept(result);
    }
  }
}
