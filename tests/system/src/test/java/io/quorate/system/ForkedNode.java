package io.quorate.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.all.NodeProcess;
import io.quorate.node.TestTimeout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * A node in a JVM of its own, with a heap of 256 MiB. A test can kill and suspend it. It ends with
 * the JVM of the tests, and its output stays in {@code target/server-logs}.
 */
public final class ForkedNode extends TestNode {
  private static final Path LOGS = Path.of("target", "server-logs");

  private final Path configFile;
  private final StringBuilder earlierLogs = new StringBuilder();
  private List<String> java;
  private Process process;
  private Path stdout;
  private Path stderr;

  /**
   * Begins to start a node.
   *
   * @param parent gets a directory that is named after the address
   * @param settings lines of the configuration
   */
  public ForkedNode(Path parent, String address, String settings) throws IOException {
    this(parent, address, settings, TestLauncher.java());
  }

  /** Begins to start a node with another command of {@link TestLauncher}. */
  public ForkedNode(Path parent, String address, String settings, List<String> java)
      throws IOException {
    Path directory = Files.createDirectories(parent.resolve(address));
    this(
        Files.writeString(directory.resolve("quorate.yaml"), yaml(address, settings)),
        address,
        java);
  }

  /** Begins to start a node on a configuration file as it is. */
  public ForkedNode(Path configFile, String address, List<String> java) throws IOException {
    super(configFile.getParent(), address);
    this.configFile = configFile;
    this.java = java;
    launch();
  }

  private void launch() throws IOException {
    stdout = Files.createTempFile(Files.createDirectories(LOGS), address() + "-", ".log");
    stderr = Path.of(stdout + ".err");
    List<String> command = new ArrayList<>(java);
    // The command of another release ends with its own main class.
    boolean hasMain = command.getLast().endsWith(".NodeProcess");
    String main = hasMain ? command.removeLast() : NodeProcess.class.getName();
    command.add("-Dquorate.founds.automatically=true");
    command.addAll(List.of("-Dquorate.ends.with.parent=true", main, configFile.toString()));
    process =
        new ProcessBuilder(command)
            .redirectOutput(stdout.toFile())
            .redirectError(stderr.toFile())
            .start();
  }

  /** Stops the node if it runs, and begins to start it again. */
  public ForkedNode restart() throws IOException {
    stop();
    earlierLogs.append(output()).append(errors());
    launch();
    return this;
  }

  /** Restarts the node with another command, such as that of another build. */
  public ForkedNode restartWith(List<String> java) throws IOException {
    this.java = java;
    return restart();
  }

  @Override
  public ForkedNode awaitReady() {
    TestTimeout.await()
        .failFast(() -> assertThat(process.isAlive()).as("%s%s", errors(), output()).isTrue())
        .untilAsserted(() -> assertThat(output()).contains("ready: CQL at "));
    return this;
  }

  @Override
  boolean isSettled(int upCount) {
    String status = tool(0, "status");
    return status.contains("\n" + upCount + " of ") && status.contains(", leader ");
  }

  /** Waits for the end of the process, and returns its exit code. */
  public int awaitExit() {
    return process.onExit().orTimeout(TestTimeout.MILLIS, TimeUnit.MILLISECONDS).join().exitValue();
  }

  public Process process() {
    return process;
  }

  /** Returns the standard output since the last start. */
  public String output() throws IOException {
    return Files.readString(stdout);
  }

  /** Returns the standard error since the last start. */
  public String errors() throws IOException {
    return Files.readString(stderr);
  }

  /** Returns the output and the errors of all starts. */
  public String log() throws IOException {
    return earlierLogs + output() + errors();
  }

  /** Suspends the process (SIGSTOP), or resumes it (SIGCONT). */
  public void suspend(boolean suspended) throws IOException, InterruptedException {
    String kill = "kill " + (suspended ? "-STOP " : "-CONT ") + process.pid();
    assertThat(new ProcessBuilder("sh", "-c", kill).start().waitFor()).as(kill).isZero();
  }

  @Override
  public void stop() {
    process.toHandle().destroy();
    awaitExit();
  }

  @Override
  public void kill() {
    process.destroyForcibly();
    awaitExit();
  }

  @Override
  public void close() {
    kill();
  }
}
