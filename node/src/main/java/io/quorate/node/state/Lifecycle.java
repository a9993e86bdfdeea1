package io.quorate.node.state;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The state of a node, and the report of its start to its owner. Safe for concurrent use. */
public final class Lifecycle {
  private static final Logger log = LoggerFactory.getLogger(Lifecycle.class);

  private final Listener listener;
  private final AtomicBoolean isReported = new AtomicBoolean();
  private final AtomicReference<NodeState> state = new AtomicReference<>(NodeState.STARTING);

  /** Receives the result of the start, and a later {@link #abort}. Called on any thread. */
  public interface Listener {
    /** The node is serving clients. */
    void ready();

    /**
     * The node cannot start, or has to stop.
     *
     * @param why one line for the operator
     */
    void failed(String why);

    /** This node has created the first superuser. The cluster keeps only a hash of the password. */
    default void passwordGenerated(String role, String password) {}

    /** An operator has drained the node, and wants its process to end. Must not block. */
    default void exitRequested() {}
  }

  public Lifecycle(Listener listener) {
    this.listener = listener;
  }

  public NodeState state() {
    return state.get();
  }

  /** Returns whether the node has joined the cluster, and has not begun to drain. */
  public boolean isNormal() {
    return state() == NodeState.NORMAL;
  }

  /** Returns whether the node has stopped serving requests, until it restarts or for good. */
  public boolean isDraining() {
    return switch (state()) {
      case DRAINING, DRAINED, DECOMMISSIONED -> true;
      case STARTING, JOINING, NORMAL, STOPPED -> false;
    };
  }

  public void enter(NodeState next) {
    state.set(next);
  }

  /** A drain is complete. The node may have stopped meanwhile. */
  public void drained() {
    state.compareAndSet(NodeState.DRAINING, NodeState.DRAINED);
  }

  /** The node has left its cluster, and is drained. It may have stopped meanwhile. */
  public void left() {
    state.updateAndGet(now -> now == NodeState.STOPPED ? now : NodeState.DECOMMISSIONED);
  }

  /** The start is complete. */
  public void started() {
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
  public void fail(String why) {
    state.set(NodeState.STOPPED);
    if (isReported.compareAndSet(false, true)) {
      listener.failed(why);
    } else {
      log.error("this node has to stop: {}", why);
    }
  }

  /** Ends the process of a node that must not take another request, even after its start. */
  public void abort(String why) {
    if (state.getAndSet(NodeState.STOPPED) != NodeState.STOPPED) {
      isReported.set(true);
      log.error("this node has to stop: {}", why);
      listener.failed(why);
    }
  }

  /** Reports an unexpected exception. Otherwise the process would hang without serving. */
  public void failUnexpectedly(RuntimeException failure) {
    log.error("the start failed with an unexpected exception; report it as a bug", failure);
    fail("this node cannot start: " + failure);
  }

  public void passwordGenerated(String role, String password) {
    listener.passwordGenerated(role, password);
  }

  public void requestExit() {
    listener.exitRequested();
  }
}
