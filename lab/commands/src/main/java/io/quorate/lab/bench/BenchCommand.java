package io.quorate.lab.bench;

import io.quorate.client.Session;
import io.quorate.client.SessionBuilder;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.tools.cli.Amounts;
import io.quorate.tools.cli.ClientCredentials;
import io.quorate.tools.cli.CommandFailed;
import io.quorate.tools.cli.SeparateSubcommands;
import io.quorate.tools.cli.Usage;
import io.quorate.tools.cli.UserTerminal;
import io.quorate.tools.cluster.Contact;
import io.quorate.tools.cluster.CredentialOptions;
import io.quorate.tools.cluster.ProfileOption;
import io.quorate.tools.cluster.Suspension;
import java.io.PrintWriter;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code quorate bench}. */
@Command(
    name = "bench",
    subcommands = {
      SuiteCommand.class,
      LastingCommand.class,
      VectorsCommand.class,
      FootprintCommand.class
    },
    sortOptions = false,
    description = {
      "Puts a load on a cluster and measures it. Works with any CQL server: Quorate, Cassandra.",
      "Keys are 16-byte blobs, statements are prepared. Reads need data: --prepare writes it."
    })
public final class BenchCommand implements Callable<Integer>, SeparateSubcommands {
  private static final int LOAD_CONCURRENCY = 128;

  private enum Distribution {
    UNIFORM,
    ZIPFIAN
  }

  @Parameters(
      arity = "0..1",
      paramLabel = "WORKLOAD",
      description = "${COMPLETION-CANDIDATES} (default: ${DEFAULT-VALUE})")
  private BenchWorkload.Kind kind = BenchWorkload.Kind.WRITE;

  @Option(
      names = {"-h", "--host"},
      split = ",",
      paramLabel = "HOST[:PORT]",
      description = "contact points (default: " + Contact.DEFAULT + ")")
  private List<String> hosts = new ArrayList<>();

  @Option(
      names = "--keys",
      paramLabel = "N",
      description = "number of keys (default: ${DEFAULT-VALUE})")
  private long keys = 100_000;

  @Option(
      names = "--value-bytes",
      paramLabel = "N",
      description = "size of a value (default: ${DEFAULT-VALUE})")
  private int valueBytes = 100;

  @Option(
      names = "--compressible",
      paramLabel = "PERCENT",
      description =
          "share of a value that is one repeated byte; the rest is random (default:"
              + " ${DEFAULT-VALUE})")
  private int compressiblePercent = 0;

  @Option(
      names = "--slice-rows",
      paramLabel = "N",
      description = "rows for each request of slice and scan (default: ${DEFAULT-VALUE})")
  private int sliceRows = 100;

  @Option(
      names = "--index",
      paramLabel = "KIND",
      description = "for tagged and search: ${COMPLETION-CANDIDATES} (default: ${DEFAULT-VALUE})")
  private BenchWorkload.Index index = BenchWorkload.Index.SAI;

  @Option(
      names = "--requests",
      paramLabel = "N",
      description = "stop after this number of requests")
  private @Nullable Long requests;

  @Option(
      names = "--seconds",
      paramLabel = "N",
      description = "stop after this time (default: 10, without --requests)")
  private @Nullable Integer seconds;

  @Option(
      names = "--warmup",
      paramLabel = "SECONDS",
      description = "time before measuring (default: ${DEFAULT-VALUE})")
  private int warmupSeconds = 3;

  @Option(
      names = "--concurrency",
      paramLabel = "N",
      description = "requests in flight (default: ${DEFAULT-VALUE})")
  private int concurrency = 64;

  @Option(
      names = "--rate",
      paramLabel = "N",
      description =
          "requests a second; latency is then measured from when each was due (default: as fast as"
              + " answers arrive)")
  private @Nullable Integer rate;

  @Option(
      names = "--consistency",
      paramLabel = "LEVEL",
      description = "(default: ${DEFAULT-VALUE})")
  private ConsistencyLevel consistency = ConsistencyLevel.ONE;

  @Option(
      names = "--distribution",
      description = "distribution of keys: ${COMPLETION-CANDIDATES} (default: ${DEFAULT-VALUE})")
  private Distribution distribution = Distribution.UNIFORM;

  @Option(
      names = "--connections",
      paramLabel = "N",
      description = "to each node (default: ${DEFAULT-VALUE})")
  private int connections = 1;

  @Option(
      names = "--stalled",
      paramLabel = "N",
      description =
          "additional connections that request rows and never read an answer (default:"
              + " ${DEFAULT-VALUE})")
  private int stalled = 0;

