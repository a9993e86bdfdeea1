package io.quorate.environment.real;

import static io.quorate.environment.real.TlsHandshake.reason;

import io.netty.channel.epoll.Epoll;
import io.netty.handler.ssl.OpenSsl;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import net.jpountz.lz4.LZ4Factory;
import net.jpountz.util.Native;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds a place for the native libraries: epoll, BoringSSL, LZ4 and Zstandard. Each is copied from
 * its jar into a file, loaded, and deleted. The usual place is the temporary directory, which
 * hardened machines mount read-only or {@code noexec}.
 */
public final class NativeLibraries {
  private static final Logger log = LoggerFactory.getLogger(NativeLibraries.class);

  private NativeLibraries() {}

  /**
   * Lets the libraries load from another directory if the temporary one is unusable. Must be called
   * before any of them is used, because they try only once.
   */
  public static void prepare(Path otherwise) {
    try {
      Native.load();
    } catch (LinkageError | UnsupportedOperationException unusable) {
      Path directory = otherwise.toAbsolutePath();
      try {
        new NioFileSystem().createDirectories(directory);
        loadLz4(directory);
        System.getProperties().putIfAbsent("io.netty.native.workdir", directory.toString());
        System.getProperties().putIfAbsent("ZstdTempFolder", directory.toString());
        log.info(
            "native libraries are loaded from {}, because the temporary directory is unusable: {}",
            directory,
            reason(unusable));
      } catch (IOException | ReflectiveOperationException | LinkageError e) {
        log.warn(
            "cannot load native libraries from the temporary directory ({}) or from {} ({}). Allow programs to run from one of these directories",
            reason(unusable),
            directory,
            reason(e));
      }
    }
  }

  /** LZ4 has no setting for its directory, and the JVM reads {@code java.io.tmpdir} only once. */
  @SuppressWarnings("restricted") // the launcher enables native access
  private static void loadLz4(Path directory) throws IOException, ReflectiveOperationException {
    Method name = Native.class.getDeclaredMethod("resourceName");
    Field isLoaded = Native.class.getDeclaredField("loaded");
    name.setAccessible(true);
    isLoaded.setAccessible(true);
    Path file = Files.createTempFile(directory, "liblz4-java", ".so");
    try (InputStream library = Native.class.getResourceAsStream((String) name.invoke(null))) {
      if (library == null) {
        throw new IOException("LZ4 has no library for this platform");
      }
      Files.write(file, library.readAllBytes());
      System.load(file.toString());
      isLoaded.setBoolean(null, true);
    } finally {
      Files.delete(file);
    }
  }

  /**
   * Names the libraries that slower Java code replaces, each with the reason. Epoll and BoringSSL
   * are shipped only for Linux.
   */
  public static List<String> missing(boolean usesTls) {
    List<String> missing = new ArrayList<>();
    if (System.getProperty("os.name", "").equals("Linux")) {
      if (!Epoll.isAvailable()) {
        missing.add("epoll (" + reason(Epoll.unavailabilityCause()) + ")");
      }
      if (usesTls && !OpenSsl.isAvailable()) {
        missing.add("BoringSSL (" + reason(OpenSsl.unavailabilityCause()) + ")");
      }
    }
    try {
      LZ4Factory.nativeInstance();
    } catch (LinkageError | AssertionError e) {
      missing.add("LZ4 (" + reason(e) + ")");
    }
    return missing;
  }
}
