package io.quorate.environment.real;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.charset.Charset;

/**
 * The errors of system calls that have no exception type of their own. The JDK does not pass {@code
 * errno} on, only its text in the language of the process. So no fixed words can identify an error.
 * This class asks the C library for the text that it gives to the number.
 */
enum SystemError {
  ENOSPC(28, 28),
  EDQUOT(122, 69),
  EADDRINUSE(98, 48),
  EADDRNOTAVAIL(99, 49);

  private final String text;

  SystemError(int ofLinux, int ofMac) {
    this.text = strerror("Linux".equals(System.getProperty("os.name")) ? ofLinux : ofMac);
  }

  /** Returns whether this error has caused an exception of the JDK or of Netty. */
  boolean hasCaused(Throwable failure) {
    return String.valueOf(failure.getMessage()).contains(text);
  }

  @SuppressWarnings("restricted") // the signature is that of the C library
  private static String strerror(int errno) {
    Linker linker = Linker.nativeLinker();
    MethodHandle strerror =
        linker.downcallHandle(
            linker.defaultLookup().findOrThrow("strerror"),
            FunctionDescriptor.of(ADDRESS, JAVA_INT));
    MemorySegment text;
    try {
      text = ((MemorySegment) strerror.invokeExact(errno)).reinterpret(Long.MAX_VALUE);
    } catch (Throwable e) {
      throw new IllegalStateException("strerror has failed", e);
    }
    long length = 0;
    while (text.get(JAVA_BYTE, length) != 0) {
      length++;
    }
    Charset charset =
        Charset.forName(System.getProperty("native.encoding"), Charset.defaultCharset());
    return new String(text.asSlice(0, length).toArray(JAVA_BYTE), charset);
  }
}
