package io.quorate.node.admin;

import io.quorate.environment.Background;
import io.quorate.environment.Environment;
import io.quorate.environment.Shard;
import io.quorate.node.admin.AdminServer.Reply;
import io.quorate.node.admin.AdminServer.Request;
import io.quorate.node.clients.ConnectedClient;
import io.quorate.node.monitor.AdministeredNode;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The threads of this node, and the work that waits for them.
 *
 * <pre>
 *   GET  /v1/threads
 * </pre>
 */
final class ThreadsApi {
  /** Time limit for the answer. A shard that takes longer is reported without figures. */
  private static final long LIMIT_NANOS = TimeUnit.SECONDS.toNanos(1);

  private static final long NOT_KNOWN = -1;

  private final Environment environment;
  private final AdministeredNode node;

  ThreadsApi(Environment environment, AdministeredNode node) {
    this.environment = environment;
    this.node = node;
  }

  void addTo(AdminServer server) {
    server.get("/v1/threads", this::threads);
  }

  private void threads(Request request, Consumer<Reply> reply) {
    int count = environment.shards().count();
    AtomicLongArray delays = new AtomicLongArray(count);
    long begin = environment.clock().nanos();
    for (Shard shard : environment.shards().all()) {
      delays.set(shard.index(), NOT_KNOWN);
      shard.execute(() -> delays.set(shard.index(), environment.clock().nanos() - begin));
    }
    AtomicBoolean replied = new AtomicBoolean();
    Consumer<@Nullable List<ConnectedClient>> once =
        clients -> {
          if (replied.compareAndSet(false, true)) {
            reply.accept(Reply.json(describe(delays, clients)));
          }
        };
    node.clients().describe(clients -> once.accept(clients));
    environment.shards().currentOrFirst().schedule(LIMIT_NANOS, () -> once.accept(null));
  }

  private Map<String, Object> describe(
      AtomicLongArray delays, @Nullable List<ConnectedClient> clients) {
    List<Map<String, @Nullable Object>> shards = new ArrayList<>();
    for (int shard = 0; shard < delays.length(); shard++) {
      shards.add(shard(shard, delays.get(shard), clients));
    }
    Map<String, Object> answer = new LinkedHashMap<>();
    answer.put("shards", shards);
    answer.put("threads", environment.background().load().stream().map(ThreadsApi::work).toList());
    answer.put("dropped_messages", environment.messaging().dropped());
    return answer;
  }

  private static Map<String, @Nullable Object> shard(
      int shard, long delayNanos, @Nullable List<ConnectedClient> clients) {
    Map<String, @Nullable Object> entry = new LinkedHashMap<>();
    entry.put("shard", shard);
    entry.put("delay_micros", delayNanos == NOT_KNOWN ? null : delayNanos / 1_000);
    if (clients != null) {
      List<ConnectedClient> own = clients.stream().filter(c -> c.shard() == shard).toList();
      entry.put("connections", own.size());
      entry.put("running_requests", own.stream().mapToInt(ConnectedClient::running).sum());
      entry.put("waiting_requests", own.stream().mapToInt(ConnectedClient::waiting).sum());
    }
    return entry;
  }

  private static Map<String, Object> work(Background.Load load) {
    Map<String, Object> entry = new LinkedHashMap<>();
    entry.put("name", load.name());
    entry.put("threads", load.threads());
    entry.put("running", load.running());
    entry.put("waiting", load.waiting());
    return entry;
  }
}
