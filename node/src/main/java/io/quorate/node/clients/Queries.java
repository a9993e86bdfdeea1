package io.quorate.node.clients;

import io.quorate.coordinator.request.PartitionRead;
import io.quorate.coordinator.request.RequestFailure;
import io.quorate.coordinator.tracing.Trace;
import io.quorate.cql.QueryProcessor;
import io.quorate.cql.request.ClientState;
import io.quorate.cql.request.ExecutedStatement;
import io.quorate.cql.request.RequestKind;
import io.quorate.cql.request.ResponseReceiver;
import io.quorate.cql.system.ClientAddresses;
import io.quorate.environment.Clock;
import io.quorate.environment.Environment;
import io.quorate.environment.MemoryBudget;
import io.quorate.environment.Network.Connection;
import io.quorate.environment.Shard;
import io.quorate.environment.WorkloadId;
import io.quorate.metadata.roles.Login;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.node.access.AuditEvent;
import io.quorate.node.access.AuditLog;
import io.quorate.node.access.Authenticator;
import io.quorate.node.core.RaftMetadataRing;
import io.quorate.protocol.CausalContext;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.ErrorCode;
import io.quorate.protocol.ErrorDetails;
import io.quorate.protocol.Request;
import io.quorate.protocol.Response;
import io.quorate.sstable.row.ReadResult;
import java.net.InetSocketAddress;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Passes the requests of connections to the query processor. A request may be invalid with the
 * metadata of this node, but valid with newer metadata, for example if it uses a table that was
 * just created through another node, or creates a view that was just dropped. Before such a request
 * is refused, this node therefore catches up with the metadata ring, and retries the request if
 * there was a change. Answered statements go to the audit log.
 *
 * <p>Safe for concurrent use; a session is not.
 */
public final class Queries {
  private static final long CATCH_UP_NANOS = TimeUnit.SECONDS.toNanos(2);

  private final Environment environment;
  private final RaftMetadataRing ring;
  private final QueryProcessor processor;
  private final AuditLog audit;

  /** Null if the node needs no login. */
  private final @Nullable Authenticator authenticator;

  public Queries(
      Environment environment,
      RaftMetadataRing ring,
      QueryProcessor processor,
      @Nullable Authenticator authenticator,
      AuditLog audit) {
    this.environment = environment;
    this.ring = ring;
    this.processor = processor;
    this.authenticator = authenticator;
    this.audit = audit;
  }

  public QueryProcessor processor() {
    return processor;
  }

  /**
   * Returns the admission for a new connection.
   *
   * @param memory account of the connection, which includes the rows of its responses
   */
  Admission newAdmission(
      Connection connection, MemoryBudget.Account memory, ClientAddresses addresses) {
    InetSocketAddress from = connection.remote();
    return authenticator == null
        ? new Admission.Anonymous(newSession(memory, from, null, addresses))
        : new ClientLogin(
            connection,
            environment.clock(),
            authenticator,
            audit,
            login -> newSession(memory, from, login, addresses));
  }

  /**
   * @param login null if the node needs no login
   */
  public CqlServer.Session newSession(
      MemoryBudget.Account memory,
      InetSocketAddress from,
      @Nullable Login login,
      ClientAddresses addresses) {
    ClientState client = new ClientState(memory, login);
    client.tellAddresses(addresses);
    return new ClientSession(client, from, login == null ? "" : login.role().name());
  }

  private final class ClientSession implements CqlServer.Session {
    private final ClientState client;
    private final InetSocketAddress from;
    private final String role;

    ClientSession(ClientState client, InetSocketAddress from, String role) {
      this.client = client;
      this.from = from;
      this.role = role;
    }

    @Override
    public void process(Request request, ResponseReceiver answer) {
      processor.process(request, client, new Attempts(ring.metadata().epoch(), request, answer));
    }

    @Override
    public void acceptNewIds() {
      client.acceptNewIds();
    }

    @Override
    public void declareBatch() {
      client.declareBatch();
    }

    @Override
    public WorkloadId workload() {
      return client.workload();
    }

    @Override
    public void abandonReads() {
      processor.abandon(client);
    }

    @Override
    public void dropCancelled() {
      processor.dropAbandoned();
    }

    @Override
    public ClientAddresses addresses() {
      return client.addresses();
    }

