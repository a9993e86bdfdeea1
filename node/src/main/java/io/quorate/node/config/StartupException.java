package io.quorate.node.config;

/** The reason why a node cannot start. The message is one line for the operator. */
public final class StartupException extends RuntimeException {
  private static final long serialVersionUID = 1;

  public StartupException(String message) {
    super(message);
  }
}
