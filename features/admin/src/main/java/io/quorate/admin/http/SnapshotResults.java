package io.quorate.admin.http;

import io.quorate.admin.api.SnapshotAnswers.Contents;
import io.quorate.admin.api.SnapshotAnswers.Created;
import io.quorate.admin.api.SnapshotAnswers.Exported;
import io.quorate.admin.api.SnapshotAnswers.Verified;
import io.quorate.sstable.snapshot.SnapshotExport;
import io.quorate.sstable.snapshot.SnapshotImport;
import io.quorate.sstable.snapshot.SnapshotManifest;
import io.quorate.sstable.snapshot.Snapshots;

/** Turns the results of the storage engine's work on snapshots into answers. */
public final class SnapshotResults {
  private SnapshotResults() {}

  public static Contents contents(SnapshotManifest manifest) {
    return new Contents(
        manifest.series(),
        manifest.createdMillis(),
        manifest.expiresMillis(),
        manifest.origin().epoch(),
        manifest.tableNames(),
        manifest.fileCount(),
        manifest.bytes());
  }

  /** Describes the result of a task. */
  public static Record describe(Object result) {
    return switch (result) {
      case SnapshotManifest made -> new Created(made.name(), contents(made));
      case Snapshots.Verified verified -> new Verified(verified.name(), verified.problems());
      case SnapshotExport.Exported it ->
          new Exported(it.name(), it.files(), it.bytes(), it.copiedFiles(), it.copiedBytes());
      case SnapshotImport.Imported imported -> imported;
      default -> throw new IllegalArgumentException("not a result of work on snapshots: " + result);
    };
  }
}
