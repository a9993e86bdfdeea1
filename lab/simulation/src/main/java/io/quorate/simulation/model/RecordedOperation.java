package io.quorate.simulation.model;

import io.quorate.environment.simulated.Linearizability;
import io.quorate.environment.simulated.Linearizability.Action;
import io.quorate.environment.simulated.Linearizability.Operation;
import io.quorate.environment.simulated.SimulatedWorld;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * An operation of a client on a register. It ends once, with the answer or the client's timeout.
 */
public final class RecordedOperation {
  private final SimulatedWorld world;
  private final long beginNanos;
  private final List<Operation> history;
  private final String client;
  private final Consumer<@Nullable Action> then;
  private boolean ended;

  public RecordedOperation(
      SimulatedWorld world,
      List<Operation> history,
      String client,
      Consumer<@Nullable Action> then) {
    this.world = world;
    this.beginNanos = world.nowNanos();
    this.history = history;
    this.client = client;
    this.then = then;
  }

  /** Ends the operation. The action is null if it had no effect and returned no value. */
  public void end(@Nullable Action action) {
    end(action, world.nowNanos());
  }

  public void endUnknown(Action action) {
    end(action, Linearizability.NEVER);
  }

  private void end(@Nullable Action action, long endNanos) {
    if (ended) {
      return;
    }
    ended = true;
    if (action != null) {
      history.add(new Operation(client, action, beginNanos, endNanos));
      world.mix(action.hashCode());
    }
    then.accept(action);
  }
}
