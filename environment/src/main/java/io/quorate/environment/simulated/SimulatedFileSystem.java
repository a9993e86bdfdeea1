package io.quorate.environment.simulated;

import io.quorate.environment.DiskFullException;
import io.quorate.environment.FileSystem;
import io.quorate.environment.Randomness;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A simulated disk. After a power loss it keeps all synced data, and a random part of the rest.
 *
 * <p>The fault model:
 *
 * <ul>
 *   <li>A write without a later sync of its file is kept, lost or torn at any byte. Each write is
 *       treated separately, so a later write may survive an earlier one.
 *   <li>A failed sync leaves such writes to chance forever, although reads see them. No later sync
 *       writes them to disk (Rebello et al.: Can Applications Recover from fsync Failures?, 2020).
 *   <li>Names that were created, renamed, linked or deleted without a sync of their directory are
 *       kept up to a random point in their order. Later changes in that directory are lost.
 *   <li>{@link #losePowerAt} causes a power loss between any two disk operations.
 *   <li>{@link #flipBit}, {@link #cutOff} and {@link #lose} damage files at rest. {@link #fail}
 *       makes certain operations on certain files fail. {@link #readOnly} makes all changes fail.
 *       {@link #capacity} limits the space.
 * </ul>
 *
 * <p>Not thread-safe.
 */
public final class SimulatedFileSystem implements FileSystem {
  private final Randomness random;
  private boolean hasPageCache = true;
  private final String host;
  private String serial;
  private final TreeMap<Path, Inode> names = new TreeMap<>();
  private final TreeMap<Path, Inode> durableNames = new TreeMap<>();
  private final TreeMap<Path, List<NameChange>> unsyncedNames = new TreeMap<>();
  private final NavigableSet<Path> directories = new TreeSet<>();
  private final Set<Path> locks = new HashSet<>();
  private final List<Fault> faults = new ArrayList<>();
  private boolean readOnly;

  private long capacityBytes = Long.MAX_VALUE;
  private @Nullable Space pretended;
  private long operationsUntilPowerLoss = -1;
  private @Nullable String lyingAbout;
  private int generation;
  private long syncCount;
  private long readCount;
  private Runnable onSync = () -> {};
  private Consumer<Path> onCreate = path -> {};
  private IntConsumer onRead = bytes -> {};
  private IntConsumer onTransfer = bytes -> {};
  private long writtenBytes;
  private Runnable powerLost = () -> {};

  public SimulatedFileSystem(Randomness random, String host) {
    this.random = random;
    this.host = host;
    this.serial = host;
  }

  /** Shows a listener each file that is about to be created. */
  public void onCreate(Consumer<Path> listener) {
    onCreate = listener;
  }

  void onPowerLoss(Runnable handler) {
    powerLost = handler;
  }

  /** Causes a power loss in the middle of the {@code operations}-th change from now. */
  public void losePowerAt(long operations) {
    operationsUntilPowerLoss = operations;
  }

  /** Cancels a planned power loss. */
  public void cancelPowerLoss() {
    operationsUntilPowerLoss = -1;
  }

  /** Sets the size of the disk. Writes beyond it fail. */
  public void capacity(long bytes) {
    capacityBytes = bytes;
  }

  /**
   * Reports another size and free space for the paths that contain {@code part}. No write fails
   * because of it. So a few rows are enough for the rules of a nearly full disk.
   */
  public void pretendSpace(String part, long totalBytes, LongSupplier usableBytes) {
    pretended = new Space(part, totalBytes, usableBytes);
  }

  private record Space(String part, long totalBytes, LongSupplier usableBytes) {}

  /** An operation that fails on paths which contain {@code part}. */
  private record Fault(Operation operation, String part) {}

  /** Makes an operation fail on files whose path contains {@code part}. */
  public void fail(Operation operation, String part) {
    faults.add(new Fault(operation, part));
  }

  /** Ends all failures that {@link #fail} has caused. */
  public void heal() {
    faults.clear();
  }

  /** Lets each read wait for the disk. */
  public void disablePageCache() {
    hasPageCache = false;
  }

  /** Sets whether all changes fail, as when the kernel has remounted the disk read-only. */
  public void readOnly(boolean yes) {
    readOnly = yes;
  }

  private void check(Operation operation, Path path) throws IOException {
    for (Fault fault : faults) {
      if (fault.operation == operation && path.toString().contains(fault.part)) {
        throw new IOException(path + ": Input/output error");
      }
    }
    if (readOnly && operation != Operation.OPEN && operation != Operation.READ) {
      throw new IOException(path + ": Read-only file system");
    }
  }

  /**
   * Makes syncs of files whose path contains {@code part} succeed without effect. This is a
   * negative control.
   */
  public void lieAboutSyncs(String part) {
    lyingAbout = part;
  }

  void onRead(IntConsumer listener) {
    onRead = listener;
  }

  /** Sets the listener for the sizes of all reads and writes. */
  void onTransfer(IntConsumer listener) {
    onTransfer = listener;
  }

  void onSync(Runnable listener) {
    onSync = listener;
  }

  /** The number of file syncs since the start. */
  public long syncCount() {
    return syncCount;
  }

  /** The number of reads of files since the start, also from the page cache. */
  public long readCount() {
    return readCount;
  }

  /** The number of bytes that were written to files since the start. */
  public long writtenBytes() {
    return writtenBytes;
  }

  /** Flips a random bit of a file at rest. */
  public void flipBit(Path path) throws IOException {
    Inode inode = inode(path);
    if (inode.current.size() > 0) {
      long bit = random.nextLong(inode.current.size() * 8);
      flipBit(path, bit);
    }
  }

  /** Flips the bit {@code bit} of a file, counted from its start. */
  public void flipBit(Path path, long bit) throws IOException {
    Inode inode = inode(path);
    inode.current.flipBit(bit);
    inode.durable.flipBit(bit);
  }

  /** Truncates a file at rest to its first bytes. */
  public void cutOff(Path path, long bytes) throws IOException {
    Inode inode = inode(path);
    inode.current.resize(bytes);
    inode.durable.resize(bytes);
  }

  /** Removes a name at rest, as a repair of the file system may do. */
  public void lose(Path path) throws IOException {
    inode(path);
    names.remove(normal(path));
    durableNames.remove(normal(path));
  }

  /** Replaces the disk by an empty one. No file may be open. */
  public void exchange() {
    names.clear();
    durableNames.clear();
    unsyncedNames.clear();
    directories.clear();
  }

  /** Replaces the disk by a copy of another one, as seen by processes. No file may be open. */
  public void copy(SimulatedFileSystem other) {
    exchange();
    other.names.forEach((path, inode) -> {
      Inode copy = new Inode();
      copy.current = inode.current.copy();
      copy.durable = inode.current.copy();
      names.put(path, copy);
      durableNames.put(path, copy);
    });
    directories.addAll(other.directories);
  }

  /** The paths of all files, sorted. */
  public List<Path> files() {
    return List.copyOf(names.keySet());
  }

  /**
   * Simulates a power loss. Open files become unusable, locks are released, and unsynced changes
   * are kept or lost at random.
   */
  public void losePower() {
    generation++;
    locks.clear();
    operationsUntilPowerLoss = -1;
    unsyncedNames.forEach((directory, changes) -> {
      int kept = random.nextInt(changes.size() + 1);
      for (NameChange change : changes.subList(0, kept)) {
        change.applyTo(durableNames);
      }
    });
    unsyncedNames.clear();
    names.clear();
    names.putAll(durableNames);
    // The directory of a surviving file exists, because its removal cannot have been durable.
    for (Path name : names.keySet()) {
      for (Path at = name.getParent(); at != null; at = at.getParent()) {
        directories.add(at);
      }
    }
    Set<Inode> seen = new HashSet<>();
    for (Inode inode : names.values()) {
      if (seen.add(inode)) {
        inode.losePower(random);
      }
    }
  }

  /** Releases the locks after the process has ended without a power loss. */
  void releaseLocks() {
    generation++;
    locks.clear();
  }

  private void changing() {
    if (operationsUntilPowerLoss > 0 && --operationsUntilPowerLoss == 0) {
      powerLost.run();
      losePower();
      throw new PowerLoss(host);
    }
  }

  private Inode inode(Path path) throws IOException {
    Inode inode = names.get(normal(path));
    if (inode == null) {
      throw new NoSuchFileException(path.toString());
    }
    return inode;
  }

  private static Path normal(Path path) {
    return path.toAbsolutePath().normalize();
  }

  private static Path directoryOf(Path path) {
    Path parent = path.getParent();
    return parent == null ? path : parent;
  }

  private void change(NameChange change) {
    change.applyTo(names);
    unsyncedNames.computeIfAbsent(directoryOf(change.name), d -> new ArrayList<>()).add(change);
  }

  private long usedBytes() {
    long used = 0;
    for (Inode inode : new HashSet<>(names.values())) {
      used += inode.current.allocatedBytes();
    }
    return used;
  }

  @Override
  public StoredFile open(Path path, Mode mode) throws IOException {
    if (mode == Mode.CREATE) {
      onCreate.accept(path);
    }
    Path name = normal(path);
    if (mode == Mode.CREATE) {
      if (names.containsKey(name)) {
        throw new FileAlreadyExistsException(path.toString());
      }
      if (!directories.contains(directoryOf(name))) {
        throw new NoSuchFileException(path.toString());
      }
      check(Operation.WRITE, name);
      changing();
      Inode created = new Inode();
      change(new NameChange(name, created, null));
      return new OpenFile(name, created, true);
    }
    Inode inode = inode(name);
    check(mode == Mode.READ ? Operation.OPEN : Operation.WRITE, name);
    return new OpenFile(name, inode, mode != Mode.READ);
  }

  /** Uses the heap, because direct memory is freed late in a simulation with few collections. */
  @Override
  public ByteBuffer blocks(int bytes) {
    return ByteBuffer.allocate(bytes);
  }

  @Override
  public List<String> list(Path directory) throws IOException {
    Path parent = normal(directory);
    check(Operation.OPEN, parent);
    TreeSet<String> found = new TreeSet<>();
    for (NavigableSet<Path> paths : List.of(names.navigableKeySet(), directories)) {
      for (Path name : paths.tailSet(parent, false)) {
        if (!name.toString().startsWith(parent.toString())) {
          break; // paths are sorted as texts
        }
        if (parent.equals(name.getParent())) {
          found.add(String.valueOf(name.getFileName()));
        }
      }
    }
    return List.copyOf(found);
  }

  @Override
  public boolean exists(Path path) {
    return names.containsKey(normal(path)) || directories.contains(normal(path));
  }

  @Override
  public Origin origin(Path file) {
    return new Origin("", serial);
  }

  /** Gives the disk another serial number, as a volume from a snapshot has. */
  public void setSerial(String next) {
    serial = next;
  }

  @Override
  public Object identity(Path path) throws IOException {
    return inode(path);
  }

  @Override
  public boolean isDirectory(Path path) {
    return directories.contains(normal(path));
  }

  @Override
  public long size(Path path) throws IOException {
    return inode(path).current.size();
  }

  @Override
  public void createDirectories(Path directory) throws IOException {
    if (directories.contains(normal(directory))) {
      return;
    }
    check(Operation.WRITE, normal(directory));
    for (Path at = normal(directory); at != null; at = at.getParent()) {
      directories.add(at);
    }
  }

  @Override
  public void delete(Path path) throws IOException {
    Path name = normal(path);
    check(Operation.DELETE, name);
    if (directories.contains(name)) {
      if (!list(name).isEmpty()) {
        throw new IOException(path + ": directory not empty");
      }
      directories.remove(name);
      return;
    }
    inode(name);
    changing();
    change(new NameChange(name, null, null));
  }

  @Override
  public void rename(Path from, Path to) throws IOException {
    Inode inode = inode(from);
    check(Operation.RENAME, normal(to));
    changing();
    // Within one directory, a rename is a single change: both names change together.
    Path oldName = normal(from);
    Path newName = normal(to);
    if (directoryOf(oldName).equals(directoryOf(newName))) {
      change(new NameChange(newName, inode, oldName));
    } else {
      change(new NameChange(newName, inode, null));
      change(new NameChange(oldName, null, null));
    }
  }

  @Override
  public void link(Path existing, Path name) throws IOException {
    Inode inode = inode(existing);
    if (names.containsKey(normal(name))) {
      throw new FileAlreadyExistsException(name.toString());
    }
    check(Operation.RENAME, normal(name));
    changing();
    change(new NameChange(normal(name), inode, null));
  }

  @Override
  public void syncDirectory(Path directory) throws IOException {
    List<NameChange> changes = unsyncedNames.get(normal(directory));
    if (changes != null || !readOnly) {
      check(Operation.SYNC, normal(directory));
    }
    changing();
    unsyncedNames.remove(normal(directory));
    onSync.run();
    if (changes != null) {
      changes.forEach(change -> change.applyTo(durableNames));
    }
    // A directory was empty when it was removed. Once that is durable, no file of it can return.
    for (Path other : List.copyOf(unsyncedNames.keySet())) {
      if (isInRemovedChild(other, normal(directory))) {
        Objects.requireNonNull(unsyncedNames.remove(other))
            .forEach(change -> change.applyTo(durableNames));
      }
    }
  }

  private boolean isInRemovedChild(Path path, Path parent) {
    return path.startsWith(parent)
        && !path.equals(parent)
        && !directories.contains(parent.resolve(path.getName(parent.getNameCount())));
  }

  @Override
  public long usableBytes(Path path) {
    if (pretended != null && path.toString().contains(pretended.part)) {
      return pretended.usableBytes.getAsLong();
    }
    return capacityBytes == Long.MAX_VALUE ? 1L << 40 : Math.max(0, capacityBytes - usedBytes());
  }

  @Override
  public long totalBytes(Path path) {
    if (pretended != null && path.toString().contains(pretended.part)) {
      return pretended.totalBytes;
    }
    return Math.min(capacityBytes, 1L << 40);
  }

  @Override
  public Closeable lock(Path file) throws IOException {
    check(Operation.WRITE, normal(file));
    if (!locks.add(normal(file))) {
      throw new IOException(file + " is locked by another process");
    }
    int lockedIn = generation;
    return () -> {
      if (lockedIn == generation) {
        locks.remove(normal(file));
      }
    };
  }

  /**
   * A change of a name: it now refers to {@code inode}, or to nothing. {@code replaces} is removed.
   */
  private record NameChange(Path name, @Nullable Inode inode, @Nullable Path replaces) {
    void applyTo(Map<Path, Inode> directory) {
      if (replaces != null) {
        directory.remove(replaces);
      }
      if (inode == null) {
        directory.remove(name);
      } else {
        directory.put(name, inode);
      }
    }
  }

  /** The contents of a file: as processes see them, and as they are after a power loss. */
  private static final class Inode {
    SparseBytes current = new SparseBytes();
    SparseBytes durable = new SparseBytes();
    final List<Write> unsynced = new ArrayList<>();

    void sync() {
      for (Write write : unsynced) {
        write.applyTo(durable, write.bytes == null ? 0 : write.bytes.length);
      }
      unsynced.clear();
    }

    void losePower(Randomness random) {
      leaveToChance(random);
      current = durable.copy();
    }

    void leaveToChance(Randomness random) {
      for (Write write : unsynced) {
        int length = write.bytes == null ? 0 : write.bytes.length;
        switch (random.nextInt(3)) {
          case 0 -> write.applyTo(durable, length);
          case 1 -> write.applyTo(durable, length == 0 ? 0 : random.nextInt(length));
          default -> {
            // The write is lost.
          }
        }
      }
      unsynced.clear();
    }
  }

  /** A write to a file, or a change of its size if there are no bytes. */
  private record Write(long position, byte @Nullable [] bytes) {
    void applyTo(SparseBytes target, int length) {
      if (bytes == null) {
        target.resize(position);
      } else {
        target.write(position, bytes, length);
      }
    }
  }

  private final class OpenFile implements StoredFile {
    private final Path name;
    private Inode inode;
    private final boolean writable;
    private final int openedIn = generation;
    private boolean closed;

    OpenFile(Path name, Inode inode, boolean writable) {
      this.name = name;
      this.inode = inode;
      this.writable = writable;
    }

    private void usable() throws IOException {
      if (openedIn != generation) {
        throw new PowerLoss(host);
      }
      if (closed) {
        throw new IOException(name + " is closed");
      }
    }

    private void writable() throws IOException {
      usable();
      if (!writable) {
        throw new IOException(name + " is open for reading only");
      }
    }

    private void record(Write write) {
      inode.unsynced.add(write);
      write.applyTo(inode.current, write.bytes == null ? 0 : write.bytes.length);
    }

    @Override
    public int read(ByteBuffer target, long position) throws IOException {
      usable();
      check(Operation.READ, name);
      readCount++;
      int count = inode.current.read(target, position);
      onRead.accept(Math.max(0, count));
      onTransfer.accept(Math.max(0, count));
      return count;
    }

    /** A quarter of the bytes is not in memory, by chance. */
    @Override
    public boolean readCached(byte[] target, int length, long position) {
      if (!hasPageCache || random.nextInt(4) == 0) {
        return false;
      }
      ByteBuffer bytes = ByteBuffer.wrap(target, 0, length);
      try {
        return read(bytes, position) == length;
      } catch (IOException e) {
        return false; // the ordinary read will name it
      }
    }

    @Override
    public void write(ByteBuffer source, long position) throws IOException {
      writable();
      check(Operation.WRITE, name);
      byte[] bytes = new byte[source.remaining()];
      if (capacityBytes != Long.MAX_VALUE && usedBytes() + bytes.length > capacityBytes) {
        throw new DiskFullException(name + ": No space left on device", null);
      }
      source.get(bytes);
      writtenBytes += bytes.length;
      onTransfer.accept(bytes.length);
      Write write = new Write(position, bytes);
      if (operationsUntilPowerLoss == 1) {
        // The power loss happens in the middle of this write, so a part may have reached the disk.
        record(write);
      }
      changing();
      record(write);
    }

    @Override
    public void sync() throws IOException {
      usable();
      if (!inode.unsynced.isEmpty() || !readOnly) {
        try {
          check(Operation.SYNC, name);
        } catch (IOException e) {
          inode.leaveToChance(random);
          throw e;
        }
      }
      changing();
      syncCount++;
      onSync.run();
      if (lyingAbout == null || !name.toString().contains(lyingAbout)) {
        inode.sync();
      }
    }

    @Override
    public void truncate(long size) throws IOException {
      writable();
      check(Operation.WRITE, name);
      changing();
      record(new Write(size, null));
    }

    @Override
    public void preallocate(long size) throws IOException {
      writable();
      check(Operation.WRITE, name);
      if (size > inode.current.size()) {
        changing();
        record(new Write(size, null));
      }
    }

    @Override
    public long size() throws IOException {
      usable();
      return inode.current.size();
    }

    @Override
    public void close() {
      closed = true;
      inode = new Inode(); // a closed file keeps no deleted contents on the heap
    }
  }
}
