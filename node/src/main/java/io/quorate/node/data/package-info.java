/**
 * This node's part in the data ring: it is a replica, and it coordinates requests.
 *
 * <ul>
 *   <li>{@code DataParts}: builds the parts of this package.
 *   <li>{@link HintedHandoff}: stores and delivers the hints of this node.
 *   <li>{@link LackingNodes}: the nodes that may lack writes that this node has coordinated.
 *   <li>{@code PeriodicFlushes}: flushes the tables that have a flush period.
 * </ul>
 *
 * <p>Threads: requests run on all shards. Hints are delivered on the first shard.
 */
@NullMarked
package io.quorate.node.data;

import org.jspecify.annotations.NullMarked;
