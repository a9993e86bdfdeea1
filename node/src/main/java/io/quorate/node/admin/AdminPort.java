package io.quorate.node.admin;

import io.quorate.environment.Endpoint;
import io.quorate.environment.Environment;
import io.quorate.environment.Network;
import io.quorate.environment.TlsMode;
import io.quorate.node.history.NodeHistory;
import io.quorate.node.monitor.AdministeredNode;
import io.quorate.node.monitor.ProblemWatch;
import io.quorate.node.state.Problem;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The port for administrators: JSON over HTTP, used by {@code nodetool} and by monitoring, and the
 * console for browsers. Each class below handles the requests that its comment lists.
 */
public final class AdminPort {
  private final Environment environment;
  private final AdminServer server;
  private Network.@Nullable Listener listener;

  /**
   * @param machine checks the machine, and blocks; null if the node has no process of its own
   * @param drain handles {@code POST /v1/drain}: drains the node, and then runs its argument
   */
  public AdminPort(
      Environment environment,
      AdministeredNode node,
      ProblemWatch problems,
      NodeHistory history,
      @Nullable Supplier<List<Problem>> machine,
      Consumer<Runnable> drain) {
    this.environment = environment;
    AdminAccess access = new AdminAccess(node.authenticator(), node.audit());
    this.server =
        new AdminServer(environment.shards().count(), node.config().adminHostNames(), access);
    new StatusApi(environment, node, problems).addTo(server);
    server.post(
        "/v1/drain", (request, reply) -> drain.accept(() -> reply.accept(AdminServer.Reply.EMPTY)));
    ClusterRoutes cluster = new ClusterRoutes(environment, node, problems.thread(), server);
    new OverviewApi(environment, node, problems).addTo(server, cluster);
    new HistoryApi(environment.clock(), node, history, problems.thread()).addTo(cluster);
    new CheckupApi(environment, node, problems, machine).addTo(cluster);
    new ClientsApi(environment, node).addTo(server, cluster);
    server.postStatement("/v1/query", new QueryApi(environment, node));
    new ThreadsApi(environment, node).addTo(server);
    new SettingsApi(environment.clock(), node).addTo(server);
    new UpgradeApi(environment.clock(), node).addTo(server);
    new TablesApi(environment, node).addTo(server);
    new PartitionsApi(node).addTo(cluster);
    new HistogramsApi(node).addTo(server);
    new MaintenanceApi(environment, node).addTo(server, cluster);
    EncryptionApi.addTo(server, environment, node);
    new OwnershipApi(environment, node).addTo(server);
    new MetadataRingApi(node).addTo(server);
    SnapshotApi snapshots = new SnapshotApi(environment, node);
    snapshots.addTo(server);
    new BackupControlApi(node, snapshots).addTo(server);
    new BackupApi(environment, node, snapshots).addTo(server);
    new RestoreApi(environment, node, snapshots).addTo(server);
  }

  public void listen(Endpoint endpoint, TlsMode tls) throws IOException {
    listener = server.listen(environment.network(), endpoint, tls);
  }

  public void close() {
    if (listener != null) {
      listener.close();
    }
  }
}
