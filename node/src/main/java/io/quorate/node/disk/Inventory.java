package io.quorate.node.disk;

import io.quorate.environment.CheckedFile;
import io.quorate.environment.CorruptFileException;
import io.quorate.environment.FileFailure;
import io.quorate.environment.FileSystem;
import io.quorate.environment.IoTask;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.LongBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The files that this node must have. {@link WatchedFiles} reports each change of a name, so any
 * other change has come from outside. Without this record, a missing file would look like one that
 * never existed, and writes to a deleted file would be acknowledged.
 *
 * <p>For the next start, a file has an empty <em>marker</em> in {@code data/inventory}. The marker
 * is created when the name of the file is durable, and is durably deleted before the file. So no
 * crash leaves a marker without its file, and a deletion needs no disk space.
 *
 * <pre>
 * storage+tables+ID+MANIFEST.kept    a marker
 * ROUND.replaced                     a file was replaced while the node ran
 * STATE := generation i64 | fingerprint i64 of each small file, after a clean stop
 * </pre>
 *
 * <p>Safe for concurrent use. All methods block.
 */
public final class Inventory {
  private static final Logger log = LoggerFactory.getLogger(Inventory.class);
  private static final CheckedFile FORMAT =
      new CheckedFile("the state of the inventory", 0x5149_4E56, 1);
  private static final String MARKER = ".kept";
  private static final String REPLACED = ".replaced";

  /** The most files of tables in one check. */
  private static final int MOST_CHECKED = 500;

  private static final int MOST_SYNCED = 16;

  /** The names of all other files sort before this one. */
  private static final String TABLES = "storage/tables/";

  /** The end of a small file has its checksum. */
  private static final int FINGERPRINT_BYTES = 32;

  private static final Pattern DIRECTORIES =
      Pattern.compile("hints|metadata(/ring-[^/]+)?|storage(/commitlog|/tables(/[-0-9a-f]{36})?)?");

  /** The kinds of files, by their paths in the data directory. */
  public enum Part {
    IDENTITY("identity|inventory/STATE", false),
    SMALL_FILE("ROUND|storage/(TRUNCATIONS|ARRIVALS|tables/[^/]+/MANIFEST)", true),
    METADATA_LOG("metadata/(ring-[^/]+/)?(ring|snapshot|log-[^/]+[.]raft)", true),
    COMMIT_LOG("storage/commitlog/commitlog-[^/]+[.]log", true),
    HINTS("hints/[^/]+[.]hints", true),
    /** Needs no marker, because the manifest lists it. */
    SSTABLE("storage/tables/[^/]+/[0-9]+[.]sst", false);

    private final Pattern names;
    private final boolean hasMarker;

    Part(String names, boolean hasMarker) {
      this.names = Pattern.compile(names);
      this.hasMarker = hasMarker;
    }

    static @Nullable Part of(String name) {
      return Stream.of(values())
          .filter(part -> part.names.matcher(name).matches())
          .findFirst()
          .orElse(null);
    }
  }

  /** A file that is missing, or is not the one that this node has written. */
  public record Loss(Part part, Path file, boolean isMissing) {
    @Override
    public String toString() {
      return file + (isMissing ? " is missing" : " was replaced or is damaged");
    }
  }

  private final FileSystem files;
  private final Path data;
  private final Path markers;
  private final NavigableMap<String, KeptFile> kept = new ConcurrentSkipListMap<>();

  /** The files whose marker is missing, or whose name may not be durable. */
  private final Map<String, KeptFile> unmarked = new ConcurrentSkipListMap<>();

  private final AtomicBoolean hasUnsyncedMarkers = new AtomicBoolean();

  /** The greatest number until the start has got one, so that a failed start outdates nothing. */
  private volatile long generation = Long.MAX_VALUE;

  private volatile boolean isOpen;
  private volatile boolean isSealed;

  /** The file of a table after which the next check continues. Owned by the checking thread. */
  private String checkedUpTo = TABLES;

  Inventory(FileSystem files, Path data) {
    this.files = files;
    this.data = data.toAbsolutePath();
    this.markers = this.data.resolve("inventory");
  }

  // ---- start and stop ----

