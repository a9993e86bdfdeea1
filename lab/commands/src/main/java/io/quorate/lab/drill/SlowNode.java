package io.quorate.lab.drill;

import io.quorate.lab.cluster.SteadyLoad;
import io.quorate.tools.cli.Pause;
import io.quorate.tools.cluster.NodeDirectory;

/**
 * Suspends the leader of the metadata ring for 100 ms each second, as short garbage collections
 * would: requests to the other nodes must not wait until it resumes. Then suspends it for half of
 * the time: requests to the other nodes must stay fast, and no node may be reported as down. Then
 * suspends it for seconds, as a long garbage collection would: the other nodes must report it as
 * down and answer its requests, and after it resumes it must not report them as down (F1, F2).
 */
final class SlowNode extends Drill {
  private static final long SHORT_PAUSE_MILLIS = 100;
  private static final long SHORT_PAUSE_EVERY_MILLIS = 1_000;
  private static final long STOPPED_MILLIS = 200;
  private static final long RUNNING_MILLIS = 200;
  private static final long P99_LIMIT_MILLIS = 2 * STOPPED_MILLIS;

  SlowNode() {
    super("slow-node", "the metadata leader is suspended half of the time, then for seconds");
  }

  @Override
  void run(Stage stage) {
    NodeDirectory slow = stage.leader();
    SteadyLoad others = stage.load("others", stage.others(slow).stream().map(stage::only).toList());
    SteadyLoad driver = stage.load();
    stage.warmUp();
    stage.makeLeader(slow);
    pauseShortly(stage, slow, others);
    stutter(stage, slow, others, driver);
    standStill(stage, slow, driver);
    stage.promiseNoFailure();
  }

  /** Compares the latency through the other nodes before the pauses and during them. */
  private static void pauseShortly(Stage stage, NodeDirectory slow, SteadyLoad others) {
    Report report = stage.report();
    others.measure();
    stage.hold();
    double before = others.totals().p99Millis();
    report.progress("%s is suspended for %d ms each second", slow.name(), SHORT_PAUSE_MILLIS);
    others.measure();
    suspendRepeatedly(
        stage, slow, SHORT_PAUSE_MILLIS, SHORT_PAUSE_EVERY_MILLIS - SHORT_PAUSE_MILLIS);
    double during = others.totals().p99Millis();
    others.measure();
    report.fact("others_p99_ms_without_pauses", before);
    report.fact("others_p99_ms_with_short_pauses", during);
    report.timeLimit(
        during < SHORT_PAUSE_MILLIS / 2.0,
        "p99 through the other nodes was %.1f ms without pauses, %.1f ms with short ones",
        before,
        during);
  }

  private static void suspendRepeatedly(
      Stage stage, NodeDirectory slow, long stoppedMillis, long runningMillis) {
    long begin = System.nanoTime();
    try {
      while (System.nanoTime() - begin < stage.holdNanos()) {
        slow.pause(true);
        Pause.millis(stoppedMillis);
        slow.pause(false);
        Pause.millis(runningMillis);
      }
    } finally {
      slow.pause(false);
    }
  }

  private static void stutter(
      Stage stage, NodeDirectory slow, SteadyLoad others, SteadyLoad driver) {
    Report report = stage.report();
    report.progress(
        "%s alternately runs for %d ms and is suspended for %d ms",
        slow.name(), RUNNING_MILLIS, STOPPED_MILLIS);
    long begin = System.nanoTime();
    suspendRepeatedly(stage, slow, STOPPED_MILLIS, RUNNING_MILLIS);
    double p99 = others.totals().p99Millis();
    long end = System.nanoTime();
    long downs = stage.eventLog().downs(begin, end);
    long terms = stage.eventLog().terms(begin, end);
    stage.stepRoute(driver, begin);
    report.fact("others_p99_ms", p99);
    report.timeLimit(
        p99 < P99_LIMIT_MILLIS,
        "p99 through the other nodes was %.0f ms; the limit is %d ms",
        p99,
        P99_LIMIT_MILLIS);
    report.promise(
        downs == 0, "meanwhile a node was reported DOWN %d times; %d new leaders", downs, terms);
  }

  private static void standStill(Stage stage, NodeDirectory slow, SteadyLoad driver) {
    Report report = stage.report();
    stage.makeLeader(slow);
    report.progress(slow.name() + " is suspended");
    long stopped = System.nanoTime();
    slow.pause(true);
    try {
      stage.stepElect(slow, stopped);
      stage.stepDetect(slow, stopped);
      stage.hold();
    } finally {
      slow.pause(false);
    }
    long woken = System.nanoTime();
    report.progress(slow.name() + " is resumed");
    stage.stepRoute(driver, stopped);
    stage.stepBack(slow, woken, "its pause");
    stage.stepHints(woken, "its pause");
    long downs = stage.eventLog().downs(woken, System.nanoTime());
    stage.verifyWrites(woken);
    report.promise(downs == 0, "after its pause a node was reported DOWN %d times", downs);
  }
}
