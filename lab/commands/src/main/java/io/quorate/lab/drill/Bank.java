package io.quorate.lab.drill;

import io.quorate.admin.api.Json;
import io.quorate.admin.api.SnapshotAnswers;
import io.quorate.admin.api.SnapshotAnswers.BackupStatus;
import io.quorate.client.Session;
import io.quorate.lab.cluster.FaultProxy;
import io.quorate.node.config.NodeConfig;
import io.quorate.tools.cli.AdminClient;
import io.quorate.tools.cli.CommandFailed;
import io.quorate.tools.cluster.LocalCluster;
import io.quorate.tools.cluster.NodeDirectory;
import io.quorate.tools.nodetool.ClusterRestore;
import java.io.PrintWriter;
import java.io.Writer;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * Runs a {@link BankWorkload} while random nodes are killed, suspended and cut off in turn. A node
 * joins after a third of the time, and a backup is made after two thirds. At the end, the backup is
 * restored into a new cluster. No read-only transaction may find a wrong total in either cluster.
 */
final class Bank extends Drill {
  private static final String BACKUP = "bank";
  private static final Duration START_LIMIT = Duration.ofSeconds(Stage.TIMEOUT_SECONDS);

  private final RandomFaults faults = new RandomFaults();

  Bank() {
    super("bank", "transactions move money during kills, pauses, cuts, a join and a backup");
  }

  @Override
  void prepare(List<NodeDirectory> nodes) {
    nodes.forEach(this::addProxy);
  }

  private void addProxy(NodeDirectory node) {
    proxies.add(faults.proxyFor(node));
  }

  @Override
  void run(Stage stage) {
    Report report = stage.report();
    BankWorkload bank = new BankWorkload(stage.driver(), stage.perSecond());
    long transfersBeforeBackup;
    try (bank) {
      disturb(stage);
      step(report, "join", "a fourth node has joined", () -> join(stage));
      disturb(stage);
      transfersBeforeBackup = bank.acknowledged();
      step(report, "backup", "the backup is complete", () -> backUp(stage));
      disturb(stage);
      long before = bank.acknowledged();
      report.promise(
          Stage.await(() -> bank.acknowledged() > before),
          "transfers continue after " + faults.count() + " faults");
    }
    stage.requireRunning();
    bank.report(report);
    step(
        report,
        "restore",
        "a new cluster has the backup",
        () -> restore(stage, transfersBeforeBackup));
  }

  private static void step(Report report, String name, String text, Runnable work) {
    long begin = System.nanoTime();
    work.run();
    report.progress(text);
    report.step(name, (System.nanoTime() - begin) / 1e9, text);
  }

  /** Causes faults for a third of the time. */
  private void disturb(Stage stage) {
    long begin = System.nanoTime();
    do {
      faults.strike(stage, stage.nodes());
    } while (System.nanoTime() - begin < stage.holdNanos() / 3);
  }

  private void join(Stage stage) {
    stage.cluster().createNew(stage.nodes().size() + 1, null, Stage.SETTINGS);
    addProxy(stage.nodes().getLast());
    stage.start(List.of(stage.nodes().getLast()));
  }

  private static void backUp(Stage stage) {
    AdminClient admin = Stage.admin(stage.nodes().getFirst());
    admin.send(SnapshotAnswers.BACKUP, Map.of("name", BACKUP));
    Stage.await(() -> admin.send(SnapshotAnswers.BACKUP_STATUS).running() == null);
    BackupStatus status = admin.send(SnapshotAnswers.BACKUP_STATUS);
    if (status.running() != null || status.failure() != null) {
      throw new CommandFailed("the backup is not complete: " + status);
    }
  }

  /** Stops the cluster. A new node takes the address of its first node, and gets all rows. */
  private void restore(Stage stage, long transfersBeforeBackup) {
    NodeConfig old = stage.nodes().getFirst().config();
    stage.cluster().kill(stage.nodes());
    proxies.forEach(FaultProxy::close); // they have the ports for nodes
    PrintWriter nowhere = new PrintWriter(Writer.nullWriter());
    LocalCluster copy =
        new LocalCluster(stage.cluster().directory().resolve("restored"), "256m", nowhere);
    Runtime.getRuntime().addShutdownHook(new Thread(copy::end, "end the restored cluster"));
    try {
      String backups = Json.write(old.backups().directory().toAbsolutePath().toString());
      copy.startNew(1, old.addresses().listen(), Map.of("backup_directory", backups), START_LIMIT);
      try (Session session = stage.only(copy.node(1))) {
        session.execute(
            "CREATE KEYSPACE drill WITH replication ="
                + " {'class': 'SimpleStrategy', 'replication_factor': 1}");
        new ClusterRestore(Stage.admin(copy.node(1)), nowhere).restore(BACKUP);
        BankWorkload.Audit audit = BankWorkload.audit(session);
        stage
            .report()
            .promise(
                audit.isRight() && audit.transfers() >= transfersBeforeBackup,
                "the restored cluster has %s; %,d were acknowledged before the backup",
                audit,
                transfersBeforeBackup);
      }
    } finally {
      copy.end();
    }
  }
}
