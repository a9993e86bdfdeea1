package io.quorate.simulation.cluster;

import io.quorate.coordinator.request.RequestFailure;
import io.quorate.cql.QueryProcessor;
import io.quorate.cql.request.ClientState;
import io.quorate.cql.request.ResponseReceiver;
import io.quorate.environment.MemoryBudget;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.environment.simulated.SimulatedWorld;
import io.quorate.metadata.roles.Login;
import io.quorate.metadata.roles.RoleUsage;
import io.quorate.protocol.ColumnSpec;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.ErrorCode;
import io.quorate.protocol.QueryParameters;
import io.quorate.protocol.Request;
import io.quorate.protocol.Response;
import io.quorate.protocol.types.JavaValues;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Sends CQL statements to simulated nodes, without a connection. */
public final class CqlClient {
  /** Longer than the time limits of the nodes, so it ends only requests to nodes that stop. */
  private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(6);

  private static final Response NO_ANSWER = new Response.Failure(ErrorCode.OVERLOADED, "no answer");
  private static final int MEMORY_BYTES = 1 << 20;

  /** The errors that faults can cause. */
  private static final Set<ErrorCode> EXPECTED =
      EnumSet.of(
          ErrorCode.UNAVAILABLE,
          ErrorCode.OVERLOADED,
          ErrorCode.IS_BOOTSTRAPPING,
          ErrorCode.READ_TIMEOUT,
          ErrorCode.READ_FAILURE,
          ErrorCode.WRITE_TIMEOUT,
          ErrorCode.WRITE_FAILURE);

  private final SimulatedCluster cluster;
  private final SimulatedWorld world;

  public CqlClient(SimulatedCluster cluster) {
    this.cluster = cluster;
    this.world = cluster.world();
  }

  /** Returns a random node that serves and knows a table; null if there is none. */
  public @Nullable SimulatedHost anyWith(String keyspace, String table) {
    List<SimulatedHost> hosts =
        cluster.serving().stream()
            .filter(host -> cluster.metadata(host).table(keyspace, table) != null)
            .toList();
    return hosts.isEmpty() ? null : hosts.get(world.random().nextInt(hosts.size()));
  }

  /** Sends a statement to a node that serves. {@code then} is called once, outside of the node. */
  public void send(
      SimulatedHost host, String cql, QueryParameters parameters, Consumer<Response> then) {
    send(host, null, cql, parameters, then);
  }

  /**
   * @param role the name of a role that the node knows; null for a client that may do everything
   */
  public void send(
      SimulatedHost host,
      @Nullable String role,
      String cql,
      QueryParameters parameters,
      Consumer<Response> then) {
    Once<Response> once = new Once<>(then);
    once.timeOut(cluster, TIMEOUT_NANOS, NO_ANSWER);
    QueryProcessor processor = cluster.node(host).queries().processor();
    ClientState client =
        new ClientState(
            new MemoryBudget(MEMORY_BYTES).open(), role == null ? null : login(host, role));
    // The port for clients plans a statement again if its table was truncated meanwhile.
    Consumer<Response> answer =
        response -> {
          if (RequestFailure.isRetired(response) && cluster.serves(host)) {
            send(host, role, cql, parameters, once);
          } else {
            once.accept(response);
          }
        };
    ResponseReceiver receiver =
        cluster.watch().receiver(host, response -> world.after(0, () -> answer.accept(response)));
    cluster
        .shard(host, world.random().nextInt(host.shardCount()))
        .execute(() -> processor.process(new Request.Query(cql, parameters), client, receiver));
  }

  /** Sends a statement if there is a host, and ignores a failure. */
  public void attempt(
      @Nullable SimulatedHost host, String cql, ConsistencyLevel level, Runnable succeeded) {
    if (host != null) {
      send(
          host,
          cql,
          QueryParameters.of(level),
          response -> {
            if (!(response instanceof Response.Failure)) {
              succeeded.run();
            }
          });
    }
  }

  private Login login(SimulatedHost host, String role) {
    return new Login(
        Objects.requireNonNull(cluster.metadata(host).roles().named(role)),
        "",
        InetAddress.getLoopbackAddress(),
        cluster.datacenter(host),
        new RoleUsage(world.nowNanos()));
  }

  public static boolean isExplainedByFaults(Response.Failure failure) {
    return EXPECTED.contains(failure.code()) || isOfMetadataRing(failure.message());
  }

  /** Returns whether an error tells the client that nothing was written. Drivers rely on that. */
  public static boolean hasNoEffect(Response.Failure failure) {
    return switch (failure.code()) {
      case UNAVAILABLE, OVERLOADED, IS_BOOTSTRAPPING, INVALID -> !failure.equals(NO_ANSWER);
      default -> false;
    };
  }

  /** An old schema excuses only the error that a table does not exist. */
  private static boolean isOfMetadataRing(String message) {
    return message.endsWith(Response.Failure.OLD_METADATA)
        ? message.contains("does not exist")
        : message.contains("the metadata ring");
  }

  /** Returns the rows of a page as texts, with {@code " | "} between the values. */
  public static List<String> lines(Response.Rows page) {
    return values(page).stream()
        .map(row -> row.stream().map(String::valueOf).collect(Collectors.joining(" | ")))
        .collect(Collectors.toCollection(ArrayList::new));
  }

  /** Returns the values of each row of a page. */
  public static List<List<@Nullable Object>> values(Response.Rows page) {
    List<List<@Nullable Object>> rows = new ArrayList<>();
    for (List<byte @Nullable []> encoded : encodedValues(page)) {
      List<@Nullable Object> row = new ArrayList<>();
      for (ColumnSpec column : page.metadata().columns()) {
        row.add(JavaValues.decode(column.type(), encoded.get(row.size())));
      }
      rows.add(row);
    }
    return rows;
  }

  static List<List<byte @Nullable []>> encodedValues(Response.Rows page) {
    ByteBuffer bytes = ByteBuffer.wrap(page.rows(), 0, page.rowsLength());
    List<List<byte @Nullable []>> rows = new ArrayList<>();
    while (rows.size() < page.rowCount()) {
      List<byte @Nullable []> row = new ArrayList<>();
      while (row.size() < page.metadata().columns().size()) {
        int length = bytes.getInt();
        byte[] value = length < 0 ? null : new byte[length];
        if (value != null) {
          bytes.get(value);
        }
        row.add(value);
      }
      rows.add(row);
    }
    return rows;
  }
}
