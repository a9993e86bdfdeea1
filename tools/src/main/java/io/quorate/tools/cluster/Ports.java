package io.quorate.tools.cluster;

import io.quorate.admin.api.NodeAnswers;
import io.quorate.node.config.NodeConfig;
import io.quorate.tools.cli.AdminClient;
import io.quorate.tools.cli.CommandFailed;
import io.quorate.tools.cli.Launcher;
import io.quorate.tools.cli.Pause;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Checks that the ports of a node are free, and finds the cluster that uses them. */
final class Ports {
  /** Time to wait for ports to become free: a killed process keeps them until it has ended. */
  private static final long WAIT_NANOS = TimeUnit.SECONDS.toNanos(2);

  private static final int ANSWER_MILLIS = 1_000;
  private static final long POLL_MILLIS = 50;

  private Ports() {}

  /** Describes the conflict when a port of a node is in use; null when all are free. */
  static @Nullable String conflict(NodeConfig config) {
    String host = config.addresses().listen();
    List<Integer> ports =
        List.of(
            config.addresses().adminPort(),
            config.addresses().nativeTransportPort(),
            config.addresses().internodePort());
    long deadline = System.nanoTime() + WAIT_NANOS;
    while (true) {
      String refusal = refusal(host, ports);
      if (refusal == null) {
        return null;
      }
      String cluster = clusterAt(host, config.addresses().adminPort());
      if (cluster != null) {
        return cluster;
      }
      if (System.nanoTime() - deadline > 0) {
        return refusal;
      }
      Pause.millis(POLL_MILLIS);
    }
  }

  /** Names one of the ports that is in use, and the cluster that has it; null when all are free. */
  static @Nullable String user(String host, List<Integer> ports, int adminPort) {
    for (int port : ports) {
      if (!areFree(host, List.of(port)) || !areSilent(host, List.of(port))) {
        return Objects.requireNonNullElse(
            clusterAt(host, adminPort), host + ":" + port + " is used by another program");
      }
    }
    return null;
  }

  /** Returns whether all ports are free at an address. */
  static boolean areFree(String host, List<Integer> ports) {
    return refusal(host, ports) == null;
  }

  /** Returns whether this machine has an address. */
  static boolean isLocal(String host) {
    return areFree(host, List.of(0));
  }

  /** Returns whether no program accepts connections at these ports. */
  static boolean areSilent(String host, List<Integer> ports) {
    for (int port : ports) {
      try (Socket socket = new Socket()) {
        socket.connect(new InetSocketAddress(host, port), ANSWER_MILLIS);
        return false;
      } catch (IOException refused) {
        // The port is free.
      }
    }
    return true;
  }

  private static @Nullable String refusal(String host, List<Integer> ports) {
    for (int port : ports) {
      try (ServerSocket socket = new ServerSocket()) {
        socket.bind(new InetSocketAddress(host, port), 1);
      } catch (IOException e) {
        return host + ":" + port + " cannot be used: " + e.getMessage();
      }
    }
    return null;
  }

  /** Describes the cluster whose node answers at an address; null when none does. */
  private static @Nullable String clusterAt(String host, int adminPort) {
    try {
      String data =
          new AdminClient(host, adminPort, ANSWER_MILLIS).send(NodeAnswers.INFO).dataDirectory();
      Path node = Path.of(data).getParent();
      Path cluster = node == null ? null : node.getParent();
      String used = host + ":" + adminPort + " is used by ";
      return cluster == null || !new NodeDirectory(cluster, 1).exists()
          ? used + "the node whose data is in " + data
          : "%sthe cluster in %s (quorate down --dir %s stops it)"
              .formatted(used, cluster, Launcher.quoted(cluster.toString()));
    } catch (CommandFailed | IllegalArgumentException e) {
      return null;
    }
  }
}
