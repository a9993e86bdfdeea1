package io.quorate.simulation;

import static io.quorate.protocol.ConsistencyLevel.QUORUM;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.quorate.coordinator.internode.Verb;
import io.quorate.environment.Endpoint;
import io.quorate.environment.FileSystem.Operation;
import io.quorate.environment.Messaging;
import io.quorate.environment.Messaging.Traffic;
import io.quorate.environment.NodeAddress;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.ErrorCode;
import io.quorate.protocol.Murmur3;
import io.quorate.protocol.QueryParameters;
import io.quorate.protocol.Response;
import io.quorate.simulation.cluster.CqlClient;
import io.quorate.simulation.cluster.MessageTap;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * If this breaks, one bad replica of three fails or delays a request at QUORUM (promise K8).
 *
 * <p>Each {@link Kind} of statement meets each {@link State} of a replica. It does so eight times:
 * with equal rows and with each replica stale, through the first replica and through a fourth node.
 */
class ReplicaStatesTest {
  private static final long MILLISECOND = 1_000_000;

  /** An eighth of the time limit of a write. */
  private static final long LIMIT_NANOS = 250 * MILLISECOND;

  private static final int STATUS_OVERLOADED = 2;
  private static final String ONE_TOKEN = "token(k) >= token(#) AND token(k) <= token(#)";

  /**
   * The sign # stands for the key, and @ for a cursor. Each read returns the key, as the newest
   * value of the row.
   */
  private enum Kind {
    READ("SELECT v FROM k.t WHERE k = #"),
    READ_OF_SEVERAL("SELECT v FROM k.t WHERE k IN (-#, #)"),
    SCAN("SELECT v FROM k.t WHERE " + ONE_TOKEN),
    FILTER("SELECT v FROM k.t WHERE " + ONE_TOKEN + " AND w > 0 ALLOW FILTERING"),
    AGGREGATE("SELECT sum(v) FROM k.t WHERE " + ONE_TOKEN),
    INDEX("SELECT v FROM k.t WHERE v = #"),
    VIEW("SELECT v FROM k.by_w WHERE w = #"),
    VECTOR("SELECT v FROM k.t ORDER BY e ANN OF [#, 1] LIMIT 1"),
    SERIAL_READ("SELECT v FROM k.t WHERE k = #"),
    WRITE("UPDATE k.t USING TTL 9000 SET v = 0 WHERE k = #"),
    READ_BEFORE_WRITE("UPDATE k.t SET l[0] = 0 WHERE k = #"),
    UNLOGGED_BATCH("DELETE FROM k.t WHERE k IN (-#, #)"),
    LOGGED_BATCH(
        "BEGIN BATCH DELETE FROM k.t WHERE k = #; DELETE FROM k.t WHERE k = -#; APPLY BATCH"),
    INCREMENT("UPDATE k.counts SET n = n + 1 WHERE k = #"),
    CONDITIONAL_UPDATE("UPDATE k.t SET v = 0 WHERE k = # IF v = #"),
    TRANSACTION(
        "BEGIN TRANSACTION DELETE FROM k.t WHERE k = #; DELETE FROM k.t WHERE k = -#; COMMIT TRANSACTION"),
    FIRST_PAGE_OF_FEED("SELECT k FROM k.t CHANGES AFTER null"),
    FEED("SELECT k FROM k.t CHANGES AFTER @ LIMIT 2");

    static final Set<Kind> PLAIN_READS = EnumSet.range(READ, VECTOR);

    final String cql;

    Kind(String cql) {
      this.cql = cql;
    }
  }

  /** The first four states are those of the last node. The others hit the first node asked. */
  enum State {
    DOWN,
    OLD_METADATA,
    FULL_DISK,
    LATE,
    OVERLOADED,
    SILENT,
    SILENT_AFTER_1,
    SILENT_AFTER_2,
    SILENT_AFTER_3,
    SILENT_AFTER_4;

    boolean isLasting() {
      return compareTo(LATE) <= 0;
    }
  }

