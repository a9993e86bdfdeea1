package io.quorate.environment.real;

import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Runs a command of the operator. Its error output is discarded, since it may have secrets. */
final class ExternalCommand {
  private ExternalCommand() {}

  /** See {@link io.quorate.environment.Background#outputOf}. */
  static byte[] output(String command, Path directory, Duration limit, int maxBytes)
      throws IOException {
    Process process =
        new ProcessBuilder("/bin/sh", "-c", command)
            .directory(directory.toAbsolutePath().toFile())
            .redirectError(ProcessBuilder.Redirect.DISCARD)
            .start();
    try {
      process.getOutputStream().close();
      // A read of a pipe has no time limit, so another thread waits for it.
      FutureTask<byte[]> output = new FutureTask<>(() -> read(process, maxBytes));
      Thread.ofPlatform().daemon().name("command").start(output);
      return output.get(limit.toNanos(), TimeUnit.NANOSECONDS);
    } catch (TimeoutException e) {
      throw new IOException("the command has not ended within " + limit.toSeconds() + " s", e);
    } catch (ExecutionException e) {
      throw e.getCause() instanceof IOException failure ? failure : new IOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("the wait for the command was interrupted");
    } finally {
      process.descendants().forEach(ProcessHandle::destroyForcibly);
      process.destroyForcibly();
    }
  }

  private static byte[] read(Process process, int maxBytes)
      throws IOException, InterruptedException {
    try (InputStream in = process.getInputStream()) {
      byte[] output = in.readNBytes(maxBytes + 1);
      if (output.length > maxBytes) {
        throw new IOException("the command prints more than " + maxBytes + " bytes");
      }
      int code = process.waitFor();
      if (code != 0) {
        throw new IOException(
            "the command has ended with exit code " + code + "; run it in a shell to see why");
      }
      return output;
    }
  }
}
