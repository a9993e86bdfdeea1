package io.quorate.coordinator;

/**
 * The conditional updates for which a read waits at a replica. The replica has accepted them, and
 * has perhaps not applied them yet ({@link OpenProposals}).
 *
 * <p>Example: a keyspace has replicas in two data centres, and the link between them fails. An
 * update at SERIAL needs a majority of all replicas, so it can stay open until the link is back.
 * Reads at LOCAL_QUORUM must go on. So they wait only for updates at LOCAL_SERIAL.
 */
enum AwaitedUpdates {
  /** For reads at ONE, which guarantee nothing. */
  NONE,
  /** Updates at LOCAL_SERIAL: only the replicas of this data centre decide on them. */
  OF_DATACENTER,
  /** Updates at SERIAL, too. */
  ALL;

  /** Returns the updates that this read or another one waits for. */
  AwaitedUpdates or(AwaitedUpdates other) {
    return compareTo(other) >= 0 ? this : other;
  }
}
