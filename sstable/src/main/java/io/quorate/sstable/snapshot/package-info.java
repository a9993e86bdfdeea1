/**
 * Snapshots of tables, and their way out of a node and into one.
 *
 * <ul>
 *   <li>{@link Snapshots}: keeps links to the SSTables of tables, which a {@link SnapshotManifest}
 *       lists. A {@link SnapshotCut} fixes their rows before they are flushed.
 *   <li>{@link AutoSnapshots}: keeps the SSTables of removed tables, as release 0.5.0 does. {@link
 *       RemovedWrites} tells which writes belong to them. {@link UndoSpace} says when these, or
 *       retired tables, give way.
 *   <li>{@link RetainedFiles}: the files of retired tables, for an import.
 *   <li>{@link SnapshotExport} and {@link SnapshotImport}: copy a snapshot to and from {@link
 *       Exports}, with {@code CheckedCopy}. An import can add {@link WritesAfterSnapshot}. {@code
 *       ImportMerge} makes one copy of the {@code ImportedFile}s of all replicas.
 * </ul>
 *
 * <p>Threads: snapshots have a thread of their own. It starts further ones to verify, copy and
 * merge files.
 */
@NullMarked
package io.quorate.sstable.snapshot;

import org.jspecify.annotations.NullMarked;
