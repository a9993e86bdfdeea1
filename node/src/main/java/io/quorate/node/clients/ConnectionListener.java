package io.quorate.node.clients;

/** Follows the state of connections. Called on their shard. */
interface ConnectionListener {
  /** The client has sent STARTUP, and has logged in if it must. */
  default void admitted(CqlConnection connection) {}

  /** Returns the time for which a client may not connect; usually 0. */
  default long blockedSeconds(ClientIdentity client) {
    return 0;
  }

  void closed(CqlConnection connection);
}
