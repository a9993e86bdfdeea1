package io.quorate.node;

import io.quorate.environment.CorruptFileException;
import io.quorate.environment.FileSystem;
import io.quorate.metadata.ChangeOutcome;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.codec.MetadataCodec;
import io.quorate.metadata.rules.MetadataRules;
import io.quorate.metadata.settings.ClusterVersion;
import io.quorate.node.config.StartupException;
import io.quorate.raft.LogCorruption;
import io.quorate.raft.StoredState;
import java.io.IOException;
import java.nio.file.Path;

/**
 * Refuses a data directory whose metadata begin before the last release. This build would give
 * their old changes other results than the other nodes did.
 */
final class OldDirectory {
  private OldDirectory() {}

  /**
   * Blocks, and changes nothing that the last release needs.
   *
   * @param files decrypt the data of the node
   * @throws StartupException with the way over
   */
  static void refuse(FileSystem files, Path data) throws IOException {
    if (files.exists(data.resolve("metadata")) && first(files, data).isUnsupported()) {
      throw new StartupException("data directory " + data + " " + ClusterVersion.WAY_OVER);
    }
  }

  /** Returns the earliest stored metadata that have a node. */
  private static ClusterMetadata first(FileSystem files, Path data) throws IOException {
    StoredState stored;
    try {
      stored = StoredState.read(files, data.resolve("metadata"));
    } catch (LogCorruption | CorruptFileException damage) {
      return ClusterMetadata.EMPTY; // the start of the ring reports it
    }
    ClusterMetadata metadata =
        stored.snapshot().length == 0
            ? ClusterMetadata.EMPTY
            : MetadataCodec.decode(stored.snapshot());
    for (byte[] command : stored.commands()) {
      if (metadata.members().isEmpty()
          && MetadataRules.apply(metadata, MetadataCodec.decodeChange(command))
              instanceof ChangeOutcome.Applied applied) {
        metadata = applied.metadata();
      }
    }
    return metadata;
  }
}
