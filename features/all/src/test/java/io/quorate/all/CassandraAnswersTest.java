package io.quorate.all;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.node.RawClient;
import io.quorate.node.SimulatedNode;
import io.quorate.node.SimulatedNode.Between;
import io.quorate.node.Transcript;
import io.quorate.node.Transcript.Step;
import io.quorate.protocol.BoundValues;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.QueryParameters;
import io.quorate.protocol.Request;
import io.quorate.protocol.Response;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * If this breaks, statements have other answers than those of Apache Cassandra 5.0.9.
 *
 * <p>The files in {@code cql/src/test/resources/answers} contain statements with Cassandra's
 * answers, in the format of {@link Transcript}. The ones in {@code stored} are about rows that must
 * survive a change of the schema. They and four files about indexes and views are also run with a
 * flush, a compaction or a power loss after each statement. Each SELECT and DESCRIBE is also read
 * in small pages. To write the answers anew, start Cassandra and run {@link #record} with {@code
 * -Dcassandra=HOST}. With {@code -Dtranscripts=REGEX}, only the files whose names match are run or
 * written.
 */
class CassandraAnswersTest {
  private static final Path TRANSCRIPTS = Path.of("../../cql/src/test/resources/answers");

  private static final AtomicInteger COMPARED = new AtomicInteger();

  /**
   * The segments are small, because each of many hundred starts fills a new one. Cassandra warns of
   * no timestamp by default.
   */
  private final SimulatedNode node =
      new SimulatedNode(
              """
              commitlog_segment_bytes: 1048576
              maximum_timestamp_warn_threshold: 0h
              minimum_timestamp_warn_threshold: 0h
              """)
          .with(() -> AllFeatures.create(null));

  @AfterAll
  static void printWork() {
    System.out.println(COMPARED + " answers were compared with those of Cassandra");
  }

  static List<Arguments> transcriptsAndDisturbances() throws IOException {
    List<Arguments> runs = new ArrayList<>();
    for (String transcript : transcripts()) {
      for (Between between : Between.values()) {
        if (between != Between.NOTHING
            && transcript.matches(
                "stored/.*|indexes/(sai|text).cql|vectors/searches.cql|views/writes.cql")) {
          runs.add(Arguments.of(transcript, between));
        }
      }
    }
    return runs;
  }

  private static List<String> transcripts() throws IOException {
    try (Stream<Path> files = Files.walk(TRANSCRIPTS)) {
      return files
          .filter(Files::isRegularFile)
          .filter(file -> !file.startsWith(TRANSCRIPTS.resolve("secured")))
          .map(file -> TRANSCRIPTS.relativize(file).toString())
          .filter(name -> name.matches(System.getProperty("transcripts", ".*")))
          .sorted()
          .toList();
    }
  }

  @ParameterizedTest
  @MethodSource("transcripts")
  @Execution(ExecutionMode.CONCURRENT)
  void aNodeAnswersAsCassandraDoes(String transcript) throws IOException {
    compare(transcript, Between.NOTHING);
  }

  @ParameterizedTest
  @MethodSource("transcriptsAndDisturbances")
  @Tag("soak")
  @Execution(ExecutionMode.CONCURRENT)
  void aDisturbedNodeGivesTheSameAnswers(String transcript, Between between) throws IOException {
    compare(transcript, between);
  }

  private void compare(String transcript, Between between) throws IOException {
    node.begin();
    List<Step> expected = new ArrayList<>();
    List<Step> given = new ArrayList<>();
    List<Step> steps = Transcript.parse(Files.readAllLines(TRANSCRIPTS.resolve(transcript)));
    assertThat(steps).as("statements").anyMatch(step -> !step.isRemark());
    for (Step step : steps) {
      if (!step.isRemark()) {
        COMPARED.incrementAndGet();
        List<String> answer = Transcript.answer(step, node::ask);
        if (!answer.equals(step.expected())) {
          expected.add(step.answering(step.expected()));
          given.add(step.answering(answer));
        }
        if (between == Between.NOTHING) {
          checkPages(
              step, answer.stream().filter(line -> !line.startsWith(Transcript.WARNING)).toList());
        }
        node.disturb(between);
      }
    }
    assertThat(String.join("\n", Transcript.lines(given)))
        .as("different answers")
        .isEqualTo(String.join("\n", Transcript.lines(expected)));
  }

