package io.quorate.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.node.SimulatedNode.Between;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.QueryParameters;
import io.quorate.protocol.Request;
import io.quorate.protocol.Response;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.StringJoiner;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * If this breaks, large results through an index differ from those of a scan. Two tables get the
 * same writes, and only one has indexes. Their results take several searches and several pages.
 */
@Tag("soak")
class IndexedSelectTest {
  private static final List<String> CONDITIONS =
      List.of(
          "v = 1",
          "r = 7",
          "r > 90",
          "r >= 10 AND r < 80",
          "s = 1",
          "k2 = 1",
          "c2 = 3",
          "c = 5",
          "tags CONTAINS 2",
          "v = 1 AND r < 5",
          "v = 0 AND s = 0",
          "r = 3 AND s = 1 AND k2 = 0",
          "s = 1 AND k2 = 1",
          "s = 0 AND c > 100 AND c < 200",
          "v = 1 AND plain = 3",
          "token(k, k2) > 0 AND r < 30",
          "k = 0 AND k2 = 0 AND r = 7",
          "k = 0 AND k2 = 0 AND v = 1 AND c >= 20",
          "k = 0 AND k2 = 0 AND s >= 0 AND r > 50");

  private static final List<String> STATEMENTS =
      List.of(
          "SELECT * FROM %s WHERE %s",
          "SELECT * FROM %s WHERE %s LIMIT 1100",
          "SELECT * FROM %s WHERE %s PER PARTITION LIMIT 2",
          "SELECT k, k2, count(*), max(r) FROM %s WHERE %s GROUP BY k, k2");

  private final SimulatedNode node = new SimulatedNode();
  private final Random random = new Random(1);

  /** The number of rows on each page of the last result. */
  private final List<Integer> pageSizes = new ArrayList<>();

  @Test
  void anIndexFindsTheRowsThatAScanFinds() {
    node.begin();
    onBoth(
        "CREATE TABLE %s (k int, k2 int, c int, c2 int, v int, r int, plain int, tags set<int>,"
            + " s int static, PRIMARY KEY ((k, k2), c, c2))");
    write(3_000);
    node.disturb(Between.FLUSH);
    for (String column : List.of("v", "r", "s", "k2", "c", "c2", "tags")) {
      run("CREATE INDEX ON indexed (" + column + ") USING 'sai'", 1);
    }
    write(2_000);
    node.disturb(Between.FLUSH);
    write(1_000);

    for (String condition : CONDITIONS) {
      for (String statement : STATEMENTS) {
        String scan = statement.formatted("scanned", condition) + " ALLOW FILTERING";
        List<String> expected = run(scan, 100_000);
        int pageSize = List.of(1 + expected.size() / 20, 700, 5_000).get(random.nextInt(3));
        assertThat(run(scan.replace("scanned", "indexed"), pageSize))
            .as("%s in pages of %d", scan, pageSize)
            .isNotEmpty()
            .isEqualTo(expected);
        assertThat(pageSizes.subList(0, pageSizes.size() - 1))
            .as("all pages but the last of %s", scan)
            .allMatch(rows -> rows == pageSize);
      }
    }
  }

  /** Half of the writes go to one large partition. */
  private void write(int count) {
    for (int batch = 0; batch < count / 25; batch++) {
      StringJoiner statements = new StringJoiner("; ", "BEGIN UNLOGGED BATCH ", " APPLY BATCH");
      for (int i = 0; i < 25; i++) {
        boolean isLarge = random.nextBoolean();
        String partition =
            "k = %d AND k2 = %d"
                .formatted(isLarge ? 0 : random.nextInt(700), isLarge ? 0 : random.nextInt(2));
        String row =
            "%s AND c = %d AND c2 = %d"
                .formatted(partition, random.nextInt(600), random.nextInt(6));
        statements.add(
            switch (random.nextInt(20)) {
              case 0 -> "DELETE FROM %1$s WHERE " + row;
              case 1, 2, 3, 4 -> "UPDATE %1$s SET s = " + random.nextInt(2) + " WHERE " + partition;
              default ->
                  "UPDATE %%1$s SET v = %d, r = %d, plain = %d, tags = {%d} WHERE %s"
                      .formatted(
                          random.nextInt(2),
                          random.nextInt(100),
                          random.nextInt(9),
                          random.nextInt(5),
                          row);
            });
      }
      onBoth(statements.toString());
    }
  }

  private void onBoth(String statement) {
    run(statement.formatted("indexed"), 1);
    run(statement.formatted("scanned"), 1);
  }

  /** Returns the rows of all pages. */
  private List<String> run(String statement, int pageSize) {
    List<String> rows = new ArrayList<>();
    pageSizes.clear();
    byte[] state = null;
    do {
      QueryParameters page = QueryParameters.of(ConsistencyLevel.ONE).withPage(pageSize, state);
      Response response = node.ask(new Request.Query(statement, page));
      assertThat(response).as(statement).isNotInstanceOf(Response.Failure.class);
      state = null;
      if (response instanceof Response.Rows result) {
        List<String> lines = Transcript.text(result);
        rows.addAll(lines.subList(1, lines.size()));
        pageSizes.add(lines.size() - 1);
        state = result.pagingState();
      }
    } while (state != null);
    return rows;
  }
}