  /**
   * Returns the files that were lost since the last run. Each start finds them again until {@link
   * #open}.
   *
   * @param lastGeneration of the last start; 0 for a new node
   */
  public List<Loss> findLosses(long lastGeneration) throws IOException {
    if (lastGeneration == 0) {
      return List.of();
    }
    files.createDirectories(markers);
    LongBuffer state = readState();
    // The node may have gone back from 0.4.0 to 0.3.0, which keeps no markers.
    boolean isOutdated = state.hasRemaining() && state.get() < lastGeneration;
    Set<Long> fingerprints = new TreeSet<>();
    while (!isOutdated && state.hasRemaining()) {
      fingerprints.add(state.get());
    }
    List<Loss> losses = new ArrayList<>();
    for (String name : namesWith(MARKER)) {
      Part part = Part.of(name);
      if (isOutdated || part == null) {
        files.delete(markerOf(name, MARKER));
      } else if (identity(name) == null) {
        losses.add(new Loss(part, data.resolve(name), true));
      } else if (part == Part.SMALL_FILE
          && !fingerprints.isEmpty()
          && !fingerprints.contains(fingerprint(name))) {
        losses.add(new Loss(part, data.resolve(name), false));
      }
    }
    for (String name : namesWith(REPLACED)) {
      losses.add(new Loss(Part.SMALL_FILE, data.resolve(name), false));
    }
    writeState(fingerprints);
    return losses;
  }

  /** Takes the present files as the complete ones. */
  public void open(long newGeneration) throws IOException {
    generation = newGeneration;
    files.createDirectories(markers);
    for (String name : namesWith(REPLACED)) {
      files.delete(markerOf(name, REPLACED));
    }
    addAll(data);
    for (String name : namesWith(MARKER)) {
      KeptFile file = unmarked.remove(name);
      if (file == null) {
        files.delete(markerOf(name, MARKER));
      } else {
        file.mayHaveMarker = true;
      }
    }
    writeState(Set.of());
    isOpen = true;
    created(markers.resolve("STATE"));
  }

  private void addAll(Path directory) throws IOException {
    for (String child : files.list(directory)) {
      Path path = directory.resolve(child);
      if (DIRECTORIES.matcher(nameOf(path)).matches()) {
        addAll(path);
      } else {
        add(nameOf(path));
      }
    }
  }

  /** Notes the contents of the small files at a stop, so that the next start knows older copies. */
  public void seal() throws IOException {
    completeMarkers();
    isSealed = true;
    Set<Long> fingerprints = new TreeSet<>();
    for (KeptFile file : kept.values()) {
      file.addFingerprint(fingerprints);
    }
    if (unmarked.values().stream().noneMatch(file -> file.part == Part.SMALL_FILE)) {
      writeState(fingerprints);
    }
  }

  private long fingerprint(String name) throws IOException {
    byte[] bytes = files.readAll(data.resolve(name));
    byte[] end =
        Arrays.copyOfRange(bytes, Math.max(0, bytes.length - FINGERPRINT_BYTES), bytes.length);
    return ((long) name.hashCode() << Integer.SIZE) ^ Arrays.hashCode(end);
  }

  private LongBuffer readState() throws IOException {
    try {
      return FORMAT.read(files, markers.resolve("STATE")).asLongBuffer();
    } catch (NoSuchFileException | CorruptFileException e) {
      log.debug("the inventory has only its markers: {}", FileFailure.describe(e));
      return LongBuffer.allocate(0);
    }
  }

  private void writeState(Set<Long> fingerprints) throws IOException {
    ByteBuffer out =
        ByteBuffer.allocate((1 + fingerprints.size()) * Long.BYTES).putLong(generation);
    fingerprints.forEach(out::putLong);
    FORMAT.write(files, markers.resolve("STATE"), out.flip());
  }

  // ---- changes by this node ----

  void created(Path path) throws IOException {
    if (isOpen) {
      add(nameOf(path));
    }
  }

  private void add(String name) throws IOException {
    Part part = Part.of(name);
    if (part != null) {
      KeptFile file = new KeptFile(name, part, identity(name));
      KeptFile lost = kept.put(name, file);
      file.mayHaveMarker = lost != null;
      if (part.hasMarker) {
        unmarked.put(name, file);
      }
    }
  }

  /** Runs an operation that gives a name to a file, perhaps in place of another one. */
  void naming(Path path, IoTask operation) throws IOException {
    KeptFile file = kept.get(nameOf(path));
    if (file == null) {
      refuseIfSealed(Part.of(nameOf(path)));
      operation.run();
      created(path);
    } else {
      file.replace(operation);
    }
  }

  private void refuseIfSealed(@Nullable Part part) throws IOException {
    if (isSealed && part == Part.SMALL_FILE) {
      throw new IOException("the node has stopped");
    }
  }

  /** Runs an operation that removes a name. */
  void removing(Path path, IoTask operation) throws IOException {
    KeptFile file = kept.get(nameOf(path));
    if (file == null) {
      operation.run();
    } else {
      file.remove(operation);
    }
  }

  /** Syncs a directory, and then gives markers to its new files. */
  void syncDirectory(Path directory) throws IOException {
    Path absolute = directory.toAbsolutePath();
    List<KeptFile> durable =
        unmarked.values().stream().filter(file -> file.directory.equals(absolute)).toList();
    files.syncDirectory(directory);
    durable.forEach(KeptFile::mark);
  }

  // ---- checks ----