  /** Checks that small pages together have the rows of the whole answer. */
  private void checkPages(Step step, List<String> whole) {
    boolean isPlain = step.values() == null && !step.onlyPrepares() && step.pageSize() == 0;
    if (!step.statement().matches("(SELECT|DESCRIBE) .*") || !isPlain || whole.size() < 2) {
      return;
    }
    for (int pageSize = 1; pageSize <= 3; pageSize++) {
      List<String> rows = new ArrayList<>();
      byte[] state = null;
      do {
        QueryParameters page = QueryParameters.of(step.level()).withPage(pageSize, state);
        Response response = node.ask(new Request.Query(step.statement(), page));
        List<String> lines = Transcript.text(response);
        if (lines.getFirst().startsWith("INVALID Cannot page queries with both ORDER BY")) {
          return;
        }
        assertThat(response).as(step.statement()).isInstanceOf(Response.Rows.class);
        assertThat(lines).as(step.statement()).hasSizeLessThanOrEqualTo(1 + pageSize);
        rows.addAll(lines.subList(1, lines.size()));
        state = ((Response.Rows) response).pagingState();
      } while (state != null && rows.size() <= whole.size());
      assertThat(rows)
          .as("%s in pages of %d", step.statement(), pageSize)
          .isEqualTo(whole.subList(1, whole.size()));
    }
  }

  private static QueryParameters parameters(BoundValues values) {
    return QueryParameters.of(ConsistencyLevel.ONE, values);
  }

  /** Not a test: writes transcripts without answers, for seeds such as {@code -Dseeds=21-100}. */
  @Test
  @Tag("manual")
  @EnabledIfSystemProperty(named = "seeds", matches = "\\d+-\\d+")
  void generate() throws IOException {
    String[] seeds = System.getProperty("seeds").split("-", 2);
    Path directory = Files.createDirectories(TRANSCRIPTS.resolve("generated"));
    for (int seed = Integer.parseInt(seeds[0]); seed <= Integer.parseInt(seeds[1]); seed++) {
      Files.write(directory.resolve(seed + ".cql"), RandomStatements.transcript(seed));
    }
  }

  /** Not a test: writes the answers of a running Cassandra into the transcripts. */
  @Test
  @Tag("manual")
  @EnabledIfSystemProperty(named = "cassandra", matches = ".+")
  void record() throws IOException {
    try (RawClient client = new RawClient(System.getProperty("cassandra"), 9042).startUp()) {
      for (String name : transcripts()) {
        for (String cql :
            List.of("DROP KEYSPACE IF EXISTS answers", Transcript.KEYSPACE, "USE answers")) {
          client.ask(new Request.Query(cql, parameters(BoundValues.NONE)));
        }
        List<Step> answered = new ArrayList<>();
        for (Step step : Transcript.parse(Files.readAllLines(TRANSCRIPTS.resolve(name)))) {
          answered.add(
              step.isRemark() ? step : step.answering(Transcript.answer(step, client::ask)));
          if (step.statement().matches("CREATE (CUSTOM )?INDEX .*")) {
            // Cassandra refuses reads until it has built the index.
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(250));
          }
          if (step.statement().matches("CREATE MATERIALIZED VIEW built_.*")) {
            // Cassandra adds the existing rows to a view in the background.
            LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(3));
          }
        }
        Files.write(TRANSCRIPTS.resolve(name), Transcript.lines(answered));
      }
    }
  }
}
