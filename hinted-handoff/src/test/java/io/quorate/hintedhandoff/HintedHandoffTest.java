package io.quorate.hintedhandoff;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.environment.Environment;
import io.quorate.environment.FileSystem.Operation;
import io.quorate.environment.simulated.Seeds;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.environment.simulated.SimulatedWorld;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * If this fails, a node that was down never gets the writes that it has missed, or hints fill the
 * disk.
 */
class HintedHandoffTest {
  private static final long MILLI = 1_000_000L;
  private static final long SECOND = 1_000 * MILLI;
  private static final Path DIRECTORY = Path.of("/data/hints");
  private static final UUID A = new UUID(0, 10);
  private static final UUID B = new UUID(0, 11);

  private final List<HintOutcome> outcomes = new ArrayList<>();

  /** A machine with a hint store and a dispatcher, and the hints that the targets have received. */
  private static final class Node implements HintSender {
    final SimulatedWorld world;
    final SimulatedHost host;
    HintConfig config;
    final List<String> received = new ArrayList<>();
    final Set<UUID> reachable = new LinkedHashSet<>();
    int inflight;
    int maxInflight;
    long answerNanos = MILLI;
    int answersLeft = Integer.MAX_VALUE;
    HintStore store;
    HintDispatcher dispatcher;
    private Environment environment;
    @Nullable IOException openFailure;

    /** The targets of hints that were refused or lost. */
    final Set<UUID> lost = ConcurrentHashMap.newKeySet();

    Node(long seed, HintConfig config) {
      this.world = new SimulatedWorld(seed);
      this.host = world.addHost("n1", 2);
      this.config = config;
      this.environment = host.boot();
      this.store = new HintStore(environment, DIRECTORY, config, lost::add);
      this.dispatcher = new HintDispatcher(environment.shards().get(0), store, config, this);
      begin();
    }

    void reboot() {
      environment = host.boot();
      store = new HintStore(environment, DIRECTORY, config, lost::add);
      dispatcher = new HintDispatcher(environment.shards().get(0), store, config, this);
      inflight = 0;
      begin();
    }

    private void begin() {
      store.open(failure -> openFailure = failure);
      dispatcher.start();
      world.runFor(SECOND);
      assertThat(openFailure).isNull();
    }

    /** Writes on one of the shards. */
    void write(UUID target, String mutation, boolean isDurable, Consumer<HintOutcome> callback) {
      environment
          .shards()
          .get(mutation.hashCode() & 1)
          .execute(() ->
              store.write(target, mutation.getBytes(StandardCharsets.UTF_8), isDurable, callback));
    }

    /** If true, each hint is discarded at once, as after a TRUNCATE. */
    boolean areObsolete;

    /** The hints that their target refuses. */
    final Set<String> refused = new LinkedHashSet<>();

    @Override
    public void send(UUID target, byte[] mutation, Consumer<Result> answer) {
      if (areObsolete) {
        answer.accept(Result.DISCARDED);
        return;
      }
      inflight++;
      maxInflight = Math.max(maxInflight, inflight);
      world.after(
          answerNanos + world.random().nextLong(MILLI),
          () -> {
            inflight--;
            boolean arrives =
                reachable.contains(target)
                    && !refused.contains(new String(mutation, StandardCharsets.UTF_8))
                    && answersLeft-- > 0;
            if (arrives) {
              received.add(new String(mutation, StandardCharsets.UTF_8));
            }
            answer.accept(arrives ? Result.DELIVERED : Result.FAILED);
          });
    }

    long pendingHints() {
      return store.stats().pending();
    }

    long files() {
      return host.disk().files().stream().filter(p -> p.toString().endsWith(".hints")).count();
    }
  }

  private static String word(int i) {
    return String.format("mutation %05d", i);
  }

