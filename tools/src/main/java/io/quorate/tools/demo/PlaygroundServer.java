package io.quorate.tools.demo;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.quorate.client.ConnectionError;
import io.quorate.client.RequestError;
import io.quorate.node.api.Json;
import io.quorate.tools.CommandFailed;
import io.quorate.tools.Quorate;
import io.quorate.tools.demo.PlaygroundNode.Action;
import io.quorate.tools.demo.QuorumExperiment.Choice;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Serves the page of the playground on the loopback address.
 *
 * <pre>
 *   GET  /state                                    nodes, clients and actions of the last minute
 *   GET  /placement?key=&amp;n=                        the ring, and the replicas of a key
 *   GET  /copies?key=&amp;n=                           the value of a key on each replica
 *   POST /read-all?key=&amp;n=                         reads a key at ALL
 *   POST /lose-hints                               deletes the hints of the running nodes
 *   POST /node?node=&amp;action=                       kills, pauses, slows, cuts off or heals a node
 *   POST /experiment?key=&amp;n=&amp;w=&amp;r=&amp;writer=&amp;reader= writes and reads a key, with traces
 *   POST /deposits?if=                             lets two clients add to one balance
 *   POST /transfers?transactions=                  lets two clients send money to a third
 * </pre>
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
  private static final int MAX_KEY_LENGTH = 40;

  private record Reply(int status, String type, String body) {
    static Reply error(int status, String message) {
      return new Reply(status, "text/plain", message);
    }

    static Reply json(Object value) {
      return new Reply(200, "application/json", Json.write(value));
    }
  }

  private final Playground playground;
  private final QuorumExperiment experiment;
  private final HttpServer server;
  private final ExecutorService threads = Executors.newFixedThreadPool(THREADS);

  /**
   * @param port 0 for any free port
   */
  PlaygroundServer(Playground playground, int port) {
    this.playground = playground;
    this.experiment = new QuorumExperiment(playground.nodes());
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
      } catch (CommandFailed | RequestError | ConnectionError e) {
        reply = Reply.error(400, Quorate.describe(e));
      } catch (RuntimeException e) {
        reply = Reply.error(500, Quorate.describe(e));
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
    return switch (exchange.getRequestMethod() + " " + path) {
      case "GET /" -> file("/index.html");
      case "GET /state" -> Reply.json(playground.view());
      case "GET /placement" -> Reply.json(playground.place(given.key(), given.number("n")));
      case "GET /copies" -> Reply.json(playground.copies(given.key(), given.number("n")));
      case "POST /read-all" ->
          Reply.json(
              QuorumExperiment.readAll(playground.runningNode(), given.key(), given.number("n")));
      case "POST /lose-hints" -> Reply.json(playground.deleteHints());
      case "POST /node" -> Reply.json(playground.apply(node(given, "node"), given.action()));
      case "POST /experiment" ->
          Reply.json(experiment.run(given.choice(), node(given, "writer"), node(given, "reader")));
      case "POST /deposits" ->
          Reply.json(
              new LostUpdate(playground.runningNode(), given.text("if").equals("true")).run());
      case "POST /transfers" ->
          Reply.json(
              new Transfers(playground.runningNode())
                  .run(given.text("transactions").equals("true")));
      default -> file(path);
    };
  }

  private PlaygroundNode node(Parameters given, String name) {
    return playground.nodes().get(given.number(name) - 1);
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

    /** Returns the number of a node, or a count of replicas. */
    int number(String name) {
      if (!text(name).matches("[1-" + Playground.NODES + "]")) {
        throw new CommandFailed(name + " must be a number from 1 to " + Playground.NODES);
      }
      return Integer.parseInt(text(name));
    }

    String key() {
      String key = text("key");
      if (key.isEmpty() || key.length() > MAX_KEY_LENGTH) {
        throw new CommandFailed("enter a key of 1 to " + MAX_KEY_LENGTH + " characters");
      }
      return key;
    }

    Choice choice() {
      return new Choice(key(), number("n"), number("w"), number("r"));
    }

    Action action() {
      return Stream.of(Action.values())
          .filter(action -> action.name().equals(text("action")))
          .findFirst()
          .orElseThrow(
              () -> new CommandFailed("action must be one of " + List.of(Action.values())));
    }
  }

  @Override
  public void close() {
    server.stop(0);
    threads.shutdownNow();
  }
}
