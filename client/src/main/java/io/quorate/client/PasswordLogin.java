package io.quorate.client;

import io.quorate.protocol.Request;
import java.nio.charset.StandardCharsets;

/** The name and the password of a role. {@code toString} does not show the password. */
record PasswordLogin(String user, String password) {

  PasswordLogin {
    if (user.isEmpty() || user.indexOf(0) >= 0 || password.indexOf(0) >= 0) {
      throw new IllegalArgumentException("credentials need a user name, and must not contain NUL");
    }
  }

  /** Returns the answer to AUTHENTICATE, in the format of SASL PLAIN (RFC 4616). */
  Request request() {
    return new Request.AuthResponse(
        ("\0" + user + "\0" + password).getBytes(StandardCharsets.UTF_8));
  }

  @Override
  public String toString() {
    return user;
  }
}
