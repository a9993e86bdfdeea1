package io.quorate.metadata.rules;

import io.quorate.metadata.ring.Topology;

/** The result of a change of the {@link Topology}. */
sealed interface RingOutcome {
  record Changed(Topology topology) implements RingOutcome {}

  record Unchanged() implements RingOutcome {}

  record Conflict() implements RingOutcome {}

  record Refused(String why) implements RingOutcome {}
}
