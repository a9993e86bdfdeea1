package io.quorate.cql;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.protocol.Response;
import java.util.List;
import org.junit.jupiter.api.Test;

/** If this breaks, a large value is copied on its way to the client, or arrives in wrong pieces. */
class LargeValuesTest {
  private static final String A = "a".repeat(50_000);
  private static final String B = "b".repeat(50_000);

  private final Cql cql = new Cql();

  LargeValuesTest() {
    cql.run("CREATE TABLE t (k int, c text, v text, n int, PRIMARY KEY (k, c))");
  }

  private void insert(int k, String c, String v) {
    cql.execute("INSERT INTO t (k, c, v, n) VALUES (?, ?, ?, 7)", k, c, v);
  }

  private static long largeParts(Response response) {
    return ((Response.Rows) response).parts().stream().filter(p -> p.remaining() == 50_000).count();
  }

  @Test
  void largeValuesAreNotCopiedAndKeepTheirPlaces() {
    insert(1, "x", A);
    insert(2, "y", "small");
    insert(3, "z", B);
    Response response = cql.run("SELECT k, v, n, v FROM t WHERE k IN (1, 2, 3)");
    assertThat(largeParts(response)).isEqualTo(4);
    assertThat(String.join("\n", Cql.rows(response)).replace(A, "A").replace(B, "B"))
        .matches("1\\W+A\\W+7\\W+A\\W+2\\W+small\\W+7\\W+small\\W+3\\W+B\\W+7\\W+B\\W*");
  }

  /** Clustering values are decoded into one array, which the next row overwrites. */
  @Test
  void largeClusteringValuesAreCopied() {
    insert(1, A, "");
    insert(1, B, "");
    List<String> rows = cql.rows("SELECT c FROM t WHERE k = 1");
    assertThat(rows.getFirst()).contains(A);
    assertThat(rows.getLast()).contains(B);
  }
}
