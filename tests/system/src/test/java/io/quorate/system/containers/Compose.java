package io.quorate.system.containers;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

/** A project of Docker Compose. Closing it deletes its containers and volumes. */
final class Compose implements AutoCloseable {
  static final String IMAGE = System.getenv().getOrDefault("QUORATE_IMAGE", "quorate");

  private static final long LIMIT_MINUTES = 5;

  private final String project = "quorate-test-" + UUID.randomUUID().toString().substring(0, 8);
  private final List<String> command = new ArrayList<>(List.of("docker", "compose", "-p", project));

  /** The exit code of a command, and all that it has printed. */
  record Result(int code, String output) {}

  Compose(Path... files) {
    for (Path file : files) {
      command.addAll(List.of("-f", file.toString()));
    }
  }

  /**
   * Writes a compose file, in which {@code *image} stands for the image under test, and {@code
   * *open} for the variables that each node needs.
   */
  static Compose of(Path directory, String yaml) throws IOException {
    String anchors =
        "x-image: &image %s\nx-open: &open {QUORATE_ALLOW_ANONYMOUS: 'true'}\n".formatted(IMAGE);
    return new Compose(Files.writeString(directory.resolve("compose.yaml"), anchors + yaml));
  }

  /** Runs any program, without input. */
  static Result execute(Map<String, String> variables, List<String> words) {
    try {
      Path printed = Files.createTempFile("compose", ".txt");
      ProcessBuilder builder = new ProcessBuilder(words).redirectErrorStream(true);
      builder.environment().putAll(variables);
      Process process = builder.redirectOutput(printed.toFile()).start();
      try {
        process.getOutputStream().close();
        boolean hasEnded = process.waitFor(LIMIT_MINUTES, TimeUnit.MINUTES);
        return new Result(hasEnded ? process.exitValue() : -1, Files.readString(printed));
      } finally {
        process.destroyForcibly();
        Files.delete(printed);
      }
    } catch (IOException | InterruptedException e) {
      throw new AssertionError(words.toString(), e);
    }
  }

  /** Runs a program that must succeed, and returns its output. */
  static String output(String... words) {
    Result result = execute(Map.of(), List.of(words));
    assertThat(result.code()).as("%s: %s", List.of(words), result.output()).isZero();
    return result.output().strip();
  }

  String project() {
    return project;
  }

  /** Runs a command of Compose. */
  Result attempt(String... words) {
    List<String> all = new ArrayList<>(command);
    all.addAll(List.of(words));
    return execute(Map.of("QUORATE_IMAGE", IMAGE, "QUORATE_SUPERUSER_PASSWORD", "secret"), all);
  }

  /** Runs a command of Compose that must succeed, and returns its output. */
  String run(String... words) {
    Result result = attempt(words);
    assertThat(result.code())
        .as(() -> List.of(words) + ": " + result.output() + attempt("logs", "-n", "40").output())
        .isZero();
    return result.output().strip();
  }

  void up() {
    run("up", "--detach", "--wait", "--no-build");
  }

  String cql(String service, String statements) {
    return run("exec", "-T", service, "cqlsh", "-e", statements);
  }

  String status(String service) {
    return run("exec", "-T", service, "nodetool", "status");
  }

  /** Creates the table {@code shop.t} with three replicas, and writes 20 rows at ALL. */
  void writeRows(String service) {
    StringBuilder script =
        new StringBuilder(
            """
            CREATE KEYSPACE shop WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3};
            CREATE TABLE shop.t (k int PRIMARY KEY);
            CONSISTENCY ALL;
            """);
    for (int k = 0; k < 20; k++) {
      script.append("INSERT INTO shop.t (k) VALUES (%d);".formatted(k));
    }
    cql(service, script.toString());
  }

  /** The node must have the rows itself, because the others may be stopped. */
  void assertHasRows(String service) {
    assertThat(cql(service, "CONSISTENCY ONE; SELECT count(*) FROM shop.t"))
        .containsPattern("(?m)^ +20$");
  }

  @Override
  public void close() {
    run("down", "--volumes", "--remove-orphans", "--timeout", "0");
  }
}
