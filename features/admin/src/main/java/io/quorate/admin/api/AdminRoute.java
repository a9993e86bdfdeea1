package io.quorate.admin.api;

import io.quorate.admin.api.ClusterAnswers.Combined;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A route of the admin port. The node registers its handler under this value, and the tools send
 * their requests with it: {@code client.send(FLUSH.with("keyspace", "shop"))}. Immutable.
 *
 * @param path if it ends in {@code *}, the last segment is the parameter {@code id}
 * @param parameters the names that a request may have in its query
 * @param answer the type of the JSON of a response; {@code Object} if it has no record
 * @param arguments the values that this request has for some of the parameters
 */
public record AdminRoute<T>(
    String method,
    String path,
    List<String> parameters,
    Class<T> answer,
    Map<String, String> arguments) {
  private static final String VERSION = "/v1/";

  public static <T> AdminRoute<T> get(String path, Class<T> answer, String... parameters) {
    return new AdminRoute<>("GET", path, List.of(parameters), answer, Map.of());
  }

  static <T> AdminRoute<T> post(String path, Class<T> answer, String... parameters) {
    return new AdminRoute<>("POST", path, List.of(parameters), answer, Map.of());
  }

  /** Returns this route with more parameters. */
  AdminRoute<T> taking(String... more) {
    List<String> all = Stream.concat(parameters.stream(), Stream.of(more)).toList();
    return new AdminRoute<>(method, path, all, answer, arguments);
  }

  /** Returns this route with the value of a parameter. Null leaves the parameter out. */
  public AdminRoute<T> with(String parameter, @Nullable Object value) {
    if (!parameters.contains(parameter)) { // the node would ignore it
      throw new IllegalArgumentException(this + " does not take " + parameter);
    }
    Map<String, String> all = new TreeMap<>(arguments);
    all.compute(parameter, (_, _) -> Objects.toString(value, null));
    return new AdminRoute<>(method, path, parameters, answer, all);
  }

  /** Returns the path without its version. Nodes use this name when they ask each other. */
  public String name() {
    return path.substring(VERSION.length());
  }

  /** Returns the route that asks all nodes, and combines their answers. */
  public AdminRoute<Combined> ofCluster() {
    return new AdminRoute<>(
        method, VERSION + "cluster/" + name(), parameters, Combined.class, arguments);
  }

  /** Returns this route with another type of answer, for a caller that knows more about it. */
  public <A> AdminRoute<A> as(Class<A> type) {
    return new AdminRoute<>(method, path, parameters, type, arguments);
  }

  /** Returns the method and the path, such as {@code POST /v1/flush}. */
  @Override
  public String toString() {
    return method + " " + path;
  }
}
