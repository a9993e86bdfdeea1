package io.quorate.node.keys;

import io.quorate.environment.DiskFullException;
import io.quorate.environment.Environment;
import io.quorate.environment.FileSystem;
import io.quorate.environment.MissingKeyException;
import io.quorate.environment.encrypted.EncryptedFiles;
import io.quorate.environment.encrypted.KeySource;
import io.quorate.environment.encrypted.MasterKeys;
import io.quorate.environment.steps.IrreversibleStep;
import io.quorate.node.keys.DataFiles.Area;
import io.quorate.node.keys.DataFiles.Entry;
import io.quorate.sstable.table.StorageTask;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The encryption of a node's files: the check of its keys at the start, and their rotation. Its
 * methods block. Safe for concurrent use, with one rotation at a time.
 *
 * <p>The file {@code ENCRYPTED} marks a data directory that may have encrypted files. Without it, a
 * node that has no keys would take them for damaged ones. Its lines are the ids of the keys that
 * the node has had, so that a start notices a removed one. Release 0.5.0 leaves the file empty.
 */
public final class Encryption {
  private static final Logger log = LoggerFactory.getLogger(Encryption.class);

  private static final String MARK = "ENCRYPTED";

  /** The areas whose unencrypted files a start replaces, except for SSTables. */
  private static final Set<Area> ENCRYPTED_AT_START =
      EnumSet.of(Area.TABLES, Area.COMMITLOG, Area.HINTS, Area.METADATA);

  private final Environment environment;
  private final KeySource source;
  private final DataFiles dataFiles;
  private final EncryptedFiles files;

  /** The lines of the file {@code ENCRYPTED}. */
  private volatile List<String> recordedIds = List.of();

  /**
   * The files of an area that are under the same key.
   *
   * @param keyId null for unencrypted files
   */
  public record Group(@Nullable String keyId, Area area) {}

  /** The number of files and their size on the disk. Each hard link counts as a file. */
  public record Amount(long files, long bytes) {
    public Amount plus(Amount other) {
      return new Amount(files + other.files, bytes + other.bytes);
    }
  }

  private Encryption(Environment environment, KeySource source, DataFiles dataFiles)
      throws IOException {
    this.environment = environment;
    this.source = source;
    this.dataFiles = dataFiles;
    this.files =
        new EncryptedFiles(environment.files(), environment.random(), source.load(environment));
  }

  /**
   * Prepares a locked data directory whose files are not in use yet.
   *
   * @param source null if encryption is off
   * @return null if encryption is off
   * @throws MissingKeyException when a file needs a key that the source lacks; nothing is changed
   */
  public static @Nullable Encryption open(
      Environment environment, @Nullable KeySource source, Path data) throws IOException {
    FileSystem disk = environment.files();
    boolean isMarked = disk.exists(data.resolve(MARK));
    if (source == null) {
      if (isMarked) {
        throw new MissingKeyException(data);
      }
      return null;
    }
    Encryption encryption = new Encryption(environment, source, new DataFiles(disk, data));
    encryption.checkKeys(encryption.keys());
    if (isMarked) {
      encryption.recordedIds =
          new String(disk.readAll(data.resolve(MARK)), StandardCharsets.US_ASCII).lines().toList();
    } else {
      disk.replace(data.resolve(MARK), new byte[0]);
    }
    if (!encryption.hasRemovedKeys()) {
      encryption.recordKeys();
    }
    encryption.encryptLogsAndManifests();
    log.info("files are encrypted with key {}", encryption.keys().currentId());
    return encryption;
  }

  /**
   * Returns the environment for the storage engine, the hints, the metadata log and the history.
   */
  public static Environment forData(Environment environment, @Nullable Encryption encryption) {
    return encryption == null ? environment : environment.withFiles(encryption.files);
  }

  public MasterKeys keys() {
    return files.keys();
  }

  /**
   * Returns the ids of the keys in the order of their lines, with those removed before the start.
   */
  List<String> knownIds() {
    return hasRemovedKeys()
        ? Stream.concat(recordedIds.stream(), keys().ids().stream()).distinct().toList()
        : keys().ids();
  }

  /** Returns whether the start has missed a key, which backups may still need. */
  public boolean hasRemovedKeys() {
    return !keys().ids().containsAll(recordedIds);
  }

  /** Forgets the keys that the start has missed. Fails if one of them is needed. */
  void confirmRemoval(Set<String> ofBackups) throws IOException {
    try {
      requireKept(recordedIds, keys(), ofBackups);
    } catch (IOException e) {
      throw new IOException(
          e.getMessage()
              + ". To give up these backups, empty the file "
              + dataFiles.data().resolve(MARK),
          e);
    }
    recordKeys();
  }

  private static void requireKept(List<String> ids, MasterKeys next, Set<String> ofBackups)
      throws IOException {
    for (String id : ids) {
      if (ofBackups.contains(id) && !next.ids().contains(id)) {
        throw new IOException(
            "a backup or an archived log needs the encryption key %s: add that key to %s"
                .formatted(id, next.source()));
      }
    }
  }

