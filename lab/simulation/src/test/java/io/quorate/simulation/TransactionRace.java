package io.quorate.simulation;

import static io.quorate.protocol.ConsistencyLevel.ALL;
import static io.quorate.protocol.ConsistencyLevel.ANY;
import static io.quorate.protocol.ConsistencyLevel.ONE;
import static io.quorate.protocol.ConsistencyLevel.QUORUM;
import static io.quorate.protocol.ConsistencyLevel.SERIAL;
import static io.quorate.simulation.RaceCluster.lines;
import static io.quorate.simulation.RaceCluster.transaction;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.backup.BackupFolder;
import io.quorate.backup.feature.BackupFeature;
import io.quorate.backup.restore.RestoreSource;
import io.quorate.cql.functions.TimeUuids;
import io.quorate.environment.Callback;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.metadata.backup.BackupRequest;
import io.quorate.metadata.backup.RestoreScope;
import io.quorate.metadata.roles.Requester;
import io.quorate.node.RunningNode;
import io.quorate.paxos.feature.PaxosFeature;
import io.quorate.paxos.lock.Step.Lock;
import io.quorate.paxos.lock.Step.Query;
import io.quorate.paxos.lock.Step.Renew;
import io.quorate.paxos.lock.Step.Resolve;
import io.quorate.paxos.lock.Step.Stage;
import io.quorate.paxos.lock.Step.Validate;
import io.quorate.protocol.Response;
import io.quorate.simulation.RaceCluster.Gate;
import io.quorate.simulation.RaceCluster.Message;
import io.quorate.simulation.RaceCluster.Row;
import io.quorate.simulation.cluster.KeyedTables;
import io.quorate.simulation.cluster.SimulatedBackups;
import io.quorate.simulation.cluster.SimulatedCluster;
import io.quorate.simulation.cluster.SimulatedRestore;
import io.quorate.sstable.snapshot.Exports;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Orders of events in which a rule of the protocol is needed, and which random faults rarely
 * produce. Each runs on a {@link RaceCluster}, and throws an {@link AssertionError} if a guarantee
 * is broken.
 */
enum TransactionRace {
  /** Another proposer changes locked rows. Then the first one begins a new ballot. */
  PROPOSER_IS_REPLACED(race -> replaceProposer(race, false)),

  /** The same, and a late copy of the request for the lock arrives before the intent. */
  LOCK_ARRIVES_TWICE(race -> replaceProposer(race, true)),

  /** The proposer gets an acknowledged ordinary write between the lock and the intent. */
  PROPOSER_HAS_MISSED_A_WRITE(race -> {
    SimulatedHost writer = race.a.replicas().getLast();
    Gate write = race.hold(m -> m.sender() == writer && m.isTo(race.a.proposer()));
    race.execute(writer, race.a.set("n = 100"));
    Gate stages = race.hold(m -> m.is(Stage.class));
    Supplier<Response> answer = race.begin(race.incrementBoth());
    write.open();
    stages.open();
    lines(answer.get());
    assertThat(race.end(race.a, race.b)).isEqualTo("101 1");
  }),

  /**
   * The lock of a row that is only read expires. Two transactions each read what the other sets.
   */
  READ_LOCK_EXPIRES(
      TransactionRace::allowTwoLeases,
      race -> {
        Gate late =
            race.hold(m ->
                m.sender() == race.coordinator && (m.is(Renew.class) || m.is(Lock.class, race.b)));
        Supplier<Response> answer = race.begin(setIfZero(race.b, race.a));
        race.execute(race.b.proposer(), setIfZero(race.a, race.b));
        late.open();
        lines(answer.get());
        assertThat(race.end(race.a, race.b)).isEqualTo("1 0");
      }),

  /** The same for a transaction that only reads. */
  READER_LOSES_A_LOCK(
      TransactionRace::allowTwoLeases,
      race -> {
        Gate late =
            race.hold(m ->
                m.sender() == race.coordinator && (m.is(Renew.class) || m.is(Lock.class, race.b)));
        Supplier<Response> answer = race.begin(readBoth(race));
        race.execute(race.b.proposer(), race.incrementBoth());
        late.open();
        assertThat(lines(answer.get())).containsExactly("1 | 1");
      }),

