package io.quorate.client;

import io.quorate.protocol.ConsistencyLevel;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The settings of a session. {@link SessionBuilder} describes each of them. Immutable. */
record SessionConfig(
    List<InetSocketAddress> contactPoints,
    @Nullable String localDatacenter,
    @Nullable String keyspace,
    ConsistencyLevel consistency,
    ConsistencyLevel serialConsistency,
    Duration requestTimeout,
    Duration connectTimeout,
    int pageSize,
    int connectionsPerNode,
    boolean onlyContactPoints,
    boolean compression,
    @Nullable PasswordLogin login,
    @Nullable SessionTls encryption,
    @Nullable StatementObserver observer) {

  SessionConfig {
    contactPoints = List.copyOf(contactPoints);
  }
}
