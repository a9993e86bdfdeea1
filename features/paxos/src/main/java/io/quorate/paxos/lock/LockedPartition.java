package io.quorate.paxos.lock;

/**
 * A partition with locks or waiting requests at this proposer.
 *
 * @param waiting the locks and statements that wait for a lock or an intent
 * @param longestWaitNanos the wait of the first of them so far
 */
public record LockedPartition(
    Participant partition, int locks, int waiting, long longestWaitNanos) {}
