package io.quorate.admin.monitor;

import io.quorate.admin.api.OverviewAnswers.Pressure;
import io.quorate.environment.FileSystem;
import io.quorate.environment.FileSystem.Mode;
import io.quorate.environment.FileSystem.StoredFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Samples what Linux reports about this process and its machine. One thread calls {@link #check};
 * any thread may read the results.
 */
final class MachineWatch {
  private static final Logger log = LoggerFactory.getLogger(MachineWatch.class);

  private static final Pattern RESIDENT =
      Pattern.compile("^VmRSS:\\s+(\\d+) kB", Pattern.MULTILINE);

  /** Enough for the lines of several hundred cores. */
  private static final int MAX_FILE_BYTES = 64 << 10;

  private final FileSystem files;
  private long lastNanos;
  private double lastCpuSeconds;
  private volatile MachineWaits waits = MachineWaits.UNKNOWN;
  private volatile @Nullable Pressure pressure;
  private volatile double residentBytes = Double.NaN;

  MachineWatch(FileSystem files) {
    this.files = files;
  }

  /** Takes a sample. Blocks. */
  void check(long nowNanos) {
    Matcher resident = RESIDENT.matcher(text("/proc/self/status"));
    if (!resident.find()) {
      return; // not Linux
    }
    residentBytes = Long.parseLong(resident.group(1)) * 1_024.0;
    MachineWaits now = MachineWaits.read(this::text);
    double cpuSeconds = ProcessMetrics.cpuSeconds();
    double seconds = (nowNanos - lastNanos) / 1e9;
    if (!waits.equals(MachineWaits.UNKNOWN) && seconds > 0) {
      double used = (cpuSeconds - lastCpuSeconds) / seconds / ProcessMetrics.cores();
      pressure = now.since(waits, seconds, Math.min(1, used));
    }
    waits = now;
    lastNanos = nowNanos;
    lastCpuSeconds = cpuSeconds;
  }

  private String text(String name) {
    Path path = Path.of(name);
    if (!files.exists(path)) {
      return "";
    }
    ByteBuffer text = ByteBuffer.allocate(MAX_FILE_BYTES);
    try (StoredFile file = files.open(path, Mode.READ)) {
      file.read(text, 0);
    } catch (IOException e) {
      log.debug("cannot read {}: {}", path, e.toString()); // for example, PSI is switched off
      return "";
    }
    return new String(text.array(), 0, text.position(), StandardCharsets.US_ASCII);
  }

  MachineWaits waits() {
    return waits;
  }

  /** Returns the pressure between the last two samples; null while it is unknown. */
  @Nullable Pressure pressure() {
    return pressure;
  }

  /** Returns the memory of this process that is in RAM; NaN while it is unknown. */
  double residentBytes() {
    return residentBytes;
  }
}
