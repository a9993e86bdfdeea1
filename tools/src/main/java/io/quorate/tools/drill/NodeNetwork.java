package io.quorate.tools.drill;

import io.quorate.tools.cli.CommandFailed;
import io.quorate.tools.cluster.NodeDirectory;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A network in which nodes can be cut off from each other. Each node has a network namespace of its
 * own. A bridge in one more namespace connects them with each other and with this process.
 *
 * <pre>
 *   this process .254 ── bridge ┬─ node1 .1
 *                               ├─ node2 .2      198.18.N.0/24, reserved for network tests
 *                               └─ node3 .3      (RFC 2544)
 * </pre>
 *
 * <p>A cut works in one direction: in the sender's neighbour table the receiver gets a hardware
 * address that does not exist, so packets are lost without an error, as behind a broken switch.
 * Needs Linux and root.
 */
final class NodeNetwork implements AutoCloseable {
  private static final int NODES = 3;
  private static final String UNUSED_HARDWARE_ADDRESS = "02:00:00:00:00:01";
  private static final long COMMAND_SECONDS = 10;

  private final String prefix;
  private final String subnet;

  /** Returns the reason why this machine does not support such a network; null if it does. */
  static @Nullable String unsupported() {
    if (!"root".equals(System.getProperty("user.name"))) {
      return "it needs root, to create network namespaces";
    }
    String trial = "qd" + ProcessHandle.current().pid() + "t";
    String error = run("netns add " + trial);
    if (error != null) {
      return "'ip' cannot create a network namespace here: " + error;
    }
    error = run("-n " + trial + " link add trial type veth peer name lairt");
    run("netns del " + trial);
    return error == null ? null : "'ip' cannot create a network interface here: " + error;
  }

  NodeNetwork() {
    long pid = ProcessHandle.current().pid();
    this.prefix = "qd" + pid;
    this.subnet = "198.18." + pid % 250 + ".";
  }

  /**
   * Creates the namespaces and interfaces.
   *
   * @throws CommandFailed with the output of {@code ip}
   */
  void open() {
    String bridge = prefix + "b";
    ip("netns add " + bridge);
    ip("-n " + bridge + " link add bridge type bridge");
    ip("-n " + bridge + " link set bridge up");
    for (int node = 1; node <= NODES; node++) {
      ip("netns add " + namespace(node));
      ip(
          "-n "
              + bridge
              + " link add port"
              + node
              + " type veth peer name eth0 netns "
              + namespace(node));
      attach("port" + node);
      ip("-n " + namespace(node) + " link set lo up");
      ip("-n " + namespace(node) + " addr add " + address(node) + "/24 dev eth0");
      ip("-n " + namespace(node) + " link set eth0 up");
    }
    ip("link add " + prefix + " type veth peer name here netns " + bridge);
    attach("here");
    ip("addr add " + subnet + "254/24 dev " + prefix);
    ip("link set " + prefix + " up");
  }

  private void attach(String port) {
    ip("-n " + prefix + "b link set " + port + " master bridge");
    ip("-n " + prefix + "b link set " + port + " up");
  }

  private String namespace(int node) {
    return prefix + "n" + node;
  }

  String address(int node) {
    return subnet + node;
  }

  /** Returns the prefix of commands that run in the namespace of a node. */
  List<String> commandPrefix(NodeDirectory node) {
    return List.of("ip", "netns", "exec", namespace(node.number()));
  }

  /** Drops all packets from one node to another from now on. */
  void cut(NodeDirectory from, NodeDirectory to) {
    ip(
        "-n "
            + namespace(from.number())
            + " neigh replace "
            + address(to.number())
            + " lladdr "
            + UNUSED_HARDWARE_ADDRESS
            + " dev eth0 nud permanent");
  }

  void cutBothWays(NodeDirectory one, List<NodeDirectory> others) {
    for (NodeDirectory other : others) {
      cut(one, other);
      cut(other, one);
    }
  }

  /** Ends all cuts. */
  void heal() {
    for (int node = 1; node <= NODES; node++) {
      ip("-n " + namespace(node) + " neigh flush nud permanent dev eth0");
    }
  }

  /** Deletes the namespaces and interfaces that exist. The nodes must have ended. */
  @Override
  public void close() {
    // Errors are ignored, such as those about what does not exist.
    run("link del " + prefix);
    for (int node = 1; node <= NODES; node++) {
      run("netns del " + namespace(node));
    }
    run("netns del " + prefix + "b");
  }

  private static void ip(String arguments) {
    String error = run(arguments);
    if (error != null) {
      throw new CommandFailed("ip " + arguments + ": " + error);
    }
  }

  /** Runs {@code ip}. Returns its output if it fails, else null. */
  private static @Nullable String run(String arguments) {
    List<String> command = new ArrayList<>(List.of("ip"));
    command.addAll(List.of(arguments.split(" ")));
    try {
      Process process =
          new ProcessBuilder(command)
              .redirectErrorStream(true)
              .redirectInput(ProcessBuilder.Redirect.from(Path.of("/dev/null").toFile()))
              .start();
      String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      if (!process.waitFor(COMMAND_SECONDS, TimeUnit.SECONDS)) {
        process.destroyForcibly();
        return "timed out";
      }
      return process.exitValue() == 0 ? null : said.strip();
    } catch (IOException e) {
      return String.valueOf(e.getMessage());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return "interrupted";
    }
  }
}
