package io.quorate.system.startup;

import static java.lang.ProcessBuilder.Redirect.DISCARD;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorate.admin.api.NodeAnswers;
import io.quorate.admin.api.SnapshotAnswers;
import io.quorate.node.TestTimeout;
import io.quorate.system.Subnet;
import io.quorate.tools.cli.AdminClient;
import io.quorate.tools.cli.CommandFailed;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the launcher with the packaged jars, in the layout of a distribution. If this breaks,
 * Quorate does not start, or starts without its startup cache.
 */
@Tag("ci")
class LauncherIT {
  private Path home;
  private final String address = Subnet.reserve().address(1);
  private Distribution quorate;

  @BeforeEach
  void distribution(@TempDir Path parent) throws IOException {
    home = Files.createDirectory(parent.resolve("My Projects"));
    quorate = new Distribution(home);
  }

  @Test
  void noShippedJarRewritesClassesOrSuspendsTasks() throws IOException {
    try (Stream<Path> files = Files.walk(home)) {
      assertThat(files.filter(file -> file.getFileName().toString().matches("quorate.*\\.jar")))
          .hasSizeGreaterThan(10)
          .allSatisfy(jar -> assertThat(weavingClassesIn(jar)).isEmpty());
    }
    // Negative control: the jar with the helpers of the tests.
    try (var jars =
        Files.newDirectoryStream(Path.of("../../lab/simulation/target"), "*-tests.jar")) {
      assertThat(weavingClassesIn(jars.iterator().next()))
          .contains("Weaver.class", "Coroutine.class", "RaceDetector.class");
    }
  }

  private static List<String> weavingClassesIn(Path jar) throws IOException {
    Pattern signs =
        Pattern.compile("simulation/threads/|java/lang/(classfile|instrument)/|jdk.internal.vm");
    List<String> found = new ArrayList<>();
    try (ZipInputStream in = new ZipInputStream(Files.newInputStream(jar))) {
      for (ZipEntry entry = in.getNextEntry(); entry != null; entry = in.getNextEntry()) {
        if (signs.matcher(new String(in.readAllBytes(), StandardCharsets.ISO_8859_1)).find()) {
          found.add(entry.getName().replaceFirst(".*/", ""));
        }
      }
    }
    return found;
  }

  /** In a source tree, each build is copied to a directory that is named after a process. */
  @Test
  void theCopyOfALauncherThatIsStartingIsKept() throws Exception {
    assumeTrue(
        new ProcessBuilder("/bin/sh", "-c", "command -v ps").start().waitFor() == 0, "needs ps");
    Path built = Files.createDirectories(home.resolve("lab/commands/target"));
    Files.move(home.resolve("quorate.jar"), built.resolve("quorate.jar"));
    Files.move(home.resolve("lib"), built.resolve("lib"));
    Process ended = new ProcessBuilder("/bin/sh", "-c", "true").start();
    ended.waitFor();
    Path unused = Files.createDirectories(home.resolve("target/run/1-" + ended.pid()));
    Path starting =
        Files.createDirectories(home.resolve("target/run/2-" + ProcessHandle.current().pid()));

    assertThat(quorate.run("", "--version")).startsWith("Quorate");

    assertThat(unused).doesNotExist();
    assertThat(starting).exists();
  }

  /** Returns the options of a server's JVM, which ends after it has printed them. */
  private String serverOptions(String own) throws Exception {
    return quorate.run(own + " -XX:+PrintCommandLineFlags --dry-run", "node", "--config", "none");
  }

  /** Otherwise the collector would copy all memtables while requests wait. */
  @Test
  void aServerHasG1WithSmallRegionsOnAnyMachine() throws Exception {
    assertThat(serverOptions("-XX:ActiveProcessorCount=1 -Xmx16g"))
        .contains("-XX:+UseG1GC", "-XX:G1HeapRegionSize=1048576");
  }

  @Test
  void anotherCollectorGetsNoOptionsOfG1() throws Exception {
    for (String collector : List.of("-XX:+UseZGC", "-XX:+UseParallelGC", "-XX:+UseSerialGC")) {
      assertThat(serverOptions(collector)).contains(collector).doesNotContain("G1", "Tenuring");
      assertThat(quorate.run(collector, "--version")).startsWith("Quorate");
    }
  }

