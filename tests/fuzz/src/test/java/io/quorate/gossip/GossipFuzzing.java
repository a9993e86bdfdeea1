package io.quorate.gossip;

import io.quorate.fuzz.Checksums;

/** Gossip, which a node decodes also if it does not know the sender. */
public final class GossipFuzzing {
  public static final Class<?> REFUSAL = GossipCodec.Malformed.class;

  private GossipFuzzing() {}

  /** A node passes on what it has heard, so it must be able to encode that. */
  public static void parse(byte[] input) throws Exception {
    GossipCodec.encode(GossipCodec.decode(Checksums.repair(input)));
  }
}
