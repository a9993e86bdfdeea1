package io.quorate.system.ownership;

import static org.assertj.core.api.Assertions.assertThat;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.cql.Row;
import io.quorate.node.TestTimeout;
import io.quorate.system.Subnet;
import io.quorate.system.TestCluster;
import io.quorate.system.TestNode;
import java.io.File;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * If this breaks, a join over real sockets loses rows or ignores a change of its limit, or the old
 * owner never frees the space.
 */
@Tag("soak")
class JoinByFilesTest {
  private static final Subnet SUBNET = Subnet.reserve();
  private static final int MIB = 1 << 20;
  private static final int ROWS = 640;
  private static final int ROW_BYTES = MIB / 4;

  @TempDir Path directory;

  /** Returns the size of the SSTables of a node, also of the incomplete ones. */
  private long tableBytes(int node) {
    File[] tables =
        directory.resolve(SUBNET.address(node) + "/data/storage/tables").toFile().listFiles();
    return Stream.ofNullable(tables)
        .flatMap(Arrays::stream)
        .flatMap(table -> Stream.ofNullable(table.listFiles()).flatMap(Arrays::stream))
        .mapToLong(File::length)
        .sum();
  }

  private static ByteBuffer value(int row) {
    byte[] bytes = new byte[ROW_BYTES];
    new Random(row).nextBytes(bytes);
    return ByteBuffer.wrap(bytes);
  }

  private static void setLimit(int mib) throws Exception {
    URI uri =
        URI.create(
            "http://"
                + SUBNET.address(1)
                + ":7080/v1/settings/set?name=stream_throughput&value="
                + mib);
    try (HttpClient http = HttpClient.newHttpClient()) {
      HttpRequest request = HttpRequest.newBuilder(uri).POST(BodyPublishers.noBody()).build();
      assertThat(http.send(request, BodyHandlers.discarding()).statusCode()).isEqualTo(200);
    }
  }

  @Test
  void aStreamFollowsItsLimitAndTheOldOwnerFreesTheSpace() throws Exception {
    TestCluster cluster =
        new TestCluster(directory, SUBNET).with("seeds: [" + SUBNET.address(1) + "]").startNodes(1);
    try (CqlSession session = cluster.driver().build()) {
      session.execute(
          "CREATE KEYSPACE app WITH replication = {'class': 'SimpleStrategy',"
              + " 'replication_factor': 1} AND durable_writes = false");
      session.execute("CREATE TABLE app.t (k int PRIMARY KEY, v blob)");
      for (int row = 0; row < ROWS; row++) {
        session.execute("INSERT INTO app.t (k, v) VALUES (?, ?)", row, value(row));
      }

      setLimit(4);
      TestNode joining = cluster.begin(2, "");
      TestTimeout.await().until(() -> tableBytes(2) > 3 * MIB);
      setLimit(1);
      long loweredNanos = System.nanoTime();
      long before = tableBytes(2);
      TestTimeout.await().until(() -> tableBytes(2) > Math.min(before + 14 * MIB, 50 * MIB));
      // Only a stream that is too fast fails here. Some MiB were on their way at the change.
      assertThat((tableBytes(2) - before) / MIB)
          .as("MiB at 1 MiB/s")
          .isLessThan(8 + TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - loweredNanos));
      setLimit(0);
      joining.awaitReady();

      long allBytes = (long) ROWS * ROW_BYTES;
      TestTimeout.await().until(() -> tableBytes(1) + tableBytes(2) < allBytes + 2 * MIB);
      for (int row = 0; row < ROWS; row++) {
        Row found = session.execute("SELECT v FROM app.t WHERE k = ?", row).one();
        assertThat(found.getByteBuffer(0)).isEqualTo(value(row));
      }
    } finally {
      cluster.close();
    }
  }
}
