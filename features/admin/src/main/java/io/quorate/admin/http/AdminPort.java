package io.quorate.admin.http;

import io.quorate.admin.api.NodeAnswers;
import io.quorate.admin.history.NodeHistory;
import io.quorate.admin.monitor.MachineCheck.Inspection;
import io.quorate.admin.monitor.MonitoredFeature;
import io.quorate.admin.monitor.ProblemWatch;
import io.quorate.admin.monitor.RequestCounts;
import io.quorate.environment.Endpoint;
import io.quorate.environment.Environment;
import io.quorate.environment.Network;
import io.quorate.environment.TlsMode;
import io.quorate.node.NodeParts;
import io.quorate.node.clients.Clients;
import io.quorate.node.config.Machine;
import io.quorate.node.core.NodeCore;
import io.quorate.node.ownership.OwnershipParts;
import java.io.IOException;
import java.util.SortedSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The port for administrators: JSON over HTTP, used by {@code nodetool} and by monitoring, and the
 * console for browsers. The routes are declared in {@code io.quorate.admin.api}.
 */
public final class AdminPort {
  /** The time that the reply to {@code POST /v1/stop} gets before its connection closes. */
  private static final long REPLY_NANOS = 500_000_000;

  private final Environment environment;
  private final AdminServer server;
  private Network.@Nullable Listener listener;

  /**
   * @param machine checks the machine, and blocks; null if the node has no process of its own
   */
  public AdminPort(
      NodeParts parts,
      ProblemWatch problems,
      RequestCounts requests,
      NodeHistory history,
      @Nullable Inspection machine) {
    Consumer<Runnable> drain = parts.drain();
    NodeCore node = parts.core();
    Clients clients = parts.clients().server();
    OwnershipParts ownership = parts.ownership();
    this.environment = node.environment();
    NodeQuestions questions = new NodeQuestions(node);
    Machine own = node.config().source().machine();
    ConsoleSessions sessions = new ConsoleSessions(environment.clock(), environment.random());
    node.ring().onMetadata(metadata -> sessions.endInvalid(metadata.roles()));
    AdminAccess access =
        new AdminAccess(
            parts.access().authenticator(),
            parts.access().audit(),
            new NewerRoles(node, questions),
            sessions,
            own == null ? "" : own.variables().getOrDefault("QUORATE_LOCAL_TOKEN", ""));
    this.server =
        new AdminServer(
            environment.shards().count(), node.config().addresses().adminHostNames(), access);
    new StatusApi(parts, problems, machine == null ? () -> 0 : machine::lostLogLines).addTo(server);
    server.add(NodeAnswers.DRAIN, (request, reply) -> drain.accept(reply::done));
    server.add(
        NodeAnswers.STOP,
        (request, reply) ->
            drain.accept(() -> {
              reply.done();
              environment.shards().get(0).schedule(REPLY_NANOS, node.life()::requestExit);
            }));
    ClusterRoutes cluster = new ClusterRoutes(node, problems.thread(), server, questions);
    new HealthApi(parts, new Reachability(node, questions)).addTo(server);
    new OverviewApi(parts, problems, requests).addTo(server, cluster);
    new ConsistencyApi(node, requests.consistency(), problems.thread()).addTo(cluster);
    new HistoryApi(environment.clock(), parts.data().clock(), history, problems.thread())
        .addTo(cluster);
    new CheckupApi(node, parts.watch(), problems, machine).addTo(cluster);
    new ClientsApi(node, clients).addTo(server, cluster);
    new SessionApi(node, access, sessions).addTo(server);
    server.forAnyRole("POST /v1/query", new QueryApi(node, clients, parts.clients().tracing()));
    new ThreadsApi(node, clients.cql()).addTo(server);
    new SettingsApi(node, parts.data().coordinator()).addTo(server);
    new InitScriptsApi(node).addTo(server);
    new UpgradeApi(node).addTo(server);
    new TablesApi(node).addTo(server);
    new PartitionsApi(node).addTo(cluster);
    new HistogramsApi(node, clients.cql()).addTo(server);
    new MaintenanceApi(node, ownership.rebuild(), parts.repair()).addTo(server, cluster);
    EncryptionApi.addTo(server, node, parts.encryption());
    new OwnershipApi(
            node,
            ownership.rebuild(),
            ownership.transitions(),
            parts.features(MonitoredFeature.class))
        .addTo(server);
    new MetadataRingApi(node, parts.metadataRing().recovery()).addTo(server);
    parts.features(FeatureWithRoutes.class).forEach(feature -> feature.addRoutes(server, cluster));
  }

  public void listen(Endpoint endpoint, TlsMode tls) throws IOException {
    listener = server.listen(environment.network(), endpoint, tls);
  }

  /** Returns the method and the path of each route, such as {@code POST /v1/flush}. */
  public SortedSet<String> routes() {
    return server.routes();
  }

  public void close() {
    if (listener != null) {
      listener.close();
    }
  }
}