  /** A row was written by a client whose clock is fast. */
  ROW_IS_FROM_THE_FUTURE(race -> {
    long micros = race.cluster.clock(race.coordinator).wallMicros() + 5_000_000;
    String future = race.a.set("n = 100").replace(" SET", " USING TIMESTAMP " + micros + " SET");
    race.execute(race.coordinator, future);
    race.execute(race.coordinator, race.incrementBoth());
    assertThat(race.end(race.a, race.b)).isEqualTo("101 1");
  }),

  /** An intent arrives after a recovery has asked for it, and before the recovery's abort. */
  INTENT_IS_LATE(race -> {
    Gate stage = race.hold(m -> m.is(Stage.class, race.b));
    Gate abort = race.hold(m -> m.is(Resolve.class, race.b) && m.sender() != race.coordinator);
    Supplier<Response> answer = race.begin(race.incrementBoth());
    awaitIntent(race);
    race.await(() -> !abort.held.isEmpty());
    race.run(30);
    stage.open();
    lines(answer.get());
    assertThat(race.end(race.a, race.b)).isEqualTo("1 1");
  }),

  /** A recovery asks a proposer that was replaced, and so does not know the intent. */
  RECOVERY_ASKS_A_FORMER_PROPOSER(race -> {
    race.hold(m -> m.sender() == race.coordinator && m.is(Resolve.class));
    race.hold(m -> m.sender() == race.coordinator && m.step() != null && m.isTo(race.b.proposer()));
    race.hold(m -> m.is(Query.class) && race.b.replicas().contains(m.sender()));
    lines(race.begin(race.incrementBoth()).get());
    awaitIntent(race);
    race.run(700);
    assertThat(race.end(race.a, race.b)).isEqualTo("1 1");
  }),

  /** One replica has accepted an intent. It returns after the others have answered ABSENT. */
  INTENT_RETURNS(race -> {
    SimulatedHost first = race.b.proposer();
    SimulatedHost second = race.b.replicas().get(1);
    SimulatedHost third = race.b.replicas().get(2);
    Gate stage = race.hold(m -> m.is(Stage.class, race.b) && m.isTo(first));
    Gate aborts = race.hold(m -> m.is(Resolve.class) && m.sender() == race.coordinator);
    race.hold(m -> m.is(Query.class) && race.b.replicas().contains(m.sender()));
    Gate queries = race.hold(m -> m.is(Query.class, race.b));
    race.begin(race.incrementBoth());
    awaitIntent(race);
    race.hold(m -> m.is(Lock.class) || (m.is(Renew.class) && m.sender() == race.coordinator));
    Gate fromThird = race.hold(m -> m.sender() == third);
    Gate toSecond = race.hold(m -> m.isPaxos(race.b) && m.isTo(second));
    stage.pass(any -> true);
    Gate toThird = race.hold(m -> m.isPaxos(race.b) && m.isTo(third));
    race.await(() -> !aborts.held.isEmpty() && !queries.held.isEmpty());
    aborts.pass(m -> m.is(Resolve.class, race.a));
    race.hold(m -> m.isPaxos(race.b) && (m.isTo(second) || m.sender() == second));
    toSecond.lose();
    toThird.lose();
    fromThird.open();
    queries.open();
    race.run(3_000);
    assertThat(race.end(race.a, race.b)).isIn("0 0", "1 1");
  }),

  /**
   * A replica has missed everything since it accepted a proposal of the first proposer. That one
   * was replaced meanwhile, and now begins a new ballot with this replica.
   */
  FORMER_PROPOSER_FINDS_ITS_PROPOSAL(race -> {
    SimulatedHost first = race.a.proposer();
    SimulatedHost second = race.a.replicas().get(1);
    SimulatedHost behind = race.a.replicas().get(2);
    String update = race.a.next().set("w = 1") + " IF w != 2";
    Gate toBehind = race.hold(m -> m.isPaxos(race.a) && m.isTo(behind));
    race.hold(m -> m.table() != null && m.sender() == behind);
    race.execute(first, update);
    race.run(30);
    Message accept = toBehind.held.getFirst();
    toBehind.pass(m -> m == accept);

    race.hold(m -> m.step() != null && m.isTo(first));
    commitUnresolved(race);
    race.hold(m -> m.isPaxos(race.a) && m.isTo(second));
    toBehind.held.clear();
    Supplier<Response> answer = race.send(first, update, QUORUM);
    race.await(() -> toBehind.held.stream().anyMatch(Message::isPrepare));
    toBehind.held.removeIf(m -> !m.isPrepare());
    toBehind.open();
    answer.get();
    assertThat(race.end(race.a, race.b)).isEqualTo("1 1");
  }),

