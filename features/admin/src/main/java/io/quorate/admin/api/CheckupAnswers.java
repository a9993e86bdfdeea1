package io.quorate.admin.api;

import static io.quorate.admin.api.AdminRoute.get;

import io.quorate.admin.api.OverviewAnswers.SeenProblem;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The answers for {@code nodetool doctor}. */
public interface CheckupAnswers {
  AdminRoute<Checkup> CHECKUP = get("/v1/checkup", Checkup.class);

  /**
   * @param checkedNodes the nodes that have answered
   * @param checkedMachines the nodes that have checked their machines too. A node inside another
   *     program does not
   * @param problems critical ones first. A problem of the whole cluster is seen by no host
   * @param sizes of the nodes that report them
   */
  record Checkup(
      int nodes,
      int checkedNodes,
      int checkedMachines,
      List<SeenProblem> problems,
      List<NodeSizes> sizes) {}

  /** The answer of one node to the node that collects the checkup. */
  record NodeCheckup(
      boolean checkedMachine,
      List<String> seeds,
      List<SeenProblem> problems,
      @Nullable NodeSizes sizes) {}

  /**
   * The machine of a node, and the limits with which the node runs.
   *
   * @param diskBytes 0 if it is unknown
   * @param neededMemoryBytes an estimate for the process with a full heap, caches and buffers
   */
  record NodeSizes(
      String host,
      int cores,
      long memoryBytes,
      long diskBytes,
      int shards,
      int compactors,
      int diskThreads,
      long heapBytes,
      long leastHeapBytes,
      long memtableBytes,
      long requestBytes,
      long blockCacheBytes,
      long neededMemoryBytes,
      long commitLogBytes,
      long hintBytes,
      int clientConnections,
      long neededOpenFiles) {}
}
