package io.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.environment.FileSystem;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.simulation.Mutant.Edit;
import io.quorate.simulation.PlantedMistake.Trial;
import io.quorate.simulation.cluster.StalledFetches;
import io.quorate.sstable.table.CrashLoopGuard;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * If this breaks, a check of the simulation cannot fail. These are the negative controls of the
 * checks that no other planted mistake reaches.
 */
@Tag("soak")
class RareViolationsTest {
  /** Acts after the cluster has healed, and before the checks of the workloads. */
  private interface Intruder extends Actor {
    @Override
    default void begin(Simulation run) {}

    @Override
    void check(Simulation run) throws IOException;
  }

  @Test
  void onlyThreeCrashesExcusePausedWork() {
    assertThat(violationsOfPauseAfter(2)).singleElement().asString().startsWith("paused without");
    assertThat(violationsOfPauseAfter(3)).isEmpty();
  }

  private static List<String> violationsOfPauseAfter(int crashes) {
    Intruder intruder =
        run -> {
          SimulatedHost host = run.cluster.hosts().getFirst();
          UUID table = run.schema.tables().getFirst().id();
          Path attempts = Path.of("/data/storage/attempts");
          for (int i = 0; i < crashes; i++) {
            host.kill();
            FileSystem disk = host.boot().files();
            disk.createDirectories(attempts);
            disk.replace(attempts.resolve(CrashLoopGuard.ofComparison(table) + ".3"), new byte[0]);
            host.kill();
            run.cluster.start(host);
            run.liveness.awaitSettled();
          }
          run.liveness.resumePausedWork(host);
        };
    return Simulation.run(recipe(1, 1, Workload.REGISTERS), _ -> {}, intruder).violations();
  }

  @Test
  void damagedRegistersMustBeRestored() {
    Recipe recipe =
        recipe(1, 20, Workload.CONDITIONAL_UPDATES, Fault.DAMAGED_REGISTERS, Fault.FLUSHES);
    Verdict verdict =
        Simulation.run(
            recipe,
            cluster -> {
              StalledFetches fetches = new StalledFetches(cluster.world());
              cluster.filterMessaging((_, real) -> fetches.filter(real));
              fetches.stall(Long.MAX_VALUE / 2);
            },
            new Actor() {
              @Override
              public void begin(Simulation run) {}

              @Override
              public void awaitJobs(Simulation run) {
                run.liveness.awaitNoDamage();
              }
            });
    assertThat(verdict.violations()).singleElement().asString().startsWith("damaged files remain");
  }

  @Test
  void noUpdateMayTakeEffectBetweenTheLastReads() {
    Intruder intruder = run -> updateForEver(run, 1);
    assertThat(
            Simulation.run(recipe(1, 1, Workload.CONDITIONAL_UPDATES), _ -> {}, intruder)
                .violations())
        .anyMatch(each -> each.endsWith("was left open"));
  }

  private static void updateForEver(Simulation run, int value) {
    for (int k = 0; k < 6; k++) {
      run.clients.send(
          "UPDATE registers.conditional_registers SET v = %d WHERE k = %d IF v != 0"
              .formatted(-value, k),
          run.clients.quorum(),
          _ -> {});
    }
    run.after(2, () -> updateForEver(run, value + 1));
  }

  static List<PlantedMistake> mistakes() {
    Edit rejection =
        new Edit(
            "cql.ConditionalStatement",
            "!plan.conditions().hold(key, fragment, plan.conditionalRow(part.rows()), at)",
            "true");
    return List.of(
        mistake(
            "A_FOLLOWER_SKIPS_CHANGES",
            "different metadata state",
            new Edit(
                "raft.RaftNode",
                "proposals.apply(entry.index(), RaftProposal.decode(entry.command()));",
                "if (!ON || core().role() == RaftRole.LEADER) { $ }"),
            Workload.REGISTERS),
        mistake(
            "OWNERS_DEPEND_ON_THE_NODE",
            "different owners",
            new Edit(
                "metadata.ring.TokenRing",
                "int at = (range + step) % tokens.length;",
                "int at = (range + step + (ON ? System.identityHashCode(this) % 16 : 0)) % tokens.length;"),
            Workload.REGISTERS,
            Setting.NETWORK_TOPOLOGY,
            Setting.MANY_NODES),
        mistake(
            "RACKS_ARE_IGNORED",
            "too few racks",
            new Edit("metadata.ring.TokenRing", "sameRackAllowed <= 0", "false"),
            Workload.REGISTERS,
            Setting.NETWORK_TOPOLOGY,
            Setting.MANY_NODES,
            Setting.THREE_RACKS),
        mistake(
            "COMMIT_RECORDS_STAY",
            "locks or intents remain",
            new Edit("paxos.lock.StepBatch", "stateOf(attempt) == State.COMMITTED", "false"),
            Workload.LISTS),
        mistake(
            "EACH_SWAP_IS_REJECTED", "finds its value", rejection, Workload.CONDITIONAL_UPDATES),
        mistake("EACH_APPEND_IS_REJECTED", "as expected", rejection, Workload.LISTS));
  }

  private static PlantedMistake mistake(
      String name, String symptom, Edit edit, Ingredient... ingredients) {
    Trial trial = Trial.of(1, 1, 5, seed -> recipe(seed, 3, ingredients), symptom);
    return new PlantedMistake("checks." + name, trial, edit);
  }

  private static Recipe recipe(long seed, int seconds, Ingredient... ingredients) {
    return new Recipe(seed, seconds, 0, 1, List.of(ingredients), FaultSelection.ALL);
  }
}
