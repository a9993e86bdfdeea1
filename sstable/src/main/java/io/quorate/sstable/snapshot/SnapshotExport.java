package io.quorate.sstable.snapshot;

import io.quorate.environment.FileSystem;
import io.quorate.environment.FileSystem.StoredFile;
import io.quorate.environment.IoTask;
import io.quorate.environment.ObjectStore;
import io.quorate.environment.Pacer;
import io.quorate.environment.Parallelism;
import io.quorate.sstable.snapshot.SnapshotManifest.DataFile;
import io.quorate.sstable.snapshot.SnapshotManifest.SavedTable;
import io.quorate.sstable.table.StorageTask;
import io.quorate.sstable.table.TableManifest;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Copies a snapshot to {@link Exports}.
 *
 * <p>A file that is there with the right checksum is not copied again. So an interrupted export can
 * be continued, and the export of the next snapshot copies only new files. A backup of the cluster
 * copies the files by itself, with {@link #open}, and then calls {@link #complete}.
 */
public final class SnapshotExport {
  private final FileSystem files;
  private final Path source;
  private final SnapshotManifest manifest;
  private final Exports target;
  private final ObjectStore store;
  private final UUID host;

  /** The result of an export. */
  public record Exported(String name, int files, long bytes, int copiedFiles, long copiedBytes) {}

  SnapshotExport(FileSystem files, Path source, SnapshotManifest manifest, Exports target) {
    this.files = files;
    this.source = source;
    this.manifest = manifest;
    this.target = target;
    this.store = target.store();
    this.host = manifest.origin().hostId();
  }

  private String key(String name) {
    return target.snapshotKey(host, manifest.name(), name);
  }

  Exported run(@Nullable String since, Parallelism parallelism, Pacer pacer, StorageTask task)
      throws IOException {
    SnapshotManifest exported = target.manifest(host, manifest.name());
    if (exported != null && !exported.equals(manifest)) {
      throw new IOException(
          "another snapshot "
              + manifest.name()
              + " of this node is in "
              + target
              + " already: choose another directory");
    }
    Set<DataFile> known =
        since == null ? Set.of() : earlier(since).files().collect(Collectors.toSet());
    task.begin(manifest.bytes());
    CheckedCopy copy = new CheckedCopy(files, pacer, task);
    Queue<DataFile> copied = new ConcurrentLinkedQueue<>();
    List<IoTask> uploads = new ArrayList<>();
    for (SavedTable table : manifest.tables()) {
      for (DataFile file : table.files()) {
        String key = target.fileKey(host, table, file);
        uploads.add(() -> {
          if (!file.missing() && !isThere(key, file, known, copy)) {
            copy.upload(path(table, file.fileName()), store, key, file);
            copied.add(file);
          }
        });
      }
      uploads.add(() ->
          store.put(
              key(table.id() + "/" + TableManifest.FILE_NAME),
              files.readAll(path(table, TableManifest.FILE_NAME))));
    }
    parallelism.forEach("exports", uploads, IoTask::run);
    complete(manifest);
    long copiedBytes = copied.stream().mapToLong(DataFile::bytes).sum();
    return new Exported(
        manifest.name(), manifest.fileCount(), manifest.bytes(), copied.size(), copiedBytes);
  }

  private Path path(SavedTable table, String name) {
    return source.resolve(table.id().toString()).resolve(name);
  }

  /** Returns the manifest of the snapshot on this node. */
  public SnapshotManifest manifest() {
    return manifest;
  }

  /** Opens a file of the snapshot on this node. */
  public StoredFile open(SavedTable table, DataFile file) throws IOException {
    return files.open(path(table, file.fileName()), FileSystem.Mode.READ).forScans();
  }

  /**
   * Writes the manifest, when all files are in the store. Blocks.
   *
   * @param exported the manifest of the snapshot, with the keys that its files have there
   */
  public void complete(SnapshotManifest exported) throws IOException {
    byte[] script = exported.origin().schema().script().getBytes(StandardCharsets.UTF_8);
    store.unencrypted().put(key("schema.cql"), script);
    store.put(key(SnapshotManifest.FILE_NAME), exported.encode());
  }

  private SnapshotManifest earlier(String since) throws IOException {
    SnapshotManifest earlier = target.manifest(host, since);
    if (earlier == null) {
      throw new IOException(
          "snapshot "
              + since
              + " of this node was not exported to "
              + target
              + ": export it first, or leave out --since");
    }
    return earlier;
  }

  private boolean isThere(String key, DataFile file, Set<DataFile> known, CheckedCopy copy)
      throws IOException {
    if (!store.exists(key) || store.isCold(key) || store.hasOutdatedEncryption(key)) {
      return false;
    }
    if (known.contains(file)) {
      copy.advance(file.bytes());
      return true;
    }
    return copy.problem(() -> store.open(key), file) == null;
  }
}
