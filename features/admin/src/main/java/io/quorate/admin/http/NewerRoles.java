package io.quorate.admin.http;

import io.quorate.admin.api.Json;
import io.quorate.admin.http.AdminServer.Reply;
import io.quorate.admin.http.AdminServer.Request;
import io.quorate.coordinator.request.ClusterView;
import io.quorate.environment.Callback;
import io.quorate.environment.Shard;
import io.quorate.gossip.Member;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.roles.Requester;
import io.quorate.node.core.NodeCore;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Lets the nodes with the newest metadata check a request of the admin port, if this node lacks
 * these metadata.
 *
 * <p>A node that {@linkplain ClusterView#isLeftBehind is left behind} refuses its CQL clients, who
 * then use another node. Its admin port cannot do the same, because operators need that port to
 * free the disk. So it serves the roles that another node confirms, and no others. Any other node
 * goes by its own roles if it gets no answer.
 *
 * <p>Safe for concurrent use.
 */
final class NewerRoles {
  private static final String ROUTE = "check-requester";
  private static final int MAX_ASKED = 3;
  private static final Reply UNCONFIRMED =
      Reply.error(
          503,
          "this node has outdated roles, because its disk is full, hangs or fails, and no other"
              + " node has confirmed your login. Free or repair the disk, or use another node");

  private final NodeCore node;
  private final NodeQuestions questions;

  /** The answer of a node. Its refusal is null if the role has its permission. */
  private record Verdict(@Nullable String refusal) {}

  NewerRoles(NodeCore node, NodeQuestions questions) {
    this.node = node;
    this.questions = questions;
    questions.add(ROUTE, (request, reply) -> reply.accept(judge(request)));
  }

  private Reply judge(Request request) {
    Requester requester = NodeQuestions.parse(request.required("requester"), Requester.class);
    return isOutdated() ? UNCONFIRMED : Reply.json(new Verdict(refusal(requester)));
  }

  private boolean isOutdated() {
    return node.internode().isLeftBehind() && node.lacksChanges();
  }

  /** The log of this node may have roles that wait for its disk, and are not in use yet. */
  private @Nullable String refusal(Requester requester) {
    return requester.refusal(node.ring().ordered().roles());
  }

  /**
   * Checks a request that the roles of this node allow.
   *
   * @param answer gets the reply that refuses the request, or null, on the calling shard
   */
  void check(Requester requester, Consumer<@Nullable Reply> answer) {
    List<NodeInfo> newer = newerNodes();
    if (newer.isEmpty()) {
      answer.accept(withoutVerdict(requester));
      return;
    }
    Shard caller = node.environment().shards().currentOrFirst();
    long limitNanos =
        NodeQuestions.TIMEOUT_NANOS + node.internode().peers().roundTripNanos(newer.getFirst());
    Consumer<@Nullable Reply> onCaller = reply -> caller.execute(() -> answer.accept(reply));
    Consumer<@Nullable Reply> first =
        LaterSteps.<@Nullable Reply>within(
            node, limitNanos, onCaller, () -> withoutVerdict(requester));
    Map<String, String> parameters = Map.of("requester", Json.write(requester));
    for (NodeInfo other : newer) {
      Callback<String, String> verdict =
          Callback.of(body -> first.accept(read(body, requester)), _ -> {});
      node.shard().execute(() -> questions.ask(other, ROUTE, parameters, Requester.NODE, verdict));
    }
  }

  private @Nullable Reply read(String body, Requester requester) {
    try {
      return forbidden(NodeQuestions.parse(body, Verdict.class).refusal());
    } catch (IllegalArgumentException malformed) {
      return withoutVerdict(requester);
    }
  }

  private @Nullable Reply withoutVerdict(Requester requester) {
    return isOutdated() ? UNCONFIRMED : forbidden(refusal(requester));
  }

  private static @Nullable Reply forbidden(@Nullable String refusal) {
    return refusal == null ? null : Reply.error(403, refusal);
  }

  /** Returns some live nodes with the highest epoch in gossip; none if this node has that epoch. */
  private List<NodeInfo> newerNodes() {
    Collection<Member> alive =
        node.membership().members().stream().filter(each -> node.isAlive(each.hostId())).toList();
    long newest = alive.stream().mapToLong(Member::metadataEpoch).max().orElse(0);
    return newest <= node.ring().ordered().epoch()
        ? List.of()
        : alive.stream()
            .filter(each -> each.metadataEpoch() == newest)
            .map(each -> node.metadata().member(each.hostId()))
            .filter(Objects::nonNull)
            .limit(MAX_ASKED)
            .toList();
  }
}
