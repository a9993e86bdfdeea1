package io.quorate.environment;

import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Byte streams for clients, which speak the CQL native protocol or HTTP. Safe for concurrent use.
 */
public interface Network {

  /**
   * Accepts connections on {@code endpoint}. They are distributed over the node's shards in turn.
   *
   * @param protocol creates the handler of a new connection; called on the connection's shard
   * @throws IOException when the endpoint cannot be bound, with a message for the operator
   */
  Listener listen(Endpoint endpoint, Function<Connection, Handler> protocol) throws IOException;

  /**
   * As {@link #listen}, but clients may also begin with a TLS handshake. The handler is created
   * before the handshake, and receives decrypted bytes. A handler that requires TLS asks {@link
   * Connection#tls}. The keys must have been given to {@link #tls} before.
   */
  default Listener listenWithTls(Endpoint endpoint, Function<Connection, Handler> protocol)
      throws IOException {
    throw new IOException("this network has no TLS");
  }

  /**
   * Returns the keys of these connections, and of those of {@link Messaging}.
   *
   * @throws IOException in a simulation, which has no TLS
   */
  default Tls tls() throws IOException {
    throw new IOException("this network has no TLS");
  }

  /**
   * Finds the IP address of a host name. Blocks, so it must not be called on a shard.
   *
   * @throws IOException when the name has no address, with a message for the operator
   */
  InetAddress lookUp(String host) throws IOException;

  /** An open listening socket. */
  interface Listener {
    /** The bound port, also if port 0 was requested. */
    int port();

    /** Stops accepting connections. Open connections stay open. */
    void close();
  }

  /** One accepted connection. Used only on its shard. */
  interface Connection {
    Shard shard();

    InetSocketAddress remote();

    /** Returns the TLS session; null if the connection has none. Known when bytes arrive. */
    default @Nullable TlsSession tls() {
      return null;
    }

    /** Queues bytes, which are sent at the end of the shard's current batch. Takes ownership. */
    void write(ByteBuf bytes);

    /** Stops or resumes reading from the peer. */
    void setReading(boolean reading);

    /** Sends the queued bytes, for at most 10 s, and then closes the connection. */
    void close();
  }

  /** The protocol of a connection. All calls are made on the connection's shard. */
  interface Handler {
    /**
     * Handles received bytes. The stream can be split at any position.
     *
     * @param bytes valid during the call only
     */
    void received(ByteBuf bytes);

    /**
     * Reports written bytes that wait in memory because the peer does not read them. Called with
     * their number after each write that leaves more than a few KiB waiting, and with 0 when all
     * are sent.
     */
    default void unsent(long bytes) {}

    /** The connection was closed, by either side. This is the last call, and there is only one. */
    void closed();
  }

  /** Returns a client for a bucket. It connects when it is first used. */
  ObjectStore bucket(Bucket address);
}
