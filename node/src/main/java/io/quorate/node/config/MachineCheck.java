package io.quorate.node.config;

import io.quorate.environment.Bucket;
import io.quorate.environment.encrypted.KeySource;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The checks of the machine at the start of a node. Each returns a warning that says what to
 * change. None stops the start: a node on a tight machine is better than a missing replica.
 */
public final class MachineCheck {
  private static final long LEAST_OPEN_FILES = 10_000;

  /** For the code and the threads of the JVM, and for network buffers. */
  private static final long PROCESS_BYTES = 128L << 20;

  private static final long LEAST_FREE_BYTES = 2L << 30;
  private static final Set<String> IN_MEMORY = Set.of("tmpfs", "ramfs");
  private static final Set<String> REMOTE = Set.of("nfs", "nfs4", "cifs", "smb3");

  private final NodeConfig config;
  private final Machine machine;

  public MachineCheck(NodeConfig config, Machine machine) {
    this.config = config;
    this.machine = machine;
  }

  /** Checks the limit of open files, which also counts connections. */
  public Optional<String> openFiles(long limit) {
    if (limit >= LEAST_OPEN_FILES) {
      return Optional.empty();
    }
    return Optional.of(
        "the limit of open files is "
            + limit
            + ", and each connection and SSTable needs one; raise it to 100000 (systemd:"
            + " LimitNOFILE, shell: ulimit -n, Docker: --ulimit nofile)");
  }

  /** Checks that the heap and the block cache fit into the memory when both are full. */
  public Optional<String> memory() {
    if (machine.heapBytes() + PROCESS_BYTES <= machine.memoryBytes() - config.blockCacheBytes()) {
      return Optional.empty();
    }
    return Optional.of(
        "the node may be killed for lack of memory: it has "
            + mebibytes(machine.memoryBytes())
            + " for a heap of "
            + mebibytes(machine.heapBytes())
            + ", a block cache of "
            + mebibytes(config.blockCacheBytes())
            + " and "
            + mebibytes(PROCESS_BYTES)
            + " for the JVM; lower QUORATE_HEAP or block_cache_bytes, or add memory");
  }

  /** Checks the free space of the disk that has the data directory. */
  public Optional<String> freeSpace(long usableBytes) {
    if (usableBytes >= LEAST_FREE_BYTES) {
      return Optional.empty();
    }
    return Optional.of(
        "the disk of "
            + config.dataDirectory()
            + " has only "
            + mebibytes(usableBytes)
            + " free, and a full disk refuses writes; free some space, or move data_directory");
  }

  /** Checks the type of the file system that has the data directory, such as {@code ext4}. */
  public Optional<String> fileSystem(String type) {
    String risk;
    if (IN_MEMORY.contains(type)) {
      risk = "so a restart of the machine deletes all data";
    } else if (REMOTE.contains(type)) {
      risk = "so a fault of the network stops the node";
    } else {
      return Optional.empty();
    }
    return Optional.of(
        config.dataDirectory()
            + " is on "
            + type
            + ", "
            + risk
            + "; put data_directory on a local disk");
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
