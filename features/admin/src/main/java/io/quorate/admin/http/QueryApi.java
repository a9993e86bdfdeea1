package io.quorate.admin.http;

import io.quorate.admin.api.Json;
import io.quorate.admin.http.AdminAccess.Caller;
import io.quorate.admin.http.AdminAccess.Proof;
import io.quorate.admin.http.AdminServer.Reply;
import io.quorate.admin.http.AdminServer.Responder;
import io.quorate.coordinator.tracing.TraceRecord;
import io.quorate.coordinator.tracing.Tracing;
import io.quorate.environment.Network.Connection;
import io.quorate.environment.TlsMode;
import io.quorate.node.clients.Clients;
import io.quorate.node.config.AccessConfig.QueryEditor;
import io.quorate.node.config.SecurityConfig;
import io.quorate.node.core.NodeCore;
import io.quorate.protocol.BoundValues;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.Envelope;
import io.quorate.protocol.QueryParameters;
import io.quorate.protocol.Request;
import io.quorate.protocol.ResponseCodec;
import java.io.IOException;
import java.net.InetAddress;
import java.util.Base64;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The statements of the console's query editor.
 *
 * <pre>
 *   POST /v1/query   executes the {@link Query} in the body, and replies with a {@link QueryResult}
 * </pre>
 *
 * <p>This class checks no permission. Each request becomes a client of the CQL server ({@link
 * EditorConnection}), which applies all of its rules. A statement that fails is a result with an
 * error. An HTTP status other than 200 and 502 means that the statement was not executed.
 *
 * <p>Safe for concurrent use.
 */
final class QueryApi implements AdminServer.RoleRoute {
  /** Limit of statements in progress, and so of the results that wait to be formatted. */
  private static final int MAX_RUNNING = 8;

  private static final int PAGE_ROWS = 100;
  private static final int MAX_PAGE_ROWS = 1_000;
  private static final int MAX_KEYSPACE_LENGTH = 256;

  private final NodeCore node;
  private final Clients clients;
  private final Tracing tracing;
  private final Executor formatter;
  private final Semaphore running = new Semaphore(MAX_RUNNING);

  /**
   * The body of a request.
   *
   * @param keyspace the keyspace of tables that the statement names without one
   * @param pagingState from the result with the previous page
   */
  record Query(
      String statement,
      String consistency,
      @Nullable String keyspace,
      @Nullable Integer pageRows,
      @Nullable String pagingState,
      @Nullable Boolean trace) {
    /** Returns the request of the native protocol. Throws if a field is invalid. */
    Request.Query request() {
      int rows = Objects.requireNonNullElse(pageRows, PAGE_ROWS);
      if (rows < 1 || rows > MAX_PAGE_ROWS) {
        throw new IllegalArgumentException("'page_rows' is not from 1 to " + MAX_PAGE_ROWS);
      }
      if (keyspace != null && keyspace.length() > MAX_KEYSPACE_LENGTH) {
        throw new IllegalArgumentException("'keyspace' is too long for a name");
      }
      return new Request.Query(
          statement,
          new QueryParameters(
              level(),
              BoundValues.NONE,
              false,
              rows,
              pagingState == null ? null : Base64.getDecoder().decode(pagingState),
              ConsistencyLevel.SERIAL,
              QueryParameters.NO_TIMESTAMP,
              keyspace,
              QueryParameters.NO_NOW,
              null));
    }

    private ConsistencyLevel level() {
      return Stream.of(ConsistencyLevel.values())
          .filter(level -> level.name().equals(consistency))
          .findAny()
          .orElseThrow(
              () -> new IllegalArgumentException("'consistency' is not a level such as QUORUM"));
    }
  }

  QueryApi(NodeCore node, Clients clients, Tracing tracing) {
    this.node = node;
    this.clients = clients;
    this.tracing = tracing;
    this.formatter = node.environment().background().serial("query-editor");
  }

  @Override
  public void handle(Caller caller, String body, Responder reply) {
    String refusal = refusal(node.config().security(), caller);
    if (refusal != null) {
      reply.error(403, refusal);
      return;
    }
    Query query;
    Request.Query request;
    try {
      query = Json.read(body, Query.class);
      request = query.request();
    } catch (IOException | IllegalArgumentException e) {
      reply.error(400, "the body is not a query: " + e.getMessage());
      return;
    }
    if (!clients.cql().isListening()) {
      reply.error(503, "this node does not accept clients now; use another node");
    } else if (!running.tryAcquire()) {
      reply.error(429, MAX_RUNNING + " statements of editors are running; try again");
    } else {
      new EditorConnection(
              caller,
              request,
              Boolean.TRUE.equals(query.trace()),
              (response, done) -> formatter.execute(() -> format(response, done)),
              result -> {
                running.release();
                reply.accept(result);
              })
          .open(clients);
    }
  }

  /** Returns the reason why a browser may not use the editor; null if it may. */
  static @Nullable String refusal(SecurityConfig security, Caller caller) {
    Connection browser = caller.connection();
    return caller.login() != null && caller.proof() == Proof.TOKEN
        ? "a token cannot execute statements: use a password or a certificate"
        : refusal(security, browser.remote().getAddress(), browser.tls() != null);
  }

  static @Nullable String refusal(SecurityConfig security, InetAddress from, boolean hasTls) {
    QueryEditor editor = security.access().queryEditor();
    if (editor == QueryEditor.OFF) {
      return "the query editor is disabled by query_editor in quorate.yaml";
    }
    if (editor == QueryEditor.LOOPBACK && !from.isLoopbackAddress()) {
      return "the query editor of this node serves only its own machine; see query_editor in"
          + " quorate.yaml";
    }
    return security.tls().clients() == TlsMode.REQUIRED && !hasTls
        ? "this node requires TLS for statements: open the console with https"
        : null;
  }

  /** Replies even after an exception, because the reply frees a place for another statement. */
  private void format(Envelope response, Consumer<Reply> reply) {
    Reply result = Reply.error(502, "the result cannot be shown; the node's log has the reason");
    try {
      UUID traceId = ResponseCodec.traceId(response);
      TraceRecord trace = traceId == null ? null : tracing.find(traceId);
      QueryResult shown =
          QueryResult.of(
              ResponseCodec.decode(response, null), ResponseCodec.warnings(response), trace);
      // A result may have a generated password, so the browser must not store it.
      result = Reply.json(shown).with("Cache-Control", "no-store");
    } finally {
      reply.accept(result);
    }
  }
}
