package io.quorate.system.bench;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.jr.ob.JSON;
import io.quorate.client.Session;
import io.quorate.system.Clients;
import io.quorate.system.SharedNode;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** If this breaks, {@code quorate bench suite} cannot run a shape, or measures wrong answers. */
@ExtendWith(SharedNode.Extension.class)
@Tag("soak")
class SuiteCommandTest {
  private static final String ADDRESS = SharedNode.ADDRESS;
  private static Session session;

  @BeforeAll
  static void start() throws Exception {
    session = Clients.builder().contactPoint(new InetSocketAddress(ADDRESS, 9042)).build();
  }

  @AfterAll
  static void stop() {
    session.close();
  }

  @Test
  void everyShapeGetsTheExpectedAnswers(@TempDir Path out) throws Exception {
    String printed = suite(0, "--out " + out);

    assertThat(printed).contains("\nrow-read ", "\nycsb-f ").doesNotContain("error");
    assertThat(out.resolve("suite.txt")).hasContent(printed);
    assertThat(out.resolve("suite.md")).content().contains("| scan-filter | ");
    assertThat((List<?>) JSON.std.mapFrom(Files.readString(out.resolve("suite.json"))).get("lines"))
        .hasSize(30);
    assertThat(
            DocumentBuilderFactory.newInstance()
                .newDocumentBuilder()
                .parse(out.resolve("suite.svg").toFile())
                .getElementsByTagName("circle")
                .getLength())
        .as("the legend, and the throughput and p99 of each shape")
        .isEqualTo(1 + 2 * 30);
  }

  @Test
  void twoServersAreComparedIn80Columns() {
    long pid = ProcessHandle.current().pid();
    String printed =
        suite(
            0,
            "read --series --inserts 500 --names one,two"
                + " --against %s --server-pid %s --against-pid %2$s".formatted(ADDRESS, pid));

    assertThat(printed)
        .contains("A is one, B is two", "A/B")
        .containsPattern("\n0.02 s( +\\S+){11}\n");
    assertThat(printed.lines()).allMatch(line -> line.length() <= 80);
  }

  /** The negative control. It also shows that a second run does not load the data again. */
  @Test
  void missingRowsAreErrors() {
    String shapes = "read count conditional --keyspace emptied";
    suite(0, shapes);
    List.of("pairs", "events", "locks").forEach(t -> session.execute("TRUNCATE emptied." + t));

    assertThat(suite(1, shapes))
        .containsPattern("\nread( +error){4}\n")
        .contains("0 rows instead of 1\n", "0 rows instead of 1000\n", "the condition was false");
    suite(0, shapes + " --reload");
  }

  @Test
  void theKeyspaceOfAnApplicationIsRefused() {
    session.execute(
        "CREATE KEYSPACE shop WITH replication ="
            + " {'class': 'SimpleStrategy', 'replication_factor': 1}");

    assertThat(suite(1, "row-read --keyspace shop")).contains("was not made by the suite");
  }

  @Test
  void viewsAreMeasuredOnRequest() {
    assertThat(suite(0, "view-read view-write no-view-write")).contains("\nview-read ");
    suite(0, "view-read --reload");
  }

  @Test
  void transactionsAreMeasuredOnRequest() {
    // A node on a busy machine would refuse some of more transactions.
    String shapes = "txn-1 txn-2 txn-10 hot-if hot-txn --keyspace transacted --concurrency 2";
    assertThat(suite(0, shapes)).contains("\ntxn-10 ", "\nhot-txn ");

    session.execute("TRUNCATE transacted.locks");
    assertThat(suite(1, "txn-2 --keyspace transacted --concurrency 2")).contains("is null");
  }

  /** The negative control searches for other vectors than the table has. */
  @Test
  void theRecallOfVectorSearchesIsMeasured(@TempDir Path files) throws Exception {
    String vectors = "vectors --dimensions 16 --limits 10 --filters 100,1 --seconds 0.05";

    assertThat(bench(0, vectors + " --load"))
        .containsPattern("\ninsert ")
        .containsPattern("\nLIMIT 10 of 100 % +\\S+ +(1\\.000|0\\.9)")
        .containsPattern("\nLIMIT 10 of 1 % +\\S+ +1\\.000");

    ByteBuffer others = ByteBuffer.allocate(1_100 * 16 * 4).order(ByteOrder.LITTLE_ENDIAN);
    new SplittableRandom(2).doubles(1_100 * 16, -1, 1).forEach(x -> others.putFloat((float) x));
    Path file = Files.write(files.resolve("others"), others.array());
    assertThat(bench(0, vectors + " --file " + file))
        .containsPattern("\nLIMIT 10 of 100 % +\\S+ +0\\.[01]");
  }

  private static String suite(int exitCode, String words) {
    return bench(exitCode, "suite " + words + " --warmup 0 --turns 1 --seconds 0.02");
  }

  private static String bench(int exitCode, String words) {
    String all = "bench %s --host %s --rows 1000".formatted(words, ADDRESS);
    return Clients.run(exitCode, all.split(" "));
  }
}
