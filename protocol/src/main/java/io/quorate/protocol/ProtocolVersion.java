package io.quorate.protocol;

import java.util.Arrays;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The supported versions of the native protocol. */
public enum ProtocolVersion {
  V3(3),
  /** Adds warnings, custom payloads, unset values, failures of replicas, and four types. */
  V4(4),
  /** Adds segments with checksums, a keyspace and time per request, and result metadata ids. */
  V5(5);

  public static final ProtocolVersion NEWEST = V5;

  private final int number;

  ProtocolVersion(int number) {
    this.number = number;
  }

  public int number() {
    return number;
  }

  /** Returns null if the version is not supported. */
  public static @Nullable ProtocolVersion ofNumber(int number) {
    return number == 4 ? V4 : number == 5 ? V5 : number == 3 ? V3 : null;
  }

  /** The error message for another version. Drivers parse the list of versions in it. */
  static String unsupported(int number) {
    return "Invalid or unsupported protocol version ("
        + number
        + "); supported versions are ("
        + Arrays.stream(values())
            .map(version -> version.number + "/v" + version.number)
            .collect(Collectors.joining(", "))
        + ")";
  }
}