  /** The exceptions, with their reasons. */
  private static Promise promise(Trial trial, State state) {
    boolean isUnheard = state == State.LATE || state.compareTo(State.SILENT) >= 0;
    return switch (trial.kind) {
      // One replica decides. A second proposer disturbs it, so it is replaced only after a wait.
      case SERIAL_READ, CONDITIONAL_UPDATE ->
          isUnheard && !trial.isAtReplica ? Promise.SUCCEEDS : Promise.IS_QUICK;
      // Each step visits the proposer, so one that is late but not yet sick uses up the time.
      case TRANSACTION ->
          state == State.LATE ? Promise.NONE : isUnheard ? Promise.SUCCEEDS : Promise.IS_QUICK;
      // The replica that has got the increment may have applied it, so no other one may.
      case INCREMENT -> isUnheard && !trial.isAtReplica ? Promise.NONE : Promise.IS_QUICK;
      // A new cursor wants a position on each live node (rule F7).
      case FIRST_PAGE_OF_FEED -> Promise.SUCCEEDS;
      // The node that has named a row may be the only one that has it yet (rule F4).
      case FEED -> state.compareTo(State.SILENT) > 0 ? Promise.SUCCEEDS : Promise.IS_QUICK;
      default -> Promise.IS_QUICK;
    };
  }

  /** A new verb does not compile until it is named here. A verb of clients then needs a kind. */
  private static boolean isOfClients(Verb verb) {
    return switch (verb) {
      case MUTATION, READ, READ_DIGEST, SCAN, SEARCH_INDEX, SEARCH_VECTORS, READ_VIEW -> true;
      case BATCH_STORE, BATCH_REMOVE, INCREMENT, READ_FEED, READ_RANGE -> true;
      case PAXOS, SERIAL_STATEMENT, TRANSACTION_STEP, GUARDED_MUTATION -> true;
      case GOSSIP, RAFT, METADATA_CHANGE, RECOVERY, ADOPTED, CLOCK -> false;
      case HINT, SUM_RANGE, READ_REGISTERS, TRACE, CANARY, ADMIN_QUESTION -> false;
      case OFFER_FILES, READ_FILES, RELEASE_FILES, FETCHED_RANGES, RETIRED_SIZE -> false;
    };
  }

  /**
   * @param stale the place of the replica that has missed the last write; -1 for none
   */
  private record Trial(Kind kind, int key, boolean isAtReplica, int stale) {}

  private enum Promise {
    IS_QUICK,
    SUCCEEDS,
    NONE
  }

  private enum Fate {
    DELIVERED,
    LOST,
    DELAYED,
    REFUSED
  }

  private interface Network {
    Fate fate(String to, Verb verb);
  }

  private final Map<String, Messaging> messaging = new HashMap<>();
  private final Set<Verb> seen = EnumSet.noneOf(Verb.class);
  private final List<Trial> trials = new ArrayList<>();
  private Network network = (_, _) -> Fate.DELIVERED;
  private int hits;
  private final String cursor;
  private final StoryCluster story =
      new StoryCluster(
          4,
          cluster -> {
            cluster.filterMessaging(this::tap);
            cluster.settings().timeFactor = 2; // those of a real node
          });

  ReplicaStatesTest() {
    for (SimulatedHost host : story.cluster.hosts()) {
      story.cluster.node(host).parts().data().hints().setPaused(true, () -> {});
    }
    story.run("CREATE KEYSPACE k" + StoryCluster.replication(3));
    story.run(
        "CREATE TABLE k.t (k int PRIMARY KEY, v int, w int, l list<int>, e vector<float, 2>) WITH cdc = true");
    story.run("CREATE TABLE k.counts (k int PRIMARY KEY, n counter)");
    story.run("CREATE INDEX ON k.t (v) USING 'sai'");
    story.run(
        "CREATE INDEX ON k.t (e) USING 'sai' WITH OPTIONS = {'similarity_function': 'euclidean'}");
    story.run(
        "CREATE MATERIALIZED VIEW k.by_w AS SELECT k, v, w FROM k.t WHERE w IS NOT NULL AND k IS NOT NULL PRIMARY KEY (w, k)");
    story.runFor(2);
    story.run(Kind.TRANSACTION.cql.replace("#", "1")); // the first one changes the metadata
    Response.Rows first = (Response.Rows) story.run(Kind.FIRST_PAGE_OF_FEED.cql);
    cursor =
        "0x"
            + ByteBufUtil.hexDump(
                Unpooled.wrappedBuffer((ByteBuffer) CqlClient.values(first).getLast().get(2)));
    int key = 1;
    for (Kind kind : Kind.values()) {
      for (int i = 0; i < 8; i++) {
        boolean isAtReplica = i < 4;
        do {
          key++;
        } while (replicas(key).indexOf(story.first) != (isAtReplica ? 0 : -1)
            || !replicas(key).contains(story.last));
        prepare(new Trial(kind, key, isAtReplica, i % 4 - 1));
      }
    }
    story.runFor(3);
  }