  /** The coordinator is silent after its answer, and the recoveries do not reach each other. */
  RECOVERIES_GET_NO_ANSWER(race -> {
    commitUnresolved(race);
    race.hold(m -> m.is(Renew.class));
    race.run(4_000);
    assertThat(race.end(race.a, race.b)).isEqualTo("1 1");
  }),

  /** One partition does not learn of the commit. */
  RESOLUTION_IS_LOST(race -> {
    race.hold(m -> m.is(Resolve.class, race.b));
    race.execute(race.coordinator, race.incrementBoth());
    assertThat(race.execute(race.coordinator, race.b.select())).containsExactly("1");
  }),

  /** A restore to a time finds a transaction by its commit record, so no row may precede that. */
  ROWS_ARE_WRITTEN_AT_ALL(race -> {
    Gate resolutions = race.hold(m -> m.is(Resolve.class) || m.is(Query.class));
    Supplier<Response> answer = race.send(race.coordinator, race.incrementBoth(), ALL);
    race.run(200);
    assertThat(lines(race.send(race.coordinator, race.a.select(), ONE).get())).containsExactly("0");
    resolutions.pass(m -> m.is(Resolve.class, race.a));
    lines(answer.get());
    assertThat(lines(race.send(race.coordinator, race.b.select(), ONE).get())).containsExactly("1");
  }),

  /** A commit record is needed for longer than an unused register is kept. */
  COMMIT_RECORD_GETS_OLD(race -> {
    commitUnresolved(race).pass(m -> m.is(Resolve.class, race.a));
    race.coordinator.kill();
    race.restart(race.a.proposer());
    race.run(2_000);
    race.cluster.hosts().forEach(host -> host.jumpClock(TimeUnit.MINUTES.toMicros(11)));
    race.run(5_000);
    race.restart(race.a.proposer());
    race.restart(race.coordinator);
    assertThat(race.end(race.a, race.b)).isEqualTo("1 1");
  }),

  /** A read waits for an intent at a replica, which then misses the proposal that applies it. */
  REPLICA_SKIPS_THE_RESOLUTION(race -> {
    SimulatedHost waiting = race.a.replicas().get(1);
    SimulatedHost reader = race.a.replicas().get(2);
    Gate toReader = race.hold(m -> m.isPaxos(race.a) && m.isTo(reader));
    Gate resolutions = commitUnresolved(race);
    Gate toProposer = race.hold(m -> m.sender() == reader && m.isTo(race.a.proposer()));
    Supplier<Response> read = race.send(reader, race.a.select(), QUORUM);
    race.run(200);
    toReader.lose();
    toProposer.lose();
    Gate toWaiting = race.hold(m -> m.isPaxos(race.a) && m.isTo(waiting));
    resolutions.open();
    race.run(60);
    toWaiting.lose();
    race.execute(race.coordinator, transaction(race.a.set("w = 1")));
    if (read.get() instanceof Response.Rows rows) {
      assertThat(lines(rows)).containsExactly("1");
    }
  }),

  /** A replica misses the end of an intent, and has promised a ballot that nobody uses. */
  REPLICA_HAS_A_LATER_BALLOT(race -> {
    SimulatedHost last = race.a.replicas().getLast();
    Gate resolutions = commitUnresolved(race);
    Gate cut = race.hold(m -> m.table() != null && (m.sender() == last || m.isTo(last)));
    resolutions.held.removeIf(m -> m.sender() == last);
    resolutions.open();
    race.await(() -> cut.held.stream().anyMatch(m -> m.sender() == last && m.isPaxos(race.a)));
    race.run(30);
    last.kill();
    cut.lose();
    race.restart(last);
    race.run(3_000);
    assertThat(lines(race.send(race.coordinator, race.a.select(), ALL).get())).containsExactly("1");
  }),

