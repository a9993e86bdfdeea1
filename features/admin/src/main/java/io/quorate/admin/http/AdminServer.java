package io.quorate.admin.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.codec.PrematureChannelClosureException;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.QueryStringDecoder;
import io.quorate.admin.api.AdminRoute;
import io.quorate.admin.api.Json;
import io.quorate.admin.http.AdminAccess.Caller;
import io.quorate.environment.Callback;
import io.quorate.environment.Endpoint;
import io.quorate.environment.Network;
import io.quorate.environment.Network.Connection;
import io.quorate.environment.Network.Handler;
import io.quorate.environment.Printable;
import io.quorate.environment.Timer;
import io.quorate.environment.TlsMode;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.roles.Access;
import io.quorate.metadata.roles.Permission;
import io.quorate.metadata.roles.Requester;
import io.quorate.metadata.roles.Role;
import io.quorate.metadata.roles.Roles;
import io.quorate.node.access.AuditEvent;
import io.quorate.node.core.NodeCore;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * HTTP server for administration. Netty's HTTP codec runs in an embedded channel, so that
 * connections use the network of the environment, which may be simulated. Each connection is owned
 * by its shard.
 */
public final class AdminServer {
  private static final Logger log = LoggerFactory.getLogger(AdminServer.class);

  /** Only a statement is sent in the body. Other requests have their parameters in the URL. */
  private static final int MAX_BODY_BYTES = 1 << 16;

  /** Limit of connections per shard, from which a new one replaces the oldest idle one. */
  private static final int CONNECTIONS_A_SHARD = 64;

  /**
   * Limit of connections per shard including those that are being closed, from which new ones are
   * refused.
   */
  private static final int MAX_CONNECTIONS_A_SHARD = 256;

  /** Time after which a connection without a complete request is closed. */
  private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(30);

  private static final Pattern HEALTH = Pattern.compile("/health/[a-z]+(\\?.*)?");

  /** The paths that need no login. The files of the console have no data, but its login form. */
  private static final Pattern OPEN =
      Pattern.compile(HEALTH + "|/(\\?.*)?|/(console|webjars/[a-z-]+)/[\\w.-]+");

  private static final Reply NEEDS_TLS =
      Reply.error(403, "this node requires TLS: use https, or pass --ssl to nodetool");

  private final Map<String, Route> routes = new TreeMap<>();
  private final Map<String, RoleRoute> roleRoutes = new TreeMap<>();
  private final CrossSiteGuard guard;
  private final AdminAccess access;
  private volatile boolean requiresTls;

  /** The open connections of each shard, oldest first. */
  private final List<Set<HttpConnection>> connectionsByShard = new ArrayList<>();

  /**
   * @param hostNames accepted host names, in lower case; addresses are always accepted
   */
  AdminServer(int shards, Set<String> hostNames, AdminAccess access) {
    this.access = access;
    this.guard = new CrossSiteGuard(hostNames);
    for (int shard = 0; shard < shards; shard++) {
      connectionsByShard.add(new LinkedHashSet<>());
    }
  }

  /** Handles the requests to one path. Called on a shard; replies once, from any thread. */
  public interface Route {
    void handle(Request request, Responder reply);
  }

  /** Takes the reply to one request. */
  public interface Responder extends Consumer<Reply> {
    default void json(Object value) {
      accept(Reply.json(value));
    }

    default void error(int status, String message) {
      accept(Reply.error(status, message));
    }

    /** Replies to a command that has no result. */
    default void done() {
      accept(Reply.EMPTY);
    }
  }

  /**
   * Handles a request that any role may send: one about its session, or a statement. The CQL server
   * checks the permissions for a statement, and writes the audit log. The admin port never logs the
   * body, which may contain a password. Called on the shard of the connection; replies once.
   */
  interface RoleRoute {
    void handle(Caller caller, String json, Responder reply);
  }

  /**
   * The parameters of a request.
   *
   * @param requester the role that has sent it. Each change of the metadata that the request
   *     proposes must {@linkplain MetadataChange#requested name it}
   */
  public record Request(Map<String, List<String>> parameters, Requester requester) {
    /** Returns the name of the role; empty if the node needs no login. */
    public String role() {
      return requester.role();
    }

