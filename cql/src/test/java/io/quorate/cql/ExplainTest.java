package io.quorate.cql;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cql.request.ClientState;
import io.quorate.metadata.roles.Login;
import io.quorate.metadata.roles.Role;
import io.quorate.metadata.roles.RoleUsage;
import io.quorate.protocol.BoundValues;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.QueryParameters;
import io.quorate.protocol.Request;
import io.quorate.protocol.Response;
import java.net.InetAddress;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * If this breaks, EXPLAIN hides a scan or a filter, or shows a plan to a role that may not read.
 */
class ExplainTest {
  private final Cql cql = new Cql();

  ExplainTest() {
    cql.run("CREATE TABLE t (k int, c int, v int, explain int, PRIMARY KEY (k, c))");
    cql.run("CREATE INDEX by_v ON t (v) USING 'sai'");
  }

  private String plan(String rest) {
    return String.join("\n", cql.rows("EXPLAIN SELECT explain FROM t " + rest));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "WHERE k IN (1, 2, 1) | 2, found by the partition key",
        "WHERE k = 1 | -4069959284402364209",
        "WHERE k = 1 AND c > 2 ORDER BY c DESC | found by c, in reverse order",
        "LIMIT 1 | all: a scan of the whole table",
        "WHERE token(k) > 0 | all in a range of tokens",
        "WHERE v > 1 | by_v finds v > …",
        "WHERE v = 1 AND explain = 2 ALLOW FILTERING | explain = … is tested after a row is read"
      })
  void eachWayToFindRowsIsNamed(String rest, String step) {
    assertThat(plan(rest)).contains(step);
  }

  @Test
  void theAnswerForManyPartitionsIsShort() {
    String keys =
        IntStream.range(0, 1_000).mapToObj(Integer::toString).collect(Collectors.joining(","));
    assertThat(plan("WHERE k IN (" + keys + ")")).contains("990 more partitions").hasLineCount(24);
  }

  @Test
  void aQueryThatWouldBeRefusedIsRefused() {
    cql.run("CREATE ROLE anna WITH LOGIN = true");
    assertThat(refusal("EXPLAIN SELECT * FROM t WHERE explain = 1")).contains("ALLOW FILTERING");
    assertThat(refusal("EXPLAIN SELECT * FROM t")).contains("has no SELECT permission");
    assertThat(refusal("EXPLAIN SELECT * FROM system.local")).contains("has no plan");
  }

  private String refusal(String statement) {
    Role anna = Objects.requireNonNull(cql.coordinator.metadata.roles().named("anna"));
    Login login = new Login(anna, "", InetAddress.getLoopbackAddress(), "dc", new RoleUsage(0));
    ClientState client = new ClientState(cql.memory.open(), login);
    client.use(cql.coordinator.metadata.keyspaces().iterator().next().name());
    Request.Query query =
        new Request.Query(statement, QueryParameters.of(ConsistencyLevel.ONE, BoundValues.NONE));
    return ((Response.Failure) cql.answer(to -> cql.processor.query(query, client, to))).message();
  }

  @Test
  void aVectorSearchSaysWhetherItIsApproximate() {
    cql.run("ALTER TABLE t ADD e vector<float, 2>");
    cql.run("CREATE INDEX by_e ON t (e) USING 'sai'");
    String search = "ORDER BY e ANN OF [1, 2] LIMIT 3";
    assertThat(plan("WHERE v = 1 " + search))
        .contains("by_v finds v", "cosine similarity of e; by_e finds the nearest rows");
    assertThat(plan(search + " WITH ann_options = {'exact': true}"))
        .contains("a scan of the whole table", "all matching rows are read and scored");
  }
}
