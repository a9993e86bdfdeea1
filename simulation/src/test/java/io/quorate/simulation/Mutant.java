package io.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import javax.tools.ToolProvider;

/**
 * A copy of the server with changes in its source code. The changed classes are compiled, and
 * loaded in place of the original ones. So the server needs no switches for negative controls.
 */
final class Mutant implements AutoCloseable {
  private static final String CLASS_PATH = System.getProperty("java.class.path");

  private final URLClassLoader loader;

  /** {@link RunWithMistake#run} in that class loader. */
  private final Method runner;

  /**
   * A change of the source code.
   *
   * @param type the name of a class without {@code io.quorate}; it begins with the module
   * @param right a text that occurs once in the source file
   * @param wrong its replacement
   */
  record Edit(String type, String right, String wrong) {
    /** Returns the changed source. Fails if the edit does not fit the source any more. */
    String apply() throws IOException {
      String module = type.substring(0, type.indexOf('.'));
      return applyTo(
          Files.readString(
              Path.of("..", module, "src/main/java/io/quorate", type.replace('.', '/') + ".java")));
    }

    private String applyTo(String source) {
      assertThat(source).as("the source of " + type).containsOnlyOnce(right);
      return source.replace(right, wrong);
    }
  }

  /**
   * @param directory an empty directory for the changed classes
   * @param edits those of one class are applied in their order
   */
  Mutant(Path directory, List<Edit> edits) throws IOException, ReflectiveOperationException {
    List<String> arguments =
        new ArrayList<>(List.of("-proc:none", "-cp", CLASS_PATH, "-d", directory.toString()));
    for (Map.Entry<String, String> source : sources(edits).entrySet()) {
      Path file = directory.resolve(source.getKey() + ".java");
      arguments.add(Files.writeString(file, source.getValue()).toString());
    }
    int status =
        ToolProvider.getSystemJavaCompiler()
            .run(null, null, null, arguments.toArray(String[]::new));
    assertThat(status).as("the exit code of the compiler").isZero();
    List<URL> urls = new ArrayList<>(List.of(directory.toUri().toURL()));
    for (String entry : CLASS_PATH.split(File.pathSeparator)) {
      urls.add(Path.of(entry).toUri().toURL());
    }
    loader = new URLClassLoader(urls.toArray(URL[]::new), new Libraries());
    runner =
        loader
            .loadClass(RunWithMistake.class.getName())
            .getMethod("run", String.class, long.class, String.class);
  }

  /** Returns the changed sources by the names of their classes. Fails if an edit does not fit. */
  static Map<String, String> sources(List<Edit> edits) throws IOException {
    Map<String, String> sources = new TreeMap<>();
    for (Edit edit : edits) {
      String name = edit.type().substring(edit.type().lastIndexOf('.') + 1);
      sources.put(name, sources.containsKey(name) ? edit.applyTo(sources.get(name)) : edit.apply());
    }
    return sources;
  }

  /**
   * Runs a seed on the changed server, and returns the violations.
   *
   * @param trial the name of a scenario, or of the mistake whose trial runs
   * @param mistake the name of the mistake that is switched on; empty for none
   */
  @SuppressWarnings("unchecked")
  List<String> run(String trial, long seed, String mistake) {
    try {
      return (List<String>) runner.invoke(null, trial, seed, mistake);
    } catch (ReflectiveOperationException e) {
      throw new AssertionError(trial + " was aborted", e);
    }
  }

  @Override
  public void close() throws IOException {
    loader.close();
  }

  /** Shares the classes of all libraries with the test, but none of Quorate. */
  private static final class Libraries extends ClassLoader {
    Libraries() {
      super(Mutant.class.getClassLoader());
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
      if (name.startsWith("io.quorate.")) {
        throw new ClassNotFoundException(name);
      }
      return super.loadClass(name, resolve);
    }
  }
}
