package io.quorate.backup;

import io.quorate.admin.api.Json;
import io.quorate.admin.api.SnapshotAnswers.BackupManifest;
import io.quorate.admin.api.SnapshotAnswers.BackupNode;
import io.quorate.environment.ColdObjectException;
import io.quorate.environment.CorruptFileException;
import io.quorate.environment.Crc32c;
import io.quorate.environment.MissingKeyException;
import io.quorate.environment.ObjectStore;
import io.quorate.environment.ObjectStore.Tier;
import io.quorate.environment.OtherVersionException;
import io.quorate.metadata.backup.BackupState;
import io.quorate.metadata.backup.KeptBackup;
import io.quorate.sstable.snapshot.Exports;
import io.quorate.sstable.snapshot.SnapshotManifest;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The folder of an object store that has the backups of one cluster.
 *
 * <pre>
 * OWNER                    says which cluster may write and delete here
 * &lt;name&gt;@&lt;number&gt;.json     the manifest of a backup; written last, and deleted first
 * heartbeats/              tell a cluster from its clones; see {@link FolderHeartbeat}
 * readers/                 the leases of the restores in other clusters
 * expired/&lt;folder id&gt;/     the backups that a sweep may be deleting, or whose logs it may
 * &lt;host id&gt;/backups/       the exports of a node; see {@link Exports}
 * </pre>
 *
 * <p>All methods block. Safe for concurrent use.
 */
public final class BackupFolder {
  /** The folder with the leases of readers. No sweep deletes anything while it has one. */
  public static final String READERS = "readers";

  /** The version of {@code OWNER} and of the manifests. A new field needs no new version. */
  static final int VERSION = 1;

  /** Enough for the names of 80,000 tables. A damaged object must not use up the heap. */
  private static final int MAX_JSON_BYTES = 8 << 20;

  /** Limits the texts that a take-over copies from a manifest into the metadata. */
  private static final int MAX_NAMES_LENGTH = 4_096;

  private static final String OWNER = "OWNER";
  private static final String EXPIRED = "expired";
  private static final String OF_LOGS = ".logs";
  private static final String SUFFIX = ".json";

  private static final String TAKE_OVER =
      "'nodetool backup take-over' lets this cluster use the folder, with the backups in it";

  private final ObjectStore store;
  private final Exports exports;

  /** Null in a folder that is only read. */
  private final @Nullable FolderHeartbeat heartbeat;

  /**
   * The content of {@code OWNER}.
   *
   * @param folderId see {@link BackupState#folderId}
   * @param cluster its name, for people
   */
  private record Owner(int version, UUID folderId, String cluster) {}

  private record Versioned(int version) {}

  /** A failure that another attempt would not change. */
  static final class Refusal extends IOException {
    Refusal(String message) {
      super(message);
    }
  }

  /**
   * @param folder empty for the folder of this cluster
   */
  public BackupFolder(ObjectStore store, String folder) {
    this(store, folder, null);
  }

  BackupFolder(ObjectStore store, String folder, @Nullable FolderHeartbeat heartbeat) {
    this.store = store;
    this.heartbeat = heartbeat;
    this.exports = new Exports(store, folder, this::exportsOf);
  }

  /** Returns the exports in this folder. Those of a backup are found by its name. */
  public Exports exports() {
    return exports;
  }

  ObjectStore store() {
    return store;
  }

  private static byte[] encode(Record value) {
    return (Json.writeIndented(value) + "\n").getBytes(StandardCharsets.UTF_8);
  }

  /** Returns null if there is no such object. */
  private <T> @Nullable T read(String key, Class<T> type) throws IOException {
    String text;
    try {
      text = new String(store.unencrypted().get(key, MAX_JSON_BYTES), StandardCharsets.UTF_8);
    } catch (NoSuchFileException absent) {
      return null;
    }
    int version;
    try {
      version = Json.read(text, Versioned.class).version();
      if (version == VERSION) {
        return Json.read(text, type);
      }
    } catch (IOException e) {
      throw damaged(key, String.valueOf(e.getMessage()).lines().findFirst().orElse(""));
    }
    throw new Refusal(
        store.describe(key)
            + " has version "
            + version
            + ", and this release reads version "
            + VERSION);
  }

