package io.quorate.system.failures;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.abort;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.cql.PreparedStatement;
import com.datastax.oss.driver.api.core.servererrors.WriteFailureException;
import io.quorate.node.RawClient;
import io.quorate.node.TestTimeout;
import io.quorate.protocol.ErrorCode;
import io.quorate.system.Clients;
import io.quorate.system.ForkedNode;
import io.quorate.system.Subnet;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * With a full or read-only disk, writes are refused with a clear error, and acknowledged data can
 * be read. The node accepts writes again when there is space, without a restart. The test mounts a
 * file system in memory and is skipped without the right to do so.
 */
@Tag("soak")
class BadDiskTest {
  private static final String ADDRESS = Subnet.reserve().address(1);
  private static final int VALUE_BYTES = 200_000;

  @TempDir Path directory;
  private final List<ForkedNode> started = new ArrayList<>();
  private final HttpClient http = HttpClient.newHttpClient();
  private Path disk = Path.of("");
  private boolean mounted;

  @AfterEach
  void stop() throws Exception {
    started.forEach(ForkedNode::close);
    http.close();
    if (mounted) {
      run("umount", disk.toString());
    }
  }

  private static int run(String... command) throws Exception {
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    process.getInputStream().readAllBytes();
    return process.waitFor();
  }

  private void mount(int mebibytes) throws Exception {
    Path point = Files.createDirectories(directory.resolve("disk"));
    String size = "size=" + mebibytes + "m";
    if (run("mount", "-t", "tmpfs", "-o", size, "tmpfs", point.toString()) != 0) {
      abort("needs root, to mount a file system");
    }
    disk = point;
    mounted = true;
  }

  private ForkedNode start() throws IOException {
    started.add(
        new ForkedNode(directory, ADDRESS, "shards: 1\ndata_directory: " + disk.resolve("data")));
    return started.getLast();
  }

  private static CqlSession connect() {
    return Clients.apache(ADDRESS).build();
  }

  private HttpResponse<String> get(String path) throws Exception {
    URI uri = URI.create("http://" + ADDRESS + ":7080" + path);
    return http.send(
        HttpRequest.newBuilder(uri).timeout(Duration.ofSeconds(20)).build(),
        HttpResponse.BodyHandlers.ofString());
  }

  /**
   * Returns the error with the message of the server. The Java driver also has errors of its own.
   */
  private static RawClient.Answer refusedWrite() throws IOException {
    try (RawClient client = new RawClient(ADDRESS, 9042).startUp()) {
      return client.query("INSERT INTO app.t (k, v) VALUES (-1, 0x00)");
    }
  }

