package io.quorate.client;

import static io.quorate.client.ScriptedCluster.column;
import static io.quorate.client.ScriptedCluster.rows;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.protocol.ColumnSpec;
import io.quorate.protocol.ErrorCode;
import io.quorate.protocol.ErrorDetails;
import io.quorate.protocol.Md5;
import io.quorate.protocol.Request;
import io.quorate.protocol.Response;
import io.quorate.protocol.ResultMetadata;
import io.quorate.protocol.types.CqlType.Scalar;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * If this breaks, an application sees errors that the driver can handle, or a write happens twice.
 */
class RetryTest {
  private static final List<ColumnSpec> COLUMNS = List.of(column("v", Scalar.INT));
  private static final Duration SHORT = Duration.ofMillis(200);

  private final ScriptedCluster cluster = new ScriptedCluster(3);
  private final Session session = cluster.connect();

  RetryTest() {
    cluster.awaitConnections(session);
  }

  @AfterEach
  void close() {
    cluster.close(); // first, because the session waits for its unanswered writes
    session.close();
  }

  private void answerEverywhere(Response response) {
    for (int i = 0; i < 3; i++) {
      cluster.node(i).answers(request -> response);
    }
  }

  private int asked() {
    return cluster.node(0).asked() + cluster.node(1).asked() + cluster.node(2).asked();
  }

  @Test
  void aReadGoesToAnotherNodeWhenItsConnectionBreaks() {
    answerEverywhere(rows(COLUMNS, List.of(List.of(7))));
    cluster.node(1).breaksConnections();
    for (int i = 0; i < 30; i++) {
      assertThat(session.execute("SELECT v FROM t").rows()).hasSize(1);
    }
  }

  /** The first node may have executed the write. */
  @Test
  void aWriteThatIsNotIdempotentIsNotRetried() {
    for (int i = 0; i < 3; i++) {
      cluster.node(i).breaksConnections();
    }
    assertThatThrownBy(() -> session.execute("UPDATE t SET v = v + 1"))
        .isInstanceOfSatisfying(
            ConnectionException.class, error -> assertThat(error.isConnectionLost()).isTrue());
    assertThat(asked()).isEqualTo(1);
  }

  /** UNAVAILABLE would tell the application that nothing was written. */
  @Test
  void aRefusedRetryOfAWriteDoesNotHideThatTheOutcomeIsUnknown() {
    for (int i = 0; i < 3; i++) {
      cluster
          .node(i)
          .answers(request -> {
            if (asked() == 1) {
              throw new UncheckedIOException(new IOException("on purpose"));
            }
            return ScriptedCluster.UNAVAILABLE;
          });
    }
    assertThatThrownBy(() -> session.execute(Statement.of("UPDATE t SET v = 1").idempotent()))
        .isInstanceOf(ConnectionException.class);
  }

  @Test
  void aRefusalDoesNotHideThatTheSecondNodeMayApplyAWrite() {
    AtomicInteger requests = new AtomicInteger();
    CompletableFuture<Boolean> copied = new CompletableFuture<>();
    for (int i = 0; i < 3; i++) {
      cluster
          .node(i)
          .answers(request -> {
            if (requests.incrementAndGet() == 2) {
              copied.complete(true);
              return null;
            }
            copied.join();
            return ScriptedCluster.UNAVAILABLE;
          });
    }
    assertThatThrownBy(() -> session.execute(Statement.of("UPDATE t SET v = 1").idempotent()))
        .hasMessageContaining("another may still apply it");
  }

  /** A garbage collection can pause a node. Its connections stay open. */
  @Test
  void aReadThatWaitsForASilentNodeIsAnsweredByAnother() {
    cluster.node(1).pause();
    for (int i = 0; i < 30; i++) {
      session.execute("SELECT v FROM t");
    }
    assertAnsweredByCopies();
  }

  /** Without a copy, the driver would retry the statement only after its connection has failed. */
  private void assertAnsweredByCopies() {
    Collection<NodeMetrics> nodes = session.metrics().values();
    assertThat(nodes).anyMatch(node -> node.speculativeRequests() > 0);
    assertThat(nodes).noneMatch(node -> node.errors().containsKey("CONNECTION"));
  }

  @Test
  void theCoordinatorOfAResultIsTheNodeThatAnswered() {
    for (int i = 0; i < 3; i++) {
      Response number = rows(COLUMNS, List.of(List.of(i)));
      cluster.node(i).answers(request -> number);
    }
    cluster.node(1).pause();
    for (CompletableFuture<ResultPage> read : executeOnEachNode(Statement.of("SELECT v FROM t"))) {
      ResultPage page = read.join();
      assertThat(page.coordinator()).isEqualTo(cluster.node(page.first().getInt("v")).address());
    }
    assertAnsweredByCopies();
  }

