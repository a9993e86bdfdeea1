package io.quorate.environment.real;

import com.sun.management.OperatingSystemMXBean;
import io.quorate.environment.DiskFullException;
import io.quorate.environment.FileSystem;
import io.quorate.environment.IoCall;
import java.io.Closeable;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.FileStore;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Access to files by NIO channels. Safe for concurrent use. */
final class NioFileSystem implements FileSystem {
  private static final Logger LOG = LoggerFactory.getLogger(NioFileSystem.class);
  private static final @Nullable OpenOption DIRECT = directOption();
  private static final int ZEROS_BYTES = 1 << 20;

  private final Runnable beforeSync;
  private final ScanBuffers scans;
  private final GradualDeletion deletion =
      new GradualDeletion(
          Executors.newSingleThreadExecutor(Thread.ofPlatform().name("delete").daemon().factory()));

  NioFileSystem() {
    this(() -> {});
  }

  /**
   * @param beforeSync runs in each sync of a file or a directory, and may block
   */
  NioFileSystem(Runnable beforeSync) {
    this(beforeSync, memoryBytes() - Runtime.getRuntime().maxMemory());
  }

  /**
   * @param cacheBytes the memory in which files can be cached
   */
  NioFileSystem(Runnable beforeSync, long cacheBytes) {
    this.beforeSync = beforeSync;
    this.scans = new ScanBuffers(cacheBytes);
  }

