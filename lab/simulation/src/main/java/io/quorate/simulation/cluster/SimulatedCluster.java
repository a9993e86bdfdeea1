package io.quorate.simulation.cluster;

import io.quorate.all.AllFeatures;
import io.quorate.coordinator.RingCoordinator;
import io.quorate.coordinator.request.Coordinator;
import io.quorate.coordinator.request.RequestFailure;
import io.quorate.environment.Callback;
import io.quorate.environment.Clock;
import io.quorate.environment.Endpoint;
import io.quorate.environment.Environment;
import io.quorate.environment.Messaging;
import io.quorate.environment.Shard;
import io.quorate.environment.encrypted.KeySource;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.environment.simulated.SimulatedWorld;
import io.quorate.hintedhandoff.HintConfig;
import io.quorate.hintedhandoff.HintStats;
import io.quorate.metadata.ChangeOutcome;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.metadata.settings.ClusterVersion;
import io.quorate.node.Node;
import io.quorate.node.RunningNode;
import io.quorate.node.config.AccessConfig;
import io.quorate.node.config.AuditSettings;
import io.quorate.node.config.BackupConfig;
import io.quorate.node.config.ConfigSource;
import io.quorate.node.config.Diagnostics;
import io.quorate.node.config.Machine;
import io.quorate.node.config.NodeConfig;
import io.quorate.node.config.OwnershipPolicy;
import io.quorate.node.config.SecurityConfig;
import io.quorate.node.config.VoterPolicy;
import io.quorate.node.state.Lifecycle;
import io.quorate.node.state.NodeState;
import io.quorate.sstable.EngineOptions;
import io.quorate.sstable.commitlog.SyncMode;
import io.quorate.sstable.compaction.CompactionOptions;
import io.quorate.sstable.compaction.StrongCompression;
import io.quorate.sstable.row.RowSizes;
import io.quorate.sstable.transfer.TransferSizes;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A cluster of real nodes on simulated hosts. {@link #start} also restarts a host that has crashed,
 * with the data on its disk.
 */
public final class SimulatedCluster {
  private static final int SHARDS = 2;
  private static final long BYTES = 4 << 20;

  /** Small, because a start reads whole segments. */
  private static final int COMMIT_LOG_SEGMENT_BYTES = 256 << 10;

  private RowSizes rowSizes;
  private TransferSizes transferSizes;
  private final StrongCompression strongCompression;

  private final SimulatedWorld world;
  private final Story story;
  private final List<SimulatedHost> hosts = new ArrayList<>();
  private final Map<String, Node> nodes = new HashMap<>();
  private final TreeMap<String, Environment> environments = new TreeMap<>();
  private final List<Endpoint> voters = new ArrayList<>();
  private final TreeMap<String, String> replaced = new TreeMap<>();
  private final TreeSet<String> mayFail = new TreeSet<>();
  private final TreeSet<String> witnesses = new TreeSet<>();
  private final TreeSet<String> alone = new TreeSet<>();
  private final TreeMap<String, String> racks = new TreeMap<>();
  private final Map<String, Integer> ports = new TreeMap<>();
  private final TreeMap<String, String> datacenters = new TreeMap<>();
  private final TreeMap<String, Integer> versions = new TreeMap<>();
  private final TreeMap<String, String> names = new TreeMap<>();
  private final Map<String, String> advertised = new TreeMap<>();
  private int freshAddresses;
  private boolean replaceAcceptsDataLoss = true;
  private OwnershipPolicy ownershipPolicy = OwnershipPolicy.DEFAULT;
  private VoterPolicy voterPolicy = VoterPolicy.DEFAULT;
  private int metadataSnapshotEntries = 10_000;
  private int tokens = 8;
  private @Nullable Path permitFile;
  private String clusterName = "simulated";
  private int timeFactor = 1;
  private boolean areVotersTheSeeds;
  private final Map<String, List<Endpoint>> givenVoters = new TreeMap<>();
  private final Map<String, List<Endpoint>> givenSeeds = new TreeMap<>();
  private long memtableBytes = BYTES;

  /** Short, so that flushes happen during the faults of a simulated minute. */
  private long memtableMaxAgeMillis = 10_000;

  private SecurityConfig security = SecurityConfig.OPEN;
  private int generatedPasswords;
  private long canaryIntervalMillis;
  private long archiveMillis;
  private @Nullable KeySource encryptionKeys;
  private BackupConfig backups = new BackupConfig(Path.of("/backups"), null, 0);
  private long hintWindowMillis = TimeUnit.HOURS.toMillis(3);
  private boolean purgeWaitsForHints = true;
  private long hintBytesPerSecond;
  private long maxHintBytes = HintConfig.DEFAULT.maxBytes();
  private Diagnostics diagnostics = Diagnostics.DEFAULT;
  private boolean hasDefaultGrace;
  private long repairIntervalMillis = TimeUnit.HOURS.toMillis(1);
  private long feedRetentionMillis = TimeUnit.HOURS.toMillis(24);
  private final TreeMap<String, String> failures = new TreeMap<>();
  private MessagingFilter messagingFilter = (host, messaging) -> messaging;
  private Consumer<SimulatedHost> beforeStart = host -> {};
  private RequestWatch watch = new RequestWatch() {};

  /** Replaces the messaging between a node and its peers. */
  public interface MessagingFilter {
    Messaging at(SimulatedHost host, Messaging messaging);
  }

  /** Creates hosts for a new cluster. The first three or five nodes vote in its metadata ring. */
  public SimulatedCluster(SimulatedWorld world, int nodeCount) {
    // The last digit of a seed may choose the faults, so it must not fix these sizes too.
    long variant = world.seed() + world.seed() / 10;
    // With half of the seeds, a row of a few cells is stored in pieces and read in parts.
    this.rowSizes = variant % 2 == 0 ? RowSizes.DEFAULT : new RowSizes(48, 24, 64, 1 << 20);
    // With most seeds, even a few rows are streamed as files, in several parts and chunks.
    this.transferSizes =
        variant % 5 == 0 ? TransferSizes.DEFAULT : new TransferSizes(0, 64 << 10, 100, 2 << 10);
    // With a third of the seeds, even a few rows get strong compression and a dictionary.
    this.strongCompression = variant % 3 == 0 ? StrongCompression.EAGER : StrongCompression.DEFAULT;
    this.world = world;
    this.story = new Story(world);
    int voterCount = nodeCount >= 5 ? 5 : Math.min(3, nodeCount);
    for (int i = 1; i <= nodeCount; i++) {
      String address = address(i);
      hosts.add(world.addHost(address, SHARDS));
      if (i <= voterCount) {
        voters.add(new Endpoint(address, 7000));
      }
    }
  }

  /** Adds a host. Its node is started by {@link #start}, and is no initial voter. */
  public SimulatedHost addHost() {
    SimulatedHost added = world.addHost(address(world.hosts().size() + 1), SHARDS);
    hosts.add(added);
    return added;
  }

  private static String address(int number) {
    return "10.0." + number / 250 + "." + number % 250;
  }

  /** Adds a host whose node replaces that of a host which is down. */
  public SimulatedHost addReplacement(SimulatedHost dead) {
    SimulatedHost added = addHost();
    replaced.put(added.name(), nameForOperators(dead));
    setDatacenter(added, datacenter(dead));

    racks.put(added.name(), racks.getOrDefault(dead.name(), "rack1"));
    return added;
  }

  /** An address that has changed hands may mean another node in the metadata. */
  private String nameForOperators(SimulatedHost host) {
    return advertised.isEmpty()
        ? host.name()
        : String.valueOf(world.links().lastHostId(host.name()));
  }

  /** Returns an IP address that no host has had. */
  public String freshAddress() {
    freshAddresses++;
    return "10.1." + freshAddresses / 250 + "." + freshAddresses % 250;
  }

  /**
   * Gives another IP address to a host that is down. From now on all hosts are seeds.
   *
   * @param name what its node advertises: the address, or a host name
   */
  public void move(SimulatedHost host, String address, String name) {
    world.links().move(host.name(), address);
    advertised.put(host.name(), name);
  }

  /** Lets all nodes advertise host names. Call this before a node starts. */
  public void useHostNames() {
    voters.replaceAll(voter -> new Endpoint(hostName(voter.host()), voter.port()));
    for (SimulatedHost host : hosts) {
      advertised.put(host.name(), hostName(host.name()));
      world.links().setRecord(hostName(host.name()), host.name());
    }
  }

  /** Returns the host name of the host with a first address. */
  public static String hostName(String address) {
    return "pod-" + address.replace('.', '-');
  }

  /** Returns the configured voters, which form the cluster. */
  public List<Endpoint> firstVoters() {
    return voters;
  }

  /** Returns the name of the host of a node, wherever its address leads. */
  public String hostOf(NodeInfo node) {
    return world.links().hostOf(node.address());
  }

  /** Sets whether replacements give up rows with a single replica, from their next start on. */
  public void setReplaceAcceptsDataLoss(boolean accepts) {
    replaceAcceptsDataLoss = accepts;
  }

  /** Replaces the disk of a host that is down. Its next node replaces the old one. */
  public void replaceDisk(SimulatedHost host) {
    replaced.put(host.name(), nameForOperators(host));
    host.disk().exchange();
  }

  /** Makes the node of a host a witness: a voter without rows. Call this before it starts. */
  public void makeWitness(SimulatedHost host) {
    witnesses.add(host.name());
  }

  /** Makes the node of a host a cluster of its own, from its next start on. */
  public void makeAlone(SimulatedHost host) {
    alone.add(host.name());
  }

  /** The hosts whose nodes store rows. */
  public List<SimulatedHost> dataHosts() {
    return hosts.stream().filter(host -> !isWitness(host)).toList();
  }

  boolean isWitness(SimulatedHost host) {
    return witnesses.contains(host.name());
  }

  /** Sets the port at which other nodes reach a host's node, from its next start on. */
  public void setInternodePort(SimulatedHost host, int port) {
    ports.put(host.name(), port);
  }

  /** Sets the rack of a host's node. Call this before it starts. */
  public void setRack(SimulatedHost host, String rack) {
    racks.put(host.name(), rack);
  }

  /** Sets the data centre of a host's node. Call this before it starts. */
  public void setDatacenter(SimulatedHost host, String datacenter) {
    datacenters.put(host.name(), datacenter);
    world.links().place(host.name(), datacenter);
  }

  /**
   * Sets the cluster version that a host's node knows, as for another release, from its next start
   * on.
   */
  public void setClusterVersion(SimulatedHost host, int version) {
    versions.put(host.name(), version);
  }

  /** Sets how the voters of the metadata ring are chosen. Call this before a node starts. */
  public void setVoterPolicy(VoterPolicy policy) {
    voterPolicy = policy;
  }

  /** Gives all nodes the first voters as their only seeds. Call this before a node starts. */
  public void useVotersAsSeeds() {
    areVotersTheSeeds = true;
  }

  /** Gives a node its only first voter and its seeds, by name or address, before it starts. */
  public void setVoterAndSeeds(SimulatedHost host, String voter, String... seeds) {
    givenVoters.put(host.name(), List.of(new Endpoint(voter, 7000)));
    setSeeds(host, seeds);
  }

  /** Gives a node its seeds, by name or address, from its next start on. */
  public void setSeeds(SimulatedHost host, String... seeds) {
    givenSeeds.put(host.name(), Stream.of(seeds).map(seed -> new Endpoint(seed, 7000)).toList());
  }

  /** Call this before a node starts. */
  public void setClusterName(String name) {
    clusterName = name;
  }

  /** Lets the nodes that start from now on form a cluster only with a permit. */
  public void requirePermit(Path file) {
    permitFile = file;
  }

  /** Sets how long the cluster waits for nodes that are down. Call this before a node starts. */
  public void setOwnershipPolicy(OwnershipPolicy policy) {
    ownershipPolicy = policy;
  }

  /** Gives the node of a host a {@code node_name}. Call this before it starts. */
  public void giveName(SimulatedHost host) {
    names.putIfAbsent(host.name(), "pod-" + names.size());
  }

  /** Returns whether the node of a host has a {@code node_name}. */
  boolean hasName(SimulatedHost host) {
    return names.containsKey(host.name());
  }

  /** Adds a host whose node has the name and rack of another host's node, and an empty disk. */
  public SimulatedHost addNamesake(SimulatedHost other) {
    SimulatedHost added = addHost();
    names.put(added.name(), Objects.requireNonNull(names.get(other.name())));
    setDatacenter(added, datacenter(other));
    racks.put(added.name(), racks.getOrDefault(other.name(), "rack1"));
    return added;
  }

  /** Sets the number of metadata changes between two snapshots. Call this before a node starts. */
  public void setSnapshotInterval(int entries) {
    metadataSnapshotEntries = entries;
  }

  /** Sets the number of tokens of new nodes. Call this before a node starts. */
  public void setTokensPerNode(int count) {
    tokens = count;
  }

  /** Lets nodes test the cluster with rows of their own. Call this before a node starts. */
  public void setCanaryInterval(long millis) {
    canaryIntervalMillis = millis;
  }

  /** Lets nodes archive their commit logs. Call this before a node starts. */
  public void setArchiveInterval(long millis) {
    archiveMillis = millis;
  }

  /** Sets the downtime for which nodes keep hints. Call this before a node starts. */
  public void setHintWindow(long millis) {
    hintWindowMillis = millis;
  }

  /** Sets {@code max_hints_bytes} for the nodes that start from now on. */
  public void setMaxHintBytes(long bytes) {
    maxHintBytes = bytes;
  }

  /** Sets {@code purge_waits_for_hints} for the nodes that start from now on. */
  public void setPurgeWaitsForHints(boolean waits) {
    purgeWaitsForHints = waits;
  }

  /** Sets {@code hint_throughput} for the nodes that start from now on; 0 means no limit. */
  public void setHintThroughput(long bytesPerSecond) {
    hintBytesPerSecond = bytesPerSecond;
  }

  /** Sets {@code stale_read_sample_probability} for the nodes that start from now on. */
  public void setStaleReadProbability(double probability) {
    diagnostics = new Diagnostics(0, probability, diagnostics.logLevels());
  }

  public boolean purgeWaitsForHints() {
    return purgeWaitsForHints;
  }

  /**
   * Sets the time for which nodes keep the entries of change feeds. Call this before a node starts.
   */
  public void setFeedRetention(long millis) {
    feedRetentionMillis = millis;
  }

  /** Multiplies the time limits of requests. Call this before a node starts. */
  public void stretchTimeLimits(int factor) {
    timeFactor = factor;
  }

  /** Returns a time limit of a client or a check, which is longer in a slow world. */
  public long limit(long usualNanos) {
    return usualNanos * timeFactor;
  }

  public int timeFactor() {
    return timeFactor;
  }

  /** Sets the memory for memtables. Call this before a node starts. */
  public void setMemtableBytes(long bytes) {
    memtableBytes = bytes;
  }

  /** Sets the sizes at which nodes that start from now on split rows. */
  public void setRowSizes(RowSizes sizes) {
    rowSizes = sizes;
  }

  /** Sets the sizes by which nodes that start from now on stream files. */
  public void setTransferSizes(TransferSizes sizes) {
    transferSizes = sizes;
  }

  /** Sets the age at which memtables are flushed. Call this before a node starts. */
  public void setMemtableMaxAge(long millis) {
    memtableMaxAgeMillis = millis;
  }

  /** Sets the pause between repair rounds. Call this before a node starts. */
  public void setRepairInterval(long millis) {
    repairIntervalMillis = millis;
  }

  /** Lets tables keep their tombstones for ten days by default, as real nodes do. */
  public void keepDefaultGrace() {
    hasDefaultGrace = true;
  }

  /** Sets the keys of nodes that are started from now on; null for no encryption. */
  public void setEncryptionKeys(@Nullable KeySource keys) {
    encryptionKeys = keys;
  }

  /** Sets the place of backups for nodes that are started from now on. */
  public void setBackups(BackupConfig config) {
    backups = config;
  }

  /** Gives the nodes an audit log. Call this before a node starts. */
  public void setAudit(AuditSettings audit) {
    AccessConfig old = security.access();
    AccessConfig audited =
        new AccessConfig(
            old.allowsAnonymous(), null, audit, old.queryEditor(), old.minPasswordLength());
    security = new SecurityConfig(audited, security.tls(), null);
  }

  /** Makes the nodes demand a login. Call this before a node starts. */
  public void requireLogins() {
    AccessConfig open = security.access();
    AccessConfig closed =
        new AccessConfig(false, null, open.audit(), open.queryEditor(), open.minPasswordLength());
    security = new SecurityConfig(closed, security.tls(), null);
  }

  /** Returns how often a node has reported the password of the first superuser. */
  public int generatedPasswords() {
    return generatedPasswords;
  }

  /** Permits the node of a host to fail. Its process then ends. */
  public void mayFail(SimulatedHost host) {
    mayFail.add(host.name());
  }

  /** The reason why the node of a host has failed since its last start, or null. */
  public @Nullable String failure(SimulatedHost host) {
    return failures.get(host.name());
  }

  /** Removes a host from the cluster after a power loss. */
  public void retire(SimulatedHost host) {
    host.crash();
    hosts.remove(host);
  }

  /** Wraps the messaging of all nodes that are started from now on, around earlier filters. */
  public void filterMessaging(MessagingFilter outer) {
    MessagingFilter inner = messagingFilter;
    messagingFilter = (host, messaging) -> outer.at(host, inner.at(host, messaging));
  }

  /** Adds a task that prepares a host for each start of its node. */
  public void beforeStart(Consumer<SimulatedHost> task) {
    beforeStart = beforeStart.andThen(task);
  }

  /** Shows all further requests of clients to a checker. */
  public void watchRequests(RequestWatch checker) {
    watch = checker;
  }

  RequestWatch watch() {
    return watch;
  }

  public Story story() {
    return story;
  }

  public String datacenter(SimulatedHost host) {
    return datacenters.getOrDefault(host.name(), "datacenter1");
  }

  /** The hosts whose nodes store rows and serve clients now. */
  public List<SimulatedHost> serving() {
    return hosts.stream().filter(host -> serves(host) && !isWitness(host)).toList();
  }

  /** Returns the newest metadata of the nodes that serve. */
  public ClusterMetadata metadata() {
    return servedMetadata()
        .max(Comparator.comparingLong(ClusterMetadata::epoch))
        .orElse(ClusterMetadata.EMPTY);
  }

  /** Returns the metadata of a node that serves. */
  public ClusterMetadata metadata(SimulatedHost host) {
    return node(host).coordinator().metadata();
  }

  /** Returns a table with the storage that the newest metadata give it. */
  TableMetadata current(TableMetadata table) {
    return current(table, metadata());
  }

  /** A truncation gives a table another storage. */
  static TableMetadata current(TableMetadata table, ClusterMetadata metadata) {
    TableMetadata named = metadata.namedTable(table.publicId());
    return named == null || named.id().equals(table.id()) ? table : named;
  }

  /** Returns whether a node that serves has hints for current or former members of the cluster. */
  public boolean hasHints(SimulatedHost host) {
    ClusterMetadata metadata = metadata(host);
    return node(host).parts().data().hints().stats().targets().stream()
        .map(HintStats.Target::target)
        .anyMatch(target -> metadata.member(target) != null || metadata.isRemoved(target));
  }

  public boolean hasOneEpoch() {
    return servedMetadata().map(ClusterMetadata::epoch).distinct().count() == 1;
  }

  private Stream<ClusterMetadata> servedMetadata() {
    return hosts.stream().filter(this::serves).map(this::metadata);
  }

  public SimulatedWorld world() {
    return world;
  }

  /** The hosts that were not retired. */
  public List<SimulatedHost> hosts() {
    return hosts;
  }

  /** Starts every node and waits until all serve. */
  public void startAll() {
    hosts.forEach(this::start);
    if (!world.runUntil(this::allServe, limit(TimeUnit.SECONDS.toNanos(60)))) {
      throw new IllegalStateException("seed " + world.seed() + ": the cluster did not come up");
    }
  }

  /** Starts the node of a host that is down. */
  public void start(SimulatedHost host) {
    beforeStart.accept(host);
    world.links().place(host.name(), datacenter(host));
    Environment booted = host.boot();
    Environment environment = booted.withMessaging(messagingFilter.at(host, booted.messaging()));
    environments.put(host.name(), environment);
    failures.remove(host.name());
    Node node =
        new Node(
            environment,
            config(host, names.getOrDefault(host.name(), ""), replaced.get(host.name())),
            AllFeatures.create(null),
            versions.getOrDefault(host.name(), ClusterVersion.LATEST),
            new Lifecycle.Listener() {
              @Override
              public void ready() {
                world.mix(host.name().hashCode());
              }

              @Override
              public void passwordGenerated(String role, String password) {
                generatedPasswords++;
              }

              @Override
              public void failed(String why) {
                if (!mayFail.contains(host.name())) {
                  // The node may catch the exception.
                  story.violate(host.name() + " failed: " + why);
                  throw new IllegalStateException(host.name() + " failed: " + why);
                }
                failures.put(host.name(), why);
                world.after(0, host::kill);
              }
            });
    nodes.put(host.name(), node);
    node.start();
  }

  /**
   * Starts a node on a host that is down, and has the wrong disk. It replaces no node. Only the
   * other nodes see it: for clients and checkers, the host has no node.
   */
  public Node startImpostor(SimulatedHost host) {
    nodes.remove(host.name());
    Lifecycle.Listener listener =
        new Lifecycle.Listener() {
          @Override
          public void ready() {}

          @Override
          public void failed(String why) {
            story.tell(host.name() + " stops: " + why);
          }
        };
    Node node = new Node(host.boot(), config(host, "", null), AllFeatures.create(null), listener);
    node.start();
    return node;
  }

  /** Stops the node of a host as an operator does. {@code done} is called when it has ended. */
  public void stop(SimulatedHost host, Runnable done) {
    Objects.requireNonNull(nodes.get(host.name())).stop(done);
  }

  private NodeConfig config(SimulatedHost host, String nodeName, @Nullable String replacedNode) {
    String address = host.name();
    int shards = host.shardCount();
    return new NodeConfig(
        clusterName,
        Path.of("/data"),
        datacenters.getOrDefault(address, "datacenter1"),
        racks.getOrDefault(address, "rack1"),
        witnesses.contains(address),
        shards,
        alone.contains(address) ? List.of() : seeds(address),
        new NodeConfig.Addresses(
            world.links().addressOf(address),
            ports.getOrDefault(address, 7000),
            /* nativeTransportPort= */ 9042,
            /* externalTransportPort= */ 0,
            /* adminPort= */ 7080,
            advertised.getOrDefault(address, address),
            ports.getOrDefault(address, 7000),
            world.links().addressOf(address),
            /* broadcastRpcPort= */ 9042,
            Set.of()),
        new NodeConfig.MetadataRing(
            givenVoters.getOrDefault(address, voters),
            /* foundingDelayMillis= */ 2_000,
            permitFile,
            voterPolicy,
            metadataSnapshotEntries),
        new NodeConfig.Joining(tokens, nodeName, replacedNode, replaceAcceptsDataLoss),
        ownershipPolicy,
        new NodeConfig.CommitLog(
            SyncMode.GROUP,
            /* syncPeriodMillis= */ 1_000,
            COMMIT_LOG_SEGMENT_BYTES,
            EngineOptions.DEFAULT.commitLogBytes(),
            archiveMillis),
        new NodeConfig.Storage(
            memtableBytes,
            memtableMaxAgeMillis,
            BYTES,
            rowSizes,
            feedRetentionMillis,
            TimeUnit.HOURS.toMillis(24)),
        CompactionOptions.DEFAULT.with(strongCompression).withThreads(Math.max(1, shards / 2)),
        new Machine(4 * BYTES, 8 * BYTES, shards).requestLimits(shards),
        new NodeConfig.RequestTimeouts(
            /* readMillis= */ 2_000L * timeFactor,
            /* rangeMillis= */ 4_000L * timeFactor,
            /* writeMillis= */ 1_000L * timeFactor,
            /* metadataMillis= */ 5_000L * timeFactor),
        new NodeConfig.Hints(
            hintWindowMillis, purgeWaitsForHints, hintBytesPerSecond, maxHintBytes),
        new NodeConfig.Repair(
            repairIntervalMillis, /* streamBytesPerSecond= */ 0, transferSizes, hasDefaultGrace),
        backups,
        new SecurityConfig(security.access(), security.tls(), encryptionKeys),
        new NodeConfig.Monitoring(/* slowQueryMillis= */ 0, canaryIntervalMillis),
        diagnostics,
        ConfigSource.NONE);
  }

  /** The seeds of a node. For a later node these are all nodes, because the first may be gone. */
  private List<Endpoint> seeds(String address) {
    if (givenSeeds.containsKey(address)) {
      return givenSeeds.get(address);
    } else if (!advertised.isEmpty()) {
      return hosts.stream()
          .map(host -> new Endpoint(advertised.getOrDefault(host.name(), host.name()), 7000))
          .toList();
    } else if (areVotersTheSeeds
        || voters.stream().anyMatch(voter -> voter.host().equals(address))) {
      return voters;
    }
    List<Endpoint> seeds = new ArrayList<>(voters);
    for (SimulatedHost host : hosts) {
      Endpoint endpoint = new Endpoint(host.name(), 7000);
      if (!host.name().equals(address) && !seeds.contains(endpoint)) {
        seeds.add(endpoint);
      }
    }
    return seeds;
  }

  private boolean allServe() {
    return hosts.stream().allMatch(this::serves);
  }

  /** Returns whether the host's node serves clients now. */
  public boolean serves(SimulatedHost host) {
    Node node = nodes.get(host.name());
    return host.isUp() && node != null && node.state() == NodeState.NORMAL;
  }

  /** The state of a host's node, or its last state when the host is down. */
  public NodeState state(SimulatedHost host) {
    Node node = nodes.get(host.name());
    return node == null ? NodeState.STOPPED : node.state();
  }

  /** Returns a shard of a host's process, to run the operations of clients on. */
  public Shard shard(SimulatedHost host, int index) {
    return environment(host).shards().get(index);
  }

  /** Returns the end of a time limit that begins now. */
  public long deadline(long usualNanos) {
    return world.nowNanos() + limit(usualNanos);
  }

  /** Returns the coordinator of a node that serves, for the requests of a client. */
  public Coordinator coordinator(SimulatedHost host) {
    return watch.coordinator(host, node(host).coordinator());
  }

  /** Runs the request of a client on a random shard of a node that serves. */
  public void request(SimulatedHost host, Consumer<Coordinator> request) {
    Coordinator coordinator = coordinator(host);
    shard(host, world.random().nextInt(host.shardCount()))
        .execute(() -> request.accept(coordinator));
  }

  /** Proposes a change of the metadata at a node that serves. */
  public void propose(
      SimulatedHost via,
      MetadataChange change,
      long timeoutNanos,
      Callback<ChangeOutcome, RequestFailure> answer) {
    RingCoordinator coordinator = node(via).coordinator();
    shard(via, 0).execute(() -> coordinator.change(change, deadline(timeoutNanos), answer));
  }

  /** Returns the time on the wall clock of a host's process. */
  public long wallSeconds(SimulatedHost host) {
    return clock(host).wallSeconds();
  }

  public Clock clock(SimulatedHost host) {
    return environment(host).clock();
  }

  /** The node on a host in any state; null when there is none, and while it reads its disk. */
  public @Nullable RunningNode process(SimulatedHost host) {
    Node node = nodes.get(host.name());
    return host.isUp() && node != null ? node.running() : null;
  }

  /** The node on a host. It must serve. */
  public RunningNode node(SimulatedHost host) {
    RunningNode node = process(host);
    if (node == null || !serves(host)) {
      throw new IllegalStateException(host.name() + " does not serve");
    }
    return node;
  }

  /** Returns the environment of a host that was started. */
  public Environment environment(SimulatedHost host) {
    return Objects.requireNonNull(
        environments.get(host.name()), () -> host.name() + " was never started");
  }
}