    /** Returns the first value of a parameter; null if it is missing. */
    public @Nullable String parameter(String name) {
      List<String> values = parameters.get(name);
      return values == null || values.isEmpty() ? null : values.getFirst();
    }

    /** Returns the first value of a parameter, or refuses the request. */
    public String required(String name) {
      String value = parameter(name);
      if (value == null) {
        throw new IllegalArgumentException("parameter '" + name + "' is missing");
      }
      return value;
    }

    public String parameterOr(String name, String otherwise) {
      return Objects.requireNonNullElse(parameter(name), otherwise);
    }

    /** Returns the items of a comma-separated parameter; none if it is missing. */
    public List<String> list(String name) {
      String value = parameter(name);
      return value == null ? List.of() : List.of(value.split(",", -1));
    }

    /** Returns a parameter that is a number from 0, or refuses the request. */
    public long number(String name, long otherwise) {
      String text = parameter(name);
      if (text != null && !text.matches("[0-9]{1,18}")) {
        throw new IllegalArgumentException("'" + name + "' must be a number");
      }
      return text == null ? otherwise : Long.parseLong(text);
    }

    /** Returns the parameter {@code count}, which limits the rows of an answer. */
    int count(int otherwise) {
      return count("count", otherwise);
    }

    /** As {@link #number}, but a number that is too large gives the greatest {@code int}. */
    public int count(String name, int otherwise) {
      return Math.clamp(number(name, otherwise), 0, Integer.MAX_VALUE);
    }

    /** Returns the permissions of the role, which decide whether it sees keys. */
    public Access viewer(NodeCore node) {
      if (role().isEmpty() && node.config().security().access().allowsAnonymous()) {
        return Access.ANONYMOUS;
      } else if (node.internode().isLeftBehind()) {
        return Access.NONE; // it may have missed a REVOKE, or a mask
      }
      Roles roles = node.metadata().roles();
      Role known = roles.named(role());
      return known == null ? Access.NONE : roles.access(known);
    }

    public boolean isTrue(String name) {
      return "true".equals(parameter(name));
    }
  }

  /** Returns a route that replies with a value as JSON. */
  public static Route json(Function<Request, ?> answer) {
    return (request, reply) -> reply.json(answer.apply(request));
  }

  /**
   * A response.
   *
   * @param headers further headers
   */
  public record Reply(int status, String contentType, String body, Map<String, String> headers) {
    /** The reply to a command that has no result. */
    public static final Reply EMPTY = json(Map.of());

    public Reply(int status, String contentType, String body) {
      this(status, contentType, body, Map.of());
    }

    public static Reply text(int status, String body) {
      return new Reply(status, "text/plain; charset=utf-8", body);
    }

    /** Returns a value as {@link Json}. */
    public static Reply json(Object value) {
      return new Reply(200, "application/json", Json.write(value) + "\n");
    }

    public static Reply error(int status, String message) {
      return text(status, Printable.lines(message) + "\n");
    }

    Reply with(String header, String value) {
      Map<String, String> all = new TreeMap<>(headers);
      all.put(header, value);
      return new Reply(status, contentType, body, all);
    }
  }

  /** Registers the handler of a route. */
  public void add(AdminRoute<?> route, Route handler) {
    routes.put(route.toString(), handler);
  }

  /** Registers a route whose answer is computed at once. */
  public <T> void answer(AdminRoute<T> route, Function<Request, T> answer) {
    add(route, json(answer));
  }

  /** Registers the handler of a method and a path, such as {@code POST /v1/query}. */
  void forAnyRole(String action, RoleRoute route) {
    roleRoutes.put(action, route);
  }

  /** Returns the method and the path of each route, such as {@code POST /v1/flush}. */
  SortedSet<String> routes() {
    SortedSet<String> all = new TreeSet<>(routes.keySet());
    all.addAll(roleRoutes.keySet());
    return all;
  }

  Network.Listener listen(Network network, Endpoint endpoint, TlsMode tls) throws IOException {
    requiresTls = tls == TlsMode.REQUIRED;
    return tls == TlsMode.OFF
        ? network.listen(endpoint, this::accept)
        : network.listenWithTls(endpoint, this::accept);
  }

