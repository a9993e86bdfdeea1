package io.quorate.admin.http;

import io.quorate.admin.api.OverviewAnswers;
import io.quorate.admin.api.OverviewAnswers.SeenProblem;
import io.quorate.admin.http.AdminServer.Reply;
import io.quorate.admin.monitor.AvailabilityWatch;
import io.quorate.admin.monitor.ClusterStatements;
import io.quorate.admin.monitor.ClusterStatements.ReportedStatements;
import io.quorate.admin.monitor.Overview;
import io.quorate.admin.monitor.OwnMetrics;
import io.quorate.admin.monitor.ProblemWatch;
import io.quorate.admin.monitor.ReportedMetrics;
import io.quorate.admin.monitor.RequestCounts;
import io.quorate.node.NodeParts;
import io.quorate.node.core.NodeCore;

/** The state of the whole cluster in one answer, for people who watch it. */
final class OverviewApi {
  private final NodeCore node;
  private final ProblemWatch problems;
  private final OwnMetrics own;
  private final ClusterStatements statements;
  private final AvailabilityWatch availability;

  OverviewApi(NodeParts parts, ProblemWatch problems, RequestCounts requests) {
    this.node = parts.core();
    this.problems = problems;
    this.availability = new AvailabilityWatch(node);
    this.own = new OwnMetrics(parts, problems);
    this.statements = new ClusterStatements(node, requests, problems.thread());
  }

  void addTo(AdminServer server, ClusterRoutes cluster) {
    new ConsolePage().addTo(server);
    cluster.collect(
        OverviewAnswers.OVERVIEW,
        "own-metrics",
        (request, reply) -> own.ask(metrics -> reply.accept(Reply.json(metrics))),
        ReportedMetrics.class,
        (heard, _) -> new Overview(node, heard).describe(availability));
    cluster.collect(
        OverviewAnswers.STATEMENTS,
        "own-statements",
        (request, reply) -> statements.askShards(totals -> reply.accept(Reply.json(totals))),
        ReportedStatements.class,
        statements::list);
    server.add(
        OverviewAnswers.PROBLEMS,
        AdminServer.json(request ->
            problems.all().stream().map(each -> SeenProblem.of(each, null, null)).toList()));
  }
}
