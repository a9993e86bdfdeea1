package io.quorate.fuzz;

import io.quorate.coordinator.internode.Verb;
import io.quorate.coordinator.repair.TableRepair;
import io.quorate.fuzz.FuzzTarget.Parser;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.codec.MetadataCodec;
import io.quorate.metadata.log.MetadataLog;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.sstable.commitlog.ArchivePart;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Messages between running nodes, in the format of {@code Internode}. Raft and gossip are only
 * decoded: nodes trust each other, and a well-formed lie there rightly stops a node.
 */
final class PeerFuzzing {
  static final int NODES = 3;

  /** The work of the first node for which it needs responses. */
  static final List<Consumer<FuzzedNodes>> OPERATIONS = operations();

  private static final int REQUEST = 1;
  private static final int RESPONSE = 2;
  private static final int ONE_WAY = 3;
  private static final int ID_OFFSET = 2;
  private static final int EPOCH_OFFSET = 10;
  private static final int RESPONSE_HEADER_BYTES = 18;
  private static final int REQUEST_HEADER_BYTES = 22;
  private static final int SEEDS_PER_VERB = 20;
  private static final long WORK_NANOS = TimeUnit.MILLISECONDS.toNanos(30);

  private PeerFuzzing() {}

  private static List<Consumer<FuzzedNodes>> operations() {
    List<Consumer<FuzzedNodes>> all = new ArrayList<>();
    all.add(PeerFuzzing::repair);
    all.add(nodes -> ClientFuzzing.follow(nodes, 3));
    for (String cql : FuzzedNodes.script("rows", "queries")) {
      for (ConsistencyLevel level : List.of(ConsistencyLevel.ONE, ConsistencyLevel.ALL)) {
        all.add(nodes -> nodes.send(FuzzedNodes.frame(FuzzedNodes.query(cql, level))));
      }
    }
    return all;
  }

  private static void repair(FuzzedNodes nodes) {
    boolean[] hasEnded = {false};
    UUID table = nodes.first().metadata().table("k", "t").id();
    nodes.onFirst(() ->
        nodes
            .firstParts()
            .repair()
            .tables()
            .add(TableRepair.Scope.ofAll(table, false), () -> hasEnded[0] = true));
    nodes.await(() -> hasEnded[0]);
  }

  /** Returns recorded messages of a verb that differ in their lengths. */
  private static Stream<byte[]> recorded(Verb verb) throws IOException {
    Set<Integer> lengths = new HashSet<>();
    return Specimens.get().messages.stream()
        .filter(message ->
            message[0] != RESPONSE && Verb.of(message[1]) == verb && lengths.add(message.length));
  }

  static List<byte[]> oneWaySeeds(Verb verb) throws IOException {
    return recorded(verb).map(message -> Checksums.mark(Inputs.after(message, 2))).toList();
  }

  private static boolean isOnlyDecoded(@Nullable Verb verb) {
    return verb == Verb.RAFT || verb == Verb.GOSSIP;
  }

  /** A verb that the recorded run has not used begins with a payload of zeros. */
  static List<byte[]> requestSeeds() throws IOException {
    List<byte[]> seeds = new ArrayList<>();
    for (int code = 0; code <= Byte.MAX_VALUE; code++) {
      Verb verb = Verb.of(code);
      if (verb != null
          && !isOnlyDecoded(verb)
          && !seeds.addAll(recorded(verb).limit(SEEDS_PER_VERB).toList())) {

        seeds.add(
            ByteBuffer.allocate(64)
                .put((byte) REQUEST)
                .put((byte) code)
                .putInt(RESPONSE_HEADER_BYTES, 1_000)
                .array());
      }
    }
    return seeds;
  }

  static Parser requests() {
    FuzzedNodes nodes = new FuzzedNodes(NODES);
    return message -> {
      if (message.length > 1 && isOnlyDecoded(Verb.of(message[1]))) {
        throw new Refused("the verb has its own target");
      }
      if (message.length >= REQUEST_HEADER_BYTES && message[0] == REQUEST) {
        // With another epoch, the request would only wait or be outdated.
        ByteBuffer.wrap(message).putLong(EPOCH_OFFSET, nodes.first().metadata().epoch());
      }
      boolean[] isGranted = {message.length > 0 && message[0] == ONE_WAY};
      nodes.tap =
          sent -> {
            isGranted[0] |= isSuccess(sent) && idOf(sent) == idOf(message);
            return sent;
          };
      nodes.sendAsPeer(message);
      if (!nodes.world.runUntil(() -> isGranted[0] && message[0] == REQUEST, WORK_NANOS)
          && !isGranted[0]) {
        throw new Refused("the request is not granted");
      }
    };
  }

