package io.quorate.node;

import com.sun.management.UnixOperatingSystemMXBean;
import io.quorate.environment.Environment;
import io.quorate.environment.FileFailure;
import io.quorate.environment.FileSystem;
import io.quorate.environment.Invariant;
import io.quorate.environment.real.ImpairedEnvironment;
import io.quorate.environment.real.Impairment;
import io.quorate.environment.real.PrivateFiles;
import io.quorate.environment.real.RealEnvironment;
import io.quorate.node.config.ConfigFile;
import io.quorate.node.config.ConfigFile.ConfigException;
import io.quorate.node.config.Machine;
import io.quorate.node.config.MachineCheck;
import io.quorate.node.config.NodeConfig;
import io.quorate.node.state.Lifecycle;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.management.ManagementFactory;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.Security;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The server process: {@code NodeProcess FILE}. Runs until SIGTERM, which drains the node, or until
 * a fatal error. Exit codes: 0 stopped by a signal, 1 failed to start or had to stop, 2 bad usage.
 */
public final class NodeProcess {
  private static final Logger log = LoggerFactory.getLogger(NodeProcess.class);
  private static final long STOP_SECONDS = 30;
  private static final String PASSWORD_FILE = "superuser-password";
  private static final String NAME_CACHE_SECONDS = "1";

  private NodeProcess() {}

  public static void main(String[] arguments) {
    if (arguments.length != 1) {
      System.err.println("usage: node --config FILE");
      System.exit(2);
    }
    NodeConfig config;
    try {
      config = read(Path.of(arguments[0]));
    } catch (ConfigException e) {
      System.err.println(e.getMessage());
      System.exit(1);
      return;
    }
    if (Boolean.getBoolean("quorate.ends.with.parent")) {
      endWithParent();
    }
    checkMachine(config);
    run(config);
  }

  private static NodeConfig read(Path file) {
    String yaml;
    try {
      yaml = Files.readString(file, StandardCharsets.UTF_8);
    } catch (CharacterCodingException e) {
      throw new ConfigException(file + " is not UTF-8 text");
    } catch (IOException e) {
      throw new ConfigException("cannot read the configuration: " + FileFailure.describe(e));
    }
    Path directory = file.toAbsolutePath().getParent();
    return ConfigFile.parse(
        file.toString(), yaml, directory == null ? Path.of(".") : directory, Machine.current());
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
            log.warn("cannot read from the parent process: {}", e.getMessage());
          }
          System.exit(0);
        });
  }

  private static void checkMachine(NodeConfig config) {
    MachineCheck check = new MachineCheck(config, Machine.current());
    check.memory().ifPresent(log::warn);
    if (ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix) {
      check.openFiles(unix.getMaxFileDescriptorCount()).ifPresent(log::warn);
    }
    for (Path path : check.confidentialPaths()) {
      try {
        if (PrivateFiles.isReadableByAll(path)) {
          log.warn("every user of this machine can read {}; run: chmod o-rwx {}", path, path);
        }
      } catch (IOException e) {
        log.warn("cannot check who can read {}: {}", path, FileFailure.describe(e));
      }
    }
    // Before the first start, only a directory above the data directory exists.
    Path existing = config.dataDirectory().toAbsolutePath();
    while (!Files.exists(existing)) {
      existing = Objects.requireNonNull(existing.getParent());
    }
    try {
      FileStore disk = Files.getFileStore(existing);
      check.fileSystem(disk.type()).ifPresent(log::warn);
      check.freeSpace(disk.getUsableSpace()).ifPresent(log::warn);
    } catch (IOException e) {
      log.warn("cannot check the disk of {}: {}", existing, FileFailure.describe(e));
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
              public void failed(String why) {
                System.err.println(why);
                Runtime.getRuntime().halt(1);
              }
            });
    Runtime.getRuntime().addShutdownHook(new Thread(() -> stop(node, world), "stop"));
    node.start();
    waitForever();
  }

  /** Adds the artificial delays of {@code up --latency} and of the drills. */
  private static Environment impairIfAsked(Environment real) {
    String file = System.getProperty(Impairment.PROPERTY);
    try {
      return file == null ? real : new ImpairedEnvironment(real, Path.of(file)).environment();
    } catch (IOException e) {
      System.err.println(e.getMessage());
      System.exit(1);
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
    CountDownLatch stopped = new CountDownLatch(1);
    node.stop(stopped::countDown);
    try {
      if (!stopped.await(STOP_SECONDS, TimeUnit.SECONDS)) {
        log.warn(
            "did not stop cleanly within {} s; acknowledged writes are in the commit log",
            STOP_SECONDS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    world.close();
  }

  /**
   * Handles exceptions of tasks. A violated invariant or an {@code Error}, such as lack of memory,
   * ends the process; others are logged.
   */
  private static void taskFailed(Throwable failure) {
    if (!(failure instanceof Invariant.Broken || failure instanceof Error)) {
      log.error("a task failed", failure);
      return;
    }
    try {
      System.err.println("this node stops because its state may be inconsistent: " + failure);
      log.error("a task failed", failure);
    } finally {
      // Must happen even if there is no memory left for the messages.
      Runtime.getRuntime().halt(1);
    }
  }
}
