package io.quorate.paxos.feature;

import io.quorate.admin.api.TransactionAnswers.ContendedPartition;
import io.quorate.admin.api.TransactionAnswers.TransactionLoad;
import io.quorate.admin.monitor.KeyText;
import io.quorate.coordinator.internode.ReplicaRefusal;
import io.quorate.environment.Callback;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.roles.Access;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.metadata.transactions.TransactionPause;
import io.quorate.node.core.NodeCore;
import io.quorate.node.state.Alert;
import io.quorate.node.state.Problem;
import io.quorate.paxos.SerialService;
import io.quorate.paxos.lock.HeldIntent;
import io.quorate.paxos.lock.LockedPartition;
import io.quorate.paxos.lock.Participant;
import io.quorate.paxos.lock.TransactionMetrics;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * The intents and the waiting requests of this node at one moment.
 *
 * @param intents the oldest first. Commit records count too: they block no row here, but they hold
 *     up backups, {@code DROP} and the purge of tombstones
 */
public record TransactionStatus(
    NodeCore node, SerialService serial, List<HeldIntent> intents, List<LockedPartition> locked) {
  private static final int BLOCKED_SECONDS = 10;
  private static final int MAX_PARTITIONS = 10;
  private static final int MAX_PROBLEMS = 3;

  /**
   * @param answer called on any thread; fails while the registers cannot be read
   */
  public static void ask(
      NodeCore node, SerialService serial, Callback<TransactionStatus, String> answer) {
    if (node.metadata().transactions().tables().isEmpty()) {
      answer.succeeded(none(node, serial));
      return;
    }
    Consumer<ReplicaRefusal> failed = refusal -> answer.failed(refusal.why());
    Consumer<List<HeldIntent>> askLocks =
        found -> {
          List<HeldIntent> intents =
              found.stream()
                  .sorted(Comparator.comparingLong(HeldIntent::ageNanos).reversed())
                  .toList();
          Consumer<List<LockedPartition>> end =
              locked -> answer.succeeded(new TransactionStatus(node, serial, intents, locked));
          serial.lockedPartitions(Callback.of(end, failed));
        };
    serial.intents(Callback.of(askLocks, failed));
  }

  public static TransactionStatus none(NodeCore node, SerialService serial) {
    return new TransactionStatus(node, serial, List.of(), List.of());
  }

  public long oldestIntentNanos() {
    return intents.isEmpty() ? 0 : intents.getFirst().ageNanos();
  }

  public long waiting() {
    return locked.stream().mapToLong(LockedPartition::waiting).sum();
  }

  /** Returns the pauses that are in force, as texts such as {@code a backup}. */
  public static List<String> pauses(ClusterMetadata metadata) {
    return metadata.transactions().pauses().stream()
        .filter(TransactionPause::isInForce)
        .filter(metadata::mayHaveIntents)
        .map(pause ->
            pause.backup() != 0
                ? "a backup"
                : "DROP of "
                    + pause.keyspace()
                    + (pause.table().isEmpty() ? "" : "." + pause.table()))
        .toList();
  }

  public TransactionLoad describe(Access viewer) {
    TransactionMetrics counts = serial.transactionMetrics();
    return new TransactionLoad(
        counts.applied.sum(),
        counts.unchanged.sum(),
        counts.failed.sum(),
        counts.aborted.sum(),
        counts.recoveries.sum(),
        counts.waits.sum(),
        counts.waitNanos.sum() / 1_000,
        intents.size(),
        oldestIntentNanos() / 1_000,
        pauses(node.metadata()),
        partitions(viewer));
  }

  private List<ContendedPartition> partitions(Access viewer) {
    Map<Participant, Long> ages = new TreeMap<>();
    intents.forEach(each -> ages.putIfAbsent(each.partition(), each.ageNanos()));
    Map<Participant, LockedPartition> shown = new TreeMap<>();
    locked.stream()
        .filter(each -> each.waiting() > 0)
        .sorted(Comparator.comparingInt(LockedPartition::waiting).reversed())
        .limit(MAX_PARTITIONS)
        .forEach(each -> shown.put(each.partition(), each));
    intents.stream()
        .limit(MAX_PARTITIONS)
        .filter(each -> each.ageNanos() >= TimeUnit.SECONDS.toNanos(1))
        .forEach(each ->
            shown.computeIfAbsent(each.partition(), it -> new LockedPartition(it, 0, 0, 0)));
    ClusterMetadata metadata = node.metadata();
    List<ContendedPartition> rows = new ArrayList<>();
    shown.forEach((partition, each) -> {
      TableMetadata table = metadata.table(partition.table());
      if (table != null) {
        rows.add(
            new ContendedPartition(
                table.keyspace(),
                table.name(),
                KeyText.of(table, partition.key(), viewer),
                each.waiting(),
                each.longestWaitNanos() / 1_000,
                ages.getOrDefault(partition, 0L) / 1_000));
      }
    });
    rows.sort(Comparator.comparingInt(ContendedPartition::waiting).reversed());
    return rows;
  }

  /** Returns a problem for each of the longest blocked partitions. */
  public List<Problem> problems() {
    ClusterMetadata metadata = node.metadata();
    List<Problem> problems = new ArrayList<>();
    for (HeldIntent intent : intents.subList(0, Math.min(intents.size(), MAX_PROBLEMS))) {
      TableMetadata table = metadata.table(intent.partition().table());
      if (table != null && intent.ageNanos() >= TimeUnit.SECONDS.toNanos(BLOCKED_SECONDS)) {
        SortedSet<String> down = downReplicas(metadata, intent);
        problems.add(
            Alert.TRANSACTION_BLOCKED.because(
                "a transaction %s partition %s of %s for more than %d s%s"
                    .formatted(
                        intent.isCommitted()
                            ? "has kept its commit record in"
                            : "has blocked rows of",
                        KeyText.of(
                            table, intent.partition().key(), metadata.roles().ofAllViewers()),
                        table,
                        BLOCKED_SECONDS,
                        down.isEmpty()
                            ? ""
                            : "; these replicas of its partitions are down: "
                                + String.join(", ", down))));
      }
    }
    return problems.stream().distinct().toList();
  }

  private SortedSet<String> downReplicas(ClusterMetadata metadata, HeldIntent intent) {
    SortedSet<String> down = new TreeSet<>();
    for (Participant partition : intent.attempt().participants()) {
      TableMetadata table = metadata.table(partition.table());
      if (table != null) {
        for (NodeInfo replica : metadata.replicas(table.keyspace(), partition.token())) {
          if (!node.isAlive(replica.hostId())) {
            down.add(replica.internode().brief());
          }
        }
      }
    }
    return down;
  }
}
