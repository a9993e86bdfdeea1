package io.quorate.node.clients;

import io.quorate.coordinator.TraceLookup;
import io.quorate.coordinator.tracing.Tracing;
import io.quorate.cql.QueryProcessor;
import io.quorate.cql.request.BackdatedWrites;
import io.quorate.cql.request.Computations;
import io.quorate.cql.request.Guardrails;
import io.quorate.cql.request.LargeData;
import io.quorate.cql.request.Timeouts;
import io.quorate.cql.system.NodeActivity;
import io.quorate.cql.system.SystemTables;
import io.quorate.environment.Environment;
import io.quorate.node.access.AccessParts;
import io.quorate.node.config.NodeConfig;
import io.quorate.node.core.NodeCore;
import io.quorate.node.data.DataParts;
import io.quorate.sstable.EngineStatus;
import java.util.function.Supplier;

/**
 * The parts with which a node executes the statements of clients.
 *
 * @param queries the entry point for statements
 * @param server the connections of clients
 */
public record ClientParts(
    Tracing tracing,
    LargeData largeData,
    BackdatedWrites backdatedWrites,
    Queries queries,
    Clients server) {

  public CqlServer cql() {
    return server.cql();
  }

  /**
   * @param activity gives the rows of the system tables that describe this node
   */
  public static ClientParts of(
      NodeCore node, DataParts data, AccessParts access, NodeActivity activity) {
    Environment environment = node.environment();
    EngineStatus storage = node.engine().status();
    Tracing tracing =
        new Tracing(node.hostId(), node.generation(), node.clock(), environment.random());
    node.settings().follow(now -> now.diagnostics().traceProbability(), tracing::setProbability);
    Supplier<Guardrails> guardrails = () -> node.config().requestLimits().guardrails();
    LargeData largeData = new LargeData(() -> guardrails.get().storedData(), storage::outliers);
    SystemTables systemTables =
        new SystemTables(
            data.coordinator(),
            new TraceLookup(data.replicas(), tracing),
            node.config().clusterName(),
            storage::estimateSize,
            storage::outliers,
            node.settings()::allKeys,
            activity);
    QueryProcessor processor =
        new QueryProcessor(
            data.coordinator(),
            systemTables,
            environment.shards(),
            environment.background().serial("large-requests"),
            new Computations(
                environment.shards(),
                environment.clock(),
                environment.background().computing(),
                environment.background()::shareCore),
            access.passwords(),
            node.checkedClock(),
            environment.random(),
            node.config().requestLimits().maxStatementLength(),
            node.settings().derived(ClientParts::timeouts),
            guardrails,
            largeData);
    processor.warmUp();
    Queries queries =
        new Queries(environment, node.ring(), processor, access.authenticator(), access.audit());
    Clients server =
        new Clients(node, queries, data.coordinator()::nextTimestampMicros, data.memory(), tracing);
    node.ring().onMetadata(server::metadataChanged);
    return new ClientParts(tracing, largeData, processor.backdatedWrites(), queries, server);
  }

  private static Timeouts timeouts(NodeConfig config) {
    return new Timeouts(
        config.timeouts().readMillis(),
        config.timeouts().rangeMillis(),
        config.timeouts().writeMillis(),
        Timeouts.DEFAULT.truncateMillis(),
        config.timeouts().metadataMillis());
  }
}
