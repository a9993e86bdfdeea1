package io.quorate.tools.cli;

import io.quorate.admin.api.AdminRoute;
import io.quorate.admin.api.ClusterAnswers.NodeStatus;
import io.quorate.admin.api.ClusterAnswers.Status;
import io.quorate.admin.api.Json;
import io.quorate.admin.api.NodeAnswers;
import io.quorate.environment.Endpoint;
import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.security.cert.CertPathBuilderException;
import java.util.Arrays;
import java.util.Base64;
import java.util.Map;
import java.util.StringJoiner;
import java.util.UUID;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;

/**
 * HTTP client for the admin interface of one node. Uses {@link HttpURLConnection} because {@code
 * java.net.http} adds 100 ms to the start of a short command.
 */
public final class AdminClient {
  private static final int CONNECT_MILLIS = 3_000;

  private final String host;
  private final int port;
  private final int readMillis;
  private final ClientCredentials credentials;

  /** The JDK reuses a connection only for requests with the same factory. */
  private final @Nullable SSLSocketFactory tlsSockets;

  /** A client without a login and without TLS. */
  public AdminClient(String host, int port, int readMillis) {
    this(host, port, readMillis, ClientCredentials.NONE);
  }

  /**
   * @param readMillis read timeout; requests that run a long compaction need a long one
   */
  public AdminClient(String host, int port, int readMillis, ClientCredentials credentials) {
    this.host = host;
    this.port = port;
    this.readMillis = readMillis;
    this.credentials = credentials;
    SSLContext tls = credentials.tls();
    this.tlsSockets = tls == null ? null : tls.getSocketFactory();
  }

  /**
   * Returns a client for another node of the cluster, with the same credentials. Another host has
   * the same port. On one host, the ports are as far apart as those for nodes, as {@code quorate
   * up} assigns them.
   *
   * @param address its endpoint for other nodes
   * @param own the answer of this client's node
   */
  public AdminClient at(Endpoint address, Status own, int otherReadMillis) {
    int offset =
        own.self()
            .map(NodeStatus::address)
            .filter(self -> self.host().equals(address.host()))
            .map(self -> address.port() - self.port())
            .orElse(0);
    return new AdminClient(
        address.host(), Math.clamp(port + offset, 1, 0xffff), otherReadMillis, credentials);
  }

  /** Like the other method, but returns this client for its own node. */
  public AdminClient at(NodeStatus node, Status own, int otherReadMillis) {
    return node.hostId().equals(own.hostId()) ? this : at(node.address(), own, otherReadMillis);
  }

  /** Returns this client, if it reaches a certain node: {@link #at} only guesses the port. */
  public AdminClient requireNode(UUID hostId) {
    if (!send(NodeAnswers.INFO).hostId().equals(hostId)) {
      throw new CommandFailed(
          "another node answers at "
              + new Endpoint(host, port)
              + ": name the right node with -h and -p");
    }
    return this;
  }

  public ClientCredentials credentials() {
    return credentials;
  }

  /** The response of a node. */
  public record Answer(int status, String body) {
    public boolean isOk() {
      return status == 200;
    }

    /** Returns whether the login has failed, or lacks a permission. */
    public boolean isDenied() {
      return status == 401 || status == 403;
    }
  }

  /** Sends a request, and returns its answer. */
  public <T> T send(AdminRoute<T> route) {
    return parse(text(route), route.answer());
  }

  public <T> T send(AdminRoute<T> route, Map<String, String> parameters) {
    return parse(text(route, parameters), route.answer());
  }

  public String text(AdminRoute<?> route, Map<String, String> parameters) {
    return ok(ask(route.method(), route.path(), parameters));
  }

  /** Sends a request, and returns the body of the response. */
  public String text(AdminRoute<?> route) {
    return ok(ask(route));
  }

  /** Parses a response body as JSON. */
  public <T> T parse(String body, Class<T> type) {
    try {
      return Json.read(body, type);
    } catch (IOException e) {
      String why = String.valueOf(e.getMessage()).lines().findFirst().orElse("");
      throw new CommandFailed(
          "cannot read the answer of " + place() + " (" + why + "): is it a node of this version?",
          e);
    }
  }

  /** Returns the body of a response. Fails with its first line if it reports an error. */
  public String ok(Answer answer) {
    if (!answer.isOk()) {
      String reason = answer.body().lines().findFirst().orElse("HTTP status " + answer.status());
      throw new CommandFailed(place() + ": " + reason);
    }
    return answer.body();
  }

