package io.quorate.environment.real;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.abort;

import io.quorate.environment.Bucket;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;
import software.amazon.awssdk.services.s3.S3Client;

/** A real S3 server with one bucket, in a process of its own. It checks signatures. */
public final class SeaweedFs implements AutoCloseable {
  public static final String BUCKET = "backups";

  private static final String IDENTITIES =
      """
      {"identities": [{"name": "test", "actions": ["Admin", "Read", "Write", "List"],
        "credentials": [{"accessKey": "test-key", "secretKey": "test-secret"}]}]}
      """;

  private final Process process;
  private final URI endpoint;
  private final Path credentialsFile;

  /**
   * Starts the server, or skips the test if SeaweedFS is not installed.
   *
   * @param address a loopback address that no other test uses
   */
  public SeaweedFs(Path directory, String address) throws IOException {
    Path program =
        Stream.of(System.getenv("PATH").split(File.pathSeparator, -1))
            .map(entry -> Path.of(entry, "weed"))
            .filter(Files::isExecutable)
            .findFirst()
            .orElseGet(() -> abort("needs SeaweedFS"));
    Files.createDirectories(directory);
    endpoint = URI.create("http://" + address + ":8333");
    credentialsFile =
        Files.writeString(
            directory.resolve("credentials"),
            "[default]\naws_access_key_id = test-key\naws_secret_access_key = test-secret\n");
    process =
        new ProcessBuilder(
                program.toString(),
                "server",
                "-dir=" + directory,
                "-ip=" + address,
                "-master.peers=none",
                "-master.volumeSizeLimitMB=256",
                "-volume.max=100",
                "-filer.localSocket=filer.sock",
                "-s3",
                "-s3.localSocket=s3.sock",
                "-s3.port.iceberg=0",
                "-s3.config=" + Files.writeString(directory.resolve("s3.json"), IDENTITIES))
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve("log").toFile())
            .start();
    try (S3Store store = new S3Store(bucket(""), Duration.ofSeconds(30))) {
      await()
          .atMost(Duration.ofMinutes(2))
          .ignoreExceptionsInstanceOf(IOException.class)
          .until(() -> store.call("", SeaweedFs::createBucket));
    } catch (RuntimeException e) {
      close();
      throw e;
    }
  }

  private static boolean createBucket(S3Client s3) {
    if (s3.listBuckets().buckets().isEmpty()) {
      s3.createBucket(it -> it.bucket(BUCKET));
    }
    return true;
  }

  /** Returns the address of a folder in the bucket, with credentials. */
  public Bucket bucket(String prefix) {
    return new Bucket(BUCKET, prefix, endpoint, null, credentialsFile);
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
