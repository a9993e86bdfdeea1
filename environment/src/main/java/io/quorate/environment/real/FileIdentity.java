package io.quorate.environment.real;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The device and the inode number of a file. A node checks those of its commit log after each sync.
 *
 * <p>The JDK always reads the file's times too. Since Linux 6.13, the next write must then change
 * these times ("multigrain timestamps"), which can cost its sync another disk write. So this class
 * asks {@code statx(2)} for the inode number alone.
 */
record FileIdentity(long device, long inode) {
  private static final int AT_FDCWD = -100;
  private static final int STATX_INO = 0x100;

  // The layout of "struct statx" is the same on all processors.
  private static final int STATX_BYTES = 256;
  private static final int MASK_OFFSET = 0;
  private static final int INODE_OFFSET = 32;
  private static final int MAJOR_OFFSET = 136;
  private static final int MINOR_OFFSET = 140;

  private static final @Nullable MethodHandle STATX = findStatx();

  @SuppressWarnings("restricted") // the signature is that of the C library
  private static @Nullable MethodHandle findStatx() {
    Linker linker = Linker.nativeLinker();
    FunctionDescriptor signature =
        FunctionDescriptor.of(JAVA_INT, JAVA_INT, ADDRESS, JAVA_INT, JAVA_INT, ADDRESS);
    return linker
        .defaultLookup()
        .find("statx")
        .map(address -> linker.downcallHandle(address, signature))
        .orElse(null);
  }

  static FileIdentity of(Path path) throws IOException {
    FileIdentity identity = fromStatx(path);
    return identity == null ? fromJdk(path) : identity; // the JDK names the error, if there is one
  }

  static FileIdentity fromJdk(Path path) throws IOException {
    Map<String, Object> values = Files.readAttributes(path, "unix:dev,ino");
    return new FileIdentity(
        (long) Objects.requireNonNull(values.get("dev")),
        (long) Objects.requireNonNull(values.get("ino")));
  }

  /** Returns null if the call has failed, or if the system lacks it. */
  static @Nullable FileIdentity fromStatx(Path path) {
    if (STATX == null) {
      return null;
    }
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment name = arena.allocateFrom(path.toString());
      MemorySegment result = arena.allocate(STATX_BYTES, Long.BYTES);
      if ((int) STATX.invokeExact(AT_FDCWD, name, 0, STATX_INO, result) != 0
          || (result.get(JAVA_INT, MASK_OFFSET) & STATX_INO) == 0) {
        return null;
      }
      return new FileIdentity(
          device(result.get(JAVA_INT, MAJOR_OFFSET), result.get(JAVA_INT, MINOR_OFFSET)),
          result.get(JAVA_LONG, INODE_OFFSET));
    } catch (Throwable e) {
      throw new IllegalStateException("the call of statx has failed", e);
    }
  }

  /** Combines the 12 and the 20 bits of a device's numbers, as {@code makedev(3)} does. */
  private static long device(long major, long minor) {
    return (major << 8) | (minor & 0xff) | ((minor & ~0xffL) << 12);
  }
}
