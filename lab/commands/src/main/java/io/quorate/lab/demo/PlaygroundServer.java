package io.quorate.lab.demo;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.quorate.admin.api.Json;
import io.quorate.client.ConnectionException;
import io.quorate.client.ServerException;
import io.quorate.lab.demo.Playground.Layout;
import io.quorate.lab.demo.PlaygroundNode.Action;
import io.quorate.lab.demo.PlaygroundRing.RowKey;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.tools.cli.CommandFailed;
import io.quorate.tools.cli.ErrorText;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Serves the page of the playground on the loopback address.
 *
 * <pre>
 *   GET  /state?table=&amp;key=        the nodes, their logs, and their copies of a row
 *   GET  /placement?table=&amp;key=    the replicas of a row
 *   GET  /raft                     the roles, votes and timers of this moment
 *   POST /control?tab=             gives the control of the cluster to a browser tab
 *   POST /cluster?layout=          replaces the nodes by empty ones
 *   POST /links?cut=AB,AC          cuts these links, and heals the others
 *   POST /node?node=&amp;action=       kills, pauses, slows or heals a node
 *   POST /lead?node=               makes a node the leader of the metadata ring
 *   POST /write?node=&amp;table=&amp;key=&amp;level=&amp;value=
 *   POST /read?node=&amp;table=&amp;key=&amp;level=
 *   POST /create-table?node=&amp;table=
 *   POST /lose-hints               deletes the hints of the running nodes
 *   POST /deposits?safely=         lets two clients add to one balance
 *   POST /transfers?safely=        lets two clients send money to a third
 * </pre>
 *
 * <p>Each POST names its {@code tab}. Only the tab that has the control may change the cluster.
 *
 * <p>Other web sites can make a browser send requests to this port. So {@code Host} must be the
 * address of this server, which defeats DNS rebinding, and a POST must have it as {@code Origin}.
 */
final class PlaygroundServer implements AutoCloseable {
  private static final String POLICY =
      "default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self';"
          + " img-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'";
  private static final Pattern FILE = Pattern.compile("/[a-z]+\\.(html|css|js|svg)");
  private static final Map<String, String> FILE_TYPES =
      Map.of(
          "html", "text/html", "css", "text/css", "js", "text/javascript", "svg", "image/svg+xml");
  private static final int THREADS = 8;
  private static final List<ConsistencyLevel> LEVELS =
      List.of(
          ConsistencyLevel.ONE,
          ConsistencyLevel.QUORUM,
          ConsistencyLevel.ALL,
          ConsistencyLevel.LOCAL_QUORUM);

  private record Reply(int status, String type, String body) {
    static Reply after(Runnable action) {
      action.run();
      return json(true);
    }

    static Reply error(int status, String message) {
      return new Reply(status, "text/plain", message);
    }

    static Reply json(Object value) {
      return new Reply(200, "application/json", Json.write(value));
    }
  }

  private final Playground playground;
  private final TracedRequests requests;
  private final HttpServer server;
  private final ExecutorService threads = Executors.newFixedThreadPool(THREADS);
  private volatile String controllingTab = "";

