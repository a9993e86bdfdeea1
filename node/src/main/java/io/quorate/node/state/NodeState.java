package io.quorate.node.state;

/** The state of a node. */
public enum NodeState {
  /** Reads its disk. */
  STARTING,
  /** Waits until it knows the metadata, or has joined the cluster. */
  JOINING,
  /** Serves clients. */
  NORMAL,
  /** Accepts no new clients and completes its requests. */
  DRAINING,
  /** Has completed its requests and flushed its memtables. Serves no requests until a restart. */
  DRAINED,
  /** Has left the cluster. Serves no requests, but keeps running for administration. */
  DECOMMISSIONED,
  /** Has stopped, or failed. */
  STOPPED
}
