package io.quorate.paxos.lock;

/**
 * An intent or a commit record at this replica.
 *
 * @param timestampMicros the timestamp of the changes
 * @param ageNanos the time since this replica has got it, or has started
 */
public record HeldIntent(
    Participant partition,
    Attempt attempt,
    boolean isCommitted,
    long timestampMicros,
    long ageNanos) {}
