package io.quorate.node.admin;

import io.quorate.environment.Environment;
import io.quorate.node.admin.AdminServer.Reply;
import io.quorate.node.api.OverviewAnswers.SeenProblem;
import io.quorate.node.monitor.AdministeredNode;
import io.quorate.node.monitor.AvailabilityWatch;
import io.quorate.node.monitor.ClusterPoll;
import io.quorate.node.monitor.ClusterStatements;
import io.quorate.node.monitor.Overview;
import io.quorate.node.monitor.OwnMetrics;
import io.quorate.node.monitor.ProblemWatch;
import io.quorate.node.monitor.ReportedMetrics;
import java.util.function.Consumer;

/**
 * The state of the whole cluster in one answer, for people who watch it.
 *
 * <pre>
 *   GET  /                 the console
 *   GET  /console/&lt;file&gt;   its style sheet and its scripts
 *   GET  /webjars/...      its libraries
 *   GET  /v1/overview      the requests that work now, and the metrics of all nodes
 *   GET  /v1/statements    the statements of all nodes, by fingerprint
 *   GET  /v1/problems      problems that this node sees, and what to do
 * </pre>
 */
final class OverviewApi {
  private final AdministeredNode node;
  private final ProblemWatch problems;
  private final ClusterPoll<ReportedMetrics> poll;
  private final ClusterStatements statements;
  private final AvailabilityWatch availability;

  OverviewApi(Environment environment, AdministeredNode node, ProblemWatch problems) {
    this.node = node;
    this.problems = problems;
    this.availability = new AvailabilityWatch(node);
    this.poll =
        ClusterPoll.ofMetrics(
            environment, node, new OwnMetrics(environment.clock(), node, problems));
    poll.handleQuestions();
    this.statements = new ClusterStatements(environment, node, problems.thread());
    statements.handleQuestions();
  }

  void addTo(AdminServer server) {
    new ConsolePage().addTo(server);
    server.get(
        "/v1/statements",
        (request, reply) -> statements.ask(list -> reply.accept(Reply.json(list))));
    server.get("/v1/overview", (request, reply) -> overview(reply));
    server.get(
        "/v1/problems",
        AdminServer.json(request ->
            problems.all().stream().map(each -> SeenProblem.of(each, null, null)).toList()));
  }

  private void overview(Consumer<Reply> reply) {
    poll.ask(answers -> {
      Overview overview = new Overview(node, answers, poll.silent());
      problems.thread().execute(() -> reply.accept(Reply.json(overview.describe(availability))));
    });
  }
}
