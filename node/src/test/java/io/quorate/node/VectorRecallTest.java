package io.quorate.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.environment.simulated.Seeds;
import io.quorate.node.SimulatedNode.Between;
import io.quorate.protocol.BoundValues;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.QueryParameters;
import io.quorate.protocol.Request;
import io.quorate.protocol.Response;
import io.quorate.sstable.index.VectorMeasure;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.function.BiFunction;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** If this breaks, a vector search misses near rows, or returns too few rows. */
@Tag("soak")
class VectorRecallTest {
  private static final int ROWS = Integer.getInteger("quorate.vectors", 20_000);
  private static final int DIMENSION = 96;
  private static final int QUERIES = 10;
  private static final int BATCH_ROWS = 10;

  private final SimulatedNode node = new SimulatedNode();
  private final Random random = new Random(1);
  private final List<float[]> centres =
      IntStream.range(0, 100).mapToObj(i -> near(new float[DIMENSION])).toList();
  private final List<float[]> vectors = new ArrayList<>();
  private IntPredicate exists = k -> true;

  @Test
  void recallStaysHighInEachStateOfATable() {
    node.begin();
    run("CREATE TABLE t (p int, k int, v vector<float, 96>, n int, PRIMARY KEY (p, k))");
    run("CREATE INDEX ON t (v) USING 'sai'");
    run("CREATE INDEX ON t (n) USING 'sai'");
    while (vectors.size() < ROWS) {
      insertPartition();
    }
    assertRecall("in memtables", "", k -> true);
    node.disturb(Between.FLUSH);
    assertRecall("after a flush", "", k -> true);
    node.disturb(Between.COMPACTION);
    assertRecall("after a compaction", "", k -> true);
    assertRecall("50 %", "WHERE n < 5000", k -> k % 10_000 < 5_000);
    assertRecall("1 %", "WHERE n < 100", k -> k % 10_000 < 100);
    assertRecall("0.01 %", "WHERE n = 7", k -> k % 10_000 == 7);

    exists = k -> k / BATCH_ROWS % 10 == 0;
    run(
        IntStream.range(0, ROWS / BATCH_ROWS)
            .filter(p -> p % 10 != 0)
            .mapToObj(String::valueOf)
            .collect(Collectors.joining(", ", "DELETE FROM t WHERE p IN (", ")")));
    assertRecall("90 % deleted", "", k -> true);
    node.disturb(Between.COMPACTION);
    assertRecall("90 % deleted and compacted", "", k -> true);
  }

  /** Data that does not suit the codes. Each shape makes the vector of a row from its number. */
  enum Shape {
    TOWNS_ONE_BY_ONE((k, random) -> place(k * 8L / ROWS, random)),
    TOWNS_MIXED((k, random) -> place(random.nextInt(8), random)),
    TWO_TOWNS((k, random) -> place(k * 2L / ROWS, random)),
    SORTED_ALONG_A_LINE((k, random) -> new float[] {k / 100f, 5 + random.nextFloat() / 100, 1}),
    OF_ALL_SIZES((k, random) -> gaussian(8, Math.exp(2 * random.nextGaussian()), random)),
    FEW_VALUES((k, random) -> gaussian(32, 1, Seeds.random(random.nextInt(20)))),
    TIGHT_CLUSTERS_ONE_BY_ONE((k, random) -> {
      float[] vector = gaussian(64, 10, Seeds.random(k * 10L / ROWS));
      for (int i = 0; i < vector.length; i++) {
        vector[i] += (float) random.nextGaussian() / 10;
      }
      return vector;
    });

    @SuppressWarnings("ImmutableEnumChecker") // has no state
    final BiFunction<Integer, Random, float[]> vector;

    Shape(BiFunction<Integer, Random, float[]> vector) {
      this.vector = vector;
    }

    private static float[] place(long town, Random random) {
      Random ofTown = Seeds.random(town);
      return new float[] {
        (float) (ofTown.nextDouble(-60, 60) + random.nextGaussian() / 20),
        (float) (ofTown.nextDouble(-180, 180) + random.nextGaussian() / 20)
      };
    }

