package io.quorate.tools;

import io.quorate.admin.api.AdminRoute;
import io.quorate.admin.api.Json;
import io.quorate.admin.api.Json.Named;
import io.quorate.tools.cli.AdminClient;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The rolling restart of the Helm chart. It stops a ready pod only while all pods are available. It
 * evicts the pods, so the disruption budget also covers a machine that is drained at the same time.
 * Not thread-safe.
 */
final class PodRestarts {
  private static final int REFUSED_BY_BUDGET = 429;
  private static final int NOT_FOUND = 404;

  record StatefulSet(StatefulSet.Metadata metadata, Spec spec, StatefulSet.Status status) {
    record Metadata(long generation) {}

    record Spec(int replicas) {}

    /** A pod is available when it has been ready for {@code minReadySeconds}. */
    record Status(
        @Named("observedGeneration") @Nullable Long observedGeneration,
        @Named("updateRevision") @Nullable String updateRevision,
        @Named("availableReplicas") int availableReplicas) {}
  }

  record Pods(List<Pod> items) {}

  record Pod(Pod.Metadata metadata, Pod.Status status) {
    record Metadata(
        String name,
        Map<String, String> labels,
        @Named("deletionTimestamp") @Nullable String deletionTimestamp) {}

    record Status(@Nullable List<Condition> conditions) {}

    record Condition(String type, String status) {}

    String name() {
      return metadata.name();
    }

    boolean isStopping() {
      return metadata.deletionTimestamp() != null;
    }

    boolean isReady() {
      List<Condition> all = status.conditions();
      return !isStopping() && all != null && all.contains(new Condition("Ready", "True"));
    }

    boolean hasRevision(@Nullable String revision) {
      return Objects.equals(metadata.labels().get("controller-revision-hash"), revision);
    }
  }

  private final String namespace;
  private final String name;
  private boolean hasEvicted;

  PodRestarts(String namespace, String name) {
    this.namespace = namespace;
    this.name = name;
  }

  /** Evicts at most one pod. Returns a line for the log, or null if the restart is complete. */
  @Nullable String step(AdminClient api) {
    StatefulSet set =
        api.send(
            AdminRoute.get(
                "/apis/apps/v1/namespaces/" + namespace + "/statefulsets/" + name,
                StatefulSet.class));
    if (!Objects.equals(set.status().observedGeneration(), set.metadata().generation())) {
      return "waiting until Kubernetes has read the new StatefulSet";
    }
    String path = "/api/v1/namespaces/" + namespace + "/pods";
    String labels =
        "app.kubernetes.io/name=quorate,app.kubernetes.io/component=node,"
            + "app.kubernetes.io/instance="
            + name;
    List<Pod> pods =
        api.send(AdminRoute.get(path, Pods.class, "labelSelector").with("labelSelector", labels))
            .items();
    List<String> down = pods.stream().filter(pod -> !pod.isReady()).map(Pod::name).toList();
    int replicas = set.spec().replicas();
    boolean isWhole =
        down.isEmpty() && pods.size() == replicas && set.status().availableReplicas() == replicas;
    List<Pod> outdated =
        pods.stream()
            .filter(pod -> !pod.hasRevision(set.status().updateRevision()))
            .sorted(Comparator.comparing(Pod::name).reversed())
            .toList();
    if (outdated.isEmpty() && (isWhole || !hasEvicted)) {
      return null;
    }
    // The new values may be the cure for a pod that is down. A surplus pod is about to be deleted.
    for (Pod pod : pods.size() > replicas ? List.<Pod>of() : outdated) {
      if ((isWhole || !pod.isReady()) && !pod.isStopping() && evict(api, path, pod.name())) {
        hasEvicted = true;
        return "restarting " + pod.name();
      }
    }
    return "waiting until all pods are ready" + (down.isEmpty() ? "" : "; not ready: " + down);
  }

  private static boolean evict(AdminClient api, String pods, String pod) {
    Map<String, Object> eviction =
        Map.of("apiVersion", "policy/v1", "kind", "Eviction", "metadata", Map.of("name", pod));
    AdminClient.Answer answer = api.postJson(pods + "/" + pod + "/eviction", Json.write(eviction));
    boolean isEvicted = answer.status() / 100 == 2;
    if (!isEvicted && answer.status() != REFUSED_BY_BUDGET && answer.status() != NOT_FOUND) {
      api.ok(answer);
    }
    return isEvicted;
  }
}
