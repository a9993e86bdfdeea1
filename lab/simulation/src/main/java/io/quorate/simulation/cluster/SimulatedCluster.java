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
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.environment.simulated.SimulatedWorld;
import io.quorate.hintedhandoff.HintStats;
import io.quorate.metadata.ChangeOutcome;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.node.Node;
import io.quorate.node.RunningNode;
import io.quorate.node.config.NodeConfig;
import io.quorate.node.state.Lifecycle;
import io.quorate.node.state.NodeState;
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
  private final SimulatedWorld world;
  private final Story story;
  private final List<SimulatedHost> hosts = new ArrayList<>();
  private final Map<String, Node> nodes = new HashMap<>();
  private final TreeMap<String, Environment> environments = new TreeMap<>();
  private final List<Endpoint> voters = new ArrayList<>();
  private final SimulatedSettings settings;
  private final Map<String, SimulatedSettings.OfHost> hostSettings = new HashMap<>();
  private final TreeSet<String> mayFail = new TreeSet<>();
  private final Map<String, String> advertised = new TreeMap<>();
  private int freshAddresses;
  private int namedHosts;
  private int generatedPasswords;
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
    this.settings = new SimulatedSettings(world.seed());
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

  public SimulatedSettings settings() {
    return settings;
  }

  public SimulatedSettings.OfHost settings(SimulatedHost host) {
    return hostSettings.computeIfAbsent(host.name(), _ -> new SimulatedSettings.OfHost());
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
    SimulatedHost added = addBeside(dead);
    settings(added).replacedNode = nameForOperators(dead);
    return added;
  }

  /** Adds a host in the data centre and the rack of another one. */
  private SimulatedHost addBeside(SimulatedHost other) {
    SimulatedHost added = addHost();
    setDatacenter(added, datacenter(other));
    settings(added).rack = settings(other).rack;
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

  /** Returns the host with a name; null if it was retired. */
  public @Nullable SimulatedHost hostNamed(String name) {
    return hosts.stream().filter(host -> host.name().equals(name)).findFirst().orElse(null);
  }

  /** Replaces the disk of a host that is down. Its next node replaces the old one. */
  public void replaceDisk(SimulatedHost host) {
    settings(host).replacedNode = nameForOperators(host);
    host.disk().exchange();
  }

  /** The hosts whose nodes store rows. */
  public List<SimulatedHost> dataHosts() {
    return hosts.stream().filter(host -> !settings(host).isWitness).toList();
  }

  /** Sets the data centre of a host's node. Call this before it starts. */
  public void setDatacenter(SimulatedHost host, String datacenter) {
    settings(host).datacenter = datacenter;
    world.links().place(host.name(), datacenter);
  }

  /** Gives a node its only first voter and its seeds, by name or address, before it starts. */
  public void setVoterAndSeeds(SimulatedHost host, String voter, String... seeds) {
    settings(host).voters = List.of(new Endpoint(voter, 7000));
    setSeeds(host, seeds);
  }

  /** Gives a node its seeds, by name or address, from its next start on. */
  public void setSeeds(SimulatedHost host, String... seeds) {
    settings(host).seeds = Stream.of(seeds).map(seed -> new Endpoint(seed, 7000)).toList();
  }

  /** Gives the node of a host a {@code node_name}. Call this before it starts. */
  public void giveName(SimulatedHost host) {
    if (!hasName(host)) {
      settings(host).nodeName = "pod-" + namedHosts++;
    }
  }

  /** Returns whether the node of a host has a {@code node_name}. */
  boolean hasName(SimulatedHost host) {
    return !settings(host).nodeName.isEmpty();
  }

  /** Adds a host whose node has the name and rack of another host's node, and an empty disk. */
  public SimulatedHost addNamesake(SimulatedHost other) {
    SimulatedHost added = addBeside(other);
    settings(added).nodeName = settings(other).nodeName;
    namedHosts++;
    return added;
  }

  /** Returns a time limit of a client or a check, which is longer in a slow world. */
  public long limit(long usualNanos) {
    return usualNanos * settings.timeFactor;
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
    return settings(host).datacenter;
  }

  /** The hosts whose nodes store rows and serve clients now. */
  public List<SimulatedHost> serving() {
    return hosts.stream().filter(host -> serves(host) && !settings(host).isWitness).toList();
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
    if (!world.runUntil(
        () -> hosts.stream().allMatch(this::serves), limit(TimeUnit.MINUTES.toNanos(1)))) {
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
            config(host, /* isImpostor= */ false),
            AllFeatures.create(null),
            settings(host).clusterVersion,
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
    NodeConfig config = config(host, /* isImpostor= */ true);
    Node node = new Node(host.boot(), config, AllFeatures.create(null), listener);
    node.start();
    return node;
  }

  /** Stops the node of a host as an operator does. {@code done} is called when it has ended. */
  public void stop(SimulatedHost host, Runnable done) {
    Objects.requireNonNull(nodes.get(host.name())).stop(done);
  }

  private NodeConfig config(SimulatedHost host, boolean isImpostor) {
    String address = host.name();
    SimulatedSettings.OfHost own = settings(host);
    NodeConfig.Addresses addresses =
        new NodeConfig.Addresses(
            world.links().addressOf(address),
            own.internodePort,
            /* nativeTransportPort= */ 9042,
            /* externalTransportPort= */ 0,
            /* adminPort= */ 7080,
            advertised.getOrDefault(address, address),
            own.internodePort,
            world.links().addressOf(address),
            /* broadcastRpcPort= */ 9042,
            Set.of());
    return settings.config(own, isImpostor, host.shardCount(), addresses, seeds(address), voters);
  }

  /** The seeds of a node. For a later node these are all nodes, because the first may be gone. */
  private List<Endpoint> seeds(String address) {
    if (!advertised.isEmpty()) {
      return hosts.stream()
          .map(host -> new Endpoint(advertised.getOrDefault(host.name(), host.name()), 7000))
          .toList();
    } else if (settings.areVotersTheSeeds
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

  /** Runs a task on the first shard of a host's process, which makes the decisions of a node. */
  public void execute(SimulatedHost host, Runnable task) {
    shard(host, 0).execute(task);
  }

  /** Starts an operation, and runs until it has a result. Returns null after the time limit. */
  public <T> @Nullable T result(long usualLimitNanos, Consumer<Consumer<T>> operation) {
    List<T> results = new ArrayList<>();
    operation.accept(results::add);
    return world.runUntil(() -> !results.isEmpty(), limit(usualLimitNanos))
        ? results.getFirst()
        : null;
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
    execute(via, () -> coordinator.change(change, deadline(timeoutNanos), answer));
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