  @Option(
      names = "--replication",
      paramLabel = "N",
      description = "replication factor (default: ${DEFAULT-VALUE})")
  private int replication = 1;

  @Option(names = "--keyspace", description = "keyspace to use (default: ${DEFAULT-VALUE})")
  private String keyspace = "bench";

  @Option(names = "--prepare", description = "write all keys before measuring")
  private boolean prepare;

  @Option(names = "--no-setup", description = "do not create the keyspace and the tables")
  private boolean noSetup;

  @Option(
      names = "--server-pid",
      split = ",",
      paramLabel = "PID",
      description = "report CPU and memory of these processes (Linux)")
  private List<Long> serverPids = new ArrayList<>();

  @Option(
      names = "--every",
      paramLabel = "SECONDS",
      description = "also print the results of each interval of this length")
  private @Nullable Integer everySeconds;

  @Option(
      names = "--pause-pid",
      paramLabel = "PID",
      description =
          "suspend this process for 100 ms in each second of the measurement, as garbage"
              + " collections would")
  private @Nullable Long pausePid;

  @Mixin private ResultFile resultFile = new ResultFile();

  @Option(names = "--seed", description = "seed of the random keys (default: ${DEFAULT-VALUE})")
  private long seed = 1;

  @Mixin private ProfileOption profile = ProfileOption.withoutInstalledNode();

  @Mixin private CredentialOptions login = new CredentialOptions();

  @Spec private CommandSpec spec = CommandSpec.create();

  /** Returns the given hosts, or by default the node of the profile or of the local cluster. */
  List<InetSocketAddress> contactPoints(List<String> given) {
    return profile.contactPoints(given);
  }

  ClientCredentials credentials(List<InetSocketAddress> servers) {
    return profile.credentials(login, servers);
  }

  /** Returns the credentials for a second cluster, which must not get the login of a profile. */
  ClientCredentials credentialsWithoutProfile(List<InetSocketAddress> servers) {
    return login.resolve(Contact.loginAt(null, servers));
  }

  @Override
  public Integer call() {
    check();
    if (pausePid != null) {
      // Fails now, and not after minutes of preparation, if the process cannot be signalled.
      Suspension.resume(pausePid);
    }
    List<InetSocketAddress> servers = contactPoints(hosts);
    ClientCredentials credentials = credentials(servers);
    if (stalled > 0 && !credentials.equals(ClientCredentials.NONE)) {
      throw new CommandFailed("--stalled works only without a login and without TLS");
    }
    SessionBuilder builder =
        credentials
            .session()
            .clientTimestamps() // like the drivers that other benchmarks use
            .connectionsPerNode(connections)
            .requestTimeout(Duration.ofSeconds(20));
    servers.forEach(builder::contactPoint);
    try (Session session = builder.build()) {
      if (!noSetup) {
        BenchWorkload.createSchema(session, keyspace, replication);
        if (kind == BenchWorkload.Kind.TAGGED || kind == BenchWorkload.Kind.SEARCH) {
          BenchWorkload.createTagged(session, keyspace, index);
        }
      }
      Measurements measured;
      BenchWorkload workload = workload(session);
      try (StalledConnections _ =
          StalledConnections.open(stalled, servers, "SELECT * FROM " + keyspace + ".rows")) {
        measured = run(session, workload);
      }
      spec.commandLine().getOut().print(measured.text());
      spec.commandLine().getOut().flush();
      resultFile.write(measured.json());
      if (measured.whole().operations() == 0) {
        throw new CommandFailed("no request succeeded: " + measured.errors());
      }
    }
    return 0;
  }

  private void check() {
    Usage.require(
        spec,
        LongStream.of(keys, sliceRows, concurrency, connections, replication).allMatch(n -> n > 0)
            && Stream.<@Nullable Number>of(rate, requests, seconds, everySeconds, pausePid)
                .allMatch(n -> n == null || n.longValue() > 0)
            && LongStream.of(valueBytes, compressiblePercent, stalled, warmupSeconds)
                .allMatch(n -> n >= 0)
            && compressiblePercent <= 100,
        "counts, sizes, times and process IDs must be positive numbers, percents up to 100");
    checkKeyspace(keyspace, spec);
  }

  static void checkKeyspace(String keyspace, CommandSpec spec) {
    Usage.require(
        spec,
        keyspace.matches("[a-z][a-z0-9_]{0,47}"),
        "--keyspace takes lower-case letters, digits and '_'");
  }

