package io.quorate.node.config;

import io.quorate.environment.encrypted.KeySource;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The part of the configuration that protects a node.
 *
 * @param encryptionKeys null if files are not encrypted
 */
public record SecurityConfig(
    AccessConfig access, TlsConfig tls, @Nullable KeySource encryptionKeys) {

  /** No protection, as on a laptop. */
  public static final SecurityConfig OPEN =
      new SecurityConfig(AccessConfig.OPEN, TlsConfig.OFF, null);

  /** The keys that protect a node. None of them may be ignored. */
  public static final List<String> KEYS = keys();

  private static List<String> keys() {
    ConfigValues none = new ConfigValues("", Map.of(), Path.of(""), Map.of());
    read(none, "localhost");
    return none.defaults().keySet().stream().sorted().toList();
  }

  static SecurityConfig read(ConfigValues values, String listenAddress) {
    AccessConfig access = AccessConfig.read(values, listenAddress);
    boolean guardsLogins = !access.allowsAnonymous() && !AccessConfig.isLoopback(listenAddress);
    TlsConfig tls = TlsConfig.read(values, guardsLogins);
    return new SecurityConfig(access, tls, encryptionKeys(values));
  }

  private static @Nullable KeySource encryptionKeys(ConfigValues values) {
    Path file = values.path("encryption_key_file");
    String command = values.text("encryption_key_command", "none");
    if (command.equals("none")) {
      return file == null ? null : new KeySource.InFile(file);
    }
    if (file != null) {
      throw values.error("set either encryption_key_file or encryption_key_command, not both");
    }
    return new KeySource.FromCommand(command, values.directory());
  }
}