  @Test
  void newStatementsAvoidASilentNodeUntilItAnswers() {
    cluster.node(1).pause();
    executeOnEachNode(Statement.of("SELECT v FROM t")).forEach(CompletableFuture::join);
    for (int i = 0; i < 30; i++) {
      session.execute("UPDATE t SET v = v + 1");
    }
    assertThat(cluster.node(1).asked()).isZero();
    cluster.node(1).resume();
    cluster.awaitConnections(session); // the first read has arrived at last
    cluster.awaitConnections(session);
  }

  /** The silent node executes the write later, and could so replace a newer value. */
  @Test
  void aWriteThatWaitsForASilentNodeIsNotRetried() {
    cluster.node(1).pause();
    executeOnEachNode(Statement.of("UPDATE t SET v = v + 1"));
    executeOnEachNode(Statement.of("UPDATE t SET v = 1 IF v = 0").idempotent());
    executeOnEachNode(Statement.of("SELECT v FROM t")).forEach(CompletableFuture::join);
    assertThat(asked()).isEqualTo(2 + 2 + 3);
  }

  /** The silent node executes the write later too, but with the same timestamp. */
  @Test
  void anIdempotentWriteThatWaitsForASilentNodeIsAnsweredByAnother() {
    CompletableFuture<Long> late = new CompletableFuture<>();
    Set<Long> elsewhere = ConcurrentHashMap.newKeySet();
    answerWrites(0, elsewhere::add);
    answerWrites(1, late::complete);
    answerWrites(2, elsewhere::add);
    cluster.node(1).pause();
    executeOnEachNode(Statement.of("UPDATE t SET v = 1").idempotent())
        .forEach(CompletableFuture::join);
    assertAnsweredByCopies();
    cluster.node(1).resume();
    assertThat(elsewhere).hasSize(3).contains(late.orTimeout(20, TimeUnit.SECONDS).join());
  }

  private void answerWrites(int node, Consumer<Long> timestamps) {
    cluster
        .node(node)
        .answers(request -> {
          timestamps.accept(((Request.Query) request).parameters().timestampMicros());
          return Response.VoidResult.INSTANCE;
        });
  }

  /** The first node may execute the write after the application has written a newer value. */
  @Test
  void anIdempotentWriteKeepsItsTimestampWhenItsConnectionBreaks() {
    List<Long> timestamps = new CopyOnWriteArrayList<>();
    for (int i = 0; i < 3; i++) {
      answerWrites(
          i,
          timestamp -> {
            timestamps.add(timestamp);
            if (timestamps.size() == 1) {
              throw new UncheckedIOException(new IOException("on purpose"));
            }
          });
    }
    session.execute(Statement.of("UPDATE t SET v = 1").idempotent());
    session.execute(Statement.of("UPDATE t SET v = 2").idempotent());
    session.execute("UPDATE t SET v = v + 1");
    long first = timestamps.get(0);
    long second = timestamps.get(2);
    assertThat(timestamps).startsWith(first, first, second).hasSize(4);
    assertThat(timestamps.get(3)).as("these nodes do not tell their time").isGreaterThan(second);
    assertThat(second).isGreaterThan(first);
  }

  @Test
  void timestampsIncreaseWhenTheClockStepsBack() {
    Iterator<Long> clock = List.of(5_000L, 3_000L, 3_001L, 6_000L).iterator();
    TimestampGenerator timestamps = new TimestampGenerator(clock::next);
    assertThat(Stream.generate(timestamps::nextMicros).limit(4))
        .containsExactly(5_000L, 5_001L, 5_002L, 6_000L);
  }

  /** The node answers other requests meanwhile. */
  @Test
  void aReadThatTakesLongIsNotRetried() {
    cluster.node(1).answers(request -> null);
    Statement read = Statement.of("SELECT v FROM t").withTimeout(Duration.ofSeconds(1));
    assertThatThrownBy(
            () -> {
              for (int i = 0; i < 3; i++) {
                session.execute(read);
              }
            })
        .isInstanceOf(ConnectionException.class);
    assertThat(asked()).isLessThanOrEqualTo(3);
  }

  private List<CompletableFuture<ResultPage>> executeOnEachNode(Statement statement) {
    return Stream.generate(() -> session.executeAsync(statement)).limit(3).toList();
  }

