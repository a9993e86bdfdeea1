package io.quorate.admin.monitor;

import io.quorate.environment.Bucket;
import io.quorate.environment.Messaging;
import io.quorate.environment.encrypted.KeySource;
import io.quorate.node.config.Machine;
import io.quorate.node.config.NodeConfig;
import io.quorate.node.config.RequestLimits;
import io.quorate.node.config.SecretSource;
import io.quorate.node.config.SecurityConfig;
import io.quorate.node.config.TlsConfig;
import io.quorate.node.state.Problem;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The checks of the machine, at the start of a node and for {@code nodetool doctor}. Each problem
 * says what to change. None stops the start: a node on a tight machine is better than a missing
 * replica.
 */
public record MachineCheck(NodeConfig config, Machine machine, Installation installation) {
  public static final String LIBRARY_ADVICE =
      "Name a directory from which programs may run: QUORATE_JAVA_OPTS=-Djava.io.tmpdir=DIRECTORY";

  /** The same time after which a disk counts as hanging. */
  private static final long BLOCKED_LOG_SECONDS = 10;

  private static final long LEAST_OPEN_FILES = 10_000;

  /** For the code and the threads of the JVM. */
  private static final long PROCESS_BYTES = 128L << 20;

  /** For the stacks and the pooled buffers of a shard, and of its part of the other threads. */
  private static final long SHARD_BYTES = 8L << 20;

  /** For jars, logs, hints, the admin port and the outputs of compactions. */
  private static final long OTHER_FILES = 1_000;

  private static final long LEAST_FREE_BYTES = 2L << 30;
  private static final Set<String> IN_MEMORY = Set.of("tmpfs", "ramfs");
  private static final Set<String> REMOTE = Set.of("nfs", "nfs4", "cifs", "smb3");
  private static final Pattern HAS_SWAP = Pattern.compile("SwapTotal: +[1-9]");
  private static final Pattern HEAP_OPTION =
      Pattern.compile("^-(Xmx|XX:Max(HeapSize|RAMPercentage))");

  /** The real machine and process of a node. */
  public interface Inspection {
    /** Runs the checks. Blocks. */
    List<Problem> problems(long neededFiles);

    long lostLogLines();

    Installation installation();
  }

  private static Optional<Problem> problemIf(
      boolean isFound, String name, String what, String next) {
    return isFound ? Optional.of(new Problem(name, false, what, next)) : Optional.empty();
  }

  /** Returns the files and sockets that are open if all clients and all peers are connected. */
  public long neededFiles(int peers, long sstables) {
    // An event loop has three descriptors. Each direction has connections of its own.
    long ofShard = 3 + 2L * peers * Messaging.Traffic.values().length;
    return config.requestLimits().maxConnections()
        + config.shards() * ofShard
        + 2 * sstables
        + OTHER_FILES;
  }

  /** Checks the limit of open files against {@link #neededFiles}. */
  public Optional<Problem> openFiles(long limit, long needed) {
    // Rounded, so that similar nodes report the same problem.
    long least = Math.max(LEAST_OPEN_FILES, Math.ceilDiv(needed, 1_000) * 1_000);
    return problemIf(
        limit < least,
        "open-files",
        "the limit of open files is " + limit + ", and connections and SSTables may need " + least,
        "Raise it to "
            + Math.max(100_000, 2 * least)
            + switch (installation) {
              case IMAGE -> " in the runtime of the container (Docker: --ulimit nofile).";
              case PACKAGE -> " with LimitNOFILE: run 'systemctl edit quorate'.";
              case OTHER -> " with 'ulimit -n', or in the program that starts the node.";
            });
  }

  /** Estimates the memory outside the heap. Network buffers have budgets that follow the heap. */
  private long processBytes() {
    return PROCESS_BYTES + config.shards() * SHARD_BYTES + machine.heapBytes() / 4;
  }

