package io.quorate.sstable.maintenance;

import io.quorate.environment.CorruptFileException;
import io.quorate.environment.DirectoryStore;
import io.quorate.environment.Environment;
import io.quorate.environment.MissingKeyException;
import io.quorate.environment.ObjectStore;
import io.quorate.environment.OtherVersionException;
import io.quorate.sstable.maintenance.SnapshotManifest.DataFile;
import io.quorate.sstable.maintenance.SnapshotManifest.SavedTable;
import io.quorate.sstable.table.StorageEvents;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A folder of an object store with the exported snapshots of many nodes. Each file is stored once:
 *
 * <pre>
 * &lt;host id&gt;/files/&lt;table id&gt;/&lt;n&gt;-&lt;crc&gt;.sst     the files of all its snapshots
 * &lt;host id&gt;/snapshots/&lt;name&gt;/&lt;table id&gt;/MANIFEST
 * &lt;host id&gt;/snapshots/&lt;name&gt;/schema.cql         for people: it is in the manifest too
 * &lt;host id&gt;/snapshots/&lt;name&gt;/MANIFEST           written last
 * </pre>
 *
 * <p>The methods that read block. Safe for concurrent use.
 */
public record Exports(ObjectStore store, String folder) {
  private static final Pattern HOST_ID =
      Pattern.compile("[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}");

  /** Returns the exports in a directory. They are encrypted if the files of the node are. */
  public static Exports inDirectory(Environment environment, Path directory) {
    ObjectStore plain =
        new DirectoryStore(environment.files().unencrypted(), environment.random(), directory);
    return new Exports(environment.files().protect(plain), "");
  }

  /** Returns the key of a name in this folder. */
  public String key(String name) {
    return ObjectStore.key(folder, name);
  }

  String fileKey(UUID host, SavedTable table, DataFile file) {
    return key(host + "/files/" + table.id() + "/" + file.exportedName());
  }

  String snapshotKey(UUID host, String snapshot, String name) {
    return key(host + "/snapshots/" + snapshot + "/" + name);
  }

  /** Returns the manifest of a node's export; null if the export is absent or not complete. */
  @Nullable SnapshotManifest manifest(UUID host, String snapshot) throws IOException {
    String key = snapshotKey(host, snapshot, SnapshotManifest.FILE_NAME);
    try {
      return SnapshotManifest.decode(store.get(key), Path.of(store.describe(key)));
    } catch (NoSuchFileException absent) {
      return null;
    }
  }

  private List<UUID> hosts() throws IOException {
    return store.children(folder).stream()
        .filter(HOST_ID.asMatchPredicate())
        .map(UUID::fromString)
        .toList();
  }

  /** Returns the manifests of all nodes that have exported a snapshot. Fails if one is damaged. */
  public List<SnapshotManifest> named(String snapshot) throws IOException {
    List<SnapshotManifest> found = new ArrayList<>();
    for (UUID host : hosts()) {
      SnapshotManifest manifest = manifest(host, snapshot);
      if (manifest != null) {
        found.add(manifest);
      }
    }
    return found;
  }

  /** Returns the readable manifests, by the name of the snapshot. */
  public SortedMap<String, List<SnapshotManifest>> all() throws IOException {
    SortedMap<String, List<SnapshotManifest>> found = new TreeMap<>();
    for (UUID host : hosts()) {
      for (String name : store.children(key(host + "/snapshots"))) {
        try {
          SnapshotManifest manifest = manifest(host, name);
          if (manifest != null) {
            found.computeIfAbsent(name, absent -> new ArrayList<>()).add(manifest);
          }
        } catch (CorruptFileException | MissingKeyException | OtherVersionException e) {
          StorageEvents.LOG.warn("an export is left out: {}", e.getMessage());
        }
      }
    }
    return found;
  }

  @Override
  public String toString() {
    return store.describe(folder);
  }
}
