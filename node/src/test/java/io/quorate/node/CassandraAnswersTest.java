package io.quorate.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cql.ResponseReceiver;
import io.quorate.environment.Answer;
import io.quorate.environment.Done;
import io.quorate.environment.Environment;
import io.quorate.environment.MemoryBudget;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.environment.simulated.SimulatedWorld;
import io.quorate.node.Transcript.Step;
import io.quorate.protocol.BoundValues;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.QueryParameters;
import io.quorate.protocol.Request;
import io.quorate.protocol.Response;
import io.quorate.raft.Role;
import io.quorate.sstable.StorageEngine;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * If this breaks, statements have other answers than those of Apache Cassandra 5.0.9.
 *
 * <p>The files in {@code src/test/resources/answers} contain statements with Cassandra's answers,
 * in the format of {@link Transcript}. The ones in {@code stored} are about rows that must survive
 * a change of the schema. They are also run with a flush, a compaction or a power loss after each
 * statement. Each SELECT is also read in small pages. To write the answers anew, start Cassandra
 * and run the tests of this class with {@code -Dcassandra=HOST}. With {@code -Dtranscripts=REGEX},
 * only the files whose names match are run or written.
 */
class CassandraAnswersTest {
  private static final Path TRANSCRIPTS = Path.of("src/test/resources/answers");
  private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(60);
  static final String KEYSPACE =
      "CREATE KEYSPACE answers WITH replication = {'class': 'SimpleStrategy',"
          + " 'replication_factor': 1}";

  /** The event that follows each statement. */
  enum Between {
    NOTHING,
    FLUSH,
    COMPACTION,
    POWER_LOSS
  }

  private final SimulatedWorld world = new SimulatedWorld(1);
  private final SimulatedHost host = world.addHost("10.0.0.1", 2);
  private @Nullable Environment environment;
  private @Nullable Node node;
  private CqlServer.@Nullable Session session;