  /** Estimates the memory of the process when the heap, the caches and the buffers are full. */
  public long neededMemoryBytes() {
    return machine.heapBytes()
        + processBytes()
        + Math.min(config.storage().blockCacheBytes(), Long.MAX_VALUE / 2);
  }

  /** Checks that the machine has the {@link #neededMemoryBytes}. */
  public Optional<Problem> memory() {
    return problemIf(
        neededMemoryBytes() > machine.memoryBytes(),
        "memory",
        "the node may be killed for lack of memory: it has "
            + mebibytes(machine.memoryBytes())
            + " for a heap of "
            + mebibytes(machine.heapBytes())
            + ", a block cache of "
            + mebibytes(config.storage().blockCacheBytes())
            + " and "
            + mebibytes(processBytes())
            + " for the JVM and its buffers",
        "Lower QUORATE_HEAP or " + installation.key("block_cache_bytes") + ", or add memory.");
  }

  /** Checks that the heap is large enough for the shards. */
  public Optional<Problem> heapForShards() {
    long leastBytes = Machine.leastHeapBytes(config.shards());
    return problemIf(
        machine.heapBytes() < leastBytes,
        "heap-size",
        "a heap of "
            + mebibytes(machine.heapBytes())
            + " may be too small for "
            + config.shards()
            + " shards",
        "Raise QUORATE_HEAP to "
            + (leastBytes >> 20)
            + "m or more, or lower '"
            + installation.key("shards")
            + "'.");
  }

  /** Checks that the settings leave a quarter of the heap for all other work. */
  public Optional<Problem> heapForBudgets() {
    double bytes =
        0.02 * config.storage().blockCacheBytes()
            + config.storage().memtableBytes()
            + config.requestLimits().memoryBytes()
            + (double) config.requestLimits().maxConnections() * RequestLimits.SMALL_BYTES;
    return problemIf(
        bytes > 0.75 * machine.heapBytes(),
        "heap-size",
        "memtables, requests, connections and the block cache may take "
            + mebibytes((long) bytes)
            + " of a heap of "
            + mebibytes(machine.heapBytes()),
        "Raise QUORATE_HEAP, or lower "
            + installation.key("memtable_bytes")
            + " or the other limits (guide: sizing.md).");
  }

  /** Checks that somebody has chosen the size of the heap. */
  public Optional<Problem> heap(List<String> jvmOptions) {
    return problemIf(
        jvmOptions.stream().noneMatch(HEAP_OPTION.asPredicate()),
        "heap",
        "the size of the heap is left to the JVM",
        switch (installation) {
          case IMAGE -> "Set QUORATE_HEAP, and recreate the container.";
          case PACKAGE -> "Set QUORATE_HEAP in /etc/quorate/quorate.env, and restart the node.";
          case OTHER -> "Set the variable QUORATE_HEAP, and restart the node.";
        });
  }

  /** Checks that all native libraries are loaded. */
  public Optional<Problem> libraries(List<String> missing) {
    return problemIf(
        !missing.isEmpty(),
        "native-libraries",
        "slower Java code replaces " + String.join(" and ", missing),
        LIBRARY_ADVICE);
  }

  /** Checks the standard output, or the standard error. */
  public Optional<Problem> logOutput(long lostLines, Duration blocked) {
    return problemIf(
        lostLines > 0 || blocked.toSeconds() >= BLOCKED_LOG_SECONDS,
        "log-output",
        lostLines > 0
            ? lostLines + " lines of the log were lost since the start"
            : "the output of the log is blocked",
        "Check the program or the disk that takes the output of the node.");
  }

  /**
   * Checks that the node cannot swap.
   *
   * @param allowedBytes as the JVM reports it. In a container with a memory limit, this is the
   *     container's allowance, even if its host has no swap space
   * @param memoryInfo the text of /proc/meminfo, which describes the host; empty on other systems
   *     than Linux, where the operator cannot turn swapping off
   */
  public Optional<Problem> swap(long allowedBytes, String memoryInfo) {
    return problemIf(
        allowedBytes > 0 && HAS_SWAP.matcher(memoryInfo).find(),
        "swap",
        "the machine can swap, and a node that swaps pauses for seconds",
        installation == Installation.IMAGE
            ? "Turn off swapping on the host, or give the container a memory limit without swap"
                + " (Docker: the same value for --memory and --memory-swap)."
            : "Run 'swapoff -a' on the host, and remove the swap space from its /etc/fstab.");
  }