  /** The wait for a hot row is longer than a lease. */
  QUEUE_IS_LONG(race -> {
    slowDown(race);
    List<Response> answers = new ArrayList<>();
    for (int i = 0; i < 10; i++) {
      repeat(race, race.incrementBoth(), answers::add);
    }
    race.run(6_000);
    assertThat(answers).hasSizeGreaterThan(30).noneMatch(Response.Failure.class::isInstance);
    assertNoAttemptIsAborted(race);
  }),

  /** A transaction holds its locks for longer than a lease, while another one waits for them. */
  LOCKS_ARE_HELD_FOR_LONG(
      TransactionRace::allowTwoLeases,
      race -> {
        Gate stages = race.hold(m -> m.is(Stage.class));
        Supplier<Response> first = race.begin(race.incrementBoth());
        Supplier<Response> second = race.begin(race.incrementBoth());
        race.run(900);
        stages.open();
        lines(first.get());
        lines(second.get());
        assertNoAttemptIsAborted(race);
      }),

  /** A conditional update waits for a lock. Then it is applied, but its answer is lost. */
  ANSWER_IS_LOST_AFTER_A_WAIT(race -> {
    SimulatedHost other = race.b.proposer();
    Gate stages = race.hold(m -> m.is(Stage.class));
    race.begin(race.incrementBoth());
    Supplier<Response> answer = race.send(other, race.a.set("n = 5") + " IF n = 1", QUORUM);
    race.run(30);
    Gate answers = race.hold(m -> m.sender() == race.a.proposer() && m.isTo(other));
    for (int i = 0; i < 4; i++) { // a busy partition remembers who has waited
      repeat(race, transaction(race.a.next().increment(), race.b.next().increment()), any -> {});
    }
    stages.open();
    race.run(100);
    answers.lose();
    assertThat(lines(answer.get())).containsExactly("true");
  }),

  /** Many copies of a transaction wait for its intent. Then each ends without taking a lock. */
  REPETITIONS_PILE_UP(race -> {
    UUID id = TimeUuids.at(race.cluster.clock(race.coordinator).wallMicros(), 1);
    Gate resolutions = race.hold(m -> m.is(Resolve.class) || m.is(Query.class));
    lines(race.repeat(race.incrementBoth(), id));
    List<Response> answers = new ArrayList<>();
    for (int i = 0; i < 1_500; i++) {
      race.repeat(race.incrementBoth(), id, answers::add);
    }
    race.run(50);
    resolutions.open();
    race.await(() -> answers.size() == 1_500);
    assertThat(answers).noneMatch(Response.Failure.class::isInstance);
    assertThat(race.end(race.a, race.b)).isEqualTo("1 1");
  }),

  /** The row always has a reader. */
  READERS_NEVER_REST(race -> {
    slowDown(race);
    for (int i = 0; i < 24; i++) {
      repeat(race, readBoth(race), any -> {});
      race.run(7);
    }
    race.execute(race.coordinator, race.incrementBoth());
  }),

  /** The row gets an ordinary write between any two steps. */
  WRITERS_NEVER_REST(race -> {
    slowDown(race);
    for (int i = 0; i < 8; i++) {
      repeat(race, race.a.set("w = 1"), any -> {});
      race.run(3);
    }
    race.execute(race.coordinator, race.incrementBoth());
  }),

  /** Both rows have expired by the clock of one proposer, and neither by that of the other. */
  CLOCKS_DIFFER(race -> {
    String both = transaction(race.a.set("n = 1"), race.b.set("n = 1"));
    race.execute(race.coordinator, both.replace(" SET", " USING TTL 5 SET"));
    race.a.proposer().jumpClock(3_000_000);
    for (int i = 0; i < 15; i++) {
      race.run(200);
      assertThat(race.execute(race.coordinator, readBoth(race)))
          .containsAnyOf("1 | 1", "null | null");
    }
  }),

