package io.quorate.tools.bench;

import io.quorate.client.Session;
import io.quorate.tools.cli.ClientCredentials;
import io.quorate.tools.cli.CommandFailed;
import io.quorate.tools.cli.Usage;
import io.quorate.tools.cluster.Contact;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.Spec;

/** {@code quorate bench schema}. */
@Command(
    name = "schema",
    sortOptions = false,
    description = {
      "Creates tables one by one. Measures how long each statement takes,",
      "and how long until all given nodes show the new schema version."
    })
final class SchemaBenchCommand implements Callable<Integer> {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  @Option(
      names = {"-h", "--host"},
      split = ",",
      paramLabel = "HOST[:PORT]",
      description = "the nodes; the first creates the tables (default: " + Contact.DEFAULT + ")")
  private List<String> hosts = new ArrayList<>();

  @Option(
      names = "--tables",
      paramLabel = "N",
      description = "number of tables that exist before measuring (default: ${DEFAULT-VALUE})")
  private int tables = 10;

  @Option(
      names = "--changes",
      paramLabel = "N",
      description = "number of tables to create and measure (default: ${DEFAULT-VALUE})")
  private int changes = 50;

  @Option(
      names = "--replication",
      paramLabel = "N",
      description = "replication factor (default: ${DEFAULT-VALUE})")
  private int replication = 1;

  @Option(names = "--keyspace", description = "keyspace to use (default: ${DEFAULT-VALUE})")
  private String keyspace = "bench_schema";

  @Mixin private ResultFile resultFile = new ResultFile();

  @ParentCommand private BenchCommand bench = new BenchCommand();

  @Spec private CommandSpec spec = CommandSpec.create();

  private final Histogram answered = new Histogram(3);
  private final Histogram agreed = new Histogram(3);

  @Override
  public Integer call() {
    Usage.require(
        spec, tables >= 0 && changes > 0 && replication > 0, "counts must be positive numbers");
    BenchCommand.checkKeyspace(keyspace, spec);
    List<Session> nodes = new ArrayList<>();
    try {
      List<InetSocketAddress> contacts = bench.contactPoints(hosts);
      ClientCredentials credentials = bench.credentials(contacts);
      for (InetSocketAddress host : contacts) {
        nodes.add(
            credentials
                .session()
                .contactPoint(host)
                .onlyContactPoints()
                .requestTimeout(TIMEOUT)
                .build());
      }
      run(nodes);
    } finally {
      nodes.forEach(Session::close);
    }
    return 0;
  }

  private void run(List<Session> nodes) {
    Session creator = nodes.getFirst();
    BenchWorkload.createKeyspace(creator, keyspace, replication);
    int there = countTables(creator);
    while (there < tables) {
      creator.execute(create(there++));
      if (there % 100 == 0) {
        spec.commandLine().getErr().printf(Locale.ROOT, "%,d tables%n", there);
      }
    }
    awaitAgreement(nodes, null);
    for (int i = 0; i < changes; i++) {
      UUID before = version(creator);
      long begin = System.nanoTime();
      creator.execute(create(there + i));
      answered.recordValue(microsSince(begin));
      awaitAgreement(nodes, before);
      agreed.recordValue(microsSince(begin));
    }
    report(nodes.size(), there);
  }

  private int countTables(Session session) {
    String query =
        "SELECT table_name FROM system_schema.tables WHERE keyspace_name = '" + keyspace + "'";
    return (int) session.execute(query).stream().count();
  }

  private String create(int number) {
    return String.format(
        Locale.ROOT,
        "CREATE TABLE IF NOT EXISTS %s.t%06d (key blob, seq int, value blob, note text,"
            + " PRIMARY KEY (key, seq))",
        keyspace,
        number);
  }

  private static long microsSince(long nanos) {
    return (System.nanoTime() - nanos) / 1_000;
  }

  static UUID version(Session node) {
    return Objects.requireNonNull(
        node.execute("SELECT schema_version FROM system.local WHERE key = 'local'")
            .rows()
            .getFirst()
            .getUuid("schema_version"));
  }

  /**
   * Polls all nodes until they show the same schema version, and it differs from the one before.
   */
  private static void awaitAgreement(List<Session> nodes, @Nullable UUID before) {
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    while (true) {
      List<UUID> versions = nodes.stream().map(SchemaBenchCommand::version).distinct().toList();
      if (versions.size() == 1 && !versions.getFirst().equals(before)) {
        return;
      }
      if (System.nanoTime() > deadline) {
        throw new CommandFailed("the nodes do not agree on the schema: " + versions);
      }
      LockSupport.parkNanos(TimeUnit.MICROSECONDS.toNanos(200));
    }
  }

  private record Results(int tables, int nodes, Latencies answeredUs, Latencies allAgreeUs) {}

  private record Latencies(long p50, long p99, long max) {
    static Latencies of(Histogram micros) {
      return new Latencies(
          micros.getValueAtPercentile(50), micros.getValueAtPercentile(99), micros.getMaxValue());
    }

    String text() {
      return String.format(Locale.ROOT, "p50 %,d · p99 %,d · max %,d", p50, p99, max);
    }
  }

  private void report(int nodes, int there) {
    Results results = new Results(there, nodes, Latencies.of(answered), Latencies.of(agreed));
    spec.commandLine()
        .getOut()
        .printf(
            Locale.ROOT,
            "%,d tables created at %,d, %d nodes; us%n  %-15s%s%n  %-15s%s%n",
            changes,
            there,
            nodes,
            "answered",
            results.answeredUs().text(),
            "all agree",
            results.allAgreeUs().text());
    spec.commandLine().getOut().flush();
    resultFile.write(results);
  }
}
