package io.quorate.simulation;

import io.quorate.backup.restore.RestoreSource;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.environment.simulated.SimulatedWorld;
import io.quorate.metadata.backup.KeptBackup;
import io.quorate.metadata.backup.RestoreScope;
import io.quorate.simulation.cluster.LoggedBatches;
import io.quorate.simulation.cluster.LoggedBatches.Cut;
import io.quorate.simulation.cluster.SimulatedBackups;
import io.quorate.simulation.cluster.SimulatedRestore;
import io.quorate.simulation.model.RandomQuery;
import io.quorate.sstable.snapshot.Exports;
import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Backs up the cluster while {@link BankClients} work. At the end it restores the last backups, and
 * two points in time, each to a keyspace of its own. No copy may have half of a transfer, or of a
 * logged batch.
 *
 * <p>With an archive, a client also numbers the rows of a journal. The copy of a point in time must
 * have the rows that were acknowledged before that time, and none that were sent after it.
 */
final class BankRestores implements Actor {
  private static final long NEVER = Long.MAX_VALUE / 2;

  private final Set<Long> seen = new HashSet<>();
  private final List<Entry> journal = new ArrayList<>();
  private final TransactionClients clients;
  private final SimulatedWorld world;
  private final LoggedBatches batches;

  /** A row of the journal, with the true times of its write. */
  private record Entry(long sentMicros, long acknowledgedMicros) {}

  BankRestores(Simulation run) {
    this.clients = run.clients;
    this.world = run.world;
    this.batches = new LoggedBatches(run.cluster, BankClients.KEYSPACE);
  }

  @Override
  public void create(Simulation run) {
    run.schema.create(BankClients.KEYSPACE, List.of(batches.creation()));
    run.afterEachStep(batches::followPause);
    if (run.has(Setting.LOG_ARCHIVE)) {
      run.schema.create(
          BankClients.KEYSPACE,
          List.of("CREATE TABLE IF NOT EXISTS bank.journal (k int PRIMARY KEY)"));
    }
  }

  private long trueMicros() {
    return SimulatedWorld.EPOCH_MICROS + world.elapsedNanos() / 1_000;
  }

  private void writeJournal(Runnable then) {
    int key = journal.size();
    long sentMicros = trueMicros();
    journal.add(new Entry(sentMicros, NEVER));
    clients.attempt(
        "INSERT INTO bank.journal (k) VALUES (" + key + ") USING TIMESTAMP 1",
        then,
        response -> journal.set(key, new Entry(sentMicros, trueMicros())));
  }

  @Override
  public void begin(Simulation run) {
    run.repeat(400, batches::send);
    if (run.has(Setting.LOG_ARCHIVE)) {
      clients.start(400, this::writeJournal);
    }
    if (!run.has(Workload.BACKUPS)) { // that workload makes enough of them
      run.repeat(300 * run.recipe.seconds(), () -> backUp(run));
    }
    run.repeat(
        200,
        () ->
            kept(run)
                .forEach(each ->
                    run.story.count("backups_of_the_bank", seen.add(each.number()) ? 1 : 0)));
  }

  private static void backUp(Simulation run) {
    SimulatedHost host = RandomQuery.any(run.cluster.hosts(), run.world.random());
    if (run.cluster.serves(host)) {
      SimulatedBackups.request(run.cluster, host, "at" + run.world.elapsedNanos());
    }
  }

  /** Returns the backups of all keyspaces, the newest first. */
  private static List<KeptBackup> kept(Simulation run) {
    return run.cluster.metadata().backups().kept().reversed().stream()
        .filter(backup -> backup.request().hasAllKeyspaces() && !backup.request().acceptsGaps())
        .toList();
  }