  private CorruptFileException damaged(String key, String why) {
    return new CorruptFileException(Path.of(store.describe(key)), why);
  }

  // ---- the owner ----

  /** Returns whether the cluster with this state may write and delete here. */
  public boolean isOwnedBy(BackupState state) throws IOException {
    Owner owner = read(exports.key(OWNER), Owner.class);
    return owner != null && owner.folderId().equals(state.folderId());
  }

  /** Returns whether a sweep of this cluster or of another one may delete a backup. */
  public boolean isAboutToLose(String name, BackupState state) throws IOException {
    BackupId id = find(name);
    return id != null
        && (isMarked(id.toString())
            || (isOwnAndReadable(state)
                && state.kept().stream().noneMatch(each -> each.number() == id.number())));
  }

  /** As {@link #isAboutToLose}, for the archived logs since a backup. */
  public boolean isAboutToLoseLogs(String name, BackupState state) throws IOException {
    KeptBackup backup = state.named(name);
    BackupId id = find(name);
    return (id != null && isMarked(id + OF_LOGS))
        || (backup != null && !state.keepsLogsOf(backup) && isOwnAndReadable(state));
  }

  /**
   * Tells the readers in other clusters what a sweep will delete. A sweep stores these marks before
   * it looks for leases, and a reader stores its lease before it looks for marks. So one of them
   * sees the other, however long the sweep pauses.
   */
  void markExpired(UUID folderId, List<BackupId> backups, List<BackupId> withoutLogs)
      throws IOException {
    Set<String> marks = new TreeSet<>();
    backups.forEach(id -> marks.add(id.toString()));
    withoutLogs.forEach(id -> marks.add(id + OF_LOGS));
    store.children(marksOf(folderId)).forEach(marks::remove);
    for (String mark : marks) {
      store.unencrypted().put(marksOf(folderId) + "/" + mark, new byte[0]);
    }
  }

  /** Deletes the marks of some backups, also those of earlier owners. */
  void unmark(Predicate<BackupId> which) throws IOException {
    for (ObjectStore.Entry mark : store.list(exports.key(EXPIRED))) {
      BackupId id =
          BackupId.parse(mark.key().replaceAll(".*/|" + Pattern.quote(OF_LOGS) + "$", ""));
      if (id != null && which.test(id)) {
        store.delete(mark.key());
      }
    }
  }

  /** The marks of an earlier owner do not count: the present one may keep their backups. */
  private boolean isMarked(String mark) throws IOException {
    try {
      Owner owner = read(exports.key(OWNER), Owner.class);
      return owner != null && store.exists(marksOf(owner.folderId()) + "/" + mark);
    } catch (CorruptFileException | ColdObjectException _) {
      return false; // no sweep can check the owner either
    }
  }

  private String marksOf(UUID folderId) {
    return exports.key(EXPIRED + "/" + folderId);
  }

  /** As {@link #isOwnedBy}, but false if the object with the owner cannot be read. */
  boolean isOwnAndReadable(BackupState state) throws IOException {
    try {
      return isOwnedBy(state);
    } catch (CorruptFileException | ColdObjectException _) {
      return false;
    }
  }

  /** Returns whether another cluster than that with this state may delete backups here. */
  public boolean hasOtherOwner(BackupState state) throws IOException {
    return isOwnAndReadable(state) ? isUsedByOriginal(state) : store.exists(exports.key(OWNER));
  }

  /** Fails unless the cluster with this state may write and delete here. */
  void checkOwner(BackupState state) throws IOException {
    Owner owner = read(exports.key(OWNER), Owner.class);
    if (owner == null) {
      throw new Refusal(
          this
              + " is not the place of this cluster's backups: all nodes need the same backup_s3_url,"
              + " or a backup_directory that they share"
              + (state.kept().isEmpty() ? "" : ". If the place is new, " + TAKE_OVER));
    }
    if (!owner.folderId().equals(state.folderId())) {
      throw new Refusal(
          this
              + " belongs to another cluster, named '"
              + owner.cluster()
              + "': choose another folder."
              + " If that cluster is gone, "
              + TAKE_OVER);
    }
    if (isUsedByOriginal(state)) {
      throw new Refusal(
          "this node or its cluster runs on a copy of a disk, and "
              + this
              + " belongs to the original: choose another folder."
              + " If the original is gone, then at this node "
              + TAKE_OVER
              + ". A node that has only got a new address goes on 75 s after its start");
    }
  }

