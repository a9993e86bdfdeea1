package io.quorate.sstable.snapshot;

import io.quorate.environment.DirectoryStore;
import io.quorate.environment.Environment;
import io.quorate.environment.ObjectStore;
import io.quorate.sstable.snapshot.SnapshotManifest.DataFile;
import io.quorate.sstable.snapshot.SnapshotManifest.SavedTable;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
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
 * <p>The snapshots of a backup of the cluster have the name {@code <name>@<number>}, and a folder
 * of their own. The number in the key of a file is that of the backup that has uploaded it:
 *
 * <pre>
 * &lt;host id&gt;/backups/files/&lt;table id&gt;/&lt;n&gt;-&lt;crc&gt;@&lt;number&gt;.sst
 * &lt;host id&gt;/backups/&lt;name&gt;@&lt;number&gt;/...          as above
 * </pre>
 *
 * <p>The methods that read block. Safe for concurrent use.
 *
 * @param local the directory of this node's {@link AutoSnapshots} or {@link RetainedFiles}, which
 *     have layouts of their own; null for exported snapshots
 */
public record Exports(ObjectStore store, String folder, Catalog catalog, @Nullable Path local) {
  private static final Pattern HOST_ID =
      Pattern.compile("[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}");

  /** Enough for a million files. A damaged object must not use up the heap. */
  private static final int MAX_MANIFEST_BYTES = 64 << 20;

  /** Knows the complete backups in the folder. */
  public interface Catalog {
    /** Returns the exports that a backup consists of; null if no backup has the name. */
    @Nullable List<SnapshotManifest> exportsOf(String backup) throws IOException;
  }

  public Exports(ObjectStore store, String folder, Catalog catalog) {
    this(store, folder, catalog, null);
  }

  /** A folder in which only single exports are looked for. */
  public Exports(ObjectStore store, String folder) {
    this(store, folder, backup -> null);
  }

  /** Returns whether a snapshot belongs to a backup of the cluster. */
  static boolean isOfBackup(String snapshot) {
    return snapshot.contains("@");
  }

  /** Returns the exports in a directory. They are encrypted if the files of the node are. */
  public static Exports inDirectory(Environment environment, Path directory) {
    ObjectStore plain =
        new DirectoryStore(environment.files().unencrypted(), environment.random(), directory);
    return new Exports(environment.files().protect(plain), "");
  }

  static Exports ofLocal(Environment environment, Path directory, Catalog catalog) {
    ObjectStore store = new DirectoryStore(environment.files(), environment.random(), directory);
    return new Exports(store, "", catalog, directory);
  }

  /** Returns the key of a name in this folder. */
  public String key(String name) {
    return ObjectStore.key(folder, name);
  }

  /** Returns the folder with all objects of a node's backups. */
  public String backupsFolder(UUID host) {
    return key(host + "/backups");
  }

  public String fileKey(UUID host, SavedTable table, DataFile file) {
    if (local != null) {
      return file.uploadedBy() == 0
          ? table.id() + "/" + file.number() + ".sst"
          : file.exportedName();
    }
    String parent = file.uploadedBy() == 0 ? key(host.toString()) : backupsFolder(host);
    return parent + "/files/" + table.id() + "/" + file.exportedName();
  }

  String snapshotKey(UUID host, String snapshot, String name) {
    String parent = isOfBackup(snapshot) ? backupsFolder(host) : key(host + "/snapshots");
    return parent + "/" + snapshot + "/" + name;
  }

  public String manifestKey(UUID host, String snapshot) {
    return snapshotKey(host, snapshot, SnapshotManifest.FILE_NAME);
  }

  /** Returns the manifest of a node's export; null if the export is absent or not complete. */
  public @Nullable SnapshotManifest manifest(UUID host, String snapshot) throws IOException {
    String key = manifestKey(host, snapshot);
    try {
      return SnapshotManifest.decode(
          store.get(key, MAX_MANIFEST_BYTES), Path.of(store.describe(key)));
    } catch (NoSuchFileException absent) {
      return null;
    }
  }

  /** Returns the nodes that have objects in this folder. */
  public List<UUID> hosts() throws IOException {
    return store.children(folder).stream()
        .filter(HOST_ID.asMatchPredicate())
        .map(UUID::fromString)
        .toList();
  }

  /**
   * Returns the manifests of a backup, or else of all nodes that have exported a snapshot with the
   * name. Fails if one is damaged.
   */
  public List<SnapshotManifest> named(String snapshot) throws IOException {
    List<SnapshotManifest> ofBackup = catalog.exportsOf(snapshot);
    if (ofBackup != null) {
      return ofBackup;
    }
    List<SnapshotManifest> found = new ArrayList<>();
    for (UUID host : hosts()) {
      SnapshotManifest manifest = manifest(host, snapshot);
      if (manifest != null) {
        found.add(manifest);
      }
    }
    return found;
  }

  /** Returns the failure for a snapshot that {@link #named} has not found. */
  public IOException missing(String snapshot) throws IOException {
    if (local != null) {
      return new IOException("this node has no auto snapshot " + snapshot);
    }
    boolean isOfCassandra =
        hosts().isEmpty()
            && store.unencrypted().list(folder).stream()
                .anyMatch(object -> object.key().endsWith("-Data.db"));
    return new IOException(
        isOfCassandra
            ? this + " has SSTables of Cassandra. Load them with: quorate migrate --files DIR"
            : "there is no whole export of snapshot " + snapshot + " in " + this);
  }

  @Override
  public String toString() {
    return store.describe(folder);
  }
}
