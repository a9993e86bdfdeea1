package io.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.environment.simulated.SimulatedWorld;
import io.quorate.protocol.BoundValues;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.QueryParameters;
import io.quorate.protocol.Response;
import io.quorate.simulation.Mutant.Edit;
import io.quorate.simulation.cluster.CqlClient;
import io.quorate.simulation.cluster.SimulatedCluster;
import io.quorate.simulation.model.TableModel;
import io.quorate.sstable.row.RowSizes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * If this breaks, a scan returns other rows or aggregates when replicas do a part of its work, or
 * that work is no longer left to them.
 */
@Tag("soak")
class ReplicaScansTest {
  private static final int PARTITIONS = 1_500;
  private static final int ROWS_PER_PARTITION = 8;

  @Test
  void equalReplicasSendLittle() {
    Scans scans = new Scans();

    assertThat(scans.wrongAnswers()).isEmpty();
    long wholeRows = 150L * PARTITIONS * ROWS_PER_PARTITION; // about one copy of the table
    for (String query :
        List.of("count(*), sum(v), max(w) FROM k.t", "k, c FROM k.t WHERE v = 7 ALLOW FILTERING")) {
      assertThat(scans.sentBytes(query)).as(query).isLessThan(wholeRows / 20);
    }
  }

  @Test
  void replicasThatDifferGiveTheLatestRows() {
    assertThat(withDifferences()).isEmpty();
  }

  static PlantedMistake mistake() {
    return new PlantedMistake(
        "scans.IGNORES_DIGESTS",
        PlantedMistake.Trial.of(ReplicaScansTest::withDifferences)
            .withSymptom("(?s)^(?=.*SELECT count\\(\\*\\))(?=.*SELECT k, c)"),
        new Edit("coordinator.replica.ScanAnswer", "digest.equals(other.digest)", "true"));
  }

  /** Lets each node miss some writes, and returns the queries with wrong answers. */
  private static List<String> withDifferences() {
    Scans scans = new Scans();
    List.copyOf(scans.cluster.hosts()).forEach(scans::changeWithout);
    return scans.wrongAnswers();
  }

  private record Row(int k, int c, int v, String w) {}

  /** Four nodes with three replicas, no hints and no read repair, and a model of their table. */
  private static final class Scans {
    private final SimulatedWorld world = new SimulatedWorld(51);
    private final SimulatedCluster cluster = new SimulatedCluster(world, 4);
    private final CqlClient client = new CqlClient(cluster);
    private final Set<Row> model =
        new TreeSet<>(
            Comparator.comparingLong((Row row) -> TableModel.token(row.k))
                .thenComparingInt(Row::c));

    Scans() {
      cluster.settings().tokensPerNode = 1;
      cluster.settings().rowSizes = RowSizes.DEFAULT; // large rows are not reduced
      cluster.settings().hintWindowMillis = 1;
      cluster.startAll();
      SimulatedHost first = cluster.hosts().getFirst();
      run(
          first,
          "CREATE KEYSPACE k WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3}");
      run(
          first,
          "CREATE TABLE k.t (k int, c int, v int, w text, other text, PRIMARY KEY (k, c)) WITH read_repair = 'NONE'");
      // The first repair round would remove the differences.
      world.runFor(TimeUnit.SECONDS.toNanos(30));
      for (int k = 0; k < PARTITIONS; k++) {
        StringBuilder batch = new StringBuilder("BEGIN UNLOGGED BATCH ");
        for (int c = 0; c < ROWS_PER_PARTITION; c++) {
          batch.append(write(k, c, world.random().nextInt(100))).append(';');
        }
        run(first, batch + " APPLY BATCH");
      }
    }

