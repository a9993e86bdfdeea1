package io.quorate.gossip;

import io.quorate.gossip.GossipMessage.Delta;
import io.quorate.gossip.GossipMessage.Digest;
import io.quorate.gossip.GossipMessage.Versioned;
import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The known state of one node, possibly this one. Owned by the core. */
final class PeerState {
  enum Liveness {
    DOWN,
    ALIVE,
    /** Silent for too long, and being probed. It still counts as alive. */
    SUSPECT
  }

  final UUID hostId;
  long generation;
  long heartbeat;
  Liveness liveness = Liveness.DOWN;

  /** Null until the node is alive for the first time. */
  @Nullable PhiAccrual detector;

  long suspectSinceNanos;

  private SortedMap<String, Versioned> attributes = new TreeMap<>();
  private long attributeVersion;
  private @Nullable Member member;
  private @Nullable String problem;

  PeerState(UUID hostId, long generation) {
    this.hostId = hostId;
    this.generation = generation;
  }

  /** The description in the attributes, or null when there is no valid one. */
  @Nullable Member member() {
    return member;
  }

  /** The error in the latest attributes, or null when they are valid. */
  @Nullable String problem() {
    return problem;
  }

  SortedMap<String, Versioned> attributes() {
    return attributes;
  }

  long attributeVersion() {
    return attributeVersion;
  }

  boolean isUp() {
    return liveness != Liveness.DOWN;
  }

  boolean hasShutDown() {
    return member != null && member.status() == Member.Status.SHUTDOWN;
  }

  Digest digest() {
    return new Digest(hostId, generation, heartbeat, attributeVersion);
  }

  /** Updates this node's own description. Each changed attribute gets the next version. */
  void describe(Member self) {
    Map<String, String> described = self.attributes();
    // Gossip cannot remove an attribute, so it becomes empty.
    attributes.keySet().forEach(name -> described.putIfAbsent(name, ""));
    described.forEach((name, value) -> {
      Versioned old = attributes.get(name);
      if (old == null || !old.value().equals(value)) {
        attributes.put(name, new Versioned(value, ++attributeVersion));
      }
    });
    member = self;
  }

  /**
   * Returns the attributes that a receiver lacks; all of them if it knows an earlier generation.
   */
  Delta deltaFor(Digest known) {
    return deltaAfter(known.generation() == generation ? known.attributeVersion() : 0);
  }

  /** Returns the state with all attributes. */
  Delta whole() {
    return deltaAfter(0);
  }

  private Delta deltaAfter(long after) {
    if (after >= attributeVersion) {
      return new Delta(hostId, generation, heartbeat, after, Collections.emptySortedMap());
    }
    SortedMap<String, Versioned> later = new TreeMap<>();
    attributes.forEach((name, versioned) -> {
      if (versioned.version() > after) {
        later.put(name, versioned);
      }
    });
    return new Delta(hostId, generation, heartbeat, after, later);
  }

  /** Resets the state for a later generation of the node. */
  void startLife(long newGeneration) {
    generation = newGeneration;
    heartbeat = 0;
    attributes = new TreeMap<>();
    attributeVersion = 0;
  }

  /**
   * Merges attributes. A delta is ignored if earlier attributes are missing because a message was
   * lost.
   *
   * @return whether anything has changed
   */
  boolean merge(Delta delta) {
    if (delta.generation() != generation || delta.afterVersion() > attributeVersion) {
      return false;
    }
    boolean isNews = false;
    for (Map.Entry<String, Versioned> entry : delta.attributes().entrySet()) {
      Versioned value = entry.getValue();
      Versioned old = attributes.get(entry.getKey());
      if (old == null || old.version() < value.version()) {
        attributes.put(entry.getKey(), value);
        attributeVersion = Math.max(attributeVersion, value.version());
        isNews = true;
      }
    }
    if (isNews) {
      Map<String, String> plain = new TreeMap<>();
      attributes.forEach((name, versioned) -> plain.put(name, versioned.value()));
      try {
        member = Member.parse(hostId, plain);
        problem = null;
      } catch (IllegalArgumentException e) {
        problem = e.getMessage(); // the last valid description stays
      }
    }
    return isNews;
  }
}
