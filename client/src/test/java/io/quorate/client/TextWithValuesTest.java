package io.quorate.client;

import static io.quorate.client.ScriptedCluster.column;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.protocol.BoundValues;
import io.quorate.protocol.ErrorCode;
import io.quorate.protocol.ErrorDetails;
import io.quorate.protocol.Md5;
import io.quorate.protocol.Request;
import io.quorate.protocol.Response;
import io.quorate.protocol.ResultMetadata;
import io.quorate.protocol.SchemaChange;
import io.quorate.protocol.types.CqlType;
import io.quorate.protocol.types.CqlType.Scalar;
import io.quorate.protocol.types.InvalidValueException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** If this breaks, values are written with a wrong type, or each statement takes two requests. */
class TextWithValuesTest {
  private static final String INSERT = "INSERT INTO t (id, name) VALUES (?, ?)";
  private static final Md5 ID = new Md5(1, 2);

  private final ScriptedCluster cluster = new ScriptedCluster(1);
  private final Session session = cluster.connect();
  private final AtomicInteger prepares = new AtomicInteger();
  private final List<BoundValues> received = new CopyOnWriteArrayList<>();

  /** The type of the column id. */
  private volatile CqlType type = Scalar.INT;

  @BeforeEach
  void answer() {
    cluster.node(0).answers(this::answer);
  }

  private Response answer(Request request) {
    if (request instanceof Request.Execute execute) {
      BoundValues values = execute.parameters().values();
      if (values.length(0) > 0 && values.length(0) != type.fixedLengthBytes()) {
        return new Response.Failure(
            ErrorCode.UNPREPARED, "other types", new ErrorDetails.Unprepared(ID));
      }
      received.add(values);
      return Response.VoidResult.INSTANCE;
    }
    prepares.incrementAndGet();
    return new Response.Prepared(
        ID,
        new ResultMetadata(List.of(column("id", type), column("name", Scalar.TEXT))),
        List.of(),
        ResultMetadata.EMPTY,
        false);
  }

  @AfterEach
  void close() {
    session.close();
    cluster.close();
  }

  @Test
  void aTextIsPreparedOnce() {
    for (int id = 0; id < 10; id++) {
      session.execute(INSERT, id, "anna");
    }
    session.execute(INSERT, new NamedValues().setString("name", "ben").setInt("id", 10));
    assertThat(prepares).hasValue(1);
    assertThat(received).hasSize(11);
    assertThat(received.get(10).copy(0)).containsExactly(0, 0, 0, 10);
    assertThat(received.get(10).copy(1)).containsExactly('b', 'e', 'n');
  }

  @Test
  void nullDeletesAndUnsetKeepsTheValue() {
    session.execute(INSERT, null, Statement.UNSET);
    assertThat(received.get(0).length(0)).isEqualTo(BoundValues.NULL);
    assertThat(received.get(0).length(1)).isEqualTo(BoundValues.UNSET);
  }

  /** Another client has dropped the table and created it with another type. */
  @Test
  void aTextIsPreparedAgainWhenTheTypesHaveChanged() throws IOException {
    session.execute(INSERT, 1, "anna");
    type = Scalar.UUID;
    assertThatThrownBy(() -> session.execute(INSERT, 2, "ben"))
        .hasMessage("column id: type uuid is UUID in Java, not Integer");
    changeType(Scalar.INT);
    session.execute(INSERT, 3, "carl");
    assertThat(received).hasSize(2);
  }

  /** Changes the type of the column id, and waits until the session has been told. */
  private void changeType(CqlType newType) throws IOException {
    type = newType;
    SchemaChange change =
        new SchemaChange(SchemaChange.Change.CREATED, SchemaChange.Target.TABLE, "ks", "t");
    cluster.node(0).reports(new Response.SchemaEvent(change));
    session.prepare("SELECT"); // its response arrives after the event
  }

  /** Four bytes are an int or a float. A node that knows the new type accepts both. */
  @Test
  void valuesAreNotStoredAsAnotherType() throws IOException {
    PreparedStatement old = session.prepare(INSERT);
    session.execute(INSERT, 1, "anna");
    changeType(Scalar.FLOAT);
    assertThatThrownBy(() -> session.execute(INSERT, 16_777_217, "ben"))
        .hasMessage("column id: type float cannot hold 16777217");
    cluster.node(0).answers(this::refuseOnce);
    for (int i = 0; i < 3; i++) {
      assertThatThrownBy(() -> session.execute(old.bind(3, "carl")))
          .isInstanceOf(ServerException.class)
          .hasMessageContaining("prepare this statement again");
    }
    assertThat(received).hasSize(1);
  }

  /** The node forgets the statement when its types change, until a client prepares it again. */
  private Response refuseOnce(Request request) {
    cluster.node(0).answers(this::answer);
    return new Response.Failure(ErrorCode.UNPREPARED, "unknown", new ErrorDetails.Unprepared(ID));
  }

