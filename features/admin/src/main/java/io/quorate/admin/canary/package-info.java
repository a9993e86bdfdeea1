/**
 * Canaries: small rows that each node writes to test the cluster, and that other nodes read. So a
 * fault is noticed before it affects clients.
 *
 * <ul>
 *   <li>{@link io.quorate.admin.canary.Canaries}: writes a row every ten seconds, and asks another
 *       node to read it.
 *   <li>{@code CanaryReader}: reads rows when other nodes ask. {@code CanaryRow} is one row, and
 *       {@code RowVersion} its version.
 *   <li>{@link io.quorate.admin.canary.CanaryReport}: the results, for metrics and problems.
 * </ul>
 *
 * <p>The rows are in an internal table, {@link io.quorate.metadata.ring.CanaryTable}. They are
 * processed like the rows of clients: by the coordinator, messages, commit log and memtables.
 *
 * <p>Threads: canaries run on the first shard. The report is safe for concurrent use.
 */
@NullMarked
package io.quorate.admin.canary;

import org.jspecify.annotations.NullMarked;
