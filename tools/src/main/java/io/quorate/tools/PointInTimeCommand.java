package io.quorate.tools;

import io.quorate.environment.Environment;
import io.quorate.environment.encrypted.KeySource;
import io.quorate.environment.real.RealEnvironment;
import io.quorate.metadata.InternalTable;
import io.quorate.node.NodeIdentity;
import io.quorate.node.config.StartupException;
import io.quorate.node.keys.Encryption;
import io.quorate.protocol.Murmur3;
import io.quorate.sstable.EngineOptions;
import io.quorate.sstable.Restore;
import io.quorate.sstable.table.StorageEvents;
import java.io.Closeable;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code quorate restore}. */
@Command(
    name = "restore",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = {
      "Restores a stopped node's tables to a point in time, from its archived commit log.",
      "First replace the tables with a snapshot from before that time; see"
          + " docs/commit-log-format.md. Can be repeated safely."
    })
public final class PointInTimeCommand implements Callable<Integer> {
  @Option(
      names = "--data",
      required = true,
      paramLabel = "DIR",
      description = "the node's data_directory")
  private Path data = Path.of("");

  @Option(
      names = "--archive",
      required = true,
      paramLabel = "DIR",
      description = "commitlog_archive_directory of the node")
  private Path archive = Path.of("");

  @Option(
      names = "--to",
      required = true,
      paramLabel = "TIME",
      description = "restores writes up to then: 2026-11-21T13:00:00Z, or microseconds since 1970")
  private String to = "";

  @Option(
      names = "--key-file",
      paramLabel = "FILE",
      description = "encryption_key_file of the node")
  private @Nullable Path keyFile;

  @Option(
      names = "--key-command",
      paramLabel = "COMMAND",
      description = "encryption_key_command of the node")
  private @Nullable String keyCommand;

  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  @SuppressWarnings("try") // the lock is only held
  public Integer call() throws IOException {
    PrintWriter out = spec.commandLine().getOut();
    long toMicros = micros(to);
    Path storage = data.resolve("storage");
    if (!Files.isDirectory(storage)) {
      throw new CommandFailed(
          data + " is not the data directory of a node: it has no directory 'storage'");
    }
    Restore restored;
    try (RealEnvironment real = new RealEnvironment(1, failure -> {});
        Closeable lock = real.environment().files().lock(data.resolve("lock"))) {
      NodeIdentity.check(real.environment().files(), data);
      restored =
          Restore.to(
              withKeys(real.environment()),
              storage,
              archive,
              toMicros,
              Murmur3::token,
              EngineOptions.DEFAULT,
              new Progress(out));
      deleteHints();
    } catch (StartupException e) {
      throw new CommandFailed(String.valueOf(e.getMessage()), e);
    }
    out.printf(
        "restored %,d writes up to %s; skipped %,d newer ones and %,d of tables that do not"
            + " exist%n",
        restored.applied(), to, restored.tooNew(), restored.withoutTable());
    for (UUID table : restored.withNewerRows()) {
      if (InternalTable.of(table) == null) {
        out.printf(
            "table %s still has later writes, because its files are not those of an earlier"
                + " snapshot: replace them, and run the command again%n",
            table);
      }
    }
    for (UUID table : restored.truncated()) {
      out.printf(
          "table %s was truncated after its snapshot, and has its older rows again: use a snapshot"
              + " from after the truncation, or delete these rows%n",
          table);
    }
    if (restored.setAside() > 0) {
      out.printf(
          "moved %,d damaged parts of the log to %s%n",
          restored.setAside(), storage.resolve("quarantine"));
    }
    out.flush();
    return restored.setAside() > 0 ? 1 : 0;
  }

  /**
   * Hints would bring later writes back. Their earlier writes are not lost, since the replicas
   * compare all rows after a restore.
   */
  private void deleteHints() throws IOException {
    Path hints = data.resolve("hints");
    if (Files.isDirectory(hints)) {
      try (Stream<Path> files = Files.walk(hints)) {
        for (Path file : files.filter(Files::isRegularFile).toList()) {
          Files.delete(file);
        }
      }
    }
  }

  /** Returns an environment that can read the data and the archive. */
  private Environment withKeys(Environment environment) throws IOException {
    if (keyFile != null && keyCommand != null) {
      throw new CommandFailed("give either --key-file or --key-command, not both");
    }
    if (keyFile != null || keyCommand != null) {
      KeySource keys =
          keyFile != null
              ? new KeySource.InFile(keyFile)
              : new KeySource.FromCommand(Objects.requireNonNull(keyCommand), Path.of(""));
      return Encryption.forData(environment, Encryption.open(environment, keys, data, archive));
    }
    Path encrypted = Encryption.findEncrypted(environment.files(), data, archive);
    if (encrypted != null) {
      throw new CommandFailed(encrypted + " is encrypted: give --key-file or --key-command");
    }
    return environment;
  }

  static long micros(String time) {
    if (time.matches("-?\\d{1,18}")) {
      return Long.parseLong(time);
    }
    try {
      Instant instant = Instant.parse(time);
      return Math.addExact(
          TimeUnit.SECONDS.toMicros(instant.getEpochSecond()), instant.getNano() / 1_000L);
    } catch (DateTimeParseException | ArithmeticException e) {
      throw new CommandFailed(
          "'" + time + "' is not a time such as 2026-11-21T13:00:00Z, or microseconds since 1970",
          e);
    }
  }

  private record Progress(PrintWriter out) implements StorageEvents {
    @Override
    public void commitLogReplayed(long bytes, long ofBytes, long records) {
      out.printf("%,d of %,d MiB, %,d writes read%n", bytes >> 20, ofBytes >> 20, records);
      out.flush();
    }
  }
}
