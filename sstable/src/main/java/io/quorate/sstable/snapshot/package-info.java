/**
 * Snapshots of tables, and their way out of a node and into one.
 *
 * <ul>
 *   <li>{@link Snapshots}: keeps links to the SSTables of tables, which a {@link SnapshotManifest}
 *       lists. A {@link SnapshotCut} fixes their rows before they are flushed.
 *   <li>{@link AutoSnapshots}: keeps the SSTables of truncated and dropped tables for a while.
 *       {@link RemovedWrites} tells which writes belong to them.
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