    private static float[] gaussian(int dimension, double scale, Random random) {
      float[] vector = new float[dimension];
      for (int i = 0; i < dimension; i++) {
        vector[i] = (float) (scale * random.nextGaussian());
      }
      return vector;
    }
  }

  @ParameterizedTest
  @CsvSource({
    "TOWNS_ONE_BY_ONE, EUCLIDEAN",
    "TOWNS_MIXED, EUCLIDEAN",
    "TWO_TOWNS, EUCLIDEAN",
    "SORTED_ALONG_A_LINE, EUCLIDEAN",
    "OF_ALL_SIZES, EUCLIDEAN",
    "OF_ALL_SIZES, DOT_PRODUCT",
    "FEW_VALUES, COSINE",
    "TIGHT_CLUSTERS_ONE_BY_ONE, COSINE",
    "TIGHT_CLUSTERS_ONE_BY_ONE, DOT_PRODUCT"
  })
  void recallIsHighForDataOfEachShape(Shape shape, VectorMeasure measure) {
    IntStream.range(0, ROWS).forEach(k -> vectors.add(shape.vector.apply(k, random)));
    node.begin();
    run(
        "CREATE TABLE t (p int, k int, v vector<float, %d>, PRIMARY KEY (p, k))"
            .formatted(vectors.getFirst().length));
    run(
        "CREATE INDEX ON t (v) USING 'sai' WITH OPTIONS = {'similarity_function': '%s'}"
            .formatted(measure));
    insert(0, ROWS);
    assertRecall(shape, measure, "in memtables");
    node.disturb(Between.FLUSH);
    assertRecall(shape, measure, "after a flush");
    Collections.reverse(vectors.subList(0, ROWS / 4));
    insert(0, ROWS / 4);
    assertRecall(shape, measure, "partly overwritten");
    node.disturb(Between.COMPACTION);
    assertRecall(shape, measure, "after a compaction");
  }

  private void insert(int first, int end) {
    String insert = "INSERT INTO t (p, k, v) VALUES (?, ?, ?); ";
    for (int p = first / BATCH_ROWS; p < end / BATCH_ROWS; p++) {
      List<byte[]> values = new ArrayList<>();
      for (int k = p * BATCH_ROWS; k < (p + 1) * BATCH_ROWS; k++) {
        values.addAll(List.of(bytes(p), bytes(k), bytes(vectors.get(k))));
      }
      run(
          "BEGIN BATCH " + insert.repeat(BATCH_ROWS) + "APPLY BATCH",
          values.toArray(byte[][]::new));
    }
  }

  /** Searches for stored vectors. A row counts if it is as near as the tenth of all rows. */
  private void assertRecall(Shape shape, VectorMeasure measure, String state) {
    int found = 0;
    for (int i = 0; i < 2 * QUERIES; i++) {
      float[] query = vectors.get(random.nextInt(ROWS));
      double[] scores = vectors.stream().mapToDouble(each -> measure.rank(each, query)).toArray();
      double tenth = Arrays.stream(scores).sorted().toArray()[ROWS - 10];
      List<Integer> keys = keys("SELECT k FROM t ORDER BY v ANN OF ? LIMIT 10", query);
      found += (int) keys.stream().filter(k -> scores[k] >= tenth).count();
    }
    System.out.printf(
        "recall of %s by %s %s: %d of %d%n", shape, measure, state, found, 20 * QUERIES);
    assertThat(found).as(state).isGreaterThanOrEqualTo(19 * QUERIES);
  }

  @Test
  void equalVectorsAreAllFoundInPagesOfOnePartition() {
    node.begin();
    run("CREATE TABLE t (p int, k int, v vector<float, 16>, PRIMARY KEY (p, k))");
    String ones = "[" + "1, ".repeat(15) + "-1.5e0]"; // long enough to be one token
    String keys =
        IntStream.range(0, 600).mapToObj(String::valueOf).collect(Collectors.joining(","));
    run("UPDATE t SET v = " + ones + " WHERE p IN (1, 2) AND k IN (" + keys + ")");
    node.disturb(Between.FLUSH);
    run("CREATE INDEX ON t (v) USING 'sai'");

    List<String> rows = new ArrayList<>();
    byte[] state = null;
    do {
      String search =
          "SELECT p, k, similarity_euclidean(v, %1$s) FROM t WHERE p = 2 ORDER BY v ANN OF %1$s LIMIT 250";
      QueryParameters page = QueryParameters.of(ConsistencyLevel.ONE).withPage(100, state);
      Response response = node.ask(new Request.Query(search.formatted(ones), page));
      Transcript.text(response).stream().skip(1).forEach(rows::add);
      state = ((Response.Rows) response).pagingState();
    } while (state != null);
    assertThat(rows).hasSize(250).doesNotHaveDuplicates().allMatch(row -> row.matches("2 .* 1.0"));
  }

