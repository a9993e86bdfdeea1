package io.quorate.admin.http;

import io.quorate.admin.api.NodeAnswers;
import io.quorate.admin.api.NodeAnswers.ChangedSetting;
import io.quorate.admin.http.AdminServer.Reply;
import io.quorate.admin.http.AdminServer.Request;
import io.quorate.admin.http.AdminServer.Responder;
import io.quorate.coordinator.RingCoordinator;
import io.quorate.cql.system.SettingsTable.Setting;
import io.quorate.environment.Callback;
import io.quorate.environment.Shard;
import io.quorate.metadata.ChangeOutcome;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.MetadataChange.ChangeSetting;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.node.config.LogLevels;
import io.quorate.node.config.NodeSettings;
import io.quorate.node.core.NodeCore;
import io.quorate.node.core.RemovalManifests;
import io.quorate.sstable.snapshot.SnapshotManifest;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The {@link NodeSettings} that can change at run time. */
record SettingsApi(NodeCore node, RingCoordinator coordinator) {
  /** Not {@code metadata_request_timeout_ms}: a value that is too short could not be reset. */
  private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(5);

  void addTo(AdminServer server) {
    server.add(
        NodeAnswers.SETTINGS,
        AdminServer.json(
            request -> request.isTrue("all") ? node.settings().allKeys() : node.settings().all()));
    server.add(
        NodeAnswers.SET, (request, reply) -> change(request, request.required("value"), reply));
    server.add(NodeAnswers.RESET, (request, reply) -> change(request, null, reply));
    server.answer(NodeAnswers.LOG_LEVELS, request -> LogLevels.present());
  }

  private void change(Request request, @Nullable String text, Responder reply) {
    String key = request.required("name");
    if (!key.equals("auto_snapshot_ttl") || request.isTrue("yes")) {
      apply(request, key, text, reply);
      return;
    }
    long ttlMillis =
        node.settings().after(key, text, request.isTrue("local")).storage().autoSnapshotMillis();
    Shard shard = node.environment().shards().currentOrFirst();
    RemovalManifests.list(
        node,
        all -> {
          String loss = lossOf(all, ttlMillis);
          if (loss == null) {
            shard.execute(() -> LaterSteps.attempt(reply, () -> apply(request, key, text, reply)));
          } else {
            reply.error(409, loss);
          }
        });
  }

  /** Returns the request to confirm that a shorter TTL deletes auto snapshots; null if not. */
  private @Nullable String lossOf(List<SnapshotManifest> all, long ttlMillis) {
    long limitMillis = node.checkedClock().wallMillis() - ttlMillis;
    List<String> lost =
        all.stream()
            .filter(each -> ttlMillis == 0 || each.createdMillis() <= limitMillis)
            .map(SnapshotManifest::name)
            .toList();
    if (lost.isEmpty() || ttlMillis >= node.config().storage().autoSnapshotMillis()) {
      return null;
    }
    return "nothing was changed: this would delete the auto snapshot "
        + lost.getFirst()
        + (lost.size() == 1 ? "" : " and " + (lost.size() - 1) + " more")
        + ". To proceed, repeat the command with --yes";
  }

  private void apply(Request request, String key, @Nullable String text, Responder reply) {
    if (request.isTrue("local")) {
      node.settings().setLocally(key, text);
      reply.accept(changed(key, null));
      return;
    }
    // A setting of another release can be reset, although this node does not know it.
    if (text == null && !node.metadata().settings().values().containsKey(key)) {
      NodeSettings.checkKey(key);
    }
    ChangeSetting change =
        new ChangeSetting(key, text == null ? null : node.settings().checked(key, text));
    node.ring()
        .change(
            MetadataChange.requested(request.requester(), change),
            node.clock().nanos() + node.ring().timeoutNanos(TIMEOUT_NANOS),
            Callback.of(
                outcome -> {
                  if (outcome instanceof ChangeOutcome.Invalid invalid) {
                    reply.error(409, invalid.message());
                  } else {
                    awaitNodes(key, reply);
                  }
                },
                failure ->
                    reply.error(
                        503,
                        failure.message()
                            + ". The options --local --all-nodes need no metadata ring")));
  }

  private void awaitNodes(String key, Responder reply) {
    coordinator.awaitAdoption(
        node.clock().nanos() + node.ring().timeoutNanos(TIMEOUT_NANOS),
        Callback.of(
            down -> reply.accept(changed(key, down.isEmpty() ? null : later(down))),
            failure -> reply.accept(changed(key, failure.message()))));
  }

  private static String later(List<NodeInfo> down) {
    return "These nodes are down or stalled, and follow when they are back: "
        + down.stream().map(each -> each.internode().brief()).collect(Collectors.joining(", "));
  }

  private Reply changed(String key, @Nullable String warning) {
    Setting now =
        node.settings().all().stream()
            .filter(each -> each.name().equals(key))
            .findAny()
            .orElse(null);
    return Reply.json(new ChangedSetting(now, warning));
  }
}
