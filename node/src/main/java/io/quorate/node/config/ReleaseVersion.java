package io.quorate.node.config;

/** The versions that this node reports. */
public final class ReleaseVersion {
  /** The compatible Cassandra release. Drivers and tools enable features by this version. */
  public static final String COMPATIBLE = "5.0.0";

  /** Quorate's own version. */
  public static final String OWN = "0.1.0";

  private ReleaseVersion() {}
}
