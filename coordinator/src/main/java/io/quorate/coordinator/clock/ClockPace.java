package io.quorate.coordinator.clock;

/**
 * The lead of the cluster clock as a function of the monotonic clock, in microseconds. The cluster
 * clock may run at half speed for a while; see {@link ClockLead}.
 *
 * @param lead the lead until it slows down
 * @param slowFromMicros the monotonic time at which it slows down
 * @param fallMicros the part of the lead that it then loses
 */
record ClockPace(long lead, long slowFromMicros, long fallMicros) {
  long leadAt(long monotonicMicros) {
    return lead - Math.clamp((monotonicMicros - slowFromMicros) / 2, 0, fallMicros);
  }
}