    @Override
    public @Nullable String keyspace() {
      return client.keyspace();
    }

    /** The first attempt to execute a request, and the retry. */
    private final class Attempts implements ResponseReceiver {
      private long epoch;
      private final Request request;
      private final ResponseReceiver answer;
      private @Nullable ExecutedStatement statement;
      private boolean isRetry;

      Attempts(long epoch, Request request, ResponseReceiver answer) {
        this.epoch = epoch;
        this.request = request;
        this.answer = answer;
      }

      @Override
      public void begins(RequestKind kind, ConsistencyLevel level) {
        answer.begins(kind, level);
      }

      @Override
      public void executes(ExecutedStatement planned) {
        statement = planned;
        answer.executes(planned);
      }

      @Override
      public void weighs(int requests) {
        answer.weighs(requests);
      }

      @Override
      public boolean mayUse(TableMetadata table, long token, int writtenBytes) {
        return answer.mayUse(table, token, writtenBytes);
      }

      @Override
      public boolean isRepeated() {
        return answer.isRepeated();
      }

      @Override
      public void concerns(UUID table, long token, byte[] bytes, int keyOffset, int keyLength) {
        answer.concerns(table, token, bytes, keyOffset, keyLength);
      }

      @Override
      public boolean isCancelled() {
        return answer.isCancelled();
      }

      @Override
      public boolean mayHold(long planBytes) {
        return answer.mayHold(planBytes);
      }

      @Override
      public long startNanos(Clock clock) {
        return answer.startNanos(clock);
      }

      @Override
      public void examined(long rows, long filteredRows, int tombstones) {
        answer.examined(rows, filteredRows, tombstones);
      }

      @Override
      public void hasRead(PartitionRead read, ReadResult rows) {
        answer.hasRead(read, rows);
      }

      @Override
      public void warns(String warning) {
        answer.warns(warning);
      }

      @Override
      public void sees(CausalContext context) {
        answer.sees(context);
      }

      @Override
      public void transacted(boolean hasChangedRows) {
        answer.transacted(hasChangedRows);
      }

      @Override
      public @Nullable Trace trace() {
        return answer.trace();
      }

      @Override
      public void accept(Response response) {
        if (RequestFailure.isRetired(response) && ring.metadata().epoch() > epoch) {
          epoch = ring.metadata().epoch();
          processAgain(); // a truncation can meet the second attempt too
          return;
        }
        if (response instanceof Response.Failure failure
            && (failure.code() == ErrorCode.INVALID || failure.code() == ErrorCode.ALREADY_EXISTS)
            && failure.details() != ErrorDetails.Reason.EXECUTED_BEFORE
            && !isRetry) {
          isRetry = true;
          tryAgainWhenNewer(failure);
          return;
        }
        if (statement != null) {
          record(statement, response);
        }
        answer.accept(response);
      }

      private void record(ExecutedStatement executed, Response response) {
        AuditEvent.Kind kind = audit.kindOf(executed, role, response);
        if (kind != null) {
          String failure = response instanceof Response.Failure failed ? failed.message() : "";
          String keyspace = Objects.requireNonNullElse(executed.keyspace(), "");
          audit.add(
              new AuditEvent(
                  kind,
                  role,
                  AuditEvent.address(from),
                  keyspace,
                  executed.text(),
                  executed.tables(),
                  failure));
        }
      }

      private void tryAgainWhenNewer(Response.Failure refusal) {
        Shard shard = environment.shards().currentOrFirst();
        Consumer<String> tryAgain =
            message ->
                ring.whenPublished(() ->
                    shard.execute(() -> {
                      if (ring.metadata().epoch() > epoch) {
                        processAgain();
                      } else {
                        accept(new Response.Failure(refusal.code(), message, refusal.details()));
                      }
                    }));
        ring.catchUp(
            environment.clock().nanos() + CATCH_UP_NANOS,
            () -> tryAgain.accept(refusal.message()),
            unreachable ->
                tryAgain.accept(refusal.message() + " " + Response.Failure.OLD_METADATA));
      }

      /** Handles exceptions of the retry, which the connection does not see. */
      private void processAgain() {
        try {
          processor.process(request, client, this);
        } catch (RuntimeException bug) {
          accept(UnderWay.FAILED);
          throw bug;
        }
      }
    }
  }
}
