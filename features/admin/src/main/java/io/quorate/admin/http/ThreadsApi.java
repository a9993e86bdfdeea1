package io.quorate.admin.http;

import io.quorate.admin.api.NodeAnswers;
import io.quorate.admin.api.NodeAnswers.ShardLoad;
import io.quorate.admin.api.NodeAnswers.ShardRequests;
import io.quorate.admin.api.NodeAnswers.Threads;
import io.quorate.admin.http.AdminServer.Request;
import io.quorate.admin.http.AdminServer.Responder;
import io.quorate.environment.Shard;
import io.quorate.node.clients.ConnectedClient;
import io.quorate.node.clients.CqlServer;
import io.quorate.node.core.NodeCore;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The threads of this node, and the work that waits for them. */
record ThreadsApi(NodeCore node, CqlServer clients) {
  /** Time limit for the answer. A shard that takes longer is reported without metrics. */
  private static final long LIMIT_NANOS = TimeUnit.SECONDS.toNanos(1);

  private static final long NOT_KNOWN = -1;

  void addTo(AdminServer server) {
    server.add(NodeAnswers.THREADS, this::threads);
  }

  private void threads(Request request, Responder reply) {
    int count = node.environment().shards().count();
    AtomicLongArray delays = new AtomicLongArray(count);
    long begin = node.clock().nanos();
    for (Shard shard : node.environment().shards().all()) {
      delays.set(shard.index(), NOT_KNOWN);
      shard.execute(() -> delays.set(shard.index(), node.clock().nanos() - begin));
    }
    Consumer<Threads> first =
        LaterSteps.within(node, LIMIT_NANOS, reply::json, () -> describe(delays, null));
    clients.describe(open -> first.accept(describe(delays, open)));
  }

  private Threads describe(AtomicLongArray delays, @Nullable List<ConnectedClient> clients) {
    List<ShardLoad> shards = new ArrayList<>();
    for (int shard = 0; shard < delays.length(); shard++) {
      long nanos = delays.get(shard);
      Long micros = nanos == NOT_KNOWN ? null : nanos / 1_000;
      shards.add(new ShardLoad(shard, micros, clients == null ? null : requests(shard, clients)));
    }
    return new Threads(
        shards, node.environment().background().load(), node.environment().messaging().dropped());
  }

  private static ShardRequests requests(int shard, List<ConnectedClient> clients) {
    List<ConnectedClient> own = clients.stream().filter(c -> c.shard() == shard).toList();
    return new ShardRequests(
        own.size(),
        own.stream().mapToInt(ConnectedClient::runningRequests).sum(),
        own.stream().mapToInt(ConnectedClient::waitingRequests).sum());
  }
}
