package io.quorate.migrate.files;

import java.io.File;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The child process that has Cassandra's libraries. Each request is a connection to a socket in a
 * private directory, so a slow range holds back no other. The child ends when its input is closed,
 * which also happens if this process is killed. Safe for concurrent use.
 */
public final class ReaderProcess implements AutoCloseable {
  private static final String GREETING = "quorate-cassandra-reader 2";
  private static final Duration EXIT_TIME = Duration.ofSeconds(5);
  private static final List<String> JVM_OPTIONS =
      List.of(
          "-Xmx2g",
          "-XX:+UseSerialGC",
          "-XX:MaxNewSize=64m",
          // This halves the start, and the reader is still much faster than the writes.
          "-XX:TieredStopAtLevel=1",
          "-Dorg.apache.cassandra.disable_mbean_registration=true",
          "-Dslf4j.internal.verbosity=ERROR",
          // The standard output is for the greeting.
          "-XX:+DisplayVMOutputToStderr",
          "-Xlog:disable",
          "-Xlog:all=warning:stderr",
          "--enable-native-access=ALL-UNNAMED",
          "--sun-misc-unsafe-memory-access=allow",
          "--add-opens=java.base/java.io=ALL-UNNAMED",
          "--add-opens=java.base/java.nio=ALL-UNNAMED",
          "--add-opens=java.base/jdk.internal.ref=ALL-UNNAMED",
          "--add-opens=java.base/sun.nio.ch=ALL-UNNAMED");

  private final Path socket;
  private final Path log;
  private final Process process;
  private final AtomicInteger tables = new AtomicInteger();

  /**
   * Starts the reader, and waits until it is ready.
   *
   * @param home has its jar, and its libraries in {@code lib}. Tests run before the jar is built,
   *     and use {@code classes}
   * @param log gets what it prints
   */
  public ReaderProcess(Path home, Path log) throws IOException {
    this.socket = Files.createTempDirectory("quorate-reader").resolve("socket");
    this.log = log;
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(JVM_OPTIONS);
    command.add("-cp");
    command.add(
        Stream.of("classes", "cassandra-reader.jar", "lib/*")
            .map(entry -> home + "/" + entry)
            .collect(Collectors.joining(File.pathSeparator)));
    command.add("io.quorate.cassandra.ReaderMain");
    command.add(socket.toString());
    this.process = new ProcessBuilder(command).redirectError(log.toFile()).start();
    String greeting = process.inputReader().readLine();
    if (!GREETING.equals(greeting)) {
      close();
      throw new BadFiles(
          greeting == null
              ? "the reader in %s does not start (see %s)".formatted(home, log)
              : "the reader in "
                  + home
                  + " belongs to another version of Quorate: unpack the reader of this release");
    }
  }

  int nextTableNumber() {
    return tables.incrementAndGet();
  }

  ReaderRequest request(int kind, int table) throws IOException {
    return new ReaderRequest(SocketChannel.open(UnixDomainSocketAddress.of(socket)), kind, table);
  }

  /** Returns a statement that creates each user type that the files have. */
  public List<String> userTypes(List<CassandraFile> files) {
    return ask(ReaderRequest.TYPES, files);
  }

  /** Returns the host ids of the nodes that have written the files. Old formats lack them. */
  public List<String> writers(List<CassandraFile> files) {
    return ask(ReaderRequest.WRITERS, files);
  }

  private List<String> ask(int kind, List<CassandraFile> files) {
    try (ReaderRequest request = request(kind, 0)) {
      request.out().writeInt(files.size());
      for (CassandraFile file : files) {
        request.out().writeUTF(file.data().toString());
      }
      return request.texts();
    } catch (IOException e) {
      throw lost(e);
    }
  }

  BadFiles lost(IOException cause) {
    return new BadFiles(
        "the reader of Cassandra's files has ended (see %s); run the command again to continue"
            .formatted(log),
        cause);
  }

  @Override
  public void close() throws IOException {
    try {
      process.getOutputStream().close();
      process.waitFor(EXIT_TIME);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    } finally {
      process.destroyForcibly();
      Files.deleteIfExists(socket);
      Files.deleteIfExists(socket.getParent());
    }
  }
}