  @Override
  public void check(Simulation run) throws IOException {
    Exports folder = SimulatedBackups.exports(run.cluster.node(run.cluster.serving().getFirst()));
    for (KeptBackup backup : kept(run).stream().limit(3).toList()) {
      restore(run, RestoreSource.of(folder, backup.name(), null, copy("of_" + backup.number())));
      run.story.count("restored_backups");
      checkBatches(run, batches, folder, backup, batches.cutOf(backup), "of_" + backup.number());
    }
    if (run.has(Setting.LOG_ARCHIVE)) {
      List<RestoreSource.Span> spans =
          new ArrayList<>(
              RestoreSource.spans(folder, copy("any"), run.cluster.metadata().backups()));
      spans.removeIf(span -> span.last().isBefore(span.first()));
      for (int i = 0; i < 2 && !spans.isEmpty(); i++) {
        restoreTime(run, folder, spans.remove(world.random().nextInt(spans.size())));
      }
    }
  }

  /** Prefers the times at which the clients have worked. */
  private void restoreTime(Simulation run, Exports folder, RestoreSource.Span span)
      throws IOException {
    long first = ChronoUnit.MICROS.between(Instant.EPOCH, span.first());
    long last = ChronoUnit.MICROS.between(Instant.EPOCH, span.last());
    long busyUntil = Math.clamp(journal.getLast().sentMicros(), first, last);
    // A doubt about a clock that begins too late shows best at the end of a span.
    long micros =
        run.has(Fault.CLOCK_EXCURSIONS) && run.story.counted("restored_times") == 0
            ? busyUntil
            : first + world.random().nextLong(busyUntil - first + 1);
    Instant time = Instant.EPOCH.plus(micros, ChronoUnit.MICROS);
    String keyspace = "at_" + run.story.counted("restored_times");
    restore(run, RestoreSource.of(folder, span.backup(), time, copy(keyspace)));
    run.story.count("restored_times");
    // If all clocks drift by small steps, no node can notice it.
    Cut cut = Cut.UNKNOWN;
    if (!run.has(Fault.CLOCK_JUMPS, Fault.CLOCK_STEPS)) {
      checkJournal(keyspace, micros);
      long nanos = 1_000 * (micros - SimulatedWorld.EPOCH_MICROS);
      long skewNanos = 1_000 * RestoreSource.SKEW_MICROS;
      cut = new Cut(nanos - skewNanos, nanos + skewNanos);
    }
    KeptBackup base = run.cluster.metadata().backups().named(span.backup());
    if (base != null) {
      checkBatches(run, batches, folder, base, cut, keyspace);
    }
  }

  /** Checks a restored copy of the table of {@link LoggedBatches}. */
  static void checkBatches(
      Simulation run,
      LoggedBatches batches,
      Exports folder,
      KeptBackup backup,
      Cut cut,
      String keyspace)
      throws IOException {
    List<List<String>> rows =
        run.clients.execute("SELECT k FROM " + keyspace + ".batches", run.clients.quorum());
    run.story.count("restored_batches", rows.size() / LoggedBatches.ROWS);
    List<List<Integer>> halves =
        batches.wrongHalves(
            folder, backup, cut, run.batchCopies, rows.stream().map(List::getFirst));
    if (!halves.isEmpty()) {
      run.story.violate("half of a batch: " + keyspace + " has " + halves);
    }
  }

  private void checkJournal(String keyspace, long micros) {
    List<List<String>> rows =
        clients.execute("SELECT k FROM " + keyspace + ".journal", clients.quorum());
    for (int key = 0; key < journal.size(); key++) {
      Entry entry = journal.get(key);
      boolean isPresent = rows.contains(List.of(String.valueOf(key)));
      long error = isPresent ? entry.sentMicros() - micros : micros - entry.acknowledgedMicros();
      if (error > RestoreSource.SKEW_MICROS) {
        clients.violate(
            "wrong time: a restore %s row %d, by %d ms"
                .formatted(isPresent ? "has" : "lacks", key, error / 1_000));
        return;
      }
    }
  }

  private static RestoreScope copy(String keyspace) {
    return new RestoreScope(BankClients.KEYSPACE, null, keyspace, null);
  }

  private static void restore(Simulation run, RestoreSource source) {
    SimulatedRestore.run(run.cluster, source, false);
    String time = source.time() == null ? "" : " at " + source.time();
    new BankClients(run.clients, run.world.random())
        .check("the backup " + source.backup() + time, source.keyspaces().getFirst().name());
  }
}
