package io.quorate.admin.http;

import io.quorate.admin.api.NodeAnswers;
import io.quorate.admin.http.AdminServer.Reply;
import io.quorate.admin.http.AdminServer.Request;
import io.quorate.admin.http.AdminServer.Responder;
import io.quorate.environment.Shard;
import io.quorate.environment.TlsMode;
import io.quorate.node.NodeParts;
import io.quorate.node.core.NodeCore;
import io.quorate.node.state.NodeState;
import java.io.IOException;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLongArray;
import org.jspecify.annotations.Nullable;

/**
 * The probes. Each answers the question of its user, with the status 200 or 503.
 *
 * <p>Safe for concurrent use.
 */
final class HealthApi {
  /** No task of a shard waits for a disk or a link, and a busy shard is late by milliseconds. */
  private static final long STUCK_NANOS = TimeUnit.SECONDS.toNanos(10);

  private static final long ANSWERED = Long.MIN_VALUE;

  private final NodeParts parts;
  private final NodeCore node;
  private final Reachability reachability;

  /** For each shard, the time at which a probe gave it a task that has not run yet. */
  private final AtomicLongArray askedNanos;

  HealthApi(NodeParts parts, Reachability reachability) {
    this.parts = parts;
    this.node = parts.core();
    this.reachability = reachability;
    long[] answered = new long[node.environment().shards().count()];
    Arrays.fill(answered, ANSWERED);
    this.askedNanos = new AtomicLongArray(answered);
  }

  void addTo(AdminServer server) {
    server.add(NodeAnswers.LIVE, (request, reply) -> reply.accept(verdict("live", whyRestart())));
    server.add(NodeAnswers.READY, this::ready);
  }

  private static Reply verdict(String word, @Nullable String objection) {
    return objection == null
        ? Reply.text(200, word + "\n")
        : Reply.error(503, "not " + word + ": " + objection);
  }

  private void ready(Request request, Responder reply) {
    String user = request.parameter("for");
    if (user != null && !user.equals("clients")) {
      throw new IllegalArgumentException("'for' must be 'clients'");
    }
    String objection = whyNotServing();
    // No node starts with an expired certificate, so a rolling restart must stop in any case.
    boolean needsTls = user == null || node.config().security().tls().clients() == TlsMode.REQUIRED;
    if (objection == null && needsTls && parts.tlsKeys().hasExpired()) {
      objection = "the certificate has expired";
    }
    if (objection != null || user != null) {
      reply.accept(verdict("ready", objection));
    } else if (!node.storesMetadata(node.hostId())) {
      reply.accept(verdict("ready", "this node cannot store the metadata"));
    } else {
      node.shard().execute(() -> reachability.check(why -> reply.accept(verdict("ready", why))));
    }
  }

  private @Nullable String whyNotServing() {
    if (!node.life().isNormal()) {
      return node.life().state().name();
    }
    if (!parts.isServing()) {
      return "the port for clients is closed";
    }
    if (node.engine().status().isDiskHanging()) {
      return "the disk is hanging";
    }
    String refusal = node.engine().status().writeRefusal();
    if (refusal != null) {
      return "writes are refused: " + refusal;
    }
    return parts.data().coordinator().isLeftBehind()
        ? "this node cannot store the present metadata"
        : null;
  }

  /**
   * A member of the metadata ring that has stopped is a reason only if its own disk has stopped it.
   * One entry of the log could stop all members, and their nodes serve rows only as long as they
   * are not restarted.
   */
  private @Nullable String whyRestart() {
    if (node.life().state() == NodeState.STOPPED) {
      return "the node has stopped";
    }
    if (parts.watch().reports().isPoisoned()) {
      return "the commit log has failed";
    }
    if (node.ring().raft().stopCause() instanceof IOException) {
      return "the log of the metadata ring has failed";
    }
    // A probe arrives at one shard only, so it has to look at the others.
    long nowNanos = node.clock().nanos();
    for (Shard shard : node.environment().shards().all()) {
      long sinceNanos = askedNanos.compareAndExchange(shard.index(), ANSWERED, nowNanos);
      if (sinceNanos == ANSWERED) {
        shard.execute(() -> askedNanos.set(shard.index(), ANSWERED));
      } else if (nowNanos - sinceNanos > STUCK_NANOS) {
        return "shard " + shard.index() + " is stuck";
      }
    }
    return null;
  }
}