  /** Returns the memory of the machine, or of the container. */
  private static long memoryBytes() {
    return ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class).getTotalMemorySize();
  }

  @Override
  public StoredFile open(Path path, Mode mode) throws IOException {
    long readableBytes = mode == Mode.READ ? Files.size(path) : 0;
    FileChannel channel =
        switch (mode) {
          case READ -> FileChannel.open(path, StandardOpenOption.READ);
          case READ_WRITE ->
              FileChannel.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE);
          case CREATE ->
              withRoom(() ->
                  FileChannel.open(
                      path,
                      Set.of(
                          StandardOpenOption.READ,
                          StandardOpenOption.WRITE,
                          StandardOpenOption.CREATE_NEW),
                      PrivateFiles.attributes(path, false)));
          case DIRECT -> openDirect(path);
        };
    LinuxFile linux = mode == Mode.READ ? LinuxFile.open(path) : null;
    scans.countOpen(linux == null ? 0 : readableBytes);
    return new ChannelFile(path, channel, mode, linux, readableBytes);
  }

  /** Bypasses the page cache if the file system supports it with blocks of this size. */
  private static FileChannel openDirect(Path path) throws IOException {
    if (DIRECT != null && BLOCK_BYTES % Files.getFileStore(path).getBlockSize() == 0) {
      try {
        return FileChannel.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE, DIRECT);
      } catch (UnsupportedOperationException | FileSystemException e) {
        LOG.debug("{} is written through the page cache: {}", path, e.getMessage());
      }
    }
    return FileChannel.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE);
  }

  /** Looks the option up by name, because javac warns about the module jdk.unsupported. */
  private static @Nullable OpenOption directOption() {
    try {
      return (OpenOption)
          Class.forName("com.sun.nio.file.ExtendedOpenOption").getField("DIRECT").get(null);
    } catch (ReflectiveOperationException e) {
      LOG.info(
          "this JVM does not support direct I/O, so files are written through the page cache: {}",
          e.toString());
      return null;
    }
  }

  @Override
  public List<String> list(Path directory) throws IOException {
    if (!Files.isDirectory(directory)) {
      return List.of();
    }
    try (Stream<Path> entries = Files.list(directory)) {
      return entries.map(entry -> String.valueOf(entry.getFileName())).sorted().toList();
    }
  }

  @Override
  public boolean exists(Path path) {
    return Files.exists(path);
  }

  @Override
  public Origin origin(Path file) throws IOException {
    BasicFileAttributes attributes = Files.readAttributes(file, BasicFileAttributes.class);
    // Some systems report only whole seconds.
    long createdSeconds = attributes.creationTime().toInstant().getEpochSecond();
    return new Origin(Long.toString(createdSeconds), DiskSerials.of(file));
  }

  @Override
  public Object identity(Path path) throws IOException {
    return FileIdentity.of(path);
  }

  @Override
  public boolean isDirectory(Path path) {
    return Files.isDirectory(path);
  }

  @Override
  public long size(Path path) throws IOException {
    return Files.size(path);
  }

  @Override
  public void createDirectories(Path directory) throws IOException {
    Path absolute = directory.toAbsolutePath().normalize();
    if (Files.isDirectory(absolute)) {
      return;
    }
    Path parent = absolute.getParent();
    if (parent != null) {
      createDirectories(parent);
    }
    withRoom(() -> {
      PrivateFiles.createDirectories(absolute);
      return absolute;
    });
    if (parent != null) {
      syncDirectory(parent);
    }
  }

  @Override
  public void delete(Path path) throws IOException {
    Files.delete(path);
  }

  @Override
  public void deleteGradually(Path path) throws IOException {
    deletion.delete(path);
  }

  @Override
  public void rename(Path from, Path to) throws IOException {
    withRoom(() ->
        Files.move(from, to, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING));
  }

  @Override
  public void link(Path existing, Path name) throws IOException {
    withRoom(() -> Files.createLink(name, existing));
  }

  @Override
  public void syncDirectory(Path directory) throws IOException {
    beforeSync.run();
    try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
      channel.force(true);
    }
  }

  @Override
  public long usableBytes(Path path) throws IOException {
    return Files.getFileStore(path).getUsableSpace();
  }

  @Override
  public long totalBytes(Path path) throws IOException {
    FileStore disk = Files.getFileStore(path);
    long reservedBytes = Math.max(0, disk.getUnallocatedSpace() - disk.getUsableSpace());
    return disk.getTotalSpace() - reservedBytes;
  }

  @Override
  public Path realPath(Path path) throws IOException {
    Path absolute = path.toAbsolutePath().normalize();
    Path parent = absolute.getParent();
    return parent == null || Files.exists(absolute, LinkOption.NOFOLLOW_LINKS)
        ? absolute.toRealPath()
        : realPath(parent).resolve(absolute.getFileName());
  }

  @Override
  public Closeable lock(Path file) throws IOException {
    FileChannel channel =
        FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    FileLock lock;
    try {
      lock = channel.tryLock();
    } catch (OverlappingFileLockException e) {
      lock = null;
    }
    if (lock == null) {
      channel.close();
      throw new IOException(
          file
              + " is locked by another process: stop the node that uses this directory, or"
              + " choose another one");
    }
    return channel;
  }

  private static <T> T withRoom(IoCall<T> naming) throws IOException {
    try {
      return naming.run();
    } catch (FileSystemException e) {
      throw isDiskFull(e) ? new DiskFullException(String.valueOf(e.getMessage()), e) : e;
    }
  }

  private static boolean isDiskFull(IOException failure) {
    return SystemError.ENOSPC.hasCaused(failure) || SystemError.EDQUOT.hasCaused(failure);
  }

  /** Adds the path to an exception of an open file, which does not contain it. */
  private static IOException named(Path path, IOException failure) {
    String reason = String.valueOf(failure.getMessage());
    if (isDiskFull(failure)) {
      return new DiskFullException(path + ": " + reason, failure);
    }
    return new IOException(
        path + ": " + (failure.getMessage() == null ? failure.toString() : reason), failure);
  }

  private class ChannelFile implements StoredFile {
    private final Path path;
    private final FileChannel channel;
    private final Mode mode;
    private final @Nullable LinuxFile linux;

    /** The bytes for which the file counts in {@link #scans} while it is open. */
    private final long readableBytes;

    private final BackgroundSync behind = new BackgroundSync();

    ChannelFile(
        Path path, FileChannel channel, Mode mode, @Nullable LinuxFile linux, long readableBytes) {
      this.path = path;
      this.channel = channel;
      this.mode = mode;
      this.linux = linux;
      this.readableBytes = readableBytes;
    }

    @Override
    public boolean readCached(byte[] target, int length, long position) {
      return linux != null && linux.readCached(target, length, position);
    }

    @Override
    public StoredFile forScans() {
      LinuxFile direct = linux;
      if (direct == null) {
        return this;
      }
      return new ChannelFile(path, channel, mode, direct, readableBytes) {
        @Override
        public int read(ByteBuffer target, long position) throws IOException {
          int count = scans.read(direct, target, position);
          return count > 0 ? count : super.read(target, position);
        }
      };
    }

    @Override
    public int read(ByteBuffer target, long position) throws IOException {
      try {
        return channel.read(target, position);
      } catch (IOException e) {
        throw named(path, e);
      }
    }

    @Override
    public void write(ByteBuffer source, long position) throws IOException {
      try {
        long at = position;
        while (source.hasRemaining()) {
          at += channel.write(source, at);
        }
        if (mode == Mode.CREATE) {
          behind.written(at - position, () -> channel.force(false));
        }
      } catch (IOException e) {
        throw named(path, e);
      }
    }

    @Override
    public void sync() throws IOException {
      beforeSync.run();
      try {
        behind.await();
        channel.force(false);
      } catch (IOException e) {
        throw named(path, e);
      }
    }

    @Override
    public void truncate(long size) throws IOException {
      try {
        if (size > channel.size()) {
          channel.write(ByteBuffer.wrap(new byte[1]), size - 1);
        } else {
          channel.truncate(size);
        }
      } catch (IOException e) {
        throw named(path, e);
      }
    }

    // The file is filled with zeros, not only resized. Later syncs then need not allocate blocks,
    // which makes them several times as fast.
    @Override
    public void preallocate(long size) throws IOException {
      // Whole blocks bypass the page cache. Otherwise it would allocate memory for all the zeros.
      try (FileChannel direct = openDirect(path)) {
        long start = channel.size();
        long blocksStart = Math.min(size, (start + BLOCK_BYTES - 1) & -BLOCK_BYTES);
        long blocksEnd = Math.max(blocksStart, size & -BLOCK_BYTES);
        ByteBuffer zeros =
            ByteBuffer.allocateDirect(ZEROS_BYTES + BLOCK_BYTES).alignedSlice(BLOCK_BYTES);
        fill(channel, zeros, start, blocksStart);
        fill(direct, zeros, blocksStart, blocksEnd);
        fill(channel, zeros, blocksEnd, size);
      } catch (IOException e) {
        throw named(path, e);
      }
    }

    private static void fill(FileChannel file, ByteBuffer zeros, long start, long end)
        throws IOException {
      for (long at = start; at < end; ) {
        at += file.write(zeros.clear().limit((int) Math.min(ZEROS_BYTES, end - at)), at);
        // In pieces, so that other writes do not wait long for the disk.
        file.force(false);
      }
    }

    @Override
    public long size() throws IOException {
      return channel.size();
    }

    @Override
    public void close() throws IOException {
      if (linux != null && linux.close()) {
        scans.countOpen(-readableBytes);
      }
      channel.close();
    }
  }
}
