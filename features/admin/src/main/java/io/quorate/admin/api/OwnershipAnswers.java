package io.quorate.admin.api;

import static io.quorate.admin.api.AdminRoute.get;
import static io.quorate.admin.api.AdminRoute.post;

import io.quorate.admin.api.Json.Inline;
import io.quorate.admin.api.TaskAnswers.StartedTasks;
import io.quorate.environment.Endpoint;
import io.quorate.node.ownership.Streaming.Progress;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The answers about changes of ownership.
 *
 * <p>With {@code may_wait=true}, a change of nodes is not refused because the replication of a
 * keyspace is still changing. The answer then names that change, and the caller repeats its
 * request.
 */
public interface OwnershipAnswers {
  AdminRoute<Changes> CHANGES = get("/v1/transition", Changes.class);

  /** The kind is join, decommission, removenode, replace or move. */
  AdminRoute<Plan> PLAN =
      get(
          "/v1/transition/plan",
          Plan.class,
          "kind",
          "node",
          "force",
          "accept_data_loss",
          "rack",
          "weight");

  AdminRoute<Begun> DECOMMISSION = post("/v1/decommission", Begun.class, "force", "may_wait");

  /** Moves this node to another rack, or changes its weight. */
  AdminRoute<Begun> MOVE = post("/v1/move", Begun.class, "rack", "weight", "may_wait");

  /** Removes dead nodes. They are host IDs or addresses, separated by commas. */
  AdminRoute<Begun> REMOVE_NODES =
      post("/v1/removenode", Begun.class, "node", "force", "accept_data_loss", "may_wait");

  /** Fetches the rows of this node from a data centre. */
  AdminRoute<StartedTasks> REBUILD = post("/v1/rebuild", StartedTasks.class, "source", "keyspace");

  /** The change is a number, a node or a keyspace. It is optional if there is only one. */
  AdminRoute<Object> CANCEL_CHANGE = post("/v1/transition/cancel", Object.class, "change");

  /** Stops waiting for a node. */
  AdminRoute<Object> SKIP_NODE = post("/v1/transition/skip", Object.class, "node", "change");

  /** The changes in progress. The figures are of all rows that the answering node fetches. */
  record Changes(
      long epoch,
      String state,
      List<Change> transitions,
      List<Waiting> waiting,
      List<Participant> behind,
      @Nullable Progress fetching) {}

  /** A new node whose change has not begun. The reason is null if it is about to begin. */
  record Waiting(Participant node, @Nullable String reason) {}

  /**
   * The answer to a request that starts a change.
   *
   * @param begun null if the change is complete, or has not begun
   * @param awaited a change of the replication that has to end first. The request must be repeated
   */
  record Begun(
      @Inline Changes changes,
      @Nullable Change begun,
      @Nullable List<String> warnings,
      @Nullable Change awaited) {}

  /**
   * The change of nodes, or of the replication of a keyspace.
   *
   * @param replaced the dead nodes whose places the new nodes take
   * @param obstacle why the change cannot go on, and the remedy; null if it goes on
   */
  record Change(
      long number,
      String kind,
      String step,
      List<Participant> nodes,
      @Nullable String keyspace,
      List<Participant> replaced,
      List<Participant> absent,
      @Nullable String obstacle,
      List<Participant> awaited,
      List<Participant> receivers,
      @Nullable Progress fetching) {}

  /** Only a node itself knows its progress. {@code nodetool} asks each receiver, and adds it. */
  record Participant(
      UUID hostId,
      Endpoint address,
      String status,
      String rack,
      int tokens,
      @Nullable Progress fetching) {
    public boolean isDown() {
      return !status.equals("UP");
    }
  }

  /** The live nodes must be stopped before the change. */
  record Plan(String kind, List<Endpoint> alive, @Inline OwnershipPlan.Preview preview) {}
}
