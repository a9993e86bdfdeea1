package io.quorate.simulation;

import io.quorate.environment.Randomness;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.ErrorCode;
import io.quorate.protocol.QueryParameters;
import io.quorate.protocol.Response;
import io.quorate.simulation.cluster.CqlClient;
import io.quorate.simulation.cluster.Story;
import io.quorate.simulation.model.ModelWrite;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Clients that write the table {@code t} of a keyspace, and compare its answers with a model.
 *
 * <p>The comparison is exact although writes time out. A partition has one write at a time, which
 * is repeated with later timestamps until a quorum has acknowledged it. So each quorum has the rows
 * of the model, except for the rows that an unfinished write touches. A comparison leaves out the
 * rows that had such a write at any time during the query.
 */
abstract class ModelClients implements Actor {
  /** The number of queries that must be answered after the faults. */
  static final int LAST_QUERIES = 30;

  private static final int WRITERS = 3;
  private static final int ATTEMPTS_UNDER_FAULTS = 3;
  private static final int ATTEMPTS_AT_THE_END = 60;

  final Simulation run;
  final Randomness random;
  final Story story;
  final String keyspace;
  final ConsistencyLevel readLevel;
  private final CqlClient client;
  private final long[] timestampsMicros;

  /** The unfinished writes, by their partitions. */
  private final Map<Integer, ModelWrite> writing = new TreeMap<>();

  private final List<PagedRead> reads = new ArrayList<>();

  ModelClients(Simulation run, String keyspace, int partitions) {
    this.run = run;
    this.keyspace = keyspace;
    random = run.world.random();
    story = run.story;
    readLevel = run.has(NegativeControl.LEVEL_ONE) ? ConsistencyLevel.ONE : ConsistencyLevel.QUORUM;
    client = new CqlClient(run.cluster);
    timestampsMicros = new long[partitions];
  }

  /** Applies a random write to a partition of the model. */
  abstract ModelWrite changeModel(int key);

  @Override
  public void begin(Simulation run) {
    IntStream.range(0, WRITERS).forEach(writer -> write());
  }

  @Override
  public boolean isIdle() {
    return writing.isEmpty();
  }

  String readRepairOption() {
    return "read_repair = " + (run.has(Setting.NO_READ_REPAIR) ? "'NONE'" : "'BLOCKING'");
  }

  void later(int mostMillis, Runnable task) {
    run.after(1L + random.nextInt(mostMillis), task);
  }

  private @Nullable SimulatedHost anyHost() {
    return client.anyWith(keyspace, "t");
  }

  /** Returns whether a statement has failed. An error that no fault explains is a violation. */
  private boolean hasFailed(String cql, Response response) {
    if (response instanceof Response.Failure failure && !CqlClient.isExplainedByFaults(failure)) {
      story.violate(
          "unexpected error: " + cql + " fails with " + failure.code() + ": " + failure.message());
    }
    return response instanceof Response.Failure;
  }

  private void write() {
    if (!run.isWorking()) {
      return;
    }
    int key = random.nextInt(timestampsMicros.length);
    if (!writing.containsKey(key)) {
      ModelWrite write = changeModel(key);
      writing.put(key, write);
      reads.forEach(read -> read.meet(write));
      write(key, write.cql());
    } else {
      later(100 * run.crowd(), this::write);
    }
  }

  private void write(int key, String cql) {
    SimulatedHost host = anyHost();
    long micros =
        host == null
            ? QueryParameters.NO_TIMESTAMP
            : run.cluster.node(host).coordinator().nextTimestampMicros();
    if (host == null || micros == QueryParameters.NO_TIMESTAMP) {
      later(100, () -> write(key, cql));
      return;
    }
    timestampsMicros[key] = Math.max(timestampsMicros[key] + 1, micros);
    client.send(
        host,
        cql,
        QueryParameters.of(ConsistencyLevel.QUORUM).withTimestamp(timestampsMicros[key]),
        response -> {
          if (hasFailed(cql, response)) {
            story.count("failed_writes");
            later(300, () -> write(key, cql));
          } else {
            story.count("writes");
            writing.remove(key);
            later(100 * run.crowd(), this::write);
          }
        });
  }

