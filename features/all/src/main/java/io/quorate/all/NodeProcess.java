package io.quorate.all;

import com.sun.management.OperatingSystemMXBean;
import com.sun.management.UnixOperatingSystemMXBean;
import io.quorate.admin.monitor.Installation;
import io.quorate.admin.monitor.MachineCheck;
import io.quorate.environment.Bucket;
import io.quorate.environment.Environment;
import io.quorate.environment.FileFailure;
import io.quorate.environment.FileSystem;
import io.quorate.environment.Invariant;
import io.quorate.environment.Printable;
import io.quorate.environment.real.ImpairedEnvironment;
import io.quorate.environment.real.Impairment;
import io.quorate.environment.real.NativeLibraries;
import io.quorate.environment.real.PrivateFiles;
import io.quorate.environment.real.QueuedOutput;
import io.quorate.environment.real.RealEnvironment;
import io.quorate.node.Node;
import io.quorate.node.config.AuditSettings;
import io.quorate.node.config.ConfigFile;
import io.quorate.node.config.ConfigFile.ConfigException;
import io.quorate.node.config.Machine;
import io.quorate.node.config.NodeConfig;
import io.quorate.node.config.ReleaseVersion;
import io.quorate.node.config.SecurityConfig;
import io.quorate.node.state.Lifecycle;
import io.quorate.node.state.Problem;
import io.quorate.sstable.table.CompressionSettings;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.Security;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The server process: {@code NodeProcess FILE}. Runs until SIGTERM, which drains the node, or until
 * a fatal error. Exit codes: 0 stopped by a signal, 1 failed to start or had to stop, 2 bad usage.
 */
public final class NodeProcess {
  private static final Installation INSTALLATION = Installation.of(System.getenv(), Files::exists);
  private static final Logger log = LoggerFactory.getLogger(NodeProcess.class);
  private static final long STOP_SECONDS = 30;
  private static final String PASSWORD_FILE = "superuser-password";
  private static final String NAME_CACHE_SECONDS = "1";

  /** The error about an unknown key lists all keys. */
  private static final int MAX_NAMED_VARIABLES = 6;

  /** A collector of logs may pause for seconds. One that has stopped must not prevent the exit. */
  private static final Duration LAST_LINES = Duration.ofSeconds(5);

  /** The same for a node that has failed, whose other threads go on meanwhile. */
  private static final Duration LAST_LINES_OF_FAILURE = Duration.ofSeconds(1);

  private static final QueuedOutput OUT =
      QueuedOutput.to(new FileOutputStream(FileDescriptor.out), "stdout");
  private static final QueuedOutput ERR =
      QueuedOutput.to(new FileOutputStream(FileDescriptor.err), "stderr");

  private NodeProcess() {}

  public static void main(String[] arguments) {
    Locale.setDefault(Locale.ROOT); // the names of files and the messages contain numbers
    if (arguments.length != 1) {
      System.err.println("usage: node --config FILE");
      System.exit(2);
    }
    NodeConfig config;
    try {
      config = read(Path.of(arguments[0]));
    } catch (ConfigException e) {
      System.err.println(withVariables(String.valueOf(e.getMessage())));
      System.exit(1);
      return;
    }
    if (Boolean.getBoolean("quorate.ends.with.parent")) {
      endWithParent();
    }
    // The log and all libraries write to these two.
    System.setOut(new PrintStream(OUT, true, System.out.charset()));
    System.setErr(new PrintStream(ERR, true, System.err.charset()));
    try {
      logStart(Path.of(arguments[0]), config);
      loadLibraries(config.dataDirectory());
      warnOfMachine(config);
      run(config);
    } catch (RuntimeException | Error e) {
      log.error("the start failed with an unexpected exception; report it as a bug", e);
      halt("this node cannot start: " + e);
    }
  }

  /** Only the entrypoint of the image copies such variables into the file. */
  private static void refuseIgnoredVariables(Path file) {
    for (String key : SecurityConfig.KEYS) {
      String variable = "QUORATE_" + key.toUpperCase(Locale.ROOT);
      if (System.getenv(variable) != null && !Boolean.getBoolean("quorate.container")) {
        throw new ConfigException(
            "%s has no effect outside a container: set %s in %s, and remove the variable"
                .formatted(variable, key, file));
      }
    }
  }