  static List<Arguments> transcriptsAndDisturbances() throws IOException {
    List<Arguments> runs = new ArrayList<>();
    for (String transcript : transcripts()) {
      for (Between between : Between.values()) {
        if (between == Between.NOTHING || transcript.startsWith("stored/")) {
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
          .filter(file -> !file.startsWith(SecuredAnswersTest.TRANSCRIPTS))
          .map(file -> TRANSCRIPTS.relativize(file).toString())
          .filter(name -> name.matches(System.getProperty("transcripts", ".*")))
          .sorted()
          .toList();
    }
  }

  @ParameterizedTest
  @MethodSource("transcriptsAndDisturbances")
  void aNodeAnswersAsCassandraDoes(String transcript, Between between) throws IOException {
    start();
    assertThat(ask(new Request.Query(KEYSPACE, parameters(BoundValues.NONE))))
        .isInstanceOf(Response.SchemaChanged.class);
    use();
    List<Step> expected = new ArrayList<>();
    List<Step> given = new ArrayList<>();
    for (Step step : Transcript.parse(Files.readAllLines(TRANSCRIPTS.resolve(transcript)))) {
      if (!step.isRemark()) {
        List<String> answer = Transcript.answer(step, this::ask);
        if (!answer.equals(step.expected())) {
          expected.add(step.answering(step.expected()));
          given.add(step.answering(answer));
        }
        if (between == Between.NOTHING) {
          checkPages(
              step, answer.stream().filter(line -> !line.startsWith(Transcript.WARNING)).toList());
        }
        disturb(between);
      }
    }
    assertThat(String.join("\n", Transcript.lines(given)))
        .as("different answers")
        .isEqualTo(String.join("\n", Transcript.lines(expected)));
  }

  /** Checks that small pages together have the rows of the whole answer. */
  private void checkPages(Step step, List<String> whole) {
    boolean isPlain = step.values() == null && !step.onlyPrepares();
    if (!step.statement().startsWith("SELECT") || !isPlain || whole.size() < 2) {
      return;
    }
    for (int pageSize = 1; pageSize <= 3; pageSize++) {
      List<String> rows = new ArrayList<>();
      byte[] state = null;
      do {
        QueryParameters page = QueryParameters.of(step.level()).withPage(pageSize, state);
        Response response = ask(new Request.Query(step.statement(), page));
        List<String> lines = Transcript.text(response);
        if (lines.getFirst().startsWith("INVALID Cannot page queries with both ORDER BY")) {
          return;
        }
        assertThat(response).as(step.statement()).isInstanceOf(Response.Rows.class);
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

  private void start() {
    Environment booted = host.boot();
    String yaml =
        """
        listen_address: 10.0.0.1
        data_directory: /data
        seeds: [10.0.0.1]
        shards: 2
        allow_anonymous: true
        """;
    NodeConfig config =
        ConfigFile.parse("a.yaml", yaml, Path.of("/"), new Machine(256L << 20, 4L << 30, 2));
    session = null;
    environment = booted;
    Node started =
        new Node(
            booted,
            config,
            new Node.Listener() {
              @Override
              public void ready() {
                session =
                    running()
                        .parts()
                        .queries()
                        .newSession(
                            new MemoryBudget(1 << 20).open(), new InetSocketAddress(0), null);
              }

              @Override
              public void failed(String why) {
                throw new AssertionError(why);
              }
            });
    node = started;
    started.start();
    assertThat(world.runUntil(() -> session != null, PATIENCE_NANOS)).isTrue();
  }

  private void use() {
    assertThat(ask(new Request.Query("USE answers", parameters(BoundValues.NONE))))
        .isInstanceOf(Response.SetKeyspace.class);
  }

  private Response ask(Request request) {
    return ask(request, warning -> {});
  }

  private Response ask(Request request, Consumer<String> warnings) {
    List<Response> answers = new ArrayList<>();
    ResponseReceiver receiver =
        new ResponseReceiver() {
          @Override
          public void warns(String warning) {
            warnings.accept(warning);
          }

          @Override
          public void accept(Response response) {
            response.warnings().forEach(warnings);
            answers.add(response);
          }
        };
    CqlServer.Session open = Objects.requireNonNull(session);
    Objects.requireNonNull(environment)
        .shards()
        .get(1)
        .execute(() -> open.process(request, receiver));
    world.runUntil(() -> !answers.isEmpty(), PATIENCE_NANOS);
    assertThat(answers).as("answers to %s", request).hasSize(1);
    return answers.getFirst();
  }

  private void disturb(Between between) {
    switch (between) {
      case NOTHING -> {}
      case FLUSH -> flush();
      case COMPACTION -> {
        flush();
        forEachTable((engine, table, done) -> engine.maintenance().compact(table, done));
      }
      case POWER_LOSS -> {
        long epoch = epoch();
        host.crash();
        start();
        // The node serves clients before it leads the metadata ring again and has the last changes.
        assertThat(world.runUntil(() -> leads() && epoch() >= epoch, PATIENCE_NANOS)).isTrue();
        use();
      }
    }
  }

  private RunningNode running() {
    return Objects.requireNonNull(Objects.requireNonNull(node).running());
  }

  private long epoch() {
    return running().coordinator().metadata().epoch();
  }

  private boolean leads() {
    return running().raft().status().role() == Role.LEADER;
  }

  private void flush() {
    forEachTable(StorageEngine::flush);
  }

  private interface Work {
    void begin(StorageEngine engine, UUID table, Answer<Done, IOException> answer);
  }

  private void forEachTable(Work work) {
    StorageEngine engine = running().parts().engine();
    List<UUID> tables = engine.tableIds();
    AtomicInteger done = new AtomicInteger();
    for (UUID table : tables) {
      work.begin(
          engine,
          table,
          Answer.of(
              ended -> done.incrementAndGet(),
              failure -> {
                throw new AssertionError(failure);
              }));
    }
    assertThat(world.runUntil(() -> done.get() == tables.size(), PATIENCE_NANOS)).isTrue();
  }

  /** Not a test: writes the answers of a running Cassandra into the transcripts. */
  @Test
  @EnabledIfSystemProperty(named = "cassandra", matches = ".+")
  void record() throws IOException {
    try (RawClient client = new RawClient(System.getProperty("cassandra"), 9042).startUp()) {
      for (String name : transcripts()) {
        for (String cql : List.of("DROP KEYSPACE IF EXISTS answers", KEYSPACE, "USE answers")) {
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
        }
        Files.write(TRANSCRIPTS.resolve(name), Transcript.lines(answered));
      }
    }
  }
}
