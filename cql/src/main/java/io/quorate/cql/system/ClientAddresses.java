package io.quorate.cql.system;

import io.quorate.environment.Endpoint;
import io.quorate.metadata.ring.NodeInfo;
import java.net.InetAddress;

/**
 * The addresses of the nodes that a connection is told, in the system tables and in events. They
 * depend on the port at which the client has arrived, as with the advertised listeners of Kafka.
 *
 * <p>Example: the port 9043 of a host is forwarded to the container 172.30.0.12.
 *
 * <pre>
 *   client                 arrives at the port        learns
 *   on the host            external_transport_port    127.0.0.1:9043      BROADCAST
 *   in another container   native_transport_port      172.30.0.12:9042    internal(9042)
 * </pre>
 *
 * @param internalPort the port of all nodes for the clients in their network; 0 for a client that
 *     learns the addresses which the nodes broadcast for clients
 */
public record ClientAddresses(int internalPort) {
  public static final ClientAddresses BROADCAST = new ClientAddresses(0);

  public static ClientAddresses internal(int port) {
    return new ClientAddresses(port);
  }

  /** Returns whether drivers can be told a host. They accept no host names. */
  public static boolean isIpAddress(String host) {
    try {
      return !InetAddress.ofLiteral(host).isAnyLocalAddress();
    } catch (IllegalArgumentException hostName) {
      return false;
    }
  }

  /**
   * Returns the address at which the client reaches a node.
   *
   * @param internode the address of the node for other nodes
   * @param broadcast the address that the node broadcasts for clients
   */
  public Endpoint of(Endpoint internode, Endpoint broadcast) {
    return internalPort != 0 && isIpAddress(internode.host())
        ? new Endpoint(internode.host(), internalPort)
        : broadcast;
  }

  public Endpoint of(NodeInfo node) {
    return of(node.internode(), node.nativeTransport());
  }
}
