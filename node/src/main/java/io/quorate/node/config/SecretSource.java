package io.quorate.node.config;

import io.quorate.environment.FileSystem;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/**
 * The place of a password or another secret. Secrets are never in {@code quorate.yaml}. {@code
 * toString} names the place, and never shows the secret.
 */
public sealed interface SecretSource {

  /** Returns the secret. Blocks. */
  String read(FileSystem files) throws IOException;

  /** A file with the secret. White space around the secret does not belong to it. */
  record InFile(Path file) implements SecretSource {
    @Override
    public String read(FileSystem files) throws IOException {
      return new String(files.readAll(file), StandardCharsets.UTF_8).strip();
    }

    @Override
    public String toString() {
      return file.toString();
    }
  }

  /** An environment variable. */
  record InVariable(String name, String value) implements SecretSource {
    @Override
    public String read(FileSystem files) {
      return value;
    }

    @Override
    public String toString() {
      return name;
    }
  }
}