  /** Fills the disk completely. */
  private Path fill() throws IOException {
    Path ballast = disk.resolve("ballast");
    try (FileChannel file =
        FileChannel.open(ballast, StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
      ByteBuffer zeros = ByteBuffer.allocate(1 << 16);
      while (true) {
        file.write(zeros.clear());
      }
    } catch (IOException full) {
      assertThat(full).hasMessageContaining("No space left");
    }
    return ballast;
  }

  private static ByteBuffer value(int key) {
    byte[] value = new byte[VALUE_BYTES];
    new Random(key).nextBytes(value);
    return ByteBuffer.wrap(value);
  }

  private static void assertAllThere(CqlSession session, List<Integer> keys) {
    PreparedStatement select = session.prepare("SELECT v FROM app.t WHERE k = ?");
    for (int key : keys) {
      var row = session.execute(select.bind(key)).one();
      assertThat(row).as("key %d", key).isNotNull();
      assertThat(row.getByteBuffer(0)).isEqualTo(value(key));
    }
  }

  @Test
  void aFullDiskRefusesWritesUntilThereIsSpaceAgain() throws Exception {
    mount(256);
    ForkedNode server = start().awaitReady();
    List<Integer> acknowledged = new ArrayList<>();
    try (CqlSession session = connect()) {
      session.execute(
          "CREATE KEYSPACE app WITH replication = {'class': 'SimpleStrategy',"
              + " 'replication_factor': 1}");
      session.execute("CREATE TABLE app.t (k int PRIMARY KEY, v blob)");
      PreparedStatement insert = session.prepare("INSERT INTO app.t (k, v) VALUES (?, ?)");
      session.execute(insert.bind(-2, value(-2)));
      acknowledged.add(-2);
      Path ballast = fill();
      assertThatThrownBy(
              () -> {
                for (int key = 0; key < 2_000; key++) {
                  session.execute(insert.bind(key, value(key)));
                  acknowledged.add(key);
                }
              })
          .isInstanceOf(WriteFailureException.class);
      RawClient.Answer refused = refusedWrite();
      assertThat(refused.errorCode()).isEqualTo(ErrorCode.WRITE_FAILURE.code());
      assertThat(refused.errorMessage()).contains("1 failures: ").contains("the disk is full");
      assertThat(acknowledged).as("there was room in the log").hasSizeGreaterThan(1);
      assertAllThere(session, acknowledged);
      assertThat(get("/health/ready").statusCode()).isEqualTo(503);
      assertThat(get("/health/ready").body()).contains("writes are refused").contains("full");
      assertThat(get("/health/live").statusCode()).isEqualTo(200);
      assertThat(get("/metrics").body())
          .contains("\nquorate_writes_refused 1.0\n")
          .contains("\nquorate_commitlog_poisoned 0.0\n")
          .contains("\nquorate_sstables_quarantined 0.0\n")
          .contains("\nquorate_corruptions_total 0.0\n")
          .contains("\nquorate_disk_errors_total{operation=\"sync\"} 0.0\n")
          .contains("\nquorate_disk_usable_share 0.")
          .contains("\nquorate_snapshot_age_seconds NaN\n")
          .contains("\nquorate_archive_failures_total 0.0\n");
      assertThat(get("/v1/info").body()).contains("writes are refused: ");

      Files.delete(ballast);
      TestTimeout.await().ignoreExceptions().until(() -> get("/health/ready").statusCode() == 200);
      for (int key = 10_000; key < 10_010; key++) {
        session.execute(insert.bind(key, value(key)));
        acknowledged.add(key);
      }
      assertThat(get("/metrics").body()).contains("\nquorate_writes_refused 0.0\n");
      assertThat(server.process().isAlive()).isTrue();
    }
    server.kill();
    start().awaitReady();
    try (CqlSession session = connect()) {
      assertAllThere(session, acknowledged);
    }
  }

  @Test
  void aNodeStartsOnAFullDiskButNotOnAReadOnlyOne() throws Exception {
    mount(256);
    ForkedNode server = start().awaitReady();
    try (CqlSession session = connect()) {
      session.execute(
          "CREATE KEYSPACE app WITH replication = {'class': 'SimpleStrategy',"
              + " 'replication_factor': 1}");
      session.execute("CREATE TABLE app.t (k int PRIMARY KEY, v blob)");
      session.execute("INSERT INTO app.t (k, v) VALUES (1, ?)", value(1));
    }
    for (int start = 0; start < 2; start++) {
      server.kill();
      fill();
      server = start().awaitReady();
      try (CqlSession session = connect()) {
        assertAllThere(session, List.of(1));
      }
    }
    assertThat(refusedWrite().errorMessage()).contains("the disk is full");
    Files.delete(fill());
    TestTimeout.await().until(() -> get("/health/ready").statusCode() == 200);
    try (CqlSession session = connect()) {
      session.execute("INSERT INTO app.t (k, v) VALUES (2, ?)", value(2));
      assertAllThere(session, List.of(1, 2));
    }
    server.kill();

    assertThat(run("mount", "-o", "remount,ro", disk.toString())).isZero();
    ForkedNode readOnly = start();
    assertThat(readOnly.awaitExit()).isEqualTo(1);
    assertThat(readOnly.errors())
        .isEqualTo(disk.resolve("data/lock") + ": Read-only file system\n");
    assertThat(run("mount", "-o", "remount,rw", disk.toString())).isZero();
    start().awaitReady();
  }
}