  private static NodeConfig read(Path file) {
    refuseIgnoredVariables(file);
    String yaml;
    try {
      yaml = Files.readString(file, StandardCharsets.UTF_8);
    } catch (CharacterCodingException e) {
      throw new ConfigException(file + " is not UTF-8 text");
    } catch (IOException e) {
      throw new ConfigException("cannot read the configuration: " + FileFailure.describe(e));
    }
    Path directory = Objects.requireNonNullElse(file.toAbsolutePath().getParent(), Path.of("."));
    Machine machine = Machine.current();
    // Some defaults follow from the disk, which only the file can name.
    NodeConfig config = ConfigFile.parse(file.toString(), yaml, directory, machine);
    try {
      long diskBytes = diskOf(config.dataDirectory()).getTotalSpace();
      return ConfigFile.parse(file.toString(), yaml, directory, machine.withDisk(diskBytes));
    } catch (IOException e) {
      log.warn(
          "the defaults are those of a small disk: {}. Check data_directory",
          FileFailure.describe(e));
      return config;
    }
  }

  /** For the node of a test, which must not outlive tests that were killed. */
  private static void endWithParent() {
    Thread.ofPlatform()
        .name("parent")
        .daemon()
        .start(() -> {
          try {
            // The pipe from the parent closes when the parent ends.
            System.in.transferTo(OutputStream.nullOutputStream());
          } catch (IOException e) {
            log.warn("cannot read from the parent process: {}. This node stops", e.getMessage());
          }
          System.exit(0);
        });
  }

  private static void logStart(Path file, NodeConfig config) {
    Machine machine = Machine.current();
    log.info(
        "Quorate {} starts on Java {}, as process {}",
        ReleaseVersion.OWN,
        Runtime.version(),
        ProcessHandle.current().pid());
    log.info(
        "cluster {}, data centre {}, rack {}, address {}",
        config.clusterName(),
        config.datacenter(),
        config.rack(),
        config.internode());
    log.info(
        "heap {} MiB, block cache {} MiB, {} shards; the machine has {} MiB and {} cores",
        machine.heapBytes() >> 20,
        config.storage().blockCacheBytes() >> 20,
        config.shards(),
        machine.memoryBytes() >> 20,
        machine.cores());
    Bucket bucket = config.backups().bucket();
    AuditSettings audit = config.security().access().audit();
    log.info(
        "configuration {}, data {}, backups {}, audit log {}",
        file.toAbsolutePath().normalize(),
        config.dataDirectory().normalize(),
        bucket == null ? config.backups().directory().normalize() : bucket.url(""),
        audit.isEnabled() ? audit.directory().normalize() : "off");
  }

  private static MachineCheck machineCheck(NodeConfig config) {
    return new MachineCheck(config, Machine.current(), INSTALLATION);
  }

  /** Returns the text of /proc/meminfo; empty on a system without it. */
  private static String memoryInfo() {
    try {
      return Files.readString(Path.of("/proc/meminfo"));
    } catch (IOException notLinux) {
      return "";
    }
  }

  private static void warnOfMachine(NodeConfig config) {
    // The peers and the SSTables are not known yet.
    long neededFiles = machineCheck(config).neededFiles(0, 0);
    for (Problem problem : dangers(config, neededFiles)) {
      String next = problem.next().replaceFirst("\\.$", "");
      log.warn(
          "{}; {}{}", problem.what(), Character.toLowerCase(next.charAt(0)), next.substring(1));
    }
  }

