package io.quorate.lab.drill;

import io.quorate.lab.cluster.SteadyLoad;
import io.quorate.tools.cluster.NodeDirectory;
import java.util.List;

/**
 * Kills the leader of the metadata ring. A new leader must be elected within two seconds, and no
 * request may fail (F4, F5, F6).
 */
final class LeaderKilled extends Drill {
  private static final double ELECTION_LIMIT_SECONDS = 2;

  LeaderKilled() {
    super("leader-killed", "kill -9 of the leader of the metadata ring");
  }

  @Override
  void run(Stage stage) {
    Report report = stage.report();
    SteadyLoad load = stage.load();
    stage.warmUp();
    NodeDirectory leader = stage.leader();
    report.progress("kill -9 of %s, the leader of the metadata ring", leader.name());
    long killed = System.nanoTime();
    stage.cluster().kill(leader);
    Double elected = stage.stepElect(leader, killed);
    stage.stepDetect(leader, killed);
    stage.hold();
    stage.stepRoute(load, killed);
    report.progress("starting %s again", leader.name());
    long restarted = System.nanoTime();
    stage.start(List.of(leader));
    stage.stepBack(leader, restarted, "its start");
    stage.stepHints(restarted, "its start");
    stage.verifyWrites(restarted);
    if (elected == null) {
      report.promise(false, "no new leader was elected");
    } else if (elected == 0) {
      report.timeLimit(false, "no election was measured: the leader changed before the kill");
    } else {
      report.timeLimit(elected < ELECTION_LIMIT_SECONDS, "a new leader in under 2 s");
    }
    stage.promiseNoFailure();
  }
}
