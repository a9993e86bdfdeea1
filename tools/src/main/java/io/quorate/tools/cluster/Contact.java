package io.quorate.tools.cluster;

import io.quorate.node.config.NodeConfig;
import io.quorate.tools.cli.AdminClient;
import io.quorate.tools.cli.ClientCredentials;
import io.quorate.tools.cli.CommandFailed;
import io.quorate.tools.cli.LocalLogin;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The node that commands connect to by default: the first running node of the cluster in a
 * directory, or 127.0.0.1 with the default ports if there is no such cluster.
 *
 * @param host an address
 */
public record Contact(String host, int nativePort, int adminPort) {
  /** Description for the help of commands. */
  public static final String DEFAULT = "a running node in .quorate, or else 127.0.0.1";

  /** The same for the commands that also find the {@link InstalledNode}. */
  public static final String DEFAULT_OR_INSTALLED =
      "a running node in .quorate, this server's node, or 127.0.0.1";

  /** The CQL port of a host that is named without a port. */
  public static final int NATIVE_PORT = 9042;

  /** Directory of a cluster, relative to the working directory. */
  static final Path DEFAULT_DIRECTORY = Path.of(".quorate");

  /**
   * Returns the login for a port. Only a running node of the cluster in the directory gets that
   * cluster's password.
   *
   * @param directory of the cluster; null for the default one
   */
  public static LocalLogin loginAt(@Nullable Path directory, String host, int port) {
    return nodes(directory).stream()
        .filter(NodeDirectory::isMember)
        .map(node -> node.loginAt(host, port))
        .filter(login -> !login.equals(LocalLogin.NONE))
        .findFirst()
        .orElse(LocalLogin.NONE);
  }

  /** Like the other method, for a session. It gets no login unless all nodes may have it. */
  public static LocalLogin loginAt(@Nullable Path directory, List<InetSocketAddress> nodes) {
    List<LocalLogin> logins =
        nodes.stream()
            .map(node -> loginAt(directory, node.getHostString(), node.getPort()))
            .toList();
    return logins.contains(LocalLogin.NONE) ? LocalLogin.NONE : logins.getFirst();
  }

  /** Returns whether a directory has a cluster of {@code quorate up}. */
  static boolean hasCluster(Path directory) {
    return !nodes(directory).isEmpty();
  }

  private static List<NodeDirectory> nodes(@Nullable Path directory) {
    Path wanted = directory == null ? DEFAULT_DIRECTORY : directory;
    return LocalCluster.nodes(wanted.toAbsolutePath().normalize());
  }

  /** Compares hosts without asking DNS. An IPv6 address has several spellings. */
  static boolean isSameHost(String host, String other) {
    try {
      return host.equals(other) || InetAddress.ofLiteral(host).equals(InetAddress.ofLiteral(other));
    } catch (IllegalArgumentException isName) {
      return false;
    }
  }

  /**
   * Finds a node of a running cluster by the name that reports give it. An address that the nodes
   * share names the first one.
   *
   * @param directory of the cluster; null for the default one
   */
  public static Optional<Contact> named(@Nullable Path directory, String name) {
    List<NodeDirectory> nodes = nodes(directory);
    return nodes.stream()
        .filter(_ -> nodes.stream().anyMatch(NodeDirectory::isMember))
        .map(NodeDirectory::config)
        .filter(
            node -> name.equals(node.internode().brief()) || name.equals(node.addresses().listen()))
        .findFirst()
        .map(Contact::ofNode);
  }

  static Contact ofNode(NodeConfig config) {
    return at(config.addresses().listen(), config);
  }

  /** Returns the ports of a node at one of its addresses. */
  static Contact at(String host, NodeConfig config) {
    return new Contact(
        host, config.addresses().nativeTransportPort(), config.addresses().adminPort());
  }

  /** Returns a client for the admin port. */
  public AdminClient admin(Duration answerLimit, ClientCredentials credentials) {
    return new AdminClient(host, adminPort, Math.toIntExact(answerLimit.toMillis()), credentials);
  }

  boolean hasPort(int port) {
    return port == adminPort || port == nativePort;
  }

  /**
   * Finds the default node. Fails if there is a cluster that is not running, since a node at
   * 127.0.0.1 may then belong to another cluster.
   *
   * @param directory of the cluster; null for the default one, which need not exist
   */
  public static Contact of(@Nullable Path directory) {
    List<NodeDirectory> nodes = nodes(directory);
    if (nodes.isEmpty()) {
      if (directory != null) {
        throw new CommandFailed(
            "there is no cluster in "
                + directory
                + ": check --dir, or start one with 'quorate up'");
      }
      NodeAddresses usual = NodeAddresses.DEFAULT;
      return new Contact(usual.first(), usual.nativePort(), usual.adminPort());
    }
    NodeDirectory node =
        nodes.stream()
            .filter(NodeDirectory::isMember)
            .findFirst()
            .orElseThrow(() ->
                new CommandFailed(
                    "the cluster in "
                        + Objects.requireNonNullElse(directory, DEFAULT_DIRECTORY)
                        + " is not running: start it (quorate up"
                        + (directory == null ? "" : UpCommand.dirOption(directory))
                        + "), or name a node"));
    return ofNode(node.config());
  }
}