    /** A row from an UPDATE has no liveness, so only its cells show that it exists. */
    private String write(int k, int c, int v) {
      Row row = new Row(k, c, v, "w" + world.random().nextInt(1_000_000));
      model.remove(row);
      model.add(row);
      return (c % 2 == 0
              ? "INSERT INTO k.t (v, w, other, k, c) VALUES (%d, '%s', '%s', %d, %d)"
              : "UPDATE k.t SET v = %d, w = '%s', other = '%s' WHERE k = %d AND c = %d")
          .formatted(v, row.w, "x".repeat(100), k, c);
    }

    void changeWithout(SimulatedHost absent) {
      SimulatedHost via =
          cluster.hosts().stream().filter(host -> host != absent).findFirst().orElseThrow();
      world.links().cutOneWay(via.name(), absent.name());
      for (int i = 0; i < 6; i++) {
        int k = world.random().nextInt(PARTITIONS);
        run(via, write(k, i % ROWS_PER_PARTITION, i % 2 == 0 ? 7 : 1_000));
        if (i == 0) {
          run(via, "DELETE FROM k.t WHERE k = " + k + " AND c > 1");
          model.removeIf(row -> row.k == k && row.c > 1);
        }
      }
      world.links().heal();
    }

    List<String> wrongAnswers() {
      Map<String, List<String>> expected = new TreeMap<>();
      String aggregates = "count(*), sum(v), avg(v), min(w), max(v) FROM k.t";
      expected.put(aggregates, aggregates(row -> true));
      expected.put(
          aggregates + " WHERE v < 50 AND c >= 1 ALLOW FILTERING",
          aggregates(row -> row.v < 50 && row.c >= 1));
      expected.put(
          "k, c FROM k.t WHERE v = 7 ALLOW FILTERING",
          lines(row -> row.v == 7, row -> row.k + " | " + row.c));
      expected.put("w FROM k.t WHERE v > 97 ALLOW FILTERING", lines(row -> row.v > 97, Row::w));
      expected.put("k FROM k.t", lines(row -> true, row -> "" + row.k));
      List<String> wrong = new ArrayList<>();
      for (SimulatedHost host : cluster.hosts()) {
        expected.forEach((query, rows) -> {
          if (!run(host, "SELECT " + query).equals(rows)) {
            wrong.add("SELECT " + query + " at " + host.name());
          }
        });
      }
      return wrong;
    }

    private List<String> lines(Predicate<Row> filter, Function<Row, String> line) {
      return model.stream().filter(filter).map(line).toList();
    }

    private List<String> aggregates(Predicate<Row> filter) {
      IntSummaryStatistics v = model.stream().filter(filter).mapToInt(Row::v).summaryStatistics();
      String w = Collections.min(lines(filter, Row::w));
      return List.of(
          "%d | %d | %d | %s | %d"
              .formatted(v.getCount(), v.getSum(), v.getSum() / v.getCount(), w, v.getMax()));
    }

    long sentBytes(String query) {
      long before = world.links().sentBytes();
      run(cluster.hosts().getFirst(), "SELECT " + query);
      return world.links().sentBytes() - before;
    }

    /** Runs a statement at QUORUM, and returns the rows of all pages. */
    private List<String> run(SimulatedHost host, String cql) {
      List<String> lines = new ArrayList<>();
      byte[] state = null;
      do {
        QueryParameters parameters =
            new QueryParameters(
                ConsistencyLevel.QUORUM,
                BoundValues.NONE,
                false,
                cql.contains("FILTERING") ? 100 : 5_000,
                state,
                ConsistencyLevel.SERIAL,
                QueryParameters.NO_TIMESTAMP,
                null,
                (int) cluster.wallSeconds(host),
                null);
        List<Response> responses = new ArrayList<>();
        client.send(host, cql, parameters, responses::add);
        world.runUntil(() -> !responses.isEmpty(), TimeUnit.SECONDS.toNanos(10));
        assertThat(responses.getFirst()).as(cql).isNotInstanceOf(Response.Failure.class);
        if (responses.getFirst() instanceof Response.Rows page) {
          lines.addAll(CqlClient.lines(page));
          state = page.pagingState();
        }
      } while (state != null);
      return lines;
    }
  }
}
