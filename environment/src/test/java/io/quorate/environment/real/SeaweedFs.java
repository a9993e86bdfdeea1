package io.quorate.environment.real;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.abort;

import io.quorate.environment.Bucket;
import java.io.File;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import software.amazon.awssdk.services.s3.S3Client;

/**
 * A real S3 server with one bucket, in a process of its own. It checks signatures, and takes only
 * TLS, with a certificate of a private authority.
 */
public final class SeaweedFs implements AutoCloseable {
  public static final String BUCKET = "backups";

  private static final String IDENTITIES =
      """
      {"identities": [{"name": "test", "actions": ["Admin", "Read", "Write", "List"],
        "credentials": [{"accessKey": "test-key", "secretKey": "test-secret"}]}]}
      """;

  private static final List<String> PARTS = List.of("master", "volume", "filer", "s3");

  /** Reserves the next four ports, one for each of the parts, against all other tests. */
  private final ServerSocket reservation;

  private final Process process;
  private final URI endpoint;
  private final Path credentialsFile;
  private final Path caFile;

  /** Starts the server on free ports, or skips the test if SeaweedFS is not installed. */
  public SeaweedFs(Path directory) throws IOException {
    Path program =
        Stream.of(System.getenv("PATH").split(File.pathSeparator, -1))
            .map(entry -> Path.of(entry, "weed"))
            .filter(Files::isExecutable)
            .findFirst()
            .orElseGet(() -> abort("needs SeaweedFS"));
    Files.createDirectories(directory);
    CertificateAuthority.in(directory)
        .node(List.of("127.0.0.1"), Duration.ofDays(1))
        .write(directory, "s3");
    caFile = directory.resolve("ca.crt");
    reservation = reservePorts();
    endpoint = URI.create("https://127.0.0.1:" + port(reservation, "s3"));
    credentialsFile =
        Files.writeString(
            directory.resolve("credentials"),
            "[default]\naws_access_key_id = test-key\naws_secret_access_key = test-secret\n");
    process =
        new ProcessBuilder(
                program.toString(),
                "server",
                "-dir=" + directory,
                "-ip=127.0.0.1",
                "-master.port=" + port(reservation, "master"),
                "-volume.port=" + port(reservation, "volume"),
                "-filer.port=" + port(reservation, "filer"),
                "-s3.port=" + port(reservation, "s3"),
                "-master.peers=none",
                "-master.volumeSizeLimitMB=256",
                "-volume.max=100",
                "-filer.localSocket=filer.sock",
                "-s3",
                "-s3.localSocket=s3.sock",
                "-s3.port.iceberg=0",
                "-s3.cert.file=" + directory.resolve("s3.crt"),
                "-s3.key.file=" + directory.resolve("s3.key"),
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

  /** Searches below the ports that the kernel gives to outgoing connections. */
  private static ServerSocket reservePorts() throws IOException {
    for (int port = 20_000; port < 22_000; port += 1 + PARTS.size()) {
      try {
        ServerSocket reservation = new ServerSocket(port, 1, InetAddress.getLoopbackAddress());
        if (sockets(reservation).noneMatch(File::exists)) {
          return reservation;
        }
        reservation.close(); // a test that was killed has left its server behind
      } catch (BindException _) {
        // Another test has these ports.
      }
    }
    throw new BindException("found no free ports for SeaweedFS");
  }

  private static int port(ServerSocket reservation, String part) {
    return reservation.getLocalPort() + 1 + PARTS.indexOf(part);
  }

  /**
   * Returns the files through which the parts call each other. Their names depend only on the
   * ports. So two servers with the same ports would mix their objects, even at different addresses.
   */
  private static Stream<File> sockets(ServerSocket reservation) {
    return PARTS.stream()
        .map(part ->
            new File(
                "/tmp/seaweedfs-"
                    + part
                    + "-grpc-"
                    + (port(reservation, part) + 10_000)
                    + ".sock"));
  }

  private static boolean createBucket(S3Client s3) {
    if (s3.listBuckets().buckets().isEmpty()) {
      s3.createBucket(it -> it.bucket(BUCKET));
    }
    return true;
  }

  /** Returns the address of a folder in the bucket, with credentials. */
  public Bucket bucket(String prefix) {
    return new Bucket(BUCKET, prefix, endpoint, "us-east-1", credentialsFile, caFile, false);
  }

  @Override
  public void close() throws IOException {
    process.destroyForcibly().onExit().join();
    sockets(reservation).forEach(File::delete);
    reservation.close();
  }
}
