package io.quorate.node.monitor;

import io.quorate.environment.FileSystem;
import io.quorate.environment.FileSystem.Mode;
import io.quorate.environment.FileSystem.StoredFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The memory of this process that is in RAM, as Linux reports it. */
final class ResidentMemory {
  private static final Path STATUS = Path.of("/proc/self/status");
  private static final Pattern RESIDENT =
      Pattern.compile("^VmRSS:\\s+(\\d+) kB", Pattern.MULTILINE);
  private static final int MAX_STATUS_BYTES = 8 << 10;

  private ResidentMemory() {}

  /** Returns the memory in bytes; NaN on other systems. */
  static double bytes(FileSystem files) throws IOException {
    if (!files.exists(STATUS)) {
      return Double.NaN;
    }
    ByteBuffer status = ByteBuffer.allocate(MAX_STATUS_BYTES);
    try (StoredFile file = files.open(STATUS, Mode.READ)) {
      file.read(status, 0);
    }
    return parse(new String(status.array(), 0, status.position(), StandardCharsets.US_ASCII));
  }

  static double parse(String status) {
    Matcher resident = RESIDENT.matcher(status);
    return resident.find() ? Long.parseLong(resident.group(1)) * 1_024.0 : Double.NaN;
  }
}
