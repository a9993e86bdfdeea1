package io.quorate.node.clients;

import io.quorate.environment.Endpoint;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A connection of a CQL client.
 *
 * @param role the role that has logged in; empty if none has
 * @param shard index of the shard that owns the connection
 * @param driverName name of the driver, as the client states it; empty if it does not
 * @param driverVersion version of the driver, likewise
 * @param protocolVersion version of the native protocol; 0 before the client has sent STARTUP
 * @param requests number of requests since the connection was opened
 * @param runningRequests requests that have no answer yet
 * @param waitingRequests requests that were received and wait for memory
 * @param isReady false until the client may send statements
 * @param keyspace the keyspace of the last USE; null before it
 * @param tlsProtocol null without TLS, like {@code cipherSuite}
 * @param application its name, as the client states it; null if it does not
 */
public record ConnectedClient(
    Endpoint address,
    String role,
    int shard,
    String driverName,
    String driverVersion,
    int protocolVersion,
    long requests,
    int runningRequests,
    int waitingRequests,
    boolean isReady,
    @Nullable String keyspace,
    @Nullable String tlsProtocol,
    @Nullable String cipherSuite,
    @Nullable String application) {
  public ClientIdentity identity() {
    return new ClientIdentity(Objects.requireNonNullElse(application, ""), role, address.host());
  }
}
