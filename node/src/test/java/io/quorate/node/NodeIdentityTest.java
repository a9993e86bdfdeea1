package io.quorate.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.environment.Environment;
import io.quorate.environment.FileSystem.Mode;
import io.quorate.environment.FileSystem.Origin;
import io.quorate.environment.FileSystem.StoredFile;
import io.quorate.environment.simulated.PowerLoss;
import io.quorate.environment.simulated.SimulatedFileSystem;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.environment.simulated.SimulatedWorld;
import io.quorate.node.NodeIdentity.Place;
import io.quorate.node.config.StartupException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/**
 * If this breaks, a node starts with the identity of another one, or as a new one, and returns
 * wrong rows.
 */
class NodeIdentityTest {
  private static final Path DATA = Path.of("/data");
  private static final Path IDENTITY = DATA.resolve("identity");
  private static final List<Path> PARTS =
      List.of(DATA.resolve("storage"), DATA.resolve("metadata"));

  private final SimulatedHost host = new SimulatedWorld(1).addHost("n1", 1);
  private final SimulatedFileSystem disk = host.disk();
  private Environment environment = host.boot();
  private Place place = new Place("a", new Origin("1", "x"));

  private NodeIdentity begin() throws IOException {
    disk.createDirectories(DATA);
    return NodeIdentity.next(environment, DATA, PARTS, "ring", place)
        .store(environment.files(), DATA);
  }

  private void write(Path path, String text) throws IOException {
    try (StoredFile file = disk.open(path, Mode.CREATE)) {
      file.write(ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8)), 0);
    }
  }

  @Test
  void aRestartKeepsTheHostIdAndIncreasesTheGeneration() throws IOException {
    NodeIdentity first = begin();
    NodeIdentity second = begin();
    assertThat(second.hostId()).isEqualTo(first.hostId());
    assertThat(second.generation()).isGreaterThan(first.generation());
  }

  @Test
  void aNodeMayChangeItsAddressAndTheMembersOfItsDiskArray() throws IOException {
    UUID hostId = begin().hostId();
    for (Place next :
        List.of(
            new Place("b", new Origin("1", "x")),
            new Place("c", new Origin("1", "x,y")),
            new Place("d", new Origin("1", "y,z")),
            new Place("e", new Origin("1", "")))) {
      place = next;
      assertThat(begin().hostId()).isEqualTo(hostId);
    }
  }

  @Test
  void eachCopyNeedsConsent() throws IOException {
    UUID hostId = begin().hostId();
    for (Place next :
        List.of(
            new Place("b", new Origin("2", "x")),
            new Place("c", new Origin("2", "y")),
            new Place("c", new Origin("2", "z")))) {
      place = next;
      assertThatThrownBy(this::begin).hasMessageContaining("create the file /data/original-is-off");
      write(DATA.resolve("original-is-off"), "");
      assertThat(begin().hostId()).isEqualTo(hostId);
    }
  }

  @Test
  void aCopyStaysOneAfterStartsAtItsLoopbackAddressOrWithoutSeeds() throws IOException {
    place = new Place("127.0.0.2:7000", place.origin());
    begin();
    for (String address : List.of(place.address(), "")) {
      place = new Place(address, new Origin("1", "y"));
      begin();
    }
    place = new Place("b", new Origin("1", "y"));
    assertThatThrownBy(this::begin).hasMessageContaining("is a copy");
  }

  @Test
  void everyFlippedBitIsDetected() throws IOException {
    begin();
    for (long bit = 0; bit < disk.size(IDENTITY) * 8; bit++) {
      disk.flipBit(IDENTITY, bit);
      assertThatThrownBy(this::begin)
          .as("bit %d", bit)
          .isInstanceOf(StartupException.class)
          .hasMessageContaining(IDENTITY.toString());
      disk.flipBit(IDENTITY, bit);
    }
  }

  @Test
  void aTruncatedFileIsRefused() throws IOException {
    begin();
    for (long size = disk.size(IDENTITY) - 1; size >= 0; size--) {
      disk.cutOff(IDENTITY, size);
      assertThatThrownBy(this::begin)
          .isInstanceOf(StartupException.class)
          .hasMessageContaining(IDENTITY.toString());
    }
  }

  @Test
  void aNodeThatLeftTheClusterDoesNotStartAgain() throws IOException {
    NodeIdentity identity = begin();
    identity.leave(disk, DATA);
    assertThatThrownBy(this::begin)
        .isInstanceOf(StartupException.class)
        .hasMessage(
            "node "
                + identity.hostId()
                + " was removed from the cluster; to join again as a new node it needs an empty"
                + " data directory");
  }

  /** Otherwise a voter that has lost its disk would vote although it has forgotten its promises. */
  @Test
  void aNodeWithAnEmptyDirectoryIsNewUntilItIsAMember() throws IOException {
    assertThat(begin().state()).isEqualTo(NodeIdentity.State.NEW);
    NodeIdentity identity = begin();
    assertThat(identity.state()).isEqualTo(NodeIdentity.State.NEW);
    identity.settle(disk, DATA);
    writeToAllParts();
    assertThat(begin().state()).isEqualTo(NodeIdentity.State.MEMBER);
  }

  private void make(Path directory) {
    try {
      disk.createDirectories(directory);
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  @Test
  void dataWithoutAnIdentityFileIsRefused() throws IOException {
    begin();
    write(PARTS.getFirst().resolve("something"), "precious");
    disk.lose(IDENTITY);
    assertThatThrownBy(this::begin)
        .hasMessage(
            "/data/identity is missing, but /data/storage is not empty: put the file back, or"
                + " replace this node with an empty data directory and replace_node");
  }

  @Test
  void aMissingDirectoryIsRefused() throws IOException {
    begin();
    disk.delete(PARTS.getFirst());
    assertThatThrownBy(this::begin)
        .isInstanceOf(StartupException.class)
        .hasMessage(
            "/data/storage is missing, but /data/identity shows that it existed: is its disk"
                + " mounted?");
  }

  /**
   * A member with an empty log could vote for a leader without the entries that the member has
   * acknowledged.
   */
  @Test
  void anEmptyMountPointIsRefused() throws IOException {
    begin().settle(disk, DATA);
    writeToAllParts();
    for (Path part : PARTS) {
      disk.delete(part.resolve("something"));
      assertThatThrownBy(this::begin)
          .isInstanceOf(StartupException.class)
          .hasMessage(
              part
                  + " is empty, but /data/identity shows that this node has data: is its disk"
                  + " mounted?");
      write(part.resolve("something"), "precious");
    }
    assertThat(begin().state()).isEqualTo(NodeIdentity.State.MEMBER);
  }

  private void writeToAllParts() throws IOException {
    for (Path part : PARTS) {
      write(part.resolve("something"), "precious");
    }
  }

  /** The second start works after a power loss at any operation of the first one. */
  @Test
  void anInterruptedFirstStartCanBeRepeated() throws IOException {
    for (int operation = 1; operation < 12; operation++) {
      SimulatedHost other = new SimulatedWorld(operation).addHost("n", 1);
      environment = other.boot();
      other.disk().losePowerAt(operation);
      try {
        other.disk().createDirectories(DATA);
        NodeIdentity.next(environment, DATA, PARTS, "ring", place).store(environment.files(), DATA);
        other.disk().losePower();
      } catch (PowerLoss lost) {
        environment = other.boot();
      }
      other.disk().createDirectories(DATA);
      assertThat(
              NodeIdentity.next(environment, DATA, PARTS, "ring", place)
                  .store(environment.files(), DATA)
                  .clusterName())
          .isEqualTo("ring");
    }
  }
}
