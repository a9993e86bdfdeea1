package io.quorate.environment.real;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import io.quorate.environment.FileSystem;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.SymbolLookup;
import java.lang.invoke.MethodHandle;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads one file only from the page cache of Linux, or only from the disk. The JDK has no method
 * for the first, and needs a descriptor that stays open for the second. So this class calls the C
 * library.
 *
 * <p>The file is opened a second time, because the JDK does not give its descriptor away. Safe for
 * concurrent use; {@link #close} must come last.
 */
final class LinuxFile {
  private static final Logger LOG = LoggerFactory.getLogger(LinuxFile.class);

  /** Read only, and closed in child processes. The values are those of x86 and ARM. */
  private static final int O_RDONLY_O_CLOEXEC = 0x80000;

  private static final int O_DIRECT =
      "aarch64".equals(System.getProperty("os.arch")) ? 0x10000 : 0x4000;

  /**
   * A read returns at once if its bytes are not in memory. Linux then starts to fetch them, so the
   * number of reads that the disk works on is not limited by the number of threads that wait.
   */
  private static final int RWF_NOWAIT = 8;

  private static final int MAX_BYTES = 256 << 10;
  private static final @Nullable Calls CALLS = calls();
  private static final ThreadLocal<Target> TARGET =
      ThreadLocal.withInitial(() -> new Target(MAX_BYTES));

  private record Calls(MethodHandle open, MethodHandle preadv2, MethodHandle close) {}

  /** The memory that a read fills, and its description for the system call. Not thread-safe. */
  static final class Target {
    final MemorySegment bytes;
    private final MemorySegment vector;

    Target(int sizeBytes) {
      Arena arena = Arena.ofAuto();
      bytes = arena.allocate(sizeBytes, FileSystem.BLOCK_BYTES);
      vector = arena.allocate(ADDRESS.byteSize() + JAVA_LONG.byteSize(), ADDRESS.byteAlignment());
      vector.set(ADDRESS, 0, bytes);
    }
  }

  private final Calls calls;
  private final int descriptor;
  private final AtomicBoolean isClosed = new AtomicBoolean();

  private LinuxFile(Calls calls, int descriptor) {
    this.calls = calls;
    this.descriptor = descriptor;
  }

  @SuppressWarnings("restricted") // the signatures are those of the C library
  private static @Nullable Calls calls() {
    Linker linker = Linker.nativeLinker();
    SymbolLookup library = linker.defaultLookup();
    if (library.find("preadv2").isEmpty()) {
      LOG.info("this system has no preadv2, so a thread of its own reads each missing block");
      return null;
    }
    return new Calls(
        linker.downcallHandle(
            library.findOrThrow("open"),
            FunctionDescriptor.of(JAVA_INT, ADDRESS, JAVA_INT),
            Linker.Option.firstVariadicArg(2)),
        linker.downcallHandle(
            library.findOrThrow("preadv2"),
            FunctionDescriptor.of(JAVA_LONG, JAVA_INT, ADDRESS, JAVA_INT, JAVA_LONG, JAVA_INT)),
        linker.downcallHandle(
            library.findOrThrow("close"), FunctionDescriptor.of(JAVA_INT, JAVA_INT)));
  }

  /** Opens a file that exists; null if the system does not offer such reads. */
  static @Nullable LinuxFile open(Path path) {
    return open(path, 0);
  }

  private static @Nullable LinuxFile open(Path path, int flags) {
    Calls calls = CALLS;
    if (calls == null) {
      return null;
    }
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment name = arena.allocateFrom(path.toString());
      int descriptor = (int) calls.open.invokeExact(name, O_RDONLY_O_CLOEXEC | flags);
      return descriptor < 0 ? null : new LinuxFile(calls, descriptor);
    } catch (Throwable e) {
      throw unexpected(e);
    }
  }

  /** Returns a name of the file that is valid until it is closed, also after it was deleted. */
  Path name() {
    return Path.of("/proc/self/fd/" + descriptor);
  }

  /** See {@link FileSystem.StoredFile#readCached}. */
  boolean readCached(byte[] target, int length, long position) {
    if (length > MAX_BYTES) {
      return false;
    }
    Target buffer = TARGET.get();
    if (read(buffer, length, position, RWF_NOWAIT) != length) {
      return false; // also after an error, which the ordinary read will name
    }
    MemorySegment.copy(buffer.bytes, JAVA_BYTE, 0, target, 0, length);
    return true;
  }

  /**
   * Fills a target from the disk, and leaves the page cache as it is.
   *
   * @param position a multiple of {@link FileSystem#BLOCK_BYTES}, like the size of the target
   * @return the number of bytes; -1 after an error, or if the file system has no direct I/O
   */
  int readDirect(Target target, long position) {
    // This takes microseconds. A third descriptor for each SSTable would cost more.
    LinuxFile direct = isClosed.get() ? null : open(name(), O_DIRECT);
    if (direct == null) {
      return -1;
    }
    try {
      return direct.read(target, target.bytes.byteSize(), position, 0);
    } finally {
      direct.close();
    }
  }

  private int read(Target target, long length, long position, int flags) {
    target.vector.set(JAVA_LONG, ADDRESS.byteSize(), length);
    try {
      return (int) (long) calls.preadv2.invokeExact(descriptor, target.vector, 1, position, flags);
    } catch (Throwable e) {
      throw unexpected(e);
    }
  }

  /**
   * Closes the file. A second call must not close another file that has the same number by then.
   *
   * @return whether it was open
   */
  boolean close() {
    if (isClosed.getAndSet(true)) {
      return false;
    }
    try {
      int ignored = (int) calls.close.invokeExact(descriptor);
      return true;
    } catch (Throwable e) {
      throw unexpected(e);
    }
  }

  /** A call of a C function throws only if its signature is wrong. */
  private static IllegalStateException unexpected(Throwable e) {
    return new IllegalStateException("a call of the C library failed", e);
  }
}