  /** Returns the files that were lost while the node runs. Called by one thread. */
  public List<Loss> check() throws IOException {
    List<KeptFile> due = new ArrayList<>(kept.headMap(TABLES).values());
    List<KeptFile> ofTables =
        kept.tailMap(checkedUpTo, false).values().stream().limit(MOST_CHECKED).toList();
    checkedUpTo = ofTables.size() < MOST_CHECKED ? TABLES : ofTables.getLast().name;
    due.addAll(ofTables);
    List<Loss> losses = new ArrayList<>();
    for (KeptFile file : due) {
      Loss loss = file.loss();
      if (loss != null) {
        losses.add(loss);
      }
    }
    return losses;
  }

  /**
   * Returns the check that follows each sync of a file. The sync of a deleted log succeeds, but its
   * writes must not be acknowledged.
   */
  IoTask checkAfterSync(Path path) {
    String name = nameOf(path);
    Part part = Part.of(name);
    if (part != Part.COMMIT_LOG && part != Part.METADATA_LOG && part != Part.HINTS) {
      return () -> {};
    }
    return () -> {
      KeptFile file = kept.get(name);
      Loss loss = file == null ? null : file.loss();
      if (loss != null) {
        throw new IOException(loss.toString());
      }
    };
  }

  /** Lets the next start find a replaced file, which looks like the right one by then. */
  public void noteReplaced(Path file) throws IOException {
    files.replace(markerOf(nameOf(file), REPLACED), new byte[0]);
  }

  /** Creates some of the markers that a crash or a failure has prevented, and makes all durable. */
  public void completeMarkers() throws IOException {
    for (Path directory :
        unmarked.values().stream()
            .map(file -> file.directory)
            .distinct()
            .limit(MOST_SYNCED)
            .toList()) {
      syncDirectory(directory);
    }
    if (hasUnsyncedMarkers.getAndSet(false)) {
      files.syncDirectory(markers);
    }
  }

  private @Nullable Object identity(String name) throws IOException {
    try {
      return files.identity(data.resolve(name));
    } catch (NoSuchFileException missing) {
      return null;
    }
  }

  private String nameOf(Path path) {
    Path absolute = path.toAbsolutePath();
    return absolute.startsWith(data) && !absolute.equals(data)
        ? absolute.subpath(data.getNameCount(), absolute.getNameCount()).toString()
        : "";
  }

  private Path markerOf(String name, String suffix) {
    return markers.resolve(name.replace('/', '+') + suffix);
  }

  private List<String> namesWith(String suffix) throws IOException {
    return files.list(markers).stream()
        .filter(marker -> marker.endsWith(suffix))
        .map(marker -> marker.substring(0, marker.length() - suffix.length()).replace('+', '/'))
        .toList();
  }

  /** One file. Its lock keeps a check from seeing half of a change. */
  private final class KeptFile {
    final String name;
    final Part part;
    final Path directory;
    volatile boolean mayHaveMarker;
    private @Nullable Object identity;
    private boolean isRemoved;

    KeptFile(String name, Part part, @Nullable Object identity) {
      this.name = name;
      this.part = part;
      this.directory = Objects.requireNonNull(data.resolve(name).getParent());
      this.identity = identity;
    }

    synchronized void replace(IoTask operation) throws IOException {
      refuseIfSealed(part);
      operation.run();
      identity = identity(name);
      if (part.hasMarker) {
        unmarked.put(name, this);
      }
    }

    synchronized void addFingerprint(Set<Long> fingerprints) throws IOException {
      if (part == Part.SMALL_FILE && !isRemoved) {
        fingerprints.add(fingerprint(name));
      }
    }

    synchronized void mark() {
      if (isRemoved || isSealed) {
        return;
      }
      try {
        mayHaveMarker = true;
        if (!files.exists(markerOf(name, MARKER))) {
          files.open(markerOf(name, MARKER), FileSystem.Mode.CREATE).close();
          hasUnsyncedMarkers.set(true);
        }
        unmarked.remove(name, this);
      } catch (IOException e) {
        log.debug("{} gets its marker later: {}", name, FileFailure.describe(e));
      }
    }

    synchronized void remove(IoTask operation) throws IOException {
      if (part.hasMarker && mayHaveMarker && !isRemoved) {
        unmarked.put(name, this); // for the case that the file stays
        files.deleteIfExists(markerOf(name, MARKER));
        files.syncDirectory(markers);
      }
      try {
        operation.run();
      } catch (IOException e) {
        if (!files.exists(data.resolve(name))) {
          forget();
        }
        throw e;
      }
      forget();
    }

    private void forget() {
      isRemoved = true;
      kept.remove(name, this);
      unmarked.remove(name, this);
    }

    synchronized @Nullable Loss loss() throws IOException {
      Object found = identity(name);
      boolean isLost = !isRemoved && (found == null || !found.equals(identity));
      return isLost ? new Loss(part, data.resolve(name), found == null) : null;
    }
  }
}
