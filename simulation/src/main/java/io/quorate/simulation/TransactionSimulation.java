package io.quorate.simulation;

import io.quorate.coordinator.RingCoordinator;
import io.quorate.coordinator.internode.ReplicaRefusal;
import io.quorate.coordinator.lock.HeldIntent;
import io.quorate.coordinator.lock.Participant;
import io.quorate.environment.Answer;
import io.quorate.environment.Bucket;
import io.quorate.environment.Randomness;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.environment.simulated.SimulatedWorld;
import io.quorate.environment.simulated.SimulatedWorld.SimulationFailure;
import io.quorate.metadata.BackupOrder;
import io.quorate.metadata.KeptBackup;
import io.quorate.metadata.TableMetadata;
import io.quorate.node.RunningNode;
import io.quorate.node.backup.BackupFolder;
import io.quorate.node.backup.RestoreScope;
import io.quorate.node.backup.RestoreSource;
import io.quorate.node.config.BackupConfig;
import io.quorate.node.ownership.OwnershipPolicy;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.sstable.maintenance.Exports;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A simulation of transactions over several partitions and tables, with the workloads {@link
 * ListAppends}, {@link BankClients}, {@link PairedRows} and {@link TwinQueues}. The last digit of a
 * seed chooses the {@link Theme} of its run.
 *
 * <p>Each workload checks its answers. This class checks progress: after the faults, each request
 * must end, and no lock and no intent may remain. In many runs a node stays dead meanwhile.
 */
public final class TransactionSimulation {
  static final BackupConfig BACKUPS =
      new BackupConfig(Path.of("/backups"), new Bucket("backups", "", null, null, null), 0);

  private static final String REMOTE = "remote";
  private static final int SETTLE_SECONDS = 240;
  private static final int PROGRESS_SECONDS = 30;

  /** The events that transactions meet in a run. */
  public enum Theme {
    /** Many clients on few rows, with ordinary writes and without faults. No request may fail. */
    CONTENTION(1),
    /** Only {@link ShortFaults}. All later themes have them too, in most runs. */
    MESSAGES(6),
    /** The {@link Faults} of the main simulation. */
    FAULTS(10),
    /** Faults, the {@link Operator}, and changes of the replication factor. */
    OWNERSHIP(15),
    /** One table is truncated and dropped. */
    ERASURES(6),
    /** Rows expire while clocks differ. */
    EXPIRY(6),
    /** Tombstones are purged while intents wait. */
    PURGE(15),
    /** Faults in two data centres, at SERIAL or LOCAL_SERIAL. */
    DATACENTERS(10),
    /** The bank is backed up. It is restored from each backup, and to some points in time. */
    BACKUPS(6),
    /** Faults, the operator, erasures, expiry and backups together. */
    EVERYTHING(15);

    private final int workSeconds;

    Theme(int workSeconds) {
      this.workSeconds = workSeconds;
    }

    /** Returns the theme of a seed. */
    public static Theme of(long seed) {
      return values()[Math.floorMod(seed, values().length)];
    }
  }

  /**
   * The result of a run.
   *
   * @param violations descriptions of the failed checks; empty if all have passed
   * @param counts numbers of answers, failures and faults, by kind
   * @param traceHash equal for two runs with the same seed
   * @param story a log of the run, one line per event
   * @param history returns the list appends as JSON for {@code elle-cli --model list-append}
   */
  public record Verdict(
      long seed,
      List<String> violations,
      SortedMap<String, Long> counts,
      long traceHash,
      List<String> story,
      Supplier<String> history) {}

  private final Theme theme;
  private final SimulatedWorld world;
  private final Randomness random;
  private final Story story;
  private final SimulatedCluster cluster;
  private final int replicas;
  private final List<SimulatedHost> remote = new ArrayList<>();
  private final TransactionClients clients;
  private final ListAppends lists;
  private final BankClients bank;
  private final PairedRows pairs;
  private final TwinQueues queues;
  private final ShortFaults shortFaults;
  private final Faults faults;
  private final Operator operator;
  private @Nullable SimulatedHost dead;
  private boolean isDisturbed = true;

