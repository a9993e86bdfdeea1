package io.quorate.tools;

import io.quorate.node.NodeProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/** A node in a process of its own, which a test can kill and suspend. */
final class TestProcess implements AutoCloseable {
  static final String THIS_BUILD = System.getProperty("java.class.path");

  private final Path directory;
  private final String address;
  private String classPath;
  private Process process;

  /**
   * Starts a node.
   *
   * @param settings lines of its configuration
   */
  TestProcess(Path parent, String address, String settings) throws IOException {
    this(parent, address, settings, THIS_BUILD);
  }

  /** Starts a node of the build with the given class path. */
  TestProcess(Path parent, String address, String settings, String classPath) throws IOException {
    this.address = address;
    this.classPath = classPath;
    directory = Files.createDirectories(parent.resolve(address));
    Files.writeString(
        directory.resolve("quorate.yaml"), "listen_address: " + address + "\n" + settings);
    start();
  }

  /** Returns the command that runs a class in a small JVM. */
  static List<String> java(String classPath, Class<?> main, String... arguments) {
    Stream<String> java =
        Stream.of(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "--enable-native-access=ALL-UNNAMED",
            "--sun-misc-unsafe-memory-access=allow",
            "-Xmx256m",
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1",
            "-cp",
            classPath,
            main.getName());
    return Stream.concat(java, Stream.of(arguments)).toList();
  }

  void start() throws IOException {
    ProcessBuilder builder =
        new ProcessBuilder(
            java(classPath, NodeProcess.class, directory.resolve("quorate.yaml").toString()));
    process =
        builder
            .redirectErrorStream(true)
            .redirectOutput(
                ProcessBuilder.Redirect.appendTo(directory.resolve("quorate.log").toFile()))
            .start();
  }

  void awaitReady() {
    AdminClient admin = new AdminClient(address, 7080, 2_000);
    Awaitility.await()
        .atMost(Duration.ofSeconds(60))
        .ignoreExceptionsInstanceOf(CommandFailed.class)
        .until(() -> admin.ask("GET", "/health/ready", Map.of()).isOk());
  }

  /** Stops the node with SIGTERM, and starts the build with the given class path in its place. */
  void restartWith(String classPath) throws IOException {
    process.destroy();
    process.onExit().orTimeout(60, TimeUnit.SECONDS).join();
    this.classPath = classPath;
    start();
    awaitReady();
  }

  String log() throws IOException {
    return Files.readString(directory.resolve("quorate.log"));
  }

  /** Ends the process with SIGKILL. */
  void kill() {
    process.destroyForcibly().onExit().join();
  }

  /** Suspends the process (SIGSTOP), or resumes it (SIGCONT). */
  void suspend(boolean suspended) throws IOException, InterruptedException {
    new ProcessBuilder("kill", suspended ? "-STOP" : "-CONT", Long.toString(process.pid()))
        .start()
        .waitFor();
  }

  @Override
  public void close() {
    kill();
  }
}
