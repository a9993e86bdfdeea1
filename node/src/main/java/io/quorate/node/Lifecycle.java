package io.quorate.node;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The state of a node, and the report of its start to its owner. Safe for concurrent use. */
final class Lifecycle {
  private static final Logger log = LoggerFactory.getLogger(Lifecycle.class);

  private final Node.Listener listener;
  private final AtomicBoolean isReported = new AtomicBoolean();
  private final AtomicReference<NodeState> state = new AtomicReference<>(NodeState.STARTING);

  Lifecycle(Node.Listener listener) {
    this.listener = listener;
  }

  NodeState state() {
    return state.get();
  }

  void enter(NodeState next) {
    state.set(next);
  }

  /** A drain is complete. The node may have stopped meanwhile. */
  void drained() {
    state.compareAndSet(NodeState.DRAINING, NodeState.DRAINED);
  }

  /** The start is complete. */
  void started() {
    state.set(NodeState.NORMAL);
    if (isReported.compareAndSet(false, true)) {
      listener.ready();
    }
  }

  /**
   * The node cannot start, or has to stop.
   *
   * @param why one line for the operator
   */
  void fail(String why) {
    state.set(NodeState.STOPPED);
    if (isReported.compareAndSet(false, true)) {
      listener.failed(why);
    } else {
      log.error("this node has to stop: {}", why);
    }
  }

  /** Reports an unexpected exception. Otherwise the process would hang without serving. */
  void failUnexpectedly(RuntimeException failure) {
    log.error("the start failed", failure);
    fail("this node cannot start: " + failure);
  }

  void passwordGenerated(String role, String password) {
    listener.passwordGenerated(role, password);
  }
}
