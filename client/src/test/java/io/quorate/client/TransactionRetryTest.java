package io.quorate.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.ErrorCode;
import io.quorate.protocol.ErrorDetails;
import io.quorate.protocol.Response;
import io.quorate.protocol.WriteType;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** If this breaks, a transaction is applied twice, or an applied one is reported as refused. */
class TransactionRetryTest {
  private static final String TRANSACTION =
      "-- pay\nbegin /* once */ transaction UPDATE t SET n += 1 WHERE k = 1; commit transaction";

  private final ScriptedCluster cluster = new ScriptedCluster(3);
  private final List<UUID> ids = new CopyOnWriteArrayList<>();

  @AfterEach
  void close() {
    cluster.close();
  }

  /** The first request breaks its connection. All later ones get an answer. */
  private Session connect(Response later) {
    Session session = cluster.connect();
    cluster.awaitConnections(session);
    for (int i = 0; i < 3; i++) {
      cluster
          .node(i)
          .answers(request -> {
            ids.add(Objects.requireNonNull(request.payload()).requestId());
            if (ids.size() == 1) {
              throw new UncheckedIOException(new IOException("on purpose"));
            }
            return later;
          });
    }
    return session;
  }

  @Test
  void aTransactionIsRetriedWithItsIdAndTheNextOneHasAnother() {
    try (Session session = connect(Response.VoidResult.INSTANCE)) {
      session.execute(TRANSACTION);
      assertThat(ids).hasSize(2).containsOnly(ids.get(0));
      session.execute(TRANSACTION);
      Statement once = Statement.of(TRANSACTION).once();
      session.execute(once);
      session.execute(once);
      assertThat(Set.copyOf(ids)).hasSize(3);
      assertThat(ids.get(3)).isEqualTo(ids.get(4));
    }
  }

  @Test
  void aRefusedRetryDoesNotHideThatTheOutcomeIsUnknown() {
    Response unavailable =
        new Response.Failure(
            ErrorCode.UNAVAILABLE, "", new ErrorDetails.Unavailable(ConsistencyLevel.SERIAL, 2, 1));
    try (Session session = connect(unavailable)) {
      assertThatThrownBy(() -> session.execute(TRANSACTION))
          .isInstanceOf(ConnectionException.class);
      assertThat(ids).hasSizeGreaterThan(1);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void aTransactionThatTimesOutIsRetriedWhileThereIsTime(int nodes) {
    Response timeout =
        new Response.Failure(
            ErrorCode.WRITE_TIMEOUT,
            "",
            new ErrorDetails.WriteTimeout(ConsistencyLevel.SERIAL, 0, 2, WriteType.CAS));
    try (ScriptedCluster slow = new ScriptedCluster(nodes);
        Session session = slow.connect()) {
      slow.awaitConnections(session);
      for (int i = 0; i < nodes; i++) {
        slow.node(i)
            .answers(request -> {
              ids.add(Objects.requireNonNull(request.payload()).requestId());
              return ids.size() < 4 ? timeout : Response.VoidResult.INSTANCE;
            });
      }
      session.execute(TRANSACTION);
      assertThat(ids).hasSize(4).containsOnly(ids.get(0));
    }
  }

  @Test
  void aServerThatIgnoresIdsGetsNoRetry() {
    cluster.ignoresRequestIds = true;
    try (Session session = connect(Response.VoidResult.INSTANCE)) {
      assertThatThrownBy(() -> session.execute(TRANSACTION))
          .isInstanceOf(ConnectionException.class);
      assertThat(ids).hasSize(1);
    }
  }
}
