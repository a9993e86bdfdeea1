/**
 * Background work on the SSTables of tables: compaction, and the requests of administrators.
 *
 * <ul>
 *   <li>{@code Compaction}: runs the compactions that are due. Each table has a {@code
 *       CompactionQueue}. {@link io.quorate.sstable.compaction.CompactionHistory} lists the last
 *       jobs.
 *   <li>{@code CompactionPlanner}: chooses the next job of a table, for a {@code JobReason}.
 *   <li>{@code CompactionScheduler}: gives threads to each {@code ScheduledJob}; it does no I/O.
 *   <li>{@code CompactionSpace}: the disk space that jobs may use, and their waits for it.
 *   <li>{@code StageRunner}: runs the steps of jobs, and measures their {@code MergeSpeed}.
 *   <li>{@link io.quorate.sstable.compaction.Maintenance}: turns the request of an administrator
 *       into a {@code MaintenanceRequest} with jobs. {@code OwnRequests} are those of the node
 *       itself.
 *   <li>{@code CompactionJob}: works in short steps. A {@code RewriteJob} merges or rewrites
 *       SSTables, a {@code CleanupJob} removes the rows of other nodes, a {@code VerifyJob} checks
 *       one, and a {@code ScrubJob} recovers the rows of a damaged one. A {@code RestoreWritesJob}
 *       brings back writes that a flush has set aside.
 *   <li>{@link io.quorate.sstable.compaction.StrongCompression}: decides which new SSTables get it,
 *       and finds their dictionary.
 *   <li>{@code Merges}: fits the merges of a table to the disk. The {@code GarbageRule} makes them
 *       due when a {@code GarbageSample} finds too many overwritten rows. A large merge takes
 *       effect one {@code MergeStage} after the other.
 *   <li>{@code OtherWindows}: the SSTables that the merge of a time window consults. The {@code
 *       WindowRule} makes such a merge due for an old window.
 * </ul>
 *
 * <p>Invariants:
 *
 * <ul>
 *   <li>A job that fails or is cancelled changes nothing, except by the stages that it has
 *       completed.
 *   <li>A tombstone is purged only if no memtable, and no SSTable that stays in the table, may have
 *       data that it covers.
 * </ul>
 *
 * <p>Threads: one thread decides on compactions, and worker threads run the jobs.
 */
@NullMarked
package io.quorate.sstable.compaction;

import org.jspecify.annotations.NullMarked;
