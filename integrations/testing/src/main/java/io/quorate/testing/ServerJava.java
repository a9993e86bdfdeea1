package io.quorate.testing;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Finds the Java, 25 or later, on which the server runs. The tests themselves may run on Java 17.
 */
final class ServerJava {
  private static final String VARIABLE = "QUORATE_JAVA_HOME";
  private static final Pattern VERSION = Pattern.compile("(?m)^JAVA_VERSION=\"(2[5-9]|[3-9]\\d)");

  private ServerJava() {}

  /**
   * Returns the program {@code java}.
   *
   * @param variables the environment variables of this process
   */
  static Path find(Map<String, String> variables) {
    String chosen = variables.getOrDefault(VARIABLE, "");
    List<Path> homes = new ArrayList<>();
    if (chosen.isEmpty()) {
      homes.add(Path.of(System.getProperty("java.home")));
      homes.addAll(usualHomes(variables, Path.of("/"), Path.of(System.getProperty("user.home"))));
    } else {
      homes.add(Path.of(chosen));
    }
    for (Path home : homes) {
      if (isRecent(home)) {
        return home.resolve("bin/java");
      }
    }
    throw new IllegalStateException(
        chosen.isEmpty()
            ? "the embedded node needs Java 25 or later, and found none: install a JDK or the package"
                + " quorate, or set "
                + VARIABLE
                + ". The tests can stay on their JDK."
            : VARIABLE + " is " + chosen + ", which is not a directory with Java 25 or later");
  }

  /** Returns the places that the script {@code quorate} tries, and the runtime of the package. */
  static List<Path> usualHomes(Map<String, String> variables, Path root, Path user) {
    List<Path> homes = new ArrayList<>();
    homes.add(root.resolve("usr/lib/quorate/runtime"));
    String javaHome = variables.getOrDefault("JAVA_HOME", "");
    if (!javaHome.isEmpty()) {
      homes.add(Path.of(javaHome));
    }
    for (String directory : variables.getOrDefault("PATH", "").split(File.pathSeparator, -1)) {
      File java = new File(directory, "java");
      if (java.canExecute()) {
        homes.add(realPath(java).resolve("../..").normalize());
      }
    }
    String cache = variables.getOrDefault("XDG_CACHE_HOME", "");
    for (Path parent :
        List.of(
            (cache.isEmpty() ? user.resolve(".cache") : Path.of(cache)).resolve("quorate/jdk"),
            root.resolve("usr/lib/jvm"),
            root.resolve("opt/java"),
            root.resolve("opt"),
            root.resolve("Library/Java/JavaVirtualMachines"),
            root.resolve("opt/homebrew/opt"),
            root.resolve("usr/local/opt"),
            user.resolve("Library/Java/JavaVirtualMachines"),
            user.resolve(".sdkman/candidates/java"),
            user.resolve(".jdks"))) {
      File[] children = parent.toFile().listFiles();
      if (children != null) {
        Arrays.sort(children);
        for (File child : children) {
          homes.add(child.toPath());
          homes.add(child.toPath().resolve("Contents/Home")); // macOS
          homes.add(child.toPath().resolve("libexec/openjdk.jdk/Contents/Home")); // Homebrew
        }
      }
    }
    return homes;
  }

  private static Path realPath(File file) {
    try {
      return file.toPath().toRealPath();
    } catch (IOException e) {
      throw new UncheckedIOException("cannot resolve " + file, e);
    }
  }

  private static boolean isRecent(Path home) {
    Path release = home.resolve("release");
    try {
      return Files.isExecutable(home.resolve("bin/java"))
          && Files.isReadable(release)
          && VERSION.matcher(Files.readString(release)).find();
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read " + release, e);
    }
  }
}