  private TransactionSimulation(long seed) {
    theme = Theme.of(seed);
    world = new SimulatedWorld(seed);
    random = world.random();
    story = new Story(world);
    replicas = random.nextInt(8) == 0 ? 5 : 3;
    cluster = new SimulatedCluster(world, replicas + random.nextInt(2));
    for (int i = 0; theme == Theme.DATACENTERS && i < 2; i++) {
      remote.add(cluster.addHost());
      cluster.setDatacenter(remote.getLast(), REMOTE);
    }
    boolean isLocal = !remote.isEmpty() && random.nextInt(2) == 0;
    clients =
        new TransactionClients(
            cluster,
            isLocal ? ConsistencyLevel.LOCAL_SERIAL : ConsistencyLevel.SERIAL,
            host -> !isLocal || !remote.contains(host));
    lists = new ListAppends(clients, random, 2 + random.nextInt(3), has(Theme.ERASURES));
    bank = new BankClients(clients, random);
    pairs = new PairedRows(clients, world);
    queues = new TwinQueues(clients, random);
    shortFaults = new ShortFaults(cluster, story);
    operator = new Operator(cluster, replicas, 1, true, story);
    faults = new Faults(cluster, 1_000 << random.nextInt(3), this::comesBack, story);
  }

  /** Runs the simulation with one seed. */
  public static Verdict run(long seed) {
    return new TransactionSimulation(seed).run();
  }

  private Verdict run() {
    try {
      start();
      work();
      heal();
      check();
    } catch (SimulationFailure | IllegalStateException | IOException e) {
      clients.violations.add(String.valueOf(e.getMessage()));
    }
    operator.done().forEach((kind, count) -> clients.counts.put(lowerCase(kind), (long) count));
    clients.counts.put("crashes", faults.crashes());
    clients.counts.values().removeIf(count -> count == 0);
    return new Verdict(
        world.seed(),
        clients.violations,
        clients.counts,
        world.traceHash(),
        story.lines(),
        lists::json);
  }

  private static String lowerCase(String kind) {
    return "ownership_" + kind.toLowerCase(Locale.ROOT);
  }

  private boolean has(Theme part) {
    return theme == part || theme == Theme.EVERYTHING;
  }

  private boolean comesBack(SimulatedHost host) {
    return host != dead && operator.isWanted(host);
  }

  private void start() {
    story.tell(
        "%s: %d nodes, %d replicas, %s"
            .formatted(theme, cluster.hosts().size(), replicas, clients.serial()));
    cluster.setOwnershipPolicy(new OwnershipPolicy(1_000L << random.nextInt(3), 0));
    if (theme == Theme.PURGE || theme == Theme.EXPIRY) {
      cluster.setRepairInterval(1_000);
    }
    if (has(Theme.BACKUPS)) {
      cluster.setBackups(BACKUPS);
      cluster.setArchiveInterval(theme == Theme.BACKUPS ? 1_000 : 0);
    }
    cluster.startAll();
    List<String> schema = new ArrayList<>();
    for (String keyspace : List.of("lists", BankClients.KEYSPACE)) {
      schema.add("CREATE KEYSPACE IF NOT EXISTS " + keyspace + replication(replicas));
    }
    schema.addAll(ListAppends.schema());
    schema.add(PairedRows.SCHEMA);
    schema.add(TwinQueues.SCHEMA);
    schema.addAll(BankClients.schema());
    for (String statement : schema) {
      clients.execute(statement, ConsistencyLevel.ALL);
      await(PROGRESS_SECONDS, this::haveOneEpoch, "the nodes do not get the schema");
    }
    // After an earlier power loss, a node would lack the last table until it finds a leader.
    Set<SimulatedHost> unsynced = new HashSet<>(cluster.hosts());
    for (SimulatedHost host : cluster.hosts()) {
      cluster.node(host).parts().ring().whenDurable(() -> unsynced.remove(host));
    }
    await(PROGRESS_SECONDS, unsynced::isEmpty, "the nodes do not store the schema");
  }

  private String replication(int factor) {
    return " WITH replication = {'class': 'NetworkTopologyStrategy', 'datacenter1': %d%s}"
        .formatted(factor, remote.isEmpty() ? "" : ", '" + REMOTE + "': " + remote.size());
  }

  private boolean haveOneEpoch() {
    return serving().stream().map(node -> node.coordinator().metadata().epoch()).distinct().count()
        == 1;
  }

  private List<RunningNode> serving() {
    return cluster.hosts().stream().filter(cluster::serves).map(cluster::node).toList();
  }

  private void work() {
    if (theme == Theme.CONTENTION) {
      contend();
    } else {
      startClients();
      disturb();
    }
    world.runFor(TimeUnit.SECONDS.toNanos(theme.workSeconds));
  }

