/**
 * The metrics and the events of the past, which each node keeps for itself.
 *
 * <ul>
 *   <li>{@link io.quorate.admin.history.NodeHistory}: the history of this node, and its files.
 *   <li>{@code MetricLog}: the samples of each {@code Metric}, in the steps of each {@code Period}.
 *   <li>{@code DiskForecast}: predicts from them when the disk will be full.
 *   <li>{@code RecentEvents}: the last events of each {@code EventKind}. An {@code EventFilter}
 *       selects some of them.
 *   <li>{@code MetricSum}, {@code EventUnion}: combine the answers of several nodes.
 * </ul>
 *
 * <p>Invariants:
 *
 * <ul>
 *   <li>The size is limited by counts, and nothing is deleted because of its age. So a clock that
 *       jumps deletes nothing.
 *   <li>No failure of a file stops the node.
 * </ul>
 *
 * <p>Threads: {@code NodeHistory} has a lock, and writes its files on a thread of its own without
 * it.
 */
@NullMarked
package io.quorate.admin.history;

import org.jspecify.annotations.NullMarked;
