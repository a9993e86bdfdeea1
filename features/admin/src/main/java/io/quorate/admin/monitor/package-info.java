/**
 * The metrics and the problems of a node and of its cluster. This package only observes.
 *
 * <ul>
 *   <li>{@link io.quorate.admin.monitor.MonitoredFeature}: another feature adds its own metrics and
 *       problems.
 *   <li>{@link io.quorate.admin.monitor.Metrics}: the metrics for Prometheus. {@code
 *       RequestMetrics}, {@code TableMetrics}, {@code ProblemMetrics} and {@code ProcessMetrics}
 *       are its parts, which fill a {@code Scrape}. {@code MachineWatch} samples the {@code
 *       MachineWaits}.
 *   <li>{@link io.quorate.admin.monitor.ProblemWatch}: finds the problems. {@code LoadProblems}
 *       finds some of them in the {@code Load} between two {@code LoadTotals}. {@code RecentLoad}
 *       is the load of the last seconds. {@code PeerProblems} finds sick nodes and bad links.
 *       {@code ClusterRisks} and {@code RaftProblems} find those that make no request fail yet.
 *       {@code LastingProblems} leaves out short ones. {@code ProblemText} words them for events
 *       and for the overview.
 *   <li>{@link io.quorate.admin.monitor.Overview}: the metrics of all nodes. Each node answers with
 *       its {@code ReportedMetrics}, which {@code OwnMetrics} collects. {@code CollectedAnswers}
 *       has the answers of all nodes.
 *   <li>{@link io.quorate.admin.monitor.AvailabilityWatch}: the requests that work now. {@code
 *       Availability} computes the share of the rows that each consistency level reaches.
 *   <li>{@link io.quorate.admin.monitor.ClusterStatements}: the statements of all nodes, with
 *       advice.
 *   <li>{@link io.quorate.admin.monitor.HistoryRecorder}: adds samples and events to the history.
 *   <li>{@code WorkLog}: logs flushes and tasks, in a bounded number of lines.
 *   <li>{@link io.quorate.admin.monitor.Checklist}: the checks of {@code nodetool doctor}. {@link
 *       io.quorate.admin.monitor.SomeNames} shortens lists of names.
 *   <li>{@link io.quorate.admin.monitor.MachineCheck}: the warnings about the machine. {@link
 *       io.quorate.admin.monitor.Installation} chooses the advice that fits it.
 *   <li>{@code RepairStatus}: the state of the repair rounds.
 *   <li>{@link io.quorate.admin.monitor.FeedLags}: the lags of the consumers of change feeds.
 *   <li>{@code KeyText}: shows a partition key.
 * </ul>
 *
 * <p>Threads: {@code ProblemWatch} and {@code OwnMetrics} read the counters on one background
 * thread, because a node may have thousands of tables. The overview is computed there too.
 */
@NullMarked
package io.quorate.admin.monitor;

import org.jspecify.annotations.NullMarked;
