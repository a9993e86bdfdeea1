package io.quorate.node.keys;

import io.quorate.environment.TlsMode;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The use of TLS on the ports of this node.
 *
 * @param plaintextNodeConnections the open connections to and from other nodes that have no TLS
 * @param expiresSeconds wall time at which the node's certificate, or one of its issuers, expires;
 *     0 if the node has none
 */
public record TlsStatus(
    TlsMode clients,
    TlsMode admin,
    TlsMode internode,
    int plaintextNodeConnections,
    long expiresSeconds) {

  /** Returns the fields for JSON. */
  public Map<String, Object> describe() {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("clients", clients.toString());
    fields.put("admin", admin.toString());
    fields.put("internode", internode.toString());
    fields.put("plaintext_node_connections", plaintextNodeConnections);
    fields.put("expires_seconds", expiresSeconds);
    return fields;
  }
}
