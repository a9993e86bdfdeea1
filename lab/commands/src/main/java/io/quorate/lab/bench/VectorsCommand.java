package io.quorate.lab.bench;

import io.quorate.lab.bench.SuiteResult.Figure;
import io.quorate.tools.cli.CommandFailed;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * {@code quorate bench vectors}. Row number n has the vector n and the bucket n modulo 10,000. The
 * queries are the vectors that follow the last row.
 */
@Command(
    name = "vectors",
    sortOptions = false,
    description = {
      "Measures the recall and the CPU time of vector searches with Apache's Java driver, on one"
          + " CQL server or on two in turns. Keeps its data for the next run."
    })
final class VectorsCommand implements Callable<Integer> {
  private static final int BUCKETS = 10_000;
  private static final int QUERIES = 100;
  private static final int SEARCHES_IN_FLIGHT = 4;
  private static final int WRITES_IN_FLIGHT = 32;
  private static final long LARGEST_SET_BYTES = Integer.MAX_VALUE;
  private static final String LINE = "%-20s %-16s %9s %8s %8s %10s\n";

  @Mixin private ComparedServers compared = new ComparedServers();

  @Option(
      names = "--file",
      paramLabel = "FILE",
      description = "vectors as little-endian floats (default: generated vectors in clusters)")
  private @Nullable Path file;

  @Option(names = "--rows", paramLabel = "N", description = "(default: ${DEFAULT-VALUE})")
  private int rows = 50_000;

  @Option(names = "--dimensions", paramLabel = "N", description = "(default: ${DEFAULT-VALUE})")
  private int dimensions = 384;

  @Option(names = "--load", description = "first create the table again, and measure its writes")
  private boolean loads;

  @Option(names = "--delete", description = "first delete 9 of 10 rows")
  private boolean deletes;

  @Option(
      names = "--limits",
      split = ",",
      paramLabel = "N",
      description = "values of LIMIT; the first 10 rows count for the recall (default: 10,40)")
  private List<Integer> limits = List.of(10, 40);

  @Option(
      names = "--filters",
      split = ",",
      paramLabel = "PERCENT",
      description = "shares of the rows that a filter keeps (default: 100,50,1,0.01)")
  private List<Double> percents = List.of(100.0, 50.0, 1.0, 0.01);

  @Option(
      names = "--seconds",
      paramLabel = "SECONDS",
      description = "length of a warm-up and of a turn; 0 for no search (default: 2)")
  private double seconds = 2;

  @Mixin private ResultFile resultFile = new ResultFile();

  private final List<Map<String, Object>> results = new ArrayList<>();

  @Override
  public Integer call() {
    check();
    VectorSet vectors =
        file == null
            ? VectorSet.clustered(rows + QUERIES, dimensions)
            : VectorSet.read(file, rows + QUERIES, dimensions);
    try (ComparedServers connected = compared) {
      List<SuiteServer> servers = connected.connect(rows, null, null);
      connected.print(
          LINE.formatted("request", "server", "recall@10", "ops/s", "p99 ms", "CPU us/op"));
      servers.forEach(server -> prepare(server, vectors));
      if (seconds > 0) {
        BitSet existing = existingRows(servers);
        percents.forEach(percent -> search(servers, vectors, existing, percent));
      }
    }
    return 0;
  }

  private void check() {
    compared.require(rows > 0 && dimensions > 0, "--rows and --dimensions take positive numbers");
    compared.require(
        ((double) rows + QUERIES) * dimensions * Float.BYTES <= LARGEST_SET_BYTES,
        "the vectors must fit into 2 GiB: use fewer --rows or --dimensions");
    compared.require(
        limits.stream().allMatch(limit -> limit >= ExactNeighbours.WANTED),
        "--limits takes numbers from 10 on");
    compared.require(
        percents.stream().allMatch(percent -> percent >= 0.01 && percent <= 100),
        "--filters takes numbers from 0.01 to 100");
    compared.require(seconds >= 0 && seconds <= 3_600, "--seconds takes a time of up to an hour");
  }

  private void prepare(SuiteServer server, VectorSet vectors) {
    ApacheClient client = server.client;
    server.useKeyspace();
    if (loads) {
      client.changeSchema("DROP TABLE IF EXISTS vectors");
      client.changeSchema(
          "CREATE TABLE vectors (id int PRIMARY KEY, bucket int, v vector<float, %s>)"
              .formatted(dimensions));
      client.changeSchema("CREATE INDEX ON vectors (bucket) USING 'sai'");
      client.changeSchema("CREATE INDEX ON vectors (v) USING 'sai'");
    }
    client.readSchema();
    if (loads) {
      write(
          server,
          "insert",
          rows,
          (row, _) ->
              client
                  .send(
                      "INSERT INTO vectors (id, bucket, v) VALUES (?, ?, ?)",
                      (int) row,
                      (int) row % BUCKETS,
                      ApacheClient.vector(vectors.get((int) row)))
                  .applied());
    }
    if (deletes) {
      int[] doomed = IntStream.range(0, rows).filter(row -> row % 10 != 0).toArray();
      write(
          server,
          "delete",
          doomed.length,
          (number, _) ->
              client.send("DELETE FROM vectors WHERE id = ?", doomed[(int) number]).applied());
    }
  }

