package io.quorate.environment.encrypted;

import io.quorate.environment.Environment;
import io.quorate.environment.FileFailure;
import io.quorate.environment.FileSystem.Mode;
import io.quorate.environment.FileSystem.StoredFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;

/** The place of the master keys. {@code toString} names it, and never shows a secret. */
public sealed interface KeySource {
  int MAX_BYTES = 64 << 10;

  /**
   * Reads the keys. Blocks.
   *
   * @throws IOException with one line for the operator
   */
  default MasterKeys load(Environment environment) throws IOException {
    byte[] text;
    try {
      text = read(environment);
    } catch (IOException e) {
      throw new IOException(
          "cannot read the encryption keys from " + this + ": " + FileFailure.describe(e), e);
    }
    return MasterKeys.parse(toString(), new String(text, StandardCharsets.UTF_8));
  }

  /** Returns the text of the keys. */
  byte[] read(Environment environment) throws IOException;

  /** A file with the keys. */
  record InFile(Path file) implements KeySource {
    @Override
    public byte[] read(Environment environment) throws IOException {
      try (StoredFile keys = environment.files().open(file, Mode.READ)) {
        long size = keys.size();
        if (size > MAX_BYTES) {
          throw new IOException("it has more than " + MAX_BYTES + " bytes");
        }
        ByteBuffer text = ByteBuffer.allocate((int) size);
        keys.readFully(text, 0);
        return text.array();
      }
    }

    @Override
    public String toString() {
      return file.toString();
    }
  }

  /** A shell command that prints the keys. It is not shown, because it may contain a token. */
  record FromCommand(String command, Path directory) implements KeySource {
    private static final Duration TIME_LIMIT = Duration.ofSeconds(30);

    @Override
    public byte[] read(Environment environment) throws IOException {
      return environment.background().outputOf(command, directory, TIME_LIMIT, MAX_BYTES);
    }

    @Override
    public String toString() {
      return "the output of the key command";
    }
  }
}
