package io.quorate.admin.http;

import io.quorate.admin.api.OverviewAnswers;
import io.quorate.admin.api.OverviewAnswers.SeenProblem;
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
record OverviewApi(NodeParts parts, ProblemWatch problems, RequestCounts requests) {

  void addTo(AdminServer server, ClusterRoutes cluster) {
    NodeCore node = parts.core();
    OwnMetrics own = new OwnMetrics(parts, problems);
    ClusterStatements statements = new ClusterStatements(node, requests, problems.thread());
    AvailabilityWatch availability = new AvailabilityWatch(node);
    new ConsolePage().addTo(server);
    cluster.collect(
        OverviewAnswers.OVERVIEW,
        "own-metrics",
        (request, reply) -> own.ask(reply::json),
        ReportedMetrics.class,
        (heard, _) -> new Overview(node, heard).describe(availability));
    cluster.collect(
        OverviewAnswers.STATEMENTS,
        "own-statements",
        (request, reply) -> statements.askShards(reply::json),
        ReportedStatements.class,
        statements::list);
    server.add(
        OverviewAnswers.PROBLEMS,
        AdminServer.json(request ->
            problems.all().stream().map(each -> SeenProblem.of(each, null, null)).toList()));
  }
}
