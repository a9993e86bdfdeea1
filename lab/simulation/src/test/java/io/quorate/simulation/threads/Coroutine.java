package io.quorate.simulation.threads;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;

/**
 * A task that can suspend itself. This is the only user of the JDK's internal continuations. It
 * calls them by method handles, because {@code javac --release} allows no {@code --add-exports}.
 */
final class Coroutine {
  private static final MethodHandle CREATE;
  private static final MethodHandle RUN;
  private static final MethodHandle YIELD;

  static {
    try {
      Class<?> type = Class.forName("jdk.internal.vm.Continuation");
      Class<?> scopeType = Class.forName("jdk.internal.vm.ContinuationScope");
      Object scope = scopeType.getConstructor(String.class).newInstance("task");
      MethodHandles.Lookup lookup = MethodHandles.lookup();
      CREATE =
          lookup.unreflectConstructor(type.getConstructor(scopeType, Runnable.class)).bindTo(scope);
      RUN = lookup.unreflect(type.getMethod("run"));
      YIELD = lookup.unreflect(type.getMethod("yield", scopeType)).bindTo(scope);
    } catch (ReflectiveOperationException e) {
      throw new LinkageError(
          "start Java with --add-exports=java.base/jdk.internal.vm=ALL-UNNAMED", e);
    }
  }

  private final Object continuation;

  Coroutine(Runnable task) {
    try {
      continuation = CREATE.invoke(task);
    } catch (Throwable e) {
      throw unchecked(e);
    }
  }

  /** Runs the task until it suspends itself or ends. */
  void resume() {
    try {
      RUN.invoke(continuation);
    } catch (Throwable e) {
      throw unchecked(e);
    }
  }

  /** Suspends the calling task. */
  static void suspend() {
    try {
      YIELD.invoke();
    } catch (Throwable e) {
      throw unchecked(e);
    }
  }

  private static RuntimeException unchecked(Throwable failure) {
    if (failure instanceof Error error) {
      throw error;
    }
    return failure instanceof RuntimeException same ? same : new IllegalStateException(failure);
  }
}
