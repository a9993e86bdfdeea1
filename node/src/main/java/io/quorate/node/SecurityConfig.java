package io.quorate.node;

/** The part of the configuration that protects a node. */
public record SecurityConfig(AccessConfig access) {

  /** No protection, as on a laptop. */
  public static final SecurityConfig OPEN = new SecurityConfig(AccessConfig.OPEN);

  static SecurityConfig read(ConfigValues values, String listenAddress) {
    AccessConfig access = AccessConfig.read(values, listenAddress);
    return new SecurityConfig(access);
  }
}
