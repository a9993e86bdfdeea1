package io.quorate.environment;

/**
 * Everything that a node uses of the outside world. It is passed to the node's constructor. Safe
 * for concurrent use, as is each member.
 */
public record Environment(
    Clock clock,
    Shards shards,
    Background background,
    Messaging messaging,
    Network network,
    FileSystem files,
    Randomness random) {

  /** Returns the share of this machine that a long job may use. */
  public Parallelism parallelism() {
    return new Parallelism(shards, background);
  }

  /** Returns a copy with another clock. */
  public Environment withClock(Clock other) {
    return new Environment(other, shards, background, messaging, network, files, random);
  }

  /** Returns a copy with another file system. */
  public Environment withFiles(FileSystem other) {
    return new Environment(clock, shards, background, messaging, network, other, random);
  }

  /** Returns a copy with another connection to the other nodes. */
  public Environment withMessaging(Messaging other) {
    return new Environment(clock, shards, background, other, network, files, random);
  }
}