  /** A replica with a fast clock turns a value into a tombstone before any proposer would. */
  REPLICA_COMPACTS_EARLY(race -> {
    String both = transaction(race.a.set("n = 1"), race.b.set("n = 1"));
    race.execute(race.coordinator, both.replace(" SET", " USING TTL 5 SET"));
    race.run(100);
    SimulatedHost fast = race.a.replicas().getLast();
    fast.jumpClock(6_000_000);
    compact(race, fast);
    race.send(race.coordinator, race.a.select(), ALL).get(); // repairs the other replicas
    assertThat(race.execute(race.coordinator, readBoth(race)))
        .containsAnyOf("1 | 1", "null | null");
  }),

  /** The clock of one proposer is a day ahead. */
  CLOCK_IS_WRONG(race -> {
    race.execute(race.coordinator, race.b.set("n = 1").replace(" SET", " USING TTL 600 SET"));
    race.a.proposer().jumpClock(TimeUnit.DAYS.toMicros(1));
    assertThat(race.execute(race.coordinator, readBoth(race))).containsExactly("0 | 1");
    assertThat(race.end(race.b)).isEqualTo("1");
  }),

  /** The first row of a partition is deleted after a transaction has found it, before its lock. */
  FIRST_ROW_IS_DELETED(race -> {
    race.execute(race.coordinator, race.a.next().set("n = 5"));
    Gate locks = race.hold(m -> m.is(Lock.class));
    Supplier<Response> answer =
        race.begin(transaction("SELECT n FROM ks.a WHERE k = " + race.a.key() + " LIMIT 1"));
    race.execute(race.coordinator, "DELETE FROM ks.a" + race.a.where());
    locks.open();
    assertThat(lines(answer.get())).containsExactly("5");
  }),

  /** A client repeats a transaction after one of its tables was dropped and created again. */
  REPETITION_FINDS_A_NEW_TABLE(race -> {
    UUID id = TimeUuids.at(race.cluster.clock(race.coordinator).wallMicros(), 1);
    lines(race.repeat(race.incrementBoth(), id));
    boolean isFirst = KeyedTables.token(race.a.key()) < KeyedTables.token(race.b.key());
    String table = (isFirst ? race.a : race.b).table();
    race.execute(race.coordinator, "DROP TABLE " + table);
    race.execute(race.coordinator, RaceCluster.creation(table));
    race.run(100);
    race.repeat(race.incrementBoth(), id);
    assertThat(race.end(isFirst ? race.b : race.a)).isEqualTo("1");
  }),

  /**
   * A recovery commits a transaction whose result is too large to keep, so its coordinator can only
   * report an error. The schema has changed meanwhile, which makes a node repeat invalid requests.
   */
  RESULT_IS_LOST(race -> {
    Gate stages = race.hold(m -> m.is(Stage.class));
    String result = "SELECT (text) '" + "x".repeat(9_000) + "' AS large";
    String patient = race.a.increment().replace(" SET", " USING TIMEOUT 9s SET");
    Supplier<Response> answer =
        race.beginInSession(transaction(result, patient, race.b.increment()));
    race.execute(race.coordinator, RaceCluster.creation("ks.other"));
    Gate votes = race.hold(m -> race.b.replicas().contains(m.sender()) && m.isTo(race.coordinator));
    stages.open();
    awaitIntent(race);
    race.run(1_000);
    votes.lose();
    Response response = answer.get();
    assertThat(race.end(race.a, race.b)).isEqualTo("1 1");
    assertThat(response).asString().contains("was applied");
  }),

  /** One partition of three refuses its intent, because its row has changed. */
  ONE_INTENT_IS_REFUSED(race -> {
    Gate stages = race.hold(m -> m.is(Stage.class));
    String third = "UPDATE ks.b SET w = 1 WHERE k = -1 AND c = 0";
    Supplier<Response> answer =
        race.begin(transaction(race.a.increment(), race.b.increment(), third));
    lines(race.send(race.coordinator, race.a.set("n = 100"), ALL).get());
    stages.open();
    lines(answer.get());
    assertThat(race.end(race.a, race.b)).isEqualTo("101 1");
  }),

