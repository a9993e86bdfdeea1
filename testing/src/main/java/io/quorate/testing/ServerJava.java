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
    for (Path home : chosen.isEmpty() ? usualHomes() : List.of(Path.of(chosen))) {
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

  private static List<Path> usualHomes() {
    List<Path> homes = new ArrayList<>();
    homes.add(Path.of(System.getProperty("java.home")));
    homes.add(Path.of("/usr/lib/quorate/runtime"));
    String user = System.getProperty("user.home");
    for (String parent :
        List.of(
            "/usr/lib/jvm",
            "/opt/java",
            "/opt",
            user + "/.sdkman/candidates/java",
            user + "/.jdks",
            user + "/.cache/quorate/jdk",
            "/Library/Java/JavaVirtualMachines")) {
      File[] children = new File(parent).listFiles();
      if (children != null) {
        Arrays.sort(children);
        for (File child : children) {
          homes.add(child.toPath());
          homes.add(child.toPath().resolve("Contents/Home")); // macOS
        }
      }
    }
    return homes;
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
