package io.quorate.admin.api;

import io.quorate.admin.api.ClusterAnswers.Combined;
import java.util.List;
import java.util.stream.Stream;

/**
 * A route of the admin port. The node registers its handler under this value, and the tools send
 * their requests with it.
 *
 * @param path if it ends in {@code *}, the last segment is the parameter {@code id}
 * @param parameters the names that a request may have in its query
 * @param answer the type of the JSON of a response; {@code Object} if it has no record
 */
public record AdminRoute<T>(String method, String path, List<String> parameters, Class<T> answer) {
  private static final String VERSION = "/v1/";

  public static <T> AdminRoute<T> get(String path, Class<T> answer, String... parameters) {
    return new AdminRoute<>("GET", path, List.of(parameters), answer);
  }

  static <T> AdminRoute<T> post(String path, Class<T> answer, String... parameters) {
    return new AdminRoute<>("POST", path, List.of(parameters), answer);
  }

  /** Returns this route with more parameters. */
  AdminRoute<T> with(String... more) {
    List<String> all = Stream.concat(parameters.stream(), Stream.of(more)).toList();
    return new AdminRoute<>(method, path, all, answer);
  }

  /** Returns the path without its version. Nodes use this name when they ask each other. */
  public String name() {
    return path.substring(VERSION.length());
  }

  /** Returns the route that asks all nodes, and combines their answers. */
  public AdminRoute<Combined> ofCluster() {
    return new AdminRoute<>(method, VERSION + "cluster/" + name(), parameters, Combined.class);
  }

  /** Returns this route with another type of answer, for a caller that knows more about it. */
  public <A> AdminRoute<A> as(Class<A> type) {
    return new AdminRoute<>(method, path, parameters, type);
  }

  /** Returns the method and the path, such as {@code POST /v1/flush}. */
  @Override
  public String toString() {
    return method + " " + path;
  }
}
