package io.quorate.tools;

import io.quorate.admin.api.AdminRoute;
import io.quorate.admin.api.ClusterAnswers;
import io.quorate.admin.api.ClusterAnswers.NodeStatus;
import io.quorate.admin.api.NodeAnswers;
import io.quorate.admin.api.OwnershipAnswers;
import io.quorate.environment.Endpoint;
import io.quorate.environment.real.PemFiles;
import io.quorate.tools.cli.AdminClient;
import io.quorate.tools.cli.ClientCredentials;
import io.quorate.tools.cli.CommandFailed;
import io.quorate.tools.cli.LocalLogin;
import io.quorate.tools.cli.QuorateCommand;
import io.quorate.tools.cluster.CredentialOptions;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code quorate kubernetes}: the steps that the Helm chart runs in its pods. */
@Command(name = "kubernetes", hidden = true, description = "Helper commands for the Helm chart.")
final class KubernetesCommands extends QuorateCommand {
  private static final String ZONE_LABEL = "topology.kubernetes.io/zone";
  private static final Path API_FILES = Path.of("/run/kubernetes-api");
  private static final int SEEDS = 3;
  private static final int ADMIN_PORT = 7080;
  private static final int ANSWER_MILLIS = 30_000;
  private static final int POLL_MILLIS = 2_000;

  /** The part of a Node object of Kubernetes that has its labels. */
  public record Machine(Metadata metadata) {
    public record Metadata(@Nullable Map<String, String> labels) {}
  }

  /** Returns a client of Kubernetes with the present token, which expires after an hour. */
  private static AdminClient api() throws IOException {
    String host = System.getenv("KUBERNETES_SERVICE_HOST");
    String port = System.getenv("KUBERNETES_SERVICE_PORT");
    if (host == null || port == null) {
      throw new CommandFailed("this command works only in a pod of the Helm chart");
    }
    ClientCredentials account =
        new ClientCredentials(
            null,
            "",
            Files.readString(API_FILES.resolve("token")),
            PemFiles.clientContext(API_FILES.resolve("ca.crt"), null));
    return new AdminClient(host, Integer.parseInt(port), ANSWER_MILLIS, account);
  }

  @Command(description = "Replaces the outdated pods of a StatefulSet, one at a time.")
  void restart(
      @Parameters(paramLabel = "NAMESPACE") String namespace,
      @Parameters(paramLabel = "STATEFUL_SET") String name)
      throws IOException, InterruptedException {
    PodRestarts restarts = new PodRestarts(namespace, name);
    String said = "";
    for (String news = restarts.step(api()); news != null; news = restarts.step(api())) {
      if (!news.equals(said)) {
        out().println(news);
        said = news;
      }
      Thread.sleep(POLL_MILLIS);
    }
  }

  @Command(description = "Prints the zone of a machine. A pod cannot see this label otherwise.")
  void zone(@Parameters(paramLabel = "MACHINE") String machine) throws IOException {
    Map<String, String> labels =
        api().send(AdminRoute.get("/api/v1/nodes/" + machine, Machine.class)).metadata().labels();
    String zone = labels == null ? null : labels.get(ZONE_LABEL);
    if (zone == null) {
      throw new CommandFailed(
          machine + " has no label " + ZONE_LABEL + ": add it, or set rackFromZone to false");
    }
    out().println(zone);
  }

  @Command(description = "Decommissions the nodes that a StatefulSet scale-down will remove.")
  int shrink(
      @Parameters(paramLabel = "STATEFUL_SET") String name,
      @Parameters(paramLabel = "REPLICAS") int replicas) {
    IntFunction<String> hosts = pod -> name + "-" + pod + "." + name + "-nodes";
    Function<String, AdminClient> clients =
        host ->
            new AdminClient(
                host, ADMIN_PORT, ANSWER_MILLIS, new CredentialOptions().resolve(LocalLogin.NONE));
    List<NodeStatus> nodes;
    try {
      List<AdminClient> seeds = IntStream.range(0, SEEDS).mapToObj(hosts).map(clients).toList();
      nodes = firstReady(seeds).send(ClusterAnswers.STATUS).nodes();
    } catch (CommandFailed silent) {
      // An upgrade may be the cure for a cluster that does not answer. It must not remove a pod.
      if (!isKnown("kubernetes.default") || isKnown(hosts.apply(replicas))) {
        throw silent;
      }
      out().println("no running pod is removed; " + silent.getMessage());
      return 0;
    }
    List<String> members =
        surplus(name, replicas, nodes.stream().map(NodeStatus::address).toList());
    // An earlier run may have failed after its node had left, because its log was not archived.
    Stream<String> former =
        IntStream.iterate(replicas, pod -> pod + 1)
            .mapToObj(hosts)
            .takeWhile(host -> members.contains(host) || isKnown(host))
            .filter(host -> !members.contains(host) && hasLeftAndRuns(clients.apply(host)));
    for (String host : Stream.concat(former, members.stream()).toList()) {
      int exitCode = Quorate.run("nodetool", "-h", host, "decommission");
      if (exitCode != 0) {
        return exitCode;
      }
    }
    return 0;
  }

  /** A node that has left cannot start again, so a silent pod has nothing left to hand over. */
  static boolean hasLeftAndRuns(AdminClient pod) {
    try {
      pod.ask(NodeAnswers.LIVE);
    } catch (CommandFailed silent) {
      return false;
    }
    return Set.of("DRAINING", "DECOMMISSIONED")
        .contains(pod.send(OwnershipAnswers.CHANGES).state());
  }

  /** A node that starts or is cut off may not know all nodes, whose pods would just be removed. */
  static AdminClient firstReady(List<AdminClient> pods) {
    List<String> reasons = new ArrayList<>();
    for (AdminClient pod : pods) {
      try {
        AdminClient.Answer answer = pod.ask(NodeAnswers.READY);
        if (answer.isOk()) {
          return pod;
        }
        reasons.add(answer.body().strip());
      } catch (CommandFailed silent) {
        reasons.add(String.valueOf(silent.getMessage()));
      }
    }
    throw new CommandFailed("no seed is ready: " + String.join("; ", reasons));
  }

  /** Returns the hosts of the pods whose number is {@code replicas} or more, the highest first. */
  static List<String> surplus(String name, int replicas, List<Endpoint> nodes) {
    String quoted = Pattern.quote(name);
    Pattern pod = Pattern.compile(quoted + "-(\\d{1,6})\\." + quoted + "-nodes");
    return nodes.stream()
        .map(node -> pod.matcher(node.host()))
        .filter(found -> found.matches() && number(found) >= replicas)
        .sorted(Comparator.comparingInt(KubernetesCommands::number).reversed())
        .map(Matcher::group)
        .toList();
  }

  private static int number(Matcher pod) {
    return Integer.parseInt(Objects.requireNonNull(pod.group(1)));
  }

  private static boolean isKnown(String host) {
    try {
      return InetAddress.getAllByName(host).length > 0;
    } catch (UnknownHostException e) {
      return false;
    }
  }
}