  private void prepare(Trial trial) {
    String update =
        "UPDATE k.t SET v = %1$d, w = %1$d, l = [1], e = [%1$d, 1] WHERE k = " + trial.key;
    List<SimulatedHost> replicas = replicas(trial.key);
    SimulatedHost via = replicas.get((trial.stale + 1) % 3);
    story.run(via, ConsistencyLevel.ALL, update.formatted(0));
    String stale = trial.stale < 0 ? "" : replicas.get(trial.stale).name();
    network = (to, verb) -> to.equals(stale) && verb == Verb.MUTATION ? Fate.LOST : Fate.DELIVERED;
    story.run(via, QUORUM, update.formatted(trial.key));
    network = (_, _) -> Fate.DELIVERED;
    trials.add(trial);
  }

  private List<SimulatedHost> replicas(int key) {
    long token = Murmur3.token(ByteBuffer.allocate(4).putInt(key).array());
    return story.cluster.metadata().replicas("k", token).stream()
        .map(node -> host(node.address()))
        .toList();
  }

  private SimulatedHost host(NodeAddress address) {
    return story.cluster.hosts().stream()
        .filter(host -> host.name().equals(address.host()))
        .findAny()
        .orElseThrow();
  }

  @Test
  void eachVerbOfClientsHasAKind() {
    seen.clear();
    assertThat(trials).allSatisfy(trial -> assertThat(complaint(trial, Promise.IS_QUICK)).isNull());
    assertThat(seen)
        .containsAll(Arrays.stream(Verb.values()).filter(ReplicaStatesTest::isOfClients).toList());
    assertThat(story.cluster.node(story.first).parts().data().coordinator().readRepairs())
        .isGreaterThan(2L * Kind.PLAIN_READS.size());
  }

  @ParameterizedTest
  @EnumSource
  @Tag("ci")
  void twoHealthyReplicasSuffice(State state) {
    if (state.isLasting()) {
      breakLastNode(state);
    }
    List<String> complaints = new ArrayList<>();
    for (Trial trial : trials) {
      if (!state.isLasting()) {
        network = (_, _) -> Fate.DELIVERED;
        story.runFor(1);
        network = againstFirstAsked(state);
      }
      String complaint = complaint(trial, promise(trial, state));
      if (complaint != null) {
        complaints.add(trial + ": " + complaint);
      }
    }
    assertThat(complaints).isEmpty();
    assertThat(state.isLasting() || hits > 10).as("requests met the state").isTrue();
  }

  @ParameterizedTest
  @EnumSource(names = {"LOST", "REFUSED"})
  @Tag("ci")
  void withoutAQuorumAllReadsGiveTheSameError(Fate fate) {
    network = (_, verb) -> isOfClients(verb) ? fate : Fate.DELIVERED;
    ErrorCode expected = fate == Fate.LOST ? ErrorCode.READ_TIMEOUT : ErrorCode.OVERLOADED;
    for (Kind kind : Kind.PLAIN_READS) {
      assertThat(story.failure(QUORUM, kind.cql.replace("#", "1")).code())
          .as(kind.name())
          .isEqualTo(expected);
    }
  }