  /** A full disk does not stop a start. The next start or rotation records the keys. */
  private void recordKeys() throws IOException {
    List<String> ids = keys().ids();
    if (!ids.equals(recordedIds)) {
      try {
        environment
            .files()
            .replace(
                dataFiles.data().resolve(MARK),
                String.join("\n", ids).getBytes(StandardCharsets.US_ASCII));
      } catch (DiskFullException e) {
        log.warn(
            "cannot record the ids of the keys: {}. Free some disk space, and restart the node",
            e.getMessage());
      }
      recordedIds = ids;
    }
  }

  /** Fails unless the keys can decrypt all files that the node needs. */
  private void checkKeys(MasterKeys keys) throws IOException {
    EncryptedFiles withKeys = new EncryptedFiles(environment.files(), environment.random(), keys);
    DataFiles.visit(
        dataFiles.ofNode(),
        entry -> {
          boolean isNeeded =
              !entry.isDirectory() && !entry.isStaged() && entry.area() != Area.HISTORY;
          String id = isNeeded ? withKeys.keyId(entry.path()) : null;
          if (id != null && !keys.ids().contains(id)) {
            throw new MissingKeyException(entry.path(), id, keys.source());
          }
        });
  }

  /** Encrypts the old files that cannot be replaced while the node runs. */
  private void encryptLogsAndManifests() throws IOException {
    try {
      DataFiles.visit(
          dataFiles.ofNode(),
          entry -> {
            if (entry.isDirectory() || !ENCRYPTED_AT_START.contains(entry.area())) {
              return;
            }
            if (entry.isStaged()) {
              files.delete(entry.path());
            } else if (!entry.hasSuffix(".sst") && files.lacksEncryption(entry.path())) {
              files.encrypt(entry.path());
            }
          });
    } catch (DiskFullException e) {
      log.warn(
          "some old files stay unencrypted until the next start: {}. Free some disk space, and restart the node",
          e.getMessage());
    }
  }

  /** Counts the files of the node and all exports in its backup directory. */
  public Map<Group, Amount> count(Path backups, UUID self) throws IOException {
    List<Entry> entries = dataFiles.withExports(backups, self);
    entries.removeIf(Entry::isDirectory);
    Map<Group, Amount> counted = new HashMap<>();
    DataFiles.visit(
        entries,
        entry -> {
          Group group = new Group(files.keyId(entry.path()), entry.area());
          Amount amount = new Amount(1, environment.files().size(entry.path()));
          // A file that is being created has no header yet.
          if (amount.bytes() > 0) {
            counted.merge(group, amount, Amount::plus);
          }
        });
    return counted;
  }

  /**
   * Reads the keys again, and puts the files of the node and its own exports under the current one.
   * It may be interrupted and repeated.
   *
   * @param ofBackups the ids of the keys that backups, exports and archived logs need
   * @return the number of files that have changed
   * @throws IOException also if a key was removed too early; then the node keeps its keys
   */
  public int rotate(Path backups, UUID self, Set<String> ofBackups, StorageTask task)
      throws IOException {
    MasterKeys next = source.load(environment);
    if (!next.ids().contains(keys().currentId())) {
      throw new MissingKeyException(dataFiles.data(), keys().currentId(), next.source());
    }
    IrreversibleStep.OLD_MASTER_KEY.reachedIf(() -> !next.ids().containsAll(keys().ids()));
    checkKeys(next);
    requireKept(knownIds(), next, ofBackups);
    files.useKeys(next);
    recordKeys();
    log.info("new files are encrypted with key {}", next.currentId());

    List<Entry> first = own(backups, self);
    Map<Path, Long> sizes = new HashMap<>();
    DataFiles.visit(
        first.stream().filter(entry -> !entry.isDirectory()).toList(),
        entry -> sizes.put(entry.path(), environment.files().size(entry.path())));
    task.begin(sizes.values().stream().mapToLong(size -> size).sum());
    int changed = rotate(first, sizes, task);
    // A pass misses files that are renamed or linked meanwhile.
    for (int more = -1; more != 0; changed += more) {
      more = rotate(own(backups, self), Map.of(), task);
    }
    return changed;
  }

  private List<Entry> own(Path backups, UUID self) throws IOException {
    List<Entry> entries = dataFiles.withExports(backups, self);
    entries.removeIf(entry -> entry.area() == Area.EXPORTS_OF_OTHER_NODES);
    return entries;
  }

  private int rotate(List<Entry> entries, Map<Path, Long> sizes, StorageTask task)
      throws IOException {
    AtomicInteger changed = new AtomicInteger();
    DataFiles.visit(
        entries,
        entry -> {
          task.failIfCancelled();
          task.advance(sizes.getOrDefault(entry.path(), 0L));
          if (entry.isDirectory()) {
            // Otherwise a power loss could bring back a deleted file that needs the old key.
            files.syncDirectory(entry.path());
          } else if (files.rotate(entry.path())) {
            changed.incrementAndGet();
          }
        });
    return changed.get();
  }
}
