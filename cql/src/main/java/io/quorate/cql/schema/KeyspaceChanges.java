package io.quorate.cql.schema;

import io.quorate.coordinator.request.ClusterView;
import io.quorate.cql.parser.ParsedStatement;
import io.quorate.cql.request.RequestException;
import io.quorate.cql.request.Schema;
import io.quorate.cql.system.SystemTables;
import io.quorate.metadata.ChangeOutcome;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.KeyspaceMetadata;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.NodeInfo;
import io.quorate.metadata.Replication;
import io.quorate.protocol.SchemaChange;
import io.quorate.protocol.SchemaChange.Change;
import io.quorate.protocol.SchemaChange.Target;
import io.quorate.sstable.commitlog.SyncMode;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Plans CREATE, ALTER and DROP KEYSPACE. A null result means that there is nothing to do. */
final class KeyspaceChanges {
  private final ClusterView cluster;

  KeyspaceChanges(ClusterView cluster) {
    this.cluster = cluster;
  }

  PlannedChange createKeyspace(
      ParsedStatement.CreateKeyspace create, Schema schema, OptionWarnings warnings) {
    if (schema.system().isSystem(create.name())) {
      throw RequestException.invalid(
          "System keyspace '" + create.name() + "' is not user-modifiable");
    }
    SchemaLimits.checkKeyspaceName(create.name());
    KeyspaceOptions options =
        KeyspaceOptions.of(create.name(), create.properties(), schema.metadata());
    if (options.replication() == null) {
      throw RequestException.invalid("Missing mandatory option 'replication'");
    }
    boolean isDurable = options.durableWrites() == null || options.durableWrites();
    warnOfSync(options, isDurable, warnings);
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
        KeyspaceOptions.of(alter.name(), alter.properties(), schema.metadata());
    Replication replication = options.replication();
    MetadataChange.AlterKeyspace change =
        new MetadataChange.AlterKeyspace(
            alter.name(),
            replication == null ? old.replication() : replication,
            options.durableWrites() == null ? old.durableWrites() : options.durableWrites(),
            Objects.requireNonNullElse(options.commitLogSync(), old.commitLogSync()));
    checkNodes(schema.metadata(), change);
    warnOfSync(options, change.durableWrites(), warnings);
    return new PlannedChange(
        change,
        new SchemaChange(Change.UPDATED, Target.KEYSPACE, alter.name(), ""),
        options.warnings(alter.name(), schema.metadata()));
  }

  private static void warnOfSync(
      KeyspaceOptions options, boolean isDurable, OptionWarnings warnings) {
    if (!isDurable
        && options.commitLogSync() != null
        && options.commitLogSync() != SyncMode.DEFAULT) {
      warnings.noEffect("commitlog_sync", "without durable_writes, the commit log is not used");
    }
  }

  /**
   * Refuses a change that would have to wait for nodes that are down. Meanwhile, conditional
   * updates could find no majority of the new replicas.
   */
  private void checkNodes(ClusterMetadata metadata, MetadataChange.AlterKeyspace change) {
    boolean begins =
        !metadata.isMoving(change.name())
            && metadata.apply(change) instanceof ChangeOutcome.Applied applied
            && applied.metadata().isMoving(change.name());
    List<String> down = new ArrayList<>();
    for (NodeInfo node : begins ? metadata.nodes() : List.<NodeInfo>of()) {
      if (!cluster.isAlive(node.hostId())) {
        down.add(node.internode().toString());
      }
    }
    if (!down.isEmpty()) {
      throw RequestException.invalid(
          "The replicas of keyspace "
              + change.name()
              + " cannot change while nodes are down: "
              + String.join(", ", down)
              + ". Start them, or remove them first (nodetool removenode)");
    }
  }

  PlannedChange dropKeyspace(ParsedStatement.DropKeyspace drop, Schema schema) {
    schema.checkModifiable(drop.name());
    return new PlannedChange(
        new MetadataChange.DropKeyspace(drop.name(), drop.ifExists()),
        new SchemaChange(Change.DROPPED, Target.KEYSPACE, drop.name(), ""));
  }
}
