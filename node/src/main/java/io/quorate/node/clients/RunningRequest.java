package io.quorate.node.clients;

import org.jspecify.annotations.Nullable;

/**
 * A request that has no response yet.
 *
 * @param id identifies it in the whole cluster
 * @param queuedMicros the time between its arrival and its start
 * @param kind such as {@code read at QUORUM}; empty unless it reads or writes rows
 * @param statement its fingerprint, which has no values
 * @param partition null unless the request names exactly one
 * @param isCancellable true for reads. A write may have reached replicas already
 */
public record RunningRequest(
    String id,
    long queuedMicros,
    long runningMicros,
    ClientIdentity client,
    int port,
    String kind,
    String statement,
    @Nullable RequestedPartition partition,
    boolean isCancellable) {}