  /** A backup begins when only one partition has applied its intent. */
  BACKUP_BEGINS(
      cluster -> cluster.settings().backups = SimulatedBackups.config(0),
      race -> {
        Gate resolutions = commitUnresolved(race);
        resolutions.pass(m -> m.is(Resolve.class, race.a));
        RunningNode node = race.cluster.node(race.coordinator);
        BackupRequest request = new BackupRequest("first", "", "", false, false);
        race.cluster
            .shard(race.coordinator, 0)
            .execute(() ->
                BackupFeature.of(node.parts())
                    .backup()
                    .control()
                    .commands(Requester.NODE)
                    .begin(request, Callback.ended(() -> {})));
        race.run(2_000);
        resolutions.open();
        race.await(() -> !node.coordinator().metadata().backups().kept().isEmpty());
        Exports folder =
            new BackupFolder(BackupFeature.of(node.parts()).backup().store(), "").exports();
        RestoreScope copy = new RestoreScope("ks", null, "copy", null);
        SimulatedRestore.run(race.cluster, RestoreSource.of(folder, "first", null, copy), false);
        assertThat(race.execute(race.coordinator, readBoth(race).replace("ks.", "copy.")))
            .containsExactly("1 | 1");
      }),

  /** More large transactions wait at once than the nodes have memory for. */
  MEMORY_IS_SHORT(race -> {
    race.execute(race.coordinator, "ALTER TABLE ks.a ADD large text");
    race.run(100);
    race.execute(race.coordinator, race.a.set("large = '" + "x".repeat(100_000) + "'"));
    String readLarge = readBoth(race).replace("n FROM ks.a", "n, large FROM ks.a");
    Gate validations = race.hold(m -> m.is(Validate.class));
    List<Supplier<Response>> answers = new ArrayList<>();
    for (int i = 0; i < 60; i++) {
      answers.add(race.send(race.coordinator, readLarge, QUORUM));
    }
    race.run(300);
    validations.open();
    assertThat(answers.stream().map(answer -> answer.get().toString()))
        .anyMatch(answer -> answer.contains("no memory for the rows of this transaction"));
    race.run(1_000);
    for (int i = 0; i < 60; i++) {
      race.execute(race.coordinator, readLarge);
    }
  }),

  /** The coordinator dies between its two intents. Other transactions need the rows. */
  COORDINATOR_DIES(race -> {
    race.hold(m -> m.is(Stage.class, race.b) && m.sender() == race.coordinator);
    race.begin(race.incrementBoth());
    race.coordinator.kill();
    long beganNanos = race.world.nowNanos();
    race.execute(race.b.replicas().getLast(), race.incrementBoth());
    assertThat(race.world.nowNanos() - beganNanos).isLessThan(TimeUnit.SECONDS.toNanos(1));
  }),

  TABLE_IS_TRUNCATED(race -> {
    commitUnresolved(race);
    race.execute(race.coordinator, "TRUNCATE ks.a");
    assertThat(race.end(race.a, race.b)).isEqualTo("none 1");
  }),

  TABLE_IS_TRUNCATED_IN_PLACE(race -> {
    race.execute(race.coordinator, "ALTER TABLE ks.a WITH allow_auto_snapshot = false");
    commitUnresolved(race);
    race.execute(race.coordinator, "TRUNCATE ks.a");
    assertThat(race.end(race.a, race.b)).isEqualTo("none 1");
  }),

  TABLE_IS_DELETED(race -> {
    race.execute(race.coordinator, "ALTER TABLE ks.a WITH allow_auto_snapshot = false");
    dropBesideAnIntent(race);
  }),

  TABLE_IS_DROPPED(TransactionRace::dropBesideAnIntent),

  /** A row is deleted while it has an intent, and its tombstone gets old enough for a purge. */
  TOMBSTONE_IS_COMPACTED(
      cluster -> cluster.settings().repairIntervalMillis = 1_000,
      race -> {
        commitUnresolved(race);
        race.execute(race.coordinator, "DELETE FROM ks.a" + race.a.where());
        race.run(40_000);
        race.a.replicas().forEach(host -> compact(race, host));
        assertThat(race.end(race.a, race.b)).isEqualTo("none 1");
      }),

