package io.quorate.protocol;

import org.jspecify.annotations.Nullable;

/** The type of a message (native protocol v5, section 2.4). */
public enum Opcode {
  ERROR(0x00, Response.Failure.class),
  STARTUP(0x01, Request.Startup.class),
  READY(0x02, Response.Ready.class),
  AUTHENTICATE(0x03, Response.Authenticate.class),
  OPTIONS(0x05, Request.Options.class),
  SUPPORTED(0x06, Response.Supported.class),
  QUERY(0x07, Request.Query.class),
  RESULT(0x08, Response.Result.class),
  PREPARE(0x09, Request.Prepare.class),
  EXECUTE(0x0A, Request.Execute.class),
  REGISTER(0x0B, Request.Register.class),
  EVENT(0x0C, Response.Event.class),
  BATCH(0x0D, Request.Batch.class),
  AUTH_CHALLENGE(0x0E, Response.AuthChallenge.class),
  AUTH_RESPONSE(0x0F, Request.AuthResponse.class),
  AUTH_SUCCESS(0x10, Response.AuthSuccess.class);

  private static final @Nullable Opcode[] BY_CODE = new Opcode[0x11];

  static {
    for (Opcode opcode : values()) {
      BY_CODE[opcode.code] = opcode;
    }
  }

  private final int code;
  private final Class<?> message;
  private final boolean isResponse;

  Opcode(int code, Class<?> message) {
    this.code = code;
    this.message = message;
    this.isResponse = Response.class.isAssignableFrom(message);
  }

  public int code() {
    return code;
  }

  public boolean isResponse() {
    return isResponse;
  }

  /** Returns the opcode of a request or a response. */
  static Opcode of(Object message) {
    for (Opcode opcode : BY_CODE) {
      if (opcode != null && opcode.message.isInstance(message)) {
        return opcode;
      }
    }
    throw new IllegalArgumentException("no opcode for " + message.getClass());
  }

  static @Nullable Opcode ofCode(int code) {
    return code < BY_CODE.length ? BY_CODE[code] : null;
  }
}