  private void write(SuiteServer server, String request, int count, LoadGenerator.Source writes) {
    SuiteResult.Turn turn = server.write(request, count, WRITES_IN_FLIGHT, writes, compared::show);
    report(request, server, Double.NaN, SuiteResult.of(turn));
  }

  private BitSet existingRows(List<SuiteServer> servers) {
    List<BitSet> found = new ArrayList<>();
    for (SuiteServer server : servers) {
      compared.show("listing the rows of " + server.name);
      BitSet ids = new BitSet();
      server.client.run("SELECT id FROM vectors").forEach(id -> ids.set((Integer) id));
      found.add(ids);
    }
    BitSet first = found.getFirst();
    if (first.isEmpty() || first.length() > rows || !first.equals(found.getLast())) {
      throw new CommandFailed("the table 'vectors' has other rows than expected: use --load");
    }
    return first;
  }

  /** Measures the searches with one filter, for each limit. */
  private void search(
      List<SuiteServer> servers, VectorSet vectors, BitSet existing, double percent) {
    compared.show("computing the exact neighbours");
    long buckets = Math.round(BUCKETS * percent / 100);
    BitSet matching = new BitSet();
    existing.stream().filter(row -> row % BUCKETS < buckets).forEach(matching::set);
    List<ExactNeighbours> queries =
        IntStream.range(rows, rows + QUERIES)
            .mapToObj(query -> ExactNeighbours.of(vectors, query, matching))
            .toList();
    String where = buckets == BUCKETS ? "" : " WHERE bucket < " + buckets;
    for (int limit : limits) {
      String cql = "SELECT id FROM vectors" + where + " ORDER BY v ANN OF ? LIMIT " + limit;
      String share = buckets % 100 == 0 ? String.valueOf(buckets / 100) : String.valueOf(percent);
      inTurns(servers, "LIMIT %s of %s %%".formatted(limit, share), cql, queries);
    }
  }

  /** The first turn of each server is its warm-up. */
  private void inTurns(
      List<SuiteServer> servers, String request, String cql, List<ExactNeighbours> queries) {
    List<Searches> searches =
        servers.stream().map(server -> new Searches(server, cql, queries)).toList();
    List<SuiteResult> measured =
        compared.inTurns(request, 1, SEARCHES_IN_FLIGHT, seconds, searches);
    for (Searches done : searches) {
      double recall = done.found.doubleValue() / done.wanted.sum();
      report(request, done.server, recall, measured.get(searches.indexOf(done)));
    }
  }

  /** Saves the results after each line, so an interrupted run keeps them. */
  private void report(String request, SuiteServer server, double recall, SuiteResult result) {
    compared.print(
        LINE.formatted(
            request,
            server.name,
            Double.isNaN(recall) ? "-" : String.format(Locale.ROOT, "%.3f", recall),
            SuiteReport.number(result.median(Figure.THROUGHPUT)),
            SuiteReport.number(result.median(Figure.P99)),
            SuiteReport.number(result.median(Figure.CPU))));
    Map<String, Object> json = new TreeMap<>(result.json());
    json.put("request", request);
    json.put("server", server.name);
    if (!Double.isNaN(recall)) {
      json.put("recall_at_10", recall);
    }
    results.add(json);
    resultFile.write(results);
  }

  /** Sends the queries to one server again and again, and counts the neighbours that it finds. */
  private static final class Searches implements LoadGenerator.Source {
    final SuiteServer server;
    final LongAdder wanted = new LongAdder();
    final LongAdder found = new LongAdder();
    private final String cql;
    private final List<ExactNeighbours> queries;
    private final AtomicLong sent = new AtomicLong();

    Searches(SuiteServer server, String cql, List<ExactNeighbours> queries) {
      this.server = server;
      this.cql = cql;
      this.queries = queries;
    }

    @Override
    public CompletionStage<?> send(long number, SplittableRandom random) {
      ExactNeighbours exact = queries.get((int) (sent.getAndIncrement() % queries.size()));
      return server
          .client
          .send(cql, ApacheClient.vector(exact.vectors().get(exact.query())))
          .integers()
          .thenAccept(ids -> {
            found.add(exact.foundIn(ids));
            wanted.add(exact.count());
          });
    }
  }
}