  /** Creates or drops an index or a view. {@code then} receives whether this was acknowledged. */
  void change(String cql, Consumer<Boolean> then) {
    SimulatedHost host = anyHost();
    if (host == null) {
      then.accept(false);
      return;
    }
    story.tell(cql);
    client.send(
        host,
        cql,
        QueryParameters.of(ConsistencyLevel.QUORUM),
        response -> {
          if (response instanceof Response.SchemaChanged) {
            story.count(cql.startsWith("CREATE") ? "created_indexes" : "dropped_indexes");
          }
          then.accept(!hasFailed(cql, response));
        });
  }

  /** Repeats a statement once a second until it succeeds. */
  void insist(String cql, Consumer<Consumer<Boolean>> attempt) {
    for (int attempts = 1; !run.result(Simulation.SETTLE_SECONDS, cql, attempt); attempts++) {
      if (attempts == ATTEMPTS_AT_THE_END) {
        throw new Simulation.Stuck("a statement fails without faults: " + cql);
      }
      run.runSeconds(1);
    }
  }

  private @Nullable TableMetadata tableAt(SimulatedHost host) {
    return run.cluster.serves(host) ? run.cluster.metadata(host).table(keyspace, "t") : null;
  }

  /**
   * Returns whether a node lacked an index or a view at some time between two states of its table.
   * A definition that was dropped and created again may be equal, but is another object.
   */
  @SuppressWarnings("ReferenceEquality")
  private static boolean wasAbsent(
      String name, @Nullable TableMetadata before, @Nullable TableMetadata after) {
    Object first = definition(before, name);
    return first == null || first != definition(after, name);
  }

  private static @Nullable Object definition(@Nullable TableMetadata table, String cqlName) {
    if (table == null) {
      return null;
    }
    String name = cqlName.toLowerCase(Locale.ROOT);
    TableMetadata view = table.view(name);
    return view == null ? table.index(name) : view.definition();
  }

  /** A query in progress. Each page comes from a random node. */
  abstract class PagedRead {
    /** The keys of the rows that a check leaves out. */
    final Set<List<Integer>> changing = new LinkedHashSet<>();

    final List<String> answer = new ArrayList<>();
    byte @Nullable [] pagingState;
    private Consumer<Boolean> then = isAnswered -> {};
    private int failures;

    abstract String cql();

    abstract QueryParameters parameters();

    /** Returns the name of the index or view whose absence would explain an error, or null. */
    abstract @Nullable String reportedMissing(String error);

    /** Checks a page, which is part of the answer already. Returns whether another page follows. */
    abstract boolean continuesAfter(Response.Rows page);

    /** Notes an unfinished write. The model has had no later write of its partition. */
    void meet(ModelWrite write) {
      changing.addAll(write.rows());
    }

    /** Reads and checks all pages. {@code ended} receives whether all have come. */
    void start(Consumer<Boolean> ended) {
      then = ended;
      writing.values().forEach(this::meet);
      reads.add(this);
      nextPage();
    }

    private void nextPage() {
      SimulatedHost host = anyHost();
      if (host == null) {
        fail("no_node");
      } else {
        TableMetadata before = tableAt(host);
        client.send(host, cql(), parameters(), page -> received(page, before, tableAt(host)));
      }
    }

    private void received(
        Response response, @Nullable TableMetadata before, @Nullable TableMetadata after) {
      if (response instanceof Response.Failure failure) {
        String name =
            failure.code() == ErrorCode.INVALID ? reportedMissing(failure.message()) : null;
        boolean lacksIndex = name != null && wasAbsent(name, before, after);
        if ((lacksIndex || hasFailed(cql(), failure)) && ++failures < ATTEMPTS_UNDER_FAULTS) {
          nextPage();
        } else {
          fail(lacksIndex ? "no_index" : failure.code().name().toLowerCase(Locale.ROOT));
        }
        return;
      }
      Response.Rows page = (Response.Rows) response;
      answer.addAll(CqlClient.lines(page));
      pagingState = page.pagingState();
      if (continuesAfter(page)) {
        nextPage();
      } else {
        story.count("checked_" + keyspace);
        end(true);
      }
    }

    private void fail(String reason) {
      story.count("failed_reads");
      story.count("failed_reads_" + reason);
      end(false);
    }

    private void end(boolean isAnswered) {
      reads.remove(this);
      then.accept(isAnswered);
    }
  }
}
