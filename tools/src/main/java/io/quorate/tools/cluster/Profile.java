package io.quorate.tools.cluster;

import io.quorate.environment.FileFailure;
import io.quorate.node.config.YamlText;
import io.quorate.tools.cli.CommandFailed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;

/**
 * The address of a cluster and the login for it, from a file. The file has no secrets: it names the
 * files that have them. Their paths start at its directory, after symbolic links are followed.
 */
record Profile(
    Contact contact,
    boolean wantsTls,
    @Nullable Path caFile,
    @Nullable String username,
    @Nullable Path passwordFile,
    @Nullable Path certificateFile,
    @Nullable Path keyFile) {
  private static final int MAX_BYTES = 4 << 10;
  private static final List<String> KEYS =
      List.of(
          "host",
          "native_transport_port",
          "admin_port",
          "ssl",
          "ca_file",
          "username",
          "password_file",
          "certificate_file",
          "key_file");

  static Profile read(Path file) {
    try {
      Path real = file.toRealPath();
      Map<String, String> values = values(file);
      String host = values.get("host");
      if (host == null) {
        throw new CommandFailed(file + ": 'host' is missing: set it to the address of a node");
      }
      String ssl = values.getOrDefault("ssl", "false");
      if (!ssl.matches("true|false")) {
        throw new CommandFailed(file + ": ssl must be true or false");
      }
      return new Profile(
          new Contact(
              host,
              port(file, values, "native_transport_port", "9042"),
              port(file, values, "admin_port", "7080")),
          ssl.equals("true"),
          beside(real, values.get("ca_file")),
          values.get("username"),
          beside(real, values.get("password_file")),
          beside(real, values.get("certificate_file")),
          beside(real, values.get("key_file")));
    } catch (IOException e) {
      throw new CommandFailed("cannot read the profile: " + FileFailure.describe(e), e);
    }
  }

  /** No message quotes the file, because it may be a file with a secret, named by mistake. */
  private static Map<String, String> values(Path file) throws IOException {
    String expected =
        file + ": a profile has lines of 'key: value', with " + String.join(", ", KEYS);
    Object root;
    try {
      root =
          Files.isRegularFile(file) && Files.size(file) <= MAX_BYTES
              ? YamlText.load(Files.readString(file))
              : null;
    } catch (YamlEngineException e) {
      throw new CommandFailed(expected, e);
    }
    if (!(root instanceof Map<?, ?> map)) {
      throw new CommandFailed(expected);
    }
    Map<String, String> values = new HashMap<>();
    map.forEach((key, value) -> {
      boolean isSingle =
          value instanceof String || value instanceof Number || value instanceof Boolean;
      if (!(key instanceof String name) || !KEYS.contains(name) || !isSingle) {
        throw new CommandFailed(expected);
      }
      values.put(name, String.valueOf(value));
    });
    return values;
  }

  private static int port(Path file, Map<String, String> values, String key, String usual) {
    String text = values.getOrDefault(key, usual);
    if (!text.matches("[1-9]\\d{0,4}") || Integer.parseInt(text) > 65_535) {
      throw new CommandFailed(file + ": " + key + " must be from 1 to 65535");
    }
    return Integer.parseInt(text);
  }

  private static @Nullable Path beside(Path profile, @Nullable String path) {
    return path == null ? null : profile.resolveSibling(path);
  }
}
