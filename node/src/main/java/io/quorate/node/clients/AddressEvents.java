package io.quorate.node.clients;

import io.quorate.environment.Shard;
import io.quorate.protocol.Response;
import io.quorate.protocol.Response.TopologyEvent.Membership;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Sends events about nodes to clients. A driver collects the events of one second, and keeps only
 * the last event of each address. So it would not notice that another node has an address now.
 * Therefore the new node at an address is reported some seconds after the removal of the old node.
 *
 * <p>Example: A and B exchange their addresses, 10.0.0.1 and 10.0.0.2.
 *
 * <pre>
 *   at once        10.0.0.1 is removed, 10.0.0.2 is removed
 *   3 s later      10.0.0.2 is new, 10.0.0.1 is new
 * </pre>
 *
 * <p>Owned by the first shard.
 */
final class AddressEvents {
  /** Longer than one second, in which drivers collect events. Each event restarts this second. */
  private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(3);

  private final Shard shard;
  private final Consumer<Response.Event> clients;

  /** The pause after the removal of an address, with the events that wait for its end. */
  private static final class Pause {
    final List<Response.Event> waiting = new ArrayList<>();
  }

  /** The addresses that were removed a moment ago. Never iterated. */
  private final Map<InetSocketAddress, Pause> pauses = new HashMap<>();

  /**
   * @param clients sends an event to all clients
   */
  AddressEvents(Shard shard, Consumer<Response.Event> clients) {
    this.shard = shard;
    this.clients = clients;
  }

  void send(Response.Event event) {
    InetSocketAddress address = address(event);
    if (event instanceof Response.TopologyEvent topology
        && topology.change() == Membership.REMOVED_NODE) {
      clients.accept(event);
      Pause begun = new Pause();
      pauses.put(topology.node(), begun);
      shard.schedule(PAUSE_NANOS, () -> end(topology.node(), begun));
      return;
    }
    Pause pause = address == null ? null : pauses.get(address);
    if (pause == null) {
      clients.accept(event);
    } else {
      pause.waiting.add(event);
    }
  }

  /** Ends a pause, unless the address was removed again meanwhile. */
  private void end(InetSocketAddress address, Pause pause) {
    if (pauses.remove(address, pause)) {
      pause.waiting.forEach(clients);
    }
  }

  /** Returns the address that an event is about; null for a change of the schema. */
  private static @Nullable InetSocketAddress address(Response.Event event) {
    return switch (event) {
      case Response.TopologyEvent topology -> topology.node();
      case Response.StatusEvent status -> status.node();
      case Response.SchemaEvent schema -> null;
    };
  }
}
