package io.quorate.applications;

import static org.assertj.core.api.Assertions.assertThat;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.cql.SimpleStatement;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import zipkin2.Endpoint;
import zipkin2.Span;
import zipkin2.storage.QueryRequest;
import zipkin2.storage.cassandra.CassandraStorage;

/**
 * If this breaks, Zipkin cannot install its schema, or its search misses traces. The search uses
 * SASI indexes for annotations, tags and durations.
 */
class ZipkinTest {
  private static final String HOST = System.getenv().getOrDefault("CONTACT_POINT", "127.0.0.1");
  private static final String KEYSPACE = "test_zipkin";
  private static final int TRACES = 60;
  private static final long NOW_MILLIS = System.currentTimeMillis();

  private static CassandraStorage storage;

  @BeforeAll
  static void installSchemaAndStoreTraces() throws IOException {
    try (CqlSession session =
        CqlSession.builder()
            .addContactPoint(new InetSocketAddress(HOST, 9042))
            .withLocalDatacenter("datacenter1")
            .build()) {
      session.execute(
          SimpleStatement.newInstance("DROP KEYSPACE IF EXISTS " + KEYSPACE)
              .setTimeout(Duration.ofMinutes(1)));
    }
    storage = open();
    for (int number = 1; number <= TRACES; number++) {
      storage.spanConsumer().accept(trace(number)).execute();
    }
  }

  private static CassandraStorage open() {
    CassandraStorage opened =
        CassandraStorage.newBuilder()
            .contactPoints(HOST)
            .keyspace(KEYSPACE)
            .autocompleteKeys(List.of("http.path"))
            .build();
    assertThat(opened.check().error()).isNull();
    return opened;
  }

  @AfterAll
  static void close() {
    storage.close();
  }

  /** Returns a trace that began {@code number} seconds ago, and took as many times 10 ms. */
  private static List<Span> trace(int number) {
    long startMicros = (NOW_MILLIS - number * 1_000L) * 1_000;
    Endpoint database = Endpoint.newBuilder().serviceName("db").ip("10.0.0.2").port(5432).build();
    Span.Builder request =
        Span.newBuilder()
            .traceId(0, number)
            .id(1)
            .name(number % 3 == 0 ? "post" : "get")
            .kind(Span.Kind.SERVER)
            .localEndpoint(
                Endpoint.newBuilder().serviceName(number % 2 == 0 ? "shop" : "blog").build())
            .timestamp(startMicros)
            .duration(number * 10_000L)
            .putTag("http.path", "/page/" + number % 12);
    if (number % 5 == 0) {
      request.putTag("error", "timeout").remoteEndpoint(database);
    }
    if (number % 7 == 0) {
      request.addAnnotation(startMicros + 1, "cache miss");
    }
    Span query =
        Span.newBuilder()
            .traceId(0, number)
            .parentId(1)
            .id(2)
            .name("select")
            .localEndpoint(database)
            .timestamp(startMicros + 1_000)
            .duration(2_000)
            .build();
    return List.of(request.build(), query);
  }

  private static QueryRequest.Builder search() {
    return QueryRequest.newBuilder().endTs(NOW_MILLIS).lookback(3_600_000).limit(2 * TRACES);
  }

  private static void assertFinds(QueryRequest.Builder search, IntPredicate isExpected)
      throws IOException {
    List<Integer> found = new ArrayList<>();
    for (List<Span> trace : storage.spanStore().getTraces(search.build()).execute()) {
      found.add(Integer.parseInt(trace.get(0).traceId(), 16));
      assertThat(trace).containsExactlyInAnyOrderElementsOf(trace(found.get(found.size() - 1)));
    }
    assertThat(found)
        .containsExactlyInAnyOrderElementsOf(
            IntStream.rangeClosed(1, TRACES).filter(isExpected).boxed().toList());
  }

  @Test
  void aSecondServerUsesTheSchema() throws IOException {
    try (CassandraStorage second = open()) {
      List<Span> trace = trace(35);
      assertThat(second.traces().getTrace(trace.get(0).traceId()).execute())
          .containsExactlyInAnyOrderElementsOf(trace);
    }
  }

  @Test
  void namesAreListed() throws IOException {
    assertThat(storage.serviceAndSpanNames().getServiceNames().execute())
        .containsExactly("blog", "db", "shop");
    assertThat(storage.serviceAndSpanNames().getSpanNames("shop").execute())
        .containsExactly("get", "post");
    assertThat(storage.serviceAndSpanNames().getRemoteServiceNames("shop").execute())
        .containsExactly("db");
    assertThat(storage.autocompleteTags().getValues("http.path").execute()).hasSize(12);
  }

  @Test
  void tracesAreFoundByNames() throws IOException {
    assertFinds(search(), n -> true);
    assertFinds(search().serviceName("shop"), n -> n % 2 == 0);
    assertFinds(search().serviceName("shop").spanName("post"), n -> n % 6 == 0);
    assertFinds(search().serviceName("shop").remoteServiceName("db"), n -> n % 10 == 0);
  }

  @Test
  void tracesAreFoundByAnnotationsAndTags() throws IOException {
    assertFinds(search().parseAnnotationQuery("cache miss"), n -> n % 7 == 0);
    assertFinds(search().parseAnnotationQuery("error"), n -> n % 5 == 0);
    assertFinds(search().parseAnnotationQuery("error=timeout and cache miss"), n -> n == 35);
    assertFinds(search().parseAnnotationQuery("http.path=/page/1"), n -> n % 12 == 1);
    assertFinds(search().parseAnnotationQuery("err"), n -> false);
    assertFinds(search().serviceName("blog").parseAnnotationQuery("error"), n -> n % 10 == 5);
    assertFinds(search().parseAnnotationQuery("error").lookback(22_500), n -> n % 5 == 0 && n < 23);
  }

  @Test
  void tracesAreFoundByDuration() throws IOException {
    assertFinds(search().serviceName("shop").minDuration(500_000L), n -> n % 2 == 0 && n >= 50);
    assertFinds(
        search().serviceName("shop").spanName("get").minDuration(100_000L).maxDuration(200_000L),
        n -> n % 2 == 0 && n % 3 != 0 && n >= 10 && n <= 20);
  }

  @Test
  void aLimitKeepsTheNewestTraces() throws IOException {
    assertFinds(search().serviceName("shop").limit(2), n -> n == 2 || n == 4);
    assertFinds(
        search().serviceName("shop").minDuration(300_000L).limit(2), n -> n == 30 || n == 32);
  }
}
