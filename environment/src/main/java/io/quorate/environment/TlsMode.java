package io.quorate.environment;

import java.util.Locale;

/** The use of TLS on a port. */
public enum TlsMode {
  /** No connection is encrypted. */
  OFF,

  /** The port takes connections with TLS and without. Their first byte tells them apart. */
  OPTIONAL,

  /** A connection without TLS is refused. */
  REQUIRED;

  /** Returns the name in {@code quorate.yaml}. */
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