  private void contend() {
    for (int i = 4 + random.nextInt(8); i > 0; i--) {
      clients.start(20, i % 4 == 0 ? lists::appendEverywhere : lists::request);
    }
    if (random.nextInt(2) == 0) {
      clients.start(1, lists::writeOrdinarily);
    }
  }

  /** Longer runs have longer pauses, so that all runs cost about the same. */
  private void startClients() {
    int pauseMillis = 40 * theme.workSeconds;
    int bankClients = has(Theme.BACKUPS) ? 4 : 1;
    for (int i = 0; i < 8; i++) {
      clients.start(pauseMillis, i < bankClients ? bank::request : lists::request);
    }
    clients.start(pauseMillis, lists::writeOrdinarily);
    if (has(Theme.EXPIRY) || theme == Theme.PURGE) {
      clients.start(pauseMillis / 4, pairs::request);
      repeat(2_000, this::compact);
    }
    for (int i = 0; theme == Theme.EXPIRY && i < 3; i++) {
      clients.start(pauseMillis / 2, queues::request);
    }
    if (theme == Theme.PURGE) {
      clients.start(pauseMillis / 2, pairs::insertAndDelete);
    }
    if (has(Theme.ERASURES)) {
      clients.start(5 * pauseMillis, lists::erase);
    }
  }

  private void disturb() {
    if (theme == Theme.MESSAGES || random.nextInt(3) > 0) {
      shortFaults.begin(this::comesBack);
    }
    if (random.nextInt(theme == Theme.DATACENTERS ? 2 : 5) == 0) {
      story.tell("links are slow");
      world.links().latency(TimeUnit.MILLISECONDS.toNanos(1), TimeUnit.MILLISECONDS.toNanos(12));
    }
    if (has(Theme.FAULTS) || theme == Theme.OWNERSHIP || theme == Theme.DATACENTERS) {
      world.links().unreliable(0.002, 0.01, 0.02);
      faults.begin();
    }
    if (has(Theme.OWNERSHIP)) {
      operator.begin();
      if (random.nextInt(3) == 0) {
        repeat(8_000, this::alterReplication);
      }
    }
    if (has(Theme.EXPIRY) || theme == Theme.MESSAGES) {
      cluster.hosts().forEach(host -> host.jumpClock(random.nextInt(1_000_000) - 500_000));
    }
    if (has(Theme.BACKUPS)) {
      repeat(300 * theme.workSeconds, this::backUp);
    }
  }

  private void repeat(int mostMillis, Runnable task) {
    world.after(
        TimeUnit.MILLISECONDS.toNanos(1 + random.nextInt(mostMillis)),
        () -> {
          if (isDisturbed) {
            task.run();
            repeat(mostMillis, task);
          }
        });
  }

  private void alterReplication() {
    String cql = "ALTER KEYSPACE lists" + replication(1 + random.nextInt(replicas));
    story.tell(cql);
    clients.send(cql, ConsistencyLevel.ONE, response -> {});
  }

  private void compact() {
    for (RunningNode node : serving()) {
      TableMetadata table = node.coordinator().metadata().table("lists", "pairs");
      if (table != null) {
        Runnable compact =
            () -> node.engine().maintenance().compact(table.id(), Answer.ended(() -> {}));
        node.engine().flush(table.id(), Answer.ended(compact));
      }
    }
  }

  private void backUp() {
    SimulatedHost host = RandomQuery.any(cluster.hosts(), random);
    if (cluster.serves(host)) {
      BackupOrder order = new BackupOrder("at" + world.elapsedNanos(), "", "", false, false);
      RunningNode node = cluster.node(host);
      cluster
          .shard(host, 0)
          .execute(() -> node.parts().backups().begin(order, Answer.ended(() -> {})));
    }
  }

  /** A node that dies now leaves locks and intents, and no new request helps to remove them. */
  private void heal() {
    story.tell("everything heals");
    isDisturbed = false;
    shortFaults.end();
    faults.end();
    operator.end();
    clients.end();
    boolean needsAll = theme == Theme.CONTENTION || has(Theme.OWNERSHIP) || has(Theme.BACKUPS);
    if (!needsAll && random.nextInt(2) == 0) {
      dead = RandomQuery.any(cluster.hosts(), random);
      story.tell(dead.name() + " dies for good");
      dead.crash();
      clients.count("runs_with_a_dead_node");
    }
    await(SETTLE_SECONDS, this::isSettled, "the cluster does not settle");
    await(PROGRESS_SECONDS, clients::haveEnded, "no progress: a request does not end");
    if (!holdsWithin(PROGRESS_SECONDS, () -> remainders().isEmpty())) {
      throw new IllegalStateException("no progress: locks or intents remain: " + remainders());
    }
  }

