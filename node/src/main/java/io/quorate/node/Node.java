package io.quorate.node;

import static io.quorate.environment.Procedure.steps;

import io.quorate.coordinator.clock.CheckedClock;
import io.quorate.coordinator.replica.PurgeHorizon;
import io.quorate.cql.Warmup;
import io.quorate.environment.Endpoint;
import io.quorate.environment.Environment;
import io.quorate.environment.FileFailure;
import io.quorate.environment.Procedure;
import io.quorate.environment.Shard;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.schema.InternalTable;
import io.quorate.metadata.settings.ClusterVersion;
import io.quorate.node.clients.MetadataEvents;
import io.quorate.node.config.NodeConfig;
import io.quorate.node.config.ReleaseVersion;
import io.quorate.node.config.StartupException;
import io.quorate.node.disk.Inventory;
import io.quorate.node.disk.StorageReports;
import io.quorate.node.disk.StorageWatch;
import io.quorate.node.disk.WatchedFiles;
import io.quorate.node.identity.MarkFile;
import io.quorate.node.identity.StoredRefusal;
import io.quorate.node.keys.Encryption;
import io.quorate.node.keys.KeyReloader;
import io.quorate.node.repair.ClosedRound;
import io.quorate.node.state.Lifecycle;
import io.quorate.node.state.NodeState;
import io.quorate.node.state.Tasks;
import io.quorate.protocol.Murmur3;
import io.quorate.sstable.StorageEngine;
import io.quorate.sstable.commitlog.SyncMode;
import io.quorate.sstable.table.TableSettings;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One server, from start to stop. Reads its disk, and then becomes a {@link RunningNode}. Every
 * step is an event on a shard or a background task, so the same code runs in the simulation. Safe
 * for concurrent use.
 */
public final class Node {
  private static final Logger log = LoggerFactory.getLogger(Node.class);

  private final Environment environment;
  private final NodeConfig config;
  private final List<NodeFeature> features;
  private final int clusterVersion;
  private final Shard shard;
  private final Executor thread;
  private final Lifecycle life;
  private final Tasks tasks;
  private final StorageWatch watch;
  private final Inventory inventory;
  private final KeyReloader tlsKeys;

  private volatile @Nullable Closeable directoryLock;
  private volatile @Nullable RunningNode running;

  /**
   * @param features those outside the core. They belong to this node from now on
   */
  public Node(
      Environment environment,
      NodeConfig config,
      List<NodeFeature> features,
      Lifecycle.Listener listener) {
    this(environment, config, features, ClusterVersion.LATEST, listener);
  }

  /**
   * Creates a node that behaves like another build.
   *
   * @param clusterVersion the number of the highest {@link ClusterVersion} that it supports
   */
  public Node(
      Environment environment,
      NodeConfig config,
      List<NodeFeature> features,
      int clusterVersion,
      Lifecycle.Listener listener) {
    WatchedFiles files = new WatchedFiles(environment.files(), config.dataDirectory());
    this.inventory = files.inventory();
    this.environment = environment.withFiles(files);
    this.config = config;
    this.thread = environment.background().serial("start");
    this.features = List.copyOf(features);
    this.clusterVersion = clusterVersion;
    this.shard = environment.shards().get(0);
    this.life = new Lifecycle(listener);
    this.tlsKeys = new KeyReloader(environment, config.security().tls());
    this.tasks = new Tasks(environment.clock());
    this.watch = new StorageWatch(files, new StorageReports(tasks), config.dataDirectory());
  }

  /** Starts the node. The listener receives the result. */
  public void start() {
    thread.execute(this::readDisk);
  }

