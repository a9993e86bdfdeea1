package io.quorate.sstable.compaction;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** If this breaks, small merges wait behind large ones, or compaction takes too many threads. */
class CompactionSchedulerTest {
  private record Merge(String name, long inputBytes, boolean isNeeded)
      implements CompactionScheduler.Job {}

  private int wantedThreads = 1;
  private int fittingJobs = 100;
  private final CompactionScheduler<Merge, Integer> scheduler =
      new CompactionScheduler<>(() -> wantedThreads, () -> fittingJobs, number -> number);
  private final ArrayDeque<Merge> due = new ArrayDeque<>();
  private final Map<Merge, List<Integer>> threadsOf = new HashMap<>();

  /** The names of the jobs, in the order in which their stages began. */
  private final List<String> stages = new ArrayList<>();

  private Merge due(String name, long inputBytes) {
    due.add(new Merge(name, inputBytes, true));
    return due.getLast();
  }

  private void fill() {
    scheduler.fillThreads(due::poll, this::begin, this::beginStage);
  }

  private void begin(Merge merge) {
    scheduler.began(merge);
    beginStage(merge);
  }

  private void beginStage(Merge merge) {
    stages.add(merge.name());
    threadsOf.put(merge, scheduler.takeThreads(merge, 1));
  }

  private void park(Merge merge) {
    scheduler.returnThreads(merge, threadsOf.remove(merge));
    scheduler.park(merge);
  }

  private void end(Merge merge) {
    scheduler.returnThreads(merge, threadsOf.remove(merge));
    scheduler.ended(merge);
  }

  @Test
  void eachJobGetsAThreadOfItsOwnUntilNoneIsFree() {
    wantedThreads = 2;
    Merge a = due("a", 10);
    Merge b = due("b", 10);
    Merge c = due("c", 10);
    fill();
    assertThat(threadsOf).isEqualTo(Map.of(a, List.of(0), b, List.of(1)));
    end(b);
    fill();
    assertThat(threadsOf).isEqualTo(Map.of(a, List.of(0), c, List.of(1)));
  }

  @Test
  void aSmallHeapLimitsTheThreadsButLeavesTwoAndAGuest() {
    wantedThreads = 8;
    fittingJobs = 1;
    List.of("a", "b", "c").forEach(name -> due(name, 10));
    fill();
    assertThat(stages).containsExactly("a", "b");
    assertThat(scheduler.mostJobsAtOnce()).isEqualTo(3);
  }

  @Test
  void aLowerLimitOfThreadsHoldsWhenJobsEnd() {
    wantedThreads = 2;
    Merge a = due("a", 10);
    Merge b = due("b", 10);
    due("c", 10);
    fill();
    wantedThreads = 1;
    end(a);
    fill();
    assertThat(stages).containsExactly("a", "b");
    end(b);
    fill();
    assertThat(stages).containsExactly("a", "b", "c");
  }

  @Test
  void aStageLeavesHalfOfTheFreeThreads() {
    wantedThreads = 8;
    fill();
    assertThat(scheduler.threadsForStage(16)).isEqualTo(4);
    assertThat(scheduler.threadsForStage(3)).isEqualTo(3);
  }

  @Test
  void parkedJobsAndNewOnesTakeTurns() {
    Merge large = due("large", 1_000);
    Merge small = due("small", 10);
    due("later", 10);
    fill();
    park(large);
    fill();
    park(large);
    fill();
    end(small);
    fill();
    assertThat(stages).containsExactly("large", "large", "small", "large");
  }

  /** Each parked job holds disk space. */
  @Test
  void noJobBeginsWhileMoreJobsAreParkedThanThereAreThreads() {
    for (String name : List.of("a", "b")) {
      Merge merge = new Merge(name, 10, true);
      scheduler.began(merge);
      scheduler.park(merge);
    }
    due("new", 10);
    fill();
    assertThat(stages).containsExactly("a");
  }

  @Test
  void aGuestIsAtMostHalfAsLargeAsTheMergesThatHaveThreads() {
    fill();
    assertThat(scheduler.mostGuestBytes(false)).as("a thread is free").isEmpty();
    due("large", 1_000);
    fill();
    assertThat(scheduler.mostGuestBytes(false)).hasValue(500);
    begin(new Merge("first guest", 400, true));
    assertThat(scheduler.mostGuestBytes(false)).hasValue(500);
    begin(new Merge("second guest", 300, true));
    assertThat(scheduler.mostGuestBytes(false)).as("the last place").hasValue(150);
    Merge last = new Merge("last guest", 100, true);
    begin(last);
    assertThat(scheduler.mostGuestBytes(false)).isEmpty();

    due("next", 1_000);
    end(last);
    fill();
    assertThat(stages).as("a guest frees no thread").doesNotContain("next");
  }

  @Test
  void anyMergeMayBeTheGuestOfWorkThatCanWait() {
    due.add(new Merge("strong compression", 10, false));
    fill();
    assertThat(scheduler.mostGuestBytes(false)).hasValue(Long.MAX_VALUE);
  }

  @Test
  void whileARequestWaitsOnlySmallerMergesBegin() {
    wantedThreads = 2;
    due("large", 1_000);
    fill();
    assertThat(scheduler.mostGuestBytes(false)).isEmpty();
    assertThat(scheduler.mostGuestBytes(true)).hasValue(500);
  }

  @Test
  void aSuspendedJobGetsNoThreadUntilItIsParkedAgain() {
    Merge merge = due("garbage", 10);
    fill();
    park(merge);
    scheduler.fillThreads(due::poll, this::begin, scheduler::suspend);
    fill();
    assertThat(stages).hasSize(1);
    assertThat(scheduler.hasThread(merge)).isFalse();
    assertThat(scheduler.running()).containsExactly(merge);

    assertThat(scheduler.unsuspend(merge::equals)).containsExactly(merge);
    fill();
    assertThat(stages).hasSize(2);
    assertThat(scheduler.hasThread(merge)).isTrue();
  }

  @Test
  void nothingBeginsOrResumesAfterTheStop() {
    Merge merge = due("a", 10);
    fill();
    scheduler.stop();
    assertThat(scheduler.mostGuestBytes(false)).isEmpty();
    park(merge);
    due("b", 10);
    fill();
    assertThat(stages).containsExactly("a");
    assertThat(scheduler.unpark(_ -> true)).containsExactly(merge);
  }
}
