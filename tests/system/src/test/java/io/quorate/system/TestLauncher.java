package io.quorate.system;

import io.quorate.all.NodeProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.Stream;

/** Starts JVMs from the class path of the tests, which need no packaged jars. */
public final class TestLauncher {
  private static final List<String> JAVA =
      List.of(
          Path.of(System.getProperty("java.home"), "bin", "java").toString(),
          "-Xmx256m",
          "-XX:+ExitOnOutOfMemoryError",
          // Many servers start at once on few cores, and run for a short time only.
          "-XX:TieredStopAtLevel=1",
          "-XX:+UseSerialGC",
          "-XX:MetaspaceSize=128m",
          "--enable-native-access=ALL-UNNAMED",
          "--sun-misc-unsafe-memory-access=allow",
          "-Dio.netty.jfr.enabled=false",
          "-Dquorate.log=INFO");

  private TestLauncher() {}

  /** Returns the command of a small JVM with this build, followed by further words. */
  public static List<String> java(String... words) {
    List<String> java = javaOf(ClassArchive.CLASS_PATH, ClassArchive.option());
    return Stream.concat(java.stream(), Stream.of(words)).toList();
  }

  /** Returns the command of a small JVM with another build, followed by further words. */
  public static List<String> javaOf(String classPath, String... words) {
    return Stream.of(JAVA, List.of("-cp", classPath), List.of(words))
        .flatMap(List::stream)
        .toList();
  }

  /**
   * Returns the command of a JVM that logs each leaked buffer. The level "paranoid" also records
   * each use of a buffer: that costs a third more CPU, and finds no more leaks.
   */
  public static List<String> javaThatFindsLeaks() {
    return java(
        "-Dio.netty.leakDetection.level=simple", "-Dio.netty.leakDetection.samplingInterval=1");
  }

  /** Replaces the launcher that commands such as {@code up} call by one in the given directory. */
  public static void install(Path directory) throws IOException {
    String command =
        "'%s' $QUORATE_JAVA_OPTS %s"
            .formatted(String.join("' '", java()), NodeProcess.class.getName());
    Path launcher = directory.resolve("quorate");
    Files.writeString(launcher, "#!/bin/sh\nexec " + command + " \"$3\"\n");
    Files.setPosixFilePermissions(launcher, PosixFilePermissions.fromString("rwxr-xr-x"));
    System.setProperty("quorate.home", directory.toString());
  }

  public static void uninstall() {
    System.clearProperty("quorate.home");
  }
}
