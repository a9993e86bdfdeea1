package io.quorate.node;

import io.quorate.coordinator.tracing.Trace;
import io.quorate.cql.ClientState;
import io.quorate.cql.ExecutedStatement;
import io.quorate.cql.QueryProcessor;
import io.quorate.cql.RequestKind;
import io.quorate.cql.ResponseReceiver;
import io.quorate.environment.Clock;
import io.quorate.environment.Environment;
import io.quorate.environment.MemoryBudget;
import io.quorate.environment.Shard;
import io.quorate.node.metadata.RaftMetadataRing;
import io.quorate.protocol.CausalContext;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.ErrorCode;
import io.quorate.protocol.Request;
import io.quorate.protocol.Response;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Passes the requests of connections to the query processor. A request may be invalid with the
 * metadata of this node, but valid with newer metadata, for example if it uses a table that was
 * just created through another node. Before such a request is refused, this node therefore catches
 * up with the metadata ring, and retries the request if there was a change.
 *
 * <p>Safe for concurrent use; a session is not.
 */
final class Queries {
  private static final long CATCH_UP_NANOS = TimeUnit.SECONDS.toNanos(2);

  private final Environment environment;
  private final RaftMetadataRing ring;
  private final QueryProcessor processor;

  Queries(Environment environment, RaftMetadataRing ring, QueryProcessor processor) {
    this.environment = environment;
    this.ring = ring;
    this.processor = processor;
  }

  /**
   * Creates a session for a new connection.
   *
   * @param memory account of the connection, which includes the rows of its responses
   */
  CqlServer.Processor.Session newSession(MemoryBudget.Account memory) {
    return new ClientSession(new ClientState(memory));
  }

  private final class ClientSession implements CqlServer.Processor.Session {
    private final ClientState client;

    ClientSession(ClientState client) {
      this.client = client;
    }

    @Override
    public void process(Request request, ResponseReceiver answer) {
      processor.process(
          request, client, new FirstAttempt(ring.metadata().epoch(), request, answer));
    }

    private final class FirstAttempt implements ResponseReceiver {
      private final long epoch;
      private final Request request;
      private final ResponseReceiver answer;

      FirstAttempt(long epoch, Request request, ResponseReceiver answer) {
        this.epoch = epoch;
        this.request = request;
        this.answer = answer;
      }

      @Override
      public void begins(RequestKind kind, ConsistencyLevel level) {
        answer.begins(kind, level);
      }

      @Override
      public void executes(ExecutedStatement statement) {
        answer.executes(statement);
      }

      @Override
      public long startNanos(Clock clock) {
        return answer.startNanos(clock);
      }

      @Override
      public void skipped(int deletedRows) {
        answer.skipped(deletedRows);
      }

      @Override
      public void sees(CausalContext context) {
        answer.sees(context);
      }

      @Override
      public @Nullable Trace trace() {
        return answer.trace();
      }

      @Override
      public void accept(Response response) {
        if (response instanceof Response.Failure failure && failure.code() == ErrorCode.INVALID) {
          tryAgainWhenNewer(epoch, request, response, answer);
        } else {
          answer.accept(response);
        }
      }
    }

    private void tryAgainWhenNewer(
        long epoch, Request request, Response refusal, ResponseReceiver answer) {
      Shard shard = environment.shards().currentOrFirst();
      Runnable tryAgain =
          () ->
              ring.whenPublished(() ->
                  shard.execute(() -> {
                    if (ring.metadata().epoch() > epoch) {
                      processAgain(request, answer);
                    } else {
                      answer.accept(refusal);
                    }
                  }));
      ring.catchUp(
          environment.clock().nanos() + CATCH_UP_NANOS, tryAgain, unreachable -> tryAgain.run());
    }

    /** Handles exceptions of the retry, which the connection does not see. */
    private void processAgain(Request request, ResponseReceiver answer) {
      try {
        processor.process(request, client, answer);
      } catch (RuntimeException bug) {
        answer.accept(CqlConnection.FAILED);
        throw bug;
      }
    }
  }
}
