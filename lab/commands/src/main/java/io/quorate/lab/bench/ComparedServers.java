package io.quorate.lab.bench;

import io.quorate.protocol.ConsistencyLevel;
import io.quorate.tools.cli.ClientCredentials;
import io.quorate.tools.cli.CommandFailed;
import io.quorate.tools.cli.HostPort;
import io.quorate.tools.cli.Usage;
import io.quorate.tools.cli.UserTerminal;
import io.quorate.tools.cluster.Contact;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The options that name one or two servers, and the connections to these servers. */
final class ComparedServers implements AutoCloseable {
  private static final String DRIVER_CLASS = "com/datastax/oss/driver/api/core/CqlSession.class";
  private static final int TURNS = 3;

  @Option(
      names = {"-h", "--host"},
      split = ",",
      paramLabel = "HOST[:PORT]",
      description = "contact points (default: " + Contact.DEFAULT + ")")
  private List<String> hosts = new ArrayList<>();

  @Option(
      names = "--server-pid",
      split = ",",
      paramLabel = "PID",
      description = "report the CPU time of these processes together (Linux)")
  private List<Long> serverPids = new ArrayList<>();

  @Option(
      names = "--against",
      split = ",",
      paramLabel = "HOST[:PORT]",
      description = "contact points of a second server, which gets the same login, but no profile")
  private List<String> against = new ArrayList<>();

  @Option(
      names = "--against-pid",
      split = ",",
      paramLabel = "PID",
      description = "the processes of the second server")
  private List<Long> againstPids = new ArrayList<>();

  @Option(
      names = "--names",
      split = ",",
      paramLabel = "NAME",
      description = "names of the servers in the report (default: their addresses)")
  private List<String> names = new ArrayList<>();

  @Option(
      names = "--consistency",
      paramLabel = "LEVEL",
      description = "(default: ${DEFAULT-VALUE})")
  ConsistencyLevel consistency = ConsistencyLevel.ONE;

  @Option(
      names = "--replication",
      paramLabel = "N",
      description = "replication factor (default: ${DEFAULT-VALUE})")
  int replication = 1;

  @Option(names = "--keyspace", description = "keyspace to use (default: ${DEFAULT-VALUE})")
  String keyspace = "bench_suite";

  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec = CommandSpec.create();

  private final List<SuiteServer> servers = new ArrayList<>();

  /**
   * Checks the options, and connects to the servers. {@link SuiteServer.Plan} has the parameters.
   */
  List<SuiteServer> connect(long rows, @Nullable Integer inFlight, @Nullable Integer rate) {
    BenchCommand bench = (BenchCommand) spec.parent().userObject();
    SuiteServer.Plan plan =
        new SuiteServer.Plan(keyspace, replication, consistency, rows, inFlight, rate);
    BenchCommand.checkKeyspace(keyspace, spec);
    require(replication > 0, "--replication takes a positive number");
    require(againstPids.isEmpty() || !against.isEmpty(), "--against-pid needs --against");
    if (ComparedServers.class.getClassLoader().getResource(DRIVER_CLASS) == null) {
      throw new CommandFailed(
          "this command needs Apache's Java driver, which a release does not contain: run it from"
              + " the source tree, or set QUORATE_APACHE_DRIVER to a directory with the driver's"
              + " jars");
    }
    // These fail now, and not after minutes of loading.
    ProcessUsage.of(serverPids);
    ProcessUsage.of(againstPids);

    List<InetSocketAddress> first = bench.contactPoints(hosts);
    String usual = first.getFirst().getHostString() + ":" + first.getFirst().getPort();
    String name = hosts.isEmpty() ? usual : hosts.getFirst();
    connect(name, first, bench.credentials(first), serverPids, plan);
    if (!against.isEmpty()) {
      List<InetSocketAddress> second = HostPort.parse(against, Contact.NATIVE_PORT);
      connect(
          against.getFirst(), second, bench.credentialsWithoutProfile(second), againstPids, plan);
    }
    return List.copyOf(servers);
  }

  private void connect(
      String defaultName,
      List<InetSocketAddress> addresses,
      ClientCredentials credentials,
      List<Long> pids,
      SuiteServer.Plan plan) {
    String name = servers.size() < names.size() ? names.get(servers.size()) : defaultName;
    show("connecting to " + name);
    ApacheClient client = ApacheClient.connect(addresses, credentials, consistency);
    servers.add(new SuiteServer(name, client, pids, plan));
  }

  /**
   * Measures the servers in turns, in the order A B, B A, A B and so on. A failure ends the
   * command.
   *
   * @param warmUps the number of first turns that do not count
   * @param requests those of each server
   */
  List<SuiteResult> inTurns(
      String request,
      int warmUps,
      int inFlight,
      double seconds,
      List<? extends LoadGenerator.Source> requests) {
    List<SuiteResult> results =
        new ArrayList<>(Collections.nCopies(servers.size(), SuiteResult.of()));
    for (int turn = 1 - warmUps; turn <= TURNS; turn++) {
      for (SuiteServer server : turn % 2 == 0 ? servers.reversed() : servers) {
        int index = servers.indexOf(server);
        String step = request + " on " + server.name;
        show(step + ": " + (turn > 0 ? "turn " + turn : "warm-up"));
        SuiteResult.Turn measured = server.turn(step, requests.get(index), inFlight, seconds);
        if (turn > 0) {
          results.set(index, results.get(index).plus(measured));
        }
      }
    }
    return results;
  }

  void require(boolean isValid, String message) {
    Usage.require(spec, isValid, message);
  }

  void print(String text) {
    show("");
    spec.commandLine().getOut().print(text);
    spec.commandLine().getOut().flush();
  }

  /** Replaces the line of progress, if there is a terminal. */
  void show(String progress) {
    UserTerminal.showProgress(spec.commandLine().getErr(), progress);
  }

  @Override
  public void close() {
    show("");
    servers.forEach(SuiteServer::close);
  }
}
