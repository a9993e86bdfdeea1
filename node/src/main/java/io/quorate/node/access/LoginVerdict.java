package io.quorate.node.access;

import io.quorate.metadata.roles.Login;

/** The result of an attempt to log in. */
public sealed interface LoginVerdict {

  record Accepted(Login login) implements LoginVerdict {}

  /** The proof is wrong, or the role may not log in. The message is for the client. */
  record Refused(String message) implements LoginVerdict {}

  /** The proof was not checked. The client may try again later. */
  record Busy(String message) implements LoginVerdict {}
}