  private void breakLastNode(State state) {
    if (state == State.DOWN) {
      story.last.crash();
      story.runFor(10);
    } else if (state == State.FULL_DISK) {
      story.last.disk().capacity(0);
      story.last.disk().fail(Operation.WRITE, "commitlog");
    } else if (state == State.LATE) {
      network =
          (to, verb) ->
              to.equals(story.last.name()) && isOfClients(verb) ? Fate.DELAYED : Fate.DELIVERED;
    } else {
      network =
          (to, verb) ->
              to.equals(story.last.name()) && verb == Verb.RAFT ? Fate.LOST : Fate.DELIVERED;
      story.run("CREATE TABLE k.other (k int PRIMARY KEY)");
    }
  }

  private Network againstFirstAsked(State state) {
    List<String> asked = new ArrayList<>();
    return (to, verb) -> {
      if (!isOfClients(verb)
          || to.equals(story.first.name())
          || !(asked.isEmpty() || asked.contains(to))) {
        return Fate.DELIVERED;
      }
      asked.add(to);
      if (asked.size() <= state.ordinal() - State.SILENT.ordinal()) {
        return Fate.DELIVERED;
      }
      hits++;
      return state == State.OVERLOADED ? Fate.REFUSED : Fate.LOST;
    };
  }

  /** Returns null if a statement gets the right answer in time. */
  private String complaint(Trial trial, Promise promise) {
    String key = String.valueOf(trial.key);
    boolean isSerial = trial.kind == Kind.SERIAL_READ;
    QueryParameters level = QueryParameters.of(isSerial ? ConsistencyLevel.SERIAL : QUORUM);
    long beganNanos = story.world.nowNanos();
    Response answer =
        story.ask(story.first, level, trial.kind.cql.replace("#", key).replace("@", cursor));
    long nanos = story.world.nowNanos() - beganNanos;
    if (answer instanceof Response.Failure failure) {
      return promise == Promise.NONE ? null : failure.code() + ", " + failure.message();
    } else if (isSerial || Kind.PLAIN_READS.contains(trial.kind)) {
      assertThat(CqlClient.lines((Response.Rows) answer)).as("%s", trial).containsExactly(key);
    }
    return promise == Promise.IS_QUICK && nanos > LIMIT_NANOS ? nanos / MILLISECOND + " ms" : null;
  }

  private Messaging tap(SimulatedHost from, Messaging real) {
    messaging.put(from.name(), real);
    // Repair rounds must leave the stale rows to the reads.
    return new MessageTap(real, (_, message) -> LostMessages.asks(message, Verb.SUM_RANGE)) {
      @Override
      public void send(NodeAddress to, Traffic traffic, ByteBuf message) {
        Fate fate = Fate.DELIVERED;
        if (message.getByte(0) != RESPONSE) {
          Verb verb = Verb.of(message.getByte(1));
          seen.add(verb);
          fate = network.fate(to.host(), verb);
        }
        switch (fate) {
          case DELIVERED -> super.send(to, traffic, message);
          case LOST -> message.release();
          case DELAYED ->
              story
                  .cluster
                  .shard(from, 0)
                  .schedule(3 * LIMIT_NANOS, () -> real.send(to, traffic, message));
          case REFUSED -> refuse(from, to, traffic, message);
        }
      }
    };
  }

  /** Answers in the name of the receiver, as if it had no memory for the request. */
  private void refuse(SimulatedHost from, NodeAddress to, Traffic traffic, ByteBuf request) {
    if (request.getByte(0) == MessageTap.REQUEST) {
      ByteBuf refusal =
          Unpooled.buffer().writeByte(MessageTap.RESPONSE).writeByte(STATUS_OVERLOADED);
      refusal.writeBytes(request, 2, 2 * Long.BYTES); // the id and the epoch
      NodeAddress back = NodeAddress.anyAt(new Endpoint(from.name(), to.endpoint().port()));
      story.world.after(
          0,
          () ->
              story
                  .cluster
                  .shard(host(to), 0)
                  .execute(() -> messaging.get(to.host()).send(back, traffic, refusal)));
    }
    request.release();
  }
}
