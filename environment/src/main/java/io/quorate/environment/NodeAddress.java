package io.quorate.environment;

import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The sender or the addressee of a message. The host ID names the node. The endpoint is only a hint
 * for finding it, because addresses change hands.
 *
 * @param hostId null for an addressee that may be any node
 */
public record NodeAddress(@Nullable UUID hostId, Endpoint endpoint) {
  /** Returns the address of whichever node listens at an endpoint, such as a seed. */
  public static NodeAddress anyAt(Endpoint endpoint) {
    return new NodeAddress(null, endpoint);
  }

  /** Returns the host name or the IP address. */
  public String host() {
    return endpoint.host();
  }

  @Override
  public String toString() {
    return endpoint.toString();
  }
}