  /** Such a session does not read the nodes of the cluster, but it also prepares texts. */
  @Test
  void aSessionWithOnlyContactPointsIsToldOfSchemaChanges() {
    try (Session only =
        Session.builder().contactPoint(cluster.node(0).address()).onlyContactPoints().build()) {
      only.prepare(INSERT); // its response arrives after the registration
      assertThat(cluster.node(0).ownRequests())
          .contains(new Request.Register(List.of(Response.Event.Type.SCHEMA_CHANGE)));
    }
  }

  /** The application has a mistake, and the text has been prepared already. */
  @Test
  void aWrongValueCostsNoRequest() {
    for (int i = 0; i < 20; i++) {
      assertThatThrownBy(() -> session.execute(INSERT, "one", "anna"))
          .isInstanceOf(InvalidValueException.class);
    }
    assertThat(prepares).hasValue(1);
  }

  /** Another session has changed the type, and the event was lost. */
  @Test
  void aWrongValueLeadsToTheNewTypeAfterAWhile() throws InterruptedException {
    session.execute(INSERT, 1, "anna");
    type = Scalar.BIGINT;
    Thread.sleep(1_100);
    session.execute(INSERT, 2L, "ben");
    assertThat(received).hasSize(2);
  }

  /** Many requests with the old types fail at the same time. */
  @Test
  void aTextIsRenewedOnce() {
    List<CompletableFuture<PreparedStatement>> prepared = new ArrayList<>();
    StatementCache cache =
        new StatementCache(text -> {
          prepared.add(new CompletableFuture<>());
          return prepared.get(prepared.size() - 1);
        });
    StatementCache.Text text = new StatementCache.Text(INSERT, null);
    CompletableFuture<PreparedStatement> old = cache.get(text);
    for (int i = 0; i < 10; i++) {
      cache.remove(text, old);
      assertThat(cache.get(text)).isSameAs(prepared.get(1));
    }
  }

  /** Otherwise it could replace a value that the application has written since. */
  @Test
  void aWriteIsNotSentAfterItsTimeLimit() throws InterruptedException {
    cluster.node(0).pause();
    Statement write = Statement.of(INSERT, 1, "anna").withTimeout(Duration.ofMillis(200));
    CompletableFuture<ResultPage> patient = session.executeAsync(INSERT, 2, "ben");
    assertThatThrownBy(() -> session.execute(write))
        .isInstanceOf(ConnectionException.class)
        .hasMessageContaining("not executed");
    cluster.node(0).resume();
    patient.join();
    session.execute(INSERT, 3, "carl");
    assertThat(received)
        .extracting(values -> values.bytes()[values.offset(0) + 3])
        .containsExactly((byte) 2, (byte) 3);
  }

  /** The node is busy for a moment. */
  @Test
  void aTextIsPreparedAfterAPause() {
    AtomicInteger refusals = new AtomicInteger();
    cluster
        .node(0)
        .answers(request ->
            refusals.incrementAndGet() < 4
                ? new Response.Failure(ErrorCode.OVERLOADED, "too busy")
                : answer(request));
    session.execute(INSERT, 1, "anna");
    assertThat(received).hasSize(1);
  }

  @Test
  void aWrongValueIsRefusedWithItsColumnAndTypes() {
    assertThatThrownBy(() -> session.execute(INSERT, "one", "anna"))
        .isInstanceOf(InvalidValueException.class)
        .hasMessage("column id: type int is Integer in Java, not String");
    assertThatThrownBy(() -> session.executeAsync(INSERT, 1, 2).join())
        .isInstanceOf(CompletionException.class)
        .cause()
        .hasMessage("column name: type text is String in Java, not Integer");
    assertThatThrownBy(() -> session.execute(INSERT, 1))
        .hasMessage("1 values for 2 markers of " + INSERT);
    assertThatThrownBy(() -> session.execute(INSERT, new NamedValues().setInt("id", 1)))
        .hasMessage(
            "there is no value for name in " + INSERT + "; UNSET leaves a column unchanged");
    NamedValues tooMany = new NamedValues().set("id", 1).set("name", null).set("nmae", "anna");
    assertThatThrownBy(() -> session.execute(INSERT, tooMany))
        .hasMessage("there is no marker nmae in " + INSERT);
    assertThat(received).isEmpty();
  }

  /** Otherwise the thread would wait until the timeout for a response that only it can receive. */
  @Test
  void aThreadOfTheDriverMustNotWait() {
    CompletableFuture<Boolean> isWaiting = new CompletableFuture<>();
    cluster.node(0).answers(request -> isWaiting.join() ? Response.VoidResult.INSTANCE : null);
    CompletableFuture<ResultPage> second =
        session.executeAsync("UPDATE t").thenApply(page -> session.execute("UPDATE t"));
    isWaiting.complete(true);
    assertThatThrownBy(second::join)
        .hasCauseInstanceOf(IllegalStateException.class)
        .hasMessageContaining("Async");
  }
}
