package io.quorate.admin.http;

import io.quorate.admin.api.TableAnswers;
import io.quorate.admin.api.TableAnswers.Endpoints;
import io.quorate.admin.api.TableAnswers.Flushed;
import io.quorate.admin.api.TableAnswers.PartitionFiles;
import io.quorate.admin.api.TableAnswers.TableActivity;
import io.quorate.admin.api.TableAnswers.TableDefinition;
import io.quorate.admin.api.TableAnswers.TableInfo;
import io.quorate.admin.api.TableAnswers.TableSchema;
import io.quorate.admin.api.TableAnswers.TableSize;
import io.quorate.admin.http.AdminServer.Reply;
import io.quorate.admin.http.AdminServer.Request;
import io.quorate.admin.http.AdminServer.Responder;
import io.quorate.cql.schema.BriefDescription;
import io.quorate.cql.schema.Descriptions;
import io.quorate.cql.system.OutlierText;
import io.quorate.environment.Callback;
import io.quorate.environment.Countdown;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.codec.MetadataCodec;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.roles.Access;
import io.quorate.metadata.schema.KeyspaceMetadata;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.node.core.NodeCore;
import io.quorate.protocol.Murmur3;
import io.quorate.sstable.table.TableHistograms;
import io.quorate.sstable.table.TableStats;
import io.quorate.sstable.table.TableUse;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** The tables on this node. */
record TablesApi(NodeCore node) {

  void addTo(AdminServer server) {
    server.add(TableAnswers.TABLES, this::tables);
    server.answer(TableAnswers.ENDPOINTS, this::endpoints);
    server.add(TableAnswers.SSTABLES, this::sstables);
    server.answer(TableAnswers.DEFINITION, this::definition);
    server.add(TableAnswers.SCHEMA, this::schema);
    server.add(TableAnswers.FLUSH, this::flush);
  }

  private void tables(Request request, Responder reply) {
    ClusterMetadata metadata = node.metadata();
    List<TableMetadata> wanted = wanted(metadata, request);
    TableInfo[] infos = new TableInfo[wanted.size()];
    Countdown oneEnded = new Countdown(infos.length + 1, () -> reply.json(List.of(infos)));
    Map<UUID, TableUse> uses = new HashMap<>();
    node.engine().status().tableUse().forEach(use -> uses.put(use.tableId(), use));
    for (int i = 0; i < infos.length; i++) {
      int index = i;
      TableMetadata table = wanted.get(i);
      TableActivity activity =
          activity(uses.get(table.id()), node.engine().status().tableHistograms(table.id()));
      node.engine()
          .status()
          .tableStats(
              table.id(),
              stats -> {
                infos[index] =
                    new TableInfo(
                        table.keyspace(), table.name(), table.id(), size(stats), activity);
                oneEnded.run();
              });
    }
    oneEnded.run();
  }

  private static @Nullable TableSize size(@Nullable TableStats stats) {
    return stats == null
        ? null
        : new TableSize(
            stats.memtableBytes(),
            stats.tableCount(),
            stats.quarantinedCount(),
            stats.diskBytes(),
            stats.filterFalsePositives(),
            stats.pendingCompactions(),
            stats.estimatedPartitions(),
            stats.tombstones(),
            stats.uncompressedBytes());
  }

  private static @Nullable TableActivity activity(
      @Nullable TableUse use, @Nullable TableHistograms histograms) {
    return use == null || histograms == null
        ? null
        : new TableActivity(
            use.reads(),
            histograms.readMicros().mean(),
            histograms.readMicros().percentile(0.99),
            use.writes(),
            histograms.writeMicros().mean(),
            histograms.writeMicros().percentile(0.99),
            (double) use.deletedRowsRead() / Math.max(1, use.reads() + use.scans()),
            histograms.partitionBytes().least(),
            Math.round(histograms.partitionBytes().mean()),
            histograms.partitionBytes().greatest());
  }

  private void schema(Request request, Responder reply) {
    ClusterMetadata metadata = node.metadata();

    if (request.parameters().isEmpty()) { // there may be thousands of tables
      Executor background = node.environment().background().pool();
      background.execute(
          () -> reply.json(new TableSchema(Descriptions.script(metadata.keyspaces()), null)));
    } else {
      TableMetadata table = table(metadata, request);
      KeyspaceMetadata keyspace = Objects.requireNonNull(metadata.keyspace(table.keyspace()));
      List<String> full = Descriptions.statements(table, keyspace.annotations());
      List<String> brief = full.stream().map(BriefDescription::of).toList();
      reply.json(new TableSchema(String.join("\n\n", full), String.join("\n\n", brief)));
    }
  }