  @Test
  @Tag("soak")
  void serversAndCommandsUseTheStartupCache() throws Exception {
    try {
      quorate.run("", "startup-cache");
    } catch (AssertionError failed) {
      System.out.println(Files.readString(home.resolve("quorate.aot.log"))); // it is deleted soon
      throw failed;
    }
    assertThat(home.resolve("quorate.aot")).isRegularFile();
    try (var files = Files.list(home)) {
      assertThat(files.map(file -> String.valueOf(file.getFileName())))
          .filteredOn(name -> name.startsWith("quorate.aot"))
          .containsExactlyInAnyOrder("quorate.aot", "quorate.aot.log");
    }

    String must = "-XX:AOTMode=on"; // a JVM that cannot use the cache does not start
    quorate.run(must, "up", "--nodes", "1", "--address", address, "--heap", "256m");
    try {
      assertThat(quorate.run(must, "shell", address, "-e", "SELECT key FROM system.local"))
          .contains("local");
      assertThat(quorate.run(must, "nodetool", "-h", address, "status")).contains("1 of 1 nodes");
    } finally {
      quorate.run("", "down");
    }
    assertStartsInLittleMemory();
    // Machine code would end in SIGILL on an older processor.
    assertThat(serverOptions("-Xlog:aot+codecache+init")).contains("AOT Code Cache is empty");
    assertThat(serverOptions("-XX:+UseZGC")).doesNotContain("[aot");
    // Otherwise a shard would link these classes at its first backup, join, hint or repair.
    assertThat(serverOptions("-Xlog:class+load"))
        .contains(
            "BackupCut$$Lambda",
            "FileFetch$$Lambda",
            "HintDelivery$$Lambda",
            "TableRepair$$Lambda");
  }

  /**
   * Starts a node as a container does, without data and without others. The CPU time depends on the
   * machine, so it is only printed. With a free core, the node is ready after this time: {@code
   * ClusterStartTest} checks that it waits for nothing.
   */
  private void assertStartsInLittleMemory() throws Exception {
    Path config = Files.createDirectory(home.resolve("alone")).resolve("quorate.yaml");
    Files.writeString(config, "listen_address: " + address + "\nseeds: none\n");
    Files.createFile(Files.createDirectory(config.resolveSibling("data")).resolve("new-cluster"));
    ProcessBuilder builder =
        new ProcessBuilder("/bin/sh", home + "/quorate", "node", "--config", config.toString());
    builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
    builder.environment().put("QUORATE_HEAP", "512m"); // as in compose.yaml
    Process server = builder.redirectErrorStream(true).redirectOutput(DISCARD).start();
    try {
      AdminClient node = new AdminClient(address, 7080, 1_000);
      while (!isReady(node)) {
        assertThat(server.isAlive()).isTrue();
        Thread.sleep(10);
      }
      System.out.println(
          "CPU time of a start: "
              + server.info().totalCpuDuration().orElseThrow().toMillis()
              + " ms");
      assertThat(residentBytes(server.pid())).isLessThan(300L << 20);
    } finally {
      server.destroyForcibly().onExit().join();
    }
  }

  private static boolean isReady(AdminClient node) {
    try {
      return node.ask("GET", "/health/ready", Map.of()).isOk();
    } catch (CommandFailed e) {
      return false; // the port is not open yet
    }
  }

  private static long residentBytes(long process) throws IOException {
    for (String line : Files.readAllLines(Path.of("/proc/" + process + "/status"))) {
      if (line.startsWith("VmRSS:")) {
        return Long.parseLong(line.replaceAll("\\D", "")) << 10;
      }
    }
    throw new IOException("the process has no resident memory");
  }

  /** A source tree is built again while a node is running. */
  @Test
  @Tag("soak")
  void aBuildDoesNotChangeTheJarsOfARunningNode() throws Exception {
    Path built = Files.createDirectories(home.resolve("lab/commands/target"));
    Files.move(home.resolve("quorate.jar"), built.resolve("quorate.jar"));
    Files.move(home.resolve("lib"), built.resolve("lib"));
    String[] up = {"up", "--nodes", "1", "--address", address, "--heap", "256m"};
    quorate.run("", up);
    try {
      try (var jars = Files.walk(built)) {
        for (Path jar : jars.filter(Files::isRegularFile).toList()) {
          Files.writeString(jar, "half of a jar");
        }
      }
      AdminClient node = new AdminClient(address, 7080, 10_000);
      assertThat(node.text(NodeAnswers.METRICS, Map.of())).contains("quorate_ready 1.0");
      node.send(SnapshotAnswers.SNAPSHOT, Map.of("name", "first"));
    } finally {
      for (ProcessHandle process : ProcessHandle.allProcesses().toList()) {
        if (process.info().commandLine().orElse("").contains(home + "/.quorate/node1/")) {
          process.destroy();
          process.onExit().get(TestTimeout.MILLIS, TimeUnit.MILLISECONDS);
        }
      }
    }
  }

  @Test
  void anInvalidCacheIsIgnoredSilently() throws Exception {
    Path cache = Files.writeString(home.resolve("quorate.aot"), "no cache at all");
    String version = quorate.run("", "--version");
    assertThat(version).startsWith("Quorate ").hasLineCount(1);
    Files.setLastModifiedTime(
        cache, FileTime.fromMillis(0)); // older than the jar, so it is not used
    assertThat(quorate.run("-XX:AOTMode=on", "--version")).isEqualTo(version);
  }
}
