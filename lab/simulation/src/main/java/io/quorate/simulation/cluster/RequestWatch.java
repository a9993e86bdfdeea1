package io.quorate.simulation.cluster;

import io.quorate.coordinator.request.Coordinator;
import io.quorate.cql.request.ResponseReceiver;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.protocol.Response;
import java.util.function.Consumer;

/** Sees the requests of all simulated clients. By default, it passes them on unseen. */
public interface RequestWatch {
  /** Returns the coordinator for a client that does not use CQL. */
  default Coordinator coordinator(SimulatedHost host, Coordinator real) {
    return real;
  }

  /** Returns the receiver for one CQL statement. */
  default ResponseReceiver receiver(SimulatedHost host, Consumer<Response> client) {
    return client::accept;
  }
}
