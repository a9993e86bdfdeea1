package io.quorate.system.monitoring;

import io.quorate.environment.Environment;
import io.quorate.environment.FileSystem;
import io.quorate.environment.FileSystem.StoredFile;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;

/** A disk whose syncs take longer from some time on. */
final class SlowDisk {
  /** The duration of each sync. The real disk gets none, because other work may slow it down. */
  volatile long delayMillis;

  Environment in(Environment world) {
    return world.withFiles(slow(world.files()));
  }

  private FileSystem slow(FileSystem files) {
    return proxy(
        FileSystem.class,
        (proxy, method, arguments) -> {
          Object result = call(files, method, arguments);
          return result instanceof StoredFile file ? slow(file) : result;
        });
  }

  private StoredFile slow(StoredFile file) {
    return proxy(
        StoredFile.class,
        (proxy, method, arguments) -> {
          if (method.getName().equals("sync")) {
            Thread.sleep(delayMillis);
            return null;
          }
          return call(file, method, arguments);
        });
  }

  private static <T> T proxy(Class<T> type, InvocationHandler handler) {
    return type.cast(
        Proxy.newProxyInstance(SlowDisk.class.getClassLoader(), new Class<?>[] {type}, handler));
  }

  private static Object call(Object real, Method method, Object[] arguments) throws Throwable {
    try {
      return method.invoke(real, arguments);
    } catch (InvocationTargetException e) {
      throw e.getCause();
    }
  }
}