  /** A blocked transaction keeps the tombstones only in the ranges of its replicas. */
  HORIZON_MOVES_BESIDE_AN_INTENT(
      cluster -> cluster.settings().repairIntervalMillis = 1_000,
      race -> {
        commitUnresolved(race);
        race.hold(m -> m.table() != null); // so no recovery succeeds
        long blockedSeconds = race.cluster.wallSeconds(race.coordinator);
        awaitRounds(race, 5);
        assertThat(race.cluster.metadata().repairRounds().commonHorizonSeconds())
            .isGreaterThan(blockedSeconds);
        race.end();
        race.run(30_000);
        assertThat(race.end(race.a, race.b)).isEqualTo("1 1");
      }),

  /**
   * A row with an intent is deleted, and the replicas with the intent are absent while the horizon
   * passes it.
   */
  INTENT_IS_ABSENT(
      cluster -> cluster.settings().repairIntervalMillis = 1_000,
      race -> {
        race.execute(race.coordinator, RaceCluster.creation("ks.c"));
        race.run(100);
        Row other = new Row("ks.c", race.a.tableId(), race.a.key(), 0, race.a.replicas());
        race.hold(m -> m.table() != null && m.isTo(race.a.replicas().getLast()));
        race.hold(m -> m.is(Resolve.class) || m.is(Query.class));
        race.execute(race.coordinator, transaction(race.a.increment(), other.set("n = 1")));
        race.hold(m -> m.table() != null); // so no recovery succeeds
        race.execute(race.coordinator, "DELETE FROM ks.a" + race.a.where());
        race.run(100); // all replicas get the tombstone
        List<SimulatedHost> absent = race.a.replicas().subList(0, 2);
        absent.forEach(SimulatedHost::kill);
        awaitRounds(race, 5);
        absent.forEach(race::restart);
        awaitRounds(race, 6);
        race.a.replicas().forEach(host -> compact(race, host));
        race.end();
        race.run(30_000);
        assertThat(race.end(race.a, other)).isEqualTo("none 1");
      }),

  /** A replica misses the deletion of a blocked row, and gets no hint. Repair rounds go on. */
  REPLICAS_DIFFER_BEHIND_AN_INTENT(
      cluster -> {
        cluster.settings().repairIntervalMillis = 1_000;
        cluster.settings().hintWindowMillis = 0;
      },
      race -> {
        commitUnresolved(race);
        SimulatedHost behind = race.a.replicas().getLast();
        race.hold(m -> m.table() != null); // so no recovery succeeds
        behind.kill();
        race.run(15_000); // until it counts as down
        race.execute(race.coordinator, "DELETE FROM ks.a" + race.a.where());
        race.restart(behind);
        awaitRounds(race, 4);
        assertThat(race.cluster.metadata().repairRounds().newest().absent()).isEmpty();
        race.a.replicas().forEach(host -> compact(race, host));
        race.end();
        race.run(30_000);
        assertThat(race.end(race.a, race.b)).isEqualTo("none 1");
      }),

  /** Two new replicas get a partition with an intent, and then its only old replica dies. */
  INTENT_MOVES(race -> {
    replicate(race, 1);
    race.hold(m -> m.is(Resolve.class) || m.is(Query.class));
    // At other levels, the changes of a single replica are applied before the answer.
    lines(race.send(race.coordinator, race.incrementBoth(), ANY).get());
    race.run(6_000); // the coordinator gives up
    race.hold(m -> m.isPaxos(race.a) && m.sender() == race.a.proposer());
    replicate(race, 3);
    race.a.proposer().kill();
    race.run(1_000);
    assertThat(race.end(race.a, race.b)).isEqualTo("1 1");
  });

  private final Consumer<SimulatedCluster> settings;
  private final Events events;

  TransactionRace(Events events) {
    this(cluster -> {}, events);
  }

  TransactionRace(Consumer<SimulatedCluster> settings, Events events) {
    this.settings = settings;
    this.events = events;
  }

  private interface Events {
    void happen(RaceCluster race) throws IOException;
  }

  void run() throws IOException {
    events.happen(new RaceCluster(settings));
  }

  /** Increments both rows, and holds back everything that could apply the intents. */
  private static Gate commitUnresolved(RaceCluster race) {
    Gate gate = race.hold(m -> m.is(Resolve.class) || m.is(Query.class));
    race.execute(race.coordinator, race.incrementBoth());
    race.run(30);
    return gate;
  }

