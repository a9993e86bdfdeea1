package io.quorate.admin.canary;

import static io.quorate.environment.Procedure.NOTHING;
import static io.quorate.environment.Procedure.steps;

import io.quorate.admin.canary.CanaryReport.Result;
import io.quorate.coordinator.internode.Verb;
import io.quorate.coordinator.request.Coordinator;
import io.quorate.coordinator.request.RequestContext;
import io.quorate.coordinator.request.RequestFailure;
import io.quorate.environment.Callback;
import io.quorate.environment.Done;
import io.quorate.environment.Procedure;
import io.quorate.environment.Randomness;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.ring.CanaryTable;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.node.core.NodeCore;
import io.quorate.node.state.NodeService;
import io.quorate.node.state.ServiceGroup;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.QueryParameters;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tests the cluster with canaries: 256 small rows of this node. Every ten seconds, this node writes
 * the next one at QUORUM, and another node reads it at QUORUM. The rows are spread over all token
 * ranges. So each replica is tested every few seconds, in a cluster of any size.
 *
 * <p>Example: node A has written version 7 of row 12. When A reaches row 12 again:
 *
 * <pre>
 *   A asks C to read row 12    C finds version 7: the last write still exists
 *   A writes version 8         two replicas acknowledge it
 *   A asks B to read row 12    B finds version 8: the new write can be read
 * </pre>
 *
 * <p>If B found version 7, the row would be <i>stale</i>. If B found no row, it would be
 * <i>lost</i>. If the owners of a row have changed since the write, the version is not checked,
 * because new owners do not copy canaries.
 *
 * <p>Owned by the first shard.
 */
public final class Canaries implements ServiceGroup {
  private static final Logger log = LoggerFactory.getLogger(Canaries.class);

  /**
   * A request that takes longer is late. In a healthy cluster, requests take milliseconds, or a
   * third of a second between distant continents.
   */
  private static final long LATE_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** The time limit of a request. */
  private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(3);

  /** The pause after a first late row. It is short, because a second late row is a problem. */
  private static final long SOON_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final NodeCore node;
  private final Coordinator coordinator;
  private final CanaryReader ownReader;
  private final CanaryReport report;

  /** The pause between two rows; 0 to write none. */
  private final long intervalNanos;

  /** The last acknowledged version of each row; null if there is none or the last write failed. */
  private final @Nullable RowVersion[] acknowledged = new RowVersion[CanaryRow.COUNT];

  private int next;

  /** Registers a message handler, so it must be created before the messaging starts. */
  public Canaries(NodeCore node, Coordinator coordinator) {
    this.node = node;
    this.intervalNanos =
        TimeUnit.MILLISECONDS.toNanos(node.config().monitoring().canaryIntervalMillis());
    this.coordinator = coordinator;
    this.ownReader = new CanaryReader(node.clock(), coordinator);
    this.report = new CanaryReport(node.clock());
    ownReader.handleRequests(node.internode());
  }

  public CanaryReport report() {
    return report;
  }

  @Override
  public List<NodeService> dataServices() {
    return intervalNanos == 0 ? List.of() : List.of(this::start);
  }

  private void start() {
    Randomness random = node.environment().random();
    next = random.nextInt(CanaryRow.COUNT);
    // A random delay, so that nodes that start together do not write at the same moment.
    Procedure tests = steps().sleep(random.nextLong(intervalNanos)).then(this::testEachRow);
    node.worker().start(tests.onlyWhile(node.life()::isNormal));
  }

  private Procedure testEachRow() {
    RowTest test = new RowTest(next);
    next = (next + 1) % CanaryRow.COUNT;
    return test.readLast()
        .then(test::writeAndRead)
        .then(() ->
            steps()
                .sleep(report.wasLateOnce() ? Math.min(SOON_NANOS, intervalNanos) : intervalNanos))
        .then(this::testEachRow);
  }

  /** The test of one row: a read of its last version, a write, and a read of the new version. */
  private final class RowTest {
    private final int number;
    private final CanaryRow row;
    private Result result = Result.OK;

    RowTest(int number) {
      this.number = number;
      this.row = new CanaryRow(node.hostId(), number);
    }