  @Test
  void anErrorOfTheStatementIsNotRetried() {
    answerEverywhere(new Response.Failure(ErrorCode.INVALID, "no such column"));
    assertThatThrownBy(() -> session.execute("SELECT w FROM t"))
        .isInstanceOf(ServerException.class)
        .hasMessageContaining("no such column");
    assertThat(asked()).isEqualTo(1);
  }

  @Test
  @Timeout(60)
  void aStatementEndsAtItsTimeout() {
    for (int i = 0; i < 3; i++) {
      cluster.node(i).answers(request -> null);
    }
    try (Session patient =
        Session.builder()
            .contactPoint(cluster.node(0).address())
            .requestTimeout(Duration.ofHours(1))
            .build()) {
      Statement update = Statement.of("UPDATE t SET v = 1");
      // Asynchronous, because a blocking call has a second time limit.
      assertThatThrownBy(() -> patient.executeAsync(update.withTimeout(SHORT)).get())
          .cause()
          .isInstanceOf(ConnectionException.class)
          .hasMessageFindingMatch("in time|before it was sent");
      answerEverywhere(Response.VoidResult.INSTANCE);
      patient.execute(update);
    }
  }

  private static final Md5 ID = new Md5(1, 2);
  private static final Response PREPARED =
      new Response.Prepared(
          ID, new ResultMetadata(COLUMNS), List.of(), new ResultMetadata(List.of()), false);
  private static final Response UNPREPARED =
      new Response.Failure(ErrorCode.UNPREPARED, "unknown", new ErrorDetails.Unprepared(ID));

  /** Lets each node answer a statement only after it has prepared it. */
  private AtomicInteger requirePreparing() {
    AtomicInteger prepares = new AtomicInteger();
    for (int i = 0; i < 3; i++) {
      boolean[] knows = {false};
      cluster
          .node(i)
          .answers(request -> {
            if (request instanceof Request.Prepare) {
              knows[0] = true;
              prepares.incrementAndGet();
              return PREPARED;
            }
            return knows[0] ? Response.VoidResult.INSTANCE : UNPREPARED;
          });
    }
    return prepares;
  }

  @Test
  void aStatementThatANodeForgotIsPreparedAgain() {
    AtomicInteger prepares = requirePreparing();
    PreparedStatement insert = session.prepare("INSERT INTO t (v) VALUES (?)");
    for (int i = 0; i < 30; i++) {
      session.execute(insert.bind(i));
    }
    assertThat(prepares).hasValue(3);
  }

  /** Lets each node know a statement only under a new id, as after its table was created again. */
  private void changeId(List<ColumnSpec> markers) {
    Md5 other = new Md5(3, 4);
    for (int i = 0; i < 3; i++) {
      cluster
          .node(i)
          .answers(request -> {
            if (request instanceof Request.Execute execute) {
              return execute.statementId().equals(other)
                  ? Response.VoidResult.INSTANCE
                  : UNPREPARED;
            }
            return new Response.Prepared(
                other, new ResultMetadata(markers), List.of(), ResultMetadata.EMPTY, false);
          });
    }
  }

  @Test
  void aStatementTakesANewIdIfItsMarkersAreTheSame() {
    answerEverywhere(PREPARED);
    PreparedStatement insert = session.prepare("INSERT INTO t (v) VALUES (?)");
    changeId(COLUMNS);
    session.execute(insert.bind(1));
  }

  @Test
  void aStatementWithANewIdAndOtherMarkersIsRefused() {
    answerEverywhere(PREPARED);
    PreparedStatement insert = session.prepare("INSERT INTO t (v) VALUES (?)");
    changeId(List.of(column("v", Scalar.FLOAT)));
    assertThatThrownBy(() -> session.execute(insert.bind(7)))
        .hasMessageContaining("the column types have changed");
  }

  @Test
  void aReadThatWaitsForASilentNodeIsPreparedOnAnother() {
    requirePreparing();
    PreparedStatement select = session.prepare("SELECT v FROM t WHERE v = ?");
    cluster.node(1).pause();
    for (int i = 0; i < 30; i++) {
      session.execute(select.bind(i));
    }
    assertAnsweredByCopies();
  }

