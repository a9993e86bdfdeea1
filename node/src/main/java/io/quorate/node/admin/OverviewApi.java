package io.quorate.node.admin;

import io.quorate.environment.Environment;
import io.quorate.node.admin.AdminServer.Reply;
import io.quorate.node.api.OverviewAnswers.SeenProblem;
import io.quorate.node.monitor.AdministeredNode;
import io.quorate.node.monitor.ClusterPoll;
import io.quorate.node.monitor.Overview;
import io.quorate.node.monitor.OwnMetrics;
import io.quorate.node.monitor.ProblemWatch;

/**
 * The state of the whole cluster in one answer, for people who watch it.
 *
 * <pre>
 *   GET  /                 the console
 *   GET  /v1/overview      metrics of all nodes
 *   GET  /v1/problems      problems that this node sees, and what to do
 * </pre>
 */
final class OverviewApi {
  private final AdministeredNode node;
  private final ProblemWatch problems;
  private final ClusterPoll poll;

  OverviewApi(Environment environment, AdministeredNode node, ProblemWatch problems) {
    this.node = node;
    this.problems = problems;
    this.poll =
        new ClusterPoll(environment, node, new OwnMetrics(environment.clock(), node, problems));
    poll.handleQuestions();
  }

  void addTo(AdminServer server) {
    server.get("/", new ConsolePage());
    server.get(
        "/v1/overview",
        (request, reply) ->
            poll.ask(answers ->
                reply.accept(Reply.json(new Overview(node, answers, poll.silent()).describe()))));
    server.get(
        "/v1/problems",
        AdminServer.json(
            request -> problems.all().stream().map(each -> SeenProblem.of(each, null)).toList()));
  }
}