  /** Health checks need no TLS: they show no data, and probes often cannot verify a certificate. */
  private boolean lacksTls(Connection connection, FullHttpRequest request) {
    return requiresTls
        && connection.tls() == null
        && !HEALTH.matcher(request.uri()).matches()
        && !access.isLocal(connection, request.headers());
  }

  /**
   * Accepts a connection. If there are too many, closes the oldest one that is idle or waits for
   * its login, so that strangers cannot lock out administrators and health checks.
   */
  private Handler accept(Connection connection) {
    Set<HttpConnection> siblings = connectionsByShard.get(connection.shard().index());
    if (siblings.size() >= CONNECTIONS_A_SHARD) {
      siblings.stream()
          .filter(HttpConnection::isWaiting)
          .findFirst()
          .ifPresent(HttpConnection::end);
    }
    HttpConnection opened = new HttpConnection(connection, siblings);
    if (siblings.size() >= MAX_CONNECTIONS_A_SHARD) {
      opened.end();
    }
    siblings.add(opened);
    return opened;
  }

  /**
   * @param begin called before the request is executed. Returns false if the connection has ended
   *     during the login. Then nothing is executed, because the client may send the request again
   */
  private void handle(
      FullHttpRequest request, Connection connection, BooleanSupplier begin, Responder reply) {
    if (!request.decoderResult().isSuccess()) {
      reply.error(400, "not an HTTP request");
      return;
    }
    Optional<String> refusal = guard.refusal(request);
    if (refusal.isPresent()) {
      reply.error(403, refusal.get());
      return;
    }
    HttpMethod method = request.method();
    String uri = request.uri();
    boolean reads = method.equals(HttpMethod.GET);
    if (reads && OPEN.matcher(uri).matches()) {
      if (begin.getAsBoolean()) {
        route(method, uri, Requester.NODE, reply);
      }
      return;
    }
    String action = method + " " + uri;
    RoleRoute ofAnyRole = roleRoutes.get(action);
    // A second guard against other sites: browsers do not let them send this type.
    boolean isJson =
        HttpHeaderValues.APPLICATION_JSON.contentEqualsIgnoreCase(HttpUtil.getMimeType(request));
    boolean isUtf8 = ByteBufUtil.isText(request.content(), StandardCharsets.UTF_8);
    String json = ofAnyRole == null ? "" : request.content().toString(StandardCharsets.UTF_8);
    Consumer<Caller> permitted =
        caller -> {
          if (!begin.getAsBoolean()) {
            return;
          }
          if (ofAnyRole == null) {
            if (!reads) { // before it runs, because some commands take hours or stop the node
              log.info("{} asks for {}", connection.remote(), action);
              access.record(AuditEvent.Kind.ADMIN, caller, action);
            }
            route(method, uri, caller.requester(), reply);
          } else if (!reads && !isJson) {
            reply.error(415, "the Content-Type of " + uri + " is application/json");
          } else if (!isUtf8) {
            reply.error(400, "the body is not valid UTF-8");
          } else {
            ofAnyRole.handle(caller, json, reply);
          }
        };
    Permission needed = ofAnyRole != null ? null : reads ? Permission.SELECT : Permission.MODIFY;
    access.check(connection, request.headers(), needed, action, Callback.of(permitted, reply));
  }

  private void route(HttpMethod method, String uri, Requester by, Responder reply) {
    // A URL with an invalid %-escape throws only when a parameter is read.
    LaterSteps.attempt(reply, () -> route(method, new QueryStringDecoder(uri), by, reply));
  }

  private void route(HttpMethod method, QueryStringDecoder query, Requester by, Responder reply) {
    Route route = routes.get(method + " " + query.path());
    if (route == null) {
      int parent = query.path().lastIndexOf('/') + 1;
      Route one = routes.get(method + " " + query.path().substring(0, parent) + "*");
      if (one != null) {
        one.handle(new Request(Map.of("id", List.of(query.path().substring(parent))), by), reply);
        return;
      }
      HttpMethod other = method.equals(HttpMethod.GET) ? HttpMethod.POST : HttpMethod.GET;
      boolean exists = routes.containsKey(other + " " + query.path());
      reply.accept(
          exists
              ? Reply.error(405, query.path() + " takes " + other)
              : Reply.error(404, "unknown path " + query.path()));
      return;
    }
    route.handle(new Request(query.parameters(), by), reply);
  }

