package io.quorate.simulation.availability;

import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.simulation.cluster.SimulatedCluster;

/** The exceptions to promise K8. {@code docs/promises.md} prints this list. */
public enum Exemption {
  RETURN(
      "A node that was down, stalled or cut off counts again after at most 3 s and six round trips",
      "Only messages can tell that it is back. Until then, a refusal at once is promised (C4b)"),
  SILENCE(
      "A request may wait briefly for each slow or silent node, before it asks another one",
      "Silence shows only with time. Asking all replicas at once would multiply the load"),
  CONGESTION(
      "A link whose queue is full counts as cut",
      "A request cannot overtake the bytes that were sent before it"),
  CONNECTION(
      "A connection that stays open and loses all bytes counts as cut, until it is replaced: after"
          + " 10 s of silence for requests",
      "Only silence shows it. A shorter limit would close the connections of a slow link"),
  NAMES(
      "Two nodes count as cut off while neither knows a way to the other: no seed or name leads there, and no connection since its start has shown the present address. An address at which another node has answered is forgotten",
      "Neither node has an address to call"),
  METADATA(
      "A replica counts only if it agrees with the coordinator on the table, the owners, the feeds"
          + " and the state of transactions. It must have the epoch of the last start or installed"
          + " snapshot of the coordinator, the leading replica and a feed's local nodes, and not"
          + " have fenced the coordinator's present one (C5b). Connected nodes have 6 s to agree",
      "Otherwise two quorums might not overlap, or a write might bring a purged row back. A store"
          + " that kept the history of each table could narrow this rule, but not drop it"),
  LEADER(
      "An increment or a serial request needs the replica that leads it, until that has been"
          + " unreachable for 6 s",
      "An increment that is sent to a second replica may count twice. A second proposer preempts"
          + " the first one"),
  CONFLICT(
      "A serial request, or a read above `ONE`, waits for unfinished serial requests of its"
          + " partitions. An increment waits for earlier increments",
      "Their outcome decides its answer"),
  ADMISSION(
      "A transaction needs the metadata ring if it is the first of its table, or is paused for a"
          + " backup or a `DROP`",
      "A backup can hold whole transactions only if all nodes agree on those that precede it"),
  NEW_VOTER(
      "A node that gains a range votes on its serial requests only when the old owners know of it,"
          + " and it has dropped its earlier votes there. Both need the metadata ring",
      "The voters of a consensus must agree on who votes. An outdated vote would apply an old"
          + " update again"),
  CLOCK(
      "A node whose clock is seconds apart from half of the other clocks that it has heard in the"
          + " last minute, and since its start, may refuse to give timestamps. A node that hears no"
          + " clock may refuse writes with a TTL, if its own is behind its last repair round, or"
          + " behind the only clock that it heard last",
      "It cannot tell which clock is right, and a timestamp from the future hides later writes");

  private final String rule;
  private final String reason;

  Exemption(String rule, String reason) {
    this.rule = rule;
    this.reason = reason;
  }

  /** Lets the link between two hosts count as cut at this moment, although it loses no message. */
  public void excuseLink(SimulatedCluster cluster, SimulatedHost one, SimulatedHost other) {
    cluster.world().links().noteTrouble(one.name(), other.name(), TrueHealth.RETURN_NANOS);
  }

  public String rule() {
    return rule;
  }

  /** Returns why a store cannot do better. */
  public String reason() {
    return reason;
  }
}
