package io.quorate.node;

import io.quorate.cql.system.NodeActivity;
import io.quorate.environment.Callback;
import io.quorate.environment.FileFailure;
import io.quorate.environment.Shard;
import io.quorate.environment.Shards;
import io.quorate.gossip.Membership;
import io.quorate.node.clients.ClientIdentity;
import io.quorate.node.clients.ConnectedClient;
import io.quorate.node.clients.CqlServer;
import io.quorate.node.clients.RunningRequest;
import io.quorate.node.core.NodeCore;
import io.quorate.node.core.RemovalManifests;
import io.quorate.node.data.HintedHandoff;
import io.quorate.node.state.Tasks;
import io.quorate.sstable.StorageEngine;
import io.quorate.sstable.compaction.CompactionHistory;
import io.quorate.sstable.snapshot.SnapshotManifest;
import io.quorate.sstable.snapshot.Snapshots;
import io.quorate.sstable.table.StorageTask;
import io.quorate.sstable.table.TableUse;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Collects the rows of {@code system_views} from the parts of a node. Safe for concurrent use. */
final class LocalActivity implements NodeActivity {
  private static final Logger log = LoggerFactory.getLogger(LocalActivity.class);

  private final NodeCore node;
  private final Shards shards;
  private final StorageEngine engine;
  private final Tasks tasks;
  private final Membership membership;
  private final HintedHandoff hints;

  /** Set last, because the server for clients needs the tables first. */
  private volatile @Nullable CqlServer clients;

  LocalActivity(NodeCore node, HintedHandoff hints) {
    this.node = node;
    this.membership = node.membership();
    this.hints = hints;
    this.shards = node.environment().shards();
    this.engine = node.engine();
    this.tasks = node.tasks();
  }

  void show(CqlServer server) {
    clients = server;
  }

  @Override
  public void clients(Consumer<List<ClientRow>> answer) {
    Shard here = shards.currentOrFirst();
    Objects.requireNonNull(clients)
        .describe(open ->
            here.execute(() -> answer.accept(open.stream().map(LocalActivity::row).toList())));
  }

  private static ClientRow row(ConnectedClient client) {
    return new ClientRow(
        new InetSocketAddress(
            InetAddress.ofLiteral(client.address().host()), client.address().port()),
        client.isReady(),
        client.role().isEmpty() && client.isReady() ? "anonymous" : given(client.role()),
        client.keyspace(),
        client.application(),
        given(client.driverName()),
        given(client.driverVersion()),
        client.protocolVersion(),
        client.requests(),
        client.tlsProtocol(),
        client.cipherSuite());
  }

  @Override
  public void queries(Consumer<List<QueryRow>> answer) {
    Shard here = shards.currentOrFirst();
    Objects.requireNonNull(clients)
        .running(
            CqlServer.MAX_LISTED_REQUESTS,
            running ->
                here.execute(
                    () -> answer.accept(running.stream().map(LocalActivity::query).toList())));
  }

  private static QueryRow query(RunningRequest request) {
    ClientIdentity client = request.client();
    return new QueryRow(
        request.id(),
        request.queuedMicros(),
        request.runningMicros(),
        request.statement(),
        new InetSocketAddress(InetAddress.ofLiteral(client.host()), request.port()),
        given(client.role()),
        given(client.application()));
  }

  private static @Nullable String given(String text) {
    return text.isEmpty() ? null : text;
  }

  @Override
  public Map<UUID, Long> diskBytes() {
    return engine.status().tableUse().stream()
        .collect(Collectors.toMap(TableUse::tableId, TableUse::diskBytes, Long::max));
  }

  @Override
  public List<CompactionHistory.Entry> compactions() {
    return engine.maintenance().history().entries();
  }

  @Override
  public void snapshots(Consumer<List<SnapshotManifest>> answer) {
    Shard here = shards.currentOrFirst();
    Consumer<List<Snapshots.Listed>> give =
        listed ->
            RemovalManifests.list(
                node,
                automatic -> {
                  Stream<SnapshotManifest> others =
                      listed.stream().map(Snapshots.Listed::manifest).filter(Objects::nonNull);
                  List<SnapshotManifest> all = Stream.concat(others, automatic.stream()).toList();
                  here.execute(() -> answer.accept(all));
                });
    engine
        .snapshots()
        .list(
            Callback.of(
                give,
                failure -> {
                  log.warn(
                      "cannot list the snapshots: {}. The list is incomplete. Check the disk",
                      FileFailure.describe(failure));
                  give.accept(List.of());
                }));
  }

  @Override
  public List<HintsRow> hints() {
    return hints.stats().targets().stream()
        .filter(each -> each.hints() > 0)
        .map(each ->
            new HintsRow(
                each.target(),
                membership.isAlive(each.target()),
                each.files(),
                each.oldestMillis()))
        .toList();
  }

  @Override
  public boolean hasBuilt(UUID host, UUID view) {
    return membership.members().stream()
        .anyMatch(member -> member.hostId().equals(host) && member.hasBuilt(view));
  }

  @Override
  public List<TaskRow> tasks() {
    List<TaskRow> running = new ArrayList<>();
    for (Tasks.Task task : tasks.all()) {
      StorageTask work = task.work();
      UUID tableId = work.tableId();
      if (tableId != null && work.state() == StorageTask.State.RUNNING) {
        String kind = work.kind().name().toLowerCase(Locale.ROOT).replace('_', ' ');
        running.add(
            new TaskRow(
                tableId,
                task.id(),
                task.startedMicros(),
                kind,
                work.doneBytes(),
                work.totalBytes()));
      }
    }
    return running;
  }
}
