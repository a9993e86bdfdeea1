package io.quorate.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.Session;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A class-data archive of the classes that a node loads from jars. It halves the CPU time of a
 * start. The first test that needs it makes it, and it stays in {@code target} until a jar changes.
 */
final class ClassArchive {
  private static final Path DIRECTORY = Path.of("target", "class-archive").toAbsolutePath();
  private static final Path FILE = DIRECTORY.resolve("classes.jsa");
  private static final Path MADE_OF = DIRECTORY.resolve("made-of.txt");

  /** The class path of the tests. An archive needs its jars before all directories. */
  static final String CLASS_PATH =
      join(Stream.concat(entries().filter(File::isFile), entries().filter(File::isDirectory)));

  private ClassArchive() {}

  private static Stream<File> entries() {
    return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
        .map(File::new);
  }

  private static String join(Stream<File> entries) {
    return entries.map(File::toString).collect(Collectors.joining(File.pathSeparator));
  }

  /** Returns the option with which a JVM uses the archive. */
  static synchronized String option() {
    List<File> jars = entries().filter(File::isFile).toList();
    String inputs =
        Runtime.version() + " " + jars.stream().map(jar -> jar + " " + jar.lastModified()).toList();
    String option = "-XX:SharedArchiveFile=" + FILE;
    try (FileChannel lock =
        FileChannel.open(
            Files.createDirectories(DIRECTORY).resolve("lock"),
            StandardOpenOption.CREATE,
            StandardOpenOption.WRITE)) {
      lock.lock();
      if (!Files.exists(MADE_OF) || !Files.readString(MADE_OF).equals(inputs)) {
        List<String> dump =
            TestLauncher.javaOf(
                join(jars.stream()),
                "-Xshare:dump",
                "-XX:SharedClassListFile=" + listClasses(),
                option);
        File log = DIRECTORY.resolve("dump.log").toFile();
        Process process =
            new ProcessBuilder(dump).redirectErrorStream(true).redirectOutput(log).start();
        assertThat(process.onExit().join().exitValue()).as("see %s", log).isZero();
        Files.writeString(MADE_OF, inputs);
      }
      return option;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Runs a node, and returns a file with the names of the classes that it has loaded. */
  private static Path listClasses() throws IOException {
    Path list = DIRECTORY.resolve("classes.txt");
    Path parent = Files.createTempDirectory(DIRECTORY, "node");
    List<String> java = TestLauncher.javaOf(CLASS_PATH, "-XX:DumpLoadedClassList=" + list);
    try (ForkedNode node =
        new ForkedNode(
            parent, Subnet.reserve().address(1), "commitlog_segment_bytes: 1048576", java)) {
      try (Session session = Clients.connect(node.awaitReady().address())) {
        session.execute(
            "CREATE KEYSPACE k WITH replication = {'class': 'NetworkTopologyStrategy'}");
        session.execute("CREATE TABLE k.t (k int PRIMARY KEY)");
        session.execute("INSERT INTO k.t (k) VALUES (?)", 1);
        session.execute("SELECT * FROM k.t WHERE k = 1");
      }
      node.tool(0, "status");
      node.stop();
    }
    return list;
  }
}