  /**
   * @param port 0 for any free port
   */
  PlaygroundServer(Playground playground, int port) {
    this.playground = playground;
    this.requests = new TracedRequests(playground);
    try {
      server =
          HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), port), 0);
    } catch (IOException e) {
      throw new CommandFailed(
          "cannot listen on port " + port + " (" + e.getMessage() + "); choose another --port", e);
    }
    server.createContext("/", this::handle);
    server.setExecutor(threads);
    server.start();
  }

  String url() {
    return "http://127.0.0.1:" + server.getAddress().getPort() + "/";
  }

  private void handle(HttpExchange exchange) throws IOException {
    try (exchange) {
      Reply reply;
      try {
        reply = isAllowed(exchange) ? route(exchange) : Reply.error(403, "open " + url());
      } catch (CommandFailed | ServerException | ConnectionException e) {
        reply = Reply.error(400, ErrorText.describe(e));
      } catch (RuntimeException e) {
        reply = Reply.error(500, ErrorText.describe(e));
      }
      Headers headers = exchange.getResponseHeaders();
      headers.set("Content-Type", reply.type() + "; charset=utf-8");
      headers.set("Content-Security-Policy", POLICY);
      headers.set("Cross-Origin-Resource-Policy", "same-origin");
      headers.set("X-Content-Type-Options", "nosniff");
      headers.set("Cache-Control", "no-store");
      byte[] body = reply.body().getBytes(StandardCharsets.UTF_8);
      exchange.sendResponseHeaders(reply.status(), body.length);
      exchange.getResponseBody().write(body);
    }
  }

  private static boolean isAllowed(HttpExchange exchange) {
    String host = exchange.getRequestHeaders().getFirst("Host");
    String origin = exchange.getRequestHeaders().getFirst("Origin");
    return host != null
        && host.matches("(127\\.0\\.0\\.1|localhost)(:\\d+)?")
        && (origin == null
            ? exchange.getRequestMethod().equals("GET")
            : origin.equals("http://" + host));
  }

  private Reply route(HttpExchange exchange) throws IOException {
    String path = exchange.getRequestURI().getRawPath();
    Parameters given = new Parameters(Objects.toString(exchange.getRequestURI().getRawQuery(), ""));
    PlaygroundRing ring = playground.ring();
    String request = exchange.getRequestMethod() + " " + path;
    if (request.equals("POST /control")) {
      return Reply.after(() -> controllingTab = given.text("tab"));
    } else if (request.startsWith("POST") && !given.text("tab").equals(controllingTab)) {
      return Reply.error(409, "another tab controls the cluster");
    }
    return switch (request) {
      case "GET /" -> file("/index.html");
      case "GET /state" -> Reply.json(ring.view(given.row(), playground.cuts(), controllingTab));
      case "GET /raft" -> Reply.json(ring.raftViews());
      case "GET /placement" -> Reply.json(ring.place(given.row()));
      case "POST /cluster" ->
          Reply.after(() -> playground.start(given.oneOf("layout", List.of(Layout.values()))));
      case "POST /links" -> Reply.after(() -> playground.cut(given.links()));
      case "POST /node" ->
          Reply.after(() ->
              playground.apply(given.node(), given.oneOf("action", List.of(Action.values()))));
      case "POST /lead" -> Reply.after(() -> ring.transferLeadership(ring.node(given.node())));
      case "POST /write" ->
          Reply.json(requests.write(given.node(), given.row(), given.value(), given.level()));
      case "POST /read" -> Reply.json(requests.read(given.node(), given.row(), given.level()));
      case "POST /create-table" -> Reply.json(requests.createTable(given.node(), given.table()));
      case "POST /lose-hints" -> Reply.json(ring.deleteHints());
      case "POST /deposits" -> Reply.json(new Accounts(ring.running(), given.safely()).deposit());
      case "POST /transfers" -> Reply.json(new Accounts(ring.running(), given.safely()).transfer());
      default -> file(path);
    };
  }

  private static Reply file(String path) throws IOException {
    Matcher name = FILE.matcher(path);
    try (InputStream in =
        name.matches() ? PlaygroundServer.class.getResourceAsStream("playground" + path) : null) {
      return in == null
          ? Reply.error(404, "there is no such page")
          : new Reply(
              200,
              Objects.requireNonNull(FILE_TYPES.get(name.group(1))),
              new String(in.readAllBytes(), StandardCharsets.UTF_8));
    }
  }

  private record Parameters(String query) {
    String text(String name) {
      return Stream.of(query.split("&"))
          .filter(pair -> pair.startsWith(name + "="))
          .map(pair -> URLDecoder.decode(pair.substring(name.length() + 1), StandardCharsets.UTF_8))
          .findFirst()
          .orElse("");
    }

    private String matching(String name, String pattern, String expected) {
      if (!text(name).matches(pattern)) {
        throw new CommandFailed(name + " must be " + expected);
      }
      return text(name);
    }

    String node() {
      return matching("node", "[A-E]", "a letter from A to E");
    }

    Set<String> links() {
      String list = matching("cut", "([A-E]{2},?){0,10}", "a list of links, such as AB,AC");
      return Pattern.compile("[A-E]{2}")
          .matcher(list)
          .results()
          .map(MatchResult::group)
          .filter(link -> link.charAt(0) != link.charAt(1))
          .collect(Collectors.toSet());
    }

    String table() {
      return matching("table", "[a-z][a-z0-9]{0,19}", "up to 20 lowercase letters and digits");
    }

    RowKey row() {
      return new RowKey(table(), matching("key", ".{1,40}", "1 to 40 characters long"));
    }

    long value() {
      return Long.parseLong(matching("value", "[1-9]\\d{0,8}", "a number from 1 to 999999999"));
    }

    boolean safely() {
      return Boolean.parseBoolean(matching("safely", "true|false", "true or false"));
    }

    ConsistencyLevel level() {
      return oneOf("level", LEVELS);
    }

    <T extends Enum<T>> T oneOf(String name, List<T> choices) {
      return choices.stream()
          .filter(choice -> choice.name().equals(text(name)))
          .findFirst()
          .orElseThrow(() -> new CommandFailed(name + " must be one of " + choices));
    }
  }

  @Override
  public void close() {
    server.stop(0);
    threads.shutdownNow();
  }
}