  private BenchWorkload workload(Session session) {
    KeyChooser chooser =
        distribution == Distribution.UNIFORM
            ? new KeyChooser.Uniform(keys)
            : KeyChooser.Zipfian.of(keys);
    return new BenchWorkload(
        kind,
        chooser,
        consistency,
        valueBytes,
        compressiblePercent,
        sliceRows,
        keyspace,
        index,
        session);
  }

  private Measurements run(Session session, BenchWorkload workload) {
    if (prepare) {
      load(session, workload);
    }
    LoadGenerator.Source source =
        (number, random) -> session.executeAsync(workload.next(number, random));
    if (warmupSeconds > 0) {
      LoadGenerator warmup = new LoadGenerator();
      warmup.start(rate, concurrency, Long.MAX_VALUE, seed, source);
      follow(warmup, "warming up", warmupSeconds, null);
    }
    LoadGenerator generator = new LoadGenerator();
    try (RepeatedPause _ =
        pausePid == null ? null : RepeatedPause.start(pausePid, generator::stop)) {
      return measure(generator, source);
    }
  }

  private void load(Session session, BenchWorkload workload) {
    LoadGenerator loader = new LoadGenerator();
    long count = BenchWorkload.loadCount(kind, keys, sliceRows);
    loader.start(
        null,
        LOAD_CONCURRENCY,
        count,
        seed,
        (number, _) -> session.executeAsync(workload.load(number)));
    follow(loader, "writing " + Amounts.count(count) + " rows", Integer.MAX_VALUE, null);
    loader.requireNoFailure();
  }

  private Measurements measure(LoadGenerator generator, LoadGenerator.Source source) {
    IntervalSeries series =
        everySeconds == null
            ? null
            : new IntervalSeries(generator, serverPids, spec.commandLine().getOut());
    MachineTime machineBefore = MachineTime.now();
    ProcessUsage before = ProcessUsage.of(serverPids);
    long cpuBefore = ProcessUsage.cpuMicros(ProcessHandle.current());
    long begin = System.nanoTime();
    generator.start(
        rate, concurrency, requests != null ? requests : Long.MAX_VALUE, seed + 1, source);
    int limitSeconds = seconds != null ? seconds : requests != null ? Integer.MAX_VALUE : 10;
    follow(generator, "measuring", limitSeconds, series);
    double took = (System.nanoTime() - begin) / 1e9;
    long cpu = ProcessUsage.cpuMicros(ProcessHandle.current()) - cpuBefore;
    ProcessUsage used = ProcessUsage.since(before, serverPids);
    if (series != null) {
      series.next();
    }
    return new Measurements(
        title(),
        new Interval(took, took, generator.latencyMicros(), generator.failed(), used),
        generator.errors(),
        cpu,
        MachineTime.now().stolenShareSince(machineBefore),
        series == null ? List.of() : series.intervals());
  }

  /**
   * Waits until a load has ended, and stops it when its time is over. Prints its progress once a
   * second if stderr is a terminal.
   *
   * @param series gets its intervals, except for the last one
   */
  private void follow(
      LoadGenerator generator, String step, int limitSeconds, @Nullable IntervalSeries series) {
    PrintWriter err = spec.commandLine().getErr();
    long begin = System.nanoTime();
    long last = 0;
    try {
      for (long second = 1; !generator.endsBy(begin + TimeUnit.SECONDS.toNanos(second)); second++) {
        if (second >= limitSeconds) {
          generator.stop();
        } else if (series != null && everySeconds != null && second % everySeconds == 0) {
          UserTerminal.showProgress(err, "");
          series.next();
        }
        long done = generator.completed();
        UserTerminal.showProgress(
            err,
            String.format(
                Locale.ROOT,
                "%s: %,d ops/s, %,d done, %,d failed",
                step,
                done - last,
                done,
                generator.failed()));
        last = done;
      }
    } finally {
      generator.stop();
      UserTerminal.showProgress(err, "");
    }
  }

  private String title() {
    return String.format(
        Locale.ROOT,
        "%s at %s, %s, %,d keys %s, %d-byte values%s, %d connection%s a node%s",
        kind.name().toLowerCase(Locale.ROOT),
        consistency,
        rate == null ? concurrency + " in flight" : Amounts.count(rate) + " requests a second",
        keys,
        distribution.name().toLowerCase(Locale.ROOT),
        valueBytes,
        compressiblePercent == 0 ? "" : " (" + compressiblePercent + " % compressible)",
        connections,
        connections == 1 ? "" : "s",
        pausePid == null
            ? ""
            : ", process %s paused for %s ms each second"
                .formatted(pausePid, RepeatedPause.PAUSE_MILLIS));
  }
}