  /** A node that applies the schema change later still answers with the columns from before. */
  @Test
  void aResultHasTheColumnsThatItsRequestAskedFor() {
    Response.Rows before = rows(COLUMNS, List.of(List.of(7)));
    Response.Rows after =
        rows(List.of(column("u", Scalar.INT), column("v", Scalar.INT)), List.of(List.of(1, 8)));
    CompletableFuture<Boolean> arrived = new CompletableFuture<>();
    CompletableFuture<Boolean> changed = new CompletableFuture<>();
    for (int i = 0; i < 3; i++) {
      cluster
          .node(i)
          .answers(request -> {
            if (request instanceof Request.Prepare) {
              return new Response.Prepared(
                  ID, ResultMetadata.EMPTY, List.of(), before.metadata(), false);
            } else if (arrived.complete(true)) {
              changed.join();
              return withMetadata(before, false);
            }
            return withMetadata(after, true);
          });
    }
    // The driver would retry a read that fails.
    PreparedStatement update = session.prepare("UPDATE t SET v = 8 IF v = 9");
    CompletableFuture<ResultPage> first = session.executeAsync(update.bind());
    arrived.join();
    assertThat(session.execute(update.bind()).rows().get(0).getInt("v")).isEqualTo(8);
    changed.complete(true);
    assertThat(first.join().rows().get(0).getInt("v")).isEqualTo(7);
  }

  private static Response withMetadata(Response.Rows rows, boolean isChanged) {
    return new Response.Rows(
        rows.metadata(),
        isChanged,
        isChanged,
        null,
        rows.rowCount(),
        rows.rows(),
        rows.rowsLength());
  }

  /** The first node prepares the statement again, but then has no time to execute it. */
  @Test
  void aStatementIsPreparedAgainOnEachNodeThatForgotIt() {
    answerEverywhere(PREPARED);
    PreparedStatement insert = session.prepare("INSERT INTO t (v) VALUES (?)");
    AtomicInteger refusals = new AtomicInteger();
    for (int i = 0; i < 3; i++) {
      boolean[] knows = {false};
      cluster
          .node(i)
          .answers(request -> {
            if (request instanceof Request.Prepare) {
              knows[0] = true;
              return PREPARED;
            } else if (!knows[0]) {
              return UNPREPARED;
            }
            return refusals.getAndIncrement() == 0
                ? new Response.Failure(ErrorCode.OVERLOADED, "too busy")
                : Response.VoidResult.INSTANCE;
          });
    }
    session.execute(insert.bind(1));
    assertThat(refusals).hasValue(2);
  }

  /** The statement itself has not been executed, so even a write may go to another node. */
  @Test
  void aWriteGoesToAnotherNodeWhenPreparingItAgainFails() {
    answerEverywhere(PREPARED);
    PreparedStatement insert = session.prepare("INSERT INTO t (v) VALUES (?)");
    AtomicInteger prepares = new AtomicInteger();
    for (int i = 0; i < 3; i++) {
      boolean[] knows = {false};
      cluster
          .node(i)
          .answers(request -> {
            if (request instanceof Request.Prepare) {
              if (prepares.getAndIncrement() == 0) {
                throw new UncheckedIOException(new IOException("on purpose"));
              }
              knows[0] = true;
              return PREPARED;
            }
            return knows[0] ? Response.VoidResult.INSTANCE : UNPREPARED;
          });
    }
    session.execute(insert.bind(1));
    assertThat(prepares).hasValue(2);
  }

  @Test
  void aStatementIsPreparedOnAnotherNodeWhenOneIsStarting() {
    answerEverywhere(PREPARED);
    cluster
        .node(1)
        .answers(request -> new Response.Failure(ErrorCode.IS_BOOTSTRAPPING, "starting"));
    for (int i = 0; i < 6; i++) {
      assertThat(session.prepare("INSERT INTO t (v) VALUES (?)").markers()).hasSize(1);
    }
  }

  @Test
  @Timeout(60)
  void theNodesAreNoLongerReadFromANodeThatRefusesAllStatements() {
    cluster.node(0).answers(request -> new Response.Failure(ErrorCode.IS_BOOTSTRAPPING, "stalled"));
    while (Stream.of(cluster.node(1), cluster.node(2))
        .noneMatch(node -> node.ownRequests().toString().contains("system.peers"))) {
      session.execute("INSERT");
    }
  }

