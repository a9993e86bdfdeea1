package io.quorate.simulation;

import io.quorate.coordinator.request.ClusterView;
import io.quorate.cql.functions.TimeUuids;
import io.quorate.environment.Randomness;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.environment.simulated.SimulatedWorld;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.CustomPayload;
import io.quorate.protocol.ErrorCode;
import io.quorate.protocol.QueryParameters;
import io.quorate.protocol.Response;
import io.quorate.simulation.cluster.CqlClient;
import io.quorate.simulation.cluster.SimulatedCluster;
import io.quorate.simulation.model.RandomQuery;
import java.util.List;
import java.util.Locale;
import java.util.LongSummaryStatistics;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Runs clients, and sends the statements of transactions to random nodes. It checks the answers
 * that need no history: a repetition gets the first answer, and a valid statement is never refused
 * as invalid.
 */
final class TransactionClients {
  /** The table that is truncated and dropped. A statement may find that it is missing. */
  static final String ERASABLE = "lists.erasable";

  private static final long LIMIT_NANOS = TimeUnit.SECONDS.toNanos(60);
  private static final Response NO_NODE = new Response.Failure(ErrorCode.UNAVAILABLE, "no node");
  private static final Pattern MISSING =
      Pattern.compile("does(n't| not) exist|Undefined column name");
  private static final Pattern UNCHANGED =
      Pattern.compile("(?i)nothing was (changed|done|dropped)");

  private final SimulatedCluster cluster;
  private final SimulatedWorld world;
  private final Randomness random;
  private final CqlClient client;
  private final Predicate<SimulatedHost> isNear;
  private final ConsistencyLevel serial;

  private boolean isWorking = true;
  private int running;
  private int requestIds;

  /**
   * @param serial SERIAL or LOCAL_SERIAL
   * @param isNear selects the nodes that clients connect to
   */
  TransactionClients(
      SimulatedCluster cluster, ConsistencyLevel serial, Predicate<SimulatedHost> isNear) {
    this.cluster = cluster;
    this.world = cluster.world();
    this.random = world.random();
    this.client = new CqlClient(cluster);
    this.serial = serial;
    this.isNear = isNear;
  }

  ConsistencyLevel serial() {
    return serial;
  }

  ConsistencyLevel quorum() {
    return serial == ConsistencyLevel.SERIAL
        ? ConsistencyLevel.QUORUM
        : ConsistencyLevel.LOCAL_QUORUM;
  }

  /** Returns the metadata epochs of the nodes that serve. */
  LongSummaryStatistics epochs() {
    return cluster.serving().stream()
        .mapToLong(host -> cluster.metadata(host).epoch())
        .summaryStatistics();
  }

  void count(String name) {
    cluster.story().count(name);
  }

  void violate(String violation) {
    cluster.story().violate(violation);
  }

  /**
   * Starts a client that works until {@link #end}, with random pauses.
   *
   * @param step runs its argument when it has ended
   */
  void start(int mostPauseMillis, Consumer<Runnable> step) {
    running++;
    later(
        mostPauseMillis,
        () -> {
          if (isWorking) {
            step.accept(() -> {
              running--;
              start(mostPauseMillis, step);
            });
          } else {
            running--;
          }
        });
  }

  private void later(int mostMillis, Runnable task) {
    world.after(random.nextLong(TimeUnit.MILLISECONDS.toNanos(mostMillis)), task);
  }

  void end() {
    isWorking = false;
  }

  boolean haveEnded() {
    return running == 0;
  }

  /** Sends a statement once at a quorum. {@code then} runs at the end, also after a failure. */
  void attempt(String cql, Runnable then, Consumer<Response> succeeded) {
    send(
        cql,
        quorum(),
        response -> {
          if (!(response instanceof Response.Failure)) {
            succeeded.accept(response);
          }
          then.run();
        });
  }

  /** Sends a statement once. */
  void send(String cql, ConsistencyLevel level, Consumer<Response> then) {
    send(cql, level, null, then);
  }

  private void send(
      String cql, ConsistencyLevel level, @Nullable UUID requestId, Consumer<Response> then) {
    List<SimulatedHost> hosts = cluster.serving().stream().filter(isNear).toList();
    if (hosts.isEmpty()) {
      later(200, () -> then.accept(NO_NODE));
      return;
    }
    SimulatedHost host = RandomQuery.any(hosts, random);
    client.send(
        host,
        cql,
        parameters(level, serial, requestId),
        response -> {
          if (response instanceof Response.Failure failure) {
            failed(host, cql, failure);
            later(100, () -> then.accept(response));
          } else {
            then.accept(response);
          }
        });
  }