  private void readDisk() {
    try {
      tlsKeys.start();
      String superuserPassword =
          config.security().access().readSuperuserPassword(environment.files());
      Endpoint clientAddress = clientAddress();
      Path data = config.dataDirectory();
      environment.files().createDirectories(data);
      directoryLock = environment.files().lock(data.resolve("lock"));
      long lastGeneration = NodeIdentity.check(environment.files(), data);
      boolean isWithoutMarks = NodeIdentity.isWithoutMarks(environment.files(), data);
      boolean isNew = !environment.files().exists(data.resolve("storage"));
      StartReserve.release(environment.files(), data);
      NodeIdentity identity =
          NodeIdentity.next(
              environment,
              data,
              List.of(data.resolve("storage"), data.resolve("metadata")),
              config.clusterName(),
              new NodeIdentity.Place(
                  config.isAlone() ? "" : config.internode().toString(),
                  environment.files().origin(data.resolve("lock"))));
      StoredRefusal.check(environment.files(), data);
      LostFiles.atStart(environment.files(), data, inventory.findLosses(lastGeneration), features);
      MarkFile marks =
          MarkFile.open(
              environment.files(),
              data,
              identity.hostId(),
              identity.generation(),
              lastGeneration == 0 || isWithoutMarks);
      identity.store(environment.files(), data);
      IdentityFile identityFile = IdentityFile.open(environment, config, identity);
      inventory.open(identity.generation());
      Encryption encryption =
          Encryption.open(environment, config.security().encryptionKeys(), data);
      ClosedRound lastRound =
          isNew ? ClosedRound.OF_NEW_NODE : ClosedRound.load(environment.files(), data);
      lastRound.clean(false).store(environment.files(), data);
      Environment encrypted = Encryption.forData(environment, encryption);
      for (NodeFeature feature : features) {
        feature.open(new NodeFeature.Disk(config, environment, encrypted));
      }
      StartReserve.keep(environment.files(), data);
      CheckedClock clock = new CheckedClock(environment.clock());
      PurgeHorizon purgeHorizon =
          new PurgeHorizon(
              identity.hostId(), environment.shards(), clock, config.repair().hasDefaultGrace());
      StorageEngine engine =
          StorageEngine.open(
              encrypted,
              data.resolve("storage"),
              Murmur3::token,
              Assembly.engineOptions(config),
              purgeHorizon,
              watch.reports());
      engine.maintenance().configure(config.compaction());
      engine.transfers().configure(config.repair().transferSizes());
      // The first requests would wait for both, and time out on a busy machine.
      if (!config.isWitness()) {
        environment.background().inParallel(List.of(engine::prepareFirstWrite, Warmup::parse));
      }
      Assembly.Opened opened =
          new Assembly.Opened(
              describe(identity, clientAddress),
              identity.generation(),
              identityFile,
              marks,
              superuserPassword,
              tlsKeys,
              encryption,
              engine,
              clock,
              purgeHorizon,
              watch,
              tasks,
              lastRound,
              isNew);
      Procedure rest =
          steps()
              .forEach(List.of(InternalTable.values()), table -> create(engine, table))
              .run(() -> run(opened))
              .ifFailed(life::fail);
      shard.execute(() -> rest.start(shard));
    } catch (IOException e) {
      releaseDirectory();
      life.fail(FileFailure.describe(e));
    } catch (StartupException e) {
      life.fail(String.valueOf(e.getMessage()));
    } catch (RuntimeException e) {
      life.failUnexpectedly(e);
    }
  }

  private NodeInfo describe(NodeIdentity identity, Endpoint clientAddress) {
    return new NodeInfo(
        identity.hostId(),
        config.internode(),
        clientAddress,
        config.datacenter(),
        config.rack(),
        ReleaseVersion.OWN,
        List.of(),
        clusterVersion,
        config.joining().nodeName(),
        config.internode().toString());
  }

  /**
   * Returns the address under which clients reach this node. Drivers need an IP address, and a host
   * name may lead to another one at each start.
   */
  private Endpoint clientAddress() {
    Endpoint configured = config.nativeTransport();
    if (MetadataEvents.address(configured) != null) {
      return configured;
    }
    try {
      InetAddress found = environment.network().lookUp(configured.host());
      return new Endpoint(found.getHostAddress(), configured.port());
    } catch (IOException e) {
      throw new StartupException(
          "cannot find the IP address of this node, which drivers need ("
              + e.getMessage()
              + "): set broadcast_rpc_address to an IP address");
    }
  }

  /** Creates a table that is not in the schema. */
  private Procedure create(StorageEngine engine, InternalTable table) {
    TableSettings settings =
        features.stream()
            .flatMap(feature -> Stream.ofNullable(feature.tableSettings().get(table)))
            .findFirst()
            .orElse(TableSettings.DEFAULT.withGcGraceSeconds(0).withSyncMode(SyncMode.GROUP));
    return steps()
        .io(answer -> engine.createTable(table.id(), settings, 0, answer))
        .orElse(why -> Procedure.fail("cannot create the internal table " + table + ": " + why));
  }

  private void run(Assembly.Opened opened) {
    RunningNode made;
    try {
      made =
          new RunningNode(
              events -> Assembly.make(environment, config, life, opened, features, events),
              opened.identityFile());
    } catch (RuntimeException e) {
      life.failUnexpectedly(e);
      return;
    }
    running = made;
    made.start();
    new LostFiles(inventory, made.parts()).watch();
  }

  public NodeState state() {
    return life.state();
  }

  /** Returns the running node; null while the node reads its disk, and if that has failed. */
  public @Nullable RunningNode running() {
    return running;
  }

  /**
   * Stops accepting clients, informs the other nodes, flushes memtables, and stops.
   *
   * @param done called when all data is on disk
   */
  public void stop(Runnable done) {
    RunningNode now = running;
    if (now == null || life.state() == NodeState.STOPPED) {
      done.run();
      return;
    }
    now.stop(() ->
        thread.execute(() -> {
          try {
            inventory.seal();
          } catch (IOException e) {
            log.warn(
                "cannot record the state of the files: {}. Check the disk before the next start",
                FileFailure.describe(e));
          }
          releaseDirectory();
          done.run();
        }));
  }

  private void releaseDirectory() {
    Closeable lock = directoryLock;
    try {
      if (lock != null) {
        lock.close();
      }
    } catch (IOException e) {
      log.warn(
          "cannot release the lock of the data directory: {}. The lock ends with this process",
          e.getMessage());
    }
  }
}
