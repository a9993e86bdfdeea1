package io.quorate.system;

import com.datastax.oss.driver.api.core.CqlSession;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A real node with its own address and directory. Owned by the thread of its test. */
public abstract sealed class TestNode implements AutoCloseable permits InProcessNode, ForkedNode {
  /**
   * The settings that apply unless a test has its own value. Without seeds, a node is ready two
   * seconds sooner. The timeouts allow for a machine that stops a node for seconds. That of writes
   * is the lowest, because repair rounds and leaving nodes wait twice as long.
   */
  private static final List<String> DEFAULTS =
      List.of(
          "seeds: none",
          "shards: 2",
          "write_request_timeout_ms: 10000",
          "read_request_timeout_ms: 20000",
          "range_request_timeout_ms: 25000",
          "metadata_request_timeout_ms: 25000");

  private final Path directory;
  private final String address;

  TestNode(Path directory, String address) {
    this.directory = directory;
    this.address = address;
  }

  /** Returns the whole configuration of a node. */
  static String yaml(String address, String settings) {
    return Stream.concat(Stream.of("listen_address: " + address), DEFAULTS.stream())
        .filter(line -> !("\n" + settings).contains("\n" + line.substring(0, line.indexOf(' '))))
        .collect(Collectors.joining("\n", "", "\n" + settings));
  }

  public String address() {
    return address;
  }

  /** Returns the directory in which the relative paths of the configuration begin. */
  public Path directory() {
    return directory;
  }

  /** Waits until the node serves clients. Fails if it cannot start. */
  public abstract TestNode awaitReady();

  /** Tells if the node sees so many nodes as up, and knows the leader of the metadata ring. */
  abstract boolean isSettled(int upCount);

  /** Drains and stops the node, as SIGTERM does. */
  public abstract void stop();

  /** Ends the node at once. It informs no other node. */
  public abstract void kill();

  @Override
  public abstract void close();

  /** Opens a session of Apache's driver. */
  public CqlSession connect() {
    return Clients.apache(address).build();
  }

  /** Runs nodetool, which must exit with the given code, and returns its output. */
  public String tool(int code, String... words) {
    return Clients.tool(address, code, words);
  }
}