  static QueryParameters parameters(
      ConsistencyLevel level, ConsistencyLevel serial, @Nullable UUID requestId) {
    return QueryParameters.of(
        level,
        serial,
        QueryParameters.NO_NOW,
        requestId == null ? null : new CustomPayload(requestId, null));
  }

  /** Counts a failure, and ends the run if no fault explains it. */
  void failed(SimulatedHost host, String cql, Response.Failure failure) {
    count("failures");
    count("failures_" + failure.code().name().toLowerCase(Locale.ROOT));
    boolean isExpected =
        isOfFault(failure)
            || (isChangeOfSchema(cql) && isRefusedChange(failure))
            || switch (failure.code()) {
              case IS_BOOTSTRAPPING -> failure.message().contains("ahead of the other");
              case TRUNCATE_ERROR -> cql.startsWith("TRUNCATE");
              case INVALID ->
                  (cql.contains(FutureTimestamps.KEYSPACE + ".")
                          && failure.message().contains("is in the future"))
                      || (mayNameMissingObject(cql) && MISSING.matcher(failure.message()).find());
              default -> false;
            };
    if (!isExpected) {
      throw new Simulation.Stuck(
          "unexpected error: %s answers %s to %s".formatted(host.name(), failure, cql));
    }
  }

  /** Returns whether a fault can make any statement fail like this. */
  static boolean isOfFault(Response.Failure failure) {
    return switch (failure.code()) {
      case UNAVAILABLE, OVERLOADED, READ_TIMEOUT, WRITE_TIMEOUT, CAS_WRITE_UNKNOWN -> true;
      case IS_BOOTSTRAPPING -> failure.message().equals(ClusterView.LEFT_BEHIND);
      case READ_FAILURE, WRITE_FAILURE -> true;
      default -> false;
    };
  }

  /** Returns whether an error says that a change of the schema was not made. */
  static boolean isRefusedChange(Response.Failure failure) {
    return UNCHANGED.matcher(failure.message()).find();
  }

  private static boolean mayNameMissingObject(String cql) {
    return isChangeOfSchema(cql) || cql.contains(ERASABLE) || cql.contains(UndoClients.PREFIX);
  }

  private static boolean isChangeOfSchema(String cql) {
    return List.of("CREATE", "ALTER", "DROP", "TRUNCATE").stream().anyMatch(cql::startsWith);
  }

  /**
   * Sends a transaction that may write with a request id, until it has an answer or its table is
   * gone. Some transactions are also sent while they still run, or after their answer.
   */
  void repeat(String cql, Consumer<Response> then) {
    long micros = cluster.clock(cluster.hosts().getFirst()).wallMicros();
    Repetitions repetitions = new Repetitions(cql, TimeUuids.at(micros, ++requestIds), then);
    repetitions.next();
    if (random.nextInt(5) == 0) {
      later(5 << random.nextInt(7), repetitions::next);
    }
  }

  private final class Repetitions {
    private final String cql;
    private final UUID id;
    private final Consumer<Response> then;
    private @Nullable Response first;

    Repetitions(String cql, UUID id, Consumer<Response> then) {
      this.cql = cql;
      this.id = id;
      this.then = then;
    }

    void next() {
      send(cql, quorum(), id, this::answered);
    }

    private void answered(Response response) {
      if (first != null) {
        compare(first, response);
      } else if (response instanceof Response.Failure failure
          && failure.code() != ErrorCode.INVALID) {
        next();
      } else {
        first = response;
        then.accept(response);
      }
    }

    private void compare(Response one, Response other) {
      if (one instanceof Response.Rows && other instanceof Response.Rows) {
        count("repeated_answers");
        if (!rows(one).equals(rows(other))) {
          violate("two answers: %s gets %s and %s".formatted(cql, rows(one), rows(other)));
        }
      }
    }
  }

  /** Runs the simulation until a statement succeeds, and returns its rows. */
  List<List<String>> execute(String cql, ConsistencyLevel level) {
    return rows(succeed(cql, level));
  }

  /** Runs the simulation until a statement succeeds, and returns its answer. */
  Response succeed(String cql, ConsistencyLevel level) {
    long limitNanos = cluster.deadline(LIMIT_NANOS);
    while (true) {
      Response response =
          Objects.requireNonNull(cluster.result(LIMIT_NANOS, then -> send(cql, level, then)));
      if (!(response instanceof Response.Failure failure)) {
        return response;
      }
      if (world.nowNanos() > limitNanos) {
        throw new Simulation.Stuck("a statement fails without faults: " + cql + ", " + failure);
      }
    }
  }

  /** Returns the values of each row as texts. */
  static List<List<String>> rows(Response response) {
    return response instanceof Response.Rows page
        ? CqlClient.lines(page).stream().map(line -> List.of(line.split(" \\| "))).toList()
        : List.of();
  }
}