  /** All containers of a cluster may have other addresses after a restart. */
  @Test
  void whenAllNodesAreGoneTheContactPointsAreLookedUpAgain() throws Exception {
    // When the session is built, this name has an address at which no node listens.
    InetAddress former = InetAddress.getByAddress("localhost", new byte[] {127, 0, 9, 1});
    InetSocketAddress contact = new InetSocketAddress(former, cluster.node(0).address().getPort());
    try (ScriptedCluster gone = new ScriptedCluster(2);
        Session application =
            Session.builder().contactPoint(gone.node(0).address()).contactPoint(contact).build()) {
      gone.awaitConnections(application);
      gone.node(0).stop();
      gone.node(1).stop();
      awaitAnswer(application);
      cluster.awaitConnections(application);
    }
  }

  private static void awaitAnswer(Session session) throws InterruptedException {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(20);
    while (true) {
      try {
        session.execute("INSERT");
        return;
      } catch (ConnectionException e) {
        if (System.nanoTime() > deadline) {
          throw e;
        }
        Thread.sleep(10);
      }
    }
  }

  /** Otherwise the driver would not notice a node that joins between the two steps. */
  @Test
  void theSessionRegistersForChangesBeforeItReadsTheNodes() {
    List<Request> requests = cluster.node(0).ownRequests();
    assertThat(requests)
        .filteredOn(request -> request instanceof Request.Query)
        .first()
        .satisfies(query ->
            assertThat(requests.subList(0, requests.indexOf(query)))
                .contains(new Request.Register(List.of(Response.Event.Type.values()))));
  }

  @Test
  void allPagesAreRead() {
    List<Integer> positions = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      cluster
          .node(i)
          .answers(request -> {
            byte[] state = ((Request.Query) request).parameters().pagingState();
            int page = state == null ? 0 : state[0];
            positions.add(page);
            Response.Rows rows = rows(COLUMNS, List.of(List.of(2 * page), List.of(2 * page + 1)));
            byte[] next = page == 4 ? null : new byte[] {(byte) (page + 1)};
            return new Response.Rows(
                rows.metadata(),
                true,
                false,
                next,
                rows.rowCount(),
                rows.rows(),
                rows.rowsLength());
          });
    }
    List<Integer> values = new ArrayList<>();
    session.execute("SELECT v FROM t").forEach(row -> values.add(row.getInt("v")));
    assertThat(values).containsExactly(0, 1, 2, 3, 4, 5, 6, 7, 8, 9);
    assertThat(positions).containsExactly(0, 1, 2, 3, 4);
  }

  /** The server ends a page early when it has to skip many deleted rows. */
  @Test
  void theFirstRowCanBeOnALaterPage() {
    Response.Rows row = rows(COLUMNS, List.of(List.of(7)));
    for (int i = 0; i < 3; i++) {
      cluster
          .node(i)
          .answers(request ->
              ((Request.Query) request).parameters().pagingState() == null
                  ? new Response.Rows(row.metadata(), true, false, new byte[1], 0, new byte[0], 0)
                  : row);
    }
    assertThat(session.execute("SELECT v FROM t").first()).isNotNull();
    assertThat(session.executeAsync("SELECT v FROM t").thenCompose(ResultPage::firstAsync).join())
        .isNotNull();
  }

  @Test
  void aStatementIsPreparedOnAnotherNodeWhenOneIsSilent() {
    answerEverywhere(PREPARED);
    cluster.node(1).pause();
    for (int i = 0; i < 6; i++) {
      session.prepare("INSERT INTO t (v) VALUES (?)");
    }
    assertThat(session.metrics().get(cluster.node(1).address()).openConnections())
        .as("the driver has not waited until missing heartbeats close the connection")
        .isEqualTo(1);
  }

  /** The answer claims more or longer rows than the message holds. */
  @Test
  void aDamagedAnswerFailsItsRequestAlone() {
    Response.Rows good = rows(COLUMNS, List.of(List.of(7)));
    byte[] damaged = Arrays.copyOf(good.rows(), good.rowsLength());
    damaged[0] = 100;
    for (Response.Rows bad :
        List.of(
            new Response.Rows(good.metadata(), true, false, null, 1, damaged, damaged.length),
            new Response.Rows(good.metadata(), true, false, null, 2, good.rows(), 8),
            new Response.Rows(good.metadata(), true, false, null, 1 << 30, good.rows(), 8),
            new Response.Rows(good.metadata(), true, false, null, -1, good.rows(), 8))) {
      answerEverywhere(bad);
      assertThatThrownBy(() -> session.execute("SELECT v FROM t"))
          .isInstanceOf(ConnectionException.class)
          .hasMessageContaining("damaged");
    }
    answerEverywhere(good);
    assertThat(session.execute("SELECT v FROM t").rows().get(0).getInt("v")).isEqualTo(7);
  }
}
