package io.quorate.node.keys;

/**
 * The use of TLS on the ports of this node. Each port has the name of its mode.
 *
 * @param plaintextNodeConnections the open connections to and from other nodes that have no TLS
 * @param expiresSeconds wall time at which the node's certificate, or one of its issuers, expires;
 *     0 if the node has none
 */
public record TlsStatus(
    String clients,
    String admin,
    String internode,
    int plaintextNodeConnections,
    long expiresSeconds) {}
