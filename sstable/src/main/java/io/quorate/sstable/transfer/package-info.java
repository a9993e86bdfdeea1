/**
 * The storage engine's part in streaming: SSTables leave for another node, and arrive from one.
 *
 * <ul>
 *   <li>{@link io.quorate.sstable.transfer.FileTransfers}: the entry point. It chooses the next
 *       <em>part</em> of a table, within the {@link io.quorate.sstable.transfer.TransferSizes}, and
 *       describes it as an {@link io.quorate.sstable.transfer.Offer}.
 *   <li>{@code StreamFlushes}: flushes a table once for all parts of a stream.
 *   <li>{@code OutgoingFiles}: a part on the node that has it. It cuts the slices of the SSTables
 *       into {@link io.quorate.sstable.transfer.Chunk}s.
 *   <li>{@link io.quorate.sstable.transfer.IncomingFiles}: a part on the node that fetches it.
 * </ul>
 *
 * <p>Invariants:
 *
 * <ul>
 *   <li>A part has everything that the source had in its tokens when its stream first asked for the
 *       table.
 *   <li>The SSTables of a part come from one version of the table, and enter the receiver's table
 *       together. Otherwise a row could arrive without the tombstone that deletes it.
 *   <li>Damaged bytes are never installed. The source verifies each block, and the receiver
 *       verifies each file.
 * </ul>
 *
 * <p>Threads: one background thread chooses the parts. Each part belongs to one of several workers.
 */
@NullMarked
package io.quorate.sstable.transfer;

import org.jspecify.annotations.NullMarked;
