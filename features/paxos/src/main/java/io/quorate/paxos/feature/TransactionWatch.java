package io.quorate.paxos.feature;

import io.quorate.admin.api.TransactionAnswers;
import io.quorate.admin.api.TransactionAnswers.TransactionLoad;
import io.quorate.admin.http.AdminServer.Reply;
import io.quorate.admin.http.AdminServer.Request;
import io.quorate.admin.http.ClusterRoutes;
import io.quorate.admin.http.TopRows;
import io.quorate.admin.monitor.Metrics;
import io.quorate.environment.Callback;
import io.quorate.node.core.NodeCore;
import io.quorate.node.state.NodeService;
import io.quorate.node.state.Problem;
import io.quorate.paxos.SerialService;
import io.quorate.paxos.lock.TransactionMetrics;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Shows the transactions of this node to operators: as metrics, as problems, and in the answer to
 * {@code GET /v1/transactions}. Safe for concurrent use.
 */
final class TransactionWatch implements NodeService {
  private static final long SAMPLE_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final NodeCore node;
  private final SerialService serial;

  /** The last sample at which the registers could be read. */
  private volatile TransactionStatus status;

  TransactionWatch(NodeCore node, SerialService serial) {
    this.node = node;
    this.serial = serial;
    this.status = TransactionStatus.none(node, serial);
  }

  /** Unreadable registers are reported as damaged files. */
  @Override
  public void start() {
    TransactionStatus.ask(node, serial, Callback.of(sample -> status = sample, unreadable -> {}));
    node.shard().schedule(SAMPLE_INTERVAL_NANOS, this::start);
  }

  List<Problem> problems() {
    return status.problems();
  }

  void addTo(ClusterRoutes cluster) {
    cluster.get(
        TransactionAnswers.TRANSACTIONS,
        this::transactions,
        TopRows.<TransactionLoad, TransactionLoad>by(
            List::of, TransactionLoad::oldestIntentMicros));
  }

  private void transactions(Request request, Consumer<Reply> reply) {
    TransactionStatus.ask(
        node,
        serial,
        Callback.of(
            now -> reply.accept(Reply.json(now.describe(request.viewer(node)))),
            why -> reply.accept(Reply.error(503, why))));
  }

  void addTo(Metrics metrics) {
    TransactionMetrics counts = serial.transactionMetrics();
    Map.of("applied", counts.applied, "unchanged", counts.unchanged, "failed", counts.failed)
        .forEach((result, count) ->
            metrics.resultCounter(
                "quorate.transactions",
                result,
                "Transactions over several partitions that this node has coordinated",
                count::sum));
    metrics.counter(
        "quorate.transaction.aborts",
        "Attempts of transactions that had lost a lock",
        n -> counts.aborted.doubleValue());
    metrics.counter(
        "quorate.transaction.recoveries",
        "Recoveries of transactions whose coordinator did not complete them in time",
        n -> counts.recoveries.doubleValue());
    metrics.counter(
        "quorate.transaction.waits",
        "Requests that have waited for a lock or an intent",
        n -> counts.waits.doubleValue());
    metrics.counter(
        "quorate.transaction.wait.seconds",
        "Time for which requests have waited for a lock or an intent",
        n -> counts.waitNanos.doubleValue() / 1e9);
    metrics.gauge(
        "quorate.transaction.waiting",
        "Requests that wait for a lock or an intent; sampled every ten seconds",
        n -> (double) status.waiting());
    metrics.gauge(
        "quorate.transaction.oldest.intent.seconds",
        "Age of the oldest intent of this replica, or 0; sampled every ten seconds",
        n -> status.oldestIntentNanos() / 1e9);
    metrics.gauge(
        "quorate.transaction.pauses",
        "Backups and DROP statements for which transactions are paused",
        n -> TransactionStatus.pauses(n.metadata()).size());
  }
}