    Procedure readLast() {
      RowVersion last = acknowledged[number];
      return last != null && last.ownershipEpoch() == node.metadata().ownershipEpoch()
          ? read(last)
          : NOTHING;
    }

    Procedure writeAndRead() {
      long version = coordinator.nextTimestampMicros();
      if (version == QueryParameters.NO_TIMESTAMP) {
        return NOTHING; // the clock of this node is wrong, which is reported as another problem
      }
      RowVersion written = new RowVersion(version, node.metadata().ownershipEpoch());
      acknowledged[number] = null;
      long begunNanos = node.clock().nanos();
      byte[] mutation = row.mutation(version, node.clock().wallSeconds());
      RequestContext quorum =
          new RequestContext(ConsistencyLevel.QUORUM, begunNanos + TIMEOUT_NANOS);
      return steps()
          .<Done, RequestFailure>ask(
              answer -> coordinator.write(CanaryTable.TABLE, mutation, quorum, answer),
              RequestFailure::message,
              done -> {
                acknowledged[number] = written;
                checkTime(begunNanos);
                return read(written);
              })
          .ifFailed(why -> failed("written", why))
          .run(() -> report.add(result));
    }

    private Procedure read(RowVersion expected) {
      NodeInfo reader = chooseReader();
      long begunNanos = node.clock().nanos();
      return steps()
          .<RowVersion, String>ask(
              answer -> readThrough(reader, begunNanos + TIMEOUT_NANOS, answer),
              why -> why,
              found -> {
                checkTime(begunNanos);
                compare(expected, found, reader);
                return NOTHING;
              })
          .ifFailed(why -> failed("read", why));
    }

    /** Asks another node to read the row. If no other node is up, this node reads it. */
    private void readThrough(
        @Nullable NodeInfo reader, long deadlineNanos, Callback<RowVersion, String> answer) {
      if (reader == null) {
        ownReader.read(row, deadlineNanos, answer);
      } else {
        node.internode()
            .ask(
                reader.address(),
                Verb.CANARY,
                out -> out.writeBytes(row.key()),
                node.internode().epoch(),
                deadlineNanos,
                RowVersion::read,
                Callback.of(answer::succeeded, refusal -> answer.failed(refusal.why())));
      }
    }

    private @Nullable NodeInfo chooseReader() {
      List<NodeInfo> others =
          coordinator.metadata().nodes().stream()
              .filter(other -> !other.hostId().equals(node.hostId()))
              .filter(other -> node.isAlive(other.hostId()))
              .toList();
      return others.isEmpty()
          ? null
          : others.get(node.environment().random().nextInt(others.size()));
    }

    private void checkTime(long begunNanos) {
      if (node.clock().nanos() - begunNanos > LATE_NANOS) {
        add(Result.LATE);
      }
    }

    private void failed(String what, String why) {
      log.debug("canary {} could not be {} at QUORUM: {}", number, what, why);
      add(Result.LATE);
    }

    private void compare(RowVersion expected, RowVersion found, @Nullable NodeInfo reader) {
      ClusterMetadata metadata = coordinator.metadata();
      boolean hasSameOwners =
          found.ownershipEpoch() == expected.ownershipEpoch()
              && metadata.ownershipEpoch() == expected.ownershipEpoch();
      if (!hasSameOwners || found.version() >= expected.version()) {
        return;
      }
      Result loss = found.version() == CanaryRow.MISSING ? Result.LOST : Result.STALE;
      List<String> replicas =
          metadata.replicas(CanaryTable.TABLE.keyspace(), row.token()).stream()
              .map(replica -> replica.internode().brief())
              .sorted()
              .toList();
      log.error(
          "canary {} is {}: version {} was acknowledged by a quorum of {}, but a read at"
              + " QUORUM through {} has found {}. This is a test row, but your rows may be"
              + " affected too. Replace the replica whose disk has lost writes, or was restored"
              + " from an old copy",
          number,
          loss == Result.LOST ? "lost" : "stale",
          expected.version(),
          replicas,
          reader == null ? "this node" : reader.internode(),
          loss == Result.LOST ? "no row" : found.version());
      report.addLoss(loss, replicas);
      add(loss);
    }

    /** Records a result. The worst result of the test counts. */
    private void add(Result other) {
      if (other.compareTo(result) > 0) {
        result = other;
      }
    }
  }
}
