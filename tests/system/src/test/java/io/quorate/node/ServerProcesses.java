package io.quorate.node;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;

/**
 * Server processes, started from the class path of the tests. Running servers are killed when this
 * is closed, or when the process of the tests ends. Their output is kept in {@code
 * target/server-logs}.
 */
final class ServerProcesses implements AutoCloseable {
  private static final long POLL_MILLIS = 20;
  private static final Path LOGS = Path.of("target", "server-logs");

  private final List<String> options;
  private List<String> wrapper = List.of();
  private final List<Server> servers = new CopyOnWriteArrayList<>();
  private final Thread atExit = new Thread(this::killAll, "kill servers");

  /**
   * @param options further options of the JVM
   */
  ServerProcesses(String... options) {
    this.options = List.of(options);
    Runtime.getRuntime().addShutdownHook(atExit);
  }

  /** A server process. */
  record Server(Process process, Path stdout, Path stderr) {
    String output() throws IOException {
      return Files.readString(stdout, StandardCharsets.UTF_8);
    }

    String errors() throws IOException {
      return Files.readString(stderr, StandardCharsets.UTF_8);
    }

    /** Waits until the server is ready for clients. */
    Server awaitReady() throws Exception {
      long limit = System.nanoTime() + Patience.LIMIT.toNanos();
      while (!output().contains("ready: CQL at ")) {
        if (!process.isAlive() || System.nanoTime() > limit) {
          throw new AssertionError("not ready: " + errors() + "\n" + output());
        }
        Thread.sleep(POLL_MILLIS);
      }
      return this;
    }

    int awaitExit() throws Exception {
      if (!process.waitFor(Patience.LIMIT.toSeconds(), TimeUnit.SECONDS)) {
        throw new AssertionError("still runs: " + errors() + "\n" + output());
      }
      return process.exitValue();
    }

    /** Ends the process with SIGKILL. */
    void killNine() {
      process.destroyForcibly().onExit().join();
    }
  }

  /** Sets a command that starts the JVM of each later server. */
  void runBy(String... command) {
    wrapper = List.of(command);
  }

  /** Starts a server with a configuration written to {@code directory/quorate.yaml}. */
  Server start(Path directory, String yaml) throws IOException {
    Files.createDirectories(directory);
    Path file = directory.resolve("quorate.yaml");
    Files.writeString(file, Patience.addedTo(yaml), StandardCharsets.UTF_8);
    return start(directory, file);
  }

  Server start(Path directory, Path configFile) throws IOException {
    Files.createDirectories(LOGS);
    Path stdout = Files.createTempFile(LOGS, logName() + "-stdout-", ".log");
    Path stderr = Files.createTempFile(LOGS, logName() + "-stderr-", ".log");
    List<String> command =
        new ArrayList<>(
            Arrays.asList(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx256m",
                "-XX:+ExitOnOutOfMemoryError",
                // Many servers start at once on few cores, and run for a short time only.
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "--enable-native-access=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow",
                // Every buffer is tracked. The level "paranoid" also records each use of a buffer:
                // that costs a third more CPU, and finds no more leaks.
                "-Dio.netty.leakDetection.level=simple",
                "-Dio.netty.leakDetection.samplingInterval=1",
                "-Dquorate.log=INFO",
                "-cp",
                System.getProperty("java.class.path"),
                NodeProcess.class.getName(),
                configFile.toString()));
    command.addAll(1, options);
    command.addAll(0, wrapper);
    Process process =
        new ProcessBuilder(command)
            .redirectOutput(stdout.toFile())
            .redirectError(stderr.toFile())
            .start();
    Server server = new Server(process, stdout, stderr);
    servers.add(server);
    return server;
  }

  /** The name of the test class that starts a server. */
  private static String logName() {
    return StackWalker.getInstance()
        .walk(frames ->
            frames
                .map(frame ->
                    frame.getClassName().replaceFirst(".*\\.", "").replaceFirst("\\$.*", ""))
                .filter(name -> !name.equals(ServerProcesses.class.getSimpleName()))
                .findFirst()
                .orElse("server"));
  }

  private void killAll() {
    servers.forEach(server -> server.process().destroyForcibly());
  }

  @Override
  public void close() {
    servers.forEach(Server::killNine);
    Runtime.getRuntime().removeShutdownHook(atExit);
  }
}