  /** Checks the free space of the disk that has the data directory. */
  public Optional<Problem> freeSpace(long usableBytes) {
    return problemIf(
        usableBytes < LEAST_FREE_BYTES,
        "free-space",
        "the disk of "
            + config.dataDirectory()
            + " has only "
            + mebibytes(usableBytes)
            + " free, and a full disk refuses writes",
        installation == Installation.IMAGE
            ? "Free some space, or use a larger volume."
            : "Free some space, or move data_directory.");
  }

  /** Checks the type of the file system that has the data directory, such as {@code ext4}. */
  public Optional<Problem> fileSystem(String type) {
    String risk =
        IN_MEMORY.contains(type)
            ? "so a restart of the machine deletes all data"
            : "so a fault of the network stops the node";
    return problemIf(
        IN_MEMORY.contains(type) || REMOTE.contains(type),
        "file-system",
        config.dataDirectory() + " is on " + type + ", " + risk,
        installation == Installation.IMAGE
            ? "Mount a volume from a local disk."
            : "Put data_directory on a local disk.");
  }

  /**
   * @param isOnDataDisk whether the backup directory and the data are on one file system
   */
  public Optional<Problem> backupPlace(boolean isOnDataDisk) {
    return problemIf(
        isOnDataDisk && config.backups().bucket() == null,
        "backup-place",
        "the backups in " + config.backups().directory() + " are on the disk of the data",
        "Set %s, or mount a directory that all nodes share at %s."
            .formatted(installation.key("backup_s3_url"), installation.key("backup_directory")));
  }

  /** Checks one of the {@link #confidentialPaths}. */
  public Optional<Problem> privacy(Path path, boolean isReadableByAll) {
    return problemIf(
        isReadableByAll,
        "file-permissions",
        "every user of this machine can read " + path,
        "Run: chmod o-rwx " + path);
  }

  /** Looks for the key that {@code quorate certificates} writes beside an authority. */
  public Optional<Problem> authorityKey(Predicate<Path> exists) {
    TlsConfig tls = config.security().tls();
    return Stream.of(tls.caFile(), tls.clientCaFile(), tls.certificateFile())
        .filter(Objects::nonNull)
        .map(file -> file.resolveSibling("ca.key"))
        .filter(exists)
        .findFirst()
        .map(key ->
            new Problem(
                "authority-key",
                false,
                key + " is on this server, and with it anyone can issue certificates",
                "Keep the key of the authority on another machine, and delete it here."));
  }

  /**
   * Returns the files with secrets. If the node demands a login, also the directories with data.
   */
  public List<Path> confidentialPaths() {
    SecurityConfig security = config.security();
    Bucket bucket = config.backups().bucket();
    List<@Nullable Path> paths = new ArrayList<>();
    paths.add(file(security.tls().clusterSecret()));
    paths.add(file(security.access().superuserPassword()));
    paths.add(security.tls().keyFile());
    paths.add(security.encryptionKeys() instanceof KeySource.InFile keys ? keys.file() : null);
    paths.add(bucket == null ? null : bucket.credentialsFile());
    if (!security.access().allowsAnonymous()) {
      paths.add(config.dataDirectory());
      paths.add(config.backups().directory());
      paths.add(
          security.access().audit().isEnabled() ? security.access().audit().directory() : null);
    }
    return paths.stream().filter(Objects::nonNull).toList();
  }

  private static @Nullable Path file(@Nullable SecretSource secret) {
    return secret instanceof SecretSource.InFile inFile ? inFile.file() : null;
  }

  private static String mebibytes(long bytes) {
    return (bytes >> 20) + " MiB";
  }
}
