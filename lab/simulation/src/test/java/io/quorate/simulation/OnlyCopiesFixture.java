package io.quorate.simulation;

import static io.quorate.protocol.ConsistencyLevel.ANY;

import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.MetadataChange.BeginTransition;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.ring.Transition;
import io.quorate.simulation.cluster.KeyedTables;
import io.quorate.simulation.cluster.Registers;
import io.quorate.simulation.cluster.SimulatedCluster;
import io.quorate.simulation.cluster.SimulatedRestore;
import io.quorate.simulation.model.History;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A cluster in which one node, the <i>holder</i>, has the only copies of some writes. */
abstract class OnlyCopiesFixture {
  static final int ROWS = 10;

  final LostMessages messages = new LostMessages();
  StoryCluster story;
  SimulatedHost holder;

  /** Rows whose only replica is the last node. */
  List<Integer> keys;

  void begin(int nodes, String options, Consumer<SimulatedCluster> settings) {
    beginBeforeTheFirstRound(nodes, 1, options, settings);
    runRounds(2);
  }

  void beginBeforeTheFirstRound(
      int nodes, int replicas, String options, Consumer<SimulatedCluster> settings) {
    story =
        new StoryCluster(
                nodes,
                cluster -> {
                  cluster.settings().hintWindowMillis = TimeUnit.HOURS.toMillis(3);
                  cluster.settings().repairIntervalMillis = 6_000;
                  cluster.filterMessaging(messages::filter);
                  settings.accept(cluster);
                })
            .withTable(replicas, options);
    holder = story.cluster.hosts().get(1);
    keys = keysOf(story.last);
  }

  ClusterMetadata metadata() {
    return story.cluster.metadata(story.first);
  }

  List<Integer> keysOf(SimulatedHost replica) {
    return keysOf(replica, ROWS);
  }

  List<Integer> keysOf(SimulatedHost replica, int count) {
    return IntStream.range(0, 10_000)
        .filter(key -> replicaOf(key).internode().host().equals(replica.name()))
        .limit(count)
        .boxed()
        .toList();
  }

  NodeInfo replicaOf(int key) {
    return metadata().replicas("k", KeyedTables.token(key)).getFirst();
  }

  NodeInfo nodeOf(SimulatedHost host) {
    return metadata().nodes().stream()
        .filter(node -> node.internode().host().equals(host.name()))
        .findAny()
        .orElseThrow();
  }

  void change(MetadataChange change) {
    new Registers(story.cluster, new History()).change(change);
  }

  UUID leave(SimulatedHost host) {
    NodeInfo leaving = nodeOf(host);
    change(BeginTransition.of(Transition.Kind.LEAVE, leaving, false));
    story.await(() -> metadata().isRemoved(leaving.hostId()));
    return leaving.hostId();
  }

  void runRounds(int count) {
    long wanted = metadata().repairRounds().compared() + count;
    story.await(() -> metadata().repairRounds().compared() >= wanted);
  }

  static String insertion(int key) {
    return "INSERT INTO k.t (k, v) VALUES (" + key + ", 1)";
  }

  void insertWhileTheReplicaIsDown(String suffix) {
    story.last.kill();
    story.runFor(10);
    keys.forEach(key -> story.run(holder, ANY, insertion(key) + suffix));
  }

  void pauseHints(boolean isPaused) {
    story.cluster.node(holder).parts().data().hints().setPaused(isPaused, () -> {});
  }

  /** A node that was cut off takes an auto snapshot even without rows. One that starts does not. */
  void cutOff(SimulatedHost... hosts) {
    List<String> names = Stream.of(hosts).map(SimulatedHost::name).toList();
    List<String> others =
        story.cluster.hosts().stream()
            .map(SimulatedHost::name)
            .filter(name -> !names.contains(name))
            .toList();
    story.world.links().partition(names, others);
  }

  int rowsAfterDelivery() {
    story.runFor(60);
    story.await(() -> story.cluster.serving().stream().noneMatch(story.cluster::hasHints));
    return story.values();
  }

  int rowsAfterUndo() {
    story.await(() -> !story.cluster.hasHints(holder));
    String snapshot = SimulatedRestore.autoSnapshots(story.cluster).getLast();
    SimulatedRestore.run(story.cluster, SimulatedRestore.ofUndo(snapshot, false));
    story.await(story.cluster::hasOneEpoch);
    return story.values();
  }

  /** A retired table has the name that it had before. */
  Map<String, Long> givenUp() {
    Map<String, Long> byName = new TreeMap<>();
    story
        .cluster
        .node(holder)
        .parts()
        .data()
        .onlyCopies()
        .givenUp()
        .forEach((table, count) -> byName.merge(table.replaceAll("@\\d+", ""), count, Long::sum));
    return byName;
  }
}
