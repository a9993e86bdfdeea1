package io.quorate.tools.cluster;

import static java.lang.foreign.ValueLayout.JAVA_INT;

import io.quorate.tools.cli.CommandFailed;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.invoke.MethodHandle;

/**
 * Suspends and resumes processes. A suspended process keeps its connections and answers nothing, as
 * in a long garbage collection.
 *
 * <p>Calls {@code kill} of the C library. The program {@code kill} would be ended by Ctrl-C in a
 * terminal together with this process, perhaps before it has resumed the other one.
 */
public final class Suspension {
  private static final boolean IS_LINUX = "Linux".equals(System.getProperty("os.name"));

  /** The numbers of the signals differ: the second ones are those of macOS and the BSDs. */
  private static final int SIGSTOP = IS_LINUX ? 19 : 17;

  private static final int SIGCONT = IS_LINUX ? 18 : 19;

  private static final MethodHandle KILL = kill();

  private Suspension() {}

  /** Suspends a process (SIGSTOP). */
  public static void suspend(long pid) {
    signal(pid, SIGSTOP);
  }

  /** Resumes a process (SIGCONT). Does nothing if it is not suspended. */
  public static void resume(long pid) {
    signal(pid, SIGCONT);
  }

  private static void signal(long pid, int signal) {
    int result;
    try {
      result = (int) KILL.invokeExact(Math.clamp(pid, 1, Integer.MAX_VALUE), signal);
    } catch (Throwable e) {
      throw new IllegalStateException("a C library call failed", e);
    }
    if (result != 0) {
      throw new CommandFailed(
          "cannot signal process " + pid + ": is it running, and does it belong to this user?");
    }
  }

  @SuppressWarnings("restricted") // the signature is that of the C library
  private static MethodHandle kill() {
    Linker linker = Linker.nativeLinker();
    return linker.downcallHandle(
        linker.defaultLookup().findOrThrow("kill"),
        FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT));
  }
}
