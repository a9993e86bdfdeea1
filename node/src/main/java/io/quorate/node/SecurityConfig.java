package io.quorate.node;

/** The part of the configuration that protects a node. */
public record SecurityConfig(AccessConfig access, TlsConfig tls) {

  /** No protection, as on a laptop. */
  public static final SecurityConfig OPEN = new SecurityConfig(AccessConfig.OPEN, TlsConfig.OFF);

  static SecurityConfig read(ConfigValues values, String listenAddress) {
    AccessConfig access = AccessConfig.read(values, listenAddress);
    boolean hasPortForNodes = !"none".equals(values.get("seeds"));
    boolean isExposed = hasPortForNodes && !AccessConfig.isLoopback(listenAddress);
    TlsConfig tls = TlsConfig.read(values, isExposed && !access.allowsAnonymous());
    return new SecurityConfig(access, tls);
  }
}