  /** Returns whether this node may be part of a clone, whose original owns this folder. */
  boolean isUsedByOriginal(BackupState state) throws IOException {
    UUID id = state.folderId();
    return heartbeat != null && id != null && heartbeat.isCopy(id);
  }

  /** Makes a folder that nobody has used the folder of a cluster that has no backups yet. */
  void claim(BackupState state, String cluster) throws IOException {
    UUID id = Objects.requireNonNull(state.folderId(), "a backup has begun");
    if (state.kept().isEmpty() && !store.exists(exports.key(OWNER))) {
      if (!backups().isEmpty()) {
        throw new Refusal(this + " has backups, but no file " + OWNER + ": " + TAKE_OVER);
      }
      store.claim(exports.key(OWNER), encode(new Owner(VERSION, id, cluster)));
    }
    checkOwner(state);
  }

  /** Takes the folder away from its present owner, which then cannot write or delete here. */
  void seize(UUID folderId, String cluster) throws IOException {
    store.unencrypted().put(exports.key(OWNER), encode(new Owner(VERSION, folderId, cluster)));
    unmark(_ -> true);
  }

  // ---- manifests ----

  String manifestKey(BackupId id) {
    return exports.key(id + SUFFIX);
  }

  /** Returns the backups that have a manifest, oldest first. */
  public List<BackupId> backups() throws IOException {
    return store.children(exports.folder()).stream()
        .filter(name -> name.endsWith(SUFFIX))
        .map(name -> BackupId.parse(name.substring(0, name.length() - SUFFIX.length())))
        .filter(Objects::nonNull)
        .sorted(Comparator.comparingLong(BackupId::number))
        .toList();
  }

  /** Returns the newest backup with a name; null if there is none. */
  @Nullable BackupId find(String name) throws IOException {
    return backups().reversed().stream()
        .filter(id -> id.name().equals(name))
        .findFirst()
        .orElse(null);
  }

  /** Returns the manifest of the newest backup with a name; null if there is none. */
  public @Nullable BackupManifest manifest(String name) throws IOException {
    BackupId id = find(name);
    return id == null ? null : manifest(id);
  }

  /**
   * @throws CorruptFileException when the manifest is damaged or missing
   */
  public BackupManifest manifest(BackupId id) throws IOException {
    BackupManifest manifest = read(manifestKey(id), BackupManifest.class);
    if (manifest == null) {
      throw damaged(manifestKey(id), "it is missing");
    }
    if (!id.equals(new BackupId(manifest.backup(), manifest.number()))
        || !manifest.checksum().equals(checksum(manifest.createdMillis(), manifest.nodes()))) {
      throw damaged(manifestKey(id), "its checksum is wrong");
    }
    String names = manifest.keyspace() + manifest.table() + manifest.keyIds();
    boolean hasLongText =
        Stream.concat(
                Stream.of(names, manifest.created()),
                manifest.nodes().stream().map(BackupNode::address))
            .anyMatch(text -> text.length() > MAX_NAMES_LENGTH);
    if (hosts(manifest).isEmpty() || hasLongText) {
      throw damaged(manifestKey(id), "it has no nodes, or names that are too long");
    }
    return manifest;
  }

  /** Returns the CRC-32C of the fields on which a restore and a sweep depend. */
  static String checksum(long createdMillis, List<BackupNode> nodes) {
    StringBuilder text = new StringBuilder().append(createdMillis);
    nodes.stream()
        .filter(BackupNode::backedUp)
        .forEach(node -> text.append(' ').append(node.hostId()));
    return String.format("%08x", Crc32c.of(text.toString().getBytes(StandardCharsets.UTF_8)));
  }

  /** Writes the manifest of a backup, unless another coordinator has done so. */
  void seal(BackupManifest manifest) throws IOException {
    BackupId id = new BackupId(manifest.backup(), manifest.number());
    store.claim(manifestKey(id), encode(manifest));
    manifest(id);
  }

