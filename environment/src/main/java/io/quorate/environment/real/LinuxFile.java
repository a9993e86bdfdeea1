package io.quorate.environment.real;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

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
 * Reads one file from the page cache of Linux. The system call {@code preadv2} with the flag {@code
 * RWF_NOWAIT} returns at once if the bytes are not there. The JDK has no such method, so this class
 * calls the C library.
 *
 * <p>The file is opened a second time, because the JDK does not give its descriptor away. Safe for
 * concurrent use; {@link #close} must come last.
 */
final class CachedReads {
  private static final Logger LOG = LoggerFactory.getLogger(CachedReads.class);

  /** Read only, and closed in child processes. The values are those of x86 and ARM. */
  private static final int O_RDONLY_O_CLOEXEC = 0x80000;

  private static final int RWF_NOWAIT = 8;
  private static final int MAX_BYTES = 256 << 10;
  private static final @Nullable Calls CALLS = calls();
  private static final ThreadLocal<Target> TARGET = ThreadLocal.withInitial(Target::new);

  private record Calls(MethodHandle open, MethodHandle preadv2, MethodHandle close) {}

  /** The memory into which a thread reads, and its description for the system call. */
  private static final class Target {
    final MemorySegment bytes;
    final MemorySegment vector;

    Target() {
      Arena arena = Arena.ofAuto();
      bytes = arena.allocate(MAX_BYTES, 64);
      vector = arena.allocate(ADDRESS.byteSize() + JAVA_LONG.byteSize(), ADDRESS.byteAlignment());
      vector.set(ADDRESS, 0, bytes);
    }
  }

  private final Calls calls;
  private final int descriptor;
  private final AtomicBoolean isClosed = new AtomicBoolean();

  private CachedReads(Calls calls, int descriptor) {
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
  static @Nullable CachedReads open(Path path) {
    Calls calls = CALLS;
    if (calls == null) {
      return null;
    }
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment name = arena.allocateFrom(path.toString());
      int descriptor = (int) calls.open.invokeExact(name, O_RDONLY_O_CLOEXEC);
      return descriptor < 0 ? null : new CachedReads(calls, descriptor);
    } catch (Throwable e) {
      throw unexpected(e);
    }
  }

  /** See {@link io.quorate.environment.FileSystem.StoredFile#readCached}. */
  boolean read(byte[] target, int length, long position) {
    if (length > MAX_BYTES) {
      return false;
    }
    Target buffer = TARGET.get();
    buffer.vector.set(JAVA_LONG, ADDRESS.byteSize(), length);
    long count;
    try {
      count = (long) calls.preadv2.invokeExact(descriptor, buffer.vector, 1, position, RWF_NOWAIT);
    } catch (Throwable e) {
      throw unexpected(e);
    }
    if (count != length) {
      return false; // -1 for an error, which the ordinary read will name
    }
    MemorySegment.copy(buffer.bytes, JAVA_BYTE, 0, target, 0, length);
    return true;
  }

  /**
   * Closes the file. A second call must not close another file that has the same number by then.
   */
  void close() {
    if (isClosed.getAndSet(true)) {
      return;
    }
    try {
      int ignored = (int) calls.close.invokeExact(descriptor);
    } catch (Throwable e) {
      throw unexpected(e);
    }
  }

  /** A call of a C function throws only if its signature is wrong. */
  private static IllegalStateException unexpected(Throwable e) {
    return new IllegalStateException("a call of the C library failed", e);
  }
}
