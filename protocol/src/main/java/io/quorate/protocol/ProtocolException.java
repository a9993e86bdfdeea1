package io.quorate.protocol;

/** The peer has sent an invalid message. The answer is a protocol error. */
public sealed class ProtocolException extends RuntimeException permits ForeignIdException {
  public ProtocolException(String message) {
    super(message);
  }

  public ProtocolException(String message, Throwable cause) {
    super(message, cause);
  }
}
