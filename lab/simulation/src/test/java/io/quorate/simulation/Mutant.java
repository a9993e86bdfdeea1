package io.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.simulation.threads.WeavingLoader;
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
import java.util.stream.Stream;
import javax.tools.ToolProvider;

/**
 * A copy of the server with changes in its source code. The changed classes are compiled, and
 * loaded in place of the original ones. So the server needs no switches for negative controls.
 */
final class Mutant implements AutoCloseable {
  private static final String CLASS_PATH = System.getProperty("java.class.path");

  private final URLClassLoader loader;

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
      String name = type.substring(0, type.indexOf('.'));
      String module = Files.exists(Path.of("../../features", name)) ? "features/" + name : name;
      return applyTo(
          Files.readString(
              Path.of(
                  "../..", module, "src/main/java/io/quorate", type.replace('.', '/') + ".java")));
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
  Mutant(Path directory, List<Edit> edits) throws IOException {
    this(new URLClassLoader(compile(directory, edits), new Libraries()));
  }

  private Mutant(URLClassLoader loader) {
    this.loader = loader;
  }

  /** Returns a server for {@link InterleavedRun}s. It need not have any edit. */
  static Mutant woven(Path directory, List<Edit> edits) throws IOException {
    return new Mutant(new WeavingLoader(compile(directory, edits), new Libraries()));
  }

  /** Returns the class path of the changed server. */
  private static URL[] compile(Path directory, List<Edit> edits) throws IOException {
    List<String> arguments =
        new ArrayList<>(List.of("-proc:none", "-cp", CLASS_PATH, "-d", directory.toString()));
    for (Map.Entry<String, String> source : sources(edits).entrySet()) {
      Path file = directory.resolve(source.getKey() + ".java");
      arguments.add(Files.writeString(file, source.getValue()).toString());
    }
    if (!edits.isEmpty()) {
      int status =
          ToolProvider.getSystemJavaCompiler()
              .run(null, null, null, arguments.toArray(String[]::new));
      assertThat(status).as("the exit code of the compiler").isZero();
    }
    List<URL> urls = new ArrayList<>(List.of(directory.toUri().toURL()));
    for (String entry : CLASS_PATH.split(File.pathSeparator)) {
      urls.add(Path.of(entry).toUri().toURL());
    }
    return urls.toArray(URL[]::new);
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
  List<String> run(String trial, long seed, String mistake) {
    return call(RunWithMistake.class, trial, seed, mistake);
  }

  /** Calls the static method {@code run} in this server's copy of a class. */
  @SuppressWarnings("unchecked")
  <T> List<T> call(Class<?> type, Object... arguments) {
    try {
      Method run =
          Stream.of(loader.loadClass(type.getName()).getMethods())
              .filter(method -> method.getName().equals("run"))
              .findFirst()
              .orElseThrow();
      return (List<T>) run.invoke(null, arguments);
    } catch (ReflectiveOperationException e) {
      throw new AssertionError(List.of(arguments) + " was aborted", e);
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
