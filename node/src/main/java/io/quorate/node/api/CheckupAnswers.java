package io.quorate.node.api;

import io.quorate.node.api.OverviewAnswers.SeenProblem;
import java.util.List;

/** The answers for {@code nodetool doctor}. */
public interface CheckupAnswers {

  /**
   * {@code /v1/checkup}.
   *
   * @param checkedNodes the nodes that have answered
   * @param checkedMachines the nodes that have checked their machines too. A node inside another
   *     program does not
   * @param problems critical ones first. A problem of the whole cluster is seen by no host
   */
  record Checkup(int nodes, int checkedNodes, int checkedMachines, List<SeenProblem> problems) {}

  /** The answer of one node to the node that collects the checkup. */
  record NodeCheckup(boolean checkedMachine, List<String> seeds, List<SeenProblem> problems) {}
}