  private boolean isSettled() {
    return (!has(Theme.OWNERSHIP) || operator.isIdle())
        && cluster.hosts().stream().allMatch(host -> host == dead || cluster.serves(host));
  }

  /** Returns the locks of all nodes, and the intents and commit records of their own rows. */
  private List<String> remainders() {
    List<String> found = new ArrayList<>();
    for (SimulatedHost host : List.copyOf(cluster.hosts())) {
      if (cluster.serves(host)) {
        RingCoordinator node = cluster.node(host).coordinator();
        ask(host, node.serial()::lockedPartitions)
            .forEach(each -> found.add(host.name() + " has " + each));
        for (HeldIntent intent : ask(host, node.serial()::intents)) {
          if (owns(node, intent.partition())) {
            found.add(host.name() + " has " + intent);
          }
        }
      }
    }
    return found;
  }

  private static boolean owns(RingCoordinator node, Participant partition) {
    TableMetadata table = node.metadata().table(partition.table());
    return table != null
        && node.metadata().replicas(table.keyspace(), partition.token()).stream()
            .anyMatch(replica -> replica.hostId().equals(node.localHostId()));
  }

  private <T> List<T> ask(SimulatedHost host, Consumer<Answer<List<T>, ReplicaRefusal>> question) {
    List<List<T>> answers = new ArrayList<>();
    Consumer<ReplicaRefusal> refused = why -> story.tell(host.name() + " refuses: " + why);
    cluster.shard(host, 0).execute(() -> question.accept(Answer.of(answers::add, refused)));
    if (!world.runUntil(() -> !answers.isEmpty(), TimeUnit.SECONDS.toNanos(PROGRESS_SECONDS))) {
      throw new IllegalStateException(host.name() + " does not list its locks and intents");
    }
    return answers.getFirst();
  }

  private void await(int seconds, BooleanSupplier condition, String violation) {
    if (!holdsWithin(seconds, condition)) {
      throw new IllegalStateException(violation);
    }
  }

  private boolean holdsWithin(int seconds, BooleanSupplier condition) {
    long limitNanos = world.nowNanos() + TimeUnit.SECONDS.toNanos(seconds);
    while (!condition.getAsBoolean()) {
      if (world.nowNanos() > limitNanos) {
        return false;
      }
      world.runFor(TimeUnit.MILLISECONDS.toNanos(20));
    }
    return true;
  }

  private void check() throws IOException {
    if (theme == Theme.CONTENTION && clients.counts.containsKey("failures")) {
      clients.violations.add("no progress: requests fail without faults, " + clients.counts);
    }
    lists.check();
    bank.check("the end", BankClients.KEYSPACE);
    pairs.check();
    if (has(Theme.BACKUPS)) {
      checkRestores();
    }
  }

  /** Restores the last backups, and two points in time, each to a keyspace of its own. */
  private void checkRestores() throws IOException {
    RunningNode node = serving().getFirst();
    Exports folder = new BackupFolder(node.parts().backupStore(), "").exports();
    List<KeptBackup> kept = node.coordinator().metadata().backups().kept();
    for (KeptBackup backup : kept.reversed().stream().limit(3).toList()) {
      restore(RestoreSource.of(folder, backup.name(), null, copy(backup.name())));
      clients.count("restored_backups");
    }
    if (theme == Theme.BACKUPS && !kept.isEmpty()) {
      for (RestoreSource.Span span :
          RestoreSource.spans(folder, copy("any")).stream().limit(2).toList()) {
        long micros = ChronoUnit.MICROS.between(span.first(), span.last());
        Instant time = span.first().plus(random.nextLong(micros + 1), ChronoUnit.MICROS);
        restore(RestoreSource.of(folder, span.backup(), time, copy("after_" + span.backup())));
        clients.count("restored_times");
      }
    }
  }

  private static RestoreScope copy(String keyspace) {
    return new RestoreScope(BankClients.KEYSPACE, null, keyspace, null);
  }

  private void restore(RestoreSource source) {
    SimulatedRestore.run(cluster, source, false);
    String time = source.time() == null ? "" : " at " + source.time();
    bank.check("the backup " + source.backup() + time, source.keyspaces().getFirst().name());
  }
}