  /**
   * Sends a request and returns the response, whatever its status.
   *
   * @throws CommandFailed when the node cannot be reached or does not answer in time
   */
  public Answer ask(AdminRoute<?> route) {
    String path = route.path().replace("*", route.arguments().getOrDefault("id", ""));
    return ask(route.method(), path, path.equals(route.path()) ? route.arguments() : Map.of());
  }

  /** Like the other method, for any method and path. */
  public Answer ask(String method, String path, Map<String, String> parameters) {
    return ask(method, path, parameters, null);
  }

  /** Sends {@code POST path} with a body, and returns the response, whatever its status. */
  public Answer postJson(String path, String json) {
    return ask("POST", path, Map.of(), json);
  }

  private Answer ask(
      String method, String path, Map<String, String> parameters, @Nullable String json) {
    try {
      return askOnce(method, path, parameters, json);
    } catch (ConnectException | UnknownHostException e) {
      String hint =
          port == 7199
              ? "; that is Cassandra's JMX port, so try without -p"
              : "; check that the node runs, and its address and admin port";
      throw new CommandFailed("no node answers at " + place() + " (" + reason(e) + ")" + hint, e);
    } catch (SocketTimeoutException e) {
      throw new CommandFailed(
          "the node at "
              + place()
              + " did not answer in time: it may be overloaded or hang, so check its log",
          e);
    } catch (SSLException e) {
      throw new CommandFailed(place() + " cannot be reached with TLS: " + tlsReason(e), e);
    } catch (IOException e) {
      throw new CommandFailed("the node at " + place() + " did not answer: " + reason(e), e);
    }
  }

  private String place() {
    return host + ":" + port;
  }

  private static String reason(IOException e) {
    return e instanceof UnknownHostException ? "unknown host" : String.valueOf(e.getMessage());
  }

  private static String tlsReason(SSLException failure) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof CertPathBuilderException) {
        return "its certificate is not from a trusted authority; specify the CA with --ca";
      }
    }
    return String.valueOf(failure.getMessage());
  }

  /** Returns the value of the header {@code Authorization}; null for none. */
  private @Nullable String authorization() throws UnknownHostException {
    if (credentials.user() != null) {
      String login = credentials.user() + ":" + credentials.password();
      return "Basic " + Base64.getEncoder().encodeToString(login.getBytes(StandardCharsets.UTF_8));
    }
    String token = credentials.token();
    if (token == null) {
      return null;
    }
    if (credentials.tls() == null
        && !Arrays.stream(InetAddress.getAllByName(host))
            .allMatch(InetAddress::isLoopbackAddress)) {
      throw new CommandFailed("a token is sent to " + host + " only with TLS: add --ssl");
    }
    if (!token.strip().matches("\\p{Graph}+")) { // the JDK's exception would show it
      throw new CommandFailed("QUORATE_TOKEN contains an invalid character: copy the token again");
    }
    return "Bearer " + token.strip();
  }

  private Answer askOnce(
      String method, String path, Map<String, String> parameters, @Nullable String json)
      throws IOException {
    StringJoiner query = new StringJoiner("&", "?", "").setEmptyValue("");
    parameters.forEach(
        (name, value) -> query.add(name + "=" + URLEncoder.encode(value, StandardCharsets.UTF_8)));
    String authority = host.indexOf(':') >= 0 ? "[" + host + "]" : host;
    String url =
        (tlsSockets == null ? "http://" : "https://") + authority + ":" + port + path + query;
    HttpURLConnection connection = (HttpURLConnection) URI.create(url).toURL().openConnection();
    if (connection instanceof HttpsURLConnection encrypted) {
      encrypted.setSSLSocketFactory(tlsSockets);
    }
    String authorization = authorization();
    if (authorization != null) {
      connection.setRequestProperty("Authorization", authorization);
    }
    connection.setInstanceFollowRedirects(false);
    connection.setRequestMethod(method);
    connection.setConnectTimeout(CONNECT_MILLIS);
    connection.setReadTimeout(readMillis);
    if (!method.equals("GET")) {
      // When a reused connection breaks, HttpURLConnection sends the request a second time.
      connection.setRequestProperty("Connection", "close");
    }
    if (json != null) {
      connection.setRequestProperty("Content-Type", "application/json");
      connection.setDoOutput(true);
      connection.getOutputStream().write(json.getBytes(StandardCharsets.UTF_8));
    }
    int status = connection.getResponseCode();
    try (InputStream body =
        status < 400 ? connection.getInputStream() : connection.getErrorStream()) {
      return new Answer(
          status, body == null ? "" : new String(body.readAllBytes(), StandardCharsets.UTF_8));
    }
  }
}
