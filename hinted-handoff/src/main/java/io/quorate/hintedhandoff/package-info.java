/**
 * Hinted handoff: writes that are stored for an unavailable replica and delivered when it is back
 * (section 4.6 of the Dynamo paper, SOSP 2007). Hints make replicas converge faster. A repair round
 * covers hints that have exceeded a quota or were lost.
 *
 * <ul>
 *   <li>{@link io.quorate.hintedhandoff.HintStore}: accepts hints from any shard and stores them on
 *       disk, within a time window and quotas.
 *   <li>{@link io.quorate.hintedhandoff.HintDispatcher}: delivers them to live targets.
 *   <li>{@code HintFile}: the file format. Each target has a sequence of files.
 *   <li>{@code TargetHints}: the files of one target.
 *   <li>{@code HintQuotas}: the used space, which every shard can check.
 * </ul>
 *
 * <p>Invariants:
 *
 * <ul>
 *   <li>A hint that was acknowledged as durable is on disk.
 *   <li>A hint is deleted only when it was delivered, its sender has discarded it, or an operator
 *       has truncated the hints. Its age is no reason.
 *   <li>A hint may be delivered more than once. This is harmless, because mutations carry their
 *       timestamps.
 * </ul>
 *
 * <p>Threading: the files belong to the {@code hints} thread, and deliveries to one shard. The
 * quotas are atomic counters.
 */
@NullMarked
package io.quorate.hintedhandoff;

import org.jspecify.annotations.NullMarked;
