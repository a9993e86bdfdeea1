/**
 * The interface between the query language and the coordinator. It does no I/O.
 *
 * <ul>
 *   <li>{@code Coordinator}: reads and writes rows. {@code ClusterView}: the metadata, the live
 *       nodes and the clock. {@code Traces}: the traces of requests.
 *   <li>{@code SerialCoordinator}, {@code FeedCoordinator}: the requests that features answer.
 *   <li>{@code RequestContext}: the consistency level, the deadline and the trace of a request.
 *       {@code CausalSession}: the causal context of its client.
 *   <li>{@code PartitionRead}, {@code RangeRead}, {@code SerialStatement}: the rows that a request
 *       reads, and a conditional update.
 *   <li>{@code RowCompletion}: the parts in which a large row is read again.
 *   <li>{@code ScanReducer}: the part of a scan that runs on a replica.
 *   <li>{@code RequestFailure}: the reason why a request failed, and whether it may have had an
 *       effect.
 *   <li>{@code MetadataRing}: the metadata ring, as requests use it. The module {@code node}
 *       implements it with Raft.
 *   <li>{@code NearestRead}: a vector search. {@code Neighbours} are its candidates.
 * </ul>
 */
@NullMarked
package io.quorate.coordinator.request;

import org.jspecify.annotations.NullMarked;
