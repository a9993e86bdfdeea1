package io.quorate.system.ownership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorate.system.ForkedNode;
import io.quorate.system.TestLauncher;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Nodes in network namespaces, on a bridge that this process reaches too. As with pods, a node
 * keeps its disk and its name, and its address vanishes with it. Needs root.
 */
final class Pods implements AutoCloseable {
  private static final AtomicInteger COUNT = new AtomicInteger();

  private final Path directory;
  private final String bridge =
      "qp" + ProcessHandle.current().pid() + "-" + COUNT.incrementAndGet();
  private final String subnet;
  private final String addressOptions;
  private final Map<Integer, ForkedNode> running = new TreeMap<>();
  private final Map<Integer, String> records = new TreeMap<>();

  Pods(Path directory, boolean isIpv6) throws IOException {
    assumeTrue(
        run("unshare --net iptables -L && command -v ip") == 0,
        "needs root, iproute2 and iptables");
    long number = (ProcessHandle.current().pid() + COUNT.get()) % 250;
    this.directory = directory;
    this.subnet = isIpv6 ? "fd71:" + (number + 1) + "::" : "198.19." + number + ".";
    this.addressOptions = isIpv6 ? "/64 nodad" : "/24";
    shell(
        """
        ip netns add $B; ip -n $B link add bridge up type bridge mcast_snooping 0
        ip link add $B up type veth peer name here netns $B; ip -n $B link set here up master bridge
        ip addr add %s dev $B
        """
            .formatted(address(254) + addressOptions));
  }

  String address(int last) {
    return subnet + last;
  }

  /** Lets the name of a node lead to an address. */
  void setRecord(int node, int last) throws IOException {
    records.put(node, address(last) + " node" + node + ".test");
    Path staged = Files.write(directory.resolve("hosts.new"), records.values());
    Files.move(staged, directory.resolve("hosts"), StandardCopyOption.ATOMIC_MOVE);
  }

  /** Begins to start a node at an address. */
  void start(int node, int last, String settings, List<String> javaOptions) throws IOException {
    shell(
        """
        ip netns add $B-%1$d; ip -n $B-%1$d link set lo up
        ip -n $B link add port%1$d type veth peer name eth0 address 02:00:00:00:00:%2$02x netns $B-%1$d
        ip -n $B link set port%1$d up master bridge
        ip -n $B-%1$d addr add %3$s dev eth0; ip -n $B-%1$d link set eth0 up
        """
            .formatted(node, last, address(last) + addressOptions));
    List<String> java = new ArrayList<>(List.of("ip", "netns", "exec", bridge + "-" + node));
    java.addAll(TestLauncher.java("-Djdk.net.hosts.file=" + directory.resolve("hosts")));
    java.addAll(javaOptions);
    String yaml =
        "data_directory: ../node" + node + "\nshards: 1\nallow_anonymous: true\n" + settings;
    running.put(node, new ForkedNode(directory, address(last), yaml, java));
  }

  ForkedNode node(int node) {
    return Objects.requireNonNull(running.get(node));
  }

  void awaitReady() {
    running.values().forEach(ForkedNode::awaitReady);
  }

  /** Unplugs a node and kills it, so that no peer sees a connection end. */
  void delete(int node) throws IOException {
    shell("ip -n $B link del port" + node + "; ip netns del $B-" + node);
    node(node).kill();
    running.remove(node);
  }

  /** Runs commands in the namespace of a node. */
  void exec(int node, String commands) throws IOException {
    shell("ip netns exec $B-" + node + " sh -ec '" + commands + "'");
  }

  private void shell(String commands) throws IOException {
    assertThat(run("B=" + bridge + "\n" + commands)).as(commands).isZero();
  }

  private static int run(String commands) throws IOException {
    Process shell =
        new ProcessBuilder("sh", "-ec", commands)
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    return shell.onExit().join().exitValue();
  }

  @Override
  public void close() throws IOException {
    for (int node : List.copyOf(running.keySet())) {
      delete(node);
    }
    shell("ip link del $B; ip netns del $B");
  }
}