  private float[] near(float[] centre) {
    float[] vector = new float[DIMENSION];
    for (int i = 0; i < DIMENSION; i++) {
      vector[i] = centre[i] + (float) random.nextGaussian();
    }
    return vector;
  }

  private float[] nextVector() {
    return near(centres.get(random.nextInt(centres.size())));
  }

  private void insertPartition() {
    List<byte[]> values = new ArrayList<>();
    for (int i = 0; i < BATCH_ROWS; i++) {
      int k = vectors.size();
      vectors.add(nextVector());
      values.addAll(
          List.of(bytes(k / BATCH_ROWS), bytes(k), bytes(vectors.getLast()), bytes(k % 10_000)));
    }
    String insert = "INSERT INTO t (p, k, v, n) VALUES (?, ?, ?, ?); ";
    run("BEGIN BATCH " + insert.repeat(BATCH_ROWS) + "APPLY BATCH", values.toArray(byte[][]::new));
  }

  private void assertRecall(String state, String where, IntPredicate matches) {
    int found = 0;
    int wanted = 0;
    for (int i = 0; i < QUERIES; i++) {
      float[] query = nextVector();
      double[] cosines = vectors.stream().mapToDouble(vector -> cosine(vector, query)).toArray();
      List<Integer> all =
          IntStream.range(0, ROWS)
              .filter(exists.and(matches))
              .boxed()
              .sorted(Comparator.comparingDouble(k -> -cosines[k]))
              .toList();
      List<Integer> nearest = all.subList(0, Math.min(10, all.size()));
      String search = "SELECT k FROM t " + where + " ORDER BY v ANN OF ? LIMIT 10";
      List<Integer> keys = keys(search, query);
      assertThat(keys).as(state).hasSameSizeAs(nearest).allMatch(all::contains);
      found += (int) keys.stream().filter(nearest::contains).count();
      wanted += nearest.size();
      if (i == 0) {
        assertThat(keys(search + " WITH ann_options = {'exact': true}", query)).isEqualTo(nearest);
        assertThat(keys(search + " WITH ann_options = {'rerank_k': 200}", query))
            .isEqualTo(nearest);
      }
    }
    System.out.printf("recall %s: %d of %d%n", state, found, wanted);
    assertThat(wanted).as("rows to find " + state).isGreaterThanOrEqualTo(QUERIES);
    assertThat(found).as("recall " + state).isGreaterThanOrEqualTo(wanted * 95 / 100);
  }

  private List<Integer> keys(String search, float[] query) {
    return run(search, bytes(query)).stream().skip(1).map(Integer::valueOf).toList();
  }

  private static double cosine(float[] vector, float[] query) {
    double product = 0;
    double squares = 0;
    for (int i = 0; i < DIMENSION; i++) {
      product += vector[i] * query[i];
      squares += vector[i] * vector[i];
    }
    return product / Math.sqrt(squares);
  }

  private static byte[] bytes(int value) {
    return ByteBuffer.allocate(Integer.BYTES).putInt(value).array();
  }

  private static byte[] bytes(float[] vector) {
    ByteBuffer bytes = ByteBuffer.allocate(vector.length * Float.BYTES);
    bytes.asFloatBuffer().put(vector);
    return bytes.array();
  }

  private List<String> run(String cql, byte[]... values) {
    QueryParameters parameters =
        QueryParameters.of(ConsistencyLevel.ONE, BoundValues.of(Arrays.asList(values)));
    Response response = node.ask(new Request.Query(cql, parameters));
    assertThat(response).as(cql).isNotInstanceOf(Response.Failure.class);
    return Transcript.text(response);
  }
}
