package io.quorate.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.QueryParameters;
import io.quorate.protocol.Request;
import io.quorate.protocol.Response;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * If this breaks, the drivers of ScyllaDB cannot connect, or have no schema. They take a node that
 * announces shards for ScyllaDB, and use its extensions of CQL.
 */
class ScyllaDriversTest {
  private final SimulatedNode node = new SimulatedNode();

  @BeforeEach
  void start() {
    node.begin();
    ask("CREATE KEYSPACE app WITH replication = {'class': 'SimpleStrategy'}");
    ask("CREATE TYPE app.point (x int)");
    ask("CREATE TABLE app.t (k int PRIMARY KEY, v text, cache int, bypass int, timeout int)");
    ask("CREATE INDEX ON app.t (v)");
  }

  private Response ask(String statement) {
    return node.ask(new Request.Query(statement, QueryParameters.of(ConsistencyLevel.ONE)));
  }

  @Test
  void theStatementsOfTheDriversHaveTheUsualAnswers() throws IOException {
    for (String line : Files.readAllLines(Path.of("src/test/resources/scylla-drivers.cql"))) {
      if (!line.startsWith("//")) {
        Response answer = ask(line);
        assertThat(answer).as(line).isInstanceOf(Response.Rows.class);
        assertThat(Transcript.text(answer))
            .isEqualTo(Transcript.text(ask(line.replace(" USING TIMEOUT 2000ms", ""))));
      }
    }
  }

  @Test
  void theClausesAreChecked() {
    String transcript =
        """
        INSERT INTO app.t (k, cache) VALUES (1, 2) USING TTL 100 AND TIMEOUT 1s
        SELECT cache FROM app.t WHERE cache = 2 LIMIT 1 ALLOW FILTERING BYPASS CACHE USING TIMEOUT 1s
        -> cache int
        -> 2
        UPDATE app.t USING TIMEOUT ? SET v = ? WHERE k = ?
        -- prepare
        -> markers [timeout] duration | v text | k int; key 2
        -> result none
        BEGIN BATCH USING TIMEOUT ? DELETE FROM app.t USING TIMEOUT ? WHERE k = 5 APPLY BATCH
        -- with 1s, unset
        TRUNCATE app.t USING TIMEOUT ?
        -- with null
        -> INVALID Invalid null value of timeout
        TRUNCATE app.t USING TIMEOUT -1s
        -> INVALID A timeout cannot be negative, or have days or months, but was -1s
        TRUNCATE app.t USING TIMEOUT 1d
        -> INVALID A timeout cannot be negative, or have days or months, but was 1d
        DELETE FROM app.t USING TIMEOUT 5m WHERE k = 5
        -> WARNING The timeout is shortened to 1m, the longest one for this kind of statement
        DELETE FROM app.t USING TIMEOUT ? AND TIMEOUT 1s WHERE k = 5
        -> SYNTAX_ERROR
        """;
    for (Transcript.Step step : Transcript.parse(List.of(transcript.split("\n")))) {
      assertThat(Transcript.answer(step, node::ask)).as(step.statement()).isEqualTo(step.answer());
    }
  }
}
