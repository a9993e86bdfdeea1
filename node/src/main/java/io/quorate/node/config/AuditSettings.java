package io.quorate.node.config;

import java.nio.file.Path;
import java.util.Set;

/**
 * The settings of the audit log.
 *
 * @param maxBytes the size of all files together
 * @param keyspaces the keyspaces whose reads and writes are recorded; {@code *} stands for all
 * @param roles the roles whose reads and writes are recorded; {@code *} stands for all
 */
public record AuditSettings(
    boolean isEnabled, Path directory, long maxBytes, Set<String> keyspaces, Set<String> roles) {
  public static final AuditSettings OFF =
      new AuditSettings(false, Path.of(""), 0, Set.of(), Set.of());
}