  private static List<String> words(int count) {
    List<String> words = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      words.add(word(i));
    }
    return words;
  }

  private void writeAll(Node node, UUID target, int count) {
    for (int i = 0; i < count; i++) {
      node.write(target, word(i), false, outcomes::add);
    }
    node.world.runFor(2 * SECOND);
  }

  /** Clients do not wait for this target, so it gets new hints all the time. */
  @Test
  void smallHintsEndAlthoughEachAnswerTakesASecond() {
    Node node = deliverSlowly(3_000, 100);

    assertThat(node.received).hasSize(3_000);
    assertThat(node.maxInflight).isLessThanOrEqualTo(Math.ceilDiv(32 << 10, 100));
  }

  @Test
  void slowAnswersDoNotRaiseTheNumberOfLargeHintsInFlight() {
    assertThat(deliverSlowly(200, 2_000).maxInflight).isEqualTo(HintConfig.DEFAULT.maxInflight());
  }

  private Node deliverSlowly(int count, int bytes) {
    Node node = new Node(1, HintConfig.DEFAULT);
    node.answerNanos = SECOND;
    for (int i = 0; i < count; i++) {
      node.write(A, "x".repeat(bytes), false, outcomes::add);
    }
    node.world.runFor(2 * SECOND);
    node.reachable.add(A);
    node.dispatcher.targetAlive(A);
    node.world.runFor(15 * SECOND);
    return node;
  }

  /** Each of these answers comes before the call that sends the hint has returned. */
  @Test
  void manyObsoleteHintsAreDropped() {
    Node node = new Node(1, HintConfig.DEFAULT);
    writeAll(node, A, 50_000);
    node.areObsolete = true;
    node.dispatcher.targetAlive(A);
    node.world.runFor(60 * SECOND);
    assertThat(node.pendingHints()).isZero();
    assertThat(node.received).isEmpty();
  }

  @Test
  void hintsThatAlwaysFailAreKeptAndDoNotHoldUpTheOthers() {
    Node node = new Node(1, HintConfigs.withRoom(1 << 20, 1 << 20, 4_096));
    node.refused.addAll(List.of(word(3), word(500)));
    writeAll(node, A, 1_000);

    node.reachable.add(A);
    node.dispatcher.targetAlive(A);
    node.world.runFor(600 * SECOND);

    assertThat(Set.copyOf(node.received)).hasSize(998);
    assertThat(node.pendingHints()).isEqualTo(2);
    assertThat(node.lost).as("a repair round must not rely on these hints").containsExactly(A);

    node.host.crash();
    node.reboot();
    node.refused.clear();
    node.dispatcher.targetAlive(A);
    node.world.runFor(60 * SECOND);

    assertThat(Set.copyOf(node.received)).hasSize(1_000);
    assertThat(node.files()).isZero();
  }

  @Test
  void hintsAreDeliveredWhenTheTargetIsBack() {
    Node node = new Node(1, HintConfigs.withRoom(1 << 20, 1 << 20, 4_096));
    node.dispatcher.targetDown(A);
    writeAll(node, A, 1_000);
    assertThat(outcomes).hasSize(1_000).containsOnly(HintOutcome.STORED);
    assertThat(node.pendingHints()).isEqualTo(1_000);

    node.reachable.add(A);
    node.dispatcher.targetAlive(A);
    node.world.runFor(10 * SECOND);

    assertThat(node.received).hasSize(1_000).containsExactlyInAnyOrderElementsOf(words(1_000));
    assertThat(node.maxInflight).isLessThanOrEqualTo(HintConfig.DEFAULT.maxInflight());
    assertThat(node.pendingHints()).isZero();
    assertThat(node.files()).isZero();
    assertThat(node.store.stats().delivered()).isEqualTo(1_000);
  }

  @Test
  void eachTargetGetsItsOwnHints() {
    Node node = new Node(2, HintConfig.DEFAULT);
    node.write(A, "for a", false, outcomes::add);
    node.write(B, "for b", false, outcomes::add);
    node.world.runFor(SECOND);
    node.reachable.add(B);
    node.dispatcher.targetAlive(B);
    node.world.runFor(SECOND);

    assertThat(node.received).containsExactly("for b");
    assertThat(node.store.stats().targets())
        .extracting(HintStats.Target::target)
        .containsExactly(A);
  }

  @Test
  void anInterruptedDeliveryIsResumed() {
    Node node = new Node(3, HintConfigs.withDelivery(4, 1 << 30, 1_000));
    writeAll(node, A, 500);
    node.reachable.add(A);
    node.answersLeft = 200;
    node.dispatcher.targetAlive(A);
    node.world.runFor(2 * SECOND);
    assertThat(node.received).hasSize(200);
    node.dispatcher.targetDown(A);
    node.world.runFor(SECOND);
    node.host.crash();
    node.answersLeft = Integer.MAX_VALUE;
    node.reboot();
    node.dispatcher.targetAlive(A);
    node.world.runFor(10 * SECOND);

    assertThat(node.received).containsAll(words(500));
    // At most one window of hints is sent twice.
    assertThat(node.received.size()).isLessThan(500 + 10);
    assertThat(node.files()).isZero();
  }

  @Test
  void aFailedDeliveryIsRetried() {
    Node node = new Node(4, HintConfig.DEFAULT);
    writeAll(node, A, 50);
    node.dispatcher.targetAlive(A);
    node.world.runFor(SECOND);
    assertThat(node.received).isEmpty();
    node.reachable.add(A);
    node.world.runFor(10 * SECOND);

    assertThat(node.received).hasSize(50);
  }

  @Test
  void aHintForALiveNodeIsDelivered() {
    Node node = new Node(5, HintConfig.DEFAULT);
    node.reachable.add(A);
    node.dispatcher.targetAlive(A);
    writeAll(node, A, 5);
    node.world.runFor(10 * SECOND);

    assertThat(node.received).hasSize(5);
  }

  @Test
  void hintsAboveTheQuotaAreRefusedUntilOthersAreDelivered() {
    Node node = new Node(6, HintConfigs.withRoom(4_000, 6_000, 1_000));
    writeAll(node, A, 200);
    writeAll(node, B, 200);
    assertThat(outcomes)
        .contains(HintOutcome.STORED, HintOutcome.TARGET_FULL, HintOutcome.STORE_FULL);
    assertThat(node.store.stats().refused()).isPositive();
    assertThat(node.lost).as("nodes that lack writes").containsOnly(A, B);
    long bytes = 0;
    for (Path file : node.host.disk().files()) {
      bytes += size(node, file);
    }
    assertThat(bytes).isLessThan(6_500);

    node.reachable.addAll(List.of(A, B));
    node.dispatcher.targetAlive(A);
    node.dispatcher.targetAlive(B);
    node.world.runFor(5 * SECOND);
    outcomes.clear();
    writeAll(node, A, 50);
    assertThat(outcomes).hasSize(50).containsOnly(HintOutcome.STORED);
  }

  private static long size(Node node, Path file) {
    try {
      return node.host.disk().size(file);
    } catch (IOException e) {
      throw new IllegalStateException(e);
    }
  }

  @Test
  void hintsAfterTheWindowAreRefusedAlsoAfterARestart() {
    Node node = new Node(7, HintConfigs.withWindow(60 * SECOND));
    node.dispatcher.targetDown(A);
    writeAll(node, A, 3);
    node.world.runFor(30 * SECOND);
    node.host.kill();
    node.world.runFor(31 * SECOND);
    node.reboot();
    node.dispatcher.targetDown(A);
    outcomes.clear();
    writeAll(node, A, 3);
    assertThat(outcomes).containsOnly(HintOutcome.WINDOW_OVER);
    assertThat(node.lost).containsOnly(A);
    node.dispatcher.targetAlive(A);
    outcomes.clear();
    writeAll(node, A, 3);
    assertThat(outcomes).containsOnly(HintOutcome.STORED);
  }

  @Test
  void aHintIsDeliveredAtAnyAge() {
    Node node = new Node(8, HintConfig.DEFAULT);
    writeAll(node, A, 10);
    node.world.runFor(4 * 24 * 3_600 * SECOND);
    node.reachable.add(A);
    node.dispatcher.targetAlive(A);
    node.world.runFor(SECOND);

    assertThat(node.received).hasSize(10);
  }

  @Test
  void discardedHintsDoNotCountAsDelivered() {
    Node node = new Node(8, HintConfig.DEFAULT);
    writeAll(node, A, 10);
    node.areObsolete = true;
    node.dispatcher.targetAlive(A);
    node.world.runFor(SECOND);

    assertThat(node.store.stats().delivered()).isZero();
    assertThat(node.store.stats().expired()).isEqualTo(10);
    assertThat(node.files()).isZero();
  }

  @Test
  void deliveryRespectsTheRateLimit() {
    Node node = new Node(9, HintConfigs.withDelivery(32, 1_400, 1_000));
    writeAll(node, A, 1_000);
    node.reachable.add(A);
    node.dispatcher.targetAlive(A);
    node.world.runFor(5 * SECOND);

    // A hint has 14 bytes: 100 hints per second, and one batch in advance.
    assertThat(node.received.size()).isBetween(300, 600);
  }

  @Test
  void truncatedHintsAreNotDelivered() {
    Node node = new Node(10, HintConfig.DEFAULT);
    writeAll(node, A, 10);
    List<Long> deleted = new ArrayList<>();
    node.store.truncate(A, deleted::add);
    node.world.runFor(SECOND);
    node.reachable.add(A);
    node.dispatcher.targetAlive(A);
    node.world.runFor(SECOND);

    assertThat(deleted).containsExactly(10L);
    assertThat(node.received).isEmpty();
    assertThat(node.files()).isZero();
  }

  @Test
  void aFailedSyncIsReportedAndLaterHintsAreStored() {
    Node node = new Node(11, HintConfig.DEFAULT);
    node.host.disk().fail(Operation.SYNC, ".hints");
    node.write(A, "no", true, outcomes::add);
    node.world.runFor(SECOND);
    node.host.disk().heal();
    node.write(A, "yes", true, outcomes::add);
    node.world.runFor(SECOND);

    assertThat(outcomes).containsExactly(HintOutcome.FAILED, HintOutcome.STORED);
  }

  @Test
  void intactHintsOfADamagedFileAreDelivered() throws IOException {
    Node node = new Node(12, HintConfig.DEFAULT);
    writeAll(node, A, 100);
    Path file = node.host.disk().files().getFirst();
    node.host.kill();
    node.host.disk().flipBit(file, 8L * (HintFile.HEADER_BYTES + 50 * (24 + 14) + 30));
    node.reboot();
    node.reachable.add(A);
    node.dispatcher.targetAlive(A);
    node.world.runFor(SECOND);

    assertThat(node.received).as("one hint is lost").hasSize(99);
    assertThat(node.store.stats().damagedBytes()).isEqualTo(24 + 14);
    assertThat(node.files()).isZero();
  }

  @Test
  void aFileWithAnotherFormatIsRenamed() throws IOException {
    Node node = new Node(13, HintConfig.DEFAULT);
    writeAll(node, A, 3);
    Path file = node.host.disk().files().getFirst();
    node.host.kill();
    node.host.disk().flipBit(file, 3);
    node.reboot();

    assertThat(node.host.disk().files().toString()).contains(".damaged");
    assertThat(node.pendingHints()).isZero();
  }

  /**
   * After a power loss at any disk operation, synced hints are delivered, and no others than the
   * written ones.
   */
  @Test
  @Tag("seeded")
  void aPowerLossLosesNoSyncedHint() {
    for (long seed : Seeds.of(50)) {
      Node node = new Node(seed, HintConfigs.withRoom(1 << 20, 1 << 20, 500));
      Set<String> durable = new LinkedHashSet<>();
      Set<String> written = new LinkedHashSet<>();
      int count = 0;
      for (int life = 0; life < 3; life++) {
        node.host.disk().losePowerAt(1 + node.world.random().nextInt(60));
        for (int i = 0; i < 60 && node.host.isUp(); i++) {
          String word = word(count++);
          boolean isDurable = node.world.random().nextInt(3) == 0;
          written.add(word);
          node.write(
              A,
              word,
              isDurable,
              outcome -> {
                if (isDurable && outcome == HintOutcome.STORED) {
                  durable.add(word);
                }
              });
          if (i == 30 && life == 1) {
            node.reachable.add(A);
            node.dispatcher.targetAlive(A);
          }
          node.world.runFor(node.world.random().nextLong(2 * MILLI));
        }
        node.host.disk().cancelPowerLoss();
        node.host.crash();
        node.reboot();
      }
      node.reachable.add(A);
      node.dispatcher.targetAlive(A);
      node.world.runFor(10 * SECOND);
      assertThat(node.received).as("seed " + seed).containsAll(durable);
      assertThat(written).as("seed " + seed).containsAll(node.received);
      assertThat(node.files()).as("seed " + seed).isZero();
    }
  }

  /** A repair round waits for the hints that were stored before, and not for later ones. */
  @Test
  void aMarkTellsWhichHintsAreDelivered() {
    Node node = new Node(9, HintConfig.DEFAULT);
    writeAll(node, A, 5);
    List<Map<UUID, Long>> marks = new ArrayList<>();
    node.store.mark(node.environment.shards().get(0), marks::add);
    node.world.runFor(SECOND);
    writeAll(node, A, 5);
    node.world.runFor(SECOND);
    long marked = Objects.requireNonNull(marks.getFirst().get(A));
    assertThat(firstFile(node)).isLessThanOrEqualTo(marked);

    node.reachable.add(A);
    node.dispatcher.targetAlive(A);
    node.world.runUntil(() -> node.received.size() >= 5, 10 * SECOND);
    node.world.runFor(10 * MILLI);
    assertThat(firstFile(node)).isGreaterThan(marked);
  }

  private static long firstFile(Node node) {
    return node.store.stats().targets().stream()
        .mapToLong(HintStats.Target::firstFile)
        .min()
        .orElse(Long.MAX_VALUE);
  }

  @Test
  void aPauseHoldsHintsUntilItEndsOrTheNodeLeaves() {
    Node node = new Node(1, HintConfig.DEFAULT);
    node.reachable.add(A);
    node.dispatcher.setPaused(true, () -> {});
    node.write(A, "first", true, outcomes::add);
    node.dispatcher.targetAlive(A);
    node.world.runFor(60 * SECOND);
    assertThat(node.received).isEmpty();

    node.dispatcher.setPaused(false, () -> {});
    node.world.runFor(SECOND);
    assertThat(node.received).containsExactly("first");

    node.dispatcher.setPaused(true, () -> {});
    node.write(A, "second", true, outcomes::add);
    node.world.runFor(SECOND);
    node.dispatcher.handOver(Long.MAX_VALUE, () -> {});
    node.world.runFor(SECOND);
    assertThat(node.received).containsExactly("first", "second");
  }
}
