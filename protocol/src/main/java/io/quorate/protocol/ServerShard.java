package io.quorate.protocol;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The shard of a node that serves a connection. Each shard owns an equal part of the tokens. If a
 * driver has a connection to each shard, and sends each request to the owner of its row, no thread
 * of the node has to wake another one.
 *
 * <p>A node tells this in its SUPPORTED message, with the options of ScyllaDB ("Intranode sharding"
 * in its protocol-extensions.md). So ScyllaDB's drivers use them too. Other drivers ignore them.
 *
 * @param index the number of the shard, from 0
 * @param count the number of shards of the node
 * @param ignoredBits the number of high bits of a token that have no influence on its shard
 */
public record ServerShard(int index, int count, int ignoredBits) {
  private static final String INDEX = "SCYLLA_SHARD";
  private static final String COUNT = "SCYLLA_NR_SHARDS";
  private static final String PARTITIONER = "SCYLLA_PARTITIONER";
  private static final String ALGORITHM = "SCYLLA_SHARDING_ALGORITHM";
  private static final String IGNORED_BITS = "SCYLLA_SHARDING_IGNORE_MSB";
  private static final String EQUAL_PARTS = "biased-token-round-robin";

  /** The largest number of shards of a node. It limits the connections that a driver opens. */
  private static final int MAX_COUNT = 256;

  public Map<String, List<String>> options() {
    Map<String, List<String>> options = new LinkedHashMap<>();
    options.put(INDEX, List.of(Integer.toString(index)));
    options.put(COUNT, List.of(Integer.toString(count)));
    options.put(PARTITIONER, List.of("org.apache.cassandra.dht.Murmur3Partitioner"));
    options.put(ALGORITHM, List.of(EQUAL_PARTS));
    options.put(IGNORED_BITS, List.of(Integer.toString(ignoredBits)));
    return options;
  }

  /**
   * Returns the shard that a node tells in its options. Returns null if it tells none, or divides
   * its tokens in another way.
   */
  public static @Nullable ServerShard of(Map<String, List<String>> options) {
    int index = number(options, INDEX);
    int count = number(options, COUNT);
    int ignoredBits = number(options, IGNORED_BITS);
    boolean isKnown =
        List.of(EQUAL_PARTS).equals(options.get(ALGORITHM))
            && ignoredBits >= 0
            && ignoredBits < Long.SIZE;
    return isKnown && index >= 0 && index < count && count <= MAX_COUNT
        ? new ServerShard(index, count, ignoredBits)
        : null;
  }

  private static int number(Map<String, List<String>> options, String name) {
    List<String> values = options.getOrDefault(name, List.of());
    return values.size() == 1 && values.get(0).matches("[0-9]{1,6}")
        ? Integer.parseInt(values.get(0))
        : -1;
  }

  /** Returns the index of the shard of the same node that owns a token. */
  public int ownerOf(long token) {
    long unsigned = (token ^ Long.MIN_VALUE) << ignoredBits;
    // The upper half of the unsigned product.
    return (int) (Math.multiplyHigh(unsigned, count) + (unsigned >> 63 & count));
  }
}