  private static void dropBesideAnIntent(RaceCluster race) {
    Gate resolutions = commitUnresolved(race);
    race.coordinator.kill();
    Supplier<Response> drop = race.send(race.a.proposer(), "DROP TABLE ks.a", QUORUM);
    race.run(1_000);
    resolutions.lose();
    race.restart(race.coordinator);
    lines(drop.get());
    assertThat(race.end(race.b)).isEqualTo("1");
  }

  /** Lets a read wait for the intent of the first row, so that it is recovered soon. */
  private static void awaitIntent(RaceCluster race) {
    race.send(race.a.proposer(), race.a.select(), QUORUM, any -> {});
  }

  private static void replaceProposer(RaceCluster race, boolean repeatsLock) {
    Gate stages = race.hold(m -> m.is(Stage.class) && m.sender() == race.coordinator);
    Supplier<Response> answer = race.begin(race.incrementBoth());
    // The second attempt reads from a majority, so no digest can protect it.
    lines(race.send(race.a.proposer(), race.a.set("w = 1"), ALL).get());
    Gate locks = race.hold(m -> m.is(Lock.class, race.a) && m.sender() == race.coordinator);
    stages.pass(any -> true);
    Message lock = locks.held.getFirst();
    locks.open();

    SimulatedHost other = race.b.proposer();
    race.hold(m -> m.sender() == other && m.isTo(race.a.proposer()));
    race.execute(other, transaction(race.a.increment(), race.b.next().set("w = 1")));
    race.run(100);
    lines(race.send(race.a.proposer(), race.a.next().select(), SERIAL).get());
    if (repeatsLock) {
      lock.send().run();
      race.run(150);
    }
    stages.open();
    lines(answer.get());
    assertThat(race.end(race.a, race.b)).isEqualTo("2 1");
  }

  private static String setIfZero(Row changed, Row read) {
    return "BEGIN TRANSACTION LET r = (%s); IF r.n = 0 THEN %s; END IF COMMIT TRANSACTION"
        .formatted(read.select(), changed.set("n = 1"));
  }

  private static String readBoth(RaceCluster race) {
    return transaction(
        "LET x = (" + race.a.select() + ")",
        "LET y = (" + race.b.select() + ")",
        "SELECT x.n, y.n");
  }

  private static void compact(RaceCluster race, SimulatedHost host) {
    var engine = race.cluster.node(host).engine();
    Runnable compact =
        () -> engine.maintenance().compact(race.a.tableId(), Callback.ended(() -> {}));
    engine.flush(race.a.tableId(), Callback.ended(compact));
    race.run(500);
  }

  private static void awaitRounds(RaceCluster race, int count) {
    var coordinator = race.cluster.node(race.coordinator).coordinator();
    long wanted = coordinator.metadata().repairRounds().compared() + count;
    race.await(() -> coordinator.metadata().repairRounds().compared() >= wanted);
  }

  /**
   * The held lock arrives at two proposers at once. The loser notices that after a further lease
   * (rule L4), so the story needs the time limit of a real node.
   */
  private static void allowTwoLeases(SimulatedCluster cluster) {
    cluster.settings().timeFactor = 2;
  }

  private static void assertNoAttemptIsAborted(RaceCluster race) {
    assertThat(
            PaxosFeature.of(race.cluster.node(race.coordinator).parts())
                .serial()
                .transactionMetrics()
                .aborted
                .sum())
        .as("aborted attempts")
        .isZero();
  }

  private static void slowDown(RaceCluster race) {
    race.world.links().latency(TimeUnit.MILLISECONDS.toNanos(6), TimeUnit.MILLISECONDS.toNanos(8));
  }

  private static void repeat(RaceCluster race, String cql, Consumer<Response> answers) {
    race.send(race.coordinator, cql, QUORUM, answers.andThen(any -> repeat(race, cql, answers)));
  }

  private static void replicate(RaceCluster race, int factor) {
    race.execute(race.coordinator, "ALTER KEYSPACE ks" + RaceCluster.replication(factor));
    race.run(15_000);
  }
}
