package io.quorate.system.kafka;

import io.quorate.node.TestTimeout;
import java.io.File;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BooleanSupplier;

/**
 * A task of the connector without a broker or a worker. Kafka's jars are not on this class path, so
 * the task has a class loader of its own. Owned by the thread of its test.
 */
final class BareTask implements AutoCloseable {
  private static ClassLoader loader;

  /** The last value of each key, as text. */
  final Map<String, String> rows = new HashMap<>();

  final List<String> notices = new ArrayList<>();
  final Map<Object, Object> offsets = new HashMap<>();
  private Object task;

  private static Class<?> load(String name) throws Exception {
    if (loader == null) {
      String kafka =
          Files.readString(Path.of("../../integrations/kafka-connector/target/kafka.txt"));
      String path = System.getProperty("java.class.path") + File.pathSeparator + kafka;
      List<URL> urls = new ArrayList<>();
      for (String entry : path.split(File.pathSeparator)) {
        urls.add(Path.of(entry).toUri().toURL());
      }
      loader = new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
    }
    return loader.loadClass(name);
  }

  /** Starts the task, or restarts it at its offsets. */
  void start(Map<String, String> settings) throws Exception {
    close();
    task = load("io.quorate.kafka.QuorateSourceTask").getConstructor().newInstance();
    call(task, "initialize", worker(load("org.apache.kafka.connect.source.SourceTaskContext")));
    call(task, "start", settings);
  }

  private Object worker(Class<?> service) {
    InvocationHandler handler =
        (_, method, arguments) ->
            switch (method.getName()) {
              case "offsetStorageReader", "pluginMetrics" -> worker(method.getReturnType());
              case "offset" -> offsets.get(arguments[0]);
              case "offsets" -> offsets;
              case "metricName", "addMetric" -> null;
              default -> throw new UnsupportedOperationException(method.getName());
            };
    return Proxy.newProxyInstance(loader, new Class<?>[] {service}, handler);
  }

  void pollUntil(BooleanSupplier condition) {
    TestTimeout.await()
        .pollInSameThread()
        .until(() -> {
          poll();
          return condition.getAsBoolean();
        });
  }

  private void poll() throws ReflectiveOperationException {
    if (call(task, "poll") instanceof List<?> records) {
      for (Object record : records) {
        String value = Objects.toString(call(record, "value"), null);
        if (call(call(record, "keySchema"), "name").toString().startsWith("quorate.Notice")) {
          notices.add(value);
        } else {
          rows.compute(call(record, "key").toString(), (_, _) -> value);
        }
        offsets.put(call(record, "sourcePartition"), call(record, "sourceOffset"));
        call(task, "commitRecord", record, null);
      }
    }
  }

  private static Object call(Object target, String name, Object... arguments)
      throws ReflectiveOperationException {
    for (Method method : target.getClass().getMethods()) {
      if (method.getName().equals(name) && method.getParameterCount() == arguments.length) {
        return method.invoke(target, arguments);
      }
    }
    throw new NoSuchMethodException(name);
  }

  @Override
  public void close() throws ReflectiveOperationException {
    if (task != null) {
      call(task, "stop");
    }
  }
}