  /** One connection, owned by its shard. Requests are answered in order. */
  private final class HttpConnection implements Handler {
    private final Connection connection;
    private final Set<HttpConnection> siblings;
    private final EmbeddedChannel codec =
        new EmbeddedChannel(new HttpServerCodec(), new HttpObjectAggregator(MAX_BODY_BYTES));
    private Timer timeout;
    private boolean answering;

    /** False while the request that is being answered waits for its login. */
    private boolean isPermitted;

    /** True while the client has not read the previous answers. */
    private boolean hasUnsentAnswers;

    private boolean ended;

    HttpConnection(Connection connection, Set<HttpConnection> siblings) {
      this.connection = connection;
      this.siblings = siblings;
      this.timeout = connection.shard().schedule(TIMEOUT_NANOS, this::end);
    }

    boolean isWaiting() {
      return !(answering && isPermitted) && !ended;
    }

    /** Closes the connection after the queued responses have been sent. */
    void end() {
      ended = true;
      timeout.cancel();
      connection.close();
    }

    @Override
    public void received(ByteBuf bytes) {
      if (ended) {
        return;
      }
      try {
        codec.writeInbound(bytes.retain());
      } catch (DecoderException e) {
        log.debug("closing {}: {}", connection.remote(), e.getMessage()); // too many requests
        end();
        return;
      }
      flush();
      if (!codec.isOpen()) {
        // The codec refused a body that is too large, and does not read the rest of it.
        end();
        return;
      }
      answerNext();
    }

    /**
     * Answers the received requests in order, each one after the client has read the answers before
     * it. Does not read from the connection meanwhile.
     */
    private void answerNext() {
      while (!answering && !ended && !hasUnsentAnswers) {
        FullHttpRequest request = codec.readInbound();
        if (request == null) {
          connection.setReading(true);
          return;
        }
        answering = true;
        isPermitted = false;
        timeout.cancel();
        connection.setReading(false);
        boolean keepAlive = HttpUtil.isKeepAlive(request);
        try {
          if (lacksTls(connection, request)) {
            send(NEEDS_TLS, false);
            return;
          }
          handle(
              request,
              connection,
              this::begin,
              reply -> connection.shard().dispatch(() -> send(reply, keepAlive)));
        } finally {
          request.release();
        }
      }
    }

    private boolean begin() {
      isPermitted = true;
      return !ended;
    }

    private void send(Reply reply, boolean keepAlive) {
      if (ended) {
        return;
      }
      ByteBuf body = Unpooled.copiedBuffer(reply.body(), StandardCharsets.UTF_8);
      FullHttpResponse response =
          new DefaultFullHttpResponse(
              HttpVersion.HTTP_1_1, HttpResponseStatus.valueOf(reply.status()), body);
      response.headers().set(HttpHeaderNames.CONTENT_TYPE, reply.contentType());
      // Answers contain names of users. A browser must not take one for a page.
      response.headers().set("X-Content-Type-Options", "nosniff");
      reply.headers().forEach((name, value) -> response.headers().set(name, value));
      HttpUtil.setContentLength(response, body.readableBytes());
      HttpUtil.setKeepAlive(response, keepAlive);
      codec.writeOutbound(response);
      flush();
      if (!keepAlive) {
        end();
        return;
      }
      timeout = connection.shard().schedule(TIMEOUT_NANOS, this::end);
      // This runs after the connection has sent the answer, or has reported it as unsent.
      connection
          .shard()
          .afterCurrentBatch(() -> {
            answering = false;
            answerNext();
          });
    }

    @Override
    public void unsent(long bytes) {
      hasUnsentAnswers = bytes > 0;
      answerNext();
    }

    private void flush() {
      ByteBuf out;
      while ((out = codec.readOutbound()) != null) {
        connection.write(out);
      }
    }

    @Override
    public void closed() {
      ended = true;
      siblings.remove(this);
      timeout.cancel();
      try {
        codec.finishAndReleaseAll();
      } catch (PrematureChannelClosureException e) {
        // The client closed the connection in the middle of a request.
      }
    }
  }
}