  /** Returns the nodes whose exports are part of a backup. */
  static List<UUID> hosts(BackupManifest manifest) {
    return manifest.nodes().stream().filter(BackupNode::backedUp).map(BackupNode::hostId).toList();
  }

  /**
   * Returns whether the exports of a backup are still there. A paused coordinator can write the
   * manifest of a backup that has been deleted meanwhile. One export tells this, because a sweep
   * deletes the manifests of all exports before the first file.
   */
  boolean hasExports(BackupManifest manifest) throws IOException {
    String snapshot = new BackupId(manifest.backup(), manifest.number()).toString();
    return store.exists(exports.manifestKey(hosts(manifest).getFirst(), snapshot));
  }

  /**
   * Returns the export of a node that is part of a backup.
   *
   * @throws CorruptFileException when its manifest is damaged or missing
   */
  SnapshotManifest export(UUID host, BackupId id) throws IOException {
    SnapshotManifest export = exports.manifest(host, id.toString());
    if (export == null) {
      throw damaged(exports.manifestKey(host, id.toString()), "it is missing");
    }
    return export;
  }

  /** A node that was left out may have an export too, whose files are not kept. */
  private @Nullable List<SnapshotManifest> exportsOf(String name) throws IOException {
    BackupId id = find(name);
    if (id == null) {
      return null;
    }
    List<SnapshotManifest> found = new ArrayList<>();
    for (UUID host : hosts(manifest(id))) {
      SnapshotManifest export = exports.manifest(host, id.toString());
      if (export != null) {
        found.add(export);
      }
    }
    return found;
  }

  // ---- files ----

  /** An SSTable in the store, with the number of the backup that has uploaded it. */
  record StoredCopy(String key, UUID table, long uploadedBy, Tier tier) {}

  private static final Pattern FILE =
      Pattern.compile(
          ".*/files/([0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12})/[0-9]+-[0-9a-f]{8}@([0-9]{1,18})\\.sst");

  /** Lists the SSTables of all backups of a node. */
  List<StoredCopy> files(UUID host) throws IOException {
    List<StoredCopy> files = new ArrayList<>();
    for (ObjectStore.Entry entry : store.list(exports.backupsFolder(host) + "/files")) {
      Matcher parts = FILE.matcher(entry.key());
      if (parts.matches()) {
        files.add(
            new StoredCopy(
                entry.key(),
                UUID.fromString(parts.group(1)),
                Long.parseLong(parts.group(2)),
                entry.tier()));
      }
    }
    return files;
  }

  /**
   * Returns those of some backups that have an object in a cold storage class.
   *
   * @param isThorough true to ask for each file whose tier the listing does not show
   */
  Set<BackupId> cold(List<BackupId> backups, boolean isThorough) throws IOException {
    Set<BackupId> cold = new HashSet<>();
    for (UUID host : exports.hosts()) {
      Map<String, Tier> tiers = new HashMap<>();
      store.list(exports.backupsFolder(host)).stream()
          .filter(entry -> entry.tier() == Tier.COLD || (isThorough && entry.tier() != Tier.WARM))
          .forEach(entry -> tiers.put(entry.key(), entry.tier()));
      for (BackupId id : backups) {
        if (!tiers.isEmpty() && !cold.contains(id) && hasColdObject(host, id, tiers)) {
          cold.add(id);
        }
      }
    }
    return cold;
  }

  private boolean hasColdObject(UUID host, BackupId id, Map<String, Tier> tiers)
      throws IOException {
    try {
      for (SnapshotManifest.SavedTable table : export(host, id).tables()) {
        for (SnapshotManifest.DataFile file : table.files()) {
          String key = exports.fileKey(host, table, file);
          if (isCold(key, tiers.getOrDefault(key, Tier.WARM))) {
            return true;
          }
        }
      }
      return false;
    } catch (ColdObjectException _) {
      return true;
    } catch (CorruptFileException | MissingKeyException | OtherVersionException _) {
      return false; // the backup lacks this node, or has a fault that a verification reports
    }
  }

  /** Returns whether a listed object is cold. Asks the store only if the listing does not tell. */
  boolean isCold(String key, Tier listed) throws IOException {
    return listed == Tier.UNKNOWN ? store.isCold(key) : listed == Tier.COLD;
  }

  @Override
  public String toString() {
    return exports.toString();
  }
}
