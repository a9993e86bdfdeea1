package io.quorate.system.hostile;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.quorate.environment.Environment;
import io.quorate.environment.Messaging;
import io.quorate.environment.NodeAddress;
import io.quorate.node.RawClient;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.zip.CRC32C;

/**
 * Records the messages between the nodes of a cluster, and sends mutated copies of them to a node.
 * Safe for concurrent use.
 */
final class PeerMessages {
  static final int REQUEST = 1;
  static final int RESPONSE = 2;
  static final int ONE_WAY = 3;
  static final int READ_RANGE = 4;
  static final int GOSSIP = 16;
  static final int RAFT = 17;
  private static final int SAMPLES = 150;
  private static final Set<Integer> WITH_CHECKSUM = Set.of(GOSSIP, RAFT);

  /** The samples by kind, and by verb or status. */
  private final Map<Integer, List<byte[]>> recorded = new TreeMap<>();

  private final Map<String, Messaging.Identity> identities = new ConcurrentHashMap<>();

  private void record(ByteBuf message) {
    byte[] bytes = ByteBufUtil.getBytes(message);
    synchronized (recorded) {
      List<byte[]> samples =
          recorded.computeIfAbsent(bytes[0] << 8 | bytes[1], kind -> new ArrayList<>());
      if (samples.size() < SAMPLES) {
        samples.add(bytes);
      }
    }
  }

  /** Records the messages that a node sends. */
  Environment recorded(Environment world) {
    return world.withMessaging(new Recorder(world.messaging()));
  }

  /**
   * The recorded kinds of messages, with the kind in the upper byte, and the verb or status in the
   * lower one.
   */
  Set<Integer> kinds() {
    synchronized (recorded) {
      return new HashSet<>(recorded.keySet());
    }
  }

  private final class Recorder implements Messaging {
    private final Messaging real;

    Recorder(Messaging real) {
      this.real = real;
    }

    @Override
    public void start(Identity identity, Receiver receiver) throws IOException {
      identities.put(identity.advertised().host(), identity);
      real.start(identity, receiver);
    }

    @Override
    public void send(NodeAddress to, Traffic traffic, ByteBuf message) {
      record(message);
      real.send(to, traffic, message);
    }

    @Override
    public long dropped() {
      return real.dropped();
    }

    @Override
    public void stop() {
      real.stop();
    }
  }

  private static byte[] checksum(byte[] bytes, int length) {
    CRC32C crc = new CRC32C();
    crc.update(bytes, 0, length);
    return ByteBuffer.allocate(4).putInt((int) crc.getValue()).array();
  }

  /** Returns the hello of the node at a host, or that of a stranger. */
  byte[] hello(String host) throws IOException {
    Messaging.Identity node = identities.get(host);
    UUID id = node == null ? new UUID(1, host.hashCode()) : node.hostId();
    return hello("quorate", host, id, node == null ? 0 : node.process());
  }

  static byte[] hello(String cluster, String host, UUID id, long process) throws IOException {
    ByteBuffer ids = ByteBuffer.allocate(61).putInt(0x037F_4944).put(new byte[16]);
    ids.putLong(id.getMostSignificantBits()).putLong(id.getLeastSignificantBits());
    ids.putLong(process);
    byte[] said =
        RawClient.bytes(out -> {
          out.writeBytes("QRTN");
          out.writeByte(2);
          out.writeByte(cluster.length());
          out.writeBytes(cluster);
          out.writeByte(host.length());
          out.writeBytes(host);
          out.writeShort(7000);
        });
    return RawClient.bytes(out -> {
      out.write(said);
      out.write(checksum(said, said.length));
      frame(out, ids.array());
    });
  }

  /** Skips to the first frame of a connection, which is its hello. */
  static void skipPreamble(DataInputStream in) throws IOException {
    in.skipNBytes(Integer.BYTES + 1);
    in.skipNBytes(in.readUnsignedByte());
    in.skipNBytes(in.readUnsignedByte() + Short.BYTES + Integer.BYTES);
  }

  static void frame(DataOutputStream out, byte[] message) throws IOException {
    out.writeInt(message.length);
    out.write(checksum(message, message.length));
    out.write(message);
  }

  /** Corrects the inner checksum of a gossip or Raft message, so that the message is decoded. */
  private static byte[] mutate(Mutations mutations, byte[] message) {
    if (message[0] != ONE_WAY || !WITH_CHECKSUM.contains((int) message[1])) {
      return mutations.mutate(message);
    }
    byte[] body = mutations.mutate(Arrays.copyOfRange(message, 2, message.length - 4));
    return ByteBuffer.allocate(2 + body.length + 4)
        .put(message, 0, 2)
        .put(body)
        .put(checksum(body, body.length))
        .array();
  }

  /**
   * Sends mutated copies of messages to a node, with the address of another node as the sender.
   *
   * @param samples of which each copy is made
   */
  void sendChanged(String target, String sender, Random random, List<byte[]> samples, int count)
      throws IOException {
    Mutations mutations = new Mutations(random);
    int left = count;
    while (left > 0) {
      try (Socket socket = new Socket(target, 7000)) {
        DataOutputStream out =
            new DataOutputStream(new BufferedOutputStream(socket.getOutputStream()));
        out.write(hello(sender));
        for (int i = 0; i < 100 && left > 0; i++, left--) {
          frame(out, mutate(mutations, samples.get(random.nextInt(samples.size()))));
        }
        out.flush();
        socket.shutdownOutput();
        InputStream in = socket.getInputStream();
        while (in.read() >= 0) {
          // The end of the stream means that the node has read everything.
        }
      }
    }
  }

  byte[] sample(int kind, int verb) {
    synchronized (recorded) {
      return recorded.getOrDefault(kind << 8 | verb, List.of()).getFirst();
    }
  }

  List<byte[]> samples(boolean ofTheMetadataRing) {
    List<byte[]> samples = new ArrayList<>();
    synchronized (recorded) {
      recorded.forEach((kind, messages) -> {
        if ((kind == (ONE_WAY << 8 | RAFT)) == ofTheMetadataRing) {
          samples.addAll(messages);
        }
      });
    }
    return samples;
  }
}
