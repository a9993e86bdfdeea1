package io.quorate.environment.connections;

import io.quorate.environment.Endpoint;
import io.quorate.environment.Messaging.Identity;
import io.quorate.environment.NodeAddress;
import io.quorate.environment.connections.Hello.Outcome;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The process and the address of each peer, as its connections have shown them. So a node that has
 * moved is found as soon as it connects, without DNS and without the metadata ring. An entry ends
 * when a connection to its address fails.
 *
 * <p>A host ID has one process at a time. Example: A knows B at 10.0.0.2, and another process with
 * the ID of B connects from 10.0.0.9. A refuses it, and opens a new connection to 10.0.0.2. If B
 * answers there, the second process is a duplicate. Otherwise B has moved, and its next attempt is
 * accepted.
 *
 * <p>Safe for concurrent use. Only connections use it, not messages.
 */
public final class AddressBook {
  /** Far more than a cluster has nodes. */
  private static final int MAX_ENTRIES = 8_192;

  /** The transport. Its methods must not block. */
  public interface Listener {
    /** A node is reachable again, or has a new process. Its earlier connections are useless. */
    void found(UUID hostId);

    /** Opens a new connection, and calls {@code ended} when this book has its outcome. */
    void probe(NodeAddress node, Runnable ended);
  }

  private static final class Entry {
    final long process;
    final Endpoint address;
    boolean isProbed;

    /** Null until the process has connected to this node. */
    @Nullable String source;

    /** A process that ran before the last probe began, and has not been told its result. */
    @Nullable Long duplicate;

    Entry(long process, Endpoint address) {
      this.process = process;
      this.address = address;
    }
  }

  private final Identity self;
  private final Listener listener;
  private final Map<UUID, Entry> entries = new HashMap<>(); // never iterated

  public AddressBook(Identity self, Listener listener) {
    this.self = self;
    this.listener = listener;
  }

  /** Returns the address for a new connection to a node. */
  public synchronized Endpoint addressOf(NodeAddress node) {
    Entry entry = entries.get(node.hostId());
    return entry == null ? node.endpoint() : entry.address;
  }

  /**
   * Decides on a connection that a peer has opened.
   *
   * @param address at which the peer says that it listens
   * @param source the IP address from which it has connected
   */
  public synchronized Outcome answer(Hello hello, Endpoint address, String source) {
    if (isOfOtherCluster(hello)) {
      return Outcome.OTHER_CLUSTER;
    } else if (hello.addressee() != null && !hello.addressee().equals(self.hostId())) {
      self.refusals().mistakenBy(address);
      return Outcome.OTHER_NODE;
    } else if (hello.sender().equals(self.hostId())) {
      return Outcome.OTHER_NODE; // the peers decide between two processes
    }
    // A clone of a machine may claim the address of its original.
    Entry known = entries.get(hello.sender());
    boolean isFromElsewhere = known != null && known.source != null && !known.source.equals(source);
    Entry entry = isFromElsewhere ? Objects.requireNonNull(known) : enter(hello, address);
    if (entry.process != hello.process()) {
      return contest(entry, hello);
    }
    entry.source = source;
    return Outcome.ACCEPTED;
  }

  /** Two processes cannot listen at one address, so the later one replaces the other at once. */
  private Entry enter(Hello hello, Endpoint address) {
    Entry entry = entries.get(hello.sender());
    if (entry == null || (entry.process != hello.process() && entry.address.equals(address))) {
      if (entries.size() >= MAX_ENTRIES) {
        entries.clear(); // the connections that work enter their peers again
      }
      entry = new Entry(hello.process(), address);
      entries.put(hello.sender(), entry);
      listener.found(hello.sender());
    }
    return entry;
  }

  private Outcome contest(Entry entry, Hello rival) {
    if (entry.duplicate != null && entry.duplicate == rival.process()) {
      entry.duplicate = null;
      return Outcome.DUPLICATE;
    } else if (!entry.isProbed) {
      entry.isProbed = true;
      listener.probe(new NodeAddress(rival.sender(), entry.address), () -> probed(entry, rival));
    }
    return Outcome.CONTESTED;
  }

  /** A probe that has failed has removed the entry, so that this has no effect. */
  private synchronized void probed(Entry entry, Hello rival) {
    entry.isProbed = false;
    entry.duplicate = rival.process();
  }

  /**
   * Records the answer to a hello of this node, or a later acknowledgement.
   *
   * @param address to which this node has connected
   * @return whether the connection may stay open
   */
  public synchronized boolean answered(
      NodeAddress to, Hello peer, Outcome outcome, Endpoint address) {
    if (outcome == Outcome.CONTESTED || outcome == Outcome.DUPLICATE) {
      self.refusals().hasRival(address, outcome == Outcome.DUPLICATE);
    }
    if (outcome != Outcome.ACCEPTED || isOfOtherCluster(peer)) {
      return false;
    } else if (to.hostId() != null) { // the address of a seed may be that of a load balancer
      enter(peer, address);
    }
    return isCurrent(peer);
  }

  /** Records that a new connection to an address has not reached a node. */
  public synchronized void failed(NodeAddress node, Endpoint address) {
    Entry entry = entries.get(node.hostId());
    if (entry != null && entry.address.equals(address)) {
      entries.remove(node.hostId());
    }
  }

  /** Returns whether an accepted connection may stay open. */
  public synchronized boolean isCurrent(Hello peer) {
    Entry entry = entries.get(peer.sender());
    return !isOfOtherCluster(peer) && (entry == null || entry.process == peer.process());
  }

  private boolean isOfOtherCluster(Hello peer) {
    UUID own = self.clusterId().get();
    return own != null && peer.clusterId() != null && !own.equals(peer.clusterId());
  }
}