  private Endpoints endpoints(Request request) {
    ClusterMetadata metadata = node.metadata();
    TableMetadata table = table(metadata, request);
    byte[] key = TypedKey.parse(table.partitionKey(), request.required("key"));
    long token = Murmur3.token(key);
    return new Endpoints(
        Long.toString(token),
        HexFormat.of().formatHex(key),
        metadata.replicas(table.keyspace(), token).stream()
            .map(NodeInfo::nativeTransport)
            .toList());
  }

  private void sstables(Request request, Responder reply) {
    TableMetadata table = table(node.metadata(), request);
    Access viewer = request.viewer(node);
    if (table.partitionKey().stream().anyMatch(each -> OutlierText.isMasked(table, each, viewer))) {
      reply.error(
          403,
          "the files would show whether a key exists: you need SELECT on %s, and UNMASK if its key is masked"
              .formatted(table));
      return;
    }
    String hex = request.parameter("hex_key");
    long token =
        Murmur3.token(
            hex == null
                ? TypedKey.parse(table.partitionKey(), request.required("key"))
                : HexFormat.of().parseHex(hex));
    node.engine()
        .status()
        .sstablesWith(
            table.id(),
            token,
            paths -> {
              List<String> files =
                  paths.stream().map(path -> path.toAbsolutePath().normalize().toString()).toList();
              reply.json(new PartitionFiles(files));
            });
  }

  /** The table is named by its id, or by its keyspace and name. */
  private TableDefinition definition(Request request) {
    ClusterMetadata metadata = node.metadata();
    String id = request.parameter("id");
    TableMetadata table =
        id == null ? table(metadata, request) : metadata.table(UUID.fromString(id));
    if (table == null) {
      throw new IllegalArgumentException("no table of the schema has the id " + id);
    }
    KeyspaceMetadata keyspace = keyspace(metadata, table.keyspace());
    KeyspaceMetadata alone =
        keyspace.with(new TreeMap<>(Map.of(table.name(), table)), keyspace.types());
    return new TableDefinition(
        Base64.getEncoder().encodeToString(MetadataCodec.encodeSchema(List.of(alone))));
  }

  private void flush(Request request, Responder reply) {
    List<TableMetadata> tables = wanted(node.metadata(), request);
    List<String> failures = new ArrayList<>();
    Countdown oneEnded =
        new Countdown(
            tables.size() + 1,
            () ->
                reply.accept(
                    failures.isEmpty()
                        ? Reply.json(new Flushed(tables.size()))
                        : Reply.error(500, String.join("; ", failures))));
    for (TableMetadata table : tables) {
      node.engine()
          .flush(
              table.id(),
              Callback.of(
                  done -> oneEnded.run(),
                  failure -> {
                    synchronized (failures) {
                      failures.add(String.valueOf(failure.getMessage()));
                    }
                    oneEnded.run();
                  }));
    }
    oneEnded.run();
  }

  /** Returns the tables that a request selects: all, those of a keyspace, or one. */
  static List<TableMetadata> wanted(ClusterMetadata metadata, Request request) {
    if (request.parameter("table") != null) {
      return List.of(table(metadata, request));
    }
    String only = request.parameter("keyspace");
    Collection<KeyspaceMetadata> keyspaces =
        only == null ? metadata.keyspaces() : List.of(keyspace(metadata, only));
    return keyspaces.stream().flatMap(keyspace -> keyspace.tables().values().stream()).toList();
  }

  static KeyspaceMetadata keyspace(ClusterMetadata metadata, @Nullable String name) {
    KeyspaceMetadata keyspace = name == null ? null : metadata.keyspace(name);
    if (keyspace == null) {
      throw new IllegalArgumentException("keyspace '" + name + "' does not exist");
    }
    return keyspace;
  }

  private static TableMetadata table(ClusterMetadata metadata, Request request) {
    KeyspaceMetadata keyspace = keyspace(metadata, request.parameter("keyspace"));
    String name = request.parameter("table");
    TableMetadata table = name == null ? null : keyspace.table(name);
    if (table == null) {
      TableMetadata view = name == null ? null : keyspace.view(name);
      throw new IllegalArgumentException(
          view == null
              ? "table '" + keyspace.name() + "." + name + "' does not exist"
              : view + " is a view, which is stored with its table: name " + view.stored());
    }
    return table;
  }
}
