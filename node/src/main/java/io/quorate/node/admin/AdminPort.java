package io.quorate.node.admin;

import io.quorate.environment.Endpoint;
import io.quorate.environment.Environment;
import io.quorate.environment.Network;
import io.quorate.environment.TlsMode;
import io.quorate.node.monitor.AdministeredNode;
import io.quorate.node.monitor.BackupTimes;
import io.quorate.node.monitor.ProblemWatch;
import java.io.IOException;
import java.util.Set;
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
   * @param hostNames accepted host names, in lower case; addresses are always accepted
   */
  public AdminPort(
      Environment environment,
      Set<String> hostNames,
      AdministeredNode node,
      ProblemWatch problems) {
    this.environment = environment;
    AdminAccess access = new AdminAccess(node.authenticator(), node.audit());
    this.server = new AdminServer(environment.shards().count(), hostNames, access);
    BackupTimes backupTimes = new BackupTimes(environment, node.settings().backupDirectory());
    new StatusApi(environment, node, problems, backupTimes).addTo(server);
    new OverviewApi(environment, node, problems).addTo(server);
    new ClientsApi(node).addTo(server);
    new ThreadsApi(environment, node).addTo(server);
    new LoggingApi().addTo(server);
    new TracingApi(node).addTo(server);
    new TablesApi(node).addTo(server);
    new PartitionsApi(node).addTo(server);
    new HistogramsApi(node).addTo(server);
    new MaintenanceApi(environment, node).addTo(server);
    EncryptionApi.addTo(server, environment, node);
    new OwnershipApi(environment, node).addTo(server);
    new MetadataRingApi(node).addTo(server);
    SnapshotApi snapshots = new SnapshotApi(environment, node);
    snapshots.addTo(server);
    new BackupApi(environment, node, snapshots, backupTimes).addTo(server);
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
