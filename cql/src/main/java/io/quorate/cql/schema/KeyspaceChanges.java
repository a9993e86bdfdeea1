package io.quorate.cql.schema;

import io.quorate.coordinator.request.ClusterView;
import io.quorate.cql.parser.ParsedStatement;
import io.quorate.cql.request.RequestException;
import io.quorate.cql.request.Schema;
import io.quorate.cql.system.SystemTables;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.rules.DataLossCheck;
import io.quorate.metadata.rules.TransitionAdvice;
import io.quorate.metadata.schema.KeyspaceMetadata;
import io.quorate.metadata.schema.Replication;
import io.quorate.protocol.SchemaChange;
import io.quorate.protocol.SchemaChange.Change;
import io.quorate.protocol.SchemaChange.Target;
import io.quorate.sstable.commitlog.SyncMode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Plans CREATE, ALTER and DROP KEYSPACE. A null result means that there is nothing to do. */
record KeyspaceChanges(ClusterView cluster) {
  @Nullable PlannedChange createKeyspace(
      ParsedStatement.CreateKeyspace create, Schema schema, OptionWarnings warnings) {
    if (schema.system().isSystem(create.name())) {
      throw RequestException.invalid(
          "System keyspace '" + create.name() + "' is not user-modifiable");
    }
    SchemaLimits.checkKeyspaceName(create.name());
    if (create.ifNotExists() && schema.metadata().keyspace(create.name()) != null) {
      return null; // its options may name a data centre that was removed
    }
    KeyspaceOptions options =
        KeyspaceOptions.of(create.name(), null, create.properties(), schema.metadata());
    if (options.replication() == null) {
      throw RequestException.invalid("Missing mandatory option 'replication'");
    }
    boolean isDurable = options.durableWrites() == null || options.durableWrites();
    warnOfSync(options, isDurable, warnings);
    warnings.ofFastPath(create.properties(), "simple");
    return new PlannedChange(
        new MetadataChange.CreateKeyspace(
            new KeyspaceMetadata(
                create.name(),
                options.replication(),
                isDurable,
                Objects.requireNonNullElse(options.commitLogSync(), SyncMode.DEFAULT)),
            create.ifNotExists()),
        new SchemaChange(Change.CREATED, Target.KEYSPACE, create.name(), ""),
        options.warnings(create.name(), schema.metadata()));
  }

  @Nullable PlannedChange alterKeyspace(
      ParsedStatement.AlterKeyspace alter, Schema schema, OptionWarnings warnings) {
    if (SystemTables.REPLICATED_IN_CASSANDRA.contains(alter.name())) {
      alter.properties().keySet().stream()
          .limit(3)
          .forEach(name -> warnings.noEffect(name, "this keyspace needs no replicas"));
      return null;
    }
    schema.checkModifiable(alter.name());
    KeyspaceMetadata old = schema.metadata().keyspace(alter.name());
    if (old == null) {
      if (alter.ifExists()) {
        return null;
      }
      throw RequestException.invalid("Keyspace '" + alter.name() + "' doesn't exist");
    }
    KeyspaceOptions options =
        KeyspaceOptions.of(alter.name(), old, alter.properties(), schema.metadata());
    Replication replication = options.replication();
    MetadataChange.AlterKeyspace change =
        new MetadataChange.AlterKeyspace(
            alter.name(),
            replication == null ? old.replication() : replication,
            options.durableWrites() == null ? old.durableWrites() : options.durableWrites(),
            Objects.requireNonNullElse(options.commitLogSync(), old.commitLogSync()),
            old.onlyOptions());
    change =
        TransitionAdvice.withoutDeadDatacenters(
            schema.metadata(), change, node -> !cluster.isAlive(node));
    checkNodes(schema.metadata(), change);
    List<String> ofReplicas = new ArrayList<>(options.warnings(alter.name(), schema.metadata()));
    warnOfDeadNodes(schema.metadata(), old.replication(), change.replication(), ofReplicas);
    warnOfSync(options, change.durableWrites(), warnings);
    warnings.ofFastPath(alter.properties(), "simple");
    return new PlannedChange(
        change, new SchemaChange(Change.UPDATED, Target.KEYSPACE, alter.name(), ""), ofReplicas);
  }

  /**
   * Warns if a lower factor leaves some rows without a live quorum. The change is not refused,
   * because a dead node can be removed only when enough nodes are left for the factor.
   */
  private void warnOfDeadNodes(
      ClusterMetadata metadata, Replication before, Replication after, List<String> warnings) {
    // A SimpleStrategy has one factor for all data centres.
    Map<String, List<NodeInfo>> dead = new TreeMap<>();
    for (NodeInfo node : metadata.nodes()) {
      if (!node.tokens().isEmpty() && !cluster.isAlive(node.hostId())) {
        String group = after instanceof Replication.Simple ? "" : node.datacenter();
        dead.computeIfAbsent(group, _ -> new ArrayList<>()).add(node);
      }
    }
    dead.forEach((datacenter, nodes) -> {
      int factor = factorIn(datacenter, after);
      if (factor > 0 && factor < factorIn(datacenter, before) && 2 * nodes.size() >= factor) {
        warnings.add(
            ("The replication factor is lowered to %d while %s is down. Requests at QUORUM or LOCAL_QUORUM can"
                    + " fail until you start or remove each node that is down")
                .formatted(factor, nodes.getFirst().internode().brief()));
      }
    });
  }

  /**
   * @param datacenter empty for the whole cluster
   */
  private static int factorIn(String datacenter, Replication replication) {
    return !datacenter.isEmpty() && replication instanceof Replication.NetworkTopology topology
        ? topology.factors().getOrDefault(datacenter, 0)
        : replication.totalFactor();
  }

  private static void warnOfSync(
      KeyspaceOptions options, boolean isDurable, OptionWarnings warnings) {
    if (Boolean.FALSE.equals(options.durableWrites())) {
      warnings.add(
          "durable_writes",
          "is false, so a crash loses a node's writes since its last"
              + " flush. An acknowledged write can be lost if that hits several of its replicas,"
              + " or one while ownership changes");
    }
    if (!isDurable
        && options.commitLogSync() != null
        && options.commitLogSync() != SyncMode.DEFAULT) {
      if (options.durableWrites() == null) {
        throw RequestException.invalid(
            "commitlog_sync would protect no write, because this keyspace does not use the commit"
                + " log. Add AND durable_writes = true");
      }
      warnings.noEffect("commitlog_sync", "without durable_writes, the commit log is not used");
    }
  }

  /** Refuses a change that loses rows, or could not go on without the nodes that are down. */
  private void checkNodes(ClusterMetadata metadata, MetadataChange.AlterKeyspace change) {
    String loss =
        DataLossCheck.ofLastReplica(metadata, change); // the ring checks it only after an upgrade
    if (loss != null) {
      throw RequestException.invalid(loss);
    }
    String obstacle = TransitionAdvice.obstacle(metadata, change, node -> !cluster.isAlive(node));
    if (obstacle != null) {
      throw RequestException.invalid(
          "The replicas of keyspace "
              + change.name()
              + " cannot change now. The change "
              + obstacle);
    }
  }

  PlannedChange dropKeyspace(ParsedStatement.DropKeyspace drop, Schema schema) {
    schema.checkModifiable(drop.name());
    return new PlannedChange(
        new MetadataChange.DropKeyspace(drop.name(), drop.ifExists()),
        new SchemaChange(Change.DROPPED, Target.KEYSPACE, drop.name(), ""));
  }
}