  private static boolean isSuccess(byte[] message) {
    return message[0] == RESPONSE && message[1] == 0;
  }

  private static long idOf(byte[] message) {
    return Inputs.longAt(message, ID_OFFSET);
  }

  /** Sees the payload of a response with the code of its request's verb, and may replace it. */
  private interface ResponseTap {
    byte[] payload(byte verb, byte[] payload);
  }

  private static void tapResponses(FuzzedNodes nodes, ResponseTap tap) {
    Map<Long, Byte> verbs = new HashMap<>();
    nodes.tap =
        message -> {
          if (message[0] == REQUEST) {
            verbs.put(idOf(message), message[1]);
          } else if (isSuccess(message) && verbs.containsKey(idOf(message))) {
            byte[] payload =
                tap.payload(verbs.get(idOf(message)), Inputs.after(message, RESPONSE_HEADER_BYTES));
            return ByteBuffer.allocate(RESPONSE_HEADER_BYTES + payload.length)
                .put(message, 0, RESPONSE_HEADER_BYTES)
                .put(payload)
                .array();
          }
          return message;
        };
  }

  /**
   * An input has the number of an operation, a verb, and the payload of the first response to it.
   */
  static List<byte[]> responseSeeds() {
    FuzzedNodes nodes = new FuzzedNodes(NODES);
    Map<List<Integer>, byte[]> seeds = new LinkedHashMap<>();
    for (int i = 0; i < OPERATIONS.size(); i++) {
      int operation = i;
      tapResponses(
          nodes,
          (verb, payload) -> {
            if (payload.length > 0) {
              seeds.putIfAbsent(
                  List.of(operation, (int) verb, payload.length),
                  Inputs.of(operation, Inputs.of(verb, payload)));
            }
            return payload;
          });
      OPERATIONS.get(i).accept(nodes);
    }
    return List.copyOf(seeds.values());
  }

  static Parser responses() {
    FuzzedNodes nodes = new FuzzedNodes(NODES);
    return input -> {
      boolean[] isUsed = {false};
      tapResponses(
          nodes,
          (verb, payload) -> {
            if (isUsed[0] || input.length < 2 || input[1] != verb) {
              return payload;
            }
            isUsed[0] = true;
            return Inputs.after(input, 2);
          });
      Inputs.choice(input, OPERATIONS).accept(nodes);
      if (!isUsed[0]) {
        throw new Refused("the operation does not use the verb");
      }
    };
  }

  /** The first byte tells a snapshot of the metadata from an entry of its log. */
  static List<byte[]> metadataSeeds() throws IOException {
    ClusterMetadata metadata = Specimens.get().nodes.first().metadata();
    byte[] command = MetadataCodec.encode(new MetadataChange.ChangeSetting("a_setting", "1"));
    List<byte[]> seeds = new ArrayList<>();
    seeds.add(Inputs.of(0, MetadataCodec.encode(metadata)));
    seeds.add(
        Inputs.of(
            1,
            MetadataLog.decide(
                new FuzzedNodes(NODES).first().metadata(), command, byte[]::new, 0)));
    seeds.add(Inputs.of(1, command));
    for (byte[] part : FileFuzzing.seeds(".*\\.changes")) {
      FileFuzzing.archivedLog(
          part,
          new ArchivePart.Entries() {
            @Override
            public void change(long wallMicros, long epoch, byte[] change) {
              seeds.add(Inputs.of(1, change));
            }
          });
    }
    return seeds;
  }

  static Parser metadata() {
    ClusterMetadata present = new FuzzedNodes(NODES).first().metadata();
    return input -> {
      byte[] bytes = Inputs.after(input, 1);
      if (Inputs.choice(input, 2) == 0) {
        MetadataCodec.encode(MetadataCodec.decode(bytes));
      } else if (MetadataLog.isCommand(bytes)) {
        MetadataCodec.encode(MetadataCodec.decodeChange(bytes));
      } else {
        MetadataCodec.encode(MetadataLog.apply(present, bytes).metadata());
      }
    };
  }
}
