package io.quorate.environment.simulated;

import io.quorate.environment.Bucket;
import io.quorate.environment.Endpoint;
import io.quorate.environment.Network;
import io.quorate.environment.ObjectStore;
import io.quorate.environment.Shard;
import io.quorate.environment.Shards;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.function.Function;

/** The ports of a simulated host, to which tests connect, and its way to the buckets. */
public final class SimulatedNetwork implements Network {
  private final SimulatedHost host;
  private final Shards shards;
  private int nextShard;

  SimulatedNetwork(SimulatedHost host, Shards shards) {
    this.host = host;
    this.shards = shards;
  }

  /** Returns the shard of the next connection. */
  Shard nextShard() {
    return shards.get(nextShard++ % shards.count());
  }

  record Listening(
      SimulatedHost host, SimulatedNetwork network, Function<Connection, Handler> protocol) {}

  @Override
  public Listener listen(Endpoint endpoint, Function<Connection, Handler> protocol)
      throws IOException {
    // A real port is bound by a handed task, which orders this call before each connection.
    Runnable bound = host.preemption().handed(() -> {});
    Listening listening =
        new Listening(
            host,
            this,
            connection -> {
              bound.run();
              return protocol.apply(connection);
            });
    if (host.world().listening().putIfAbsent(endpoint, listening) != null) {
      throw new IOException(endpoint + ": address already in use");
    }
    return new Listener() {
      @Override
      public int port() {
        return endpoint.port();
      }

      @Override
      public void close() {
        host.world().listening().remove(endpoint, listening);
      }
    };
  }

  /** There are no host names in a simulation. */
  @Override
  public InetAddress lookUp(String host) throws IOException {
    throw new UnknownHostException(host);
  }

  @Override
  public ObjectStore bucket(Bucket address) {
    return host.world().bucket(address.name()).open(address);
  }
}
