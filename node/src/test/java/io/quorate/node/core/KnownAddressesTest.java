package io.quorate.node.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.environment.Endpoint;
import io.quorate.environment.NodeAddress;
import io.quorate.node.config.ConfigFile;
import io.quorate.node.config.Machine;
import java.nio.file.Path;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** If this breaks, a replica with older metadata drops the relayed writes of a new node. */
class KnownAddressesTest {
  @Test
  void aNodeThatHasGossipedIsKnownByItsHostId() {
    KnownAddresses known =
        new KnownAddresses(
            ConfigFile.parse("test", "", Path.of("/"), new Machine(256L << 20, 4L << 30, 2)));
    Endpoint gossiped = new Endpoint("10.0.0.9", 7000);
    known.addIntroduced(new NodeAddress(new UUID(0, 1), gossiped));

    assertThat(known)
        .accepts(new NodeAddress(new UUID(0, 1), new Endpoint("0.0.0.0", 0)))
        .rejects(new NodeAddress(new UUID(0, 2), gossiped));
  }
}
