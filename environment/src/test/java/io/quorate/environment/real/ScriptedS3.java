package io.quorate.environment.real;

import io.quorate.environment.Bucket;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import javax.net.ssl.SSLContext;

/**
 * A server for the answers that SeaweedFS never gives. It answers after the head of a request, as
 * S3 does with an error, and never reads a body.
 */
final class ScriptedS3 implements AutoCloseable {
  /** The answer of a server that has stalled. */
  static final String NOTHING = "";

  /** The heads of all requests. */
  final Queue<String> requests = new ConcurrentLinkedQueue<>();

  final Bucket bucket;

  private final ServerSocket server;
  private final Queue<Socket> connections = new ConcurrentLinkedQueue<>();

  /**
   * @param script gives the answer to the head of a request
   */
  ScriptedS3(Path directory, boolean hasTls, UnaryOperator<String> script) throws IOException {
    CertifiedKey key =
        CertificateAuthority.in(directory).node(List.of("127.0.0.1"), Duration.ofDays(1));
    SSLContext tls = PemFiles.clientContext(null, key);
    server =
        hasTls
            ? tls.getServerSocketFactory()
                .createServerSocket(0, 50, InetAddress.getLoopbackAddress())
            : new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    Path credentials =
        Files.writeString(
            directory.resolve("credentials"),
            "[default]\naws_access_key_id = key\naws_secret_access_key = secret\n");
    URI endpoint =
        URI.create((hasTls ? "https" : "http") + "://127.0.0.1:" + server.getLocalPort());
    bucket =
        new Bucket("backups", "", endpoint, null, credentials, directory.resolve("ca.crt"), false);
    Thread.ofPlatform().daemon().start(() -> serve(script));
  }

  private void serve(UnaryOperator<String> script) {
    while (!server.isClosed()) {
      try {
        Socket connection = server.accept();
        connections.add(connection);
        BufferedReader in =
            new BufferedReader(
                new InputStreamReader(connection.getInputStream(), StandardCharsets.ISO_8859_1));
        String head =
            in.lines().takeWhile(line -> !line.isEmpty()).collect(Collectors.joining("\n"));
        requests.add(head);
        String answer = script.apply(head);
        if (!answer.equals(NOTHING)) {
          connection.getOutputStream().write(answer.getBytes(StandardCharsets.UTF_8));
          if (!answer.startsWith("HTTP/1.1 100")) {
            connection.close();
          }
        }
      } catch (IOException | UncheckedIOException _) {
        // The client has given up, or the test has ended.
      }
    }
  }

  static String answer(int status, String body, String... headers) {
    return "HTTP/1.1 %d Status\r\nConnection: close\r\n%sContent-Length: %d\r\n\r\n%s"
        .formatted(
            status,
            String.join("", List.of(headers).stream().map(each -> each + "\r\n").toList()),
            body.length(),
            body);
  }

  static String error(int status, String code) {
    return answer(status, "<Error><Code>" + code + "</Code><Message>No.</Message></Error>");
  }

  static String listing(String objects) {
    return answer(200, "<ListBucketResult>" + objects + "</ListBucketResult>");
  }

  @Override
  public void close() throws IOException {
    server.close();
    for (Socket connection : connections) {
      connection.close();
    }
  }
}