  /** Returns the problems of the machine that matter on a laptop too. Blocks. */
  private static List<Problem> dangers(NodeConfig config, long neededFiles) {
    MachineCheck check = machineCheck(config);
    List<Problem> problems = new ArrayList<>();
    check.memory().ifPresent(problems::add);
    check
        .libraries(NativeLibraries.missing(!config.security().tls().isOff()))
        .ifPresent(problems::add);
    check.heapForShards().or(check::heapForBudgets).ifPresent(problems::add);
    if (ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix) {
      check.openFiles(unix.getMaxFileDescriptorCount(), neededFiles).ifPresent(problems::add);
    }
    for (Path path : check.confidentialPaths()) {
      try {
        check.privacy(path, PrivateFiles.isReadableByAll(path)).ifPresent(problems::add);
      } catch (IOException e) {
        problems.add(unchecked("who can read " + path, e));
      }
    }
    try {
      FileStore disk = diskOf(config.dataDirectory());
      check.fileSystem(disk.type()).ifPresent(problems::add);
      check.freeSpace(disk.getUsableSpace()).ifPresent(problems::add);
    } catch (IOException e) {
      problems.add(unchecked("the disk of " + config.dataDirectory(), e));
    }
    return problems;
  }

  /** Returns all problems of the machine, for {@code nodetool doctor}. Blocks. */
  private static List<Problem> problemsInProduction(NodeConfig config, long neededFiles) {
    MachineCheck check = machineCheck(config);
    List<Problem> problems = dangers(config, neededFiles);
    check.heap(ManagementFactory.getRuntimeMXBean().getInputArguments()).ifPresent(problems::add);
    check
        .swap(
            ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class)
                .getTotalSwapSpaceSize(),
            memoryInfo())
        .ifPresent(problems::add);
    check.authorityKey(Files::exists).ifPresent(problems::add);
    for (QueuedOutput output : List.of(OUT, ERR)) {
      check.logOutput(output.lostLines(), output.blocked()).ifPresent(problems::add);
    }
    Path backups = config.backups().directory();
    try {
      check
          .backupPlace(diskOf(backups).name().equals(diskOf(config.dataDirectory()).name()))
          .ifPresent(problems::add);
    } catch (IOException e) {
      problems.add(unchecked("the disk of " + backups, e));
    }
    return problems;
  }

  private static Problem unchecked(String subject, IOException failure) {
    return new Problem(
        "not-checked",
        false,
        "cannot check " + subject + ": " + FileFailure.describe(failure),
        "Give the user of the node access to this path.");
  }

  /** Before the first start, only a directory above the wanted one exists. */
  private static FileStore diskOf(Path directory) throws IOException {
    Path existing = directory.toAbsolutePath();
    while (!Files.exists(existing)) {
      existing = Objects.requireNonNull(existing.getParent());
    }
    return Files.getFileStore(existing);
  }

  /** Without Zstandard, the node would stop at its first strong compression. */
  private static void loadLibraries(Path dataDirectory) {
    NativeLibraries.prepare(dataDirectory);
    String failure = CompressionSettings.loadZstandard();
    if (failure != null) {
      halt("cannot load the library of Zstandard: " + failure + ". " + MachineCheck.LIBRARY_ADVICE);
    }
  }

  /**
   * Ends the process without a drain. The reason is the last line, if both outputs are one file.
   */
  private static void halt(String why) {
    try {
      OUT.awaitWritten(LAST_LINES_OF_FAILURE.minus(OUT.blocked()));
      System.err.println(Printable.lines(why));
      ERR.awaitWritten(LAST_LINES_OF_FAILURE.minus(ERR.blocked()));
    } finally {
      Runtime.getRuntime().halt(1);
    }
  }

  private static void run(NodeConfig config) {
    // A node may come back with another address. By default, the JVM keeps the old one for 30 s.
    Security.setProperty("networkaddress.cache.ttl", NAME_CACHE_SECONDS);
    Security.setProperty("networkaddress.cache.negative.ttl", NAME_CACHE_SECONDS);
    RealEnvironment world = new RealEnvironment(config.shards(), NodeProcess::taskFailed);

    Node node =
        new Node(
            impairIfAsked(world.environment()),
            config,
            AllFeatures.create(new OwnMachine(config)),
            new Lifecycle.Listener() {
              @Override
              public void ready() {
                System.out.println("ready: CQL at " + config.nativeTransport());
              }

              @Override
              public void passwordGenerated(String role, String password) {
                storePassword(world.environment().files(), config, role, password);
              }

              @Override
              public void exitRequested() {
                // The shutdown hook needs the calling shard.
                Thread.ofPlatform().name("exit").start(() -> System.exit(0));
              }

              @Override
              public void failed(String why) {
                halt(withVariables(why));
              }
            });
    Runtime.getRuntime().addShutdownHook(new Thread(() -> stop(node, world), "stop"));
    node.start();
    waitForever();
  }

  /** The user of a container has no {@code quorate.yaml}, and sets its keys with variables. */
  private static String withVariables(String message) {
    if (!Boolean.getBoolean("quorate.container")) {
      return message;
    }
    return ConfigFile.KEYS.stream()
        .filter(key -> key.contains("_") && message.matches("(?s).*\\b" + key + "\\b.*"))
        .limit(MAX_NAMED_VARIABLES)
        .map(key ->
            "\nin a container, " + key + " is the variable QUORATE_" + key.toUpperCase(Locale.ROOT))
        .collect(Collectors.joining("", message, ""));
  }

  /** Adds the artificial delays of {@code up --latency} and of the drills. */
  private static Environment impairIfAsked(Environment real) {
    String file = System.getProperty(Impairment.PROPERTY);
    try {
      return file == null ? real : new ImpairedEnvironment(real, Path.of(file)).environment();
    } catch (IOException e) {
      halt(String.valueOf(e.getMessage()));
      return real;
    }
  }

  /** The output of a node ends up in logs, which many people can read. */
  private static void storePassword(
      FileSystem files, NodeConfig config, String role, String password) {
    Path file = config.dataDirectory().resolve(PASSWORD_FILE);
    try {
      files.replace(file, (password + "\n").getBytes(StandardCharsets.UTF_8));
      PrivateFiles.close(file);
      System.out.println("the superuser is " + role + ", with the password in " + file);
      System.out.println("store this password elsewhere, and delete the file");
    } catch (IOException e) {
      log.error(
          "cannot store the password of {}: {}; see 'Replace a lost password' in the guide",
          role,
          FileFailure.describe(e));
    }
  }

  /** Keeps the process alive: all other threads are daemon threads. */
  private static void waitForever() {
    try {
      Thread.currentThread().join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private static void stop(Node node, RealEnvironment world) {
    log.info("stopping: the node ends its requests, and flushes its memtables");
    CountDownLatch stopped = new CountDownLatch(1);
    node.stop(stopped::countDown);
    try {
      if (stopped.await(STOP_SECONDS, TimeUnit.SECONDS)) {
        log.info("stopped");
      } else {
        log.warn(
            "did not stop cleanly within {} s; acknowledged writes are in the commit log",
            STOP_SECONDS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    world.close();
    OUT.awaitWritten(LAST_LINES);
    ERR.awaitWritten(LAST_LINES);
  }

  /**
   * Handles exceptions of tasks. A violated invariant or an {@code Error}, such as lack of memory,
   * ends the process; others are logged.
   */
  private static void taskFailed(Throwable failure) {
    if (!(failure instanceof Invariant.Broken || failure instanceof Error)) {
      log.error(
          "a task failed with an unexpected exception, and the node goes on; report it as a"
              + " bug, and see whether 'nodetool info' names work that is set aside",
          failure);
      return;
    }
    try {
      log.error("a task failed, so the node stops; restart it, and report this bug", failure);
      halt(
          "this node stops because its state may be inconsistent: "
              + failure
              + "; restart it, and report this bug with the log");
    } finally {
      // Must happen even if there is no memory left for the messages.
      Runtime.getRuntime().halt(1);
    }
  }

  private record OwnMachine(NodeConfig config) implements MachineCheck.Inspection {
    @Override
    public List<Problem> problems(long neededFiles) {
      return problemsInProduction(config, neededFiles);
    }

    @Override
    public long lostLogLines() {
      return OUT.lostLines() + ERR.lostLines();
    }

    @Override
    public Installation installation() {
      return INSTALLATION;
    }
  }
}
