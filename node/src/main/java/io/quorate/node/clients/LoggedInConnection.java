package io.quorate.node.clients;

import io.quorate.environment.Network.Connection;
import io.quorate.metadata.roles.Login;
import org.jspecify.annotations.Nullable;

/** A connection inside the process, whose client has proved its role at another port. */
public interface LoggedInConnection extends Connection {
  /** Returns null if the node needs no login. */
  @Nullable Login login();
}
