package io.quorate.simulation.lab;

import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.environment.simulated.SimulatedWorld;
import io.quorate.simulation.cluster.Accounts;
import io.quorate.simulation.cluster.SimulatedCluster;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Compares two banks on three nodes. One moves money with logged batches, and the other with
 * transactions. An auditor of each bank keeps adding up the balances. Meanwhile one node is cut off
 * from the others, and then connected again.
 */
public final class BankLab {
  static final int ACCOUNTS = 10;
  static final int TELLERS = 6;
  static final int PHASE_SECONDS = 5;

  private final SimulatedWorld world;
  private final SimulatedCluster cluster;
  private boolean isWorking = true;

  private BankLab(long seed) {
    this.world = new SimulatedWorld(seed);
    this.cluster = new SimulatedCluster(world, 3);
  }

  /**
   * Runs the scenario.
   *
   * @param progress gets the name of each phase when it begins
   */
  public static BankReport run(long seed, Consumer<String> progress) {
    return new BankLab(seed).run(progress);
  }

  private BankReport run(Consumer<String> progress) {
    progress.accept("the nodes start");
    cluster.startAll();
    Branch batches = new Branch("batches", false);
    Branch transactions = new Branch("transactions", true);
    batches.begin();
    transactions.begin();
    runPhase(progress, "the clients move money");
    world.links().partition(List.of("10.0.0.1", "10.0.0.2"), List.of("10.0.0.3"));
    runPhase(progress, "the network is cut");
    world.links().heal();
    runPhase(progress, "the network is healed");
    isWorking = false;
    world.runFor(TimeUnit.SECONDS.toNanos(10));
    return BankReport.of(world.seed(), batches.report(), transactions.report(), world.traceHash());
  }

  private void runPhase(Consumer<String> progress, String name) {
    progress.accept(name);
    world.runFor(TimeUnit.SECONDS.toNanos(PHASE_SECONDS));
  }

  /** One of the banks, with its clients. */
  private final class Branch {
    private final Accounts accounts;
    private final boolean usesTransactions;
    private long transfers;
    private long audits;
    private long wrongAudits;

    Branch(String keyspace, boolean usesTransactions) {
      this.accounts = new Accounts(cluster, keyspace, ACCOUNTS);
      this.usesTransactions = usesTransactions;
      accounts.open(cluster.hosts().getFirst());
    }

    void begin() {
      for (int teller = 0; teller < TELLERS; teller++) {
        transfer(cluster.hosts().get(teller % cluster.hosts().size()));
      }
      audit();
    }

    private void transfer(SimulatedHost via) {
      accounts.transfer(
          via,
          usesTransactions,
          isDone -> {
            transfers += isDone ? 1 : 0;
            later(() -> transfer(via));
          });
    }

    private void audit() {
      accounts.audit(
          cluster.hosts().getFirst(),
          usesTransactions,
          total -> {
            audits++;
            wrongAudits += total == accounts.expectedTotal() ? 0 : 1;
            later(this::audit);
          },
          () -> later(this::audit));
    }

    private void later(Runnable next) {
      if (isWorking) {
        world.after(TimeUnit.MILLISECONDS.toNanos(1 + world.random().nextInt(100)), next);
      }
    }

    BankReport.Books report() {
      return new BankReport.Books(
          transfers, audits, wrongAudits, accounts.total(cluster.hosts().getFirst()));
    }
  }
}
